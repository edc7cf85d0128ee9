"""Workers and clients in programs that fork, get signals, and outlive their main thread."""

import signal
import sys

import pytest
from support import expire_leases, output_of, program, running, stored, until

from querator import NewItem


def test_children_of_a_handler_can_be_terminated(url, client, queue):
    client.produce(queue, 1)
    source = """
        def handle(item):
            fork = multiprocessing.get_context("fork")
            for _ in range(10):
                child = fork.Process(target=time.sleep, args=(600,))
                child.start()
                child.terminate()
                child.join()
                assert child.exitcode == -signal.SIGTERM
            try:
                with fork.Pool(1) as pool:
                    pool.apply_async(time.sleep, (600,)).get(timeout=0.1)
            except multiprocessing.TimeoutError:
                print("timed out")
            if not (pid := os.fork()):
                sys.exit(7)
            print("status", os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
            worker.stop()

        worker = Worker(QUEUE, handle, concurrency=1)
        worker.run()
    """
    with program(source, url, queue) as process:
        assert "timed out\nstatus 7\n" in output_of(process)
    assert stored(client, queue) == []


def waiting_calls(client, queue):
    return client.call("queue.stats", {"queue_name": queue})["logicalQueues"][0].get("lease_waiting", 0)


def test_a_child_that_outlives_the_worker_does_not_keep_its_lease_call_open(url, client, queue):
    source = """
        def fork(*_):
            if not os.fork():
                print("forked")
                time.sleep(600)

        signal.signal(signal.SIGUSR1, fork)
        Worker(QUEUE, print).run()
    """
    with program(source, url, queue) as process:
        until(lambda: waiting_calls(client, queue))
        process.send_signal(signal.SIGUSR1)
        assert process.stdout.readline() == "forked\n"
        process.kill()
        until(lambda: not waiting_calls(client, queue), seconds=20)  # The call itself lasts 30 s.


def test_works_after_the_main_thread_has_ended(url, client, queue):
    source = """
        import atexit

        async def produce():
            async with AsyncClient() as client:
                await client.produce(QUEUE, "async")

        def handle(item):
            print(item.payload)
            if item.payload == "async":
                worker.stop()

        def late():
            threading.main_thread().join()
            Client().produce(QUEUE, "blocking")
            asyncio.run(produce())
            worker.run()

        worker = Worker(QUEUE, handle, concurrency=1)
        atexit.register(lambda: Client().produce(QUEUE, "at exit"))
        threading.Thread(target=late).start()
    """
    with program(source, url.replace("127.0.0.1", "localhost"), queue) as process:
        assert output_of(process) == "blocking\nasync\n"
    assert len(stored(client, queue)) == 1


def test_a_repeated_signal_keeps_the_grace_period_and_reaches_the_programs_handler(url, client, queue):
    client.produce(queue, 1)
    source = """
        def handle(item):
            for _ in range(2):
                os.kill(os.getpid(), signal.SIGTERM)
                signals.acquire()
            item.sleep(0.3)

        signals = threading.Semaphore(0)
        signal.signal(signal.SIGTERM, lambda *_: signals.release())
        worker = Worker(QUEUE, handle, concurrency=1)
        worker.run()
        print(worker.counts.completed)
    """
    with program(source, url, queue) as process:
        assert output_of(process) == "1\n"


@pytest.mark.parametrize("run", ["worker.run()", "asyncio.run(worker.run_async())"])
def test_ctrl_c_is_a_clean_stop(url, client, queue, run):
    client.produce(queue, 1)
    source = f"""
        signal.signal(signal.SIGINT, signal.default_int_handler)
        worker = Worker(QUEUE, lambda _: os.kill(os.getpid(), signal.SIGINT), concurrency=1)
        {run}
        print(worker.counts.completed, signal.getsignal(signal.SIGINT) is signal.default_int_handler)
    """
    with program(source, url, queue) as process:
        assert output_of(process) == "1 True\n"


