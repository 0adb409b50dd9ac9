"""Give recorded build progress a key that stays the same when a step's title is reworded."""

from django.db import migrations, models

from planner.engine.former_wording.released_titles import key_of_released_title


def fill_keys(apps, schema_editor):
    records = apps.get_model("planner", "StepRecord").objects.order_by()
    for title in list(records.values_list("title", flat=True).distinct()):
        records.filter(title=title).update(key=key_of_released_title(title)[:200])


class Migration(migrations.Migration):
    dependencies = [("planner", "0065_labels_in_us_english")]

    operations = [
        migrations.AddField(
            model_name="steprecord",
            name="key",
            field=models.CharField(blank=True, max_length=200),
        ),
        migrations.RunPython(fill_keys, migrations.RunPython.noop),
    ]
