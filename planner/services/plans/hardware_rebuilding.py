"""Writes the hardware rows of stored plans again, after a migration or a change with raw SQL."""

import logging
import zlib

from django.db import transaction
from django.db.models import QuerySet

from planner.models import Plan as PlanRow
from planner.models.sections import content_key, plan_of
from planner.services.plans.hardware_tables import write_hardware

log = logging.getLogger(__name__)


def rebuild_hardware(plans: QuerySet[PlanRow]) -> int:
    """Rebuild the rows of each plan, and return the number of plans.

    Each plan gets its own transaction, so that users are not blocked. A damaged plan keeps its
    rows and is logged, because it must not keep the server from starting.
    """
    count = 0
    for pk in plans.order_by("pk").values_list("pk", flat=True):
        with transaction.atomic():
            row = plans.select_for_update().filter(pk=pk).first()
            if row is None:
                continue  # deleted in the meantime
            try:
                plan = plan_of(content_key(row.digests))
            except PlanRow.DoesNotExist, zlib.error, ValueError:
                log.warning("Plan %s is damaged, so its hardware rows were not rebuilt.", row.code)
                continue
            write_hardware(row=row, old=None, new=plan)
            plans.filter(pk=pk).update(has_outdated_hardware=False)
            count += 1
    return count
