"""The life of jobs in memory, on a clock that only a `Simulation` advances."""

import itertools
import math
import threading
import time
import uuid
from dataclasses import dataclass, field

from .._base import Json
from .._base.durations import parse, parse_time
from .._base.verdicts import Verdict, error_text, hold_seconds
from .._client.node_checks import RefusedError, require
from .._steps.attempt_state import Wait
from .fake_checkpoints import FakeCheckpoints

WAITS = ("waiting_for_parts", "waiting_for_signal", "sleeping")
_EXPIRE_TIMEOUT_DEFAULT = "720h"
_BLOCKED_SECONDS_MAX = 60
_ALIAS_ORDER = itertools.count()
_COPIED_TO_HANDLER = ("utf8", "bytes", "encoding", "reference", "headers", "priority", "tenant")


@dataclass(eq=False)
class FakeJob:
    queue: str
    fields: Json
    """Its QueueProduceItem, and what a lease adds, such as `step` and `parent`."""
    created_at: float
    due_at: float
    expiry_start: float = 0
    """The time from which the queue's `expire_timeout` counts."""
    id: str = field(default_factory=lambda: uuid.uuid4().hex)
    state: str = "waiting"
    """Its phase without regard to `due_at`. `FakeJobs.phase` returns the real one."""
    started: bool = False
    attempts: int = 0
    result: str = ""
    error: str = ""
    reason: str = ""
    progress: str = ""
    aliases: dict[str, int] = field(default_factory=dict)
    """Its own alias and those of its duplicates. An alias that was given later has a higher number."""
    checkpoints: FakeCheckpoints = field(default_factory=FakeCheckpoints)
    signals: list[str] = field(default_factory=list)
    """The names that it waits for."""
    parts: list[FakeJob] = field(default_factory=list)
    """The parts of its last split."""
    all_parts: list[FakeJob] = field(default_factory=list)
    reports: dict[int, Json] = field(default_factory=dict)
    """The QueuePart of each part that ended in time."""
    parent: FakeJob | None = None
    """The job that is waiting for this part."""
    require_success: bool = False
    last_wait: str = ""
    """`parts`, or `other` for a signal, a time or a split without parts. Empty if it has never waited."""
    handler_job: FakeJob | None = None
    """The job that was added for its failure, until it is redriven."""
    undone: bool = False
    """That failure handler is final."""
    blocks_group: bool = False
    """Its latest attempt would have ended it, if its queue did not have `strict_order`."""

    @property
    def ended(self) -> bool:
        return self.state in ("completed", "dead", "cancelled", "gone")

    @property
    def is_cancelled(self) -> bool:
        return self.state in ("cancelling", "cancelled")

    @property
    def group(self) -> tuple[str, str]:
        return self.fields.get("tenant", ""), self.fields.get("group") or self.fields.get("unique_key", "")


