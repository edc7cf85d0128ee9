"""Passes a document through three queues. No crash loses a step, or starts one twice."""

from queue import SimpleQueue

from querator import Client, Done, Item, NewItem, Worker

loaded: SimpleQueue[str] = SimpleQueue()


def extract(item: Item[str]) -> Done:
    return Done(then=[NewItem(page, queue="transform") for page in item.payload.split("|")])


def transform(item: Item[str]) -> Done:
    return Done(then=[NewItem(item.payload.strip().upper(), queue="load")])


def load(item: Item[str]) -> None:
    loaded.put(item.payload)


with Client() as client:
    for name in ("extract", "transform", "load"):
        client.put_queue(name)
    with (
        Worker("extract", extract),
        Worker("transform", transform),
        Worker("load", load),
    ):
        client.produce("extract", "one | two | three")
        print(sorted(loaded.get() for _ in range(3)))
