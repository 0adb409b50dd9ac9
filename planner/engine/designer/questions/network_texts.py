"""Parses the texts of an answer file about the NICs, the switches and the addresses."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from string import digits
from typing import Any

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text import quantities
from planner.engine.core.text.typed_addresses import with_prefix_length
from planner.engine.designer.networks.nic_cards import Rdma
from planner.engine.designer.questions.addresses import Numbering, name_key
from planner.engine.designer.questions.answer_texts import (
    COUNT,
    read_count,
    split_parts,
)
from planner.engine.designer.questions.answer_values import ValueReader
from planner.engine.designer.questions.cards import Card
from planner.engine.designer.questions.question import AnswersError

RDMA: dict[str, Rdma] = {"roce": "roce_v2", "rocev2": "roce_v2", "iwarp": "iwarp"}
RDMA_TYPE = re.compile(
    r"(?:with )?(?:rdma )?(roce(?: ?v2)?|iwarp)\b(?! v1)(?: rdma)?|no rdma", re.IGNORECASE
)
NIC = re.compile(  # "2 x 25 GbE" or "dual-port 10GBASE-T"
    rf"(?P<count>{COUNT})(?:[ -]?ports?(?: ?[x*])?| ?[x*]) ?(?P<speed>\d.*)", re.IGNORECASE
)
TRAFFIC_BY_WORD = {
    **dict.fromkeys(("management", "mgmt"), "management"),
    **dict.fromkeys(("vms", "vm"), "vm"),
    **dict.fromkeys(("heartbeat", "cluster", "csv"), "cluster"),
    "livemigration": "live_migration",
    **dict.fromkeys(
        ("storage", "iscsi", "iscsia", "iscsib", "smb", "smb3", "s2d", "storagespacesdirect"),
        "storage",
    ),
    **dict.fromkeys(("spare", "none"), "spare"),
}
VLAN_LIST = re.compile(
    r"(?:vlans? ?)?\d{1,4}(?:(?:[,;] ?| and )(?:vlan ?)?\d{1,4})*", re.IGNORECASE
)
NUMBERING = re.compile(
    r"gateway\s+(?P<gateway>\S+)"
    r"|vlan\s*(?:id\s*)?(?P<vlan>\d{1,9})"
    r"|(?P<untagged>untagged)"
    r"|first(?:\s+node)?(?:\s+address)?\s+(?P<first>\S+)"
    r"|(?P<subnet>\S+/\d+)"
    r"|(?P<unknown>\S+)"
)


def nics(text: str) -> dict[str, Any]:
    reader = ValueReader("nics")
    return reader.answers(nics=_parse_nics(text, reader))


def _parse_nics(text: str, reader: ValueReader) -> tuple[tuple[float, Rdma], ...]:
    nics: list[tuple[float, Rdma]] = []
    for part in split_parts(text.replace(" + ", ", ")):
        rdma_type = RDMA_TYPE.search(part)
        nic = NIC.fullmatch(RDMA_TYPE.sub("  ", part, count=1).strip())
        count = read_count(nic["count"]) if nic else 0
        if nic is None or count > 99:
            message = (
                f"“{part}” was not recognized. Enter the number of ports and their speed in "
                "Gbit/s, such as “4 x 25” or “2 x 25 RoCE”."
            )
            raise AnswersError(reader.key, message)
        speed_gbps = reader.amount(quantities.SPEED, nic["speed"])
        rdma = RDMA.get(name_key(rdma_type[1] or ""), "none") if rdma_type else "none"
        nics += [(speed_gbps, rdma)] * count
    return tuple(nics)


def cards(texts: Mapping[str, str]) -> dict[str, Any]:
    reader = ValueReader("cards")
    return reader.answers(cards=parse_cards(texts, reader))


def parse_cards(texts: Mapping[str, str], reader: ValueReader) -> tuple[Card, ...]:
    parsed_cards = []
    for name, text in texts.items():
        card_nics = _parse_nics(text, reader)
        if not name or not card_nics or any(speed == 0 for speed, _ in card_nics):
            message = 'Enter a name and ports for each card, as in {"Onboard": "4 x 1"}.'
            raise AnswersError("cards", message)
        for (speed_gbps, rdma), port_count in Counter(card_nics).items():
            parsed_cards.append(Card(name, port_count, speed_gbps, rdma))
    return tuple(parsed_cards)


def ports(texts: Mapping[str, str]) -> dict[str, Any]:
    """Parse the traffic of each port or list of ports. A port that is left out is a spare."""
    table: dict[str, frozenset[str]] = {}
    sides = []
    for names, text in texts.items():
        traffic = _parse_traffic(text)
        for name in split_parts(names.upper().replace(" ", "")):
            table[name] = traffic.union(table.get(name, ()))
            sides += [(name, side) for side in re.findall(r"ISCSI[ _-]?([AB])\b", text.upper())]
    return {"ports": tuple(table.items()), "iscsi_sides": tuple(sides)}


def unmet_sides(plan: Plan, sides: Sequence[tuple[str, str]]) -> Iterator[str]:
    """Describe each port that is on another iSCSI network than the answer file names."""
    names_by_port = by_key((port, f"iSCSI {side}") for port, side in sides)
    for connection in plan.connections_by_node[plan.nodes[0].name.casefold()]:
        network = connection.network
        for nic in connection.nics:
            names = names_by_port.get(nic.name)
            if (
                names
                and "iscsi" in network.purposes
                and name_key(network.name).rstrip(digits) not in map(name_key, names)
            ):
                yield (
                    f"{nic.name} is on {network.name} instead of “{names[0]}”. Check the iSCSI "
                    "networks' subnets and VLANs."
                )


def _parse_traffic(text: str) -> frozenset[str]:
    """Parse a list such as "management, VMs and heartbeat"."""
    traffic = set()
    for word in filter(None, re.split(r"\s*(?:[,;+]|\band\b)\s*", text)):
        kind = TRAFFIC_BY_WORD.get(name_key(word))
        if kind is None:
            message = (
                f"“{word}” is not a type of traffic. Use management, VMs, heartbeat, live "
                "migration, and iSCSI or storage."
            )
            raise AnswersError("ports", message)
        if kind != "spare":
            traffic.add(kind)
    return frozenset(traffic)


def switches(text: str) -> dict[str, Any]:
    match = re.fullmatch(r"(1)|([24])([\s,;]+stacked)?", text.lower())
    if match is None:
        message = (
            "Enter 1, 2, or 4 for a separate pair for storage. For a stack, enter “2, stacked”."
        )
        raise AnswersError("switches", message)
    single, several, stacked = match.groups()
    return {"switches": int(single or several), "stacked": bool(stacked)}


def lan(text: str) -> dict[str, Any]:
    reader = ValueReader("lan")
    return reader.answers(**_parse_lan(text, reader))


def _parse_lan(text: str, reader: ValueReader) -> dict[str, Any]:
    """Parse a subnet, a gateway, a VLAN and the first node's address. All are optional."""
    numbering, gateway = _parse_numbering("LAN", text, reader)
    values = {"subnet": numbering.subnet, "gateway": gateway, "vlan": numbering.vlan}
    answers: dict[str, Any] = {name: value for name, value in values.items() if value}
    if numbering.first_address:
        answers["networks"] = (Numbering("LAN", first_address=numbering.first_address),)
    return answers


