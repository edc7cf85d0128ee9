"""Refuses a step or an enqueue inside a database transaction, because a rollback would not take it back."""

import sys

from .step_call import StepCall

_PROBLEM = "a step runs inside a database transaction, whose rollback would undo the work of a stored step"


def require_no_transaction(call: StepCall) -> None:
    ask_for_transaction(call, "move the transaction into the step")
    if _is_in_django_transaction():
        call.reject(f"{_PROBLEM}; move transaction.atomic into the step")


def ask_for_transaction(call: StepCall, advice: str) -> None:
    """Asks the option `in_transaction`."""
    if check := call.attempt.policy.in_transaction:
        try:
            is_open = check()
        except Exception as error:  # The handler would mistake it for the step's error.
            call.fail(error)
        if is_open:
            call.reject(f"{_PROBLEM}; {advice}")


def refuse_enqueue_in_atomic() -> None:
    """The enqueue cannot wait for the commit, because it returns the id that a node has chosen."""
    if _is_in_django_transaction():
        raise RuntimeError(
            "a job that is enqueued inside transaction.atomic could run before the commit, or after a "
            "rollback; call transaction.on_commit(lambda: task.enqueue(...)), or insert task.outbox_row(...)"
        )


def _is_in_django_transaction() -> bool:
    """The transaction around a `TestCase` does not count, as with Django's `atomic(durable=True)`."""
    connections = getattr(sys.modules.get("django.db"), "connections", None)
    if connections is None or not sys.modules["django.conf"].settings.configured:
        return False
    blocks = (block for each in connections.all(initialized_only=True) for block in each.atomic_blocks)
    return any(not getattr(block, "_from_testcase", False) for block in blocks)
