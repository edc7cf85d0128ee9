"""A job that completes without reaching a stored step has taken another path before."""

import json

import pytest

from querator import Again

WARNING = "continued without reaching a stored step"


def unreached_of(world, handler):
    job = world(handler)
    job.result()
    records = job.client.call("queue.checkpoints", {"queue_name": job.queue, "id": job.id})["items"]
    return [json.loads(each["value"]) for each in records if each["name"] == "querator:unreached"]


@pytest.mark.parametrize("world", ["node"], indirect=True)
@pytest.mark.parametrize("in_loop", [False, True])
@pytest.mark.parametrize("waits", [False, True])
def test_a_job_or_a_round_names_the_steps_that_it_has_not_reached(world, in_loop, waits, caplog):
    def order(item):
        item.once("charge", int)
        try:
            if failures:  # A lookup outside a step fails once.
                raise failures.pop()
            item.once("ship", int)
        except Exception:
            item.once("refund", int)
            raise
        if waits:
            item.pause("rest", 0.2)

    failures = [OSError()]
    handler = (lambda item: item.loop("orders", lambda _: order(item), 0)) if in_loop else order
    assert unreached_of(world, handler) == [{"steps": ["refund"]}]
    assert [("refund" in line) for line in caplog.text.splitlines() if WARNING in line] == [True]


def test_inner_steps_saved_values_waits_and_finished_rounds_are_not_named(world, caplog):
    def handle(item):
        def nest():
            item.once("outer", lambda: item.once("inner", lambda: item.save("inside", 1)))

        def run_round(number):
            nest()
            item.pause("rest", 0.05, signal="wake")
            return Again(1) if number == 0 else number

        nest()
        if not item.saved("cursor", 0):
            item.save("cursor", 1)
        item.wait_for("approval", 0.05, False)
        item.loop("rounds", run_round, 0)

    world(handle).result()
    assert WARNING not in caplog.text
