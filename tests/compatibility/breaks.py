"""Reads what this checkout breaks on purpose: intended-breaks.txt and upgrade-steps.toml."""

import re
import tomllib
from collections.abc import Iterable
from pathlib import Path

from workspace import HERE, CheckFailed, Release, require_none

COMPARISONS = ("java-api", "python-api", "python-names", "typescript-api", "protobuf", "commands", "metrics")

# The release's SDKs must stay as they are, because its workers run beside today's.
PROGRAMS = (
    "examples/**/*",
    "README.md",
    "docs/**/*.md",
    "sdk/*/README.md",
    "sdk/python/tests/**/*.py",
    "sdk/typescript/test/*.js",
)


def _entries(check: str) -> list[str]:
    entries = []
    for line in (HERE / "intended-breaks.txt").read_text("utf-8").splitlines():
        if not line.strip() or line.startswith("#"):
            continue
        name, _, text = line.partition(" ")
        if name not in COMPARISONS or not text.strip():
            raise CheckFailed(f"intended-breaks.txt needs one of {COMPARISONS} and a text, but has: {line}")
        if name == check:
            entries.append(text.strip())
    return entries


def _matches(entry: str, found: str) -> bool:
    return re.search(".*".join(map(re.escape, entry.split("*"))), found) is not None


def is_intended(check: str, found: str) -> bool:
    return any(_matches(entry, found) for entry in _entries(check))


def require_intended(check: str, breaks: Iterable[str]) -> None:
    """Fails for each break that is not listed, and for each of the check's entries that matches no break."""
    found = set(breaks)
    unused = [entry for entry in _entries(check) if not any(_matches(entry, each) for each in found)]
    require_none(
        [each for each in found if not is_intended(check, each)]
        + [f"this entry of intended-breaks.txt matches nothing: {check} {entry}" for entry in unused]
    )


def apply_upgrade_steps(release: Release) -> None:
    steps: dict[str, str] = tomllib.loads((HERE / "upgrade-steps.toml").read_text("utf-8"))
    files = [file for pattern in PROGRAMS for file in release.sources.glob(pattern) if file.is_file()]
    for old, new in steps.items():
        if sum(_replace(file, old, new) for file in files) == 0:
            raise CheckFailed(f"this line of upgrade-steps.toml matches nothing: {old}")


def _replace(file: Path, old: str, new: str) -> int:
    text, count = re.subn(old, new, file.read_text("utf-8"))
    if count:
        file.write_text(text, "utf-8")
    return count
