from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("planner", "0115_fill_orders")]

    operations = [migrations.DeleteModel("PaperOrder")]
