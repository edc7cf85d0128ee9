"""After any crash, a concurrent asyncio workflow has the effects of one uninterrupted run.

`SEED` and `PROGRAMS` select other programs.
"""

import asyncio
import logging
import os
import random
from itertools import chain, count

import pytest

from querator import Reject, Worker
from querator._base.error_text import leaves_of
from querator.testing import Simulation

SEED = int(os.environ.get("SEED", 0))
PROGRAMS = int(os.environ.get("PROGRAMS", 6))
WAITS = ["pause", "reminder", "signal", "timeout"]
LEAVES = ["step", "step", "step", "numbered", "nested", "reject", "attempts", "raise", *WAITS]
FORKS = ["gather", "settled", "group"]


def generate(rng, names, depth=0):
    """A statement has a kind, a unique name, a delay, and the branches that it runs concurrently."""
    forks = depth == 0 or (depth < 3 and rng.random() < 0.2)
    branches = [
        [generate(rng, names, depth + 1) for _ in range(rng.randint(1, 3))]
        for _ in range(rng.randint(2, 3) * forks)
    ]
    return rng.choice(FORKS if forks else LEAVES), f"n{next(names)}", rng.randrange(12), branches


def signals_of(kind, name, delay, branches):
    """The waits that get a signal. Some of those with a time limit get none."""
    if kind == "signal" or (kind in WAITS and delay % 3 == 0):
        yield name
    for each in chain(*branches):
        yield from signals_of(*each)


def may_interrupt(kind, _name, _delay, branches):
    """A task group cancels its running steps if the handler's own code raises, which is refused."""
    statements = list(chain(*branches))
    raises = kind == "group" and any(each[0] == "raise" for each in statements)
    return raises or any(may_interrupt(*each) for each in statements)


class Attempt:
    """Each effect names the outcomes of all steps and waits that the handler had seen, in that order."""

    def __init__(self, item, effects, send_signal, crash_at):
        self.item, self.effects, self.send_signal, self.crash_at = item, effects, send_signal, crash_at
        self.seen, self.calls, self.tasks, self.numbers, self.has_crashed = [], [], [], count(), False

    async def run(self, program):
        await self.block([program])
        while self.tasks:  # After a rejection, `gather` leaves its other branches running.
            tasks, self.tasks = self.tasks, []
            await asyncio.gather(*tasks, return_exceptions=True)
        await self.step("end", 0)

    async def watch(self, name, outcome):
        try:
            value = await outcome
        except Reject:
            self.seen.append(f"no {name}")
            raise
        self.seen.append(f"{name}={value}")

    async def step(self, name, delay, end=lambda: asyncio.sleep(0), **options):
        async def work():
            for _ in range(delay * self.item.attempts % 12 * 5):
                await asyncio.sleep(0)
            if delay % 4 == 0:
                self.send_signal(-1)
            self.has_crashed |= len(self.effects) == self.crash_at
            self.effects.append(effect)
            if self.has_crashed and not options:  # After the crash, this attempt stores no other step.
                raise RuntimeError("crashed")
            await end()

        self.calls.append(effect := f"{name} after {','.join(self.seen)}")
        await self.watch(name, self.item.once_async(name, work, **options))

    async def block(self, statements):
        for each in statements:
            await self.statement(*each)

    async def statement(self, kind, name, delay, branches):
        async def fail():
            raise Reject(name) if kind == "reject" else RuntimeError(name)

        item, seconds = self.item, delay // 2
        match kind:
            case "step":
                await self.step(name, delay)
            case "numbered":
                await self.step(f"upload-{next(self.numbers)}", delay)
            case "nested":
                await self.step(name, delay, lambda: item.once_async(f"{name}-inner", int))
            case "reject":
                await self.step(name, delay, fail)
            case "attempts":
                await self.step(name, delay, fail, attempts=2)
            case "raise":
                raise Reject(name)
            case "pause":
                await self.watch(name, item.pause_async(name, seconds))
            case "reminder":
                await self.watch(name, item.pause_async(name, seconds, signal=name))
            case "signal":
                wait = item.wait_for_async(name) if delay % 2 else item.wait_for_any_async([name, "never"])
                await self.watch(name, wait)
            case "timeout":
                await self.watch(name, item.wait_for_async(name, seconds, "late" if delay % 2 else ...))
            case _:
                try:
                    await self.fork(kind, branches)
                except BaseException as error:  # Unlike `except* Reject`, this drops the other errors.
                    if not (rejections := [each for each in leaves_of(error) if isinstance(each, Reject)]):
                        raise
                    self.seen += [f"caught {each}" for each in rejections]
                    await self.step(f"{name}-undo", delay)

    async def fork(self, kind, branches):
        if kind == "group":
            async with asyncio.TaskGroup() as group:
                for each in branches:
                    group.create_task(self.block(each))
        else:
            self.tasks += (tasks := [asyncio.create_task(self.block(each)) for each in branches])
            await asyncio.gather(*tasks, return_exceptions=kind == "settled")


def check(seed, crash_at=None, **options):
    """Returns the number of effects, or 0 after a refusal. Signals arrive during steps and during waits."""

    async def handle(item):
        attempts.append(Attempt(item, effects, send_signal, crash_at))
        await attempts[-1].run(program)

    def send_signal(index):
        if unsent:
            client.signal("jobs", job.id, unsent.pop(index), "sent")

    program, attempts, effects = generate(random.Random(seed), count()), [], []
    unsent = list(signals_of(*program))
    simulation = Simulation(Worker("jobs", handle), **options)
    client = simulation.client
    client.put_queue("jobs", keep=600, max_attempts=4, retry_delay=0.001)
    job = client.produce("jobs", 0)
    for _ in range(100):
        simulation.run(2)
        if client.find("jobs", job.id).status in ("completed", "dead"):
            break
        send_signal(0)
    found, message = client.find("jobs", job.id), f"SEED={seed} PROGRAMS=1 {crash_at=} {options}"
    errors = f"{found.error} {[each.item.error for each in attempts]}"
    if found.status == "dead" and may_interrupt(*program) and "was interrupted by" in errors:
        return 0
    assert found.status == "completed", f"{message}: {found.error}"
    assert set(effects) == set(attempts[-1].calls), message
    return len(effects)


@pytest.fixture(autouse=True)
def quiet(caplog):
    caplog.set_level(logging.ERROR, "querator")


@pytest.mark.parametrize("seed", range(SEED, SEED + PROGRAMS))
def test_a_crash_in_any_step_does_not_change_the_effects(seed):
    for crash_at in range(check(seed)):
        check(seed, crash_at)


@pytest.mark.parametrize("seed", range(SEED, SEED + 4 * PROGRAMS))
def test_a_crash_after_each_write_does_not_change_the_effects(seed):
    check(seed, crash_after_steps=True)
