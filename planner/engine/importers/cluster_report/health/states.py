"""The states that Windows reports, as words and as numbers, and whether each one is a fault.

Pending and unknown states are left out, because they are neither a fault nor a pass.
"""

from planner.engine.core.running.health import TEXTS
from planner.engine.importers.cluster_report.reading import Reading, RemarkKind
from planner.engine.importers.cluster_report.report import Values
from planner.engine.schema.health import FaultKind

States = dict[str | int, bool]


def _states(*, healthy: tuple[str | int, ...], faulty: tuple[str | int, ...]) -> States:
    return dict.fromkeys(healthy, False) | dict.fromkeys(faulty, True)


RESOURCE_OFFLINE = _states(healthy=("online", 2), faulty=("offline", 3, "failed", 4))
NODE_DOWN = _states(healthy=("up", 0, "paused", 2), faulty=("down", 1))
NODE_PAUSED = _states(healthy=("up", 0, "down", 1), faulty=("paused", 2))
NETWORK_DOWN = _states(healthy=("up", 3), faulty=("down", 1, "partitioned", 2))
INTERFACE_DOWN = _states(healthy=("up", 3), faulty=("failed", 1, "unreachable", 2))
# A port's status is a list, whose numbers are read as text.
PORT_DOWN = _states(
    healthy=("operational", "2"), faulty=("useroffline", "3", "linkdown", "6", "porterror", "7")
)
ROLE_FAILED = _states(healthy=("online", 0, "offline", 1, "partialonline", 3), faulty=("failed", 2))
STORAGE_UNHEALTHY = _states(healthy=("healthy", 0), faulty=("warning", 1, "unhealthy", 2))
REPLICA_UNHEALTHY = _states(
    healthy=("notapplicable", 0, "normal", 1), faulty=("warning", 2, "critical", 3)
)


def required_rows(reading: Reading, source: Values, command: str) -> tuple[Values, ...]:
    """Return the output of a command without which the health check is incomplete."""
    rows = source.rows(command)
    if rows is None:
        reading.health.is_partial = True
    return rows or ()


def nodes_in_state(reading: Reading, states: States) -> set[str]:
    """Return the casefolded names of the nodes for which ``NODE_DOWN`` or ``NODE_PAUSED`` holds."""
    members = reading.cluster.rows("Get-ClusterNode") or ()
    return {member.folded("Name") for member in members if member.choice("State", states)}


def has_lost_its_peers(reading: Reading, network: str) -> bool:
    """Return whether a network joins two nodes of which one is down, as a direct cable may."""
    interfaces = reading.cluster.rows("Get-ClusterNetworkInterface") or ()
    nodes = {row.folded("Node") for row in interfaces if row.folded("Network") == network}
    return len(nodes) == 2 and not nodes.isdisjoint(nodes_in_state(reading, NODE_DOWN))


def report_state(
    reading: Reading,
    kind: FaultKind,
    subject: str,
    is_faulty: bool | None,
    *,
    part: str,
    problem: str,
    detail: str | None = None,
    is_minor: bool = False,
) -> None:
    """Record a check, with a remark such as "HV01" (``part``) "is down" (``problem``)."""
    reading.health.record(kind, subject, is_faulty, detail, is_minor=is_minor)
    if is_faulty is False:
        return
    topic = f"{kind} {part}"
    if is_faulty is None:
        reading.remark(RemarkKind.UNREAD, subject, topic, f"{part} did not report a known state.")
    else:
        remark_kind = RemarkKind.NORMAL if is_minor else RemarkKind.FAULT
        reading.remark(remark_kind, subject, topic, f"{part} {problem}.", advice=TEXTS[kind].remedy)
