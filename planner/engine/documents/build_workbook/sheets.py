"""Defines the build workbook's sheets: their rows, and the cells that engineers fill in on site."""

from collections.abc import Iterator

from planner.engine.analysis.connections.cable_labels import DEFAULT_PATTERN
from planner.engine.analysis.connections.racks import Device, in_rack_order
from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.standby import dormant_ports
from planner.engine.core.paths import Position
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import VERSION_WORDS, choices, version_name
from planner.engine.core.text.name_ranges import name_ranges
from planner.engine.documents.acceptance.model import AcceptanceTest
from planner.engine.documents.acceptance.numbered import numbered_tests
from planner.engine.documents.acceptance.rounds import acceptance_rounds
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.migration.beside_cluster import (
    built_plan,
    has_only_tasks,
)
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.build_steps.storage.storage_data import is_presented
from planner.engine.documents.build_workbook.cable_sheet import cables
from planner.engine.documents.build_workbook.network_sheets import network_sheets
from planner.engine.documents.build_workbook.turn_column import with_turn_column
from planner.engine.documents.build_workbook.vm_sheets import vm_sheets
from planner.engine.documents.content.sold import Sold
from planner.engine.documents.content.steps import plain_lines
from planner.engine.documents.deal import deal
from planner.engine.documents.deal.uncounted import may_also_need
from planner.engine.documents.work import work_stages
from planner.engine.importers.build_workbook.layout import Cell, SheetLayout, cells_to_fill
from planner.engine.offers.materials import Material
from planner.engine.schema import (
    Certification,
    Hba,
    Network,
    Nic,
    Node,
    StorageArray,
    Switch,
    Volume,
)

BOX, TICKED = "\u2610", "\u2611"
BOXES = (BOX, TICKED)
KINDS: dict[type[Device], str] = {Node: "node", Switch: "switch", StorageArray: "array"}
WWNS = ("wwpn", "wwnn")
Row = tuple[Cell, ...]


def registers(
    plan: Plan,
    pattern: str = DEFAULT_PATTERN,
    *,
    dates: ProjectDates | None = None,
    sold: Sold | None = None,
) -> tuple[SheetLayout, ...]:
    """Return the definitions of all sheets in a plan's Excel build workbook.

    ``pattern`` is the template for cable labels. An existing cluster has nothing to order, build or
    test unless it is being changed.
    """
    configuration = (*editable_registers(plan, pattern), *network_sheets(plan), *vm_sheets(plan))
    if has_only_tasks(plan):
        return (*configuration, materials(plan, sold), build_steps(plan, dates=dates))
    if plan.is_existing and not plan.is_change:
        return configuration
    build = build_steps(plan, dates=dates), acceptance_tests(built_plan(plan))
    return (*configuration, materials(plan, sold), *build)


def editable_registers(plan: Plan, pattern: str = DEFAULT_PATTERN) -> tuple[SheetLayout, ...]:
    """Return the sheets that engineers fill in on site and then import back into the plan."""
    return (
        with_turn_column(plan, nodes(plan), "Node"),
        rack_units(plan),
        with_turn_column(plan, cables(plan, pattern), "Device", "Switch port"),
        with_turn_column(plan, ip_addresses(plan), "Device"),
        adapters(plan),
        volumes(plan),
        certification(plan),
    )


def nodes(plan: Plan) -> SheetLayout:
    """Return the Nodes sheet, with each server's serial number, location, BMC and firmware."""
    fields = {
        "Serial number": "serial",
        "Rack": "rack",
        "Rack unit": "rack_unit",
        "BMC address": "management_address",
        "Firmware": "firmware",
        "Update level": "update_level",
    }
    if plan.has_storage("iscsi"):
        fields["IQN"] = "iscsi_initiator"
    rows = (
        (
            Cell(node.name),
            Cell(_model(node)),
            Cell(node.site),
            *cells_to_fill(node, ("nodes", index), *fields.values()),
        )
        for index, node in enumerate(plan.nodes)
    )
    return SheetLayout(name="Nodes", headers=("Node", "Model", "Site", *fields), rows=tuple(rows))


