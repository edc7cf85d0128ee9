"""Begins the workflows with a released SDK and a real node, and prints what the node has stored.

git archive COMMIT sdk/python | tar -x -C FOLDER
PYTHONPATH=FOLDER/sdk/python/src QUERATOR_URL=URL python record.py OPTIONS WORKFLOW... > RELEASE.json

OPTIONS is a JSON object of arguments for `Tasks`. Each recording repeats the options and names its workflows.
"""

import json
import sys
import time
import uuid

import recorded_workflows

from querator import Tasks


def has_stopped(client, job):
    """Whether the job waits for the signal `go`, or for more than a minute."""
    item = client.call("storage/items.find", {"queue_name": job.queue, "id": job.id})["item"]
    soon = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time.time() + 60))
    is_later = max(item.get(each, "") for each in ("continues_at", "retry_at")) > soon
    return item.get("until") == ["go"] or (is_later and "until" not in item)


def record(name, options):
    tasks = Tasks(f"recording-{uuid.uuid4()}", keep=3600, retry_delay=0.001, **options)
    job = tasks.task(getattr(recorded_workflows, name)).enqueue()
    if name == "typed_values":
        job.signal("approval", "ada")
    recorded_workflows.ran.clear()
    deadline = time.monotonic() + 60
    with tasks.worker():
        while not has_stopped(tasks.client, job):
            assert time.monotonic() < deadline, f"{name} is {job.status()}"
            time.sleep(0.05)
    stored = tasks.client.call("queue.checkpoints", {"queue_name": job.queue, "id": job.id})["items"]
    lines = ",\n".join(f"    {json.dumps(each)}" for each in stored)
    return f'  "{name}": {{"ran": {json.dumps(recorded_workflows.ran)}, "checkpoints": [\n{lines}\n  ]}}'


if __name__ == "__main__":
    recorded_workflows.is_outage = True
    options = json.loads(sys.argv[1])
    jobs = ",\n".join(record(name, options) for name in sys.argv[2:])
    print(f'{{"options": {json.dumps(options)}, "jobs": {{\n{jobs}\n}}}}')
