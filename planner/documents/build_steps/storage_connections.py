"""Build steps for MPIO and the connections from the nodes to block storage."""

from collections.abc import Iterator

from planner.analysis.connections.storage_paths import paths_to, storage_ports
from planner.core.array_types import uses_single_subnet
from planner.core.formatting import and_list, pluralize
from planner.core.plan import Plan
from planner.core.standby import standby_ports
from planner.documents.build_steps.command_line import OMIT, command, placeholder
from planner.documents.build_steps.data_values import Entry, entries, texts
from planner.documents.build_steps.model import Phase, Step, each_node
from planner.documents.build_steps.node_data import node_data
from planner.documents.build_steps.plan_terms import BLOCK, is_2008r2, uses_mpio
from planner.documents.build_steps.storage_data import (
    POLICIES,
    claims_disks,
    lun_arrays,
    mpio_data,
    paths_per_lun,
    presenting_arrays,
)
from planner.schema import Node

BY_HBA = {"fibre_channel": "Fibre Channel", "sas": "SAS"}
VENDOR_GUIDANCE = (
    "Check the array vendor's MPIO guidance, which takes precedence over this step, and set any "
    "timers that it specifies."
)
ALUA_DEFAULT = "round robin with subset"  # what the Microsoft DSM selects for an ALUA array
VENDOR_DSM = "If the vendor requires its own DSM, install it and skip the rest of this step."


def iscsi(plan: Plan) -> Phase:
    """Return the phase that configures MPIO and then the iSCSI portals and sessions."""
    return Phase(
        title="Connect the nodes to iSCSI storage",
        steps=tuple(_iscsi_steps(plan)) if plan.has_storage("iscsi") else (),
    )


def fibre_channel_and_sas(plan: Plan) -> Phase:
    """Return the phase that claims Fibre Channel and SAS disks for MPIO."""
    kinds = [kind for kind in plan.storage_types if kind in BY_HBA]
    steps: list[Step] = []
    if kinds and not plan.has_storage("iscsi"):  # the iSCSI phase claims all disks
        steps += [*_claim(plan), *_set_timers(plan), _check_disks(plan)]
    return Phase(
        title=f"Connect the nodes over {and_list(BY_HBA[kind] for kind in kinds)}",
        steps=tuple(steps),
    )


