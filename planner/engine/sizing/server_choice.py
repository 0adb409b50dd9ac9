"""Find the cheapest servers that can restart every VM after the planned node failures."""

import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from heapq import heappop, heappush
from typing import NamedTuple

from planner.engine.analysis.capacity.license_needs import with_windows
from planner.engine.core.hardware.known_hardware.nodes import fitting_sockets
from planner.engine.core.hardware.known_hardware.processors import find_processor
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded, pluralize
from planner.engine.importers.server_list import ServerOffer
from planner.engine.schema import Node, Processor
from planner.engine.schema.fields import Edition
from planner.engine.sizing.licenses import (
    CORES_PRICED,
    ClusterLicenses,
    LicensePrices,
    exact,
    licenses_by_placement,
    licenses_of_nodes,
    minimum_licenses,
    round_half_up,
)
from planner.engine.sizing.node_count import (
    Workload,
    every_vm_restarts,
    max_cluster_nodes,
    nodes_by_limit,
    nodes_needed,
    site_count,
    too_large_for,
    too_many_vms,
)

SHOWN = 3
SOCKETS = 2  # typical value, as price lists do not give one
NODES_FOR_TWO_FAILURES = 9  # from this cluster size, a second failure during repairs is likely


@dataclass(frozen=True, slots=True, kw_only=True)
class ServerChoice:
    """A number of identical servers and their cost in whole currency units.

    ``by_limit`` is the minimum node count for each limiting resource, and ``edition`` is the
    cheaper Windows Server edition. ``advice`` holds remarks about a choice that fits.
    """

    server: ServerOffer
    nodes: int
    by_limit: Mapping[str, float]
    licenses: ClusterLicenses
    edition: Edition
    servers_cost: int
    licenses_cost: int
    advice: tuple[str, ...] = ()

    @property
    def limited_by(self) -> str:
        """Return the name of the resource that requires the most nodes, such as "memory".

        The names are the same as in ``Placement.limiting``.
        """
        return max(self.by_limit, key=lambda name: self.by_limit[name])

    @property
    def total(self) -> int:
        return self.servers_cost + self.licenses_cost

    @property
    def rank(self) -> tuple[int, int, int]:
        """Return a sort key that orders by total cost, then node count, then cores."""
        return self.total, self.nodes, self.server.cores


@dataclass(frozen=True, slots=True)
class RejectedServer:
    """A server that is not among the best choices, with the reason.

    ``choice`` holds its minimum configuration, or None if the server does not fit the workload.
    """

    server: ServerOffer
    why: str
    choice: ServerChoice | None = None


@dataclass(frozen=True, slots=True)
class ServerComparison:
    """The result of comparing servers: the best choices in order, and the rejected servers."""

    choices: tuple[ServerChoice, ...]
    others: tuple[RejectedServer, ...]


def compare_servers(
    plan: Plan,
    work: Workload,
    servers: Iterable[ServerOffer],
    prices: LicensePrices,
    shown: int = SHOWN,
) -> ServerComparison:
    """Compare candidate servers for the VMs in ``work``, and select the cheapest choices.

    ``shown`` is the maximum number of choices to select, and ``prices`` holds the license prices.
    The plan has no nodes yet, and supplies the Windows Server version, storage type, growth and
    failures to tolerate.

    Each selected choice is verified by placing every VM on a node. The remaining servers need no
    such check, because even their lowest possible cost is higher.
    """
    search = _Search(plan, work, prices)
    for index, server in enumerate(servers):
        search.add(index, server)
    choices = search.best(shown)
    more_expensive = [_reject_as_more_expensive(choice, choices[-1]) for choice in search.others()]
    return ServerComparison(tuple(choices), (*more_expensive, *search.rejected))


class _Candidate(NamedTuple):
    """An entry in the search queue. The first two fields are unique, and decide the order."""

    rank: tuple[int, int, int]
    server_index: int
    choice: ServerChoice


