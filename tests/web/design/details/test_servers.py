import pytest
from django.urls import reverse

from planner.services.plans.saving import create_plan
from tests.support.builders import a_node, a_plan

pytestmark = pytest.mark.django_db


def test_servers_grid_has_serial_number_input_for_each_node(sign_in, team, alice):
    plan = a_plan(a_node("HV01", serial="CZ1"), a_node("HV02", serial=None))
    row = create_plan(team=team, plan=plan, by=alice)

    page = sign_in(alice).get(reverse("plan-servers-tab", args=[row.code, "nodes"])).text

    assert 'name="nodes-0-serial"' in page
    assert 'name="nodes-1-serial"' in page
