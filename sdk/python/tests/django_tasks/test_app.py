"""The system checks, the migration, the command's errors and the middleware."""

import importlib
import os
import subprocess

import pytest
from asgiref.sync import sync_to_async
from django.core import checks
from django.core.management import CommandError, call_command
from django.db import connection
from django.tasks import task_backends
from django.test import TestCase, override_settings
from webshop import tasks
from webshop.models import Order
from webshop.settings import BACKEND

from querator import Done, Worker, outbox_row
from querator.django import close_old_connections
from querator.django.models import Outbox
from querator.testing import run_item


def configured(options, **settings):
    return override_settings(TASKS={"default": {"BACKEND": BACKEND, "OPTIONS": options}}, **settings)


@pytest.mark.parametrize(
    ("options", "text"),
    [
        ({"outbox": True}, "'outbox' is not one of the options URL,"),
        ({"URL": "localhost"}, "url must look like"),
        ({"OUTBOX": "missing"}, "one of the databases ['default', 'sqlite']"),
        ({"MAX_ATTEMPTS": 0}, "a whole number from 1"),
        ({"MAX_ATTEMPTS": 3, "QUEUE_SETTINGS": {"max_attempts": 2}}, "must not exceed"),
        ({"QUEUE_SETTINGS": {"keep": 0}}, "results need it"),
        ({"QUEUE_SETTINGS": {"kep": 1}}, "'kep'"),
        ({"ON_COMMIT": "yes"}, "ON_COMMIT must be True or False"),
        ({"STRICT": True}, "'STRICT' is not one of the options"),
        ({"IMPORTS": "webshop.elsewhere"}, "a list of module names"),
    ],
)
def test_a_check_reports_invalid_options(options, text):
    with configured(options):
        [error] = checks.run_checks()
    assert error.id == "querator.E001"
    assert text in error.msg


@pytest.mark.parametrize(
    ("outbox", "apps", "expected"),
    [
        (True, ["querator.django"], []),
        (True, [], ["querator.E002"]),
        (False, [], ["querator.W001"]),
        ("sqlite", ["querator.django"], ["querator.E003"]),
    ],
)
def test_checks_report_a_missing_app_and_an_unsuitable_database(outbox, apps, expected):
    with configured({"OUTBOX": outbox}, INSTALLED_APPS=apps):
        assert [each.id for each in checks.run_checks()] == expected


def test_the_command_explains_wrong_arguments():
    for alias in ("dummy", "missing"):
        with pytest.raises(CommandError, match=f"must be '{BACKEND}'"):
            call_command("querator_worker", "--backend", alias)
    with pytest.raises(CommandError, match="concurrency must be from 1"):
        call_command("querator_worker", "--concurrency", "0")
    with configured({}), pytest.raises(CommandError, match=r"\['default'\], not \['mail'\]"):
        call_command("querator_worker", "mail")


def test_the_migration_matches_the_models_and_works_on_sqlite():
    call_command("makemigrations", "querator", "--check")
    call_command("migrate", "--database", "sqlite")
    assert Outbox.objects.using("sqlite").create(**outbox_row("mail", 1)).pk == 1


@pytest.mark.parametrize("vendor", ["postgresql", "mysql"])
def test_the_migration_has_the_tables_that_the_node_prints(vendor):
    printed = subprocess.check_output([os.environ["QUERATOR_COMMAND"], "outbox", "ddl", vendor], text=True)
    tables = importlib.import_module("querator.django.migrations.0001_initial").TABLES
    for name in ("querator_outbox", "querator_outbox_state"):
        assert " ".join(tables[vendor, name].split()) + ";" in " ".join(printed.split())


def test_the_middleware_replaces_the_broken_connection_of_an_async_handler(client, queue):
    def disconnect():
        connection.cursor().execute("SELECT pg_terminate_backend(pg_backend_pid())")

    async def handle(item):
        if item.attempts == 1:
            await sync_to_async(disconnect)()
        return Done(await Order.objects.acount())

    client.put_queue(queue, keep=3600, max_attempts=2, retry_delay=0.001)
    with Worker(queue, handle, client=client, middleware=[close_old_connections]):
        assert client.result(queue, client.produce(queue, 1).id, timeout=60) == Order.objects.count()


class OrdinaryDjangoTest(TestCase):
    def test_the_middleware_leaves_the_transaction_of_a_test_open(self):
        def handle(item):
            Order.objects.create(product=item.payload)

        assert run_item(handle, "desk", middleware=[close_old_connections]).action == "complete"
        assert Order.objects.filter(product="desk").count() == 1

    def test_a_task_runs_from_its_outbox_row(self):
        order = Order.objects.create(product="chair")
        for task in (tasks.product_of, tasks.describe):
            task.using(backend="outbox").enqueue(order.pk)
            row = Outbox.objects.values("queue", "kind", "payload", "options").latest("id")
            assert "chair" in run_item(task_backends["outbox"].worker(), row).output.result
        order.refresh_from_db()
