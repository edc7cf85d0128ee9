"""Push delivery, judged by the libraries of Standard Webhooks and CloudEvents."""

import asyncio
import base64
import os
import runpy
import shlex
import shutil
import sys
import threading
import uuid
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from queue import SimpleQueue

import httpx
import pytest
from cloudevents.core.bindings.http import (
    HTTPMessage,
    from_http_event,
    to_binary_event,
    to_structured_event,
)
from cloudevents.core.v1.event import CloudEvent
from standardwebhooks import Webhook, WebhookVerificationError
from support import output_of, running, until

from querator import AsyncClient, Client, Push, tenant_secret
from querator.testing import local_node

EXAMPLES = Path(__file__).parents[4] / "examples/push"
SECRET = "whsec_" + base64.b64encode(bytes(range(32))).decode()
OTHER_SECRET = "whsec_" + base64.b64encode(bytes(range(64))).decode()
FORMATS = ["cloudevents", "cloudevents-json"]


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    """The URL of a node that may call this machine, and no other."""
    if not (command := os.environ.get("QUERATOR_COMMAND")):
        pytest.skip("set QUERATOR_COMMAND")
    program = shlex.quote(os.path.abspath(shutil.which(command)))
    script = tmp_path_factory.mktemp("node") / "querator"
    script.write_text(f'#!/bin/sh\nexec {program} "$@" --push-allow 127.0.0.1\n')
    script.chmod(0o700)
    with local_node(str(script)) as url:
        yield url


@pytest.fixture(scope="module")
def client(node):
    with Client(node) as client:
        yield client


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(204)
        self.end_headers()
        self.server.requests.put(HTTPMessage(dict(self.headers), body))

    def log_message(self, *arguments):
        pass


@pytest.fixture
def receiver(client, queue):
    with ThreadingHTTPServer(("127.0.0.1", 0), Receiver) as server:
        server.url = f"http://127.0.0.1:{server.server_port}/hook"
        server.requests = SimpleQueue()
        server.next = lambda: server.requests.get(timeout=60)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        client.delete_push(queue)
        server.shutdown()


def verifies(secret, request):
    try:
        Webhook(secret).verify(request.body, request.headers, json_parse=False)
    except WebhookVerificationError:
        return False
    return True


def test_derives_the_same_tenant_secret_as_the_node_and_the_other_sdks():
    assert tenant_secret(SECRET, "acme") == "whsec_9Rxphp1idudTCAhsw1fba4ANjcl6gdj03VOymEmD8HU="


@pytest.mark.parametrize("secret", ["", "whsec_", "whsec_c2hvcnQ=", "whsec_é", SECRET.removeprefix("whsec_")])
def test_refuses_an_invalid_secret(secret):
    with pytest.raises(ValueError, match="secret must be"):
        tenant_secret(secret, "acme")


def test_does_not_print_secrets():
    assert "whsec" not in repr(Push(url="u", secrets=[SECRET], headers={"Authorization": SECRET}))


@pytest.mark.parametrize("payload", [{"name": "Zoë"}, "plain text", ""])
def test_signs_with_the_generated_secret(client, queue, receiver, payload):
    secret = client.put_push(queue, Push(url=receiver.url, timeout=60, in_flight=2))
    client.produce(queue, payload)

    request = receiver.next()
    assert verifies(secret, request)
    assert not verifies(OTHER_SECRET, request)
    assert not verifies(secret, HTTPMessage(request.headers, request.body + b" "))


def test_signs_with_both_secrets_during_a_rotation(node, client, queue, receiver):
    async def put(*secrets):
        async with AsyncClient(node) as other:
            return await other.put_push(queue, Push(url=receiver.url, secrets=secrets))

    def accepted_after(*secrets):
        assert asyncio.run(put(*secrets)) is None
        client.produce(queue, 1)
        request = receiver.next()
        return {secret for secret in (SECRET, OTHER_SECRET) if verifies(secret, request)}

    assert accepted_after(SECRET) == {SECRET}
    assert accepted_after(OTHER_SECRET, SECRET) == {SECRET, OTHER_SECRET}
    assert accepted_after(OTHER_SECRET) == {OTHER_SECRET}
    assert accepted_after() == {OTHER_SECRET}


@pytest.mark.parametrize(
    ("keys", "labels"), [({}, "1"), ({"push-keys": "2 1"}, "12"), ({"push-keys": "2"}, "2")]
)
def test_signs_with_the_secrets_of_the_tenant(client, queue, receiver, keys, labels):
    client.put_push(queue, Push(prefixes=[receiver.url], secrets=[SECRET]))
    client.produce(queue, 1, tenant="zoë", headers={"push-url": f"{receiver.url}/1", **keys})

    request = receiver.next()
    assert (
        "".join(label for label in "123" if verifies(tenant_secret(SECRET, "zoë", label), request)) == labels
    )
    assert not verifies(SECRET, request)
    assert not verifies(tenant_secret(SECRET, "acme"), request)


