"""Points the release's Python tests at the private modules that have moved since. Only imports change."""

import re
from pathlib import Path

# Empty this table when the checks switch to a release that has the new names.
MOVED: dict[str, str] = {}


def update_imports(file: Path) -> None:
    text = file.read_text("utf-8")
    text = re.sub(r"(?<=from querator\.)\w+(?= import )", lambda old: MOVED.get(old[0], old[0]), text)
    file.write_text(re.sub(r"(?m)^from querator import ([\w, ]+)$", _import_modules, text), "utf-8")


def _import_modules(statement: re.Match[str]) -> str:
    """Keeps the statement on one line, so that failures have the line numbers of the release."""
    return "; ".join(
        f"import querator.{MOVED[name]} as {name}" if name in MOVED else f"from querator import {name}"
        for name in statement[1].split(", ")
    )
