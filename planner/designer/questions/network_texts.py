"""Parses the texts of an answer file about the NICs, the switches, names and addresses."""

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any

from planner.core import quantities
from planner.core.name_series import extend_names
from planner.core.typed_addresses import with_prefix_length
from planner.designer.nic_cards import Rdma
from planner.designer.questions.addresses import Numbering, name_key
from planner.designer.questions.answer_texts import (
    NUMBER,
    split_parts,
)
from planner.designer.questions.answer_values import ValueReader
from planner.designer.questions.cards import Card
from planner.designer.questions.question import AnswersError

RDMA: dict[str, Rdma] = {"": "none", "roce": "roce_v2", "rocev2": "roce_v2", "iwarp": "iwarp"}
NIC = re.compile(
    rf"(\d{{1,9}})\s*(?:ports?\s*)?x\s*({NUMBER}\s*[a-z/]*?)\s*(roce(?:v2)?|iwarp|)", re.IGNORECASE
)
TRAFFIC = {
    **dict.fromkeys(("management", "mgmt"), "management"),
    **dict.fromkeys(("vms", "vm"), "vm"),
    **dict.fromkeys(("heartbeat", "cluster", "csv"), "cluster"),
    "livemigration": "live_migration",
    **dict.fromkeys(
        ("storage", "iscsi", "iscsia", "iscsib", "smb", "smb3", "s2d", "storagespacesdirect"),
        "storage",
    ),
    **dict.fromkeys(("spare", "none"), ""),
}
NAME_RANGE = re.compile(r"(.{0,62}\D)(\d{1,3})(?:-|\.\.)\1(\d{1,3})")
NUMBERING = re.compile(
    r"gateway\s+(?P<gateway>\S+)|vlan\s*(?:id\s*)?(?P<vlan>\d{1,9})|(?P<untagged>untagged)"
    r"|first(?:\s+node)?(?:\s+address)?\s+(?P<first>\S+)|(?P<subnet>\S+/\d+)|(?P<unknown>\S+)"
)


def nics(text: str) -> dict[str, Any]:
    reader = ValueReader("nics")
    return reader.answers(nics=_nics(text, reader))


def _nics(text: str, reader: ValueReader) -> tuple[tuple[float, Rdma], ...]:
    nics: list[tuple[float, Rdma]] = []
    for part in split_parts(text):
        nic = NIC.fullmatch(part)
        if nic is None or int(nic[1]) > 99:
            message = (
                f"“{part}” was not recognized. Enter the number of ports and their speed in "
                "Gbit/s, such as “4 x 25” or “2 x 25 RoCE”."
            )
            raise AnswersError(reader.key, message)
        nics += [(reader.amount(quantities.SPEED, nic[2]), RDMA[nic[3].lower()])] * int(nic[1])
    return tuple(nics)


def cards(texts: Mapping[str, str]) -> dict[str, Any]:
    parsed_cards, reader = [], ValueReader("cards")
    for name, text in texts.items():
        kinds = Counter(_nics(text, reader))
        if not (name and kinds and all(speed for speed, _ in kinds)):
            raise AnswersError(
                "cards", 'Enter a name and ports for each card, as in {"Onboard": "4 x 1"}.'
            )
        parsed_cards += [Card(name, number, *kind) for kind, number in kinds.items()]
    return reader.answers(cards=tuple(parsed_cards))


def ports(texts: Mapping[str, str]) -> dict[str, Any]:
    """Parse the traffic of each port or list of ports. A port that is left out is a spare."""
    table: dict[str, frozenset[str]] = {}
    for names, text in texts.items():
        words = [word for word in re.split(r"\s*(?:[,;+]|\band\b)\s*", text) if word]
        if unknown := next((word for word in words if name_key(word) not in TRAFFIC), None):
            message = (
                f"“{unknown}” is not a type of traffic. Use management, VMs, heartbeat, live "
                "migration, and iSCSI or storage."
            )
            raise AnswersError("ports", message)
        traffic = frozenset(TRAFFIC[name_key(word)] for word in words) - {""}
        for name in split_parts(names.upper().replace(" ", "")):
            table[name] = traffic.union(table.get(name, ()))
    return {"ports": tuple(table.items())}


def switches(text: str) -> dict[str, Any]:
    match = re.fullmatch(r"(1)|([24])([\s,;]+stacked)?", text.lower())
    if match is None:
        message = (
            "Enter 1, 2, or 4 for a separate pair for storage. For a stack, enter “2, stacked”."
        )
        raise AnswersError("switches", message)
    return {"switches": int(match[1] or match[2]), "stacked": bool(match[3])}


def node_names(texts: Sequence[str]) -> dict[str, Any]:
    return {"node_names": split_names(",".join(texts))}


def split_names(text: str) -> tuple[str, ...]:
    """Split a list such as "OAK, ELM and ASH". A computer name never has a space."""
    words = re.findall(r"[^\s,;]+", text.replace(" to ", "-"))
    return tuple(name for word in words if word not in ("and", "&") for name in _spelled_out(word))


def _spelled_out(name: str) -> list[str]:
    """Return the names in a range such as "HV01-HV04", or else the name itself."""
    ends = NAME_RANGE.fullmatch(name)
    return extend_names([ends[1] + ends[2]], int(ends[3]) - int(ends[2]) + 1) if ends else [name]


def lan(text: str, key: str = "lan") -> dict[str, Any]:
    """Parse a subnet, a gateway, a VLAN and the first node's address. All are optional."""
    numbering, gateway = _numbering("LAN", text, key)
    first = numbering.first_address and (Numbering("LAN", first_address=numbering.first_address),)
    values = {
        "subnet": numbering.subnet,
        "gateway": gateway,
        "vlan": numbering.vlan,
        "networks": first,
    }
    return {name: value for name, value in values.items() if value}


def networks(texts: Mapping[str, str]) -> dict[str, Any]:
    values: dict[str, Any] = {}
    rows: list[Numbering] = []
    for name, text in texts.items():
        numbering, gateway = _numbering(name, text, "networks")
        if name_key(name) in ("lan", "management"):
            values |= lan(text, "networks")
        elif gateway:
            raise AnswersError("networks", f"Only the LAN has a gateway. Remove it from {name}.")
        elif name_key(name) not in ("vm", "vms"):
            rows.append(numbering)
        elif numbering.subnet or numbering.first_address:
            message = "The nodes have no addresses on the VMs' network. Enter only its VLAN."
            raise AnswersError("networks", message)
        else:
            values["vm_vlan"] = numbering.vlan
    return values | {"networks": (*values.get("networks", ()), *rows)}


def _numbering(name: str, text: str, key: str) -> tuple[Numbering, str | None]:
    """Return a network's numbering and its gateway."""
    try:
        text = with_prefix_length(text)
    except ValueError as error:
        raise AnswersError(key, f"The {name} network {error}.") from None
    matches = NUMBERING.finditer(re.sub("[,;]", " ", text.lower()))
    pairs = [
        (label, value) for match in matches for label, value in match.groupdict().items() if value
    ]
    values = dict(pairs)
    is_repeated = key != "lan" and len(values) < len(set(pairs))  # ``lan`` uses the last value.
    if "unknown" in values or is_repeated:
        gateway = "gateway 10.20.10.1, " * (name == "LAN")
        message = (
            f"Enter the {name} network in the format “10.20.10.0/24, {gateway}VLAN 10, first node "
            ".21”."
        )
        raise AnswersError(key, message)
    vlan = int(values.get("vlan", 0)) if values.keys() & {"vlan", "untagged"} else None
    return Numbering(name, vlan, values.get("subnet"), values.get("first")), values.get("gateway")
