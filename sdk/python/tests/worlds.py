"""Runs one job, on a node or in a `Simulation`."""

from support import until

from querator import Worker
from querator.testing import Simulation


class World:
    """One job, and a worker for its queue."""

    def __init__(self, client, queue, run=lambda _: None):
        self.client, self.queue, self.run = client, queue, run
        client.put_queue(queue, keep=600, dead_queue=f"{queue}-dead", max_attempts=3, retry_delay=0.001)
        self.id = client.produce(queue, 17).id

    def signal(self, name, value):
        return self.client.signal(self.queue, self.id, name, value)

    def reaches(self, status):
        self.run(1)
        until(lambda: self.client.find(self.queue, self.id).status == status)

    def result(self):
        self.run(None)
        return self.client.result(self.queue, self.id, timeout=60)

    def redrive(self, **options):
        return self.client.redrive(f"{self.queue}-dead", **options)


def simulated(handler, crashes=False, worker_options=None, **options):
    simulation = Simulation(
        Worker("jobs", handler, **worker_options or {}), crash_after_steps=crashes, **options
    )
    return World(simulation.client, "jobs", simulation.run)


class Declined(Exception):
    """It cannot be rebuilt by calling the class with its `args`."""

    def __init__(self, *, code):
        super().__init__("declined")
        self.code = code


class Effects(list):
    def step(self, name, *errors):
        """A function that records each of its runs. The first runs raise the `errors`."""

        def run():
            self.append(name)
            if self.count(name) <= len(errors):
                raise errors[self.count(name) - 1]

        return run
