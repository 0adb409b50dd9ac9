"""The proposal's tables of what a planned change improves, and of what remains."""

from collections.abc import Collection, Iterator

from planner.engine.analysis.connections.storage_speed import SLOW_GBPS
from planner.engine.analysis.failures.current_faults import NODE_LOST
from planner.engine.analysis.placement.live_migration import preferred_link
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.hardware.known_hardware.nodes import LAST_OLD_YEAR, is_old, launch_year
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.plan import at_least
from planner.engine.core.running.baseline import retired_devices
from planner.engine.core.text.formatting import date, gbps
from planner.engine.core.workload.vm_origins import new_vm_count
from planner.engine.documents.content.blocks import Block, Heading, Table, TableCell, Text, Tone
from planner.engine.documents.proposal.change_effects import (
    AFFECTED_BY,
    ARRAYS,
    CARDS,
    OPEN,
    SERVERS,
    SWITCHES,
    FailureChange,
    Impact,
    causes,
    failure_changes,
    faster_storage,
    finding_changes,
    gains_needed_space,
    impacts_after_repairs,
    offered_outcomes,
    relieves_full_volume,
)
from planner.engine.documents.proposal.change_scope import Measure, measures
from planner.engine.documents.proposal.english.measures import describe_measures
from planner.engine.documents.proposal.english.replication import recovery_statement
from planner.engine.documents.proposal.english.total_outages import outage_lines
from planner.engine.documents.proposal.english.words import (
    count_with_noun,
    join_with_or,
    sentence,
    storage_size,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.failures import Subject
from planner.engine.documents.proposal.fault_outcomes import outcomes_by_kind
from planner.engine.documents.proposal.headroom import Usage
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.pieces import has_pool
from planner.engine.schema import Node
from planner.engine.sizing.licenses import licenses_of_nodes

Row = tuple[TableCell, ...]

CHANGES = "Proposed changes"  # the chapter's title
MIN_LOAD_CHANGE = 0.05  # Less can come from no more than another host memory reserve.
MORE_STORAGE = {
    Measure.REPLACE_ARRAYS,
    Measure.ADD_ARRAYS,
    Measure.EXPAND_ARRAYS,
    Measure.ADD_DRIVES,
}
EVENTS: dict[Subject, str] = {
    "switch": "A switch fails",
    "connection": "A card or cable fails",
    "server": "A server fails",
    "controller": "A storage controller fails",
    "drive": "A drive fails",
    "power": "A power feed fails",
    "witness": "The witness fails",
    "maintenance": "A server fails during maintenance on another",
    "chassis": "A chassis fails",
    "rack": "A rack fails",
    "site": "A {site} fails",
    "line": "A {site} link fails",
    "storage": "The entire storage fails",
}
IMPACTS: dict[Impact, tuple[str, Tone]] = {
    Impact.UNCONFIRMED: ("Not yet confirmed", ""),
    Impact.NO_SUCH_PART: ("Not applicable", ""),
    Impact.KEEPS_RUNNING: ("All VMs keep running.", "good"),
    Impact.SLOWER: ("Some VMs slow down.", "caution"),
    Impact.RESTARTS: ("Affected VMs restart.", "caution"),
    Impact.LOSES_ACCESS: ("Users can lose access.", "bad"),
    Impact.SOME_STOP: ("Some VMs stay down.", "bad"),
    Impact.ALL_STOP: ("All VMs can stop.", "bad"),
}
REMAINING = {
    Impact.UNCONFIRMED: "We have yet to confirm what happens",
    Impact.LOSES_ACCESS: "Afterward, users can{still} lose access",
    Impact.SOME_STOP: "Afterward, some VMs will{still} stay down",
    Impact.ALL_STOP: "Afterward, all VMs can{still} stop",
}


def effects(proposal: Proposal) -> Iterator[Block]:
    """Yield the table of what changes, if anything does, and the reason for a higher load."""
    table = effects_table(proposal)
    if table.rows:
        yield table
    reasons = [_reason_for_cpu_load(proposal.best)]
    if table.rows and (count := new_vm_count(proposal.best.plan)):
        reasons.append(f"The load afterward includes {count_with_noun(count, 'new VM')}.")
    if not proposal.has_former_layout and any(reasons):
        yield Text(" ".join(filter(None, reasons)), "small", calculated="risks")


def remaining_risks(proposal: Proposal) -> tuple[Text, ...]:
    """Return a paragraph on the outages and findings that remain and have no warning."""
    if proposal.has_former_layout:  # Its table has a row for each outage.
        return ()
    facts = proposal.best
    warned_of = {subject for line in outage_lines(facts) for subject in line.subjects}
    changes = (change for change in failure_changes(facts) if change.subject not in warned_of)
    risks = (change for change in changes if change.afterward in REMAINING)
    groups = by_key(((risk.afterward, risk.today == risk.afterward), risk) for risk in risks)
    sentences = []
    for (impact, is_unchanged), alike in groups.items():
        events = [EVENTS[risk.subject].format(site=site_noun(facts.plan)).lower() for risk in alike]
        effect = REMAINING[impact].format(still=" still" if is_unchanged else "")
        sentences.append(f"{effect} if {join_with_or(events)}.")
    if recovery := recovery_statement(facts.plan):
        sentences.append(recovery)
    text = " ".join((*sentences, _remaining_findings(facts))).strip()
    return (Text(text, "small", calculated="risks"),) if text else ()


def effects_table(proposal: Proposal) -> Table:
    """Return the first page's table of what changes and why."""
    facts = proposal.best
    changed: list[Row] = []
    unchanged: list[Row] = []
    outcomes = offered_outcomes(proposal, proposal.offer.best)
    repairs_server = any(
        outcomes.get(kind) in ("our_repair", "client_repair") for kind in NODE_LOST
    )
    repaired = impacts_after_repairs(facts) if outcomes else {}
    for change in failure_changes(facts):
        subject, today, afterward = change
        label = TableCell(EVENTS[subject].format(site=site_noun(facts.plan)), "strong")
        # Work on the servers may help without ending the outage, or its effect may be unknown.
        has_work = not measures(facts.plan).keys().isdisjoint(AFFECTED_BY[subject])
        if subject == "server" and repairs_server and today.is_survived:  # only once it is repaired
            broken = TableCell("A server already has a fault.", tone="bad")
            changed.append((label, broken, TableCell("Repairs"), _impact(afterward)))
        elif today != afterward or (subject == "server" and has_work and not today.is_survived):
            work = _remedy(facts, change, repaired.get(subject, today))
            changed.append((label, _impact(today), work, _impact(afterward)))
        elif proposal.has_former_layout:
            nothing = TableCell("Nothing in this proposal" if today.is_outage else "No change")
            unchanged.append((label, _impact(today), nothing, TableCell("The same as today")))
    if names_full_volume(proposal):
        changed.append(_space_row(facts, TableCell("A volume can fill up.", tone="bad")))
    elif facts.describes_extras and gains_needed_space(facts):
        changed.append(_space_row(facts, TableCell("Free space is low.", tone="caution")))
    changed += _storage_network_row(proposal)
    if not proposal.lacks_published_texts:
        changed += _direct_migration_row(facts)
    if not proposal.has_former_layout:
        changed += _age_row(facts)
    widths = {"Situation": 26, "Today": 23, "What we propose": 27, "Afterward": 24}
    headings = tuple(Heading(label, width, "text") for label, width in widths.items())
    omits_growth = facts.is_growth_guessed or proposal.has_former_layout
    loads = _load_rows(facts, with_growth=not omits_growth)
    rows = (*changed, *_updates_row(facts), *loads, *_storage_row(facts), *unchanged)
    return Table("", headings, rows, dense=True, calculated="risks")


def _impact(impact: Impact) -> TableCell:
    text, tone = IMPACTS[impact]
    return TableCell(text, tone=tone)


def _work(facts: Facts, selection: Collection[Measure]) -> TableCell:
    return TableCell(sentence(describe_measures(facts.plan, selection)))


def _remedy(facts: Facts, change: FailureChange, repaired: Impact) -> TableCell:
    """Name the work behind a change, so that no purchase is credited with what a repair does."""
    if repaired == change.today:
        return _work(facts, causes(facts, change))
    if repaired == change.afterward:
        return TableCell("Repairs")
    return TableCell(f"Repairs and {describe_measures(facts.plan, causes(facts, change))}")


def names_full_volume(proposal: Proposal) -> bool:
    return not proposal.lacks_published_texts and relieves_full_volume(proposal.best)


def _space_row(facts: Facts, today: TableCell) -> Row:
    purchases = measures(facts.plan).keys() & MORE_STORAGE if facts.describes_extras else ()
    return (
        TableCell("Free space for VMs", "strong"),
        today,
        _work(facts, purchases or (Measure.CHANGE_VOLUMES,)),
        TableCell("There is enough space.", tone="good"),
    )


def _storage_network_row(proposal: Proposal) -> Iterator[Row]:
    if speeds := faster_storage(proposal):
        today, afterward = speeds
        causes = measures(proposal.best.plan).keys() & {*SWITCHES, *CARDS} or SERVERS
        yield (
            TableCell("Storage network", "strong"),
            TableCell(gbps(today), tone="caution" if today <= SLOW_GBPS else ""),
            _work(proposal.best, causes),
            TableCell(gbps(afterward), tone="good"),
        )


def _direct_migration_row(facts: Facts) -> Iterator[Row]:
    """Yield the benefit of direct cables for live migration, which no failure shows."""
    today, plan = facts.before.plan, facts.plan
    if not (today.nodes and plan.nodes) or "cards" in facts.before.guessed:
        return
    _, old_gbps = preferred_link(today, today.nodes[0]) or (None, None)
    network, new_gbps = preferred_link(plan, plan.nodes[0]) or (None, None)
    if not (network and old_gbps and new_gbps) or new_gbps <= old_gbps:
        return
    connections = plan.connections_by_network[network.name.casefold()]
    if all(is_direct(nic) for connection in connections for nic in connection.nics):
        yield (
            TableCell("Moving VMs for updates", "strong"),
            TableCell(gbps(old_gbps)),
            TableCell("Direct cables"),
            TableCell(gbps(new_gbps), tone="good"),
        )


def _age_row(facts: Facts) -> Iterator[Row]:
    """Yield the age of the servers that are replaced, if all of them are known to be old."""
    retired = [device for device in retired_devices(facts.plan) if isinstance(device, Node)]
    if retired and all(map(is_old, retired)) and Measure.REPLACE_SERVERS in measures(facts.plan):
        years = {launch_year(node) for node in retired}
        year = years.pop() if len(years) == 1 else None
        yield (
            TableCell("Age of the servers", "strong"),
            TableCell(f"Technology from {year or f'{LAST_OLD_YEAR} or earlier'}", tone="bad"),
            _work(facts, (Measure.REPLACE_SERVERS,)),
            TableCell("New hardware", tone="good"),
        )


def _reason_for_cpu_load(facts: Facts) -> str:
    """Explain a CPU allocation that rises because the cluster has fewer cores afterward."""
    states = (facts.before, facts)
    old, new = (state.load_with(servers_down=1) for state in states)
    if not (old and new and old.cpu and new.cpu) or new.cpu.today - old.cpu.today < MIN_LOAD_CHANGE:
        return ""
    plans = [state.plan for state in states]
    old_cores, cores = (sum(node.processor.cores or 0 for node in plan.nodes) for plan in plans)
    if cores >= old_cores:
        return ""
    text = f"The CPU allocation rises because you will have {cores} cores instead of {old_cores}."
    old_licenses, licenses = (licenses_of_nodes(plan, plan.nodes) for plan in plans)
    is_per_core = at_least(facts.version, "2016") and facts.plan.edition == "datacenter"
    if is_per_core and licenses.datacenter_cores < old_licenses.datacenter_cores:
        text += " Fewer cores need fewer licenses."
    return text


def _updates_row(facts: Facts) -> Iterator[Row]:
    if facts.updates_until != facts.before.updates_until:
        yield (
            TableCell("Security updates end", "strong"),
            TableCell(
                date(facts.before.updates_until), tone="" if facts.before.has_updates else "bad"
            ),
            _work(facts, (Measure.UPGRADE_WINDOWS,)),
            TableCell(date(facts.updates_until), tone="good" if facts.has_updates else "bad"),
        )


def _load_rows(facts: Facts, *, with_growth: bool) -> Iterator[Row]:
    """Yield the load with one server down, unless the row for a server failure says it all."""
    today, afterward = (state.load_with(servers_down=1) for state in (facts.before, facts))
    if today is None or afterward is None or (today.offline and not afterward.offline):
        return
    resources = (
        ("Memory", today.memory, afterward.memory, Measure.ADD_MEMORY),
        ("CPU", today.cpu, afterward.cpu, Measure.ADD_PROCESSORS),
    )
    for name, old, new, upgrade in resources:
        if not (old and new):
            continue
        crosses_limit = with_growth and (old.grown > 1) != (new.grown > 1)
        if crosses_limit or _is_noticeable(old.today, new.today):
            label = TableCell(f"{name}, one server down", "strong")
            before, after = (_share(usage, with_growth=with_growth) for usage in (old, new))
            yield label, before, _work(facts, (*SERVERS, upgrade)), after


def _is_noticeable(old_share: float, new_share: float) -> bool:
    return abs(new_share - old_share) >= MIN_LOAD_CHANGE or (old_share > 1) != (new_share > 1)


def _share(usage: Usage, *, with_growth: bool) -> TableCell:
    share, basis = usage.today, "allocated"
    if usage.grown > usage.today:
        share = usage.grown if with_growth else usage.today
        basis = "allocated after growth" if with_growth else "allocated before growth"
    return TableCell(f"{share:.0%} {basis}", tone="bad" if share > 1 else "")


def _storage_row(facts: Facts) -> Iterator[Row]:
    today, afterward = _storage_gib(facts.before), _storage_gib(facts)
    if today and afterward and storage_size(today) != storage_size(afterward):
        causes = (
            (Measure.ADD_DRIVES, *SERVERS)
            if has_pool(facts.plan)
            else (Measure.EXPAND_ARRAYS, *ARRAYS)
        )
        yield (
            TableCell("Storage capacity", "strong"),
            TableCell(storage_size(today)),
            _work(facts, causes),
            TableCell(storage_size(afterward)),
        )


def _storage_gib(facts: Facts) -> float:
    """Return the usable capacity, or 0 if it is not known or includes replicas."""
    if not facts.volumes_gib or facts.guessed & {"capacity", "drives"}:
        return 0
    if has_pool(facts.plan):
        return facts.volumes_gib if facts.states_volumes else facts.usable_gib
    sizes = [array.usable_gib or 0 for array in facts.plan.storage.arrays]
    return sum(sizes) if all(sizes) else 0


def _remaining_findings(facts: Facts) -> str:
    """Return a sentence that counts the faults left after the change, or "" if there are none."""
    changes = finding_changes(facts, outcomes_by_kind(facts.plan))
    count = sum(change.status in OPEN for change in changes)
    if not count:
        return ""
    findings = sentence(count_with_noun(count, "technical finding"))
    return f"{findings} will be open afterward (see “{CHANGES}”)."
