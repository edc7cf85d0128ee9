"""Steps and values in Django's tasks, and the errors of PostgreSQL's clients."""

from contextlib import suppress

import psycopg
import pytest
import sqlalchemy
from django.core.exceptions import ImproperlyConfigured
from django.db import connection, transaction
from django.tasks import task
from test_steps import run
from webshop.settings import BACKEND
from worlds import Effects, simulated

from querator import Done, NewItem, Reject, current_item
from querator.django import QueratorBackend
from querator.testing import run_item

effects = Effects()


def backend(**options):
    effects.clear()
    options = {"QUEUE_SETTINGS": {"retry_delay": 0.001}} | options
    return QueratorBackend("default", {"BACKEND": BACKEND, "QUEUES": [], "OPTIONS": options})


@task
def pay(attempts=None):
    with suppress(OSError):
        current_item().once("card", effects.step("card", OSError("declined")), attempts=attempts)
    current_item().once("ship", effects.step("ship"))


@task
async def pay_async(attempts=None):
    with suppress(OSError):
        await current_item().once_async("card", effects.step("card", OSError("declined")), attempts=attempts)
        await current_item().once_async("ship", effects.step("ship"))


@task
@transaction.atomic
def totals(year):
    return {year: 5}


@pytest.mark.parametrize("function", [pay, pay_async])
def test_a_caught_error_is_the_tasks_own(queue, function):
    result = run(backend(), queue, function)
    assert (result.status, [each.exception_class for each in result.errors]) == ("FAILED", [OSError])
    assert effects == ["card"]
    assert "give that step attempts and catch Reject" in result.errors[0].traceback
    for limit, attempts in (2, None), (1, 2):
        assert run(backend(MAX_ATTEMPTS=limit), queue, function, attempts).status == "SUCCESSFUL"
        assert effects == ["card", "card", "ship"]


def test_a_result_that_would_change_fails_the_task(queue):
    assert "result would not arrive as it was sent" in str(run(backend(), queue, totals, 2030).errors)


@task
def report(is_lazy):
    return map(str, "ab") if is_lazy else {"batchItemFailures": [{"itemIdentifier": "a"}]}


@pytest.mark.parametrize(("is_lazy", "attempts"), [(False, 2), (True, 1)])
def test_a_returned_failure_is_retried_and_unfinished_work_is_not(queue, is_lazy, attempts):
    result = run(backend(MAX_ATTEMPTS=2), queue, report, is_lazy)
    assert (result.status, len(result.errors)) == ("FAILED", attempts)


def test_a_new_parameter_does_not_end_a_task_that_has_steps():
    worker, item = backend().worker(), NewItem({}, kind=totals.module_path)
    verdict = run_item(worker, item, checkpoints={"reserve": None})
    assert (verdict.action, "'year'" in verdict.error) == ("release", True)
    assert run_item(worker, item, checkpoints={"django.tasks": {}}).action == "reject"


@task
def greet(name):
    return name


@pytest.mark.parametrize("call", [{"args": ["Ada"], "kwargs": {"coupon": 1}}, {"args": ["Ada", 1, 2]}])
def test_retired_arguments_are_ignored(call):
    item = NewItem(call, kind=greet.module_path)
    retired = {greet.module_path: ["coupon", "args[1]", "args[2]"]}
    assert run_item(backend().worker(), item).action == "release"
    assert run_item(backend(RETIRED=retired).worker(), item).output == Done("Ada")
    with pytest.raises(ImproperlyConfigured, match="RETIRED must be a dict"):
        backend(RETIRED=["coupon"]).worker()


def with_psycopg():
    with psycopg.connect() as database:
        database.execute("SELECT 1 / 0")


def with_sqlalchemy():
    with sqlalchemy.create_engine(
        "postgresql+psycopg://", poolclass=sqlalchemy.NullPool
    ).connect() as database:
        database.exec_driver_sql("SELECT 1 / 0")


def with_django():
    with connection.cursor() as cursor:
        cursor.execute("SELECT 1 / 0")


@pytest.mark.parametrize("query", [with_psycopg, with_sqlalchemy, with_django])
def test_a_rejection_has_the_sqlstate(query):
    def handle(item):
        try:
            item.once("query", query, attempts=1)
        except Reject as rejection:
            return Done(rejection.failure.code)

    assert simulated(handle, crashes=True).result() == "22012"
