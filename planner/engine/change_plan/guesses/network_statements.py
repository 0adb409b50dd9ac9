"""Words the guesses about cards, switches and cables. Each is "" if nothing depends on it."""

from collections import Counter

from planner.engine.analysis.connections.port_speeds import switch_speed
from planner.engine.change_plan.guesses.situation import Situation
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_topics, has_guessed_layout
from planner.engine.core.text.formatting import and_list, gbps, join_names, pluralize
from planner.engine.schema import Nic, Node


def switches(situation: Situation) -> str:
    today = situation.today
    if "switches" not in guessed_topics(today):
        return ""
    count = sum(switch.kind == "ethernet" for switch in today.switches)
    return f"The nodes connect to {pluralize(count, 'Ethernet switch', 'Ethernet switches')}."


def switch_speeds(situation: Situation) -> str:
    """Name the switches that are kept or replaced for a speed that they have never carried."""
    today, target = situation.today, situation.target
    names_by_ports: dict[str, list[str]] = {}
    for switch in target.switches:
        old = today.switch_by_name.get(switch.name.casefold())
        if old is None or old.port_speed_gbps or switch.kind != "ethernet":
            continue
        needed = switch_speed(target, [switch.name])
        proven = switch_speed(today, [switch.name]) if today.is_existing else None
        if not needed or needed <= (proven or 1):
            continue
        if switch.owned and not switch.port_speed_gbps:
            names_by_ports.setdefault(f"free {gbps(needed)} ports", []).append(switch.name)
        elif proven and not switch.owned:
            names_by_ports.setdefault(f"no free {gbps(needed)} ports today", []).append(switch.name)
    return " ".join(
        f"{and_list(names)} {'has' if len(names) == 1 else 'have'} {ports}."
        for ports, names in names_by_ports.items()
    )


def cards(situation: Situation) -> str:
    if "cards" not in guessed_topics(situation.today):
        return ""
    node = next(node for node in situation.today.nodes if node.owned and node.nics)
    ports = [
        pluralize(count, "port") + (f" at {gbps(speed)}" if speed else "")
        for speed, count in Counter(nic.speed_gbps for nic in node.nics).items()
    ]
    card_count = len({nic.card for nic in node.nics})
    return f"Each node has {and_list(ports)} on {pluralize(card_count, 'network card')}."


def card_models(situation: Situation) -> str:
    """Name the installed cards that share a SET team for the first time."""
    today, target = situation.today, situation.target
    names = []
    for node in target.nodes:
        old_node = today.node_by_name.get(node.name.casefold())
        if not (node.owned and old_node):
            continue
        proven = [{nic.card for nic in nics} for nics in _set_teams(today, old_node)]
        for nics in _set_teams(target, node):
            installed = [nic for nic in nics if nic.owned is not False]
            team_cards = {nic.card for nic in installed if nic.card}
            is_proven = any(team_cards <= old_cards for old_cards in proven)
            if len(team_cards) > 1 and not is_proven and not all(nic.model for nic in installed):
                names += sorted(team_cards)
    if not names:
        return ""
    return f"The network cards {join_names(names)} are the same model, as a SET team requires."


def _set_teams(plan: Plan, node: Node) -> list[list[Nic]]:
    return [
        [nic for nic in node.nics if (nic.team or "").casefold() == key]
        for key, team in plan.team_by_name.items()
        if team.kind == "set"
    ]


def port_layout(situation: Situation) -> str:
    today = situation.today
    if not has_guessed_layout(today):
        return ""
    node = today.nodes[0]
    networks_by_nics = by_key(
        (join_names(nic.name for nic in connection.nics), connection.network.name)
        for connection in today.connections_by_node[node.name.casefold()]
        if connection.nics
    )
    uses = [f"{nics} for {join_names(names)}" for nics, names in networks_by_nics.items()]
    return f"{node.name} uses {'; '.join(uses)}." if uses else ""
