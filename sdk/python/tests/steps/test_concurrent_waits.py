"""In asyncio, a replay sees the end of a concurrent wait at the same place as the first run did."""

import asyncio

from test_concurrent_steps import after, refuse, run_all, task_groups
from worlds import Effects, World, simulated

from querator import Again, Reject, Worker
from querator.testing import Simulation

PLACES = "querator:places"


async def wait_then_step(item, wait):
    """The first attempt sees the wait end first. Without a place, a replay would return the step first."""

    async def note(name, outcome):
        await outcome
        seen.append(name)

    seen = []
    render = item.once_async("render", lambda: after(lambda: seen))
    await asyncio.gather(note("wait", wait), note("render", render))
    return ",".join(seen)


def test_steps_that_are_numbered_after_a_signal_keep_their_numbers(world):
    async def handle(item):
        async def upload(file, outcome):
            await outcome
            name = f"upload-{next(numbers)}"
            await item.once_async(name, effects.step(f"{name} {file}"))

        async def render():
            await after(lambda: jobs, lambda: jobs[0].signal("scan", True))
            await item.once_async("layout", int)

        numbers = iter(range(2))
        scan, page = item.wait_for_async("scan"), item.once_async("render", render)
        await asyncio.gather(upload("scan", scan), upload("page", page))
        await item.pause_async("rest", 0.05)

    effects, jobs = Effects(), []
    jobs.append(world(handle))
    jobs[0].result()
    assert sorted(each.split()[1] for each in effects) == ["page", "scan"]


def test_a_signal_that_came_before_a_step_stays_before_it(world):
    async def handle(item):
        await item.wait_for_async("start")
        order = await wait_then_step(item, item.wait_for_async("scan"))
        await item.once_async(order, effects.step(order, OSError()))

    effects = Effects()
    job = world(handle)
    job.signal("scan", True)
    job.signal("start", True)
    job.result()
    first, repeated = effects
    assert repeated == first


@task_groups
def test_a_signal_that_arrives_during_a_rejected_step_does_not_overtake_it(fork):
    async def handle(item):
        async def approved():
            await item.wait_for_async("approval")
            seen.append("approval")

        def check():
            job.signal("approval", True)
            refuse("none")

        seen = []
        try:
            await run_all(fork, approved(), item.once_async("stock", check))
        except Reject:
            await item.once_async(f"undo {seen}", effects.step(f"undo {seen}"))
        await item.pause_async("rest", 1)

    effects = Effects()
    job = simulated(handle)
    job.result()
    assert effects == ["undo []"]


def test_a_pause_keeps_its_place_on_a_worker_whose_clock_is_behind():
    async def handle(item):
        attempts.append(item.attempts)
        if item.attempts > 1:
            item._attempt.clock = lambda: 0
        order = await wait_then_step(item, item.pause_async("rest", 0))
        await item.once_async(order, effects.step(order, OSError()))

    effects, attempts = Effects(), []
    simulated(handle).result()
    assert effects == ["wait,render", "wait,render"]
    assert attempts == [1, 2]


def test_the_places_are_stored_before_a_gather_sends_its_parts():
    async def handle(item):
        orders.append(await wait_then_step(item, item.wait_for_async("scan")))
        await item.gather_async("parts", [])

    orders = []
    job = simulated(handle)
    job.signal("scan", True)
    job.result()
    assert orders == ["wait,render", "wait,render"]


def test_a_loop_keeps_only_the_places_of_its_latest_round_and_its_replays_agree():
    async def handle(item):
        async def page(number):
            order = await wait_then_step(item, item.wait_for_async(f"scan-{number}"))
            await item.once_async(order, int)
            return Again(number + 1) if number < 2 else None

        await item.loop_async("pages", page, 0)
        places.append(await item.saved_async(PLACES))

    places = []
    job = simulated(handle, compare_replays=True)
    for number in range(3):
        job.signal(f"scan-{number}", True)
    job.result()
    assert [wait for wait, _ in places[0]] == ["querator:round:pages/3/deadline:scan-2"]


def test_sequential_waits_store_no_places():
    async def handle(item):
        await item.pause_async("rest", 1)
        await item.once_async("send", int)
        places.append(await item.saved_async(PLACES))

    places = []
    simulated(handle).result()
    assert places == [None]


def test_a_job_that_was_begun_without_places_finishes_and_repeats_no_step():
    async def handle(item):
        async def branch(name):
            await item.pause_async(f"before-{name}", 1)
            await item.once_async(name, effects.step(name))

        await asyncio.gather(branch("a"), branch("b"), item.once_async("c", effects.step("c")))
        await item.wait_for_async("go")
        await item.once_async("end", effects.step("end"))

    effects, simulation = Effects(), Simulation(Worker("jobs", handle), crash_after_steps=True)
    job = World(simulation.client, "jobs", simulation.run)
    job.run(None)
    assert effects == ["c", "a", "b"]
    simulation.deploy(Worker("jobs", handle))
    job.signal("go", True)
    job.result()
    assert effects == ["c", "a", "b", "end"]


def test_a_job_whose_places_do_not_fit_into_their_record_finishes_with_a_warning(caplog):
    async def handle(item):
        await item.once_async("s" * 250, int)
        await asyncio.gather(*(item.pause_async(f"{number:-<250}", 0) for number in range(140)))
        await item.once_async("end", int)
        places.extend(await item.saved_async(PLACES))

    places = []
    simulated(handle).result()
    assert 100 < len(places) < 140
    assert "too many concurrent waits" in caplog.text
