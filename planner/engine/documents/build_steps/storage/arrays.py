"""Build steps for the LUNs, zones and replication on the arrays, or the file shares."""

from collections.abc import Iterator, Sequence

from planner.engine.analysis.capacity.array_space import volumes_by_array
from planner.engine.analysis.connections.fibre_channel_zones import build_fabric_zones
from planner.engine.core.grouping import common
from planner.engine.core.hardware.hosted_arrays import (
    hosted_arrays,
    is_hosted,
    mirror_networks,
    physical_arrays,
)
from planner.engine.core.hardware.standby import dormant_ports
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import version_name
from planner.engine.documents.build_steps.command_line import (
    OMIT,
    ON,
    Code,
    argument,
    command,
    placeholder,
)
from planner.engine.documents.build_steps.guesses import combined
from planner.engine.documents.build_steps.migration.beside_cluster import kept_shares
from planner.engine.documents.build_steps.model import ARRAY, DESK, Step, once
from planner.engine.documents.build_steps.name_lists import awaits_nodes, every_node
from planner.engine.documents.build_steps.plan_terms import (
    BLOCK,
    copying_arrays,
    is_2008r2,
    needs_zones,
    uses_s2d,
    uses_storage_replica,
)
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.build_steps.storage.file_server_access import file_server_steps
from planner.engine.documents.content.steps import Caution
from planner.engine.documents.installers import client_arrays, client_fabric_switches
from planner.engine.documents.shared_hardware import is_shared, shared_ethernet_arrays
from planner.engine.schema import StorageArray, Volume
from planner.engine.schema.fields import Version

MAX_ID_WITHOUT_LUN_0 = 7
NO_LUN_0 = (
    " Windows detects LUN IDs higher than 7 only if the array responds on LUN 0. If the vendor's "
    "documentation does not confirm that it does, give a LUN on that array the ID 0 and update "
    "the plan."
)
OWN_HOST_GROUP = Caution(
    "Give the new nodes a host group of their own, with only new, empty LUNs. A LUN that two "
    "clusters can access gets corrupted. Change no setting of the whole array or its ports, "
    "such as CHAP or the MTU."
)
STORAGE_CONSOLE = "the storage software's console"
INITIATOR_IDS = {"iscsi": "IQN", "fibre_channel": "WWPNs", "sas": "SAS addresses"}
MANUAL_FAILOVER = (
    "Agree on the replication mode and the acceptable data loss with the client first."
)
ACTIVE_ACTIVE = (
    "Use synchronous replication, and give each LUN the same LUN ID on both arrays.",
    "Set up the arrays' mediator at a third site.",
    "If the arrays have a preferred side, use the cluster's preferred site.",
    "Apply the vendor's settings for path preference and timeouts, so that each node uses the "
    "nearest array.",
)


def prepare_storage(plan: Plan) -> Iterator[Step]:
    """Yield the steps that make the arrays, fabrics and file servers ready for the nodes."""
    kind = plan.storage.type
    if kind is None or (kind in BLOCK and not plan.storage.arrays):
        missing = "shared storage type" if kind is None else "storage array"
        yield once(
            "Select the shared storage",
            DESK,
            key="select-storage",
            how=f"Decide on the {missing} before you continue.",
            expected="The shared storage and its ports are agreed and documented.",
        )
    if hosted_arrays(plan):
        yield _install_storage_software(plan)
    if any(not is_hosted(plan, array) for array in _iscsi_arrays_with_ports(plan)):
        yield _check_iscsi_addresses(plan)
    if needs_zones(plan):
        yield _create_zones(plan)
    if copying_arrays(plan):
        yield _set_up_replication(plan)
    if plan.arrays_of(*BLOCK):
        yield _present_luns(plan)
    if plan.has_storage("smb") and is_2008r2(plan):
        yield _select_other_storage("SMB", "2012")
    elif plan.has_storage("smb"):
        yield from file_server_steps(plan)
        yield from provide_shares(plan)
    if kind == "storage_spaces_direct" and not uses_s2d(plan):
        yield _select_other_storage("Storage Spaces Direct", "2016")


