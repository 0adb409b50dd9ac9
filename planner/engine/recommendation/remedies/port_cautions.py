"""Says what a new port layout is, and what to check first. The change plan has the cabling."""

from collections import Counter
from collections.abc import Iterator

from planner.engine.analysis.network_layout.cables import port_groups
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import PartIndex, parts_at
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, gbps, pluralize
from planner.engine.designer.networks.teaming import switches_open_to_vms
from planner.engine.recommendation.remedies.storage_paths import host_port_instructions


def cautions(before: Plan, after: Plan) -> tuple[str, ...]:
    return (
        *_layout(after),
        *_live_migration(before, after),
        *_matching_cards(before, after),
        *dict.fromkeys(_unnamed_teammates(before, after)),
        *_switch_ports(before, after),
        *host_port_instructions(before, after),
    )


def _live_migration(before: Plan, after: Plan) -> Iterator[str]:
    old_names = {network.name for network in before.networks_for("live_migration")}
    names = [network.name for network in after.networks_for("live_migration")]
    if new_names := [name for name in names if name not in old_names]:
        yield f"Live migration then uses {and_list(new_names)}."


def _matching_cards(before: Plan, after: Plan) -> Iterator[str]:
    """Name the existing ports that are teamed with new ones."""
    old_parts = PartIndex(before)
    existing_nics = []
    teams_with_new_nics = set()
    for nic_path, nic in parts_at(after, "nodes/*/nics/*"):
        if old_parts[nic_path]:
            existing_nics.append(nic)
        elif nic.team:
            teams_with_new_nics.add(nic.team)
    names = dict.fromkeys(nic.name for nic in existing_nics if nic.team in teams_with_new_nics)
    if names:
        yield (
            f"Choose cards with the same controller and driver as {and_list(names)}, "
            "because team members must match."
        )


def _unnamed_teammates(before: Plan, after: Plan) -> Iterator[str]:
    """Name the present cards that share a team, although only some of them have a model."""
    old_parts = PartIndex(before)
    for node in after.nodes:
        present_nics = [nic for nic in node.nics if old_parts["nodes", node.name, "nics", nic.name]]
        for members in by_key((nic.team, nic) for nic in present_nics if nic.team).values():
            models = [nic.model for nic in members if nic.model]
            cards = dict.fromkeys(nic.card or nic.name for nic in members)
            if len(cards) > 1 and 0 < len(models) < len(members):
                yield (
                    f"{and_list(cards)} must be the same model ({models[0]}), because they form a "
                    "team. If they differ, enter the missing model to get other advice."
                )


def _switch_ports(before: Plan, after: Plan) -> Iterator[str]:
    added_ports = _switch_ports_by_speed(after) - _switch_ports_by_speed(before)
    phrases = [
        f"{pluralize(count, 'more switch port')} at {gbps(speed)}"
        for speed, count in added_ports.items()
    ]
    if phrases:
        yield f"The nodes need {and_list(phrases)}."


def _switch_ports_by_speed(plan: Plan) -> Counter[float]:
    nics = (nic for node in plan.nodes for nic in node.nics)
    return Counter(nic.speed_gbps for nic in nics if nic.switch and nic.speed_gbps)


def _layout(plan: Plan) -> Iterator[str]:
    """Summarize the first node's ports by their use."""
    node = plan.nodes[0]
    vm_uplinks = [plan.nics_below(node, switch.name).nics for switch in switches_open_to_vms(plan)]
    uses = []
    for group in port_groups(plan, node):
        traffic = sorted(group.networks) + (["the VMs"] if group.nics in vm_uplinks else [])
        if traffic:
            uses.append(f"{and_list(nic.name for nic in group.nics)} for {and_list(traffic)}")
    if uses:
        yield f"Afterward, {node.name} uses {'; '.join(uses)}."
