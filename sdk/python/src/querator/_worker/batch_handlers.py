"""Decodes the payloads of a batch, calls its handler, and collects the marks of `Item.fail`."""

import inspect
from collections.abc import Sequence
from contextlib import ExitStack
from typing import Any

from .._base import Json
from .._base.current_job import HandlerCall
from .._base.outputs import Done, Split
from .._base.returned_values import error_in
from .._base.step_failure import cut_text
from .._base.telemetry import Telemetry
from .._base.verdicts import Reject, Unreadable
from .._steps.attempt_state import Suspended
from .._steps.item import Item
from .._steps.policy import Policy
from .._values.type_errors import unknown_payload_problem
from .batch_calls import BatchCall
from .batch_item import BatchItem, read_batch_item
from .frameworks import enter_frameworks
from .handlers import AnyHandler, Handlers, Middleware, Result, RunAwaitable, _Route, awaited, payload_of

_REASON_BYTES_MAX = 500


class BatchHandlers(Handlers):
    """The handlers of a batch worker."""

    def __init__(
        self,
        queues: Sequence[Telemetry],
        middleware: Sequence[Middleware] = (),
        policy: Policy | None = None,
    ) -> None:
        if middleware:
            raise ValueError("middleware takes one item; wrap the batch handler instead")
        super().__init__(queues, (), policy)

    def _new_route(self, handler: AnyHandler, policy: Policy) -> _Route:
        """The kinds that have the same handler share a route, and therefore their batches."""
        same = (each for each in self._routes.values() if each.handler == handler)
        return next(same, None) or _Route(handler, policy, takes_batches=True)

    def read_item(self, queue: str, partition: int, fields: Json) -> BatchItem:
        return read_batch_item(self.policy, queue, partition, fields)

    def run_call(self, call: BatchCall, wait: RunAwaitable) -> Result:
        """Runs a plain handler. If it only wraps an async one, `wait` runs what it returns."""
        result, first = Result(), next(iter(call.items.values()))
        try:
            with HandlerCall(None), ExitStack() as stack:
                returned = self._call_handler(call, first, stack, result)
                _accept(call, awaited(returned, wait) if inspect.isawaitable(returned) else returned)
        except BaseException as error:  # Even sys.exit() in a handler only fails its call.
            result.fail(error)
        return result

    async def run_call_async(self, call: BatchCall) -> Result:
        result, first = Result(), next(iter(call.items.values()))
        try:
            with HandlerCall(None), ExitStack() as stack:
                returned = self._call_handler(call, first, stack, result)
                _accept(call, await returned if inspect.isawaitable(returned) else returned)
        except BaseException as error:
            result.fail(error)
        return result

    def _call_handler(self, call: BatchCall, first: BatchItem, stack: ExitStack, result: Result) -> object:
        route = self.route(first.queue, first.kind)
        if route is None:
            unknown = Unreadable(self.policy.unknown_delay, "no handler for this kind", None)
            call.refuse({at: _failure(unknown) for at in call.items})
            return None
        _decode(call, route)
        if not (items := list(call.items.values())):
            return None
        if all(item.cancelled for item in items):
            items[0].raise_if_cancelled()
        result.trace = stack.enter_context(self._telemetry[first.queue].process_batch(items))
        if not first._in_test:  # A test manages the connections of its own thread.
            enter_frameworks(stack)
        return route.handler(items)


def _decode(call: BatchCall, route: _Route) -> None:
    refused = {}
    for position, item in call.items.items():
        try:
            item.payload = payload_of(item, route, _leave_to_newer_worker)
        except Suspended:  # The job has checkpoints, so it is left to a worker that can read it.
            refused[position] = _failure(item._attempt.ending)
        except BaseException as error:
            refused[position] = _failure(error)
    if refused:
        call.refuse(refused)


def _leave_to_newer_worker(item: Item[Any], unknown_fields: list[str]) -> None:
    reason = f"the payload does not fit this worker's code: {unknown_payload_problem(unknown_fields)}"
    raise Unreadable(item._attempt.policy.unknown_delay, cut_text(reason, _REASON_BYTES_MAX), None)


def _accept(call: BatchCall, returned: object) -> None:
    """Reads the marks as soon as the handler has returned, so that later ones have no effect."""
    if isinstance(returned, Done | Split):
        raise TypeError("a batch handler cannot have results, follow-ups or parts")
    error = error_in(returned, is_batch=True)
    if isinstance(error, Reject):  # The handler has a bug, so splitting would find no bad item.
        call.marks = {at: _failure(error) for at in call.items}
        return
    if error is not None:
        raise error
    call.marks = {at: _failure(item._mark) for at, item in call.items.items() if item._mark is not None}


def _failure(error: BaseException) -> Result:
    result = Result()
    result.fail(error)
    return result
