"""Rules about automatic start and dependencies of VMs."""

from collections.abc import Iterator

from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import choices
from planner.engine.core.workload.vms import dependent_vms, vm_by_name, vms_by_roles
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until, vm_subject
from planner.engine.rules.facts import source
from planner.engine.schema import Vm

INFRASTRUCTURE_ROLES = {"witness", "management"}
NAME_SERVER_ROLES = {"domain_controller", "dns"}  # covered by the operations rules
RANKS = {"high": 3, "medium": 2, "low": 1, "no_auto_start": 0}  # OPS-01


def has_dependencies(plan: Plan) -> bool:
    return bool(dependent_vms(plan))


def _vm_dependencies(plan: Plan) -> Iterator[tuple[Vm, list[Vm]]]:
    """Yield (VM, the other VMs it depends on) for each clustered VM with dependencies."""
    by_name = vm_by_name(plan)
    for vm in dependent_vms(plan):
        others = [by_name[name.casefold()] for name in vm.depends_on]
        others = [other for other in others if other is not vm]
        if others and vm.highly_available:
            yield vm, others


@once_per_plan
def _infrastructure_vms(plan: Plan) -> list[Vm]:
    """Return the highly available VMs that have the witness or management role.

    VMs that are also domain controllers or DNS servers are left out, because the operations rules
    cover them.
    """
    infrastructure = []
    for roles, vms in vms_by_roles(plan).items():
        if INFRASTRUCTURE_ROLES.intersection(roles) and NAME_SERVER_ROLES.isdisjoint(roles):
            infrastructure += [vm for vm in vms if vm.highly_available]
    return infrastructure


@rule(
    since("2012", Level.RISK),
    title="Infrastructure VM does not start automatically",
    why=(
        "If an infrastructure VM does not start automatically after a failure, the witness or "
        "management service that it provides is unavailable until an administrator starts the VM."
    ),
    remedy="Give the VM the startup priority High.",
    source=source("PRACTICE"),
    facts=("OPS-02",),
    applies=lambda plan: bool(_infrastructure_vms(plan)),
)
def infrastructure_not_started(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm in _infrastructure_vms(plan):
        if vm.priority is None:
            yield Unknown(vm_subject(vm), "priority")
        elif vm.priority == "no_auto_start":
            yield Problem(
                vm_subject(vm), f"{vm.name} does not start automatically after a failure."
            )


@rule(
    since("2016", Level.ADVICE),
    title="Required VM does not start automatically",
    why=(
        "If a required VM does not start automatically, the VM that depends on it either starts "
        "without a service that it needs or does not start at all."
    ),
    remedy=(
        "Configure the cluster to start the required VM automatically, or remove that VM from "
        "“Depends on”."
    ),
    source=source("DERIVED"),
    facts=("OPS-01", "OPS-03"),
    applies=has_dependencies,
)
def waits_in_vain(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM that depends on a VM that is not clustered or does not start automatically."""
    for vm, others in _vm_dependencies(plan):
        if vm.priority == "no_auto_start":
            continue
        not_started = [other for other in others if other.priority == "no_auto_start"]
        not_started += [
            other for other in others if not other.highly_available and other not in not_started
        ]
        if not_started:
            names = join_names(other.name for other in not_started)
            message = (
                f"{vm.name} depends on {names}, which the cluster does not start automatically."
            )
            yield Problem(vm_subject(vm), message)


@rule(
    since("2016", Level.ADVICE),
    title="VM depends on a lower-priority VM",
    why=(
        "A VM must wait for the VMs that it depends on, so giving those VMs a lower startup "
        "priority creates a conflict in the startup order."
    ),
    remedy=(
        "Set “Startup priority” so that no VM has a higher priority than the VMs that it depends "
        "on."
    ),
    source=source("DERIVED"),
    facts=("OPS-01", "OPS-03"),
    applies=has_dependencies,
)
def waits_for_lower_priority(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM that depends on a VM with a lower startup priority.

    The No Auto Start priority is ignored here.
    """
    unknown: dict[str, None] = {}
    for vm, others in _vm_dependencies(plan):
        unknown.update({other.name: None for other in (vm, *others) if other.priority is None})
        later = [other for other in others if _comes_after(other, vm)]
        if later:
            names = join_names(
                f"{other.name} ({_priority_label(other)} priority)" for other in later
            )
            message = (
                f"{vm.name} has {_priority_label(vm)} startup priority but depends on {names}."
            )
            yield Problem(vm_subject(vm), message)
    for name in unknown:
        yield Unknown(path("vms", name), "priority")


def _comes_after(other: Vm, vm: Vm) -> bool:
    if not other.priority or not vm.priority or other.priority == "no_auto_start":
        return False
    return RANKS[other.priority] < RANKS[vm.priority]


def _priority_label(vm: Vm) -> str:
    """Return the label of the VM's startup priority in lowercase, for use inside a sentence."""
    return str(choices("Vm", "priority")[vm.priority]).casefold()


@rule(
    until("2012r2", Level.ADVICE),
    title="VM dependencies require Windows Server 2016 or later",
    why=(
        "Start order dependencies were introduced in Windows Server 2016, so an earlier cluster "
        "cannot make one VM wait for another."
    ),
    remedy=(
        "Configure an automatic start delay in each VM's settings. On Windows Server 2012 or "
        "later, also set “Startup priority”."
    ),
    source=source("W-NEWFC"),
    facts=("OPS-03",),
)
def dependencies_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    names = [vm.name for vm, _ in _vm_dependencies(plan)]
    if names and not at_least(plan.oldest_version, "2016"):
        message = (
            f"The VM dependencies for {join_names(names)} require Windows Server 2016 or later."
        )
        yield Problem("vms", message, plan.oldest_version)
