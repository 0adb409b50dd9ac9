"""Reduces a plan to its *standard design*: what a firm chose, and nothing about the job.

Only the fields in ``KEPT`` survive, so a new field is private until it is listed. List a field only
if it holds a choice, a number, a reference or a product name, or if ``generic_names.py`` replaces
whatever else a user typed there.
"""

from collections.abc import Sequence
from dataclasses import fields, is_dataclass, replace
from typing import Any

from planner.engine.core.editing.assumptions import (
    is_assumed,
    without_garbled_assumptions,
    without_stale_assumptions,
)
from planner.engine.core.editing.plan_templates import for_other_clients
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.hardware.known_hardware.processors import is_processor_model
from planner.engine.core.paths import Names, map_parts, parts_at
from planner.engine.core.plan import Plan
from planner.engine.core.structure import is_part_list
from planner.engine.designer.assumptions import assume_fields, assume_values, with_reason
from planner.engine.designer.edit import HARDWARE_BY_SIZE_FIELD
from planner.engine.designer.generic_names import with_generic_names
from planner.engine.designer.node_copies import NODE_NAME_FIELD, has_usual_count
from planner.engine.designer.reasons import USUAL_NODE_COUNT
from planner.engine.schema import Volume

_ADAPTER = "name card port model speed_gbps certification driver firmware"
_CABLE = "switch switch_port direct_cable"
_DEVICE = "name model site height_units power_watts power_feeds"

_KEPT_BY_CLASS = {
    "Plan": """
        title environment windows_server edition installation network_setup cluster sites site_links
        switches networks teams virtual_switches virtual_sans host nodes storage quorum
        live_migration vms capacity operations""",
    "Cluster": "addressing properties",
    "ClusterProperties": """
        same_subnet_delay_ms same_subnet_threshold cross_subnet_delay_ms cross_subnet_threshold
        csv_cache_mib enforced_anti_affinity""",
    "Site": "name witness_only",
    "SiteLink": "name a b",
    "Switch": f"""
        {_DEVICE} kind fabric max_mtu dcb stacked_with connected_to link_cables uplink_cables""",
    "Network": "name purposes dns_registration metric mtu cluster_use site bandwidth_weight",
    "NicTeam": "name kind mode",
    "VirtualSwitch": "name via type allow_management_os bandwidth_mode sr_iov load_balancing",
    "VirtualSan": "name",
    "Host": """
        system_drive memory_dump power_plan firewall remote_registry smb_bindings credential_guard
        ntlm_blocked automount antivirus antivirus_exclusions hardening numa_spanning smb_priority
        smb_bandwidth_percent heartbeat_priority heartbeat_bandwidth_percent""",
    "Node": f"""
        {_DEVICE} vendor certification processor memory_gib numa_nodes ecc_memory secure_boot tpm
        firmware nics hbas interfaces drives controller_mode gpu_model gpu_count gpu_partitions
        chassis management_switch management_switch_port""",
    "Certification": "status windows_server catalog_url checked_on",
    "Processor": """
        vendor model sockets cores_per_socket threads_per_core x64 hardware_virtualization slat
        dep""",
    "Nic": f"{_ADAPTER} {_CABLE} slot sr_iov rdma team mtu",
    "Hba": f"{_ADAPTER} {_CABLE} kind network npiv virtual_san",
    "Interface": "network via",
    "Drive": "name model media bus count size_gib role firmware",
    "Storage": "type mpio arrays volumes",
    "Mpio": "enabled dsm policy",
    "StorageArray": f"""
        {_DEVICE} type vendor certification persistent_reservations chap ports firmware usable_gib
        registration_limit replicates_to replicated_by automatic_failover runs_on_nodes
        single_subnet single_subnet_support standby_controller""",
    "ArrayPort": "name controller switch switch_port network",
    "Volume": """
        name array size_gib purpose file_system partition_style dynamic_disk resiliency
        mirror_percent bitlocker allocation_unit_kib thin snapshot_reserve_percent
        continuously_available full_control""",
    "Quorum": "witness dynamic_quorum",
    "Witness": "type volume site",
    "LiveMigration": "networks performance simultaneous processor_compatibility",
    "CapacityPolicy": """
        node_failures_to_tolerate host_reserve_gib vcpus_per_core_limit volume_free_percent""",
    "Operations": "updating backup_interval_days management_tool",
    # VMs are kept only on request, and then with the names that they have.
    "Vm": """
        name count vcpus memory_gib dynamic_memory disks more_volumes nics hbas generation priority
        anti_affinity highly_available owners guest_os virtual_tpm dedicated_nic
        virtual_fibre_channel depends_on roles shares_disks""",
    "DynamicMemory": "minimum_gib maximum_gib",
    "VmDisk": "name size_gib volume format kind",
    "VmNic": "name virtual_switch sr_iov",
    "VmHba": "name virtual_san",
}
KEPT = {name: frozenset(field_names.split()) for name, field_names in _KEPT_BY_CLASS.items()}

