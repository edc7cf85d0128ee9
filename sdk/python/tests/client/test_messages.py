"""Compares each field that the package writes or reads with openapi.yaml."""

from datetime import UTC, datetime
from pathlib import Path

import httpx
import pytest
import yaml
from support import until

from querator import Done, GiveBack, NewItem, RetryLater, Worker
from querator._transport.connection import Connection

OPENAPI = Path(__file__).parents[4] / "protocol/src/main/resources/io/querator/client/openapi.yaml"
API = yaml.load(OPENAPI.read_bytes(), getattr(yaml, "CSafeLoader", yaml.SafeLoader))
TYPES = {
    "string": str,
    "integer": int,
    "number": (int, float),
    "boolean": bool,
    "array": list,
    "object": dict,
}


def resolved(part):
    if "$ref" not in part:
        return part
    *_, section, name = part["$ref"].split("/")
    return API["components"][section][name]


class Message(dict):
    """Has only fields of its schema, and can be asked for no others."""

    def __init__(self, fields, known):
        super().__init__({name: checked(value, known[name]) for name, value in fields.items()})
        self.known = known

    def get(self, name, default=None):
        return self[name] if name in self else default

    def __contains__(self, name):
        assert name in self.known
        return super().__contains__(name)


def checked(value, schema):
    schema = resolved(schema)
    assert isinstance(value, TYPES[schema["type"]])
    if isinstance(value, list):
        return [checked(each, schema["items"]) for each in value]
    return Message(value, schema["properties"]) if "x-protobuf-message" in schema else value


def body(value, description):
    return checked(value, resolved(description)["content"]["application/json"]["schema"])


@pytest.fixture
def calls(monkeypatch):
    async def checking(connection, call, timeout):
        operation = API["paths"][f"/v1/{call.name}"]["post"]
        body(call.fields, operation["requestBody"])
        answer = body(await send(connection, call, timeout), operation["responses"]["200"])
        names.add(call.name)
        return answer

    names, send = set(), Connection.send
    monkeypatch.setattr(Connection, "send", checking)
    return names


def test_the_fields_are_those_of_openapi(calls, client, queue):
    def handle(item):
        if item.kind == "slow":
            until(lambda: "queue.extend" in calls)
        else:
            raise RetryLater(3600, "busy") if item.kind == "retry" else GiveBack(3600)

    client.call("queues.update", {"queue_name": queue, "lease_timeout": "4s"})
    items = [
        NewItem(1, kind="slow", reference="r", headers={"a": "b"}, priority=1),
        NewItem(b"2", kind="retry", delay=0.001, tenant="t", group="g", unique=9, replace=True, max_delay=9),
        NewItem(3, delay=datetime.now(UTC)),
    ]
    client.produce_all(queue, items, idempotency_key="k")
    with Worker(queue, handle, client=client):
        until(lambda: {"queue.complete", "queue.retry", "queue.release"} <= calls)


def test_the_fields_of_a_refill_are_those_of_openapi(calls, client, queue):
    client.produce_all(queue, [NewItem(1), NewItem(2)])
    with Worker(queue, lambda _: Done(1), client=client, concurrency=1):
        until(lambda: "queue.next" in calls)


def test_a_wrong_field_is_noticed():
    schema = API["components"]["schemas"]["QueueLeaseItem"]
    with pytest.raises(KeyError):
        checked({"attempt": 1}, schema)
    with pytest.raises(AssertionError):
        checked({}, schema).get("attempt")


def request_examples():
    for path, methods in API["paths"].items():
        content = (
            methods.get("post", {}).get("requestBody", {}).get("content", {}).get("application/json", {})
        )
        for example in content.get("examples", {}).values():
            yield path, example["value"], resolved(content["schema"]).get("required", [])


def test_a_node_refuses_a_request_without_one_of_its_required_fields(url, queue):
    assert API["components"]["schemas"]["QueueProduceRequest"]["required"] == ["queue_name", "items"]
    with httpx.Client(base_url=url, timeout=60, trust_env=False) as http:  # A `Client` would resend a 453.
        for path, example, required in request_examples():
            assert example.keys() >= set(required), path
            request = example | {name: queue for name in ("queue_name", "dead_queue") if name in required}
            for missing in required:
                rest = {name: each for name, each in request.items() if name != missing}
                assert http.post(path, json=rest).is_client_error, (path, missing)
