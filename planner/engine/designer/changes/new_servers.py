"""Designs a successor for each server of a running cluster.

A successor has the ports, teams and switches of its predecessor, because the networks stay as they
are. It has its own name, addresses and switch ports, so that it can join before the other leaves.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from statistics import mode

from planner.engine.analysis.network_layout.cables import is_cabled_directly, port_groups
from planner.engine.analysis.new_cluster import is_new_cluster, replaces_all_servers
from planner.engine.core.editing.accepted_findings import remove_accepted
from planner.engine.core.editing.assumptions import confirm
from planner.engine.core.editing.derived_values import default_iqn
from planner.engine.core.editing.renaming import rename_all_references
from planner.engine.core.hardware.link_speeds import switch_port_speeds
from planner.engine.core.paths import is_within, map_parts, path, values_at, with_value
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.baseline import existing_device
from planner.engine.designer.assumptions import assume_changes
from planner.engine.designer.changes.successors import with_direct_cables_moved, with_own_addresses
from planner.engine.designer.design import record_edit
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.nic_cards import cards_for, nic_kind, usual_nics
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.designer.networks.port_patterns import NICS
from planner.engine.designer.networks.port_speeds import suited_speed
from planner.engine.designer.networks.port_traffic import has_direct_nics
from planner.engine.designer.node_copies import fullest_node, next_node_name, with_node_count
from planner.engine.designer.stage import run_stages
from planner.engine.designer.stages import cable_ends, kept_array, servers
from planner.engine.designer.stages.capacity import DRIVES
from planner.engine.designer.stages.nodes import FEATURES
from planner.engine.designer.stages.storage import POOL
from planner.engine.schema import Drive, Hba, Nic, Node, Processor
from planner.engine.sizing.node_count import THREADS_PER_CORE
from planner.engine.sizing.node_size import SOCKETS, usual_node_count
from planner.engine.sizing.vms import is_sized

CURRENT_HBA_GBPS = {"fibre_channel": 32, "sas": 12}
HBA_SPEED_RANGE = 4  # An HBA also runs at the speeds of the two generations before it.
STAGES = (servers.size_nodes, kept_array.plug_new_hbas, cable_ends.number_switch_ports)


def with_usual_node_count(plan: Plan) -> Plan:
    """Remove the nodes that a new design would not have, unless anything depends on them."""
    count = usual_node_count(plan)
    if count >= len(plan.nodes) or not is_node_count_free(plan):
        return plan
    return with_node_count(plan, count, ())


def is_node_count_free(plan: Plan) -> bool:
    """Return whether the workload is known, and nothing else decides the number of nodes."""
    has_bound_vms = any(
        0 < len(vm.owners or ()) < len(plan.nodes) or vm.anti_affinity for vm in plan.vms
    )
    has_special_nodes = len({node.site for node in plan.nodes}) > 1 or any(
        node.gpu_model or node.gpu_count for node in plan.nodes
    )
    is_fixed = has_bound_vms or has_special_nodes or plan.has_storage(POOL) or has_direct_nics(plan)
    return not is_fixed and servers.is_workload_known(plan)


def with_new_servers(plan: Plan, names: Collection[str] = (), others: Sequence[Plan] = ()) -> Plan:
    """Return a change in which the named nodes of its baseline are replaced, or else all."""
    successors: dict[str, Node] = {}
    for node in plan.nodes:
        if existing_device(plan, node) and (not names or node.name in names):
            name = next_node_name(plan, (*plan.nodes, *successors.values()), node.site, others)
            successors[node.name] = _successor(plan, node, name)
    new_names = {old_name: node.name for old_name, node in successors.items()}

    draft = replace(plan, nodes=tuple(successors.get(node.name, node) for node in plan.nodes))
    if is_new_cluster(draft) and plan.storage.type == POOL:
        draft = map_parts(draft, NICS, lambda _, nic: _for_own_pool(plan, nic))
    if replaces_all_servers(draft) and servers.is_workload_known(plan):
        draft = with_value(draft, "nodes/*/processor/sockets", SOCKETS)
        draft = with_value(draft, "nodes/*/numa_nodes", SOCKETS)
    draft = with_own_addresses(plan, draft, ("nodes",))
    draft = with_direct_cables_moved(plan, assume_changes(plan, draft), new_names)
    draft = _with_requirements_confirmed(plan, draft, new_names)
    draft = rename_all_references(draft, "nodes", new_names)
    for old_name in new_names:
        draft = remove_accepted(draft, path("nodes", old_name))

    kept_nodes = tuple(node for node in plan.nodes if node.name not in successors)
    edit = Edit(
        before=replace(plan, nodes=kept_nodes),
        after=draft,
        requested_fields=frozenset({servers.CORES, servers.MEMORY}),
    )
    designed = servers.with_edition_for_new_servers(run_stages(STAGES, draft, edit))
    return record_edit(plan, assume_changes(draft, designed))


def _successor(plan: Plan, old: Node, name: str) -> Node:
    """Return a node's successor, at the size of the largest node until the designer sizes it."""
    largest = max(plan.nodes, key=lambda node: node.memory_gib or 0)
    vendors = [node.processor.vendor for node in plan.nodes if node.processor.vendor]
    sockets = largest.processor.sockets or SOCKETS
    is_modern = at_least(plan.windows_server, "2016")
    node = Node(
        name=name,
        replacement=True,
        owned=False,
        site=old.site,
        rack=old.rack,
        processor=Processor(
            vendor=mode(vendors) if vendors else None,  # Live migration needs the same vendor.
            sockets=sockets,
            cores_per_socket=largest.processor.cores_per_socket,
            threads_per_core=THREADS_PER_CORE,
            **FEATURES,
        ),
        memory_gib=largest.memory_gib,
        numa_nodes=sockets,
        ecc_memory=True,
        secure_boot=is_modern,
        tpm="2.0" if is_modern else None,
        power_feeds=old.power_feeds,
        nics=_new_nics(plan, old),
        hbas=tuple(_new_hba(hba, index) for index, hba in enumerate(old.hbas)),
        interfaces=tuple(replace(interface, address=None) for interface in old.interfaces),
        drives=_new_drives(plan),
        controller_mode="pass_through" if plan.has_storage(POOL) else None,
        gpu_model=old.gpu_model,
        gpu_count=old.gpu_count,
        gpu_partitions=old.gpu_partitions,
        management_switch=old.management_switch,
        update_level=old.update_level,
    )
    return replace(
        node, iscsi_initiator=default_iqn(plan, node) if plan.has_storage("iscsi") else None
    )


