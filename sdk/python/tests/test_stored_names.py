"""Classes keep the module names under which they are stored. tests/compatibility compares with a release."""

import inspect
import pickle
import re
import subprocess
import sys

import pytest

from querator import Dead, NewItem, Reject
from querator._stored_names import STORED_NAMES
from querator.testing import run_item

DEFINITIONS = [each for definitions in STORED_NAMES.values() for each in definitions]


def test_the_error_of_a_job_names_the_stored_module():
    def handle(item):
        raise Dead("attempts", "no card")

    assert run_item(handle, 1).error == "querator._results.Dead: the item is dead (attempts): no card"


def test_a_pickle_loads_in_a_process_that_has_not_imported_the_package():
    data = pickle.dumps([Reject("no card"), NewItem(7)])
    source = "import pickle, sys; print(*map(type, pickle.load(sys.stdin.buffer)))"

    printed = subprocess.check_output([sys.executable, "-c", source], input=data).decode()

    names = ["_verdicts.Reject", "_items.NewItem"]
    assert printed.strip() == " ".join(f"<class 'querator.{each}'>" for each in names)


def test_a_function_is_found_as_a_django_migration_names_it():
    source = "import querator._jobs; print(querator._jobs.new_alias.__module__)"

    assert subprocess.check_output([sys.executable, "-c", source], text=True).strip() == "querator._jobs"


@pytest.mark.parametrize("each", DEFINITIONS)
def test_the_source_is_found_under_the_stored_name(each):
    assert re.search(rf"^(class|def) {each.__name__}\b", inspect.getsource(each), re.MULTILINE)
