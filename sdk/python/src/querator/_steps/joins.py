"""`Item.gather`: a split whose combined results are stored as a step."""

import threading
from collections.abc import Callable, Iterable, Sequence
from typing import TYPE_CHECKING, Any

from .._base import Json
from .._base.durations import Duration
from .._base.outputs import Gather
from .._base.verdicts import Reject
from .._transport.blocking_connection import finish
from .._values.payloads import to_json
from .._values.stored_values import write_value
from .checkpoints import FRESH, LOOP_PREFIX, ROUND_PREFIX, prefixed, require_name
from .policy import require_retired
from .run_or_replay import repeatable, run_step
from .step_call import StepCall, resolved
from .step_values import Codec, parameter_type, value_type
from .wait_order import store_places
from .waits import begin_wait, suspend

if TYPE_CHECKING:
    from .._client.items import NewItem

_PARTS_PREFIX = "querator:parts:"
_ABANDONED_MAX = 3


async def gather(
    call: StepCall,
    name: str,
    parts: Iterable[NewItem],
    combine: Callable[[Any], object],
    timeout: Duration | None,
    require_success: bool,
    retired: Sequence[str],
) -> Any:
    require_retired(retired)
    results_type, wanted = parameter_type(call, combine), value_type(call, combine)
    require_name(name)
    call.journal.gathers.add(stored_name := call.stored_name(name))
    call.journal.gathers_in_threads |= call.blocking and threading.get_ident() != call.attempt.thread
    await begin_wait(call, name)
    kept = call.outside_rounds().stored_value(prefixed(_PARTS_PREFIX, stored_name))

    async def combined() -> object:
        ended = kept or await _ended_parts(call, name)
        if "error" in ended:
            raise Reject(ended["error"])
        if "lost" in ended:
            call.reject(
                f"the results of the gather {name!r} were too large to keep while another gather ran; "
                "run the gathers one after another"
            )
        results = Codec(call, name, results_type).read({"value": to_json(ended["results"]), FRESH: True})
        return await resolved(call, combine(results))

    with repeatable(call):
        call.journal.errors.failed_records.replay(call, name)
        if not (kept or call.stored(name) or call.attempt.gather == stored_name):
            await store_places(call)
            await suspend(
                call, Gather(parts, timeout=timeout, require_success=require_success, name=stored_name)
            )
        with call.attempt.running(call.round):
            function = (lambda: finish(combined())) if call.blocking else combined
            return await run_step(call, name, function, Codec(call, name, wanted, retired))


async def keep_last_results(call: StepCall) -> None:
    """Copies the results of a gather that this attempt has not combined, before a new split deletes them.

    A deploy may have removed that gather, but it may also come later, or be in a slower thread.
    """
    last = call.attempt.gather
    kept, scope = prefixed(_PARTS_PREFIX, last), _round_fields(call, last)
    if not last or call.stored(last) or call.stored(kept) or scope is None:
        return
    # The first gather stops the other threads, possibly before they have reached theirs.
    is_removed = last not in call.journal.gathers and not call.journal.gathers_in_threads
    if is_removed and _abandoned_count(call) >= _ABANDONED_MAX:
        call.reject(f"the name of a gather changes in every attempt, and was last {last!r}; use a fixed name")
    ended = await _ended_parts(call, last)
    try:
        text = write_value("checkpoint", ended)
    except ValueError:
        text = to_json({"lost": True})
    await call.write(kept, value=text, **scope)


def _round_fields(call: StepCall, stored_name: str) -> Json | None:
    """The fields that add a record to the gather's round, or `None` if that round has finished."""
    if not stored_name.startswith(ROUND_PREFIX):
        return {}
    for (name, _), record in call.journal.records.items():
        label = f"{name.removeprefix(LOOP_PREFIX)}/{record.get('round')}"
        if name.startswith(LOOP_PREFIX) and stored_name.startswith(f"{ROUND_PREFIX}{label}/"):
            return {"loop": name, "round": record["round"]}
    return None


def _abandoned_count(call: StepCall) -> int:
    """How many copies belong to gathers that have no value, and that the handler no longer calls."""
    steps = {name for name, is_signal in call.journal.records if not is_signal}
    used = {prefixed(_PARTS_PREFIX, name) for name in steps | call.journal.gathers}
    return sum(name.startswith(_PARTS_PREFIX) for name in steps - used)


async def _ended_parts(call: StepCall, name: str) -> Json:
    """The `results` of the job's last split, or its `error`."""
    parts = call.item.parts
    with call.calling_node():
        ended = list(parts) if call.blocking else [each async for each in parts]
    if parts.failed:
        causes = (f"; part {each.number}: {each.error or each.reason}" for each in ended if not each.ok)
        return {"error": f"{parts.failed} of {parts.total} parts of {name!r} failed{next(causes, '')}"}
    if not parts.ok:
        return {"error": f"{parts.total - parts.completed} of {parts.total} parts of {name!r} timed out"}
    if len(ended) != parts.total:
        call.fail(RuntimeError(f"expected {parts.total} results for {name!r}, but the node has {len(ended)}"))
    return {"results": [each.result for each in ended]}
