"""Rules about arrays with a standby controller."""

from collections.abc import Iterator

from planner.engine.analysis.connections.storage_paths import cabled_paths, independent_ports
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.array_types import is_equallogic_or_nimble
from planner.engine.core.hardware.standby import standby_ports, with_expected_standby
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, array_subject, rule
from planner.engine.rules.facts import source


@rule(
    Level.RISK,
    title="Standby controller without ports",
    why="A standby controller can take over only if its ports are connected.",
    remedy="Add the controller's ports to the array, or correct “Standby controller”.",
    source=source("DERIVED"),
    facts=("STO-ISCSI-20",),
    applies=lambda plan: any(array.standby_controller for array in plan.storage.arrays),
)
def no_ports(plan: Plan) -> Iterator[Problem | Unknown]:
    for array in plan.storage.arrays:
        name = array.standby_controller
        controllers = {port.controller.casefold() for port in array.ports if port.controller}
        if not name or name.casefold() in controllers:
            continue
        subject = array_subject(array)
        if not array.ports:
            yield Unknown(subject, "ports")
        elif undecided := [port.name for port in array.ports if not port.controller]:
            for port in undecided:
                yield Unknown(path("storage", "arrays", array.name, "ports", port), "controller")
        else:
            message = f"No port on {array.name} belongs to its standby controller ({name})."
            yield Problem(subject, message)


@rule(
    Level.BLOCKER,
    title="Node connected only to the standby controller",
    why="A standby controller serves no I/O, so the node cannot access the LUNs through it.",
    remedy="Connect every node to both controllers.",
    source=source("DERIVED"),
    facts=("STO-03",),
    applies=lambda plan: any(map(standby_ports, plan.storage.arrays)),
)
def no_active_path(plan: Plan) -> Iterator[Problem | Unknown]:
    for array in plan.storage.arrays:
        standby = standby_ports(array)
        nodes = []
        for node in plan.nodes:
            targets = [storage_path.target for storage_path in cabled_paths(plan, node, array)]
            if targets and all(target in standby for target in targets):
                nodes.append(node.name)
        if nodes:
            message = f"{join_names(nodes)} can reach only the standby controller of {array.name}."
            yield Problem(array_subject(array), message)


@rule(
    Level.RISK,
    title="Single path to the active controller",
    why=(
        "A standby controller may not take over when only a cable or port fails, so the node "
        "loses its connection to the array."
    ),
    remedy="Give each node two paths to each controller, with more cables or through switches.",
    source=source("DERIVED"),
    facts=("STO-10", "CERT-29"),
    applies=lambda plan: any(map(standby_ports, plan.storage.arrays)),
)
def single_active_path(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes that have several storage ports, but only one to the active controller."""
    for array in plan.storage.arrays:
        standby = standby_ports(array)
        nodes = []
        for node in plan.nodes:
            routes = cabled_paths(plan, node, array)
            all_ports = tuple(route.port for route in routes)
            active_ports = tuple(route.port for route in routes if route.target not in standby)
            if independent_ports(active_ports) == 1 and independent_ports(all_ports) > 1:
                nodes.append(node.name)
        if nodes:
            message = (
                f"{join_names(nodes)} can reach the active controller of {array.name} through "
                "only one port."
            )
            yield Problem(array_subject(array), message)


@rule(
    Level.RISK,
    title="Suggested addresses on a standby controller",
    why=(
        "The standby ports of this array family have no addresses of their own, so the planned "
        "iSCSI sessions to them cannot be opened."
    ),
    remedy=(
        "On the wizard's Storage step, select two controllers with one on standby, and cable them "
        "through switches."
    ),
    source=source("DERIVED"),
    facts=("STO-ISCSI-20",),
    applies=lambda plan: any(map(is_equallogic_or_nimble, plan.arrays_of("iscsi"))),
)
def assumed_addresses(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array whose second controller counts as active only by its assumed addresses."""
    for array in plan.arrays_of("iscsi"):
        if standby_ports(array):
            continue
        ports_path = ("storage", "arrays", array.name, "ports")
        names = [
            port.name
            for port in standby_ports(with_expected_standby(array))
            if port.address and is_assumed(plan, *ports_path, port.name, "address")
        ]
        if names:
            message = (
                f"The plan suggests addresses for the standby controller of {array.name} "
                f"({join_names(names)})."
            )
            yield Problem(array_subject(array), message)
