"""Says why JSON does not fit a type. Unlike the errors of decoders, these texts have paths and no values."""

import re
from collections.abc import Iterable
from typing import Any

_NAMED_MAX = 20
_NOTE = "_querator_misfit"


def located[E: Exception](error: E, path: str, wanted: Any) -> E:
    """Notes where a constructor or a parser has failed, and leaves the error's own text as it is."""
    if type(error).__name__ == "ValidationError" and callable(details := getattr(error, "errors", None)):
        places = ((".".join(map(str, (path, *each["loc"]))), each["type"]) for each in details())
        return noted(error, ", ".join(f"{place} is invalid ({why})" for place, why in places))
    if missing := re.search(r"missing \d+ required .*?arguments?: (.*)", str(error)):
        return noted(error, f"{path} lacks {missing[1]}")
    return noted(error, f"{path} is not a valid {getattr(wanted, '__name__', wanted)}")


def noted[E: Exception](error: E, problem: str) -> E:
    vars(error)[_NOTE] = problem
    return error


def misfit_of(error: BaseException, root: str) -> str:
    """`root` names the whole value, which decoders call the payload."""
    return re.sub(r"(^| )payload\b", rf"\1{root}", getattr(error, _NOTE, None) or str(error))


def unknown_problem(fields: Iterable[str]) -> str:
    return f"the code does not know {', '.join(sorted(set(fields))[:_NAMED_MAX])}"


def unknown_payload_problem(fields: Iterable[str]) -> str:
    return f"{unknown_problem(fields)} (if extra fields are welcome, set ignore_unknown_fields=True)"
