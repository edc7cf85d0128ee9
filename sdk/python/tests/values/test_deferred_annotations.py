"""Annotations are evaluated only when they are read, so they can name what does not exist at run time."""

import functools
import inspect
import sys
from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING, get_type_hints

import pytest
from support import output_of, running
from worlds import simulated

import querator
from querator import Again, Failed, Item, Tasks, Worker, testing
from querator.__main__ import load_worker
from querator._values.stored_values import argument_type, return_type
from querator.testing import Simulation, run_item

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

DAY = date(2030, 1, 2)


def test_a_task_can_name_a_class_that_is_defined_later():
    tasks = Tasks("shop", keep=600)

    @tasks.task
    def bill(order: Order) -> list[Order]:
        return [order]

    @dataclass
    class Order:
        due: date
        parent: Order | None = None

    with Simulation(tasks) as simulation:
        job = bill.enqueue(order := Order(DAY, Order(DAY)))
        simulation.run()
        assert job.result() == [order]


def test_a_task_can_name_a_lazy_import_that_is_circular(tmp_path):
    (tmp_path / "shop.py").write_text(
        "from querator import Tasks\n"
        "lazy from orders import Order\n"
        "tasks = Tasks('shop')\n"
        "@tasks.task\n"
        "def bill(order: Order): print(order)\n"
    )
    (tmp_path / "orders.py").write_text(
        "from dataclasses import dataclass\nfrom shop import bill\n@dataclass\nclass Order: number: int\n"
    )
    source = "from querator.testing import run_item; import shop, orders\n"
    source += "run_item(shop.tasks, shop.bill.item(orders.Order(17)))"

    with running(sys.executable, "-c", source, cwd=tmp_path) as process:
        assert output_of(process) == "Order(number=17)\n"


def test_a_task_has_the_annotations_of_its_function():
    @Tasks("shop").task
    def bill(due: date) -> int: ...

    assert get_type_hints(bill) == get_type_hints(bill.using(delay=1)) == {"due": date, "return": int}
    assert bill.__annotations__ == {"due": date, "return": int}


def test_only_the_item_of_a_handler_needs_a_known_type():
    def handle(item: Item[date], session: Session | None = None) -> Session:
        seen.append(item.payload)

    def unknown(item: Item[Session]): ...

    seen = []
    run_item(handle, DAY)
    run_item(functools.partial(handle, session=None), DAY)
    assert seen == [DAY, DAY]
    with pytest.raises(TypeError, match=r"known at run time.*Session"):
        Worker("shop", unknown)


@dataclass
class Request:
    session: Session


def test_an_unknown_type_is_reported_with_its_task_and_the_remedy():
    def direct(session: Session): ...
    def nested(request: Request): ...
    def handle(item: Item[Request]): ...

    for function in (direct, nested):
        (tasks := Tasks("shop")).task(function)
        with pytest.raises(NameError, match=rf"task '{function.__name__}'.*'Session'.*TYPE_CHECKING"):
            tasks.worker()
    with pytest.raises(NameError, match=r"handle.*'Session'.*TYPE_CHECKING"):
        Worker("shop", handle)


def test_import_module_registers_tasks_although_all_imports_are_lazy(tmp_path):
    (tmp_path / "shop.py").write_text(
        "import importlib\n"
        "from querator import Tasks\n"
        "tasks = Tasks('shop', keep=60)\n"
        "importlib.import_module('billing')\n"
    )
    (tmp_path / "billing.py").write_text("from shop import tasks\n@tasks.task\ndef bill(): print('billed')\n")
    source = "from querator import NewItem; from querator.testing import run_item; import shop\n"
    source += "run_item(shop.tasks, NewItem({}, kind='bill'))"

    with running(sys.executable, "-c", source, cwd=tmp_path, PYTHON_LAZY_IMPORTS="all") as process:
        assert output_of(process) == "billed\n"


def test_only_the_value_of_a_step_needs_a_known_type():
    def due(session: Session) -> date: ...

    assert return_type(due) is return_type(functools.partial(due, None)) is date
    with pytest.raises(TypeError, match="Session"):
        argument_type(due)


def test_a_cached_function_keeps_the_type_of_its_step():
    @functools.cache
    def due() -> date:
        return DAY

    seen = []
    simulated(lambda item: seen.append(item.once("due", due))).result()
    assert seen == [DAY]


def test_only_the_state_and_the_result_of_a_loop_need_known_types():
    def advance(day: date, session: Session | None = None) -> Again[date] | int:
        return Again(day.replace(day=3)) if day == DAY else day.day

    seen = []
    simulated(lambda item: seen.append(item.loop("days", advance, DAY))).result()
    assert seen == [3]


def test_a_failure_handler_needs_no_known_types():
    tasks, seen = Tasks("shop", keep=600), []

    @tasks.task(max_attempts=1)
    def bill():
        raise OSError

    @bill.on_failure(final=False)
    def undo(failed: Failed, session: Session | None = None):
        seen.append("undone")

    with Simulation(tasks) as simulation:
        bill.enqueue()
        simulation.run()
    assert seen == ["undone"]


def make_worker() -> Session:
    return Worker("shop", print)


def test_the_function_that_makes_a_worker_needs_no_known_types(monkeypatch):
    monkeypatch.setattr("logging.basicConfig", lambda **_: None)
    assert isinstance(load_worker([f"{__name__}:make_worker"]), Worker)


@pytest.mark.parametrize("module", [querator, testing])
def test_the_public_signatures_can_be_inspected(module):
    for each in (getattr(module, name) for name in module.__all__):
        members = inspect.getmembers(each) if inspect.isclass(each) else [("", each)]
        for _, member in members:
            if inspect.isfunction(member):
                inspect.signature(member)
