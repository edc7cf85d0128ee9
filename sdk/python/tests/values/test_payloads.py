"""A handler gets what was produced, or the produce raises."""

from dataclasses import KW_ONLY, dataclass, field
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import Any, ClassVar, Literal, TypedDict

import pytest
from pydantic import AliasPath, BaseModel, ConfigDict, Field, SecretStr, computed_field, field_serializer
from support import typed, until

from querator import Worker
from querator._values.payloads import decode, to_json
from querator.testing import run_item


@dataclass
class Charge:
    order: int


@dataclass
class Refund:
    order: int
    reason: str = ""


@dataclass
class Cancel:
    order: int


@dataclass
class Priced:
    price: Decimal
    weight: float = 0
    extra: Any = None


@dataclass
class Stamped:
    version: ClassVar[int] = 1
    _: KW_ONLY
    stamp: int = field(init=False, default=0)


class Short(TypedDict):
    a: int


class Long(TypedDict):
    a: int
    b: int


class Paid(BaseModel):
    order: int


class Repaid(BaseModel):
    order: int
    reason: str


class Aliased(BaseModel):
    model_config = ConfigDict(extra="forbid")

    user_id: int = Field(0, serialization_alias="userId")
    town: str = Field("", validation_alias=AliasPath("address", "town"))

    @computed_field
    def double(self) -> int:
        return 2 * self.user_id


class Nesting(BaseModel):
    users: dict[str, list[Aliased | Paid | None]]


class Login(BaseModel):
    passwords: list[SecretStr]


class Revealing(BaseModel):
    password: SecretStr

    @field_serializer("password", when_used="json")
    def reveal(self, password):
        return password.get_secret_value()


class Loose(BaseModel):
    value: Any


def stamped():
    record = Stamped()
    record.stamp = 5
    return record


ALIASED = Aliased(user_id=7, address={"town": "Bern"})


@pytest.mark.parametrize(
    ("wanted", "payload"),
    [
        (Charge | Refund, Refund(1, "x")),
        (Refund | Charge, Charge(1)),
        (list[Charge] | list[Refund], [Refund(1, "x")]),
        (Short | Long, {"a": 1, "b": 2}),
        (Paid | Repaid, Repaid(order=1, reason="x")),
        (Charge | dict, Charge(1)),
        (float | int, 3889108265204450030),
        (datetime | date, date(2030, 1, 2)),
        (str | date, "2030-01-02"),
        (Stamped, stamped()),
        (Aliased, ALIASED),
        (Nesting, Nesting(users={"a": [ALIASED, Paid(order=1), None]})),
        (Revealing, Revealing(password="secret")),
    ],
)
def test_arrives_as_it_was_produced(wanted, payload):
    seen = []
    assert run_item(typed(wanted, seen), payload).action == "complete"
    assert (seen, type(seen[0])) == ([payload], type(payload))


def test_refuses_a_union_whose_members_look_the_same():
    @dataclass
    class Tagged:
        order: int
        reason: Literal["t"] = "t"

    for wanted in (Charge | Cancel, list[Charge | Paid]):
        with pytest.raises(TypeError, match="same fields"):
            Worker("q", typed(wanted, []))
    verdict = run_item(typed(Refund | Tagged, []), Tagged(1))
    assert (verdict.action, "equally well" in verdict.error) == ("retry", True)


@pytest.mark.parametrize(
    ("payload", "message"),
    [
        (Login(passwords=["secret"]), r"Login.passwords\[\] is a secret"),
        ({"inner": Loose(value=SecretStr("secret"))}, "is a secret"),
        (Loose(value=float("nan")), "JSON"),
        (Refund, "not the class"),
    ],
)
def test_refuses_to_produce_what_would_be_changed(payload, message):
    with pytest.raises((TypeError, ValueError), match=message):
        to_json(payload)


