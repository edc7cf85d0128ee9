"""The program that the scenarios in tests/sdk control. It uses the public API only.

driver.py work URLS QUEUE CONCURRENCY GRACE_MS
driver.py batches URLS QUEUE CONCURRENCY GRACE_MS BATCH_SIZE BATCH_WAIT_MS
driver.py produce URLS QUEUE CONCURRENCY
driver.py tasks URLS QUEUE CONCURRENCY GRACE_MS
driver.py enqueue URLS QUEUE CONCURRENCY
"""

import asyncio
import json
import os
import runpy
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

from querator import (
    Again,
    AsyncClient,
    Cancelled,
    Client,
    Done,
    GiveBack,
    Item,
    JobCancelled,
    NewItem,
    Reject,
    RetryLater,
    Tasks,
    Worker,
)


@dataclass
class Job:
    name: str
    do: str
    ms: int
    times: int
    script: list[str] = field(default_factory=list)


@dataclass
class Sum:
    sum: int


class Declined(Exception):
    def __init__(self, step, code):
        super().__init__(f"declined {step}")
        self.code = code


FOR_EVER = 86400
IS_ASYNC = os.environ.get("DRIVER_ASYNC") == "1"


class SharedCounter:
    """Counts across the child processes of a worker. A count is the size of a file."""

    def __init__(self, folder):
        self.folder = Path(folder)

    def __getitem__(self, name):
        return (self.folder / name).stat().st_size if (self.folder / name).exists() else 0

    def __setitem__(self, name, count):
        (self.folder / name).write_bytes(bytes(count))


seen = SharedCounter(os.environ["DRIVER_COUNTS"]) if "DRIVER_COUNTS" in os.environ else Counter()
add_tasks = {}


def say(line):
    os.write(1, f"{line}\n".encode())


@contextmanager
def working(item):
    """Does what the job says, except for sleeping: it yields the seconds for that."""
    job, seconds = item.payload, item.payload.ms / 1000
    say(f"start {job.name} {item.attempts}")
    seen[job.name] += 1
    action = job.do if seen[job.name] <= job.times else "return"
    match action:
        case "block":
            time.sleep(seconds)
        case "fail":
            raise RuntimeError(f"failed {job.name}")
        case "later":
            raise RetryLater(seconds)
        case "giveback":
            raise GiveBack(seconds)
        case "reject":
            raise Reject(f"rejected {job.name}")
    try:
        yield {"sleep": seconds, "linger": FOR_EVER}.get(action, 0)
    except Cancelled, asyncio.CancelledError:
        say(f"cancelled {job.name}")
        if item.cancel_message:
            say(f"message {job.name} {item.cancel_message}")
        raise
    say(f"done {job.name}")


def handle(item: Item[Job]):
    job = item.payload
    try:
        with working(item) as seconds:
            if seconds:
                item.sleep(seconds)
            for operation in job.script:
                run_script(item, operation)
    except Cancelled:
        if job.do == "linger":
            time.sleep(job.ms / 1000)
            say(f"lingered {job.name}")
        raise
    return output_of(job)


async def handle_async(item: Item[Job]):
    job = item.payload
    try:
        with working(item) as seconds:
            if seconds:
                await asyncio.sleep(seconds)
            for operation in job.script:
                await run_script_async(item, operation)
    except asyncio.CancelledError:
        if job.do == "linger":
            await asyncio.sleep(job.ms / 1000)
            say(f"lingered {job.name}")
        raise
    return output_of(job)


def batch_actions(items):
    """Does what the jobs say, except for sleeping: it yields each item that sleeps."""
    say("batch " + " ".join(f"{item.payload.name}:{item.attempts}" for item in items))
    done, blocked = [], set()
    for item in items:
        if item.group and (item.tenant, item.group) in blocked:
            continue
        job, seconds = item.payload, item.payload.ms / 1000
        seen[job.name] += 1
        times = seen[job.name] if job.do in ("giveback", "hold") else item.attempts
        action = job.do if times <= job.times else "return"
        error = {
            "fail": RuntimeError(f"failed {job.name}"),
            "reject": Reject(f"rejected {job.name}"),
            "later": RetryLater(seconds),
            "giveback": GiveBack(seconds),
            "hold": GiveBack(seconds, hold=True),
        }.get(action.removeprefix("mark-"))
        if action.startswith("mark-"):
            item.fail(error)
            blocked.add((item.tenant, item.group))
            continue
        if error:
            raise error
        if action == "sleep":
            yield item
        elif action == "step":
            item.once("step", lambda: None)
        elif action == "crash":
            os._exit(9)
        done.append(job.name)
    for name in done:
        say(f"done {name}")


