"""Checks that the new cluster has the memory for each wave, whose VMs arrive at today's size."""

import math
from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.capacity.guessed_demands import eased
from planner.engine.analysis.placement.model import PARTS_OF_A_GIB, node_rooms, vm_instances
from planner.engine.change_plan.effects.effect import Effect, undecided
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib


class NewMemory:
    """Counts the memory that is left on the new nodes as the waves arrive."""

    def __init__(self, old: Plan, new: Plan) -> None:
        self._vms = vm_instances(old)
        self._free = sum(room.memory for room in node_rooms(new))
        self._largest_node = max(room.memory for room in node_rooms(new))
        self._missing_values = [
            (path("nodes", node.name), "memory_gib") for node in new.nodes if not node.memory_gib
        ]

    def receive(self, wave: MoveVms, effect: Effect) -> Effect:
        """Return a wave's effect, including any VMs for which there is no memory."""
        if self._missing_values:
            doubt = "The plan does not show whether the VMs fit on the new cluster."
            return undecided(doubt, self._missing_values) if effect.downtime == "none" else effect
        unplaced = {}
        for name in sorted(wave.vms, key=lambda name: -self._vms[name].priority):
            memory = self._vms[name].kind.memory
            if memory <= min(self._free, self._largest_node):
                self._free -= memory
            else:
                unplaced[name] = memory
        if not unplaced:
            return effect
        missing_gib = math.ceil(sum(unplaced.values()) / PARTS_OF_A_GIB)
        shortage = (
            f"At their current size, VMs with {gib(missing_gib)} of memory do not fit on the new "
            "cluster. Plan more memory, or shut down and resize VMs before they move."
        )
        if wave.needs_shutdown:
            return replace(effect, outcome=f"{effect.outcome} {shortage}")
        return Effect("some", shortage, tuple(unplaced), memory_to_free_gib=missing_gib)


def has_known_memory(plan: Plan) -> bool:
    return bool(plan.nodes) and all(node.memory_gib for node in plan.nodes)


def with_room(plan: Plan, waves: Sequence[MoveVms]) -> Iterator[MoveVms]:
    """Add the memory that is left after each wave, with the tolerated failures and the growth."""
    is_known = has_known_memory(plan) and bool(plan.vms)
    rooms = sorted(room.memory for room in node_rooms(plan))
    surviving_count = max(0, len(rooms) - plan.capacity.node_failures_to_tolerate)
    free: float = sum(rooms[:surviving_count])
    growth = 1 + plan.capacity.growth.memory / 100
    if is_known and growth * sum(vm.kind.memory for vm in vm_instances(plan).values()) > free:
        growth = 1 + eased(plan).capacity.growth.memory / 100
    for wave in waves:
        vms = [vm_instances(plan)[name] for name in wave.vms]
        is_known = is_known and all(instance.vm.memory_gib for instance in vms)
        free -= growth * sum(instance.kind.memory for instance in vms)
        yield replace(wave, room_gib=round(free / PARTS_OF_A_GIB, 2) if is_known else None)
