"""Words the guesses about servers, VMs and storage. Each is "" if nothing depends on it."""

from planner.engine.analysis.capacity.array_space import volumes_by_array
from planner.engine.analysis.capacity.owned_licenses import cores_for_growth
from planner.engine.analysis.connections.storage_paths import paths_to
from planner.engine.analysis.failures.room_conditions import assumes_internet_lines
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.placement.processors import Mismatch, processor_mismatches
from planner.engine.change_plan.effects.live_paths import reached_ports
from planner.engine.change_plan.effects.vm_files import unlocated_vms
from planner.engine.change_plan.guesses.situation import Situation
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.operations.repairs import prepared_cluster
from planner.engine.change_plan.shared_space import space_assumptions
from planner.engine.change_plan.starting_point import starting_point
from planner.engine.change_plan.work import BuildCluster, CableArray
from planner.engine.core.editing.assumptions import has_assumed_growth
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import (
    guessed_topics,
    guessed_volumes,
    has_guessed_controllers,
)
from planner.engine.core.text.formatting import (
    and_list,
    choice,
    gib,
    join_names,
    number,
    percent,
    pluralize,
    rough_size,
    value_text,
    whole_gib,
)
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.vms import disks_by_volume, total_load
from planner.engine.rules.fixes.edits import faulty_subjects
from planner.engine.schema import StorageArray
from planner.engine.sizing.pool import NESTED


def workload(situation: Situation) -> str:
    load = total_load(situation.today)
    size = f"{pluralize(load.vcpus, 'vCPU')} and {whole_gib(load.memory_gib)} of memory"
    return f"The cluster runs {pluralize(load.vms, 'VM')} with {size} in total."


def windows_version(situation: Situation) -> str:
    return f"The nodes run {version_name(situation.today.windows_server)}."


def cores(situation: Situation) -> str:
    if "cores" not in guessed_topics(situation.today):
        return ""
    processors = [node.processor for node in situation.today.nodes if node.owned]
    counts = [
        str(processor.sockets * processor.cores_per_socket)
        for processor in processors
        if processor.sockets and processor.cores_per_socket
    ]
    return f"Each node has {' or '.join(dict.fromkeys(counts))} cores." if counts else ""


def node_memory(situation: Situation) -> str:
    today = situation.today
    if not today.is_existing and "memory" not in guessed_topics(today):
        return ""
    sizes = (gib(node.memory_gib) for node in today.nodes if node.owned or today.is_existing)
    return f"Each node has {' or '.join(dict.fromkeys(sizes))} of memory."


def edition(situation: Situation) -> str:
    name = value_text(Plan, "edition", situation.today.edition)
    return f"The nodes run the {name} edition, which determines the licenses to order."


def growth(situation: Situation) -> str:
    reserve = situation.target.capacity.growth_percent
    if not reserve or not has_assumed_growth(situation.target):
        return ""
    text = f"The VMs need headroom for {percent(reserve)} growth."
    return text + growth_licenses(situation.target)


def growth_licenses(plan: Plan) -> str:
    """Return a further sentence if licenses are bought for the growth, or else ""."""
    cores = cores_for_growth(plan)
    return f" The growth accounts for {number(cores)} of the core licenses." if cores else ""


def vcpu_ratio(situation: Situation) -> str:
    ratio = situation.target.capacity.vcpus_per_core_limit
    if not ratio or ratio != situation.today.capacity.vcpus_per_core_limit:
        return ""
    return f"The VMs need one physical core for every {number(ratio)} vCPUs."


def domain_controller(situation: Situation) -> str:
    directory = situation.today.directory
    is_listed = any(server.on_cluster is False for server in directory.domain_controllers)
    if is_listed or not directory.controller_outside:
        return ""
    return "A domain controller runs outside the cluster."


def clustered(situation: Situation) -> str:
    has_tied_vms = any(vm.tied for vm in vm_instances(situation.today).values())
    return f"Every {'other ' if has_tied_vms else ''}VM is a clustered role."


def compatibility_mode(situation: Situation) -> str:
    moves = [task for task in situation.tasks if task.drain or task.kind == "change_settings"]
    may_stop_vms = any(task.downtime != "none" for task in moves)
    mixes_generations = Mismatch("generation") in processor_mismatches(situation.target).values()
    is_relevant = may_stop_vms or mixes_generations
    if situation.today.live_migration.processor_compatibility or not is_relevant:
        return ""
    return "The VMs do not use processor compatibility mode."


def witness(situation: Situation) -> str:
    kind = situation.today.quorum.witness.type or "none"
    return "" if kind == "none" else f"The cluster has a {kind.replace('_', ' ')} witness."


def witness_host(situation: Situation) -> str:
    today = situation.today
    is_share = today.quorum.witness.type == "file_share"
    if not is_share or faulty_subjects(today, "witness.share-on-the-cluster"):
        return ""
    return "Today's witness share is on a server outside the cluster."


def internet_lines(situation: Situation) -> str:
    if not assumes_internet_lines(situation.target):
        return ""
    return f"Each {site_noun(situation.target)} has its own internet line to the cloud witness."


def storage_type(situation: Situation) -> str:
    return f"The cluster uses {choice(situation.today.storage.type, 'Storage.type')}."


