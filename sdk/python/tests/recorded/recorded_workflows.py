"""The workflows that released SDKs have begun, and that today's SDK resumes.

The recordings contain the names of this module, its classes and its steps, so those must not change.
"""

import asyncio
import json
import subprocess
import urllib.error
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


def caught(name, error):
    try:
        step(name, error=error)
    except Exception as received:
        return received


def caught_plain_errors():
    """Returns the errors whose copy has another class, message or attributes."""
    errors = [
        KeyError("name"),
        FileNotFoundError(2, "No such file", "a.txt"),
        json.JSONDecodeError("Expecting value", "{", 1),
        subprocess.CalledProcessError(3, ["ffmpeg"], output="text"),
        querator.RetryLater(5, "busy"),
        ExceptionGroup("several", [OSError("a"), Declined(code=1)]),
    ]

    def seen(error):
        return type(error), str(error), vars(error), getattr(error, "errno", None)

    changed = [repr(each) for each in errors if seen(caught(type(each).__name__, each)) != seen(each)]
    current_item().wait_for("go")
    return changed


def caught_errors_of_libraries():
    """Only the status or the code of these errors is stored."""
    import botocore.exceptions
    import httpx
    import psycopg
    import requests
    import sqlalchemy

    response, url = requests.Response(), "http://bank.invalid"
    response.status_code = 402
    of_httpx = httpx.HTTPStatusError("no", request=httpx.Request("GET", url), response=httpx.Response(402))
    of_botocore = botocore.exceptions.ClientError({"ResponseMetadata": {"HTTPStatusCode": 402}}, "Pay")
    of_psycopg = psycopg.errors.DivisionByZero("division by zero")
    statuses = [
        caught("requests", requests.HTTPError(response=response)).response.status_code,
        caught("httpx", of_httpx).response.status_code,
        caught("urllib", urllib.error.HTTPError(url, 402, "no", None, None)).code,
        caught("botocore", of_botocore).response["ResponseMetadata"]["HTTPStatusCode"],
        caught("psycopg", of_psycopg).sqlstate,
        caught("sqlalchemy", sqlalchemy.exc.DataError("SELECT 1 / 0", None, of_psycopg)).orig.sqlstate,
    ]
    current_item().wait_for("go")
    return statuses


def caught_with_lost_attribute():
    """A `Decimal` is not stored, so a replay cannot know which branch to take."""
    if caught("card", Declined(code=Decimal(402))).code != 402:
        step("wrong")
    current_item().wait_for("go")


def caught_with_lost_class():
    """The copy can only be a `ValueError`, which reaches another `except`."""
    import pydantic

    try:
        current_item().once("parse", lambda: pydantic.TypeAdapter(int).validate_python("x"))
    except pydantic.ValidationError:
        current_item().wait_for("go")
    except Exception:
        step("wrong")
