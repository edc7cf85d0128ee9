"""Keeps a child's resource tracker from removing the shared memory of other processes."""

import sys
from multiprocessing import resource_tracker


def track_only_created_segments() -> None:
    """Python also tracks a segment that a process has only attached to, and removes it afterwards."""
    register, unregister = resource_tracker.register, resource_tracker.unregister

    def register_if_created(name: str, rtype: str) -> None:
        # The caller is `SharedMemory.__init__`, and the handler's code may not pass `track=False`.
        if rtype != "shared_memory" or sys._getframe(1).f_locals.get("create", True):
            register(name, rtype)

    def unregister_any(name: str, rtype: str) -> None:
        if rtype == "shared_memory":  # The tracker would print a KeyError for a name that it does not have.
            register(name, rtype)
        unregister(name, rtype)

    vars(resource_tracker).update(register=register_if_created, unregister=unregister_any)
