"""Checks the fake against tests/life-cycle.json, which a node is checked against too."""

import json
from pathlib import Path
from typing import Any

import pytest

from querator import Item, NewItem, QueratorError, Reject, RetryLater, Split, Worker
from querator.testing import Simulation

Json = dict[str, Any]

TABLE: Json = json.loads((Path(__file__).parents[4] / "tests/life-cycle.json").read_text("utf-8"))


def contains(value: Any, pattern: Any) -> bool:
    if isinstance(pattern, dict):
        return all(name in value and contains(value[name], each) for name, each in pattern.items())
    if isinstance(pattern, list):
        return len(value) >= len(pattern) and all(map(contains, value, pattern, strict=False))
    return bool(value == pattern)


def reject() -> None:
    raise Reject("rejected")


class Trial:
    """Takes one job through the history of a row, applies an operation, and describes the outcome."""

    def __init__(self, operation: Json, row: str, grouping: str) -> None:
        self.simulation = Simulation(Worker("jobs", self.handle))
        self.operation, self.history, self.id, self.outcome = operation, list(TABLE["rows"][row]), "", ""
        self.phase = row.partition(",")[0]
        self.open_part = ""
        self.job = operation.get("job", TABLE["job"])[grouping]
        self.call("queues.put", {"queue_name": "parts", "keep": "1h"})
        self.call("queues.put", operation.get("queue", {}))
        delay = {"delay": "1h"} if self.takes("delay") else {}
        self.id = self.call("queue.produce", {"items": [self.job | delay]})["ids"][0]
        self.play()

    def fill(self, fields: Json) -> Any:
        return json.loads(json.dumps(fields).replace("$queue", "jobs").replace("$id", self.id))

    def call(self, name: str, fields: Json) -> Json:
        queue = {} if "dead_queue" in fields else {"queue_name": "jobs"}
        return self.simulation.client.call(name, queue | self.fill(fields))

    def takes(self, word: str) -> bool:
        return self.history[:1] == [word] and bool(self.history.pop(0))

    def play(self) -> None:
        while self.history:
            if self.takes("approve"):
                self.call("queue.signal", {"id": "$id", "name": "ok", "value": "1"})
            elif self.takes("cancel"):
                self.call("queue.cancel", {"ids": ["$id"]})
            elif self.takes("delete"):
                self.call("storage/items.delete", {"ids": ["$id"]})
            elif self.takes("time_out"):
                self.open_part = self.call("queue.parts", {"id": "$id", "open": True})["items"][0]["origin"]
                self.call("storage/items.run", {"ids": ["$id"], "protect_joins": False})
            elif self.takes("end_part"):
                part = self.call("queue.parts", {"id": "$id", "open": True})["items"][0]
                self.call("queue.cancel", {"queue_name": "parts", "ids": [part["origin"]]})
            else:
                left = len(self.history)
                self.simulation.run(0)
                assert len(self.history) < left
        self.outcome = self.outcome or self.operate()

    def handle(self, item: Item[Any]) -> Split | None:
        if self.takes("step"):
            item.save("step", 1)
        if self.takes("hold"):
            self.play()
        elif self.takes("fail"):
            raise RetryLater(3600)
        elif self.takes("reject"):
            raise Reject("rejected")
        elif self.takes("reject_step"):
            item.once("pay", reject)
        elif self.takes("split"):
            return Split([NewItem("", queue="parts")])
        elif self.takes("wait"):
            item.wait_for_any(["ok", "go"])
        elif self.takes("sleep"):
            item.pause("pause", 3600)
        else:
            self.takes("complete")
        return None

    def find(self) -> Json:
        try:
            return self.call("storage/items.find", {"id": "$id"})
        except QueratorError:
            return {"item": {"phase": "gone"}}

    def operate(self) -> str:
        if (before := self.find()["item"])["phase"] != self.phase:
            return f"starts as {before['phase']}"
        try:
            response = self.respond()
        except QueratorError as error:
            if error.code == 501 and "use local_node" in str(error):
                return "unsupported"
            response = {"code": error.code}
        answers = self.fill(self.operation["answers"])
        answer = next((name for name in answers if contains(response, answers[name])), "something else")
        after = self.find()["item"]
        if after["phase"] != self.phase and "call" in self.operation:
            answer += f" → {after['phase']}"
        if self.open_part and self.simulation.client.find("parts", self.open_part).phase != "waiting":
            answer += ", part cancelled"
        lost_steps = after["phase"] == "waiting" and before["has_checkpoints"] > after["has_checkpoints"]
        return f"{answer} without its steps" if lost_steps else str(answer)

    def respond(self) -> Json:
        if "call" not in self.operation:
            self.simulation._handlers.clear()  # The time passes without a worker.
            self.simulation.run(60)
            return self.find()
        request = dict(self.operation["request"])
        if "items" in request:
            request["items"] = [self.job | each for each in request["items"]]
        return self.call(self.operation["call"], request)


@pytest.mark.parametrize("grouping", ["alone", "grouped"])
@pytest.mark.parametrize("name", TABLE["operations"])
def test_the_fake_follows_the_table(name: str, grouping: str) -> None:
    operation = TABLE["operations"][name]
    expected = {
        row: operation.get("in_fakes", cell) for cell, rows in operation["cells"].items() for row in rows
    }
    expected |= operation.get("grouped", {}) if grouping == "grouped" else {}

    observed = {row: Trial(operation, row, grouping).outcome for row in TABLE["rows"]}

    assert observed == expected


def test_a_deletion_can_skip_ended_jobs() -> None:
    client = Simulation(Worker("jobs", lambda item: None)).client
    queue = {"queue_name": "jobs"}
    client.call("queues.put", queue | {"keep": "1h"})
    ids = client.call("queue.produce", queue | {"items": [{"utf8": "a"}, {"utf8": "b"}]})["ids"]
    client.call("queue.cancel", queue | {"ids": ids[:1]})

    assert (
        client.call("storage/items.delete", queue | {"ids": ids, "skip_ended": True})["not_found"] == ids[:1]
    )
    assert client.call("storage/items.delete", queue | {"ids": ids})["not_found"] == ids[1:]
