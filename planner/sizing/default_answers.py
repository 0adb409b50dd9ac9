"""The default for each of the wizard's questions. Some defaults depend on earlier answers."""

from collections.abc import Callable, Iterable
from dataclasses import replace
from math import ceil
from typing import Any

from planner.core.derived_values import total_growth_percent
from planner.core.plan import VERSIONS, at_least
from planner.rules.checks.nodes.nodes import (
    MAX_NODES,
    MAX_NODES_IN_2008_R2,
    MAX_NODES_OF_A_POOL,
)
from planner.schema.fields import Version
from planner.sizing.answers import Answers, NicKind, StorageType, VmKind

DOMAIN, SUBNET = "corp.example.com", "10.0.0.0/24"
USUAL_NODES = 3
USUAL_NIC_PORTS = 4
# Beyond these loads per node, adding a node is preferred to a larger server.
LARGE_NODE_GIB, LARGE_NODE_VCPUS = 900, 256
FIRST_VERSION: dict[StorageType, Version] = {
    "iscsi": "2008r2",
    "fibre_channel": "2008r2",
    "storage_spaces_direct": "2016",
    "smb": "2012",
    "sas": "2008r2",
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
    growth = 1 + total_growth_percent(answers.growth_percent) / 100
    memory_gib = sum(vm.count * (vm.memory_gib or 0) for vm in answers.vms)
    vcpus = sum(vm.count * (vm.vcpus or 0) for vm in answers.vms)
    running = ceil(growth * max(memory_gib / LARGE_NODE_GIB, vcpus / LARGE_NODE_VCPUS))
    return min(max(USUAL_NODES, max(running, 2) + answers.failures), max_nodes(answers))


def _nics(answers: Answers) -> tuple[NicKind, ...]:
    speed_gbps = 25 if at_least(answers.windows_server, "2016") else 10
    uses_rdma = answers.storage == "storage_spaces_direct"
    return ((speed_gbps, "iwarp" if uses_rdma else "none"),) * USUAL_NIC_PORTS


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
    "subnet": lambda _: SUBNET,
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
    return _with_defaults(
        after, (name for name in after.defaults if getattr(before, name) == DEFAULTS[name](before))
    )


def _with_defaults(answers: Answers, names: Iterable[str]) -> Answers:
    wanted = frozenset(names)
    for name, default in DEFAULTS.items():
        if name in wanted:
            answers = replace(answers, **{name: default(answers)})
    return replace(answers, defaults=answers.defaults | wanted)
