"""Reads the nodes' HBAs and iSCSI initiator names from a cluster report into the plan."""

from planner.engine.core.paths import path
from planner.engine.importers.cluster_report.health import hba_links
from planner.engine.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
    find_by_name,
    free_name,
)
from planner.engine.importers.cluster_report.report import Answers, Values
from planner.engine.schema.fields import normalize_wwn

PORTS: dict[str | int, str] = {
    1: "fibre_channel",
    2: "iscsi",
    3: "sas",
    "fibrechannel": "fibre_channel",
    "iscsi": "iscsi",
    "sas": "sas",
}


def read_hbas(reading: Reading) -> None:
    """Read each node's iSCSI initiator name and Fibre Channel ports, matching ports by WWPN."""
    reading.section = "adapters"
    peers = [_fibre_channel_ports(answers) for _, answers in reading.nodes]
    for node, answers in reading.nodes:
        rows = answers.rows("Get-InitiatorPort")
        if rows is None:
            continue
        initiator_names = {
            port.text("NodeAddress")
            for port in rows
            if port.choice("ConnectionType", PORTS) == "iscsi"
        }
        # Windows reports an iSCSI initiator name even if iSCSI is not in use.
        if initiator_names and (node.get("iscsi_initiator") or answers.rows("Get-IscsiSession")):
            reading.section = "storage"
            reading.put(node, "iscsi_initiator", next(iter(initiator_names)))
            reading.section = "adapters"
        _read_ports(reading, node, answers, peers)


def _fibre_channel_ports(answers: Answers) -> list[Values]:
    rows = answers.rows("Get-InitiatorPort") or ()
    return [port for port in rows if port.choice("ConnectionType", PORTS) == "fibre_channel"]


def _read_ports(reading: Reading, node: Part, answers: Answers, peers: list[list[Values]]) -> None:
    ports = _fibre_channel_ports(answers)
    has_enough_links = hba_links.has_enough_links(node, ports, peers)
    planned = [hba for hba in node["hbas"] if hba.get("kind") in (None, "fibre_channel", "fcoe")]
    port_by_wwpn = {normalize_wwn(port.text("PortAddress") or ""): port for port in ports}
    hba_by_wwpn = {normalize_wwn(hba["wwpn"]): hba for hba in planned if hba.get("wwpn")}
    hbas_without_wwpn = [hba for hba in planned if not hba.get("wwpn")]
    missing_hbas = [hba for wwpn, hba in hba_by_wwpn.items() if wwpn not in port_by_wwpn]
    san_by_wwpn = {
        normalize_wwn(port): san.text("Name")
        for san in answers.rows("Get-VMSan") or ()
        for port in san.texts("PortAddress")
    }
    for wwpn, port in port_by_wwpn.items():
        if wwpn in hba_by_wwpn:
            hba = hba_by_wwpn[wwpn]
        elif has_enough_links and hba_links.is_down(port):
            hba_links.ask_about_spare(reading, node, wwpn)
            continue
        elif hbas_without_wwpn:
            hba = hbas_without_wwpn.pop(0)
        elif missing_hbas:  # the card was probably replaced
            hba = missing_hbas.pop(0)
        else:
            name = free_name(f"HBA{len(node['hbas']) + 1}", node["hbas"])
            hba = {"name": name, "kind": "fibre_channel"}
            node["hbas"].append(hba)
        hba_links.check_link(reading, node, hba, port)
        reading.put(hba, "wwpn", wwpn)
        reading.put(hba, "wwnn", normalize_wwn(port.text("NodeAddress") or "") or None)
        san = san_by_wwpn.get(wwpn)
        if san is not None:
            if find_by_name(reading.plan["virtual_sans"], san) is None:
                reading.plan["virtual_sans"].append({"name": san})
            reading.put(hba, "virtual_san", san)
    for hba in missing_hbas:
        text = f"{hba['name']} on {node['name']} is missing."
        subject = path("nodes", node["name"], "hbas", hba["name"])
        reading.health.record("link_down", subject, True, "Windows no longer listed the port.")
        reading.remark(RemarkKind.FAULT, subject, "missing", text, planned=hba["wwpn"])
