from load import CONCURRENCY, PAYLOAD

from querator import Client, Done, Item, NewItem, Split, Worker

JOINS, PARTS = "python-joins", "python-parts"

client = Client()
client.put_queue(JOINS, keep=3600)
client.put_queue(PARTS)


def split_or_add(item: Item[int]) -> Done | Split:
    if item.step == 0:
        return Split(NewItem(PAYLOAD, queue=PARTS) for _ in range(item.payload))
    return Done(sum(part.result for part in item.parts))


def join(parts: int) -> int:
    return int(client.result(JOINS, client.produce(JOINS, parts).id))


if __name__ == "__main__":
    with Worker(JOINS, split_or_add, client=client):
        Worker(PARTS, lambda _: Done(1), client=client, concurrency=CONCURRENCY).run()
