"""Proposal section that shows where the options differ, followed by what they have in common."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.failures.effects import UNNOTICED
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.text.formatting import and_list, format_rounded
from planner.engine.core.text.labels import system_name
from planner.engine.documents.content.blocks import (
    DASH,
    Block,
    Heading,
    Strong,
    Table,
    TableCell,
    Text,
)
from planner.engine.documents.proposal.english.failure_table import simulation_limits
from planner.engine.documents.proposal.english.failures import describe_line, describe_recovery
from planner.engine.documents.proposal.english.headroom import capacity, cpu_limit_note
from planner.engine.documents.proposal.english.measures import describe_scope
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.documents.proposal.english.options import (
    DECISIVE_FAILURES,
    configuration,
    harm,
    is_recommended,
    option_name,
    purpose,
)
from planner.engine.documents.proposal.english.risks import risks
from planner.engine.documents.proposal.english.summary import warning
from planner.engine.documents.proposal.english.words import (
    has_cents,
    money,
    options_named,
    sentence,
    storage_size,
    total_label,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.failure_lines import FailureLine
from planner.engine.documents.proposal.headroom import ClusterLoad, Usage
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.pieces import has_pool
from planner.engine.offers.prices import annual_total

FAILURES = {
    **DECISIVE_FAILURES,
    "connection": "a cable or adapter fails",
    "switch": "a switch fails",
    "power": "a power feed fails",
    "controller": "a storage controller fails",
    "drive": "a drive in a server fails",
    "witness": "the witness (the cluster's tiebreaker) fails",
    "chassis": "a chassis fails",
    "rack": "a rack fails",
    "site": "a {site} fails",
    "line": "a link between the {site}s fails",
    "split": "every link between the rooms fails",
}


class Row(NamedTuple):
    """A fact with a cell for each option, or with one cell if the options do not differ."""

    label: str
    cells: Sequence[TableCell]


def comparison(proposal: Proposal, *, with_resilience: bool = True) -> Iterator[Block]:
    """Yield the comparison. Without resilience, it has only the failures behind the advice."""
    rows = list(_design_rows(proposal))
    subjects = FAILURES if with_resilience else DECISIVE_FAILURES
    for subject in subjects:
        if row := _failure_row(proposal, subject):
            rows.append(row)
    differing_rows = [row for row in rows if len(row.cells) > 1]
    common_rows = [row for row in rows if len(row.cells) == 1]
    yield _differences(proposal, [*differing_rows, *_cost_rows(proposal)])
    if "cpu" in _limiting_resources(_compared_loads(list(proposal.facts.values()))):
        yield Text(cpu_limit_note(proposal.best), "small", calculated="risks")
    yield from _warnings_and_risks(proposal)
    if with_resilience:
        headings = Heading("Common features", 30, "text"), Heading("Description", 70, "text")
        body = tuple((TableCell(row.label, "strong"), *row.cells) for row in common_rows)
        yield Table("", headings, body, dense=True, calculated="risks")
        limits = simulation_limits(proposal, proposal.plans.values())
        yield Text(f"We simulated each failure in a software model. {limits}", "small")


def _warnings_and_risks(proposal: Proposal) -> Iterator[Block]:
    offer = proposal.offer
    for key in offer.keys:
        if key != offer.best:  # whose warnings are on the first page
            for callout in warning(proposal.facts[key]):
                yield replace(callout, title=f"Option {key}: {callout.title}")
    keys_by_text = by_key((risks(proposal.facts[key]), key) for key in offer.keys)
    for text, keys in keys_by_text.items():
        if text:
            yield Text((Strong(f"Risks in {options_named(keys)}: "), text), calculated="risks")


def _differences(proposal: Proposal, rows: Sequence[Row]) -> Table:
    offer = proposal.offer
    width = 35 if len(offer.options) == 2 else 27
    status = "recommended" if is_recommended(proposal) else "proposed"
    columns = [
        Heading(f"{option_name(option)} ({status})", width, "chosen")
        if option.key == offer.recommended_key
        else Heading(option_name(option), width, "option")
        for option in offer.options
    ]
    body = tuple(
        (
            TableCell(label, "strong"),
            *(replace(cell, kind=column.kind) for cell, column in zip(cells, columns, strict=True)),
        )
        for label, cells in rows
    )
    first = Heading("Differences", 100 - width * len(columns), "text")
    return Table("", (first, *columns), body, totals=frozenset({len(body) - 1}), dense=True)


def _design_rows(proposal: Proposal) -> Iterator[Row]:
    options = [proposal.facts[key] for key in proposal.offer.keys]
    storage, sizes = "Usable storage capacity", [facts.usable_gib for facts in options]
    if options[0].states_volumes:
        storage, sizes = "Storage for VMs", [facts.volumes_gib for facts in options]
    kept = [offered_work(proposal, key).kept_hosts for key in proposal.offer.keys]
    texts_by_label = {
        "When to choose": [sentence(purpose(option)) for option in proposal.offer.options],
        "Changes": [
            sentence(describe_scope(facts.plan)) if facts.plan.is_change else ""
            for facts in options
        ],
        "Downtime": [offered_work(proposal, key).statement for key in proposal.offer.keys],
        "Reused servers": [terms.servers if terms else "" for terms in kept],
        "Risks of reusing servers": [terms.risks if terms else "" for terms in kept],
        "Configuration": [configuration(facts) for facts in options],
        "Operating system": [_operating_systems(facts) for facts in options],
        "Total memory": [_memory(facts) for facts in options],
        storage: [storage_size(gib) if gib else "" for gib in sizes],
        "Load with one server down": list(_loads(options)),
        "Capacity": [capacity(facts) for facts in options],
    }
    for label, texts in texts_by_label.items():
        if len(set(texts)) > 1:
            yield Row(label, [TableCell(text or DASH) for text in texts])
        elif any(texts):
            yield Row(label, [TableCell(texts[0])])


def _cost_rows(proposal: Proposal) -> Iterator[Row]:
    offer = proposal.offer
    exact = has_cents(offer)

    def cell(cents: int | None) -> TableCell:
        return TableCell(sentence(money(cents, offer.currency, exact=exact)))

    annual_costs = [annual_total(offer, key) for key in offer.keys]
    if any(cents != 0 for cents in annual_costs):
        yield Row("Annual costs (additional)", [cell(cents) for cents in annual_costs])
    yield Row(total_label(proposal.offer), [cell(cents) for cents in proposal.totals.values()])


def _failure_row(proposal: Proposal, subject: str) -> Row | None:
    """Return the row for a type of failure, or None if no option has such a component."""
    facts = {key: proposal.facts[key] for key in proposal.offer.keys}
    lines = _lines_by_option(facts, subject)
    if not lines:
        return None
    # The wording varies with a cluster's size, as in "the other server" and "other servers".
    # Wording every outcome for the largest option leaves only the differences that users notice.
    largest = max((facts[key] for key in lines), key=lambda option: option.servers)
    label = sentence(FAILURES[subject].format(site=site_noun(largest.plan)))
    impacts = {key: describe_line(line, largest) for key, line in lines.items()}
    descriptions = {
        (impacts[key], describe_recovery(line, facts[key]), _is_slower(facts[key], subject))
        for key, line in lines.items()
    }
    harms = {harm(option, subject) for option in facts.values()}
    if len(descriptions) > 1 or len(harms) > 1:
        return Row(label, _cells_per_option(facts, subject, impacts))
    cell = _impact(largest, subject)
    if len(lines) < len(facts):
        cell = replace(cell, text=f"{cell.text} This applies to {options_named(list(lines))}.")
    return Row(label, [cell])


def _cells_per_option(
    facts: Mapping[str, Facts], subject: str, impacts: Mapping[str, str]
) -> list[TableCell]:
    """Return the cells, with a remark where ``impacts`` read alike but more VMs are affected."""
    cells = {key: _impact(facts[key], subject) for key in facts}
    harms = {key: harm(facts[key], subject) for key in facts}
    for key, line in _lines_by_option(facts, subject).items():
        same_wording = [other for other in impacts if impacts[other] == impacts[key]]
        better = [other for other in same_wording if harms[other].affects_fewer_vms(harms[key])]
        if better and not line.outcome.is_open:
            remark = f"More VMs are affected than in {options_named(better)}."
            cells[key] = replace(cells[key], text=f"{cells[key].text} {remark}")
    return list(cells.values())


def _lines_by_option(facts: Mapping[str, Facts], subject: str) -> dict[str, FailureLine]:
    lines = {key: facts[key].failure(subject) for key in facts}
    return {key: line for key, line in lines.items() if line is not None}


def _impact(facts: Facts, subject: str) -> TableCell:
    line = facts.failure(subject)
    if line is None:
        if subject == "storage" and has_pool(facts.plan):
            return TableCell("Not applicable, because the data is stored in the servers.")
        always_exists = subject in ("power", "rack", "site")  # even if the plan does not name it
        return TableCell("Not simulated." if always_exists else "Not applicable.")
    recovery = describe_recovery(line, facts)
    if line.outcome.effect == UNNOTICED and not line.outcome.stops_live_migration:
        return TableCell(f"{sentence(recovery)}.")
    text = f"{sentence(describe_line(line, facts))}."
    if subject == "server" and line.outcome.restarted:
        text += " A restarted VM loses any unsaved work."
    if _is_slower(facts, subject):
        text += " VMs may run more slowly."
    return TableCell(text, note=f"Recovery: {recovery}")


def _is_slower(facts: Facts, subject: str) -> bool:
    if subject != "maintenance":
        return False
    load = facts.load_with(servers_down=2)
    return load is not None and load.is_only_slower


def _operating_systems(facts: Facts) -> str:
    names = (system_name(cluster.version, cluster.plan.edition) for _, cluster in facts.clusters)
    return and_list([*dict.fromkeys(names)])


def _memory(facts: Facts) -> str:
    sizes = [node.memory_gib or 0 for _, cluster in facts.clusters for node in cluster.plan.nodes]
    return f"{format_rounded(sum(sizes))} GiB" if sizes and all(sizes) else ""


def _compared_loads(facts: Sequence[Facts]) -> list[ClusterLoad | None]:
    loads = [option.load_with(servers_down=1) for option in facts]
    if len({option.eased.capacity.growth for option in facts}) > 1 and not facts[0].states_volumes:
        return [load and _today(load) for load in loads]  # Other growth would distort them.
    return loads


def _limiting_resources(loads: Sequence[ClusterLoad | None]) -> set[str]:
    return {
        "cpu" if load.cpu and load.cpu.grown > load.memory.grown else "memory"
        for load in loads
        if load
    }


def _loads(facts: Sequence[Facts]) -> Iterator[str]:
    """Yield each option's load with one server down, for every resource that limits an option."""
    loads = _compared_loads(facts)
    limiting_resources = _limiting_resources(loads)
    for load in loads:
        parts = []
        if load and "memory" in limiting_resources:
            parts.append(_load("memory", load.memory))
        if load and load.cpu and "cpu" in limiting_resources:
            parts.append(_load("CPU capacity", load.cpu))
        yield "; ".join(parts)


def _today(load: ClusterLoad) -> ClusterLoad:
    cpu = load.cpu and replace(load.cpu, grown=load.cpu.today)
    return replace(load, memory=replace(load.memory, grown=load.memory.today), cpu=cpu)


def _load(name: str, usage: Usage) -> str:
    today = round(100 * usage.today)
    grown = f" today, {usage.percent}% after growth" if usage.percent != today else ""
    return f"{today}% of {name}{grown}"
