"""The behaviour that Django's documentation promises, with and without the outbox."""

import asyncio
import re
import sys
from datetime import timedelta
from functools import partial
from pathlib import Path

import pytest
from django.db import transaction
from django.tasks import task_backends
from django.tasks.exceptions import InvalidTask, TaskResultDoesNotExist, TaskResultMismatch
from django.tasks.signals import task_enqueued, task_finished, task_started
from django.test import override_settings
from django.utils import timezone
from support import expire_leases, output_of, running, stored, until
from webshop import elsewhere, tasks
from webshop.models import Order
from webshop.settings import BACKEND

from querator import Dead, JobCancelled, QueratorError, Reject
from querator.django import QueratorBackend
from querator.django.models import Outbox

both = pytest.mark.parametrize("alias", ["default", "outbox"])


@pytest.fixture
def alias():
    return "default"


@pytest.fixture
def here(alias, queue):
    """Directs a task to the backend and the queue of the test."""
    return lambda task, **options: task.using(backend=alias, queue_name=queue, **options)


@pytest.fixture
def worker(alias, queue):
    return task_backends[alias].worker(queue, concurrency=1, grace=60)


@pytest.fixture
def signals():
    seen, names = [], {task_enqueued: "enqueued", task_started: "started", task_finished: "finished"}

    def receive(signal, sender, task_result, **_):
        assert sender is QueratorBackend
        seen.append(f"{names[signal]} {task_result.status}")

    for each in names:
        each.connect(receive)
    yield seen
    for each in names:
        each.disconnect(receive)


def finished(result):
    until(lambda: result.refresh() or result.is_finished)
    return result.task.get_result(result.id)


def worker_process(queue):
    return running(sys.executable, "-m", "django", "querator_worker", queue, "--concurrency", "1")


@both
def test_a_result_has_all_attributes(here, worker, signals, alias):
    task, text = here(tasks.echo, priority=7), "é\0'" * 2000
    ready = task.enqueue((0.1, 2**70), b"bytes", text=text)
    assert task.get_result(ready.id) == ready
    assert (ready.status, ready.attempts, ready.started_at, ready.backend) == ("READY", 0, None, alias)
    with pytest.raises(ValueError, match="not finished"):
        _ = ready.return_value

    with worker:
        done = finished(ready)

    assert done.return_value == [done.args, done.kwargs] == [[[0.1, 2**70], "bytes"], {"text": text}]
    assert (done.task, done.attempts, done.errors) == (task, 1, [])
    assert done.enqueued_at <= done.started_at == done.last_attempted_at
    assert timezone.is_aware(done.finished_at)
    assert signals == ["enqueued READY", "started RUNNING", "finished SUCCESSFUL"]
    with pytest.raises(TaskResultMismatch):
        here(tasks.fail).get_result(done.id)


@both
def test_an_async_task_gets_its_context_and_uses_the_database(here, worker):
    task = here(tasks.describe)
    with worker:
        result = finished(asyncio.run(task.aenqueue(Order.objects.create(product="book").pk)))
    assert asyncio.run(task.aget_result(result.id)).return_value == ["book", 1, result.id, "RUNNING"]


@pytest.mark.parametrize("alias", ["outbox"])
def test_only_a_committed_task_runs(here, worker):
    task = here(tasks.product_of)
    with worker:
        with transaction.atomic():
            lamp = task.enqueue(Order.objects.create(product="lamp").pk)
            assert task.get_result(lamp.id).status == "READY"
            transaction.set_rollback(True)
        with transaction.atomic():
            with transaction.atomic():
                savepoint = task.enqueue(0)
                transaction.set_rollback(True)
            book = task.enqueue(Order.objects.create(product="book").pk)
        assert finished(book).return_value == "book"
    assert (worker.counts.completed, worker.counts.rejected) == (1, 0)
    for each in (lamp, savepoint):
        with pytest.raises(TaskResultDoesNotExist):
            each.refresh()


@pytest.mark.parametrize("alias", ["outbox"])
def test_a_refused_row_is_a_failed_task(here, client, queue):
    client.put_queue(queue)
    [error] = finished(here(tasks.echo).enqueue()).errors
    assert error.exception_class is QueratorError
    assert "keep" in error.traceback


@both
def test_invalid_arguments_enqueue_nothing(here, signals, queue):
    for value, error in ((timezone.now(), TypeError), (float("nan"), ValueError), (b"\xff", ValueError)):
        with pytest.raises(error):
            here(tasks.echo).enqueue(value)
    with pytest.raises((ValueError, QueratorError), match="MB"):
        here(tasks.echo).enqueue("x" * 6_000_000)
    assert signals == []
    assert not Outbox.objects.filter(queue=queue).exists()


