"""Transcodes a thousand segments in parallel, and then joins them in order."""

from querator import Client, Done, Item, NewItem, Reject, Split, Worker


def video(item: Item[str]) -> Done | Split:
    if item.step == 0:
        return Split(NewItem(number, queue="segments") for number in range(1000))
    if not item.parts.ok:
        raise Reject(f"{item.parts.failed} segments failed")
    files = [part.result for part in item.parts]
    return Done(f"{item.payload}: {len(files)} segments, {files[0]} to {files[-1]}")


def segment(item: Item[int]) -> Done:
    return Done(f"{item.payload}.ts")


with Client() as client:
    client.put_queue("videos", keep=3600)
    client.put_queue("segments")
    with Worker("videos", video), Worker("segments", segment, concurrency=50):
        print(client.result("videos", client.produce("videos", "holiday").id))
