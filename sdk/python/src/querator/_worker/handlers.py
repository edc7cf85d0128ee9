"""Finds an item's handler, decodes the payload for it, and turns its end into a verdict."""

import functools
import inspect
import threading
from collections.abc import Awaitable, Callable, Coroutine, Mapping, Sequence
from contextlib import AbstractContextManager, ExitStack
from contextvars import Context
from dataclasses import dataclass, field
from types import SimpleNamespace
from typing import Any, get_args, get_origin, get_type_hints

from .._base import Json
from .._base.current_job import (
    HandlerCall,
    in_batch_handler,
    keep_jobs_out_of_new_threads,
    lasting_context,
    running_item,
)
from .._base.log import warn_of
from .._base.outputs import Done, Split
from .._base.returned_values import error_in
from .._base.signatures import is_routine, resolving_annotations, signature_of
from .._base.telemetry import OFF, Carrier, Telemetry
from .._base.verdicts import GiveBack, Reject, Verdict, verdict_of
from .._steps.attempt_end import conclude
from .._steps.attempt_state import Wait, shielded
from .._steps.item import Item, read_item
from .._steps.policy import Policy
from .._steps.unawaited_calls import WatchedItem
from .._steps.unreadable_jobs import decoded, leave_unknown_arguments, read_payload
from .._transport.blocking_connection import finish
from .._values.declared_types import (
    LISTS,
    base_of,
    fields_of_flat_record,
    has_fields,
    options_of,
    require_decodable,
)
from .._values.payloads import decode, parse_for
from .._values.type_check import convert, convert_record
from .._values.unknown_fields import drop_retired, unknown_fields
from .frameworks import enter_frameworks
from .middleware_results import checked
from .output_encoding import write_output

Handler = Callable[[Item[Any]], object]
Middleware = Callable[[Item[Any]], AbstractContextManager[object]]
BatchHandler = Callable[[list[Item[Any]]], object]
AnyHandler = Handler | BatchHandler
RunAwaitable = Callable[[Coroutine[Any, Any, None]], object]
"""Runs a coroutine to its end, for a plain handler that has returned an awaitable."""

NEEDS_BATCH_SIZE = "batch handlers and batch_wait need batch_size"


def current_item() -> Item[Any]:
    """The item of the running task or handler, for progress, cancellation and checkpoints.

    Raises `LookupError` anywhere else: after the handler has ended, and in a thread that it has started,
    unless you pass its context, as in `pool.submit(contextvars.copy_context().run, work)`.
    """
    if item := running_item():
        return item
    if in_batch_handler():
        raise LookupError("a batch handler has no current item")
    raise LookupError(
        "no job is running here; enqueue the task, or test it with run_item or a Simulation; in a thread, "
        "pass the item, or the running job's context, as in pool.submit(contextvars.copy_context().run, f); "
        "for a process, call the pool inside a step"
    )


@dataclass(slots=True)
class Result:
    verdict: Verdict = field(default=Verdict("complete"))
    trace: Carrier = field(default_factory=dict)
    output: dict[str, Any] = field(default_factory=dict)
    """The request fields for a `Done` or `Split`."""
    raised: list[BaseException] = field(default_factory=list)
    """The exceptions whose tracebacks hold the handler's variables."""
    context: Context | None = None
    """The context variables of a handler that has failed."""

    def fail(self, error: BaseException) -> None:
        self.raised.append(error)
        self.context = lasting_context()
        self.verdict = verdict_of(error)

    def accept(self, returned: object, raised: BaseException | None, item: Item[Any]) -> None:
        """Encodes the ending that a step has set, or else a `Done` or `Split` that the handler returned.

        Middleware therefore sees a wait as a normal return, and does not roll back what the steps have done.
        """
        attempt = item._attempt
        if (error := error_in(returned, may_use_done=True)) is not None and raised is None:
            raised = error
        if raised is not None:
            self.raised.append(raised)
        if attempt.ending is None and raised is not None:
            raise raised
        if isinstance(attempt.ending, Exception):
            raise attempt.ending
        returned = attempt.ending or returned
        if isinstance(returned, Wait):
            self.output = returned.fields(attempt.clock())
            self.verdict = Verdict("split", output=Split(()))
        elif isinstance(returned, (Done, Split)):
            self.output = write_output(returned, self.trace, item)
            self.verdict = Verdict("complete" if isinstance(returned, Done) else "split", output=returned)


