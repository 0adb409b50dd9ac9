"""Derives the cluster's state from the set of operations that are done, whatever their order."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from planner.engine.change_plan.effects.live_paths import inferences
from planner.engine.change_plan.operations.differences import Difference, differences
from planner.engine.change_plan.work import Work
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.paths import Names
from planner.engine.core.plan import Plan
from planner.engine.schema import NicTeam, Node, VirtualSwitch

Edits = Mapping[Names, Any]  # new values by path, where None removes a list item

# A plan defines these once, but they are set on each node.
NODE_SETUP = (
    "host", "networks/*/bandwidth_weight", "storage/mpio", "teams", "virtual_sans",
    "virtual_switches",
)  # fmt: skip
NOT_NODE_SETUP = (
    "host/domain_controller_role", "host/other_roles", "host/system_drive", "host/vm_path",
)  # fmt: skip


@dataclass(eq=False)
class Operation:
    """A task whose place in the order is still open.

    ``needs`` maps its prerequisites to a sentence that says why, or "" if that is obvious. With
    ``ends_old_setup``, the node ``subject`` gets the planned teams and host settings, or leaves.
    """

    work: Work = field(repr=False)
    subject: str
    edits: Edits = field(repr=False)
    ends_old_setup: bool = False
    needs: dict[Operation, str] = field(default_factory=dict, repr=False)


Done = frozenset[Operation]


def edits_of(changes: Iterable[Difference]) -> dict[Names, Any]:
    return {change.names: change.new for change in changes}


def edited(part: Any, edits: Edits) -> Any:
    """Apply all edits in one pass, which keeps thousands of edits to the VM list fast."""
    if not edits:
        return part
    if () in edits:
        return edits[()]
    if part is None:
        return None
    inner_edits: dict[str, dict[Names, Any]] = {}
    for names, value in edits.items():
        inner_edits.setdefault(names[0].casefold(), {})[names[1:]] = value
    if not isinstance(part, tuple):
        values = {name: edited(getattr(part, name), inner) for name, inner in inner_edits.items()}
        return replace(part, **values)
    items = {item.name.casefold(): item for item in part}
    for name, inner in inner_edits.items():
        items[name] = edited(items.get(name), inner)
    return tuple(item for item in items.values() if item is not None)


def with_changed_nodes(state: Plan, other: Plan) -> Plan:
    """Return a state without the nodes that it shares with another, which are usually most."""
    shared = set(map(id, other.nodes))
    return replace(state, nodes=tuple(node for node in state.nodes if id(node) not in shared))


class States:
    """The states between two clusters. Operations on the same values are listed in their order."""

    def __init__(self, start: Plan, target: Plan, operations: Sequence[Operation]) -> None:
        self.start = start
        self.target = target
        self.operations = operations
        self.inferences = inferences(start) | inferences(target)
        self.setup_changes = tuple(
            change
            for change in differences(start, replace(target, vms=start.vms))
            if change.is_in(*NODE_SETUP) and not change.is_in(*NOT_NODE_SETUP)
        )
        self._edited: dict[Done, Plan] = {frozenset(): start}
        self._states: dict[Done, Plan] = {frozenset(): start}

    def after(self, done: Done) -> Plan:
        if done not in self._states:
            self._states[done] = self.completed(self._with_setup(self._with_edits(done), done))
        return self._states[done]

    def with_new_setup(self, plan: Plan) -> Plan:
        changed: Plan = edited(plan, edits_of(self.setup_changes))
        return changed

    def completed(self, plan: Plan) -> Plan:
        """Give a state the networks that its ports use, and drop references to absent parts."""
        in_use = _networks_in_use(plan)
        retired = _networks_in_use(self.start) - in_use - self.target.network_by_name.keys()
        networks = {key: item for key, item in plan.network_by_name.items() if key not in retired}
        for key, network in self.target.network_by_name.items():
            if key in in_use:
                networks.setdefault(key, network)
        plan = replace(plan, networks=tuple(networks.values()))
        if plan.vms is self.start.vms and _vm_targets(self.start) <= _vm_targets(plan):
            hardware = without_broken_references(replace(plan, vms=(), recovery=()))
            return replace(hardware, vms=plan.vms, recovery=plan.recovery)
        return without_broken_references(plan)

    def _with_edits(self, done: Done) -> Plan:
        plan = self.start
        applied: Done = frozenset()
        for operation in self.operations:
            if operation in done:
                applied |= {operation}
                if applied not in self._edited:
                    self._edited[applied] = edited(plan, operation.edits)
                plan = self._edited[applied]
        return plan

    def _with_setup(self, plan: Plan, done: Done) -> Plan:
        rollout = [operation for operation in self.operations if operation.ends_old_setup]
        if not self.setup_changes or done.isdisjoint(rollout):
            return plan
        waiting = {
            operation.subject
            for operation in rollout
            if operation not in done and operation.work.kind != "add_node"
        }
        new_setup = self.with_new_setup(plan)
        return _with_both_setups(plan, new_setup, waiting) if waiting else new_setup


def _networks_in_use(plan: Plan) -> set[str]:
    names = [port.network for array in plan.storage.arrays for port in array.ports]
    names += [address.network for address in plan.cluster.addresses]
    for node in plan.nodes:
        names += [interface.network for interface in node.interfaces]
        names += [hba.network for hba in node.hbas]
    return {name.casefold() for name in names if name}


def _vm_targets(plan: Plan) -> set[tuple[type, str]]:
    """Return the parts that a VM can refer to."""
    parts: list[Any] = [*plan.nodes, *plan.storage.volumes, *plan.virtual_switches]
    parts += [*plan.virtual_sans, *(nic for node in plan.nodes for nic in node.nics)]
    return {(type(part), part.name) for part in parts}


def _with_both_setups(old: Plan, new: Plan, waiting: set[str]) -> Plan:
    """Describe a cluster in which only the ``waiting`` nodes still have the old setup.

    The old settings apply until the last node has changed. A virtual switch whose uplink differs
    between the nodes gets a team that stands for either uplink, so that the cabling stays true.
    """
    teams = new.team_by_name | old.team_by_name
    switches = new.virtual_switch_by_name | old.virtual_switch_by_name
    nodes = list(old.nodes)
    for key, switch in new.virtual_switch_by_name.items():
        if switch.via == switches[key].via:
            continue
        team = _uplink_team(old, new, switch)
        teams[team.name.casefold()] = team
        switches[key] = replace(switches[key], via=team.name)
        for index, node in enumerate(old.nodes):
            uplink = (old if node.name in waiting else new).nics_below(node, switch.name).nics
            nodes[index] = _with_members(nodes[index], {nic.name for nic in uplink}, team)
    sans = {san.name.casefold(): san for san in (*new.virtual_sans, *old.virtual_sans)}
    return replace(
        old,
        nodes=tuple(nodes),
        teams=tuple(teams.values()),
        virtual_switches=tuple(switches.values()),
        virtual_sans=tuple(sans.values()),
    )


def _uplink_team(old: Plan, new: Plan, switch: VirtualSwitch) -> NicTeam:
    key = (switch.via or "").casefold()
    if key in new.team_by_name and key not in old.team_by_name:
        return new.team_by_name[key]
    return NicTeam(name=f"{switch.name} uplink", kind="set", mode="switch_independent")


def _with_members(node: Node, names: set[str], team: NicTeam) -> Node:
    nics = tuple(replace(nic, team=team.name) if nic.name in names else nic for nic in node.nics)
    return replace(node, nics=nics)
