"""Property-based tests that run the rules on any plan that the file format accepts.

``INVENTED`` plans have random values in every field. ``BENT`` plans are realistic plans with some
values replaced, which exercises the rules that have many preconditions.

Every plan is checked for every Windows Server version. The check must always produce a report whose
verdict matches its findings. Every finding must refer to an object that exists in the plan and has
a page, and the order of the plan's lists must not matter. The same applies under any team policy.
The results of Microsoft's cluster validation are also predicted for each version.
"""

import random
from dataclasses import fields, is_dataclass, replace
from uuid import UUID

import pytest
from hypothesis import strategies as st

from planner.engine import plan_json
from planner.engine.core.plan import VERSIONS
from planner.engine.core.references import reference_faults
from planner.engine.core.structure import KEYS
from planner.engine.core.text.subject_labels import subject_label
from planner.engine.rules import RULES, Level, check
from planner.engine.rules.problems import problems
from planner.engine.validation.forecast import ExpectedOutcome, forecast
from planner.web.parts.findings.fix_links import PlanLinks
from tests.support.any_plan import BENT, INVENTED, REAL, for_any
from tests.support.strategies import houses

pytestmark = pytest.mark.slow

CODE = UUID(int=1)
# Lists whose order matters: the first DNS server is queried first, and in old versions a VM's saved
# state file is on the volume of its first disk. The order of live migration networks also matters.
# So does that of additional volumes, because the first ones get the VMs that do not divide evenly.
ORDERED = {"more_volumes", "dns_servers", "disks"}
# These rules report one of several possible subjects, depending on the order in the plan: the
# second use of an address, or the first member of a group.
ONE_OF_SEVERAL = {"addresses.duplicate-address", "capacity.anti-affinity-beyond-nodes"}
BY_PREFERENCE = {"migration.switchless-mesh"}  # Live migration prefers the first of its networks.


def found_by(plan):
    """Check the plan once for each Windows Server version, and assert that the results are valid.

    The findings report must be consistent and refer only to objects in the plan. The predicted
    results of Microsoft's cluster validation must be consistent too.
    """
    for version in VERSIONS:
        here = replace(plan, windows_server=version)
        report = check(here)
        assert_consistent(report)
        assert_every_place_is_there(here, report)
        assert_the_forecast_follows(forecast(here, report))
    for problem in problems(here, report):
        assert all((problem.title, problem.remedy))


def assert_consistent(report):
    levels = {finding.level for finding in report.findings}
    grave = [
        finding
        for finding in report.findings
        if finding.level == "unknown" and finding.rule.worst in ("blocker", "unsupported")
    ]
    if "blocker" in levels:
        verdict = "not_buildable"
    elif "unsupported" in levels:
        verdict = "unsupported"
    else:
        verdict = "incomplete" if grave else "supported"
    lab = report.environment == "lab"
    assert report.verdict == verdict
    assert report.acceptable == (verdict == "supported" or (lab and verdict == "unsupported"))
    found = {finding.rule.id for finding in report.findings}
    assert sorted([*found, *report.passed, *report.not_applicable]) == sorted(RULES)
    assert sum(report.counts.values()) == len(report.findings)
    for finding in report.findings:
        assert (finding.missing is not None) == (finding.level == "unknown"), finding.rule.id
        assert finding.message.strip(), finding.rule.id


def assert_every_place_is_there(plan, report):
    links = PlanLinks(plan, CODE)
    for finding in report.findings:
        assert is_in(plan, finding.subject), (finding.rule.id, finding.subject)
        assert isinstance(subject_label(finding.subject), str)
        assert links.url(finding).startswith(f"/plans/{CODE}/"), finding.rule.id


def assert_the_forecast_follows(expected):
    for line in expected.lines:
        said = line.later or line.outcome
        assert line.sentences or said is ExpectedOutcome.PASS, line.test.id
        assert not (line.findings and said in (ExpectedOutcome.PASS, ExpectedOutcome.LIVE)), (
            line.test.id
        )
        assert (said is ExpectedOutcome.NOT_RUN) <= bool(line.skipped), line.test.id


