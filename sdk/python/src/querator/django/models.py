"""The tables of the transactional outbox."""

from django.db import models
from django.db.models.signals import pre_save
from django.dispatch import receiver


class Outbox(models.Model):
    """A job that is enqueued if its transaction commits: `Outbox.objects.create(**outbox_row(...))`.

    The column `created_at` is left out, because a delay is measured against the database's clock.
    """

    id = models.BigAutoField(primary_key=True)
    queue = models.TextField()
    kind = models.TextField(null=True)
    payload = models.TextField(null=True)
    options = models.TextField(null=True)
    error = models.TextField(null=True)
    """Why a node has refused the row."""

    class Meta:
        db_table = "querator_outbox"
        default_permissions = ()


@receiver(pre_save, sender=Outbox)
def _load_with_a_new_id(instance: Outbox, raw: bool, **_: object) -> None:
    """`loaddata` adds a row at the end. Its old id could belong to another job, and PostgreSQL refuses it."""
    if raw:
        instance.pk = None


class _NoRows(models.Manager["OutboxState"]):
    """Keeps the nodes' state out of `dumpdata`."""

    def get_queryset(self) -> models.QuerySet[OutboxState]:
        return super().get_queryset().none()


class OutboxState(models.Model):
    """This table belongs to the nodes. It has a model so that `flush` empties it when it resets the ids."""

    number = models.BigIntegerField(primary_key=True)
    parts = models.TextField()

    objects = _NoRows()

    class Meta:
        db_table = "querator_outbox_state"
        default_permissions = ()
