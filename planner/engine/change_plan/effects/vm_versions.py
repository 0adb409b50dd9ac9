"""Which hosts can take over the VMs of which others (fact VM-05)."""

from planner.engine.analysis.placement.model import instance_names
from planner.engine.change_plan.work import UpdateVmVersions
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.core.workload.guest_os import parse_guest_os
from planner.engine.core.workload.vms import is_outdated
from planner.engine.schema.fields import Version

MIN_DYNAMIC_MODE_VERSION = 10.0  # for dynamic processor compatibility (fact CPU-11)

# The versions whose VMs a host can take over with their configuration.
SOURCE_VERSIONS: dict[Version, tuple[Version, ...]] = {
    "2008r2": (),  # has no cmdlets for it
    "2012": ("2012",),
    "2012r2": ("2012", "2012r2"),
    "2016": ("2012r2", "2016"),
    "2019": ("2012r2", "2016", "2019"),
    "2022": ("2016", "2019", "2022"),
    "2025": ("2016", "2019", "2022", "2025"),
}


def can_import(plan: Plan) -> bool:
    """Return whether the nodes may accept the VMs' configuration, rather than only their disks."""
    accepted = SOURCE_VERSIONS[plan.oldest_version]
    if plan.baseline is None:
        return bool(accepted)
    return all(version in accepted for version in plan.baseline.node_versions)


def drops_old_versions(old: Version, new: Version) -> bool:
    """Return whether only the ``old`` Windows version runs VMs below ``MIN_VM_VERSION``."""
    return at_least(new, "2022") and not at_least(old, "2022")


def outdated_vms(today: Plan) -> tuple[str, ...]:
    """Return the VMs that are known to be below ``MIN_VM_VERSION``."""
    names: list[str] = []
    for vm in today.vms:
        if is_outdated(vm):
            names += instance_names(vm)
    return tuple(names)


def knows_all_versions(today: Plan) -> bool:
    lists_all_vms = bool(today.vms) and not unread_nodes(today)
    return lists_all_vms and all(vm.configuration_version for vm in today.vms)


def version_update(today: Plan, origin: Version, new: Version) -> UpdateVmVersions | None:
    """Return the update that VMs from hosts with ``origin`` need for ``new`` ones, if any."""
    if drops_old_versions(origin, new) and (vms := outdated_vms(today)):
        return UpdateVmVersions(origin, new, vms)
    return None


def has_dynamic_mode(cluster: Plan) -> bool:
    return at_least(cluster.oldest_version, "2025")


@once_per_plan
def vms_needing_sse42(plan: Plan) -> frozenset[str]:
    """Return the VMs that may not start in any processor compatibility mode but the dynamic one."""
    rows = [vm for vm in plan.vms if parse_guest_os(vm.guest_os or "").needs_sse42]
    return frozenset(name for vm in rows for name in instance_names(vm))
