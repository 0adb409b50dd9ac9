"""The commands that turn on processor compatibility mode (facts CPU-11 and CPU-12).

The dynamic mode of a Windows Server 2025 cluster keeps the features that all nodes have. Anywhere
else, and for older VMs, the mode hides instructions that some guests need to start.
"""

from collections.abc import Iterator

from planner.engine.change_plan.effects.vm_versions import (
    MIN_DYNAMIC_MODE_VERSION,
    has_dynamic_mode,
)
from planner.engine.core.plan import Plan
from planner.engine.core.workload.guest_os import parse_guest_os
from planner.engine.documents.build_steps.command_line import block
from planner.engine.schema import Vm

NEW_GUESTS = "Windows 11, Windows Server 2025, RHEL 9 (or a rebuild), SLES 16 or a later version"
IS_TOO_OLD = f"[version] $vm.Version -lt '{MIN_DYNAMIC_MODE_VERSION}'"
UPDATE_VERSION = tuple(block(f"if ({IS_TOO_OLD})", ["$vm | Update-VMVersion -Force"]))
SELECT_EXEMPT = "$exempt = <VMs that need SSE4.2>"
EXEMPT_ADVICE = (
    f"Set $exempt to the VMs with {NEW_GUESTS}, or to @() if there are none. These guests may not "
    "start with the minimum processor feature set."
)


def mode_parameters(*, is_dynamic: bool) -> str:
    mode = " -CompatibilityForMigrationMode CommonClusterFeatureSet" if is_dynamic else ""
    return f"-CompatibilityForMigrationEnabled $true{mode}"


def is_exempt(cluster: Plan, vm: Vm) -> bool:
    """Return whether a new VM stays out of the mode that the cluster's other VMs use."""
    if not cluster.live_migration.processor_compatibility or has_dynamic_mode(cluster):
        return False
    return parse_guest_os(vm.guest_os or "").needs_sse42


def enable_mode(*, is_dynamic: bool) -> str:
    return f"$vm | Set-VMProcessor {mode_parameters(is_dynamic=is_dynamic)}"


def enable_safe_mode(cluster: Plan) -> Iterator[str]:
    """Yield commands that leave the version of ``$vm`` as it is. They need ``SELECT_EXEMPT``."""
    may_get_minimum = "$vm.Name -notin $exempt"
    if has_dynamic_mode(cluster):
        yield f"$isOld = {IS_TOO_OLD}"
        yield from block("if (-not $isOld)", [enable_mode(is_dynamic=True)])
        may_get_minimum = f"$isOld -and {may_get_minimum}"
    yield from block(f"if ({may_get_minimum})", [enable_mode(is_dynamic=False)])


def advice_for_refused_vm(cluster: Plan) -> str:
    """Say how a VM that is off can be made to live migrate between a cluster's nodes."""
    if has_dynamic_mode(cluster):
        return (
            f"While it is off, {_manual_instruction(is_dynamic=True)}. Below configuration version "
            f"{MIN_DYNAMIC_MODE_VERSION}, first run Update-VMVersion, which must wait until the "
            "VM's rollback period is over."
        )
    return MINIMUM_MODE_ADVICE


def after_version_update(cluster: Plan) -> str:
    """Return the instruction that follows one to run Update-VMVersion, or ""."""
    if not (cluster.live_migration.processor_compatibility and has_dynamic_mode(cluster)):
        return ""
    return f"Before it starts again, {_manual_instruction(is_dynamic=True)}."


def _manual_instruction(*, is_dynamic: bool) -> str:
    return f"run Set-VMProcessor for it with {mode_parameters(is_dynamic=is_dynamic)}"


MINIMUM_MODE_ADVICE = (
    f"Move a VM with {NEW_GUESTS} while it is off, because it may not start in compatibility mode. "
    f"Shut down any other VM, {_manual_instruction(is_dynamic=False)}, and start it."
)
