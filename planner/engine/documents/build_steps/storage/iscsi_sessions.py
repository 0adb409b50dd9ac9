"""Build steps that connect the nodes to their iSCSI targets."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from itertools import chain

from planner.engine.analysis.connections.storage_paths import storage_ports
from planner.engine.core.grouping import by_key, common
from planner.engine.core.hardware.array_types import uses_single_subnet
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.documents.build_steps.command_line import (
    OMIT,
    Code,
    Value,
    argument,
    block,
    command,
    literal,
)
from planner.engine.documents.build_steps.data_values import Entry, entries
from planner.engine.documents.build_steps.model import Step, each_node, run
from planner.engine.documents.build_steps.networks.address_commands import address_variable
from planner.engine.documents.build_steps.nodes.node_data import CHAP, node_data
from planner.engine.documents.build_steps.plan_terms import is_2008r2, uses_mpio
from planner.engine.documents.build_steps.psd1 import Data
from planner.engine.documents.build_steps.repetition import Variable, per_item, per_node
from planner.engine.documents.content.steps import Instruction
from planner.engine.documents.shared_hardware import shared_ethernet_arrays
from planner.engine.schema import Node

# The sessions of each node, in the format of the scripts' data file.
SessionsByNode = dict[str, list[Entry]]
WITHOUT_CHAP = "If the array does not use CHAP, omit the credentials and the last three parameters."


def iscsi_steps(plan: Plan) -> Iterator[Step]:
    """Yield one step for the nodes that use the Windows initiator, and one for those with HBAs."""
    hba_nodes = []
    sessions_by_node: SessionsByNode = {}
    for node in plan.nodes:
        port_kinds = {port.kind for port in storage_ports(plan, node, "iscsi")}
        if port_kinds == {"hbas"}:
            hba_nodes.append(node.name)
        else:
            sessions_by_node[node.name] = entries(node_data(plan, node).get("Sessions"))
    if sessions_by_node:
        step = connect_sessions(plan, sessions_by_node)
        has_chap = any(array.chap in CHAP for array in shared_ethernet_arrays(plan))
        if has_chap and not is_2008r2(plan):  # An array in use keeps its own mode.
            step = replace(step, body=(WITHOUT_CHAP, *step.body))
        yield step
    if hba_nodes:
        yield each_node(
            plan,
            "Connect the iSCSI HBAs",
            key="connect-iscsi-hbas",
            nodes=hba_nodes,
            how=(
                "Enter the IP addresses and targets in the HBA firmware or in the vendor's "
                "management tool."
            ),
            expected="The HBAs list every session, and the sessions persist after a restart.",
        )


def connect_sessions(plan: Plan, sessions_by_node: SessionsByNode) -> Step:
    vendor_note = ""
    if any(map(uses_single_subnet, plan.arrays_of("iscsi"))):
        vendor_note = (
            "If the vendor supplies a connection manager, use it instead, with the array's group "
            "or discovery address. It may open a different number of sessions."
        )
    if is_2008r2(plan):
        actions = _connect_by_hand(plan, sessions_by_node)
        verify = ""
        expected = "Every session is connected and appears on the Favorite Targets tab."
    else:
        actions = _connect_with_cmdlets(plan, sessions_by_node)
        verify = "Get-IscsiSession"
        expected = f"lists {_session_count(plan, sessions_by_node)} as connected and persistent."
    return each_node(
        plan,
        "Connect the iSCSI sessions",
        key="connect-iscsi",
        nodes=sessions_by_node.keys(),
        before_script=vendor_note,
        script="Connect-iSCSI.ps1",
        automatic=not is_2008r2(plan),
        how=(vendor_note, *actions),
        verify=verify,
        expected=expected,
    )


def _session_count(plan: Plan, sessions_by_node: SessionsByNode) -> str:
    """Return a phrase such as "4 sessions" that is true for every node."""
    sessions_per_node = common(len(sessions) for sessions in sessions_by_node.values())
    if not sessions_per_node:
        return "every session"
    count = pluralize(sessions_per_node, "session")
    are_targets_known = all(array.target for array in plan.arrays_of("iscsi"))
    return count if are_targets_known else f"at least {count}"


def _connect_by_hand(plan: Plan, sessions_by_node: SessionsByNode) -> Iterator[Instruction]:
    sessions = list(chain.from_iterable(sessions_by_node.values()))
    portals = dict.fromkeys(session["Portal"] for session in sessions if session["Portal"])
    chap_modes = {session["Chap"] for session in sessions if "Chap" in session}
    if chap_modes:
        yield (
            "If the array requires CHAP for discovery, add the portals on the Discovery tab of "
            "iSCSI Initiator."
        )
    yield run(
        *(f"iscsicli QAddTargetPortal {argument(portal, 'portal')}" for portal in portals),
        "iscsicpl",
        lead="Add the portals, and open iSCSI Initiator.",
    )
    if "MUTUALCHAP" in chap_modes:
        yield "For mutual CHAP, set the initiator's secret on the Configuration tab."
    multipath = " and enable multi-path" if uses_mpio(plan) else ""
    yield (
        "For each session, select the target and click Connect. Add the connection to the "
        f"favorite targets{multipath}."
    )
    chap = ", and enter the CHAP name and secret" if chap_modes else ""
    yield f"Under Advanced, select the initiator and target IP addresses{chap}."
    for node, node_sessions in sessions_by_node.items():
        if addresses := _addresses_text(node_sessions):
            yield f"On {node}, connect {addresses}."


def _addresses_text(sessions: list[Entry]) -> str:
    portals_by_initiator = by_key(
        (session["Initiator"], str(session["Portal"]))
        for session in sessions
        if session["Initiator"] and session["Portal"]
    )
    return ", and ".join(
        f"from {initiator} to {and_list(portals)}"
        for initiator, portals in portals_by_initiator.items()
    )


def _connect_with_cmdlets(plan: Plan, sessions_by_node: SessionsByNode) -> Iterator[Instruction]:
    sessions = chain.from_iterable(sessions_by_node.values())
    chap_by_array = {session["Array"]: session["Chap"] for session in sessions if "Chap" in session}
    if "MUTUALCHAP" in chap_by_array.values():
        yield run(
            "Set-IscsiChapSecret -ChapSecret <array secret>",
            lead="Set the secret that authenticates the array. It must differ from the node's.",
        )
    logins: dict[Data, str] = {}  # the PowerShell variable with the CHAP login for each array
    for number, array in enumerate(chap_by_array, start=1):
        logins[array] = "$chap" if number == 1 else f"$chap{number}"
        array_suffix = f" for {literal(array, 'array')}" if len(chap_by_array) > 1 else ""
        yield run(
            f"{logins[array]} = (Get-Credential).GetNetworkCredential()",
            lead=f"Enter the node's CHAP name and secret{array_suffix}.",
        )
    if not all(sessions_by_node.values()):
        yield "Connect each iSCSI NIC to every array port on its network."
    nodes = [node for node in plan.nodes if node.name in sessions_by_node]
    yield from per_node(nodes, partial(_node_commands, plan, sessions_by_node, logins))
    if logins:
        yield (
            "If the array also requires CHAP for discovery, remove the refused portals with "
            "Remove-IscsiTargetPortal. Then repeat the commands, and give New-IscsiTargetPortal "
            "the same -AuthenticationType, -ChapUsername and -ChapSecret."
        )


def _node_commands(
    plan: Plan, sessions_by_node: SessionsByNode, logins: dict[Data, str], node: Node, var: Variable
) -> Iterator[str]:
    """Yield the commands for all sessions of a node.

    Values vary on two levels. Here, ``var`` marks the addresses that differ between nodes. In
    ``_session_commands``, it marks those that differ between the sessions of one node.
    """
    connection_by_address: dict[Data, Connection] = {
        connection.interface.address: connection
        for connection in plan.connections_by_node[node.name.casefold()]
        if connection.interface.address
    }
    # If no session is known, an empty one produces the commands with placeholders.
    sessions = sessions_by_node[node.name] or [{}]
    paths = []
    for session in sessions:
        connection = connection_by_address.get(session.get("Initiator"))
        initiator = address_variable(plan, connection, var) if connection else None
        paths.append((initiator, session))
    return per_item("Connect", paths, partial(_session_commands, plan, logins))


def _session_commands(
    plan: Plan, logins: dict[Data, str], path: tuple[Value, Entry], var: Variable
) -> Iterator[str]:
    initiator, session = path
    addresses = {
        "InitiatorPortalAddress": var("from", initiator),
        "TargetPortalAddress": var("to", session.get("Portal")),
    }
    login = logins.get(session.get("Array"))
    if login:
        login = literal(var("login", Code(login)), "login")
    yield command("$portal = New-IscsiTargetPortal", **addresses)
    connect = command(
        "Connect-IscsiTarget",
        NodeAddress=session.get("Target") or Code("$target.NodeAddress"),
        **addresses,
        IsPersistent=True,
        IsMultipathEnabled=uses_mpio(plan),
        AuthenticationType=session.get("Chap", OMIT),
        ChapUsername=Code(f"{login}.UserName") if login else OMIT,
        ChapSecret=Code(f"{login}.Password") if login else OMIT,
    )
    if session.get("Target"):
        yield connect
    else:  # some arrays present each LUN as a separate target
        targets = "Get-IscsiTarget -IscsiTargetPortal $portal"
        yield from block(f"foreach ($target in {targets})", [connect])
