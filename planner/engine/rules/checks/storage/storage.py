"""Rules about the shared storage in general and about storage arrays."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.array_space import (
    may_be_rated_in_tib,
    replica_logs_gib,
    volumes_by_array,
)
from planner.engine.analysis.connections.storage_paths import paths_to, windows_servers
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import (
    guessed_volumes,
    has_guessed_volumes,
    leftover_volumes,
)
from planner.engine.core.text.formatting import (
    format_rounded,
    gib_to_tb,
    join_names,
    pluralize,
    sum_text,
)
from planner.engine.rules.base import Level, Problem, Unknown, array_subject, rule, volume_subject
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import BLOCK, uses_block_storage
from planner.engine.schema import StorageArray, Volume

ARRAY_TYPES = (*BLOCK, "smb")


def may_use_block_storage(plan: Plan) -> bool:
    """Return whether the plan uses block storage or has an array whose type is not set.

    Some settings are known to be wrong even before the storage type is selected.
    """
    return uses_block_storage(plan) or any(
        plan.type_of(array) is None for array in plan.storage.arrays
    )


@rule(
    Level.BLOCKER,
    title="Storage type not set",
    why=(
        "A failover cluster needs shared storage or Storage Spaces Direct, and the storage type "
        "determines which adapters the nodes need."
    ),
    remedy=(
        "Set “Storage type” to “iSCSI”, “Fibre Channel”, “Shared SAS”, “SMB 3” or “Storage Spaces "
        "Direct”."
    ),
    source=source("W-CREQ"),
    facts=("STO-01",),
)
def no_type(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question if the storage type of the plan or of an array is not set."""
    if plan.storage.type is None:
        yield Unknown("storage", "type")
        return
    for array in plan.storage.arrays:
        if plan.type_of(array) is None:
            yield Unknown(array_subject(array), "type")


@rule(
    Level.BLOCKER,
    title="No array or file server planned",
    why="Without a storage array or file server, the nodes have no shared storage.",
    remedy="Add a storage array (or a file server for SMB storage) and its ports.",
    source=source("W-CREQ"),
    facts=("STO-01",),
    applies=lambda plan: plan.storage.type in ARRAY_TYPES,
)
def no_array(plan: Plan) -> Iterator[Problem | Unknown]:
    if not plan.storage.arrays:
        yield Unknown("storage", "arrays")


