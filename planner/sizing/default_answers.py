"""The default for each of the wizard's questions. Some defaults depend on earlier answers."""

from collections.abc import Callable, Iterable
from dataclasses import replace
from math import ceil
from typing import Any

from planner.core.plan import VERSIONS, at_least
from planner.rules.checks.nodes.nodes import (
    MAX_NODES,
    MAX_NODES_IN_2008_R2,
    MAX_NODES_OF_A_POOL,
)
from planner.rules.team_policy import TeamPolicy
from planner.schema import Vm
from planner.schema.fields import Version
from planner.sizing.answers import Answers, NicKind, StorageType, VmKind
from planner.sizing.defaults import capacity_policy

DOMAIN, SUBNET = "corp.example.com", "10.0.0.0/24"
USUAL_NODES = 3
USUAL_NIC_PORTS = 4
# Beyond these loads per node, adding a node is preferred to a larger server.
LARGE_NODE_GIB, LARGE_NODE_CORES = 900, 64
FIRST_VERSION: dict[StorageType, Version] = {
    "iscsi": "2008r2",
    "fibre_channel": "2008r2",
    "storage_spaces_direct": "2016",
    "smb": "2012",
    "sas": "2008r2",
}
DECIDE_THE_LAYOUT = ("windows_server", "environment", "storage", "nics")
IN_CAPACITY_POLICY = {
    "failures": "node_failures_to_tolerate",
    "vcpus_per_core_limit": "vcpus_per_core_limit",
    "volume_free_percent": "volume_free_percent",
}


def storage_types(version: Version) -> list[StorageType]:
    """Return the storage types that a Windows Server version supports, most common first."""
    return [kind for kind, first in FIRST_VERSION.items() if at_least(version, first)]


def max_nodes(answers: Answers) -> int:
    if answers.windows_server == "2008r2":
        return MAX_NODES_IN_2008_R2
    return MAX_NODES_OF_A_POOL if answers.storage == "storage_spaces_direct" else MAX_NODES


def _vms(answers: Answers) -> tuple[VmKind, ...]:
    is_limited = answers.windows_server == "2008r2"  # to four vCPUs per VM
    return (
        VmKind(name="Small", count=30, vcpus=2, memory_gib=8, disk_gib=100),
        VmKind(name="Medium", count=6, vcpus=4, memory_gib=16, disk_gib=200),
        VmKind(name="Large", count=2, vcpus=4, memory_gib=32, disk_gib=500)
        if is_limited
        else VmKind(name="Large", count=2, vcpus=8, memory_gib=64, disk_gib=500),
    )


def _nodes(answers: Answers) -> int:
    policy = capacity_policy(answers)
    growth = 1 + policy.growth_percent / 100
    memory_gib = sum(vm.count * (vm.memory_gib or 0) for vm in answers.vms)
    vcpus = sum(vm.count * (vm.vcpus or 0) for vm in answers.vms)
    cores = vcpus / (policy.vcpus_per_core_limit or 1)
    running = ceil(growth * max(memory_gib / LARGE_NODE_GIB, cores / LARGE_NODE_CORES))
    return min(max(USUAL_NODES, max(running, 2) + answers.failures), max_nodes(answers))


def _nics(answers: Answers) -> tuple[NicKind, ...]:
    speed_gbps = 25 if at_least(answers.windows_server, "2016") else 10
    uses_rdma = answers.storage == "storage_spaces_direct"
    return ((speed_gbps, "iwarp" if uses_rdma else "none"),) * USUAL_NIC_PORTS


def _subnet(answers: Answers) -> str:
    """Return an example subnet that has no address of an imported VM."""
    addresses = (nic.address for vm in answers.vms if isinstance(vm, Vm) for nic in vm.nics)
    taken = {each.rpartition(".")[0] for each in addresses if each}
    return next((f"10.{n}.0.0/24" for n in range(256) if f"10.{n}.0" not in taken), SUBNET)


# Each default comes after the answers that it depends on.
DEFAULTS: dict[str, Callable[[Answers], Any]] = {
    "windows_server": lambda _: VERSIONS[-1],
    "environment": lambda _: "production",
    "vms": _vms,
    "growth_percent": lambda _: 10,
    "failures": lambda _: 1,
    "storage": lambda _: "iscsi",
    "nodes": _nodes,
    "nics": _nics,
    "domain": lambda _: DOMAIN,
    "subnet": _subnet,
}


def default_answers(**given: Any) -> Answers:
    """Return the ``given`` answers, with the default for every other question."""
    empty = Answers(
        client="",
        windows_server=VERSIONS[-1],
        nodes=0,
        nics=(),
        storage="iscsi",
        vms=(),
        domain="",
        subnet="",
    )
    return _with_defaults(replace(empty, **given), DEFAULTS.keys() - given.keys())


def follow_defaults(before: Answers, after: Answers) -> Answers:
    """Return ``after`` with the answers that are still at their default brought up to date.

    For example, the default VMs get fewer vCPUs when the version changes to 2008 R2.
    """
    if "layout" in after.defaults and any(
        getattr(before, name) != getattr(after, name) for name in DECIDE_THE_LAYOUT
    ):
        after = replace(after, layout=None)
    names = after.defaults & DEFAULTS.keys()
    return _with_defaults(after, (e for e in names if getattr(before, e) == DEFAULTS[e](before)))


def with_team_policy(answers: Answers, policy: TeamPolicy) -> Answers:
    """Return the answers with the team's capacity requirements, wherever those are stricter."""
    usual = capacity_policy(answers)
    strict = policy.tighten(usual)
    given = {
        answer: getattr(strict, field)
        for answer, field in IN_CAPACITY_POLICY.items()
        if getattr(strict, field) != getattr(usual, field)
    }
    if "failures" in given:  # at least one node keeps running
        given["failures"] = min(given["failures"], max_nodes(answers) - 1)
    return follow_defaults(answers, answers.given(**given))


def _with_defaults(answers: Answers, names: Iterable[str]) -> Answers:
    wanted = frozenset(names)
    for name, default in DEFAULTS.items():
        if name in wanted:
            answers = replace(answers, **{name: default(answers)})
    return replace(answers, defaults=answers.defaults | wanted)
