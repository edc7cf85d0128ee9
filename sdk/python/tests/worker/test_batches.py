"""Batch handlers. The scenarios of tests/sdk add crashes and faults."""

import asyncio
import json
import logging
import subprocess
import sys
import threading
import uuid
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, fields
from datetime import timedelta

import httpx
import pytest
from support import Tap, probes, stored, until

from querator import (
    Client,
    Done,
    Flow,
    GiveBack,
    Item,
    NewItem,
    QueratorError,
    Reject,
    RetryLater,
    Verdict,
    Worker,
    current_item,
)
from querator.__main__ import load_worker
from querator._steps.item import read_item
from querator._steps.policy import Policy
from querator._worker import batch_filling, batch_watching, running_handlers, work_loop
from querator._worker.batch_filling import BatchFilling
from querator._worker.batch_item import read_batch_item
from querator._worker.batch_recovery import BatchRecovery
from querator._worker.lease_extension import Lease
from querator.testing import run_batch, run_batch_async, run_item

WORKER = Worker("q", repr, batch_size=2)


@dataclass
class Click:
    user: int


@pytest.fixture(autouse=True)
def short_waits(monkeypatch):
    monkeypatch.setattr(running_handlers, "_REFUSAL_SECONDS", 0.02)
    monkeypatch.setattr(batch_watching, "_CLEAN_UP_SECONDS", 0.02)
    monkeypatch.setattr(work_loop, "SLOT_WAIT_SECONDS", 3600)


@pytest.fixture
def gate():
    yield (gate := threading.Event())
    gate.set()


@pytest.fixture(params=["plain", "async"])
def styled(request):
    """Returns a function that gives a plain handler the style of the test."""

    def as_async(handler):
        async def handle(items):
            await asyncio.sleep(0)
            return handler(items)

        return handle

    return as_async if request.param == "async" else lambda handler: handler


def payloads(items):
    return [item.payload for item in items]


def recording(calls, errors=None, marks=None):
    """A handler that records its calls, and marks or raises the error of each payload."""

    def handle(items):
        calls.append(payloads(items))
        for item in items:
            if item.payload in (marks or {}):
                item.fail(marks[item.payload])
            if item.payload in (errors or {}):
                raise errors[item.payload]

    return handle


def actions(verdicts):
    return " ".join(each.action for each in verdicts)


def in_groups(*names):
    """The letter of a name such as `a1` is its group."""
    return [NewItem(name, group=name[0]) for name in names]


def messages(caplog, start):
    return [each for each in caplog.records if each.getMessage().startswith(start)]


class Node(httpx.AsyncBaseTransport):
    """Gives the responses to lease calls, and records the other calls. The ids in `gone` are not leased."""

    def __init__(self, *responses, gone=(), refusals=None):
        self.responses, self.gone, self.refusals = list(responses), gone, refusals or {}
        self.calls = []

    async def handle_async_request(self, request):
        verb, body = request.url.path.rpartition(".")[2], json.loads(request.content)
        if verb == "lease":
            if not self.responses:
                await asyncio.sleep(0.01)
            return httpx.Response(200, json={"items": self.responses.pop(0) if self.responses else []})
        ids = body.get("ids") or [each["id"] for each in body.get("items", ())]
        if verb != "info":
            self.calls.append((verb, ids, body.get("delay"), body.get("hold")))
        if code := self.refusals.get(verb):
            return httpx.Response(code, json={"code": code, "message": "refused"})
        return httpx.Response(200, json={"details": {"ids": ",".join(set(ids) & set(self.gone))}})


def leased(name, **more):
    return {"id": name, "lease_left": "1h", "encoding": "bytes", **more}


# Filling


def lease_of(name, kind="", data=""):
    group = name[0] if name[0].isalpha() else ""
    item = read_batch_item(Policy(), "q", 0, {"id": name, "kind": kind, "group": group, "bytes": data})
    return Lease(None, item, 60, False)


def ids(leases):
    return " ".join(each.item.id for each in leases)


