"""Reads the storage type, paths and arrays from a cluster report into the plan."""

from collections import Counter

from planner.engine.core.paths import path
from planner.engine.importers.cluster_report.disk_paths import SHARE
from planner.engine.importers.cluster_report.health.sessions import check_sessions
from planner.engine.importers.cluster_report.health.states import RESOURCE_OFFLINE
from planner.engine.importers.cluster_report.iscsi_targets import (
    add_arrays,
    connections_of,
    connections_to,
)
from planner.engine.importers.cluster_report.reading import Reading, RemarkKind
from planner.engine.importers.cluster_report.report import Answers, Values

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
    _infer_reservations(reading)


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
            reading.remark(
                RemarkKind.MISCONFIGURED, "storage/mpio", topic, text, planned_policy, advice
            )
    return planned_policy


def _read_sessions(reading: Reading) -> None:
    storage = reading.plan["storage"]
    if not storage["arrays"] and reading.is_new:
        add_arrays(reading)
    all_connections = []
    for answers in reading.report.nodes:
        all_connections += connections_of(answers)
    for array in storage["arrays"]:
        if (array.get("type") or storage.get("type")) != "iscsi":
            continue
        connections = connections_to(array, all_connections)
        check_sessions(reading, array, connections)
        chap_by_node: dict[str, str | None] = {}
        for connection in connections:
            chap = connection.session.choice("AuthenticationType", CHAP)
            chap_by_node.setdefault(connection.node, chap)
        subject = path("storage", "arrays", array["name"])
        reading.put_common(
            array, "chap", chap_by_node.items(), subject=subject, kind="StorageArray"
        )


def _infer_reservations(reading: Reading) -> None:
    """Conclude from an online CSV that the only array supports persistent reservations."""
    storage = reading.plan["storage"]
    arrays = [array for array in storage["arrays"] if array.get("type") != "smb"]
    if len(arrays) != 1 or storage.get("type") not in BUSES.values():
        return
    array = arrays[0]
    array_type = array.get("type") or ("iscsi" if reading.is_new else storage["type"])
    volumes = reading.cluster.rows("Get-ClusterSharedVolume") or ()
    is_online = any(volume.choice("State", RESOURCE_OFFLINE) is False for volume in volumes)
    if is_online and array_type == storage["type"] and array.get("persistent_reservations") is None:
        array["persistent_reservations"] = True
