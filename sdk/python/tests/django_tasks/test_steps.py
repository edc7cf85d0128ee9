"""Steps inside Django's tasks."""

from contextlib import nullcontext

import pytest
from django.db import transaction
from django.tasks import TaskResultStatus, task, task_backends
from support import until
from webshop import elsewhere
from webshop.models import Order
from webshop.tasks import echo

from querator import current_item
from querator.django._records import Call, History, _read_result, _write_result, task_result


@task
def insert(product, atomic):
    item = current_item()
    with transaction.atomic() if atomic else nullcontext():
        return item.once("insert", transaction.atomic(lambda: Order.objects.create(product=product).pk))


@task
def delegate():
    item = current_item()
    child = item.once("child", lambda: echo.using(queue_name=item.queue).enqueue(7))
    item.once("flaky", lambda: 1 / (item.attempts - 1))
    child.refresh()
    return child.args


def run(backend, queue, function, *arguments):
    result = function.using(queue_name=queue, backend=backend.alias).enqueue(*arguments)
    with backend.worker(queue):
        until(lambda: result.refresh() or result.is_finished)
    return result


@pytest.mark.parametrize(("atomic", "status", "rows"), [(True, "FAILED", 0), (False, "SUCCESSFUL", 1)])
def test_a_step_inside_a_transaction_is_refused(queue, atomic, status, rows):
    result = run(task_backends["default"], queue, insert, queue, atomic)
    assert (result.status, Order.objects.filter(product=queue).count()) == (status, rows)
    assert ("move transaction.atomic into the step" in str(result.errors)) == atomic


def test_a_step_returns_the_result_of_enqueue_in_every_attempt(queue):
    result = run(task_backends["retrying"], queue, delegate)
    assert (result.return_value, result.attempts) == ([7], 2)


def test_a_stored_result_keeps_its_task_if_two_tasks_share_a_function_name():
    for each in (elsewhere.plain, elsewhere.atomic):
        result = task_result(each, "id", TaskResultStatus.READY, Call([], {}), History())
        assert _read_result(_write_result(result)).task.func is each.func
