"""Calculates the Windows Server licenses that each node's VMs need, by edition and version.

Microsoft's Product Terms are authoritative. The calculation follows partner publications and
Microsoft's edition comparison (facts LIC-01 to LIC-09).
"""

import math
import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from itertools import chain, combinations, islice

from planner.engine.analysis.capacity.license_versions import license_version
from planner.engine.analysis.placement import place_after_failure, place_all
from planner.engine.analysis.placement.input_order import largest_first
from planner.engine.analysis.placement.model import instance_names, node_rooms, owner_sets_by_node
from planner.engine.analysis.plan_field import PlanField
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.known_hardware.nodes import known_cores
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.workload.guest_os import is_desktop, parse_guest_os
from planner.engine.core.workload.vms import vms_by_guest, vms_by_owners
from planner.engine.schema import Node
from planner.engine.schema.fields import Edition, Version

WINDOWS = re.compile(r"windows|\bserver 20\d\d\b", re.IGNORECASE)
MIN_CORES_PER_PROCESSOR = 8  # LIC-03
MIN_CORES = 16  # LIC-03
CORES_IN_A_PACK = 2  # LIC-03
RIGHTS_OF_STANDARD = 2  # LIC-02, LIC-04
RIGHTS_OF_ENTERPRISE = 4  # LIC-01
PROCESSORS_PER_LICENSE = 2  # LIC-02
MAX_PLACEMENTS = 60_000  # VM placements across all failure sets; takes a few tenths of a second


def needs_rights(guest_os: str) -> bool:
    """Return whether a guest OS needs a Windows Server license, unlike Linux or Windows 11."""
    if is_desktop(guest_os):
        return False
    return WINDOWS.search(guest_os) is not None or parse_guest_os(guest_os).is_windows


@once_per_plan
def windows_guests(plan: Plan) -> dict[tuple[str, ...], int]:
    """Return the number of Windows Server VMs, keyed by the tuple of their possible owners."""
    return {
        owners: sum(vm.count for vm in vms if vm.guest_os in _licensed_systems(plan))
        for owners, vms in vms_by_owners(plan).items()
    }


@once_per_plan
def _licensed_systems(plan: Plan) -> set[str | None]:
    return {guest for guest in vms_by_guest(plan) if guest and needs_rights(guest)}


@once_per_plan
def desktops(plan: Plan) -> int:
    """Return the number of VMs that run desktop Windows, which is licensed separately."""
    guests = vms_by_guest(plan).items()
    return sum(vm.count for guest, vms in guests if guest and is_desktop(guest) for vm in vms)


@once_per_plan
def max_guests_by_node(plan: Plan) -> dict[str, int]:
    """Return the maximum number of Windows VMs per node, by casefolded node name (LIC-07).

    This is the largest number placed on the node, or on an identical node, after any failure that
    the plan tolerates. With nodes at several sites, that includes the loss of one.
    """
    max_guests = dict(max_guests_with_nodes_down(plan, plan.capacity.node_failures_to_tolerate))
    for survivors in survivors_of_site_losses(plan):
        for name, count in _guests_on_survivors(plan, survivors).items():
            max_guests[name] = max(max_guests[name], count)
    return max_guests


def survivors_of_site_losses(plan: Plan) -> list[set[str]]:
    """Return the casefolded names of the nodes outside each site, if there are several sites."""
    site_by_node = {name: (node.site or "").casefold() for name, node in plan.node_by_name.items()}
    sites = sorted(set(site_by_node.values()) - {""})
    if len(sites) < 2:
        return []
    return [{name for name in site_by_node if site_by_node[name] != site} for site in sites]


def _guests_on_survivors(plan: Plan, survivors: set[str]) -> dict[str, int]:
    plan = largest_first(plan)
    placement = place_after_failure(plan, survivors)
    if placement.undecided or placement.not_placed:
        return _spread_evenly(plan, 0, survivors)
    guests_by_host = Counter(placement.hosts.get(name) for name in _windows_vms(plan))
    guests = {name: guests_by_host[node.name] for name, node in plan.node_by_name.items()}
    guests = _equalize_identical_nodes(plan, guests)
    return {name: guests[name] for name in survivors}


def _windows_vms(plan: Plan) -> set[str]:
    vms = (vm for vm in plan.vms if vm.guest_os in _licensed_systems(plan))
    return {name for vm in vms for name in instance_names(vm)}


def max_guests_with_nodes_down(plan: Plan, failures: int) -> dict[str, int]:
    """Map each node to the most Windows VMs that it runs with up to ``failures`` nodes down.

    If VM or node sizes are not set, or not all VMs fit, the VMs are spread evenly. In large
    clusters, only failures of the nodes with the most Windows VMs are tried.
    """
    by_failures = _max_guests_cache(plan)
    if failures not in by_failures:
        by_failures[failures] = _count_max_guests(plan, min(failures, max(0, len(plan.nodes) - 1)))
    return by_failures[failures]


