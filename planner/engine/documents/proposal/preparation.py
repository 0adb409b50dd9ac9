"""Creates a proposal from an offer and its plans, or reports what prevents it."""

import datetime
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Literal

from planner.engine.analysis.capacity.guessed_demands import (
    with_demands_of,
    with_eased_growth,
    with_limit,
)
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.change_plan.model import task_numbers
from planner.engine.core.branding import readable_color
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import count_gpus
from planner.engine.core.running.baseline import renamed_baseline
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.running.ownership import as_today, with_ownership
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.documents.content.document import ACCENT, Document
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.deal.kinds import PURCHASES
from planner.engine.documents.deal.needs import miscounted_purchases, unpriced_purchases
from planner.engine.documents.excel import workbook
from planner.engine.documents.proposal.build_days import double_billing_remarks
from planner.engine.documents.proposal.capacity_remarks import vcpu_limit_remarks
from planner.engine.documents.proposal.dated_work import (
    OptionWork,
    with_client_setup,
    with_dated_phases,
    with_other_installers,
    work_in_scope,
)
from planner.engine.documents.proposal.edits.rewriting import apply_edits
from planner.engine.documents.proposal.english.client_request import request_remarks
from planner.engine.documents.proposal.english.scope import scope_conflicts
from planner.engine.documents.proposal.english.words import recurring
from planner.engine.documents.proposal.facts import Facts, FactsOfClusters
from planner.engine.documents.proposal.hardware_prices import as_planned, with_adapters
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.documents.proposal.proposal import (
    Proposal,
    complete_offer,
    earliest_dates,
    lacks_annual_term,
)
from planner.engine.documents.proposal.sale_remarks import (
    recurring_quantity_remarks,
    unbilled_work_remarks,
    unplanned_purchase_remarks,
)
from planner.engine.documents.proposal.schedule_remarks import schedule_remarks, start_remark
from planner.engine.documents.proposal.standard_texts import StandardTexts
from planner.engine.documents.proposal.wave_summary import with_wave_summary
from planner.engine.offers.clauses import Clause
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.move_costs import unpriced_costs, with_offered_costs
from planner.engine.offers.open_prices import changed_quantities
from planner.engine.offers.open_upgrades import unknown_sizes
from planner.engine.offers.phases import lacks_days
from planner.engine.offers.pieces import buys_hardware
from planner.engine.offers.placeholders import (
    fill_placeholders,
    missing_values,
    placeholders_in,
)
from planner.engine.offers.prices import missing_prices
from planner.engine.offers.schedule import calendar
from planner.engine.offers.schema import Duties, Goal, Offer
from planner.engine.offers.stored_texts import clause_of, with_current_wording
from planner.engine.offers.tailoring import tailor
from planner.engine.rules import Finding, Level, TeamPolicy, check
from planner.engine.rules.engine import checking_day, shared_check
from planner.engine.rules.report import Verdict

WORST_FIRST: tuple[Verdict, ...] = ("not_buildable", "unsupported", "incomplete", "supported")
WITHOUT_MIGRATION = (
    "A host can become a node only after its VMs have moved. Include the migration in the scope. "
    "If someone else moves the VMs, enter that in each wave's task."
)
OWN_WAVES = (
    "Hosts become nodes between the plan's waves, so the offer cannot have its own. Remove "
    "“migration.waves” from the offer file."
)


@dataclass(frozen=True, slots=True)
class Obstacle:
    """A reason why a proposal cannot be created yet.

    If the cause is in a plan, ``option`` is the key of the option with that plan, and ``finding``
    is the blocker, if any. ``cluster`` names the affected cluster, and is "" if the option has only
    one. The ``reason`` says why a migration has no tasks, or why the scope must include them.

    If the cause is a missing price or placeholder value, ``place`` and ``field`` locate it in the
    offer's JSON document.
    """

    kind: Literal["blocker", "servers", "tasks", "scope", "price", "placeholder"]
    option: str = ""
    finding: Finding | None = None
    place: str = ""
    name: str = ""
    field: str = ""
    cluster: str = ""
    reason: str = ""


@dataclass(frozen=True, slots=True)
class Prepared:
    """The result of ``prepare``: the proposal, and any obstacles that prevent rendering it."""

    proposal: Proposal
    obstacles: tuple[Obstacle, ...]