def _iscsi_steps(plan: Plan) -> Iterator[Step]:
    yield from _claim(plan)
    ports = {n.name: {p.kind for p in storage_ports(plan, n, "iscsi")} for n in plan.nodes}
    by_hba = [name for name, kinds in ports.items() if kinds == {"hbas"}]
    if by_windows := [node for node in plan.nodes if node.name not in by_hba]:
        sessions = entries(node_data(plan, by_windows[0]).get("Sessions"))
        yield each_node(
            plan,
            "Connect the iSCSI sessions",
            key="connect-iscsi",
            nodes=(node.name for node in by_windows),
            before_script=" ".join(_single_subnet_notes(plan)),
            script="Connect-iSCSI.ps1",
            automatic=not is_2008r2(plan),
            how=" ".join(_session_notes(plan, by_windows[0], sessions)),
            commands=_session_commands(plan, sessions),
            expected="Every session is connected and appears on the Favorite Targets tab."
            if is_2008r2(plan)
            else "Get-IscsiSession lists every planned session as connected and persistent.",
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
    yield from _set_timers(plan)
    yield _check_disks(plan)


def _single_subnet_notes(plan: Plan) -> Iterator[str]:
    if any(map(uses_single_subnet, plan.arrays_of("iscsi"))):
        yield (
            "If the vendor supplies a connection manager, use it instead, with the array's group "
            "or discovery address. It may open a different number of sessions."
        )


def _session_notes(plan: Plan, node: Node, sessions: list[Entry]) -> Iterator[str]:
    """Yield the instructions for connecting the sessions, with the addresses of one node."""
    yield from _single_subnet_notes(plan)
    portals: dict[str, list[str]] = {}
    for each in sessions:
        if each["Initiator"] and each["Portal"]:
            portals.setdefault(str(each["Initiator"]), []).append(str(each["Portal"]))
    if portals:
        pairs = ", and ".join(f"from {own} to {and_list(ports)}" for own, ports in portals.items())
        yield f"Create one persistent session for each path. On {node.name}, connect {pairs}."
        yield "Use the target names that discovery returns, because they can differ between ports."
    else:
        yield "Connect each iSCSI NIC to the array ports on its network with persistent sessions."
    if is_2008r2(plan):
        multipath = " and enable multi-path" if uses_mpio(plan) else ""
        yield (
            "Add the portals, and run iscsicpl to open iSCSI Initiator. For each session, select "
            "the target and click Connect. Add the connection to the favorite "
            f"targets{multipath}. Under Advanced, select the initiator and target IP addresses."
        )
        if any("Chap" in each for each in sessions):
            yield (
                "Enter the CHAP name and secret in the same dialog. If the array also requires "
                "CHAP for discovery, add the portals on the Discovery tab with these credentials."
            )
        if any(each.get("Chap") == "MUTUALCHAP" for each in sessions):
            yield "For mutual CHAP, first set the initiator's secret on the Configuration tab."
        return
    if len(sessions) > 1:
        yield "Repeat the commands for each session."
    yield from _chap_notes(sessions)


def _chap_notes(sessions: list[Entry]) -> Iterator[str]:
    if sessions and sessions[0].get("Chap") == "MUTUALCHAP":
        yield (
            "Mutual CHAP requires two different secrets. Pass the secret that authenticates the "
            "array to Set-IscsiChapSecret, and the secret that authenticates the node to "
            "Connect-IscsiTarget."
        )
    if any("Chap" in each for each in sessions):
        yield (
            "If the array also requires CHAP for discovery, add the same three CHAP parameters to "
            "New-IscsiTargetPortal."
        )


def _session_commands(plan: Plan, sessions: list[Entry]) -> Iterator[str]:
    if is_2008r2(plan):
        portals = dict.fromkeys(each["Portal"] for each in sessions if each["Portal"])
        yield from (f"iscsicli QAddTargetPortal {portal}" for portal in portals)
        yield "iscsicpl"
        return
    first = sessions[0] if sessions else {"Multipath": uses_mpio(plan)}
    ends = {
        "TargetPortalAddress": first.get("Portal"),
        "InitiatorPortalAddress": first.get("Initiator"),
    }
    chap = first.get("Chap")
    if chap == "MUTUALCHAP":
        yield command("Set-IscsiChapSecret", ChapSecret=placeholder("array secret"))
    yield command("New-IscsiTargetPortal", **ends)
    yield command(
        "Connect-IscsiTarget",
        NodeAddress=first.get("Target") or placeholder("name from Get-IscsiTarget"),
        **ends,
        IsPersistent=True,
        IsMultipathEnabled=first["Multipath"],
        AuthenticationType=chap or OMIT,
        ChapUsername=placeholder("name") if chap else OMIT,
        ChapSecret=placeholder("node secret") if chap else OMIT,
    )


def _claim(plan: Plan) -> Iterator[Step]:
    mpio = plan.storage.mpio
    if not uses_mpio(plan):
        return
    if data := mpio_data(plan):
        yield each_node(
            plan,
            "Claim the disks for MPIO",
            key="claim-disks",
            before_script=f"{VENDOR_GUIDANCE} {VENDOR_DSM}",
            script="Claim-disks.ps1",
            automatic=not mpio.policy or mpio.policy.casefold() in (*POLICIES, ALUA_DEFAULT),
            how=" ".join(_claim_notes(plan)),
            commands=(*_claim_commands(plan, data), "Restart-Computer"),
            expected="After the restart, mpclaim -h lists the claimed hardware IDs.",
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


def _claim_notes(plan: Plan) -> Iterator[str]:
    policy = plan.storage.mpio.policy
    yield from (VENDOR_GUIDANCE, VENDOR_DSM)
    if policy and policy.casefold() in POLICIES:
        yield f"Set the load balancing policy to {policy} before you claim the disks."
    yield "Claim the shared disks with the Microsoft DSM, and restart the node."
    if policy and policy.casefold() == ALUA_DEFAULT:
        yield f"On an ALUA array, the load balancing policy defaults to {policy}."
    elif policy and policy.casefold() not in POLICIES:
        yield f"Then follow the array vendor's guide to set the load balancing policy to {policy}."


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
        yield "Get-MPIOAvailableHW -BusType FibreChannel"
        yield command(
            "New-MSDSMSupportedHW",
            VendorId=placeholder("listed vendor ID"),
            ProductId=placeholder("listed product ID"),
        )
        yield "Update-MPIOClaimedHW"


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


def _check_disks(plan: Plan) -> Step:
    """Return the step that verifies that each LUN appears once, with all paths, after a restart."""
    listing = (
        "Get-WmiObject -Class Win32_DiskDrive | Format-Table Index, Model, SCSILogicalUnit, Size"
        if is_2008r2(plan)
        else "Get-Disk | Format-Table Number, FriendlyName, SerialNumber, Size"
    )
    paths = (f"mpclaim -s -d {placeholder('MPIO disk number').text}",)
    where = " in the vendor's DSM tool" if uses_mpio(plan) and not claims_disks(plan) else ""
    return each_node(
        plan,
        "Verify the disks and storage paths",
        key="check-disks",
        before_script="Restart the node, unless you have just done so.",
        script="Check-disks.ps1",
        how="Restart the node to confirm that it reconnects on its own, and then list its disks."
        + (f" Check the number of paths to each LUN{where}." if uses_mpio(plan) else ""),
        commands=(listing, *(("mpclaim -s -d", *paths) if claims_disks(plan) else ())),
        unscripted=paths if claims_disks(plan) else (),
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
    return (
        f" If you kept the Microsoft DSM, the load balancing policy is {policy}{alua}, unless the "
        "vendor specifies another."
    )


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
    parts = {paths_to(plan, node, each) for node in plan.nodes for pair in pairs for each in pair}
    shared = f", {count // 2} to each array" if parts == {count / 2} else ""
    if count > 1 and all(len({port.name for port in own}) == 1 for own in ports):
        shared = f", all through one {'NIC' if ports[0][0].kind == 'nics' else 'HBA port'}"
    return f" and has {pluralize(count, 'path')}{shared}"
