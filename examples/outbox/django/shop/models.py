from django.db import models


class Order(models.Model):
    product = models.TextField()

    class Meta:
        db_table = "orders"
        managed = False
