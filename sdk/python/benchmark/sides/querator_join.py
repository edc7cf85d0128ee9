from load import CONCURRENCY, PAYLOAD

from querator import Client, Done, Item, NewItem, Split, Worker

JOINS, PARTS, PREFETCHED_PARTS = "python-joins", "python-parts", "python-prefetched-parts"
PREFETCH = 300

client = Client()
client.put_queue(JOINS, keep=3600)
client.put_queue(PARTS)
client.put_queue(PREFETCHED_PARTS)


def split_or_add(item: Item[int]) -> Done | Split:
    """The job's reference names the queue of its parts."""
    if item.step == 0:
        return Split(NewItem(PAYLOAD, queue=item.reference) for _ in range(item.payload))
    return Done(sum(part.result for part in item.parts))


def join(parts: int, queue: str = PARTS) -> int:
    return int(client.result(JOINS, client.produce(JOINS, parts, reference=queue).id))


def parts_worker(queue: str, prefetch: int = 0) -> Worker:
    return Worker(queue, lambda _: Done(1), client=client, concurrency=CONCURRENCY, prefetch=prefetch)


VARIANTS = {
    "Python SDK join": join,
    "Python SDK join with prefetch": lambda parts: join(parts, PREFETCHED_PARTS),
}

if __name__ == "__main__":
    with Worker(JOINS, split_or_add, client=client), parts_worker(PREFETCHED_PARTS, PREFETCH):
        parts_worker(PARTS).run()
