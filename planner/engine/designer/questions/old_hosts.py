"""Reads and writes the answers about the hosts that run a migration's VMs today."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from itertools import count
from typing import TYPE_CHECKING, Any, NamedTuple

from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.known_hardware.processors import processor_vendor
from planner.engine.core.plan import Plan, with_migration
from planner.engine.core.running.kept_hosts import existing_hosts, kept_hosts, other_nodes
from planner.engine.designer.changes.host_nodes import (
    ANY_NODE,
    nodes_of_retired_hosts,
    with_described_hosts,
)
from planner.engine.designer.questions import answer_checks, answer_texts
from planner.engine.designer.questions.answer_values import ValueReader
from planner.engine.designer.questions.cards import Card, NodeCards, with_node_cards
from planner.engine.designer.questions.kept_storage import YES_OR_NO
from planner.engine.designer.questions.name_texts import SHORT_RANGE, split_names
from planner.engine.designer.questions.network_texts import parse_cards
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.questions.server_texts import parse_server
from planner.engine.designer.questions.servers import Server, with_nodes
from planner.engine.schema import MigrationChoices, Node, OldHost, Processor
from planner.engine.schema.migration import BootDevice
from planner.engine.sizing.node_count import max_cluster_nodes
from planner.engine.sizing.node_size import usual_node_count

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

MAX_HOSTS = 2000
NUMBERED_NAME = re.compile(r"[^\W\d]+ \d+")  # "Host 1"
QUOTED_NAME = re.compile(r'["“]([^"“”\s]+)["”]')
NO_NAME = re.compile(r"\d+x?|hosts|servers|.*[/+&].*", re.IGNORECASE)
DNS_RANGE = re.compile(r"(?P<first>[\w-]+)(?P<domain>\.\S+) to (?P<last>[\w-]+)(?P=domain)")
BOOT_DEVICES: dict[str, BootDevice] = {
    "drives": "drives",
    "sd": "sd_or_usb",
    "sd card": "sd_or_usb",
    "usb": "sd_or_usb",
    "sd_or_usb": "sd_or_usb",
    "san": "san",
}


class HostEntry(NamedTuple):
    """The texts in an entry of the key ``hosts``. Its ``name`` can list identical hosts."""

    name: str = ""
    server: str = ""
    windows_server: str = ""
    in_domain: str = ""
    becomes_node: str = ""
    boot_device: str = ""
    cards: Mapping[str, str] | None = None


def hosts(plan: Plan) -> tuple[OldHost, ...]:
    return existing_hosts(plan) if plan.moves_from_hosts else ()


def with_hosts(plan: Plan, answers: Answers) -> Plan:
    as_listed = _as_listed(plan, answers.hosts)
    kept_count = sum(1 for host in answers.hosts if host.becomes_node)
    if not plan.moves_from_hosts or not (kept_count or kept_hosts(plan)):
        return as_listed
    if kept_count > max_cluster_nodes(plan):
        message = f"This cluster can have {max_cluster_nodes(plan)} nodes. Keep fewer hosts."
        raise AnswersError("hosts", message)
    if not answers.is_entered("nodes"):
        has_spare_servers = any(node.owned for node in other_nodes(plan))
        count = len(plan.nodes) if has_spare_servers else usual_node_count(as_listed)
        answers = replace(answers, nodes=max(count, kept_count))
    if fault := answer_checks.nodes(plan, answers):
        raise AnswersError("nodes", fault)
    resized = with_nodes(plan, answers)
    new_plan = with_described_hosts(resized, answers.hosts, resized.nodes[len(plan.nodes) :])
    replaced_nodes = nodes_of_retired_hosts(plan, answers.hosts)
    usual_cards = tuple(NodeCards(name, ()) for name in replaced_nodes)
    return with_node_cards(new_plan, replace(answers, node_cards=usual_cards))


def _as_listed(plan: Plan, listed: tuple[OldHost, ...]) -> Plan:
    old = plan.migration or MigrationChoices()
    new = replace(old, hosts=listed)
    if new == old or not plan.moves_from_hosts:
        return plan
    return with_migration(plan, new)


def read_host_names(text: str, reader: ValueReader, known_names: Collection[str] = ()) -> list[str]:
    """Split a list of names, and warn if the number of hosts is ambiguous."""
    names = split_host_names(text, known_names)
    new_names = [name for name in names if name not in known_names]
    # Several names such as "DC1-02" and "DC1-03" are a naming scheme, and not ranges.
    ranges = [match for name in names if (match := SHORT_RANGE.fullmatch(name))]
    is_lone = len(ranges) == 1 and ranges[0][0] in set(new_names) - set(QUOTED_NAME.findall(text))
    if doubtful := next(filter(NO_NAME.fullmatch, new_names), None):
        reader.warn(
            f"“{doubtful}” is not a computer name. List each host's name without spaces, such as "
            "“HOST1, HOST2” or “HOST1 to HOST3”."
        )
    elif is_lone:
        (match,) = ranges
        prefix, first, last = match.groups()
        if int(first) < int(last):
            reader.warn(
                f"Does “{match[0]}” mean several hosts? If so, enter “{prefix}{first} to "
                f"{prefix}{last.zfill(len(first))}”. If it is one host's name, put it in quotation "
                "marks."
            )
    return names


def split_host_names(text: str, known_names: Collection[str] = ()) -> list[str]:
    """Split a list of names and ranges. ``known_names`` stay whole, whatever they look like."""
    names = []
    for entry in map(str.strip, re.split("[,;]", text)):
        if entry in known_names or NUMBERED_NAME.fullmatch(entry):
            names.append(entry)
        elif match := QUOTED_NAME.fullmatch(entry):
            names.append(match[1])
        elif match := DNS_RANGE.fullmatch(entry):
            short_names = _split_entry(f"{match['first']} to {match['last']}")
            names += [name + match["domain"] for name in short_names]
        else:
            names += _split_entry(entry)
        _check_count(len(names))
    return names


def _split_entry(text: str) -> tuple[str, ...]:
    names = split_names(text)
    if " to " in text and len(names) == 1:
        message = f"“{text}” is not a range. Use the format “HOST1 to HOST3”, or list the names."
        raise AnswersError("hosts", message)
    return names


def check_names(added: Sequence[OldHost], others: Sequence[OldHost]) -> None:
    """Raise ``AnswersError`` if the ``added`` hosts repeat a name or are too many."""
    _check_count(len(added) + len(others))
    taken = {host.name.casefold() for host in others}
    for host in added:
        if host.name and host.name.casefold() in taken:
            raise AnswersError("hosts", f"{host.name} is listed twice. Remove or rename one.")
        taken.add(host.name.casefold())


def _check_count(host_count: int) -> None:
    if host_count > MAX_HOSTS:
        raise AnswersError("hosts", f"There are too many hosts. List at most {MAX_HOSTS:,}.")


def with_default_names(listed: Sequence[OldHost]) -> tuple[OldHost, ...]:
    """Give the unnamed hosts names such as "Host 1", which no computer can have."""
    taken = {host.name.casefold() for host in listed}
    free_names = (f"Host {number}" for number in count(1) if f"host {number}" not in taken)
    return tuple(host if host.name else replace(host, name=next(free_names)) for host in listed)


def processor_of(server: Server) -> Processor | None:
    processor = Processor(
        vendor=processor_vendor(server.processor_vendor or server.processor),
        model=server.processor,
        sockets=server.sockets,
        cores_per_socket=server.cores_per_socket,
    )
    return None if processor == Processor() else processor


def parse_hosts(entries: Sequence[HostEntry]) -> dict[str, Any]:
    """Return ``hosts``, and the ``host_cards`` of kept ones for ``with_kept_hosts`` to place."""
    reader = ValueReader("hosts")
    listed: list[OldHost] = []
    listed_cards: list[tuple[Card, ...]] = []
    for number, entry in enumerate(entries, 1):
        try:
            host = _parse_host(entry, reader)
            added = [
                replace(host, name=name) for name in read_host_names(entry.name, reader) or [""]
            ]
            check_names(added, listed)
            cards = parse_cards(entry.cards, reader) if entry.cards else ()
        except AnswersError as error:
            raise AnswersError("hosts", f"Host {number}: {error.message}") from None
        listed += added
        listed_cards += [cards] * len(added)
    named = with_default_names(listed)
    host_cards = {
        host.name: cards
        for host, cards in zip(named, listed_cards, strict=True)
        if cards and host.becomes_node
    }
    return reader.answers(hosts=named, host_cards=host_cards)


def _parse_host(entry: HostEntry, reader: ValueReader) -> OldHost:
    server = Server(**parse_server(entry.server, reader))
    vendors = {server.processor_vendor, processor_vendor(server.processor)} - {None}
    if len(vendors) > 1:
        message = f"The text names both “{server.processor}” and another vendor. Remove one."
        raise AnswersError("hosts", message)
    version = None
    if entry.windows_server:
        version = answer_texts.windows_server(entry.windows_server)["windows_server"]
    if entry.boot_device and entry.boot_device.lower() not in BOOT_DEVICES:
        message = f"“{entry.boot_device}” is not a boot device. Use drives, SD, USB or SAN."
        raise AnswersError("hosts", message)
    is_kept = _parse_yes_or_no(entry.becomes_node or "no")
    host = OldHost(
        name="",
        windows_server=version,
        in_domain=_parse_yes_or_no(entry.in_domain) if entry.in_domain else None,
        becomes_node=ANY_NODE if is_kept else None,
        boot_device=BOOT_DEVICES.get(entry.boot_device.lower()),
    )
    return completed_by(host, server)


def completed_by(host: OldHost, server: Server) -> OldHost:
    """Fill in the hardware that a host's description leaves out."""
    product = Node(name="", vendor=server.server_vendor, model=server.server_model)
    return replace(
        host,
        model=host.model or model_name(product) or None,
        processor=host.processor or processor_of(server),
        memory_gib=host.memory_gib or server.memory_gib,
    )


def _parse_yes_or_no(text: str) -> bool:
    if text.lower() not in YES_OR_NO:
        raise AnswersError("hosts", f"“{text}” is not a valid value. Use yes or no.")
    return YES_OR_NO[text.lower()]
