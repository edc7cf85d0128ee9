"""Runs workflows on one queue with workers of the released Python SDK and of today's.

`mixed_workers.py RELEASED_SOURCES` runs the check. Its workers are this program without an argument.
"""

import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import querator
from querator import Again, Gone, Job, Reject, Tasks, current_item

EFFECTS = Path("effects.txt")
STEPS = ["reserve", "coupon", "card", "bank", "part", "ship"]
WAIT_SECONDS = 180

tasks = Tasks("mixed-workers", keep=3600)
sagas = Tasks("mixed-sagas", keep=3600, retry_delay=0.01, **json.loads(os.environ.get("OPTIONS", "{}")))


def effect(order: str, step: str, error: Exception | None = None) -> str:
    with EFFECTS.open("a") as file:
        file.write(f"{order} {step} {querator.__file__}\n")
    if error:
        raise error
    return step


@tasks.task
def part(name: str) -> str:
    current_item().wait_for("part")
    return effect(name, "part")


@tasks.task
def order(name: str) -> list[str]:
    item = current_item()
    values = [item.once("reserve", lambda: effect(name, "reserve"))]
    with suppress(Reject):
        values.append(item.once("coupon", lambda: effect(name, "coupon", Reject("expired"))))
    try:
        values.append(item.once("card", lambda: effect(name, "card", OSError("declined")), attempts=1))
    except Reject:
        values.append(item.once("bank", lambda: effect(name, "bank")))
    values.append(item.wait_for("absent", timeout=0.01, default="late"))
    values.append(item.wait_for_any(["approval", "refusal"], timeout=3600)[0])
    values += item.gather("parts", [part.using(alias=name).item(name)])
    item.pause("nap", 0.01)
    return [*values, item.once("ship", lambda: effect(name, "ship"))]


@sagas.task
def saga(name: str, catches_error: bool) -> None:
    item = current_item()
    # Previous release: its workers can continue after this error, and today's must then never run the step.
    if catches_error:
        with suppress(Gone):  # The step stores this error under the name of one of the SDK's modules.
            item.once("coupon", lambda: effect(name, "coupon", Gone("no such job")))
    try:
        item.once("card", lambda: effect(name, "card", OSError("declined")), attempts=3)
    except Reject:
        item.once("bank", lambda: effect(name, "bank"))

    def instalment(number: int) -> Again[int] | None:
        item.once("pay", lambda: effect(name, "pay"))
        if number == 2:
            item.wait_for("approval")
        return Again(number + 1) if number < 3 else None

    item.loop("instalments", instalment, 1)


@contextmanager
def worker(sources: str, **variables: str) -> Iterator[None]:
    command, environment = [sys.executable, __file__], os.environ | variables | {"PYTHONPATH": sources}
    with subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdout
        assert process.stdout.readline().decode().startswith(sources), f"the worker does not use {sources}"
        yield


def until_waiting(job: Job[object], signal: str) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while signal not in job.awaited_signals():
        assert time.monotonic() < deadline, f"{job} is {job.status()}, and does not wait for {signal}"
        time.sleep(0.02)


def begin(prefix: str, count: int) -> dict[str, Job[list[str]]]:
    """Leaves half of the jobs waiting for a signal, and the others in their gather."""
    jobs = {f"{prefix}-{n}": order.enqueue(f"{prefix}-{n}") for n in range(count)}
    for job in jobs.values():
        until_waiting(job, "approval")
    for name in list(jobs)[::2]:
        jobs[name].signal("approval")
        until_waiting(part.job(alias=name), "part")
    return jobs


def finish(jobs: dict[str, Job[list[str]]]) -> None:
    for job in jobs.values():
        job.signal("approval")
    for name, job in jobs.items():
        until_waiting(part.job(alias=name), "part")
        part.job(alias=name).signal("part")
        assert job.result(WAIT_SECONDS) == ["reserve", "bank", "late", "approval", "part", "ship"]
        steps = [step for owner, step, _ in effects() if owner == name]
        assert all(steps.count(each) == 1 for each in STEPS), f"{name} ran {steps}"


def begin_sagas(prefix: str, count: int, catches_error: bool = False) -> dict[str, Job[None]]:
    jobs = {f"{prefix}-{n}": saga.enqueue(f"{prefix}-{n}", catches_error) for n in range(count)}
    for job in jobs.values():
        until_waiting(job, "approval")
    return jobs


def finish_sagas(jobs: dict[str, Job[None]], *first_steps: str) -> None:
    for name, job in jobs.items():
        job.signal("approval")
        job.result(WAIT_SECONDS)
        steps = [step for owner, step, _ in effects() if owner == name]
        assert steps == [*first_steps, *["card"] * 3, "bank", *["pay"] * 3], f"{name} ran {steps}"


def effects() -> list[list[str]]:
    return [line.split(" ", 2) for line in EFFECTS.read_text().splitlines()]


def check(released: str) -> None:
    current = str(Path(querator.__file__).parents[1])
    with worker(released):
        caught = begin_sagas("caught-saga", 1, catches_error=True)
    with worker(released, OPTIONS='{"strict": "0.6"}'):  # Previous release: its safest mode needs an option.
        upgraded = begin("upgraded", 2)
        waiting = begin_sagas("upgraded-saga", 1)
    with worker(current):
        finish(upgraded)
        rolled_back = begin("rolled-back", 2)
        finish_sagas(caught, "coupon")
        finish_sagas(waiting)
        waiting = begin_sagas("rolled-back-saga", 1)
    with worker(released):
        finish(rolled_back)
        finish_sagas(waiting)
        with worker(current):
            finish(begin("mixed", 10))
            finish_sagas(begin_sagas("shared-saga", 10))
    for prefix in ("mixed", "shared-saga"):
        sdks = {sdk for owner, _, sdk in effects() if owner.startswith(prefix)}
        assert len(sdks) == 2, f"only {sdks} ran steps on the shared queue"


if __name__ == "__main__":
    if sys.argv[1:]:
        check(sys.argv[1])
    else:
        with tasks.worker(sagas, concurrency=1):
            print(querator.__file__, flush=True)
            sys.stdin.read()