def test_an_item_that_crashes_its_worker_takes_no_other_with_it(url, client, queue):
    source = """
        def handle(item):
            if item.payload == 0:
                time.sleep(0.2)
                os._exit(9)
            time.sleep(60 if item.attempts == 1 else 0.4)

        Worker(QUEUE, handle, concurrency=4).run()
    """
    name = f"{queue}-crashing"
    client.create_queue(name, dead_queue=queue, max_attempts=2, lease_timeout=2, retry_delay=0.001)
    try:
        client.produce_all(name, [NewItem(n, reference=str(n)) for n in range(4)])
        with program(source, url, name) as process:
            output_of(process, 9)
        # The last attempts get long leases, so that a stall cannot kill a healthy item.
        client.update_queue(name, lease_timeout=600)
        with program(source, url, name) as process:
            output_of(process, 9)
        expire_leases(client, name)
        with program(source, url, name):
            until(lambda: not stored(client, name) and stored(client, queue))
        dead = client.call("storage/items.list", {"queue_name": queue})["items"]
        assert [item["reference"] for item in dead] == ["0"]
    finally:
        client.delete_queue(name, force=True)


@pytest.fixture
def command(tmp_path, url, queue):
    (tmp_path / "tasks.py").write_text(
        "from querator import Worker\n"
        f"worker, empty = Worker({queue!r}), Worker('q')\n"
        "worker.handler(lambda item: print('got', item.payload))\n"
        "def make(): return worker\n"
    )
    return lambda target: running(sys.executable, "-m", "querator", target, cwd=tmp_path, QUERATOR_URL=url)


@pytest.mark.parametrize("target", ["tasks:worker", "tasks:make"])
def test_the_command_runs_a_worker_until_sigterm(command, client, queue, target):
    client.produce(queue, "mail")
    with command(target) as process:
        until(lambda: not stored(client, queue))
        process.terminate()
        output = output_of(process)
    assert "got mail" in output
    assert "completed=1" in output


@pytest.mark.parametrize(
    ("target", "message"),
    [
        ("tasks.py:worker", "such as shop.tasks:worker"),
        ("absent.tasks:worker", "no module 'absent.tasks'"),
        ("tasks:wroker", "its workers are ['worker', 'empty']"),
        ("tasks:Worker", "must be a Worker"),
        ("tasks:empty", "no handler"),
    ],
)
def test_the_command_says_what_is_wrong(command, target, message):
    with command(target) as process:
        assert message in output_of(process, 2)


@pytest.mark.parametrize(
    ("transport", "outcome"),
    [
        ("Blocking()", "create the transport and its client after the fork"),
        ("Async()", "create the transport and its client after the fork"),
        ("httpx.HTTPTransport()", "create the transport and its client after the fork"),
        ("httpx.AsyncHTTPTransport()", "create the transport and its client after the fork"),
        ("httpx.MockTransport(lambda _: httpx.Response(200, json={}))", "sent"),
        ("FakeQueue()", "sent"),
    ],
)
def test_a_transport_that_may_have_connections_is_refused_after_a_fork(url, queue, transport, outcome):
    source = f"""
        import httpx
        from querator.testing import FakeQueue

        class Blocking(httpx.BaseTransport):
            def handle_request(self, request):
                return httpx.Response(200, json=dict())

        class Async(httpx.AsyncBaseTransport):
            async def handle_async_request(self, request):
                return httpx.Response(200, json=dict())

        transport = {transport}
        client = Client(transport=transport)
        client.produce(QUEUE, 1)
        if not os.fork():
            for each in client, Client(transport=transport):
                try:
                    each.produce(QUEUE, 2)
                    print("sent")
                except RuntimeError as error:
                    print(error)
            os._exit(0)
        os.wait()
        client.produce(QUEUE, 3)
    """
    with program(source, url, queue) as process:
        assert output_of(process).count(outcome + "\n") == 2


@pytest.mark.parametrize("run", ["worker.run()", "asyncio.run(worker.run_async())"])
def test_a_repeated_signal_does_not_kill_the_program_after_an_idle_worker_has_stopped(run):
    source = f"""
        import httpx

        async def no_items(request):
            polling.set()
            await asyncio.sleep(0.01)
            return httpx.Response(200, json=dict())

        def kill_twice():
            polling.wait()
            os.kill(os.getpid(), signal.SIGTERM)
            returned.wait(0.5)
            os.kill(os.getpid(), signal.SIGTERM)

        polling, returned = threading.Event(), threading.Event()
        killer = threading.Thread(target=kill_twice)
        killer.start()
        worker = Worker(QUEUE, print, client=Client(transport=httpx.MockTransport(no_items)))
        {run}
        returned.set()
        killer.join()
        print("cleaned up", signal.getsignal(signal.SIGTERM) is signal.SIG_DFL)
    """
    with program(source, "http://querator.invalid", "q") as process:
        assert output_of(process) == "cleaned up True\n"
