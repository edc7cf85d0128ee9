"""Trains a model twice. The worker is killed during the first job, and both jobs get the same weights."""

import os
import signal
import subprocess
import sys
from pathlib import Path

from network import Network, samples

from querator import Tasks, current_item

# A killed worker's job returns within 5 s.
tasks = Tasks("training", keep=3600, lease_timeout=5)


@tasks.task
def train(epochs: int) -> Network:
    item, data = current_item(), samples(500, seed=1)
    network = item.saved("network", Network.untrained(seed=2), returns=Network)
    print(f"starting with {network.epochs} of {epochs} epochs done", flush=True)
    while network.epochs < epochs:
        network.train_epoch(data)
        if os.environ.get("KILL_IN_EPOCH") == str(network.epochs):
            os.kill(os.getpid(), signal.SIGKILL)
        # One checkpoint has both the weights and the epoch, so they always match. It can hold 64 KiB.
        # For a larger model, write a new file in each epoch, and save the file's address.
        item.save("network", network)
        item.progress(f"{network.epochs}/{epochs}")
    return network


def main() -> None:
    job = train.enqueue(epochs=30)
    first_worker = subprocess.run(
        [sys.executable, "-m", "querator", "training:tasks"],
        cwd=Path(__file__).parent,
        env=os.environ | {"KILL_IN_EPOCH": "13"},
    )
    if first_worker.returncode != -signal.SIGKILL:
        sys.exit("the worker ended before it was killed")
    print("the worker was killed in epoch 13", flush=True)
    with tasks.worker():
        resumed = job.result()
        uninterrupted = train.enqueue(epochs=30).result()
    print(f"accuracy on new points: {resumed.accuracy(samples(1000, seed=3)):.0%}")
    print("same weights as without the crash:", resumed == uninterrupted)


if __name__ == "__main__":
    main()
