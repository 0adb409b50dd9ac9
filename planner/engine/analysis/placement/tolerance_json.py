"""Serializes the capacity calculation as JSON-compatible values for the command line and API."""

from dataclasses import dataclass, field, fields
from typing import Any

from planner.engine.analysis.capacity.memory import NodeMemory, node_memory
from planner.engine.analysis.capacity.storage_pool import pool_space
from planner.engine.analysis.capacity.volume_space import (
    VolumeSpace,
    unplaced_spaces,
    volume_spaces,
)
from planner.engine.analysis.placement.site_loss import SiteLoad, SiteLoss, site_losses
from planner.engine.analysis.placement.tolerance import Tolerance
from planner.engine.core.plan import Plan


@dataclass(frozen=True, slots=True)
class PlanCapacity(Tolerance):
    """A capacity result together with its plan, which the JSON form also describes."""

    plan: Plan = field(kw_only=True, repr=False, compare=False)

    @classmethod
    def of(cls, plan: Plan, tolerance: Tolerance) -> PlanCapacity:
        """Return the result ``tolerance`` of ``plan``."""
        values = {
            attribute.name: getattr(tolerance, attribute.name) for attribute in fields(tolerance)
        }
        return cls(**values, plan=plan)

    def as_json(self) -> dict[str, Any]:
        """Return the result as ``clusterwright capacity --format json`` prints it."""
        return capacity_json(self.plan, self)


def capacity_json(plan: Plan, tolerance: Tolerance) -> dict[str, Any]:
    """Return the capacity result as JSON, including ``undecided`` only if values are missing.

    ``nodes`` and ``machines`` are the supply and demand sides of the memory calculation. ``limits``
    holds the Windows Server limits, and ``pool`` the Storage Spaces Direct calculation. In a
    stretched cluster, ``sites`` holds the result of losing each site, which ``fits`` leaves out.
    """
    answer: dict[str, Any] = {
        "fits": tolerance.fits,
        "proven": tolerance.placement.proven,
        "limiting": tolerance.limiting,
        "memory_needed_gib": _number(tolerance.needed_gib),
        "memory_available_gib": _number(tolerance.available_gib),
        "vms_not_placed": list(tolerance.placement.not_placed),
        "worst_case": list(tolerance.lost),
        "nodes": [_node(node_memory(plan, node), tolerance) for node in plan.nodes],
        "machines": {
            "count": tolerance.vms,
            "memory_gib": _number(tolerance.vms_gib),
            "growth_percent": _number(plan.capacity.growth.memory),
        },
        "limits": {
            limit.name: {"needed": limit.needed, "most": limit.maximum}
            for limit in tolerance.limits
        },
    }
    answer["volumes"] = [_volume(space) for space in volume_spaces(plan)]
    unplaced = unplaced_spaces(plan)
    answer["disks_without_volume_gib"] = _number(unplaced[0].disks_gib) if unplaced else 0
    if losses := site_losses(plan):
        answer["sites"] = [_site(loss) for loss in losses]
    if pool := _pool(plan):
        answer["pool"] = pool
    if tolerance.undecided:
        places = [{"subject": subject, "field": field} for subject, field in tolerance.undecided]
        answer["undecided"] = places
    return answer


def _node(memory: NodeMemory, tolerance: Tolerance) -> dict[str, Any]:
    """Return a node's installed memory, reserves and available memory as JSON."""
    return {
        "name": memory.name,
        "down": memory.name in tolerance.lost,
        "memory_gib": _number(memory.memory_gib),
        "host_gib": _number(memory.host_gib),
        "csv_cache_gib": _number(memory.csv_cache_gib),
        "cache_drives_gib": _number(memory.s2d_gib),
        "available_gib": _number(memory.usable_gib),
    }


def _site(loss: SiteLoss) -> dict[str, Any]:
    """Return the capacity that remains without a site, and the demand on it, as JSON."""
    return {
        "name": loss.site,
        "nodes": list(loss.nodes),
        "memory_available_gib": _number(loss.available_gib),
        "vms_bound_to_site": list(loss.stranded),
        "today": _site_load(loss.today),
        "with_growth": _site_load(loss.grown),
    }


def _site_load(load: SiteLoad) -> dict[str, Any]:
    return {
        "fits": not load.left_out,
        "proven": load.proven,
        "memory_needed_gib": _number(load.memory_gib),
        "vms_not_placed": list(load.left_out),
    }


def _volume(space: VolumeSpace) -> dict[str, Any]:
    return {
        "name": space.volume.name,
        "size_gib": _number(space.volume.size_gib),
        "disks_gib": _number(space.disks_gib),
        "saved_state_gib": _number(space.state_gib),
        "growth_gib": _number(space.growth_gib),
        "kept_free_gib": _number(space.free_gib),
        "spare_gib": _number(space.spare_gib),
    }


def _pool(plan: Plan) -> dict[str, Any] | None:
    space = pool_space(plan) if plan.storage.type == "storage_spaces_direct" else None
    if space is None:
        return None
    return {
        "raw_gib": _number(space.raw_gib),
        "reserve_gib": _number(space.reserve_gib),
        "stranded_gib": _number(space.stranded_gib),
        "taken_gib": _number(space.taken_gib),
        "spare_gib": _number(space.spare_gib),
        "volumes": [
            {
                "name": footprint.volume.name,
                "size_gib": _number(footprint.volume.size_gib),
                "footprint_factor": round(footprint.factor, 4),
                "footprint_gib": _number(round(footprint.gib, 6)),
                "footprint_most_gib": _number(round(footprint.max_gib, 6)),
            }
            for footprint in space.footprints
        ],
    }


def _number(value: float | None) -> float | None:
    """Convert a whole-number float to an int, so that JSON shows no fraction."""
    return int(value) if value is not None and value == int(value) else value
