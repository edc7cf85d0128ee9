"""Every SDK reads `Retry-After` alike."""

import json
import time
from datetime import datetime, timedelta
from pathlib import Path

import pytest

from querator import retry_after

VECTORS = json.loads((Path(__file__).parents[4] / "tests/retry-after.json").read_text("utf-8"))


@pytest.mark.parametrize("case", VECTORS["cases"], ids=lambda case: ascii(case["value"]))
def test_reads_the_shared_cases(monkeypatch, case):
    monkeypatch.setattr(time, "time", datetime.fromisoformat(VECTORS["now"]).timestamp)
    assert retry_after(case["value"], date=case.get("date")) == (case["seconds"] or 60)


def test_the_caller_can_set_the_default():
    assert retry_after(None, default=timedelta(minutes=5)) == retry_after("soon", default=300) == 300


def test_a_number_that_no_float_can_hold_gives_a_year():
    assert retry_after("9" * 400) == 365 * 24 * 3600