def prepare(
    offer: Offer, plans: Mapping[str, Plan], info: DocumentInfo, language: str = "en"
) -> Prepared:
    """Build a proposal from an offer, and return it with any obstacles to rendering it.

    The offer's unset values get their defaults. ``plans`` maps each option's key to its plan, which
    is checked against the rules as of the document date in ``info``.
    """
    today = datetime.date.fromisoformat(info.made_on)
    texts = LANGUAGES[language].texts
    offer = offer.disclosed

    # The schedule comes first, because the facts and the texts refer to its dates.
    task_dates = earliest_dates(offer, plans, today)
    offer = complete_offer(offer, plans, today, texts)
    offer = with_dated_phases(offer, plans, task_dates, info.progress)
    work = work_in_scope(offer, plans, task_dates, info.progress)
    offer = with_wave_summary(offer, plans, work)
    dates = calendar(offer)
    if offer.migration:
        offer = replace(offer, migration=replace(offer.migration, waves=dates.waves))
    facts = gather_facts(plans, info, dates.end)

    values = LANGUAGES[language].placeholder_values(offer, facts[offer.best])
    offer = _with_texts(with_current_wording(offer), texts, values, facts[offer.best])
    offer = texts.with_scope(tailor(offer, plans), facts)
    offer = with_client_setup(with_other_installers(offer, work), plans)
    if Proposal(offer, facts).requirements:  # They replace the standard goals.
        offer = replace(offer, goals=_own_goals(offer))
    offer = _with_option_names(offer, plans, texts)
    obstacles = tuple(_obstacles(offer, facts, values, work))
    offer = fill_placeholders(offer, values)

    printed_offer, open_prices = as_planned(offer, plans, texts)
    printed_offer = with_offered_costs(with_adapters(printed_offer, plans, texts))
    changed = tuple(price for price in changed_quantities(offer, plans) if price not in open_prices)
    proposal = Proposal(
        printed_offer, facts, open_prices, changed, task_dates=task_dates, work=work
    )
    return Prepared(proposal, obstacles)


def gather_facts(
    plans: Mapping[str, Plan],
    info: DocumentInfo,
    done_on: datetime.date,
    *,
    eases: bool = True,
    states_volumes: bool = False,
    describes_extras: bool = True,
) -> dict[str, Facts]:
    """Return the figures about each option, for a project that is completed on ``done_on``.

    A proposal that version 1.6.0 or earlier published keeps its figures without ``eases``.
    """
    today = datetime.date.fromisoformat(info.made_on)
    policy = TeamPolicy.from_json(info.house)

    def facts_of(plan: Plan, described: Plan | None = None) -> Facts:
        terms = policy, checking_day(plan, today.isoformat())
        report = shared_check(plan, terms) if eases else check(plan, *terms, eases=False)
        return Facts(
            plan,
            report,
            today,
            done_on,
            described=described,
            eases_guesses=eases,
            states_volumes=states_volumes,
            describes_extras=describes_extras,
        )

    def with_baseline(facts: Facts) -> Facts:
        """Judge the running cluster by the option's demands, so that both are comparable."""
        if not facts.plan.is_change or isinstance(facts, FactsOfClusters):
            return facts
        running = as_today(renamed_baseline(facts.plan))
        if not (eases and facts.plan.assumed):
            return replace(facts, baseline=facts_of(running))
        running = with_demands_of(running, facts.plan)
        limited = with_limit(running, facts.eased.capacity.vcpus_per_core_limit)
        return replace(facts, baseline=facts_of(running, with_eased_growth(limited)))

    def option_facts(plan: Plan) -> Facts:
        clusters = clusters_of(plan)
        if len(clusters) == 1:
            return facts_of(plan)
        by_cluster = tuple((name, with_baseline(facts_of(cluster))) for name, cluster in clusters)
        members = [facts for _, facts in by_cluster]
        worst = min(members, key=lambda facts: WORST_FIRST.index(facts.report.verdict))
        tightest = min(members, key=lambda facts: facts.growth_percent)
        is_eased = tightest.eased.capacity != tightest.plan.capacity
        described = replace(plan, capacity=tightest.eased.capacity) if is_eased else plan
        return FactsOfClusters(
            plan,
            worst.report,
            today,
            done_on,
            by_cluster,
            described=described,
            eases_guesses=eases,
            states_volumes=states_volumes,
            describes_extras=describes_extras,
        )

    options = _with_one_limit({key: option_facts(plan) for key, plan in plans.items()})
    return {key: with_baseline(facts) for key, facts in options.items()}