def _iscsi_arrays_with_ports(plan: Plan) -> list[StorageArray]:
    return [array for array in plan.arrays_of("iscsi") if array.ports]


def _check_iscsi_addresses(plan: Plan) -> Step:
    arrays = _iscsi_arrays_with_ports(plan)
    all_ports = [port for array in arrays for port in array.ports]
    inactive_ports = [port for array in arrays for port in dormant_ports(array)]
    noun = "active iSCSI port" if inactive_ports else "iSCSI port"
    if all(port.address or port in inactive_ports for port in all_ports):
        how = f"Compare each {noun} with the storage team's sheet."
    elif client_arrays(plan):
        how = f"Get the address of each {noun} from the storage team."
    else:
        how = f"Give each {noun} an address, and enter it on the storage team's sheet."
    return once(
        "Verify the iSCSI port addresses",
        ARRAY,
        key="check-array-addresses",
        how=how,
        expected=f"Every {noun} responds to a ping from a node.",
    )


def _create_zones(plan: Plan) -> Step:
    arrays = "arrays" if len(plan.arrays_of("fibre_channel")) > 1 else "array"
    return once(
        "Create the zones",
        "the Fibre Channel switches",
        key="create-zones",
        how=_zoning_notes(plan),
        expected=f"The switches and the {arrays} show every HBA port as logged in.",
    )


def _set_up_replication(plan: Plan) -> Step:
    arrays = copying_arrays(plan)
    pairs = and_list(f"{array.name} to {array.replicates_to}" for array in arrays)
    replicate = f"Follow the vendor's guide to replicate {pairs}."
    if any(is_shared(plan, array) for array in arrays):
        replicate = f"Add the new LUNs to the replication from {pairs}."
    is_automatic = any(array.automatic_failover for array in arrays)
    if all(array.automatic_failover for array in arrays):
        expected = "Every replica is fully synchronized."
    else:
        expected = "The initial copy is complete, and any lag is within the agreed limit."
    return once(
        "Set up array replication",
        ARRAY,
        key="set-up-replication",
        how=(replicate, *ACTIVE_ACTIVE) if is_automatic else (MANUAL_FAILOVER, replicate),
        expected=expected,
    )


def _present_luns(plan: Plan) -> Step:
    identifiers = _initiator_ids(plan)
    if any(array.chap in ("one_way", "mutual") for array in _iscsi_arrays_with_ports(plan)):
        identifiers += (
            " and any CHAP credentials" if shared_ethernet_arrays(plan) else " and CHAP credentials"
        )
    hosts = every_node(plan, "each node")
    if awaits_nodes(plan) and len(plan.nodes) > 1:
        hosts = f"each of {hosts}"
    owned = and_list(array.name for array in plan.arrays_of(*BLOCK) if array in client_arrays(plan))
    replica_warning = _hidden_replicas(plan)
    lun_0_note = NO_LUN_0 if _needs_lun_0(plan) else ""
    subject = "Each array" if len(plan.arrays_of(*BLOCK)) > 1 else "The array"
    nodes = "every node at its site" if uses_storage_replica(plan) else every_node(plan)
    return once(
        "Present the LUNs to the nodes",
        ARRAY if physical_arrays(plan) else STORAGE_CONSOLE,
        key="check-luns",
        how=(
            f"Work with the storage team, and have them do this on {owned}." if owned else "",
            OWN_HOST_GROUP if any(is_shared(plan, array) for array in plan.storage.arrays) else "",
            f"Register {hosts} as a Windows host with its {identifiers}.{_sas_addresses(plan)}",
            Caution(replica_warning) if replica_warning else "",
            f"Present the LUNs to these hosts only.{lun_0_note}",
        ),
        expected=f"{subject} maps every planned LUN to {nodes}.",
    )


def _has_all_wwpns(array: StorageArray) -> bool:
    return bool(array.ports) and all(port.wwpn for port in array.ports)


