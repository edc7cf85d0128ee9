"""An order passes through three queues. If a step cannot succeed, the earlier ones are undone.

The order itself is an item. It splits once for each step, and continues when that step has ended, so a crash
neither loses a step nor starts it twice. A step can still run again if its worker crashes. Here a step only
prints; a real one would give `item.parent`, the order's id, to its service to be safe from such repeats.
"""

import asyncio
from dataclasses import dataclass

from querator import AsyncClient, Done, Item, NewItem, Reject, RetryLater, Split, Worker

ORDERS, STOCK, PAYMENT, SHIPPING = "saga-orders", "saga-stock", "saga-payment", "saga-shipping"
STEPS = [(STOCK, "reserve", "restock"), (PAYMENT, "charge", "refund"), (SHIPPING, "ship", "")]
CARD_LIMIT = 1000


@dataclass
class Order:
    article: str
    price: int
    address: str


def order(item: Item[Order]) -> Done | Split:
    """The memo is the number of steps that are left to undo, or None while all goes well."""
    to_undo = item.memo
    if to_undo is None and item.parts.ok:
        if item.step == len(STEPS):
            return Done("shipped")
        queue, do, _ = STEPS[item.step]
        return Split([NewItem(item.payload, queue=queue, kind=do)])
    if to_undo is None:
        to_undo = item.step - 1  # The last step has failed, so it needs no undoing.
    if to_undo == 0:
        return Done("cancelled")
    queue, _, undo = STEPS[to_undo - 1]
    return Split([NewItem(item.payload, queue=queue, kind=undo)], memo=to_undo - 1)


def note(item: Item[Order], text: str) -> str:
    print(f"{item.payload.article}: {text}")
    return text


async def reserve(item: Item[Order]) -> None:
    note(item, "reserved")


async def restock(item: Item[Order]) -> None:
    note(item, "back in stock")


async def charge(item: Item[Order]) -> None:
    if item.payload.price > CARD_LIMIT:
        raise Reject(note(item, "card declined"))
    note(item, "charged")


async def refund(item: Item[Order]) -> None:
    note(item, "refunded")


async def ship(item: Item[Order]) -> None:
    if not item.payload.address:
        raise Reject(note(item, "no such address"))
    if item.attempts == 1:  # A failure that passes is retried, and undoes nothing.
        raise RetryLater(0.2, note(item, "carrier busy"))
    note(item, "shipped")


async def main() -> None:
    orders = [
        Order("book", 20, "1 Main Street"),
        Order("piano", 9000, "2 Main Street"),
        Order("lamp", 60, ""),
    ]
    async with AsyncClient() as client:
        await client.put_queue(ORDERS, dead_queue="saga-dead", keep=3600)
        for queue, _, _ in STEPS:
            await client.put_queue(queue, dead_queue="saga-dead")
        # Each worker could be a service of its own.
        async with (
            Worker(ORDERS, order),
            Worker(STOCK, {"reserve": reserve, "restock": restock}),
            Worker(PAYMENT, {"charge": charge, "refund": refund}),
            Worker(SHIPPING, {"ship": ship}),
        ):
            for job in await client.produce_all(ORDERS, map(NewItem, orders)):
                print(f"order {job.id} was {await client.result(ORDERS, job.id)}")


if __name__ == "__main__":
    asyncio.run(main())
