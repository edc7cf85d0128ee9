"""Compares the names, types and labels of the metrics that a node of each version reports."""

import re
import socket
import time
from pathlib import Path
from zipfile import ZipFile

import httpx

from breaks import is_intended, require_intended
from workspace import CURRENT_JAR, JAVA, WORK, CheckFailed, Release, require_none, run, running_node

WAIT_SECONDS = 60

# A single node never reports these metrics, so their names are looked up in the node's classes.
NEED_SEVERAL_NODES = {"cluster_calls_total", "cluster_failover_seconds", "http_forward_duration"}


def compare(release: Release) -> str:
    run(*JAVA, "-jar", CURRENT_JAR, "certs")
    page = (release.sources / "docs/reference/metrics.md").read_text("utf-8")
    documented = {
        name for cell in re.findall(r"(?m)^\| (`.*?) \|", page) for name in re.findall(r"`(\w+)", cell)
    }
    documented -= NEED_SEVERAL_NODES
    old = _reported(release.jar, documented)
    require_none([f"_use_features does not make the release report {name}" for name in documented - old])
    awaited = {fact for fact in old if not is_intended("metrics", f"no longer reported: {fact}")}
    missing = [f"no longer reported: {fact}" for fact in old - _reported(CURRENT_JAR, awaited)]
    undefined = [f"no longer defined: {name}" for name in NEED_SEVERAL_NODES if not _is_constant(name)]
    require_intended("metrics", missing + undefined)
    return f"{sum(' ' not in fact for fact in old)} metrics with their types and labels"


def _is_constant(text: str) -> bool:
    text = text.removesuffix("_total")  # The library adds this suffix to counters.
    constant = len(text).to_bytes(2) + text.encode()
    with ZipFile(CURRENT_JAR) as jar:
        return any(constant in jar.read(name) for name in jar.namelist() if name.endswith(".class"))


def _reported(jar: Path, awaited: set[str]) -> set[str]:
    """Starts a node, and scrapes it until it has reported the awaited facts or the time is over."""
    with (
        running_node(jar, *_flags()) as url,
        httpx.Client(base_url=url, timeout=WAIT_SECONDS, trust_env=False) as http,
    ):
        _use_features(http)
        deadline = time.monotonic() + WAIT_SECONDS
        while True:
            facts = _facts(http.get("/metrics").raise_for_status().text)
            if facts >= awaited or time.monotonic() > deadline:
                return facts
            time.sleep(0.5)


def _flags() -> list[str]:
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    return [
        "--storage=embedded",
        "--outbox=embedded",
        "--push-allow=127.0.0.1",
        "--name=a",
        f"--cluster-seeds=a=127.0.0.1:{port}",
        "--cluster-secret=the secret of this check",
        "--cluster-lease=10s",
        f"--cluster-tls-certificate={WORK}/certs/node.pem",
        f"--cluster-tls-key={WORK}/certs/node-key.pem",
        f"--cluster-tls-authority={WORK}/certs/authority.pem",
    ]


def _use_features(http: httpx.Client) -> None:
    """Many metrics appear only once their feature has been used. The node pushes to itself."""

    def call(path: str, **fields: object) -> None:
        response = http.post(f"/v1/{path}", json=fields)
        if not response.is_success:
            raise CheckFailed(f"{path} failed: {response.text}")

    call("namespaces.create", name="shop", quota={"queues": 10})
    call("queues.put", queue_name="hooks", namespace="shop")
    call("push.put", queue_name="hooks", url=str(http.base_url.join("/hook")))
    call("queue.produce", queue_name="hooks", request_timeout="1m", items=[{"utf8": "event"}])
    sqs = {"X-Amz-Target": "AmazonSQS.ListQueues", "Content-Type": "application/x-amz-json-1.0"}
    http.post("/", content="{}", headers=sqs).raise_for_status()
    http.post("/v1/queues.list", json={}, headers={"Authorization": "Bearer wrong"})


def _facts(page: str) -> set[str]:
    """Each metric's name, and texts such as `push_in_flight as gauge` and `push_in_flight by queue`."""
    facts = set()
    for name, kind in re.findall(r"(?m)^# TYPE (\S+) (\S+)", page):
        facts |= {name, f"{name} as {kind}"}
    for name, labels in re.findall(r"(?m)^(\w+)\{(.*)\}", page):
        facts |= {f"{name} by {label}" for label in re.findall(r'(\w+)="', labels)}
    # These depend on whether the garbage collector has run.
    return {fact for fact in facts if not fact.startswith("jvm_gc_")}
