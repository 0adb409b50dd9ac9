"""Default English text for proposals: goals, phases, payments, duties, assumptions and terms."""

from planner.engine.documents.deal.price_lines import with_planned_purchases
from planner.engine.documents.proposal.english.adapters import adapters
from planner.engine.documents.proposal.english.options import option_names
from planner.engine.documents.proposal.english.pieces import WORK, price_names, price_unit
from planner.engine.documents.proposal.english.scope import with_scope
from planner.engine.documents.proposal.english.stored_prices import is_name_of
from planner.engine.documents.proposal.standard_texts import StandardTexts
from planner.engine.offers.clauses import Clause
from planner.engine.offers.phases import PAYMENTS, PHASES
from planner.engine.offers.schema import Duties, Goal, Price, Term

GOALS = {
    Clause.FAILOVER: Clause.FAILOVER_PROOF,
    Clause.MAINTENANCE: Clause.MAINTENANCE_PROOF,
    Clause.PATCHING: Clause.PATCHING_PROOF,
    Clause.GROWTH: Clause.GROWTH_PROOF,
}
TERMS = {
    "Validity": Clause.VALIDITY,
    "Prices": Clause.FIXED_PRICES,
    "Additional work": Clause.ADDITIONAL_WORK,
    Clause.SCHEDULE_TITLE.value: Clause.SCHEDULE,
    "Acceptance": Clause.ACCEPTANCE,
    "Warranty": Clause.WARRANTY,
    "Confidentiality": Clause.CONFIDENTIALITY,
}


def _texts(*clauses: Clause) -> tuple[str, ...]:
    return tuple(clause.value for clause in clauses)


TEXTS = StandardTexts(
    goals=tuple(Goal(goal=goal.value, proof=proof.value) for goal, proof in GOALS.items()),
    phases=PHASES,
    payments=PAYMENTS,
    duties=Duties(
        provider=_texts(Clause.SUPPLIES, Clause.BUILDS, Clause.MIGRATES, Clause.HANDS_OVER),
        client=_texts(
            Clause.APPOINTS, Clause.PREPARES_ROOM, Clause.TESTS_MIGRATED_VMS, Clause.BACKS_UP
        ),
    ),
    assumptions=_texts(Clause.SIZED, Clause.VENDORS, Clause.SERVER_ROOM, Clause.MIGRATION_HOURS),
    exclusions=_texts(
        Clause.NO_UPGRADES, Clause.NO_BACKUP, Clause.NO_DISPOSAL, Clause.NO_OPERATIONS
    ),
    terms=tuple(Term(title=title, text=clause.value) for title, clause in TERMS.items()),
    price_names=price_names,
    price_unit=price_unit,
    adapters=adapters,
    is_name_of=is_name_of,
    option_names=option_names,
    payment_days=30,
    unpriced_work=Price(group="services", name=WORK, unit="lump sum"),
    with_scope=with_scope,
    with_planned_purchases=with_planned_purchases,
)