def test_higher_priorities_run_first(here, worker):
    results = [here(tasks.echo, priority=n).enqueue() for n in (-100, -50, -49, -1, 0, 1, 49, 50, 100)]
    with worker:
        results = sorted(map(finished, results), key=lambda each: each.started_at)
    assert [each.task.priority for each in results] == [50, 100, 1, 49, 0, -49, -1, -100, -50]


@both
@pytest.mark.parametrize("use_tz", [True, False])
def test_run_after_delays_a_task(here, worker, client, queue, use_tz):
    with override_settings(USE_TZ=use_tz), worker:
        task = here(tasks.echo, run_after=timezone.now() + timedelta(hours=1))
        later = task.enqueue()
        past = finished(here(tasks.echo, run_after=timezone.now() - timedelta(days=400)).enqueue())
        assert (past.status, timezone.is_aware(past.finished_at)) == ("SUCCESSFUL", use_tz)
        assert task.get_result(later.id) == later
        assert client.find(queue, alias=later.id).status == "scheduled"


def test_an_exception_fails_the_task_until_it_is_redriven(here, worker, signals, client, queue, caplog):
    result = here(tasks.fail).enqueue(1)
    with worker:
        failed = finished(result)
        [error] = failed.errors
        assert (failed.status, failed.args, error.exception_class) == ("FAILED", [1], ValueError)
        assert error.traceback.startswith("Traceback (most recent call last):")
        assert error.traceback.endswith("ValueError: attempt 1\n")
        assert failed.finished_at
        assert signals[1:] == ["started RUNNING", "finished FAILED"]
        assert [each.exc_info[0] for each in caplog.records if each.levelname == "ERROR"] == [ValueError]

        client.redrive(f"{queue}-dead", ids=[client.find(queue, alias=result.id).id])
        until(lambda: result.refresh() or result.status == "SUCCESSFUL")
    assert (result.attempts, result.errors, result.started_at) == (2, [error], failed.started_at)


@pytest.mark.parametrize("alias", ["retrying"])
def test_retries_keep_the_latest_errors(here, worker, signals):
    task, padding = here(tasks.fail), "\0" * 70_000
    first = task.enqueue(11)
    with worker:
        done = finished(first)
        failed = finished(task.enqueue(12, padding))
    assert (done.status, done.attempts, len(done.errors)) == ("SUCCESSFUL", 12, 10)
    assert signals[1:4] == ["started RUNNING", "finished READY", "started RUNNING"]
    assert (failed.status, failed.attempts) == ("FAILED", 12)
    assert failed.errors[-1].traceback.endswith("attempt 12\n")
    until(lambda: task.get_result(failed.id).args == [12, padding])


def test_unusual_endings(here, worker):
    with worker:
        for how, error in {
            "exit": SystemExit,
            "set": TypeError,
            "large": ValueError,
            "reject": Reject,
        }.items():
            result = finished(here(tasks.misbehave).enqueue(how))
            assert (result.status, [each.exception_class for each in result.errors]) == ("FAILED", [error])
        assert finished(here(tasks.misbehave).enqueue("later")).return_value == 2


def test_a_broken_connection_does_not_fail_the_next_task(here, worker):
    order = Order.objects.create(product="book")
    with worker:
        assert finished(here(tasks.misbehave).enqueue("disconnect")).status == "FAILED"
        assert finished(here(tasks.product_of).enqueue(order.pk)).return_value == "book"


def test_a_running_task_can_be_cancelled(here, worker, queue):
    with worker:
        result = here(tasks.hang).enqueue()
        until(lambda: result.refresh() or result.status == "RUNNING")
        assert result.started_at
        task_backends["default"].client.cancel(queue, alias=result.id)
        assert [each.exception_class for each in finished(result).errors] == [JobCancelled]


def test_a_task_can_wait_for_a_signal(here, worker, client, queue):
    with worker:
        result = here(tasks.approve).enqueue()
        until(lambda: client.find(queue, alias=result.id).status == "waiting_for_signal")
        client.signal(queue, "", "approval", "yes", alias=result.id)
        assert (finished(result).return_value, result.errors) == ("yes", [])


def test_other_producers_can_run_tasks_and_nothing_else(worker, client, queue, tmp_path):
    client.put_queue(queue, keep=3600)
    kinds = ["os.mkdir", "this.s", "webshop.tasks.Order", "webshop.tasks.echo.func", ""]
    unknown = [client.produce(queue, {"args": [str(tmp_path / "made")]}, kind=kind) for kind in kinds]
    invalid = client.produce(queue, {"args": 5}, kind="webshop.tasks.echo")
    valid = client.produce(queue, {"kwargs": {"a": 1}}, kind="webshop.tasks.echo")
    with worker:
        assert finished(tasks.echo.get_result(f"{valid.id}-{queue}")).return_value == [[], {"a": 1}]
        assert finished(tasks.echo.get_result(f"{invalid.id}-{queue}")).errors[0].exception_class is Dead
    assert list(tmp_path.iterdir()) == []
    assert "this" not in sys.modules
    for each in unknown:
        assert client.find(queue, each.id).attempts == 0
        with pytest.raises(TaskResultDoesNotExist, match="not a known task"):
            tasks.echo.get_result(f"{each.id}-{queue}")


