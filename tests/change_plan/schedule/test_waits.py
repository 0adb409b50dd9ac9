"""What the documents call the times between tasks."""

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.schedule.waits import wait_statements
from tests.support.kept_hosts import one_kept_host, with_whole_rollback_period


def test_rollback_period_has_the_name_of_its_setting():
    after_pilot, before_erasure = wait_statements(change_plan(one_kept_host()))
    _, whole_period = wait_statements(change_plan(with_whole_rollback_period(one_kept_host())))

    assert after_pilot.startswith("A trial of one business day")
    assert before_erasure.startswith("A rollback period of 1 whole business day")
    assert whole_period.startswith("A rollback period of 7 days")
