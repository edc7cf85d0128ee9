"""A task gets exactly the arguments that were enqueued, also while old and new code share a queue."""

import asyncio
import functools
from collections.abc import Awaitable, Iterable, Sequence
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import Enum
from pathlib import Path
from typing import Any, NamedTuple, NewType, NotRequired, ReadOnly
from uuid import UUID

import pytest
from pydantic import BaseModel, ConfigDict, TypeAdapter
from support import typed
from typing_extensions import TypedDict

from querator import Item, NewItem, QueratorError, RetryLater, Tasks, Worker, current_item
from querator._values.stored_values import argument_type, read_typed, return_type
from querator.testing import Simulation, run_batch, run_item

UserId = NewType("UserId", int)
type Pair = tuple[int, Path]
NOON = datetime(2030, 1, 2, 12, tzinfo=UTC)


class Colour(Enum):
    RED = 1


class Point(NamedTuple):
    x: int
    at: date | None = None


class Page(TypedDict):
    image: ReadOnly[bytes]
    note: "NotRequired[Any]"


@dataclass
class Scan:
    file: Path
    pages: tuple[Page, ...] = ()


@dataclass
class SignedScan(Scan):
    signer: str = ""


class Filter(BaseModel):
    value: Any = None


class Tolerant(BaseModel):
    model_config = ConfigDict(extra="ignore")


def echo_task(wanted, **options):
    def echo(value: wanted) -> wanted:
        seen.append(value)
        return value

    seen, tasks = [], Tasks("q", keep=60)
    return tasks, tasks.task(**options)(echo), seen


@pytest.mark.parametrize(
    ("wanted", "value"),
    [
        (tuple, (1, "a")),
        (tuple[Decimal, date], (Decimal("0.1"), NOON.date())),
        (tuple[Path, ...], (Path("a"), Path("/b/ü"))),
        (tuple[int, ...], ()),
        (Point, Point(1, NOON.date())),
        (Path | None, Path("/scans/1.pdf")),
        (Path | str, "https://example.com/a/"),
        (list[timedelta], [timedelta(0), timedelta(microseconds=-1), timedelta.max, timedelta.min]),
        (timedelta | int, 5),
        (bytes, b"\xff\0"),
        (bytes, b""),
        (bytes | None, b"1234"),
        (UserId | None, UserId(7)),
        (Pair, (1, Path("a"))),
        (Page, {"image": b"\xff"}),
        (Scan, Scan(Path("a"), ({"image": b"\xff", "note": {"a": [1]}},))),
        (dict[int, str], {1: "a", -2: "b"}),
        (dict[UserId, dict[date, bytes]], {7: {NOON.date(): b"a"}}),
        (dict[UUID, dict[Colour, int]], {UUID(int=1): {Colour.RED: 1}}),
        (Filter, Filter(value={"a": [1.5, None]})),
    ],
)
def test_an_argument_and_a_result_keep_their_declared_type(wanted, value, caplog):
    tasks, echo, seen = echo_task(wanted)
    with Simulation(tasks) as simulation:
        job = echo.enqueue(value)
        simulation.run()
        assert repr([*seen, job.result()]) == repr([value, value])
    assert caplog.text == ""


def test_a_plain_handler_gets_these_types_in_a_dataclass():
    seen, scan = [], Scan(Path("a"), ({"image": b"\xff"},))
    run_item(typed(Scan, seen), scan)
    assert seen == [scan]
    with pytest.raises(TypeError, match=r"Item\[bytes\]"):
        Worker("q", typed(bytes | None, []))


def test_durations_of_pydantic_and_java_are_read():
    for each in (timedelta(days=400, seconds=3661.5), timedelta(seconds=-90)):
        assert read_typed(TypeAdapter(timedelta).dump_json(each).decode(), timedelta) == each
    assert read_typed('"PT-1M-30S"', timedelta) == timedelta(seconds=-90)


