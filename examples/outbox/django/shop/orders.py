from django.db import transaction

from querator import outbox_row
from querator.django.models import Outbox

from .models import Order


class CardDeclinedError(Exception):
    pass


def charge(card: str) -> None:
    """Stands in for a step that can fail after the job was written."""
    if card == "expired":
        raise CardDeclinedError


def place_order(product: str, card: str) -> None:
    with transaction.atomic():
        order = Order.objects.create(product=product)
        Outbox.objects.create(**outbox_row("receipts", {"order": order.pk}, kind="receipt"))
        charge(card)
