"""Starts a child under its watchdog, carries its messages, and finds out how it ended."""

import asyncio
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
from collections.abc import Callable
from contextlib import ExitStack, suppress
from dataclasses import asdict
from typing import IO, NamedTuple

from ..._base.error_text import SDK_FOLDER
from ..._base.threads import in_thread
from ..options import ProcessPlan
from . import CHILD_VARIABLE, watchdog
from .protocol import JOB_NUMBER, encode

_LAST_MESSAGES_SECONDS = 1
_READ_BYTES = 65_536
_STACK_BYTES_MAX = 100_000
_PROGRAM = (
    "import json, sys; setup = json.loads(sys.argv[1]); sys.path[:] = setup['path']; "
    "from querator._worker.processes.main import main; main(setup)"
)


class Exit(NamedTuple):
    how: str
    """For example `was killed by SIGSEGV`."""
    stack: str
    last_job: int
    """The number of the last job that the child began."""


class Process(asyncio.BufferedProtocol):
    """Owned by the worker's loop."""

    def __init__(self, receive: Callable[..., None]) -> None:
        self._receive = receive
        self._buffer = bytearray(_READ_BYTES)
        self._partial = bytearray()
        self._watchdog: socket.socket | None = None
        self._loop = asyncio.get_running_loop()
        self._disconnected = self._loop.create_future()

    async def run(self, plan: ProcessPlan) -> Exit:
        """Returns when the child and all its descendants have ended."""
        with ExitStack() as stack:
            crash_file = stack.enter_context(_crash_file())
            crash_file.write(JOB_NUMBER.pack(0))
            channel, child_end = map(stack.enter_context, socket.socketpair())
            control, control_end = map(stack.enter_context, socket.socketpair())
            self._watchdog, watchdog_end = map(stack.enter_context, socket.socketpair())
            self._transport, _ = await self._loop.create_unix_connection(lambda: self, sock=channel)
            stack.callback(self._transport.abort)
            self._control, _ = await self._loop.create_unix_connection(asyncio.Protocol, sock=control)
            stack.callback(self._control.abort)
            with child_end, control_end, watchdog_end:
                watchdog_end.setblocking(True)  # The application may have set a default timeout.
                process = _start(
                    plan,
                    watchdog_end.fileno(),
                    [each.fileno() for each in (child_end, control_end, crash_file)],
                )
            code = await self._exit_code(process, self._watchdog)
            await asyncio.wait([self._disconnected], timeout=_LAST_MESSAGES_SECONDS)
            crash_file.seek(0)
            [last_job] = JOB_NUMBER.unpack(crash_file.read(JOB_NUMBER.size))
            return Exit(_describe(code), _stack(crash_file.read(_STACK_BYTES_MAX)), last_job)

    def send(self, *message: object) -> None:
        if not self._transport.is_closing():
            self._transport.write(encode(*message))

    def send_to_job(self, *message: object) -> None:
        """Unlike `send`, it reaches a child whose main thread is busy."""
        if not self._control.is_closing():
            self._control.write(encode(*message))

    def kill(self) -> None:
        if self._watchdog:
            with suppress(OSError):  # The watchdog has already ended.
                self._watchdog.shutdown(socket.SHUT_WR)

    def get_buffer(self, sizehint: int) -> bytearray:
        return self._buffer

    def buffer_updated(self, nbytes: int) -> None:
        data = self._buffer[:nbytes]
        self._partial += data
        if b"\n" in data:
            *lines, self._partial = self._partial.split(b"\n")
            for line in lines:
                self._receive(*json.loads(line.decode()))

    def connection_lost(self, exc: Exception | None) -> None:
        self._disconnected.set_result(None)
        self.kill()

    async def _exit_code(self, process: subprocess.Popen[bytes], link: socket.socket) -> int:
        link.setblocking(False)
        report = b""
        while more := await self._loop.sock_recv(link, 64):
            report += more
        watchdog_code = await in_thread(process.wait)
        match report.split():
            case [_, code]:
                return int(code)
            case [pid]:  # The watchdog itself was killed.
                watchdog.kill(-int(pid))
        return watchdog_code


def _crash_file() -> IO[bytes]:
    """Prefers a file in memory, because a container may have no writable directory."""
    if hasattr(os, "memfd_create"):
        with suppress(OSError):  # A sandbox can forbid this call.
            return open(os.memfd_create("querator-crash"), "r+b", buffering=0)
    with suppress(OSError):  # Some builds of Python, such as conda's, lack `memfd_create`.
        return tempfile.TemporaryFile(buffering=0, dir="/dev/shm")
    return tempfile.TemporaryFile(buffering=0)


def _start(plan: ProcessPlan, link: int, descriptors: list[int]) -> subprocess.Popen[bytes]:
    """Starts a new interpreter instead of forking, so that the child inherits no connections or locks."""
    setup = {
        "plan": asdict(plan),
        "descriptors": descriptors,
        "argv": sys.argv,
        "path": list(map(str, sys.path)),
    }
    # `multiprocessing` passes on flags such as -O and -W with the same function.
    flags = subprocess._args_from_interpreter_flags()  # type: ignore[attr-defined]
    child = [sys.executable, *flags, "-c", _PROGRAM, json.dumps(setup)]
    return subprocess.Popen(
        [sys.executable, "-S", watchdog.__file__, str(link), *child],
        env={CHILD_VARIABLE: "1", **os.environ},
        stdin=subprocess.DEVNULL,
        pass_fds=(link, *descriptors),
        start_new_session=True,
    )


def _describe(code: int) -> str:
    if code >= 0:
        return f"exited with status {code}"
    if code == -signal.SIGKILL:
        return "was killed by SIGKILL, possibly because it ran out of memory"
    names = {each.value: each.name for each in signal.Signals}
    return f"was killed by {names.get(-code, f'signal {-code}')}"


def _stack(dump: bytes) -> str:
    """Leaves the SDK's frames and idle threads out of a dump of `faulthandler`, because errors are cut."""
    hidden = (SDK_FOLDER, '"<string>"', f"{os.sep}threading.py", f"{os.sep}asyncio{os.sep}")
    threads = []
    for thread in reversed(dump.decode(errors="replace").split("\n\n")):
        frames = [line for line in thread.splitlines() if line.startswith("  File ")]
        frames = [line for line in frames if not any(each in line for each in hidden)]
        if not all(f"{os.sep}selectors.py" in line for line in frames):
            threads.append("\n".join(["Stack (most recent call first):", *frames]))
    return "\n".join(threads)
