"""The API calls about single jobs, for `FakeQueue`."""

import uuid
from collections import Counter
from collections.abc import Callable
from datetime import UTC, datetime

from .._base import Json
from .._client.node_checks import RefusedError, require
from .._client.results import gone
from .fake_jobs import WAITS, FakeJob, FakeJobs

_REASON_BYTES_MAX = 1024
_KEPT_NOTES = {
    "awaiting_handler": "let the job of the failure handler finish, redrive it first, or delete it",
    "undone": "a failure handler has undone the steps of the jobs, so restart them with resume=False",
}


class FakeJobCalls:
    """Each call takes the queue and the request, and returns the response. Callers hold the jobs' lock."""

    def __init__(self, jobs: FakeJobs) -> None:
        self._jobs = jobs
        self.results: dict[str, str] = {}
        """By queue, the result of every job that has not ended."""
        self.by_name: dict[str, Callable[[str, Json], Json]] = {
            "queue.wait": self._wait,
            "queue.cancel": self._cancel,
            "queue.signal": self._signal,
            "queue.parts": self._parts,
            "queue.redrive": self._redrive,
            "items.find": self._find,
            "items.run": self._run,
            "items.delete": self._delete,
        }

    def _parts(self, queue: str, fields: Json) -> Json:
        job = self._existing(queue, fields)
        if fields.get("open"):
            parts = [self._open_part(each) for n, each in enumerate(job.parts) if n not in job.reports]
        else:
            parts = [each for _, each in sorted(job.reports.items())]
        return {"items": [each for each in parts if each["part"] >= fields.get("pivot", 0)]}

    def _open_part(self, part: FakeJob) -> Json:
        place = {"part": part.fields["part"], "queue_name": part.queue, "state": self._jobs.phase(part)}
        return _storage_item(part) | place | {"dead_queue": self._jobs.dead_queue_of(part)}

    def _existing(self, queue: str, fields: Json) -> FakeJob:
        if job := self._jobs.find(queue, fields):
            return job
        raise RefusedError(
            f"invalid storage id; '{fields.get('alias') or fields['id']}' does not exist", "no-item"
        )

    def _find(self, queue: str, fields: Json) -> Json:
        job = self._existing(queue, fields)
        phase = self._jobs.phase(job)
        state = _state(job, phase)
        return {
            "state": state,
            "status": phase if phase in WAITS or job.is_cancelled else state,
            "item": _storage_item(job) | {"phase": phase},
            "dead_queue": self._jobs.dead_queue_of(job),
        }

    def _wait(self, queue: str, fields: Json) -> Json:
        """Nothing can change while a caller waits, so this raises what the client would raise later."""
        self._jobs.require_keep(queue)
        job = self._jobs.find(queue, fields)
        if job and job.ended:
            return self._find(queue, fields)
        if queue in self.results:
            return {"state": "completed", "item": {"id": fields.get("id"), "result": self.results[queue]}}
        if job and self._jobs.strict:
            status = self._find(queue, fields)["status"]
            raise TimeoutError(f"the job is still {status}; only Simulation.run runs jobs")
        if "alias" in fields:
            raise gone(fields)
        return {"state": "gone"}

    def _cancel(self, queue: str, fields: Json) -> Json:
        reason, items, is_open = fields.get("reason", ""), [], False
        require(
            len(reason.encode()) <= _REASON_BYTES_MAX,
            "reason is invalid; cannot be greater than '1024' bytes",
        )
        for request in [{"id": each} for each in fields.get("ids", ())] or [fields]:
            job = self._jobs.find(queue, request)
            if job and (not job.ended or (job.state == "dead" and fields.get("cancel_parts"))):
                self._jobs.cancel(job, reason)
            items.append({"id": job.id, "state": job.state} if job else {"state": "gone"})
            is_open |= bool(job and fields.get("cancel_parts") and self._jobs.has_cancelling_part(job))
        return {"items": items, "parts_open": True} if is_open else {"items": items}

    def _signal(self, queue: str, fields: Json) -> Json:
        self._jobs.require_keep(queue)
        job = self._existing(queue, fields)
        is_dead, is_stored = job.state == "dead", (fields["name"], True) in job.checkpoints.stored
        can_resume = self._jobs.dead_queue_of(job) and job.checkpoints.stored and not job.undone
        require(not job.ended or can_resume or is_stored, "the item has ended")
        answer = job.checkpoints.write(fields, signal=True, now=self._jobs.now)
        self._jobs.wake_if_signalled(job)
        return answer | {"job_dead": is_dead}

    def _run(self, queue: str, fields: Json) -> Json:
        answer: Json = {"skipped": [], "not_found": [], "waiting_for_parts": []}
        has_time = fields.get("delay") or fields.get("enqueue_at")
        movable = ("waiting", "delayed", "retrying") if has_time else ("delayed", "retrying", *WAITS)
        for item_id in fields["ids"]:
            if not (job := self._jobs.find(queue, {"id": item_id})):
                answer["not_found"].append(item_id)
            elif (phase := self._jobs.phase(job)) in movable:
                if phase != "waiting_for_parts" or not fields.get("protect_joins", True):
                    self._jobs.move(job, self._jobs.due_time(fields))
                    continue
                answer["waiting_for_parts"].append(item_id)
            answer["skipped"].append(item_id)
        return answer

    def _delete(self, queue: str, fields: Json) -> Json:
        jobs = {each: self._jobs.find(queue, {"id": each}) for each in fields["ids"]}
        if fields.get("skip_ended"):
            jobs = {each: None if job and job.ended else job for each, job in jobs.items()}
        for job in filter(None, jobs.values()):
            self._jobs.delete(job)
        return {"not_found": [each for each, job in jobs.items() if not job]}

    def _redrive(self, dead_queue: str, fields: Json) -> Json:
        filters = {name: fields[name] for name in ("kind", "reference", "parent") if name in fields}
        others = sorted(fields.keys() - {"dead_queue", "ids", "resume", "rate", *filters})
        require(not others, f"FakeQueue cannot redrive with {others}; use local_node")
        dead = {each.id: each for each in self._jobs.all if self._jobs.dead_queue_of(each) == dead_queue}
        ids = fields.get("ids", dead)
        chosen = [job for each in ids if (job := dead.get(each)) and filters.items() <= job.fields.items()]
        chosen = [job for job in chosen if "parent" not in filters or "part" in job.fields]
        obstacles = {job: _obstacle(job, fields.get("resume")) for job in chosen}
        moved = [job for job in chosen if not obstacles[job]]
        for job in moved:
            self._jobs.redrive(job, fields.get("resume"))
        now = datetime.fromtimestamp(self._jobs.now, UTC).isoformat()
        progress = {"id": uuid.uuid4().hex, "moved": len(moved), "started_at": now, "ended_at": now}
        if kept := Counter(filter(None, obstacles.values())):
            note = "; ".join(_KEPT_NOTES[each] for each in kept)
            progress["kept"] = {**kept, "not_resumable": kept.total(), "note": note}
        return {"redrive": fields | progress, "not_found": [each for each in ids if each not in dead]}


