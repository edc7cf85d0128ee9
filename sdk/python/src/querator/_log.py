"""The log of clients and workers."""

import logging
from typing import TYPE_CHECKING, Any

from ._error_text import safe_str

if TYPE_CHECKING:
    from ._items import Item

_logger = logging.getLogger("querator")


def warn(message: str, cause: BaseException | None = None, **values: object) -> None:
    """The values are in the text, and in the record's attribute `querator` for structured logs."""
    text = " ".join(f"{name}={value!r}" for name, value in values.items())
    try:
        _logger.warning("%s: %s", message, text, exc_info=cause, extra={"querator": values})
    except Exception:
        if cause is None:
            raise
    else:
        return
    # The exception of a handler may be impossible to print. That must not end the worker.
    warn(message, None, **values, error=f"{type(cause).__name__}: {safe_str(cause)}")


def warn_of(item: "Item[Any]", message: str, cause: BaseException | None = None, **values: object) -> None:
    warn(message, cause, queue=item.queue, id=item.origin, attempt=item.attempts, **values)