def test_reads_numbers_and_times_as_other_languages_write_them():
    exact = decode(b'{"price": 19.990000000000000001, "weight": 0.1, "extra": [0.1]}', "json", Priced)
    assert exact == Priced(Decimal("19.990000000000000001"), 0.1, [0.1])
    assert repr(decode(b'{"price": 20}', "", Priced).price) == "Decimal('20')"
    with pytest.raises(ValueError, match="must be Decimal"):
        decode(b'{"price": true}', "", Priced)
    time = decode(b'"2030-01-02T03:04:05.123456789Z"', "json", datetime)
    assert time == datetime(2030, 1, 2, 3, 4, 5, 123456, UTC)


@pytest.mark.parametrize(
    ("data", "encoding", "payload"),
    [
        *((text.encode(), "", text) for text in ("sales", "12345", "007", "true", '"x"', "{oops", "[a] b")),
        (b' {"a": 1}', "", {"a": 1}),
        (b"\xff", "", b"\xff"),
        (b"", "", None),
        (b"a,b", "text/csv", "a,b"),
        (b"[1]", "text", "[1]"),
        (b"12345", "Application/JSON; charset=utf-8", 12345),
    ],
)
def test_what_an_untyped_handler_gets(data, encoding, payload):
    assert decode(data, encoding, Any) == payload


def test_plain_text_reaches_a_handler_whose_type_is_a_kind_of_text():
    assert [decode(text, "", str | None) for text in (b"sales", b"12345")] == ["sales", "12345"]
    assert decode(b"2030-01-02", "text", date) == date(2030, 1, 2)
    with pytest.raises(ValueError, match="Expecting"):
        decode(b"sales", "json", str | None)


def test_plain_text_from_another_producer_reaches_the_handler(client, queue):
    client.call("queue.produce", {"queue_name": queue, "items": [{"utf8": "ann@example.com"}]})
    seen = []
    with Worker(queue, seen.append, client=client):
        until(lambda: seen)
    assert seen[0].payload == "ann@example.com"


@dataclass
class Pending:
    result: str = field(init=False, default=None)


@dataclass
class Doubled:
    number: int
    double: int = field(init=False, default=0)

    def __post_init__(self):
        self.double = 2 * self.number


def test_a_field_outside_init_rejects_no_item_and_keeps_its_computed_value():
    assert decode(to_json(Pending()).encode(), "json", Pending) == Pending()
    for number, stored in [(2, 7), (0, 7), (2, "text")]:
        data = to_json({"number": number, "double": stored}).encode()
        assert decode(data, "json", Doubled).double == 2 * number


class Tag(BaseModel, frozen=True):
    name: str
    secret: SecretStr | None = None


class Tagged(BaseModel):
    tags: set[Tag] = Field(alias="Tags")


def test_a_set_of_models_arrives_and_is_checked_for_secrets():
    tagged = Tagged(Tags={Tag(name="a"), Tag(name="b")})
    assert decode(to_json(tagged).encode(), "json", Tagged) == tagged
    with pytest.raises(TypeError, match=r"Tagged\.Tags\[\]\.secret is a secret"):
        to_json(Tagged(Tags={Tag(name="a", secret="hidden")}))


@pytest.mark.parametrize(
    ("wanted", "value"),
    [
        (Decimal | int, 5),
        (Decimal | float, 1.5),
        (Decimal | int, Decimal(5)),
        (Decimal | float, Decimal("1.5")),
        (list[Decimal] | list[int], [5]),
    ],
)
def test_a_union_with_decimal_keeps_the_type_of_a_number(wanted, value):
    assert repr(decode(to_json(value).encode(), "json", wanted)) == repr(value)


@pytest.mark.parametrize("payload", [{"n": 1}, {"n": "1"}, {}, {"n": 1, "other": 2}, [1], None])
def test_the_short_way_for_flat_records_changes_no_outcome(payload):
    @dataclass
    class Flat:
        n: int

    seen = []
    short, long = (Worker("q", typed(Flat, seen), retired=each) for each in ([], ["unused"]))
    assert run_item(short, payload) == run_item(long, payload)
    assert seen in ([], [Flat(1)] * 2)
