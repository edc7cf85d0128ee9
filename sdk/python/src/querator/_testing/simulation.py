"""Runs whole workflows in a test, without a node and without waiting."""

import asyncio
import copy
import math
from collections import Counter, defaultdict
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import ExitStack
from typing import Any, NamedTuple

from .._base import Json
from .._base.durations import Duration, seconds
from .._base.errors import QueratorError
from .._base.log import warn_of
from .._base.parts import Parts
from .._base.verdicts import Verdict
from .._client.async_client import AsyncClient
from .._client.client import Client
from .._client.items import Cancelled
from .._client.node_checks import RefusedError, check_output
from .._steps.attempt_state import StepRetry, Wait
from .._steps.checkpoints import ACCEPTED, UNREACHED, is_sent
from .._steps.item import Item
from .._tasks.tasks import Tasks
from .._worker.batch_handlers import BatchHandlers
from .._worker.handlers import Handlers, Result
from .._worker.worker import Worker
from .fake_batches import in_batches, outcomes_of, outcomes_of_async
from .fake_checkpoints import LEASE_FIELDS, FakeCheckpoints, answered
from .fake_jobs import FakeJob
from .fake_queue import FakeQueue, payload_bytes
from .replay_check import History, Replay

_FRUITLESS_DELIVERIES_MAX = 1000
_ROUNDS_MAX = 100_000


class _Delivery(NamedTuple):
    job: FakeJob
    handlers: Handlers
    item: Item[Any]
    replay: Replay | None = None


class _Batch(NamedTuple):
    jobs: list[FakeJob]
    handlers: BatchHandlers
    items: list[Item[Any]]


