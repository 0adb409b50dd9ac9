"""Proposal section on migrating from the current platform: cost comparison and migration waves."""

import datetime
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import groupby

from planner.engine.core.text.formatting import and_list, date, pluralize
from planner.engine.core.text.labels import PILOT
from planner.engine.documents.content.blocks import (
    Block,
    Bullets,
    Heading,
    Table,
    TableCell,
    Text,
    make_trimmed_table,
)
from planner.engine.documents.excel import CostSheet
from planner.engine.documents.proposal.english.migration_schedule import migration_schedule
from planner.engine.documents.proposal.english.migration_work import (
    APPROACHES,
    NEW_BACKUPS,
    PILOT_PURPOSE,
)
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.documents.proposal.english.words import (
    amount,
    count_with_noun,
    money,
    month,
    sentence,
    short_date,
    unless_edited,
    vms,
)
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.move_costs import OWN, Totals, totals
from planner.engine.offers.schema import Migration, MoveCost, MoveWave, Offer
from planner.engine.offers.stored_texts import method_of

MAX_WAVES = 16  # with more waves, the table summarizes them by month
# The workbook keeps its sheet name and column headers because other files may refer to them.
SHEET_SIDES = ("Staying", "Moving")
CONVERSION = "This involves converting each VM to the Hyper-V format and removing VMware Tools."
ROLLBACK = (
    "Together, we will decide how long to keep the original VMs in case a rollback is needed. "
    "Keep your {platform} licenses active until the rollback period ends."
)


def title(proposal: Proposal) -> str:
    platform = source_platform(proposal)
    return f"Migration from {platform}" if platform else "Migration"


def source_platform(proposal: Proposal) -> str:
    """Return the platform that the VMs come from, such as "VMware", or "" if it is not known."""
    if move := proposal.offer.migration:
        return move.platform
    clusters = proposal.best.clusters if proposal.facts else ()
    return "VMware" if any(facts.plan.is_vmware_migration for _, facts in clusters) else ""


def migrated_by(proposal: Proposal) -> datetime.date | None:
    """Return the last day of the migration, or None if the proposal does not schedule one."""
    offer = proposal.offer
    if not offer.start_on or offer.declines_migration or proposal.best.plan.is_existing:
        return None
    dates = proposal.calendar
    move = offer.migration
    if move and move.tentative:
        return dates.move_until or dates.end
    return dates.migrated_by


def approach(proposal: Proposal) -> Iterator[Text]:
    """Yield a paragraph on how the VMs are migrated, unless its waves describe that."""
    if offered_work(proposal, proposal.offer.best).is_migration:
        return
    move = proposal.offer.migration
    has_confirmed_waves = move is not None and not move.tentative
    if has_confirmed_waves or migrated_by(proposal) is None:
        return
    if source_platform(proposal) == "VMware":
        # A planned method is printed with its waves, once the consultant has confirmed them.
        method = "" if move else f"{CONVERSION} "
        yield Text(
            "We will migrate your VMs from VMware once the new platform has passed testing. "
            f"{method}"
            "Each VM is offline during its cutover, so we will agree on maintenance windows with "
            f"you in advance. {NEW_BACKUPS} " + ROLLBACK.format(platform="VMware")
        )
    else:
        situation = proposal.offer.situation
        determiner = "your" if situation and situation.windows_server else "any existing"
        yield Text(
            f"We will migrate {determiner} VMs once the new platform has passed testing. "
            "VMs may be offline while they are migrated, so we will agree on the method and "
            "maintenance windows with you in advance."
        )


def migration(proposal: Proposal) -> tuple[Block, ...]:
    """Return the section on migration costs and waves, or () if the offer has neither."""
    schedule = tuple(migration_schedule(proposal))
    move = proposal.offer.migration
    if move is None:
        return schedule
    if move.waves and not (schedule or move.tentative):
        schedule = (Text("Migration schedule", "heading"), *_stored_waves(move))
    option = f" to option {proposal.offer.best}" if len(proposal.offer.options) > 1 else ""
    return (*_costs(move, option, proposal.offer), *schedule)


def cost_result(proposal: Proposal, left_out: Collection[str]) -> str:
    """Return the first page's sentence on the cost comparison, if that is printed and complete."""
    offer = proposal.offer
    move = offer.migration
    if not (move and move.costs) or "migration" in left_out or proposal.lacks_published_texts:
        return ""
    sums = totals(move.costs, len(move.years) - 1)
    if None in sums:
        return ""
    option = f" to option {offer.best}" if len(offer.options) > 1 else ""
    return _conclusion(move, f" from {move.platform}{option}", sums)


