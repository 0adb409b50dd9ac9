"""Describes the cluster drawing in sentences, as its text alternative."""

from collections.abc import Iterator, Sequence

from planner.engine.analysis.connections.switch_links import switch_links, uplinks
from planner.engine.analysis.placement import place_all
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.text.name_ranges import abbreviate_names
from planner.engine.diagrams.cluster.key import MARK_TEXTS
from planner.engine.diagrams.cluster.model import Cluster
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.ports import drawn_switches
from planner.engine.diagrams.cluster.stores import WITNESSES, is_witness_box
from planner.engine.diagrams.text import clean_text


def describe(plan: Plan, cluster: Cluster, options: DrawingOptions) -> str:
    if not plan.nodes:
        return "The plan has no nodes yet."
    sentences = list(_failure(cluster, options))
    sentences += _nodes(plan, cluster, options)
    shows_everything = options.upto is None and options.focus is None
    shows_only_nodes = options.upto == "nodes" or options.focus == "nodes"
    if shows_everything:
        sentences += _network(plan, options)
    if not shows_only_nodes:
        sentences += _storage(plan, cluster, options)
    sentences += _changes(cluster)
    sentences += _marks(cluster)
    return " ".join(map(clean_text, sentences))


def _with_facts(title: str, facts: Sequence[str]) -> str:
    return f"{title} ({', '.join(facts)})" if facts else title


def _failure(cluster: Cluster, options: DrawingOptions) -> Iterator[str]:
    if not options.failure or not options.failure.parts:
        return
    if not options.anonymous:
        yield options.failure.why
        return
    parts = [switch for site in cluster.sites for switch in site.switches]
    parts += [store.part for store in cluster.stores]
    failed = [server.title for server in cluster.servers if server.state == "failed"]
    failed += [part.title for part in parts if part.state == "failed"]
    if failed:
        yield f"The drawing shows the failure of {join_names(failed)}."


def _nodes(plan: Plan, cluster: Cluster, options: DrawingOptions) -> Iterator[str]:
    nodes = pluralize(len(plan.nodes), "server" if options.anonymous else "node")
    sites = [site.part.title for site in cluster.sites if site.part and site.part.id]
    location = f" in {join_names(sites)}" if sites and not options.failure else ""
    columns = (_with_facts(server.title, server.facts) for server in cluster.servers)
    yield f"The cluster has {nodes}{location}: {join_names(columns, 8)}."
    host_by_vm = options.failure.hosts if options.failure else place_all(plan).hosts
    if host_by_vm:
        yield f"It runs {pluralize(len(host_by_vm), 'virtual machine')}."
    if cluster.notice:
        yield f"{cluster.notice}."
    if any(server.count > 1 for server in cluster.servers):
        yield "A stack shows the cables and virtual machines of the server in front."


def _network(plan: Plan, options: DrawingOptions) -> Iterator[str]:
    switches = [switch.name for switch in drawn_switches(plan)]
    if not switches:
        return
    count = pluralize(len(switches), "switch")
    if options.anonymous:
        yield f"It uses {count}."
        return
    yield f"It uses {count}: {abbreviate_names(switches, 8)}."
    if links := switch_links(plan):
        pairs = (f"{link.a} to {link.b} ({pluralize(link.cables, 'cable')})" for link in links)
        yield f"Links connect {join_names(pairs, 6)}."
    if uplinks(plan):
        ends = (
            f"{uplink.switch} ({pluralize(uplink.cables, 'cable')})" for uplink in uplinks(plan)
        )
        yield f"Uplinks connect the client's network to {join_names(ends, 6)}."


def _storage(plan: Plan, cluster: Cluster, options: DrawingOptions) -> Iterator[str]:
    stores = [store for store in cluster.stores if store.kind != "missing"]
    if stores:
        names = join_names(_with_facts(store.part.title, store.facts) for store in stores)
        yield f"The data is stored on {names}."
    else:
        yield "The plan has no storage yet."
    witness_type = plan.quorum.witness.type or ""
    if options.anonymous:
        if any(map(is_witness_box, cluster.shared)):
            yield "A tiebreaker outside the cluster decides which servers continue after a failure."
    elif witness := WITNESSES.get(witness_type):
        yield f"The cluster uses a {witness if witness_type == 'usb' else witness.lower()}."


def _changes(cluster: Cluster) -> Iterator[str]:
    parts = [switch for site in cluster.sites for switch in site.switches]
    parts += [store.part for store in cluster.stores]
    changes = [(server.change, server.title) for server in cluster.servers if server.change]
    changes += [("new", part.title) for part in parts if part.is_new]
    for change, titles in by_key(changes).items():
        yield f"{change.capitalize()}: {join_names(titles, 12)}."


def _marks(cluster: Cluster) -> Iterator[str]:
    marks = [(store.mark, store.part.title) for store in cluster.stores]
    for server in cluster.servers:
        marks += [
            (server.mark, server.title),
            (server.nic_mark, f"the NICs of {server.title}"),
            (server.hba_mark, f"the HBAs of {server.title}"),
        ]
    for status, text in MARK_TEXTS.items():
        if names := [name for mark, name in marks if mark == status]:
            yield f"{text}: {join_names(names, 12)}."
