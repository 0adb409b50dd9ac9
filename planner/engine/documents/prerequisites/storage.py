"""Prerequisites for the storage team: hosts, targets, zones, LUNs, shares and drives."""

from collections.abc import Iterable, Iterator

from planner.engine.analysis.connections.file_servers import needs_lan_connection, port_networks
from planner.engine.analysis.failures.phrases import by_number
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.hosted_arrays import hosted_arrays, physical_arrays
from planner.engine.core.hardware.rooms import mirror_array, primary_arrays, room_routes
from planner.engine.core.hardware.traffic_classes import has_roce
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.baseline import existing_device
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list, number, pluralize, with_unit
from planner.engine.documents.acceptance.conditions import uncabled_file_servers
from planner.engine.documents.build_steps.migration.beside_cluster import kept_shares
from planner.engine.documents.build_steps.plan_terms import (
    BLOCK,
    copying_arrays,
    hbas_for,
    is_rolling_upgrade,
    jumbo_mtu,
    needs_controller,
    needs_zones,
    networks_text,
    storage_replica_sources,
    uses_mpio,
)
from planner.engine.documents.build_steps.storage.storage_data import (
    has_assumed_dsm,
    paths_per_lun,
    spare_volume,
)
from planner.engine.documents.host_turns import first_node_names
from planner.engine.documents.installers import client_arrays
from planner.engine.documents.prerequisites.model import (
    Prerequisite,
    ask_for,
    during_build,
    names_in_sentence,
    need,
)
from planner.engine.documents.shared_hardware import (
    is_shared,
    shared_ethernet_arrays,
    shares_hardware,
    unused_ports,
)
from planner.engine.schema import Network, StorageArray, Volume

CHAP = {"one_way": "one-way CHAP", "mutual": "mutual CHAP"}


def storage(plan: Plan) -> Iterator[Prerequisite]:
    """Yield the storage team's prerequisites in the order in which they should be done."""
    if plan.storage.type is None:
        yield need("The type of shared storage has been decided")
    yield from _storage_software(plan)
    if hosted_arrays(plan) and not physical_arrays(plan):  # the build sets up targets and LUNs
        return
    yield from _unused_ports(plan)
    yield from _targets_in_use(plan)
    if plan.has_storage(*BLOCK):
        yield from _reservations(plan)
        yield from _vendor_dsm(plan)
        yield from during_build(*_multipathing(plan), *_spare_lun(plan))
    if not is_rolling_upgrade(plan):  # an upgraded cluster keeps its storage
        yield from during_build(*_new_storage(plan))


def _unused_ports(plan: Plan) -> Iterator[Prerequisite]:
    for array in plan.storage.arrays:
        if ports := unused_ports(plan, array):
            switches = and_list(dict.fromkeys(port.switch for port in ports if port.switch))
            yield need(
                f"{array.name} has {pluralize(len(ports), 'unused port')} for {switches}",
                "Confirm this before the hardware is ordered. Otherwise, the design must use the "
                "switches that connect the storage today.",
            )


def _targets_in_use(plan: Plan) -> Iterator[Prerequisite]:
    for array in shared_ethernet_arrays(plan):
        if plan.type_of(array) == "iscsi" and not unused_ports(plan, array):
            yield need(
                f"{array.name} uses the planned portals and "
                f"{CHAP.get(array.chap or '', 'no CHAP')} today",
                "Write in any differences, and do not change the array to match.",
                "Provide any CHAP names and secrets for the nodes separately from this document.",
            )


def _new_storage(plan: Plan) -> Iterator[Prerequisite]:
    if plan.has_storage(*BLOCK):
        yield from _targets(plan)
        if plan.has_storage("iscsi"):
            yield iscsi_flow_control(plan)
        yield from _zones(plan)
        yield from _sas_ports(plan)
        yield from _luns(plan)
        if client_arrays(plan):
            yield _administrator(plan)
        yield from _replication(plan)
    if plan.has_storage("smb"):
        yield from _shares(plan)
    if plan.has_storage("storage_spaces_direct"):
        yield from _drives(plan)


