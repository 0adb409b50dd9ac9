"""A program that adds an option to a closed project learns that Today may be out of date."""

import pytest

from tests.web.plan.test_unconfirmed_work import closed_upgrade

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize(("steps", "is_warned"), [(1, True), (0, False)])
def test_new_option_warns_of_recorded_work(ask, team, alice, steps, is_warned):
    today = closed_upgrade(team, alice, is_sold=False, steps=steps).running_plan

    response = ask(alice, "POST", f"plans/{today.code}/options/", {})

    assert (response.status_code, "Warning" in response) == (201, is_warned)
