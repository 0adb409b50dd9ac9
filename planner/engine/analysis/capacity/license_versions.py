"""Determines which Windows Server version each node must be licensed for (LIC-15).

A license covers guests of its own version and earlier ones. A node that may run a newer guest
therefore needs the guest's license, whichever version is installed on the node.
"""

from planner.engine.core.caching import once_per_plan
from planner.engine.core.dates.lifecycle import version_after
from planner.engine.core.plan import VERSIONS, Plan, at_least
from planner.engine.core.workload.guest_os import SERVERS
from planner.engine.core.workload.vms import vms_by_guest_system
from planner.engine.schema import Node, Vm
from planner.engine.schema.fields import Edition, Version

_VERSION_OF_KERNEL = {SERVERS[version]: version for version in VERSIONS}


@once_per_plan
def newer_guests(plan: Plan) -> list[tuple[Version, list[Vm]]]:
    """Group the VMs whose Windows Server version is later than the oldest node's, newest first."""
    vms_by_version: dict[Version, list[Vm]] = {}
    for guest, _, vms in vms_by_guest_system(plan):
        version = _VERSION_OF_KERNEL.get(guest.version)
        if guest.family != "windows_server" or version is None:
            continue
        if not at_least(plan.oldest_version, version):
            vms_by_version.setdefault(version, []).extend(vms)
    return [
        (version, vms_by_version[version])
        for version in reversed(VERSIONS)
        if version in vms_by_version
    ]


def may_run(node: Node, vm: Vm) -> bool:
    return not vm.owners or node.name.casefold() in map(str.casefold, vm.owners)


def license_version(plan: Plan, node: Node) -> Version:
    """Return the node's version after any upgrade, or that of a newer guest that it may run."""
    node_version = version_after(plan, node)
    for version, vms in newer_guests(plan):
        if not at_least(node_version, version) and any(may_run(node, vm) for vm in vms):
            return version
    return node_version


def license_edition(plan: Plan, node: Node) -> Edition | None:
    """Return the edition to license. Standard replaces Enterprise, which ended with 2008 R2."""
    edition = plan.edition_of(node)
    is_replaced = edition == "enterprise" and license_version(plan, node) != plan.version_of(node)
    return "standard" if is_replaced else edition


@once_per_plan
def oldest_license_version(plan: Plan) -> Version:
    versions = (license_version(plan, node) for node in plan.nodes)
    return min(versions, key=VERSIONS.index, default=plan.oldest_version)


def newest_license_version(plan: Plan) -> Version:
    versions = (license_version(plan, node) for node in plan.nodes)
    return max(versions, key=VERSIONS.index, default=plan.windows_server)


def upgraded_license(plan: Plan) -> Version | None:
    """Return the latest version that a node needs licenses for without running it, if any."""
    newer_versions = []
    for node in plan.nodes:
        version = license_version(plan, node)
        if version != version_after(plan, node):
            newer_versions.append(version)
    return max(newer_versions, key=VERSIONS.index, default=None)
