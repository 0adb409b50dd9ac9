"""What a draft promises although nobody entered it, for the consultant to check before sending."""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from django.urls import reverse

from planner.change_plan import change_plan
from planner.core.formatting import date, pluralize
from planner.documents.content.blocks import Line
from planner.documents.proposal.english.change_downtime import client_downtime
from planner.documents.proposal.english.chapters import TITLES, chapter_titles
from planner.documents.proposal.english.failure_table import promised_tests
from planner.documents.proposal.english.migration import approach
from planner.documents.proposal.english.offered_work import offered_work
from planner.documents.proposal.english.order import terms
from planner.documents.proposal.english.prices import payment_name
from planner.documents.proposal.english.scope import scope_conflicts
from planner.documents.proposal.languages import LANGUAGES
from planner.documents.proposal.preparation import omitted_comparison_remarks
from planner.models import Plan as PlanRow
from planner.offers.clusters import clusters_of
from planner.offers.placeholders import standard_fields
from planner.offers.prices import has_low_night_rate
from planner.offers.schema import Duties, Offer
from planner.offers.scope import vm_work
from planner.services.offers.drafts import Draft
from planner.sizing.vms import lacks_disk_size
from planner.web.proposal.obstacles import Hurdle
from planner.web.proposal.own_words import PARAGRAPH


class Commitments(NamedTuple):
    """A group of default texts, and the route of the editor tab that changes them."""

    title: str
    route: str
    texts: list[Line]


def default_commitments(draft: Draft) -> list[Commitments]:
    """Return the printed commitments that are samples, or were derived from the plans."""
    offer = draft.prepared.proposal.offer
    duties = offer.duties or Duties()
    defaults = {text for place, text in standard_fields(offer) if place in draft.prepared.defaults}

    def only_defaults(texts: Iterable[str] | None) -> list[Line]:
        return [text for text in texts or () if text in defaults]

    goals = [goal.proof or goal.goal for goal in offer.goals or ()]
    work = [*only_defaults(duties.provider), *only_defaults(goals), *_promised_methods(draft)]
    issues = offered_work(draft.prepared.proposal, offer.best).issues
    work += (f"Resolves: {issue.title}" for issue in issues if not issue.is_client_duty)
    remediation = [f"Resolves: {issue.title}" for issue in issues if issue.is_client_duty]
    groups: list[tuple[str, str, list[Line]]] = [
        ("Your work", "texts", work),
        ("Terms and payments", "terms", list(_default_terms(offer, defaults))),
        ("Schedule", "schedule", list(_default_dates(draft, defaults))),
        ("Client responsibilities", "texts", [*only_defaults(duties.client), *remediation]),
        ("Assumptions", "texts", only_defaults(offer.assumptions)),
        ("Exclusions", "texts", only_defaults(offer.exclusions)),
    ]
    return [
        Commitments(title, f"plan-proposal-edit-{tab}", texts)
        for title, tab, texts in groups
        if texts
    ]


def _default_terms(offer: Offer, defaults: set[str]) -> Iterator[str]:
    """Yield the terms and payments that still have their sample wording."""
    has_default_payment_days = offer.payment_days == LANGUAGES["en"].texts.payment_days
    samples = Offer(
        terms=tuple(term for term in offer.terms or () if term.text in defaults),
        payment_days=offer.payment_days if has_default_payment_days else None,
    )
    for _, text in terms(samples):
        yield text
    for payment in offer.payments or ():
        if payment.when in defaults:
            yield payment_name(payment)


def _promised_methods(draft: Draft) -> Iterator[Line]:
    proposal = draft.prepared.proposal
    yield from (paragraph.text for paragraph in approach(proposal))
    for key, plan in draft.plans.items():
        if plan.is_change:
            downtime = client_downtime(change_plan(plan))
            yield f"Option {key}: {downtime}" if len(draft.plans) > 1 else downtime
    if len(proposal.offer.keys) == 1 and "resilience" not in draft.info.left_out:
        tests = (promised_tests(facts) for _, facts in proposal.best.clusters)
        yield from dict.fromkeys(filter(None, tests))


