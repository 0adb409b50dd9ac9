"""Builds the content of a released proposal's web page from the same data as its PDF."""

import datetime
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from planner.engine.analysis.failures import FailureResult
from planner.engine.core.plan import Plan
from planner.engine.documents.content.blocks import Block, Callout, Figure, Text
from planner.engine.documents.content.document import ACCENT, clean_texts
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.edits.own_fields import own_fields
from planner.engine.documents.proposal.edits.passages import ChapterWalk, list_passages
from planner.engine.documents.proposal.edits.rewriting import Edits, follow_rewording
from planner.engine.documents.proposal.english import assessment, document
from planner.engine.documents.proposal.english.basis import exclusions, questions
from planner.engine.documents.proposal.english.change_effects import effects, remaining_risks
from planner.engine.documents.proposal.english.change_work import proposed_changes
from planner.engine.documents.proposal.english.chapters import (
    TITLES,
    added_paragraph,
    chapter_titles,
)
from planner.engine.documents.proposal.english.client_request import (
    other_cost_result,
    request_answer,
)
from planner.engine.documents.proposal.english.client_requirements import goals, requirements
from planner.engine.documents.proposal.english.comparison import comparison
from planner.engine.documents.proposal.english.failure_summaries import (
    describe_with_recovery,
    main_failure,
    survives_either_room,
)
from planner.engine.documents.proposal.english.failure_table import resilience
from planner.engine.documents.proposal.english.failures import what_fails
from planner.engine.documents.proposal.english.migration import (
    approach,
    migration,
    title as migration_title,
)
from planner.engine.documents.proposal.english.offered_work import (
    client_duties,
    risks_of_kept_hosts,
    tests_left_out,
)
from planner.engine.documents.proposal.english.opening import lead, title, warnings
from planner.engine.documents.proposal.english.options import recommendation
from planner.engine.documents.proposal.english.order import terms
from planner.engine.documents.proposal.english.prices import prices
from planner.engine.documents.proposal.english.schedule import remediation_notes, support_gaps
from planner.engine.documents.proposal.english.situation import background, vm_appendix
from planner.engine.documents.proposal.english.solution import by_cluster, solution
from planner.engine.documents.proposal.english.summary import who_answers, why_now
from planner.engine.documents.proposal.english.total_outages import outage_warning
from planner.engine.documents.proposal.english.words import TOGETHER, money
from planner.engine.documents.proposal.english.work_summary import (
    price_coverage,
    schedule_overview,
    schedule_title,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.failure_lines import assumes_power_feeds
from planner.engine.documents.proposal.failures import first_room_failure
from planner.engine.documents.proposal.preparation import gather_facts
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers import offer_json
from planner.engine.offers.clauses import Clause
from planner.engine.offers.clusters import plan_of_clusters
from planner.engine.offers.prices import total
from planner.engine.offers.schedule import PlannedPhase, calendar, with_dates
from planner.engine.offers.schema import Chapter, EditedChapter, Offer
from planner.engine.offers.stored_texts import clause_of
from planner.models import Release, Revision
from planner.services.links.client_confirmations import ConfirmedValues, values_stated_by
from planner.services.plans.stored_plan import load_revision, plan_with

MAX_QUESTIONS = 3
ONE_CIRCUIT = "With a single circuit, one blown fuse would shut down all of the servers."


def load_released_proposal(release: Release, team: int) -> Proposal:
    """Load a released proposal, with design details from the plan revisions it was based on.

    The design details (``facts``) are empty if the plan that the proposal recommends was deleted
    permanently.
    """
    offer = offer_json.loads(release.document)
    plans = {}
    for key, option in release.plans.items():
        clusters = _load_clusters(option, team, offer)
        if clusters is not None:
            plans[key] = plan_of_clusters(clusters)
    if offer.best not in plans:
        return Proposal(offer, {}, is_published=True)
    info = DocumentInfo(**release.frozen)
    # Prices and dates must be those of the release, even if they would be calculated differently
    # today.
    done_on = calendar(with_dates(offer, datetime.date.fromisoformat(info.made_on))).end
    eases = bool(offer.published and offer.published.eases_guesses)
    extras = bool(offer.published and offer.published.describes_extras)
    facts = gather_facts(
        plans, info, done_on, eases=eases, states_volumes=not offer.edition, describes_extras=extras
    )
    return Proposal(offer, facts, is_published=True)


def _load_clusters(option: dict[str, Any], team: int, offer: Offer) -> dict[str, Plan] | None:
    """Return the plans of a released option by cluster name, or None if one was deleted.

    ``option`` refers to one plan revision, or has such a reference for each of its "clusters".
    """
    references = option.get("clusters", {"": option})
    clusters = {}
    for name, reference in references.items():
        revision = Revision.objects.filter(
            plan__team=team, plan__code=reference["code"], number=reference["revision"]
        ).first()
        if revision is None:
            return None
        if offer.published and offer.published.task_dates:
            clusters[name] = load_revision(revision.plan, revision)
        else:  # Up to version 1.4.0, a proposal saw only what the revision itself stores.
            clusters[name] = plan_with(revision.digests)
    return clusters


def phases_of(proposal: Proposal) -> tuple[PlannedPhase, ...]:
    """Return the proposal's project phases with their dates, or () if it has no start date."""
    return proposal.phases if proposal.offer.start_on else ()


@dataclass(frozen=True, slots=True)
class Milestone:
    name: str
    day: datetime.date
    text: str


@dataclass(frozen=True, slots=True)
class Assumption:
    """An assumption that only the client can confirm, and the consequence if it is wrong."""

    text: str
    values: ConfirmedValues
    effect: str = ""


@dataclass(frozen=True)
class ProposalContent:
    """The content of a shared proposal's page, except for the client's reply section.

    ``left_out`` holds the keys of the chapters that the published PDF omits.
    """

    proposal: Proposal
    left_out: Collection[str] = ()

    @property
    def facts(self) -> Facts | None:
        """Return the design details of the plan that the proposal recommends.

        Return None if they are not available, for example because the plan was deleted.
        """
        return self.proposal.facts.get(self.offer.best)

    @property
    def offer(self) -> Offer:
        return self.proposal.offer

    @property
    def title(self) -> str:
        return self.offer.title or (title(self.proposal) if self.facts else "Proposal")

    @cached_property
    def totals(self) -> dict[str, str]:
        """Return each option's price by its key, as the PDF states it."""
        offer = self.offer
        return {key: money(total(offer, key), offer.currency) for key in offer.keys}

    @property
    def lead(self) -> str:
        """Return the introduction: what the client gets and what happens if a server fails."""
        facts = self.facts
        if facts is None:
            return self.offer.opening or self.offer.subtitle or ""
        return "".join(lead(self.proposal))

    @cached_property
    def paragraphs(self) -> dict[Chapter, tuple[Block, ...]]:
        """Return what the consultant has added to each of the PDF's chapters."""
        paragraphs: dict[Chapter, tuple[Block, ...]] = dict.fromkeys(TITLES, ())
        for chapter in chapter_titles(self.proposal, self.left_out):
            paragraphs[chapter] = clean_texts(added_paragraph(self.proposal, chapter), TOGETHER)
        return paragraphs

    def _chapter(self, chapter: Chapter, blocks: Iterable[Block]) -> tuple[Block, ...]:
        return (*self.paragraphs[chapter], *self._edited(chapter, blocks))

    def _edited(self, chapter: EditedChapter, blocks: Iterable[Block]) -> tuple[Block, ...]:
        """Return blocks as the PDF prints them in ``chapter``."""
        cleaned = clean_texts(tuple(blocks), TOGETHER)
        return self._walk(chapter).blocks(cleaned) if self.offer.edits else cleaned

    def _walk(self, chapter: EditedChapter) -> ChapterWalk:
        return ChapterWalk(chapter, self._own_fields, self._edits.printed_text)

    @cached_property
    def _own_fields(self) -> dict[str, str]:
        return own_fields(self.offer)

    @cached_property
    def _edits(self) -> Edits:
        offer = self.offer
        if not offer.edits or len(self.proposal.facts) < len(offer.keys):
            return Edits(offer.edits)
        made_on = self.proposal.best.today.isoformat()
        info = DocumentInfo(made_on=made_on, left_out=tuple(self.left_out))
        passages = list_passages(document(self.proposal, info, ACCENT), offer)
        return follow_rewording(offer.edits, passages)

    @property
    def warnings(self) -> list[Callout]:
        """Return the callouts that warn of downtime, erased servers or a lack of support."""
        return warnings(self.proposal) if self.facts else []

    @property
    def assessment(self) -> tuple[Block, ...]:
        """Return the scope of an assessment, which takes the place of a design."""
        blocks = assessment.scope(self.proposal) if self.proposal.is_assessment else ()
        return self._edited("summary", blocks)

    @cached_property
    def effects(self) -> tuple[Block, ...]:
        """Return what a change to a running cluster improves, and which risks remain."""
        if not self.proposal.is_change:
            return ()
        blocks = (*effects(self.proposal), *remaining_risks(self.proposal))
        return self._edited("summary", blocks)

    @cached_property
    def schedule(self) -> tuple[Block, ...]:
        return clean_texts(tuple(schedule_overview(self.proposal)), TOGETHER)

    @property
    def schedule_title(self) -> str:
        return schedule_title(self.proposal)

    @property
    def price_coverage(self) -> str:
        return price_coverage(self.proposal)

    @cached_property
    def appendix(self) -> tuple[Block, ...]:
        return clean_texts(vm_appendix(self.proposal), TOGETHER) if self.facts else ()

    @cached_property
    def changes(self) -> tuple[Block, ...]:
        return self._chapter("changes", proposed_changes(self.proposal))

    @property
    def clusters(self) -> list[tuple[str, Plan]]:
        """Return the heading and plan of each option's clusters. A single one has no heading."""
        drawings = []
        names = {option.key: option.name for option in self.offer.options}
        for key in self.offer.keys:
            facts = self.proposal.facts.get(key)
            option = (f"Option {key}", names[key]) if len(names) > 1 else ()
            for name, cluster in facts.clusters if facts else ():
                if cluster.servers:
                    drawings.append((": ".join(filter(None, (*option, name))), cluster.plan))
        return drawings

    @property
    def failure(self) -> tuple[str, str] | None:
        """Return a heading and a few sentences about the loss of a server, or of a room."""
        if self.facts is None:
            return None
        heading, impact = main_failure(self.facts)
        return heading, self._walk("summary").text(impact)

    @property
    def failed_clusters(self) -> list[tuple[str, Plan, FailureResult]]:
        """Return the name, plan and result of that failure for the cluster that is hit hardest.

        The list is empty if it is not known where the VMs would run afterward.
        """
        if self.facts is None:
            return []
        if survives_either_room(self.facts):
            return [("", self.facts.plan, first_room_failure(self.facts.plan))]
        return [
            (name, facts.plan, facts.server_failure)
            for name, facts in self.facts.clusters
            if facts is self.facts.worst and facts.after_failure()
        ]

    @property
    def storage(self) -> str:
        """Return a sentence on the effect of a storage failure, or "" for local storage."""
        line = self.facts.failure("storage") if self.facts else None
        if self.facts is None or line is None:
            return ""
        storage = what_fails(line, self.facts.plan)
        return f"If {storage} fails, {describe_with_recovery(line, self.facts)}."

    @property
    def total_outages(self) -> tuple[Callout, ...]:
        return outage_warning(self.proposal) if self.facts else ()

    @property
    def _is_comparable(self) -> bool:
        """Return whether there are several options, and none of their plans was deleted."""
        option_count = len(self.offer.keys)
        return option_count > 1 and len(self.proposal.facts) == option_count

    @property
    def advice(self) -> tuple[Block, ...]:
        return self._edited("summary", recommendation(self.proposal) if self._is_comparable else ())

    @property
    def why_now(self) -> str:
        return self._walk("summary").text("".join(why_now(self.proposal))) if self.facts else ""

    @cached_property
    def comparison(self) -> tuple[Block, ...]:
        if not self._is_comparable:
            return ()
        blocks = comparison(self.proposal, with_resilience="resilience" not in self.left_out)
        return self._chapter("comparison", blocks)

    @property
    def prices(self) -> tuple[Block, ...]:
        return self._chapter("pricing", prices(self.proposal))

    @property
    def terms(self) -> tuple[tuple[str, str], ...]:
        walk = self._walk("terms")
        edited_terms = ((name, walk.text(text)) for name, text in terms(self.offer))
        return tuple((name, text) for name, text in edited_terms if text)

    @property
    def steps(self) -> list[Milestone]:
        """Return one milestone per project phase, with the phase's end date and result."""
        return [
            Milestone(phase.phase.name, phase.end, phase.phase.result or "")
            for phase in phases_of(self.proposal)
        ]

    @property
    def schedule_notes(self) -> tuple[Block, ...]:
        gaps = support_gaps(self.proposal) if self.facts else ()
        return self._edited("project_plan", (*gaps, *remediation_notes(self.proposal)))

    @property
    def finished_on(self) -> datetime.date | None:
        """Return the project's end date, including the migration, or None without a schedule."""
        return self.proposal.calendar.end if phases_of(self.proposal) else None

    @property
    def lists(self) -> list[tuple[str, tuple[str, ...]]]:
        """Return (title, items) pairs for each party's duties, the assumptions and exclusions.

        The parties are the provider and the client. Empty lists are omitted.
        """
        offer, duties = self.offer, self.offer.duties
        client = self.proposal.client if self.facts else ""
        lists = (
            (offer.provider.name or "Our responsibilities", duties.provider if duties else ()),
            (client or "Your responsibilities", client_duties(self.proposal)),
            ("Assumptions", offer.assumptions or ()),
            ("Exclusions", exclusions(self.proposal)),
        )
        return [(title, items) for title, items in lists if items]

    @property
    def omitted_tests(self) -> tuple[str, ...]:
        return tests_left_out(self.proposal)

    @property
    def kept_host_risks(self) -> tuple[str, ...]:
        return tuple(risks_of_kept_hosts(self.proposal))

    @property
    def contact(self) -> str:
        """Return the proposal's text about whom to contact with questions."""
        return who_answers(self.offer)

    @property
    def questions(self) -> tuple[Block, ...]:
        """Return the document blocks for the open questions that may affect price or dates."""
        blocks = questions(self.proposal) if self.facts or self.offer.questions else ()
        return self._edited("project_plan", blocks)

    @property
    def migration(self) -> tuple[Block, ...]:
        """Return the document blocks for the cost comparison and the migration waves."""
        blocks = () if "migration" in self.left_out else migration(self.proposal)
        return self._chapter("migration", blocks)

    @property
    def cost_result(self) -> str:
        return other_cost_result(self.proposal, self.left_out)

    @property
    def request_answer(self) -> Text | None:
        return request_answer(self.proposal, self.left_out) if self.facts else None

    @property
    def migration_title(self) -> str:
        return migration_title(self.proposal)

    @property
    def requirements(self) -> tuple[Block, ...]:
        """Return the document blocks that show how each design meets the client's requirements."""
        return self._chapter("requirements", requirements(self.proposal))

    @property
    def design(self) -> tuple[Block, ...]:
        """Return the document blocks for the solution and its resilience.

        Diagrams are replaced by their captions.
        """
        if self.facts is None or self.proposal.is_assessment:
            return ()
        blocks = [*background(self.proposal), *self._edited("solution", solution(self.proposal))]
        if not self._is_comparable and "resilience" not in self.left_out:
            failures = by_cluster(
                self.facts, lambda facts: resilience(self.proposal, facts, ACCENT)
            )
            blocks += self._edited("resilience", failures)
        blocks += self._edited("project_plan", (*approach(self.proposal), *goals(self.proposal)))
        without_figures = (
            _as_text(block) if isinstance(block, Figure) else block for block in blocks
        )
        nonempty_blocks = tuple(
            block for block in without_figures if not isinstance(block, Text) or block.text
        )
        return clean_texts(nonempty_blocks, TOGETHER)

    @property
    def assumptions(self) -> tuple[Assumption, ...]:
        """Return the assumptions that the client is asked to confirm.

        If the failure analysis relies on two power circuits, that assumption comes first.
        """
        texts = self.offer.assumptions or ()
        # Working hours are the provider's assumption, not the client's.
        skipped = (
            Clause.MIGRATION_HOURS,
            Clause.CHANGE_HOURS,
            Clause.WORKING_HOURS,
            Clause.TWO_CIRCUITS,
        )
        stated = [(text, "") for text in texts if clause_of(text) not in skipped]
        clusters = self.facts.clusters if self.facts and not self.proposal.is_assessment else ()
        if any(_relies_on_two_circuits(facts) for _, facts in clusters):
            stated.insert(0, (Clause.TWO_CIRCUITS.value, ONE_CIRCUIT))
        return tuple(
            Assumption(text, values_stated_by(text, self.proposal), effect)
            for text, effect in stated[:MAX_QUESTIONS]
        )


def _relies_on_two_circuits(facts: Facts) -> bool:
    power = facts.failure("power")
    return bool(power and not power.outcome.is_open) and assumes_power_feeds(facts.plan)


def _as_text(figure: Figure) -> Text:
    """Give a chart's figures in words if its caption explains them."""
    return Text(f"{figure.alt} {figure.caption}" if figure.has_values else figure.caption)
