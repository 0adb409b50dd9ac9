"""Divides a migration's hosts, applications and waves among the clusters of a split plan."""

from collections.abc import Collection, Iterator
from dataclasses import replace

from planner.engine.analysis.placement.model import instance_names
from planner.engine.core.plan import Plan, with_migration
from planner.engine.core.running.kept_hosts import described_hosts
from planner.engine.importers.vms.inventory import Inventory
from planner.engine.importers.vms.old_hosts import HostNames, hosts_in_use
from planner.engine.schema import Application, MigrationChoices, OldHost, OwnWork
from planner.engine.vm_moves.groups import matches_any


def with_share_of_migration(cluster: Plan, whole: Plan, inventory: Inventory) -> Plan:
    """Give one ``cluster`` the client's calendar, and the choices of ``whole`` about its VMs."""
    names = {name.casefold() for vm in cluster.vms for name in (vm.name, *instance_names(vm))}
    waves = []
    for wave in whole.work.waves:
        if vms := tuple(name for name in wave.vms if name.casefold() in names):
            waves.append(replace(wave, vms=vms))
    work = OwnWork(
        window=whole.work.window,
        closed=whole.work.closed,
        holidays=whole.work.holidays,
        copy_gb_per_hour=whole.work.copy_gb_per_hour,
        waves=tuple(waves),
        even_waves=whole.work.even_waves,
    )
    choices = whole.migration or MigrationChoices()
    hosts = tuple(_hosts(cluster, whole, inventory))
    places = {None, *(host.name for host in hosts)}
    choices = replace(
        choices,
        applications=tuple(_applications(choices, names)),
        hosts=hosts,
        retired_vms=tuple(
            vm for vm in choices.retired_vms if not vm.source or vm.source.host in places
        ),
    )
    return with_migration(replace(cluster, work=work), choices)


def _applications(choices: MigrationChoices, names: Collection[str]) -> Iterator[Application]:
    for application in choices.applications:
        if patterns := tuple(pattern for pattern in application.vms if matches_any(pattern, names)):
            yield replace(application, vms=patterns)


def _hosts(cluster: Plan, whole: Plan, inventory: Inventory) -> Iterator[OldHost]:
    """Yield the hosts that run the cluster's VMs, and those that may do so."""
    own_hosts, used_hosts = hosts_in_use(cluster.vms), hosts_in_use(whole.vms)
    host_names = HostNames(whole)
    old_cluster_by_host = {host_names.planned(host.name): host.cluster for host in inventory.hosts}
    vm_names = {vm.name.casefold() for vm in cluster.vms}
    old_clusters = {row.cluster for row in inventory.machines if row.name.casefold() in vm_names}
    for host in described_hosts(whole):
        old_cluster = old_cluster_by_host.get(host.name)
        if host.name.casefold() in used_hosts:
            is_source = host.name.casefold() in own_hosts
        else:
            is_source = not old_cluster or not old_clusters.isdisjoint((old_cluster, ""))
        if is_source:
            yield host