def test_a_batch_is_due_when_it_is_full_or_has_waited():
    filling = BatchFilling(2, 10, lambda _, kind: kind)
    filling.add([lease_of("1", "x"), lease_of("2"), lease_of("3"), lease_of("4")], 100)
    assert (ids(filling.take_next(100, True).leases), filling.take_next(109, True)) == ("2 3", None)
    assert filling.next_due_time(109) == 110
    filling.add([lease_of("5")], 109)
    assert [ids(filling.take_next(110, True).leases) for _ in range(2)] == ["1", "4 5"]


def test_the_oldest_batch_is_due_if_none_may_wait():
    filling = BatchFilling(5, 10, lambda _, kind: kind)
    filling.add([lease_of("1", "x"), lease_of("2")], 0)
    assert ids(filling.take_next(0, may_wait=False).leases) == "1"


def test_large_payloads_fill_a_batch(monkeypatch):
    monkeypatch.setattr(batch_filling, "_PAYLOAD_BYTES_MAX", 6)
    filling = BatchFilling(100, 10, lambda *_: None)
    filling.add([lease_of(name, data="AAAA") for name in "123"], 0)
    assert (ids(filling.take_next(0, True).leases), filling.take_next(0, True)) == ("1 2", None)


def test_a_batch_takes_the_leading_items_of_a_group_that_fit_and_have_its_handler():
    filling = BatchFilling(3, 0, lambda _, kind: kind)
    names = [("a1", ""), ("a2", "x"), ("a3", ""), ("b1", ""), ("b2", ""), ("b3", ""), ("c1", "")]
    assert ids(filling.add([lease_of(*each) for each in names], 0)) == "a2 a3 b3"
    assert [ids(each.leases) for each in filling.batches] == ["a1 b1 b2", "c1"]


def test_an_item_has_the_fields_of_any_other_item():
    sent = {"id": "a", "origin": "o", "bytes": "AAAA", "kind": "k", "attempts": 2, "headers": {"a": "b"}}
    sent |= {"reference": "r", "encoding": "json", "releases": 1, "error": "e"}
    for lease in ({"id": "a"}, sent, sent | {"group": "g", "memo": "1", "parts": {"total": 2}}):
        items = read_item("q", 1, lease), read_batch_item(Policy(), "q", 1, lease)
        for name in (each.name for each in fields(Item) if each.name[0] != "_"):
            assert (getattr(items[0], name) or None) == (getattr(items[1], name) or None), name


# Calls


def test_marks_apply_and_the_other_items_are_completed(styled):
    marks = {1: Reject("no user"), 2: RetryLater(5), 3: GiveBack(7, hold=True), 4: KeyError("k")}
    assert run_batch(styled(recording([], marks=marks)), range(5)) == [
        Verdict("complete"),
        Verdict("reject", error="no user"),
        Verdict("retry", 5),
        Verdict("release", 7, hold=True),
        Verdict("retry", error="KeyError: 'k'"),
    ]


def test_the_last_mark_wins_and_one_for_an_earlier_call_is_ignored():
    def handle(items):
        if not earlier:
            earlier.extend(items)
            raise ValueError
        earlier[0].fail(Reject("late"))
        if items[0].payload == 1:
            items[0].fail(Reject("first"))
            items[0].fail(RetryLater(1))

    earlier = []
    assert actions(run_batch(handle, range(2))) == "complete retry"


@pytest.mark.parametrize(("error", "action"), [(ValueError("bad"), "retry"), (Reject("bad"), "reject")])
def test_an_error_halves_the_call_until_its_item_fails_alone(styled, error, action):
    calls = []
    verdicts = run_batch(styled(recording(calls, {1: error})), range(5))
    assert calls == [[0, 1, 2, 3, 4], [0, 1, 2], [0, 1], [0], [1], [2], [3, 4]]
    assert actions(verdicts) == f"complete {action} complete complete complete"


def test_a_call_that_raises_loses_its_marks():
    def handle(items):
        if len(items) > 1:
            items[0].fail(Reject("discarded"))
            items.clear()
            raise ValueError

    assert actions(asyncio.run(run_batch_async(handle, range(2)))) == "complete complete"


