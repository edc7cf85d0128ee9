"""Random workflows have the same effects as their function has when it runs straight through.

`SEED` and `PROGRAMS` select other programs.
"""

import asyncio
import contextvars
import logging
import os
import random
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from itertools import count

import pytest
from worlds import Declined

import querator
from querator import Done, NewItem, Reject, Worker
from querator._transport.blocking_connection import finish
from querator.testing import Simulation

SEED = int(os.environ.get("SEED", 0))
PROGRAMS = int(os.environ.get("PROGRAMS", 12))
SEEDS_THAT_FOUND_BUGS = [119]

styles = pytest.mark.parametrize("style", ["threads", "asyncio"])


def generate(rng, names, depth=0, may_loop=True):
    """A program is a list of operations, each with a kind, a name, a number and the programs inside it."""
    kinds = ["step", "flaky", "pause", "signal", "timeout", "gather", "nap"]
    if depth < 2:
        kinds += ["fallback", "fallback", "retry", "reject", "for", "parallel"]
        kinds += ["attempts"] + ["loop", "loop"] * may_loop
    program = []
    for kind in rng.choices(kinds, k=rng.randint(1, 2) if depth else 3):
        blocks = {"parallel": 2}.get(kind, kind in ("fallback", "retry", "reject", "for", "attempts", "loop"))
        inner_may_loop = may_loop and kind not in ("loop", "parallel")
        inner = [generate(rng, names, depth + 1, inner_may_loop) for _ in range(blocks)]
        program.append((kind, f"{kind}{next(names)}", rng.randint(1, 3), inner))
    return program


class Straight:
    """The model: an item without checkpoints, whose waits end at once.

    A step is retried until it succeeds, and no `except` block has an effect.
    """

    def __init__(self, effects):
        self.effects, self.signals = effects, []

    def once(self, name, function, attempts=None):
        for _ in range(attempts or 4):
            with suppress(Declined):
                return function()
        raise Reject("no attempts are left")

    def pause(self, name, duration, signal=None):
        return bool(signal and self.wait_for(signal, default=False))

    def wait_for(self, name, timeout=None, default=None):
        if name.startswith("timeout"):
            return default
        self.signals.append(name)
        return name

    def gather(self, name, parts):
        self.effects += [each.payload for each in parts]
        return [each.payload for each in parts]

    def loop(self, name, function, state):
        while isinstance(returned := function(state), querator.Again):
            state = returned.state
        return returned

    def save(self, name, value):
        pass

    def saved(self, name, default):
        return default


