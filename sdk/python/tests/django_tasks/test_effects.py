"""The outbox guide's recipe for effects that happen exactly once. It shares this folder's PostgreSQL."""

import signal
import sys
from pathlib import Path

import psycopg
from support import expire_leases, output_of, running, stored, until

EXAMPLE = Path(__file__).parents[4] / "examples/outbox/effects"

KILLED_AFTER_ITS_COMMIT = """
import contextlib, os, signal
from credits import tasks

@contextlib.contextmanager
def kill(item):
    yield
    os.kill(os.getpid(), signal.SIGKILL)

tasks.worker(middleware=[kill]).run()
"""


def test_an_effect_and_its_follow_up_happen_once_if_the_worker_is_killed_after_its_commit(client):
    client.put_queue("credits", keep=3600, lease_timeout=600, retry_delay=0.001)
    client.put_queue("receipts")
    with psycopg.connect(autocommit=True) as db:
        db.execute((EXAMPLE / "schema.sql").read_text())
        db.execute("INSERT INTO accounts VALUES (1, 0)")
        job = client.produce("credits", {"account": 1, "cents": 500}, kind="credit")

        with running(sys.executable, "-c", KILLED_AFTER_ITS_COMMIT, cwd=EXAMPLE) as worker:
            output_of(worker, -signal.SIGKILL)
        assert db.execute("SELECT cents FROM accounts").fetchall() == [(500,)]
        assert client.find("credits", job.id).status == "leased"
        expire_leases(client, "credits")
        with running(sys.executable, "-m", "querator", "credits:tasks", cwd=EXAMPLE):
            client.result("credits", job.id, timeout=60)

        assert client.find("credits", job.id).attempts >= 2
        assert db.execute("SELECT cents FROM accounts").fetchall() == [(500,)]
        until(lambda: not db.execute("SELECT id FROM querator_outbox WHERE queue = 'receipts'").fetchall())
        assert len(stored(client, "receipts")) == 1
