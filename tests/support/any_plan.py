"""Plans to try a property with, and how many of them in the normal run and in the long one."""

import pytest
from hypothesis import HealthCheck, Phase, given, settings

from planner import plan_json
from tests.designs import DESIGNS
from tests.support.builders import EXAMPLES
from tests.support.generated import count_cases
from tests.support.strategies import bent_plans, plans

SOUND = tuple(build() for build in DESIGNS.values())
REAL = (
    *(plan_json.loads(file.read_bytes()) for file in sorted(EXAMPLES.glob("*.json"))),
    *SOUND,
)


def handy(plans):
    """Those of the plans that are checked fast."""
    return [plan for plan in plans if len(plan.nodes) <= 6 and len(plan.vms) <= 30]


EVERYDAY_CASES = 3
INVENTED = plans()
BENT = bent_plans(handy(REAL))


def for_any(strategy, few, many):
    """Run a test with a few cases, and as a slow test with more: ``many`` in an exhaustive run."""
    more = max(count_cases(many), 2 * few)
    counts = [min(few, EVERYDAY_CASES), pytest.param(more, marks=pytest.mark.very_slow)]

    def decorate(test):
        # A whole plan is long to print; the warning about it would hide what is wrong.
        @pytest.mark.filterwarnings("ignore::hypothesis.errors.HypothesisWarning")
        @pytest.mark.parametrize("examples", counts)
        def tried(examples):
            limits = settings(
                max_examples=examples,
                phases=[Phase.generate],  # making a whole plan smaller takes minutes
                suppress_health_check=list(HealthCheck),
            )
            limits(given(strategy)(test))()

        tried.__name__ = test.__name__
        return tried

    return decorate