def test_unknown_ids_do_not_exist(here, queue):
    known = here(tasks.echo).enqueue().id
    for each in ("", "\0", 17, f"{known}-missing", f"{'a' * 22}-{queue}", f"{'z' * 27}-{queue}"):
        with pytest.raises(TaskResultDoesNotExist):
            tasks.echo.get_result(each)


def test_a_long_queue_name_gives_a_short_id(queue):
    with pytest.raises(InvalidTask, match="listed in QUEUES"):
        tasks.echo.using(queue_name=queue * 5)
    with override_settings(TASKS={"default": {"BACKEND": BACKEND, "QUEUES": [queue * 5]}}):
        result = tasks.echo.using(queue_name=queue * 5).enqueue()
        assert len(result.id) < 64
        assert tasks.echo.get_result(result.id) == result


def test_the_command_finds_tasks_and_repeats_one_after_a_crash(here, client, queue):
    client.put_queue(queue, keep=3600, lease_timeout=600, retry_delay=0.001)
    keep = client.call("queues.info", {"queue_name": queue})["keep"]
    crash = here(tasks.misbehave).enqueue("crash")
    with worker_process(queue) as process:
        output_of(process, -9)
    expire_leases(client, queue)
    others = [here(elsewhere.renamed).enqueue(5), here(elsewhere.triple).enqueue(5)]
    with worker_process(queue) as process:
        assert [finished(each).return_value for each in (crash, *others)] == [2, 10, 15]
        process.terminate()
        assert "path=webshop.elsewhere.triple state=SUCCESSFUL" in output_of(process)
    assert len(set(crash.worker_ids)) == 2
    assert stored(client, queue) == []
    assert client.call("queues.info", {"queue_name": queue})["keep"] == keep


def test_a_crash_in_a_child_process_fails_only_that_attempt(here, client, queue):
    client.put_queue(queue, keep=3600, lease_timeout=600, retry_delay=0.001)
    crash = here(tasks.misbehave).enqueue("crash")
    query = here(tasks.describe).enqueue(Order.objects.create(product="tea").pk)
    flags = ["--processes", "1", "--max-jobs-per-process", "2"]
    with running(sys.executable, "-m", "django", "querator_worker", queue, *flags) as process:
        assert (finished(crash).return_value, finished(query).return_value[:2]) == (2, ["tea", 1])
        process.terminate()
        output = output_of(process)
    assert "the job's process was killed by SIGKILL" in output
    assert "it has reached --max-jobs-per-process" in output
    assert "path=webshop.tasks.describe state=SUCCESSFUL" in output


def test_a_worker_leaves_the_schedule_of_a_task_alone(here, client, queue, worker):
    result, name = here(tasks.echo).enqueue(), tasks.echo.module_path
    options = {"cron": "0 0 29 2 *", "overlap": "allow", "catch_up": "30s", "jitter": "2s"}
    client.call("schedules.put", {"queue_name": queue, "name": name, "item": {"kind": name}} | options)
    with worker:
        finished(result)
    [schedule] = client.call("schedules.list", {"queue_name": queue})["items"]
    assert options.items() <= schedule.items()


def test_run_after_can_be_a_timedelta(here, client, queue):
    result = here(tasks.echo, run_after=timedelta(hours=1)).enqueue()
    assert tasks.echo.get_result(result.id).task.run_after == result.enqueued_at + timedelta(hours=1)
    assert client.find(queue, alias=result.id).status == "scheduled"


def test_the_guide(tmp_path):
    guide = (Path(__file__).parents[4] / "docs/guides/django.md").read_text()
    settings, module = re.findall(r"```python\n(.*?)```", guide, re.DOTALL)
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop/tasks.py").write_text(module)
    base = "from webshop.settings import DATABASES\nINSTALLED_APPS = ['shop']"
    (tmp_path / "settings.py").write_text(f"{base}\n{settings}")
    program = """
from django.db import transaction
from django.tasks.signals import task_enqueued
from shop.tasks import price
task_enqueued.connect(lambda **_: print("enqueued"), weak=False)
with transaction.atomic():
    result = price.enqueue(17)
    print("committing")
price.get_backend().client.result("default", alias=result.id, timeout=60)
print(price.get_result(result.id).return_value)
"""
    manage = partial(running, sys.executable, "-m", "django", cwd=tmp_path, DJANGO_SETTINGS_MODULE="settings")
    with manage("querator_worker"), manage("shell", "--command", program) as shell:
        assert output_of(shell).endswith("committing\nenqueued\n1700\n")
