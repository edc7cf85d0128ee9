"""`python -m querator --processes` with the jobs of `troubled.py`, which really hang, crash and leak."""

import json
import os
import re
import signal
import socket
import subprocess
import sys
import uuid
from contextlib import contextmanager, suppress
from pathlib import Path

import httpx
import pytest
from support import error_of, expire_leases, probes, stored, until

from querator import NewItem, Tasks, Worker
from querator.__main__ import load_worker

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="the tests read /proc")

GUIDE = Path(__file__).parents[4] / "docs/guides/sdks.md"
JOBS = int(os.environ.get("QUERATOR_TEST_JOBS", "500"))
CAUSES = {
    "hang": ("the handler ran for more than 1 s", "in hang"),
    "segfault": ("the job's process was killed by SIGSEGV", "in segfault"),
    "exits": ("the job's process exited with status 3", ""),
    "killed": ("the job's process was killed by SIGKILL, possibly because it ran out of memory", ""),
}


class Application:
    def __init__(self, url, tasks, folder):
        self.tasks, self.folder = tasks, folder
        self.environment = {
            "QUERATOR_URL": url,
            "QUEUE": tasks.queue,
            "PYTHONPATH": str(Path(__file__).parents[1]),
        }

    def enqueue(self, kind, **arguments):
        return self.tasks.job(self.tasks.client.produce(self.tasks.queue, arguments, kind=kind).id)

    @contextmanager
    def worker(self, flags, target="troubled:tasks"):
        """Stops the worker afterwards, and checks that it has left no process behind."""
        command = [sys.executable, "-m", "querator", target, *flags.split()]
        with (self.folder / "log").open("a") as log:
            process = subprocess.Popen(
                command, cwd=self.folder, env=os.environ | self.environment, stderr=log
            )
        try:
            yield process
            if process.returncode is None:
                process.terminate()
                assert process.wait(60) == 0
            assert self.processes() == []
        finally:
            self.signal_all(signal.SIGKILL)
            process.wait()
            print(self.log()[-5000:])

    def processes(self):
        """The worker and all its descendants, which are the only processes that run in the test's folder."""
        found = []
        for each in Path("/proc").glob("[0-9]*"):
            with suppress(OSError):
                if (each / "cwd").readlink() == self.folder:
                    found.append(int(each.name))
        return found

    def signal_all(self, number):
        for pid in self.processes():
            with suppress(ProcessLookupError):
                os.kill(pid, number)

    def records(self, name):
        file = self.folder / name
        return list(map(json.loads, file.read_text().splitlines())) if file.exists() else []

    def log(self):
        return (self.folder / "log").read_text()


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as free:
        return free.getsockname()[1]


@pytest.fixture
def app(url, make_tasks, tmp_path):
    return Application(url, make_tasks(max_attempts=1), tmp_path.resolve())


