"""Works out what the other keys of an answer file say about the hosts that become nodes."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from planner.engine.core.faults import FieldFault
from planner.engine.core.text.computer_names import computer_name
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.text.name_series import free_names
from planner.engine.designer.questions.cards import NodeCards
from planner.engine.designer.questions.old_hosts import completed_by
from planner.engine.designer.questions.server_texts import ServerEntry
from planner.engine.designer.questions.servers import Server
from planner.engine.schema import OldHost
from planner.engine.sizing.node_size import FIRST_NODE


def entries_for_all_nodes(
    entries: Sequence[ServerEntry], answers: Mapping[str, Any]
) -> Sequence[ServerEntry]:
    """Add blank entries for the kept hosts to the key ``servers``, unless it covers them too."""
    kept = _kept(answers)
    describes_hosts = len(entries) == len(kept) > 1 and not any(map(_is_described, kept))
    lists_all = len(entries) == answers["nodes"] if "nodes" in answers else describes_hosts
    return entries if lists_all else [*entries, *(ServerEntry("", {}) for _ in kept)]


def with_kept_hosts(answers: dict[str, Any]) -> dict[str, Any]:
    """Give each kept host its place among the nodes, and the hardware that other keys describe."""
    answers = dict(answers)
    cards_by_host = answers.pop("host_cards", {})
    kept = _kept(answers)
    if not kept:
        return answers
    has_new_server = _server(answers) != Server() and not answers.get("owns_servers")
    if cards_by_host or (has_new_server and 1 < len(kept) == len(answers["hosts"])):
        answers.setdefault("nodes", max(2, len(kept) + (1 if has_new_server else 0)))
    if answers.get("nodes", len(kept)) < len(kept):
        return answers  # The question about the number of nodes refuses this.

    completed = answers | _with_hardware(answers)
    if "nodes" in answers:
        positions = _positions(answers)
        names = free_names(FIRST_NODE, answers["nodes"], ())
        completed["hosts"] = tuple(
            replace(host, becomes_node=names[positions[host.name]]) if host.becomes_node else host
            for host in completed["hosts"]
        )
        own_cards = (NodeCards(positions[name], cards) for name, cards in cards_by_host.items())
        completed["node_cards"] = (*answers.get("node_cards", ()), *own_cards)
    completed["warnings"] += tuple(_warnings(answers, _kept(completed)))
    return completed


def _kept(answers: Mapping[str, Any]) -> list[OldHost]:
    return [host for host in answers.get("hosts", ()) if host.becomes_node]


def _server(answers: Mapping[str, Any]) -> Server:
    return Server(**{name: answers[name] for name in Server._fields if name in answers})


def _is_described(host: OldHost) -> bool:
    return bool(host.model or host.processor or host.memory_gib)


def _with_hardware(answers: Mapping[str, Any]) -> dict[str, Any]:
    """Complete the hosts from the end of ``servers``, or from ``server`` if none is bought."""
    names = [host.name for host in _kept(answers)]
    servers = answers.get("servers", ())
    server_by_host = {}
    if servers:
        server_by_host = dict(zip(names, servers[-len(names) :], strict=True))
    elif answers.get("owns_servers") or answers.get("nodes") == len(names):
        server_by_host = dict.fromkeys(names, _server(answers))
    hosts = tuple(
        completed_by(host, server_by_host.get(host.name, Server())) for host in answers["hosts"]
    )
    return {"hosts": hosts, "servers": servers[: -len(names)]}


def _positions(answers: Mapping[str, Any]) -> dict[str, int]:
    """Return the index of each kept host's node: that of its namesake, or else one of the last."""
    count = answers["nodes"]
    names = answers.get("node_names") or free_names(FIRST_NODE, count, ())
    namesakes = {name.casefold(): index for index, name in enumerate(names[:count])}
    positions = {}
    for host in _kept(answers):
        if computer_name(host.name) in namesakes and "servers" not in answers:
            positions[host.name] = namesakes.pop(computer_name(host.name))
    free_positions = [index for index in range(count) if index not in positions.values()]
    for host in reversed(_kept(answers)):
        if host.name not in positions:
            positions[host.name] = free_positions.pop()
    return positions


def _warnings(answers: Mapping[str, Any], completed: Sequence[OldHost]) -> Iterator[FieldFault]:
    other_count = answers.get("nodes", max(2, len(completed))) - len(completed)
    if other_count and answers.get("owns_servers"):
        yield FieldFault(
            "owned",
            f"This says that the client has {pluralize(other_count, 'empty server')} besides the "
            "hosts that become nodes. To order new servers instead, remove “servers”.",
        )
    server = _server(answers)
    is_unused = all(completed_by(host, server) == host for host in _kept(answers))
    if not other_count and server != Server() and is_unused:
        yield FieldFault(
            "server",
            "This was not used, because “hosts” describes every node. To add a new server, raise "
            "“nodes”.",
        )
    if names := [host.name for host in completed if not (host.processor and host.memory_gib)]:
        yield FieldFault(
            "hosts",
            f"Add the processors and memory of {join_names(names)}, as in "
            '"server": "2 x Xeon Silver 4310, 256 GB". The order of work depends on them.',
        )
