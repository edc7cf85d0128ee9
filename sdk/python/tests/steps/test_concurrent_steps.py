"""In asyncio, a replay gets the outcomes of concurrent calls in the order in which the first run got them."""

import asyncio

import httpx
import pytest
from support import until
from worlds import Effects, simulated

from querator import Client, Reject, Worker, current_item

task_groups = pytest.mark.parametrize("fork", ["group", "gather"])


async def after(condition, then=lambda: None):
    """For a step's function. It gives up after a simulated crash."""
    while not (condition() or current_item().cancelled):
        # The condition has no event to wait for, so it is polled.
        await asyncio.sleep(0.001)
    return then()


def refuse(reason):
    raise Reject(reason)


async def run_all(fork, *branches):
    if fork == "gather":
        await asyncio.gather(*branches)
        return
    try:
        async with asyncio.TaskGroup() as group:
            for each in branches:
                group.create_task(each)
    except Exception as error:
        raise error.exceptions[0] from None


def test_a_replay_undoes_every_booking_that_came_before_the_rejection(world):
    async def handle(item):
        async def hotel():
            for name in "room", "breakfast":
                await item.once_async(name, effects.step(name))
                booked.append(name)

        booked = []
        flight = item.once_async("flight", lambda: after(lambda: len(booked) == 2, lambda: refuse("full")))
        try:
            await asyncio.gather(flight, hotel())
        except Reject:
            for name in list(booked):
                errors = [OSError()] * (name == "room")
                await item.once_async(f"cancel-{name}", effects.step(f"cancel-{name}", *errors))

    effects = Effects()
    world(handle).result()
    assert effects == ["room", "breakfast", "cancel-room", "cancel-room", "cancel-breakfast"]


def test_a_replay_gets_the_same_one_of_two_rejections_first(world):
    async def handle(item):
        seen = []
        card = asyncio.create_task(
            item.once_async("card", lambda: after(lambda: seen, lambda: refuse("card")))
        )
        try:
            await asyncio.gather(card, item.once_async("stock", lambda: refuse("stock")))
        except Reject as first:
            seen.append(first)
        await asyncio.gather(card, return_exceptions=True)
        await item.once_async(f"handle-{seen[0]}", effects.step(f"handle-{seen[0]}"))
        await item.once_async("close", effects.step("close", OSError()))

    effects = Effects()
    world(handle).result()
    assert effects == ["handle-stock", "close", "close"]


def test_steps_that_are_numbered_as_earlier_ones_finish_keep_their_numbers(world):
    async def handle(item):
        async def publish(file):
            await item.once_async(f"render-{file}", lambda: after(lambda: file == "small" or effects))
            errors = [OSError()] * (file == "large")
            await item.once_async(f"upload-{next(numbers)}", effects.step(file, *errors))

        numbers = iter(range(2))
        await asyncio.gather(publish("large"), publish("small"))

    effects = Effects()
    world(handle).result()
    assert effects == ["small", "large", "large"]


@task_groups
def test_a_signal_that_comes_after_a_rejection_does_not_overtake_it(fork):
    async def handle(item):
        async def approved():
            await item.wait_for_async("approval")
            seen.append("approval")

        seen = []
        try:
            await run_all(fork, approved(), item.once_async("stock", lambda: refuse("none")))
        except Reject:
            await item.once_async(f"undo {seen}", effects.step(f"undo {seen}"))
        await item.wait_for_async("go")

    effects = Effects()
    world = simulated(handle)
    world.reaches("waiting_for_signal")
    world.signal("approval", True)
    world.signal("go", True)
    world.result()
    assert len(effects) == 1


@task_groups
def test_a_branch_that_raises_does_not_interrupt_the_stored_steps_of_a_replay(fork):
    async def handle(item):
        async def check():
            await item.once_async("check", int)
            if item.attempts > 1:  # Both steps are stored by then.
                raise ValueError

        try:
            await run_all(fork, check(), item.once_async("book", effects.step("book")))
        except ValueError:
            return await item.once_async("undo", effects.step("undo"))
        raise OSError

    effects = Effects()
    simulated(handle).result()
    assert effects == ["book", "undo"]


@task_groups
def test_a_rejection_does_not_count_beside_the_error_of_a_step(fork):
    async def handle(item):
        async def book():
            await item.once_async("room", int)
            await item.once_async("breakfast", int)

        stock = item.once_async("stock", lambda: refuse("none"))
        charge = item.once_async("charge", effects.step("charge", OSError()))
        if fork == "gather":
            await asyncio.gather(stock, book(), charge, return_exceptions=True)
        else:
            async with asyncio.TaskGroup() as group:
                for each in stock, book(), charge:
                    group.create_task(each)

    effects = Effects()
    simulated(handle).run(None)
    assert effects == ["charge", "charge"]


