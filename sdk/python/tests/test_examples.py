"""Runs the README's program and those in examples/ as they are."""

import asyncio
import os
import re
import runpy
import subprocess
import sys
from contextlib import asynccontextmanager, nullcontext
from pathlib import Path
from subprocess import PIPE, STDOUT

import httpx
import pytest
from aiosmtpd.smtp import SMTP
from support import expire_leases, output_of, running, until
from worlds import Effects

from querator import Dead, Reject, Tasks, current_item
from querator.testing import Simulation

PACKAGE = Path(__file__).parents[1]
EXAMPLES = PACKAGE.parents[1] / "examples"


def run(test):
    return asyncio.run(asyncio.wait_for(test, 120))


def stdout_of(url, *arguments):
    environment = os.environ | {"QUERATOR_URL": url}
    return subprocess.check_output(
        [sys.executable, "-u", *arguments], env=environment, text=True, timeout=120
    )


@asynccontextmanager
async def python(*arguments, **environment):
    process = await asyncio.create_subprocess_exec(
        sys.executable, "-u", *arguments, env=os.environ | environment, stdout=PIPE, stderr=STDOUT
    )
    try:
        yield process
    finally:
        if process.returncode is None:
            process.kill()
        await process.communicate()


def test_readme(url, queue):
    async def check():
        program = re.search(r"```python\n(.*?)```", (PACKAGE / "README.md").read_text("utf-8"), re.DOTALL)[1]
        async with python("-c", program.replace('"email"', repr(queue)), QUERATOR_URL=url) as process:
            await process.stdout.readuntil(b"sending to ada@example.com")
            process.terminate()
            assert await process.wait() == 0

    run(check())


def test_guide(url, client, queue, tmp_path):
    guide = (PACKAGE.parents[1] / "docs/guides/python.md").read_text("utf-8")
    shop, producer, _, test = re.findall(r"```python\n(.*?)```", guide, re.DOTALL)
    printed = re.search(r"```text\n(.*?)```", guide, re.DOTALL)[1]
    client.put_queue(queue, keep=600)
    (tmp_path / "shop.py").write_text(shop.replace('"shop"', repr(queue)))
    command = ("-m", "querator", "shop:tasks", "--concurrency", "20")
    with running(sys.executable, *command, cwd=tmp_path, QUERATOR_URL=url) as worker:
        with running(sys.executable, "-c", f"{producer}\n{test}", cwd=tmp_path, QUERATOR_URL=url) as process:
            assert output_of(process) == printed
        worker.terminate()
        assert "concurrency=20" in output_of(worker)
    assert [each.name for each in client.list_schedules(queue)] == ["revenue"]


@pytest.mark.parametrize(
    ("program", "printed"),
    [
        ("report.py", r"(\d/4\n)+/reports/2026.pdf\n"),
        ("pipeline.py", r"\['ONE', 'THREE', 'TWO'\]\n"),
        ("video.py", r"holiday: 1000 segments, 0.ts to 999.ts\n"),
    ],
)
def test_workflows(url, program, printed):
    text = stdout_of(url, EXAMPLES / "workflows" / program)
    assert re.fullmatch(printed, text), text


def test_events_are_not_delivered_again_at_the_next_start(url, client):
    def search():
        return next(each for each in client.list_subscriptions("events") if each.name == "search")

    first = stdout_of(url, EXAMPLES / "workflows/events.py")
    since = search().since
    second = stdout_of(url, EXAMPLES / "workflows/events.py")

    printed = r"billing got order.paid\n(notices got order.\w+\n){2}(search got order.\w+\n){2}"
    assert re.fullmatch(printed, first), first
    assert sorted(second.splitlines()) == sorted(first.splitlines())
    assert search().since == since


def test_order_saga(url):
    text = stdout_of(url, EXAMPLES / "order-saga/saga.py")
    steps = {name: re.findall(f"{name}: (.*)", text) for name in ("book", "lamp", "piano", "yacht", "horse")}
    assert steps == {
        "book": ["reserved", "charged", "shipped", "delivered"],
        "lamp": ["reserved", "charged", "refunded", "back in stock", "undone (no such address)"],
        "piano": ["reserved", "charged", "shipped", "delivered"],
        "yacht": ["reserved", "back in stock", "undone (not approved)"],
        "horse": ["reserved", "back in stock", "undone (the customer has called)"],
    }


