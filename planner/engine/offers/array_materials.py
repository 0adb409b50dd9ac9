"""The storage arrays, file servers and storage software in a bill of materials."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.array_space import is_calculated_minimum
from planner.engine.analysis.capacity.guessed_demands import is_too_small_without_guesses
from planner.engine.analysis.connections.cable_counts import MEDIA
from planner.engine.analysis.connections.file_servers import needs_lan_connection
from planner.engine.analysis.connections.port_speeds import array_link_speed, array_speed
from planner.engine.analysis.connections.storage_paths import has_direct_cables
from planner.engine.core.hardware.hosted_arrays import is_hosted
from planner.engine.core.plan import Plan
from planner.engine.core.running.ownership import existing_array
from planner.engine.core.text.formatting import (
    gbps,
    pluralize,
    storage_size,
)
from planner.engine.offers.connectors import port_type
from planner.engine.offers.materials import (
    Material,
    certification_status,
    join_details,
    not_set,
)
from planner.engine.offers.owned_materials import TOO_SMALL
from planner.engine.offers.schema import Piece
from planner.engine.schema import StorageArray

STORAGE_TYPES = {"iscsi": "iSCSI", "fibre_channel": "Fibre Channel", "sas": "SAS", "smb": "SMB"}
SUGGESTED_MEDIA = "SSDs are a suggestion, because the plan states no media."


def array_line(plan: Plan, piece: Piece, planned: StorageArray) -> Material:
    array = existing_array(planned)  # without the upgrades, which have their own lines
    protocol = STORAGE_TYPES.get(piece.type, "")
    required_values: dict[str, object] = {"usable capacity": array.usable_gib}
    if is_hosted(plan, array):
        item = "Storage software"
        details = [f"{protocol} storage that runs on the servers".strip()]
    elif piece.type == "smb":
        item = "File server"
        details = ["SMB 3", *_file_server_details(plan, array)]
    else:
        item = "Storage array"
        controllers = _count_controllers(array)
        lacks_reservations = array.persistent_reservations is False  # None means not set
        details = [
            pluralize(controllers, "controller") if controllers else "",
            *([protocol] if array.owned else host_port_details(plan, array)),
            "" if lacks_reservations else "SCSI-3 persistent reservations",
        ]
        required_values |= {"controllers": controllers, "ports": array.ports}
    is_new_hardware = not array.owned and not is_hosted(plan, array)
    if array.usable_gib:
        minimum = "at least " if is_calculated_minimum(plan, planned) else ""
        media = " on SSDs" if is_new_hardware else ""
        details.append(f"{minimum}{storage_size(array.usable_gib, with_gib=True)} usable{media}")
    if _needs_replication(plan, array):
        details.append("replication")
    if len(array.power_feeds) > 1 and not is_hosted(plan, array):
        details.append("redundant power supplies")
    specification = join_details(piece.model, *details)
    status = certification_status(plan, array, plan.node_versions)
    remark = not_set(required_values)
    if is_too_small_without_guesses(plan, planned):
        remark = f"{remark} {TOO_SMALL}".strip()
    if is_new_hardware and array.usable_gib:
        remark = f"{remark} {SUGGESTED_MEDIA}".strip()
    brief = join_details(piece.model, *_array_sizes(plan, array))
    return Material(
        "Storage", item, 1, specification, remark, status, (array.name,), piece, brief=brief
    )


def _array_sizes(plan: Plan, array: StorageArray) -> Iterator[str]:
    if array.usable_gib:
        yield f"{storage_size(array.usable_gib)} usable"
    if not is_hosted(plan, array):
        if controllers := _count_controllers(array):
            yield pluralize(controllers, "controller")
        yield _ports_and_speed(plan, array)


def _count_controllers(array: StorageArray) -> int:
    return len({port.controller.casefold() for port in array.ports if port.controller})


def describe_ports(plan: Plan, array: StorageArray) -> str:
    kind = plan.type_of(array) or ""
    noun = f"{'Ethernet' if kind == 'smb' else STORAGE_TYPES.get(kind, 'host')} port"
    return pluralize(len(array.ports), noun) if array.ports else f"{noun}s"


def _ports_and_speed(plan: Plan, array: StorageArray) -> str:
    """Leave out the speed of a named array, which depends on its model."""
    speed = None if array.model else array_speed(plan, array)
    return (
        f"{describe_ports(plan, array)} at {gbps(speed)}" if speed else describe_ports(plan, array)
    )


def host_port_details(plan: Plan, array: StorageArray) -> Iterator[str]:
    ports = ("at least " if array.ports else "") + _ports_and_speed(plan, array)
    if array.model:
        yield f"{ports} that must suit {far_ends(plan, array)}"
    else:
        yield ports
        yield port_type(plan, MEDIA.get(plan.type_of(array)), array_speed(plan, array))


def far_ends(plan: Plan, array: StorageArray) -> str:
    """Describe what an array's ports connect to, such as "the switches (25 Gbit/s, SFP28)"."""
    speed = array_link_speed(plan, array)
    devices = "servers' adapters" if has_direct_cables(plan, array) else "switches"
    connector = port_type(plan, MEDIA.get(plan.type_of(array)), speed)
    return f"the {devices} ({join_details(speed and gbps(speed), connector)})"


def _needs_replication(plan: Plan, array: StorageArray) -> bool:
    """Return whether an array is the source or target of replication by the arrays themselves."""
    has_target = (array.replicates_to or "").casefold() in plan.array_by_name
    if has_target and array.replicated_by != "storage_replica":
        return True
    return any(
        (source.replicates_to or "").casefold() == array.name.casefold()
        for source in plan.storage.arrays
        if source.replicated_by != "storage_replica"
    )


def _file_server_details(plan: Plan, array: StorageArray) -> Iterator[str]:
    controllers = _count_controllers(array)
    if controllers > 1:
        yield pluralize(controllers, "controller")
    if not array.owned:
        yield from host_port_details(plan, array)
        if array.ports and needs_lan_connection(plan, array):
            yield "additional redundant LAN ports"
    if any(volume.continuously_available for volume in plan.volumes_on("smb")):
        yield "continuously available shares"
