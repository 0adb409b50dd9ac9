"""Ordering of findings within one level, so that causes come before their effects.

Early design decisions explain many later findings. Rules are therefore sorted by topic, and within
a topic in the order of their module. ``FOLLOWS`` lists the exceptions.
"""

from collections.abc import Collection
from functools import cache

from planner.engine.rules.base import RULES

_ORDER = """
plausible platform lifecycle upgrade membership directory domain_controllers identity nodes hardware
host hardening firmware updates certification
adapters teams aggregation sr_iov network subnets addresses routing traffic roles heartbeat roce
rdma backbone bandwidth transfer migration uplinks cabling redundancy
storage hosted s2d drives sas array_ports iscsi fabrics paths multipath wwpns controllers campus
resiliency pool volumes partitions smb mount_points reach
witness witness_place voters quorum
vms guest_systems guests guest_networks dynamic_memory disks virtual_fibre_channel placement owners
start_order capacity processors space reserve fitting hosting
licensing operations protection replication sites survival
single_points
"""
TOPICS = tuple(_ORDER.split())

# Maps a rule to the rules that explain its findings, and so come first if they have findings too.
FOLLOWS = {
    "capacity.too-little-memory": ("capacity.too-many-vms",),
    "capacity.too-little-memory-after-failures": (
        "nodes.too-few-nodes",
        "reserve.no-node-left",
        "capacity.csv-cache-too-large",
    ),
    "capacity.vm-larger-than-any-node": ("vms.too-much-memory",),
    "controllers.boot-disk-too-large": ("disks.too-large",),
    "fabrics.wrong-kind-of-switch": ("paths.no-hba",),
    "network.single-cluster-network": ("roles.heartbeat-closed-to-cluster",),
    "platform.mixed-versions": ("lifecycle.no-rolling-upgrade",),
    "pool.volumes-beyond-drives": ("pool.volume-too-large",),
    "processors.more-vcpus-than-any-node": ("vms.too-many-vcpus",),
    "processors.too-many-vcpus-after-failures": ("nodes.too-few-nodes", "reserve.no-node-left"),
    "resiliency.fewer-copies-than-failures": ("reserve.no-node-left",),
    "space.volume-overfull": ("capacity.too-many-vms",),
    "start_order.waits-for-lower-priority": (
        "operations.name-servers-start-late",
        "vms.wait-for-each-other",
    ),
    "vms.old-generation": ("disks.old-format",),
}


@cache
def _sort_keys() -> dict[str, tuple[int, int]]:
    """Map each rule ID to its default sort key: (topic position, rule position in ``RULES``).

    A rule's topic is the part of its ID before the dot. ``TOPICS`` gives the order of the topics,
    and topics that it does not list come last.
    """
    topics = {topic: index for index, topic in enumerate(TOPICS)}
    return {
        rule_id: (topics.get(rule_id.partition(".")[0], len(topics)), index)
        for index, rule_id in enumerate(RULES)
    }


def order_by_cause(rules: Collection[str]) -> list[str]:
    """Return the rule IDs sorted so that rules about causes precede rules about their effects.

    ``rules`` holds the IDs of the rules that reported findings of the same severity.
    """
    ordered: dict[str, None] = {}

    def add_after_causes(rule_id: str) -> None:
        for cause in FOLLOWS.get(rule_id, ()):
            if cause in rules and cause not in ordered:
                add_after_causes(cause)
        ordered[rule_id] = None

    for rule_id in sorted(rules, key=_sort_keys().__getitem__):
        if rule_id not in ordered:
            add_after_causes(rule_id)
    return list(ordered)
