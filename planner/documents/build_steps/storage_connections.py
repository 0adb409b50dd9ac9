"""Build steps for MPIO and the connections from the nodes to block storage."""

from collections.abc import Iterator

from planner.analysis.connections.storage_paths import paths_to, storage_ports
from planner.core.array_types import uses_single_subnet
from planner.core.formatting import and_list, pluralize
from planner.core.grouping import by_key
from planner.core.plan import Connection, Plan
from planner.core.standby import standby_ports
from planner.documents.build_steps.address_commands import own_address
from planner.documents.build_steps.command_line import (
    NO_PROMPT,
    OMIT,
    Code,
    Value,
    block,
    command,
    literal,
    placeholder,
)
from planner.documents.build_steps.data_values import Entry, entries, texts
from planner.documents.build_steps.model import Step, each_node, run
from planner.documents.build_steps.node_data import node_data
from planner.documents.build_steps.plan_terms import BLOCK, is_2008r2, uses_mpio
from planner.documents.build_steps.psd1 import Data
from planner.documents.build_steps.repetition import Variable, per_item, per_node
from planner.documents.build_steps.storage_data import (
    POLICIES,
    claims_disks,
    lun_arrays,
    mpio_data,
    paths_per_lun,
    presenting_arrays,
)
from planner.documents.content.steps import Instruction
from planner.schema import Node

VENDOR_GUIDANCE = "If the array's vendor requires its own DSM or timers, follow its guide instead."
ALUA_DEFAULT = "round robin with subset"  # what the Microsoft DSM selects for an ALUA array


def connect_storage(plan: Plan) -> Iterator[Step]:
    """Yield the steps that configure MPIO and connect the nodes to their LUNs."""
    if plan.has_storage(*BLOCK):
        yield from _claim(plan)
        yield from _iscsi_steps(plan) if plan.has_storage("iscsi") else ()
        yield from _set_timers(plan)
        yield _check_disks(plan)


def _iscsi_steps(plan: Plan) -> Iterator[Step]:
    ports = {
        node.name: {port.kind for port in storage_ports(plan, node, "iscsi")} for node in plan.nodes
    }
    by_hba = [name for name, kinds in ports.items() if kinds == {"hbas"}]
    if by_windows := [node for node in plan.nodes if node.name not in by_hba]:
        sessions = {
            node.name: entries(node_data(plan, node).get("Sessions")) for node in by_windows
        }
        counts = {len(node_sessions) for node_sessions in sessions.values()}
        knows_targets = all(array.target for array in plan.arrays_of("iscsi"))
        count = (
            ("" if knows_targets else "at least ") + pluralize(max(counts), "session")
            if len(counts) == 1 and max(counts)
            else "every session"
        )
        yield each_node(
            plan,
            "Connect the iSCSI sessions",
            key="connect-iscsi",
            nodes=(node.name for node in by_windows),
            before_script=" ".join(_single_subnet_notes(plan)),
            script="Connect-iSCSI.ps1",
            automatic=not is_2008r2(plan),
            how=(
                *_single_subnet_notes(plan),
                *(
                    _sessions_by_hand(plan, sessions)
                    if is_2008r2(plan)
                    else _connect(plan, sessions)
                ),
            ),
            verify="" if is_2008r2(plan) else "Get-IscsiSession",
            expected="Every session is connected and appears on the Favorite Targets tab."
            if is_2008r2(plan)
            else f"lists {count} as connected and persistent.",
        )
    if by_hba:
        yield each_node(
            plan,
            "Connect the iSCSI HBAs",
            key="connect-iscsi-hbas",
            nodes=by_hba,
            how=(
                "Enter the IP addresses and targets in the HBA firmware or in the vendor's "
                "management tool."
            ),
            expected="The HBAs list every session, and the sessions persist after a restart.",
        )


def _single_subnet_notes(plan: Plan) -> Iterator[str]:
    if any(map(uses_single_subnet, plan.arrays_of("iscsi"))):
        yield (
            "If the vendor supplies a connection manager, use it instead, with the array's group "
            "or discovery address. It may open a different number of sessions."
        )


def _sessions_by_hand(plan: Plan, by_node: dict[str, list[Entry]]) -> Iterator[Instruction]:
    sessions = [session for node_sessions in by_node.values() for session in node_sessions]
    portals = dict.fromkeys(session["Portal"] for session in sessions if session["Portal"])
    if any("Chap" in session for session in sessions):
        yield (
            "If the array requires CHAP for discovery, add the portals on the Discovery tab of "
            "iSCSI Initiator."
        )
    yield run(
        *(f"iscsicli QAddTargetPortal {portal}" for portal in portals),
        "iscsicpl",
        lead="Add the portals, and open iSCSI Initiator.",
    )
    if any(session.get("Chap") == "MUTUALCHAP" for session in sessions):
        yield "For mutual CHAP, set the initiator's secret on the Configuration tab."
    yield (
        "For each session, select the target and click Connect. Add the connection to the "
        f"favorite targets{' and enable multi-path' * uses_mpio(plan)}."
    )
    chap = ", and enter the CHAP name and secret" * any("Chap" in session for session in sessions)
    yield f"Under Advanced, select the initiator and target IP addresses{chap}."
    for name, node_sessions in by_node.items():
        ends = by_key(
            (session["Initiator"], str(session["Portal"]))
            for session in node_sessions
            if session["Initiator"] and session["Portal"]
        )
        if pairs := [f"from {start} to {and_list(ports)}" for start, ports in ends.items()]:
            yield f"On {name}, connect {', and '.join(pairs)}."