def _new_nics(plan: Plan, old: Node) -> tuple[Nic, ...]:
    """Return a port for each one in use, with those that back each other up on different cards."""
    groups = [
        group.nics
        for group in sorted(
            port_groups(plan, old),
            key=lambda group: (not group.is_for_storage, "management" in group.purposes),
        )
    ]
    used_nics = {nic for nics in groups for nic in nics}
    dedicated_names = {vm.dedicated_nic for vm in plan.vms}
    for nic in old.nics:
        if nic not in used_nics and (nic.name in dedicated_names or nic.team or not used_nics):
            groups.append((nic,))

    new_nics = {}
    for nics in groups:
        speed_gbps = min(_fastest_speed(plan, nic) for nic in nics)
        for nic in nics:
            new_nics[nic.name] = Nic(
                name=nic.name,
                speed_gbps=speed_gbps,
                rdma=nics[0].rdma or "none",  # Old and new nodes must use the same protocol.
                sr_iov=bool(nic.sr_iov),
                mtu=nic.mtu,
                team=nic.team,
                switch=nic.switch,
                direct_cable=is_cabled_directly(nic) or None,
            )
    cards = dict(
        zip(new_nics, cards_for([nic_kind(nic) for nic in new_nics.values()]), strict=True)
    )
    return tuple(
        replace(new_nics[nic.name], card=cards[nic.name]) for nic in old.nics if nic.name in cards
    )


def _fastest_speed(plan: Plan, nic: Nic) -> float:
    """Return the highest speed at which a NIC's switch is known to work, or will be ordered."""
    usual_gbps, _ = usual_nics(plan)[0]
    switch = plan.switch_by_name.get((nic.switch or "").casefold())
    kept_kinds = {other.kind for other in plan.switches if existing_device(plan, other)}
    if switch and (switch.replacement or switch.kind not in kept_kinds):
        return max(usual_gbps, nic.speed_gbps or 0)
    speeds = [nic.speed_gbps or 0]
    if (nic.switch or "").casefold() in switch_port_speeds(plan):
        speeds.append(suited_speed(plan, nic))
    for node in plan.nodes:
        for other in node.nics:
            if nic.switch and other.switch == nic.switch:
                speeds.append(min(other.speed_gbps or 0, usual_gbps))
    return max(speeds) or usual_gbps


def _for_own_pool(plan: Plan, nic: Nic) -> Nic:
    """Return a port for a pool without old nodes, whose speed and protocol it need not match."""
    usual_gbps, usual_rdma = usual_nics(plan)[0]
    speed_gbps = max(nic.speed_gbps or 0, usual_gbps if nic.direct_cable else 0)
    gains_rdma = nic.rdma == "none" and speed_gbps >= FAST_GBPS
    return replace(nic, speed_gbps=speed_gbps, rdma=usual_rdma if gains_rdma else nic.rdma)


def _new_hba(old: Hba, index: int) -> Hba:
    speed_gbps = old.speed_gbps
    if speed_gbps and old.kind in CURRENT_HBA_GBPS:
        speed_gbps = max(speed_gbps, min(CURRENT_HBA_GBPS[old.kind], HBA_SPEED_RANGE * speed_gbps))
    return Hba(
        name=old.name,
        kind=old.kind,
        card=f"HBA card {1 + index % 2}",
        speed_gbps=speed_gbps,
        switch=old.switch,
        direct_cable=is_cabled_directly(old) or None,
        network=old.network,
        npiv=old.npiv,
        virtual_san=old.virtual_san,
    )


def _new_drives(plan: Plan) -> tuple[Drive, ...]:
    """Return drives like those of the fullest node, because they join the same pool."""
    if not plan.has_storage(POOL):
        return ()
    drives = fullest_node(plan).drives
    return tuple(replace(drive, model=None, firmware=None, owned=None) for drive in drives)


def _with_requirements_confirmed(plan: Plan, draft: Plan, new_names: Mapping[str, str]) -> Plan:
    """Mark what the running cluster dictates as entered, so that the designer never changes it."""
    patterns = ["nodes/*/processor/vendor", "nodes/*/site", *DRIVES]
    if not (plan.vms and all(map(is_sized, plan.vms))):
        patterns += [servers.CORES, servers.MEMORY]
    paths = set()
    for pattern in patterns:
        for value_path in values_at(draft, pattern):
            if any(is_within(value_path, path("nodes", name)) for name in new_names.values()):
                paths.add(value_path)
    return confirm(draft, paths)
