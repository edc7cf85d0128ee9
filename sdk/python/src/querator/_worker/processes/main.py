"""The program of a child process. It runs the jobs that its worker sends, one at a time."""

import binascii
import errno
import faulthandler
import itertools
import json
import os
import pkgutil
import resource
import signal
import socket
import sys
import threading
import time
import traceback
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress
from functools import partial
from io import TextIOWrapper
from queue import SimpleQueue
from typing import Any

from ..._base import Json
from ..._base.threads import CallingThread, LoopThread
from ..._steps.item import CancelReason, Item, read_item
from ..failure_log import free_variables, judge, log_if_last
from ..handler_run import Run
from ..handler_runner import ThreadRunner
from ..options import ProcessPlan
from ..stop_signals import stopped_by_signals
from ..worker import Worker
from .protocol import JOB_NUMBER, encode, read_error, write_result
from .shared_memory import track_only_created_segments

_PROGRESS_SECONDS = 0.25
_PORT_ADVICE = "Each child imports the application; open ports only `if not querator.in_child_process()`."


def main(setup: Json) -> None:
    sys.argv[:] = setup["argv"]
    for descriptor in setup["descriptors"]:
        os.set_inheritable(descriptor, False)
    *sockets, crash_file = setup["descriptors"]
    channel, control = (socket.socket(fileno=each) for each in sockets)
    if isinstance(sys.stdout, TextIOWrapper):  # A kill would lose what is in the buffer.
        sys.stdout.reconfigure(line_buffering=True)
    faulthandler.enable(crash_file)
    faulthandler.register(signal.SIGUSR2, crash_file, chain=True)
    track_only_created_segments()
    plan = ProcessPlan(**setup["plan"])
    try:
        worker = pkgutil.resolve_name(plan.loader)(*plan.arguments)
    except Exception as error:
        advice = _PORT_ADVICE if isinstance(error, OSError) and error.errno == errno.EADDRINUSE else ""
        channel.sendall(encode("failed", traceback.format_exc() + advice))
        sys.exit(1)
    # systemd sends SIGTERM to every process of a service, but the job must get its grace period.
    with stopped_by_signals(lambda _: None, exclusive=True):
        Jobs(worker, plan, channel, crash_file).run(control)


class Jobs:
    """The `on_` methods receive the worker's messages.

    The main thread reads `job` and `exit`, and runs plain handlers. Another thread reads the control socket.
    """

    def __init__(self, worker: Worker, plan: ProcessPlan, channel: socket.socket, crash_file: int) -> None:
        self._worker = worker
        self._plan = plan
        self._channel = channel
        self._crash_file = crash_file
        self._sending = threading.Lock()
        self._ends: SimpleQueue[Callable[[], None]] = SimpleQueue()
        loop = LoopThread("querator-async-handlers").loop
        self._runner = ThreadRunner(worker._handlers, CallingThread(), loop, self._ends.put)
        self._run: Run | None = None
        self._cancel: tuple[CancelReason, str | None] | None = None
        """A cancel can overtake its job. It is never reset, because a cancelled job is a child's last."""
        self._calls: dict[int, Future[Any]] = {}
        self._call_ids = itertools.count()
        self._progress_timer: threading.Timer | None = None

    def run(self, control: socket.socket) -> None:
        threading.Thread(target=self._read, args=(control,), name="querator-control", daemon=True).start()
        self._send("ready")
        self._read(self._channel)

    def on_job(self, number: int, queue: str, partition: int, fields: Json, data: str) -> None:
        os.pwrite(self._crash_file, JOB_NUMBER.pack(number), 0)
        item = read_item(queue, partition, fields)
        item.data = binascii.a2b_base64(data)
        item._attempt.send = partial(self._call, number, "step")
        item.parts._fetch = partial(self._call, number, "parts")
        item._on_progress = partial(self._send_progress, number, item, "")
        self._run = Run(item, fields, partial(self._finish, number))
        if self._cancel:
            self.on_cancel(*self._cancel)
        self._runner.start(self._run)
        self._ends.get()()

    def on_cancel(self, reason: CancelReason, message: str | None) -> None:
        self._cancel = reason, message
        if run := self._run:
            run.item.cancel_message = message
            self._runner.cancel(run, reason)

    def on_answer(self, call_id: int, answer: object, error: Json | None) -> None:
        if error:
            self._calls.pop(call_id).set_exception(read_error(error))
        else:
            self._calls.pop(call_id).set_result(answer)

    def on_exit(self) -> None:
        """Exits normally, so that `atexit` functions can flush traces and error reports."""
        # After a failure, the watchdog lets the resource tracker clean up.
        sys.exit(1 if self._cancel else 0)

    def _read(self, source: socket.socket) -> None:
        source.setblocking(True)
        with open(source.fileno(), "rb", closefd=False) as lines, suppress(ConnectionError):
            while self._dispatch(lines.readline()):
                pass
        while os.getppid() == os.getsid(0):  # The watchdog leads the session, and cleans up more thoroughly.
            time.sleep(0.01)
        os.killpg(0, signal.SIGKILL)  # The watchdog was killed together with the worker.

    def _dispatch(self, line: bytes) -> bool:
        if not line.endswith(b"\n"):
            return False
        name, *arguments = json.loads(line.decode())
        getattr(self, f"on_{name}")(*arguments)
        return True

    def _send(self, *message: object) -> None:
        line = encode(*message)
        with self._sending:
            self._channel.sendall(line)

    def _call(self, number: int, *request: object) -> Future[Any]:
        answer: Future[Any] = Future()
        answer.set_running_or_notify_cancel()
        self._calls[call_id := next(self._call_ids)] = answer
        self._send("call", number, call_id, *request)
        return answer

    def _send_progress(self, number: int, item: Item[Any], sent: str) -> None:
        """Sends new progress, and then pauses, so that a handler can report it in a tight loop."""
        if not (run := self._run) or run.item is not item:
            return
        item._on_progress = partial(self._send_progress, number, item, sent)
        if (text := item._progress) != sent:
            item._on_progress = None
            self._send("progress", number, text)
            timer = threading.Timer(_PROGRESS_SECONDS, self._send_progress, (number, item, text))
            timer.daemon, self._progress_timer = True, timer
            timer.start()

    def _finish(self, number: int, run: Run) -> None:
        assert run.result
        self._run = run.item._on_progress = None
        if self._progress_timer:
            self._progress_timer.cancel()
            self._progress_timer = None
        item, verdict = run.item, run.result.verdict
        if not item.cancelled:
            verdict = judge(item, verdict, self._worker._handlers, self._worker._plan.stack_traces)
            if verdict.action in ("retry", "reject"):
                limits = self._call(number, "limit", verdict.action == "reject").result()
                log_if_last(item, run.result, *limits)
        written = write_result(verdict, run.result)
        free_variables(run.result)
        self._send("result", written, _resident_bytes() if self._plan.memory_bytes_max else 0)


def _resident_bytes() -> int:
    """The resident memory. Without Linux's `/proc`, it is the peak so far."""
    with suppress(FileNotFoundError), open("/proc/self/statm", "rb") as statm:
        return int(statm.read().split()[1]) * resource.getpagesize()
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * (1 if sys.platform == "darwin" else 1024)