def _connect(plan: Plan, by_node: dict[str, list[Entry]]) -> Iterator[Instruction]:
    chap = {
        session["Array"]: session["Chap"]
        for node_sessions in by_node.values()
        for session in node_sessions
        if "Chap" in session
    }
    logins = {array: f"$chap{number if number > 1 else ''}" for number, array in enumerate(chap, 1)}
    if "MUTUALCHAP" in chap.values():
        yield run(
            "Set-IscsiChapSecret -ChapSecret <array secret>",
            lead="Set the secret that authenticates the array. It must differ from the node's.",
        )
    for array, login in logins.items():
        array_suffix = f" for {literal(array, 'array')}" * (len(logins) > 1)
        yield run(
            f"{login} = (Get-Credential).GetNetworkCredential()",
            lead=f"Enter the node's CHAP name and secret{array_suffix}.",
        )

    def session(path: tuple[Value, Entry], var: Variable) -> Iterator[str]:
        start, data = path
        ends = {
            "InitiatorPortalAddress": var("from", start),
            "TargetPortalAddress": var("to", data.get("Portal")),
        }
        login = logins.get(data.get("Array"))
        yield command("$portal = New-IscsiTargetPortal", **ends)
        connect = command(
            "Connect-IscsiTarget",
            NodeAddress=data.get("Target") or Code("$target.NodeAddress"),
            **ends,
            IsPersistent=True,
            IsMultipathEnabled=uses_mpio(plan),
            AuthenticationType=data.get("Chap", OMIT),
            ChapUsername=Code(f"{login}.UserName") if login else OMIT,
            ChapSecret=Code(f"{login}.Password") if login else OMIT,
        )
        if data.get("Target"):
            yield connect
        else:  # some arrays present each LUN as a separate target
            targets = "Get-IscsiTarget -IscsiTargetPortal $portal"
            yield from block(f"foreach ($target in {targets})", [connect])

    def sessions(node: Node, var: Variable) -> Iterator[str]:
        connection_by_address: dict[Data, Connection] = {
            connection.interface.address: connection
            for connection in plan.connections_by_node[node.name.casefold()]
            if connection.interface.address
        }
        paths = [
            (
                own_address(plan, connection, var)
                if (connection := connection_by_address.get(session_data.get("Initiator")))
                else None,
                session_data,
            )
            for session_data in by_node[node.name] or [{}]
        ]
        return per_item("Connect", paths, session)

    if not all(by_node.values()):
        yield "Connect each iSCSI NIC to every array port on its network."
    yield from per_node([node for node in plan.nodes if node.name in by_node], sessions)


def _claim(plan: Plan) -> Iterator[Step]:
    mpio = plan.storage.mpio
    if not uses_mpio(plan):
        return
    if data := mpio_data(plan):
        is_known = not mpio.policy or mpio.policy.casefold() in (*POLICIES, ALUA_DEFAULT)
        needs_ids = bool(data["FibreChannel"]) and not is_2008r2(plan)
        yield each_node(
            plan,
            "Claim the disks for MPIO",
            key="claim-disks",
            before_script=VENDOR_GUIDANCE,
            script="Claim-disks.ps1",
            automatic=is_known,
            how=(
                VENDOR_GUIDANCE,
                run(
                    "Get-MPIOAvailableHW -BusType FibreChannel" * needs_ids,
                    lead="Find the array's vendor and product IDs.",
                ),
                run(
                    *_claim_commands(plan, data),
                    "Restart-Computer",
                    lead="Claim the disks. The node restarts.",
                ),
                ""
                if is_known
                else "Follow the vendor's guide to set the load balancing policy to "
                f"{mpio.policy}.",
            ),
            verify="mpclaim -h",
            expected="lists the claimed hardware IDs.",
        )
        return
    yield each_node(
        plan,
        "Install the array vendor's DSM",
        key="install-dsm",
        how=(
            "Install the same DSM version on every node, and set the disk timeouts that the "
            "vendor recommends."
        )
        + (f" Set the load balancing policy to {mpio.policy}." if mpio.policy else ""),
        expected="After a restart, all nodes list the same DSM version.",
    )


