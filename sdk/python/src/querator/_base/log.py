"""The log of clients and workers."""

import functools
import logging
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from .error_text import masked_traceback, safe_str, without_credentials

if TYPE_CHECKING:
    from .._steps.item import Item

_ERROR_VALUES = ("error", "reason", "problem")
_logger = logging.getLogger("querator")


def log_info(message: str, **values: object) -> None:
    _log(logging.INFO, message, None, values)


def _mask_traceback(record: logging.LogRecord) -> bool:
    """A formatter prints `exc_text` if it is set. Error trackers still get the exception itself."""
    if record.exc_info and (error := record.exc_info[1]) is not None:
        record.exc_text = masked_traceback(error)
    return True


_logger.addFilter(_mask_traceback)


def warn(message: str, cause: BaseException | None = None, **values: object) -> None:
    """The values are in the text, and in the record's attribute `querator` for structured logs."""
    _log(logging.WARNING, message, cause, values)


@functools.lru_cache(maxsize=1024)
def warn_once(message: str, **values: str) -> None:
    warn(message, None, **values)


def warn_of_all(
    items: Sequence[Item[Any]], message: str, cause: BaseException | None, **values: object
) -> None:
    """Warns of a call of a batch handler."""
    subject = about(items[0]) if len(items) == 1 else {"queue": items[0].queue, "items": len(items)}
    _log(logging.WARNING, message, cause, subject | values)


def warn_of(item: Item[Any], message: str, cause: BaseException | None = None, **values: object) -> None:
    _log(logging.WARNING, message, cause, about(item) | values)


def log_error(message: str, cause: BaseException | None = None, stack: str = "", **values: object) -> None:
    _log(logging.ERROR, message, cause, values | {"stack": stack})


def about(item: Item[Any]) -> dict[str, Any]:
    values = {"queue": item.queue, "id": item.origin, "attempt": item.attempts}
    return values | {"kind": item.kind} if item.kind else values


def _log(level: int, message: str, cause: BaseException | None, values: dict[str, object]) -> None:
    """The value `stack` is printed on lines of its own. Credentials in errors are masked."""
    stack = str(values.pop("stack", "")).splitlines()
    values |= {
        name: without_credentials(each) for name in _ERROR_VALUES if isinstance(each := values.get(name), str)
    }
    text = " ".join(f"{name}={value!r}" for name, value in values.items())
    text += "".join(f"\n  {line if line.isprintable() else repr(line)}" for line in stack)
    template = message.replace("%", "%%") + ": %s"  # Sentry groups records by their template.
    try:
        _logger.log(level, template, text, exc_info=cause, extra={"querator": values})
    except Exception:
        if cause is None:
            raise
    else:
        return
    # The exception of a handler may be impossible to print. That must not end the worker.
    _log(level, message, None, values | {"error": f"{type(cause).__name__}: {safe_str(cause)}"})
