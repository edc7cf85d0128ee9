"""A program that is only type-checked. Each line with `type: ignore` is a mistake that mypy must report."""

from dataclasses import dataclass
from typing import Any, assert_type

from querator import Done, Failed, Item, Job, Tasks

tasks = Tasks("shop", keep=86400)


@dataclass
class Invoice:
    total: int


@tasks.task(max_attempts=5)
def invoice(order: int, currency: str = "EUR") -> Invoice:
    return Invoice(order)


@tasks.task
async def count(fields: dict[str, Any]) -> int:
    return len(fields)


@tasks.task
def chained() -> Done:
    return Done(1, then=[invoice.item(1), count.item({})])


async def right(item: Item[int]) -> None:
    assert_type(invoice(17), Invoice)
    assert_type(invoice.using(delay=60).enqueue(17, currency="USD").result(timeout=30), Invoice)
    assert_type(tasks.enqueue_all(invoice.item(n) for n in range(3)), list[Job[Invoice]])
    assert_type(await count({}), int)
    assert_type(await (await count.enqueue_async({})).result_async(), int)
    assert_type(count.job("id"), Job[int])
    assert_type(chained.enqueue(), Job[Any])
    assert_type(item.once("a", lambda: item.payload), int)
    assert_type(item.once("b", lambda: invoice(1), returns=Invoice), Invoice)
    assert_type(await item.once_async("c", lambda: count({})), int)
    assert_type(await item.once_async("d", lambda: count({}), returns=int), int)
    assert_type(item.saved("epoch", 0), int)
    assert_type(item.wait_for("paid", timeout=1, default=None, returns=Invoice), Invoice | None)
    assert_type(item.gather("e", [invoice.item(1)], combine=len), int)
    item.gather("f", [count.item({})], combine=sum)


@invoice.on_failure(final=True)
def undo(failed: Failed) -> int:
    assert_type(failed.saved("a", returns=Invoice), Invoice | None)
    assert_type(failed.saved("a", 0, returns=Invoice), Invoice | int)
    return 0


async def wrong(item: Item[int]) -> None:
    invoice.enqueue("17")  # type: ignore
    invoice.enqueue()  # type: ignore
    invoice.enqueue(17, curency="USD")  # type: ignore
    invoice.using(dealy=60)  # type: ignore
    invoice.using(delay=60).enqueue("17")  # type: ignore
    invoice.item("17")  # type: ignore
    invoice.on_failure(final=False)(wrong)  # type: ignore
    invoice.outbox_row("17")  # type: ignore
    invoice("17")  # type: ignore
    print(invoice.enqueue(17).result().totl)  # type: ignore
    print(invoice.enqueue(17).status() == "complete")  # type: ignore
    await count.enqueue_async([])  # type: ignore
    count.enqueue({}).result().upper()  # type: ignore
    tasks.enqueue_all([17])  # type: ignore
    item.once("a", lambda: item.payload).upper()  # type: ignore
    item.once("b", invoice(17))  # type: ignore
    item.pause("c", "1h")  # type: ignore
