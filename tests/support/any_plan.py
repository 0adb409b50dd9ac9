"""Plans for property-based tests, and a decorator that sets how many cases to run."""

from dataclasses import replace

import pytest
from hypothesis import HealthCheck, Phase, given, settings

from planner.engine import plan_json
from tests.designs import DESIGNS
from tests.support.builders import EXAMPLES
from tests.support.generated import EXHAUSTIVE, count_cases
from tests.support.strategies import bent_plans, plans

SOUND = tuple(build() for build in DESIGNS.values())
REAL = (
    *(plan_json.loads(file.read_bytes()) for file in sorted(EXAMPLES.glob("*.json"))),
    *SOUND,
)


def handy(plans):
    """Return the plans that are small enough to check quickly."""
    return [plan for plan in plans if len(plan.nodes) <= 6 and len(plan.vms) <= 30]


def with_fewer_vms(plan):
    """Limit the size of a row, because one with tens of thousands of VMs takes minutes."""
    vms = tuple(replace(vm, count=min(vm.count, MAX_VMS_IN_ROW)) for vm in plan.vms)
    return replace(plan, vms=vms)


EVERYDAY_CASES, MAX_SLOW_CASES = 3, 25
MAX_VMS_IN_ROW = 1000 if EXHAUSTIVE else 100
INVENTED = plans().map(with_fewer_vms)
BENT = bent_plans(handy(REAL)).map(with_fewer_vms)


def for_any(strategy, few, many, sample=None):
    """Return a decorator that runs a Hypothesis test on values from ``strategy``, twice.

    The normal run tries at most ``few`` cases. The second run is marked as slow and tries more, up
    to ``many`` if ``TEST_EXHAUSTIVE=1`` is set. Otherwise, ``sample`` can set their number.
    """
    usual_sample = max(min(count_cases(many), MAX_SLOW_CASES), few)
    more = count_cases(many, sample or usual_sample)
    counts = [min(few, EVERYDAY_CASES), pytest.param(more, marks=pytest.mark.very_slow)]

    def decorate(test):
        # Hypothesis warns that a plan is long to print, which would hide the real failure.
        @pytest.mark.filterwarnings("ignore::hypothesis.errors.HypothesisWarning")
        @pytest.mark.parametrize("examples", counts)
        def tried(examples):
            limits = settings(
                max_examples=examples,
                phases=[Phase.generate],  # shrinking a plan takes minutes
                suppress_health_check=list(HealthCheck),
            )
            limits(given(strategy)(test))()

        tried.__name__ = test.__name__
        return tried

    return decorate
