from django.db import migrations, models

PREFIX = "Purchase order number: "


def fill_purchase_orders(apps, schema_editor):
    """Copy the number from the first line of each stored acceptance."""
    replies = apps.get_model("planner", "ClientReply").objects
    accepted = replies.filter(kind="accepted", text__startswith=PREFIX)
    for pk, text in accepted.values_list("pk", "text"):
        number = text.splitlines()[0].removeprefix(PREFIX)
        replies.filter(pk=pk).update(purchase_order=number[:60])


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0108_second_tax"),
    ]

    operations = [
        migrations.AddField(
            model_name="clientreply",
            name="purchase_order",
            field=models.CharField(blank=True, db_default="", default="", max_length=60),
        ),
        migrations.RunPython(fill_purchase_orders, migrations.RunPython.noop),
    ]
