"""The SDK's own tasks in a Django project."""

import pytest
from django.db import transaction
from django.test import TestCase

from querator import Client, Tasks
from querator.testing import FakeQueue


def mail_task():
    fake = FakeQueue()
    return Tasks("mail", client=Client(transport=fake)).task(lambda: None, name="mail"), fake


def test_an_enqueue_inside_a_transaction_is_refused_and_works_on_commit():
    mail, fake = mail_task()

    with transaction.atomic():
        with pytest.raises(RuntimeError, match=r"call transaction\.on_commit"):
            mail.enqueue()
        transaction.on_commit(lambda: mail.enqueue())
        assert fake.items("mail") == []

    assert len(fake.items("mail")) == 1


class TestTheTransactionOfATestCase(TestCase):
    def test_allows_an_enqueue(self):
        mail, fake = mail_task()

        mail.enqueue()

        assert len(fake.items("mail")) == 1
