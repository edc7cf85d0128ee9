"""The application of `test_child_processes.py`. Its jobs record what they do in the current directory."""

import asyncio
import atexit
import ctypes
import json
import logging
import multiprocessing
import os
import resource
import signal
import subprocess
import time
from contextlib import contextmanager
from multiprocessing.shared_memory import SharedMemory
from pathlib import Path

from querator import Done, NewItem, Tasks, current_item, in_child_process
from querator._worker.handler_run import Run

tasks = Tasks(os.environ["QUEUE"])
leaked = []


def record(name, value):
    with open(name, "a") as file:
        file.write(json.dumps(value) + "\n")


def start_grandchildren():
    """The second one is a daemon: it has left the process group, and its parent has exited."""
    record("grandchildren", subprocess.Popen(["sleep", "600"]).pid)
    subprocess.run("sleep 600 & echo $! >>grandchildren", shell=True, start_new_session=True)


def clock_file(item):
    return Path(f"clock-{item.origin}-{item.attempts}")


def seconds_once_ready(run, seconds=Run.seconds):
    """Suspends `max_runtime` until the job is ready to hang, which can take long on a busy machine."""
    is_preparing = run.item.kind in ("hang", "survivors") and not clock_file(run.item).exists()
    return 0 if is_preparing else seconds(run)


def hold_the_gil():
    while True:
        ctypes.PyDLL(None).sleep(600)


@tasks.task
def healthy(number: int = 0, padding: str = "") -> int:
    record("ran", number + len(padding))
    return os.getpid()


@tasks.task(max_runtime=1)
def hang() -> None:
    start_grandchildren()
    clock_file(current_item()).touch()
    hold_the_gil()


@tasks.task
def hang_without_limit() -> None:
    signal.signal(signal.SIGUSR2, signal.SIG_IGN)
    start_grandchildren()
    hold_the_gil()


@tasks.task
def use_fork_server() -> int:
    """Leaving the block ends the pool's process with SIGTERM."""
    with multiprocessing.get_context("forkserver").Pool(1) as pool:
        square = pool.apply(pow, (7, 2))
        pool.apply_async(time.sleep, (600,))
        return square


@tasks.task
def share_memory() -> None:
    """The pool's process keeps the resource tracker's pipe open."""
    memory, context = SharedMemory(create=True, size=1000), multiprocessing.get_context("spawn")
    lock = context.Lock()
    with context.Pool(1) as pool:
        pool.apply(os.getpid)
        record("shared", [memory.name, f"sem.{lock._semlock.name[1:]}"])
        pool.apply(time.sleep, [600])


@tasks.task
def attach_memory(kept: str, removed: str, crashes: bool) -> None:
    SharedMemory(kept).close()
    SharedMemory(removed).unlink()
    if crashes:
        os.kill(os.getpid(), signal.SIGKILL)


@tasks.task
def flush_slowly() -> None:
    atexit.register(hold_the_gil)


@tasks.task
def run_program() -> None:
    subprocess.run(
        "echo $$ >>grandchildren; until [ -e proceed ]; do sleep 0.1; done", shell=True, check=True
    )


@tasks.task
def segfault() -> None:
    start_grandchildren()
    ctypes.string_at(0)


@tasks.task
def exits() -> None:
    os._exit(3)


@tasks.task
def killed() -> None:
    """The kernel's OOM killer sends this signal."""
    os.kill(os.getpid(), signal.SIGKILL)


@tasks.task
def leak() -> int:
    leaked.append(b"x" * 150_000_000)
    return os.getpid()


@tasks.task(max_runtime=2)
async def survivors(cooperates: bool) -> list[str]:
    """Overruns in its first attempt, and then returns the processes that are left of that attempt."""
    if current_item().attempts == 1:
        record("grandchildren", os.getpid())
        start_grandchildren()
        clock_file(current_item()).touch()
        await asyncio.sleep(600) if cooperates else hold_the_gil()
    return [pid for pid in Path("grandchildren").read_text().split() if Path("/proc", pid).exists()]


@tasks.task
def wait_for_file() -> None:
    for count in range(1001):
        current_item().progress(f"{count}/1000")
    record("waiting", os.getpid())
    while not Path("proceed").exists():
        time.sleep(0.01)


@tasks.task
def outlive_lease() -> None:
    item = current_item()
    record("ran", item.attempts)
    while not (item.cancelled or Path("proceed").exists()):
        time.sleep(0.01)
    wait_for_file()


@tasks.task
def workflow() -> list[object]:
    item = current_item()
    item.once("log", lambda: logging.getLogger("shop").info("a step has run"))
    return [item.gather("parts", map(healthy.item, range(3)), combine=len), item.wait_for("approval")]


@tasks.task
def fail() -> None:
    raise KeyError("customer")


@tasks.task
def follow_up_nowhere() -> Done:
    return Done(then=[NewItem(0, queue=f"{tasks.queue}-absent")])


def monitored():
    """A worker with a middleware and with Sentry."""
    import sentry_sdk
    from sentry_sdk.integrations.logging import LoggingIntegration

    class Recording(sentry_sdk.Transport):
        def capture_envelope(self, envelope):
            if event := envelope.get_event():
                record("events", event)

    @contextmanager
    def tag(item):
        sentry_sdk.set_tag("task", item.kind)
        yield

    sentry_sdk.init(
        transport=Recording(),
        auto_enabling_integrations=False,
        integrations=[LoggingIntegration(event_level=logging.ERROR)],
    )
    return tasks.worker(middleware=[tag])


Run.seconds = seconds_once_ready
resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
if Path("broken").exists() and Path("imported").exists():
    raise ImportError("the deploy is incomplete")
if Path("hanging").exists() and in_child_process():
    hold_the_gil()
record("imported", os.getpid())
