"""A program cannot add an option to a closed project whose Today may be out of date."""

import pytest

from tests.web.project.stories import closed_upgrade

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize(("steps", "status"), [(1, 409), (0, 201)])
def test_new_option_is_refused_after_recorded_work(ask, team, alice, steps, status):
    today = closed_upgrade(team, alice, is_sold=False, steps=steps).running_plan

    response = ask(alice, "POST", f"plans/{today.code}/options/", {})

    assert response.status_code == status
    assert today.other_plans.count() == (2 if status == 201 else 1)
