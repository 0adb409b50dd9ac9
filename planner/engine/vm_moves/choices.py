"""The choices that apply to a migration, with the defaults for those that nobody has made."""

from datetime import date
from typing import Literal

from planner.engine.analysis.waves import usual_wave_size
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.computer_names import computer_name
from planner.engine.core.workload.vm_origins import migrated_rows, rows_of
from planner.engine.importers.vms.scenario import HYPER_V_TOOL
from planner.engine.schema import MigrationChoices
from planner.engine.schema.migration import Method
from planner.engine.vm_moves.methods import MoveMethod, method_for

Platform = Literal["vmware", "hyper_v", "other"]
USUAL_ROLLBACK_DAYS = 14
KEPT_HOST_ROLLBACK_DAYS = 7  # The periods add up host by host, often without failover.
METHODS_BY_PLATFORM: dict[Platform, tuple[Method, ...]] = {
    "vmware": ("backup", "instant_recovery", "scvmm", "starwind", "wac", "guest"),
    "hyper_v": ("hyper_v", "backup", "instant_recovery", "guest"),
    "other": ("backup", "instant_recovery", "hyper_v", "guest"),
}  # The first is the default.


def choices_of(plan: Plan) -> MigrationChoices:
    return plan.migration or MigrationChoices()


def host_computer_names(plan: Plan) -> set[str]:
    """Return the case-folded names of the existing hosts, without their DNS suffixes."""
    return {computer_name(host.name) for host in choices_of(plan).hosts}


@once_per_plan
def source_platform(plan: Plan) -> Platform:
    """Return where the VMs run today. An export from Hyper-V overrules the scenario."""
    inventories = {vm.source.inventory for vm in plan.vms if vm.source}
    if plan.is_hyper_v_migration or inventories == {HYPER_V_TOOL}:
        return "hyper_v"
    return "vmware" if plan.is_vmware_migration else "other"


def chosen_method(plan: Plan) -> Method:
    """Return the plan's method, unless that is known not to work on the source platform."""
    default = METHODS_BY_PLATFORM[source_platform(plan)][0]
    return _if_suitable(plan, choices_of(plan).method) or default


def wave_method(plan: Plan, name: str) -> Method:
    """Return the method that a fixed wave has kept, or else the plan's."""
    own_method = next((wave.method for wave in plan.work.waves if wave.name == name), None)
    return _if_suitable(plan, own_method) or chosen_method(plan)


def wanted_methods(plan: Plan) -> list[Method]:
    """Return the methods that fixed waves have kept, and then the plan's."""
    kept = (_if_suitable(plan, wave.method) for wave in plan.work.waves)
    return [method for method in (*kept, chosen_method(plan)) if method]


def _if_suitable(plan: Plan, method: Method | None) -> Method | None:
    platform = source_platform(plan)
    return method if method in METHODS_BY_PLATFORM[platform] or platform == "other" else None


def offered_methods(plan: Plan) -> dict[str, MoveMethod]:
    platform = source_platform(plan)
    keys = (*METHODS_BY_PLATFORM[platform], chosen_method(plan))
    return {key: method_for(key, from_vmware=platform == "vmware") for key in keys}


def rollback_days(plan: Plan) -> int:
    days = choices_of(plan).rollback_days
    return usual_rollback_days(plan) if days is None else days


def usual_rollback_days(plan: Plan) -> int:
    return KEPT_HOST_ROLLBACK_DAYS if kept_hosts(plan) else USUAL_ROLLBACK_DAYS


def max_vms_per_wave(plan: Plan) -> int:
    return choices_of(plan).max_vms_per_wave or usual_wave_size(
        sum(vm.count for vm in migrated_rows(plan))
    )


def subscription_end(plan: Plan) -> date | None:
    """Return the last day of the VMware subscription, if the existing hosts may need one."""
    last_day = choices_of(plan).vmware_ends_on
    if last_day and plan.moves_from_hosts and source_platform(plan) != "hyper_v":
        return date.fromisoformat(last_day)
    return None


def has_foreign_disks(plan: Plan) -> bool:
    """Return whether any operating system that migrates was not installed on Hyper-V."""
    return source_platform(plan) != "hyper_v" or bool(rows_of(plan, "physical"))