def _with_one_limit(options: dict[str, Facts]) -> dict[str, Facts]:
    """Measure every option against the lowest limit for vCPUs that any of them has."""
    limits = {facts.eased.capacity.vcpus_per_core_limit or 0 for facts in options.values()} - {0}
    if len(limits) < 2:
        return options
    return {
        key: replace(facts, described=with_limit(facts.eased, min(limits)))
        for key, facts in options.items()
    }


def _with_option_names(offer: Offer, plans: Mapping[str, Plan], texts: StandardTexts) -> Offer:
    """Name the options after their differences, unless a user has named any of them."""
    if any(option.name for option in offer.options):
        return offer
    names = texts.option_names(plans)
    options = tuple(replace(option, name=names.get(option.key)) for option in offer.options)
    return replace(offer, options=options)


def _with_texts(
    offer: Offer, texts: StandardTexts, values: Mapping[str, str], facts: Facts
) -> Offer:
    """Return the offer with the default texts, such as terms, in the sections it leaves unset.

    A default text is skipped if one of its placeholders is missing from ``values``. A default goal
    that the plan in ``facts`` does not achieve is removed, even if the offer lists it.
    """

    def is_usable(text: str) -> bool:
        return all(placeholder in values for placeholder in placeholders_in(text))

    if offer.duties is None:
        duties = Duties(
            provider=tuple(filter(is_usable, texts.duties.provider)),
            client=tuple(filter(is_usable, texts.duties.client)),
        )
        offer = replace(offer, duties=duties)
    if offer.assumptions is None:
        offer = replace(offer, assumptions=tuple(filter(is_usable, texts.assumptions)))
    if offer.exclusions is None:
        offer = replace(offer, exclusions=texts.exclusions)
    if offer.terms is None:
        offer = replace(offer, terms=tuple(term for term in texts.terms if is_usable(term.text)))
        if offer.payment_days is None:
            offer = replace(offer, payment_days=texts.payment_days)
    goals = texts.goals if offer.goals is None else offer.goals
    return replace(offer, goals=tuple(goal for goal in goals if _is_reached(goal, facts)))


def _is_reached(goal: Goal, facts: Facts) -> bool:
    """Return whether the plan achieves a standard goal. A user's own goal cannot be checked."""
    restarts_all_vms = facts.takes_over and not (facts.one_down.stopped or facts.one_down.cut_off)
    reached: dict[Clause | None, bool] = {
        Clause.FAILOVER: restarts_all_vms,
        Clause.MAINTENANCE: facts.can_be_maintained,
        Clause.PATCHING: facts.has_updates,
        Clause.GROWTH: facts.has_room_to_grow,
    }
    return reached.get(clause_of(goal.goal), True)


def _own_goals(offer: Offer) -> tuple[Goal, ...]:
    """Return the project goals that a user wrote for the offer, without the default goals.

    These remain when the proposal shows the client's requirements instead of the default goals.
    """
    standard = (Clause.FAILOVER, Clause.MAINTENANCE, Clause.PATCHING, Clause.GROWTH)
    return tuple(goal for goal in offer.goals or () if clause_of(goal.goal) not in standard)


def _obstacles(
    offer: Offer,
    facts: Mapping[str, Facts],
    values: Mapping[str, str],
    work: Mapping[str, OptionWork],
) -> Iterator[Obstacle]:
    clusters = ((key, name, cluster) for key in facts for name, cluster in facts[key].clusters)
    is_assessment = Proposal(offer, facts).is_assessment
    for key, name, cluster in clusters:
        if not cluster.servers:
            yield Obstacle("servers", key, cluster=name)
        for finding in () if is_assessment else _new_blockers(cluster):
            yield Obstacle("blocker", key, finding, cluster=name)
        if reason := build_obstacle(cluster.plan):
            yield Obstacle("tasks", key, cluster=name, reason=reason)
        elif kept_hosts(cluster.plan) and key not in work:
            reason = OWN_WAVES if offer.has_own_waves else WITHOUT_MIGRATION
            yield Obstacle("scope", key, cluster=name, reason=reason)
    for place, name, field in missing_prices(offer):
        yield Obstacle("price", place=place, name=name, field=field)
    for place, name in missing_values(offer, values):
        yield Obstacle("placeholder", place=place, name=name)


