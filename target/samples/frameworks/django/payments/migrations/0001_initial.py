import os

from django.db import migrations, models


class Migration(migrations.Migration):
    initial = True
    operations = [
        migrations.CreateModel(
            name="Payment",
            fields=[
                ("id", models.BigAutoField(primary_key=True)),
                ("idempotency_key", models.CharField(max_length=255, unique=os.environ.get("BUG") != "key-not-unique")),
                ("cents", models.PositiveIntegerField()),
            ],
        ),
    ]
