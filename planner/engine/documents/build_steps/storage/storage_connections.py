"""Build steps for MPIO and the connections from the nodes to block storage."""

from collections.abc import Iterator

from planner.engine.analysis.connections.storage_paths import StoragePort, paths_to, storage_ports
from planner.engine.core.hardware.standby import standby_ports
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.documents.build_steps.command_line import (
    NO_PROMPT,
    command,
    placeholder,
)
from planner.engine.documents.build_steps.data_values import Entry, texts
from planner.engine.documents.build_steps.model import Step, each_node, run
from planner.engine.documents.build_steps.name_lists import every_node
from planner.engine.documents.build_steps.plan_terms import BLOCK, is_2008r2, uses_mpio
from planner.engine.documents.build_steps.storage.iscsi_sessions import iscsi_steps
from planner.engine.documents.build_steps.storage.storage_data import (
    POLICIES,
    claims_disks,
    has_assumed_dsm,
    lun_arrays,
    mpio_data,
    paths_per_lun,
    presenting_arrays,
)
from planner.engine.documents.content.steps import Instruction
from planner.engine.schema import Node

VENDOR_GUIDANCE = "If the array's vendor requires its own DSM or timers, follow its guide instead."
FIND_HARDWARE_IDS = run(
    "Get-MPIOAvailableHW -BusType FibreChannel", lead="Find the array's vendor and product IDs."
)
ALUA_DEFAULT = "round robin with subset"  # what the Microsoft DSM selects for an ALUA array


def connect_storage(plan: Plan) -> Iterator[Step]:
    """Yield the steps that configure MPIO and connect the nodes to their LUNs."""
    if plan.has_storage(*BLOCK):
        yield from configure_mpio(plan)
        if plan.has_storage("iscsi"):
            yield from iscsi_steps(plan)
        yield from set_timers(plan)
        yield _check_disks(plan)


def configure_mpio(plan: Plan) -> Iterator[Step]:
    if mpio := mpio_data(plan):
        yield _claim_disks(plan, mpio)
    elif uses_mpio(plan):
        yield _install_vendor_dsm(plan)


def _claim_disks(plan: Plan, mpio: Entry) -> Step:
    how: list[Instruction] = [VENDOR_GUIDANCE]
    if mpio["FibreChannel"] and not is_2008r2(plan):
        how.append(FIND_HARDWARE_IDS)
    commands = _claim_with_mpclaim(mpio) if is_2008r2(plan) else _claim_with_cmdlets(mpio)
    how.append(run(*commands, "Restart-Computer", lead="Claim the disks. The node restarts."))
    policy = plan.storage.mpio.policy
    is_standard_policy = not policy or policy.casefold() in (*POLICIES, ALUA_DEFAULT)
    if not is_standard_policy:
        how.append(f"Follow the vendor's guide to set the load balancing policy to {policy}.")
    return each_node(
        plan,
        "Claim the disks for MPIO",
        key="claim-disks",
        before_script=VENDOR_GUIDANCE,
        script="Claim-disks.ps1",
        automatic=is_standard_policy,
        how=how,
        verify="mpclaim -h",
        expected="lists the claimed hardware IDs.",
    )


def _install_vendor_dsm(plan: Plan) -> Step:
    how = (
        f"Install the same DSM version on {every_node(plan)}, and set the disk timeouts that the "
        "vendor recommends."
    )
    if policy := plan.storage.mpio.policy:
        how += f" Set the load balancing policy to {policy}."
    return each_node(
        plan,
        "Install the array vendor's DSM",
        key="install-dsm",
        how=how,
        expected="After a restart, all nodes list the same DSM version.",
    )


def _claim_with_mpclaim(mpio: Entry) -> Iterator[str]:
    buses = texts(mpio["BusTypes"])
    if "PolicyNumber" in mpio:
        yield f"mpclaim -L -M {mpio['PolicyNumber']}"
    if "iSCSI" in buses:
        yield "mpclaim -n -i -d MSFT2005iSCSIBusType_0x9"
    if mpio["FibreChannel"] or "SAS" in buses:
        yield "mpclaim -n -i -a '\"\"'"


def _claim_with_cmdlets(mpio: Entry) -> Iterator[str]:
    if "Policy" in mpio:
        yield command("Set-MSDSMGlobalDefaultLoadBalancePolicy", Policy=mpio["Policy"])
    yield "Set-MPIOSetting -NewPathVerificationState Enabled"
    for bus in texts(mpio["BusTypes"]):
        yield command("Enable-MSDSMAutomaticClaim", BusType=bus)
    if mpio["FibreChannel"]:
        yield command(
            "New-MSDSMSupportedHW",
            VendorId=placeholder("vendor ID"),
            ProductId=placeholder("product ID"),
        )
        yield f"Update-MPIOClaimedHW {NO_PROMPT}"


def set_timers(plan: Plan) -> Iterator[Step]:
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
    paths = (list_paths(plan),) if claims_disks(plan) else ()
    has_vendor_dsm = uses_mpio(plan) and not claims_disks(plan)
    return each_node(
        plan,
        "Verify the disks and storage paths",
        key="check-disks",
        before_script="Restart the node, unless you have just done so.",
        script="Check-disks.ps1",
        how=(
            "Restart the node to prove that it reconnects, and list its disks.",
            run(listing, *paths),
            "Count the paths to each LUN in the vendor's DSM tool." if has_vendor_dsm else "",
        ),
        unscripted=paths,
        expected=f"Each LUN is listed only once{_paths_text(plan)}.{_policy_text(plan)}",
    )


def _policy_text(plan: Plan) -> str:
    """Return the sentence with the policy that the Microsoft DSM should show for each LUN."""
    policy = plan.storage.mpio.policy
    if not policy or not claims_disks(plan) or has_assumed_dsm(plan):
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
    text = f" and has {pluralize(count, 'path')}"
    if count > 1 and all(_has_one_storage_port(plan, node) for node in plan.nodes):
        port = _block_storage_ports(plan, plan.nodes[0])[0]
        return f"{text}, all through one {'NIC' if port.kind == 'nics' else 'HBA port'}"
    if _is_split_between_two_arrays(plan, count):
        return f"{text}, {count // 2} to each array"
    return text


def _is_split_between_two_arrays(plan: Plan, path_count: int) -> bool:
    """Return whether every node has half of its paths to each array of an active-active pair."""
    for array in lun_arrays(plan):
        for presenter in presenting_arrays(plan, array):
            if any(2 * paths_to(plan, node, presenter) != path_count for node in plan.nodes):
                return False
    return True


def _block_storage_ports(plan: Plan, node: Node) -> list[StoragePort]:
    return [port for kind in BLOCK for port in storage_ports(plan, node, kind)]


def _has_one_storage_port(plan: Plan, node: Node) -> bool:
    return len({port.name for port in _block_storage_ports(plan, node)}) == 1
