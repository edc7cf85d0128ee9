"""What is stored and logged of the errors of real clients. tests/django_tasks has those of PostgreSQL."""

import functools
import json
import secrets
import socket
import threading
import urllib.request
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import httpx
import pytest
from support import from_guide

from querator import Done, Reject, RetryLater, Worker, current_item
from querator._base.error_text import without_credentials
from querator.testing import Simulation, run_item

# The libraries are imported where they are used, because every process of a parallel run loads this module.
TOKEN = secrets.token_hex()
HEADERS = {"Authorization": f"Bearer {TOKEN}"}
BODY = '{"__type": "CardDeclined", "message": "no funds"}'


class Bank(BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(402)
        self.send_header("Set-Cookie", f"session={TOKEN}")
        self.send_header("Content-Length", str(len(BODY)))
        self.end_headers()
        self.wfile.write(BODY.encode())


@pytest.fixture(scope="module")
def bank():
    with ThreadingHTTPServer(("127.0.0.1", 0), Bank) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def with_requests(url, **options):
    import requests

    with requests.Session() as session:
        session.trust_env = False
        session.post(url, headers=HEADERS, timeout=60, **options).raise_for_status()


def with_httpx(url):
    httpx.post(url, headers=HEADERS, timeout=60, trust_env=False).raise_for_status()


def with_urllib(url):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    opener.open(urllib.request.Request(url, b"", HEADERS), timeout=60)


@functools.cache
def aws_client(url):
    import botocore.config
    import botocore.session

    keys = {"aws_access_key_id": "test", "aws_secret_access_key": TOKEN, "aws_session_token": TOKEN}
    config = botocore.config.Config(proxies={}, defaults_mode="legacy")
    return botocore.session.Session().create_client(
        "sqs", "us-east-1", endpoint_url=url, config=config, **keys
    )


def with_botocore(url):
    aws_client(url).list_queues()


def with_sqlalchemy(_, hide_parameters=True):
    import sqlalchemy

    engine = sqlalchemy.create_engine("sqlite://", hide_parameters=hide_parameters, paramstyle="named")
    with engine.connect() as connection:
        connection.exec_driver_sql("CREATE TABLE keys (token TEXT UNIQUE)")
        connection.execute(sqlalchemy.text("INSERT INTO keys VALUES (:token), (:token)"), {"token": TOKEN})


def run(handler, **options):
    """Returns the job's status, and all that is stored of it."""
    simulation = Simulation(Worker("jobs", handler, **options))
    simulation.client.put_queue("jobs", max_attempts=2)
    simulation.client.produce("jobs", 0)
    simulation.run()
    [job] = simulation.fake._jobs.all
    return job.state, f"{job.error} {job.checkpoints.stored}"


def failure_of(charge, **options):
    def handle(item):
        try:
            item.once("charge", charge, attempts=1)
        except Reject as rejection:
            seen.append((rejection.failure, rejection.__cause__))
            item.pause("nap", 1)

    seen = []
    run(handle, **options)
    assert seen == [(seen[0][0], None)] * 2
    return seen[0][0]


@pytest.mark.parametrize("call", [with_requests, with_httpx, with_urllib, with_botocore, with_sqlalchemy])
@pytest.mark.parametrize("attempts", [None, 2])
def test_no_credential_is_logged_or_stored(bank, call, attempts, caplog):
    def handle(item):
        with suppress(Exception):
            item.once("charge", lambda: call(bank), attempts=attempts)
        item.pause("nap", 1)
        call(bank)

    status, stored = run(handle)
    assert (status, ":charge" in stored, "Traceback" in caplog.text) == ("dead", True, True)
    assert TOKEN not in stored + caplog.text


@pytest.mark.parametrize(
    ("call", "expected"),
    [
        (with_requests, ("HTTPError", 402, None)),
        (with_httpx, ("HTTPStatusError", 402, None)),
        (with_urllib, ("HTTPError", 402, "402")),
        (with_botocore, ("ClientError", 402, "CardDeclined")),
    ],
)
def test_a_rejection_has_the_status_and_the_code(bank, call, expected):
    failure = failure_of(lambda: call(bank))
    assert (failure.type, failure.status, failure.code, failure.body) == (*expected, None)


@pytest.mark.parametrize("call", [with_requests, with_httpx])
def test_a_failure_has_the_body_on_request_and_never_the_secrets_of_a_url(bank, call):
    url = f"{bank}/pay?key={TOKEN}".replace("//", f"//ada:{TOKEN}@")
    failure = failure_of(lambda: call(url), failure_body=True)
    assert (failure.body, f"{bank}/pay" in failure.message, TOKEN in failure.message) == (BODY, True, False)


def test_a_failure_reads_no_stream(bank):
    assert failure_of(lambda: with_requests(bank, stream=True), failure_body=True).body is None


def test_the_parameters_of_a_statement_are_neither_stored_nor_logged(caplog):
    _, stored = run(lambda item: with_sqlalchemy(None, hide_parameters=False))
    assert "[parameters: ***]" in stored
    assert TOKEN not in stored + caplog.text


def test_a_failure_has_no_parameters_of_a_statement():
    message = failure_of(lambda: with_sqlalchemy(None, hide_parameters=False)).message
    assert ("UNIQUE constraint failed" in message, TOKEN in message) == (True, False)


@pytest.mark.parametrize("call", [with_requests, with_httpx, with_urllib])
def test_a_refused_connection_has_a_code_and_not_the_status_of_an_unrelated_error(bank, call):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        try:
            call(bank)
        except Exception:
            failure = failure_of(lambda: call(f"http://127.0.0.1:{closed.getsockname()[1]}/?key={TOKEN}"))
    assert (failure.status, failure.code, TOKEN in failure.message) == (None, "ECONNREFUSED", False)


@pytest.mark.parametrize("place", ["inside", "around", "implicit"])
@pytest.mark.parametrize("api", ["session", "connection"])
def test_the_lines_of_the_guide_refuse_a_step_in_a_transaction_of_sqlalchemy(place, api):
    import sqlalchemy.orm

    tasks = from_guide("in_transaction")["tasks"]
    engine = sqlalchemy.create_engine("sqlite://")
    sessions = sqlalchemy.orm.sessionmaker(engine)
    begin, connect = (sessions.begin, sessions) if api == "session" else (engine.begin, engine.connect)
    with sessions.begin() as setup:
        setup.execute(sqlalchemy.text("CREATE TABLE account AS SELECT 1000 AS balance"))

    def debit(session):
        session.execute(sqlalchemy.text("UPDATE account SET balance = balance - 100"))

    def debit_and_commit():
        with begin() as session:
            debit(session)

    @tasks.task
    def transfer():
        if place != "inside":
            with begin() if place == "around" else connect() as session:
                current_item().once("debit", lambda: debit(session))
        else:
            current_item().once("debit", debit_and_commit)

    with Simulation(tasks) as simulation:
        job = transfer.enqueue()
        simulation.run()
        if place != "inside":
            assert "move the transaction into the step" in simulation.client.find(job.queue, job.id).error
            place = "inside"
            simulation.client.redrive(f"{job.queue}-dead")
            simulation.run()
        job.result()
    with sessions() as session:
        assert session.scalar(sqlalchemy.text("SELECT balance FROM account")) == 900


def test_a_worker_without_tasks_asks_before_a_save():
    worker = Worker("jobs", lambda item: Done(item.save("cursor", 1)), in_transaction=lambda: True)
    assert "inside a database transaction" in run_item(worker, 0).error


def test_a_step_that_leaves_its_session_open_is_told_that_it_has_run():
    import sqlalchemy.orm

    tasks = from_guide("in_transaction")["tasks"]

    @tasks.task
    def read():
        with sqlalchemy.orm.Session(sqlalchemy.create_engine("sqlite://")) as session:
            current_item().once("read", lambda: session.scalar(sqlalchemy.select(1)))

    assert "'read' has run without being stored" in run_item(tasks, read.item()).error


def test_credentials_are_masked_as_in_the_other_sdks():
    cases = json.loads((Path(__file__).parents[4] / "tests/credentials.json").read_text())
    for text, masked in cases["masked"] + [[each, each] for each in cases["unchanged"]]:
        assert without_credentials(text) == masked


@pytest.mark.parametrize("call", [with_requests, with_httpx])
@pytest.mark.parametrize("attempts", [None, 2])
def test_the_credentials_in_an_errors_text_are_masked(bank, call, attempts, caplog):
    url = bank.replace("//", f"//ada:{TOKEN}@") + f"/pay?api_key={TOKEN}&order=7"
    _, stored = run(lambda item: item.once("charge", lambda: call(url), attempts=attempts))
    assert "/pay?api_key=***&order=7" in stored
    assert TOKEN not in stored + caplog.text


@pytest.mark.parametrize("kind", [ValueError, Reject, functools.partial(RetryLater, 1)])
def test_the_credentials_in_every_kind_of_failure_are_masked(kind, caplog):
    def handle(item):
        raise kind("page_token=" + TOKEN)

    _, stored = run(handle)
    assert "page_token=***" in stored
    assert TOKEN not in stored + caplog.text
