"""Rules about the cluster management tool: its prerequisites and the VMs it needs."""

from collections.abc import Iterator

from planner.analysis.virtualization_mode import conditions
from planner.core.plan import Plan
from planner.rules.base import Level, Problem, Unknown, rule
from planner.rules.facts import source

# The VMs that each tool needs, with their combined resources.
NEEDED = {
    "virtualization_mode": "one VM with 4 vCPUs and 8 GiB of memory",
    "vmm": "VMs for VMM and its SQL Server, advised with 32 vCPUs and 32 GiB of memory in all",
}
NAMES = {
    "virtualization_mode": "Virtualization mode of Windows Admin Center",
    "vmm": "Virtual Machine Manager",
}


def _in_virtualization_mode(plan: Plan) -> bool:
    return plan.operations.management_tool == "virtualization_mode"


@rule(
    Level.RISK,
    title="Management tool refuses this cluster",
    why="You then have only Failover Cluster Manager and Hyper-V Manager for everyday work.",
    remedy="Meet the condition, or select another “Management tool”.",
    source=source("V-ADD"),
    facts=("MGT-07", "MGT-08", "MGT-09"),
)
def refused(plan: Plan) -> Iterator[Problem | Unknown]:
    for each in conditions(plan) if _in_virtualization_mode(plan) else ():
        if each.refusal:
            yield Problem("operations", f"Virtualization mode refuses the cluster: {each.refusal}")


@rule(
    Level.RISK,
    title="Preview as management tool",
    why="Microsoft gives no support for production, and the final release may need a new start.",
    remedy="Select a finished “Management tool”, and test virtualization mode beside it.",
    source=source("V-OVER"),
    source_note="As of October 2026. Check whether it has been released since.",
    facts=("MGT-04",),
    applies=_in_virtualization_mode,
)
def preview(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.environment == "production":
        yield Problem("operations", "Virtualization mode of Windows Admin Center is a preview.")


@rule(
    Level.ADVICE,
    title="No VM for the management tool",
    why="Its VMs need memory and processors too, also with a node down.",
    remedy="Add its VMs with the role Management, or accept this if they run elsewhere.",
    source=source("SC-REQ"),
    facts=("MGT-05", "MGT-21"),
    applies=lambda plan: plan.operations.management_tool in NEEDED and bool(plan.vms),
)
def no_vm(plan: Plan) -> Iterator[Problem | Unknown]:
    tool = plan.operations.management_tool or ""
    if not any("management" in vm.roles for vm in plan.vms):
        yield Problem("vms", f"{NAMES[tool]} needs {NEEDED[tool]}; no VM has the role Management.")
