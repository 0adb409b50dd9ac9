"""Assigns NICs to uplinks by searching for the assignment with the lowest cost.

The costs mirror the rules. Configurations that the Windows Server version rejects or does not
support cost the most, such as teams of different NICs and slow storage links. Paths that fail
together come next, and unused speed costs the least.

An uplink is a NIC or a NIC team that carries networks. It has one *role* for each NIC that it
needs. A *slot* stands for the NICs that have the same name on every node, such as NIC1.
"""

from dataclasses import dataclass
from functools import lru_cache
from itertools import product

from planner.engine.analysis.network_layout.nics import NicSlot, differ_in, have_same
from planner.engine.core.hardware.team_members import SAME_IN_SET

# Costs
REFUSED = 1000.0
UNSUPPORTED = 300.0
SAME_CARD = 80.0
SAME_SWITCH = 40.0
NO_RDMA = 20.0
WASTED_RDMA = 5.0
SLOW_MIGRATION = 10.0
SLOW_STORAGE = 30.0  # VMs are more sensitive to slow storage than to anything else
SLOW_VMS = 3.0

MAX_STEPS = 20_000  # keeps the page fast; the first result is already good

# Keys of uplinks
ISCSI_PATHS = frozenset({"iscsi-a", "iscsi-b"})
SMB_PATHS = frozenset({"storage-1", "storage-2"})
STORAGE = ISCSI_PATHS | SMB_PATHS
SLOW_NIC_COSTS = {
    **dict.fromkeys(STORAGE, SLOW_STORAGE),
    "migration": SLOW_MIGRATION,
    "converged": SLOW_MIGRATION,
}
# Pairs that should not fail together: management and heartbeat, live migration and its fallback,
# and the two storage paths.
REDUNDANT_PAIRS = {
    frozenset(pair)
    for pair in (
        ("lan", "heartbeat"),
        ("migration", "heartbeat"),
        ("lan", "storage-1"),
        ("lan", "storage-2"),
        ("iscsi-a", "iscsi-b"),
        ("storage-1", "storage-2"),
    )
}


@dataclass(frozen=True, slots=True)
class NicRole:
    """A vacancy for one NIC in the uplink that ``key`` identifies.

    ``has_switch`` says whether the uplink has a virtual switch. ``team`` is the type of NIC team
    that the NIC joins, if any.
    """

    key: str
    has_switch: bool = False
    team: str | None = None


@dataclass(frozen=True, slots=True)
class NicLimits:
    """The requirements that the storage type and Windows Server version place on NICs."""

    min_storage_gbps: float = 1  # STO-ISCSI-03; 10 for Storage Spaces Direct (S2D-04)
    rdma_below_switch: bool = True  # Windows Server 2016 or later (TEAM-11)


@lru_cache(maxsize=64)  # the wizard lays out the same ports whenever an answer changes
def assign_nics(
    roles: tuple[NicRole, ...],
    free: tuple[NicSlot, ...],
    assigned: tuple[tuple[NicRole, NicSlot], ...],
    limits: NicLimits,
) -> tuple[tuple[NicSlot, ...], float]:
    """Choose a NIC from ``free`` for each uplink vacancy in ``roles``.

    Return the chosen NICs in the order of ``roles``, and a cost that is lower for better
    assignments. ``assigned`` holds the existing (role, NIC) assignments, which are not changed.
    Raise ``ValueError`` if there are fewer free NICs than roles.
    """
    if len(free) < len(roles):
        raise ValueError("There are fewer free NICs than roles to assign.")
    return _Search(roles, free, assigned, limits).run()


