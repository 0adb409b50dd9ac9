"""The engineer's page of values, with blanks for what is only found on site."""

from collections.abc import Collection, Iterable, Iterator

from planner.engine.analysis.connections.management_ports import management_ports
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.hardware.name_resolution import dns_servers
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.plan_terms import hbas_for, is_rolling_upgrade
from planner.engine.documents.build_steps.storage.storage_data import luns_by_id
from planner.engine.documents.chapters.configuration import storage
from planner.engine.documents.chapters.configuration.nodes import address_tables
from planner.engine.documents.chapters.configuration.settings import credential_guard
from planner.engine.documents.chapters.configuration.shared_tables import (
    Header,
    Setting,
    even_parts,
    rows_table,
    settings_table,
    tidy,
)
from planner.engine.documents.content.blocks import BLANK, Block, Table
from planner.engine.schema import Node

WWPNS_PER_TABLE = 3
REPEATED_LUNS = "repeated-luns"  # left out of a plan that also has the storage team's sheet


def values(plan: Plan, left_out: Collection[str] = ()) -> tuple[Block, ...]:
    """Return the tables, except those that belong to the chapters in ``left_out``."""
    tables: list[Table] = []
    if "settings" not in left_out:
        tables += settings_table("", [("", _cluster(plan))])
    if "nodes" not in left_out:
        tables += address_tables(plan)
        tables += _found_on_site(plan)
    if "storage" not in left_out:
        if not (REPEATED_LUNS in left_out and _has_storage_sheet(plan)):
            tables += _luns(plan)
        tables += tidy(storage.share_table(plan))
    return tuple(tables)


def device_table(plan: Plan, nodes: Iterable[Node]) -> tuple[Table, ...]:
    """Return a line to fill in for each of the ``nodes``, and for each other new device."""
    rows = [(node.name, node.management_address or BLANK, node.serial or BLANK) for node in nodes]
    rows += [(port.device, BLANK, BLANK) for port in management_ports(plan) if port.kind != "BMC"]
    headers: tuple[Header, ...] = ("Device", ("Management address", "code"), "Serial number")
    return rows_table("Devices", headers, rows)


def _cluster(plan: Plan) -> Iterator[Setting]:
    gateways = (network.gateway for network in plan.networks_for("management") if network.gateway)
    yield "Cluster name", plan.cluster.name or BLANK
    yield (
        "Cluster IP address",
        and_list(address.address for address in plan.cluster.addresses if address.address),
    )
    if plan.directory.mode != "workgroup":
        yield "Domain", plan.directory.domain or BLANK
    yield "Default gateway", and_list(gateways)
    yield "DNS servers", _dns_servers(plan)
    yield "Time zone", plan.host.time_zone or BLANK
    yield "Credential Guard", credential_guard(plan)


def _dns_servers(plan: Plan) -> str:
    networks = plan.networks_for("management")
    servers = dict.fromkeys(server for network in networks for server in dns_servers(plan, network))
    unknown = BLANK if plan.directory.mode == "workgroup" else "Provided by the directory team"
    return and_list(servers or plan.directory.dns_servers) or unknown


def _has_storage_sheet(plan: Plan) -> bool:
    return bool(physical_arrays(plan)) and not is_rolling_upgrade(plan)


def _luns(plan: Plan) -> tuple[Table, ...]:
    rows = (storage.lun_row(plan, volume) for volume in luns_by_id(plan))
    wwpns = " and any planned WWPNs" if plan.has_storage("fibre_channel") else ""
    reference = f"The storage team's sheet has the serial numbers{wwpns}."
    note = reference if _has_storage_sheet(plan) else ""
    return rows_table("LUNs", storage.LUN_HEADERS, rows, note=note)


def _found_on_site(plan: Plan) -> Iterator[Table]:
    yield from device_table(plan, plan.nodes)
    wwpns = (hba.wwpn for node in plan.nodes for hba in hbas_for(node, "fibre_channel"))
    if not (all(wwpns) and _has_storage_sheet(plan)):
        yield from _wwpns(plan)
    if plan.has_storage("iscsi") and not all(node.iscsi_initiator for node in plan.nodes):
        names = ((node.name, node.iscsi_initiator or BLANK) for node in plan.nodes)
        yield from rows_table("", ("Node", ("IQN", "code")), names)


def _wwpns(plan: Plan) -> Iterator[Table]:
    """Yield tables with one row per node and one column per HBA port."""
    wwpns_by_node = {
        node.name: {hba.name: hba.wwpn or BLANK for hba in hbas_for(node, "fibre_channel")}
        for node in plan.nodes
    }
    all_ports = dict.fromkeys(port for wwpns in wwpns_by_node.values() for port in wwpns)
    for ports in even_parts(list(all_ports), WWPNS_PER_TABLE):
        headers: list[Header] = [(f"WWPN of {port}", "code") for port in ports]
        rows = [(node, *map(wwpns.get, ports)) for node, wwpns in wwpns_by_node.items()]
        yield from rows_table("", ("Node", *headers), rows)
