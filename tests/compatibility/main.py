"""Runs the checks of bin/check-compatibility, and prints one line for each."""

import os
import sys
import time
import traceback
from concurrent.futures import ProcessPoolExecutor
from functools import partial

import interfaces
import metrics
import programs
from breaks import apply_upgrade_steps
from workspace import CheckFailed, Release

# The slowest checks come first, so that the others run beside them.
CHECKS = {
    "python-examples": programs.python_examples,
    "typescript-examples": programs.typescript_examples,
    "metrics": metrics.compare,
    "java-examples": programs.java_examples,
    # Its node must unpack PostgreSQL within a time limit, so it starts after the busiest phase.
    "python-hosts": programs.python_hosts,
    "typescript-hosts": programs.typescript_hosts,
    "python-workflows": programs.python_workflows,
    "typescript-workflows": programs.typescript_workflows,
    "java-api": interfaces.java_api,
    "typescript-api": interfaces.typescript_api,
    "python-api": interfaces.python_api,
    "python-names": programs.python_names,
    "protobuf": interfaces.protobuf,
    "commands": interfaces.commands,
}
# The checks with hosts spend most of their time on installing those hosts.
QUICK_CHECKS = tuple(name for name in CHECKS if not name.endswith("-hosts"))
PARALLEL_CHECKS = 4


def processor_seconds() -> float:
    """The time of this process, which runs one check at a time, and of its children that have ended."""
    times = os.times()
    return times.user + times.system + times.children_user + times.children_system


def passes(release: Release, name: str) -> bool:
    started, used = time.monotonic(), processor_seconds()
    try:
        passed, outcome = True, CHECKS[name](release)
    except Exception as error:
        passed, outcome = False, str(error) if isinstance(error, CheckFailed) else traceback.format_exc()
    cost = f"({time.monotonic() - started:.0f} s, {processor_seconds() - used:.0f} processor seconds)"
    print(f"ok     {name}: {outcome} {cost}" if passed else f"FAILED {name} {cost}\n{outcome}\n", flush=True)
    return passed


def main(commit: str, *names: str) -> None:
    if names == ("--quick",):
        names = QUICK_CHECKS
    if not CHECKS.keys() >= set(names):
        sys.exit(f"usage: bin/check-compatibility [--quick | CHECK…]; the checks are: {' '.join(CHECKS)}")
    try:
        release = Release(commit)
        apply_upgrade_steps(release)
    except CheckFailed as error:
        sys.exit(str(error))
    with ProcessPoolExecutor(PARALLEL_CHECKS) as pool:
        results = list(pool.map(partial(passes, release), names or CHECKS))
    if not all(results):
        sys.exit(f"{results.count(False)} of {len(results)} compatibility checks failed")


if __name__ == "__main__":
    main(*sys.argv[1:])
