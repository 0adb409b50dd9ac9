import re

import pytest
from django.urls import reverse

from planner.engine.schema import Host
from planner.services.plans.saving import create_plan
from tests.support.builders import a_nic, a_node, a_plan, example
from tests.support.pages import form_data

pytestmark = pytest.mark.django_db


def test_windows_version_change_previews_new_findings_without_saving(sign_in, team, alice):
    plan = example("iscsi-2node-2025")
    row = create_plan(team=team, plan=plan, by=alice)
    web, address = sign_in(alice), reverse("plan-cluster-tab", args=[row.code, "windows"])
    data = {**form_data(web.get(address)), "item-windows_server": "2012r2"}

    panel = web.post(address, data, headers={"HX-Request": "true"}).text

    sentence = re.search(
        "If you save, the verdict will be “Blocked,” with [0-9]+ new findings", panel
    )
    assert sentence
    assert "New findings" in panel
    row.refresh_from_db()
    assert row.document.windows_server == "2025"


@pytest.mark.parametrize(
    ("tab", "field"), [("quorum", "quorum-witness_type"), ("operation", "capacity-growth_percent")]
)
def test_platform_quorum_and_operation_fields_are_on_separate_tabs(
    sign_in, team, alice, tab, field
):
    row = create_plan(team=team, plan=a_plan(a_node()), by=alice)
    web = sign_in(alice)

    first = web.get(reverse("plan-cluster-tab", args=[row.code, "platform"]))
    page = web.get(reverse("plan-cluster-tab", args=[row.code, tab]))

    assert 'name="cluster-name"' in first.text
    assert f'name="{field}"' in page.text
    assert 'name="cluster-name"' not in page.text


@pytest.mark.parametrize(
    ("rdma", "priority", "is_asked"),
    [("roce_v2", None, True), ("iwarp", None, False), ("iwarp", 4, True)],
)
def test_dcb_priority_fields_appear_only_for_roce_or_when_set(
    sign_in, team, alice, rdma, priority, is_asked
):
    plan = a_plan(a_node(nics=(a_nic(rdma=rdma),)), host=Host(smb_priority=priority))
    row = create_plan(team=team, plan=plan, by=alice)

    fields = form_data(sign_in(alice).get(reverse("plan-cluster-tab", args=[row.code, "windows"])))

    assert ("host-smb_priority" in fields) == is_asked
    assert ("host-heartbeat_priority" in fields) == (rdma == "roce_v2")
