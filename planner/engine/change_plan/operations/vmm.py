"""What a change requires of System Center Virtual Machine Manager (VMM)."""

from collections.abc import Iterator

from planner.engine.change_plan.model import ChangePlan, Confirmation
from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import version_name


def uses_vmm(plan: Plan) -> bool:
    return plan.operations.management_tool == "vmm"


def vmm_requirement(change: ChangePlan) -> str:
    """Return what must be true of VMM before it gets hosts with another version, or else ""."""
    today, target = change.tasks[0].before, change.tasks[-1].after
    version = target.node_versions[-1]
    if not uses_vmm(target) or version == today.oldest_version:
        return ""
    minimum = ", which requires VMM 2025 or later" if version == "2025" else ""
    return f"Virtual Machine Manager (VMM) supports {version_name(version)} hosts{minimum}."


def vmm_confirmations(change: ChangePlan) -> Iterator[Confirmation]:
    if requirement := vmm_requirement(change):
        yield Confirmation(
            "vmm-version",
            requirement,
            "Ask for VMM's version. If it is too old, have it upgraded first, which these tasks "
            "do not include.",
        )