@pytest.mark.parametrize("prefetch", [0, pytest.param(100, marks=pytest.mark.long)])
def test_one_bad_job_in_a_hundred_harms_no_other(app, client, prefetch):
    troubles = [*CAUSES, "leak"]
    kinds = [troubles[n // 100 % len(troubles)] if n % 100 == 50 else "healthy" for n in range(JOBS)]
    items = [NewItem({"number": n} if kind == "healthy" else {}, kind=kind) for n, kind in enumerate(kinds)]
    batches = (client.produce_all(app.tasks.queue, items[n : n + 1000]) for n in range(0, JOBS, 1000))
    jobs = [app.tasks.job(each.id) for batch in batches for each in batch]

    with app.worker(f"--processes 4 --prefetch {prefetch} --cancel-grace 0.2 --max-memory-per-process 150MB"):
        for kind, job in zip(kinds, jobs, strict=True):
            if kind in CAUSES:
                cause, _, stack = error_of(job).partition("\n")
                assert cause == CAUSES[kind][0]
                assert CAUSES[kind][1] in stack
            elif kind == "leak":
                until(lambda job=job: job.result(60) not in app.processes())
            else:
                job.result(60)

    assert sorted(app.records("ran")) == [n for n, kind in enumerate(kinds) if kind == "healthy"]
    assert app.log().count("job failed permanently") == sum(kind in CAUSES for kind in kinds)
    assert len(app.records("imported")) <= 1 + 4 + JOBS - kinds.count("healthy")


def test_children_and_their_processes_end_when_the_parent_is_killed(app):
    app.enqueue("hang_without_limit")
    with app.worker("--processes 1") as worker:
        until(lambda: len(app.records("grandchildren")) == 2)
        assert set(app.records("grandchildren")) < set(app.processes())
        worker.kill()
        worker.wait()
        until(lambda: not app.processes())


@pytest.mark.long
@pytest.mark.parametrize("cooperates", [False, True])
def test_a_job_is_retried_only_after_its_processes_have_ended(app, make_tasks, cooperates):
    make_tasks(max_attempts=2)
    with app.worker(f"--processes 2 --cancel-grace {60 if cooperates else 1}"):
        assert app.enqueue("survivors", cooperates=cooperates).result(60) == []
    assert len(app.records("grandchildren")) == 3
    assert ("its process is killed" in app.log()) != cooperates
    assert ("is replaced: reason='its job was cancelled'" in app.log()) == cooperates


@pytest.mark.long
@pytest.mark.parametrize("cause", ["cancel", "lost lease"])
def test_an_interrupted_job_is_killed_and_the_worker_continues(app, client, cause):
    job = app.enqueue("hang_without_limit")
    with app.worker("--processes 1 --cancel-grace 0.2"):
        until(lambda: len(app.records("grandchildren")) == 2)
        if cause == "cancel":
            job.cancel()
        else:
            fields = {"queue_name": app.tasks.queue, "ids": stored(client, app.tasks.queue)}
            client.call("queue.release", fields | {"delay": "1h"})
        app.enqueue("healthy").result(60)
        assert not set(app.records("grandchildren")) & set(app.processes())


@pytest.mark.long
def test_a_job_that_returns_after_a_lost_lease_keeps_its_attempt(app, client, make_tasks):
    make_tasks(max_attempts=2)
    job = app.enqueue("outlive_lease")
    with app.worker("--processes 2 --cancel-grace 600"):
        until(lambda: app.records("ran"))
        expire_leases(client, app.tasks.queue)
        until(lambda: app.records("waiting"))

        def releases():
            assert "job refused" not in app.log()
            found = client.call("storage/items.list", {"queue_name": app.tasks.queue, "limit": 1})
            return sum(each.get("releases", 0) for each in found.get("items", ()))

        before = releases()
        until(lambda: releases() > before + 1)
        (app.folder / "proceed").touch()
        job.result(60)
    assert app.records("ran") == [1, 2]


@pytest.mark.long
def test_a_job_that_is_killed_after_the_grace_period_keeps_its_attempt(app, client):
    app.enqueue("hang_without_limit")
    with app.worker("--processes 1 --grace 0"):
        until(lambda: app.records("grandchildren"))
    seen = []
    with Worker(app.tasks.queue, seen.append, client=client):
        until(lambda: seen)
    assert (seen[0].attempts, seen[0].releases) == (1, 1)


@pytest.mark.long
def test_a_job_reports_progress_and_finishes_although_every_process_gets_sigterm(app):
    job = app.enqueue("wait_for_file")
    with app.worker("--processes 1") as worker:
        until(lambda: app.tasks.client.find(app.tasks.queue, job.id).progress == "1000/1000")
        app.signal_all(signal.SIGTERM)
        (app.folder / "proceed").touch()
        assert worker.wait(60) == 0
    job.result(0)


@pytest.mark.long
def test_a_child_that_cannot_start_is_reported_and_uses_no_attempt(app):
    port = free_port()
    (app.folder / "broken").touch()
    job = app.enqueue("healthy")
    with app.worker(f"--processes 1 --health 127.0.0.1:{port}"):
        until(lambda: app.log().count("ImportError: the deploy is incomplete") > 1)
        assert probes(port) == ("200 ok", "503 starting")
        (app.folder / "broken").unlink()
        job.result(60)
        assert probes(port) == ("200 ok", "200 ok")
    assert "released=0" in app.log()


@pytest.mark.long
def test_a_child_is_reused_up_to_its_limit_and_inherits_no_connection(app):
    jobs = [app.enqueue("healthy", padding="x" * size) for size in (0, 0, 4_000_000)]
    with app.worker("--processes 1 --max-jobs-per-process 2") as worker:
        first, second, third = (job.result(60) for job in jobs)
        assert worker.pid != first == second != third
        assert not sockets_of(third) & sockets_of(worker.pid)
    assert app.records("ran") == [0, 0, 4_000_000]
    assert app.log().count("is replaced: reason='it has reached --max-jobs-per-process'") == 1


def sockets_of(pid):
    links = (os.path.realpath(each) for each in Path(f"/proc/{pid}/fd").iterdir() if int(each.name) > 2)
    return {each.partition("socket:")[2] for each in links} - {""}


@pytest.mark.long
def test_a_job_is_not_blamed_for_a_child_that_died_before_it_began(app):
    with app.worker("--processes 1"):
        child = app.enqueue("healthy").result(60)
        os.kill(child, signal.SIGSTOP)
        job = app.enqueue("healthy")
        until(lambda: app.tasks.client.queue_stats(app.tasks.queue).leased)
        os.kill(child, signal.SIGKILL)
        assert job.result(60) != child
    assert "an idle child process has ended: error='the process was killed by SIGKILL" in app.log()


@pytest.mark.long
def test_workflows_logging_middleware_and_sentry_work_in_a_child(app, make_tasks):
    make_tasks(max_attempts=2)
    job = app.enqueue("workflow")
    with app.worker("--processes 1", "troubled:monitored"):
        job.signal("approval", True)
        assert job.result(60) == [3, True]
        assert "in fail" in error_of(app.enqueue("fail"))
        assert "-absent" in error_of(app.enqueue("follow_up_nowhere"))
    assert app.log().count("INFO shop: a step has run") == 1
    failed, refused = app.records("events")
    assert (failed["tags"], failed["exception"]["values"][0]["type"]) == ({"task": "fail"}, "KeyError")
    assert refused["extra"]["querator"]["kind"] == "follow_up_nowhere"


@pytest.mark.long
def test_the_command_of_the_production_guide(app):
    [flags] = re.findall(r"^python -m querator shop:tasks (.*)", GUIDE.read_text(), re.MULTILINE)
    with app.worker(flags.replace("8080", "127.0.0.1:0")):
        app.enqueue("healthy").result(60)


@pytest.mark.parametrize("cause", ["cancel", pytest.param("killed worker", marks=pytest.mark.long)])
def test_a_killed_job_leaves_no_shared_memory_or_semaphore(app, cause):
    job = app.enqueue("share_memory")
    with app.worker("--processes 1 --cancel-grace 0") as worker:
        until(lambda: app.records("shared"))
        files = [Path("/dev/shm", name) for name in app.records("shared")[0]]
        assert all(each.exists() for each in files)
        if cause == "cancel":
            job.cancel()
            until(lambda: "its process is killed" in app.log())
        else:
            worker.kill()
            worker.wait()
            until(lambda: not app.processes())
    assert [each for each in files if each.exists()] == []


@pytest.mark.parametrize("crashes", [True, pytest.param(False, marks=pytest.mark.long)])
def test_shared_memory_outlives_a_child_that_only_attached_to_it(app, crashes):
    kept, removed = (Path("/dev/shm", f"querator-{uuid.uuid4()}") for _ in range(2))
    try:
        kept.write_text("model")
        removed.write_text("input")
        job = app.enqueue("attach_memory", kept=kept.name, removed=removed.name, crashes=crashes)
        with app.worker("--processes 1"):
            if crashes:
                assert "SIGKILL" in error_of(job)
            else:
                job.result(60)
        assert (kept.exists(), removed.exists()) == (True, False)
        assert "KeyError" not in app.log()
    finally:
        kept.unlink(missing_ok=True)
        removed.unlink(missing_ok=True)


@pytest.mark.parametrize("flags", ["--concurrency 1", "--processes 1"])
def test_a_handler_can_use_the_default_start_method_of_multiprocessing(app, flags):
    with app.worker(flags) as worker:
        assert [app.enqueue("use_fork_server").result(60) for _ in range(2)] == [49, 49]
        worker.terminate()
        assert worker.wait(60) == 0
        # Python's fork server ends only when it notices that its parent has ended.
        until(lambda: not app.processes())
    assert "Traceback" not in app.log()


def test_children_start_and_report_crashes_without_a_writable_temporary_directory(app):
    source = "import tempfile\nfrom troubled import tasks\ntempfile.tempdir = '/proc'"
    (app.folder / "read_only.py").write_text(source)
    with app.worker("--processes 1", "read_only:tasks"):
        assert "in segfault" in error_of(app.enqueue("segfault"))


@pytest.mark.long
@pytest.mark.parametrize(("trouble", "logged"), [("broken", "ImportError"), ("hanging", "--start-timeout")])
def test_the_liveness_probe_fails_while_no_child_starts_despite_retries(app, trouble, logged):
    port, job = free_port(), app.enqueue("healthy")
    (app.folder / trouble).touch()
    with app.worker(f"--processes 1 --start-timeout 10 --health 127.0.0.1:{port}"):
        until(lambda: app.log().count("cannot start; trying again") > 1)
        until(lambda: probes(port) == ("503 cannot-start", "503 cannot-start"))
        assert logged in app.log()
        (app.folder / trouble).unlink()
        job.result(60)
        assert probes(port) == ("200 ok", "200 ok")


@pytest.mark.long
def test_a_child_that_exits_too_slowly_is_logged_with_its_stack(app):
    with app.worker("--processes 1"):
        app.enqueue("flush_slowly").result(60)
    assert re.search(r"is killed: reason='it did not exit within 5 s'\n.*\n.* in hold_the_gil", app.log())


@pytest.mark.long
def test_the_program_of_a_job_finishes_if_only_the_worker_gets_sigterm(app):
    """This is what systemd does with `KillMode=mixed`."""
    port, job = free_port(), app.enqueue("run_program")
    with app.worker(f"--processes 1 --grace 600 --health 127.0.0.1:{port}") as worker:
        until(lambda: app.records("grandchildren"))
        worker.terminate()
        until(lambda: probes(port)[1] == "503 stopping")
        (app.folder / "proceed").touch()
        assert worker.wait(60) == 0
    job.result(0)


@pytest.mark.long
def test_the_prometheus_recipe_adds_up_the_metrics_of_all_children(app):
    port, module = free_port(), app.folder / "worker.py"
    [recipe] = re.findall(r"```python\n(# worker.py.*?)```", GUIDE.read_text(), re.DOTALL)
    recipe = recipe.replace("9100", f"{port}, '127.0.0.1'").replace("from shop", "from troubled")
    recipe += "import prometheus_client\nmails = prometheus_client.Counter('mails', '')\n"
    recipe += "tasks.task(name='mail')(lambda: mails.inc())"
    app.environment["PROMETHEUS_MULTIPROC_DIR"] = str(app.folder)
    module.write_text(recipe)
    with app.worker("--processes 1 --max-jobs-per-process 1", "worker:tasks"):
        for _ in range(2):
            app.enqueue("mail").result(60)
        assert "mails_total 2.0" in httpx.get(f"http://127.0.0.1:{port}/metrics", timeout=60).text

    module.write_text(recipe.replace("not in_child_process()", "True"))
    with app.worker("--processes 1", "worker:tasks"):
        until(lambda: "open ports only `if not querator.in_child_process()`" in app.log())


def unused_tasks():
    tasks = Tasks("unused")
    tasks.task(name="nothing")(lambda: None)
    return tasks


@pytest.mark.parametrize(("flags", "seconds"), [("", None), ("--start-timeout 5", 5)])
def test_an_import_has_a_time_limit_only_on_request(flags, seconds):
    worker = load_worker([f"{__name__}:unused_tasks", "--processes", "1", *flags.split()])
    assert worker._plan.processes.start_seconds == seconds


@pytest.mark.parametrize(
    ("flags", "message"),
    [
        ("--processes 0", "from 1 to 1000"),
        ("--processes 2 --concurrency 8", "without --concurrency"),
        ("--max-jobs-per-process 5", "need --processes"),
        ("--processes 2 --max-jobs-per-process 0", "at least 1"),
        ("--processes 2 --max-memory-per-process 500000", "such as 500MB"),
        ("--processes 2 --max-memory-per-process much", "such as 500MB"),
        ("--start-timeout 5", "needs --processes"),
        ("--processes 2 --start-timeout 0", "more than 0 seconds"),
        ("--cancel-grace nan", "must be seconds"),
    ],
)
def test_the_command_explains_wrong_flags(flags, message, capsys):
    with pytest.raises(SystemExit):
        load_worker([f"{__name__}:unused_tasks", *flags.split()])
    assert message in capsys.readouterr().err
