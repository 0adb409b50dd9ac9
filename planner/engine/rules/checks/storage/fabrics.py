"""Rules about storage switches: Fibre Channel fabrics and the ports connected to them."""

from collections.abc import Iterator

from planner.engine.analysis.connections.switch_links import switch_links
from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.schema import Switch

KIND_WORDS = {"ethernet": "an Ethernet switch", "fibre_channel": "a Fibre Channel switch"}
# FCoE works with either switch type, and the plan has no switch type for SAS.
HBA_NEEDS = {"fibre_channel": "fibre_channel", "iscsi": "ethernet"}
HBA_WORDS = {"fibre_channel": "a Fibre Channel HBA", "iscsi": "an iSCSI HBA"}


def on_fibre_channel(plan: Plan) -> bool:
    """Return whether the nodes reach their storage over Fibre Channel or FCoE."""
    return plan.has_storage("fibre_channel")


@once_per_plan
def fibre_channel_switches(plan: Plan) -> list[Switch]:
    return [switch for switch in plan.switches if switch.kind == "fibre_channel"]


@once_per_plan
def _fcoe_switches(plan: Plan) -> dict[str, list[str]]:
    """Return the names of the nodes that have an FCoE adapter cabled to each Ethernet switch.

    The keys are case-folded switch names.
    """
    switches: dict[str, list[str]] = {}
    for node in plan.nodes:
        for hba in node.hbas:
            name = (hba.switch or "").casefold()
            switch = plan.switch_by_name.get(name)
            if hba.kind == "fcoe" and switch is not None and switch.kind != "fibre_channel":
                switches.setdefault(name, []).append(node.name)
    return switches


