"""Rebuild the hardware rows of every stored plan, so that they have the new columns."""

import hashlib
import logging
import zlib

from django.db import migrations

from planner.engine.core.sections import plan_from_sections
from planner.models.sections import section_from_text
from planner.services.plans.hardware_rows import hardware_rows

log = logging.getLogger(__name__)


def fill(apps, schema_editor):
    plans = apps.get_model("planner", "Plan").objects.order_by("pk")
    for pk, code, digests in list(plans.values_list("pk", "code", "digests")):
        plan = read_plan(apps, digests)
        if plan is None:  # one damaged plan must not keep the server from starting
            log.warning("Plan %s is damaged, so its hardware inventory was not updated.", code)
        else:
            replace_rows(apps, pk, hardware_rows(plan))
    schema_editor.connection.check_constraints()  # PostgreSQL alters no table with pending checks


def read_plan(apps, digests):
    """Return the plan with these section digests, or None if a section is missing or damaged."""
    stored = apps.get_model("planner", "SectionDocument").objects.in_bulk(set(digests.values()))
    try:
        texts = {name: zlib.decompress(stored[digest].data) for name, digest in digests.items()}
    except (KeyError, zlib.error):
        return None
    if any(hashlib.sha256(text).hexdigest() != digests[name] for name, text in texts.items()):
        return None
    return plan_from_sections({name: section_from_text(name, text) for name, text in texts.items()})


def replace_rows(apps, plan_id, rows):
    def create(name, values):
        """Insert rows, leaving out the columns that later migrations add."""
        model = apps.get_model("planner", name)
        known = {field.attname for field in model._meta.concrete_fields}
        return model.objects.bulk_create(
            [model(**{key: each[key] for key in known & each.keys()}) for each in values]
        )

    for name in ("Node", "Storage"):
        apps.get_model("planner", name).objects.filter(plan_id=plan_id).delete()
    create("Storage", [{**each, "plan_id": plan_id} for each in rows.storage])
    nodes = create("Node", [{**each.columns, "plan_id": plan_id} for each in rows.nodes])
    pairs = list(zip(nodes, rows.nodes, strict=True))
    create("Hba", [{**hba, "node_id": node.pk} for node, each in pairs for hba in each.hbas])
    ports = [(node, nic) for node, each in pairs for nic in each.nics]
    nics = create("Nic", [{**nic.columns, "node_id": node.pk} for node, nic in ports])
    carried = zip(nics, (nic.roles for _, nic in ports), strict=True)
    create("NicRole", [{"nic_id": nic.pk, "traffic": e} for nic, roles in carried for e in roles])


def keep_only_arrays(apps, schema_editor):
    apps.get_model("planner", "Storage").objects.filter(is_array=False).delete()


class Migration(migrations.Migration):
    dependencies = [("planner", "0067_hardware_models")]

    operations = [migrations.RunPython(fill, keep_only_arrays)]
