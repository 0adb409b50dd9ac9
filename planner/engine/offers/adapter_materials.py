"""The network adapters and HBAs in a bill of materials."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.connections.cable_counts import MEDIA
from planner.engine.analysis.network_layout.cables import port_groups
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import physical_port, ports
from planner.engine.core.hardware.known_hardware.adapters import ONBOARD
from planner.engine.core.plan import Plan
from planner.engine.core.running.ownership import added_cards, existing_server, is_owned
from planner.engine.core.text.formatting import (
    WRITE_IN,
    and_list,
    choice,
    gbps,
    pluralize,
)
from planner.engine.offers.connectors import port_type
from planner.engine.offers.materials import (
    CERTIFIED,
    NOT_CERTIFIED,
    Material,
    certification_status,
    join_details,
    not_set,
)
from planner.engine.offers.owned_materials import mark_if_owned
from planner.engine.offers.upgrades import card_piece, device_to_fit
from planner.engine.schema import Hba, Nic, Node

FREE_SLOT = "Confirm that each server has a free slot."
IN_SERVER_PRICE = "Include it in the server's price."
UNUSED = "The design uses none of its ports, so order it only as a spare."
Card = Sequence[Nic | Hba]  # the ports of one card


def adapter_lines(plan: Plan, node: Node) -> Iterator[Material]:
    """Yield a line for each card in a node, and for the ports whose card is not set.

    A plan lists ports, not cards. Ports are on one card if they have the same name in ``card``.
    An added card is an upgrade that is bought for a server that the client owns.
    """
    cards = by_key((port.card.casefold(), port) for port in ports(node) if port.card)
    for name, card in cards.items():
        line = _card_line(plan, node, card)
        if _is_bought_in_vain(plan, node, card):
            line = replace(line, remark=f"{UNUSED} {line.remark}".strip())
        yield replace(line, item=f"{line.item} (onboard)") if ONBOARD.search(name) else line
    for added_card in added_cards(node):
        if not added_card[0].card:  # The cards that have a name are listed above.
            yield _card_line(plan, node, added_card)

    # Identical ports without a card share a line, which leaves the number of cards open.
    loose_ports = (port for port in ports(existing_server(node)) if not port.card)
    ports_by_line = by_key((_card_line(plan, node, [port]), port) for port in loose_ports)
    for identical_ports in ports_by_line.values():
        line = _card_line(plan, node, identical_ports, per_server=True)
        remark = (
            line.remark if node.owned else f"{not_set({'number of cards': None})} {IN_SERVER_PRICE}"
        )
        yield replace(line, quantity=None, remark=remark)


def _is_bought_in_vain(plan: Plan, node: Node, card: Card) -> bool:
    """Return whether a connected node gets a new network card that carries nothing."""
    if any(is_owned(node, port) for port in card) or not node.interfaces:
        return False
    name = card[0].card or ""
    return not ONBOARD.search(name) and name not in used_cards(plan, node)


def used_cards(plan: Plan, node: Node) -> set[str]:
    """Return the add-in cards that carry traffic, an HBA or a VM's own port."""
    dedicated = {vm.dedicated_nic for vm in plan.vms}
    cards = [nic.card for group in port_groups(plan, node) for nic in group.nics]
    cards += [nic.card for nic in node.nics if nic.name in dedicated]
    cards += [hba.card for hba in node.hbas]
    return {card for card in cards if card and not ONBOARD.search(card)}


def _card_line(plan: Plan, node: Node, card: Card, *, per_server: bool = False) -> Material:
    """Return the line for a card or, with ``per_server``, for ports on any number of cards."""
    nics = [port for port in card if isinstance(port, Nic)]
    hbas = [port for port in card if isinstance(port, Hba)]
    model = next((port.model for port in card if port.model), "")
    speed = max(port.speed_gbps or 0 for port in card)
    is_installed = all(is_owned(node, port) for port in card)

    # A card that is still to be chosen has to match the other cards in its SET teams.
    nics_to_match = [] if model or is_installed else _teammates(plan, node, nics)
    port_count = _count_ports(card) if per_server else ports_to_order(plan, node, card)

    port_text = pluralize(port_count, "port")
    if speed:
        port_text += f" at {gbps(speed)}"
    if per_server:
        port_text += " per server"
    installed_match = next((nic for nic in nics_to_match if is_owned(node, nic)), None)
    features = [*_features(nics, hbas), _likeness(installed_match)]
    brief = specification = join_details(model, port_text, *features)
    if not is_installed:
        medium = "ethernet" if nics else MEDIA.get(hbas[0].kind)
        connector = "" if model or installed_match else port_type(plan, medium, speed)
        specification = join_details(model, f"at least {port_text}", connector, *features)
        if installed_match:
            specification += f" ({installed_match.model or f'model {WRITE_IN}'})"
        specification = join_details(specification, device_to_fit(node))
    remarks = not_set({"speed": speed}), _teaming_remark(nics_to_match, installed_match)
    line = Material(
        group="Servers",
        item=_item_name(nics, hbas),
        quantity=1,
        specification=specification,
        remark=" ".join(remarks).strip(),
        certification=_worst_certification(plan, node, card, model),
        devices=(node.name,),
        brief=brief,
    )
    if not node.owned:
        line = replace(line, remark=f"{line.remark} {IN_SERVER_PRICE}".strip())
    elif not is_installed:
        return replace(line, remark=f"{line.remark} {FREE_SLOT}".strip(), piece=card_piece(card))
    return mark_if_owned(plan, line, node, "cards" if nics else "hbas")


