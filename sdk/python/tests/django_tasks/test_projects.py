"""What existing Django projects rely on: transactions, settings, fixtures, decorators and deploys."""

from typing import TYPE_CHECKING

import pytest
from django.core.cache import caches
from django.core.management import call_command
from django.db import connection, transaction
from django.tasks import task, task_backends
from django.tasks.exceptions import InvalidTask
from django.test import override_settings
from django.urls import path, reverse
from support import stored, until
from test_backend import finished
from webshop import elsewhere, tasks
from webshop.models import Order

from querator import NewItem, Tasks
from querator.django.models import Outbox
from querator.testing import Simulation, run_item

if TYPE_CHECKING:
    from django.db.models import QuerySet

urlpatterns = [path("orders/", print, name="orders")]
defined_in_another_module = task(transaction.atomic(elsewhere.double))


@task
def surroundings():
    cache = caches["default"]
    cache.uses = getattr(cache, "uses", 0) + 1
    return [reverse("orders"), cache.uses]


@task
async def surroundings_async():
    return surroundings.func()


def test_tasks_have_the_url_prefix_and_reuse_their_cache_clients(client, queue):
    local = {"default": {"BACKEND": "django.core.cache.backends.locmem.LocMemCache"}}
    both, own = [surroundings_async, surroundings], Tasks(f"{queue}-own", client=client, keep=600)
    own_tasks = [own.task(each.func) for each in both]
    with (
        override_settings(FORCE_SCRIPT_NAME="/shop", ROOT_URLCONF=__name__, CACHES=local),
        task_backends["default"].worker(queue),
        own.worker(),
    ):
        seen = [finished(each.using(queue_name=queue).enqueue()).return_value for each in both]
        seen += [each.enqueue().result(60) for each in own_tasks]
    assert seen == [["/shop/orders/", uses] for uses in (1, 2, 3, 4)]


@task
def count_orders(orders: QuerySet[Order] | None = None) -> int:
    return len(orders or ())


def test_a_task_can_name_a_type_that_only_a_type_checker_imports(queue):
    with task_backends["default"].worker(queue):
        assert finished(count_orders.using(queue_name=queue).enqueue(orders=[1, 2])).return_value == 2


def test_any_worker_replaces_a_connection_that_the_database_has_closed(client, queue):
    own = Tasks(queue, client=client, keep=600)

    @own.task(max_attempts=1)
    def backend_pid() -> int:
        return connection.cursor().execute("SELECT pg_backend_pid()").fetchone()[0]

    with own.worker(concurrency=1):
        first = backend_pid.enqueue().result(60)
        connection.cursor().execute("SELECT pg_terminate_backend(%s, 60000)", [first])
        assert backend_pid.enqueue().result(60) != first

    # The test helpers leave the test's own connection open.
    mine = backend_pid()
    assert run_item(own, backend_pid.item()).output.result == mine
    with Simulation(own) as simulation:
        job = backend_pid.enqueue()
        simulation.run()
        assert job.result() == mine


def test_a_task_is_enqueued_only_after_all_transactions_have_committed(client, queue):
    client.put_queue(queue, keep=600)
    product_of = tasks.product_of.using(queue_name=queue)
    with transaction.atomic():
        for database in ("default", "sqlite"):
            with transaction.atomic(database):
                product_of.enqueue(0)
                transaction.set_rollback(True, database)
        with transaction.atomic("sqlite"):
            book = product_of.enqueue(Order.objects.create(product="book").pk)
        with pytest.raises(ValueError, match="MB"):
            product_of.enqueue("x" * 6_000_000)
        assert stored(client, queue) == []
    assert len(stored(client, queue)) == 1
    with task_backends["default"].worker(queue):
        assert finished(book).return_value == finished(product_of.enqueue(*book.args)).return_value == "book"


def test_a_backend_can_enqueue_before_the_commit(client, queue):
    with transaction.atomic():
        tasks.echo.using(backend="at_once", queue_name=queue).enqueue()
        assert len(stored(client, queue)) == 1


def test_a_dump_with_outbox_rows_loads_and_its_tasks_run_in_order(queue, tmp_path):
    dump = tmp_path / "dump.json"
    results = [tasks.echo.using(backend="outbox", queue_name=queue).enqueue(n) for n in range(2)]
    rows = Outbox.objects.filter(queue=queue)  # They are held, because the queue does not exist yet.
    call_command("dumpdata", output=str(dump))
    rows.delete()

    call_command("loaddata", dump)

    with task_backends["outbox"].worker(queue, concurrency=1):
        first, second = map(finished, results)
    assert (first.args, second.args, first.started_at < second.started_at) == ([0], [1], True)
    until(lambda: not rows.exists())


def test_tasks_that_share_a_function_name_each_run_their_own_function(queue):
    with task_backends["default"].worker(queue):
        results = [each.using(queue_name=queue).enqueue() for each in (elsewhere.plain, elsewhere.atomic)]
        results.append(defined_in_another_module.using(queue_name=queue).enqueue(4))
        assert [finished(each).return_value for each in results] == [False, True, 8]
    with pytest.raises(InvalidTask, match="Assign this task to a variable"):
        task(transaction.atomic(elsewhere.is_in_transaction), queue_name=queue).enqueue()


@pytest.mark.parametrize("call", [{"kwargs": {"dry_run": True}}, {"args": [True]}, {"dry_run": True}])
def test_a_worker_gives_back_a_job_with_an_unknown_argument(call):
    item = NewItem(call, kind="webshop.elsewhere.atomic")
    assert run_item(task_backends["default"].worker(), item).action == "release"


def test_arguments_that_would_not_arrive_are_refused(queue):
    with pytest.raises(TypeError, match="key of type int"):
        tasks.echo.using(queue_name=queue).enqueue(names={1: "a"})
    with pytest.raises(TypeError, match=r"does not take args\[1\]"):
        tasks.describe.using(queue_name=queue).enqueue(1, 2)