def _storage_software(plan: Plan) -> Iterator[Prerequisite]:
    for array in hosted_arrays(plan):
        details = []
        if product := model_name(array):
            details.append(f"The planned product is {product}.")
        if array.usable_gib is not None:
            size = with_unit(array.usable_gib, "GiB")
            details.append(f"Each of its nodes needs {size} of usable local storage.")
        yield need(f"The software and licenses for {array.name} are available", *details)


def _targets(plan: Plan) -> Iterator[Prerequisite]:
    arrays_by_details: dict[tuple[str, ...], list[str]] = {}
    for array in plan.arrays_of("iscsi"):
        has_unused_ports = bool(unused_ports(plan, array))
        if is_shared(plan, array) and not has_unused_ports:
            continue
        details = []
        if array.target:
            details.append(f"The target name is {array.target}.")
        networks = [
            plan.network_by_name.get((port.network or "").casefold()) for port in array.ports
        ]
        mtu = max((jumbo_mtu(network) or 0 for network in networks if network), default=0)
        if mtu:
            details.append(
                f"Enable jumbo frames on the ports, with an MTU of {number(mtu)} bytes or the "
                "closest size that the array supports."
            )
        if array.chap in CHAP:
            details.append(
                f"Provide the names and secrets (12 to 16 characters) for {CHAP[array.chap]} "
                "separately from this document."
            )
        name = f"the unused ports of {array.name}" if has_unused_ports else array.name
        arrays_by_details.setdefault(tuple(details), []).append(name)
    for shared_details, names in arrays_by_details.items():
        yield need(
            f"The iSCSI target and portals are configured on {and_list(names)}",
            *shared_details,
            facts=("STO-ISCSI-05", "STO-ISCSI-13"),
        )


def iscsi_flow_control(plan: Plan) -> Prerequisite:
    """Return the setting for both teams. A port with RoCE cannot also use global pause frames."""
    ports = "iSCSI ports without priority flow control" if has_roce(plan) else "iSCSI ports"
    if plan.is_change or shares_hardware(plan):
        ports = f"new {ports}"
    return need(
        f"Flow control (802.3x) is on for all {ports}, unless the array's vendor specifies "
        "otherwise",
        facts=("STO-ISCSI-07",),
    )


def _administrator(plan: Plan) -> Prerequisite:
    return need(
        "An administrator is available to register the nodes as Windows hosts and present the LUNs",
        facts=("STO-04", "STO-ISCSI-08") if plan.has_storage("iscsi") else ("STO-04",),
    )


def _replication(plan: Plan) -> Iterator[Prerequisite]:
    # Two arrays that replicate to each other are listed once.
    pairs = (sorted((array.name, array.replicates_to or "")) for array in copying_arrays(plan))
    for pair in dict.fromkeys(map(and_list, pairs)):
        yield need(
            f"{pair} are licensed and connected for replication",
            "Provide the replication ports, IP addresses, bandwidth and firewall rules that the "
            "vendor requires.",
            "Replicate over each route between the rooms."
            if mirror_array(plan) and len(room_routes(plan)) > 1
            else "",
        )
    for array in storage_replica_sources(plan):
        yield need(
            f"The LUNs for Storage Replica from {array.name} to {array.replicates_to} are "
            "provisioned",
            f"Each volume for VMs on {array.name} needs a destination LUN of the same size on "
            f"{array.replicates_to}.",
            "It also needs a log LUN of at least 10\u202fGiB on flash storage on each array.",
            "The sector sizes must be the same on both arrays.",
        )


def _zones(plan: Plan) -> Iterator[Prerequisite]:
    if not needs_zones(plan):
        return
    switches = [switch.name for switch in plan.switches if switch.kind == "fibre_channel"]
    yield need(
        "The nodes' zones are created and activated on "
        f"{names_in_sentence(switches) if switches else 'the Fibre Channel switches'}",
        facts=("STO-FC-04", "STO-FC-05"),
    )
    if any(vm.has_virtual_hba for vm in plan.vms) and at_least(plan.oldest_version, "2012"):
        yield need(
            "N_Port ID Virtualization (NPIV) is enabled on the switch and array ports",
            "The array must present the LUNs to both WWN sets of every virtual HBA.",
            facts=("STO-FC-13", "STO-FC-15"),
        )