def test_nothing_waits_for_a_stored_step_that_a_deploy_has_removed():
    async def handle(item):
        await asyncio.gather(*(item.once_async(name, effects.step(name)) for name in names))
        await item.wait_for_async("go")

    effects, names = Effects(), "abc"
    world = simulated(handle)
    world.reaches("waiting_for_signal")
    names = "cd"
    world.signal("go", True)
    world.result()
    assert effects == list("abcd")


class Writes(httpx.AsyncHTTPTransport):
    """Counts the requests that write checkpoints, and holds them back until `is_open` returns true."""

    def __init__(self, is_open):
        super().__init__()
        self.is_open, self.count, self.in_flight, self.most = is_open, 0, 0, 0

    async def handle_async_request(self, request):
        if request.url.path not in ("/v1/queue.checkpoint", "/v1/queue.checkpoint.batch"):
            return await super().handle_async_request(request)
        self.count += 1
        self.in_flight += 1
        self.most = max(self.most, self.in_flight)
        try:
            while not self.is_open():
                # The condition has no event to wait for, so it is polled.
                await asyncio.sleep(0.001)
            return await super().handle_async_request(request)
        finally:
            self.in_flight -= 1


@pytest.mark.parametrize("size", [0, 20_000])
def test_a_job_has_one_request_in_flight_which_its_values_share(url, client, queue, size):
    async def handle(item):
        async def work(number):
            # The delays make the steps finish in another order than they began.
            await asyncio.sleep(number * 7 % 30 / 1000)
            runs.append(number)
            return "x" * size

        async def step(number):
            await item.once_async(f"s{number}", lambda: work(number))
            order.append(number)

        order = []
        await asyncio.gather(*map(step, range(30)))
        orders.append(order)
        if len(orders) == 1:
            raise OSError

    runs, orders, writes = [], [], Writes(lambda: len(runs) == 30)
    client.put_queue(queue, keep=600)
    client.produce(queue, 0)
    with Client(url, transport=writes) as tapped, Worker(queue, handle, client=tapped):
        until(lambda: len(orders) == 2)
    assert orders[1] == orders[0]
    assert writes.most == 1
    assert writes.count <= 3


def test_a_signal_that_arrives_during_a_step_does_not_overtake_the_stored_steps(world):
    async def handle(item):
        async def approved():
            await item.wait_for_async("approval")
            raise Reject("refused")

        async def hotel():
            await item.once_async("room", lambda: after(lambda: jobs, send))
            booked.append("room")
            await item.once_async("breakfast", int)
            booked.append("breakfast")

        booked = []
        try:
            await asyncio.gather(approved(), hotel())
        except Reject:
            for name in list(booked):
                await item.once_async(f"cancel-{name}", effects.step(f"cancel-{name}"))

    def send():
        jobs[0].signal("approval", False)

    effects, jobs = Effects(), []
    jobs.append(world(handle))
    jobs[0].result()
    assert effects == ["cancel-room", "cancel-breakfast"]


@pytest.mark.parametrize("world", ["node"], indirect=True)
def test_a_wait_stores_nothing_until_the_next_step_so_a_rejected_step_can_run_again(world):
    async def handle(item):
        charge = item.once_async("charge", effects.step("charge", Reject("declined")))
        approval = item.wait_for_async("approval", returns=bool)
        review = item.wait_for_async("review")
        for outcome in await asyncio.gather(charge, approval, review, return_exceptions=True):
            if isinstance(outcome, BaseException):
                raise outcome
        await item.once_async("ship", lambda: item.once_async("label", int))

    effects = Effects()
    job = world(handle)
    job.reaches("waiting_for_signal")
    job.signal("approval", True)
    job.signal("review", True)
    job.reaches("dead")
    job.redrive(ids=[job.id], rerun_step="charge")
    until(lambda: job.client.find(job.queue, job.id).status == "completed")
    records = job.client.call("queue.checkpoints", {"queue_name": job.queue, "id": job.id})["items"]
    names = [each["name"] for each in records]
    own = [each for each in names if each not in ("querator:accepted", "querator:places")]
    assert own == ["approval", "review", "querator:attempts:charge", "charge", "label", "ship"]
