import asyncio
import functools
import os
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime
from decimal import Decimal
from enum import Enum
from typing import Any, Literal, TypedDict
from uuid import UUID, uuid4

import pydantic
import pytest
from support import typed

from querator import Client, GiveBack, Item, NewItem, QueratorError, Reject, RetryLater, Verdict
from querator._values.payloads import decode
from querator.testing import FakeQueue, local_node, run_item, run_item_async


class Size(Enum):
    SMALL = "s"


class Address(TypedDict):
    town: str


class Customer(pydantic.BaseModel):
    name: str = pydantic.Field(alias="fullName")


@dataclass
class Order:
    number: int
    parts: list["Order"] = field(default_factory=list)
    customer: Customer | None = None


@pytest.mark.parametrize(
    ("raised", "verdict"),
    [
        (KeyError("x"), Verdict("retry", error="KeyError: 'x'")),
        (SystemExit(1), Verdict("retry", error="SystemExit: 1")),
        (RetryLater(5, "busy"), Verdict("retry", 5, "busy")),
        (GiveBack(), Verdict("release")),
        (Reject("never"), Verdict("reject", error="never")),
    ],
)
def test_the_end_of_a_handler_gives_the_verdict(raised, verdict):
    def handle(_):
        raise raised

    async def handle_async(_):
        raise raised

    assert (
        run_item(handle, 1)
        == run_item(handle_async, 1)
        == asyncio.run(run_item_async(handle_async, 1))
        == verdict
    )


@pytest.mark.parametrize(
    ("wanted", "payload"),
    [
        (Order, Order(1, [Order(2, customer=Customer(fullName="Ada"))])),
        (Customer, Customer(fullName="Ada")),
        (Address, {"town": "Zürich"}),
        (dict[str, Decimal], {"a": Decimal("0.10")}),
        (list[Size | UUID | datetime], [Size.SMALL, uuid4(), datetime.now(UTC)]),
        (Literal["a"], "a"),
        (float, 1),
        (str, '"quoted"'),
        (bytes, b"\xff\0"),
    ],
)
def test_a_payload_arrives_as_its_type(wanted, payload):
    seen = []
    assert run_item(typed(wanted, seen), payload) == Verdict("complete")
    assert seen == [payload]


@pytest.mark.parametrize(
    ("wanted", "payload", "error"),
    [
        (
            Order,
            {"number": 1, "parts": [{"number": True}]},
            "payload.parts[0].number must be int",
        ),
        (Order, {}, "number"),
        (Order, b"{", "Expecting"),
        (Address, {}, "payload lacks town"),
        (Customer, {}, "fullName"),
    ],
)
def test_a_payload_that_does_not_fit_is_rejected(wanted, payload, error):
    verdict = run_item(typed(wanted, []), payload)
    assert verdict.action == "reject"
    assert error in verdict.error


def test_reads_the_type_from_partials_and_callable_objects():
    class Check:
        def __call__(self, item: "Item[Order]"):
            assert item.payload == Order(1)

    for handler in (Check(), functools.partial(Check.__call__, None)):
        assert run_item(handler, {"number": 1}) == Verdict("complete")


def test_refuses_handlers_that_could_never_succeed():
    def takes_the_payload(order: Order): ...

    def yields(item):
        yield

    for handler in (takes_the_payload, yields, lambda: None, typed(set[int], []), None):
        with pytest.raises(TypeError):
            run_item(handler, 1)


def test_an_unknown_kind_is_given_back(caplog):
    assert [run_item({"a": repr}, NewItem(1, kind=kind)).action for kind in "ab"] == ["complete", "release"]
    assert "handled=['a'] delay=30" in caplog.text


def test_middleware_runs_outermost_first_and_can_change_the_verdict():
    @contextmanager
    def layer(name, _):
        try:
            yield
        except Exception as error:
            raise Reject(f"{name}({error})") from error

    verdict = run_item(lambda _: {}[1], 1, middleware=[functools.partial(layer, name) for name in "ab"])
    assert verdict == Verdict("reject", error="a(b(1))")


def test_fake_queue_records_items_once_for_each_key():
    fake, items = FakeQueue(), [NewItem({"to": "ü"}, kind="k", delay=5), NewItem(b"\xff")]
    with Client(transport=fake) as client:
        client.produce_all("q", items, idempotency_key="k")
        client.produce_all("q", items, idempotency_key="k")
        with pytest.raises(QueratorError, match="use local_node"):
            client.call("queue.stats")
    assert (fake.items("q"), fake.items("other")) == (items, [])


@pytest.mark.skipif(not os.environ.get("QUERATOR_COMMAND"), reason="set QUERATOR_COMMAND")
def test_local_node_starts_a_node():
    with local_node() as url, Client(url) as client:
        assert client.create_queue("q")


def test_a_handler_without_a_type_gets_text_as_a_string():
    assert decode(b"hello", "text", Any) == "hello"


@pytest.mark.parametrize(
    "raised", [NameError("typo"), RetryLater(1), pydantic.PydanticUserError("not fully defined", code=None)]
)
def test_a_fault_of_the_payloads_type_rejects_nothing(raised):
    @dataclass
    class Broken:
        def __post_init__(self):
            raise raised

    assert run_item(typed(Broken, []), {}).action == "retry"