@contextmanager
def saying_if_cancelled(item):
    try:
        yield
    except Cancelled, asyncio.CancelledError:
        say(f"cancelled {item.payload.name}")
        raise


def handle_batch(items: list[Item[Job]]):
    for item in batch_actions(items):
        with saying_if_cancelled(item):
            item.sleep(item.payload.ms / 1000)


async def handle_batch_async(items: list[Item[Job]]):
    for item in batch_actions(items):
        with saying_if_cancelled(item):
            deadline = time.monotonic() + item.payload.ms / 1000
            while (left := deadline - time.monotonic()) > 0:
                await asyncio.sleep(min(left, 0.02))
                item.raise_if_cancelled()  # The task is cancelled only when all its items are.


def output_of(job):
    if job.do == "oversized":
        return Done("x" * 70_000)
    return Done(job.ms) if job.do == "result" else None


def got(item, step, value):
    say(f"got {item.payload.name} {step} {json.dumps(value, separators=(',', ':'), ensure_ascii=False)}")


def step_body(item, verb, step):
    say(f"ran {item.payload.name} {step}")
    if verb == "reject":
        raise Reject(f"rejected {step}")
    if verb == "fallback":
        raise Declined(step, 402)
    if verb == "attempts" or (verb == "flaky" and item.attempts == 1):
        raise RuntimeError(f"failed {step}")
    return {"step": step}


def delayed_task(item, step):
    step_body(item, "child", step)
    return add_tasks[item.queue].using(delay=3600)


def begin_round(item, number, operations):
    say(f"round {item.payload.name} {number} {item.step_key('x')}")
    return operations.replace("#", str(number)).split(",")


def parts_of(item, count):
    return (NewItem(Job(f"{item.payload.name}.{n}", "result", n, 1000)) for n in range(1, int(count) + 1))


def run_script(item, operation):
    verb, _, rest = operation.partition(":")
    match verb:
        case "try":
            with suppress(Exception):
                run_script(item, rest)
        case "first":
            if seen[item.payload.name] == 1:
                run_script(item, rest)
        case "all":
            with ThreadPoolExecutor() as pool:
                list(pool.map(lambda each: run_script(item, each), rest.split(",")))
        case "loop":
            name, rounds, operations = rest.split(":", 2)

            def run_round(number):
                for each in begin_round(item, number, operations):
                    run_script(item, each)
                return Again(number + 1) if number + 1 < int(rounds) else number + 1

            got(item, name, item.loop(name, run_round, 0))
        case _:
            run_operation(item, *operation.split(":"))


def run_operation(item, verb, step="", argument="", signal=""):
    name = item.payload.name
    match verb:
        case "once" | "flaky" | "reject":
            try:
                got(item, step, item.once(step, lambda: step_body(item, verb, step)))
            except Reject as rejection:
                say(f"caught {name} {step} {rejection}")
        case "both":
            with ThreadPoolExecutor() as pool:
                list(pool.map(lambda each: run_operation(item, "once", each), (step, argument)))
        case "count":
            item.save(step, item.saved(step, 0) + 1)
            got(item, step, item.saved(step))
        case "wait":
            got(item, step, item.wait_for(step, int(argument) / 1000 if argument else None, "timeout"))
        case "any":
            got(item, *item.wait_for_any([step, argument]))
        case "swallow":
            with suppress(BaseException):
                item.wait_for(step)
        case "pause":
            item.pause(step, int(argument) / 1000)
        case "gather":
            got(item, step, item.gather(step, parts_of(item, argument), combine=sum))
        case "fallback":
            try:
                item.once(step, lambda: step_body(item, verb, step))
            except Declined as error:
                say(f"caught {name} {step} {error} {error.code}")
                run_operation(item, "once", argument)
        case "alert":
            try:
                run_operation(item, "flaky", step)
            except RuntimeError:
                run_operation(item, "once", argument)
                raise
        case "attempts":
            try:
                item.once(step, lambda: step_body(item, verb, step), attempts=int(argument))
            except Reject as rejection:
                say(f"caught {name} {step} {rejection}")
        case "nap":
            got(item, step, item.pause(step, int(argument) / 1000, signal=signal))
        case "flag":
            got(item, step, item.wait_for(step, returns=bool))
        case "misfit":
            got(item, step, item.once(step, lambda: step_body(item, verb, step), returns=int))
        case "large":
            text = item.once(step, lambda: step_body(item, verb, step) and "x" * int(argument))
            got(item, step, len(text))
        case "slow":
            item.once(step, lambda: item.sleep(FOR_EVER))
        case "save":
            item.save(step, "x" * int(argument))
        case "child" | "result":
            child = item.once(step, lambda: delayed_task(item, step).enqueue(1, 2))
            got(item, step, child.id)
            if verb == "result":
                child.result(3600)
        case "cleanup":
            try:
                run_operation(item, "hang")
            except Cancelled:
                run_operation(item, "once", step)
                raise
        case "hang" if item.attempts == 1:
            say(f"hanging {name}")
            item.sleep(FOR_EVER)
        case "fail" if item.attempts == 1:
            raise RuntimeError(f"failed {name}")
        case "die" if seen[name] == 1:
            raise Reject(f"rejected {name}")


