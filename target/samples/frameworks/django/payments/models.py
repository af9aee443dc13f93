from django.db import models


class Payment(models.Model):
    idempotency_key = models.CharField(max_length=255, unique=True)
    cents = models.PositiveIntegerField()
