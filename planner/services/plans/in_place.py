"""Turns Today back into an ordinary plan for a program that treats it as one.

In version 1.2.0, a running cluster marked its own purchases, and was option A of its project.
"""

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from itertools import pairwise
from string import ascii_uppercase

from planner.core.baseline import Device, devices, update_devices, without_baseline
from planner.core.lifecycle import is_upgrade_pending
from planner.core.pending_purchases import (
    before_purchases,
    has_marks,
    has_pending_purchases,
    improved_in_place,
)
from planner.core.plan import Plan
from planner.core.purchase_marks import as_delivered
from planner.core.stored_baseline import starts_from
from planner.models import Plan as PlanRow, Release, User
from planner.offers.offer_json import MAX_OPTIONS
from planner.offers.options import with_mapped_days
from planner.offers.phases import ASSESSMENT_PHASES, default_phases
from planner.offers.pieces import pieces
from planner.offers.schema import Offer, Piece
from planner.services.offers.options import first_option, offers_plan
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.offers.work_estimates import EARLIER_PROPOSAL
from planner.services.plans.revisions import plan_as_of

NEXT_LETTER = dict(pairwise(ascii_uppercase))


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


def can_become_ordinary(row: PlanRow) -> bool:
    """Return whether ``row`` is a Today that can give up its role.

    Its options would get other letters. Nobody may rely on those yet, and a project that was
    started for a running cluster always keeps them.
    """
    if not row.is_today:
        return False
    options = list(row.other_plans)
    if not options:
        return True
    if any(option.completed_in or option.letter not in NEXT_LETTER for option in options):
        return False
    if row.project.accepted_id or Release.objects.filter(plan__project=row.project_id).exists():
        return False
    return not plan_as_of(row, row.history_from, row.document).is_existing


def make_ordinary(today: PlanRow, by: User) -> None:
    """Make Today option A of its locked project. The others move up, and keep their baselines."""
    today.is_today = False
    today.save(update_fields=["is_today"])
    options = list(today.other_plans.order_by("-letter"))
    for option in options:
        today.project.add_plan(option, letter=NEXT_LETTER[option.letter])
    stored = current_offer(today)
    if options or stored:
        today.project.add_plan(today, letter="A")
    if options and stored and not offers_plan(read_offer(stored), today):
        offer = _with_next_letters(read_offer(stored))
        if len(offer.options) < MAX_OPTIONS:
            offer = replace(
                offer, options=(first_option(today), *offer.options), featured=offer.best
            )
        save_offer(stored=stored, offer=offer, version=stored.version, by=by)


def _with_next_letters(offer: Offer) -> Offer:
    def next_key(key: str) -> str:
        return NEXT_LETTER.get(key, key)

    def move(amounts: Mapping[str, float]) -> dict[str, float]:
        return {next_key(key): amount for key, amount in amounts.items()}

    prices = tuple(replace(line, quantity=move(line.quantity)) for line in offer.prices or ())
    phases = tuple(with_mapped_days(phase, move) for phase in offer.phases or ())
    return replace(
        offer,
        options=tuple(replace(option, key=next_key(option.key)) for option in offer.options),
        recommended=offer.recommended and next_key(offer.recommended),
        featured=offer.featured and next_key(offer.featured),
        prices=offer.prices and prices,
        phases=offer.phases and phases,
    )


def offer_work(row: PlanRow, by: User) -> None:
    """Replace the standard phases of an assessment, unless somebody has edited them."""
    stored = current_offer(row)
    if stored is None:
        return
    offer = read_offer(stored)
    entered_phases = []
    for phase in offer.phases or ():
        is_estimate = phase.source == EARLIER_PROPOSAL and stored.version == 1
        entered_phases.append(
            replace(phase, days={}, weeks=None, source=None) if is_estimate else phase
        )
    if len(offer.options) == 1 and tuple(entered_phases) == ASSESSMENT_PHASES:
        phases = default_phases(Offer(), {offer.best: row.document})
        save_offer(
            stored=stored, offer=replace(offer, phases=phases), version=stored.version, by=by
        )


def with_marked_replacements(option: Plan, plan: Plan) -> Plan:
    """Return an edit of ``option`` in which a kept device that is marked as new is replaced."""
    kept = {(type(device), device.name): device for device in devices(option) if device.owned}

    def mark(device: Device) -> Device:
        old = kept.get((type(device), device.name))
        is_marked = old and device.owned is False and device.replacement in (None, old.replacement)
        return replace(device, replacement=True) if is_marked else device

    return update_devices(plan, mark)