class _Search:
    """A cheapest-first search over combinations of server model and node count.

    Until a combination is verified by placing the VMs, its cost is only a lower bound. The VMs may
    need one more node, or one node may run more than an even share of the Windows VMs.

    Verifying is slow, so it is done only for the cheapest combination in the queue, which then goes
    back in at its exact cost. When a verified combination comes out first, no other can beat it.
    """

    def __init__(self, plan: Plan, work: Workload, prices: LicensePrices) -> None:
        self.plan = plan
        self.work = work
        self.prices = prices
        self.step = site_count(plan)  # all sites get the same number of nodes
        self.rejected: list[RejectedServer] = []
        self._queue: list[_Candidate] = []
        # Pairs of a server's index and a node count
        self._queued: set[tuple[int, int]] = set()
        self._verified: set[tuple[int, int]] = set()
        # By the server's index
        self._too_few_nodes: dict[int, int] = {}
        self._reported: set[int] = set()

    def best(self, shown: int) -> list[ServerChoice]:
        """Return the cheapest verified choices, with at most one for each server."""
        choices: list[ServerChoice] = []
        while self._queue and len(choices) < shown:
            _, index, choice = heappop(self._queue)
            if self._is_obsolete(index, choice):
                continue
            if (index, choice.nodes) in self._verified:
                self._reported.add(index)
                choices.append(self._with_license_advice(choice))
            elif self._every_vm_restarts(choice.server, choice.nodes):
                # Its exact cost may be higher, so it must compete again.
                self._verified.add((index, choice.nodes))
                self._enqueue(index, self._with_placed_licenses(choice))
            else:
                self._too_few_nodes[index] = choice.nodes
                self.add(index, choice.server, choice.nodes + self.step)
        return choices

    def others(self) -> Iterator[ServerChoice]:
        """Yield the servers that were not chosen, cheapest first."""
        for _, index, choice in sorted(self._queue):
            if not self._is_obsolete(index, choice):
                self._reported.add(index)
                yield choice

    def add(self, index: int, server: ServerOffer, nodes: int | None = None) -> None:
        """Queue a server with ``nodes`` or its minimum, and with more where that may cost less."""
        smallest = _price_choice(self.plan, self.work, server, self.prices, nodes)
        if isinstance(smallest, str):
            self.rejected.append(RejectedServer(server, f"Does not fit: {smallest}"))
            return
        for choice in (smallest, *self._larger_choices(smallest)):
            if (index, choice.nodes) not in self._queued:
                self._queued.add((index, choice.nodes))
                self._enqueue(index, choice)

    def _enqueue(self, index: int, choice: ServerChoice) -> None:
        heappush(self._queue, _Candidate(choice.rank, index, choice))

    def _is_obsolete(self, index: int, choice: ServerChoice) -> bool:
        """Return whether the server is already in the result, or is known to need more nodes."""
        return index in self._reported or choice.nodes <= self._too_few_nodes.get(index, 0)

    def _larger_choices(self, smallest: ServerChoice) -> Iterator[ServerChoice]:
        """Yield choices with more nodes of the same server that may cost less than ``smallest``.

        With more nodes, each node needs Standard licenses for fewer VMs.
        """
        nodes_for_standard = self._min_nodes_for_standard()
        if smallest.licenses.needs_datacenter or nodes_for_standard is None:
            return
        min_nodes = max(smallest.nodes + 1, nodes_for_standard)
        min_nodes = math.ceil(min_nodes / self.step) * self.step

        # Every node needs at least one set of Standard licenses, for as many cores as Datacenter.
        # Stop adding nodes once even that costs as much as the smallest cluster with Datacenter.
        cost_to_beat = smallest.servers_cost + smallest.licenses.cost("datacenter", self.prices)
        standard_per_core = exact(self.prices.standard or 0) / CORES_PRICED
        standard_per_node = standard_per_core * smallest.licenses.datacenter_cores / smallest.nodes
        min_cost_per_node = exact(smallest.server.price)
        if self.plan.licenses is None:  # Otherwise, the client may have that set.
            min_cost_per_node += standard_per_node
        for nodes in range(min_nodes, max_cluster_nodes(self.plan) + 1, self.step):
            if nodes * min_cost_per_node >= cost_to_beat:
                return
            choice = _price_choice(self.plan, self.work, smallest.server, self.prices, nodes)
            if isinstance(choice, ServerChoice) and choice.total < cost_to_beat:
                yield choice

    def _min_nodes_for_standard(self) -> int | None:
        """Return the node count from which Standard is cheaper, or None if it does not matter."""
        guests = self.work.windows_guests
        break_even = self.prices.datacenter_from
        max_guests_per_node = break_even - 1 if break_even else guests
        if not guests or not max_guests_per_node:
            return None
        if self.plan.licenses:  # Owned Standard licenses can pay off at any size.
            return 1
        surviving_nodes = math.ceil(guests / max_guests_per_node)
        return surviving_nodes + self.plan.capacity.node_failures_to_tolerate

    def _every_vm_restarts(self, server: ServerOffer, nodes: int) -> bool:
        return every_vm_restarts(self.plan, as_node(server), self.work, nodes)

    def _with_placed_licenses(self, choice: ServerChoice) -> ServerChoice:
        node = as_node(choice.server)
        licenses = licenses_by_placement(self.plan, node, choice.nodes, self.work)
        edition = licenses.cheaper(self.prices)
        cost = round_half_up(licenses.cost(edition, self.prices))
        return replace(choice, licenses=licenses, edition=edition, licenses_cost=cost)

    def _with_license_advice(self, choice: ServerChoice) -> ServerChoice:
        """Return the server choice, with a note in ``advice`` if one node fewer would suffice.

        The note explains that the smaller cluster would cost more in licenses.
        """
        fewer = choice.nodes - self.step
        is_enough = fewer >= nodes_needed(self.plan, choice.by_limit.values())
        if not (is_enough and self._every_vm_restarts(choice.server, fewer)):
            return choice
        remark = (
            f"{pluralize(fewer, 'node')} would be enough, but licensing would cost more because "
            "each node would run more VMs"
        )
        return replace(choice, advice=(*choice.advice, remark))


def first_sized_node(plan: Plan) -> Node | None:
    return next((node for node in plan.nodes if node.memory_gib and node.processor.cores), None)


