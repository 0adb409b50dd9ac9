"""Proposal section that shows where the options differ, followed by what they have in common."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.analysis.failures.effects import UNNOTICED
from planner.core.formatting import and_list, format_rounded
from planner.core.grouping import by_key
from planner.core.labels import system_name
from planner.documents.content.blocks import DASH, Block, Heading, Strong, Table, TableCell, Text
from planner.documents.proposal.english.failure_table import LIMITS
from planner.documents.proposal.english.failures import describe_line, describe_recovery
from planner.documents.proposal.english.headroom import capacity
from planner.documents.proposal.english.options import (
    WHEN,
    configuration,
    harm,
    is_recommended,
    option_name,
    purpose,
)
from planner.documents.proposal.english.prices import TOTAL
from planner.documents.proposal.english.risks import risks
from planner.documents.proposal.english.summary import warning
from planner.documents.proposal.english.words import (
    has_cents,
    money,
    options_named,
    sentence,
    storage_size,
)
from planner.documents.proposal.facts import Facts
from planner.documents.proposal.headroom import Usage
from planner.documents.proposal.proposal import Proposal
from planner.offers.pieces import has_pool
from planner.offers.prices import annual_total

FAILURES = {
    **WHEN,
    "connection": "a cable or adapter fails",
    "switch": "a switch fails",
    "power": "a power feed fails",
    "controller": "a storage controller fails",
    "drive": "a drive in a server fails",
    "witness": "the witness (the cluster's tiebreaker) fails",
    "chassis": "a chassis fails",
    "rack": "a rack fails",
    "room": "a site fails",
    "line": "a link between the sites fails",
}


class Row(NamedTuple):
    """A fact with a cell for each option, or with one cell if the options do not differ."""

    label: str
    cells: Sequence[TableCell]


def comparison(proposal: Proposal, *, with_resilience: bool = True) -> Iterator[Block]:
    """Yield the comparison. Without resilience, it has only the failures behind the advice."""
    offer = proposal.offer
    failures = (_failure(proposal, subject) for subject in (FAILURES if with_resilience else WHEN))
    rows = [*_facts(proposal), *filter(None, failures)]
    yield _differences(proposal, [*(row for row in rows if len(row.cells) > 1), *_costs(proposal)])
    for key in (key for key in offer.keys if key != offer.best):
        for callout in warning(proposal.facts[key]):
            yield replace(callout, title=f"Option {key}: {callout.title}")
    for text, keys in by_key((risks(proposal.facts[key]), key) for key in offer.keys).items():
        if text:
            yield Text((Strong(f"Risks in {options_named(keys)}: "), text))
    if with_resilience:
        headings = Heading("Common features", 30, "text"), Heading("Description", 70, "text")
        common = (
            (TableCell(row.label, "strong"), *row.cells) for row in rows if len(row.cells) == 1
        )
        yield Table("", headings, tuple(common), dense=True)
        yield Text(f"We simulated each failure in a software model. {LIMITS}", "small")


def _differences(proposal: Proposal, rows: Sequence[Row]) -> Table:
    offer = proposal.offer
    width = 35 if len(offer.options) == 2 else 27
    status = "recommended" if is_recommended(proposal) else "proposed"
    columns = [
        Heading(f"{option_name(option)} ({status})", width, "chosen")
        if option.key == offer.best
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


def _facts(proposal: Proposal) -> Iterator[Row]:
    facts = [proposal.facts[key] for key in proposal.offer.keys]
    texts = {
        "When to choose": [sentence(purpose(option)) for option in proposal.offer.options],
        "Configuration": [*map(configuration, facts)],
        "Operating system": [*map(_systems, facts)],
        "Total memory": [*map(_memory, facts)],
        "Storage for VMs": [
            storage_size(option.volumes_gib) if option.volumes_gib else "" for option in facts
        ],
        "Load with one server down": [*_loads(facts)],
        "Capacity": [*map(capacity, facts)],
    }
    for label, values in texts.items():
        if any(values):
            yield Row(
                label,
                [
                    TableCell(text or DASH)
                    for text in (values if len({*values}) > 1 else values[:1])
                ],
            )


def _costs(proposal: Proposal) -> Iterator[Row]:
    offer, exact = proposal.offer, has_cents(proposal.offer)
    annual = [annual_total(offer, key) for key in offer.keys]
    rows = {"Annual costs (additional)": annual} if {*annual} != {0} else {}
    for label, amounts in (rows | {TOTAL: [*proposal.totals.values()]}).items():
        yield Row(
            label,
            [TableCell(sentence(money(cents, offer.currency, exact=exact))) for cents in amounts],
        )


def _failure(proposal: Proposal, subject: str) -> Row | None:
    """Return the row for a type of failure, or None if no option has such a component."""
    facts = {key: proposal.facts[key] for key in proposal.offer.keys}
    lines = {key: line for key, option in facts.items() if (line := option.failure(subject))}
    if not lines:
        return None
    label = sentence(FAILURES[subject])
    cells = {key: _impact(option, subject) for key, option in facts.items()}
    harms = {key: harm(option, subject) for key, option in facts.items()}
    # Describing each outcome for the same cluster leaves only the differences that users notice.
    largest = max(lines, key=lambda key: facts[key].servers)
    impacts = {key: describe_line(line, facts[largest]) for key, line in lines.items()}
    for key, line in lines.items():
        same_impact = (other for other in lines if impacts[other] == impacts[key])
        better = [other for other in same_impact if harms[other][:2] < harms[key][:2]]
        if better and not line.outcome.is_open:
            remark = f"More VMs are affected than in {options_named(better)}."
            cells[key] = replace(cells[key], text=f"{cells[key].text} {remark}")
    results = {
        (impacts[key], describe_recovery(line, facts[key]), _is_slower(facts[key], subject))
        for key, line in lines.items()
    }
    if len(results) > 1 or len({*harms.values()}) > 1:
        return Row(label, [*cells.values()])
    cell = cells[largest]
    if len(lines) < len(facts):
        cell = replace(cell, text=f"{cell.text} This applies to {options_named([*lines])}.")
    return Row(label, [cell])


def _impact(facts: Facts, subject: str) -> TableCell:
    line = facts.failure(subject)
    if line is None:
        if subject == "storage" and has_pool(facts.plan):
            return TableCell("Not applicable, because the data is stored in the servers.")
        is_place = subject in ("power", "rack", "room")  # which exists even if no plan names it
        return TableCell("Not simulated." if is_place else "Not applicable.")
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
    return subject == "maintenance" and any(room.is_only_slower for room in facts.rooms[2:])


def _systems(facts: Facts) -> str:
    names = (system_name(cluster.version, cluster.plan.edition) for _, cluster in facts.clusters)
    return and_list([*dict.fromkeys(names)])


def _memory(facts: Facts) -> str:
    sizes = [node.memory_gib or 0 for _, cluster in facts.clusters for node in cluster.plan.nodes]
    return f"{format_rounded(sum(sizes))} GiB" if sizes and all(sizes) else ""


def _loads(facts: Sequence[Facts]) -> Iterator[str]:
    """Yield each option's load with one server down, for every resource that limits an option."""
    rooms = [next((room for room in option.rooms if room.down == 1), None) for option in facts]
    by_cpu = [bool(room.cpu and room.cpu.grown > room.memory.grown) for room in rooms if room]
    for room in rooms:
        parts = []
        if room and not all(by_cpu):
            parts.append(_load("memory", room.memory))
        if room and room.cpu and any(by_cpu):
            parts.append(_load("CPU capacity", room.cpu))
        yield "; ".join(parts)


def _load(name: str, usage: Usage) -> str:
    today = round(100 * usage.today)
    grown = f" today, {usage.percent}% after growth" * (usage.percent != today)
    return f"{today}% of {name}{grown}"
