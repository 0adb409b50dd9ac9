"""Group VMs into migration waves that fit the cutover window and keep applications together.

A wave holds whole *groups* of VMs. A group that is too large for a wave is split into *parts*, each
made of some of the group's indivisible *pieces*. The *pilot* is a small first wave.
"""

import math
import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import combinations

from planner.engine.schema.migration import Criticality

ORDER: tuple[Criticality, ...] = ("low", "medium", "high")
MAX_IN_PILOT = 10  # VMs
GROUPS_IN_PILOT = 2  # groups chosen to cover the common guest operating systems
VMS_FOR_PILOT = 20  # total VMs per pilot VM, so that the pilot shows the copy speed
USUAL_SHARE = 0.1  # rule of thumb: a guest OS with this share of VMs belongs in the pilot
MIB_PER_GIB = 1024
VMS_IN_WAVE = 20  # rule of thumb: what one team can test in one cutover
USUAL_WAVES = 20  # about one a week; larger migrations get larger waves and more staff
DOMAIN_CONTROLLERS = "domain controllers"  # the rule in ``apart`` that separates them
CONTROLLER_NAME = re.compile(r"(?<![a-z])dc[-_ ]?\d*$|domain[-_ ]?controller", re.IGNORECASE)


def usual_wave_size(vm_count: int) -> int:
    return max(VMS_IN_WAVE, math.ceil(vm_count / USUAL_WAVES))


def is_domain_controller(name: str, roles: Collection[str]) -> bool:
    """Go by the name if no role is set, as in most exports. A wrong guess only changes a wave."""
    return "domain_controller" in roles if roles else bool(CONTROLLER_NAME.search(name))


@dataclass(frozen=True, slots=True, kw_only=True)
class MoveGroup:
    """VMs that should migrate together, such as an application or a guest cluster.

    ``data_gib`` is their current disk usage, ``memory_gib`` is their memory on the new cluster, and
    ``names`` lists the VM names that are known. With ``changes_only``, the data is copied while the
    VMs run, and only the changes are copied during downtime. ``blockers`` must be resolved first.
    ``complications`` are counted for the most difficult VM, and the pilot has as few as possible.

    ``apart`` holds anti-affinity rules, each paired with side 0 or 1. Groups on opposite sides of a
    rule must not be down at the same time. ``moves_last`` marks a group that the migration of the
    others may depend on. ``pieces`` are the parts into which the group may be split, if any.
    """

    name: str
    vms: int
    data_gib: float
    memory_gib: float = 0
    criticality: Criticality = "medium"
    systems: frozenset[str] = frozenset()
    is_pilot: bool = False
    changes_only: bool = False
    blockers: tuple[str, ...] = ()
    complications: int = 0
    names: tuple[str, ...] = ()
    apart: frozenset[tuple[str, int]] = frozenset()
    moves_last: bool = False
    pieces: tuple[MoveGroup, ...] = field(default=(), repr=False, compare=False)

    @property
    def has_domain_controller(self) -> bool:
        return any(rule == DOMAIN_CONTROLLERS for rule, _ in self.apart)

    @property
    def opposite_sides(self) -> set[tuple[str, int]]:
        return {(rule, 1 - side) for rule, side in self.apart}

    def is_separated_from(self, other: MoveGroup) -> bool:
        """Return whether an anti-affinity rule forbids migrating both groups in one wave."""
        return bool(self.opposite_sides & other.apart)


def join_groups(name: str, pieces: Sequence[MoveGroup]) -> MoveGroup:
    """Return one group of all the VMs in ``pieces``, into which it can be split again."""
    return MoveGroup(
        name=name,
        vms=sum(piece.vms for piece in pieces),
        data_gib=sum(piece.data_gib for piece in pieces),
        memory_gib=sum(piece.memory_gib for piece in pieces),
        systems=frozenset(system for piece in pieces for system in piece.systems),
        changes_only=all(piece.changes_only for piece in pieces),
        blockers=tuple(dict.fromkeys(text for piece in pieces for text in piece.blockers)),
        complications=max((piece.complications for piece in pieces), default=0),
        names=tuple(dict.fromkeys(vm for piece in pieces for vm in piece.names)),
        apart=frozenset(half for piece in pieces for half in piece.apart),
        moves_last=any(piece.moves_last for piece in pieces),
        pieces=tuple(pieces) if len(pieces) > 1 else (),
    )


