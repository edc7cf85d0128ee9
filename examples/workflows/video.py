"""Transcodes a thousand segments in parallel, and then joins them in order."""

from querator import Tasks, current_item

tasks = Tasks("videos", keep=3600)


@tasks.task
def segment(number: int) -> str:
    return f"{number}.ts"


@tasks.task
def video(name: str) -> str:
    def stitch(files: list[str]) -> str:
        return f"{name}: {len(files)} segments, {files[0]} to {files[-1]}"

    parts = (segment.item(number) for number in range(1000))
    return current_item().gather("segments", parts, combine=stitch, require_success=True)


with tasks.worker(concurrency=50):
    print(video.enqueue("holiday").result())
