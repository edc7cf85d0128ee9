"""Client and worker for Querator, a work queue over HTTP."""

from ._base.errors import QueratorError
from ._base.outputs import Again, Done, Split
from ._base.parts import Part, Parts
from ._base.retry_after_header import retry_after
from ._base.step_failure import StepFailure
from ._base.verdicts import Counts, GiveBack, Reject, RetryLater, SignalTimeout, Verdict
from ._client.async_client import AsyncClient
from ._client.client import Client
from ._client.flow_control import Flow, Tenant
from ._client.items import Cancelled, Failure, NewItem, Produced
from ._client.jobs import CancelState, JobInfo, JobPhase, JobStatus, OpenPart, Signal, new_alias
from ._client.outbox import OutboxRow, outbox_row
from ._client.push import Push, tenant_secret
from ._client.queues import QueueStats
from ._client.redrives import Redrive, RedriveCount, RedrivePreview
from ._client.results import Dead, Gone, JobCancelled
from ._client.schedules import Schedule, ScheduleRun, ScheduleState
from ._client.subscriptions import Subscription
from ._steps.item import CancelReason, Item
from ._stored_names import apply_stored_names as _apply_stored_names
from ._tasks.failed_job import Failed, FailureReason
from ._tasks.job import Job
from ._tasks.task import Task, TaskItem
from ._tasks.tasks import Tasks
from ._transport.tls import TlsFiles
from ._values.attributes import Attribute
from ._worker.handlers import BatchHandler, Handler, Middleware, current_item
from ._worker.processes import in_child_process
from ._worker.worker import Worker

__all__ = [
    "Again",
    "AsyncClient",
    "Attribute",
    "BatchHandler",
    "CancelReason",
    "CancelState",
    "Cancelled",
    "Client",
    "Counts",
    "Dead",
    "Done",
    "Failed",
    "Failure",
    "FailureReason",
    "Flow",
    "GiveBack",
    "Gone",
    "Handler",
    "Item",
    "Job",
    "JobCancelled",
    "JobInfo",
    "JobPhase",
    "JobStatus",
    "Middleware",
    "NewItem",
    "OpenPart",
    "OutboxRow",
    "Part",
    "Parts",
    "Produced",
    "Push",
    "QueratorError",
    "QueueStats",
    "Redrive",
    "RedriveCount",
    "RedrivePreview",
    "Reject",
    "RetryLater",
    "Schedule",
    "ScheduleRun",
    "ScheduleState",
    "Signal",
    "SignalTimeout",
    "Split",
    "StepFailure",
    "Subscription",
    "Task",
    "TaskItem",
    "Tasks",
    "Tenant",
    "TlsFiles",
    "Verdict",
    "Worker",
    "current_item",
    "in_child_process",
    "new_alias",
    "outbox_row",
    "retry_after",
    "tenant_secret",
]

_apply_stored_names()
