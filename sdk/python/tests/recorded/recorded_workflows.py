"""The workflows that released SDKs have begun, and that today's SDK resumes.

The recordings contain the names of this module, its classes and its steps, so those must not change.
"""

import asyncio
from dataclasses import dataclass
from datetime import UTC, datetime
from decimal import Decimal

import querator
from querator import Dead, Reject, current_item

DUE = datetime(2030, 1, 2, tzinfo=UTC)

ran = []
"""The steps that have run in this process."""
is_outage = False
"""The recorder sets it. Afterwards every step would succeed, so a step that runs again takes effect."""


class Declined(Exception):
    def __init__(self, *, code):
        super().__init__("declined")
        self.code = code


@dataclass
class Quote:
    total: Decimal
    due: datetime


def effect(name, value=None, error=None):
    def run():
        ran.append(name)
        if error and is_outage:
            raise error
        return value

    return run


def step(name, value=None, error=None, **options):
    return current_item().once(name, effect(name, value, error), **options)


def typed_values():
    item = current_item()
    quote = step("quote", Quote(Decimal("19.90"), DUE), returns=Quote)
    if item.saved("cursor") is None:
        item.save("cursor", 7)
    item.pause("cooling-off", 0.01)
    is_late = item.wait_for("discount", timeout=0.01, default=True)
    winner, approver = item.wait_for_any(["approval", "refusal"])
    item.wait_for("go")
    step("ship")
    return [quote == Quote(Decimal("19.90"), DUE), item.saved("cursor"), is_late, winner, approver]


def values_without_types():
    """JSON changes these values, and the handler has continued with the changed ones."""
    prices = step("prices", {17: Decimal("1.50")})
    current_item().wait_for("go")
    return prices


def rejected_step():
    try:
        step("card", error=Reject("declined"))
    except Reject as rejection:
        step("bank")
        reason = str(rejection)
    current_item().wait_for("go")
    step("ship")
    return reason


def used_attempts():
    try:
        step("card", error=Declined(code=402), attempts=2)
    except Reject:
        step("bank")
    current_item().wait_for("go")
    step("ship")


def compensation():
    step("reserve")
    try:
        step("charge", error=Reject("declined"))
    except Reject:
        step("release")
        current_item().pause("refund-period", 3600)
        step("apologize")
        raise


def caught_error():
    code = None
    try:
        step("card", error=Declined(code=402))
    except Declined as error:
        code = error.code
        step("bank")
    current_item().wait_for("go")
    step("ship")
    return code


def caught_sdk_error():
    try:
        step("card", error=Dead("attempts", "no card"))
    except Dead:
        step("bank")
    current_item().wait_for("go")
    step("ship")


def caught_with_compensation():
    step("reserve")
    try:
        step("charge", error=ConnectionRefusedError(111, "refused"))
    except OSError as error:
        step("release")
        current_item().pause("refund-period", 3600)
        step("apologize")
        raise Reject(f"not charged: {error.errno}") from None


def caught_before_failure():
    """It was recorded during the back-off of `ship`, and has never waited."""
    try:
        step("card", error=Declined(code=402))
    except Declined:
        step("bank")
    step("ship", error=querator.RetryLater(3600))


def caught_in_round():
    item = current_item()

    def pay(month):
        try:
            step(f"card-{month}", error=Declined(code=402))
        except Declined:
            step(f"bank-{month}")
        if month < 2:
            return querator.Again(month + 1)
        item.wait_for("go")
        return month

    return item.loop("months", pay, 1)


async def caught_in_fan_out():
    item = current_item()
    errors = {"mail": None, "text": Declined(code=402)}
    steps = (item.once_async(name, effect(name, error=error)) for name, error in errors.items())
    outcomes = await asyncio.gather(*steps, return_exceptions=True)
    await item.once_async("letter", effect("letter"))
    await item.wait_for_async("go")
    return [type(each).__name__ for each in outcomes]