@pytest.mark.parametrize(("error", "action"), [(RetryLater(0), "retry"), (GiveBack(), "release")])
def test_retry_later_and_give_back_apply_to_all_open_items(error, action):
    def handle(items):
        calls.append(payloads(items))
        if len(items) > 2:
            raise ValueError
        if items[0].payload == 2:
            raise error

    calls = []
    assert actions(run_batch(handle, range(8))).split() == ["complete"] * 2 + [action] * 6
    assert calls[-2:] == [[0, 1], [2, 3]]


def test_items_that_the_handler_cannot_take_end_alone():
    @dataclass
    class Counted:
        user: int

        def __post_init__(self):
            decoded.append(self.user)

    def store(events: Sequence[Item[Counted]]):
        calls.append([each.payload.user for each in events])
        if len(events) > 1:
            raise ValueError

    calls, decoded = [], []
    worker = Worker("q", {"": store}, batch_size=10)
    items = [{"user": 1}, {"user": "x"}, {"user": 2, "new": 1}, NewItem({}, kind="other"), {"user": 3}]
    verdicts = run_batch(worker, items)
    assert actions(verdicts) == "complete reject release release complete"
    assert (calls, decoded, verdicts[2].delay) == ([[1, 3], [1], [3]], [1, 3, 1, 3], 30)
    assert (verdicts[3].error, verdicts[3].delay) == ("no handler for this kind", 30)


def test_an_unknown_kind_can_be_given_back():
    worker = Worker("q", {"x": repr}, batch_size=10, unknown_kind_delay=7)
    assert [(each.action, each.delay) for each in run_batch(worker, [1, 2])] == [("release", 7)] * 2


def test_kinds_with_the_same_handler_share_a_batch():
    store = recording(calls := [])
    run_batch({"x": store, "y": store}, [NewItem(1, kind="x"), NewItem(2, kind="y")])
    assert calls == [[1, 2]]


def test_the_items_behind_a_failed_item_of_a_group_are_released():
    calls, items = [], in_groups("a1", "a2", "b1", "a3", "b2", "b3")
    verdicts = run_batch(recording(calls, {"a2": ValueError()}, {"b2": Reject(""), "b3": Reject("")}), items)
    assert actions(verdicts) == "complete retry complete release reject release"
    assert calls[-1] == ["b2", "b3"]


def test_an_undecodable_item_keeps_its_group_from_the_handler_and_waits_for_earlier_items():
    def store(events: list[Item[int]]):
        calls.append(payloads(events))
        raise GiveBack(5)

    calls = []
    items = [NewItem(each, group="g") for each in (1, "x", 3)]
    assert run_batch(store, items) == [Verdict("release", 5), Verdict("release"), Verdict("release")]
    assert calls == [[1]]


# Refusals


@pytest.mark.parametrize(
    ("misuse", "error"),
    [
        (lambda item: item.once("a", int), "cannot use steps or waits"),
        (lambda item: item.wait_for_async("a"), "cannot use steps or waits"),
        (lambda item: item.save("a", 1), "cannot use steps or waits"),
        (lambda item: Done(1), "cannot have results, follow-ups or parts"),
        (lambda item: current_item(), "has no current item"),
        (lambda item: item.fail("text"), "fail takes an exception"),
    ],
)
def test_what_a_batch_handler_cannot_do_is_an_ordinary_error(misuse, error):
    [verdict] = run_batch(lambda items: misuse(items[0]), [1])
    assert verdict.action == "retry"
    assert error in verdict.error


def test_other_handlers_cannot_mark_their_item():
    assert "fail is only for batch handlers" in run_item(lambda item: item.fail(Reject("")), 1).error


@pytest.mark.parametrize(
    ("options", "error"),
    [
        ({"batch_size": 0}, "batch_size must be from 1 to 1000, not 0"),
        ({"batch_size": True}, "batch_size must be from 1 to 1000, not True"),
        ({"batch_size": 1, "batch_wait": timedelta(minutes=6)}, "batch_wait must be from 0 to 5 minutes"),
        ({"batch_wait": 1}, "batch handlers and batch_wait need batch_size"),
        ({"batch_size": 1, "prefetch": 1}, "a batch worker cannot prefetch"),
        ({"batch_size": 1, "middleware": [suppress]}, "middleware takes one item"),
    ],
)
def test_refuses_bad_settings(options, error):
    with pytest.raises(ValueError, match=error):
        Worker("q", repr, **options)


