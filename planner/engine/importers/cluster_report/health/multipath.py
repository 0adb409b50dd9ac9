"""Compares the number of paths that the nodes have to each shared disk."""

from typing import NamedTuple

from planner.engine.core.paths import path
from planner.engine.importers.cluster_report.health.states import report_state
from planner.engine.importers.cluster_report.iscsi_targets import count_routes
from planner.engine.importers.cluster_report.reading import Reading, RemarkKind
from planner.engine.importers.cluster_report.report import Answers

MIN_REDUNDANT_PATHS = 2


class _NodePaths(NamedTuple):
    name: str
    count_by_disk: dict[str, int | None]
    hba_ports: int
    iscsi_routes: int


def check_paths(reading: Reading) -> None:
    """Check the path counts of the nodes whose iSCSI sessions have not shown a fault already."""
    storage_type = reading.plan["storage"].get("type")
    if storage_type is None:
        reading.health.is_partial = True
    if storage_type in ("fibre_channel", "sas"):
        _check_disk_access(reading)
    elif storage_type != "iscsi":
        return
    nodes = [
        _NodePaths(node["name"], _path_counts(answers), len(node["hbas"]), count_routes(answers))
        for node, answers in reading.nodes
    ]
    for node in nodes:
        if not reading.health.has_fault(
            path("nodes", node.name), "path_lost", "storage_disconnected"
        ):
            _compare(reading, node, [peer for peer in nodes if peer is not node])


def _path_counts(answers: Answers) -> dict[str, int | None]:
    counts = {}
    for disk in answers.rows("MPIO_DISK_INFO") or ():
        if serial := disk.text("SerialNumber"):
            counts[serial] = disk.integer("NumberPaths")
    return counts


def _has_shared_disks(answers: Answers) -> bool | None:
    flags = [disk.flag("IsClustered") for disk in answers.rows("Get-Disk") or ()]
    counts = set(_path_counts(answers).values())
    if any(counts):
        return True
    if counts:
        return None if None in counts else False
    if any(flags):
        return True
    is_read = bool(flags) and None not in flags and answers.has_read("Get-Disk")
    return False if is_read and "MPIO_DISK_INFO" not in answers.failed else None


def _check_disk_access(reading: Reading) -> None:
    """Find the nodes without any path, on which Windows no longer lists the disks."""
    access = {node["name"]: _has_shared_disks(answers) for node, answers in reading.nodes}
    for name, has_disks in access.items():
        if has_disks is None or not any(access.values()):
            reading.health.record("storage_disconnected", path("nodes", name), None)
            continue
        report_state(
            reading,
            "storage_disconnected",
            path("nodes", name),
            not has_disks,
            part=name,
            problem="has no path to the cluster disks",
        )


def _compare(reading: Reading, node: _NodePaths, peers: list[_NodePaths]) -> None:
    storage = reading.plan["storage"]
    subject = path("nodes", node.name)
    comparisons = []
    for disk, count in node.count_by_disk.items():
        expected = max((_expected_paths(reading, node, peer, disk) for peer in peers), default=0)
        if count is None:
            reading.health.record("path_lost", subject, None)
        elif expected:
            comparisons.append((count, expected))
    shortfalls = [(count, expected) for count, expected in comparisons if count < expected]
    if shortfalls:
        count, expected = min(shortfalls)
        share = f"{count} of {expected} storage paths"
        reading.health.record("path_lost", subject, True, f"It had {share} to a disk.")
        verb = "is" if count == 1 else "are"
        text = f"Only {share} {verb} available on {node.name}."
        advice = "Check for a faulty cable, port or zone."
        reading.remark(RemarkKind.FAULT, subject, "paths", text, advice=advice)
    elif storage["type"] != "iscsi" and storage["mpio"].get("enabled") is not False:
        # Equal counts prove nothing if every node is down to one path.
        fewest = min((count for count, _ in comparisons), default=0)
        is_healthy = fewest >= (MIN_REDUNDANT_PATHS if node.hba_ports > 1 else 1)
        reading.health.record("path_lost", subject, False if is_healthy else None)


def _expected_paths(reading: Reading, node: _NodePaths, peer: _NodePaths, disk: str) -> int:
    """Return how many paths ``node`` should have to a disk, judging by those of ``peer``."""
    storage = reading.plan["storage"]
    count = peer.count_by_disk.get(disk) or 0
    if storage["type"] == "iscsi":
        # Repeated sessions and those that a vendor's DSM adds also count as paths.
        is_managed = storage["mpio"].get("dsm") == "vendor"
        return min(count, MIN_REDUNDANT_PATHS if is_managed else peer.iscsi_routes)
    if MIN_REDUNDANT_PATHS <= node.hba_ports < peer.hba_ports:
        return max(count * node.hba_ports // peer.hba_ports, min(count, MIN_REDUNDANT_PATHS))
    return count
