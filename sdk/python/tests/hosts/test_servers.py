"""The installed package in real application servers. `./check hosts` runs this outside the checkout."""

import signal
import socket
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import httpx
import pytest
from aiosmtpd.controller import Controller
from support import output_of, program, running, stored, until

import querator

COPY = Path(__file__).parents[2]
GUNICORN = "gunicorn signup.wsgi --bind fd://{fd} --workers 2"
UWSGI = "uwsgi --http-socket fd://{fd} --module signup.wsgi --master --processes 2 --die-on-term --need-app"


@contextmanager
def serving(command, folder, **environment):
    """Yields the server's process and an HTTP client for it."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        name, *arguments = command.format(fd=listener.fileno()).split()
        executable, address = Path(sys.executable).with_name(name), listener.getsockname()
        with (
            running(
                executable, *arguments, cwd=folder, pass_fds=[listener.fileno()], **environment
            ) as server,
            httpx.Client(
                base_url=f"http://127.0.0.1:{address[1]}",
                headers={"connection": "close"},
                timeout=60,
                trust_env=False,
            ) as http,
        ):
            yield server, http


@pytest.fixture
def default_queue(client):
    """The Django example creates this queue when it enqueues its first task."""
    yield "default"
    for name in ("default", "default-dead"):
        client.delete_queue(name, force=True)


def test_the_package_is_an_installed_copy():
    assert Path(querator.__file__).is_relative_to(sys.prefix)


@pytest.mark.parametrize(
    "command",
    [
        GUNICORN,
        f"{GUNICORN} --preload --threads 4",
        f"{GUNICORN} --worker-class gevent",
        f"{GUNICORN} --worker-class gevent --preload --config patch.py",
        f"{UWSGI} --enable-threads",
        f"{UWSGI} --threads 4",
    ],
)
def test_the_django_example(url, client, default_queue, tmp_path, command):
    def sign_up(number):
        return http.post("/members", data={"email": f"m{number}@example.com"}).raise_for_status().json()["id"]

    def is_welcomed(member):
        return http.get(f"/members/{member}").raise_for_status().json()["welcomed"]

    environment = {"QUERATOR_URL": url, "PYTHONPATH": str(COPY / "django-signup")}
    # Django itself needs this if it is loaded before gunicorn's workers patch the standard library.
    (tmp_path / "patch.py").write_text("from gevent import monkey\nmonkey.patch_all()\n")
    python = (sys.executable, "-m")
    migrate = ("django", "migrate", "--run-syncdb", "--settings", "signup.settings")
    work = ("django", "querator_worker", "--settings", "signup.settings")
    with running(*python, *migrate, cwd=tmp_path, **environment) as migration:
        output_of(migration)
    with serving(command, tmp_path, **environment) as (_, http), ThreadPoolExecutor(4) as pool:
        members = list(pool.map(sign_up, range(12)))
        assert len(stored(client, default_queue)) == 12
        assert not any(map(is_welcomed, members))
        with running(*python, *work, cwd=tmp_path, **environment) as worker:
            until(lambda: not stored(client, default_queue))
            worker.terminate()
            assert output_of(worker).count("Subject: Welcome") == 12
        assert all(map(is_welcomed, members))


def test_greenlets_share_calls_and_survive_each_others_timeouts(url, client, queue):
    source = """
        from gevent import monkey
        monkey.patch_all()
        import gevent, httpx

        client = Client()
        hasty = gevent.spawn(client.produce, QUEUE, 0)
        others = [gevent.spawn(client.produce, QUEUE, 1) for _ in range(20)]
        gevent.sleep(0)
        hasty.kill()
        print(len({each.get().id for each in others}), asyncio._get_running_loop())
        Client().produce(QUEUE, 2)
        first = Client(transport=httpx.AsyncHTTPTransport())
        assert first.call("queues.info", {"queue_name": QUEUE})["queue_name"] == QUEUE
        bridged = Client(transport=httpx.AsyncHTTPTransport())
        for use in (Worker(QUEUE, print).run, lambda: bridged.produce(QUEUE, 3)):
            try:
                use()
            except RuntimeError as error:
                print(str(error).partition(",")[0])
    """
    with program(source, url, queue) as process:
        assert output_of(process).splitlines()[-3:] == [
            "20 None",
            "A worker needs native threads",
            "An async transport needs native threads",
        ]
    assert len(stored(client, queue)) in (21, 22)  # The killed greenlet's item may have been stored.


def test_the_fastapi_example(url, client):
    class Mailbox(list):
        async def handle_DATA(self, server, session, envelope):
            self.append(envelope.rcpt_tos)
            return "250 OK"

    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    mailbox = Mailbox()
    smtp = Controller(mailbox, "127.0.0.1", port, server_hostname="localhost", ready_timeout=60)
    smtp.start()
    environment = {"QUERATOR_URL": url, "SMTP_SERVER": f"127.0.0.1:{port}"}
    try:
        with serving("uvicorn --fd {fd} app:app", COPY / "fastapi-mail", **environment) as (server, http):
            http.post("/signup", json={"email": "ada@example.com"}).raise_for_status()
            until(lambda: mailbox == [["ada@example.com"]])
            server.terminate()
            assert "shutdown complete" in output_of(server, -signal.SIGTERM)
    finally:
        smtp.stop()
        for name in ("welcome-mail", "welcome-mail-dead"):
            client.delete_queue(name, force=True)


LIFESPAN_TASK = """
import asyncio, contextlib, os
from fastapi import FastAPI
from querator import Worker

async def handle(item):
    print("began")
    await stopping.wait()

@contextlib.asynccontextmanager
async def lifespan(_):
    task = asyncio.create_task(Worker(os.environ["QUEUE"], handle).run_async())
    yield
    stopping.set()
    await task

stopping, app = asyncio.Event(), FastAPI(lifespan=lifespan)
"""


def test_sigterm_stops_uvicorn_and_a_worker_that_runs_as_its_task(url, client, queue, tmp_path):
    (tmp_path / "app.py").write_text(LIFESPAN_TASK)
    client.produce(queue, 1)
    with serving("uvicorn --fd {fd} app:app", tmp_path, QUERATOR_URL=url, QUEUE=queue) as (server, http):
        assert http.get("/").status_code == 404
        assert "began\n" in server.stdout
        server.terminate()
        assert "shutdown complete" in output_of(server, -signal.SIGTERM)
    assert stored(client, queue) == []
