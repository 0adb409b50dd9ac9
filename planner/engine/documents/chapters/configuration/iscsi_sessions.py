"""Tables of the storage paths per LUN, and of the MPIO and iSCSI initiator settings."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from planner.engine.analysis.connections.storage_paths import is_at_partner_site, paths
from planner.engine.analysis.failures.replicas import standby_arrays
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.standby import dormant_ports
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, choice, number, pluralize
from planner.engine.documents.build_steps.plan_terms import is_2008r2, uses_storage_replica
from planner.engine.documents.build_steps.storage.storage_data import lun_arrays, presenting_arrays
from planner.engine.documents.chapters.configuration.shared_tables import (
    Setting,
    Values,
    names_text,
    node_settings,
    script_values,
    settings_table,
)
from planner.engine.documents.chapters.configuration.storage import array_name
from planner.engine.documents.content.blocks import Column, Table, comma_list, table
from planner.engine.schema import Node, StorageArray, Volume

BLOCK_STORAGE = ("iscsi", "fibre_channel", "sas")
POSSIBLE_PATHS = "Some of these paths may not be active. To check, run mpclaim -s -d on each node."


@dataclass(frozen=True, slots=True)
class ExpectedPaths:
    """A row of the storage path table: a node's ports, paths and LUNs for one array.

    Nodes with the same ports, paths and LUNs share one row. ``reached`` names the arrays that the
    paths lead to, which are two for an active-active pair.
    """

    array: StorageArray
    reached: tuple[str, ...]
    node_ports: tuple[str, ...]
    array_ports: tuple[str, ...]
    paths: int
    luns: int


def expected_paths(plan: Plan) -> Table | None:
    """Return a table of the paths per LUN, with identical nodes merged into one row.

    Return None if the plan has no iSCSI, Fibre Channel or SAS storage.
    """
    if set(BLOCK_STORAGE).isdisjoint(plan.storage_types):
        return None
    owner_groups = _lun_owners(plan)
    nodes_by_row = by_key(
        (_summarize_paths(plan, node, owners), node.name)
        for node in plan.nodes
        for owners in owner_groups
        if not is_at_partner_site(plan, node, owners[0])
    )
    rows = list(nodes_by_row)
    columns: tuple[Column[ExpectedPaths], ...] = (
        Column("Nodes", 22, lambda row: names_text(nodes_by_row[row]), "strong"),
        Column("Array", 14, lambda row: comma_list(row.reached)),
        Column("Node ports", 18, lambda row: comma_list(row.node_ports)),
        Column("Array ports", 24, lambda row: comma_list(row.array_ports)),
        Column("LUNs", 8, lambda row: number(row.luns or None), "number"),
        Column("Possible paths" if plan.is_existing else "Paths per LUN", 14, _count, "number"),
    )
    notes = [_multipath(plan, rows), _shared_ports(plan, rows)]
    if not plan.is_existing:
        notes += _totals(plan)
    return table("Paths per LUN", rows, columns, note=" ".join(filter(None, notes)))


def _lun_owners(plan: Plan) -> list[list[StorageArray]]:
    """Return the arrays that serve LUNs, each alone or together with its active-active partner."""
    arrays = [
        array for array in lun_arrays(plan) if array.name.casefold() not in standby_arrays(plan)
    ]
    arrays_with_volumes = [array for array in arrays if _volumes(plan, array)]
    if arrays_with_volumes and not uses_storage_replica(plan):
        arrays = arrays_with_volumes
    # Both arrays of an active-active pair present each other's LUNs, so they get the same key.
    groups: dict[frozenset[str], list[StorageArray]] = {}
    for array in arrays:
        presenters = frozenset(presenter.name for presenter in presenting_arrays(plan, array))
        groups.setdefault(presenters, []).append(array)
    return list(groups.values())


def _summarize_paths(plan: Plan, node: Node, owners: list[StorageArray]) -> ExpectedPaths:
    """Return a node's paths to an array, or to an active-active pair that both own LUNs."""
    array = owners[0]
    paths_by_array = {
        presenter.name: paths(plan, node, presenter) for presenter in presenting_arrays(plan, array)
    }
    reached = tuple(name for name, array_paths in paths_by_array.items() if array_paths)
    node_ports = []
    array_ports = []
    for name in reached:
        prefix = f"{name} " if len(reached) > 1 else ""
        for path in paths_by_array[name]:
            node_ports.append(path.port.team or path.port.name)
            array_ports.append(prefix + path.target.name)
    volumes = [volume for owner in owners for volume in _volumes(plan, owner)]
    return ExpectedPaths(
        array=array,
        reached=reached or (array.name,),
        node_ports=tuple(dict.fromkeys(node_ports)),
        array_ports=tuple(dict.fromkeys(array_ports)),
        paths=sum(map(len, paths_by_array.values())),
        luns=sum(_is_presented(volume, node) for volume in volumes),
    )


