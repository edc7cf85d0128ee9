"""Checks that the released Python SDK and today's read the class names and pickles that the other stores.

`stored_names.py write FILE` runs with one SDK on its path, and `stored_names.py read FILE` with the other.
Both print the path of their SDK, and the stored names of its classes and functions.
"""

import inspect
import pickle
import sys
from dataclasses import replace
from pathlib import Path
from typing import Any

import querator
from querator import Client, Done, Flow, NewItem, Reject, Split, Tasks, Tenant

# These hold connections or code, so their pickles load only in the version that wrote them.
NEVER_STORED = {"AsyncClient", "Client", "Failed", "Item", "Job", "Tasks", "Worker"}

tasks = Tasks("mail", client=Client("http://mail.invalid"))


@tasks.task(max_attempts=3, cron="0 8 * * *")
def send(to: str = "ada") -> str:
    return to


def stored_definitions() -> list[Any]:
    errors: list[type] = [BaseException]
    for each in errors:
        errors += type.__subclasses__(each)
    public = [getattr(querator, name) for name in querator.__all__ if name not in NEVER_STORED]
    found = [each for each in (*errors, *public) if isinstance(each, type) or inspect.isfunction(each)]
    return [each for each in dict.fromkeys(found) if each.__module__.startswith("querator.")]


def values() -> list[object]:
    flow = Flow(tenants={"acme": Tenant(paused=True)})
    # Previous release: its items have another default for `protect_started`, which a pickle keeps.
    item, part = (replace(each, protect_started=True) for each in (NewItem({"to": "ada"}), send.item("ada")))
    return [item, Done(1), Split([part]), flow]


def write(file: Path) -> None:
    file.write_bytes(pickle.dumps([values(), send, Reject("no card")]))


def read(file: Path) -> None:
    data, task, error = pickle.loads(file.read_bytes())
    assert data == values()
    assert task is send
    assert (type(error), str(error)) == (Reject, "no card")


if __name__ == "__main__":
    {"write": write, "read": read}[sys.argv[1]](Path(sys.argv[2]))
    print(querator.__file__)
    for each in stored_definitions():
        assert pickle.loads(pickle.dumps(each)) is each, f"{each} cannot be imported by its name"
        print(f"{each.__module__}.{each.__qualname__}")
