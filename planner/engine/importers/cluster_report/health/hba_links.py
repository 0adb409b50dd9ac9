"""Checks the links of the Fibre Channel ports, and tells spare ports from failed ones."""

from planner.engine.core.paths import path
from planner.engine.importers.cluster_report.health.multipath import MIN_REDUNDANT_PATHS
from planner.engine.importers.cluster_report.health.states import PORT_DOWN, report_state
from planner.engine.importers.cluster_report.reading import Part, Reading, RemarkKind
from planner.engine.importers.cluster_report.report import Values


def is_down(port: Values) -> bool | None:
    """Return whether a port has no link, or None if the report does not say."""
    states = {
        PORT_DOWN.get(status.replace(" ", "").casefold())
        for status in port.texts("OperationalStatus")
    }
    if True in states:
        return True
    return False if states == {False} else None


def has_enough_links(node: Part, ports: list[Values], peers: list[list[Values]]) -> bool:
    """Return whether a node's links are redundant, and match its plan and the nodes like it."""
    planned_count = sum(map(_has_cable, node["hbas"])) or len(node["hbas"])
    peer_counts = [_count_links(peer) for peer in peers if len(peer) == len(ports)]
    return _count_links(ports) >= max(MIN_REDUNDANT_PATHS, planned_count, *peer_counts)


def _count_links(ports: list[Values]) -> int:
    return sum(is_down(port) is False for port in ports)


def _has_cable(hba: Part) -> bool:
    return bool(hba.get("switch") or hba.get("direct_cable"))


def check_link(reading: Reading, node: Part, hba: Part, port: Values) -> None:
    subject = path("nodes", node["name"], "hbas", hba["name"])
    is_planned_spare = any(map(_has_cable, node["hbas"])) and not _has_cable(hba)
    needs_link = _has_cable(hba) or (_uses_fibre_channel(reading) and not is_planned_spare)
    if not needs_link:
        reading.health.record("link_down", subject, False)
    elif "OperationalStatus" in port:
        part = f"{hba['name']} on {node['name']}"
        report_state(reading, "link_down", subject, is_down(port), part=part, problem="has no link")
    else:
        reading.health.record("link_down", subject, None)
        text = "The report does not show whether the Fibre Channel ports have a link."
        advice = "Run the current version of Get-ClusterReport.ps1."
        reading.remark(RemarkKind.UNREAD, "nodes", "HBA links", text, advice=advice)


def ask_about_spare(reading: Reading, node: Part, wwpn: str) -> None:
    """Leave a dark port open, because a failed fabric looks the same as unused ports."""
    if not _uses_fibre_channel(reading):
        return
    text = f"The Fibre Channel port {wwpn} on {node['name']} has no link, so it is not counted."
    advice = "Confirm that the port is unused."
    reading.health.is_partial = True
    reading.notes.append(f"{text} {advice}")
    reading.remark(RemarkKind.UNREAD, path("nodes", node["name"]), wwpn, text, advice=advice)


def _uses_fibre_channel(reading: Reading) -> bool:
    is_reported = reading.plan["storage"].get("type") == "fibre_channel"
    return is_reported or reading.planned.has_storage("fibre_channel")
