"""The volumes for the VMs, each VM's place on them, and the capacity that they need."""

from collections.abc import Sequence
from dataclasses import replace
from itertools import islice
from math import ceil, inf

from planner.core.assumptions import is_assumed
from planner.core.grouping import by_key
from planner.core.name_series import names_after
from planner.core.paths import with_value
from planner.core.plan import Plan
from planner.core.vms import volumes_of
from planner.designer.edit import Edit, Values, stage
from planner.designer.stages.servers import may_resize
from planner.designer.stages.storage import POOL, has_new_type, has_simple_storage, volume_format
from planner.designer.stages.vms import completes_vms, placeholders
from planner.schema import Drive, StorageArray, Vm, Volume
from planner.sizing.pool import MIRROR_PERCENT, Pool, Resiliency
from planner.sizing.vm_volumes import SIMILAR_LOAD, place_vms, volume_loads
from planner.sizing.volumes import Sizes, resiliency_for, volume_count, volume_room, volume_sizes

SMALL_VOLUMES_GIB = 2  # for the witness and for later cluster validation
LOAD = "vms/*/count vms/*/memory_gib vms/*/disks/*/size_gib"
PLACES = "vms/*/disks/*/volume vms/*/more_volumes"
DRIVES = "nodes/*/drives/*/count nodes/*/drives/*/size_gib"
USABLE = "storage/arrays/*/usable_gib"
CAPACITY = f"storage/volumes/*/size_gib storage/volumes/*/resiliency {USABLE} {DRIVES}"


def shared_volumes(plan: Plan) -> list[Volume]:
    return [each for each in plan.storage.volumes if each.purpose == "csv"]


def _is_pinned(vm: Vm, edit: Edit) -> bool:
    """Return whether the user chose where a VM is stored."""
    disks = (("disks", disk.name, "volume") for disk in vm.disks)
    return any(edit.is_entered("vms", vm.name, *each) for each in (*disks, ("more_volumes",)))


@stage(LOAD, "capacity storage/type nodes/*")
def volume_list(plan: Plan, edit: Edit) -> Plan:
    """Add or remove volumes when the suggested number changes, unless all are the user's."""
    present, before = shared_volumes(plan), edit.before
    if (
        not (may_resize(plan, edit) and edit.designs("storage") and plan.storage.type)
        or plan.storage.arrays[1:]
    ):
        return plan
    count, prefix = volume_count(plan, len(plan.nodes)), _prefix(plan)
    if present and len(present) != len(shared_volumes(before)):
        count = len(present)
    elif present and before.vms:  # Volumes that the user added or removed earlier still count.
        count = max(1, len(present) + count - volume_count(before, len(before.nodes)))
    if count == len(present) and prefix == _prefix(before):
        return plan
    pinned = {name for vm in plan.vms if _is_pinned(vm, edit) for name in volumes_of(vm)}
    own = [e for e in present if edit.owns("storage", "volumes", e.name)]
    if present and not own:
        return plan
    loose = [each for each in reversed(own) if each.name not in pinned]
    gone = [
        e for e in loose if not e.name.startswith(prefix) and e.name.startswith(_prefix(before))
    ]
    gone = gone or loose[: max(0, len(present) - count)]
    removed = {each.name for each in gone}
    volumes = [each for each in present if each.name not in removed]
    others = [each for each in plan.storage.volumes if each.purpose != "csv"]
    last = volumes[-1].name if volumes else f"{prefix}00"
    names = names_after(last, [each.name for each in (*volumes, *others)])
    volumes += (
        Volume(name=name, purpose="csv", bitlocker=False, **volume_format(plan))
        for name in islice(names, max(0, count - len(volumes)))
    )
    return with_value(plan, "storage/volumes", (*volumes, *others))


@stage("storage/volumes/*/purpose", writes="storage/volumes/")
def volume_formats(plan: Plan, edit: Edit) -> Plan:
    """Complete a volume that the user added, so that it is like the others."""
    usual = {**volume_format(plan), "bitlocker": False} if has_simple_storage(plan) else {}

    def missing(volume: Volume) -> Values:
        return {
            k: v for k, v in usual.items() if volume.purpose == "csv" and getattr(volume, k) is None
        }

    return edit.suggest(plan, "storage/volumes/*", missing)


def _prefix(plan: Plan) -> str:
    return "VMStore" if plan.storage.type == "smb" else "CSV"