@dataclass(frozen=True, slots=True, kw_only=True)
class MoveRules:
    """The copy speed and the limits that determine how many VMs fit in one cutover window.

    The defaults must not change, because the settings of earlier versions omit them.
    ``fixed_minutes`` is the work on a wave of any size. ``most_vms`` is the maximum number of VMs
    per wave, or None if the user has not entered one.
    """

    mib_per_second: float = 500 * MIB_PER_GIB / (110 * 60)
    window_hours: float = 8
    most_vms: int | None = None
    fixed_minutes: float = 30
    minutes_per_vm: float = 0
    change_percent_per_day: float = 5
    days_since_copy: float = 1

    def for_vms(self, vms: int) -> MoveRules:
        """Return these rules with a default limit on VMs per wave, unless the user set one.

        The default grows with ``vms``, the total number of VMs to migrate.
        """
        return self if self.most_vms else replace(self, most_vms=usual_wave_size(vms))

    def copy_hours(self, data_gib: float) -> float:
        return data_gib * MIB_PER_GIB / self.mib_per_second / 3600

    def last_copy_hours(self, group: MoveGroup) -> float:
        """Return the hours spent copying data while the group's VMs are shut down."""
        changed = min(1, self.change_percent_per_day * self.days_since_copy / 100)
        return self.copy_hours(group.data_gib * (changed if group.changes_only else 1))

    def cutover_hours(self, groups: Sequence[MoveGroup]) -> float:
        """Return how long it takes to migrate the groups in one wave, with all of them offline."""
        vms = sum(group.vms for group in groups)
        return sum(map(self.last_copy_hours, groups)) + self._work_hours(vms)

    def allows(self, vms: int, copy_hours: float) -> bool:
        """Return whether a wave with these totals stays within the VM limit and the window."""
        fits_window = copy_hours + self._work_hours(vms) <= self.window_hours
        return fits_window and vms <= (self.most_vms or VMS_IN_WAVE)

    def _work_hours(self, vms: int) -> float:
        return (self.fixed_minutes + self.minutes_per_vm * vms) / 60


@dataclass(frozen=True, slots=True)
class Wave:
    """VM groups that migrate in one cutover window."""

    groups: tuple[MoveGroup, ...]
    rules: MoveRules = field(repr=False)

    @property
    def vms(self) -> int:
        return sum(group.vms for group in self.groups)

    @property
    def cutover_hours(self) -> float:
        return self.rules.cutover_hours(self.groups)

    @property
    def is_blocked(self) -> bool:
        """Return whether a blocker must be resolved before the wave can start."""
        return any(group.blockers for group in self.groups)


def choose_pilot(groups: Iterable[MoveGroup], rules: MoveRules) -> tuple[MoveGroup, ...]:
    """Return a few small, uncritical groups, or none if no such group fits a wave."""
    ranked_groups = sorted(groups, key=group_rank)
    return extend_pilot(representative_groups(ranked_groups, rules), ranked_groups, rules)


def parts_that_fit(group: MoveGroup, rules: MoveRules) -> list[MoveGroup]:
    """Return a group, or its parts if it may be split and cannot move in one wave."""
    if group.pieces and (group.is_separated_from(group) or not fits_wave([group], rules)):
        return numbered_parts(group.name, batch_pieces(group.pieces, rules))
    return [group]


def has_identical_vms(group: MoveGroup) -> bool:
    """Return whether the group comes from one row of the VM list, whose VMs share a name."""
    return len(group.names) == 1


def least_critical(ranked_groups: Sequence[MoveGroup]) -> list[MoveGroup]:
    candidates = [group for group in ranked_groups if not group.has_domain_controller]
    return [group for group in candidates if group.criticality == candidates[0].criticality]


def fits_wave(groups: Sequence[MoveGroup], rules: MoveRules) -> bool:
    vms = sum(group.vms for group in groups)
    return rules.allows(vms, sum(map(rules.last_copy_hours, groups)))


def _fits_pilot(groups: Sequence[MoveGroup], rules: MoveRules) -> bool:
    return (
        sum(group.vms for group in groups) <= MAX_IN_PILOT
        and fits_wave(groups, rules)
        and not any(group.has_domain_controller for group in groups)
        and not any(group.is_separated_from(other) for group, other in combinations(groups, 2))
    )