def _new_blockers(facts: Facts) -> list[Finding]:
    """Return a plan's blockers, without those that a partial repair leaves as it found them."""
    known_rules = set()
    if facts.baseline:
        known_rules = {finding.rule.id for finding in facts.baseline.report.at(Level.BLOCKER)}
        known_rules -= {finding.rule.id for finding in change_plan(facts.plan).blockers}
    return [
        finding for finding in facts.report.at(Level.BLOCKER) if finding.rule.id not in known_rules
    ]


def remarks(offer: Offer, prepared: Prepared, language: str = "en") -> Iterator[str]:
    """Yield notes that tell the consultant about automatic changes and weak points.

    Examples are an early start date, an omitted goal, an unmet client requirement, or a cheaper
    option that is as resilient as the recommended one.
    """
    printed_offer = prepared.proposal.offer
    language_pack = LANGUAGES[language]
    yield from missing_days_remarks(prepared.proposal)
    yield from unbilled_work_remarks(prepared.proposal)
    yield from (remark.text for remark in vcpu_limit_remarks(prepared.proposal))
    yield from double_billing_remarks(printed_offer.phases or (), prepared.proposal.plans)
    yield from _change_remarks(prepared.proposal)
    yield from schedule_remarks(prepared.proposal)
    yield from unpriced_purchase_remarks(prepared.proposal)
    yield from omitted_comparison_remarks(offer)
    yield from request_remarks(offer.request, prepared.proposal)
    if offer.start_on and (remark := start_remark(printed_offer)):
        yield remark
    yield from text_remarks(offer, prepared)
    yield from _annual_remarks(printed_offer)
    has_preference = len(printed_offer.options) > 1 and printed_offer.recommended_key
    if has_preference and not language_pack.is_recommended(prepared.proposal):
        yield (
            f"Another option costs less than option {printed_offer.best} and is at least "
            f"as resilient. Describe who option {printed_offer.best} is best for, or "
            "recommend the other option"
        )


def text_remarks(offer: Offer, prepared: Prepared) -> Iterator[str]:
    """Yield the remarks on the requirements, the objectives and the scope."""
    printed_offer = prepared.proposal.offer
    for answered in prepared.proposal.answers(printed_offer.best):
        if answered.answer.is_met is False:
            yield f"Option {printed_offer.best} does not meet the requirement “{answered.title}”"
    yield from _omitted_goal_remarks(offer, prepared.proposal)
    yield from scope_conflicts(printed_offer, prepared.proposal.plans)
    is_deliberate = offer.declines_migration or _excludes_migration(offer)
    if _excludes_migration(printed_offer) and not is_deliberate:
        yield "VM migration is listed as an exclusion because no phase or service includes it"


def omitted_comparison_remarks(offer: Offer) -> Iterator[str]:
    if items := unpriced_costs(offer.migration):
        names = and_list(f"“{item}”" for item in items)
        yield f"The proposal omits the cost comparison until you price or exclude {names}"


def _change_remarks(proposal: Proposal) -> Iterator[str]:
    changes = {key: facts.plan for key, facts in proposal.facts.items() if facts.plan.is_change}
    for key, plan in changes.items():
        work = change_plan(plan)
        if work.obstacles:
            yield f"Option {key} has no safe order of work. See its change plan first"
        elif not (work.tasks or work.blockers):
            yield f"Option {key} does not change the cluster yet"
        if manual := [task for task in work.tasks if task.kind == "manual"]:
            yield (
                f"Check the days for option {key}, because there is no procedure for "
                f"{task_numbers(manual)}"
            )
    if (
        proposal.phases
        and not proposal.calendar.delivery
        and any(map(buys_hardware, changes.values()))
    ):
        yield "The changes need new hardware, but the schedule has no Delivery phase"


