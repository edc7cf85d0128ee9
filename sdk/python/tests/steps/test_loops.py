"""Loops, and the comparison of replays that finds mistakes in them."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import date, timedelta

import pytest
from worlds import Effects, simulated

from querator import Again, Dead, Done, NewItem, Reject
from querator._steps.replay_order import IDLE_TURNS
from querator.testing import run_item


def test_each_round_has_its_own_steps_keys_and_gathers(world):
    def handle(item):
        def bill(day: date) -> Again[date] | date:
            item.once("charge", lambda: keys.append(item.step_key("charge")))
            assert item.gather("lines", [NewItem(day.day)]) == [day.day]
            item.pause("nap", 0.01)
            return Again(day + timedelta(1)) if day.day < 3 else day

        if item.part is not None:
            return Done(item.payload)
        last = item.loop("days", bill, date(2030, 1, 1))
        return Done([last.day, item.gather("lines", [NewItem(0)]), item.step_key("charge")])

    keys = []
    job = world(handle)
    assert job.result() == [3, [0], f"{job.id}/charge"]
    assert keys == [f"{job.id}/days/{n}/charge" for n in (1, 2, 3)]


def test_reminders_leave_the_signal_open(world):
    async def handle(item):
        async def remind(sent):
            if await item.pause_async("nap", 0, signal="approval"):
                return [sent, await item.wait_for_async("approval", returns=bool)]
            await item.once_async("mail", lambda: sent == 2 and job.signal("approval", True).created)
            return Again(sent + 1)

        await item.wait_for_async("start")
        return Done(await item.loop_async("reminders", remind, 0))

    job = world(handle)
    job.reaches("waiting_for_signal")
    assert job.client.find(job.queue, job.id).awaited_signals == ("start",)
    job.signal("start", None)
    assert job.result() == [3, True]


def test_finished_rounds_do_not_count_towards_the_limits():
    def handle(item):
        def run_round(n):
            item.once("large", lambda: "x" * 1_000_000)
            return Again(n + 1) if n < 20 else n

        return Done(item.loop("rounds", run_round, 1))

    assert simulated(handle).result() == 20


def test_one_approval_does_not_approve_two_rounds(world):
    def handle(item):
        def instalment(n):
            with suppress(Reject):
                item.wait_for("approval")
            item.once("charge", effects.step("charge"))
            return Again(n + 1) if n < 3 else None

        item.loop("instalments", instalment, 1)

    effects = Effects()
    job = world(handle)
    job.signal("approval", True)
    with pytest.raises(Dead, match="'approval' is used twice: round instalments/1"):
        job.result()
    assert effects == ["charge"]


def test_threads_that_a_round_starts_belong_to_it():
    def handle(item):
        def run_round(n):
            with ThreadPoolExecutor() as pool:
                pool.submit(item.once, "step", effects.step(n)).result()
            return Again(n + 1) if n < 2 else None

        item.loop("rounds", run_round, 1)

    effects = Effects()
    simulated(handle, crashes=True).result()
    assert effects == [1, 2]


def test_a_branch_beside_a_loop_does_not_belong_to_it():
    async def handle(item):
        async def run_round(n):
            await item.pause_async("nap", 1)
            return Again(n + 1) if n < 3 else None

        await asyncio.gather(item.loop_async("rounds", run_round, 1), item.once_async("a", effects.step("a")))

    effects = Effects()
    simulated(handle).result()
    assert effects == ["a"]


def in_an_older_thread(item):
    with ThreadPoolExecutor(1) as pool:
        pool.submit(int)
        item.loop("a", lambda _: pool.submit(item.once, "b", int).result(), 0)


async def two_loops(item):
    await asyncio.gather(*(item.loop_async(name, asyncio.sleep, 0) for name in "ab"))


@pytest.mark.parametrize(
    ("handler", "message"),
    [
        (lambda item: [item.once("a", int) for _ in "12"], "used twice"),
        (lambda item: [item.once("a", int), item.save("a", 1)], "used twice"),
        (lambda item: item.loop("a", lambda _: item.loop("b", abs, 0), 0), "cannot be nested"),
        (lambda item: item.once("a", lambda: item.loop("b", abs, 0)), "inside a step"),
        (lambda item: item.loop("a", lambda _: item.once("b", lambda: Again(1)), 0), "not from a step"),
        (lambda item: item.loop("a", lambda _: Again(object()), 0), "cannot be stored"),
        (lambda item: item.loop("a", Done, 0), "after the loop"),
        (in_an_older_thread, "copy_context"),
        (two_loops, "nested or concurrent"),
    ],
)
def test_a_mistake_rejects_the_job(handler, message):
    verdict = run_item(handler, 0)
    assert (verdict.action, message in verdict.error) == ("reject", True), verdict.error


def cursor_before_a_pause(item):
    for n in range(item.saved("n", 0), 3):
        item.save("n", n + 1)
        item.pause(f"nap-{n}", 60)
        item.once(f"check-{n}", int)


def one_name_before_numbered_pauses(item):
    for n in range(item.saved("n", 0), 3):
        item.once("charge", int)
        item.save("n", n + 1)
        item.pause(f"nap-{n}", 60)


def cursor_before_a_step(item):
    for n in range(item.saved("n", 0), 3):
        item.save("n", n + 1)
        item.once(f"charge-{n}", int)


def state_outside_the_loop(item):
    rounds = []
    item.loop("a", lambda n: rounds.append(n) or (Again(n + 1) if n < 2 else None), 0)
    item.once(f"report-{len(rounds)}", int)


async def race(item):
    async def quote():
        await item.once_async("a", int)
        finished.append("a")

    async def timer():
        for _ in range(IDLE_TURNS + 4):  # It loses against the step, unless a replay delays that step.
            await asyncio.sleep(0)
        finished.append("b")

    finished = []
    await asyncio.gather(quote(), timer())
    await item.once_async(f"book-{finished[0]}", int)
    await item.pause_async("nap", 1)


@pytest.mark.parametrize(
    ("handler", "message"),
    [
        (cursor_before_a_pause, "runs straight through, it reaches 'check-0'"),
        (one_name_before_numbered_pauses, "'charge' is used twice"),
        (cursor_before_a_step, "restarts after storing 'n', it skips 'charge-0'"),
        (state_outside_the_loop, "reaches 'report-2'"),
        (race, "reaches 'book-b'"),
    ],
)
def test_the_comparison_finds_a_replay_that_differs(handler, message):
    simulated(handler).result()
    with pytest.raises(AssertionError, match=f"a replay differs.*{message}"):
        simulated(handler, compare_replays=True).result()


def test_the_comparison_accepts_a_cursor_inside_a_step_and_a_retried_step():
    def handle(item):
        item.once("train", lambda: item.save("epoch", 3))
        item.once(f"publish-{item.saved('epoch')}", effects.step("publish", OSError()))

    effects = Effects()
    simulated(handle, compare_replays=True).result()
    assert effects == ["publish"] * 2