def rack_units(plan: Plan) -> SheetLayout:
    """Return the Racks sheet, which lists the devices in each rack from top to bottom."""
    has_chassis = any(node.chassis for node in plan.nodes)
    rows = (
        (
            Cell(device.name),
            Cell(KINDS[type(device)]),
            Cell(device.site),
            *cells_to_fill(device, position, "rack", "rack_unit", "height_units", "power_watts"),
            Cell(", ".join(device.power_feeds)),
            *(_chassis(device, position) if has_chassis else ()),
        )
        for position, device in in_rack_order(plan)
    )
    headers: tuple[str, ...] = (
        "Device",
        "Type",
        "Site",
        "Rack",
        "Rack unit",
        "Height U",
        "Power W",
        "Power feeds",
    )
    headers = (*headers, "Chassis") if has_chassis else headers
    return SheetLayout(name="Racks", headers=headers, keys=2, rows=tuple(rows))


def _chassis(device: Device, position: Position) -> Row:
    return cells_to_fill(device, position, "chassis") if isinstance(device, Node) else (Cell(),)


def _ports(plan: Plan) -> Iterator[tuple[str, Nic | Hba, Position]]:
    """Yield (node name, port, position in the plan) for every NIC and HBA port."""
    for node_index, node in enumerate(plan.nodes):
        for index, nic in enumerate(node.nics):
            yield node.name, nic, ("nodes", node_index, "nics", index)
        for index, hba in enumerate(node.hbas):
            yield node.name, hba, ("nodes", node_index, "hbas", index)


def ip_addresses(plan: Plan) -> SheetLayout:
    """Return the IP addresses sheet, including adapters that have no address yet."""
    return SheetLayout(
        name="IP addresses",
        headers=("Device", "Adapter", "Network", "IP address", "VLAN", "Subnet", "Gateway"),
        keys=3,
        rows=tuple(_addresses(plan)),
    )


def _addresses(plan: Plan) -> Iterator[Row]:
    for index, entry in enumerate(plan.cluster.addresses):
        name = plan.cluster.name or "Cluster"
        position: Position = ("cluster", "addresses", index)
        yield _address_row(plan, (name, "cluster", entry.network), entry, position)
    for index, node in enumerate(plan.nodes):
        yield from _node_addresses(plan, node, ("nodes", index))
    for index, array in enumerate(plan.storage.arrays):
        if plan.type_of(array) not in ("iscsi", "smb"):
            continue
        for number, port in enumerate(array.ports):
            if port not in dormant_ports(array):
                position = ("storage", "arrays", index, "ports", number)
                yield _address_row(plan, (array.name, port.name, port.network), port, position)
    for index, vm in enumerate(plan.vms):
        for number, nic in enumerate(vm.nics):
            if nic.address:
                position = ("vms", index, "nics", number)
                yield _address_row(plan, (vm.name, nic.name, None), nic, position)


def _node_addresses(plan: Plan, node: Node, position: Position) -> Iterator[Row]:
    yield _address_row(plan, (node.name, "BMC", None), node, position, "management_address")
    for index, interface in enumerate(node.interfaces):
        names = (node.name, interface.via, interface.network)
        yield _address_row(plan, names, interface, (*position, "interfaces", index))
    for index, hba in enumerate(node.hbas):
        if hba.kind == "iscsi":
            yield _address_row(
                plan, (node.name, hba.name, hba.network), hba, (*position, "hbas", index)
            )


def _address_row(
    plan: Plan,
    names: tuple[str, str, str | None],
    part: object,
    position: Position,
    field: str = "address",
) -> Row:
    """Return one row of the IP addresses sheet.

    ``names`` holds the names of the device, adapter and network. The address is in ``field`` of the
    plan object ``part``, which is at ``position`` in the plan.
    """
    _, _, network_name = names
    network = plan.network_by_name.get((network_name or "").casefold())
    return (*map(Cell, names), *cells_to_fill(part, position, field), *_subnet(network))


def _subnet(network: Network | None) -> Row:
    if network is None:
        return (Cell(), Cell(), Cell())
    return (Cell(network.vlan), Cell(network.subnet), Cell(network.gateway))


