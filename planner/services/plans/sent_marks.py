"""Reads the purchase marks that a program sends to Today or to one of its options."""

from collections import Counter
from dataclasses import replace

from planner.engine.core.dates.lifecycle import is_upgrade_pending
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import Device, devices, update_devices, without_baseline
from planner.engine.core.running.pending_purchases import (
    before_purchases,
    has_marks,
    has_pending_purchases,
    improved_in_place,
)
from planner.engine.core.running.purchase_marks import as_delivered
from planner.engine.core.running.stored_baseline import starts_from
from planner.engine.offers.pieces import pieces
from planner.engine.offers.schema import Piece
from planner.models import Plan as PlanRow, User


def is_more_than_correction(today: Plan, plan: Plan) -> bool:
    """Return whether saving ``plan`` over Today buys something, or ends its running state."""
    if plan.is_change:
        return starts_from(plan, today) or starts_from(plan, before_purchases(today))
    declares_upgrade = is_upgrade_pending(plan) and not is_upgrade_pending(today)
    return has_marks(plan) or declares_upgrade or not plan.is_existing


def records_finished_work(today: PlanRow, plan: Plan, by: User) -> bool:
    """Return whether the purchases that ``plan`` marks only repeat those of one of the options."""
    if not (today.is_today and plan.is_existing and has_pending_purchases(plan)):
        return False
    if not is_more_than_correction(today.document, plan):
        return False
    for row in PlanRow.objects.visible_to(by).of_project(today).filter(is_today=False):
        option = row.document
        # A program copies the stored marks, which can differ from those that the baseline implies.
        for marked_option in (replace(option, baseline=None), improved_in_place(option)):
            if _buys_no_more_than(plan, marked_option):
                return True
    return False


def _buys_no_more_than(plan: Plan, option: Plan) -> bool:
    if is_upgrade_pending(plan) and plan.windows_server != option.windows_server:
        return False
    has_same_devices = _marked_devices(plan) <= _marked_devices(option)
    return has_same_devices and _hardware_to_buy(plan) <= _hardware_to_buy(option)


def _marked_devices(plan: Plan) -> set[tuple[type, str]]:
    return {
        (type(device), device.name.casefold())
        for device in devices(plan)
        if as_delivered(device) != device
    }


def _hardware_to_buy(plan: Plan) -> Counter[Piece]:
    return Counter(
        {piece: count for piece, count in pieces(plan).items() if piece.kind != "licences"}
    )


def as_finished(plan: Plan) -> Plan:
    """Return a running cluster once its marked purchases and its upgrade are installed."""
    if is_upgrade_pending(plan):
        plan = replace(plan, cluster=replace(plan.cluster, upgrade_from=None))
    return without_baseline(plan)


def with_marked_replacements(option: Plan, plan: Plan) -> Plan:
    """Return an edit of ``option`` in which a kept device that is marked as new is replaced."""
    kept = {(type(device), device.name): device for device in devices(option) if device.owned}

    def mark(device: Device) -> Device:
        old = kept.get((type(device), device.name))
        is_marked = old and device.owned is False and device.replacement in (None, old.replacement)
        return replace(device, replacement=True) if is_marked else device

    return update_devices(plan, mark)