async def run_script_async(item, operation):
    verb, _, rest = operation.partition(":")
    match verb:
        case "try":
            with suppress(Exception):
                await run_script_async(item, rest)
        case "first":
            if seen[item.payload.name] == 1:
                await run_script_async(item, rest)
        case "all":
            await asyncio.gather(*(run_script_async(item, each) for each in rest.split(",")))
        case "loop":
            name, rounds, operations = rest.split(":", 2)

            async def run_round(number):
                for each in begin_round(item, number, operations):
                    await run_script_async(item, each)
                return Again(number + 1) if number + 1 < int(rounds) else number + 1

            got(item, name, await item.loop_async(name, run_round, 0))
        case _:
            await run_operation_async(item, *operation.split(":"))


async def run_operation_async(item, verb, step="", argument="", signal=""):
    name = item.payload.name
    match verb:
        case "once" | "flaky" | "reject":
            try:
                got(item, step, await item.once_async(step, lambda: step_body(item, verb, step)))
            except Reject as rejection:
                say(f"caught {name} {step} {rejection}")
        case "both":
            await asyncio.gather(*(run_operation_async(item, "once", each) for each in (step, argument)))
        case "count":
            await item.save_async(step, await item.saved_async(step, 0) + 1)
            got(item, step, await item.saved_async(step))
        case "wait":
            timeout = int(argument) / 1000 if argument else None
            got(item, step, await item.wait_for_async(step, timeout, "timeout"))
        case "any":
            got(item, *await item.wait_for_any_async([step, argument]))
        case "swallow":
            with suppress(BaseException):
                await item.wait_for_async(step)
        case "pause":
            await item.pause_async(step, int(argument) / 1000)
        case "gather":
            got(item, step, await item.gather_async(step, parts_of(item, argument), combine=sum))
        case "fallback":
            try:
                await item.once_async(step, lambda: step_body(item, verb, step))
            except Declined as error:
                say(f"caught {name} {step} {error} {error.code}")
                await run_operation_async(item, "once", argument)
        case "alert":
            try:
                await run_operation_async(item, "flaky", step)
            except RuntimeError:
                await run_operation_async(item, "once", argument)
                raise
        case "attempts":
            try:
                await item.once_async(step, lambda: step_body(item, verb, step), attempts=int(argument))
            except Reject as rejection:
                say(f"caught {name} {step} {rejection}")
        case "nap":
            got(item, step, await item.pause_async(step, int(argument) / 1000, signal=signal))
        case "flag":
            got(item, step, await item.wait_for_async(step, returns=bool))
        case "misfit":
            got(item, step, await item.once_async(step, lambda: step_body(item, verb, step), returns=int))
        case "large":
            text = await item.once_async(step, lambda: step_body(item, verb, step) and "x" * int(argument))
            got(item, step, len(text))
        case "slow":
            await item.once_async(step, lambda: asyncio.sleep(FOR_EVER))
        case "save":
            await item.save_async(step, "x" * int(argument))
        case "child" | "result":
            child = await item.once_async(step, lambda: delayed_task(item, step).enqueue_async(1, 2))
            got(item, step, child.id)
            if verb == "result":
                await child.result_async(3600)
        case "cleanup":
            try:
                await run_operation_async(item, "hang")
            except asyncio.CancelledError:
                await run_operation_async(item, "once", step)
                raise
        case "hang" if item.attempts == 1:
            say(f"hanging {name}")
            await asyncio.sleep(FOR_EVER)
        case _:
            run_operation(item, verb)


def add(a: int, b: int) -> Sum:
    say(f"added {a} {b}")
    return Sum(a + b)


async def add_async(a: int, b: int) -> Sum:
    return add(a, b)


