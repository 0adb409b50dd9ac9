"""Writes the observations that no plan field can hold into the notes of a newly created plan."""

from collections.abc import Iterator

from planner.engine import schema
from planner.engine.core.paths import names_in
from planner.engine.core.text.formatting import date, join_names, short_gib, value_text
from planner.engine.core.text.labels import field_info
from planner.engine.importers.cluster_report.adapters import listed_addresses
from planner.engine.importers.cluster_report.health.states import NODE_DOWN, nodes_in_state
from planner.engine.importers.cluster_report.reading import GIB, Reading, RemarkKind, UnevenValue

MAX_NOTES = 20
MAX_NAMES = 12
RUNNING = (None, "Running", "2")  # None if the state was not reported
# The group types of roles that an administrator adds, as opposed to the cluster's own groups.
OTHER_ROLES = frozenset(
    {"FileServer", "ScaleoutFileServer", "IScsiTarget", "VMReplicaBroker", "DhcpServer", "Dtc"}
    | {"Msmq", "StandAloneDfs", "GenericApplication", "GenericService", "GenericScript"}
)


def write_notes(reading: Reading) -> None:
    """Note the date of the report and what it shows beyond the configuration, one per line."""
    notes = list(dict.fromkeys(_notes(reading)))
    if len(notes) > MAX_NOTES:
        notes[MAX_NOTES:] = ["To see the rest, compare the plan with the cluster report."]
    lead = f"The configuration was collected on {date(reading.report.read_at.date())}"
    lead += ", with the following observations:" if notes else "."
    reading.plan["notes"] = "\n".join((lead, *notes))


def _notes(reading: Reading) -> Iterator[str]:
    yield from reading.notes
    down = nodes_in_state(reading, NODE_DOWN)
    for name in reading.report.unreachable:
        if name.casefold() not in down:
            yield f"{name} did not respond."
    yield from _known_to_cluster(reading)
    yield from _stopped_vms(reading)
    yield from _other_roles(reading)
    for remark in reading.remarks:
        if remark.kind == RemarkKind.MISCONFIGURED:
            yield f"{remark.text} {remark.advice}".strip()
    yield from map(_difference, reading.uneven)


def _known_to_cluster(reading: Reading) -> Iterator[str]:
    """Yield what the cluster knows about unread nodes, which have no NICs or drives in the plan."""
    for name in reading.report.unreachable:
        if addresses := listed_addresses(reading, name):
            noun = "address" if len(addresses) == 1 else "addresses"
            yield f"{name} has the IP {noun} {join_names(addresses, MAX_NAMES)}."
    unread = [node["name"] for node in reading.plan["nodes"] if not node["drives"]]
    size = sum(pool.number("Size") or 0 for pool in reading.cluster.rows("Get-StoragePool") or ())
    if unread and size and reading.plan["storage"].get("type") == "storage_spaces_direct":
        yield (
            f"No drives were read from {join_names(unread, MAX_NAMES)}, but the cluster reports a "
            f"storage pool of {short_gib(size / GIB)}."
        )


def _stopped_vms(reading: Reading) -> Iterator[str]:
    vms = [vm for answers in reading.report.nodes for vm in answers.rows("Get-VM") or ()]
    names = sorted(vm.text("Name") or "VM" for vm in vms if vm.text("State") not in RUNNING)
    if names:
        verb = "was" if len(names) == 1 else "were"
        yield f"{join_names(names, MAX_NAMES)} {verb} not running."


def _other_roles(reading: Reading) -> Iterator[str]:
    groups = reading.cluster.rows("Get-ClusterGroup") or ()
    names = [group.text("Name") or "" for group in groups if group.text("GroupType") in OTHER_ROLES]
    if names:
        noun = "role" if len(names) == 1 else "roles"
        yield f"The cluster also has the clustered {noun} {join_names(names, MAX_NAMES)}."


def _difference(uneven: UnevenValue) -> str:
    part = getattr(schema, uneven.part)
    label = field_info(uneven.part, uneven.field).label
    names = names_in(uneven.subject)
    is_named_part = len(names) > 1 and uneven.part != "Mpio"
    of_part = f" of {names[-1]}" if is_named_part else ""
    *others, last = (
        f"{value_text(part, uneven.field, value)} on {join_names(nodes)}"
        for value, nodes in uneven.reported_values
    )
    return f"The {label} setting{of_part} is {', '.join(others)}, but {last}."