def _claim_commands(plan: Plan, mpio: Entry) -> Iterator[str]:
    buses = texts(mpio["BusTypes"])
    if "Policy" in mpio and not is_2008r2(plan):
        yield command("Set-MSDSMGlobalDefaultLoadBalancePolicy", Policy=mpio["Policy"])
    elif "PolicyNumber" in mpio:
        yield f"mpclaim -L -M {mpio['PolicyNumber']}"
    if is_2008r2(plan):
        if "iSCSI" in buses:
            yield "mpclaim -n -i -d MSFT2005iSCSIBusType_0x9"
        if mpio["FibreChannel"] or "SAS" in buses:
            yield "mpclaim -n -i -a '\"\"'"
        return
    yield "Set-MPIOSetting -NewPathVerificationState Enabled"
    yield from (command("Enable-MSDSMAutomaticClaim", BusType=bus) for bus in buses)
    if mpio["FibreChannel"]:
        yield command(
            "New-MSDSMSupportedHW",
            VendorId=placeholder("vendor ID"),
            ProductId=placeholder("product ID"),
        )
        yield f"Update-MPIOClaimedHW {NO_PROMPT}"


def _set_timers(plan: Plan) -> Iterator[Step]:
    """Yield the step that keeps the disks online during a controller takeover (STO-ISCSI-21)."""
    arrays = [array.name for array in plan.arrays_of(*BLOCK) if standby_ports(array)]
    if not arrays:
        return
    timers = ["the disk timeout (TimeOutValue)"]
    if uses_mpio(plan):
        timers.append("the MPIO timers (especially PDORemovePeriod)")
    if plan.has_storage("iscsi"):
        name = "LinkDownTime" if uses_mpio(plan) else "MaxRequestHoldTime"
        timers.append(f"the iSCSI initiator's {name}")
    yield each_node(
        plan,
        "Set the timers for a controller takeover",
        key="set-storage-timers",
        how=(
            f"I/O pauses while the standby controller of {and_list(arrays)} takes over, and the "
            f"default timers can expire first. Set {and_list(timers)} as the vendor specifies, or "
            "install the vendor's host toolkit if it does this for you."
        ),
        expected="The node has the vendor's values, which take effect at the next restart.",
    )


def list_paths(plan: Plan) -> str:
    last = max(len(plan.volumes_on(*BLOCK)) - 1, 0)
    return f"0..{last} | ForEach-Object {{ mpclaim -s -d $_ }}"


def _check_disks(plan: Plan) -> Step:
    """Return the step that verifies that each LUN appears once, with all paths, after a restart."""
    listing = (
        "Get-WmiObject -Class Win32_DiskDrive | Format-Table Index, Model, SCSILogicalUnit, Size"
        if is_2008r2(plan)
        else "Get-Disk"
    )
    paths = (list_paths(plan),) * claims_disks(plan)
    has_tool = uses_mpio(plan) and not claims_disks(plan)
    return each_node(
        plan,
        "Verify the disks and storage paths",
        key="check-disks",
        before_script="Restart the node, unless you have just done so.",
        script="Check-disks.ps1",
        how=(
            "Restart the node to prove that it reconnects, and list its disks.",
            run(listing, *paths),
            "Count the paths to each LUN in the vendor's DSM tool." * has_tool,
        ),
        unscripted=paths,
        expected=f"Each LUN is listed only once{_paths_text(plan)}.{_policy_text(plan)}",
    )


def _policy_text(plan: Plan) -> str:
    """Return the sentence with the policy that the Microsoft DSM should show for each LUN."""
    policy = plan.storage.mpio.policy
    if not policy or not claims_disks(plan):
        return ""
    alua = {
        "round robin": " (Round Robin with Subset on an ALUA array)",
        ALUA_DEFAULT: " on an ALUA array",
    }.get(policy.casefold(), "")
    return f" The Microsoft DSM uses {policy}{alua}."


def _paths_text(plan: Plan) -> str:
    """Return the clause with the number of paths to each LUN, or "" if MPIO has none to show."""
    arrays = lun_arrays(plan)
    counts = {paths_per_lun(plan, node, array) for node in plan.nodes for array in arrays} - {0}
    if not uses_mpio(plan) or not counts:
        return ""
    if len(counts) > 1:
        return f" and has {min(counts)} to {max(counts)} paths, depending on the node and array"
    (count,) = counts
    ports = [
        [port for kind in BLOCK for port in storage_ports(plan, node, kind)] for node in plan.nodes
    ]
    pairs = [presenting_arrays(plan, array) for array in arrays]
    parts = {
        paths_to(plan, node, storage_array)
        for node in plan.nodes
        for pair in pairs
        for storage_array in pair
    }
    shared = f", {count // 2} to each array" if parts == {count / 2} else ""
    if count > 1 and all(len({port.name for port in node_ports}) == 1 for node_ports in ports):
        shared = f", all through one {'NIC' if ports[0][0].kind == 'nics' else 'HBA port'}"
    return f" and has {pluralize(count, 'path')}{shared}"