@rule(
    Level.RISK,
    title="Fibre Channel switches without a fabric name",
    why=(
        "Without fabric names, there is no way to tell whether two switches provide independent "
        "paths or will fail together."
    ),
    remedy=(
        "Set “SAN fabric” on each Fibre Channel switch. Use the same fabric name for switches "
        "that are linked to each other."
    ),
    source=source("PRACTICE"),
    facts=("STO-FC-03",),
    applies=lambda plan: on_fibre_channel(plan) and len(fibre_channel_switches(plan)) > 1,
)
def no_fabric_name(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question for each Fibre Channel switch whose fabric is not set.

    This applies only if there are several switches, because a single switch is its own fabric.
    """
    for switch in fibre_channel_switches(plan):
        if switch.fabric is None:
            yield Unknown(path("switches", switch.name), "fabric")


@rule(
    Level.RISK,
    title="Stacked switches in different fabrics",
    why=(
        "Stacked switches are managed and updated as a unit, so a single fault or update can take "
        "down both fabrics."
    ),
    remedy="Unstack the switches, and then clear the “Stacked with” field.",
    source=source("PRACTICE"),
    facts=("STO-FC-03", "CERT-29"),
    applies=on_fibre_channel,
)
def stacked_fabrics(plan: Plan) -> Iterator[Problem | Unknown]:
    for switch in plan.switches:
        other = plan.switch_by_name.get((switch.stacked_with or "").casefold())
        if other is None or not switch.fabric or not other.fabric:
            continue
        if switch.fabric.casefold() != other.fabric.casefold():
            message = (
                f"{switch.name} in fabric {switch.fabric} is stacked with {other.name} in fabric "
                f"{other.fabric}."
            )
            yield Problem(path("switches", switch.name), message)


@rule(
    Level.RISK,
    title="Link between different fabrics",
    why=(
        "A link between Fibre Channel switches normally merges their fabrics, so a single zoning "
        "error or fabric fault can interrupt both storage paths."
    ),
    remedy="Remove the link from “Connected switches”, and link only switches in the same fabric.",
    source=source("PRACTICE"),
    facts=("STO-FC-03",),
    applies=lambda plan: on_fibre_channel(plan) and len(fibre_channel_switches(plan)) > 1,
)
def linked_fabrics(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each link between Fibre Channel switches in different fabrics.

    Ethernet switches that carry FCoE are exempt, because their link can carry only LAN traffic.
    Another rule reports stacks.
    """
    fabrics = {switch.name: switch.fabric for switch in fibre_channel_switches(plan)}
    for link in switch_links(plan):
        fabric_a = fabrics.get(link.a)
        fabric_b = fabrics.get(link.b)
        if (
            fabric_a
            and fabric_b
            and fabric_a.casefold() != fabric_b.casefold()
            and not link.stacked
        ):
            message = (
                f"{link.a} in fabric {fabric_a} is connected to {link.b} in fabric {fabric_b}."
            )
            yield Problem(path("switches", link.a), message)


@rule(
    Level.BLOCKER,
    title="Port connected to the wrong switch type",
    why="Fibre Channel and Ethernet ports cannot communicate with each other.",
    remedy=(
        "In the “Switch” field, select the switch that the port is actually cabled to, or use an "
        "adapter that matches the switch type."
    ),
    source=source("DERIVED"),
    applies=lambda plan: bool(plan.switches),
)
def wrong_kind_of_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each HBA, NIC or array iSCSI port that is connected to the wrong type of switch.

    An Ethernet switch with a fabric name counts as having Fibre Channel ports too.
    """
    unknown: dict[str, None] = {}
    for subject, description, needed, name in _switch_connections(plan):
        switch = plan.switch_by_name.get(name.casefold())
        if switch is None:
            continue
        has_needed_ports = switch.kind == needed or (needed == "fibre_channel" and switch.fabric)
        if switch.kind is None:
            unknown[switch.name] = None
        elif not has_needed_ports:
            message = (
                f"{description}, but it is connected to {switch.name}, which is "
                f"{KIND_WORDS[switch.kind]}."
            )
            yield Problem(subject, message)
    for name in unknown:
        yield Unknown(path("switches", name), "kind")


@once_per_plan
def _switch_connections(plan: Plan) -> tuple[tuple[str, str, str, str], ...]:
    """Return a tuple for each HBA, NIC and array iSCSI port that is cabled to a switch.

    Each tuple holds the port's path in the plan, a description of the port for messages, the type
    of switch that the port needs, and the name of the switch that it is cabled to.
    """
    return tuple(_iter_switch_connections(plan))


def _iter_switch_connections(plan: Plan) -> Iterator[tuple[str, str, str, str]]:
    for node in plan.nodes:
        for hba in node.hbas:
            if hba.switch and hba.kind in HBA_NEEDS:
                subject = path("nodes", node.name, "hbas", hba.name)
                description = f"{hba.name} on {node.name} is {HBA_WORDS[hba.kind]}"
                yield subject, description, HBA_NEEDS[hba.kind], hba.switch
        for nic in node.nics:
            if nic.switch:
                subject = path("nodes", node.name, "nics", nic.name)
                yield subject, f"{nic.name} on {node.name} is a NIC", "ethernet", nic.switch
    for array in plan.arrays_of("iscsi"):
        for port in array.ports:
            if port.switch:
                subject = path("storage", "arrays", array.name, "ports", port.name)
                description = f"{port.name} on {array.name} is an iSCSI port"
                yield subject, description, "ethernet", port.switch


@rule(
    Level.RISK,
    title="FCoE switch without Data Center Bridging",
    why=(
        "Fibre Channel requires a lossless network, and Ethernet is lossless only with Data "
        "Center Bridging (DCB)."
    ),
    remedy="Connect the FCoE adapters to a switch that supports Data Center Bridging.",
    source=source("PRACTICE"),
    facts=("STO-FC-20",),
    applies=lambda plan: on_fibre_channel(plan) and bool(_fcoe_switches(plan)),
)
def fcoe_without_dcb(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each Ethernet switch that carries FCoE without DCB.

    Report an open question if the switch's DCB setting is missing.
    """
    for name, nodes in _fcoe_switches(plan).items():
        switch = plan.switch_by_name[name]
        subject = path("switches", switch.name)
        if switch.dcb is None:
            yield Unknown(subject, "dcb")
        elif not switch.dcb:
            message = (
                f"{switch.name} carries FCoE traffic from {nodes[0]} without Data Center Bridging."
            )
            yield Problem(subject, message)
