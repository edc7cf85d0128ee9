import json
import os
import re
import signal
import subprocess
import sys
import textwrap
import time
from contextlib import closing, contextmanager, suppress
from http.client import HTTPConnection
from pathlib import Path

import httpx
import pytest

from querator import Dead, Item, Tasks


def until(condition, seconds=60):
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, "the condition never became true"
        time.sleep(0.01)


def stored(client, queue):
    answer = client.call("storage/items.list", {"queue_name": queue, "limit": 5000})
    return [item["id"] for item in answer.get("items", [])]


def expire_leases(client, queue):
    """Ends the leases of a killed worker. A short lease timeout could end them before the kill."""
    items = client.call("storage/items.list", {"queue_name": queue, "limit": 5000})["items"]
    ids = [item.get("lease_id", item["id"]) for item in items]
    fields = {"queue_name": queue, "ids": ids, "lease_timeout": "1s", "exact": True}
    client.call("queue.extend", fields)


@contextmanager
def running(*command, cwd=None, pass_fds=(), **environment):
    """Yields a process, and kills it and its children afterwards."""
    with subprocess.Popen(
        command,
        cwd=cwd,
        env=os.environ | {"PYTHONUNBUFFERED": "1"} | environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        pass_fds=pass_fds,
        text=True,
        start_new_session=True,
    ) as process:
        try:
            yield process
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def output_of(process, status=0):
    output = process.communicate(timeout=60)[0]
    assert process.returncode == status, output
    return output


def program(source, url, queue):
    """Runs Python source that can use `Client`, `Worker`, `QUEUE` and some standard modules."""
    head = "import asyncio, multiprocessing, os, signal, sys, threading, time\n"
    head += f"from querator import *\nQUEUE = {queue!r}\n"
    # Some programs fork beside threads on purpose, and Python's warning would be mixed into their output.
    quiet = "-Wignore:This process:DeprecationWarning"
    return running(sys.executable, quiet, "-c", head + textwrap.dedent(source), QUERATOR_URL=url)


class Tap(httpx.AsyncHTTPTransport):
    """Notes the calls to a real node, and loses the first answers."""

    def __init__(self, lose=0):
        super().__init__()
        self.calls = []
        self.lose = lose

    async def handle_async_request(self, request):
        self.calls.append(json.loads(request.content))
        response = await super().handle_async_request(request)
        await response.aread()
        return httpx.Response(504, text="<html>") if len(self.calls) <= self.lose else response


class Script(httpx.AsyncBaseTransport):
    """Answers with one (code, details) after the other, and repeats the last."""

    def __init__(self, *answers):
        self.answers = answers
        self.requests = []

    async def handle_async_request(self, request):
        code, details = self.answers[min(len(self.requests), len(self.answers) - 1)]
        self.requests.append(request)
        return httpx.Response(code, json={"code": code, "message": "scripted", "details": details})


def probes(port):
    """The responses of a worker's liveness and readiness probes, such as `200 ok`."""

    def get(path):
        with closing(HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
            connection.request("GET", path)
            response = connection.getresponse()
            return f"{response.status} {response.read().decode().strip()}"

    return get("/health/live"), get("/health/ready")


def typed(wanted, seen):
    """A handler that declares this type of payload, and adds each payload to `seen`."""

    def handle(item: Item[wanted]):
        seen.append(item.payload)

    return handle


def error_of(job):
    with pytest.raises(Dead) as dead:
        job.result(60)
    return dead.value.error


def from_guide(word):
    """Runs the code block of the Python guide that has this word, and returns its variables."""
    guide = (Path(__file__).parents[3] / "docs/guides/python.md").read_text("utf-8")
    [block] = [each for each in re.findall(r"```python\n(.*?)```", guide, re.DOTALL) if word in each]
    exec(block, names := {"Tasks": Tasks})
    return names
