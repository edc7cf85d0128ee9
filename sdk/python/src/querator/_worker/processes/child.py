"""A child process as its worker sees it."""

import asyncio
import base64
import time
from collections.abc import Callable
from concurrent.futures import Future
from functools import partial
from typing import Any

from ..._base.log import about, log_error, log_info, warn, warn_of
from ..._base.verdicts import Verdict
from ..._client.items import Cancelled
from ..handler_run import Run
from ..handlers import Result
from ..options import Plan
from ..queue_limits import QueueLimits
from .process import Exit, Process
from .protocol import read_result, write_error

EXIT_SECONDS = 5.0
"""How long an idle child may take to exit, for example to flush its traces."""


class Child:
    """The `on_` methods receive the child's messages. Owned by the worker's loop."""

    def __init__(self, plan: Plan, limits: QueueLimits, on_idle: Callable[[Child], None]) -> None:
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
        self._is_cancelled = False
        self._late_result: Result | None = None
        self._kill_reason = ""
        self._deadline: asyncio.TimerHandle | None = None

    async def live(self) -> Exit:
        """Starts the process, and returns when nothing is left of it."""
        if seconds := self._plan.start_seconds:
            reason = f"it did not import the application within --start-timeout ({seconds:g} s)"
            self._kill_after(seconds, reason)
        try:
            ended = await self._process.run(self._plan)
        except OSError as error:
            ended = Exit(f"failed with {error!r}", "", self._job_number)
        self._clear_deadline()
        self._log_end(ended)
        if run := self.run:
            self.run = None
            self._end_without_process(run, ended)
        if self._kill_reason:
            ended = ended._replace(how=f"was killed because {self._kill_reason}", stack="")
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

    def kill(self, reason: str) -> None:
        self.is_leaving = True
        self._kill_reason = self._kill_reason or reason
        self._process.kill()

    def retire(self) -> None:
        if not self.has_started:
            self.kill("the worker stopped before the process was ready")
        elif not self.is_leaving:
            self.is_leaving = True
            self._process.send("exit")
            self._await_exit()

    def on_ready(self) -> None:
        if self._kill_reason:
            self._process.kill()  # The first kill may have come before the process existed.
            return
        self._clear_deadline()
        self.has_started = True
        self._on_idle(self)

    def on_failed(self, stack: str) -> None:
        self._start_error = stack.rstrip()
        self._await_exit()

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
            log_info("a child process is replaced", reason="its job was cancelled", **about(self.run.item))
            self.retire()
            return
        run, self.run = self.run, None
        if resident_bytes > (self._plan.memory_bytes_max or 0):
            warn_of(run.item, "a process is replaced because it uses too much memory", bytes=resident_bytes)
            self.retire()
        elif self._job_number == self._plan.jobs_max:
            log_info("a child process is replaced", reason="it has reached --max-jobs-per-process")
            self.retire()
        else:
            self._on_idle(self)
        run.end(read_result(fields))

    def _await_exit(self) -> None:
        self._kill_after(EXIT_SECONDS, f"it did not exit within {EXIT_SECONDS:g} s")

    def _kill_after(self, seconds: float, reason: str) -> None:
        self._clear_deadline()
        self._deadline = asyncio.get_running_loop().call_later(seconds, self.kill, reason)

    def _clear_deadline(self) -> None:
        if self._deadline:
            self._deadline.cancel()

    def _call(self, number: int, kind: str, *arguments: Any) -> Future[Any] | asyncio.Future[Any]:
        if not self.run or number != self._job_number:  # The caller is a thread of an earlier job.
            raise Cancelled("lease-lost")
        item = self.run.item
        if kind == "limit":
            return asyncio.create_task(self._limits.of_failure(item, *arguments))
        call: Any = item._attempt.send if kind == "step" else item.parts._fetch
        answer: Future[Any] = call(*arguments)
        return answer

    def _answer(self, call_id: int, call: Future[Any] | asyncio.Future[Any]) -> None:
        self.forward_cancel()  # The step must know if a cancel is why its call has failed.
        if error := Cancelled() if call.cancelled() else call.exception():
            self._process.send_to_job("answer", call_id, None, write_error(error))
        else:
            self._process.send_to_job("answer", call_id, call.result(), None)

    def _log_end(self, ended: Exit) -> None:
        """A planned exit has been logged when it was ordered, and the pool logs a failed start."""
        if self.run and not self._late_result and ended.last_job == self._job_number:
            item = self.run.item
            if self._kill_reason:
                message = "a handler is stuck; its process is killed"
                log_error(message, None, ended.stack, **about(item), reason=item.cancelled)
            else:
                warn_of(item, "handler failed", error=f"the job's process {ended.how}", stack=ended.stack)
        elif self._kill_reason:
            warn("a child process is killed", reason=self._kill_reason, stack=ended.stack)
        elif self.has_started and not self.is_leaving:
            warn("an idle child process has ended", error=f"the process {ended.how}")

    def _end_without_process(self, run: Run, ended: Exit) -> None:
        if self._late_result:
            run.end(self._late_result)
        elif ended.last_job != self._job_number:
            run.withdraw()
        else:
            error, run.last_stack = f"the job's process {ended.how}", ended.stack
            stack = ended.stack if self._stack_traces else ""
            run.end(Result(Verdict("retry", error=f"{error}\n{stack}".strip())))
