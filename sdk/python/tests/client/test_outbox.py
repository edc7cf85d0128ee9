import inspect
import json
from datetime import timedelta

import pytest

from querator import Client, outbox_row


def test_the_other_fields_go_into_the_options():
    row = outbox_row("mail", {"order": 17}, kind="receipt", group="é", delay=timedelta(minutes=5))
    assert row == {
        "queue": "mail",
        "kind": "receipt",
        "payload": '{"order":17}',
        "options": '{"encoding":"json","delay":"300000ms","group":"é"}',
    }


def test_bytes_go_into_the_options():
    row = outbox_row("mail", b"\xff")
    assert (row["kind"], row["payload"]) == (None, None)
    assert json.loads(row["options"]) == {"encoding": "bytes", "bytes": "/w=="}


def test_it_takes_the_options_of_produce():
    missing = inspect.signature(Client.produce).parameters.keys() - inspect.signature(outbox_row).parameters
    assert missing == {"self", "idempotency_key"}


def test_the_queue_must_be_a_name():
    with pytest.raises(TypeError, match="queue must be a name"):
        outbox_row({"order": 17}, "mail")


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"priority": 9}, "priority is invalid"),
        ({"headers": {"X_Request_Id": "1"}}, "headers is invalid"),
        ({"alias": "two words"}, "alias is invalid"),
        ({"alias": "a", "unique_key": "k"}, "alias is invalid"),
    ],
)
def test_it_raises_for_what_every_node_refuses(options, message):
    with pytest.raises(ValueError, match=message):
        outbox_row("mail", 1, **options)


def test_it_accepts_numbers_where_a_node_does():
    assert (
        json.loads(outbox_row("mail", 1, tenant=7, headers={"n": 1, "none": None})["options"])["tenant"] == 7
    )


def test_a_large_row_is_refused():
    with pytest.raises(ValueError, match="up to 5 MB"):
        outbox_row("mail", bytes(4_000_000))