def savings(offer: Offer) -> int:
    """Return what migrating saves over the longest period, or 0 without a complete comparison."""
    move = offer.migration
    stay, moved = totals(move.costs, len(move.years) - 1) if move and move.costs else (None, None)
    return 0 if stay is None or moved is None else stay - moved


def _costs(move: Migration, option: str, offer: Offer) -> Iterator[Block]:
    """Yield the text and table that compare the costs of staying and of migrating.

    Staying means keeping the current platform. ``option`` is the phrase that names the recommended
    option in the opening sentence.
    """
    if not move.costs:
        return
    sums = [totals(move.costs, index) for index in range(len(move.years))]
    yield Text(_conclusion(move, option, sums[-1]), "lead", calculated="amounts")
    is_current_format = move.costs[0].paid_months is not None  # Older offers lack this field.
    if is_current_format:
        yield from _shorter_periods(move, sums)
    width = min(17, 72 // (2 * len(move.years)))
    headings = (
        Heading(move.currency or "", 100 - width * 2 * len(move.years), "text"),
        *(Heading(side, width, "number") for side in _column_labels(move, ("Renew", "Migrate"))),
    )
    rows = [_row(_name(line), line.amounts_cents) for line in move.costs]
    total_row = _row("Total", [cents for pair in sums for cents in pair])
    rows.append((TableCell("Total", "strong"), *total_row[1:]))
    yield replace(make_trimmed_table(headings, rows), calculated="amounts")
    yield from _cost_notes(move, offer, is_current_format=is_current_format)


def _cost_notes(move: Migration, offer: Offer, *, is_current_format: bool) -> Iterator[Block]:
    """Yield the notes below the cost table, on its gaps, sources and assumptions."""
    if reasons := [f"{line.item}: {line.open}" for line in move.costs if line.open]:
        yield Bullets(
            "The totals are incomplete for the following reasons:",
            tuple(reasons),
            calculated="amounts",
        )
    if move.not_included:
        yield Text(
            "The following items have not been priced yet and are not included: "
            f"{and_list(move.not_included)}.",
            "small",
        )
    if sources := [f"{cost.source}." for cost in move.costs if cost.source not in (None, OWN)]:
        quoted = "Hardware, licenses and services are priced as quoted in this proposal."
        own_source = f"{quoted} All amounts exclude {offer.tax_label}."
        if not offer.tax:
            own_source = unless_edited(offer, own_source, quoted)
        yield Bullets("Price sources:", (*sources, own_source))
    if is_current_format:
        yield Text(_assumptions_note(move), "small")
    if move.left_out:
        names = and_list([name.lower() for name in move.left_out])
        yield Text(f"This comparison excludes {names}.", "small")


def _assumptions_note(move: Migration) -> str:
    """Return the note that states the assumptions of the migration cost comparison."""
    hosts = "new servers" if move.replaces_hosts else "no new servers"
    text = (
        f"The renewal scenario assumes {hosts}, no new storage and no new Windows Server licenses. "
        "It also assumes that your existing licenses cover your VMs."
    )
    if move.blocked:
        text += (
            " The cost of replacing VMs that cannot be migrated in their current state is not "
            "included."
        )
    return text


def cost_sheet(move: Migration | None, tax: str) -> CostSheet | None:
    """Return the price workbook's sheet that compares the current platform with migrating.

    Return None if the offer has no migration costs.
    """
    if move is None or not move.costs:
        return None
    unit = f" in {move.currency}" if move.currency else ""
    lines = ((_name(cost), cost.amounts_cents, cost.open or _source(cost)) for cost in move.costs)
    headers = (f"Cost{unit}, without {tax}", *_column_labels(move, SHEET_SIDES), "Source")
    return CostSheet(
        f"Leaving {move.platform}"[:31], headers, tuple(lines), "Total", "Savings from migration"
    )


def _column_labels(move: Migration, names: tuple[str, str]) -> Iterator[str]:
    for years in move.years:
        yield from (f"{name}, {pluralize(years, 'year')}" for name in names)


def _source(line: MoveCost) -> str:
    return "This proposal" if line.source == OWN else line.source or ""


def _name(line: MoveCost) -> str:
    return f"{line.item} ({line.note})" if line.note else line.item


def _conclusion(move: Migration, option: str, sums: Totals) -> str:
    """Describe how much migrating saves or costs extra, and the month in which it breaks even.

    ``sums`` is the total cost in cents of staying and of migrating over the longest period
    compared. ``option`` is the phrase that names the recommended option in the sentence.
    """
    stay, moved = sums
    if stay is None or moved is None:
        return f"The savings from migrating{option} cannot be calculated until all costs are known."
    outcome = _describe_savings(stay - moved, move.currency)
    if move.pays_off_in_month:
        outcome = f"breaks even in month {move.pays_off_in_month} and {outcome}"
    return f"Migration{option} {outcome} over {count_with_noun(move.years[-1], 'year')}."


def _describe_savings(cents: int, currency: str | None) -> str:
    difference = money(abs(cents), currency)
    return f"saves {difference}" if cents >= 0 else f"costs {difference} more than renewal"


def _shorter_periods(move: Migration, sums: Sequence[Totals]) -> Iterator[Text]:
    """Yield a sentence on how much migrating saves or costs extra over the shorter periods.

    ``sums`` holds a (stay, migrate) pair of totals for each period compared, such as three and five
    years. The sentence covers every period except the longest.
    """
    parts = []
    for years, (stay, moved) in zip(move.years[:-1], sums[:-1], strict=True):
        if stay is not None and moved is not None:
            result = _describe_savings(stay - moved, move.currency)
            parts.append(f"over {count_with_noun(years, 'year')}, migration {result}")
    if parts:
        yield Text(f"{'. '.join(map(sentence, parts))}.", calculated="amounts")


def _row(name: str, amounts: Iterable[int | None]) -> tuple[TableCell, ...]:
    return (TableCell(name), *(TableCell(amount(cents), "number") for cents in amounts))


def _stored_waves(move: Migration) -> Iterator[Block]:
    """Yield the method and the waves of an offer file, or of a version up to 1.4.0."""
    systems = sum(wave.systems for wave in move.waves)
    last = date(move.waves[-1].day)
    opening = f"We will migrate your {vms(systems) if systems > 1 else 'VM'}"
    when = f"on {last}."
    if (count := len(move.waves)) > 1:
        when = f"in {count_with_noun(count, 'wave')}, finishing on {last}."
        if move.waves[0].name == PILOT:
            when += f" {PILOT_PURPOSE}"
    method = "We will convert each VM to the Hyper-V format."
    if move.method:
        method = APPROACHES.get(method_of(move), f"The migration method is {move.method}.")
    rollback = ROLLBACK.format(platform=move.platform)
    yield Text(" ".join(filter(None, (opening, when, method, rollback))))
    yield _table_by_month(move.waves) if len(move.waves) > MAX_WAVES else _table_by_wave(move.waves)


def _table_by_wave(waves: Sequence[MoveWave]) -> Table:
    headings = (
        Heading("Wave", 27, "text"),
        Heading("Cutover date", 17, "text"),
        Heading("VMs", 10, "text"),
        Heading("Downtime", 18, "text"),
        Heading("Prerequisites", 28, "text"),
    )
    rows = (
        (
            TableCell(f"{position} {wave.name}", "strong"),
            TableCell(short_date(wave.day)),
            TableCell(f"{wave.systems:,}"),
            TableCell(wave.downtime or ""),
            TableCell(wave.before or ""),
        )
        for position, wave in enumerate(waves, start=1)
    )
    return make_trimmed_table(headings, rows)


def _table_by_month(waves: Sequence[MoveWave]) -> Table:
    headings = (
        Heading("Month", 40, "text"),
        Heading("Waves", 20, "number"),
        Heading("VMs", 20, "number"),
        Heading("Needing remediation", 20, "number"),
    )

    def rows() -> Iterator[tuple[TableCell, ...]]:
        for _, group in groupby(waves, key=lambda wave: wave.day[:7]):
            month_waves = list(group)
            first = datetime.date.fromisoformat(month_waves[0].day)
            yield (
                TableCell(f"{month(first)} {first.year}", "strong"),
                TableCell(f"{len(month_waves)}", "number"),
                TableCell(f"{sum(wave.systems for wave in month_waves):,}", "number"),
                TableCell(f"{sum(bool(wave.before) for wave in month_waves)}", "number"),
            )

    return make_trimmed_table(headings, rows())
