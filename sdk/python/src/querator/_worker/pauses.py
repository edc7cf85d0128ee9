"""Notices that the process was frozen, because a response that has waited in its socket is out of date."""

import math
import time

_PAUSE_SECONDS = 1.0


class Pauses:
    """Owned by the worker's loop, which calls `note_awake` several times a second."""

    def __init__(self) -> None:
        self._awake_at = time.monotonic()
        self._paused_at = self._resumed_at = -math.inf

    def note_awake(self) -> None:
        now = time.monotonic()
        if now - self._awake_at > _PAUSE_SECONDS:
            self._paused_at, self._resumed_at = self._awake_at, now
        self._awake_at = now

    def unread_seconds(self) -> float:
        """How long a response that is read now may have been waiting."""
        self.note_awake()
        return self._awake_at - self._paused_at if self._awake_at - self._resumed_at < _PAUSE_SECONDS else 0
