"""Carries pydantic models through JSON unchanged. It does not import pydantic, which is optional."""

import dataclasses
import functools
import json
import math
from collections.abc import Iterator, Mapping
from typing import Any, get_args, get_origin


def is_model(wanted: Any) -> bool:
    return hasattr(wanted, "model_validate_json")


def dump(model: Any) -> object:
    """Raises if pydantic would replace a value, as it does with secrets."""
    dumped = model.model_dump(mode="json", by_alias=True)
    _require_model_unchanged(model, dumped, type(model).__name__)
    return dumped


def _require_model_unchanged(model: Any, dumped: Any, path: str) -> None:
    try:
        value = model.model_dump(by_alias=True)
    except TypeError, ValueError:  # Outside JSON mode, a set of models would become a set of dicts.
        if getattr(model, "__pydantic_root_model__", False):
            _require_unchanged(model.root, dumped, path)
        else:
            names = {_written(name, field): name for name, field in _fields(type(model)).items()}
            _require_attributes_unchanged(model, names, dumped, path)
    else:
        _require_unchanged(value, dumped, path)


def _require_attributes_unchanged(record: Any, names: Mapping[str, str], dumped: Any, path: str) -> None:
    for key, each in dumped.items() if isinstance(dumped, dict) else ():
        _require_unchanged(getattr(record, names.get(key, key), None), each, f"{path}.{key}")


def _require_unchanged(value: Any, dumped: Any, path: str) -> None:
    if is_model(type(value)):
        _require_model_unchanged(value, dumped, path)
    elif dataclasses.is_dataclass(value):
        _require_attributes_unchanged(value, {}, dumped, path)
    elif isinstance(dumped, dict) and isinstance(value, dict | frozendict):
        for (name, each), original in zip(dumped.items(), value.values(), strict=False):
            _require_unchanged(original, each, f"{path}.{name}")
    elif isinstance(dumped, list) and isinstance(value, list | tuple | set | frozenset):
        for original, each in zip(value, dumped, strict=False):
            _require_unchanged(original, each, f"{path}[]")
    elif dumped is None and isinstance(value, float) and not math.isfinite(value):
        raise ValueError(f"{path} is {value}, which JSON cannot hold")
    elif hasattr(value, "get_secret_value") and _is_masked(value, dumped):
        raise TypeError(
            f"{path} is a secret, which would arrive masked; send a reference to it, or reveal it with a "
            "field_serializer if the queue may store it as plain text"
        )


def _is_masked(secret: Any, dumped: Any) -> bool:
    return isinstance(dumped, str) and dumped in str(secret) and dumped not in ("", secret.get_secret_value())


def load(model: Any, text: bytes | str) -> Any:
    """Also accepts the field names that `dump` writes, where the model reads other names."""
    if _reads_other_names(model):
        text = json.dumps(_renamed(json.loads(text), model))
    return model.model_validate_json(text)


def written_fields(model: Any) -> object:
    """What JSON shows of a model. With validators, which may accept different values, it is the model."""
    checks = getattr(model, "__pydantic_decorators__", None)
    if checks is None or checks.field_validators or checks.model_validators:
        return model
    if any(field.metadata for field in _fields(model).values()):
        return model
    return {_written(name, field): field.annotation for name, field in _fields(model).items()}


def sent_fields(model: Any) -> list[str]:
    return [name for name, field in _fields(model).items() if not field.exclude]


def types_of_field(model: Any, key: str) -> list[Any]:
    """The annotation of the field with this name or alias, if there is one."""
    return [
        field.annotation for name, field in _fields(model).items() if key in (name, _written(name, field))
    ]


def knows(model: Any, key: str) -> bool:
    """Whether the model reads this key, or has chosen to accept any key."""
    names = _known_keys(model)
    return names is None or key in names


def keeps(model: Any, key: str) -> bool:
    """Like `knows`, but false for a key that the model has chosen to ignore."""
    names = _known_keys(model, ("allow",))
    return names is None or key in names