class _Route:
    flat_fields: frozenset[str] = frozenset()
    """A JSON object that has only these fields needs no search for unknown or retired ones."""

    def __init__(self, handler: Callable[[Any], object], policy: Policy, takes_batches: bool = False) -> None:
        if (
            not callable(handler)
            or inspect.isgeneratorfunction(handler)
            or inspect.isasyncgenfunction(handler)
        ):
            raise TypeError(f"a handler is a function that takes an Item and does not yield, not {handler!r}")
        function: Any = handler.func if isinstance(handler, functools.partial) else handler
        if not is_routine(function):
            function = function.__call__
        self.handler = handler
        self.policy = policy
        self.is_async = inspect.iscoroutinefunction(function)
        annotation = _annotation(handler, getattr(inspect.unwrap(function), "__globals__", {}))
        self.payload_type = _batch_payload_type(annotation) if takes_batches else _payload_type(annotation)
        with resolving_annotations(f"the payload of {handler!r}"):
            require_decodable(self.payload_type)
        if not policy.retired:
            self.flat_fields = fields_of_flat_record(self.payload_type)


def _annotation(handler: Callable[[Any], object], names: dict[str, Any]) -> Any:
    """The declared type of the handler's parameter."""
    if inspect.isbuiltin(handler):
        return Any
    try:
        signature_of(handler, follow_wrapped=False).bind(None)
        first = list(signature_of(handler).parameters.values())[:1]
        if not first or first[0].annotation is inspect.Parameter.empty:
            return Any
        return get_type_hints(SimpleNamespace(__annotations__={"item": first[0].annotation}), names)["item"]
    except (TypeError, NameError) as error:
        raise TypeError(
            f"{handler!r} must take one Item, whose type is known at run time: {error}"
        ) from error


def _payload_type(annotation: Any) -> Any:
    if get_origin(annotation) is Item:
        return get_args(annotation)[0]
    if base_of(annotation) in LISTS and Item in map(base_of, get_args(annotation)):
        raise TypeError(NEEDS_BATCH_SIZE)
    if annotation not in (Item, Any, object):
        raise TypeError(
            f"a handler takes an Item; annotate it as Item[{getattr(annotation, '__name__', annotation)}]"
        )
    return Any


def _batch_payload_type(annotation: Any) -> Any:
    if annotation in (Any, object):
        return Any
    element = (*get_args(annotation), Any)[0]
    if base_of(annotation) not in LISTS or base_of(element) not in (Item, Any, object):
        raise TypeError(
            "a batch worker's handlers must take a list of items, "
            f"such as list[Item[Click]], not {annotation}"
        )
    return _payload_type(element)


