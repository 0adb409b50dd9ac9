"""Calculates the space on each volume for virtual disks, saved states, growth and free space."""

from collections.abc import Iterable
from dataclasses import dataclass, replace

from planner.engine.analysis.capacity.saved_state import saved_state_gib, saving_vms_by_volume
from planner.engine.analysis.plan_field import PlanField
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_volumes
from planner.engine.core.workload.vms import Disk, disks_by_volume
from planner.engine.schema import Vm, Volume

UNPLACED = "No volume set"
TOGETHER = "All volumes"
NEARLY_FULL_PERCENT = 90


@dataclass(frozen=True, slots=True)
class VolumeSpace:
    """Space usage of one volume in GiB. Figures that need its size are None if that is not set.

    ``disks_gib`` is the maximum size of its virtual disks, whatever their type (VM-13), and
    ``state_gib`` is reserved for saving the memory of running VMs (VM-14). ``growth_gib`` is the
    planned growth of both, and ``free_gib`` is the space that the plan keeps free. ``undecided``
    lists the disk and memory sizes that are not set, which count as zero.

    If the volume ``is_measured``, ``disks_gib`` is the space that all of its files actually use.
    """

    volume: Volume
    disks_gib: float
    state_gib: float
    growth_gib: float
    free_gib: float | None
    undecided: tuple[PlanField, ...] = ()
    is_measured: bool = False

    @property
    def taken_gib(self) -> float:
        """Return the space that today's VMs can use."""
        return self.disks_gib + self.state_gib

    @property
    def room_gib(self) -> float | None:
        """Return the space available for VMs: the size minus the required free space."""
        size = self.volume.size_gib
        return None if size is None or self.free_gib is None else size - self.free_gib

    @property
    def spare_gib(self) -> float | None:
        """Return the space that is left after growth, which is negative for a shortfall."""
        room = self.room_gib
        return None if room is None else round(room - self.taken_gib - self.growth_gib, 6)


@once_per_plan
def volume_spaces(plan: Plan) -> tuple[VolumeSpace, ...]:
    """Return the space usage of each volume except the witness disk, in plan order."""
    spaces = _spaces_at_full_size(plan)
    if not plan.is_existing:
        return spaces
    return _spread_by_size(plan, tuple(_as_measured(plan, space) for space in spaces))


def _spread_by_size(plan: Plan, spaces: tuple[VolumeSpace, ...]) -> tuple[VolumeSpace, ...]:
    """Fill volumes of different sizes alike, if nobody has said which VMs they hold.

    A row of VMs can only be assigned evenly, which would overfill the smaller volumes.
    """
    sizes_today = {}
    for space in spaces:
        today = _spaces_today(plan).get(space.volume.name.casefold()) if plan.is_change else space
        if today and today.volume.size_gib and _has_guessed_contents(plan, space):
            sizes_today[space] = today.volume.size_gib
    if len(set(sizes_today.values())) < 2:
        return spaces

    def spread(space: VolumeSpace) -> VolumeSpace:
        share = sizes_today[space] / sum(sizes_today.values())
        return replace(
            space,
            disks_gib=share * sum(other.disks_gib for other in sizes_today),
            state_gib=share * sum(other.state_gib for other in sizes_today),
            growth_gib=share * sum(other.growth_gib for other in sizes_today),
        )

    return tuple(spread(space) if space in sizes_today else space for space in spaces)


def _has_guessed_contents(plan: Plan, space: VolumeSpace) -> bool:
    """Return whether a volume's size was entered, but neither its used space nor its VMs."""
    volume = space.volume
    if space.is_measured or volume.purpose != "csv":
        return False
    today = _spaces_today(plan).get(volume.name.casefold(), space)
    return today.volume.name not in guessed_volumes(plan.baseline or plan) and all(
        is_assumed(plan, "vms", vm.name, "disks", disk.name, "volume")
        for vm, disk in disks_by_volume(plan).get(volume.name.casefold(), ())
    )


def _as_measured(plan: Plan, space: VolumeSpace) -> VolumeSpace:
    """Start from the space in use today. Added disks count in full, and removed ones pro rata."""
    today = _spaces_today(plan).get(space.volume.name.casefold(), space)
    used_gib = today.volume.used_gib if space.volume.used_gib is None else space.volume.used_gib
    if used_gib is None:
        return space
    if space.taken_gib >= today.taken_gib:
        used_gib += space.taken_gib - today.taken_gib
    else:
        used_gib *= space.taken_gib / today.taken_gib
    return replace(
        space,
        disks_gib=used_gib,
        state_gib=0,
        growth_gib=used_gib * plan.capacity.growth.disks / 100,
        undecided=tuple(field for field in space.undecided if field not in today.undecided),
        is_measured=True,
    )


