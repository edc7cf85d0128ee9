"""The error of a call."""

from collections.abc import Mapping
from typing import Literal

Outcome = Literal["not-executed", "unknown"]


class QueratorError(Exception):
    """A call was refused, or no node answered in time."""

    code: int
    """The HTTP status; 0 if there was no answer."""
    outcome: Outcome
    """`not-executed`: nothing has changed. `unknown`: the call may have taken effect."""
    reason: str
    """Why the node refused, such as `paused` or `quota`; empty if it did not say.

    The client itself sets `unreachable` if it could not connect, `certificate` if a TLS certificate was not
    accepted, and `proxy` if the response did not come from a node.
    """
    details: Mapping[str, str]
    """The `details` of the node's answer."""

    def __init__(
        self,
        message: str,
        code: int = 0,
        outcome: Outcome = "not-executed",
        details: Mapping[str, str] | None = None,
    ) -> None:
        super().__init__(message)
        self.code = code
        self.outcome = outcome
        self.details = details or {}
        self.reason = self.details.get("reason", "")

    @property
    def temporary(self) -> bool:
        """Whether the same call may succeed later, or on another node."""
        if self.reason in ("deleted", "certificate"):
            return False
        return self.code in (0, 408, 429, 453, 454, 500) or self.code > 501


def exceeds_limit(error: QueratorError) -> bool:
    """Whether a checkpoint was refused because its job has no room for it."""
    return "limit" in error.details


def ends_worker(error: QueratorError) -> bool:
    """Whether a worker that continued would repeat every item, or get none. Only a node can refuse a key."""
    return (error.code in (401, 403) and error.reason != "proxy") or error.reason == "too-old"
