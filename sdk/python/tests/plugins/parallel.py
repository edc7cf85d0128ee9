"""A pytest plugin for runs with pytest-xdist. It also works with the tests of a release."""

import os
from contextlib import ExitStack

import pytest

from querator.testing import local_node


def pytest_xdist_setupnodes(config):
    """Starts one node for all processes of a parallel run."""
    if os.environ.get("QUERATOR_COMMAND") and not os.environ.get("QUERATOR_TEST_URL"):
        stack = ExitStack()
        config.add_cleanup(stack.close)
        os.environ["QUERATOR_TEST_URL"] = stack.enter_context(local_node())


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport():
    """Some tests log half of a surrogate pair, which pytest-xdist cannot send to its main process."""
    report = yield
    report.sections = [(name, text.encode(errors="replace").decode()) for name, text in report.sections]
    return report