class FakeJobs:
    """The queues and their jobs. Callers hold `lock`."""

    def __init__(self, strict: bool) -> None:
        self.lock = threading.RLock()
        self.strict = strict
        self.now: float = math.ceil(time.time())
        self.settings: dict[str, Json] = {}
        self.all: list[FakeJob] = []
        self._held_until: dict[str, float] = {}

    def require_queue(self, queue: str) -> None:
        if self.strict and queue not in self.settings and queue not in map(self.dead_queue, self.settings):
            raise RefusedError(f"queue does not exist; no such queue named '{queue}'", "no-queue")

    def keeps(self, queue: str) -> bool:
        return not self.strict or parse(self.settings.get(queue, {}).get("keep", "")) > 0

    def require_keep(self, queue: str) -> None:
        require(
            self.keeps(queue),
            f"queue '{queue}' keeps no items; give it the setting 'keep', such as keep=86400",
            reason="no-keep",
        )

    def dead_queue(self, queue: str) -> str:
        return str(self.settings.get(queue, {}).get("dead_queue", f"{queue}-dead"))

    def max_attempts(self, queue: str) -> int:
        return int(self.settings.get(queue, {}).get("max_attempts", 10 if self.dead_queue(queue) else 0))

    def is_last_attempt(self, queue: str, attempt: int) -> bool:
        counts_retries = bool(self.settings.get(queue, {}).get("count_retries", True))
        return counts_retries and 0 < self.max_attempts(queue) <= attempt

    def ready_at(self, job: FakeJob) -> float:
        """When the job is due, and no hold stops the deliveries of its queue."""
        return max(job.due_at, self._held_until.get(job.queue, 0))

    def _is_strictly_ordered(self, job: FakeJob) -> bool:
        return bool(job.group[1] and self.settings.get(job.queue, {}).get("strict_order"))

    def find(self, queue: str, request: Json) -> FakeJob | None:
        jobs = (each for each in reversed(self.all) if each.queue == queue)
        if alias := request.get("alias"):
            self.require_keep(queue)
            named = (each for each in jobs if alias in each.aliases)
            return max(named, key=lambda each: each.aliases[alias], default=None)
        return next((each for each in jobs if each.id == request["id"]), None)

    def dead_queue_of(self, job: FakeJob) -> str:
        """Empty unless the job is in a dead-letter queue."""
        dropped = job.reason == "expired" and self.settings.get(job.queue, {}).get("drop_expired")
        return self.dead_queue(job.queue) if job.state == "dead" and not dropped else ""

    def phase(self, job: FakeJob) -> str:
        if job.state in ("waiting", *WAITS) and job.due_at <= self.now:
            return "waiting"
        if job.state == "waiting":
            return "retrying" if job.attempts else "delayed"
        return job.state

    def move(self, job: FakeJob, due_at: float) -> None:
        job.state, job.due_at, job.expiry_start = "waiting", due_at, due_at

    def advance(self, now: float) -> bool:
        """Moves the clock, and returns whether jobs have expired."""
        self.now = now
        expired = [each for each in self.all if each.expiry_start < now and self._has_expired(each)]
        for job in expired:
            self._end(job, "dead", "expired")
        return bool(expired)

    def _has_expired(self, job: FakeJob) -> bool:
        return self.phase(job) == "waiting" and job.expiry_start + self._expire_timeout(job) <= self.now

    def _expire_timeout(self, job: FakeJob) -> float:
        """The default does not apply, because a run skips months while some queues have no worker."""
        if self._is_strictly_ordered(job):
            return math.inf
        timeout = parse(self.settings.get(job.queue, {}).get("expire_timeout", _EXPIRE_TIMEOUT_DEFAULT))
        return math.inf if timeout == parse(_EXPIRE_TIMEOUT_DEFAULT) else timeout

    def due_time(self, fields: Json) -> float:
        if "enqueue_at" in fields:
            return parse_time(fields["enqueue_at"]).timestamp()
        return self.now + parse(fields.get("delay", ""))

    def check_targets(self, queue: str, items: list[Json]) -> None:
        for item in items:
            self.require_queue(target := item.get("queue_name", queue))
            if "alias" in item:
                self.require_keep(target)

    def add(self, queue: str, fields: Json) -> tuple[FakeJob, bool]:
        """Returns the job, and whether it is an existing duplicate."""
        due_at = self.due_time(fields)
        alias, order = fields.get("alias", ""), next(_ALIAS_ORDER)
        job = FakeJob(queue, dict(fields), self.now, due_at, max(due_at, self.now), aliases={alias: order})
        if {"unique", "unique_key", "replace"} & fields.keys():
            for index, other in enumerate(self.all):
                if self._duplicates(job, other):
                    if not fields.get("replace") or not self._is_waiting_duplicate(job, other):
                        other.aliases.setdefault(alias, order)
                        return other, True
                    self.all[index], other.state = job, "gone"
                    return job, False
        self.all.append(job)
        return job, False

    def _duplicates(self, job: FakeJob, other: FakeJob) -> bool:
        unique = job.fields.get("unique", "waiting")
        if (job.queue, job.group) != (other.queue, other.group):
            return False
        if _unique_key(job.fields) != _unique_key(other.fields):
            return False
        if unique == "waiting":
            return self._is_waiting_duplicate(job, other)
        if unique == "done":
            return not (other.ended or other.is_cancelled)
        return self.now < other.created_at + parse(unique)

    def _is_waiting_duplicate(self, job: FakeJob, other: FakeJob) -> bool:
        """A job that is in the middle of its workflow counts as running."""
        if other.state not in ("waiting", *WAITS) or other.last_wait == "parts":
            return False
        has_started = other.last_wait or other.checkpoints.stored
        return not (has_started and job.fields.get("protect_started", True))

    def settle(self, job: FakeJob, verdict: Verdict, output: Json) -> None:
        job.state, job.due_at, job.blocks_group = "waiting", self.now + (verdict.delay or 0), False
        if hold := hold_seconds(verdict):
            self._held_until[job.queue] = max(self.now + hold, self._held_until.get(job.queue, 0))
        if verdict.action == "release":
            job.attempts -= 1
            job.fields["releases"] = job.fields.get("releases", 0) + 1
        elif verdict.action == "split":
            self._split(job, output)
        elif verdict.action == "complete":
            job.result, job.error = output.get("result", ""), ""
            for each in output.get("then", ()):
                self._add_child(job, each)
            self._end(job, "completed")
        else:
            self._fail(job, verdict)
        # In a group, only a delay that outlasts the whole timeout renews it.
        if (self.now if job.group[1] else job.expiry_start) + self._expire_timeout(job) <= job.due_at:
            job.expiry_start = job.due_at

    def suspend(self, job: FakeJob, wait: Wait) -> None:
        job.attempts, job.last_wait = 0, "other"
        job.state = "waiting_for_signal" if wait.signals else "sleeping"
        job.signals, job.due_at, job.expiry_start = wait.signals, wait.deadline, wait.deadline
        self.wake_if_signalled(job)

    def wake_if_signalled(self, job: FakeJob) -> None:
        arrived = any((name, True) in job.checkpoints.stored for name in job.signals)
        if arrived and job.state == "waiting_for_signal":
            self._wake(job)

    def _wake(self, job: FakeJob) -> None:
        """A job in a group keeps the expiry that it got for the end of its wait, as on a node."""
        job.state, job.due_at = "waiting", self.now
        if not job.group[1]:
            job.expiry_start = self.now

    def end_cancelled(self, job: FakeJob) -> None:
        self._end(job, "cancelled", "cancelled")

    def delete(self, job: FakeJob) -> None:
        self.all.remove(job)
        self._end(job, "gone", "removed")

    def cancel(self, job: FakeJob, reason: str) -> None:
        if not (job.ended or job.is_cancelled):
            job.error = reason or "cancelled"
            if job.state == "leased":
                job.state = "cancelling"
            else:
                self.end_cancelled(job)
        for part in job.all_parts:
            self.cancel(part, reason)

    def has_cancelling_part(self, job: FakeJob) -> bool:
        return any(part.state == "cancelling" or self.has_cancelling_part(part) for part in job.all_parts)

    def redrive(self, job: FakeJob, resume: bool | None) -> None:
        self.move(job, self.now)
        job.fields["undone_runs"] = job.fields.get("undone_runs", 0) + job.undone
        job.attempts, job.reason, job.handler_job, job.undone = 0, "", None, False
        if not (job.checkpoints.stored if resume is None else resume):
            job.checkpoints, job.parts, job.reports, job.last_wait = FakeCheckpoints(), [], {}, ""
            job.fields |= {"step": 0, "memo": "", "gather": ""}
        if job.parent and job.parent.state == "cancelled":
            self.cancel(job, job.parent.error)

    def _fail(self, job: FakeJob, verdict: Verdict) -> None:
        job.error, settings = error_text(verdict), self.settings.get(job.queue, {})
        is_last = verdict.action == "reject" or self.is_last_attempt(job.queue, job.attempts)
        if is_last and self._is_strictly_ordered(job):
            delay = parse(settings.get("retry_delay_max", "")) or _BLOCKED_SECONDS_MAX
            job.due_at, job.blocks_group = self.now + min(delay, _BLOCKED_SECONDS_MAX), True
        elif is_last:
            self._end(job, "dead", "rejected" if verdict.action == "reject" else "attempts")
        elif verdict.delay is None:
            delay = parse(settings.get("retry_delay", "1s")) * 2 ** min(job.attempts - 1, 64)
            job.due_at += min(delay, parse(settings.get("retry_delay_max", "1h")))

    def _split(self, job: FakeJob, output: Json) -> None:
        job.fields |= {name: output.get(name, "") for name in ("memo", "gather")}
        job.fields["step"] = job.fields.get("step", 0) + 1
        job.attempts, job.reports, job.require_success = 0, {}, output.get("require_success", False)
        for earlier in job.all_parts:
            earlier.parent = None
        job.parts = [self._add_child(job, each) for each in output.get("parts", ())]
        job.all_parts += job.parts
        job.last_wait = "parts" if job.parts else "other"
        for number, part in enumerate(job.parts):
            part.parent, part.fields["part"] = job, number
        if job.parts:
            job.state = "waiting_for_parts"
            job.due_at += parse(output.get("timeout", "")) or math.inf
        job.expiry_start = job.due_at

    def _add_child(self, job: FakeJob, fields: Json) -> FakeJob:
        source = {"parent_queue": job.queue, "parent": job.id}
        return self.add(fields.get("queue_name", job.queue), fields | source)[0]

    def _add_handler_job(self, job: FakeJob) -> None:
        kind, entries = (
            job.fields.get("kind", ""),
            self.settings.get(job.queue, {}).get("failure_handlers", ()),
        )
        entry = next((each for each in entries if each["kind"] == kind), None)
        if entry is None or "failed_job" in job.fields:
            return
        copied = {name: job.fields[name] for name in _COPIED_TO_HANDLER if name in job.fields}
        failed = {"id": job.id, "kind": kind, "reason": job.reason, "error": job.error}
        failed["undone_runs"] = job.fields.get("undone_runs", 0)
        failed_job = failed | {"has_checkpoints": bool(job.checkpoints.stored)}
        job.handler_job = self._add_child(job, copied | {"kind": entry["handler"], "failed_job": failed_job})
        job.undone = entry["final"]

    def _end(self, job: FakeJob, state: str, reason: str = "") -> None:
        job.state, job.reason, parent = state, reason, job.parent
        if state in ("dead", "cancelled"):
            self._add_handler_job(job)
        if not parent or parent.state != "waiting_for_parts":
            return
        if parent.require_success and self.dead_queue_of(job):
            return
        job.parent, number = None, job.fields["part"]
        outcome = {"result": job.result, "reason": reason, "error": job.error}
        parent.reports[number] = {"part": number, "origin": job.id, **outcome}
        if len(parent.reports) == len(parent.parts):
            self._wake(parent)


def _unique_key(fields: Json) -> str:
    """A unique item without a key gets the key of its kind, as on a node."""
    is_unique = fields.get("unique") or fields.get("replace")
    return fields.get("unique_key") or (f"querator:kind:{fields.get('kind', '')}" if is_unique else "")