@pytest.mark.parametrize(
    ("wanted", "value"),
    [
        (tuple[int, int], [1]),
        (tuple[int, int], [1, 2, 3]),
        (bytes, "not base64"),
        (timedelta, "P"),
        (timedelta, "P999999999999999Y"),
        (dict[int, str], {"01": "a"}),
        (UserId, "7"),
        (Page, {}),
    ],
)
def test_a_value_that_does_not_fit_is_rejected(wanted, value):
    tasks, _, _ = echo_task(wanted)
    assert run_item(tasks, NewItem({"value": value}, kind="echo")).action == "reject"


def test_bytes_are_never_mistaken_for_text():
    for wanted, value in [(Any, b"a"), (Page, {"image": b"", "note": b"a"}), (bytes, "abcd")]:
        with pytest.raises(TypeError, match="bytes"):
            echo_task(wanted)[1].item(value)
    with pytest.raises(TypeError, match="base64"):
        echo_task(str | bytes)


@pytest.mark.parametrize(
    ("wanted", "value", "problem"),
    [
        (dict, {1: "a"}, "value would not arrive as it was sent: a key of type int would become text"),
        (list[dict[str, str]], [{"1": "a", 1: "b"}], "a key of type int"),
        (Any, NOON, "from datetime to str"),
        (dict[str, Any], {"a": [Colour.RED]}, "from Colour to int"),
        (Any, (1, 2), "from tuple to list"),
        (date | str, "2030-01-02", "from str to date"),
        (Scan, SignedScan(Path("a")), "from SignedScan to Scan"),
        (Filter, Filter(value=NOON), "value.value would not arrive"),
        (Page, {"image": b"", "dpi": 300}, "value.dpi would not arrive"),
    ],
)
def test_an_argument_that_would_change_is_refused(wanted, value, problem):
    _, echo, _ = echo_task(wanted)
    for method in (echo.item, echo.outbox_row):
        with pytest.raises(TypeError, match=problem):
            method(value)


@pytest.mark.parametrize(
    ("wanted", "value", "arrived"),
    [(Sequence[int], (1,), [1]), (float, 1, 1.0), (str | Path, Path("a"), "a"), (Path, "a", Path("a"))],
)
def test_an_argument_may_become_its_declared_type(wanted, value, arrived):
    tasks, echo, seen = echo_task(wanted)
    run_item(tasks, echo.item(value))
    assert seen == [arrived]


@pytest.mark.parametrize(
    ("wanted", "payload", "unknown"),
    [
        (int, {"value": 7, "dry_run": True}, "dry_run"),
        (list[Scan | None], {"value": [{"file": "a", "dry_run": True}]}, "value[].dry_run"),
        (dict[str, Filter], {"value": {"a": {"dry_run": True}}}, "value[].dry_run"),
    ],
)
def test_an_unknown_argument_is_given_back(wanted, payload, unknown, caplog):
    item = NewItem(payload, kind="echo")
    tasks, _, seen = echo_task(wanted)
    verdict = run_item(tasks.worker(unknown_kind_delay=10), item)
    assert (verdict.action, verdict.delay, seen) == ("release", 10, [])
    assert "the job is given back" in caplog.text
    assert f"does not know {unknown}" in verdict.error


def test_a_renamed_argument_is_given_back_instead_of_being_rejected_as_missing():
    assert run_item(echo_task(int)[0], NewItem({"renamed": 1}, kind="echo")).action == "release"


