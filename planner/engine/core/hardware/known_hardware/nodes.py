"""Combines what the tables know about a node's server and its processors.

A *limit* rules a size out, so a rule can report it. What is *offered* is known to exist, so the
designer and the advice stay within it.
"""

from collections.abc import Iterable
from typing import NamedTuple

from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.known_hardware import tables, unknown_models
from planner.engine.core.hardware.known_hardware.processors import (
    find_processor,
    generation_of,
    is_processor_model,
    processor_vendor,
)
from planner.engine.core.hardware.known_hardware.servers import find_server
from planner.engine.core.hardware.known_hardware.tables import Generation, KnownServer, Vendor
from planner.engine.core.text.formatting import and_list
from planner.engine.schema import Node
from planner.engine.schema.fields import Version

FIRST_YEAR_ON_SALE = 2021  # Earlier processor generations are rarely sold new.
LAST_OLD_YEAR = 2016


class Limit(NamedTuple):
    value: int
    model: str  # of the server or processor that sets it


def server_of(node: Node) -> KnownServer | None:
    return find_server(model_name(node))


def known_cores(node: Node) -> int | None:
    """Return the cores of one of the node's processors, according to their model."""
    processor = find_processor(node.processor.model)
    return processor.cores if processor else None


def known_vendor(node: Node) -> Vendor | None:
    """Return the processor vendor that the processor's or else the server's model implies."""
    server = server_of(node)
    return processor_vendor(node.processor.model) or (server.processor_vendor if server else None)


def is_known_value(node: Node, field: str) -> bool:
    """Return whether the node's models leave no doubt about this field of its processors."""
    limit = socket_limit(node)
    facts = {
        "vendor": known_vendor(node),
        "cores_per_socket": known_cores(node),
        "sockets": 1 if limit and limit.value == 1 else None,
    }
    return facts.get(field) is not None and facts[field] == getattr(node.processor, field)


def socket_limit(node: Node) -> Limit | None:
    limits = []
    if server := server_of(node):
        limits.append(Limit(server.sockets, server.model))
    processor = find_processor(node.processor.model)
    if processor and processor.max_sockets:
        limits.append(Limit(processor.max_sockets, processor.model))
    return min(limits, key=lambda limit: limit.value, default=None)


def needs_socket_count(node: Node) -> bool:
    """Return whether a node names its processor, and a server that may take one or more of them.

    Without a processor, the cores are sized for the VMs, however many sockets they are spread over.
    """
    if not node.model or server_of(node) or not is_processor_model(node.processor.model):
        return False
    limit = socket_limit(node)
    return limit is None or limit.value > 1


def fitting_sockets(node: Node, wanted: int) -> int:
    """Return the ``wanted`` number of processors, or as many as the node can have."""
    limit = socket_limit(node)
    return min(wanted, limit.value) if limit else wanted


def memory_limit(node: Node) -> Limit | None:
    """Return the most GiB that one of the node's processors can address."""
    if processor := find_processor(node.processor.model):
        max_gib = processor.max_memory_gib
        return Limit(max_gib, processor.model) if max_gib else None
    server = server_of(node)
    if server is None or not server.generations_seen:
        return None
    # A server often takes the next generation too, although none was seen with it.
    newest = max(server.generations_seen, key=lambda generation: generation.order)
    sizes = [
        generation.max_memory_gib or 0
        for generation in tables.generations().values()
        if (generation.vendor, generation.line) == (newest.vendor, newest.line)
        and generation.order <= newest.order + 1
    ]
    return Limit(max(sizes), server.model) if newest.max_memory_gib else None


def offered_cores(node: Node) -> list[int]:
    """Return the cores of the processors that are sold for a node, or nothing if it is unknown."""
    generations = _generations(node)
    if not generations:
        return []
    sockets = node.processor.sockets or 1
    cores = set()
    for processor in tables.processors():
        runs_in_sockets = sockets <= (processor.max_sockets or sockets)
        if processor.generation in generations and runs_in_sockets and not processor.is_oem:
            cores.add(processor.cores)
    return sorted(cores)


def max_offered_memory_gib(node: Node) -> float | None:
    """Return the most memory to suggest for a node, or None if nothing is known to limit it."""
    sizes: list[float] = []
    processor = find_processor(node.processor.model)
    usual_sizes = (generation.usual_memory_gib or 0 for generation in _generations(node))
    socket_gib = processor.max_memory_gib if processor else max(usual_sizes, default=None)
    if socket_gib and node.processor.sockets:
        sizes.append(socket_gib * fitting_sockets(node, node.processor.sockets))
    # Some firmware reports a maximum below what is installed.
    if node.max_memory_gib and node.max_memory_gib >= (node.memory_gib or 0):
        sizes.append(node.max_memory_gib)
    return min(sizes, default=None)


def usable_memory_slots(node: Node) -> int | None:
    """Return a node's memory slots without those of an empty socket, or None if that is unknown."""
    server = server_of(node)
    if server is None:
        has_free_slots = node.memory_slots != node.memory_modules
        may_have_empty_socket = node.processor.sockets in (None, 1) and has_free_slots
        return None if may_have_empty_socket else node.memory_slots
    sockets = min(node.processor.sockets or server.sockets, server.sockets)
    slots = server.memory_slots * sockets // server.sockets
    return min(slots, node.memory_slots or slots)


def launch_year(node: Node) -> int | None:
    return min((generation.launch_year for generation in _generations(node)), default=None)


def is_sold_used(node: Node) -> bool:
    year = launch_year(node)
    return year is not None and year < FIRST_YEAR_ON_SALE


def is_old(node: Node) -> bool:
    """Return whether a node is known to be of a generation from 2016 or earlier."""
    if year := launch_year(node):
        return year <= LAST_OLD_YEAR
    return unknown_models.is_server_until_2016(model_name(node))


def unlisted_processor_note(nodes: Iterable[Node], version: Version) -> str:
    """Say which processors are too old for Microsoft's list for a version, or return "".

    Only the list for 2025 is known. It binds manufacturers, and does not say what runs.
    """
    generations = filter(None, (generation_of(node.processor.model) for node in nodes))
    series = {generation.series for generation in generations if generation.predates_2025_list}
    if version != "2025" or not series:
        return ""
    return (
        "Microsoft's processor list for Windows Server 2025 does not include the "
        f"{and_list(sorted(series))} series."
    )


def _generations(node: Node) -> tuple[Generation, ...]:
    """Return the generation of the node's processors, or else those seen in its server model."""
    if generation := generation_of(node.processor.model):
        return (generation,)
    server = server_of(node)
    return server.generations_seen if server else ()