def _obstacle(job: FakeJob, resume: bool | None) -> str:
    """Why a redrive leaves a dead job where it is, if it does."""
    # A final handler that has died must still undo the steps after its own redrive.
    if (handler := job.handler_job) and (not handler.ended or (job.undone and handler.state == "dead")):
        return "awaiting_handler"
    continues = resume is not False and (job.checkpoints.stored or (resume and job.fields.get("step")))
    return "undone" if job.undone and continues else ""


def _state(job: FakeJob, phase: str) -> str:
    if phase in ("delayed", "retrying", "waiting_for_signal", "sleeping"):
        return "waiting" if job.started and job.group[1] else "scheduled"
    return {"waiting_for_parts": "split", "cancelling": "leased", "cancelled": "dead"}.get(phase, phase)


def _storage_item(job: FakeJob) -> Json:
    return {
        "id": job.id,
        "origin": job.id,
        "kind": job.fields.get("kind", ""),
        "attempts": job.attempts,
        "progress": job.progress,
        "result": job.result,
        "error": job.error,
        "dead_reason": job.reason,
        "has_checkpoints": bool(job.checkpoints.stored),
        "handler_job": job.handler_job.id if job.handler_job else "",
        "undone": job.undone,
        "until": job.signals if job.state == "waiting_for_signal" else [],
    }
