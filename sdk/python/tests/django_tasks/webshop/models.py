from django.db import models


class Order(models.Model):
    product = models.TextField()
