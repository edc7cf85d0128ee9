"""Declares the queue and the schedules of tasks when their worker starts."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field

from ._connection import Json, MakeCall
from ._errors import QueratorError
from ._log import warn
from ._queues import declare
from ._schedules import Schedule, put

SCHEDULE_NOTE = "Declared by the task of the same name."


@dataclass
class Declaration:
    """What a node must know about one `Tasks`."""

    queue: str
    settings: Json
    schedules: list[Schedule] = field(default_factory=list)
    max_attempts: dict[str, int] = field(default_factory=dict)
    """By the name of each task."""

    def require_attempts_within(self, queue: Json) -> None:
        limit = queue.get("max_attempts", 0)
        for name, attempts in self.max_attempts.items():
            if 0 < limit < attempts:
                raise ValueError(
                    f"the task {name!r} has max_attempts={attempts}, but its queue allows {limit}; "
                    f"lower it, or write Tasks({self.queue!r}, max_attempts={attempts})"
                )

    async def create_if_missing(self, call: MakeCall, refusal: QueratorError) -> None:
        """Creates the queue if a produce was refused for lack of it. Otherwise it raises the refusal."""
        if refusal.reason != "no-queue":
            raise refusal
        try:
            await declare(call, self.queue, {**self.settings, "create_only": True})
        except QueratorError as error:
            if error.code == 403:
                raise refusal from error
            if error.reason != "queue-exists":
                raise

    async def apply(self, call: MakeCall) -> None:
        with self._if_allowed("declare the queue"):
            await declare(call, self.queue, dict(self.settings))
        if self.max_attempts:
            with self._if_allowed("compare max_attempts with the queue's limit"):
                self.require_attempts_within(await call("queues.info", {"queue_name": self.queue}))
        for schedule in self.schedules:
            with self._if_allowed(f"declare the schedule {schedule.name!r}"):
                await put(call, self.queue, schedule)
        with suppress(QueratorError):  # The worker does not need this permission.
            self._warn_of_old_schedules(await call("schedules.list", {"queue_name": self.queue}))

    def _warn_of_old_schedules(self, listing: Json) -> None:
        """They are not deleted, because a newer worker may have declared them during a rolling deploy."""
        declared = {each["name"] for each in listing.get("items", ()) if each.get("note") == SCHEDULE_NOTE}
        if old := sorted(declared - {each.name for each in self.schedules}):
            message = "no task of this worker declares these schedules; delete them if they are obsolete"
            warn(message, queue=self.queue, schedules=old)

    @contextmanager
    def _if_allowed(self, action: str) -> Iterator[None]:
        try:
            yield
        except QueratorError as error:
            if error.code != 403 and error.reason != "no-queue":
                raise
            warn(f"cannot {action}; the worker continues", queue=self.queue, error=str(error))