def ports_to_order(plan: Plan, node: Node, card: Card) -> int:
    """Return the number of ports with which a card is ordered.

    In a new server, the cards of a SET team that are still to be chosen have the same number, even
    if some ports are unused. An upgrade is priced by its own ports.
    """
    if node.owned or any(port.model for port in card) or all(is_owned(node, port) for port in card):
        return _count_ports(card)
    teammates = _teammates(plan, node, [port for port in card if isinstance(port, Nic)])
    return max(_count_ports(card), _largest_card_size(node, teammates))


def _teammates(plan: Plan, node: Node, nics: Sequence[Nic]) -> list[Nic]:
    """Return the node's other NICs that share a SET team with any of ``nics``."""
    teammates = []
    for team in plan.teams:
        if team.kind == "set":
            members = plan.nics_below(node, team.name).nics
            if any(member in nics for member in members):
                teammates += [member for member in members if member not in nics]
    return teammates


def _count_ports(card: Card) -> int:
    return len({physical_port(port) for port in card})


def _largest_card_size(node: Node, nics: Sequence[Nic]) -> int:
    """Return the number of ports on the largest card that holds any of ``nics``, or 0."""
    size = 0
    for name in {nic.card.casefold() for nic in nics if nic.card}:
        card = [port for port in ports(node) if (port.card or "").casefold() == name]
        size = max(size, _count_ports(card))
    return size


def _item_name(nics: Sequence[Nic], hbas: Sequence[Hba]) -> str:
    if not nics:
        return f"{_protocols(hbas)} HBA".strip()
    return "Converged network adapter" if hbas else "Network adapter"


def _protocols(hbas: Sequence[Hba]) -> str:
    return and_list(dict.fromkeys(choice(hba.kind, "Hba.kind") for hba in hbas if hba.kind))


def _features(nics: Sequence[Nic], hbas: Sequence[Hba]) -> Iterator[str]:
    speeds = sorted({nic.speed_gbps for nic in nics if nic.speed_gbps})
    is_partitioned = _count_ports(nics) < len(nics)
    if len(speeds) > 1 and not is_partitioned:
        yield f"support for mixed port speeds ({and_list(map(gbps, speeds))})"
    rdma_types = [choice(nic.rdma, "Nic.rdma") for nic in nics if nic.rdma not in (None, "none")]
    if rdma_types:
        yield f"RDMA ({and_list(dict.fromkeys(rdma_types))})"
    if any(nic.sr_iov for nic in nics):
        yield "SR-IOV"
    if nics and hbas:
        yield _protocols(hbas)
    if any(hba.npiv for hba in hbas):
        yield "NPIV"


def _likeness(installed: Nic | None) -> str:
    """Say what a new card must have in common with the installed NIC that it is teamed with."""
    if installed is None:
        return ""
    if ONBOARD.search(installed.card or ""):
        return "same chipset as the onboard ports"
    return "same model as the installed card"


def _teaming_remark(nics_to_match: Sequence[Nic], installed: Nic | None) -> str:
    if installed and not installed.model:
        return (
            f"It is teamed with {installed.name}, so ask the client for the model that "
            "Get-NetAdapter shows for that port."
        )
    return "Adapters in the same SET team must be identical." if nics_to_match else ""


def _worst_certification(plan: Plan, node: Node, card: Card, model: str) -> str:
    versions = (plan.version_of(node),)
    statuses = [certification_status(plan, replace(port, model=model), versions) for port in card]
    if NOT_CERTIFIED in statuses:
        return NOT_CERTIFIED
    return next((status for status in statuses if status != CERTIFIED), CERTIFIED)
