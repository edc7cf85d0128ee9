"""Describes a handler's exception in one text, including the exceptions that are nested in it."""

import os
import re
import traceback
from collections.abc import Sequence
from contextlib import suppress
from itertools import filterfalse

_EXCEPTIONS_MAX = 8
_NESTED_CHARACTERS_MAX = 600  # A node keeps 2,000 bytes, and a long outer message must not hide its cause.
_TRACES_MAX = 3
_MESSAGE_CHARACTERS_MAX = 2000
_CAUGHT = "A step's error ends the attempt, but "
_BEFORE_NOTE_BYTES_MAX = 1200
_CREDENTIALS = [
    re.compile(each, re.IGNORECASE | re.ASCII)
    for each in (
        r'(://)[^\s/"]+(?=@)',
        r"""(authorization["']?[:=] ?["'\[]?(?:basic|bearer|token) )[\w.~+/=-]+""",
        r"(\bbearer )(?![a-z]{1,15}\.?(?:[\s,:;=]|$))[\w.~+/=-]+",  # An ordinary word is no token.
        r"""((?:password|passwd|secret|token|api[_-]?key|signature|[?&]key|[?&]sig)=["']?)[^\s&;,"')]+""",
        r"(\n\[parameters: ).+(?=\])",  # SQLAlchemy prints the values of a failed statement on one line.
    )
]
SDK_FOLDER = os.path.dirname(os.path.dirname(__file__)) + os.sep


def safe_str(value: object) -> str:
    try:
        return str(value)
    except BaseException:
        return f"<unprintable {type(value).__name__}>"


def without_credentials(text: str) -> str:
    """Masks the user info of URLs, bearer tokens, parameters such as `password=`, and those of SQL."""
    for pattern in _CREDENTIALS:
        text = pattern.sub(r"\1***", text)
    return text


def masked_traceback(error: BaseException) -> str | None:
    """It is `None` if neither the error nor its causes have credentials in their text."""
    if all(without_credentials(text) == text for text in map(safe_str, with_causes(error))):
        return None
    return without_credentials("".join(traceback.format_exception(error))).rstrip()


def storable_text(text: str) -> str:
    return text[:_MESSAGE_CHARACTERS_MAX].replace("\0", " ").encode(errors="replace").decode()


def members(error: BaseException) -> Sequence[BaseException]:
    """The members of an exception group."""
    return error.exceptions if isinstance(error, BaseExceptionGroup) else ()


def leaves_of(raised: BaseException) -> list[BaseException]:
    leaves, pending = [], [raised]
    while pending:
        error = pending.pop()
        if inner := members(error):
            pending += reversed(inner)
        else:
            leaves.append(error)
    return leaves


def describe(error: BaseException) -> str:
    """For example `RuntimeError: upload failed; caused by OSError: disk full`. Never raises."""
    return with_caught_note(_describe(error, []), error)


def note_caught(error: BaseException, catcher: str) -> None:
    """Adds a note to the error of a step. `add_note` would fail for a frozen dataclass."""
    note = f"{_CAUGHT}{catcher} and tried to continue. To recover, give that step attempts and catch Reject."
    vars(error)["__notes__"] = [*(each for each in _notes(error) if not _is_caught_note(each)), note]


def with_caught_note(text: str, error: BaseException) -> str:
    """Shortens the text, because a node would otherwise cut the note off."""
    notes = (note for each in with_causes(error) for note in _notes(each))
    if (note := next(filter(_is_caught_note, notes), None)) is None:
        return text
    start = without_credentials(text).encode(errors="replace")[:_BEFORE_NOTE_BYTES_MAX]
    return f"{start.decode(errors='ignore')}\n{note}".lstrip()


def _notes(error: BaseException) -> list[object]:
    return notes if isinstance(notes := vars(error).get("__notes__"), list) else []


def _is_caught_note(line: object) -> bool:
    return isinstance(line, str) and line.startswith(_CAUGHT)


def _describe(error: BaseException, seen: list[BaseException]) -> str:
    def is_wanted(other: BaseException) -> bool:
        return len(seen) < _EXCEPTIONS_MAX and not any(other is each for each in seen)

    seen.append(error)
    nested = ""
    if inner := [_describe(each, seen) for each in members(error) if is_wanted(each)]:
        nested += f" [{' | '.join(dict.fromkeys(inner))}]"
    cause = cause_of(error)
    if cause is not None and is_wanted(cause):
        nested += f"; caused by {_describe(cause, seen)}"
    own = without_credentials(_own_text(error))
    return own[: _NESTED_CHARACTERS_MAX if nested else None] + nested


def _own_text(error: BaseException) -> str:
    try:
        return "".join(filterfalse(_is_caught_note, traceback.format_exception_only(error))).strip()
    except BaseException:
        return f"{type(error).__name__}: {safe_str(error)}"


def cause_of(error: BaseException) -> BaseException | None:
    return error.__cause__ if error.__suppress_context__ else error.__context__


def stack_trace(error: BaseException, bytes_max: int) -> str:
    """The tracebacks of an exception and its causes, to be appended to its description. Never raises.

    If they are too long, the frames that are nearest to each `raise` are kept.
    """
    try:
        traces = [(each, frames) for each in with_causes(error) if (frames := _frames(each))][:_TRACES_MAX]
        text = ""
        for index, (each, frames) in enumerate(traces):
            of = "" if each is error else f" of {type(each).__name__}"
            room = (bytes_max - _size(text)) // (len(traces) - index)
            text += _cut(f"\nTraceback{of} (most recent call last):", frames, room)
        return text
    except BaseException:
        return ""


def with_causes(error: BaseException) -> list[BaseException]:
    found = [error]
    for each in found:
        with suppress(Exception):  # Any attribute of an exception can be a property that raises.
            for inner in (*members(each), cause_of(each)):
                if (
                    inner is not None
                    and len(found) < _EXCEPTIONS_MAX
                    and all(inner is not one for one in found)
                ):
                    found.append(inner)
    return found


def _frames(error: BaseException) -> list[str]:
    stack = [
        each for each in traceback.extract_tb(error.__traceback__) if not each.filename.startswith(SDK_FOLDER)
    ]
    return ["\n" + each.rstrip() for each in traceback.format_list(stack)]


def _cut(heading: str, frames: list[str], bytes_max: int) -> str:
    kept = ""
    for frame in reversed(frames):
        if _size(f"{heading}\n  ...{frame}{kept}") > bytes_max:
            return f"{heading}\n  ...{kept}" if kept else ""
        kept = frame + kept
    return heading + kept


def _size(text: str) -> int:
    return len(text.encode(errors="replace"))
