from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('planner', '0064_plain_field_names'),
    ]

    operations = [
        migrations.AlterField(
            model_name='invitation',
            name='email',
            field=models.EmailField(max_length=254, verbose_name='email address'),
        ),
        migrations.AlterField(
            model_name='listprice',
            name='kind',
            field=models.CharField(choices=[('server', 'Server'), ('array', 'Storage array'), ('switch', 'Switch'), ('nic', 'NIC'), ('hba', 'HBA'), ('hardware', 'Other hardware'), ('licences', 'License'), ('services', 'Service'), ('yearly', 'Annual'), ('day', 'Day rate')], max_length=10),
        ),
        migrations.AlterField(
            model_name='plan',
            name='turn',
            field=models.PositiveSmallIntegerField(blank=True, choices=[(1, 'Action required'), (2, 'Waiting on others'), (3, 'No action required')], null=True),
        ),
        migrations.AlterField(
            model_name='standardtext',
            name='kind',
            field=models.CharField(choices=[('goal', 'Objective'), ('our_duty', 'Provider responsibility'), ('client_duty', 'Client responsibility'), ('assumption', 'Assumption'), ('exclusion', 'Exclusion'), ('term', 'Term')], max_length=12),
        ),
        migrations.AlterField(
            model_name='teambranding',
            name='accent',
            field=models.CharField(blank=True, default='', max_length=7, verbose_name='accent color'),
        ),
        migrations.AlterField(
            model_name='user',
            name='email',
            field=models.EmailField(max_length=254, unique=True, verbose_name='email address'),
        ),
    ]
