"""Lists what a plan cannot show, but must be true before the first kept host is erased."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.array_space import array_spaces
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan.effects.vm_versions import vms_needing_sse42
from planner.engine.change_plan.kept_hosts.compatibility import vms_kept_running
from planner.engine.change_plan.kept_hosts.immovable_vms import MAX_NAMES, immovable_vms
from planner.engine.change_plan.kept_hosts.storage_obstacles import needed_space_gib
from planner.engine.change_plan.kept_hosts.work import EmptyHost, HostMove, ReuseHost
from planner.engine.change_plan.model import ChangePlan, Confirmation
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.running.ownership import added_capacity_gib
from planner.engine.core.text.formatting import and_list, join_names, storage_size, version
from planner.engine.vm_moves.choices import choices_of, source_platform


def site_checks(plan: Plan, change: ChangePlan) -> Iterator[Confirmation]:
    if not kept_hosts(plan):
        return
    yield _about_contents(plan)
    yield from _about_hardware(plan)
    yield from _about_moves(plan, change)
    yield from _about_vms(plan)
    yield from _about_arrays(plan)
    yield from _about_space(plan)
    yield from _about_failover(change)
    yield from _about_late_processors(plan, change)


def _about_contents(plan: Plan) -> Confirmation:
    hosts = join_names(host.name for host, _ in kept_hosts(plan))
    if source_platform(plan) == "hyper_v":
        return Confirmation(
            "kept-host-contents",
            f"Apart from the VMs, nothing on {hosts} is still needed, such as a domain controller "
            "role, a file share or the only backup.",
            "Run Get-WindowsFeature and Get-SmbShare on each host, and look up where the backups "
            "are stored. Move what you find to a server that is not erased.",
        )
    return Confirmation(
        "kept-host-contents",
        f"The local drives of {hosts} hold neither the only backup nor part of any shared "
        "storage, such as vSAN.",
        "List each host's datastores, and look up where the backups are stored. Move what you "
        "find to storage that is not erased.",
    )


def _about_hardware(plan: Plan) -> Iterator[Confirmation]:
    hosts = [host for host, _ in kept_hosts(plan)]
    yield Confirmation(
        "kept-host-adapters",
        f"Every adapter that is planned for {join_names(host.name for host in hosts)} is either "
        "installed already, or on the order list with a free slot for it.",
        "Compare the inventory in each host's BMC with the plan before you order.",
    )
    # A Hyper-V host already starts Windows from its boot device.
    unknown = [host.name for host in hosts if host.boot_device is None]
    if unknown and source_platform(plan) != "hyper_v":
        yield Confirmation(
            "boot-drives",
            f"Windows Server can be installed on the boot drives of {join_names(unknown)}, which "
            "must not be SD cards or USB drives.",
            "Look up each host's boot device in its BMC, and enter it on the Nodes step.",
        )


def _about_moves(plan: Plan, change: ChangePlan) -> Iterator[Confirmation]:
    moves: list[HostMove] = []
    for task in change.tasks:
        if isinstance(task.work, EmptyHost | ReuseHost):
            moves += task.work.moves
    if not moves:
        return
    if source_platform(plan) == "vmware":
        yield Confirmation(
            "host-moves",
            "vMotion can move running VMs between the existing hosts, which share datastores.",
            "Check the vSphere edition, the EVC mode and each VM's datastore. Without vMotion, as "
            "in vSphere Essentials, each move needs a shutdown.",
        )
        return
    needs = []
    amounts: list[str] = []
    for target, arrivals in by_key((move.target, move) for move in moves).items():
        size_gib = sum(move.data_gib for move in arrivals)
        is_known = size_gib and all(move.is_size_known for move in arrivals)
        needs.append(f"{target} has {storage_size(size_gib) if is_known else 'enough space'} free")
        amount = f"{storage_size(size_gib)} of" if is_known else "enough"
        amounts.append(f"{'another' if amounts else 'one'} has {amount} free disk space")
    yield Confirmation(
        "host-moves",
        f"For the VMs that first move between the existing hosts, {and_list(needs)}.",
        "Look up the free space on each host's drives. If it is too little, add a server.",
        client_statement="Your hosts can take over each other's VMs as planned. For that, "
        f"{and_list(amounts)}.",
    )


def _about_failover(change: ChangePlan) -> Iterator[Confirmation]:
    if any(not period.is_as_today for period in change.periods_without_failover):
        yield Confirmation(
            "failover-gap",
            "The client accepts the periods in which VMs have no failover.",
            "Go through the periods with the client. Failover throughout takes more new servers.",
        )


def _about_late_processors(plan: Plan, change: ChangePlan) -> Iterator[Confirmation]:
    """Announce the shutdown that dynamic processor compatibility can require (CPU-11)."""
    if not (plan.live_migration.processor_compatibility and at_least(plan.oldest_version, "2025")):
        return
    versions = {host.windows_server for host in choices_of(plan).hosts}
    are_imported = all(set(wave.methods) == {"hyper_v"} for wave in change.vm_moves)
    stay_too_old = versions <= {"2016", "2019"} and not vms_needing_sse42(plan)
    if are_imported and stay_too_old:
        return
    names = []
    for task in change.tasks:
        if isinstance(task.work, ReuseHost) and vms_kept_running(change, task):
            models = {node.processor.model for node in task.work.cluster_before.nodes}
            if task.work.node.processor.model not in models:
                names.append(task.work.node.name)
    if names:
        yield Confirmation(
            "late-processors",
            "The client accepts another short shutdown of any VM that starts on the cluster with "
            f"processor features that are missing on {join_names(names)}.",
            "List the VMs that will have configuration version 10.0 or later. Only those can take "
            "on the features of the first nodes.",
        )


def _about_vms(plan: Plan) -> Iterator[Confirmation]:
    if names := {vm.name for vm in immovable_vms(plan)}:
        yield Confirmation(
            "immovable-vms",
            f"Nothing requires {describe_vms(plan, names, MAX_NAMES)} to stay on a host that "
            "becomes a node.",
            "Check the guest OS, and any host device, shared disk or physical disk. Resolve each "
            "issue before the first host is erased, or leave that VM's host out of the cluster.",
        )


def _about_arrays(plan: Plan) -> Iterator[Confirmation]:
    arrays = [
        array for array in plan.storage.arrays if array.owned and plan.type_of(array) != "smb"
    ]
    if arrays:
        yield Confirmation(
            "array-host-groups",
            f"{join_names(array.name for array in arrays)} can present LUNs to "
            f"{version(plan.windows_server)} in a host group that is separate from the existing "
            "hosts.",
            "Check the vendor's support matrix and the array's licenses. An array that serves only "
            "NFS, or shows every LUN to every host, must be replaced.",
        )
    if names := [
        array.name for array in arrays if array.owned_type not in (None, plan.type_of(array))
    ]:
        yield Confirmation(
            "array-host-ports",
            f"The existing hosts keep their connection to {join_names(names)} after the new host "
            "ports are installed.",
            "Ask the vendor whether both types of port can run together. If not, plan a new array.",
        )


def _about_space(plan: Plan) -> Iterator[Confirmation]:
    claims = []
    for space in array_spaces(plan):
        array, needed_gib = space.array, needed_space_gib(plan, space)
        if not array.owned:
            continue
        if space.volumes_gib is None:
            claims.append(f"{array.name} has enough free space")
        elif needed_gib > (array.free_gib or 0):
            expansion = "its expansion installed and " if added_capacity_gib(array) else ""
            claims.append(f"{array.name} has {expansion}{storage_size(needed_gib)} free")
    if claims:
        yield Confirmation(
            "array-free-space",
            f"Before the first host is erased, {and_list(claims)} for the new volumes, beside all "
            "of the existing data.",
            "Look up the unallocated space on the storage itself, and enter today's figure on the "
            "Storage step. Free space inside an existing LUN does not count.",
        )