class Handlers:
    """The handlers of a worker. They are added before the worker starts; then any thread can use them."""

    def __init__(
        self,
        queues: Sequence[Telemetry],
        middleware: Sequence[Middleware],
        policy: Policy | None = None,
    ) -> None:
        self.policy = policy or Policy()
        """For the handlers that have no policy of their own."""
        self.queues = [each.queue for each in queues]
        self.max_runtimes: dict[tuple[str, str], float] = {}
        """The limits of the tasks that have their own, by queue and kind."""
        self._telemetry = {each.queue: each for each in queues}
        self._routes: dict[tuple[str | None, str], _Route] = {}
        self._middleware = tuple(middleware)
        keep_jobs_out_of_new_threads()

    def add(
        self, handler: AnyHandler, kind: str, queue: str | None = None, policy: Policy | None = None
    ) -> None:
        if not isinstance(kind, str):
            raise TypeError(f"kind must be a string, not {kind!r}")
        if queue is not None and queue not in self.queues:
            raise ValueError(f"queue must be one of the worker's queues {self.queues}, not {queue!r}")
        if (queue, kind) in self._routes:
            raise ValueError(
                f"the kind {kind!r} already has the handler {self._routes[queue, kind].handler!r}"
            )
        self._routes[queue, kind] = self._new_route(handler, policy or self.policy)

    def _new_route(self, handler: AnyHandler, policy: Policy) -> _Route:
        return _Route(handler, policy)

    def read_item(self, queue: str, partition: int, fields: Json) -> Item[Any]:
        """Reads a QueueLeaseItem as the class of items that these handlers take."""
        return read_item(queue, partition, fields)

    def add_all(self, handler: AnyHandler | Mapping[str, AnyHandler]) -> None:
        by_kind = handler if isinstance(handler, Mapping) else {"*": handler}
        if not by_kind:
            raise ValueError("a worker needs at least one handler")
        for kind, each in by_kind.items():
            self.add(each, kind)

    def require_complete(self) -> None:
        """A queue without any handler would only give all of its items back."""
        served = {queue for queue, _ in self._routes}
        if None not in served and (missing := [queue for queue in self.queues if queue not in served]):
            raise ValueError(f"the worker has no handler for {missing}; add one with @worker.handler")

    def is_async(self, item: Item[Any]) -> bool:
        route = self.route(item.queue, item.kind)
        return route is not None and route.is_async

    def limited(self, item: Item[Any], verdict: Verdict) -> Verdict:
        """Applies the retry settings of the item's task."""
        route = self.route(item.queue, item.kind) if verdict.action == "retry" else None
        if not (route and route.policy.retries):
            return verdict
        by_task = not item.cancelled and verdict.cause is not item._attempt.ending
        return route.policy.retries.apply(verdict, item.attempts, by_task)

    def run(self, item: Item[Any], wait: RunAwaitable) -> Result:
        """Runs a plain handler. If it only wraps an async one, `wait` runs what it returns."""
        result = Result()
        item._attempt.thread = threading.get_ident()
        with HandlerCall(item):
            try:
                with ExitStack() as stack:
                    returned, raised = None, None
                    try:
                        returned = self._call(item, stack, result)
                        if returned is not None and inspect.isawaitable(returned):
                            returned = awaited(returned, wait)
                    except BaseException as error:
                        result.raised.append(raised := error)
                    for step in item._attempt.close():
                        step.result()
                    if item._attempt.journal or item._attempt.async_calls:
                        raised = finish(conclude(item, raised, blocking=True))
                    result.accept(returned, raised, item)
            except BaseException as error:  # Even sys.exit() in a handler only fails its item.
                result.fail(error)
        return result

    async def run_async(self, item: Item[Any]) -> Result:
        result = Result()
        with HandlerCall(item):
            try:
                with ExitStack() as stack:
                    returned, raised = None, None
                    try:
                        if inspect.isawaitable(returned := self._call(item, stack, result)):
                            returned = await returned
                    except BaseException as error:
                        result.raised.append(raised := error)
                    for step in item._attempt.close():
                        await shielded(step)
                    if item._attempt.journal or item._attempt.async_calls:
                        raised = await conclude(item, raised, blocking=False)
                    result.accept(returned, raised, item)
            except BaseException as error:
                result.fail(error)
        return result

    def route(self, queue: str, kind: str) -> _Route | None:
        find = self._routes.get
        return find((queue, kind)) or find((None, kind)) or find((queue, "*")) or find((None, "*"))

    def _call(self, item: Item[Any], stack: ExitStack, result: Result) -> object:
        item.raise_if_cancelled()
        if (operation := self._telemetry[item.queue].process(item)) is not OFF:
            result.trace = stack.enter_context(operation)
        route = self.route(item.queue, item.kind)
        if route is None:
            kinds = [kind for queue, kind in self._routes if queue in (None, item.queue)]
            delay = self.policy.unknown_delay
            warn_of(item, "no handler for this kind; the item is given back", handled=kinds, delay=delay)
            raise GiveBack(delay)
        item._attempt.policy = route.policy
        item.__class__ = WatchedItem
        try:
            item.payload = payload_of(item, route, leave_unknown_arguments)
        except Reject:
            if not item._attempt.failed_job or route.payload_type is not Any:
                raise
            item.payload = item.data  # This payload may be why the job has failed.
        if not item._in_test:  # A test manages the connections of its own thread.
            enter_frameworks(stack)
        for middleware in self._middleware:
            stack.enter_context(checked(middleware(item)))
        return route.handler(item)


def payload_of(
    item: Item[Any], route: _Route, on_unknown_fields: Callable[[Item[Any], list[str]], None]
) -> object:
    wanted, policy = route.payload_type, route.policy
    if wanted is Any:
        return decoded(decode, item.data, item.encoding, wanted)
    if route.flat_fields and item.encoding == "json":
        try:
            parsed = parse_for(item.data, wanted)
        except ValueError, ArithmeticError, RecursionError:
            parsed = None  # The code below reports it.
        if type(parsed) is dict and route.flat_fields.issuperset(parsed):
            return read_payload(item, convert_record, parsed, wanted, "payload")
    if has_fields(wanted) and item.data.lstrip()[:1] in (b"{", b"["):
        parsed = drop_retired(decoded(parse_for, item.data, wanted), wanted, policy.retired)
        if not policy.ignore_unknown_fields and (unknown := list(unknown_fields(parsed, options_of(wanted)))):
            on_unknown_fields(item, unknown)
        if policy.retired:
            return read_payload(item, convert, parsed, wanted)
    return read_payload(item, decode, item.data, item.encoding, wanted)


def awaited(awaitable: Awaitable[object], wait: RunAwaitable) -> object:
    """Raises in the caller's thread, because `SystemExit` in a task would end the program's event loop."""
    returned: list[object] = []
    raised: list[BaseException] = []

    async def run() -> None:
        try:
            returned.append(await awaitable)
        except BaseException as error:
            raised.append(error)

    wait(run())
    if raised:
        raise raised.pop()
    return returned[0]
