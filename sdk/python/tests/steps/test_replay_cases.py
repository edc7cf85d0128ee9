"""Runs tests/replay.json, the rules that all SDKs share."""

import asyncio
import contextvars
import json
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, fields
from pathlib import Path

import pytest
from support import until
from test_replay_property import Interpreter, styles

from querator import Again, Cancelled, Reject, Tasks, current_item
from querator._transport.blocking_connection import finish
from querator.testing import Simulation

RULES = json.loads((Path(__file__).parents[4] / "tests/replay.json").read_text("utf-8"))
STATES = {"waiting_for_signal": "waiting", "delayed": "given_back", "completed": "completed", "dead": "dead"}


class Declined(Exception):
    def __init__(self):
        super().__init__(RULES["declined"]["message"])
        self.status, self.code = RULES["declined"]["status"], RULES["declined"]["code"]


@dataclass
class Base:
    total: str


@dataclass
class Optional(Base):
    refunded: str | None = None


@dataclass
class Required(Base):
    refunded: str


@dataclass
class Renamed(Base):
    refund: str


TYPES = {each.__name__: each for each in (Base, Optional, Required, Renamed)} | {"Retired": Base}


def retired(type_name):
    return ["refunded"] if type_name == "Retired" else []


class Operations(Interpreter):
    """`scope` has the caught error, the loop's state and the suffix of its round."""

    def __init__(self, item, style, effects, own_failures):
        super().__init__(item, style, effects)
        self.own_failures = own_failures

    async def run(self, program, scope):
        for each in program:
            await getattr(self, f"do_{each['op']}")(each, scope)

    def styled(self, function):
        return function if self.style == "asyncio" else lambda: finish(function())

    async def do_step(self, op, scope):
        async def work():
            if "body" in op:
                return await self.run(op["body"], scope)
            if "after" in op and self.style == "asyncio":
                await asyncio.to_thread(until, lambda: op["after"] in self.effects)
            elif "after" in op:
                until(lambda: op["after"] in self.effects)
            name = op["name"] + scope.get("round", "")
            fails = self.effects.count(f"{name}!") < op.get("fails", 0)
            self.effects.append(f"{name}!" if fails or "rejects" in op else name)
            if fails:
                raise Declined
            if "rejects" in op:
                raise Reject("refused") from Declined() if op["rejects"] == "with_cause" else None
            return wanted(**RULES["types"][op["type"]]["sample"]) if wanted else None

        wanted = TYPES[op["type"]] if "type" in op else None
        options = {"attempts": op.get("attempts"), "returns": wanted, "retired": retired(op.get("type"))}
        await self.call("once", op["name"], self.styled(work), **options)

    async def do_try(self, op, scope):
        try:
            await self.run(op["body"], scope)
        except Exception as error:
            if isinstance(error, Reject) != (op["catch"] == "reject"):
                raise
            await self.run(op["then"], scope | {"error": error})

    async def do_rethrow(self, op, scope):
        raise scope["error"]

    async def do_if_declined(self, op, scope):
        error = scope["error"].failure if isinstance(scope["error"], Reject) else scope["error"]
        if error and error.status == 402:
            await self.run(op["body"], scope)

    async def do_reject(self, op, scope):
        raise Reject(op["name"])

    async def do_fail(self, op, scope):
        if op["name"] not in self.own_failures:
            self.own_failures.add(op["name"])
            raise RuntimeError(op["name"])

    async def do_pause(self, op, scope):
        await self.call("pause", op["name"], 1)

    async def do_wait(self, op, scope):
        await self.call("wait_for", op["name"] + scope.get("round", ""))

    async def do_parallel(self, op, scope):
        branches = [self.run(each, scope) for each in op["branches"]]
        if self.style == "asyncio":
            return await asyncio.gather(*branches)
        with ThreadPoolExecutor(len(branches)) as pool:
            futures = [pool.submit(contextvars.copy_context().run, finish, each) for each in branches]
        return [each.result() for each in futures]

    async def do_loop(self, op, scope):
        wanted = TYPES[op.get("type", "Base")]
        others = {each.name: "yes" for each in fields(wanted)[1:]}

        async def run_round(state: wanted):
            await self.run(op["body"], scope | {"state": state, "round": f"@{state.total}"})
            number = int(state.total)
            return Again(wanted(str(number + 1), **others)) if number < op["rounds"] else None

        def run_blocking(state: wanted):
            return finish(run_round(state))

        function = run_round if self.style == "asyncio" else run_blocking
        initial = wanted("1", **{each: "yes" for each in others if not hasattr(wanted, each)})
        await self.call("loop", op["name"], function, initial, retired=retired(op.get("type")))

    async def do_unless_refunded(self, op, scope):
        if getattr(scope["state"], "refunded", None) != "yes":
            await self.run(op["body"], scope)


class CrashingEverywhere(Simulation):
    """Also crashes after the records that only explain the end of an attempt, unlike `crash_after_steps`."""

    def _step_call(self, job, item, call, fields):
        answer = super()._step_call(job, item, call, fields)
        write = job, repr({**fields, "releases": 0})
        if call == "queue.checkpoint" and write not in self._crashed:
            self._crashed.add(write)
            item._cancel("lease-lost")
            raise Cancelled("lease-lost")
        return answer


def tasks_of(stage, program, style, effects, own_failures):
    def run():
        work = Operations(current_item(), style, effects, own_failures).run(program, {})
        return work if style == "asyncio" else finish(work)

    functions = {
        Base: lambda total: run(),
        Optional: lambda total, refunded=None: run(),
        Required: lambda total, refunded: run(),
        Renamed: lambda total, refund: run(),
    }
    tasks = Tasks("jobs")
    arguments = stage.get("arguments", "Base")
    tasks.task(name="case", retired=retired(arguments))(functions[TYPES[arguments]])
    return tasks


def run_case(case, style, simulation):
    client, effects, own_failures, program = simulation.client, [], set(), None
    limit = case.get("max_attempts", RULES["queue"]["max_attempts"])
    client.call("queues.put", {"queue_name": "jobs", **RULES["queue"], "max_attempts": limit})
    job = client.produce("jobs", case.get("payload", {"total": "5"}), kind="case")

    def record(name):
        stored = simulation.fake._jobs.all[0].checkpoints.stored.get((name, False))
        return stored and json.loads(stored["value"])

    for stage in case["stages"]:
        program, before = stage.get("program", program), len(effects)
        simulation.deploy(tasks_of(stage, program, style, effects, own_failures))
        if "signal" in stage:
            client.signal("jobs", job.id, stage["signal"], True)
        if stage.get("resume"):
            client.redrive("jobs-dead", resume=True)
        simulation.run(stage.get("seconds", 100))

        found = client.find("jobs", job.id)
        assert (effects[before:], STATES.get(found.phase)) == (stage["effects"], stage["state"]), found
        for text in stage.get("error", ()):
            assert text in found.error
        if "unreadable" in stage:
            assert stage["unreadable"] in record("querator:unreadable")["reason"]
        for name, expected in stage.get("records", {}).items():
            assert (
                {key: record(name).get(key) for key in expected} if expected else record(name)
            ) == expected


@styles
@pytest.mark.parametrize("case", RULES["cases"], ids=lambda case: case["name"])
def test_case(case, style):
    run_case(case, style, Simulation())
    if case.get("crashes", True) and "max_attempts" not in case:
        run_case(case, style, CrashingEverywhere())