@rule(
    Level.BLOCKER,
    title="No volume for VMs",
    why="All of a clustered VM's files must be on storage that every node can access.",
    remedy="Add at least one Cluster Shared Volume.",
    source=source("DERIVED"),
    facts=("VM-09", "STO-13"),
)
def no_data_volume(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question if the plan has no volume other than a witness disk.

    Also report one for each volume whose purpose is not set.
    """
    for volume in plan.storage.volumes:
        if volume.purpose is None:
            yield Unknown(volume_subject(volume), "purpose")
    if all(volume.purpose == "witness" for volume in plan.storage.volumes):
        yield Unknown("storage", "volumes")


@rule(
    Level.BLOCKER,
    title="Array without SCSI-3 persistent reservations",
    why=(
        "Microsoft requires the shared storage of a failover cluster to support persistent "
        "reservations as specified in the SCSI-3 (SPC-3) standard."
    ),
    remedy=(
        "Enable SCSI-3 persistent reservations on the array, or use an array that is listed as "
        "compatible with failover clusters."
    ),
    source=source("W-2NODEFS"),
    facts=("STO-02",),
    tests=("STO-12",),
    applies=may_use_block_storage,
)
def no_persistent_reservations(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array without SCSI-3 persistent reservations, or an open question if unknown.

    If the storage type is not set, only an explicit "no" is reported, because SMB storage would not
    need the feature.
    """
    for array in plan.storage.arrays:
        kind = plan.type_of(array)
        if array.persistent_reservations is None and kind in BLOCK:
            yield Unknown(array_subject(array), "persistent_reservations")
        elif array.persistent_reservations is False and kind in (*BLOCK, None):
            message = f"SCSI-3 persistent reservations are not available on {array.name}."
            yield Problem(array_subject(array), message)


@rule(
    Level.BLOCKER,
    title="Array supports too few SCSI-3 registrations",
    why=(
        "Each node registers with every LUN over every path, and the array rejects nodes once its "
        "registration limit is reached."
    ),
    remedy=(
        "Reduce the number of paths or LUNs until the total number of registrations (nodes x "
        "paths x LUNs) is within the array's limit."
    ),
    source=source("PRACTICE"),
    source_note=(
        "The rule treats the limit as a total for the array. If the vendor states a limit per LUN, "
        "multiply it by the number of LUNs."
    ),
    tests=("STO-12",),
    applies=lambda plan: (
        uses_block_storage(plan)
        and bool(plan.nodes)
        and any(array.registration_limit is not None for array in plan.arrays_of(*BLOCK))
    ),
)
def too_few_registrations(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array that allows too few SCSI-3 persistent reservation registrations.

    The cluster needs nodes x paths x LUNs registrations. A node without planned paths counts as
    having one path. Most vendors publish no limit, so a missing limit is not an open question.
    Cluster validation shows whether the array works with all nodes.
    """
    volumes = volumes_by_array(plan)
    for array in plan.arrays_of(*BLOCK):
        luns = max(1, len(volumes[array.name.casefold()]))
        paths = sum(max(1, paths_to(plan, node, array)) for node in plan.nodes)
        if array.registration_limit is not None and array.registration_limit < paths * luns:
            message = (
                f"{array.name} supports "
                f"{pluralize(array.registration_limit, 'SCSI-3 registration')}, but the cluster "
                f"needs {paths * luns} ({pluralize(luns, 'LUN')} x {pluralize(paths, 'path')} "
                f"across {pluralize(len(plan.nodes), 'node')})."
            )
            yield Problem(array_subject(array), message)


@rule(
    Level.RISK,
    title="Array with a single controller",
    why=(
        "If the only connected controller fails or restarts for an update, the nodes lose all of "
        "their paths to this array."
    ),
    remedy="Use an array with two controllers, and connect both controllers.",
    source=source("DERIVED"),
    facts=("STO-ISCSI-05", "CERT-29"),
    applies=uses_block_storage,
)
def single_controller(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array whose ports are all on one controller.

    A Windows iSCSI target has its own rule.
    """
    windows = windows_servers(plan)
    for array in plan.arrays_of(*BLOCK):
        if not array.ports:
            yield Unknown(array_subject(array), "ports")
            continue
        controllers = {port.controller.casefold() for port in array.ports if port.controller}
        open_ports = [port for port in array.ports if not port.controller]
        if len(controllers) > 1 or (array in windows and plan.type_of(array) == "iscsi"):
            continue
        for port in open_ports:
            yield Unknown(path("storage", "arrays", array.name, "ports", port.name), "controller")
        if not open_ports:
            only = array.ports[0].controller
            message = f"All ports on {array.name} belong to controller {only}."
            yield Problem(array_subject(array), message)


@rule(
    Level.BLOCKER,
    title="Thick LUNs exceed the array capacity",
    why=(
        "A thick LUN allocates all of its space when it is created, so LUN creation will fail "
        "once the array is full."
    ),
    remedy=(
        "Reduce the LUN sizes or add capacity to the array. Alternatively, use thin LUNs and "
        "monitor the array's free space."
    ),
    source=source("DERIVED"),
    applies=uses_block_storage,
)
def luns_beyond_array(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array whose thick LUNs, including replicas, exceed its capacity.

    A missing thin provisioning setting is an open question only if it could change the result.
    """
    for array in plan.arrays_of(*BLOCK):
        if may_be_rated_in_tib(plan, array):
            continue  # ``array_too_small`` asks for the capacity.
        volumes, source_arrays = _stored_volumes(plan, array)
        if _exceeds_capacity(array, _thick(plan, volumes)):
            sizes = [volume.size_gib or 0 for volume in _thick(plan, volumes)]
            usable_gib = array.usable_gib or 0
            message = (
                f"The thick LUNs on {array.name}{_replica_note(source_arrays)} need "
                f"{format_rounded(sum(sizes))} GiB ({sum_text(sizes)}), but the array has only "
                f"{format_rounded(usable_gib)} GiB ({format_rounded(gib_to_tb(usable_gib))} TB)."
            )
            yield Problem(array_subject(array), message)
            continue
        possibly_thick = [volume for volume in volumes if volume.thin in (False, None)]
        if _exceeds_capacity(array, possibly_thick):
            for volume in volumes:
                if volume.thin is None:
                    yield Unknown(volume_subject(volume), "thin")


@rule(
    Level.RISK,
    title="Volumes exceed the array capacity",
    why=(
        "If the array is overcommitted, it can run out of space and stop accepting writes while "
        "the volumes still appear to have free space."
    ),
    remedy="Reduce the volume sizes, or add capacity to the array.",
    source=source("PRACTICE"),
    applies=lambda plan: plan.has_storage(*ARRAY_TYPES),
)
def array_too_small(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array whose volumes, including replicas, exceed its capacity.

    Another rule covers arrays that are too small for their thick LUNs alone. The volume space rules
    report open questions for missing sizes.
    """
    if len(plan.storage.arrays) > 1 and plan.storage.type in ARRAY_TYPES:
        for volume in plan.storage.volumes:
            if volume.array is None:
                yield Unknown(volume_subject(volume), "array")
    for array in plan.storage.arrays:
        yield from _check_capacity(plan, array)


def _check_capacity(plan: Plan, array: StorageArray) -> Iterator[Problem | Unknown]:
    volumes, source_arrays = _stored_volumes(plan, array)
    logs_gib = replica_logs_gib(plan, array)
    leftovers = [volume for volume in volumes if volume.name in leftover_volumes(plan)]
    leftover_gib = sum(volume.size_gib or 0 for volume in leftovers)
    total = sum(volume.size_gib or 0 for volume in volumes) + logs_gib - leftover_gib
    if array.usable_gib is None:
        yield Unknown(array_subject(array), "usable_gib")
    elif may_be_rated_in_tib(plan, array):
        yield Unknown(array_subject(array), "usable_gib", is_assumed=True)
    elif total > array.usable_gib:
        if plan.type_of(array) in BLOCK and _exceeds_capacity(array, _thick(plan, volumes)):
            return  # ``luns_beyond_array`` reports this.
        contents = "volumes and Storage Replica logs" if logs_gib else "volumes"
        if has_guessed_volumes(plan) and not leftover_volumes(plan):
            contents = f"assumed {contents}"
        message = (
            f"The {contents} on {array.name}{_replica_note(source_arrays)} need "
            f"{format_rounded(total)} GiB, but the array has only "
            f"{format_rounded(array.usable_gib)} GiB."
        )
        yield Problem(array_subject(array), message)
    elif total + leftover_gib > array.usable_gib:
        for volume in leftovers:
            yield Unknown(volume_subject(volume), "size_gib", is_assumed=True)


def _stored_volumes(plan: Plan, array: StorageArray) -> tuple[list[Volume], list[str]]:
    """Return (volumes stored on the array, names of the other arrays that replicate to it).

    The volumes include those of the other arrays, because their replicas use space on this array.
    """
    name = array.name.casefold()
    volumes = list(volumes_by_array(plan)[name])
    source_arrays = []
    for other in plan.storage.arrays:
        if other is not array and (other.replicates_to or "").casefold() == name:
            volumes += volumes_by_array(plan)[other.name.casefold()]
            source_arrays.append(other.name)
    return volumes, source_arrays


def _replica_note(source_arrays: list[str]) -> str:
    return f", including replicas of {join_names(source_arrays)}," if source_arrays else ""


def _thick(plan: Plan, volumes: list[Volume]) -> list[Volume]:
    """Return the thick LUNs, except for those that are only guessed."""
    guessed_names = guessed_volumes(plan)
    return [
        volume for volume in volumes if volume.thin is False and volume.name not in guessed_names
    ]


def _exceeds_capacity(array: StorageArray, volumes: list[Volume]) -> bool:
    total = sum(volume.size_gib or 0 for volume in volumes)
    return array.usable_gib is not None and total > array.usable_gib


@rule(
    Level.BLOCKER,
    title="Duplicate iSCSI initiator name",
    why=(
        "The array identifies nodes by their initiator names, so two nodes with the same name can "
        "disrupt each other's sessions and disk reservations."
    ),
    remedy="Give each node a unique iSCSI initiator name (IQN).",
    source=source("PRACTICE"),
    facts=("STO-ISCSI-08",),
    applies=lambda plan: plan.has_storage("iscsi"),
)
def one_initiator_name(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each iSCSI initiator name that several nodes share.

    Report an open question for each node without an initiator name.
    """
    owners: dict[str, list[str]] = {}
    for node in plan.nodes:
        if node.iscsi_initiator is None:
            yield Unknown(path("nodes", node.name), "iscsi_initiator")
        else:
            owners.setdefault(node.iscsi_initiator.casefold(), []).append(node.name)
    for name, nodes in owners.items():
        if len(nodes) > 1:
            yield Problem(
                "nodes", f"{join_names(nodes)} have the same iSCSI initiator name ({name})."
            )