class Simulation:
    """Runs tasks and handlers in the test's thread, one job at a time, on a clock that skips all waiting.

    It follows delays, priorities, groups, retries, follow-ups, joins, checkpoints, signals, cancels,
    failure handlers and redrives. Jobs expire only if you have changed the queue's `expire_timeout`. It has
    no rate limits, subscriptions or `max_runtime`, and a schedule runs only by `client.run_schedule`. Inside
    a `with` block, the `Tasks` use the simulation instead of a node.

    A batch worker gets the jobs that are due, one of each group, and does not wait for `batch_wait`.
    """

    fake: FakeQueue
    """A strict `FakeQueue` that holds the jobs."""
    client: Client
    async_client: AsyncClient
    crashes: int
    """How often `crash_after_steps` has crashed a handler."""

    def __init__(
        self, *workers: Tasks | Worker, crash_after_steps: bool = False, compare_replays: bool = False
    ) -> None:
        """Declares the queues of the `Tasks`. The queues of other workers get `keep` and default settings.

        With `crash_after_steps`, a handler is stopped whenever it has stored a checkpoint, and starts again
        without using an attempt. An effect that is outside a step then happens more than once.

        With `compare_replays`, `run` finally runs each workflow again with its recorded outcomes: straight
        through, from each saved cursor or round, and with other timings. It raises `AssertionError` if the
        handler then reaches other steps or waits. This repeats only the code outside the steps.
        """
        self.fake = FakeQueue(strict=True)
        self.client = Client("http://simulation.invalid", api_key="", transport=self.fake)
        self.async_client = self.client._as(AsyncClient)
        self.crashes = 0
        self._jobs = self.fake._jobs
        self._crash_after_steps = crash_after_steps
        self._compare_replays = compare_replays
        self._histories: defaultdict[FakeCheckpoints, History] = defaultdict(History)
        self._to_compare: dict[FakeJob, tuple[int, Verdict]] = {}
        """The number and the verdict of each job's latest attempt."""
        self._crashed: set[tuple[FakeJob, str]] = set()
        self._fruitless: Counter[FakeJob] = Counter()
        self._left_for_next_run: set[FakeJob] = set()
        self._exit = ExitStack()
        self._is_entered = False
        self.deploy(*workers)

    def deploy(self, *workers: Tasks | Worker) -> None:
        """Replaces all workers and keeps the jobs, to test new code with the jobs that old code has begun.

        Do not combine it with `compare_replays` if the new code has other steps.
        """
        self._workers = [each.worker() if isinstance(each, Tasks) else each for each in workers]
        self._handlers = {queue: each._handlers for each in self._workers for queue in each._handlers.queues}
        self._batch_sizes = {
            queue: each._plan.batch_size for each in self._workers for queue in each._handlers.queues
        }
        for worker in self._workers:
            for declaration in worker._plan.declarations:
                self.client._run_calls(declaration.apply)
        for queue in self._handlers.keys() - self._jobs.settings.keys():
            self.client.put_queue(queue, keep=86400)
        if self._is_entered:
            self._connect_tasks()

    def _connect_tasks(self) -> None:
        for tasks in (each for worker in self._workers for each in worker._tasks):
            self._exit.callback(setattr, tasks, "_async_client", tasks._async_client)
            self._exit.callback(setattr, tasks, "_client", tasks._client)
            tasks.client = self.client

    def __enter__(self) -> Simulation:
        self._is_entered = True
        self._connect_tasks()
        return self

    def __exit__(self, *_: object) -> None:
        self._is_entered = False
        self._exit.close()

    def run(self, duration: Duration | None = None) -> None:
        """Runs jobs until all have ended or wait without a timeout, or for `duration` of simulated time.

        `run(0)` runs only what is due now, so that a test can send a signal before its timeout. Without a
        `duration`, a job that blocks its group under `strict_order` is left for the next run, so that a test
        can `deploy` a fix.
        """
        for delivery in self._deliveries(duration):
            if isinstance(delivery, _Batch):
                self._settle_batch(delivery, outcomes_of(delivery.handlers, delivery.items))
            elif delivery.handlers.is_async(delivery.item):
                self._settle(delivery, asyncio.run(delivery.handlers.run_async(delivery.item)))
            else:
                self._settle(delivery, delivery.handlers.run(delivery.item, asyncio.run))

    async def run_async(self, duration: Duration | None = None) -> None:
        """`run` for async tests."""
        for delivery in self._deliveries(duration):
            if isinstance(delivery, _Batch):
                self._settle_batch(delivery, await outcomes_of_async(delivery.handlers, delivery.items))
            else:
                self._settle(delivery, await delivery.handlers.run_async(delivery.item))

    def _deliveries(self, duration: Duration | None) -> Iterator[_Delivery | _Batch]:
        jobs = self._jobs
        end = math.inf if duration is None else jobs.now + seconds("duration", duration)
        self._fruitless.clear()
        self._left_for_next_run.clear()
        passes = 0
        while passes < _ROUNDS_MAX:
            passes += 1
            heads = [
                each for each in self._heads() if duration is not None or each not in self._left_for_next_run
            ]
            due_at = min(map(jobs.ready_at, heads), default=math.inf)
            if due_at > end or due_at == math.inf:
                if duration is not None and jobs.advance(end):
                    continue  # A part that has expired can end a join.
                yield from self._replays()
                return
            if due_at > jobs.now:
                jobs.advance(due_at)
                # Time that passes brings a run with a duration closer to its end.
                passes = passes if duration is None else 0
                continue
            heads.sort(key=lambda each: each.fields.get("priority", 3))
            # A job of a single-item worker may become due while an earlier one runs.
            candidates = [each for each in heads if self._is_ready(each) or not self._batch_sizes[each.queue]]
            for batch in in_batches(candidates, self._batch_key):
                if ready := list(filter(self._is_ready, batch)):
                    yield self._delivery_of(ready)
        raise RuntimeError("the jobs never end; pass a duration to run")

    def _is_ready(self, job: FakeJob) -> bool:
        return self._jobs.ready_at(job) <= self._jobs.now and not job.ended

    def _batch_key(self, job: FakeJob) -> tuple[object, int]:
        route = self._handlers[job.queue].route(job.queue, job.fields.get("kind", ""))
        return (job.queue, route), self._batch_sizes[job.queue] or 1

    def _delivery_of(self, jobs: list[FakeJob]) -> _Delivery | _Batch:
        handlers, items = self._handlers[jobs[0].queue], list(map(self._lease, jobs))
        if isinstance(handlers, BatchHandlers):
            return _Batch(jobs, handlers, items)
        if self._compare_replays:
            items[0]._attempt.observer = self._histories[jobs[0].checkpoints]
        return _Delivery(jobs[0], handlers, items[0])

    def _replays(self) -> Iterator[_Delivery]:
        while self._to_compare:
            job, (attempts, verdict) = self._to_compare.popitem()
            if job.state == "cancelled":
                continue
            signals = list(filter(is_sent, job.checkpoints.stored.values()))
            for replay in self._histories[job.checkpoints].replays(verdict):
                replay.prepare(item := self._item_of(job, attempts), signals)
                yield _Delivery(job, self._handlers[job.queue], item, replay)

    def _note_for_comparison(self, job: FakeJob, item: Item[Any], verdict: Verdict) -> None:
        history, ending = self._histories[job.checkpoints], item._attempt.ending
        history.note_errors(item)
        history.splits_by_hand |= verdict.action == "split" and ending is None
        self._to_compare.pop(job, None)
        if not (item.cancelled or isinstance(ending, Exception) or verdict.action in ("retry", "release")):
            self._to_compare[job] = item.attempts, verdict

    def _heads(self) -> list[FakeJob]:
        """The jobs that their group does not block. A delayed job joins its group when it becomes due."""
        heads: dict[object, FakeJob] = {}
        for job in sorted(self._jobs.all, key=lambda each: not each.started):
            if not job.ended and job.queue in self._handlers:
                is_in_group = job.group[1] and (job.started or job.due_at <= self._jobs.now)
                heads.setdefault((job.queue, job.group) if is_in_group else job, job)
        return list(heads.values())

    def _lease(self, job: FakeJob) -> Item[Any]:
        job.state, job.attempts, job.started = "leased", job.attempts + 1, True
        return self._item_of(job, job.attempts)

    def _item_of(self, job: FakeJob, attempts: int) -> Item[Any]:
        fields = {**copy.deepcopy(job.fields), "id": job.id, "attempts": attempts, "error": job.error}
        if self._jobs.keeps(job.queue):
            fields |= LEASE_FIELDS
            if self._batch_sizes[job.queue]:  # A batch handler cannot load them to find out.
                fields["has_checkpoints"] = bool(job.checkpoints.stored)
        item = self._handlers[job.queue].read_item(job.queue, 0, fields)
        item.data = payload_bytes(job.fields)
        item._in_test = True
        failed = sum(bool(each["reason"]) for each in job.reports.values())
        page = answered({"items": [each for _, each in sorted(job.reports.items())]})
        item.parts = Parts(len(job.parts), len(job.reports) - failed, failed, lambda _: page)
        item._attempt.clock = lambda: self._jobs.now
        item._attempt.send = lambda call, fields: self._step_call(job, item, call, fields)
        item._wake.set()  # This makes `item.sleep` return at once.
        return item

    def _step_call(self, job: FakeJob, item: Item[Any], call: str, fields: Json) -> Future[Json]:
        with self._jobs.lock:
            if fields.get("of_failed_job"):  # A comparison also reads these after the job has ended.
                return self._failed_steps(job)
            if call == "queues.info":
                return answered({"info": self.fake._queue_info(job.queue, fields)})
            if job.ended or job.is_cancelled:
                item.cancel_message = job.error
                item._cancel("lease-lost")
                raise Cancelled("lease-lost")
            try:
                self._jobs.require_keep(job.queue)
            except RefusedError as error:
                raise QueratorError(str(error), 400, details=error.details) from None
            answer = job.checkpoints.send(call, fields, self._jobs.now)
            if self._compare_replays and call == "queue.checkpoint":
                self._histories[job.checkpoints].note_write(fields, answer.result())
            # A handler may save the same value at every start, and must get past it the second time.
            write = (job, repr({**fields, "releases": 0}))
            # A crash after a write that only explains the attempt's ending would undo that ending.
            is_diagnosis = item._attempt.is_concluded or fields.get("name") in (UNREACHED, ACCEPTED)
            may_crash = self._crash_after_steps and call == "queue.checkpoint" and not is_diagnosis
            if may_crash and write not in self._crashed:
                self._crashed.add(write)
                item._cancel("lease-lost")
                raise Cancelled("lease-lost")
            return answer

    def _failed_steps(self, handler_job: FakeJob) -> Future[Json]:
        for job in self._jobs.all:
            if job.handler_job is handler_job:
                return answered({"items": list(job.checkpoints.stored.values())})
        raise QueratorError("checkpoints are gone; the failed job was redriven or deleted", 400)

    def _settle_batch(self, batch: _Batch, outcomes: list[Result]) -> None:
        for job, item, outcome in zip(batch.jobs, batch.items, outcomes, strict=True):
            self._settle(_Delivery(job, batch.handlers, item), outcome)

    def _settle(self, delivery: _Delivery, result: Result) -> None:
        job, handlers, item, replay = delivery
        if replay:
            replay.check(result.verdict)
            return
        job.progress, verdict = item._progress, self._checked(job, result)
        if isinstance(verdict.cause, KeyboardInterrupt):
            raise verdict.cause
        if item._attempt.observer:
            self._note_for_comparison(job, item, verdict)
        if job.state == "cancelling":
            self._jobs.end_cancelled(job)
        if job.ended:
            return
        if item.cancelled:
            self.crashes += 1
            job.state, job.attempts = "waiting", job.attempts - 1
        elif verdict.action == "split" and isinstance(item._attempt.ending, Wait):
            self._jobs.suspend(job, item._attempt.ending)
        else:
            if verdict.action == "retry" and verdict.cause is not None:
                warn_of(item, "handler failed", verdict.cause)
            self._jobs.settle(job, handlers.limited(item, verdict), result.output)
            if job.blocks_group:
                self._left_for_next_run.add(job)
            elif not isinstance(item._attempt.ending, StepRetry):  # The step's own attempts bound these.
                self._fruitless[job] += verdict.action in ("retry", "release")
        if self._fruitless[job] >= _FRUITLESS_DELIVERIES_MAX:
            raise RuntimeError(
                f"a job of the kind {item.kind!r} never ends: {verdict.error or 'it is given back'}"
            )

    def _checked(self, job: FakeJob, result: Result) -> Verdict:
        try:
            check_output(result.output)
            self._jobs.check_targets(job.queue, result.output.get("then") or result.output.get("parts", []))
        except RefusedError as error:
            return Verdict("retry", error=str(error), cause=error)
        return result.verdict
