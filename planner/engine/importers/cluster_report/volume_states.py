"""Finds faults in a Cluster Shared Volume (CSV) and in how each node accesses it."""

import re
from collections.abc import Mapping

from planner.engine.analysis.capacity.volume_space import NEARLY_FULL_PERCENT
from planner.engine.core.paths import path
from planner.engine.core.text.formatting import join_names, short_gib
from planner.engine.importers.cluster_report.health.states import RESOURCE_OFFLINE, report_state
from planner.engine.importers.cluster_report.platform import resources
from planner.engine.importers.cluster_report.reading import GIB, Reading, RemarkKind
from planner.engine.importers.cluster_report.report import Values

MIN_FREE_SHARE = (100 - NEARLY_FULL_PERCENT) / 100
DIRECT = ("direct", "2")
UNAVAILABLE = ("unavailable", "0")
FILE_SYSTEM_REDIRECTED = ("filesystemredirected", "3")
BLOCK_REDIRECTED = ("blockredirected", "4")
ACCESSIBLE = (*DIRECT, *FILE_SYSTEM_REDIRECTED, *BLOCK_REDIRECTED)
# The flags in BlockRedirectedIOReason and FileSystemRedirectedIOReason, as defined in clusapi.h.
NO_DISK = 1
IN_A_POOL = 2
REPLICATED = 4
BLOCK_REASONS = {
    "nodiskconnectivity": NO_DISK,
    "storagespacenotattached": IN_A_POOL,
    "volumereplicationenabled": REPLICATED,
}
REQUESTED = 1
FILE_FILTER = 2
VOLUME_FILTER = 4
TIERED = 8
REFS = 32
FILE_SYSTEM_REASONS = {
    "userrequest": REQUESTED,
    "incompatiblefilesystemfilter": FILE_FILTER,
    "incompatiblevolumefilter": VOLUME_FILTER,
    "filesystemtiering": TIERED,
    "filesystemrefs": REFS,
}


def free_bytes(csv: Values) -> float | None:
    """Return a CSV's free space. An offline volume reports none, although it is not full."""
    if csv.choice("State", RESOURCE_OFFLINE) or not csv.number("Partition.Size"):
        return None
    return csv.number("Partition.FreeSpace")


def check_volume(reading: Reading, csv: Values, folder: str, planned_name: str) -> None:
    subject = path("storage", "volumes", planned_name)
    # Storage Replica takes its destination volumes offline, and the report does not identify them.
    if csv.folded("State") in ("offline", "3") and resources(reading, "Storage Replica"):
        reading.health.record("volume_offline", subject, None)
        return
    is_offline = csv.choice("State", RESOURCE_OFFLINE)
    report_state(
        reading,
        "volume_offline",
        subject,
        is_offline,
        part=folder,
        problem="is offline",
    )
    if is_offline:
        return
    _check_access(reading, csv.text("Name") or folder, folder, subject)
    free = free_bytes(csv)
    if free is not None and free <= MIN_FREE_SHARE * (csv.number("Partition.Size") or 0):
        text = f"{folder} has only {short_gib(free / GIB)} free."
        advice = "VMs pause when their volume is full. Extend it, or move some VMs."
        reading.remark(RemarkKind.FAULT, subject, "free space", text, advice=advice)


def _check_access(reading: Reading, name: str, folder: str, subject: str) -> None:
    """Record a remark wherever the CSV ``name`` is unavailable or redirected without need."""
    states = {
        state.text("Node") or "": state
        for state in reading.cluster.rows("Get-ClusterSharedVolumeState") or ()
        if state.folded("Name") == name.casefold()
    }

    def fault(topic: str, text: str, advice: str) -> None:
        reading.remark(
            RemarkKind.FAULT, path("storage", "volumes", folder), topic, text, advice=advice
        )

    def redirected(detail: str) -> None:
        reading.health.record("volume_redirected", subject, True, detail)

    is_read = bool(states) and all(_is_in(state, ACCESSIBLE) for state in states.values())
    reading.health.record("volume_redirected", subject, False if is_read else None)
    for node, state in states.items():
        if _has_lost_paths(reading, state):
            redirected("A node had lost its direct paths to the disk.")
            text = f"{node} can access {folder} only through another node (redirected I/O)."
            advice = "The node has lost its direct paths to the storage."
            fault(f"redirected on {node}", text, advice)

    nodes = [node for node, state in states.items() if _is_unavailable(reading, node, state)]
    if nodes:
        text = f"{folder} is unavailable on {join_names(nodes)}."
        advice = "VMs on this volume cannot run there. Check the disk and the cluster events."
        fault("unavailable", text, advice)
        detail = f"It was unavailable on {len(nodes)} of {len(reading.plan['nodes'])} nodes."
        reading.health.record("volume_offline", subject, True, detail)
    reasons = {
        node: _flags(state, "FileSystemRedirectedIOReason", FILE_SYSTEM_REASONS)
        for node, state in states.items()
        if _is_in(state, FILE_SYSTEM_REDIRECTED)
    }
    if any(flags & REQUESTED for flags in reasons.values()):
        redirected("Redirected access was turned on.")
        advice = "I/O passes through the owner node. Turn off redirected access for the volume."
        fault("redirected access", f"Redirected access is turned on for {folder}.", advice)

    nodes = [node for node, flags in reasons.items() if _is_caused_by_filter(flags)]
    if nodes:
        redirected("An incompatible filter driver was the cause.")
        fault(
            "filter driver",
            f"An incompatible filter driver causes redirected I/O for {folder} on "
            f"{join_names(nodes)}.",
            "Run fltmc instances to find the driver, then update or remove it.",
        )


def _is_caused_by_filter(flags: int) -> bool:
    # ReFS and tiered volumes are redirected anyway, so a filter makes no difference to them.
    return bool(flags & (FILE_FILTER | VOLUME_FILTER)) and not flags & (TIERED | REFS)


def _is_in(state: Values, names: tuple[str, ...]) -> bool:
    return state.folded("StateInfo") in names


def _flags(state: Values, name: str, meanings: Mapping[str, int]) -> int:
    """Return a set of flags that Windows reports either as a number or as a list of words."""
    words = re.findall(r"\w+", (state.text(name) or "").casefold())
    return state.integer(name) or sum(meanings.get(word, 0) for word in words)


def _has_lost_paths(reading: Reading, state: Values) -> bool:
    """Return whether a node should reach the disk itself but does not.

    A pool and Storage Replica use block redirection by design. A ReFS volume can remain in file
    system redirection, in which case only the block reason shows the loss.
    """
    flags = _flags(state, "BlockRedirectedIOReason", BLOCK_REASONS)
    is_pooled = reading.plan["storage"].get("type") == "storage_spaces_direct"
    if _is_in(state, BLOCK_REDIRECTED):
        if not flags:  # no reason was reported
            return not is_pooled
        return bool(flags & NO_DISK) and not flags & REPLICATED
    return _is_in(state, FILE_SYSTEM_REDIRECTED) and flags == NO_DISK and not is_pooled


def _is_unavailable(reading: Reading, node: str, state: Values) -> bool:
    """Return whether a running node cannot access a volume."""
    if not _is_in(state, UNAVAILABLE):
        return False
    # Storage Replica dismounts its destination volumes, and the report does not identify them.
    is_replicated = _flags(state, "BlockRedirectedIOReason", BLOCK_REASONS) & REPLICATED
    if is_replicated or resources(reading, "Storage Replica"):
        return False
    member = reading.cluster.find_row("Get-ClusterNode", node)
    return member is not None and member.folded("State") in ("up", "0")