def adapters(plan: Plan) -> SheetLayout:
    """Return the Adapters sheet, with the model, slot, WWNs and versions of each NIC and HBA."""
    rows = tuple(
        (
            Cell(node),
            Cell(port.name),
            Cell(port.speed_gbps),
            *cells_to_fill(port, position, "model", "card"),
            *_slot_and_wwns(port, position),
            *cells_to_fill(port, position, "driver", "firmware"),
        )
        for node, port, position in _ports(plan)
    )
    headers = (
        "Node",
        "Port",
        "Gbit/s",
        "Model",
        "Card",
        "Slot",
        "WWPN",
        "WWNN",
        "Driver",
        "Firmware",
    )
    return SheetLayout(name="Adapters", headers=headers, keys=2, rows=rows)


def _slot_and_wwns(port: Nic | Hba, position: Position) -> Row:
    if isinstance(port, Nic):
        return *cells_to_fill(port, position, "slot"), Cell(), Cell()
    return Cell(), *cells_to_fill(port, position, *WWNS)


def _presented_to(plan: Plan, volume: Volume) -> str:
    names = [node.name for node in plan.nodes if is_presented(plan, volume, node)]
    is_masked = volume.presented_to or len(names) < len(plan.nodes)
    text = and_list(names) if is_masked else "every node"
    return (
        f"{text}, but an existing host only after its reinstallation" if kept_hosts(plan) else text
    )


def volumes(plan: Plan) -> SheetLayout:
    """Return the Volumes sheet, which lists LUNs, shares and Storage Spaces Direct volumes."""
    rows = tuple(
        (
            Cell(volume.name),
            Cell(volume.array),
            Cell(volume.size_gib),
            *cells_to_fill(volume, ("storage", "volumes", index), "lun_id"),
            Cell(choices("Volume", "purpose").get(volume.purpose)),
            Cell(choices("Volume", "file_system").get(volume.file_system)),
            Cell(_presented_to(plan, volume)),
        )
        for index, volume in enumerate(plan.storage.volumes)
    )
    headers = ("Volume", "Array", "Size GiB", "LUN ID", "Purpose", "File system", "Presented to")
    return SheetLayout(name="Volumes", headers=headers, rows=rows)


def certification(plan: Plan) -> SheetLayout:
    """Return the Certification sheet, with each component's Windows Server Catalog entry."""
    versions = choices("Certification", "windows_server") or VERSION_WORDS
    return SheetLayout(
        name="Certification",
        headers=(
            "Device",
            "Component",
            "Model",
            "Windows Server",
            "Certification",
            "Certified for",
            "Catalog address",
            "Checked on",
        ),
        keys=2,
        rows=tuple(_certification_rows(plan)),
        lists={
            "Certification": tuple(choices("Certification", "status").values()),
            "Certified for": tuple(versions.values()),
        },
    )


def _certification_rows(plan: Plan) -> Iterator[Row]:
    def row(
        device: str, name: str, model: str | None, version: str, position: Position, part: object
    ) -> Row:
        record = getattr(part, "certification", None) or Certification()
        status, certified_for, url, day = cells_to_fill(
            record,
            (*position, "certification"),
            "status",
            "windows_server",
            "catalog_url",
            "checked_on",
        )
        return (
            Cell(device),
            Cell(name),
            Cell(model),
            Cell(version_name(version)),
            status._replace(value=choices("Certification", "status").get(record.status)),
            certified_for._replace(value=VERSION_WORDS.get(record.windows_server or "")),
            url,
            day,
        )

    for index, node in enumerate(plan.nodes):
        version = plan.version_of(node)
        yield row(node.name, "server", _model(node), version, ("nodes", index), node)
        for kind in ("nics", "hbas"):
            for number, port in enumerate(getattr(node, kind)):
                position = ("nodes", index, kind, number)
                yield row(node.name, port.name, port.model, version, position, port)
    for index, array in enumerate(plan.storage.arrays):
        model = _model(array)
        array_position = ("storage", "arrays", index)
        yield row(array.name, "array", model, plan.windows_server, array_position, array)


