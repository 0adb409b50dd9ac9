"""Tests for previewing and applying fixes on the Findings page."""

import re
from html import unescape
from urllib.parse import quote

import pytest
from django.urls import reverse

from planner.engine.core.paths import part_at, replace_at
from planner.models import Membership, Plan as PlanRow
from planner.services.plans.saving import create_plan, save_plan
from tests.support.builders import example
from tests.support.edits import edited
from tests.support.pages import form_data, markup, tab_url
from tests.support.stored import now

pytestmark = pytest.mark.django_db

POWER = "high-performance:host.balanced-power-plan"
DNS = "dns-registration-off:routing.private-network-in-dns"


@pytest.fixture
def faulty():
    """Return a plan with two faults: a balanced power plan and private networks in DNS."""
    plan = example("article-3nic-iscsi")
    plan = edited(plan, "host", power_plan="balanced")
    for name in ("Heartbeat", "iSCSI"):
        plan = edited(plan, f"networks/{name}", dns_registration=True)
    return plan


@pytest.fixture
def row(team, alice, faulty):
    return create_plan(team=team, plan=faulty, by=alice)


def url(row):
    return reverse("plan-findings", args=[row.code])


def text(answer):
    return markup(answer)


def apply(web, page):
    """Submit the Apply form of a fix preview page."""
    address = re.search(r'id="apply" method="post" action="([^"]+)"', text(page))[1]
    return web.post(unescape(address), form_data(page, "apply"))


def changes(answer):
    return [
        (each.label, each.before, each.after, each.places) for each in answer.context["differences"]
    ]


def test_fix_preview_shows_changes_and_saves_nothing(web, row, faulty):
    answer = web.get(url(row), {"fix": [POWER, DNS]})

    assert changes(answer) == [
        ("Power plan", "Balanced", "High performance", ("Host settings",)),
        ("Register in DNS", "Yes", "No", ("Heartbeat", "iSCSI")),
    ]
    assert [fold.rule.id for fold in answer.context["outlook"].resolved] == [
        "routing.private-network-in-dns",
        "host.balanced-power-plan",
    ]
    assert answer.context["outlook"].introduced == []
    assert now(row) == faulty


def test_previewed_fixes_are_applied_and_can_be_undone(web, row, faulty):
    page = web.get(url(row), {"fix": [POWER, DNS]})

    answer = apply(web, page)

    assert answer["Location"] == reverse("plan-findings", args=[row.code])
    assert now(row).host.power_plan == "high_performance"
    assert [n.dns_registration for n in now(row).networks_for("cluster", "iscsi")] == [False, False]
    said = web.get(answer["Location"])
    assert (
        "Applied fixes: Set the power plan to High performance; Disable DNS registration."
        in text(said)
    )
    assert PlanRow.objects.get().revisions.first().summary.startswith("Set the power plan")
    web.post(reverse("plan-undo", args=[row.code]), {"version": "2"})
    assert now(row) == faulty


def test_fix_does_not_change_networks_that_user_excluded_in_preview(web, row):
    page = web.get(url(row), {"fix": DNS})
    first, second = page.context["selected_fixes"][0].places

    one = web.get(url(row), {"fix": DNS, "exclude": second.key})
    none = web.get(url(row), {"fix": DNS, "exclude": [first.key, second.key]})

    assert changes(one) == [("Register in DNS", "Yes", "No", ("Heartbeat",))]
    assert "no locations left to fix" in text(none)
    apply(web, one)
    assert [n.dns_registration for n in now(row).networks_for("cluster", "iscsi")] == [False, True]


@pytest.mark.parametrize(
    "fix", ["", "nothing:routing.private-network-in-dns", "high-performance:x.y", "automount-on"]
)
def test_unknown_or_inapplicable_fix_changes_nothing(web, row, fix):
    page = web.get(url(row), {"fix": fix})
    answer = web.post(f"{url(row)}?fix={fix}", {"version": "1"}, follow=True)

    assert 'id="apply"' not in text(page)
    assert "No fixes were applied" in text(answer)
    assert PlanRow.objects.get().version == 1


def test_fix_does_not_overwrite_concurrent_change_to_same_field(web, row, bob, faulty):
    page = web.get(url(row), {"fix": POWER})
    save_plan(row=row, plan=edited(faulty, "host", power_plan=None), version=1, by=bob)

    apply(web, page)

    assert now(row).host.power_plan is None


def test_fix_keeps_concurrent_change_to_other_field(web, row, bob, faulty):
    page = web.get(url(row), {"fix": POWER})
    save_plan(row=row, plan=edited(faulty, "host", time_zone="UTC"), version=1, by=bob)

    apply(web, page)

    assert (now(row).host.power_plan, now(row).host.time_zone) == ("high_performance", "UTC")


def test_fix_preview_selects_only_the_fix_named_in_url(web, row):
    page = web.get(url(row), {"fix": POWER})

    assert form_data(page, "fixes")["fix"] == [POWER]
    assert f"?fix={quote(DNS)}" in text(web.get(url(row)))


def test_htmx_request_returns_only_fix_preview_fragment(web, row):
    answer = web.get(url(row), {"fix": POWER}, headers={"HX-Request": "true"})

    assert "<html" not in text(answer)
    assert 'id="fix-preview"' not in text(answer)
    assert changes(answer) == [("Power plan", "Balanced", "High performance", ("Host settings",))]


def test_applying_fix_redirects_back_to_filtered_findings(web, row):
    page = web.get(url(row), {"fix": DNS, "level": "risk", "back": f"{url(row)}?level=risk"})

    assert apply(web, page)["Location"] == f"{url(row)}?level=risk"


def test_fix_button_on_section_page_saves_form_edits_before_opening_fix_preview(web, row):
    address = tab_url(row.code, "platform/windows")
    page = web.get(address)
    assert f'name="mend" value="{POWER}"' in text(page)
    data = form_data(page) | {"host-time_zone": "UTC", "mend": POWER}

    answer = web.post(address, data)

    assert answer["Location"].startswith(url(row))
    assert now(row).host.time_zone == "UTC"
    shown = web.get(answer["Location"])
    assert changes(shown)[0][0] == "Power plan"
    assert apply(web, shown)["Location"] == address


def test_viewer_cannot_select_preview_or_apply_fixes(sign_in, row, team, mallory):
    Membership.objects.create(team=team, user=mallory, role=Membership.Role.VIEWER)
    web = sign_in(mallory)

    page = text(web.get(url(row), {"fix": POWER}))

    assert "Balanced power plan" in page
    assert 'name="fix"' not in page
    assert "?fix=" not in page
    assert 'id="apply"' not in page
    assert web.post(f"{url(row)}?fix={POWER}", {"version": "1"}).status_code == 404
    assert now(row).host.power_plan == "balanced"


def test_fix_avoids_an_address_in_use_in_another_cluster(web, team, alice):
    plan, place = example("iscsi-2node-2025"), ("nodes", 1, "interfaces", 0, "address")
    row = create_plan(team=team, plan=replace_at(plan, place, "172.31.9.9"), by=alice)
    row.project.add_plan(row, cluster="North")
    row.project.add_plan(create_plan(team=team, plan=plan, by=alice), cluster="South")

    page = web.get(url(row), {"fix": "free-address:addresses.outside-subnet"})
    apply(web, page)

    assigned = part_at(page.context["result"].plan, place)
    assert assigned not in {None, "172.31.9.9", *(each.address for each in plan.addresses)}
    assert now(row) == replace_at(plan, place, assigned)