@pytest.mark.parametrize("reason", ["expired", "attempts"])
def test_order_saga_releases_its_goods_when_no_worker_sees_its_end(client, queue, capsys, reason):
    example = {"__name__": "saga"}
    exec((EXAMPLES / "order-saga/saga.py").read_text().replace("saga-orders", queue), example)
    tasks = example["tasks"]
    tasks.client = client
    # A worker that stops with its only slot in use leaves no lease call that could take the job again.
    worker = tasks.worker(concurrency=1, middleware=[lambda _: nullcontext(worker.stop())])
    with worker:
        job = example["order"].enqueue("piano", 9000, "2 Main Street")
        until(job.awaited_signals)

    if reason == "expired":
        client.put_queue(queue, expire_timeout=3, lease_timeout=1)
        job.signal("approval", True)
        client.put_queue(queue, expire_timeout=3600, lease_timeout=60)  # The handler's job must not expire.
    else:
        client.put_queue(queue, max_attempts=1)
        job.signal("approval", True)
        # This is the last worker, which crashes after the charge and before it has stored that step.
        lease = {"queue_name": queue, "client_id": "crashing", "batch_size": 1, "request_timeout": "30s"}
        client.call("queue.lease", lease)
        example["request"](f"{job.id}/charge", "piano: charged")
        expire_leases(client, queue)
    with pytest.raises(Dead) as dead:
        job.result(60)
    with tasks.worker():
        example["outcome"](job)

    refund = ["charged", "refunded"] if reason == "attempts" else []
    assert dead.value.reason == reason
    assert re.findall("piano: (.*)", capsys.readouterr().out) == ["reserved", *refund, "back in stock"]


def test_order_saga_charges_again_when_it_is_restarted_after_a_refund(capsys):
    example = {"__name__": "saga"}
    exec((EXAMPLES / "order-saga/saga.py").read_text(), example)
    with Simulation(example["tasks"]) as simulation:
        example["order"].enqueue("lamp", 60, "")
        simulation.run()
        simulation.client.redrive("saga-orders-dead", resume=False)
        simulation.run()

    steps = ["reserved", "charged", "refunded", "back in stock"]
    assert re.findall("lamp: (.*)", capsys.readouterr().out) == steps * 2


def test_agent(url):
    text = stdout_of(url, EXAMPLES / "agent/agent.py")
    assert text.endswith("find_order succeeded, refund succeeded, close_account was refused\n")


def test_agent_repeats_nothing_after_crashes(capsys):
    example = runpy.run_path(EXAMPLES / "agent/agent.py")
    with Simulation(example["tasks"], crash_after_steps=True, compare_replays=True) as simulation:
        job = example["agent"].enqueue("Help")
        simulation.run(example["REMINDER_SECONDS"])
        for _ in range(2):
            [approval] = job.awaited_signals()
            job.signal(approval, True)
            simulation.run(0)
        assert job.status() == "completed"
    assert capsys.readouterr().out.splitlines() == [
        "the model reads a history of 1",
        "calling find_order",
        "the model reads a history of 3",
        "reminder: refund needs an approval",
        "calling refund",
        "the model reads a history of 5",
        "calling close_account",
        "the model reads a history of 7",
    ]


@pytest.mark.long
def test_training_resumes_to_the_same_weights(url):
    _, after_kill = stdout_of(url, EXAMPLES / "training/training.py").split("was killed in epoch 13")
    assert re.search(r"starting with (\d+)", after_kill)[1] == "12"
    assert int(re.search(r"accuracy on new points: (\d+)%", after_kill)[1]) >= 90
    assert "same weights as without the crash: True" in after_kill