@once_per_plan
def _spaces_today(plan: Plan) -> dict[str, VolumeSpace]:
    """Return the baseline's volumes by case-folded name, and by that of a copy in their place."""
    if plan.baseline is None:
        return {}
    old_spaces = _spaces_at_full_size(plan.baseline)
    spaces = {space.volume.name.casefold(): space for space in old_spaces}
    for old, new in zip(old_spaces, _spaces_at_full_size(plan), strict=False):
        if old.volume.used_gib == new.volume.used_gib:
            spaces.setdefault(new.volume.name.casefold(), old)
    return spaces


def corrected_loads(plan: Plan, loads: dict[str, float]) -> dict[str, float]:
    """Add to each volume's load how many GiB more it holds than its assigned VMs' full size."""
    corrections = {
        space.volume.name: space.taken_gib - at_full_size.taken_gib
        for space, at_full_size in zip(volume_spaces(plan), _spaces_at_full_size(plan), strict=True)
    }
    return {name: load + corrections.get(name, 0) for name, load in loads.items()}


@once_per_plan
def _spaces_at_full_size(plan: Plan) -> tuple[VolumeSpace, ...]:
    disks = disks_by_volume(plan)
    saving_vms = saving_vms_by_volume(plan)
    spaces = []
    for volume in plan.storage.volumes:
        if volume.purpose != "witness":
            name = volume.name.casefold()
            spaces.append(
                _volume_space(plan, volume, disks.get(name, ()), saving_vms.get(name, []))
            )
    return tuple(spaces)


@once_per_plan
def unplaced_spaces(plan: Plan) -> tuple[VolumeSpace, ...]:
    """Return the space needed by virtual disks without a volume, then the overall total.

    The result is empty if every disk has a volume. Disks of VMs that are not highly available are
    ignored, because they are stored on their node. The total combines all volumes with the disks
    that have no volume, and is omitted if any volume has no size.
    """
    unplaced = _volume_space(
        plan,
        Volume(name=UNPLACED, size_gib=0),
        [(vm, disk) for vm, disk in disks_by_volume(plan).get(None, ()) if vm.highly_available],
        [vm for vm in saving_vms_by_volume(plan).get(None, ()) if vm.highly_available],
    )
    if not unplaced.disks_gib:
        return ()
    spaces = [space for space in volume_spaces(plan) if space.volume.purpose != "pass_through"]
    sizes = [space.volume.size_gib for space in spaces if space.volume.size_gib is not None]
    if not spaces or len(sizes) < len(spaces):
        return (unplaced,)
    spaces.append(unplaced)
    total = VolumeSpace(
        Volume(name=TOGETHER, size_gib=sum(sizes)),
        sum(space.disks_gib for space in spaces),
        sum(space.state_gib for space in spaces),
        sum(space.growth_gib for space in spaces),
        sum(space.free_gib or 0 for space in spaces),
    )
    return unplaced, total


def spaces_to_check(plan: Plan) -> tuple[VolumeSpace, ...]:
    """Return what can run out: each volume and, if some disks have no volume, their total."""
    overall_total = unplaced_spaces(plan)[1:]
    return (*volume_spaces(plan), *overall_total)


def _volume_space(
    plan: Plan, volume: Volume, disks: Iterable[Disk], saving_vms: list[Vm]
) -> VolumeSpace:
    """Add up a volume's virtual disks and the saved-state files of the VMs in ``saving_vms``."""
    undecided: list[PlanField] = []
    disks_gib = 0.0
    for vm, disk in disks:
        if disk.format == "pass_through":
            continue
        if disk.size_gib is None:
            undecided.append((path("vms", vm.name, "disks", disk.name), "size_gib"))
        else:
            disks_gib += vm.count * disk.size_gib
    undecided += [
        (path("vms", vm.name), "memory_gib") for vm in saving_vms if vm.memory_gib is None
    ]
    state_gib = sum([vm.count * saved_state_gib(vm) for vm in saving_vms], 0.0)
    growth = plan.capacity.growth
    size = volume.size_gib
    return VolumeSpace(
        volume,
        disks_gib,
        state_gib,
        (disks_gib * growth.disks + state_gib * growth.memory) / 100,
        None if size is None else size * plan.capacity.volume_free_percent / 100,
        tuple(undecided),
    )


@once_per_plan
def fixed_gib_by_volume(plan: Plan) -> dict[str | None, float]:
    """Return the space that fixed-size virtual disks allocate, by casefolded volume name."""
    return {
        name: sum(
            [
                vm.count * (disk.size_gib or 0)
                for vm, disk in disks
                if disk.kind == "fixed" and disk.format != "pass_through"
            ],
            0.0,
        )
        for name, disks in disks_by_volume(plan).items()
    }


@once_per_plan
def used_gib_by_volume(plan: Plan) -> dict[str, float]:
    """Return the space that VMs can use today, by casefolded volume name. A witness has none."""
    unused = dict.fromkeys((volume.name.casefold() for volume in plan.storage.volumes), 0.0)
    return unused | {space.volume.name.casefold(): space.taken_gib for space in volume_spaces(plan)}