def enqueue(task):
    for verb, a, b in map(str.split, sys.stdin):
        job = task.using(delay=3600 if verb == "cancel" else None).enqueue(int(a), int(b))
        if verb == "cancel":
            job.cancel("not needed")
        try:
            say(f"sum {a} {b} {job.result(60).sum}")
        except JobCancelled as cancelled:
            say(f"revoked {a} {b} {cancelled.error}")


async def enqueue_async(task):
    for verb, a, b in map(str.split, sys.stdin):
        job = await task.using(delay=3600 if verb == "cancel" else None).enqueue_async(int(a), int(b))
        if verb == "cancel":
            await job.cancel_async("not needed")
        try:
            say(f"sum {a} {b} {(await job.result_async(60)).sum}")
        except JobCancelled as cancelled:
            say(f"revoked {a} {b} {cancelled.error}")


@contextmanager
def producing(line):
    job = Job(**json.loads(line))
    try:
        yield job
        say(f"produced {job.name}")
    except Exception as error:
        say(f"refused {job.name} {error}")


def produce(urls, queue, concurrency):
    def send(line):
        with producing(line) as job:
            client.produce(queue, job)

    with Client(urls) as client, ThreadPoolExecutor(concurrency) as pool:
        list(pool.map(send, sys.stdin))


async def produce_async(urls, queue, concurrency):
    async def send(line):
        async with slots:
            with producing(line) as job:
                await client.produce(queue, job)

    slots, tasks = asyncio.Semaphore(concurrency), []
    async with AsyncClient(urls) as client:
        while line := await asyncio.to_thread(sys.stdin.readline):
            tasks.append(asyncio.create_task(send(line)))
        await asyncio.gather(*tasks)


def export_spans():
    from opentelemetry import trace
    from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
    from opentelemetry.sdk.resources import Resource
    from opentelemetry.sdk.trace import TracerProvider
    from opentelemetry.sdk.trace.export import BatchSpanProcessor

    provider = TracerProvider(resource=Resource({"service.name": "python"}))  # Flushes at exit.
    provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter()))
    trace.set_tracer_provider(provider)


def set_up(urls, queue):
    if os.environ.get("OTEL_EXPORTER_OTLP_ENDPOINT"):
        export_spans()
    tasks = Tasks(queue, client=Client(urls))
    add_tasks[queue] = tasks.task(name="add")(add_async if IS_ASYNC else add)
    return tasks


def make_worker(mode, urls, queue, concurrency, grace_ms, batch_size=None, batch_wait_ms=0):
    queues = queue.split(",")
    tasks = set_up(urls, queues[0])
    options = {"concurrency": int(concurrency), "grace": int(grace_ms) / 1000}
    if port := os.environ.get("DRIVER_HEALTH_PORT"):
        cancel_grace = int(os.environ["DRIVER_CANCEL_GRACE_MS"]) / 1000
        options |= {"health": f"127.0.0.1:{port}", "max_runtime": 2, "cancel_grace": cancel_grace}
    if mode == "tasks":
        return tasks.worker(**options)
    handler, client = (handle_async, AsyncClient(urls)) if IS_ASYNC else (handle, Client(urls))
    if mode == "batches":
        handler = handle_batch_async if IS_ASYNC else handle_batch
        options |= {"batch_size": int(batch_size), "batch_wait": int(batch_wait_ms) / 1000}
    return Worker(queues, handler, client=client, **options)


def worker_for_processes():
    return make_worker(*json.loads(os.environ["DRIVER_ARGUMENTS"]))


def work_in_processes(concurrency):
    """Continues as `python -m querator`."""
    with tempfile.TemporaryDirectory() as counts:
        os.environ.update(DRIVER_COUNTS=counts, DRIVER_ARGUMENTS=json.dumps(sys.argv[1:]))
        sys.argv[1:] = ["driver:worker_for_processes", "--processes", concurrency]
        say("ready")
        runpy.run_module("querator", run_name="__main__")


def main(mode, urls, queue, concurrency, grace_ms=0, *batch_options):
    if mode in ("enqueue", "produce"):
        set_up(urls, queue)
        task = add_tasks[queue]
        if mode == "enqueue" and IS_ASYNC:
            asyncio.run(enqueue_async(task))
        elif mode == "enqueue":
            enqueue(task)
        elif IS_ASYNC:
            asyncio.run(produce_async(urls, queue, int(concurrency)))
        else:
            produce(urls, queue, int(concurrency))
    elif os.environ.get("DRIVER_PROCESSES") == "1":
        work_in_processes(concurrency)
    else:
        worker = make_worker(mode, urls, queue, concurrency, grace_ms, *batch_options)
        say("ready")
        worker.run()


if __name__ == "__main__":
    main(*sys.argv[1:])
