"""Reserves, charges and ships orders. If a step is rejected, the earlier steps are undone.

After a crash, a retry or a wait, `order` starts again and skips its finished steps.
"""

from functools import partial

from querator import Reject, RetryLater, Tasks, current_item

tasks = Tasks("saga-orders", keep=3600, strict=True)


@tasks.task
def order(article: str, price: int, address: str) -> str:
    item, undo = current_item(), []
    try:
        item.once("reserve", lambda: note(article, "reserved"))
        undo.append(("restock", partial(note, article, "back in stock")))
        if price > 1000 and not item.wait_for("approval", timeout=3 * 86400, default=False, returns=bool):
            raise Reject("not approved")
        item.once("charge", lambda: note(article, "charged"), attempts=3)
        undo.append(("refund", partial(note, article, "refunded")))
        item.once("ship", lambda: ship(article, address), attempts=3)
    except Reject as reason:
        for name, step in reversed(undo):
            item.once(name, step)
        return f"undone ({reason})"
    return "delivered"


def ship(article: str, address: str) -> None:
    if not address:
        raise Reject("no such address")
    if current_item().attempts == 1:  # A temporary failure is retried, and undoes nothing.
        raise RetryLater(0.2, "the carrier is busy")
    note(article, "shipped")


def note(article: str, text: str) -> None:
    """Stands in for a service. A real call would send `item.step_key(name)` as an idempotency key."""
    print(f"{article}: {text}")


if __name__ == "__main__":
    with tasks.worker():
        print("book:", order.enqueue("book", 20, "1 Main Street").result())
        print("lamp:", order.enqueue("lamp", 60, "").result())
        for article, approved in ("piano", True), ("yacht", False):
            job = order.enqueue(article, 9000, "2 Main Street")
            job.signal("approval", approved)
            print(f"{article}:", job.result())