def test_refuses_a_handler_of_the_other_form():
    def single(item: Item[Click]): ...
    def of_payloads(clicks: list[Click]): ...
    def batch(items: list[Item[Click]]): ...

    for handler in (single, of_payloads):
        with pytest.raises(TypeError, match="a batch worker's handlers must take a list of items"):
            Worker("q", handler, batch_size=1)
    with pytest.raises(TypeError, match="need batch_size"):
        Worker("q", batch)
    with pytest.raises(TypeError, match="test it with run_batch"):
        run_item(WORKER, 1)
    with pytest.raises(TypeError, match="test it with run_item"):
        run_batch(Worker("q", repr), [1])


@pytest.mark.parametrize(("flag", "error"), [("--prefetch", "prefetch"), ("--processes", "use child")])
def test_refuses_flags(flag, error, capsys):
    with pytest.raises(SystemExit):
        load_worker([f"{__name__}:WORKER", flag, "2"])
    assert f"a batch worker cannot {error}" in capsys.readouterr().err


def test_other_programs_do_not_load_the_code_for_batches():
    source = "import querator, sys; print([each for each in sys.modules if '_worker.batch_' in each])"
    assert subprocess.check_output([sys.executable, "-c", source], text=True).strip() == "[]"


# The worker


def test_fills_batches_within_its_limit_and_runs_the_last_one_at_a_stop(url, client, queue, styled):
    client.produce_all(queue, map(NewItem, range(25)))
    calls, tap = [], Tap()
    options = {"client": Client(url, transport=tap), "batch_size": 10, "batch_wait": 300, "concurrency": 1}
    with Worker(queue, styled(recording(calls)), **options) as worker:
        until(lambda: len([each for each in tap.calls if "batch_size" in each]) == 4)
    assert calls == [list(range(10)), list(range(10, 20)), list(range(20, 25))]
    assert [each["batch_size"] for each in tap.calls if "batch_size" in each] == [10, 10, 10, 5]
    assert (worker.counts.completed, stored(client, queue)) == (25, [])


def test_a_batch_starts_after_its_wait_or_when_the_worker_has_no_room(client, queue):
    first, second = [], []
    client.produce_all(queue, [NewItem(n, kind="xy"[n % 2]) for n in range(4)])
    handlers = {"x": recording(first), "y": recording(second)}
    with Worker(queue, handlers, client=client, batch_size=4, batch_wait=300, concurrency=1) as worker:
        until(lambda: worker.counts.completed == 2)
        assert (first, second) == ([[0, 2]], [])
    client.produce(queue, 4, kind="x")
    with Worker(queue, handlers, client=client, batch_size=4, batch_wait=0.05) as worker:
        until(lambda: worker.counts.completed)


def test_leases_are_extended_while_a_batch_fills_and_progress_is_sent(url, client, queue):
    def handle(items):
        items[0].progress("half")
        until(lambda: any(each.get("progress") == "half" for each in tap.calls))
        seen.extend(item.attempts for item in items)

    client.update_queue(queue, lease_timeout=3)
    client.produce(queue, 1)
    seen, tap = [], Tap()
    with Worker(queue, handle, client=Client(url, transport=tap), batch_size=2, batch_wait=300) as worker:
        until(lambda: any("ids" in each and "check_only" not in each for each in tap.calls))
        client.produce(queue, 2)
        until(lambda: worker.counts.completed == 2)
    assert seen == [1, 1]


