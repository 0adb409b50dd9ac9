"""Replaces or removes hardware that is not certified or cannot run in the cluster."""

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial
from operator import itemgetter
from typing import Any

from planner.engine.analysis.capacity.memory import memory_after_failures
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.network_layout.cables import port_groups
from planner.engine.core.hardware.known_hardware.processors import vendor_of
from planner.engine.core.hardware.known_hardware.tables import VENDOR_NAMES
from planner.engine.core.paths import Names, map_parts, names_in, parts_at, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import SIZES, guessed_topics
from planner.engine.core.running.kept_hosts import kept_node_names, with_hosts_retired
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.name_series import next_name
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.designer.changes.planned_changes import array_obstacle, servers_obstacle
from planner.engine.designer.changes.successors import with_free_addresses, with_own_names
from planner.engine.designer.networks.nic_cards import cards_for, nic_kind
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.designer.networks.port_traffic import has_direct_nics
from planner.engine.designer.node_copies import with_node_count
from planner.engine.designer.stages.nodes import FEATURES
from planner.engine.designer.stages.storage import has_direct_hbas
from planner.engine.offers.licenses import CORES_IN_A_PACK
from planner.engine.recommendation.change import (
    Option,
    Outcome,
    RecommendedChange,
    Remedy,
    Step,
)
from planner.engine.recommendation.remedies.new_cluster import replace_all_servers
from planner.engine.recommendation.remedies.new_parts import (
    LOOK_UP,
    owned_names,
    replacement_for,
    server_change,
    to_buy,
)
from planner.engine.rules import Finding
from planner.engine.schema import Nic, Node, Processor
from planner.engine.sizing.node_size import CORES_PER_SOCKET

UNCERTIFIED = "certification.not-certified"
MIXED_VENDORS = "nodes.mixed-processor-makes"
SERVER_RULES = (UNCERTIFIED, MIXED_VENDORS, "hardware.no-slat", "hardware.not-64-bit")
SERVER_MODEL_FIELDS = ("vendor", "model", "firmware", "processor", "numa_nodes", "memory_gib")
CARD_PORTS = ("nodes/*/nics/*", "nodes/*/hbas/*")
# Any other name of a card may be its model, which must not pass to its successor.
PLACE_OF_CARD = re.compile(
    r"((hba )?card|(pcie )?slot|pcie|ocp|riser|mezzanine)? ?\d*", re.IGNORECASE
)


def _faulty_paths(faults: Sequence[Finding]) -> set[Names]:
    return {tuple(names_in(fault.subject)) for fault in faults}


def _server_options(plan: Plan, faults: Sequence[Finding]) -> Iterator[Option]:
    """Yield ways to do without the odd servers or to replace them, the fewest new ones first.

    If processor vendors are mixed, either vendor can stay. Servers that are not bought yet are
    simply ordered like the others, even if a different cluster would be cheaper.
    """
    faulty_paths = _faulty_paths(faults)
    sound_nodes = [
        node
        for node in plan.nodes
        if faulty_paths.isdisjoint({("nodes", node.name), ("nodes", node.name, "processor")})
    ]
    groups = [sound_nodes]
    if any(fault.rule.id == MIXED_VENDORS for fault in faults):
        vendors = dict.fromkeys(vendor_of(node.processor) for node in plan.nodes)
        groups = [
            [node for node in sound_nodes if vendor_of(node.processor) in (vendor, None)]
            for vendor in vendors
            if vendor
        ]
    has_one_site = len({node.site for node in plan.nodes}) == 1
    options: list[tuple[int, Option]] = []
    for kept in sorted(groups, key=lambda nodes: (len(nodes), _size(*nodes)), reverse=True):
        odd_names = [node.name for node in plan.nodes if node not in kept]
        template = max(kept, key=_size, default=None)
        if _can_order_instead(plan, odd_names):
            yield [partial(_replace_servers, odd_names, template, "certified")]
            return
        for count in range(len(odd_names) + 1):
            replaced, removed = odd_names[:count], odd_names[count:]
            may_shrink = has_one_site and kept and count <= len(kept)
            if not removed or (may_shrink and can_remove(plan, removed)):
                for renew in server_replacements(plan, replaced, template, "certified"):
                    options.append((count, [renew, partial(remove_nodes, removed)]))
    yield from (option for _, option in sorted(options, key=itemgetter(0)))


