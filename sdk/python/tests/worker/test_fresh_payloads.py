"""Every call of a handler gets its items as they were sent, whatever an earlier call has changed."""

from dataclasses import dataclass

import pytest
from support import until

from querator import Item, NewItem, Reject, Worker
from querator.testing import Simulation, run_batch


@dataclass
class Row:
    number: int
    price: int


ROWS = [NewItem(Row(n, 5), headers={"unit": "euro"}, attributes={"tax": 7}) for n in range(8)]


def converting(stored, is_typed=True):
    def handle(items: list[Item[Row if is_typed else dict]]):
        rows = [vars(item.payload) if is_typed else item.payload for item in items]
        for item, row in zip(items, rows, strict=True):
            row["price"] *= 100
            row["extras"] = item.headers.pop("unit"), item.attributes.pop("tax").value
            item.data = b""
        if any(row["number"] == 3 for row in rows):
            raise Reject("bad")
        stored.extend((row["price"], *row["extras"]) for row in rows)

    return handle


@pytest.mark.parametrize("is_typed", [True, False])
def test_the_halves_of_a_batch(is_typed):
    run_batch(converting(stored := [], is_typed), ROWS)
    assert stored == [(500, "euro", "7")] * 7


def test_the_halves_of_a_batch_in_a_worker(client, queue):
    client.produce_all(queue, ROWS)
    with Worker(
        queue, converting(stored := []), client=client, batch_size=8, batch_wait=60, concurrency=1
    ) as worker:
        until(lambda: worker.counts.completed + worker.counts.rejected == 8)
    assert stored == [(500, "euro", "7")] * 7


def test_a_retry_in_a_simulation():
    def handle(item):
        units.append(item.headers.pop("unit", None))
        if item.attempts == 1:
            raise OSError

    units, simulation = [], Simulation(Worker("q", handle))
    simulation.client.produce_all("q", ROWS[:1])
    simulation.fake.items("q")[0].headers.clear()
    simulation.run()
    assert units == ["euro", "euro"]
