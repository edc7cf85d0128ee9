"""Gives events to two teams, and then replays them for a third."""

from datetime import UTC, datetime, timedelta
from queue import SimpleQueue

from querator import Client, Item, Worker

# The same constant at every start keeps the subscription's progress. A time such as "yesterday" would
# replace the subscription at each start, and deliver its events again.
SINCE = datetime(2026, 1, 1, tzinfo=UTC)

seen: SimpleQueue[str] = SimpleQueue()


def consume(item: Item[int]) -> None:
    seen.put(f"{item.queue} got {item.kind}")


with Client() as client:
    client.put_queue("events", topic=True, keep=timedelta(days=30))
    for name in ("billing", "notices", "search"):
        client.put_queue(name)
    client.subscribe("events", to="billing", kinds=["order.paid"])
    client.subscribe("events", to="notices", kinds=["order.*"])
    with Worker(["billing", "notices", "search"], consume):
        client.produce("events", 17, kind="order.placed")
        client.produce("events", 17, kind="order.paid")
        print(*sorted(seen.get() for _ in range(3)), sep="\n")

        client.subscribe("events", to="search", since=SINCE)
        print(*sorted(seen.get() for _ in range(2)), sep="\n")
