import re

import pytest
from django.urls import reverse

from planner.engine.core.text.formatting import gib
from planner.engine.schema import VmDisk
from planner.services.plans.saving import create_plan
from tests.documents.proposal.reading import Html
from tests.support.builders import a_node, a_plan, a_vm, example

pytestmark = pytest.mark.django_db


def page_of(web, team, by, *vms):
    row = create_plan(team=team, plan=a_plan(a_node(), vms=vms), by=by)
    return web.get(reverse("plan-workload", args=[row.code]))


def test_identical_vms_are_grouped_into_types_with_quantity(sign_in, team, alice):
    disks = (VmDisk(name="System", size_gib=60), VmDisk(name="Data", size_gib=40))
    small = {"vcpus": 2, "memory_gib": 8, "guest_os": "Windows Server 2022", "disks": disks}
    vms = (a_vm("SQL", vcpus=8), a_vm("WEB1", **small), a_vm("WEB2", count=3, **small))

    page = page_of(sign_in(alice), team, alice, *vms)

    kind, other = page.context["vm_kinds"]
    assert (kind.quantity, kind.vcpus, kind.disks) == (4, 2, gib(100))
    assert kind.names == "WEB1 and WEB2"
    assert other.quantity == 1
    assert "2 VM types:" in page.text
    assert 'value="WEB2"' in page.text


def test_vm_type_summary_is_hidden_when_all_vms_differ(sign_in, team, alice):
    page = page_of(sign_in(alice), team, alice, a_vm("SQL", vcpus=8), a_vm("WEB", vcpus=2))

    assert page.context["vm_kinds"] == []
    assert not re.search(r"\d VM types?:", page.text)


def test_recovery_group_shows_suggested_method_rpo_rto_and_bandwidth(sign_in, team, alice):
    web = sign_in(alice)
    disks = (VmDisk(name="System", size_gib=100),)
    row = create_plan(team=team, plan=a_plan(a_node(), vms=(a_vm("SQL", disks=disks),)), by=alice)
    url = reverse("plan-workload-tab", args=[row.code, "recovery"])
    empty = web.get(url)
    values = {"name": "Orders", "lost_minutes": "5", "changed_gib_per_day": "10", "line_mbps": "50"}

    web.post(
        url,
        {
            "version": row.version,
            "recovery-total": 1,
            "stay": "1",
            **{f"recovery-0-{key}": value for key, value in values.items()},
        },
    )

    page = web.get(url)
    assert "<caption>Disaster recovery</caption>" not in empty.text
    assert "<caption>Disaster recovery</caption>" in page.text
    assert [cell.text for cell in page.context["recovery"].rows[0]] == [
        "Orders (1 VM)",
        "Hyper-V Replica (suggested)",
        "RPO: 5 min",
        "Up to 5 minutes",
        "1 to 4 hours (manual failover)",
        "3\u202fMbit/s",
        "7 hours for 100\u202fGiB at 50\u202fMbit/s",
    ]


def test_client_requirements_are_shown_as_met_not_met_or_open(sign_in, team, alice):
    web = sign_in(alice)
    row = create_plan(team=team, plan=example("article-3nic-iscsi"), by=alice)
    url = reverse("plan-workload-tab", args=[row.code, "engagement"])
    empty = web.get(url)
    rows = (("All VMs run", "node_failure"), ("No weak spot", "redundancy"), ("Restore in 4 h", ""))
    values = {
        f"requirements-{index}-{key}": value
        for index, (name, measure) in enumerate(rows)
        for key, value in {"name": name, "measure": measure, "said_by": "Petra Lang"}.items()
    }

    web.post(url, {"version": row.version, "requirements-total": 3, "stay": "1", **values})

    page = Html(web.get(url).text)
    assert "Not met" not in empty.text
    compliance = page.texts[page.texts.index("This plan") :]
    assert [text for text in compliance if text in ("Met", "Not met", "Open")] == [
        *("Met", "Not met", "Open"),
    ]
    assert "R2 is not met. With SW-LAN down, users cannot reach any VM." in " ".join(page.texts)
