"""Rules about Windows Server licensing: how many Windows VMs each edition and version covers."""

import math
from collections.abc import Iterator
from typing import NamedTuple

from planner.engine.analysis.capacity.license_versions import (
    license_edition,
    license_version,
    may_run,
    newer_guests,
)
from planner.engine.analysis.capacity.licenses import (
    guests_per_license_set,
    licenses_in_a_set,
    max_guests_by_node,
    windows_guests,
    with_growth,
)
from planner.engine.core.dates.lifecycle import version_after
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.plan import VERSIONS, Plan, at_least
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.text.labels import system_name, version_name
from planner.engine.core.workload.vms import vms_by_guest
from planner.engine.rules.base import Level, Problem, Unknown, rule, until, vm_subject
from planner.engine.rules.facts import source
from planner.engine.rules.queries.nodes import has_nodes_and_vms
from planner.engine.schema import Node
from planner.engine.schema.fields import Version


def vms_per_license_set(plan: Plan, node: Node) -> int | None:
    """Return how many Windows VMs the node may run each time that it is fully licensed.

    The number depends on the edition and version of its licenses. ``None`` means no limit.
    """
    return guests_per_license_set(license_edition(plan, node), license_version(plan, node))


def describe_license_sets(plan: Plan, node: Node, sets: int) -> str:
    """Return text such as ``2 sets (64 core licenses)`` for licensing the node ``sets`` times.

    One set is the licenses that cover the node once. The license count is omitted on Windows Server
    2008 R2 and if the node's processor data is missing.
    """
    version = license_version(plan, node)
    licenses_per_set = licenses_in_a_set(node, version)
    if licenses_per_set is None or version == "2008r2":
        return pluralize(sets, "set")
    unit = "core license" if at_least(version, "2016") else "license"
    return f"{pluralize(sets, 'set')} ({pluralize(licenses_per_set * sets, unit)})"