def _is_presented(volume: Volume, node: Node) -> bool:
    if not volume.presented_to:
        return True
    return node.name.casefold() in map(str.casefold, volume.presented_to)


def _volumes(plan: Plan, array: StorageArray) -> list[Volume]:
    name = array.name.casefold()
    return [
        volume
        for volume in plan.storage.volumes
        if (array_name(plan, volume) or "").casefold() == name
    ]


def _count(row: ExpectedPaths) -> str | None:
    """Return the number of paths, which is unknown rather than 0 if the array has no ports yet."""
    return str(row.paths) if row.paths or row.array.ports else None


def _multipath(plan: Plan, rows: Iterable[ExpectedPaths]) -> str:
    if all(row.paths <= 1 for row in rows):
        return ""
    if plan.storage.mpio.enabled is False:
        return "MPIO is not used, so Windows shows each LUN once per path."
    return POSSIBLE_PATHS if plan.is_existing else ""


def _shared_ports(plan: Plan, rows: Iterable[ExpectedPaths]) -> str:
    """Warn where several paths look redundant although they all leave through one node port."""
    single = (row.node_ports[0] for row in rows if row.paths > 1 and len(row.node_ports) == 1)
    ports = dict.fromkeys(name for name in single if name.casefold() not in plan.team_by_name)
    if not ports:
        return ""
    return f"Paths that share {' or '.join(ports)} do not protect against the failure of that port."


def initiator_tables(plan: Plan) -> tuple[Table, ...]:
    """Return a table of the nodes' MPIO and iSCSI initiator settings."""
    if set(BLOCK_STORAGE).isdisjoint(plan.storage_types):
        return ()
    groups = (("Multipath I/O (MPIO)", _mpio(plan)), ("iSCSI initiator", _iscsi(plan)))
    return settings_table("Storage settings on the nodes", groups)


def _mpio(plan: Plan) -> Iterator[Setting]:
    mpio = plan.storage.mpio
    if mpio.enabled is False:
        return
    values = script_values(plan).get("Mpio", {})
    module = "microsoft" if values else mpio.dsm  # the scripts configure only the Microsoft DSM
    yield "Device-specific module (DSM)", module and choice(module, "Mpio.dsm")
    yield "Load-balance policy", mpio.policy
    if values:
        yield "Disks claimed by MPIO", _claimed_disks(plan, values)
        yield "Path verification", None if is_2008r2(plan) else "Enabled"


def _claimed_disks(plan: Plan, values: Values) -> str:
    buses = list(values["BusTypes"])
    has_fibre_channel = values["FibreChannel"]
    if is_2008r2(plan) and (has_fibre_channel or "SAS" in buses):
        if has_fibre_channel:
            buses.append("Fibre Channel")
        return f"All {and_list(buses)} disks that support MPIO"
    phrases = []
    if buses:
        phrases.append(f"All {and_list(buses)} disks")
    if has_fibre_channel:
        phrases.append("Fibre Channel disks with the array's vendor and product ID")
    return " and ".join(phrases)


def _iscsi(plan: Plan) -> Iterator[Setting]:
    if not plan.has_storage("iscsi"):
        return
    nodes = script_values(plan).get("Nodes", ())
    if sessions := [session for node in nodes for session in node.get("Sessions", ())]:
        multipath = ", with multi-path enabled" if sessions[0]["Multipath"] else ""
        site = " and at the same site" if uses_storage_replica(plan) else ""
        port = "active array port" if any(map(dormant_ports, plan.storage.arrays)) else "array port"
        yield "Service startup type (MSiSCSI)", "Automatic"
        yield (
            "Sessions",
            f"One persistent session from each iSCSI address of the node to each {port} on "
            f"the same network{site}{multipath}",
        )
    yield from node_settings(plan, lambda node: [("Initiator name (IQN)", node.iscsi_initiator)])


def _totals(plan: Plan) -> Iterator[str]:
    for array in plan.arrays_of("iscsi"):
        total = sum(len(paths(plan, node, array)) for node in plan.nodes)
        if total and array.name.casefold() not in standby_arrays(plan):
            yield f"In total, the nodes open {pluralize(total, 'iSCSI session')} to {array.name}."
