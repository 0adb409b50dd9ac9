"""Rules about the cluster management tool: its prerequisites and the VMs it needs."""

from collections.abc import Iterator

from planner.engine.analysis.virtualization_mode import conditions
from planner.engine.core.plan import Plan
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source

# The VMs that each tool needs, with their combined resources.
REQUIRED_VMS = {
    "virtualization_mode": "one VM with 4 vCPUs and 8 GiB of memory",
    "vmm": (
        "VMs for the management server and SQL Server (a total of 32 vCPUs and 32 GiB of memory "
        "is recommended)"
    ),
}
TOOL_NAMES = {
    "virtualization_mode": "Windows Admin Center virtualization mode",
    "vmm": "Virtual Machine Manager",
}


def _in_virtualization_mode(plan: Plan) -> bool:
    return plan.operations.management_tool == "virtualization_mode"


@rule(
    Level.RISK,
    title="Management tool does not support this cluster",
    why=(
        "Virtualization mode can manage a cluster only if its nodes run Windows Server 2022 or "
        "2025, belong to the gateway's domain and use Network ATC for management and VM traffic."
    ),
    remedy=(
        "Change the design to meet the tool's prerequisites, or select a different tool in the "
        "“Management tool” field."
    ),
    source=source("V-ADD"),
    facts=("MGT-07", "MGT-08", "MGT-09"),
)
def refused(plan: Plan) -> Iterator[Problem | Unknown]:
    if not _in_virtualization_mode(plan):
        return
    for condition in conditions(plan):
        if condition.refusal:
            yield Problem(
                "operations",
                "Windows Admin Center virtualization mode cannot manage this cluster. "
                f"{condition.refusal}",
            )


@rule(
    Level.RISK,
    title="Management tool is in preview",
    why=(
        "The management tool is a preview, which may change substantially before it becomes "
        "generally available."
    ),
    remedy=(
        "Set “Management tool” to a generally available product, and test virtualization mode "
        "separately."
    ),
    source=source("V-OVER"),
    source_note=(
        "Virtualization mode was in preview as of October 2026. Check whether it has since become "
        "generally available."
    ),
    facts=("MGT-04",),
    applies=_in_virtualization_mode,
)
def preview(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.environment == "production":
        yield Problem("operations", "Windows Admin Center virtualization mode is still in preview.")


@rule(
    Level.ADVICE,
    title="No VM for the management tool",
    why=(
        "Virtual Machine Manager and Windows Admin Center virtualization mode need processor and "
        "memory capacity of their own, which the plan counts only if it lists their VMs."
    ),
    remedy="Add VMs for the management tool, unless it runs outside this cluster.",
    source=source("DERIVED"),
    more_sources=(source("SC-REQ"), source("V-INSTMODE")),
    source_note=(
        "The pages give the hardware requirements. The rule checks only whether the plan includes "
        "a VM for the tool."
    ),
    facts=("MGT-05", "MGT-21"),
    applies=lambda plan: plan.operations.management_tool in REQUIRED_VMS and bool(plan.vms),
)
def no_vm(plan: Plan) -> Iterator[Problem | Unknown]:
    tool = plan.operations.management_tool or ""
    if not any("management" in vm.roles for vm in plan.vms):
        yield Problem(
            "vms",
            f"{TOOL_NAMES[tool]} requires {REQUIRED_VMS[tool]}, but no VM in the plan has the "
            "Management role.",
        )
