"""Fills in a plan's old hosts from an export, without changing what somebody entered."""

from collections.abc import Iterable, Mapping
from dataclasses import replace

from planner.engine.core.hardware.known_hardware.unknown_models import processor_vendor
from planner.engine.core.plan import Plan, with_migration
from planner.engine.core.running.kept_hosts import existing_hosts
from planner.engine.core.text.computer_names import computer_name
from planner.engine.importers.vms.inventory import Inventory, SourceHost, SourceVm
from planner.engine.schema import MigrationChoices, OldHost, Processor, Vm


class HostNames:
    """Finds an exported host in a plan, where it may have been entered without its domain."""

    def __init__(self, plan: Plan) -> None:
        self._names = {host.name.casefold(): host.name for host in _hosts(plan)}
        self._full_names = {computer_name(key): name for key, name in self._names.items()}

    def planned(self, name: str) -> str:
        """Return the host's name in the plan, or ``name`` if it is not there."""
        key = name.casefold()
        entered_name = self._names.get(key) or self._names.get(computer_name(key))
        return entered_name or self._full_names.get(key, name)


def with_old_hosts(plan: Plan, inventory: Inventory, rows: Mapping[str, SourceVm]) -> Plan:
    """Add the hosts of the clusters that ``rows`` come from, before their VMs get a source.

    A host that a VM's source already names is not added again, because somebody has removed it.
    """
    names = HostNames(plan)
    earlier_hosts = hosts_in_use(plan.vms)
    earlier_vms = {vm.name for vm in plan.vms if vm.source}
    exported = {host.name.casefold(): host for host in inventory.hosts if host.name}
    listed_clusters = {host.cluster for host in exported.values()}
    new_hosts, new_clusters = set(), set()
    for vm_name, row in rows.items():
        if row.host:
            if row.cluster not in listed_clusters:
                exported.setdefault(row.host.casefold(), SourceHost(row.host, row.cluster))
            if names.planned(row.host).casefold() not in earlier_hosts:
                new_hosts.add(row.host.casefold())
                new_clusters.add(row.cluster)
        elif vm_name not in earlier_vms and "physical" not in row.traits:
            new_clusters.add(row.cluster)
    if not any(row.cluster for row in inventory.machines) and new_clusters:
        new_clusters = {host.cluster for host in exported.values()}  # Any host may run them.

    hosts = {host.name: host for host in _hosts(plan)}
    described = {host.name: host for host in existing_hosts(plan)}
    for key, host in exported.items():
        name = names.planned(host.name)
        is_new = key in new_hosts or host.cluster in new_clusters
        if name in hosts or (is_new and not {key, computer_name(key)} & earlier_hosts):
            stored = hosts.get(name, OldHost(name=name))
            known = described[name] if stored.becomes_node else stored
            filled = _filled_in(known, host)
            hosts[name] = stored if filled == known else filled
    return _with_hosts(plan, hosts.values())


def without_vacated_hosts(before: Plan, after: Plan) -> Plan:
    """Remove the hosts whose VMs have all left the plan, unless somebody has described them."""
    vacated = hosts_in_use(before.vms) - hosts_in_use(after.vms)
    hosts = []
    for host in _hosts(after):
        has_entered_values = (
            host.windows_server
            or host.in_domain is not None
            or host.becomes_node
            or host.boot_device
        )
        if has_entered_values or host.name.casefold() not in vacated:
            hosts.append(host)
    return _with_hosts(after, hosts)


def hosts_in_use(vms: Iterable[Vm]) -> set[str]:
    """Return the case-folded names of the hosts that are known to run any of the VMs."""
    return {vm.source.host.casefold() for vm in vms if vm.source and vm.source.host}


def _hosts(plan: Plan) -> tuple[OldHost, ...]:
    return plan.migration.hosts if plan.migration else ()


def _with_hosts(plan: Plan, hosts: Iterable[OldHost]) -> Plan:
    choices = replace(plan.migration or MigrationChoices(), hosts=tuple(hosts))
    return with_migration(plan, choices)


def _filled_in(host: OldHost, exported: SourceHost) -> OldHost:
    model = exported.model
    if model and exported.vendor.casefold() not in model.casefold():
        model = f"{exported.vendor} {model}"
    return replace(
        host,
        model=host.model or model or None,
        processor=host.processor or _processor(exported),
        memory_gib=host.memory_gib or exported.memory_gib,
    )


def _processor(host: SourceHost) -> Processor | None:
    processor = Processor(
        vendor=processor_vendor(host.processor),
        model=host.processor or None,
        sockets=host.sockets,
        cores_per_socket=host.cores // host.sockets if host.cores and host.sockets else None,
    )
    return None if processor == Processor() else processor