def _can_order_instead(plan: Plan, names: Collection[str]) -> bool:
    """Return whether these servers are still to be bought, and other ones may take their place."""
    if plan.environment == "lab" or "replace-servers" in plan.declined_changes:
        return False
    return owned_names(plan).isdisjoint(names)


def _size(*nodes: Node) -> tuple[float, int]:
    memory_gib = sum(node.memory_gib or 0 for node in nodes)
    return memory_gib, sum(node.processor.cores or 0 for node in nodes)


def can_remove(plan: Plan, names: Collection[str]) -> bool:
    """Return whether the rules can judge the cluster without these nodes."""
    min_nodes = 3 if plan.has_storage("storage_spaces_direct") else 2
    if len(plan.nodes) - len(names) < min_nodes:
        return False
    if memory_after_failures(plan).undecided or guessed_topics(plan) & SIZES - {"capacity"}:
        return False
    has_bound_vms = any(vm.owners and set(vm.owners) <= set(names) for vm in plan.vms)
    hosts_storage = any(array.runs_on_nodes for array in plan.storage.arrays)
    return not (has_bound_vms or hosts_storage or has_direct_nics(plan))


def remove_nodes(names: Collection[str], plan: Plan) -> Outcome | None:
    if not names:
        return None
    new_plan = with_node_count(plan, len(plan.nodes) - len(names), (), leaving=names)
    title = f"Leave {names_text(names)} out of the order"
    actions = []
    if owned_names(plan).intersection(names):
        title = f"Remove {names_text(names)} from the cluster"
        actions.append("A removed server can still serve as a standalone host or a backup server.")
    actions += _vendor_cautions(plan)
    largest = max(plan.nodes, key=_size)
    alternative = ""
    if all(_is_outclassed(node, largest) for node in new_plan.nodes):
        alternative = (
            f"{largest.name} is by far the largest server. If the others are due for renewal, "
            "give it a partner with the same processors instead."
        )
    return new_plan, RecommendedChange(
        key="remove-nodes",
        title=title,
        actions=tuple(actions),
        alternative=alternative,
        objection="Keep the number of nodes",
    )


def _vendor_cautions(plan: Plan) -> Iterator[str]:
    vendors = {vendor_of(node.processor) for node in plan.nodes} - {None}
    if len(vendors) > 1 and plan.is_existing:
        yield "VMs must be shut down to move between Intel and AMD processors."


def server_replacements(
    plan: Plan,
    names: Collection[str],
    template: Node | None,
    quality: str,
    others: Sequence[Plan] = (),
) -> list[Step]:
    """Return the ways to replace servers: beside the running ones or in their place."""
    in_place = partial(_replace_servers, names, template, quality)
    are_running = plan.is_change and names and owned_names(plan).issuperset(names)
    if are_running and len(names) == len(plan.nodes) and not servers_obstacle(plan):
        return [partial(replace_all_servers, quality, others)]
    if are_running and not (has_direct_nics(plan) or has_direct_hbas(plan)):
        return [partial(_under_new_names, in_place), in_place]
    return [in_place]


def _under_new_names(in_place: Step, plan: Plan) -> Outcome | None:
    """Give new servers their own names and addresses, so that they join before the others leave."""
    outcome = in_place(plan)
    if outcome is None:
        return None
    draft, change = outcome
    draft = with_free_addresses(with_own_names(draft))
    names = [node.name for key, node in draft.node_by_name.items() if key not in plan.node_by_name]
    return draft, replace(
        change,
        actions=(*change.actions, f"The new hardware joins as {names_text(names)}."),
        parts=(*(("nodes", name) for name in names), *change.parts),
    )