@once_per_plan
def _max_guests_cache(plan: Plan) -> dict[int, dict[str, int]]:
    """Return the dict in which ``max_guests_with_nodes_down`` caches its results for a plan.

    It is keyed by the number of failed nodes. No other function may write to it.
    """
    return {}


def _count_max_guests(plan: Plan, failures: int) -> dict[str, int]:
    plan = largest_first(plan)
    before = place_all(plan)
    if before.undecided or before.not_placed:
        return _spread_evenly(plan, failures)
    max_guests = dict.fromkeys(plan.node_by_name, 0)
    windows_vms = _windows_vms(plan)
    for down in _failure_sets(plan, failures, before.hosts, windows_vms):
        placement = place_after_failure(plan, max_guests.keys() - down) if down else before
        guests_by_host = Counter(
            [placement.hosts[name] for name in windows_vms if name in placement.hosts]
        )
        for name, node in plan.node_by_name.items():
            max_guests[name] = max(max_guests[name], guests_by_host[node.name])
        if placement.not_placed:  # The count above misses the VMs that found no node.
            for name, even_count in _spread_evenly(plan, failures).items():
                max_guests[name] = max(max_guests[name], even_count)
            break
    return _equalize_identical_nodes(plan, max_guests)


def _equalize_identical_nodes(plan: Plan, max_guests: dict[str, int]) -> dict[str, int]:
    """Return ``max_guests`` with identical nodes all given the highest count among them.

    ``max_guests`` maps casefolded node names to numbers of Windows VMs. VMs move freely between
    identical nodes, so any of these nodes may have to run that many.
    """
    identical_nodes: defaultdict[object, list[str]] = defaultdict(list)
    for node, room, owner_sets in zip(
        plan.nodes, node_rooms(plan), owner_sets_by_node(plan), strict=True
    ):
        identical_nodes[room, owner_sets].append(node.name.casefold())
    counts: dict[str, int] = {}
    for names in identical_nodes.values():
        highest_count = max(max_guests[name] for name in names)
        counts.update(dict.fromkeys(names, highest_count))
    return counts


