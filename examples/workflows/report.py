"""Starts a report, prints its progress, and waits for the result."""

from querator import Client, Done, Item, Worker


def report(item: Item[int]) -> Done:
    for quarter in range(1, 5):
        item.progress(f"{quarter}/4")
        item.sleep(1)
    return Done({"url": f"/reports/{item.payload}.pdf"})


with Client() as client:
    client.put_queue("reports", keep=24 * 3600)
    with Worker("reports", report):
        job = client.produce("reports", 2026)
        print(client.result("reports", job.id, on_progress=print)["url"])
