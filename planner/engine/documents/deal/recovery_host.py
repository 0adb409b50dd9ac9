"""Sizes the host that receives the replicas, and counts its licenses."""

from collections.abc import Iterator
from dataclasses import replace
from math import ceil
from typing import NamedTuple

from planner.engine.analysis.capacity.licenses import (
    CORES_IN_A_PACK,
    MIN_CORES,
    RIGHTS_OF_STANDARD,
    needs_rights,
)
from planner.engine.analysis.recovery import replica_groups, vms_in
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import VERSIONS, Plan, at_least
from planner.engine.core.text.formatting import gib, pluralize, storage_size
from planner.engine.core.text.labels import system_name, version_name
from planner.engine.core.workload.vms import total_load
from planner.engine.documents.deal.software import license_version
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.licenses import SMALL_PACK
from planner.engine.offers.materials import Material, join_details
from planner.engine.offers.other_servers import other_server
from planner.engine.schema import Vm
from planner.engine.schema.fields import Edition
from planner.engine.sizing.licenses import ClusterLicenses
from planner.engine.sizing.prices import LICENSE_PRICES

RECOVERY_HOST = "Recovery host"
VCPUS_PER_CORE = 4
CORE_STEP = 8
MEMORY_STEP_GIB = 32
HEADROOM = 1.25  # for the host itself, recovery points and test copies


class RecoveryHost(NamedTuple):
    """A host with ``cores``, for replicas with this much memory and disk space."""

    cores: int
    vm_memory_gib: float
    vm_disks_gib: float

    @property
    def size(self) -> str:
        parts = [f"{self.cores} cores"]
        if self.vm_memory_gib:
            steps = ceil(self.vm_memory_gib * HEADROOM / MEMORY_STEP_GIB)
            parts.append(f"{gib(steps * MEMORY_STEP_GIB)} of memory")
        if self.vm_disks_gib:
            parts.append(f"at least {storage_size(self.vm_disks_gib * HEADROOM)} usable")
        return ", ".join(parts)


@once_per_plan
def recovery_host(plan: Plan) -> RecoveryHost | None:
    """Return the one host that all of an option's clusters share, if they need one."""
    vms = vms_to_protect(plan)
    if not vms:
        return None
    load = total_load(replace(plan, vms=vms))
    suggested_cores = max(MIN_CORES, CORE_STEP * ceil(load.vcpus / VCPUS_PER_CORE / CORE_STEP))
    disks_gib = sum(vm.count * (disk.size_gib or 0) for vm in vms for disk in vm.disks)
    cores = other_server(plan, "recovery_host").cores or suggested_cores
    return RecoveryHost(cores, load.memory_gib, disks_gib)


def required_system(plan: Plan) -> str:
    """Name what a recovery host must run, because it cannot start VMs of a later version."""
    versions = (cluster.node_versions[-1] for _, cluster in clusters_of(plan))
    return f"{version_name(max(versions, key=VERSIONS.index))} or later"


def recovery_lines(plan: Plan) -> Iterator[Material]:
    host = recovery_host(plan)
    if host is None:
        return
    server = other_server(plan, "recovery_host")
    yield Material(
        "Servers",
        RECOVERY_HOST,
        1,
        join_details(server.model, host.size, f"for {required_system(plan)}"),
        devices=(server.name,) if server.name else (),
        supplies="recovery_host",
    )
    yield _license_line(plan, host)


def _license_line(plan: Plan, host: RecoveryHost) -> Material:
    """License the host in the edition that costs less. A VM with an unknown system counts."""
    vms = vms_to_protect(plan)
    guests = sum(vm.count for vm in vms if not vm.guest_os or needs_rights(vm.guest_os))
    packs = ceil(max(MIN_CORES, host.cores) / CORES_IN_A_PACK)
    sets = max(1, ceil(guests / RIGHTS_OF_STANDARD))
    cores = packs * CORES_IN_A_PACK
    licenses = ClusterLicenses(guests, standard_cores=sets * cores, datacenter_cores=cores)
    edition: Edition = licenses.cheaper(LICENSE_PRICES)
    version = license_version(plan)
    if not at_least(version, "2016"):  # Older versions were not licensed by core.
        version = VERSIONS[-1]
    return Material(
        "Licenses",
        f"{system_name(version, edition)} for the recovery host, {SMALL_PACK}",
        licenses.cores(edition) // CORES_IN_A_PACK,
        f"For {cores} cores and {pluralize(guests, 'Windows Server VM')}",
        supplies="recovery_license",
    )


@once_per_plan
def vms_to_protect(plan: Plan) -> tuple[Vm, ...]:
    """Return the VMs that replicate to a site that has no recovery host yet."""
    vms: list[Vm] = []
    for _, cluster in clusters_of(plan):
        if cluster.is_existing and not cluster.is_change:
            continue
        groups_today = replica_groups(cluster.baseline) if cluster.baseline else []
        sites = {group.site_key for group in groups_today}
        groups = replica_groups(cluster)
        vms += vms_in(cluster, (group for group in groups if not _has_host(group.site_key, sites)))
    return tuple(vms)


def _has_host(site: str, sites_today: set[str]) -> bool:
    """Return whether VMs already replicate to a site. An unnamed site may be any of them."""
    if not site:
        return bool(sites_today)
    return site in sites_today or "" in sites_today