def choice_of_nodes(plan: Plan, work: Workload, prices: LicensePrices) -> ServerChoice | None:
    """Return the plan's existing nodes as a ``ServerChoice`` with no hardware price.

    Return None if no node has its memory and cores set, or if there are no VMs.
    """
    sized_node = first_sized_node(plan)
    if sized_node is None or not work.vms:
        return None
    # For licensing, unknown processors count like that node's, and unknown guests as Windows.
    nodes = tuple(
        node if node.processor.cores else replace(node, processor=sized_node.processor)
        for node in plan.nodes
    )
    licenses = licenses_of_nodes(with_windows(plan), nodes)
    edition = licenses.cheaper(prices)
    return ServerChoice(
        server=_as_unpriced_offer(sized_node),
        nodes=len(plan.nodes),
        by_limit=nodes_by_limit(plan, sized_node, work),
        licenses=licenses,
        edition=edition,
        servers_cost=0,
        licenses_cost=round_half_up(licenses.cost(edition, prices)),
    )


def _as_unpriced_offer(node: Node) -> ServerOffer:
    cores = node.processor.cores or 0
    memory_gib = node.memory_gib or 0
    model = " ".join(filter(None, (node.vendor, node.model)))
    name = model or f"{cores} cores, {format_rounded(memory_gib)} GiB"
    return ServerOffer(name=name, cores=cores, memory_gib=memory_gib, price=0)


def as_node(server: ServerOffer) -> Node:
    """Convert a server offer to a node.

    Unless its models say otherwise, it has two sockets if the core count is even.
    """
    known = find_processor(server.processor or server.name)
    model = known.name if known else None
    if known and server.cores % known.cores == 0:
        sockets = server.cores // known.cores
    else:
        named = Node(name="", model=server.name, processor=Processor(model=model))
        sockets = fitting_sockets(named, SOCKETS if server.cores % SOCKETS == 0 else 1)
    processor = Processor(model=model, sockets=sockets, cores_per_socket=server.cores // sockets)
    return Node(
        name=server.name, memory_gib=server.memory_gib, processor=processor, numa_nodes=sockets
    )


def _advice(plan: Plan, node: Node, work: Workload, nodes: int) -> Iterator[str]:
    sockets = node.numa_nodes or 1
    cores = node.processor.cores_per_socket or 0
    memory_gib = (node.memory_gib or 0) / sockets
    largest_gib, largest_vcpus = work.largest
    if sockets > 1 and (largest_gib > memory_gib or largest_vcpus > cores):
        yield (
            f"The largest VM may run more slowly because it spans NUMA nodes. With {sockets} "
            f"sockets, each NUMA node has {cores} cores and {format_rounded(memory_gib)} GiB of "
            "memory"
        )
    failures = plan.capacity.node_failures_to_tolerate
    sites = site_count(plan)
    if sites > 1:
        yield (
            f"Each of the {sites} sites gets {pluralize(nodes // sites, 'node')}, so that all VMs "
            "can keep running after the loss of one site"
        )
    elif nodes >= NODES_FOR_TWO_FAILURES and failures == 1:
        yield f"With {nodes} nodes, consider sizing the cluster to tolerate two node failures"


def _price_choice(
    plan: Plan, work: Workload, server: ServerOffer, prices: LicensePrices, nodes: int | None
) -> ServerChoice | str:
    """Return a ``ServerChoice`` with the cost of ``nodes`` copies of ``server`` and licenses.

    If ``nodes`` is None, use the minimum number for the VMs in ``work``. If the server cannot run
    those VMs, return a string with the reason instead.
    """
    node = as_node(server)
    obstacle = too_many_vms(plan, work) or too_large_for(plan, node, work)
    if obstacle:
        return obstacle
    by_limit = nodes_by_limit(plan, node, work)
    nodes = nodes or nodes_needed(plan, by_limit.values())
    if nodes > max_cluster_nodes(plan):
        return (
            f"{nodes:,} nodes would be required, but a cluster supports no more than "
            f"{max_cluster_nodes(plan)}"
        )
    licenses = minimum_licenses(plan, node, nodes, work.windows_guests)
    edition = licenses.cheaper(prices)
    return ServerChoice(
        server=server,
        nodes=nodes,
        by_limit=by_limit,
        licenses=licenses,
        edition=edition,
        servers_cost=round_half_up(nodes * exact(server.price)),
        licenses_cost=round_half_up(licenses.cost(edition, prices)),
        advice=tuple(_advice(plan, node, work, nodes)),
    )


def _reject_as_more_expensive(choice: ServerChoice, last: ServerChoice) -> RejectedServer:
    extra_cost = choice.total - last.total
    comparison = f"{extra_cost:,} more than" if extra_cost else "no less than"
    qualifier = "at least " if choice.edition == "standard" else ""  # assumes evenly spread VMs
    nodes = pluralize(choice.nodes, "node")
    why = (
        f"{nodes} would cost {qualifier}{choice.total:,}, which is {comparison} {last.server.name}"
    )
    return RejectedServer(choice.server, f"More expensive: {why}", choice)
