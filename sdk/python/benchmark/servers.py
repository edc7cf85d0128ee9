"""Starts the servers on free ports, with their data in a temporary folder.

All of them sync to disk.
"""

import os
import shutil
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any
from urllib.parse import quote

import httpx
import psutil

_START_SECONDS = 600  # The first start of Querator builds it.
_STOP_SECONDS = 15
# The program on the PATH switches to the user `rabbitmq`; this one does not.
_RABBITMQ = "/usr/lib/rabbitmq/bin/rabbitmq-server"


@dataclass(frozen=True)
class Server:
    url: str
    pids: tuple[int, ...]


def processor_seconds(*pids: int) -> float:
    """Of these processes and all their descendants."""
    family = {each for pid in pids for each in (psutil.Process(pid), *psutil.Process(pid).children(True))}
    total = 0.0
    for process in family:
        with suppress(psutil.NoSuchProcess):
            total += sum(process.cpu_times()[:4])
    return total


class Servers(ExitStack):
    """Starts each server on first use, and stops all processes on exit."""

    def __init__(self, folder: Path) -> None:
        super().__init__()
        self.folder = folder

    def start(self, name: str, *command: str, env: dict[str, str], **options: Any) -> subprocess.Popen[str]:
        """The process's output goes to the log `name`."""
        log = self.enter_context((self.folder / f"{name}.log").open("a"))
        options = {"stdin": subprocess.DEVNULL, "stdout": log, "cwd": self.folder} | options
        inherited = {key: value for key, value in os.environ.items() if not key.startswith("QUERATOR_")}
        process = subprocess.Popen(
            command, env=inherited | env, stderr=log, text=True, start_new_session=True, **options
        )
        self.callback(stop, process)
        return process

    def fail(self, name: str, problem: str) -> None:
        sys.exit(f"{name} {problem}:\n{(self.folder / f'{name}.log').read_text()[-4000:]}")

    def _await(self, name: str, process: subprocess.Popen[str], is_ready: Callable[[], object]) -> None:
        deadline = time.monotonic() + _START_SECONDS
        while process.poll() is None and time.monotonic() < deadline:
            with suppress(ConnectionError, TimeoutError, httpx.TransportError):  # It does not listen yet.
                if is_ready():
                    return
            time.sleep(0.2)
        self.fail(name, "did not start")

    @cached_property
    def querator(self) -> Server:
        command = os.environ.get("QUERATOR_COMMAND") or str(Path(__file__).parents[3] / "querator")
        address = f"127.0.0.1:{_free_port()}"
        node = self.start(
            "querator", command, "--listen", address, "--data", str(self.folder / "data"), env={}
        )
        self._await(
            "querator", node, lambda: httpx.get(f"http://{address}/health/ready", trust_env=False).is_success
        )
        return Server(f"http://{address}", (node.pid, int(self._postmaster()[0])))

    @cached_property
    def postgres(self) -> Server:
        """The node's embedded PostgreSQL, so that other libraries have the same server and settings."""
        _, postmaster = self.querator.pids
        password = quote((self.folder / "data/postgres/password").read_text().strip(), safe="")
        return Server(
            f"postgresql://querator:{password}@127.0.0.1:{self._postmaster()[3]}/querator", (postmaster,)
        )

    def _postmaster(self) -> list[str]:
        return (self.folder / "data/postgres/cluster/postmaster.pid").read_text().splitlines()

    @cached_property
    def redis(self) -> Server:
        port = _free_port()
        options = ("--bind", "127.0.0.1", "--port", str(port), "--save", "")
        durable = ("--appendonly", "yes", "--appendfsync", "always")
        redis = self.start("redis", _program("redis-server", "redis-server"), *options, *durable, env={})
        self._await("redis", redis, lambda: _listens(port))
        return Server(f"redis://127.0.0.1:{port}", (redis.pid,))

    @cached_property
    def rabbitmq(self) -> Server:
        launcher = _program(_RABBITMQ if os.path.exists(_RABBITMQ) else "rabbitmq-server", "rabbitmq-server")
        port, mapper_port, home = _free_port(), _free_port(), self.folder / "rabbitmq"
        home.mkdir()
        (home / "plugins").write_text("[].\n")
        # The broker would start the port mapper as a daemon, which would outlive the benchmark.
        mapper = self.start(
            "epmd",
            _program("epmd", "rabbitmq-server"),
            "-port",
            str(mapper_port),
            "-address",
            "127.0.0.1",
            env={},
        )
        self._await("epmd", mapper, lambda: _listens(mapper_port))
        environment = {
            "HOME": str(home),
            "ERL_EPMD_PORT": str(mapper_port),
            "RABBITMQ_NODENAME": f"benchmark{port}@localhost",
            "RABBITMQ_NODE_IP_ADDRESS": "127.0.0.1",
            "RABBITMQ_NODE_PORT": str(port),
            "RABBITMQ_DIST_PORT": str(_free_port()),
            "RABBITMQ_MNESIA_BASE": str(home / "mnesia"),
            "RABBITMQ_LOG_BASE": str(home / "log"),
            "RABBITMQ_ENABLED_PLUGINS_FILE": str(home / "plugins"),
            "RABBITMQ_CONF_ENV_FILE": str(home / "none.conf"),
        }
        broker = self.start("rabbitmq", launcher, env=environment)
        self._await("rabbitmq", broker, lambda: _listens(port))
        return Server(f"amqp://guest:guest@127.0.0.1:{port}", (broker.pid,))


def _program(name: str, package: str) -> str:
    return shutil.which(name) or sys.exit(f"{name} is missing; on Debian: apt-get install {package}")


def _free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as free:
        return int(free.getsockname()[1])


def _listens(port: int) -> bool:
    with socket.create_connection(("127.0.0.1", port), 1):
        return True


def stop(process: subprocess.Popen[str]) -> None:
    with suppress(ProcessLookupError, subprocess.TimeoutExpired):
        os.killpg(process.pid, signal.SIGTERM)
        process.wait(_STOP_SECONDS)
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()
