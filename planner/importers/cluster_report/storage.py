"""Reads the storage type, paths and arrays from a cluster report into the plan."""

from collections import Counter
from collections.abc import Iterable
from typing import NamedTuple

from planner.core.paths import path
from planner.importers.cluster_report.disk_paths import SHARE
from planner.importers.cluster_report.platform import network_of
from planner.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
    find_by_name,
    free_name,
)
from planner.importers.cluster_report.report import Answers, Values
from planner.schema.fields import normalize_address

BUSES: dict[str | int, str] = {
    6: "fibre_channel",
    9: "iscsi",
    10: "sas",
    "fibrechannel": "fibre_channel",
    "iscsi": "iscsi",
    "sas": "sas",
}
ROUND_ROBIN = 2
WITH_SUBSET = 3
POLICIES = {
    1: "Fail Over Only",
    ROUND_ROBIN: "Round Robin",
    WITH_SUBSET: "Round Robin with Subset",
    4: "Least Queue Depth",
    5: "Weighted Paths",
    6: "Least Blocks",
    7: "Vendor Specific",
}
CHAP: dict[str | int, str] = {"none": "none", "onewaychap": "one_way", "mutualchap": "mutual"}


def read_storage(reading: Reading) -> None:
    reading.section = "storage"
    storage = reading.plan["storage"]
    cluster = reading.cluster.one("Get-Cluster") or Values({})
    buses = Counter[str]()
    for answers in reading.report.nodes:
        for disk in answers.rows("Get-Disk") or ():
            bus = disk.choice("BusType", BUSES)
            if bus and disk.flag("IsClustered"):
                buses[bus] += 1
    if not any(answers.rows("Get-IscsiSession") for answers in reading.report.nodes):
        del buses["iscsi"]  # an iSCSI disk requires a session
    if cluster.flag("S2DEnabled"):
        reading.put(storage, "type", "storage_spaces_direct")
    elif buses and storage.get("type") not in buses:
        reading.put(storage, "type", buses.most_common(1)[0][0])
    elif not buses and storage.get("type") is None and _has_disks_on_shares(reading):
        reading.put(storage, "type", "smb")
    _read_mpio(reading)
    _read_sessions(reading)
    _read_paths(reading)


def _has_disks_on_shares(reading: Reading) -> bool:
    vms = (vm for answers in reading.report.nodes for vm in answers.rows("Get-VM") or ())
    disks = (disk for vm in vms for disk in vm.rows("Get-VMHardDiskDrive") or ())
    return any(SHARE.match(disk.text("Path") or "") for disk in disks)


def _read_mpio(reading: Reading) -> None:
    mpio = reading.plan["storage"]["mpio"]
    planned = (mpio.get("policy") or "").casefold()

    def is_installed(answers: Answers) -> bool | None:
        features = answers.all_texts("Get-WindowsFeature")
        return None if features is None else "Multipath-IO" in features

    def policy(answers: Answers) -> str | None:
        return _read_policy(reading, answers, planned)

    def dsm(answers: Answers) -> str | None:
        names = {disk.text("DsmName") for disk in answers.rows("MPIO_DISK_INFO") or ()} - {None}
        if not names:
            return None
        # The rest of the name depends on the language of Windows.
        return "microsoft" if all("Microsoft" in str(name) for name in names) else "vendor"

    reading.put_from_nodes(mpio, "enabled", is_installed, subject="storage/mpio", kind="Mpio")
    if mpio.get("enabled"):
        reading.put_from_nodes(mpio, "policy", policy, subject="storage/mpio", kind="Mpio")
        reading.put_from_nodes(mpio, "dsm", dsm, subject="storage/mpio", kind="Mpio")


def _read_policy(reading: Reading, answers: Answers, planned: str) -> str | None:
    """Return a node's load-balance policy, given the casefolded policy in the plan.

    Each disk has its own policy. If only some disks have the planned one, record a remark for the
    others.
    """
    # On an ALUA array, Microsoft's DSM turns Round Robin into Round Robin with Subset.
    policies = dict(POLICIES)
    if planned == POLICIES[ROUND_ROBIN].casefold():
        policies[WITH_SUBSET] = POLICIES[ROUND_ROBIN]
    disks = answers.rows("DSM_QueryLBPolicy_V2") or ()
    numbers = (disk.integer("LoadBalancePolicy") for disk in disks)
    disk_counts = Counter(policies[number] for number in numbers if number in policies)
    planned_policy = next((name for name in disk_counts if name.casefold() == planned), None)
    if planned_policy is None:
        return disk_counts.most_common(1)[0][0] if disk_counts else None
    for name, count in disk_counts.items():
        are_round_robin = {name, planned_policy} == {POLICIES[ROUND_ROBIN], POLICIES[WITH_SUBSET]}
        if name != planned_policy and not are_round_robin:
            verb = "uses" if count == 1 else "use"
            text = f"{count} of {len(disks)} MPIO disks on {answers.name} {verb} {name}."
            advice = "List the disks with mpclaim -s -d, and set the planned policy on each."
            topic = f"{name} on {answers.name}"
            reading.remark(RemarkKind.FAULT, "storage/mpio", topic, text, planned_policy, advice)
    return planned_policy


class _Connection(NamedTuple):
    """A node's connection to one IP address of an iSCSI target."""

    target: str
    address: str
    session: Values


