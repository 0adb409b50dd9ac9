"""Direct cables between nodes, which have a link only once both nodes have been changed."""

from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.change_steps.transition import Transition


def is_node_link(plan: Plan, connection: Connection) -> bool:
    """Return whether a connection is a direct cable that leads to a node instead of an array."""
    purposes = connection.network.purposes
    leads_to_array = "iscsi" in purposes or ("smb" in purposes and plan.arrays_of("smb"))
    return not leads_to_array and bool(connection.nics) and all(map(is_direct, connection.nics))


def awaits_partner(plan: Plan, connection: Connection) -> bool:
    ends = plan.connections_by_network[connection.network.name.casefold()]
    return is_node_link(plan, connection) and sum(is_node_link(plan, end) for end in ends) == 1


def with_link_exception(change: Transition, expected: str) -> str:
    """Exempt new direct ports from a check, in words that suit the tasks of both nodes."""
    unfinished_networks = set()
    for state in (change.before, change.after):
        for connection in state.connections:
            if awaits_partner(state, connection):
                unfinished_networks.add(connection.network.name)
    names = []
    for connection in change.after.connections_by_node[change.subject.casefold()]:
        if connection.network.name in unfinished_networks and is_node_link(
            change.after, connection
        ):
            names += [nic.name for nic in connection.nics]
    if not names:
        return expected
    return f"{expected} Ignore {and_list(names)} until both nodes are cabled."
