"""Summarizes how changed answers affect hardware, risks and price."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from django.utils.text import capfirst

from planner.engine.analysis.new_cluster import new_cluster_reason
from planner.engine.change_plan import change_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import devices
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.offers.purchases import Purchase, purchases
from planner.engine.rules import Level
from planner.models import Plan as PlanRow, User
from planner.services.plans.shared_changes import PlanChange
from planner.web.design.review.design_changes import describe_design
from planner.web.design.review.finding_effects import FindingEffects, finding_effects
from planner.web.design.review.hardware_changes import describe_hardware, describe_licenses
from planner.web.design.review.price_change import PriceChange, price_change
from planner.web.parts.findings.change_preview import ChangePreview


@dataclass(frozen=True, slots=True)
class OrderChange:
    """What a change adds to the purchases, and what it removes from them."""

    added: list[Purchase]
    removed: list[Purchase]


@dataclass(frozen=True, slots=True)
class ChangeSummary:
    """The effects of a change of requirements on hardware, risks and price.

    ``hardware``, ``licenses`` and ``design`` hold one sentence for each difference. ``order`` is
    set if the design reuses the client's hardware, where not every difference is a purchase.
    ``obstacles`` are the new reasons why a new cluster cannot be built beside the running one.
    """

    asked: str
    hardware: list[str]
    licenses: list[str]
    design: list[str]
    order: OrderChange | None
    findings: FindingEffects
    obstacles: list[str]
    price: PriceChange | None

    @property
    def is_blocked(self) -> bool:
        return bool(self.obstacles) or Level.BLOCKER in self.findings.new_levels

    @property
    def effect(self) -> str:
        parts = [self.price.text] if self.price else []
        if self.obstacles:
            parts.append(f"{pluralize(len(self.obstacles), 'problem')} to resolve before the build")
        if self.findings.new_levels or self.findings.resolved or not self.obstacles:
            parts.append(self.findings.text)
        return ", ".join(parts)

    @property
    def headline(self) -> str:
        return f"{self.asked}: {self.effect}" if self.asked else capfirst(self.effect)


def summarize_change(
    answers: Sequence[str], row: PlanRow, preview: ChangePreview, *, priced_for: User | None
) -> ChangeSummary:
    """Return the effects of changed answers on hardware, risks and price.

    ``answers`` describes the changed answers, and ``preview`` compares the plan before and after
    the change. The price is only for team members, and is included only if one is given as
    ``priced_for``.
    """
    before = preview.before.plan
    after = preview.after.plan
    design = describe_design(before, after)
    if (reason := new_cluster_reason(after)) and not new_cluster_reason(before):
        design.insert(0, reason)
    old_obstacles = _obstacles(before)
    price = None
    is_correction = is_description(after)
    if priced_for and not is_correction:
        price = price_change(PlanChange(row, before, after), priced_for)
    return ChangeSummary(
        asked=and_list(answers),
        hardware=describe_hardware(before, after),
        licenses=[] if is_correction else describe_licenses(before, after),
        design=design,
        order=None if is_correction else _order_change(before, after),
        findings=finding_effects(preview),
        obstacles=[text for text in _obstacles(after) if text not in old_obstacles],
        price=price,
    )


def _obstacles(plan: Plan) -> tuple[str, ...]:
    new_cluster = change_plan(plan).new_cluster if new_cluster_reason(plan) else None
    return new_cluster.shortfalls if new_cluster else ()


def _order_change(before: Plan, after: Plan) -> OrderChange | None:
    if not after.is_change and not any(device.owned for device in devices(after)):
        return None
    old_counts = _purchase_counts(before)
    new_counts = _purchase_counts(after)
    return OrderChange(
        added=[Purchase(count, item) for item, count in (new_counts - old_counts).items()],
        removed=[Purchase(count, item) for item, count in (old_counts - new_counts).items()],
    )


def _purchase_counts(plan: Plan) -> Counter[str]:
    counts: Counter[str] = Counter()
    for purchase in purchases(plan):
        counts[purchase.item] += purchase.quantity
    return counts