def _default_dates(draft: Draft, defaults: set[str]) -> Iterator[str]:
    """Yield the start unless it was entered, and each phase with a default duration or result."""
    proposal = draft.prepared.proposal
    if proposal.phases and draft.offer.start_on != proposal.offer.start_on:
        yield f"Work starts on {date(proposal.calendar.start)}."
    for planned_phase in proposal.phases:
        phase = planned_phase.phase
        if phase.weeks is None or phase.result in defaults:
            yield f"{phase.name} ends on {date(planned_phase.end)}. {phase.result or ''}"


def low_night_rate(draft: Draft, row: PlanRow) -> Iterator[Hurdle]:
    if has_low_night_rate(draft.offer):
        yield Hurdle(
            "The night and weekend rate is below the regular rate. It is a full rate per "
            f"{draft.offer.work_unit}, and not a factor or a surcharge.",
            f"{reverse('plan-proposal-edit-prices', args=[row.code])}#id_after_hours_rate",
            "Edit the rate",
        )


def unplanned_migrations(draft: Draft) -> Iterator[Hurdle]:
    """Yield a warning if the proposal sells a migration for which a build plan has no steps."""
    offer = draft.prepared.proposal.offer
    if vm_work(offer, draft.plans) != "migration":
        return
    for key, option in draft.plans.items():
        for name, plan in clusters_of(option):
            row = draft.clusters.get(name) or draft.rows[key]
            if not (plan.is_existing or plan.moves_from_hosts):
                yield Hurdle(
                    "The proposal includes a migration, but the build plan creates empty VMs. "
                    "Select a migration on the wizard's Project step, or remove it from the "
                    "proposal's scope.",
                    reverse("plan-wizard", args=[row.code, "project"]),
                    "Change the job",
                )
                return


def contradicted_scope(draft: Draft, row: PlanRow) -> Iterator[Hurdle]:
    url = reverse(
        "plan-proposal-edit-texts", args=[row.code], fragment="div_id_standard_exclusions"
    )
    for conflict in scope_conflicts(draft.prepared.proposal.offer, draft.plans):
        yield Hurdle(f"{conflict}.", url, "Check the scope")


def omitted_comparison(draft: Draft, row: PlanRow) -> Iterator[Hurdle]:
    if "migration" in draft.info.left_out:
        return
    url = reverse("plan-proposal-costs", args=[row.code])
    for remark in omitted_comparison_remarks(draft.offer):
        yield Hurdle(f"{remark}.", url, "Complete the comparison")


def unprinted_paragraphs(draft: Draft, row: PlanRow) -> Iterator[Hurdle]:
    printed = chapter_titles(draft.prepared.proposal, draft.info.left_out)
    url = reverse("plan-proposal-edit-texts", args=[row.code])
    for chapter, text in (draft.offer.paragraphs or {}).items():
        if text and chapter not in printed:
            yield Hurdle(
                f"Your paragraph for “{TITLES[chapter]}” is not printed, because the proposal "
                "omits that chapter.",
                f"{url}#id_{PARAGRAPH}{chapter}",
                "Move the paragraph",
            )


def missing_disk_sizes(draft: Draft) -> Iterator[Hurdle]:
    """Yield a warning for the first plan whose storage was sized without all of the VMs' disks."""
    for key, option in draft.plans.items():
        for name, plan in clusters_of(option):
            if count := sum(vm.count for vm in plan.vms if lacks_disk_size(vm)):
                row = draft.clusters.get(name) or draft.rows[key]
                yield Hurdle(
                    f"Disk sizes are missing for {pluralize(count, 'VM')}, so the storage in this "
                    "proposal may be too small. Enter the sizes, or import a list that has them.",
                    reverse("plan-requirements-import", args=[row.code]),
                    "Import VMs",
                )
                return


def lacks_company_name(offer: Offer, row: PlanRow) -> bool:
    """Return whether the proposal would name a personal team as its sender."""
    return not offer.provider.name and row.team.personal


def missing_company(draft: Draft, row: PlanRow) -> Iterator[Hurdle]:
    if lacks_company_name(draft.prepared.proposal.offer, row):
        text = f"Your company name is missing, so the proposal comes from “{row.team.name}”."
        url = reverse("plan-proposal", args=[row.code], fragment="id_company")
        yield Hurdle(text, url, "Enter company name")
