"""A child process as its worker sees it."""

import asyncio
import base64
import time
from collections.abc import Callable
from concurrent.futures import Future
from functools import partial
from typing import Any

from .._handlers import Result
from .._items import Cancelled
from .._log import about, log_error, warn_of
from .._plan import Plan
from .._queue_limits import QueueLimits
from .._run import Run
from .._verdicts import Verdict
from .messages import read_result, write_error
from .process import Exit, Process

EXIT_SECONDS = 5.0
"""How long an idle child may take to exit, for example to flush its traces."""


class Child:
    """The `on_` methods receive the child's messages. Owned by the worker's loop."""

    def __init__(self, plan: Plan, limits: QueueLimits, on_idle: Callable[["Child"], None]) -> None:
        assert plan.processes
        self.run: Run | None = None
        self.has_started = False
        self.is_leaving = False
        self._plan = plan.processes
        self._stack_traces = plan.stack_traces
        self._limits = limits
        self._on_idle = on_idle
        self._process = Process(lambda name, *arguments: getattr(self, f"on_{name}")(*arguments))
        self._job_number = 0
        self._start_error = ""
        self._is_cancelled = self._is_killed = False
        self._late_result: Result | None = None

    async def live(self) -> Exit:
        """Starts the process, and returns when nothing is left of it."""
        try:
            ended = await self._process.run(self._plan)
        except OSError as error:
            ended = Exit(f"failed with {error!r}", "", self._job_number)
        if run := self.run:
            self.run = None
            self._end_without_process(run, ended)
        return ended._replace(stack=self._start_error or ended.stack)

    def start(self, run: Run) -> None:
        self.run, item = run, run.item
        self._job_number += 1
        run.began = time.monotonic()
        data = base64.b64encode(item.data).decode()
        self._process.send("job", self._job_number, item.queue, item.partition, run.fields, data)

    def forward_cancel(self) -> None:
        if self.run and self.run.item.cancelled and not self._is_cancelled:
            self._is_cancelled = True
            self._process.send_to_job("cancel", self.run.item.cancelled, self.run.item.cancel_message)

    def kill(self) -> None:
        self._is_killed = self.is_leaving = True
        self._process.kill()

    def retire(self) -> None:
        if not self.has_started:
            self.kill()
        elif not self.is_leaving:
            self.is_leaving = True
            self._process.send("exit")
            asyncio.get_running_loop().call_later(EXIT_SECONDS, self.kill)

    def on_ready(self) -> None:
        self.has_started = True
        self._on_idle(self)

    def on_failed(self, stack: str) -> None:
        self._start_error = stack.rstrip()
        asyncio.get_running_loop().call_later(EXIT_SECONDS, self.kill)

    def on_progress(self, number: int, text: str) -> None:
        if self.run and number == self._job_number:
            self.run.item.progress(text)

    def on_call(self, number: int, call_id: int, kind: str, *arguments: Any) -> None:
        try:
            self._call(number, kind, *arguments).add_done_callback(partial(self._answer, call_id))
        except Cancelled as error:
            self._process.send_to_job("answer", call_id, None, write_error(error))

    def on_result(self, fields: list[Any], resident_bytes: int) -> None:
        assert self.run
        if self._is_cancelled:
            # An interrupted handler often leaves subprocesses behind. They must end before a retry.
            self._late_result = read_result(fields)
            self.retire()
            return
        run, self.run = self.run, None
        if resident_bytes > (self._plan.memory_bytes_max or 0):
            warn_of(run.item, "a process is replaced because it uses too much memory", bytes=resident_bytes)
            self.retire()
        elif self._job_number == self._plan.jobs_max:
            self.retire()
        else:
            self._on_idle(self)
        run.end(read_result(fields))

    def _call(self, number: int, kind: str, *arguments: Any) -> "Future[Any] | asyncio.Future[Any]":
        if not self.run or number != self._job_number:  # The caller is a thread of an earlier job.
            raise Cancelled("lease-lost")
        item = self.run.item
        if kind == "limit":
            return asyncio.create_task(self._limits.attempts(item.queue))
        call: Any = item._attempt.send if kind == "step" else item.parts._fetch
        answer: Future[Any] = call(*arguments)
        return answer

    def _answer(self, call_id: int, call: "Future[Any] | asyncio.Future[Any]") -> None:
        self.forward_cancel()  # The step must know if a cancel is why its call has failed.
        if error := Cancelled() if call.cancelled() else call.exception():
            self._process.send_to_job("answer", call_id, None, write_error(error))
        else:
            self._process.send_to_job("answer", call_id, call.result(), None)

    def _end_without_process(self, run: Run, ended: Exit) -> None:
        if self._late_result:
            run.end(self._late_result)
        elif ended.last_job != self._job_number:
            run.withdraw()
        else:
            error, run.last_stack = f"the job's process {ended.how}", ended.stack
            if self._is_killed:
                message = "a handler is stuck; its process is killed"
                log_error(message, None, ended.stack, **about(run.item), reason=run.item.cancelled)
            else:
                warn_of(run.item, "handler failed", error=error, stack=ended.stack)
            stack = ended.stack if self._stack_traces else ""
            run.end(Result(Verdict("retry", error=f"{error}\n{stack}".strip())))