def _replace_servers(
    names: Collection[str], template: Node | None, quality: str, plan: Plan
) -> Outcome | None:
    """Replace servers with the model of ``template``, unless that would be a step backward.

    Otherwise, the model is yet to be chosen, and ``quality`` is the adjective for it.
    """
    old_nodes = [node for node in plan.nodes if node.name in names]
    if not old_nodes:
        return None
    largest = max(old_nodes, key=_size)
    article, noun = ("a ", "server") if len(old_nodes) == 1 else ("", "servers")
    new_plan = plan
    actions = [LOOK_UP, *_vendor_cautions(plan)]
    owned = owned_names(plan)
    is_kept_host = template is not None and template.name in kept_node_names(plan)
    is_outclassed = template and template.name in owned and _is_outclassed(template, largest)
    if template and not (is_kept_host or is_outclassed):
        values = {field: getattr(template, field) for field in SERVER_MODEL_FIELDS}
        if template.model or template.name not in owned:
            values["certification"] = template.certification
            if template.certification and template.certification.status == "certified":
                actions.remove(LOOK_UP)
        servers = f"{article}{noun} like {template.name}"
    else:
        peer = template or largest
        # A kept host's partner may have been sized to run all VMs for a time.
        sized = max(peer, largest, key=_size) if is_kept_host else peer
        values = {"memory_gib": sized.memory_gib, "numa_nodes": peer.numa_nodes}
        values["processor"] = _current_processor(peer)
        if template:
            quality = f"current {VENDOR_NAMES.get(vendor_of(template.processor) or '', '')}".strip()
        servers = f"{article}{quality} {noun}"
        if template and not plan.live_migration.processor_compatibility:
            new_plan = with_value(plan, "live_migration/processor_compatibility", True)
            actions.append("Turn on processor compatibility mode, which takes one shutdown per VM.")
    new_plan = with_hosts_retired(new_plan, names)
    new_nodes = {}
    for node in old_nodes:
        new_node = replace(replacement_for(plan, node), ecc_memory=True, **values)
        if len(old_nodes) == len(plan.nodes):
            new_node = replace(new_node, nics=current_nics(plan, node))
        elif node.name not in owned:  # Its cards stay in the order as they are.
            new_node = replace(new_node, nics=node.nics, hbas=node.hbas)
        new_nodes[node.name] = new_node
    new_plan = map_parts(new_plan, "nodes/*", lambda _, node: new_nodes.get(node.name, node))
    return new_plan, RecommendedChange(
        key="replace-servers",
        title=_title(plan, new_nodes, servers),
        actions=tuple(actions),
        parts=tuple(("nodes", name) for name in new_nodes),
        objection="Other servers are not possible",
    )


def _title(plan: Plan, names: Collection[str], successor: str) -> str:
    if owned_names(plan).isdisjoint(names):
        return f"Order {successor} for {names_text(names)} instead"
    return f"Replace {names_text(names)} with {successor}"


def _is_outclassed(node: Node, other: Node) -> bool:
    """Return whether a server has at most half of both the memory and the cores of another."""
    return all(
        0 < 2 * size <= other_size
        for size, other_size in zip(_size(node), _size(other), strict=True)
    )