@functools.lru_cache(maxsize=1024)
def _known_keys(model: Any, accepting: tuple[str, ...] = ("allow", "ignore")) -> set[str] | None:
    checks = getattr(model, "__pydantic_decorators__", None)
    if (
        checks is None
        or model.__pydantic_root_model__
        or model.model_config.get("extra") in accepting
        or any(each.info.mode != "after" for each in checks.model_validators.values())
    ):
        return None
    keys = {field.alias or name for name, field in model.model_computed_fields.items()}
    for name, field in _fields(model).items():
        keys |= {name, _written(name, field), *(path[0] for path in _read_paths(name, field))}
    return keys


def _fields(model: Any) -> Mapping[str, Any]:
    return getattr(model, "model_fields", {})


def _written(name: str, field: Any) -> str:
    return field.serialization_alias or name


def _read_paths(name: str, field: Any) -> list[list[Any]]:
    """Where validation looks for a field: under its name, an alias, an `AliasPath` or `AliasChoices`."""
    alias = field.validation_alias or name
    return [getattr(each, "path", [each]) for each in getattr(alias, "choices", [alias])]


def _forbidden(model: Any) -> set[str]:
    """Computed fields are written, but a model that forbids extra fields refuses to read them."""
    if getattr(model, "model_config", {}).get("extra") != "forbid":
        return set()
    return {field.alias or name for name, field in model.model_computed_fields.items()}


def _models(annotation: Any, seen: set[Any]) -> Iterator[Any]:
    if not is_model(annotation) or get_origin(annotation):
        for each in get_args(annotation):
            yield from _models(each, seen)
    elif annotation not in seen:
        seen.add(annotation)
        yield annotation
        for field in _fields(annotation).values():
            yield from _models(field.annotation, seen)


@functools.lru_cache(maxsize=1024)
def _reads_other_names(model: Any) -> bool:
    return any(
        _forbidden(each)
        or any(
            [_written(name, field)] not in _read_paths(name, field) for name, field in _fields(each).items()
        )
        for each in _models(model, set())
    )


def _renamed(value: Any, annotation: Any) -> Any:
    base, arguments = get_origin(annotation), get_args(annotation)
    if not isinstance(value, dict | list):
        return value
    if base is None:
        return _renamed_fields(value, annotation) if is_model(annotation) else value
    if base is tuple and ... not in arguments and len(arguments) == len(value):
        return [_renamed(*pair) for pair in zip(value, arguments, strict=True)]
    if isinstance(base, type) and issubclass(base, Mapping):
        return {k: _renamed(v, arguments[-1]) for k, v in value.items()} if isinstance(value, dict) else value
    if hasattr(base, "__iter__") and arguments:
        return [_renamed(each, arguments[0]) for each in value] if isinstance(value, list) else value
    # What remains is a union or `Annotated`.
    options = [each for each in arguments if any(_models(each, set()))]
    return _renamed(value, min(options, key=lambda each: _mismatch(value, each))) if options else value


def _mismatch(value: Any, option: Any) -> float:
    if get_origin(option):
        return 0.5
    names = {_written(name, field) for name, field in _fields(option).items()}
    return len(names ^ value.keys()) if isinstance(value, dict) else math.inf


def _renamed_fields(value: Any, model: Any) -> Any:
    if getattr(model, "__pydantic_root_model__", False):
        return _renamed(value, _fields(model)["root"].annotation)
    if not isinstance(value, dict):
        return value
    renamed = {name: each for name, each in value.items() if name not in _forbidden(model)}
    moves = {}
    for name, field in _fields(model).items():
        written, paths = _written(name, field), _read_paths(name, field)
        if written in renamed:
            renamed[written] = _renamed(renamed[written], field.annotation)
            if [written] not in paths and all(isinstance(step, str) for step in paths[0]):
                moves[tuple(paths[0])] = renamed.pop(written)
    for (*parents, last), moved in moves.items():
        target = renamed
        for step in parents:
            target = target.setdefault(step, {}) if isinstance(target, dict) else target
        if isinstance(target, dict):
            target.setdefault(last, moved)
    return renamed
