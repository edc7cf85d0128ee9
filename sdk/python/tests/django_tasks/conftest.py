"""A node whose embedded PostgreSQL also holds the application's tables and its outbox."""

import os
import socket
import subprocess
import tempfile
import uuid
from pathlib import Path

import django
import pytest
from django.core.management import call_command
from django.db import connections
from support import until

from querator.testing import _gets_ready

os.environ["DJANGO_SETTINGS_MODULE"] = "webshop.settings"
os.environ["PYTHONPATH"] = str(Path(__file__).parent)
django.setup()


@pytest.fixture(scope="session", autouse=True)
def url():
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"127.0.0.1:{free.getsockname()[1]}"
    command = [os.environ["QUERATOR_COMMAND"], "--outbox", "embedded", "--listen", address]
    environment = {name: value for name, value in os.environ.items() if not name.startswith("QUERATOR_")}
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)  # Under root, PostgreSQL runs as another user.
        with subprocess.Popen(command, cwd=folder, env=environment) as node:
            try:
                assert _gets_ready(node, f"http://{address}")
                os.environ["QUERATOR_URL"] = f"http://{address}"
                migrate(Path(folder, "data/postgres"))
                yield f"http://{address}"
            finally:
                connections.close_all()
                node.terminate()


def migrate(postgres):
    os.environ.update(
        PGHOST="127.0.0.1",
        PGPORT=(postgres / "port").read_text().strip(),
        PGDATABASE="querator",
        PGUSER="querator",
        PGPASSWORD=(postgres / "password").read_text().strip(),
    )
    until(lambda: "querator_outbox_state" in connections["default"].introspection.table_names())
    # The first run adopts the node's tables. The tests then use tables that the migration has created.
    call_command("migrate", run_syncdb=True)
    call_command("migrate", "querator", "zero")
    call_command("migrate")


@pytest.fixture
def queue():
    """The name of a queue that does not exist yet."""
    return f"django-{uuid.uuid4().hex[:12]}"