def _connections(answers: Answers) -> list[_Connection]:
    connections = []
    for session in answers.rows("Get-IscsiSession") or ():
        target = session.text("TargetNodeAddress")
        for connection in session.rows("Get-IscsiConnection") or ():
            address = connection.text("TargetAddress") or connection.text("TargetNodeAddress")
            if target and address:
                connections.append(_Connection(target, address, session))
    return connections


def _read_sessions(reading: Reading) -> None:
    """Read the iSCSI sessions, and record a remark if any are missing or not persistent.

    A node should have a session with every array port that is in one of its subnets.
    """
    storage = reading.plan["storage"]
    connections_by_node = {
        answers.name: _connections(answers)
        for answers in reading.report.nodes
        if answers.rows("Get-IscsiSession") is not None
    }
    if not storage["arrays"] and reading.is_new:
        _add_targets(reading, connections_by_node.values())
    for array in storage["arrays"]:
        if (array.get("type") or storage.get("type")) == "iscsi":
            _read_array_sessions(reading, array, connections_by_node)


def _read_array_sessions(
    reading: Reading, array: Part, connections_by_node: dict[str, list[_Connection]]
) -> None:
    subject = path("storage", "arrays", array["name"])
    port_addresses = {port["address"] for port in array["ports"] if port.get("address")}
    chap_by_node = {}
    for name, connections in connections_by_node.items():
        _check_ports(reading, array, name, {connection.address for connection in connections})
        sessions = [
            connection.session
            for connection in connections
            if connection.address in port_addresses or connection.target == array.get("target")
        ]
        if not sessions:
            continue
        chap_by_node[name] = sessions[0].choice("AuthenticationType", CHAP)
        if all(session.flag("IsPersistent") is False for session in sessions):
            text = f"{name} will not reconnect to {array['name']} automatically after a restart."
            advice = "Make the iSCSI sessions persistent."
            reading.remark(RemarkKind.FAULT, subject, f"persistent on {name}", text, advice=advice)
    reading.put_common(array, "chap", chap_by_node.items(), subject=subject, kind="StorageArray")


def _check_ports(reading: Reading, array: Part, name: str, connected: set[str]) -> None:
    node = find_by_name(reading.plan["nodes"], name)
    networks = {interface["network"] for interface in node["interfaces"]} if node else set()
    # With direct cables, a node reaches only some of the ports.
    ports = [
        port for port in array["ports"] if port.get("address") and port.get("network") in networks
    ]
    connected_ports = [port for port in ports if normalize_address(port["address"]) in connected]
    for port in ports:
        if port in connected_ports:
            continue
        address = "" if port["name"] == port["address"] else f" ({port['address']})"
        end = f"{port['name']}{address} on {array['name']}"
        text = f"{name} has no iSCSI session with {end}."
        if count := len(connected_ports):
            verb = "is" if count == 1 else "are"
            advice = f"Only {count} of {len(ports)} storage paths {verb} still available."
        else:
            advice = "No storage paths are available."
        subject = path("storage", "arrays", array["name"], "ports", port["name"])
        reading.remark(RemarkKind.FAULT, subject, f"session of {name}", text, advice=advice)


def _add_targets(reading: Reading, sessions: Iterable[list[_Connection]]) -> None:
    """Add one storage array for each iSCSI target, when creating a plan from a report."""
    arrays = reading.plan["storage"]["arrays"]
    portals = {(target, address) for connections in sessions for target, address, _ in connections}
    disks = [
        disk
        for answers in reading.report.nodes
        for disk in answers.rows("Get-Disk") or ()
        if disk.choice("BusType", BUSES) == "iscsi"
    ]
    model = next((disk.text("FriendlyName") for disk in disks), None)
    for target in sorted({target for target, _ in portals}):
        ports = []
        for address in sorted(address for name, address in portals if name == target):
            network = network_of(reading, address)
            ports.append(
                {"name": address, "address": address, "network": network and network["name"]}
            )
        name = free_name(target.rpartition(":")[2] or target, arrays)
        arrays.append({"name": name, "target": target, "model": model, "ports": ports})


def _read_paths(reading: Reading) -> None:
    """Record a remark for each node that has fewer paths to a disk than other nodes have.

    This applies to Fibre Channel and SAS. iSCSI paths are checked through their sessions.
    """
    if reading.plan["storage"].get("type") not in ("fibre_channel", "sas"):
        return
    counts_by_disk: dict[str, dict[str, int]] = {}
    for answers in reading.report.nodes:
        for disk in answers.rows("MPIO_DISK_INFO") or ():
            count = disk.integer("NumberPaths")
            serial = disk.text("SerialNumber")
            if count and serial:
                counts_by_disk.setdefault(serial, {})[answers.name] = count
    shortfalls_by_node: dict[str, list[tuple[int, int]]] = {}
    for count_by_node in counts_by_disk.values():
        max_paths = max(count_by_node.values())
        for name, count in count_by_node.items():
            if count < max_paths:
                shortfalls_by_node.setdefault(name, []).append((count, max_paths))
    for name, shortfalls in shortfalls_by_node.items():
        count, max_paths = min(shortfalls)  # the disk with the fewest paths
        verb = "is" if count == 1 else "are"
        text = f"Only {count} of {max_paths} storage paths {verb} available on {name}."
        advice = "Check for a faulty cable, port or zone."
        reading.remark(RemarkKind.FAULT, path("nodes", name), "paths", text, advice=advice)