@rule(
    Level.ADVICE,
    title="More Windows VMs than one license covers",
    why=(
        "Except with Datacenter edition, one set of licenses covers only a few Windows VMs, and "
        "each node must be licensed for all the VMs that it might run after a failover."
    ),
    remedy=(
        "Use the Product Terms for Windows Server to calculate how many licenses you need, and "
        "compare the cost with that of Datacenter edition."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-ED16"),),
    source_note=(
        "The page gives the number of VMs per license for Windows Server 2016 or later. The core "
        "counts, the rule for failover and the terms of earlier versions come from Microsoft "
        "partners. Microsoft's Product Terms take precedence."
    ),
    facts=("LIC-01", "LIC-02", "LIC-03", "LIC-04", "LIC-05", "LIC-06", "LIC-07", "LIC-08"),
    applies=lambda plan: (
        has_nodes_and_vms(plan)
        and any(vms_per_license_set(plan, node) is not None for node in plan.nodes)
    ),
)
def more_guests_than_one_licence(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report Standard or 2008 R2 Enterprise nodes that need more than one set of licenses.

    An assumed edition is not reported, because it was chosen by comparing the costs.
    """
    for vm in vms_by_guest(plan).get(None, ()):
        yield Unknown(vm_subject(vm), "guest_os")
    if is_assumed(plan, "edition") and not any(node.edition for node in plan.nodes):
        return
    max_vms_by_node = max_guests_by_node(plan)
    nodes_by_need: dict[_LicenseNeed, list[str]] = {}
    for node in plan.nodes:
        if need := _extra_license_need(plan, node, max_vms_by_node[node.name.casefold()]):
            nodes_by_need.setdefault(need, []).append(node.name)
    for need, names in nodes_by_need.items():
        yield Problem("nodes", _describe_need(plan, need, names))


class _LicenseNeed(NamedTuple):
    vm_count: int
    license_name: str
    vms_per_set: int
    sets_text: str


def _extra_license_need(plan: Plan, node: Node, vm_count: int) -> _LicenseNeed | None:
    """Return the licenses that a node needs for its Windows VMs, if one set is not enough."""
    vms_per_set = vms_per_license_set(plan, node)
    edition = license_edition(plan, node)
    if vms_per_set is None or edition is None or not vm_count:
        return None
    # A Standard host with other roles uses up one of the licensed instances (LIC-06).
    host_instances = 1 if plan.host.other_roles and edition == "standard" else 0
    if vm_count + host_instances <= vms_per_set:
        return None
    total_vms = sum(windows_guests(plan).values())
    future_count = with_growth(vm_count, total_vms, plan.capacity.growth_percent)
    sets = math.ceil((future_count + host_instances) / vms_per_set)
    license_name = system_name(license_version(plan, node), edition)
    return _LicenseNeed(
        vm_count, license_name, vms_per_set, describe_license_sets(plan, node, sets)
    )


def _describe_need(plan: Plan, need: _LicenseNeed, nodes: list[str]) -> str:
    vms = pluralize(need.vm_count, "Windows VM")
    if len(nodes) == 1:
        message = f"{nodes[0]} might run {vms}"
    elif len(nodes) == len(plan.nodes) > 2:
        message = f"Each node might run {vms}"
    else:
        message = f"{join_names(nodes)} might each run {vms}"
    if plan.host.other_roles:
        message += " in addition to other roles"
    message += (
        f". {need.license_name} covers {pluralize(need.vms_per_set, 'VM')} per set of licenses, "
        f"so each node needs {need.sets_text}."
    )
    if plan.capacity.growth_percent:
        message += " This count includes the planned growth."
    return message


@rule(
    until("2019", Level.ADVICE),
    title="Hyper-V Server includes no licenses for Windows VMs",
    why="Hyper-V Server is free, but each Windows VM that runs on it needs its own license.",
    remedy="License the Windows VMs on every node where they can run.",
    source=source("PRACTICE"),
    source_note="Microsoft's Product Terms are authoritative.",
    facts=("LIC-09",),
    applies=lambda plan: (
        has_nodes_and_vms(plan)
        and any(plan.edition_of(node) == "hyper_v_server" for node in plan.nodes)
    ),
)
def guests_without_rights(plan: Plan) -> Iterator[Problem | Unknown]:
    number = sum(windows_guests(plan).values())
    if number:
        nodes = [node.name for node in plan.nodes if plan.edition_of(node) == "hyper_v_server"]
        hosts = f"Hyper-V Server on {join_names(nodes)}"
        message = (
            f"{hosts} does not include any guest OS licenses, but the plan contains "
            f"{pluralize(number, 'Windows VM')}."
        )
        yield Problem("nodes", message, plan.oldest_version)
    for vm in vms_by_guest(plan).get(None, ()):
        yield Unknown(vm_subject(vm), "guest_os")


@rule(
    until(VERSIONS[-2], Level.ADVICE),
    title="Guest OS newer than the node's license",
    why=(
        "A Windows Server license covers guests only up to its own version, and a Datacenter host "
        "cannot automatically activate a guest that is newer than the host."
    ),
    remedy=(
        "License the nodes for the newest guest version, and activate the newer guests with KMS "
        "or a MAK. Alternatively, install that version on the nodes."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-AVMA"),),
    source_note=(
        "The linked page lists the guest versions that each host version can activate. Which "
        "versions a license covers is set by Microsoft's Product Terms, which take precedence."
    ),
    facts=("LIC-10", "LIC-15"),
    applies=has_nodes_and_vms,
)
def guests_newer_than_license(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report the nodes that may run a later Windows Server version than their own.

    During a rolling upgrade, the version that the nodes are upgraded to counts.
    """
    for vm in vms_by_guest(plan).get(None, ()):
        yield Unknown(vm_subject(vm), "guest_os")
    nodes_by_versions: dict[tuple[Version, Version], list[Node]] = {}
    for node in plan.nodes:
        installed = version_after(plan, node)
        needed = license_version(plan, node)
        if not at_least(installed, needed):
            nodes_by_versions.setdefault((installed, needed), []).append(node)
    for (installed, needed), nodes in nodes_by_versions.items():
        newer_vms = dict(newer_guests(plan))[needed]
        vm_names = [vm.name for vm in newer_vms if any(may_run(node, vm) for node in nodes)]
        verb = "runs" if len(nodes) == 1 else "run"
        message = (
            f"{join_names(node.name for node in nodes)} {verb} {version_name(installed)} but must "
            f"be licensed for {version_name(needed)}, which is the guest OS of "
            f"{join_names(vm_names)}."
        )
        yield Problem("nodes", message, installed, names_version=True)