@stage(LOAD, PLACES, "capacity storage/type storage/volumes/*/purpose", writes=PLACES)
def vm_places(plan: Plan, edit: Edit) -> Plan:
    """Give new VMs a volume. The others move only to even out the volumes.

    They also move if the storage would otherwise get other sizes than in a new plan.
    """
    volumes = shared_volumes(plan)
    if not (volumes and completes_vms(plan, edit)):
        return plan
    vms = [_with_disks_together(vm, edit) for vm in plan.vms]
    free = [n for n, vm in enumerate(vms) if _is_movable(vm, plan, edit)]
    names = {each.name for each in volumes}
    lost = [
        n for n in free if not (vms[n].disks[0].volume and names.issuperset(volumes_of(vms[n])))
    ]
    is_fresh = [e.name for e in volumes] != [e.name for e in shared_volumes(edit.after)] or (
        edit.changed(plan, LOAD) and 0 < len(placeholders(edit.before)) == len(edit.before.vms)
    )
    added = (("storage", "volumes", each.name) for each in volumes)
    is_fresh |= any(not edit.former(*at) and edit.is_open(*at, "size_gib") for at in added)
    placed, loads = _placed(plan, edit, vms, free if is_fresh else lost)
    kept = with_value(plan, "vms", placed)
    if is_fresh or lost == free or not edit.changed(plan, f"{LOAD} capacity"):
        return kept
    spread_vms, spread_loads = _placed(plan, edit, vms, free)
    spread = with_value(plan, "vms", spread_vms)
    is_uneven = edit.changed(plan, LOAD) and max(loads) > SIMILAR_LOAD * max(spread_loads)
    if is_uneven or capacity.run(kept, edit).storage != capacity.run(spread, edit).storage:
        return spread
    return kept


def _with_disks_together(vm: Vm, edit: Edit) -> Vm:
    """Put a VM's new disks beside its others."""
    if all(disk.volume for disk in vm.disks):
        return vm
    beside = next((e.volume for e in vm.disks if e.volume and e.format != "pass_through"), None)
    at = ("vms", vm.name, "disks")
    disks = (
        e
        if e.volume or e.format == "pass_through"
        else edit.suggested((*at, e.name), e, {"volume": beside})
        for e in vm.disks
    )
    return replace(vm, disks=tuple(disks)) if beside else vm


def _is_movable(vm: Vm, plan: Plan, edit: Edit) -> bool:
    if not vm.disks or _is_pinned(vm, edit) or any(e.format == "pass_through" for e in vm.disks):
        return False
    at = ("vms", vm.name, "disks", vm.disks[0].name)
    if vm.disks[0].volume or edit.is_open(*at, "volume"):
        return True
    if any(edit.is_open("storage", "volumes", e.name, "size_gib") for e in shared_volumes(plan)):
        return True  # Volumes that follow the workload must hold all of it.
    was = edit.former(*at)
    return was is None or bool(was.volume and was.volume.casefold() not in plan.volume_by_name)


def _placed(
    plan: Plan, edit: Edit, vms: Sequence[Vm], rows: Sequence[int]
) -> tuple[tuple[Vm, ...], list[float]]:
    """Return the VMs with these rows placed, and the loads. A smaller volume counts as fuller."""
    volumes, moving = shared_volumes(plan), set(rows)
    loads = volume_loads(
        (e for n, e in enumerate(vms) if n not in moving), (e.name for e in volumes)
    )
    fixed, room = _entered_sizes(volumes, edit), volume_room(plan)
    largest_gib = max(fixed.values(), default=0)
    for name, size_gib in fixed.items():
        loads[name] += (largest_gib - size_gib) / room
    placed = dict(zip(rows, place_vms([vms[n] for n in rows], loads), strict=True))
    return tuple(placed.get(n, vm) for n, vm in enumerate(vms)), list(loads.values())


def _entered_sizes(volumes: Sequence[Volume], edit: Edit) -> Sizes:
    closed = (e for e in volumes if not edit.is_open("storage", "volumes", e.name, "size_gib"))
    return {each.name: each.size_gib or 0 for each in closed}


@stage(
    LOAD,
    PLACES,
    CAPACITY,
    "capacity windows_server storage/type storage/volumes/*/array",
    writes=CAPACITY,
)
def capacity(plan: Plan, edit: Edit) -> Plan:
    """Size the volumes for their VMs, and each array or the pool for its volumes."""
    if not (may_resize(plan, edit) and edit.designs("")):
        return plan
    for name, volumes in by_key((e.array or "", e) for e in shared_volumes(plan)).items():
        if array := plan.array_by_name.get(name.casefold()):
            plan = _with_sized_array(plan, edit, array, volumes)
        elif plan.storage.type == POOL and len(plan.nodes) > 1:
            plan = _with_sized_pool(plan, edit, volumes)
    return plan


@stage("storage/type")
def new_pool(plan: Plan, edit: Edit) -> Plan:
    """Fit a new pool to volumes that keep their sizes. A client's own drives are not guessed."""
    is_new = plan.storage.type == POOL and len(plan.nodes) > 1 and has_new_type(plan, edit)
    if not is_new or may_resize(plan, edit):
        return plan
    pool, total_gib = _pool(plan), sum(each.size_gib or 0 for each in shared_volumes(plan))
    resiliency = pool.resiliency(total_gib)
    values = resiliency_values(resiliency)
    plan = edit.suggest(
        plan, "storage/volumes/*", lambda e: {} if e.array or e.resiliency else values, fill=True
    )
    return (
        plan if plan.is_existing else _with_drives(plan, edit, pool.drives(resiliency, total_gib))
    )


