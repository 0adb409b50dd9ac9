"""The small projects with which a week starts. Each function returns a planned change."""

from dataclasses import replace
from functools import cache

from planner.core.baseline import start_change
from planner.designer.planned_changes import replace_array, replace_servers, upgrade_windows
from tests.support.running import running_cluster


def _cluster(nodes=2, **answers):
    servers = ["Fabrikam R2, Intel, 2 x 16 cores, 256 GB"] * nodes
    return running_cluster(servers=servers, switches=2, vms="3 x 2/8/400; 3 x 2/4/600", **answers)


@cache
def memory_upgrade():
    change = start_change(_cluster(nodes=3))
    return replace(change, nodes=tuple(replace(node, memory_gib=512) for node in change.nodes))


@cache
def windows_upgrade():
    """Return an upgrade in two rounds, by way of Windows Server 2019."""
    return upgrade_windows(_cluster(windows_server="2016"), "2022")


@cache
def replacement():
    """Return a move to AMD servers, for which the VMs stop in a pilot and two waves."""
    change = replace_array(replace_servers(_cluster()))
    nodes = []
    for node in change.nodes:
        nodes.append(replace(node, processor=replace(node.processor, vendor="amd", model=None)))
    return replace(change, nodes=tuple(nodes))
