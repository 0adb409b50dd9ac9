"""Marks what a plan only assumes about the running cluster, so that no command acts on it."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from itertools import chain
from typing import Any

from planner.engine.analysis.unnamed_vms import is_unnamed
from planner.engine.change_plan import change_plan
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.paths import Names, find_item, find_value, map_parts, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import devices
from planner.engine.documents.build_steps.command_line import Value, compared, placeholder
from planner.engine.documents.build_steps.guesses import NETWORK_LABELS, Guess, derived, guess
from planner.engine.documents.build_steps.workload.vm_data import vm_names
from planner.engine.documents.change_steps.domain_controllers import with_new_dns_servers
from planner.engine.schema import Network, Vm

# The label of each field's blank. The numbers stand for the names in the value's path.
LABELS = {
    "cluster/name": "cluster name",
    "cluster/organizational_unit": "OU of the nodes",
    "directory/domain": "domain",
    "directory/dns_servers": "DNS server",
    "directory/primary_dns_suffix": "DNS suffix",
    "host/vm_path": "default VM folder",
    "quorum/witness/path": "witness share",
    **NETWORK_LABELS,
    "teams/*/name": "name of {1}",
    "virtual_switches/*/name": "name of {1}",
    "virtual_switches/*/bandwidth_mode": "bandwidth mode of {1}",
    "nodes/*/name": "name of {1}",
    "nodes/*/iscsi_initiator": "IQN of {1}",
    "nodes/*/nics/*/name": "name of {3}",
    "nodes/*/interfaces/*/address": "{3} address of {1}",
    "storage/arrays/*/target": "target name of {2}",
    "storage/volumes/*/name": "name of {2}",
    "vms/*/name": "name of {1}",
}
# A suggestion for one of these may already be in use, or may not exist, on the client's network.
CLIENT_ASSIGNED = ("address", "path")


def with_guesses(state: Plan, plan: Plan) -> Plan:
    """Return a state of the change ``plan`` with its assumed values marked as guesses."""
    common = _mark_fields(replace(state, nodes=(), vms=()), plan)
    common = map_parts(common, "networks/*/dns_servers", partial(_mark_dns_servers, plan, common))
    state = replace(
        common,
        nodes=_mark_items(plan, common, "nodes", state.nodes),
        vms=_mark_items(plan, common, "vms", state.vms),
    )
    state = map_parts(state, "virtual_switches/*/via", partial(_mark_adapter, state))
    return with_new_dns_servers(state, change_plan(plan))


def _mark_fields(state: Plan, plan: Plan, prefix: str = "") -> Plan:
    for pattern, label in LABELS.items():
        if pattern.startswith(prefix):
            state = map_parts(state, pattern, partial(_mark, plan, label))
    return map_parts(state, "nodes/*/interfaces/*/via", partial(_mark_adapter, state))


@once_per_plan
def _marked_items(_plan: Plan) -> dict[Names, dict[str, tuple[Any, Any]]]:
    """Return the cache of ``_mark_items``, which has each plain and marked item by name."""
    return {}


def _mark_items(plan: Plan, common: Plan, field: str, items: Sequence[Any]) -> tuple[Any, ...]:
    """Mark a state's nodes or VMs. A task changes few of them, so most are already marked."""
    adapters = (*(switch.name for switch in common.virtual_switches), *common.team_by_name)
    key = (field, *adapters)
    pairs = dict(_marked_items(plan).get(key, {}))  # Another thread may be marking another state.
    changed = [item for item in items if item.name not in pairs or pairs[item.name][0] is not item]
    if changed:
        state = _mark_fields(with_value(common, field, tuple(changed)), plan, field)
        for plain, marked in zip(changed, getattr(state, field), strict=True):
            pairs[plain.name] = plain, marked
        _marked_items(plan)[key] = pairs
    return tuple([pairs[item.name][1] for item in items])


@once_per_plan
def _vms_by_name(plan: Plan) -> dict[str, Vm]:
    return {vm.name.casefold(): vm for vm in plan.vms}


def _current_value(today: Plan, place: Names) -> Any:
    if place[0] == "vms":  # There can be thousands, which are too many to search.
        return find_value(_vms_by_name(today).get(place[1].casefold()), place[2:])
    return find_value(today, place)


@once_per_plan
def _current_names(plan: Plan) -> dict[str, str]:
    """Map the names that the tasks use for renamed and replaced devices to those of today."""
    names = {device.name: device.former_name for device in devices(plan) if device.former_name}
    return names | {label: name for name, label in change_plan(plan).preparation.labels}


def _mark(plan: Plan, label: str, names: Names, value: Any) -> Any:
    if not value:
        return value
    today = plan.baseline or plan
    label = label.format(*names)
    current_names = _current_names(plan)
    if names[-1] == "name" and value in current_names:  # Windows does not know it by this name
        return guess(value, label)
    row = _vms_by_name(today).get(value.casefold()) if names[0] == "vms" else None
    if row and is_unnamed(today, row):
        return guess(value, label)
    place = tuple(current_names.get(name, name) for name in names)
    if _current_value(today, place) != value:
        is_suggested = names[-1] in CLIENT_ASSIGNED and is_assumed(plan, *names)
        return guess(value, f"new {label}") if is_suggested else value
    if not is_assumed(today, *place):
        return value
    if isinstance(value, tuple):
        return tuple(guess(entry, f"{label} {number}") for number, entry in enumerate(value, 1))
    return guess(value, label)


def _mark_dns_servers(plan: Plan, state: Plan, names: Names, servers: tuple[str, ...]) -> Any:
    """Mark a network's DNS servers, which are as certain as the domain's if they are the same."""
    if servers == state.directory.dns_servers and is_assumed(plan.baseline or plan, *names):
        return state.directory.dns_servers
    return _mark(plan, "{1} DNS server", names, servers)


def _mark_adapter(state: Plan, names: Names, via: str | None) -> str | None:
    """Return a reference to an adapter as a guess if that adapter's name is one."""
    nodes = (find_item(state.nodes, names[1]),) if names[0] == "nodes" else state.nodes
    nics = (nic for node in nodes for nic in node.nics)
    adapter = find_item(chain(state.virtual_switches, state.teams, nics), via or "")
    return derived(via, adapter.name) if via and adapter else via


def with_new_adapter_names(state: Plan) -> Plan:
    """Return a plan of freshly installed nodes, whose NICs and teams get the planned names."""
    for pattern in (
        "nodes/*/nics/*/name",
        "nodes/*/interfaces/*/via",
        "teams/*/name",
        "virtual_switches/*/via",
    ):
        state = map_parts(state, pattern, lambda _, name: name and str(name))
    return state


def existing_virtual_nic(network: Network) -> str:
    """Return the name of a host's virtual NIC, which a plan never records."""
    return guess(network.name, f"virtual NIC for {network.name}")


def individual_vms(plan: Plan) -> dict[str, Vm]:
    """Map the name of each VM to its row, which may stand for several."""
    return {name: vm for vm in plan.vms for name in vm_names(vm)}


def vm_list(names: Sequence[str], label: str) -> Value:
    """Return the names of VMs for ``-in`` or ``-eq``, or one blank if any of them is a guess."""
    if not names or any(isinstance(name, Guess) for name in names):
        return guess(", ".join(names), label)
    return compared(names)


def shown(value: str | None) -> str:
    """Return a value for a sentence, or its blank if it is a guess."""
    return placeholder(value.label).text if isinstance(value, Guess) else value or "not set"