@pytest.mark.parametrize(
    "page", ["README.md", "docs/guides/workflows.md", "docs/getting-started/migrating.md"]
)
def test_first_program_of_page(url, client, queue, page):
    text = (EXAMPLES.parent / page).read_text("utf-8")
    source, printed = re.search(r"```python\n(.*?)```\s*```text\n(.*?)```", text, re.DOTALL).groups()
    source = re.sub(r'Tasks\("\w+"', f'Tasks("{queue}-new"', source)
    assert stdout_of(url, "-c", source) == printed
    client.delete_queue(f"{queue}-new", force=True)


def test_first_program_of_the_guide_to_failure_handlers(capsys):
    text = (EXAMPLES.parent / "docs/guides/failure-handlers.md").read_text("utf-8")
    source, printed = re.search(r"```python\n(.*?)```\s*```text\n(.*?)```", text, re.DOTALL).groups()
    exec(source, {"__name__": "guide"})
    assert capsys.readouterr().out == printed


def run_from_workflow_guide(pattern, **names):
    """Runs the code blocks that match the pattern, and returns their variables."""
    text = (EXAMPLES.parent / "docs/guides/workflows.md").read_text("utf-8")
    tasks = Tasks("orders", keep=600)
    names |= {"tasks": tasks, "current_item": current_item, "Reject": Reject}
    for block in re.findall(r"```python\n(.*?)```", text, re.DOTALL):
        if re.search(pattern, block):
            exec(block, names)
    return names


@pytest.mark.parametrize(("status", "fallback"), [(402, ["invoice"]), (403, [])])
def test_fallback_of_the_guide(status, fallback):
    request = httpx.Request("POST", "https://bank.example.com")
    error = httpx.HTTPStatusError("refused", request=request, response=httpx.Response(status))
    effects = Effects()
    card = effects.step("card", *[error] * 3)
    names = run_from_workflow_guide(
        "def pay", charge=lambda key: card(), send_invoice=effects.step("invoice")
    )
    with Simulation(names["tasks"], crash_after_steps=True) as simulation:
        names["pay"].enqueue()
        simulation.run()
    assert effects == ["card", "card", "card", *fallback]


def test_reminders_of_the_guide():
    effects = Effects()
    run_from_workflow_guide("review", send_reminder=effects.step("mail"))
    assert effects == ["mail", "mail"]


@pytest.mark.parametrize(
    ("approvals", "charged"), [([True, True, True], 3), ([True], 1), ([True, "False", True], 1)]
)
def test_loop_of_the_guide_charges_once_for_each_approval(approvals, charged):
    keys = []
    names = run_from_workflow_guide("def instalments", charge=lambda key: keys.append(key))

    with Simulation(names["tasks"], crash_after_steps=True) as simulation:
        job = names["instalments"].enqueue(3)
        for n, approval in enumerate(approvals):
            job.signal(f"approval-{n}", approval)
        simulation.run()

    assert [key.rpartition("/")[2] for key in keys] == [f"charge-{n}" for n in range(charged)]


class Mailbox(asyncio.Queue):
    async def handle_DATA(self, server, session, envelope):
        self.put_nowait(envelope)
        return "250 OK"


def test_fastapi_mail(url):
    async def check():
        mailbox, loop = Mailbox(), asyncio.get_running_loop()
        smtp = await loop.create_server(lambda: SMTP(mailbox, hostname="localhost"), "127.0.0.1", 0)
        command = ("-m", "uvicorn", "--app-dir", EXAMPLES / "fastapi-mail", "--port", "0", "app:app")
        address = f"127.0.0.1:{smtp.sockets[0].getsockname()[1]}"
        async with smtp, python(*command, QUERATOR_URL=url, SMTP_SERVER=address) as process:
            await process.stdout.readuntil(b"running on ")
            app = (await process.stdout.readline()).split()[0].decode()
            answer = httpx.post(
                f"{app}/signup", json={"email": "ada@example.com"}, timeout=60, trust_env=False
            )
            mail = await mailbox.get()
            assert mail.rcpt_tos == ["ada@example.com"]
            assert answer.json()["mail"] in mail.content.decode()
            process.terminate()
            assert b"shutdown complete" in (await process.communicate())[0]

    run(check())