def _model(device: Node | StorageArray) -> str:
    return model_name(device) or device.vendor or ""


def materials(
    plan: Plan, sold: Sold | None = None, lines: tuple[Material, ...] = ()
) -> SheetLayout:
    """Return the Bill of materials sheet, with ``lines`` if they are an accepted order's.

    A quantity that the plan leaves open stays empty.
    """
    rows = tuple(
        (
            Cell(line.group),
            Cell(line.item),
            Cell(line.quantity),
            Cell(line.specification),
            Cell(line.certification),
            Cell(", ".join(name_ranges(line.devices))),
            Cell(line.remark),
        )
        for line in lines or deal(plan, sold)
    )
    empty_cells = (Cell(),) * 5
    omissions = {
        "Not included": (sold and sold.exclusions) or (),
        "You may also need": may_also_need(plan, sold),
    }
    excluded = tuple(
        (Cell(group), Cell(item[:1].upper() + item[1:]), *empty_cells)
        for group, items in omissions.items()
        for item in items
    )
    headers = ("Group", "Item", "Quantity", "Specification", "Certification", "For", "Remarks")
    return SheetLayout(name="Bill of materials", headers=headers, keys=2, rows=rows + excluded)


def build_steps(plan: Plan, *, dates: ProjectDates | None) -> SheetLayout:
    """Return the Build steps sheet, with one row for each step of building the cluster.

    Every node gets a column of checkboxes, however large the cluster is.
    """
    all_steps = [step for phase in work_stages(plan, dates=dates) for step in phase.steps]
    step_nodes = [name for step in all_steps for name in step.nodes]  # a change may remove nodes
    names = tuple(dict.fromkeys((*(node.name for node in plan.nodes), *step_nodes)))
    rows = (
        (
            Cell(step.number),
            Cell(_step_text(step)),
            Cell(step.expected),
            Cell(step.script),
            Cell(None if step.nodes else BOX),
            *(Cell(BOX if name in step.nodes else None) for name in names),
        )
        for step in all_steps
    )
    headers = ("Step", "What to do", "Expected result", "Script", "Once", *names)
    if obstacle := build_obstacle(plan):
        notice = (Cell(), Cell(obstacle), *(Cell() for _ in headers[2:]))
        return SheetLayout(name="Build steps", headers=headers, rows=(notice,))
    return SheetLayout(name="Build steps", headers=headers, rows=tuple(rows))


def _step_text(step: Step) -> str:
    title = f"{step.title} (optional)" if step.optional else step.title
    note = f"Note: {step.note}" if step.note else ""
    facts = (f"{label}: {value}" for label, value in step.facts)
    return "\n".join(filter(None, (title, *facts, note, *plain_lines(step.body))))


def acceptance_tests(plan: Plan) -> SheetLayout:
    """Return the Acceptance tests sheet, with the same numbering as the build plan."""
    headers = ("No.", "Group", "Test", "Expected result", "Done", "Initials, date", "Notes")
    return SheetLayout(name="Acceptance tests", headers=headers, rows=tuple(_tests(plan)))


def _test_rounds(plan: Plan) -> Iterator[tuple[str, tuple[AcceptanceTest, ...]]]:
    """Yield the tests by their step, if the cluster gets its nodes in turns."""
    rounds = acceptance_rounds(plan)
    for stage in steps(plan) if rounds else ():
        for step in stage.steps:
            if test_round := rounds.get(step.key):
                group = f"Step {step.number}, with {and_list(test_round.nodes)}."
                if test_round.has_vms:
                    group += " Production VMs are running, so follow that step's precautions."
                yield group, test_round.tests


def _tests(plan: Plan) -> Iterator[Row]:
    for group, tests in tuple(_test_rounds(plan)) or numbered_tests(plan):
        for test in tests:
            trials = f" Try with: {', '.join(test.trials)}." if test.trials else ""
            texts = (test.number, group, f"{test.title}. {test.do}{trials}", test.expect, BOX)
            yield (*map(Cell, texts), Cell(), Cell())
