"""A job does not complete if its handler has not seen a rejection in another thread."""

import threading
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import suppress

import pytest
from worlds import Effects, simulated

from querator import Dead, Reject

UNREAD = r"nobody has read the rejection of 'card' \(declined\)"
PLACES = {
    "handler": lambda item, work: work(item),
    "step": lambda item, work: item.once("pay", lambda: work(item)),
    "round": lambda item, work: item.loop("pay", lambda _: work(item), 0),
}


def charge(item, name="card"):
    item.once(name, Effects().step(name, Reject("declined")))


def in_pool(item):
    with ThreadPoolExecutor(1) as pool:
        return pool.submit(charge, item)


def in_thread(item):
    (thread := threading.Thread(target=charge, args=[item])).start()
    thread.join()


@pytest.mark.filterwarnings("ignore::pytest.PytestUnhandledThreadExceptionWarning")
@pytest.mark.parametrize("start", [in_pool, in_thread])
def test_no_step_follows_a_rejection_that_nobody_can_read(world, start):
    def handle(item):
        start(item)
        item.once("ship", effects.step("ship"))

    effects = Effects()
    with pytest.raises(Dead, match=UNREAD):
        world(handle).result()
    assert effects == []


@pytest.mark.parametrize("place", PLACES)
def test_a_future_that_is_kept_must_be_read_before_its_caller_returns(place):
    def handle(item):
        PLACES[place](item, lambda item: futures.append(in_pool(item)))

    futures = []
    with pytest.raises(Dead, match=UNREAD):
        simulated(handle).result()


def reads_later(item, pool):
    future = in_pool(item)
    item.once("mail", int)
    future.result()


def reads_exceptions(item, pool):
    assert all(each.exception() for each in as_completed([pool.submit(charge, item, name) for name in "ab"]))


def reads_the_first(item, pool):
    list(pool.map(charge, [item] * 3, "abc"))


def catches_in_the_thread(item, pool):
    def work():
        with suppress(Reject):
            charge(item)

    pool.submit(work)


@pytest.mark.parametrize("place", PLACES)
@pytest.mark.parametrize("read", [reads_later, reads_exceptions, reads_the_first, catches_in_the_thread])
def test_a_handler_recovers_from_a_rejection_that_it_has_seen(place, read):
    def work(item):
        with suppress(Reject), ThreadPoolExecutor(3) as pool:
            read(item, pool)
        item.once("invoice", effects.step("invoice"))

    effects = Effects()
    simulated(lambda item: PLACES[place](item, work)).result()
    assert effects == ["invoice"]