def _sas_ports(plan: Plan) -> Iterator[Prerequisite]:
    if plan.has_storage("sas"):
        ports = sum(len(hbas_for(node, "sas")) for node in plan.nodes)
        yield need(
            "The array has SAS ports available for every node",
            f"The nodes need {pluralize(ports, 'port')} in total." if ports else "",
            facts=("STO-SAS-01", "STO-SAS-02"),
        )


def _shares(plan: Plan) -> Iterator[Prerequisite]:
    servers = plan.arrays_of("smb")
    for server in servers:
        if not existing_device(
            plan, server
        ):  # A migration's file server may serve only NFS so far.
            yield from _file_server(plan, server)
    kept = kept_shares(plan)
    new_shares = [share for share in plan.volumes_on("smb") if share not in kept]
    if kept and not new_shares:
        yield need("An account is available that can change the permissions of the shares")
        return
    details = list(_sizes(new_shares))
    details.append("On a Windows file server, disable short (8.3) names and NTFS compression.")
    if any("netapp" in (server.vendor or "").casefold() for server in servers):
        details.append(
            "Use a current version of ONTAP 9, because live migrations fail with earlier versions."
        )
    yield need(
        "Space is available on the file server, along with an account that can create shares",
        *details,
        facts=("STO-SMB-01", "STO-SMB-02", "STO-SMB-03", "STO-SMB-06"),
    )


def _file_server(plan: Plan, server: StorageArray) -> Iterator[Prerequisite]:
    networks = [network for network in port_networks(plan, server) if "smb" in network.purposes]
    yield _file_server_installation(plan, server, networks)
    port_details = list(_file_server_networks(plan, server))
    networks_by_mtu = by_key((jumbo_mtu(network), network) for network in networks)
    for mtu, group in networks_by_mtu.items():
        if mtu:
            port_details.append(
                f"Enable jumbo frames (MTU {mtu}) on its ports on {networks_text(group)}."
            )
    if not is_shared(plan, server):
        yield need(
            f"The storage ports of {server.name} are connected and configured", *port_details
        )
    elif unused_ports(plan, server):
        yield need(f"The unused ports of {server.name} are connected and configured", *port_details)
    yield need(
        f"The name {server.name} resolves in DNS to an address that the nodes can reach",
        "The name must remain reachable if one connection fails." if len(server.ports) > 1 else "",
    )
    if plan.networks_for("smb"):
        yield need(
            f"SMB Multichannel is enabled on {server.name}",
            "Without it, each node sends all storage traffic to one address that DNS returns, "
            "which might not be on a storage network.",
            facts=("STO-SMB-05",),
        )


def _file_server_installation(
    plan: Plan, server: StorageArray, networks: list[Network]
) -> Prerequisite:
    statement = f"{server.name} is installed"
    details = ["The build steps do not cover the installation."]
    if plan.directory.mode != "workgroup":
        statement += " and joined to the domain"
        if needs_lan_connection(plan, server):
            details.append(
                f"{server.name} needs a connection to the domain controllers in addition to its "
                "storage ports."
            )
    role = f"If {server.name} is a Windows cluster, use the Scale-Out File Server role"
    if networks:
        role += f", and allow client access (role 3) on {networks_text(networks)} in that cluster"
    return need(statement, *details, f"{role}.")


def _sizes(volumes: Iterable[Volume]) -> Iterator[str]:
    for size, names in by_key((volume.size_gib, volume.name) for volume in volumes).items():
        if size is not None:
            verb = by_number(names, "needs", "each need")
            yield f"{names_in_sentence(names)} {verb} {with_unit(size, 'GiB')}."


