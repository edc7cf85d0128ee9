"""Reserves, charges and ships orders. If an order fails or is cancelled, its steps are undone.

After a crash, a retry or a wait, `order` starts again and skips its finished steps.
"""

import time
from functools import partial

from querator import Dead, Failed, Job, Reject, RetryLater, Tasks, current_item

tasks = Tasks("saga-orders", keep=3600)
# These stand in for the services, which know each request by its idempotency key.
effects: set[str] = set()
revoked: set[str] = set()
tried: set[str] = set()


@tasks.task
def order(article: str, price: int, address: str) -> str:
    item = current_item()
    item.once("reserve", lambda: request(item.step_key("reserve"), f"{article}: reserved"))
    if price > 1000 and not item.wait_for("approval", timeout=3 * 86400, default=False, returns=bool):
        raise Reject("not approved")
    item.once("charge", lambda: request(item.step_key("charge"), f"{article}: charged"), attempts=3)
    item.once("ship", lambda: ship(item.step_key("ship"), article, address), attempts=3)
    return "delivered"


@order.on_failure(final=True)
def undo(failed: Failed) -> None:
    """Runs after a rejection, a cancel, an expiry, or a crash in the last attempt."""
    failed.cancel_parts()  # The parts of a gather could otherwise run after the undo.
    article = failed.arguments["article"]
    # A step that was interrupted may have had its effect without being stored, so all of them are revoked.
    for step, text in ("ship", "recalled"), ("charge", "refunded"), ("reserve", "back in stock"):
        current_item().once(f"undo-{step}", partial(revoke, failed.step_key(step), f"{article}: {text}"))


def ship(key: str, article: str, address: str) -> None:
    if not address:
        raise Reject("no such address")
    if key not in tried:  # A temporary failure is retried, and undoes nothing.
        tried.add(key)
        raise RetryLater(0.2, "the carrier is busy")
    request(key, f"{article}: shipped")


def request(key: str, text: str) -> None:
    if key in revoked:  # A worker that has lost its lease can still be inside the step.
        raise Reject("the request was revoked")
    if key not in effects:
        effects.add(key)
        print(text)


def revoke(key: str, text: str) -> None:
    if key in effects and key not in revoked:
        print(text)
    revoked.add(key)


def outcome(job: Job[str]) -> str:
    try:
        return job.result()
    except Dead as dead:
        tasks.job(tasks.client.find(job.queue, job.id).handler_job).result()
        return f"undone ({dead.error})"


if __name__ == "__main__":
    with tasks.worker():
        print("book:", outcome(order.enqueue("book", 20, "1 Main Street")))
        print("lamp:", outcome(order.enqueue("lamp", 60, "")))
        for article, approved in ("piano", True), ("yacht", False):
            job = order.enqueue(article, 9000, "2 Main Street")
            job.signal("approval", approved)
            print(f"{article}:", outcome(job))
        job = order.enqueue("horse", 5000, "3 Main Street")
        while not job.awaited_signals():
            time.sleep(0.05)  # A job sends no notification when it begins to wait.
        job.cancel("the customer has called")
        print("horse:", outcome(job))