def _failure_sets(
    plan: Plan, failures: int, hosts: Mapping[str, str], windows_vms: set[str]
) -> Iterator[tuple[str, ...]]:
    """Return the sets of up to ``failures`` failed nodes to simulate, as casefolded names.

    ``hosts`` maps each VM to its node, and ``windows_vms`` names the Windows VMs. Nodes with the
    most Windows VMs come first, because the number of sets is capped.
    """
    vms = Counter([hosts[name] for name in windows_vms if name in hosts])
    names = [node.name.casefold() for node in sorted(plan.nodes, key=lambda node: -vms[node.name])]
    sets = chain.from_iterable(combinations(names, down) for down in range(failures + 1))
    min_sets = 2  # no failure, and the failure of the busiest node
    return islice(sets, min_sets + MAX_PLACEMENTS // max(1, len(hosts)))


def _spread_evenly(plan: Plan, failures: int, among: Collection[str] = ()) -> dict[str, int]:
    shares: dict[str, float] = dict.fromkeys(among or plan.node_by_name, 0)
    for owners, number in windows_guests(plan).items():
        names = [name.casefold() for name in owners or shares if name.casefold() in shares]
        for name in names:
            shares[name] += number / max(1, len(names) - failures)
    return {name: math.ceil(round(number, 6)) for name, number in shares.items()}


def with_growth(guests: int, cluster_guests: int, growth_percent: float) -> int:
    """Return a node's Windows VM count with the planned growth added.

    ``guests`` is the number of Windows VMs on the node, and ``cluster_guests`` is the number in the
    cluster. The node's increase is rounded up, but never exceeds the whole cluster's increase
    rounded down.
    """
    share = growth_percent / 100
    cluster_increase = math.floor(round(cluster_guests * share, 6))
    return guests + min(cluster_increase, math.ceil(round(guests * share, 6)))


def desktop_note(vms: int) -> str:
    """Return a note that explains which licenses the VMs with desktop Windows need."""
    return (
        f"Licenses for the {pluralize(vms, 'VM')} running desktop Windows are not included. "
        "Desktop Windows requires Windows Enterprise with Software Assurance or a VDA license "
        "(secondary source: techtarget.com)."
    )


def guests_per_license_set(edition: Edition | None, version: Version) -> int | None:
    """Return how many Windows VMs one set of licenses covers, or None if unlimited."""
    if edition == "standard" and at_least(version, "2012"):
        return RIGHTS_OF_STANDARD
    if edition == "enterprise" and version == "2008r2":
        return RIGHTS_OF_ENTERPRISE
    return None


def licenses_in_a_set(node: Node, version: Version) -> int | None:
    """Return how many licenses cover a node's hardware once, or None if its CPUs are not set.

    Windows Server 2016 and later is licensed per core, 2012 and 2012 R2 per two processors, and
    2008 R2 Enterprise per server. All cores of a known processor count, even if some are disabled.
    """
    processor = node.processor
    if at_least(version, "2016"):
        if not processor.sockets or not processor.cores_per_socket:
            return None
        per_socket = max(
            MIN_CORES_PER_PROCESSOR, processor.cores_per_socket, known_cores(node) or 0
        )
        cores = max(MIN_CORES, processor.sockets * per_socket)
        return cores + cores % CORES_IN_A_PACK
    if version == "2008r2":
        return 1
    return math.ceil(processor.sockets / PROCESSORS_PER_LICENSE) if processor.sockets else None


@dataclass(frozen=True, slots=True)
class NodeLicenses:
    """The licenses that one node needs for its maximum number of Windows VMs, including growth.

    A license set covers the node's hardware once and consists of ``in_a_set`` licenses. ``sets`` is
    the number of Standard (in 2008 R2, Enterprise) sets needed for ``guests`` VMs. The host counts
    as one more VM if it has ``other_roles``.

    ``datacenter`` is the number of Datacenter licenses needed instead, which is always one set. In
    2008 R2, Datacenter is licensed per processor. A count is None if its inputs are not set.
    """

    name: str
    guests: int
    sets: int
    in_a_set: int | None
    datacenter: int | None

    @property
    def smaller(self) -> int | None:
        return None if self.in_a_set is None else self.sets * self.in_a_set


@dataclass(frozen=True, slots=True)
class Licenses:
    """The Windows Server licenses that the cluster needs with ``failures`` nodes down.

    ``smaller`` is the total for the Standard edition, and ``datacenter`` is the total for
    Datacenter. In 2008 R2, Enterprise replaces Standard, which does not support clustering.
    ``unknown`` counts the VMs whose guest OS is not set. If there are any, the totals are minimums.
    """

    failures: int
    nodes: tuple[NodeLicenses, ...]
    unknown: int
    undecided: tuple[PlanField, ...]

    @property
    def smaller(self) -> int | None:
        return _sum_if_known([node.smaller for node in self.nodes])

    @property
    def datacenter(self) -> int | None:
        return _sum_if_known([node.datacenter for node in self.nodes])


def licenses(plan: Plan, failures: int) -> Licenses:
    """Count the licenses needed for each node to run its VMs with ``failures`` nodes down.

    The planned growth is included, so that the editions are compared over the servers' lifetime.
    The number of failures that the plan tolerates also stands for the loss of a site.
    """
    is_as_planned = failures == plan.capacity.node_failures_to_tolerate
    today = (
        max_guests_by_node(plan) if is_as_planned else max_guests_with_nodes_down(plan, failures)
    )
    cluster_guests = sum(windows_guests(plan).values())
    growth = plan.capacity.growth_percent
    max_guests = {
        name: with_growth(guests, cluster_guests, growth) for name, guests in today.items()
    }
    vms_without_os = vms_by_guest(plan).get(None, [])
    open_nodes = [
        (path("nodes", node.name), f"processor/{field}")
        for node in plan.nodes
        for field in ("sockets", "cores_per_socket")
        if getattr(node.processor, field) is None
        and _affects_licensing(license_version(plan, node), field)
    ]
    return Licenses(
        failures,
        tuple(node_licenses(plan, node, max_guests[node.name.casefold()]) for node in plan.nodes),
        sum(vm.count for vm in vms_without_os),
        (*open_nodes, *((path("vms", vm.name), "guest_os") for vm in vms_without_os)),
    )


def _affects_licensing(version: Version, field: str) -> bool:
    """Return whether a node's CPU ``field`` affects licensing in a Windows Server version.

    The socket count always does, and the core count does in 2016 and later.
    """
    return field == "sockets" or at_least(version, "2016")


def node_licenses(plan: Plan, node: Node, guests: int) -> NodeLicenses:
    """Count the licenses for a node that may have to run ``guests`` Windows VMs."""
    version = license_version(plan, node)
    smaller_edition: Edition = "enterprise" if version == "2008r2" else "standard"
    host = 1 if plan.host.other_roles and smaller_edition == "standard" else 0  # LIC-06
    guests_per_set = guests_per_license_set(smaller_edition, version) or 1
    licenses_per_set = licenses_in_a_set(node, version)
    datacenter = node.processor.sockets if version == "2008r2" else licenses_per_set  # LIC-01
    sets = max(1, math.ceil((guests + host) / guests_per_set))
    return NodeLicenses(node.name, guests, sets, licenses_per_set, datacenter)


def license_key(node: NodeLicenses) -> NodeLicenses:
    """Return a copy with the node name cleared, for grouping nodes that need equal licenses."""
    return replace(node, name="")


def _sum_if_known(numbers: list[int | None]) -> int | None:
    known_numbers = [number for number in numbers if number is not None]
    return sum(known_numbers) if known_numbers and len(known_numbers) == len(numbers) else None