def batch_pieces(pieces: Sequence[MoveGroup], rules: MoveRules) -> list[list[MoveGroup]]:
    """Divide the pieces in order, starting a new batch whenever one cannot join the last."""
    batches: list[list[MoveGroup]] = []
    for piece in pieces:
        can_join = batches and not any(map(piece.is_separated_from, batches[-1]))
        if can_join and fits_wave([*batches[-1], piece], rules):
            batches[-1].append(piece)
        else:
            batches.append([piece])
    return batches


def numbered_parts(name: str, batches: list[list[MoveGroup]]) -> list[MoveGroup]:
    return [
        join_groups(f"{name} ({number} of {len(batches)})", pieces)
        for number, pieces in enumerate(batches, 1)
    ]


def fill_waves(groups: Iterable[MoveGroup], rules: MoveRules) -> Iterator[Wave]:
    """Pack the groups into waves in order, filling each wave as far as the limits allow."""
    waiting = [*groups]
    while waiting:
        members, waiting = _fill_wave(waiting, rules)
        yield Wave(tuple(members), rules)


def _fill_wave(
    groups: Sequence[MoveGroup], rules: MoveRules
) -> tuple[list[MoveGroup], list[MoveGroup]]:
    """Return the groups of the next wave, and those that must wait."""
    members: list[MoveGroup] = []
    waiting = []
    excluded: set[tuple[str, int]] = set()
    vms, copy_hours = 0, 0.0
    for index, group in enumerate(groups):
        if group.apart & excluded:
            waiting.append(group)
            continue
        vms += group.vms
        copy_hours += rules.last_copy_hours(group)
        if members and not rules.allows(vms, copy_hours):
            waiting += groups[index:]
            break
        members.append(group)
        excluded |= group.opposite_sides
    return members, waiting


def group_rank(group: MoveGroup) -> tuple[int, float, str]:
    """Return the sort key of a group. A row of identical VMs ranks like one of them."""
    data_gib = group.data_gib / group.vms if has_identical_vms(group) else group.data_gib
    return ORDER.index(group.criticality), data_gib, group.name.casefold()


def representative_groups(ready: Sequence[MoveGroup], rules: MoveRules) -> tuple[MoveGroup, ...]:
    """Choose one or two small, low-criticality pilot groups that cover common guest systems.

    Rare operating systems are ignored. Ties go to the group with the fewest complications, then to
    the one that ranks first, and to one group rather than two.
    """
    candidates: dict[frozenset[str], MoveGroup] = {}  # first group for each set of guest systems
    for group in sorted(least_critical(ready), key=lambda group: group.complications):
        if _fits_pilot([group], rules):
            candidates.setdefault(group.systems, group)
    pilots = []
    for size in range(1, GROUPS_IN_PILOT + 1):
        pilots += [
            pilot for pilot in combinations(candidates.values(), size) if _fits_pilot(pilot, rules)
        ]
    vms_by_system = _count_common_systems(ready)

    def count_represented_vms(pilot: tuple[MoveGroup, ...]) -> int:
        systems = {system for group in pilot for system in group.systems}
        return sum(vms_by_system.get(system, 0) for system in systems)

    return max(pilots, key=count_represented_vms, default=())


def _count_common_systems(groups: Sequence[MoveGroup]) -> dict[str, int]:
    """Map each common guest OS to the number of VMs in the groups that use it."""
    counts = Counter[str]()
    for group in groups:
        for system in group.systems:
            counts[system] += group.vms
    minimum = USUAL_SHARE * counts.total()
    return {system: count for system, count in counts.items() if count >= minimum}


def pilot_size(ready: Sequence[MoveGroup]) -> int:
    return min(MAX_IN_PILOT, sum(group.vms for group in ready) // VMS_FOR_PILOT)


def extend_pilot(
    pilot: tuple[MoveGroup, ...], ready: Sequence[MoveGroup], rules: MoveRules
) -> tuple[MoveGroup, ...]:
    """Add low-criticality groups from ``ready`` until the pilot suits the migration's size."""
    if not pilot:
        return pilot
    target_size = pilot_size(ready)
    for candidate in ready:
        is_large_enough = sum(group.vms for group in pilot) >= target_size
        if is_large_enough or candidate.criticality != pilot[0].criticality:
            break
        is_as_simple = candidate.complications <= pilot[0].complications
        if is_as_simple and candidate not in pilot and _fits_pilot([*pilot, candidate], rules):
            pilot = (*pilot, candidate)
    return pilot
