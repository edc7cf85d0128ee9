"""Keeps the module names under which classes and functions are stored, wherever they are defined.

The name of an exception's module is part of a job's error, which `redrive --error` matches, of the errors
that steps store, and of Django's task results. Pickles and Django's migrations name modules, too, also those
of functions. Workers of different versions read each other's data, so these names must never change. Add an
exception, a public function or a public class of data to the table before you move it.
"""

import sys
from typing import Any

from ._base.errors import QueratorError
from ._base.outputs import Again, Done, Split
from ._base.parts import Part, Parts
from ._base.step_failure import StepFailure
from ._base.verdicts import (
    Counts,
    GiveBack,
    Reject,
    RetryLater,
    ReturnedFailure,
    SignalTimeout,
    Unreadable,
    Verdict,
)
from ._client.flow_control import Flow, Tenant
from ._client.items import Cancelled, Failure, NewItem, Produced
from ._client.jobs import JobInfo, OpenPart, Signal, new_alias
from ._client.node_checks import RefusedError
from ._client.outbox import OutboxRow, outbox_row
from ._client.push import Push, tenant_secret
from ._client.queues import QueueStats
from ._client.redrives import Redrive, RedriveCount, RedrivePreview
from ._client.results import Dead, Gone, JobCancelled
from ._client.schedules import Schedule, ScheduleRun, ScheduleState
from ._client.subscriptions import Subscription
from ._steps.attempt_state import StepRetry, Suspended
from ._tasks.task import Task, TaskItem, _unpickled
from ._transport.tls import TlsFiles
from ._values.attributes import Attribute
from ._values.type_check import AmbiguousPayloadError
from ._worker.handlers import current_item
from ._worker.processes import in_child_process

STORED_NAMES: dict[str, list[Any]] = {
    "querator._attempt": [StepRetry, Suspended],
    "querator._attributes": [Attribute],
    "querator._errors": [QueratorError],
    "querator._flow": [Flow, Tenant],
    "querator._handlers": [current_item],
    "querator._items": [Cancelled, Failure, NewItem, Produced],
    "querator._jobs": [JobInfo, OpenPart, Signal, new_alias],
    "querator._node_checks": [RefusedError],
    "querator._outbox": [OutboxRow, outbox_row],
    "querator._outputs": [Again, Done, Split],
    "querator._parts": [Part, Parts],
    "querator._payloads": [AmbiguousPayloadError],
    "querator._processes": [in_child_process],
    "querator._push": [Push, tenant_secret],
    "querator._queues": [QueueStats],
    "querator._redrives": [Redrive, RedriveCount, RedrivePreview],
    "querator._results": [Dead, Gone, JobCancelled],
    "querator._schedules": [Schedule, ScheduleRun, ScheduleState],
    "querator._step_failure": [StepFailure],
    "querator._subscriptions": [Subscription],
    "querator._task": [Task, TaskItem, _unpickled],
    "querator._tls": [TlsFiles],
    "querator._verdicts": [
        Counts,
        GiveBack,
        Reject,
        RetryLater,
        ReturnedFailure,
        SignalTimeout,
        Unreadable,
        Verdict,
    ],
}
"""The exceptions, the public functions, and the classes of data that a program can pickle."""


def apply_stored_names() -> None:
    """Makes each stored name an alias of the real module, where `inspect` and `typing` look for a class."""
    for name, definitions in STORED_NAMES.items():
        module = sys.modules[name] = sys.modules[definitions[0].__module__]
        setattr(sys.modules["querator"], name.removeprefix("querator."), module)
        for each in definitions:
            first_line = vars(each).get("__firstlineno__")
            each.__module__ = name
            if first_line:  # Python deletes it when the module changes, but `inspect` needs it.
                each.__firstlineno__ = first_line