@pytest.mark.parametrize("format", FORMATS)
@pytest.mark.parametrize("payload", [{"name": "Zoë"}, b"\xff\x00"])
def test_sends_cloudevents(client, queue, receiver, format, payload):
    client.put_push(queue, Push(url=receiver.url, secrets=[SECRET], format=format))
    item = client.produce(
        queue, payload, kind="user.created", reference='é 100% "a"', headers={"ce-shard": "7"}
    )

    request = receiver.next()
    event = from_http_event(request)
    assert (event.get_id(), event.get_source()) == (item.id, f"/queues/{queue}")
    assert (event.get_type(), event.get_subject()) == ("user.created", 'é 100% "a"')
    assert (event.get_extension("shard"), event.get_data()) == ("7", payload)
    assert event.get_time().tzinfo
    if isinstance(payload, dict) or format == "cloudevents-json":  # The library verifies only text.
        assert verifies(SECRET, request)


@pytest.mark.parametrize("format", FORMATS)
@pytest.mark.parametrize("write", [to_binary_event, to_structured_event])
@pytest.mark.parametrize(
    ("media_type", "data"), [("application/json", {"name": "Zoë"}), ("application/octet-stream", b"\xff\x00")]
)
def test_passes_a_cloudevent_through_once(node, client, queue, receiver, format, write, media_type, data):
    attributes = {
        "specversion": "1.0",
        "id": str(uuid.uuid4()),
        "source": "/shop",
        "type": "order.paid",
        "subject": "é 100%",
        "time": datetime(2030, 1, 2, 3, 4, 5, tzinfo=UTC),
        "datacontenttype": media_type,
        "shard": "7",
    }
    message = write(CloudEvent(dict(attributes), data))
    for _ in range(2):
        response = httpx.post(
            f"{node}/v1/events/{queue}", headers=message.headers, content=message.body, trust_env=False
        )
        assert response.status_code == 202, response.text
    assert client.queue_stats(queue).waiting == 1

    client.put_push(queue, Push(url=receiver.url, format=format))

    event = from_http_event(receiver.next())
    assert (event.get_attributes(), event.get_data()) == (attributes, data)


def serve(module, **environment):
    return running(sys.executable, EXAMPLES / "serve.py", module, "0", **environment)


def url_of(server):
    return f"http://127.0.0.1:{server.stdout.readline().split()[-1]}"


def test_the_function_of_the_guide(client):
    with serve("function", WEBHOOK_SECRET=SECRET) as server:
        client.put_queue("thumbnails")
        client.put_push("thumbnails", Push(url=url_of(server), secrets=[SECRET]))
        client.produce("thumbnails", {"image": "cat.jpg"})
        client.produce("thumbnails", {"video": "cat.mp4"})

        assert any("resizing cat.jpg" in line for line in server.stdout)
        until(lambda: client.queue_stats("thumbnails-dead").waiting == 1)
        client.delete_push("thumbnails")


def test_the_shop_of_the_guide(node, client, tmp_path):
    (tmp_path / "webhooks.secret").write_text(SECRET)
    with serve("customers", ACME_SECRET=tenant_secret(SECRET, "acme")) as server:
        command = (sys.executable, EXAMPLES / "shop.py", url_of(server))
        with running(*command, cwd=tmp_path, QUERATOR_URL=node) as shop:
            output_of(shop)

        assert any("acme received order.shipped 10" in line for line in server.stdout)
        until(lambda: "endpoint_resting" in str(client.call("queue.explain", {"queue_name": "webhooks"})))
        client.delete_push("webhooks")


def test_the_fan_out_of_the_guide(client, receiver):
    dispatcher = runpy.run_path(str(EXAMPLES / "fan_out.py"))["dispatcher"]
    endpoints = {"initech": [f"{receiver.url}/crm", f"{receiver.url}/erp"], "hooli": []}
    client.put_queue("events", topic=True)
    client.put_queue("webhooks")
    client.put_push("webhooks", Push(prefixes=[receiver.url], secrets=[SECRET]))

    with dispatcher(client, endpoints.get):
        client.produce("events", 1, kind="order.placed", tenant="hooli")
        client.produce("events", 2, kind="order.paid", tenant="initech")
        requests = [receiver.next(), receiver.next()]
    client.delete_push("webhooks")

    assert [request.headers["event-type"] for request in requests] == ["order.paid", "order.paid"]
    assert all(verifies(tenant_secret(SECRET, "initech"), request) for request in requests)
    assert client.queue_stats("dispatch-dead").waiting == 0