def _current_processor(node: Node) -> Processor:
    """Return processors of a size that is sold today, with at least the node's cores."""
    values: dict[str, Any] = {"model": None, "vendor": vendor_of(node.processor), **FEATURES}
    if cores := node.processor.cores_per_socket:
        cores = max(cores, CORES_IN_A_PACK // (node.processor.sockets or 1))  # licensed anyway
        values["cores_per_socket"] = next(
            (size for size in CORES_PER_SOCKET if size >= cores), cores
        )
    return replace(node.processor, **values)


def current_nics(plan: Plan, node: Node) -> tuple[Nic, ...]:
    """Return fast ports for a node's connections, with redundant ones on different cards."""
    new_nics = {nic.name: to_buy(nic, same_model=False) for nic in node.nics}
    if any(nic.port for nic in node.nics):  # Partitions of one port must stay on one card.
        return tuple(new_nics.values())
    groups = sorted(port_groups(plan, node), key=lambda group: not group.is_for_storage)
    names = dict.fromkeys((*(nic.name for group in groups for nic in group.nics), *new_nics))
    fast_nics = [
        replace(new_nics[name], speed_gbps=max(FAST_GBPS, new_nics[name].speed_gbps or 0))
        for name in names
    ]
    for nic, card in zip(fast_nics, cards_for([nic_kind(nic) for nic in fast_nics]), strict=True):
        new_nics[nic.name] = replace(nic, card=card, slot=None)
    return tuple(new_nics.values())


def _card_options(_: Plan, faults: Sequence[Finding]) -> Iterator[Option]:
    yield [partial(_replace_cards, _faulty_paths(faults))]


def _ports_by_card(plan: Plan) -> dict[tuple[str, str], dict[Names, Any]]:
    """Map each (node name, card name) to the card's ports, by path."""
    cards: dict[tuple[str, str], dict[Names, Any]] = {}
    for pattern in CARD_PORTS:
        for port_path, port in parts_at(plan, pattern):
            _, node_name, _, _ = port_path
            card_ports = cards.setdefault((node_name, port.card or port.name), {})
            card_ports[port_path] = port
    return cards


def _replace_cards(faulty_paths: set[Names], plan: Plan) -> Outcome | None:
    """Replace each card that has a faulty port, along with all of its other ports."""
    faulty_cards = {
        card: ports for card, ports in _ports_by_card(plan).items() if faulty_paths & ports.keys()
    }
    if not faulty_cards:
        return None
    new_ports = {}
    taken = {card_name for _, card_name in _ports_by_card(plan)}
    new_names: dict[str, str] = {}
    for (_, card_name), ports in faulty_cards.items():
        if card_name not in new_names and not PLACE_OF_CARD.fullmatch(card_name):
            new_names[card_name] = next_name("Card 0", {*taken, *new_names.values()})
        for port_path, port in ports.items():
            card = port.card and new_names.get(card_name, card_name)
            new_ports[port_path] = replace(to_buy(port, same_model=False), card=card)
    for pattern in CARD_PORTS:
        # This calls ``get(path, port)``, so all other ports stay as they are.
        plan = map_parts(plan, pattern, new_ports.get)

    node_names = list(dict.fromkeys(node_name for node_name, _ in faulty_cards))
    card_names = [card_name for _, card_name in faulty_cards]
    change = RecommendedChange(
        key="replace-cards",
        title="Replace the uncertified cards in {nodes}",
        parts=tuple(next(iter(ports)) for ports in faulty_cards.values()),
    )
    change = server_change(plan, node_names, change, ordered_with="certified cards")
    actions = (f"This applies to {join_names(card_names)}.", *change.actions, LOOK_UP)
    return plan, replace(change, actions=actions)


def _array_options(_: Plan, faults: Sequence[Finding]) -> Iterator[Option]:
    question = "First ask the vendor whether the array is certified with newer firmware."
    yield [partial(replace_arrays, faults, "certified storage", actions=(question,))]


def replace_arrays(
    faults: Sequence[Finding], successor: str, plan: Plan, actions: Sequence[str] = ()
) -> Outcome | None:
    """Replace the arrays that have these faults. ``successor`` describes what to buy."""
    new_arrays = {
        array_path: replacement_for(plan, array)
        for array_path, array in parts_at(plan, "storage/arrays/*")
        if array_path in _faulty_paths(faults)
    }
    if not new_arrays:
        return None
    change = RecommendedChange(
        key="replace-array",
        title=_title(plan, [array.name for array in new_arrays.values()], successor),
        actions=(*actions, LOOK_UP),
        parts=tuple(new_arrays),
        objection="Other storage is not possible",
    )
    if not plan.is_change or array_obstacle(plan):  # The new model takes the old one's place.
        return map_parts(plan, "storage/arrays/*", new_arrays.get), change
    request = ChangeRequest(frozenset({"array"}))
    new_plan = apply_request(plan, request)
    part = ("storage", "arrays", new_plan.storage.arrays[0].name)
    return new_plan, replace(change, parts=(part, *change.parts), request=request)


REMEDIES = (
    Remedy(SERVER_RULES, _server_options, has_competing_options=True),
    Remedy((UNCERTIFIED,), _card_options),
    Remedy((UNCERTIFIED,), _array_options),
)