class _Search:
    """A depth-first search for the cheapest NIC assignment, which tries identical NICs once.

    An assignment costs the sum of what each NIC costs in its role and what each pair of NICs costs.
    Both are calculated in advance.
    """

    def __init__(
        self,
        roles: tuple[NicRole, ...],
        free: tuple[NicSlot, ...],
        assigned: tuple[tuple[NicRole, NicSlot], ...],
        limits: NicLimits,
    ) -> None:
        self.roles = roles
        self.free = free
        self.limits = limits
        self.top_gbps = max((slot.speed_gbps or 0 for slot in free), default=0)
        self.any_rdma = any(slot.rdma for slot in free)
        self.best: tuple[NicSlot, ...] = ()
        self.best_cost = float("inf")
        self.steps = 0

        self.nic_costs: dict[tuple[NicRole, str], float] = {}
        self.pair_costs: dict[tuple[NicRole, str, NicRole, str], float] = {}
        options = list(product(set(roles), free))
        for role, slot in options:
            with_assigned = sum(_pair_cost(role, slot, *other) for other in assigned)
            self.nic_costs[role, slot.name] = self._nic_cost(role, slot) + with_assigned
            for other_role, other_slot in options:
                if other_slot is not slot:
                    cost = _pair_cost(role, slot, other_role, other_slot)
                    self.pair_costs[role, slot.name, other_role, other_slot.name] = cost

    def run(self) -> tuple[tuple[NicSlot, ...], float]:
        self._descend((), 0.0)
        return self.best, self.best_cost

    def _descend(self, chosen: tuple[NicSlot, ...], cost: float) -> None:
        """Try each kind of NIC in the next role, cheapest first. The earlier roles are filled."""
        self.steps += 1
        if cost >= self.best_cost or (self.best and self.steps > MAX_STEPS):
            return
        if len(chosen) == len(self.roles):
            self.best, self.best_cost = chosen, cost
            return
        role = self.roles[len(chosen)]
        slot_by_signature: dict[object, NicSlot] = {}
        for slot in self.free:
            if slot not in chosen:
                slot_by_signature.setdefault(slot.signature, slot)
        candidates = slot_by_signature.values()
        added_costs = {slot.name: self._marginal_cost(role, slot, chosen) for slot in candidates}
        for slot in sorted(candidates, key=lambda slot: added_costs[slot.name]):
            self._descend((*chosen, slot), cost + added_costs[slot.name])

    def _marginal_cost(self, role: NicRole, slot: NicSlot, chosen: tuple[NicSlot, ...]) -> float:
        return self.nic_costs[role, slot.name] + sum(
            self.pair_costs[role, slot.name, other_role, other_slot.name]
            for other_role, other_slot in zip(self.roles, chosen, strict=False)
        )

    def _nic_cost(self, role: NicRole, slot: NicSlot) -> float:
        cost = 0.0
        if slot.speed_gbps is not None:
            slowness = 1 - slot.speed_gbps / self.top_gbps if self.top_gbps else 0
            cost += slowness * SLOW_NIC_COSTS.get(role.key, SLOW_VMS if role.has_switch else 0)
            if slot.speed_gbps < self.limits.min_storage_gbps and role.key in STORAGE:
                cost += UNSUPPORTED
        if role.has_switch and slot.infiniband:
            cost += REFUSED
        if role.has_switch and slot.rdma and not self.limits.rdma_below_switch:
            cost += UNSUPPORTED
        if role.key in SMB_PATHS and self.any_rdma and not slot.rdma:
            cost += NO_RDMA
        if role.key not in SMB_PATHS and slot.rdma:
            cost += WASTED_RDMA
        return cost


def _pair_cost(role: NicRole, slot: NicSlot, other_role: NicRole, other_slot: NicSlot) -> float:
    """Return the cost of two NICs that would fail together, or that should be alike but differ."""
    cost = 0.0
    keys = frozenset((role.key, other_role.key))
    is_same_uplink = role.key == other_role.key
    if is_same_uplink or keys in REDUNDANT_PAIRS:
        if have_same("card", slot, other_slot):
            cost += SAME_CARD
        if have_same("switch", slot, other_slot):
            cost += SAME_SWITCH
    team_fields = SAME_IN_SET if role.team == "set" else ("speed_gbps",)
    if is_same_uplink and role.team and differ_in(team_fields, slot, other_slot):
        cost += REFUSED
    if keys == ISCSI_PATHS and differ_in(("model",), slot, other_slot):
        cost += UNSUPPORTED
    if keys == SMB_PATHS and differ_in(("rdma",), slot, other_slot):
        cost += UNSUPPORTED / 2  # SMB would use only the RDMA path.
    if keys in (ISCSI_PATHS, SMB_PATHS) and differ_in(("speed_gbps",), slot, other_slot):
        cost += UNSUPPORTED / 2
    return cost