def checked_with_a_policy(plan, policy):
    """Assert that a team policy hides no finding except recommendations and open questions.

    The policy's minimum requirements may add findings.
    """
    plain, strict = check(policy.apply_to(plan)), check(plan, policy)
    found, kept = (
        {(each.rule.id, each.subject, each.level) for each in report.findings}
        for report in (plain, strict)
    )
    lost = {each for each in found - kept if each[2] not in (Level.ADVICE, Level.UNKNOWN)}
    assert lost == set()
    refused = any(each.policy == "refused" for each in strict.findings)
    assert not (refused and strict.acceptable)
    assert sum(strict.counts.values()) == len(strict.findings)


def is_in(part, subject):
    """Return whether the path ``subject``, such as ``nodes/HV01``, exists in the plan ``part``.

    The empty path stands for the plan itself.
    """
    steps = [each.replace("%2F", "/").replace("%25", "%") for each in subject.split("/")]
    while steps and steps != [""]:
        key, *steps = steps
        if key not in getattr(part, "__dataclass_fields__", ()):
            return False
        part = getattr(part, key)
        if isinstance(part, tuple) and steps:
            name, *steps = steps
            keyed_by = KEYS.get(key, ("name",))[0]
            part = next((each for each in part if getattr(each, keyed_by) == name), None)
            if part is None:
                return False
    return True


def shuffled(part, chance):
    """Return a copy of a plan object with every order-independent list shuffled, recursively."""
    changes = {}
    for each in fields(part):
        value = getattr(part, each.name)
        if is_dataclass(value):
            changes[each.name] = shuffled(value, chance)
        elif isinstance(value, tuple):
            inner = [shuffled(one, chance) if is_dataclass(one) else one for one in value]
            by_preference = each.name == "networks" and not any(map(is_dataclass, inner))
            if each.name not in ORDERED and not by_preference:
                chance.shuffle(inner)
            changes[each.name] = tuple(inner)
    return replace(part, **changes)


def in_short(plan):
    """Return the plan's verdict and a set of ``(rule ID, level, object path)`` for its findings.

    Messages are left out because they may depend on the order of the plan's lists. So may the path
    of an open question about several objects, so an open question gets the name of its missing
    field instead of a path.
    """
    report = check(plan)
    return report.verdict, {
        (each.rule.id, str(each.level), each.missing or _subject(each)) for each in report.findings
    }


def _subject(finding):
    return "" if finding.rule.id in ONE_OF_SEVERAL else finding.subject


def checked_in_any_order(plan, seed):
    chance = random.Random(seed)  # noqa: S311 -- an order to try, not a secret
    verdict, found = in_short(plan)
    other_verdict, other_found = in_short(shuffled(plan, chance))
    assert {each for each in found ^ other_found if each[0] not in BY_PREFERENCE} == set()
    assert other_verdict == verdict


@for_any(st.tuples(INVENTED), few=25, many=800, sample=10)
def test_random_plan_gets_consistent_findings_report_for_every_windows_version(drawn):
    found_by(*drawn)


@for_any(st.tuples(BENT), few=25, many=800, sample=12)
def test_mutated_plan_gets_consistent_findings_report_for_every_windows_version(drawn):
    found_by(*drawn)


@for_any(st.tuples(BENT, houses()), few=25, many=800)
def test_team_policy_never_hides_serious_findings(drawn):
    checked_with_a_policy(*drawn)


@for_any(st.tuples(INVENTED, st.integers()), few=25, many=800, sample=10)
def test_list_order_does_not_affect_findings_of_random_plan(drawn):
    checked_in_any_order(*drawn)


@for_any(st.tuples(BENT, st.integers()), few=50, many=1500, sample=20)
def test_list_order_does_not_affect_findings_of_mutated_plan(drawn):
    checked_in_any_order(*drawn)


@for_any(st.tuples(INVENTED), few=20, many=400, sample=10)
def test_random_plan_round_trips_through_json(drawn):
    (plan,) = drawn
    assert reference_faults(plan) == ()
    assert plan_json.loads(plan_json.dumps(plan)) == plan


@pytest.mark.parametrize("plan", REAL, ids=lambda plan: plan.title)
def test_list_order_does_not_affect_findings_of_realistic_plans(plan):
    checked_in_any_order(plan, 1)
