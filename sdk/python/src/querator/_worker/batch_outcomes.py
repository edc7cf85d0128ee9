"""Reports the outcomes of a batch to the nodes, to the log and to the worker's counts."""

import asyncio
import json
from collections import Counter
from collections.abc import Iterator
from contextlib import nullcontext
from dataclasses import replace

from .._base.errors import QueratorError, ends_worker
from .._base.log import warn, warn_of
from .._base.verdicts import Verdict, error_text
from .batch_calls import COMPLETED, RELEASED, BatchCalls
from .failure_log import free_variables, log_if_last
from .holds import UnsentHolds
from .lease_extension import Lease
from .outcome_batching import CALL_BYTES_MAX
from .reporting import Reporter

_LOGGED_ITEMS_MAX = 10
_RETRY_BYTES = 100
"""An upper bound for a retried item in a request, without its error."""
_LOG_ORDER = {"reject": 0, "retry": 1, "lost": 2, "release": 3}


class BatchOutcomes:
    """The report of one batch. Items are identified by their position. Owned by the worker's loop."""

    def __init__(self, reporter: Reporter, leases: list[Lease], calls: BatchCalls) -> None:
        self._reporter = reporter
        self._leases = leases
        self._calls = calls
        self._queue = leases[0].item.queue
        self._source = reporter.sources[self._queue]
        calls.decide([at for at, each in enumerate(leases) if each.lost or each.cancelled], RELEASED)
        self._outcomes = calls.outcomes()
        self._fates: list[str] = ["lost"] * len(leases)
        self._call_errors: dict[int, str] = {}

    async def report(self, holds: UnsentHolds | None) -> None:
        partitions: dict[int, list[int]] = {}
        for position, lease in enumerate(self._leases):
            positions = partitions.setdefault(lease.item.partition, [])
            if not lease.lost:
                positions.append(position)
        self._source.keeper.drop_from_batch([lease for lease in self._leases if lease.lost])
        try:
            await asyncio.gather(*(self._report_partition(*each, holds) for each in partitions.items()))
        finally:
            self._source.keeper.drop_from_batch(self._leases)
        for position, lease in enumerate(self._leases):
            if lease.cancelled:
                self._fates[position] = "release"
        counts = Counter(self._fates)
        if counts["complete"] < len(self._leases):
            await self._log(counts)
            for outcome in self._outcomes:
                free_variables(outcome)
        self._reporter.counts.update(counts)

    async def _report_partition(
        self, partition: int, positions: list[int], holds: UnsentHolds | None
    ) -> None:
        """A retry or a release makes the node take back the rest of a group, so the order matters."""
        with holds.sending(partition) if holds else nullcontext():
            releases = await self._complete_and_retry(positions)
            await self._release({verdict: each for verdict, each in releases.items() if verdict.hold})
        await self._release({verdict: each for verdict, each in releases.items() if not verdict.hold})

    async def _complete_and_retry(self, positions: list[int]) -> dict[Verdict, list[int]]:
        """Returns the items that remain to be released."""
        if completed := [each for each in positions if self._outcomes[each] is COMPLETED]:
            await self._send(completed, [COMPLETED.verdict] * len(completed))
            if len(completed) == len(positions):
                return {}
            self._calls.decide([each for each in completed if self._fates[each] == "lost"], RELEASED)
        outcomes = self._calls.outcomes()
        failures: list[int] = []
        releases: dict[Verdict, list[int]] = {}
        for position in sorted(set(positions).difference(completed)):
            verdict = (outcome := outcomes[position]).verdict
            self._outcomes[position] = outcome
            if verdict.action == "release":
                releases.setdefault(replace(verdict, error=""), []).append(position)
            else:
                failures.append(position)
        for share in self._requests_for(failures):
            await self._send(list(share), list(share.values()))
        return releases

    async def _release(self, releases: dict[Verdict, list[int]]) -> None:
        for verdict in sorted(releases, key=lambda each: not each.delay):
            await self._send(releases[verdict], [verdict] * len(releases[verdict]))

    def _requests_for(self, failures: list[int]) -> Iterator[dict[int, Verdict]]:
        """Divides retries and rejections, whose errors can be too long for one request."""
        share: dict[int, Verdict] = {}
        size = 0
        for position in failures:
            verdict = self._outcomes[position].verdict
            error = error_text(verdict if self._reporter.stack_traces else replace(verdict, cause=None))
            share[position] = Verdict(verdict.action, verdict.delay, error)
            if (size := size + _RETRY_BYTES + len(json.dumps(error))) >= CALL_BYTES_MAX:
                yield share
                share, size = {}, 0
        if share:
            yield share

    async def _send(self, positions: list[int], verdicts: list[Verdict]) -> None:
        leases = [self._leases[each] for each in positions]
        try:
            settled = await self._source.settler.settle_all(leases, verdicts, self._calls.trace)
        except QueratorError as error:
            self._call_errors |= dict.fromkeys(positions, str(error))
            if ends_worker(error):
                self._reporter.stop_worker(error)
            return
        may_be_taken_back = verdicts[0] == RELEASED.verdict
        for position, verdict, is_settled in zip(positions, verdicts, settled, strict=True):
            if is_settled or may_be_taken_back:
                self._fates[position] = verdict.action

    async def _log(self, counts: Counter[str]) -> None:
        """Only a few items are logged, so rejected items and those with the most attempts come first."""
        notable = sorted(
            filter(self._is_notable, range(len(self._leases))),
            key=lambda each: (_LOG_ORDER[self._fates[each]], -self._leases[each].item.attempts),
        )
        for position in notable[:_LOGGED_ITEMS_MAX]:
            await self._log_item(position)
        if counts["retry"] or counts["reject"] or counts["lost"]:
            warn(
                "a batch had failures",
                queue=self._queue,
                items=len(self._leases),
                calls=self._calls.count,
                retried=counts["retry"],
                rejected=counts["reject"],
                released=counts["release"],
                lost=counts["lost"],
            )

    def _is_notable(self, position: int) -> bool:
        if self._fates[position] == "release":
            return self._leases[position].cancelled or bool(self._outcomes[position].verdict.error)
        return self._fates[position] != "complete"

    async def _log_item(self, position: int) -> None:
        lease, fate, outcome = self._leases[position], self._fates[position], self._outcomes[position]
        item, verdict = lease.item, outcome.verdict
        if lease.cancelled:
            warn_of(item, "job cancelled", reason=item.cancel_message)
        elif error := self._call_errors.get(position):
            warn_of(item, "cannot report the result; the item may be delivered again", error=error)
        elif fate == "lost":
            warn_of(item, "lease lost; the item may be delivered again")
        elif fate == "release":
            warn_of(item, "the job is given back", reason=verdict.error, delay=verdict.delay)
        else:
            if verdict.cause is not None:
                warn_of(item, "item rejected" if fate == "reject" else "handler failed", error=verdict.error)
            log_if_last(item, outcome, *await self._reporter.limits.of_failure(item, fate == "reject"))