def _zoning_notes(plan: Plan) -> Iterator[str]:
    arrays = plan.arrays_of("fibre_channel")
    for array in (array for array in arrays if not _has_all_wwpns(array)):
        if array in client_arrays(plan):
            yield f"Ask the storage team for the WWPNs of the ports on {array.name}."
        else:
            yield f"Read the WWPNs of the ports on {array.name} in its console."
    yield "If the array uses NPIV, use its virtual WWPNs."
    if switches := and_list(switch.name for switch in client_fabric_switches(plan)):
        yield f"Give the storage team all WWPNs, and have them do the rest on {switches}."
    zones = (zone for fabric in build_fabric_zones(plan) for zone in fabric.zones)
    if example := next(zones, None):
        yield (
            "Create an alias for each HBA port and array port, such as "
            f"{example.initiator.name} and {example.targets[0].name}."
        )
    zone_count = "one zone per array" if len(arrays) > 1 else "one zone"
    yield (
        f"Create {zone_count} for each HBA port, containing that port and the array's ports on "
        "the same fabric."
    )
    if any(vm.has_virtual_hba for vm in plan.vms):
        yield "Also zone both WWPN sets for every virtual HBA."
    yield "Add the zones to the fabric's zone set, keep any other zones, and activate it."


def _hidden_replicas(plan: Plan) -> str:
    """Return a warning about the replicas that some or all nodes must not see."""
    if uses_storage_replica(plan):
        return (
            "Present each array's LUNs, including the destination and log LUNs for Storage "
            "Replica, only to the nodes at its own site."
        )
    # An array whose failover mode is not set may turn out to need a manual failover too.
    manual = [array for array in copying_arrays(plan) if not array.automatic_failover]
    targets = and_list(dict.fromkeys(array.replicates_to or "" for array in manual))
    if any(array.automatic_failover is None for array in manual):
        return (
            f"If failover is manual, do not present the replicas on {targets} until they are "
            "promoted. If it is automatic, present them as the vendor's guide describes, which "
            "can add paths to those in this plan."
        )
    if not targets:
        return ""
    return f"Do not present the replicas on {targets} until they are promoted."


def _sas_addresses(plan: Plan) -> str:
    is_listed = plan.has_storage("sas") and not is_2008r2(plan)
    return " To find a node's SAS addresses, run Get-InitiatorPort on it." if is_listed else ""


def _initiator_ids(plan: Plan) -> str:
    return and_list(name for kind, name in INITIATOR_IDS.items() if plan.has_storage(kind))


def _install_storage_software(plan: Plan) -> Step:
    arrays = hosted_arrays(plan)
    mirrors = and_list(network.name for network in mirror_networks(plan))
    over = f" over {mirrors}" if mirrors else ""
    return once(
        "Set up the storage software on the nodes",
        STORAGE_CONSOLE,
        key="set-up-storage-software",
        how=(
            "Follow the vendor's guide to install "
            f"{and_list(array.name for array in arrays)}, create the LUNs on the nodes' "
            f"local drives and mirror them between the nodes{over}.",
            "If the guide requires a loopback session or a separate target for each node, "
            "create those iSCSI sessions manually.",
        ),
        expected="Every LUN is synchronized on all nodes that hold a copy.",
    )


def _needs_lun_0(plan: Plan) -> bool:
    """Return whether an array has LUN IDs above 7 but no LUN 0.

    Windows queries LUN 0 to discover the higher LUNs. A LUN without an ID counts as LUN 0.
    """
    for array in plan.arrays_of(*BLOCK):
        lun_ids = {volume.lun_id or 0 for volume in volumes_by_array(plan)[array.name.casefold()]}
        if 0 not in lun_ids and max(lun_ids, default=0) > MAX_ID_WITHOUT_LUN_0:
            return True
    return False


def _select_other_storage(kind: str, since: Version) -> Step:
    return once(
        "Select a different storage type",
        DESK,
        key="select-other-storage",
        how=f"Storing VMs on {kind} requires {version_name(since)} or later.",
        expected="The chosen storage type is supported on the nodes' Windows Server version.",
    )


