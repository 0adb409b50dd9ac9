"""The small projects with which a week starts."""

from dataclasses import replace
from datetime import timedelta
from functools import cache

from clusterwright import quick_start
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import (
    replace_array,
    replace_servers,
    upgrade_windows,
)
from planner.engine.designer.design import design
from planner.engine.importers.vms.inventory import Inventory, SourceVm
from planner.engine.importers.vms.merge import merge_inventory
from planner.engine.importers.vms.selection import ImportChoices
from planner.engine.schema import MigrationChoices
from planner.services.former_moves.conversion import convert_former_moves
from planner.services.plans.today import create_project
from tests.support.clock import TODAY
from tests.support.kept_hosts import one_kept_host
from tests.support.running import running_cluster


def small_cluster(nodes=2, **answers):
    servers = ["Fabrikam R2, Intel, 2 x 16 cores, 256 GB"] * nodes
    return running_cluster(servers=servers, switches=2, vms="3 x 2/8/400; 3 x 2/4/600", **answers)


@cache
def memory_upgrade():
    change = start_change(small_cluster(nodes=3))
    return replace(change, nodes=tuple(replace(node, memory_gib=512) for node in change.nodes))


@cache
def windows_upgrade():
    """Return an upgrade in two rounds, by way of Windows Server 2019."""
    return upgrade_windows(small_cluster(windows_server="2016"), "2022")


@cache
def replacement():
    """Return a move to AMD servers, for which the VMs stop in a pilot and two waves."""
    change = replace_array(replace_servers(small_cluster()))
    nodes = []
    for node in change.nodes:
        nodes.append(replace(node, processor=replace(node.processor, vendor="amd", model=None)))
    return replace(change, nodes=tuple(nodes))


def export(used_sizes):
    names = ("ERP1", "ERP2", "Files", "Mail", "Print", "Web", "Wiki", "ERP3")
    sizes = {"vcpus": 2, "memory_gib": 4, "together_gib": 400}
    vms = []
    for row, (name, used_gib) in enumerate(zip(names, used_sizes, strict=False), 2):
        vms.append(SourceVm(row, name, host="esx1", used_gib=used_gib, **sizes))
    return Inventory("RVTools", tuple(vms))


def _migration(scenario):
    plan = quick_start({"scenario": scenario, "nodes": 2, "vms": "3 x 2/8/400; 3 x 2/4/600"})
    return replace(plan, migration=MigrationChoices(max_vms_per_wave=3))


@cache
def from_vmware():
    plan = _migration("vmware_migration")
    inventory = export([300, 350, 400, 200, 50, 100])
    merged = merge_inventory(replace(plan, vms=()), inventory, ImportChoices(one_disk=True))
    return design(plan, merged.plan)


@cache
def from_hyper_v():
    return _migration("hyper_v_migration")


@cache
def kept_host():
    """Return a migration with free space for more VMs. If they do not fit, it has no tasks."""
    return one_kept_host(vms="3 x 2/8/50; 3 x 2/4/600", growth=100)


@cache
def from_version_1_4():
    """Return a migration whose settings ``store`` puts beside the plan, as version 1.4.0 did."""
    return replace(_migration("vmware_migration"), migration=None)


def store(project, team, user):
    row = create_project(team=team, plan=project(), by=user)
    if project is from_version_1_4:
        waves = {"first_day": str(TODAY + timedelta(96)), "days_between": 14, "method": "wac"}
        row.moves.create(settings={"waves": waves})
        team.plans.update(separate_move_until=row.version)
        convert_former_moves(team.plans.all())
    return row
