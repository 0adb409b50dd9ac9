"""Describes the assumptions about missing values that went into the result of one failure.

What the analysis assumes about the design as a whole is in ``prerequisites``.
"""

from collections.abc import Iterator, Set

from planner.engine.analysis.failures.components import powered_components
from planner.engine.analysis.failures.explanations import explain_guesses
from planner.engine.analysis.failures.impact import Impact, no_vm_can_run
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.failures.vm_outcomes import vms_without_storage
from planner.engine.analysis.failures.vm_requirements import initial_volumes
from planner.engine.analysis.placement import place_all
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan


def assumptions(impact: Impact) -> tuple[str, ...]:
    """Return a sentence for each assumption that a failure simulation made to get ``impact``."""
    kinds = {part.kind for part in impact.parts}
    return (*explain_guesses(impact), *_other_assumptions(impact, kinds))


@once_per_plan
def _unplaced_vms_text(plan: Plan) -> str:
    """List the VMs that never run. There can be thousands, and every failure names them."""
    return names_text((*place_all(plan).not_placed, *vms_without_storage(plan)))


def _devices_without_site(plan: Plan) -> list[str]:
    return [device.name for device in powered_components(plan) if not device.site]


def _other_assumptions(impact: Impact, kinds: Set[str]) -> Iterator[str]:
    """Yield a sentence for each assumption made about sites, storage paths and quorum.

    ``kinds`` holds the types of the failed components. VMs that cannot run even without a failure
    are mentioned too.
    """
    plan = impact.plan
    state = impact.state
    if impact.vms.never and not no_vm_can_run(plan):
        yield (
            f"The results exclude {_unplaced_vms_text(plan)}, which cannot run even when nothing "
            "has failed."
        )
    if "link" in kinds and (without_site := _devices_without_site(plan)):
        yield (
            f"Devices with no site specified ({names_text(without_site)}) are assumed to be "
            "reachable from every site."
        )
    if state.broken.drives and len(impact.parts) > 1:
        yield "The storage pool is assumed not to have finished a repair between the failures."
    if plan.storage.mpio.enabled is None and plan.storage.arrays:
        yield (
            "The plan does not specify whether MPIO is enabled, so the analysis assumes that "
            "storage paths do not fail over."
        )
    if unreached := initial_volumes(plan).lost:
        names = names_text(
            volume.name for volume in plan.storage.volumes if volume.name.casefold() in unreached
        )
        yield f"As currently planned, no node can access {names}, so no VM stored there can run."
    if state.by_chance:
        yield "If more than one outcome is possible, the analysis assumes the worst case."
    if state.votes.undecided:
        yield (
            "The quorum witness is not set, so the analysis assumes that the cluster has no "
            "witness."
        )