def networks(texts: Mapping[str, str]) -> dict[str, Any]:
    """Parse each network's numbering. The LAN and the VMs' network have answers of their own."""
    answers: dict[str, Any] = {"networks": ()}
    reader = ValueReader("networks")
    numberings = []
    for name, text in texts.items():
        if name_key(name) in ("vm", "vms") and VLAN_LIST.fullmatch(text):
            answers |= _parse_vm_vlans(text)
            continue
        numbering, gateway = _parse_numbering(name, text, reader)
        if name_key(name) in ("lan", "management"):
            answers |= _parse_lan(text, reader)
        elif gateway:
            raise AnswersError("networks", f"Only the LAN has a gateway. Remove it from {name}.")
        elif name_key(name) in ("vm", "vms"):
            if numbering.subnet or numbering.first_address:
                message = "The nodes have no addresses on the VMs' network. Enter only its VLAN."
                raise AnswersError("networks", message)
            answers["vm_vlan"] = numbering.vlan
        else:
            numberings.append(numbering)
    answers["networks"] += tuple(numberings)
    return reader.answers(**answers)


def _parse_vm_vlans(text: str) -> dict[str, Any]:
    try:
        first, *others = quantities.VLAN.read_all(text)
    except ValueError as error:
        raise AnswersError("networks", f"“{text}” {error}.") from None
    return {"vm_vlan": first, "more_vm_vlans": tuple(others)}


def _parse_numbering(name: str, text: str, reader: ValueReader) -> tuple[Numbering, str | None]:
    """Return a network's numbering and its gateway."""
    key = reader.key
    try:
        text = with_prefix_length(" ".join(text.split()))
    except ValueError as error:
        raise AnswersError(key, f"The {name} network {error}.") from None

    values: dict[str, str] = {}
    for match in NUMBERING.finditer(re.sub("[,;]", " ", text.lower())):
        label = str(match.lastgroup)
        is_contradiction = label in values and values[label] != match[label]
        # Under the key "lan", the last value applies.
        if label == "unknown" or (is_contradiction and key != "lan"):
            gateway = "gateway 10.20.10.1, " if name == "LAN" else ""
            example = f"10.20.10.0/24, {gateway}VLAN 10, first node .21"
            raise AnswersError(key, f"Enter the {name} network in the format “{example}”.")
        if is_contradiction:
            reader.warn(f"“{match[0]}” replaces “{values[label]}”. Remove one of them.")
        values[label] = match[label]

    if "untagged" in values and int(values.setdefault("vlan", "0")):
        reader.warn(
            f"VLAN {values['vlan']} is tagged in the plan. For “untagged”, remove the VLAN."
        )
    vlan = int(values["vlan"]) if "vlan" in values else None
    return Numbering(name, vlan, values.get("subnet"), values.get("first")), values.get("gateway")