class Interpreter:
    """Runs a program. Unless the style is asyncio, its coroutines never suspend."""

    def __init__(self, item, style, effects):
        self.item, self.style, self.effects = item, style, effects

    async def call(self, method, *arguments, **options):
        if self.style == "asyncio":
            return await getattr(self.item, f"{method}_async")(*arguments, **options)
        return getattr(self.item, method)(*arguments, **options)

    async def step(self, name, effect, failures=0, **options):
        def work():
            self.effects.append(effect)
            if name.startswith("reject"):
                raise Reject(effect)
            if self.effects.count(effect) <= failures:
                raise Declined(code=self.effects.count(effect))
            return effect

        return await self.call("once", name, work, **options)

    async def block(self, program, suffix="", rounds=""):
        """`suffix` makes names unique. Only effects and signals also have the number of a loop's round."""
        return [await self.operation(*each, suffix, rounds) for each in program]

    async def operation(self, kind, name, number, inner, suffix, rounds):
        name, effect = name + suffix, name + suffix + rounds
        match kind:
            case "step" | "flaky":
                return await self.step(name, effect, failures=kind == "flaky")
            case "pause":
                return bool(await self.call("pause", name, number))
            case "nap":
                return await self.call("pause", name, 10**6, signal=effect if number > 1 else "timeout")
            case "signal" | "timeout":
                return await self.call("wait_for", effect, number if kind == "timeout" else None, "late")
            case "gather":
                return await self.call("gather", name, [NewItem(f"{effect}.{n}") for n in range(number)])
            case "fallback" | "retry":
                seen = []
                for turn in range(3 if kind == "retry" else 1):
                    try:
                        return [*seen, await self.step(name, effect, failures=number)]
                    except Declined as error:
                        seen += [error.code, await self.block(inner[0], f"{suffix}-{turn}", rounds)]
                return seen
            case "reject" | "attempts":
                try:
                    return await self.step(
                        name, effect, number, **{"attempts": {"attempts": 2}}.get(kind, {})
                    )
                except Reject:
                    return await self.block(inner[0], suffix, rounds)
            case "for":
                return [await self.block(inner[0], f"{suffix}-{n}", rounds) for n in range(number)]
            case "cursor":
                for n in range(await self.call("saved", name, 0), number):
                    await self.block(inner[0], suffix, f"@{n}")
                    await self.call("save", name, n + 1)
                return None
            case "parallel":
                return await self.parallel([self.block(each, suffix, rounds) for each in inner])
        return await self.loop(name, number, inner[0], suffix)

    async def parallel(self, branches):
        if self.style == "asyncio":
            return await asyncio.gather(*branches)
        # With one thread, a seed always gives the same run, and a crash interrupts no other step.
        with ThreadPoolExecutor(1) as pool:
            futures = [pool.submit(contextvars.copy_context().run, finish, each) for each in branches]
        return [each.result() for each in futures]

    async def loop(self, name, rounds, program, suffix):
        async def run_round(state):
            state = [*state, await self.block(program, suffix, f"@{len(state)}")]
            return querator.Again(state) if len(state) < rounds else state

        function = run_round if self.style == "asyncio" else lambda state: finish(run_round(state))
        return await self.call("loop", name, function, [])


def simulate(program, style, signals, **options):
    """Returns the effects, and the job's result or error."""

    async def handle(item):
        if item.part is None:
            return Done(await Interpreter(item, style, effects).block(program))
        effects.append(item.payload)
        return Done(item.payload)

    effects = []
    handler = handle if style == "asyncio" else lambda item: finish(handle(item))
    simulation = Simulation(Worker("jobs", handler), **options)
    client = simulation.client
    client.put_queue("jobs", keep=600, max_attempts=1000, retry_delay_max=1)
    job = client.produce("jobs", 0)
    simulation.run(10)  # Some signals come during their wait, and others before it.
    for name in signals:
        if client.find("jobs", job.id).status != "dead":
            client.signal("jobs", job.id, name, name)
    simulation.run()
    found = client.find("jobs", job.id)
    return effects, client.result("jobs", job.id) if found.status == "completed" else found.error


def run_straight(program):
    item = Straight(effects := [])
    return effects, finish(Interpreter(item, "threads", effects).block(program)), item.signals


@pytest.fixture(autouse=True)
def quiet(caplog):
    caplog.set_level(logging.ERROR, "querator")


@styles
def test_replays_do_not_change_the_effects(style):
    for seed in [*range(SEED, SEED + PROGRAMS), *SEEDS_THAT_FOUND_BUGS]:
        program = generate(random.Random(seed), count())
        expected, result, signals = run_straight(program)
        order = Counter if "parallel" in str(program) else list
        for options in {"compare_replays": True}, {"crash_after_steps": True}:
            effects, ending = simulate(program, style, signals, **options)
            assert (order(effects), ending) == (order(expected), result), f"SEED={seed} {options} {program}"


@styles
def test_a_cursor_around_steps_rejects_the_job_before_a_wrong_effect(style):
    for seed in range(SEED, SEED + PROGRAMS):
        body = [("step", "charge", 1, []), *generate(random.Random(seed), count(), depth=2)]
        program = [("cursor", "n", 3, [body])]
        expected, _, signals = run_straight(program)
        effects, ending = simulate(program, style, signals)
        assert "used twice" in ending, f"SEED={seed}: {effects} instead of {expected}"
        assert effects == expected[: len(effects)], f"SEED={seed}"