def unpriced_purchase_remarks(proposal: Proposal) -> Iterator[str]:
    """Yield notes on the purchases that get no price line by themselves."""
    if proposal.is_assessment:
        return
    yield from unplanned_purchase_remarks(proposal)
    exclusions = {}
    for key, facts in proposal.facts.items():
        for size, names in unknown_sizes(facts.plan).items():
            yield (
                f"Option {key} may need an upgrade that is not priced. Enter the {size} of "
                f"{and_list(names)} in Today"
            )
        if gpus := _gpus_in_new_servers(facts.plan):
            yield (
                f"Make sure that the server prices of option {key} include the "
                f"{pluralize(gpus, 'GPU')} in the design"
            )
        for name, count in miscounted_purchases(proposal.offer, key, facts.plan):
            yield f"Check the quantity of “{name}”, because option {key} needs {count or 'none'}"
        items = and_list(
            pluralize(count, "cable") if kind == "cables" else PURCHASES[kind].phrase
            for kind, count in unpriced_purchases(proposal.offer, key, facts.plan).items()
        )
        if items:
            exclusions[key] = items
    if exclusions:
        sentences = _price_sentences(proposal.offer, "exclude", exclusions)
        yield f"{sentences} Enter a price for anything that you supply"


def _gpus_in_new_servers(plan: Plan) -> int:
    """Count the GPUs that are priced with a server, although its price item does not name them."""
    nodes = (node for _, cluster in clusters_of(plan) for node in with_ownership(cluster).nodes)
    return sum(count_gpus(node) for node in nodes if not node.owned)


def _price_sentences(offer: Offer, verb: str, items_by_option: Mapping[str, str]) -> str:
    """Say what the prices include or exclude, in one sentence for options that are alike."""
    sentences = []
    for items, keys in by_key((items, key) for key, items in items_by_option.items()).items():
        if len(keys) > 1:
            sentences.append(f"The prices of options {and_list(keys)} {verb} {items}.")
        elif len(offer.keys) > 1:
            sentences.append(f"The price of option {keys[0]} {verb}s {items}.")
        else:
            sentences.append(f"The price {verb}s {items}.")
    return " ".join(sentences)


def _omitted_goal_remarks(offer: Offer, proposal: Proposal) -> Iterator[str]:
    if proposal.best.plan.is_existing:  # The standard objectives are those of a new cluster.
        return
    goals = offer.goals or ()
    if proposal.requirements:
        has_standard_goals = _own_goals(offer) != goals
        if has_standard_goals:
            yield (
                "The standard objectives are omitted because the client's requirements replace them"
            )
        return
    is_guess = proposal.best.guessed
    reason = "the client's hardware is not confirmed" if is_guess else "the plan does not meet it"
    for goal in goals:
        if not _is_reached(goal, proposal.best):
            yield f"The objective “{goal.goal}” is omitted because {reason}"


def _excludes_migration(offer: Offer) -> bool:
    return any(clause_of(text) is Clause.NO_MIGRATION for text in offer.exclusions or ())


def missing_days_remarks(proposal: Proposal) -> Iterator[str]:
    """Yield a note on the options that have a total although some of their work has no days."""
    offer = proposal.offer
    without_any_work = {price.key for price in proposal.open if price.reason == "work"}
    gaps = {}
    for key in offer.keys:
        names = [f"“{phase.name}”" for phase in offer.phases or () if lacks_days(phase, key)]
        if names and key not in without_any_work:
            gaps[key] = f"no {offer.work_unit}s of work for {and_list(names)}"
    if gaps:
        sentences = _price_sentences(offer, "include", gaps)
        yield (
            f"{sentences} Enter the {offer.work_unit}s, or 0 if the work is free or covered by "
            "another item"
        )


def _annual_remarks(offer: Offer) -> Iterator[str]:
    if offer.terms and lacks_annual_term(offer):
        yield (
            f"The terms refer the {recurring(offer)} costs to a separate agreement. Attach it, or "
            "add a term that says when they start, how they are invoiced and how they can be "
            "canceled"
        )
    yield from recurring_quantity_remarks(offer)


def document(prepared: Prepared, info: DocumentInfo, language: str = "en") -> Document:
    return apply_edits(suggested_document(prepared, info, language), prepared.proposal)


def suggested_document(prepared: Prepared, info: DocumentInfo, language: str = "en") -> Document:
    """Return the proposal as it reads without the offer's edits."""
    accent = readable_color(info.accent or ACCENT)
    return LANGUAGES[language].document(prepared.proposal, info, accent)


def price_workbook(prepared: Prepared, language: str = "en") -> bytes:
    """Return the prices of a prepared proposal as an Excel workbook."""
    return workbook(LANGUAGES[language].price_sheet(prepared.proposal))
