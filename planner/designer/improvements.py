"""Finds out whether one more node or more NIC ports would resolve a plan's findings."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from itertools import islice

from planner.core.assumptions import assumed_fields
from planner.core.caching import once_per_plan
from planner.core.plan import Plan
from planner.designer.answering import answers_of, change_answers
from planner.designer.nic_cards import MAX_NICS
from planner.designer.port_traffic import fits_one_table
from planner.designer.questions.answers import Answers
from planner.designer.questions.cards import added_card
from planner.designer.questions.question import AnswersError
from planner.designer.stages.ports import WIRING
from planner.rules import Level, Report, check
from planner.sizing.vms import in_few_rows, is_sized

FAULTS = (Level.BLOCKER, Level.UNSUPPORTED, Level.RISK)
VERDICTS = ("supported", "incomplete", "unsupported", "not_buildable")  # best first
MAX_NICS_TO_ADD = 2
MANY_VMS = 500  # above this many VM rows, an answer's effect is tested on a smaller plan


@once_per_plan
def with_one_more_node(plan: Plan) -> Answers | None:
    """Return the plan's answers with the node count increased by one.

    Return None if the extra node would not improve the verdict or findings.
    """
    smaller = in_few_rows(plan) if len(plan.vms) > MANY_VMS else plan
    answers = _best(smaller, lambda now: [now.given(nodes=now.nodes + 1)])
    return answers and answers_of(plan).given(nodes=answers.nodes)


@once_per_plan
def with_more_nics(plan: Plan) -> Answers | None:
    """Return the answers with another card of one or two ports, or None if that does not help."""

    def choices(now: Answers) -> Iterator[Answers]:
        for more in range(1, min(MAX_NICS_TO_ADD, MAX_NICS - len(now.nics)) + 1):
            yield now.given(cards=(*now.cards, added_card(now.cards, more)))

    sized = islice(filter(is_sized, plan.vms), 1)
    one_vm = tuple(replace(vm, depends_on=()) for vm in sized)
    answers = _best(replace(plan, vms=one_vm), choices)  # the workload does not affect the ports
    return answers and answers_of(plan).given(cards=answers.cards)


def _best(plan: Plan, choices: Callable[[Answers], Iterable[Answers]]) -> Answers | None:
    """Return the variant of the plan's answers that improves the plan most.

    ``choices`` takes the current answers and yields the variants to try. Return None if no variant
    improves the verdict or findings.
    """
    is_designed = WIRING in assumed_fields(plan) and plan.vms and fits_one_table(plan)
    if not is_designed or (now := _weakness(check(plan, stage="proposal"))) == (0, 0):
        return None
    best: Answers | None = None
    for each in choices(answers_of(plan)):
        try:
            then = _weakness(check(change_answers(plan, each), stage="proposal"))
        except AnswersError:
            continue  # do not suggest invalid answers
        if then < now:
            best, now = each, then
    return best


def _weakness(report: Report) -> tuple[int, int]:
    """Return a sort key by which better reports come first.

    Reports are compared by verdict, and then by the number of rules with problems that have not
    been accepted.
    """
    faults = {
        each.rule.id for each in report.findings if each.level in FAULTS and not each.accepted
    }
    return VERDICTS.index(report.verdict), len(faults)
