"""Runs the checks of bin/check-compatibility, and prints one line for each."""

import sys
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import interfaces
import metrics
import programs
from workspace import CheckFailed, Release

# The slowest checks come first, so that the others run beside them.
CHECKS = {
    "python-tests": programs.python_tests,
    "python-hosts": programs.python_hosts,
    "typescript-tests": programs.typescript_tests,
    "java-tests": programs.java_tests,
    "metrics": metrics.compare,
    "examples": programs.other_examples,
    "python-workflows": programs.python_workflows,
    "java-api": interfaces.java_api,
    "typescript-api": interfaces.typescript_api,
    "python-api": interfaces.python_api,
    "protobuf": interfaces.protobuf,
    "commands": interfaces.commands,
}
PARALLEL_CHECKS = 3


def passes(release: Release, name: str) -> bool:
    started = time.monotonic()
    try:
        summary = CHECKS[name](release)
    except Exception as error:
        details = error if isinstance(error, CheckFailed) else traceback.format_exc()
        print(f"FAILED {name}\n{details}\n", flush=True)
        return False
    print(f"ok     {name}: {summary} ({time.monotonic() - started:.0f} s)", flush=True)
    return True


def main(commit: str, *names: str) -> None:
    if not CHECKS.keys() >= set(names):
        sys.exit(f"usage: bin/check-compatibility [CHECK…], where the checks are: {' '.join(CHECKS)}")
    try:
        release = Release(commit)
    except CheckFailed as error:
        sys.exit(str(error))
    with ThreadPoolExecutor(PARALLEL_CHECKS) as pool:
        results = list(pool.map(partial(passes, release), names or CHECKS))
    if not all(results):
        sys.exit(f"{results.count(False)} of {len(results)} compatibility checks failed")


if __name__ == "__main__":
    main(*sys.argv[1:])
