"""Says in a few words how a planned change differs from the running cluster, for each step."""

from collections.abc import Iterator, Sequence

from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.value_changes import ValueChange, changes
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import Device, existing_device, renamed_baseline
from planner.engine.core.running.purchase_marks import MARK_FIELDS
from planner.engine.core.text.formatting import gib, pluralize, storage_size
from planner.engine.core.text.labels import SHORT_VERSIONS

NO_CHANGE = "No change"
MINUS = "\N{MINUS SIGN}"
MAX_PHRASES = 2
# The step of a value is decided by the last field in its path that is listed here.
FIELDS = {
    "workload": "vms capacity",
    "nodes": "nodes",
    "storage": "storage quorum hbas drives virtual_sans volume more_volumes",
    "networking": """
        nics interfaces switches teams virtual_switches networks live_migration network_setup
        switch switch_port cable management_switch management_switch_port management_cable
    """,
    "addresses": "cluster directory address management_address subnet vlan gateway dns_servers",
    "": "certification former_name replacement upgrade_from windows_server properties",
}
STEP_BY_FIELD = {field: slug for slug, fields in FIELDS.items() for field in fields.split()}
STEP_BY_FIELD |= dict.fromkeys(MARK_FIELDS, "")


@once_per_plan
def differences(plan: Plan) -> dict[str, str]:
    """Return a note such as "+1 switch" by step, for the steps that describe the cluster."""
    if not plan.is_change:
        return {}
    today = renamed_baseline(plan)
    changed_steps = {_step_of(change) for change in changes(today, plan)}
    phrases_by_step = {
        "workload": _workload(today, plan),
        "nodes": _nodes(today, plan),
        "storage": _storage(today, plan),
        "networking": _networking(today, plan),
        "addresses": _addresses(today, plan),
    }
    notes = {}
    for slug, phrases in phrases_by_step.items():
        note = ", ".join(list(phrases)[:MAX_PHRASES])
        notes[slug] = note or ("Changed" if slug in changed_steps else NO_CHANGE)
    if today.windows_server != plan.windows_server:
        old_version = SHORT_VERSIONS[today.windows_server]
        notes["project"] = f"{old_version} to {SHORT_VERSIONS[plan.windows_server]}"
    return notes


def _step_of(change: ValueChange) -> str:
    for field in reversed(change.field.split("/")):
        if field in STEP_BY_FIELD:
            return STEP_BY_FIELD[field]
    return ""


def _sign(difference: float) -> str:
    return "+" if difference > 0 else MINUS


def _count(difference: int, noun: str) -> Iterator[str]:
    if difference:
        yield _sign(difference) + pluralize(abs(difference), noun)


def _devices(plan: Plan, old: Sequence[Device], new: Sequence[Device], noun: str) -> Iterator[str]:
    added = sum(existing_device(plan, device) is None for device in new)
    retired = len(old) + added - len(new)
    if added and retired:
        yield pluralize(added, f"new {noun}")
    else:
        yield from _count(added - retired, noun)


def _workload(today: Plan, plan: Plan) -> Iterator[str]:
    return _count(sum(vm.count for vm in plan.vms) - sum(vm.count for vm in today.vms), "VM")


def _nodes(today: Plan, plan: Plan) -> Iterator[str]:
    yield from _devices(plan, today.nodes, plan.nodes, "node")
    memory_gib = 0.0
    cores = 0
    for node in plan.nodes:
        old = existing_device(plan, node)
        if old and old.memory_gib and node.memory_gib:
            memory_gib += node.memory_gib - old.memory_gib
        if old and old.processor.cores and node.processor.cores:
            cores += node.processor.cores - old.processor.cores
    if memory_gib:
        yield _sign(memory_gib) + gib(abs(memory_gib))
    yield from _count(cores, "core")


def _storage(today: Plan, plan: Plan) -> Iterator[str]:
    yield from _devices(plan, today.storage.arrays, plan.storage.arrays, "array")
    usable_gib = 0.0
    for array in plan.storage.arrays:
        old = existing_device(plan, array)
        if old and old.usable_gib and array.usable_gib:
            usable_gib += array.usable_gib - old.usable_gib
    if usable_gib:
        yield _sign(usable_gib) + storage_size(abs(usable_gib))
    yield from _count(len(plan.storage.volumes) - len(today.storage.volumes), "volume")


def _networking(today: Plan, plan: Plan) -> Iterator[str]:
    yield from _devices(plan, today.switches, plan.switches, "switch")
    cards = 0
    for node in plan.nodes:
        if old := existing_device(plan, node):
            cards += len({nic.card for nic in node.nics}) - len({nic.card for nic in old.nics})
    yield from _count(cards, "card")


def _addresses(today: Plan, plan: Plan) -> Iterator[str]:
    yield from _count(len(plan.networks) - len(today.networks), "network")
    if renamed := sum(bool(node.former_name) for node in plan.nodes):
        yield pluralize(renamed, "new name")
