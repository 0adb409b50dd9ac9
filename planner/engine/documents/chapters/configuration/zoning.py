"""Fibre Channel tables: the nodes' WWPNs, the zones in each fabric and the VMs' virtual HBAs."""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.connections.fibre_channel_zones import (
    Alias,
    Fabric,
    build_fabric_zones,
)
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.plan_terms import hbas_for
from planner.engine.documents.chapters.configuration.shared_tables import rows_table, tidy
from planner.engine.documents.content.blocks import BLANK, Column, Table, comma_list, table
from planner.engine.documents.content.groups import make_grouped_table
from planner.engine.schema import Vm, VmHba

ASSIGNED_WWPN = "assigned by Hyper-V"
VIRTUAL_HBA_NOTE = (
    "Hyper-V assigns two WWPNs to each virtual HBA and alternates between them during live "
    "migration. Include both WWPNs in zoning and LUN masking."
)


class _ZoneRow(NamedTuple):
    initiator: str
    wwpn: str
    zones: str


class _HbaRow(NamedTuple):
    vm: Vm
    hba: VmHba


def fibre_channel_tables(plan: Plan) -> Iterator[Table]:
    """Yield the tables for Fibre Channel. The zones of an existing cluster are not known."""
    zoning = () if plan.is_existing else tuple(zones(plan))
    zone_texts = {cell.text for zone_table in zoning for row in zone_table.rows for cell in row}
    hbas = [(node, hba) for node in plan.nodes for hba in hbas_for(node, "fibre_channel")]
    # The HBA ports get a table only if it adds something to the zone table.
    if any(hba.virtual_san or (hba.wwpn and hba.wwpn not in zone_texts) for _, hba in hbas):
        yield from rows_table(
            "HBA ports",
            ("Node", "HBA port", ("WWPN", "code"), ("WWNN", "code"), "Virtual SAN"),
            ((node.name, hba.name, hba.wwpn, hba.wwnn, hba.virtual_san) for node, hba in hbas),
        )
    for block in (*zoning, *virtual_hbas(plan)):
        yield from tidy(block)


def zones(plan: Plan) -> Iterator[Table]:
    """Yield the zoning table, with one zone per node port so that nodes cannot see each other."""
    fabrics = build_fabric_zones(plan)
    if not fabrics:
        return
    columns: tuple[Column[_ZoneRow], ...] = (
        Column("Initiator", 20, lambda row: row.initiator, "code"),
        Column("Initiator WWPN", 30, lambda row: row.wwpn, "code"),
        Column("Zones", 50, lambda row: row.zones, "code"),
    )
    groups = list(by_key(row for fabric in fabrics for row in _rows(fabric)).items())
    note = VIRTUAL_HBA_NOTE if any(fabric.guests for fabric in fabrics) else ""
    yield replace(make_grouped_table("Zones", groups, columns, note=note), dense=True)


def _rows(fabric: Fabric) -> Iterator[tuple[str, _ZoneRow]]:
    """Yield each initiator's row, after the heading that names the array ports in its zones."""
    for initiator, own_zones in by_key((zone.initiator, zone) for zone in fabric.zones).items():
        names = ", ".join(zone.name for zone in own_zones)
        heading = _heading(fabric, *(zone.targets for zone in own_zones))
        yield heading, _ZoneRow(initiator.name, initiator.wwpn or BLANK, names)
    for guest in fabric.guests:
        row = _ZoneRow(guest.vm.name, f"both WWPNs for {guest.vm.name}", guest.name)
        yield _heading(fabric, guest.targets), row


def _heading(fabric: Fabric, *targets_by_zone: tuple[Alias, ...]) -> str:
    ports = (and_list(alias.name for alias in targets) for targets in targets_by_zone)
    name = f"Fabric {fabric.name}".rstrip()
    return f"{name}: one zone each with {', and one with '.join(ports)}"


def virtual_hbas(plan: Plan) -> Iterator[Table]:
    """Yield a table of the VMs' virtual HBAs and the node ports behind each virtual SAN."""
    rows = [_HbaRow(vm, hba) for vm in plan.vms for hba in vm.hbas]
    if not rows:
        return
    columns: tuple[Column[_HbaRow], ...] = (
        Column("VM", 20, lambda row: row.vm.name),
        Column("Virtual HBA", 14, lambda row: row.hba.name),
        Column("Virtual SAN", 14, lambda row: row.hba.virtual_san),
        Column("Node ports", 14, lambda row: _ports(plan, row.hba.virtual_san)),
        Column("WWPN (set A)", 19, lambda row: row.hba.wwpn_a or ASSIGNED_WWPN, "code"),
        Column("WWPN (set B)", 19, lambda row: row.hba.wwpn_b or ASSIGNED_WWPN, "code"),
    )
    yield table("Virtual HBAs", rows, columns)


def _ports(plan: Plan, san: str | None) -> str | None:
    if not san:
        return None
    hbas = [hba for node in plan.nodes for hba in node.hbas]
    names = [hba.name for hba in hbas if (hba.virtual_san or "").casefold() == san.casefold()]
    return comma_list(dict.fromkeys(names))
