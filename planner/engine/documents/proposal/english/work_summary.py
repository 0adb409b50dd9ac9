"""The first page of a proposal with dated tasks: why, when, and what the price covers."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from planner.engine.core.text.formatting import date
from planner.engine.documents.content.blocks import (
    Block,
    Heading,
    KeyFigures,
    Strong,
    Table,
    TableCell,
    Text,
)
from planner.engine.documents.proposal.change_scope import Measure, measures
from planner.engine.documents.proposal.dated_work import deadlines_of
from planner.engine.documents.proposal.english.change_effects import (
    effects,
    remaining_risks,
)
from planner.engine.documents.proposal.english.client_request import (
    answer_blocks,
    other_cost_result,
)
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.documents.proposal.english.options import recommendation
from planner.engine.documents.proposal.english.prices import GROUPS
from planner.engine.documents.proposal.english.summary import (
    benefits,
    next_steps,
    total_figures,
    warning,
    why_now,
    work_warnings,
)
from planner.engine.documents.proposal.english.total_outages import outage_warning
from planner.engine.documents.proposal.english.words import (
    amount,
    discount_amount,
    discount_name,
    discount_rate,
    has_cents,
    quantity,
    sentence,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.page_fit import height_mm
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.pieces import pieces
from planner.engine.offers.prices import lines_of, sums
from planner.engine.offers.published import OfferedPeriod
from planner.engine.offers.purchases import adds_domain_controller
from planner.engine.offers.schema import Offer
from planner.engine.vm_moves.choices import subscription_end

Blocks = tuple[Block, ...]
MIN_EFFECT_ROWS = 2
MAX_SHORT_DATE = 26  # characters


def summary(proposal: Proposal, free_mm: float, left_out: Collection[str]) -> tuple[Blocks, Blocks]:
    """Return the blocks below the opening, and those that the page has no room for.

    On a full page, the benefits move to a chapter, and then the schedule becomes a paragraph.
    Warnings and remaining outages always stay.
    """
    answer = answer_blocks(proposal, left_out)
    reasons = (*_reasons(proposal), *answer)
    gains = () if answer and not proposal.is_change else _gains(proposal)
    risks = remaining_risks(proposal) if proposal.is_change else ()
    outages = outage_warning(proposal)
    callouts = (*work_warnings(proposal), *warning(proposal.best), *recommendation(proposal))
    costs = tuple(_costs(proposal, left_out))
    ending = (*outages, *risks, *callouts, *_schedule(proposal, brief=False), *costs)
    brief_ending = (*outages, *risks, *callouts, *_schedule(proposal, brief=True), *costs)
    free_mm -= height_mm((*reasons, *ending))
    for shown in (gains, *_excerpts(gains)):
        if height_mm(shown) <= free_mm:
            return (*reasons, *shown, *ending), () if shown is gains else gains
    # An edit of the benefits belongs to this page, so the outages must not move them.
    if not proposal.is_change and height_mm(gains) <= free_mm + height_mm(outages):
        return (*reasons, *gains, *brief_ending), ()
    return (*reasons, *(ending if free_mm >= 0 else brief_ending)), gains


def _gains(proposal: Proposal) -> Blocks:
    if proposal.is_change:
        blocks = tuple(effects(proposal))
        return (Text("What we found", "heading"), *blocks) if blocks else ()
    text = benefits(proposal)
    return (Text("Key benefits", "heading"), Text(text)) if text else ()


def _excerpts(gains: Blocks) -> Iterator[Blocks]:
    """Yield the table of effects without its neutral figures, and then with ever fewer rows."""
    for table in gains:
        if isinstance(table, Table):
            rows = tuple(row for row in table.rows if any(cell.tone for cell in row))
            for count in range(len(rows), MIN_EFFECT_ROWS - 1, -1):
                excerpt = replace(table, rows=rows[:count])
                yield Text("What we found (main points)", "heading"), excerpt


def _reasons(proposal: Proposal) -> Iterator[Text]:
    if reason := why_now(proposal):
        yield Text(reason)
    if not proposal.is_change:
        yield from _subscription_end(proposal)


def _subscription_end(proposal: Proposal) -> Iterator[Text]:
    """Name the end of the VMware subscription, unless a warning says that the work misses it."""
    offer = proposal.offer
    work = proposal.work.get(offer.best, ())
    last_days = [day for cluster in work if (day := subscription_end(cluster.plan))]
    if not last_days or any(missed.kind == "vmware" for missed in deadlines_of(offer, work)):
        return
    schedule = f"With option {offer.best}" if len(offer.keys) > 1 else "On this schedule"
    verb = "migrate" if offered_work(proposal, offer.best).kept_hosts else "replace"
    ending = f". {schedule}, the hosts that we {verb} will need no renewal."
    if any(issue.is_client_duty for issue in offered_work(proposal, offer.best).issues):
        ending = ". You will need a renewal for any VMs that are not ready to move in time."
    last_day = Strong(f"on {date(min(last_days))}")
    yield Text(("Your VMware subscription ends ", last_day, ending), calculated="dates")


def schedule_title(proposal: Proposal) -> str:
    offer = proposal.offer
    return f"When it happens (option {offer.best})" if len(offer.keys) > 1 else "When it happens"


def _schedule(proposal: Proposal, *, brief: bool) -> Blocks:
    blocks = tuple(schedule_overview(proposal, brief=brief))
    return (Text(schedule_title(proposal), "heading"), *blocks) if blocks else ()


def schedule_overview(proposal: Proposal, *, brief: bool = False) -> Iterator[Block]:
    overview = offered_work(proposal, proposal.offer.best).overview
    if overview is None:
        return
    if brief:
        yield Text(overview.summary, calculated="downtime")
    else:
        rows = []
        for period in overview.periods:
            effect = TableCell(period.effect, "strong" if period.may_stop_vms else "text")
            rows.append((TableCell(period.when, "strong"), TableCell(period.work), effect))
        yield Table("", _headings(overview.periods), tuple(rows), dense=True, calculated="downtime")
    if overview.caveats:
        yield Text(overview.caveats, "small", calculated="downtime")
    if overview.support_gap:
        yield Text(overview.support_gap, calculated="risks")


def _headings(periods: Sequence[OfferedPeriod]) -> tuple[Heading, ...]:
    date_width = 26 if all(len(period.when) <= MAX_SHORT_DATE for period in periods) else 31
    effect_width = 31 if any(period.may_stop_vms for period in periods) else 21
    return (
        Heading("Date", date_width, "text"),
        Heading("Work", 100 - date_width - effect_width, "text"),
        Heading("Effect on your users", effect_width, "text"),
    )


def price_coverage(proposal: Proposal) -> str:
    overview = offered_work(proposal, proposal.offer.best).overview
    return overview.coverage if overview else ""


def _costs(proposal: Proposal, left_out: Collection[str]) -> Iterator[Block]:
    yield Text("What it costs", "heading")
    yield KeyFigures((*_subtotals(proposal), *total_figures(proposal)))
    if notes := " ".join(filter(None, _cost_notes(proposal))):
        yield Text(notes, "small", calculated="amounts")
    if result := other_cost_result(proposal, left_out):
        yield Text((Strong(result),), calculated="amounts")
    yield Text(next_steps(proposal), calculated="dates")


def _subtotals(proposal: Proposal) -> Iterator[tuple[str, str]]:
    """Yield what the price consists of, if there is one option with several kinds of cost."""
    offer = proposal.offer
    subtotals = sums(offer, offer.best)
    if not _has_subtotals(offer):
        return
    services = [
        line
        for line in lines_of(offer, offer.best)
        if line.group == "services" and not line.is_extra
    ]
    for group, cents in subtotals.items():
        item = GROUPS[group]
        if group == "services" and all(line.phase for line in services):
            days = sum(line.quantity(offer.best) for line in services)
            item += f" ({quantity(days, offer.work_unit)})"
        yield sentence(amount(cents, exact=has_cents(offer))), item
    if offer.has_discount:
        deduction = discount_amount(offer, offer.best, exact=has_cents(offer))
        yield sentence(deduction), discount_name(offer)


def _has_subtotals(offer: Offer) -> bool:
    return len(offer.keys) == 1 and len(sums(offer, offer.best)) > 1


def _cost_notes(proposal: Proposal) -> Iterator[str]:
    offer = proposal.offer
    yield price_coverage(proposal)
    if proposal.is_change and not any(
        _may_need_licenses(offer, key, facts) for key, facts in proposal.facts.items()
    ):
        yield "The changes need no additional Windows Server licenses."
    if offer.has_discount and not _has_subtotals(offer):
        yield f"The amounts include a discount of {discount_rate(offer)}."
    yield from offer.price_notes or ()
    if offer.exclusions:
        yield "The terms list all exclusions."


def _may_need_licenses(offer: Offer, key: str, facts: Facts) -> bool:
    return (
        "licences" in sums(offer, key)
        or any(piece.kind == "licences" for piece in pieces(facts.plan))
        or Measure.REPLICATE_VMS in measures(facts.plan)
        or adds_domain_controller(facts.before.plan, facts.plan)
    )
