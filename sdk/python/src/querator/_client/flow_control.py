"""The limits of a queue, and the shares and limits of its tenants."""

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, fields

from .._base import Json
from .._base.durations import Duration, as_text, parse


@dataclass(frozen=True, kw_only=True)
class Tenant:
    """The share and the limits of a tenant."""

    weight: float | None = None
    """Its share of the workers' time, from 0.001 to 1000. Default: 1."""
    max_leased: int | None = None
    """How many of its items may be leased at a time. Default: no limit."""
    rate: float | None = None
    """Deliveries a second. Default: no limit."""
    burst: int | None = None
    """Deliveries at once. Default: one second's worth."""
    paused: bool | None = None
    """None of its items is leased. `False` resumes the tenant. Default: its state stays."""


@dataclass(frozen=True, kw_only=True)
class Flow:
    """What decides which item of a queue is next."""

    max_leased: int | None = None
    """How many items may be leased at a time. Default: no limit."""
    rate: float | None = None
    """Deliveries a second. Default: no limit."""
    burst: int | None = None
    """Deliveries at once. Default: one second's worth."""
    group_batch: int | None = None
    """How many items of one group a lease call may get. Default: 1."""
    patience: Duration | None = None
    """After so long, items of lower priority get every eighth delivery. Default: 5 minutes."""
    tenants: Mapping[str, Tenant] = field(default_factory=dict)
    """By name. The name `""` stands for each tenant that is not listed."""


_NUMBERS = ("max_leased", "rate", "burst", "group_batch")


def require_flow(flow: Flow) -> Flow:
    if not isinstance(flow, Flow):
        raise TypeError(f"expected Flow(...), not {type(flow).__name__}")
    return flow


def write_flow(flow: Flow) -> Json:
    """Returns a QueueFlow."""
    require_flow(flow)
    if not isinstance(flow.tenants, Mapping) or not all(isinstance(t, Tenant) for t in flow.tenants.values()):
        raise TypeError("tenants must be a dict of names and Tenants, such as {'acme': Tenant(weight=3)}")
    written = _given({name: getattr(flow, name) for name in _NUMBERS})
    if flow.patience is not None:
        written["patience"] = as_text("patience", flow.patience)
    written["tenants"] = [_given({"name": name, **asdict(tenant)}) for name, tenant in flow.tenants.items()]
    return written


def _given(values: Json) -> Json:
    return {name: value for name, value in values.items() if value is not None}


def read_flow(info: Json) -> Flow:
    """Reads that of a QueueInfo."""
    flow = info.get("flow", {})
    return Flow(
        **{name: flow.get(name) for name in _NUMBERS},
        patience=parse(flow["patience"]) if "patience" in flow else None,
        tenants={
            tenant.get("name", ""): Tenant(
                **{each.name: tenant.get(each.name, each.default) for each in fields(Tenant)}
            )
            for tenant in flow.get("tenants", ())
        },
    )