def test_groups_stay_in_order_although_items_fail_and_have_several_handlers(client, queue):
    def handle(items):
        for item in items:
            if item.payload[1] % 5 == 3 and item.attempts == 1:
                raise ValueError
        for item in items:
            done[item.group].append(item.payload[1])

    client.set_flow(queue, Flow(group_batch=10))
    done = {"a": [], "b": [], "c": []}
    items = [NewItem([g, n], group=g, kind="x" * (n % 7 == 6)) for n in range(20) for g in done]
    client.produce_all(queue, items)
    handlers = {"": handle, "x": lambda items: handle(items)}
    with Worker(queue, handlers, client=client, batch_size=8, concurrency=3) as worker:
        until(lambda: worker.counts.completed == 60)
    assert list(done.values()) == [list(range(20))] * 3
    assert (worker.counts.retried, worker.counts.lost) == (12, 0)


def test_sends_completes_then_failures_then_delayed_releases_then_others(caplog):
    def handle(items):
        for item in items:
            if item.id in marks:
                item.fail(marks[item.id])

    marks = {"a2": GiveBack(7200, hold=True), "b1": Reject("no"), "c1": RetryLater(1)}
    node = Node([leased(each, group=each[0]) for each in ("a1", "a2", "a3", "b1", "c1", "d1")], gone=["a3"])
    with Worker("q", handle, client=Client(transport=node), batch_size=10) as worker:
        until(lambda: worker.counts.completed)
    assert node.calls == [
        ("complete", ["a1", "d1"], None, None),
        ("retry", ["b1", "c1"], None, None),
        ("release", ["a2"], "7200000ms", "3600000ms"),
        ("release", ["a3"], None, None),
    ]
    assert list(vars(worker.counts).values()) == [2, 1, 2, 1, 0]
    [summary] = messages(caplog, "a batch had failures")
    counts = {"items": 6, "calls": 1, "retried": 1, "rejected": 1, "released": 2, "lost": 0}
    assert summary.querator == {"queue": "q", **counts}


def test_a_rejection_waits_for_an_earlier_item_of_its_group_that_was_not_completed():
    node = Node([leased("a1", group="a"), leased("a2", group="a")], gone=["a1"])
    with Worker(
        "q", lambda items: items[1].fail(Reject("")), client=Client(transport=node), batch_size=2
    ) as worker:
        until(lambda: worker.counts.lost)
    assert [each[:2] for each in node.calls] == [("complete", ["a1"]), ("release", ["a2"])]


def test_ends_when_it_may_not_complete():
    node = Node([leased("1"), leased("2")], refusals={"complete": 403})
    worker = Worker("q", repr, client=Client(transport=node), batch_size=2)
    with pytest.raises(QueratorError, match="refused"), worker:
        until(lambda: worker.counts.lost)
    assert worker.counts.lost == 2


def test_many_long_errors_reach_the_node_and_few_reach_the_log(client, queue, caplog):
    def handle(_):
        raise Reject("ü" * 2000)

    client.produce_all(queue, map(NewItem, range(200)))
    with Worker(queue, handle, client=client, batch_size=200) as worker:
        until(lambda: worker.counts.rejected == 200)
    [failed], [summary] = messages(caplog, "handler failed"), messages(caplog, "a batch had failures")
    assert (bool(failed.exc_info), summary.querator["calls"]) == (True, 399)
    assert len(messages(caplog, "item rejected")) == len(messages(caplog, "job failed permanently")) == 10


def test_an_isolated_item_is_released_before_other_batches_run_and_then_runs_alone():
    calls, alone = [], [leased("3", isolated=True)]
    node = Node([leased("1"), leased("2")], alone, alone, [leased("4", isolated=True)])
    handle = lambda items: calls.append(([each.id for each in items], len(node.calls)))  # noqa: E731
    with Worker("q", handle, client=Client(transport=node), batch_size=10, batch_wait=300) as worker:
        until(lambda: worker.counts.completed == 4)
    assert node.calls[0][:2] == ("release", ["3"])
    assert calls == [(["1", "2"], 1), (["3"], 2), (["4"], 3)]


def test_leasing_pauses_for_suspects_and_for_five_seconds_after_them():
    recovery = BatchRecovery()
    assert not recovery.arrived(False, 0)
    assert (recovery.arrived(True, 0), recovery.arrived(False, 1), recovery.pauses) == (True, False, True)
    recovery.resume(100)
    assert (recovery.pauses, recovery.arrived(False, 104)) == (False, True)
    recovery.resume(104)
    assert not recovery.arrived(False, 105)