def provide_shares(plan: Plan) -> Iterator[Step]:
    kept = kept_shares(plan)
    new = [volume for volume in plan.volumes_on("smb") if volume not in kept]
    if kept:
        yield once(
            "Give the new nodes access to the existing shares",
            "the file server",
            key="grant-node-access",
            how="Grant the nodes' computer accounts Full Control of each share and its folder.",
            commands=_grant_commands(plan, kept, _computer_accounts(plan)),
            expected="The share and folder permissions include the old and the new nodes.",
        )
    if new or not kept:
        yield _create_shares(plan, new)


def _computer_account(domain: str, name: str) -> str:
    return combined(f"{domain}\\{name}$", (domain, name), f"computer account of {name}")


def _computer_accounts(plan: Plan) -> list[str] | None:
    domain = plan.directory.domain
    return [_computer_account(domain, node.name) for node in plan.nodes] if domain else None


def _create_shares(plan: Plan, volumes: Sequence[Volume]) -> Step:
    names = [
        f"\\\\{volume.array}\\{volume.name}" if volume.array else volume.name for volume in volumes
    ]
    nodes = argument(_computer_accounts(plan), "computer accounts")
    accounts = Code(f"{nodes}, {placeholder('Hyper-V administrators group').text}")
    are_continuous = common(volume.continuously_available for volume in volumes)
    note = ""
    if are_continuous:
        note = " Enable continuous availability."
    elif are_continuous is None:  # the shares differ, or the plan does not say
        note = " If the file server is clustered, enable continuous availability."
    shares = and_list(names) or "each share"
    if len(names) > 1:
        shares = f"each of {shares}"
    commands: list[str] = []
    for volume in volumes:
        is_continuous = bool(volume.continuously_available)
        commands += share_commands(plan, volume.name, accounts, is_continuous=is_continuous)
    return once(
        f"Create the file {'share' if len(names) == 1 else 'shares'} for the VMs",
        "the file server",
        key="create-shares",
        how=(
            f"Choose a folder with enough space for {shares}.",
            "Share it, with Full Control of the share and the folder for the nodes' computer "
            f"accounts and the Hyper-V administrators.{note} On a Windows file server, run:",
        ),
        commands=commands,
        expected="A Hyper-V administrator can create and delete a file in each share from "
        f"{every_node(plan)}.",
    )


def grant_cluster_access(plan: Plan) -> Step:
    """Return the step that adds the cluster's computer object to the VM shares, once it exists."""
    volumes = plan.volumes_on("smb")
    name = plan.cluster.name
    domain = plan.directory.domain
    account = _computer_account(domain, name) if domain and name else None
    return once(
        "Give the cluster access to the shares",
        "the file server",
        key="grant-cluster-access",
        how="Grant the cluster's computer object Full Control of each VM share and its folder.",
        commands=_grant_commands(plan, volumes, account),
        expected="The share and folder permissions include the cluster's computer object.",
    )


def _grant_commands(
    plan: Plan, volumes: Sequence[Volume], accounts: list[str] | str | None
) -> Iterator[str]:
    share = Code("$share")
    grant = command(
        "Grant-SmbShareAccess",
        Name=share,
        AccountName=accounts,
        AccessRight="Full",
        Force=ON,
    )
    loop_body = [grant]
    if at_least(plan.oldest_version, "2012r2"):
        loop_body.append(command("Set-SmbPathAcl", ShareName=share))
    yield from for_each("share", [volume.name for volume in volumes], *loop_body)


def share_commands(
    plan: Plan, name: str | None, accounts: list[str] | Code | None, *, is_continuous: bool = False
) -> Iterator[str]:
    """Yield the commands that create a share and give the accounts Full Control of its folder."""
    share = name or placeholder("share name")
    if not is_2008r2(plan):
        folder = placeholder("folder")
        yield command("New-Item", ItemType="Directory", Force=ON, Path=folder)
        yield command(
            "New-SmbShare",
            Name=share,
            Path=folder,
            FullAccess=accounts,
            ContinuouslyAvailable=is_continuous or OMIT,
        )
    if at_least(plan.oldest_version, "2012r2"):
        yield command("Set-SmbPathAcl", ShareName=share)
