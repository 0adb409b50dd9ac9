"""Decides which findings call for a change."""

from planner.engine.analysis.capacity.storage_need import sizes_after_retirement
from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.rules import Finding
from planner.engine.rules.report import FAULTS

LOW_RESERVE = "space.volume-without-reserve"


def needs_change(plan: Plan, finding: Finding) -> bool:
    """Return whether a finding is a risk or worse, or will become one as the VMs grow."""
    if finding.level in FAULTS:
        return True
    if finding.rule.id != LOW_RESERVE or finding.missing or plan.environment == "lab":
        return False
    if guessed_topics(plan) & {"capacity", "drives"}:
        return False
    name = names_in(finding.subject)[-1]
    return name not in sizes_after_retirement(plan) and _will_fill_up(plan, name)


def _will_fill_up(plan: Plan, name: str) -> bool:
    """Return whether the VMs outgrow a volume."""
    for space in volume_spaces(plan):
        if space.volume.name == name:
            return space.taken_gib + space.growth_gib > (space.volume.size_gib or 0)
    return False