def test_asks_only_the_queue_that_returns_isolated_items(monkeypatch):
    async def node(request):
        body = json.loads(request.content)
        if "batch_size" not in body:
            return httpx.Response(200, json={})
        asked.append(body["queue_name"])
        if body["queue_name"] == "a" and asked.count("a") <= 3:
            return httpx.Response(200, json={"items": [leased(str(len(asked)), isolated=True)]})
        await asyncio.sleep(0.01)
        return httpx.Response(200, json={})

    monkeypatch.setattr("querator._worker.batch_loop._FOCUS_SECONDS", 3600)
    asked = []
    with Worker(["a", "b"], repr, client=Client(transport=httpx.MockTransport(node)), batch_size=5):
        until(lambda: asked.count("b") > 1)
    assert asked[:5] == ["a", "b", "a", "a", "a"]


def test_a_cancelled_job_ends_alone_and_the_last_one_cancels_the_task(client, queue, monkeypatch):
    async def handle(items):
        seen.extend(items)
        try:
            await asyncio.sleep(600)
        finally:
            ends.append([item.cancelled for item in items])

    monkeypatch.setattr(work_loop, "_CANCEL_CHECK_SECONDS", 0)
    seen, ends, jobs = [], [], client.produce_all(queue, map(NewItem, range(2)))
    with Worker(queue, handle, client=client, batch_size=2) as worker:
        until(lambda: seen)
        client.cancel(queue, jobs[0].id, reason="not needed")
        until(lambda: seen[0].cancelled)
        assert (seen[0].cancel_message, seen[1].cancelled, ends) == ("not needed", None, [])
        client.cancel(queue, jobs[1].id)
        until(lambda: worker.counts.released == 2)
    assert (ends, stored(client, queue)) == ([["lease-lost"] * 2], [])


def test_a_cancelled_job_is_left_out_of_further_calls(client, queue, monkeypatch):
    def handle(items):
        calls.append(payloads(items))
        if len(calls) == 1:
            client.cancel(queue, items[0].id)
            items[0].sleep(600)

    monkeypatch.setattr(work_loop, "_CANCEL_CHECK_SECONDS", 0)
    calls = []
    client.produce_all(queue, map(NewItem, range(3)))
    with Worker(queue, handle, client=client, batch_size=3) as worker:
        until(lambda: worker.counts.completed == 2)
    assert (calls, worker.counts.released) == ([[0, 1, 2], [1], [2]], 1)


def test_a_cancelled_job_that_is_a_whole_batch_blocks_its_group_until_its_handler_ends(
    url, client, queue, gate, monkeypatch, caplog
):
    def handle(items):
        started.extend(payloads(items))
        gate.wait()

    def count_cancel_checks():
        return sum("check_only" in each for each in tap.calls)

    monkeypatch.setattr(work_loop, "_CANCEL_CHECK_SECONDS", 0)
    started, tap, jobs = [], Tap(), client.produce_all(queue, in_groups("a1", "a2"))
    with Worker(queue, handle, client=Client(url, transport=tap), batch_size=5, cancel_grace=0) as worker:
        until(lambda: started)
        client.cancel(queue, jobs[0].id)
        until(lambda: messages(caplog, "a handler is stuck"))
        checks = count_cancel_checks()
        until(lambda: worker.counts.released or count_cancel_checks() >= checks + 3)
        assert (worker.counts.released, client.queue_stats(queue).leased) == (0, 1)
        gate.set()
        until(lambda: worker.counts.completed)
    assert (started, worker.counts.released) == (["a1", "a2"], 1)


@pytest.fixture
def overruns(monkeypatch):
    """A call exceeds any `max_runtime` once its handler has added it to this list, and never before."""
    hanging = []
    seconds = lambda run: 7200 if any(run.item is each for each in hanging) else 0  # noqa: E731
    monkeypatch.setattr(batch_watching.BatchRun, "seconds", seconds)
    return hanging