@pytest.mark.parametrize(
    ("wanted", "sent", "arrived"),
    [
        (Scan, {"file": "a", "new": 1}, Scan(Path("a"))),
        (Scan, {"file": "a", "pages": [{"image": "", "new": 1}]}, Scan(Path("a"), ({"image": b""},))),
        (Page, {"image": "", "new": 1}, {"image": b""}),
        (Filter, {"new": 1}, Filter()),
        (list[Scan | None], [{"file": "a", "new": 1}], [Scan(Path("a"))]),
    ],
)
@pytest.mark.parametrize(
    ("options", "action"), [({}, "release"), ({"ignore_unknown_fields": True}, "complete")]
)
def test_unknown_fields_are_dropped_only_on_request(wanted, sent, arrived, options, action):
    def store(items: list[Item[wanted]]):
        seen.append(items[0].payload)

    tasks, _, seen = echo_task(wanted, **options)

    verdicts = [
        run_item(tasks, NewItem({"value": sent, "new": 1}, kind="echo")),
        run_item(Worker("q", typed(wanted, seen), **options), sent),
        *run_batch(Worker("q", store, batch_size=2, **options), [sent]),
    ]

    assert [each.action for each in verdicts] == [action] * 3
    assert seen == ([arrived] * 3 if options else [])
    assert all("set ignore_unknown_fields=True" in each.error for each in verdicts if not options)


def test_a_task_that_ignores_unknown_fields_can_be_given_them():
    _, echo, _ = echo_task(Scan, ignore_unknown_fields=True)
    assert echo.item({"file": "a", "new": 1}).payload == {"value": {"file": "a", "new": 1}}


def test_a_model_can_choose_to_ignore_unknown_fields():
    assert run_item(echo_task(Tolerant)[0], NewItem({"value": {"a": 1}}, kind="echo")).action == "complete"


def test_the_annotations_of_steps_are_applied_or_refused():
    def names(ids: Iterable[UUID]) -> dict[int, str]: ...
    def day(session: "OnlyForTypeCheckers") -> date: ...  # noqa: F821
    def later() -> Awaitable[date]: ...
    def numbers() -> set[int]: ...

    applied = [names, functools.partial(names, []), Tasks("q").task(names), day, later]
    assert [return_type(each) for each in applied] == [dict[int, str]] * 3 + [date] * 2
    assert [argument_type(each) for each in (names, sum, list)] == [Iterable[UUID], Any, Any]
    with pytest.raises(TypeError, match="numbers cannot be applied"):
        return_type(numbers)
    with pytest.raises(TypeError, match="OnlyForTypeCheckers"):
        argument_type(day)


def verdict_after(function, **options):
    tasks = Tasks("q")
    return run_item(tasks, tasks.task(name="failing", **options)(function).item())


@pytest.mark.parametrize(
    ("error", "action"),
    [(ConnectionResetError("why"), "retry"), (RetryLater(1, "why"), "retry"), (KeyError("why"), "reject")],
)
def test_only_the_listed_exceptions_are_retried(error, action):
    def fail():
        raise error

    async def fail_async():
        fail()

    async def fail_in_group():
        async with asyncio.TaskGroup() as group:
            group.create_task(fail_async())

    for function in (fail, fail_in_group):
        verdict = verdict_after(function, retry_on=(ConnectionError,))
        assert (verdict.action, "why" in verdict.error) == (action, True)
    assert verdict_after(fail, retry_on=ConnectionError, max_attempts=1).action == "reject"


def test_retry_on_does_not_reject_a_job_whose_step_cannot_reach_a_node():
    def unavailable(*_):
        raise QueratorError("no node answered", 454)

    def charge():
        current_item()._attempt.send = unavailable
        current_item().once("charge", lambda: 1)

    assert verdict_after(charge, retry_on=()).action == "retry"


@pytest.mark.parametrize("options", [{"retry_on": "OSError"}, {"retry_on": (OSError(),)}, {"cron": True}])
def test_wrong_options_fail_at_import(options):
    with pytest.raises(TypeError, match="must be"):
        Tasks("q").task(**options)


def test_a_model_may_contain_a_type_that_only_pydantic_can_resolve():
    @dataclass
    class Tree:
        children: "list[Tree]"

    class Forest(BaseModel):
        tree: Tree

    tasks, echo, seen = echo_task(Forest)
    run_item(tasks, echo.item(forest := Forest(tree=Tree([Tree([])]))))
    assert seen == [forest]