def _file_server_networks(plan: Plan, array: StorageArray) -> Iterator[str]:
    """Yield how to connect a file server whose ports have no switch in the plan."""
    networks = plan.networks_for("smb")
    if not networks:
        return
    if plan.switches and array.name in uncabled_file_servers(plan):
        names = and_list(network.name for network in networks)
        yield (
            f"Connect each of its nodes or controllers to the {names} "
            f"{by_number(networks, 'network', 'networks')}, on the switches that the cluster uses."
        )
    if has_roce(plan):
        yield "To use RDMA, its ports need RoCE and the same DCB settings as the cluster nodes."


def _drives(plan: Plan) -> Iterator[Prerequisite]:
    yield need(
        "The drives for the storage pool are empty and have no partitions", facts=("S2D-28",)
    )
    # A build step sets the mode of every node that has one in the plan.
    if any(not node.controller_mode and needs_controller(node.drives) for node in plan.nodes):
        yield need(
            "The storage controllers are in pass-through mode",
            "Storage Spaces Direct cannot use drives that are part of a RAID volume.",
            facts=("S2D-10",),
        )


def _luns(plan: Plan) -> Iterator[Prerequisite]:
    has_witness = any(volume.purpose == "witness" for volume in plan.volumes_on(*BLOCK))
    members = names_in_sentence(first_node_names(plan)) if kept_hosts(plan) else "the new nodes"
    yield need(
        "The LUNs are provisioned, and no host outside this cluster can access them",
        f"Create them as new, empty LUNs, in a host group that has only {members}."
        if plan.is_change or shares_hardware(plan) or kept_hosts(plan)
        else "",
        facts=("STO-03", "QRM-10") if has_witness else ("STO-03",),
    )


def _spare_lun(plan: Plan) -> Iterator[Prerequisite]:
    if spare_volume(plan) is None:
        purpose = "the final cluster validation"
        if kept_hosts(plan):
            purpose = "the cluster validation, both in the build and before each host joins"
        yield need(
            f"A small spare LUN can be provided for {purpose}",
            "Cluster validation takes a disk offline to test it, so it needs a LUN that holds no "
            "VMs. A size of 1\u202fGiB is sufficient.",
            facts=("CERT-17",),
        )


def _reservations(plan: Plan) -> Iterator[Prerequisite]:
    arrays_by_needs: dict[tuple[str | None, int], list[str]] = {}
    for array in plan.arrays_of(*BLOCK):
        # A mirror takes over the LUNs of the primary array, with all their registrations.
        source = primary_arrays(plan)[0] if array is mirror_array(plan) else array
        paths = max(
            sum(paths_per_lun(plan, node, owner) for node in plan.nodes)
            for owner in (array, source)
        )
        arrays_by_needs.setdefault((array.firmware, paths), []).append(array.name)
    for (firmware, paths), names in arrays_by_needs.items():
        registrations = (
            f"Each LUN must accept at least {number(paths)} registrations, one for each path from "
            "each node."
        )
        yield need(
            f"{and_list(names)} {by_number(names, 'supports', 'support')} SCSI-3 persistent "
            "reservations",
            f"The planned firmware version is {firmware}." if firmware else "",
            registrations if paths > 1 else "",
            facts=("STO-02",),
        )


def _vendor_dsm(plan: Plan) -> Iterator[Prerequisite]:
    if uses_mpio(plan) and has_assumed_dsm(plan):
        yield need(
            "The array's vendor has been asked whether it requires its own DSM",
            "If so, provide it for the build.",
            ask_for("DSM"),
            facts=("STO-08",),
        )


def _multipathing(plan: Plan) -> Iterator[Prerequisite]:
    if not uses_mpio(plan):
        return
    if plan.storage.mpio.dsm == "vendor":
        yield need(
            "The same version of the vendor's DSM is available for all nodes",
            facts=("STO-FC-02",) if plan.has_storage("fibre_channel") else ("STO-08",),
        )
    elif plan.has_storage("fibre_channel") and at_least(plan.oldest_version, "2012"):
        yield need(
            "The vendor ID and product ID that the array reports for its LUNs are known",
            "The Microsoft DSM claims only the devices whose IDs are added to MPIO.",
            ask_for("IDs"),
            facts=("STO-FC-06",),
        )