def test_a_hanging_item_times_out_alone(client, queue, overruns):
    def handle(items):
        seen.append([(item.payload, item.cancelled, item.error) for item in items])
        if any(item.payload == 1 and item.attempts == 1 for item in items):
            overruns.append(items[0])
            until(lambda: all(item.cancelled == "max-runtime" for item in items))

    seen = []
    client.produce_all(queue, map(NewItem, range(3)))
    with Worker(queue, handle, client=client, batch_size=3, max_runtime=0.01, cancel_grace=600) as worker:
        until(lambda: worker.counts.completed == 3)
    assert [len(each) for each in seen] == [3, 2, 1, 1, 1, 1]
    assert seen[-3:] == [
        [(1, None, "")],
        [(2, None, "")],
        [(1, None, "the handler ran for more than 0.01 s")],
    ]


def test_a_batch_is_released_after_eleven_time_outs(overruns):
    def handle(items):
        overruns.append(items[0])
        items[0].sleep(600)

    node = Node([leased(str(n)) for n in range(16)])
    options = {"client": Client(transport=node), "max_runtime": 0.01, "cancel_grace": 600}
    with Worker("q", handle, batch_size=16, **options) as worker:
        until(lambda: worker.counts.released)
    assert (len(overruns), worker.counts.retried, worker.counts.released) == (11, 4, 12)


def test_a_stuck_call_keeps_its_slot_and_its_items_are_never_failed(gate, overruns, caplog):
    def handle(items):
        if len(items) == 4:
            raise ValueError
        overruns.append(items[0])
        gate.wait()

    node = Node([leased(str(n)) for n in range(4)])
    options = {"client": Client(transport=node), "max_runtime": 0.01, "cancel_grace": 0}
    with Worker("q", handle, batch_size=4, concurrency=2, health="127.0.0.1:0", **options) as worker:
        until(lambda: worker.counts.lost == 2)
        node.responses.append([leased("again", origin="0")])
        until(lambda: worker.counts.released == 3)
        assert [each[:2] for each in node.calls] == [("release", ["2", "3"]), ("release", ["again"])]
        node.responses.append([leased("alone")])
        until(lambda: probes(worker.health_port)[0] == "503 stuck" and worker.counts.retried)
        gate.set()
        until(lambda: len(messages(caplog, "a stuck handler has returned")) == 2)
        node.responses.append([leased("later", origin="0")])
        until(lambda: len(overruns) == 3)
    assert messages(caplog, "a handler is stuck")[0].levelno == logging.ERROR


def test_the_end_of_the_grace_keeps_earlier_outcomes_and_releases_the_rest(client, queue, styled):
    def handle(items):
        if len(items) == 4:
            raise ValueError
        if items[0].payload == 2:
            worker.stop(grace=0)
            items[0].sleep(600)

    client.produce_all(queue, map(NewItem, range(4)))
    worker = Worker(queue, styled(handle), client=client, batch_size=4, concurrency=1, grace=600)
    worker.run()
    assert list(vars(worker.counts).values()) == [2, 0, 2, 0, 0]
    assert client.queue_stats(queue).waiting == 2


@pytest.mark.parametrize("batch_size", [None, 5])
def test_an_item_that_gets_no_slot_is_left_to_other_workers(client, queue, gate, monkeypatch, batch_size):
    def handle(given):
        started.append((given[0] if batch_size else given).payload)
        gate.wait()

    client.create_queue(other := f"py-{uuid.uuid4()}")
    client.produce_all(queue, [NewItem("long"), NewItem("next")])
    started = []
    with Worker([queue, other], handle, client=client, concurrency=1, batch_size=batch_size) as worker:
        until(lambda: started and client.queue_stats(other).consumers)
        client.produce(other, "waits")
        monkeypatch.setattr(work_loop, "SLOT_WAIT_SECONDS", 0)
        until(lambda: worker.counts.released)
        assert (client.queue_stats(other).waiting, client.queue_stats(other).consumers) == (1, 0)
        monkeypatch.setattr(work_loop, "SLOT_WAIT_SECONDS", 3600)
        gate.set()
        until(lambda: worker.counts.completed == 3)
    client.delete_queue(other, force=True)
    assert (started, worker.counts.released) == (["long", "waits", "next"], 1)