def capacity(situation: Situation) -> str:
    if "capacity" not in guessed_topics(situation.today):
        return ""
    sizes = [
        f"{array.name} has {rough_size(array.usable_gib)}"
        for array in situation.today.storage.arrays
        if array.owned and array.usable_gib
    ]
    return f"{and_list(sizes)} of usable capacity."


def drives(situation: Situation) -> str:
    if "drives" not in guessed_topics(situation.today):
        return ""
    node = next(node for node in situation.today.nodes if node.owned and node.drives)
    count = sum(drive.count or 0 for drive in node.drives)
    size_gib = sum((drive.count or 0) * (drive.size_gib or 0) for drive in node.drives)
    if not size_gib:
        return "The nodes' drives can hold the volumes."
    return f"Each node has {pluralize(count, 'drive')} with {rough_size(size_gib)} in total."


def volumes(situation: Situation) -> str:
    today = situation.today
    vm_volumes = [
        volume
        for volume in today.storage.volumes
        if volume.name.casefold() in disks_by_volume(today)
    ]
    if guessed_volumes(today).isdisjoint(volume.name for volume in vm_volumes):
        return ""
    size = rough_size(sum(volume.size_gib or 0 for volume in vm_volumes))
    return f"Today's volumes total {size}, as estimated from the VMs' disks."


def vm_placement(situation: Situation) -> str:
    waves = [task.work for task in situation.tasks if isinstance(task.work, MoveVms)]
    if any(wave.has_guessed_vms for wave in waves):
        return (
            "The VMs are spread across the volumes as estimated. Their actual placement decides "
            "which of them stop together."
        )
    if any(len(wave.volumes) > 1 for wave in waves) and unlocated_vms(situation.today):
        return "Some VMs could be on any volume, so the volumes are handed over together."
    return ""


def array_free(situation: Situation) -> str:
    today, target = situation.today, situation.target
    for task in situation.tasks:
        if isinstance(task.work, BuildCluster):
            kept = (*task.work.kept_shares, *task.work.handed_over)
            old, new = prepared_cluster(situation.tasks), situation.tasks[-1].after
            return " ".join(space_assumptions(old, new, kept))
    phrases = []
    for array in _kept_arrays(situation):
        needed_gib = _volumes_gib(target, array)
        if today.is_existing:
            needed_gib -= _volumes_gib(today, array)
            old_gib = today.array_by_name[array.name.casefold()].usable_gib
            if old_gib and array.usable_gib:
                needed_gib -= array.usable_gib - old_gib
        if array.free_gib is None and needed_gib >= 1:
            phrases.append(f"{array.name} has {rough_size(needed_gib)} free")
    return f"{and_list(phrases)} for the planned volumes." if phrases else ""


def controllers(situation: Situation) -> str:
    today = situation.today
    return " ".join(
        f"{array.name} has two controllers."
        for array in _kept_arrays(situation)
        if has_guessed_controllers(today, today.array_by_name[array.name.casefold()])
    )


def hbas(situation: Situation) -> str:
    if "hbas" not in guessed_topics(situation.today):
        return ""
    node = next(node for node in situation.today.nodes if node.owned and node.hbas)
    cards = pluralize(len({hba.card for hba in node.hbas}), "card")
    statement = f"Each node has {pluralize(len(node.hbas), 'HBA port')} on {cards}"
    if switches := {hba.switch for hba in node.hbas if hba.switch}:
        statement += f", cabled to {pluralize(len(switches), 'switch', 'switches')}"
    return f"{statement}."


def resiliency(situation: Situation) -> str:
    today = situation.today
    kinds = [volume.resiliency for volume in today.storage.volumes if volume.resiliency]
    names = join_names(choice(kind, "resiliency").lower() for kind in kinds)
    statement = f"The volumes use {names} resiliency."
    if len(situation.target.nodes) > 2 and any(kind in NESTED for kind in kinds):
        statement += " That works only with two nodes, so the VMs must move to new volumes."
    return statement


def mpio(situation: Situation) -> str:
    return "MPIO is set up on every node." if situation.today.storage.mpio.enabled else ""


def storage_paths(situation: Situation) -> str:
    today = starting_point(situation.target).cluster  # It has the names that the tasks use.
    statements = {}
    recabled_names = {
        task.subject.casefold()
        for task in situation.tasks
        if isinstance(task.work, CableArray) and task.work.ports[0].old
    }
    for key, array in today.array_by_name.items():
        # A new array gets as many ports as today's has.
        if key not in recabled_names and "add_array" not in situation.work:
            continue
        counts = {
            paths_to(today, node, array) or len(reached_ports(today, node, array))
            for node in today.nodes
        }
        if min(counts) < 2:
            continue
        if today.type_of(array) == "smb":
            statements[array.name] = f"Each node has a second SMB channel to {array.name}."
        else:
            paths = f"{'at least ' if len(counts) > 1 else ''}{pluralize(min(counts), 'path')}"
            has_repairs = any(task.is_repair for task in situation.tasks)
            nodes = "After the repairs, each node" if has_repairs else "Each node"
            statements[array.name] = f"{nodes} has {paths} to every LUN of {array.name}."
    return " ".join(statements.values())


def _kept_arrays(situation: Situation) -> list[StorageArray]:
    return [array for array in situation.target.storage.arrays if array.owned]


def _volumes_gib(plan: Plan, array: StorageArray) -> float:
    return sum(volume.size_gib or 0 for volume in volumes_by_array(plan)[array.name.casefold()])