def _with_sizes(
    plan: Plan, edit: Edit, volumes: Sequence[Volume], limit_gib: float
) -> tuple[Plan, float]:
    loads = volume_loads(plan.vms, (each.name for each in volumes))
    sizes = volume_sizes(loads, volume_room(plan), _entered_sizes(volumes, edit), limit_gib)
    sized = edit.suggest(
        plan, "storage/volumes/*", lambda e: {"size_gib": sizes.get(e.name, e.size_gib)}
    )
    return sized, sum(sizes.values())


def _with_sized_array(
    plan: Plan, edit: Edit, array: StorageArray, volumes: Sequence[Volume]
) -> Plan:
    sized = {each.name for each in volumes}
    on_array = [each for each in plan.storage.volumes if each.array in (None, array.name)]
    rest_gib = max(SMALL_VOLUMES_GIB, sum(e.size_gib or 0 for e in on_array if e.name not in sized))
    is_open = edit.is_open("storage", "arrays", array.name, "usable_gib")
    limit_gib = inf if is_open or not array.usable_gib else array.usable_gib - rest_gib
    plan, total_gib = _with_sizes(plan, edit, volumes, limit_gib)
    reserves = (e for e in plan.storage.volumes if e.array == array.name)
    total_gib += sum((e.size_gib or 0) * (e.snapshot_reserve_percent or 0) / 100 for e in reserves)
    usable = {"usable_gib": ceil((total_gib + rest_gib) / 1024) * 1024}
    return edit.suggest(plan, "storage/arrays/*", lambda each: usable if each is array else {})


def _with_sized_pool(plan: Plan, edit: Edit, volumes: Sequence[Volume]) -> Plan:
    pool = replace(
        _pool(plan), wanted_gib=edit.answers.get("usable_gib") or _ordered_capacity(edit.before)
    )
    resiliency, kept = _best_resiliency(plan, pool, edit), volumes[0].resiliency
    if edit.is_entered("storage", "volumes", volumes[0].name, "resiliency"):
        resiliency = kept if kept in pool.possible_resiliencies else resiliency
    elif (
        kept in pool.resiliencies
        and kept != resiliency
        and resiliency == _best_resiliency(edit.before, _pool(edit.before), edit)
    ):
        resiliency = kept

    names = {each.name for each in volumes}

    def usual(volume: Volume) -> Values:
        is_open = volume.name in names and edit.is_open(
            "storage", "volumes", volume.name, "resiliency"
        )
        is_new = (
            volume.name in names and not volume.resiliency and edit.changed(plan, "storage/type")
        )
        return resiliency_values(resiliency) if is_open or is_new else {}

    sized = edit.suggest(plan, "storage/volumes/*", usual, fill=True)
    sized, total_gib = _with_sizes(sized, edit, volumes, pool.max_volumes_gib(resiliency))
    return _with_drives(sized, edit, pool.drives(resiliency, total_gib))


def resiliency_values(resiliency: Resiliency) -> Values:
    is_parity = resiliency.endswith("mirror_accelerated_parity")
    return {"resiliency": resiliency, "mirror_percent": MIRROR_PERCENT if is_parity else None}


def _with_drives(plan: Plan, edit: Edit, drive: Drive) -> Plan:
    drives = {"count": drive.count, "size_gib": drive.size_gib}
    return edit.suggest(plan, "nodes/*/drives/*", lambda e: {} if e.role == "cache" else drives)


def _pool(plan: Plan) -> Pool:
    """Return the pool, with the number and size of its drives if the user entered them."""
    known = {
        name: getattr(drive, name)
        for node in plan.nodes
        for drive in node.drives
        for name in ("count", "size_gib")
        if drive.role != "cache"
        and not is_assumed(plan, "nodes", node.name, "drives", drive.name, name)
    }
    return Pool(max(2, len(plan.nodes)), plan.windows_server, **known)


def _best_resiliency(plan: Plan, pool: Pool, edit: Edit) -> Resiliency:
    volumes = shared_volumes(plan)
    if len(pool.resiliencies) == 1 or not volumes:
        return pool.resiliencies[0]
    loads = volume_loads(plan.vms, (each.name for each in volumes))
    return resiliency_for(pool, loads, volume_room(plan), _entered_sizes(volumes, edit))


def _ordered_capacity(plan: Plan) -> float:
    """Return the usable GiB of assumed drives that exceed the volumes' needs, and otherwise 0.

    An answer file can ask for a pool's capacity, which the plan has no field for.
    """
    pool, volumes = _pool(plan), shared_volumes(plan)
    drives = plan.nodes[0].drives if plan.nodes and volumes else ()
    if (
        len(drives) != 1
        or pool.count
        or pool.size_gib
        or volumes[0].resiliency not in pool.resiliencies
    ):
        return 0
    resiliency = volumes[0].resiliency
    fitting = pool.drives(resiliency, sum(each.size_gib or 0 for each in volumes))
    has, needs = (
        pool.usable_gib(resiliency, e.count or 1, e.size_gib or 0) for e in (drives[0], fitting)
    )
    return has if has > needs else 0


STAGES = (volume_list, volume_formats, vm_places, capacity, new_pool)
