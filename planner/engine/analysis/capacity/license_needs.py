"""Counts the licenses that each node needs in the edition that the plan gives it."""

from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.capacity.license_versions import license_edition, license_version
from planner.engine.analysis.capacity.licenses import NodeLicenses, licenses, node_licenses
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.workload.vms import vms_by_guest
from planner.engine.schema import Node
from planner.engine.schema.fields import Edition, Version

# With more Standard license sets per node than this, Datacenter is cheaper at 2026 list prices.
MAX_STANDARD_SETS = 5
UNLIMITED_EDITIONS = ("datacenter", "datacenter_azure")  # cover any number of VMs


class LicenseNeed(NamedTuple):
    """A node's licenses. If the plan ``lacks`` the named value, ``quantity`` is a placeholder."""

    node: Node
    version: Version
    edition: Edition | None
    quantity: int
    lacks: str = ""

    @property
    def is_in_cores(self) -> bool:
        return not self.lacks and at_least(self.version, "2016")


@once_per_plan
def needs_by_node(plan: Plan) -> dict[str, LicenseNeed]:
    """Return the licenses of each node that needs any.

    A VM without a guest OS may or may not run Windows, so each node is calculated twice. Its
    ``minimum`` ignores such VMs, and its ``maximum`` counts them as Windows Server VMs.
    """
    by_node = {}
    failures = plan.capacity.node_failures_to_tolerate
    if all(license_edition(plan, node) in UNLIMITED_EDITIONS for node in plan.nodes):
        # Placing the VMs is slow, and would not change the count.
        minimums = maximums = tuple(node_licenses(plan, node, guests=0) for node in plan.nodes)
    else:
        minimums = licenses(plan, failures).nodes
        maximums = licenses(with_windows(plan), failures).nodes
    for node, minimum, maximum in zip(plan.nodes, minimums, maximums, strict=True):
        version = license_version(plan, node)
        edition = license_edition(plan, node)
        if edition == "hyper_v_server":  # The host is free, so only Windows VMs need licenses.
            if not maximum.guests:
                continue
            edition = _cheapest_edition(version, minimum)
            if not minimum.guests:
                by_node[node.name] = LicenseNeed(node, version, edition, 1, "guest_os")
                continue
        count = _count_licenses(version, edition, minimum, maximum)
        by_node[node.name] = LicenseNeed(node, version, edition, *count)
    return by_node


def with_windows(plan: Plan) -> Plan:
    """Return a copy of the plan in which every VM without a guest OS runs Windows Server."""
    if None not in vms_by_guest(plan):
        return plan
    vms = (replace(vm, guest_os=vm.guest_os or "Windows Server") for vm in plan.vms)
    return replace(plan, vms=tuple(vms))


def _smaller_edition(version: Version) -> Edition:
    """Return the Windows Server edition below Datacenter: Enterprise in 2008 R2, else Standard.

    With this edition, the number of licenses depends on the number of Windows VMs.
    """
    return "enterprise" if version == "2008r2" else "standard"


def _cheapest_edition(version: Version, needed: NodeLicenses) -> Edition:
    is_datacenter_cheaper = needed.sets > MAX_STANDARD_SETS and version != "2008r2"
    return "datacenter" if is_datacenter_cheaper else _smaller_edition(version)


class _Count(NamedTuple):
    """A node's number of licenses, or one placeholder if the plan ``lacks`` the named value."""

    quantity: int = 1
    lacks: str = ""


def _count_licenses(
    version: Version, edition: Edition | None, minimum: NodeLicenses, maximum: NodeLicenses
) -> _Count:
    if edition in UNLIMITED_EDITIONS:
        quantity = minimum.datacenter
    elif edition == _smaller_edition(version):
        if minimum.smaller != maximum.smaller:
            return _Count(lacks="guest_os")
        quantity = minimum.smaller
    else:
        return _Count(lacks="edition")
    return _Count(quantity) if quantity else _Count(lacks="cores")