# These depend on the job, so they become suggestions even where somebody had entered them.
SUGGESTED = (NODE_NAME_FIELD, "storage/volumes/*/name", "storage/volumes/*/size_gib")


def standard_design(
    source: Plan, *, with_vms: bool = False, client_names: Sequence[str | None] = ()
) -> Plan:
    """Return what the next client's plan starts from. Suggested values remain suggestions.

    ``client_names`` are replaced in the texts that are kept, such as models and the names of VMs.
    """
    is_count_suggested = has_usual_count(source)
    source = _with_one_vm_network(source if with_vms else replace(source, vms=()))
    plan = without_broken_references(with_generic_names(_only_kept(source)))
    plan = without_broken_references(for_other_clients(plan, *client_names))
    plan = _without_suggested_sizes(assume_fields(_with_suggestions_of(source, plan), *SUGGESTED))
    return with_reason(plan, NODE_NAME_FIELD, USUAL_NODE_COUNT) if is_count_suggested else plan


def _with_one_vm_network(plan: Plan) -> Plan:
    """Remove the networks that only stand for the further VLANs of a client's VMs."""
    host_networks = {connection.network.name for connection in plan.connections}
    surplus = [
        network
        for network in plan.networks_for("vm")[1:]
        if network.purposes == ("vm",) and network.name not in host_networks
    ]
    networks = tuple(network for network in plan.networks if network not in surplus)
    return replace(plan, networks=networks)


def _without_suggested_sizes(plan: Plan) -> Plan:
    """Clear the sizes that followed the last workload. The designer would keep any that fit."""
    with_processor_model = {
        node.name for node in plan.nodes if is_processor_model(node.processor.model)
    }

    def entered_size(names: Names, size: float | None) -> float | None:
        is_of_model = names[-1] == "cores_per_socket" and names[1] in with_processor_model
        return None if is_assumed(plan, *names) and not is_of_model else size

    def without_size(_: Names, volume: Volume) -> Volume:
        return replace(volume, size_gib=None) if volume.purpose == "csv" else volume

    cleared = map_parts(plan, "storage/volumes/*", without_size)
    for field in HARDWARE_BY_SIZE_FIELD:
        cleared = map_parts(cleared, field, entered_size)
    return without_stale_assumptions(cleared)


def _only_kept(part: Any) -> Any:
    kept_names = KEPT[type(part).__name__]
    values = {}
    for field in fields(part):
        if field.name not in kept_names:
            continue
        value = getattr(part, field.name)
        if is_dataclass(value):
            value = _only_kept(value)
        elif is_part_list(value):
            value = tuple(map(_only_kept, value))
        values[field.name] = value
    return type(part)(**values)


def _with_suggestions_of(source: Plan, plan: Plan) -> Plan:
    """Mark the values that are assumed in ``source``. Items are matched by their position."""
    assumed_values = []
    for assumption in without_garbled_assumptions(source).assumed:
        old_values = parts_at(source, assumption.field)
        new_values = parts_at(plan, assumption.field)  # none, if their list is not kept
        for (old_names, _), (new_names, _) in zip(old_values, new_values, strict=False):
            if is_assumed(source, *old_names):
                assumed_values.append(new_names)
    return assume_values(plan, assumed_values)
