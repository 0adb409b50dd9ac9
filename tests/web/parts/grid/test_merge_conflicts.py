"""Tests for concurrent edits of one plan: the conflict chooser, the save message and undo."""

import re
from dataclasses import replace

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from planner.models import Plan as PlanRow
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from planner.web.parts.grid.page_form import PageForm
from tests.support.builders import a_network, a_nic, a_node, a_plan, an_interface
from tests.support.pages import form_data, markup, tab_url

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

BASE = a_plan(
    a_node("HV01"),
    networks=(
        a_network("LAN", "management", vlan=10, mtu=1500),
        a_network("SAN", "iscsi", vlan=20),
    ),
)
VLAN = "choice:networks/lan/vlan"


@pytest.fixture
def row(team, alice, bob):
    return create_plan(team=team, plan=BASE, by=alice)


@pytest.fixture
def network(row):
    return reverse("plan-item", args=[row.code, "networks", "networks", 1])


def lan(**values):
    return replace(BASE, networks=(replace(BASE.networks[0], **values), *BASE.networks[1:]))


def stored():
    return snapshot(PlanRow.objects.get())


def plain(answer):
    """Return a response's text without HTML tags and with whitespace collapsed."""
    text = re.sub(r"<[^>]*>", " ", answer.content.decode())
    return " ".join(text.replace("&#x27;", "'").split())


def without_time(text):
    """Replace the time of day in a text, because the minute may change during a test."""
    return re.sub(r"Saved at \d\d:\d\d", "Saved at HH:MM", text)


def test_conflict_chooser_shows_both_values_and_original_value(web, row, network, bob):
    mine = {**form_data(web.get(network)), "item-vlan": "12", "item-mtu": "9000"}
    save_plan(row=row, plan=lan(vlan=11, purposes=("vm",)), version=1, by=bob)

    answer = web.post(network, {**mine, "stay": "1"})

    text = plain(answer)
    saved = PlanRow.objects.get().revisions.first().made_at
    assert "Bob changed this plan while you were editing" in text
    assert (
        "Network LAN: VLAN Your value: 12 "
        f"Bob's value ({timezone.localtime(saved):%H:%M}): 11 Original value: 10" in text
    )
    page = answer.content.decode()
    assert page.count('class="choice"') == 1
    assert "checked" not in page.partition('id="conflict"')[2].partition("</section>")[0]
    assert "Select which value to keep." not in page
    kept = form_data(answer)
    assert (kept["item-vlan"], kept["item-mtu"], kept["version"]) == (["12"], ["9000"], ["1"])
    assert stored() == lan(vlan=11, purposes=("vm",))


@pytest.mark.parametrize(("side", "vlan"), [("mine", 12), ("theirs", 11)])
def test_resolving_conflict_saves_choice_and_merges_other_changes(
    web, row, network, bob, side, vlan
):
    mine = {**form_data(web.get(network)), "item-vlan": "12", "item-mtu": "9000"}
    save_plan(row=row, plan=lan(vlan=11, purposes=("vm",)), version=1, by=bob)
    again = form_data(web.post(network, {**mine, "stay": "1"}))

    answer = web.post(network, {**again, VLAN: side, "seen": "2", "stay": "1"})

    assert answer.status_code == 302
    assert stored() == lan(vlan=vlan, mtu=9000, purposes=("vm",))


def test_unresolved_conflict_shows_error_and_keeps_other_choices(web, row, network, bob):
    mine = {**form_data(web.get(network)), "item-vlan": "12", "item-mtu": "9000"}
    save_plan(row=row, plan=lan(vlan=11, mtu=1400), version=1, by=bob)
    choices = {"choice:networks/lan/mtu": "mine", "seen": "2"}

    answer = web.post(network, {**mine, **choices, "stay": "1"})

    page = markup(answer)
    assert page.count("Select which value to keep.") == 1
    assert '<a href="#choice-1">Select a value for Network LAN: VLAN</a>' in page
    assert 'value="mine" id="choice-2-mine" checked' in page
    assert stored() == lan(vlan=11, mtu=1400)


def test_conflict_is_shown_again_when_colleague_changes_value_again(web, row, network, bob):
    mine = {**form_data(web.get(network)), "item-vlan": "12"}
    save_plan(row=row, plan=lan(vlan=11), version=1, by=bob)
    save_plan(row=row, plan=lan(vlan=13), version=2, by=bob)

    answer = web.post(network, {**mine, VLAN: "mine", "seen": "2", "stay": "1"})

    page = markup(answer)
    assert 'name="seen" value="3"' in page
    assert 'value="mine" id="choice-1-mine" checked' in page
    assert ": 13 Original value: 10" in plain(answer)
    assert stored() == lan(vlan=13)


@pytest.mark.slow
@pytest.mark.parametrize(
    "extra", [{"seen": "x"}, {"seen": ""}, {"seen": "99"}, {VLAN: "both", "seen": "2"}]
)
def test_conflict_form_with_invalid_choice_or_revision_number_saves_nothing(
    web, row, network, bob, extra
):
    mine = {**form_data(web.get(network)), "item-vlan": "12", VLAN: "mine"}
    save_plan(row=row, plan=lan(vlan=11), version=1, by=bob)

    answer = web.post(network, {**mine, **extra, "stay": "1"})

    assert answer.status_code == 200
    assert stored() == lan(vlan=11)


def test_conflict_with_same_users_other_save_says_it_was_made_in_another_window(
    web, row, network, alice
):
    mine = {**form_data(web.get(network)), "item-vlan": "12"}
    save_plan(row=row, plan=lan(vlan=11), version=1, by=alice)

    text = plain(web.post(network, {**mine, "stay": "1"}))

    assert "You changed this plan in another window while you were editing" in text
    assert "Value from your other window (" in text


def test_conflict_chooser_escapes_html_in_values(web, row, bob):
    page = tab_url(row.code, "engagement")
    mine = {**form_data(web.get(page)), "item-notes": "<b>mine</b>\r\nand more"}
    save_plan(row=row, plan=replace(BASE, notes="<script>x</script>"), version=1, by=bob)

    answer = web.post(page, {**mine, "stay": "1"}).content.decode()

    assert "&lt;b&gt;mine&lt;/b&gt;<br>and more" in answer
    assert "<script>x" not in answer


def test_changes_to_different_fields_are_merged_with_notice(web, row, network, bob):
    mine = {**form_data(web.get(network)), "item-mtu": "9000"}
    save_plan(row=row, plan=lan(vlan=11), version=1, by=bob)

    answer = web.post(network, {**mine, "stay": "1"}, follow=True)

    said = "Saved at HH:MM and merged with Bob's changes to Networks and switches"
    assert said in without_time(plain(answer))
    assert stored() == lan(vlan=11, mtu=9000)


def test_edit_is_saved_to_correct_item_after_item_above_it_in_list_is_removed(web, row, bob):
    page = reverse("plan-item", args=[row.code, "networks", "networks", 2])
    mine = {**form_data(web.get(page)), "item-vlan": "21"}
    save_plan(row=row, plan=replace(BASE, networks=BASE.networks[1:]), version=1, by=bob)

    answer = web.post(page, {**mine, "stay": "1"})

    assert answer["Location"] == reverse("plan-item", args=[row.code, "networks", "networks", 1])
    assert stored().networks == (replace(BASE.networks[1], vlan=21),)


def test_concurrent_rename_and_field_edit_are_merged(web, row, network, bob):
    mine = {**form_data(web.get(network)), "item-vlan": "12"}
    save_plan(row=row, plan=lan(name="Office"), version=1, by=bob)

    answer = web.post(network, {**mine, "stay": "1"})

    assert answer["Location"] == tab_url(row.code, "networks")
    assert stored() == lan(name="Office", vlan=12)


def test_reference_to_concurrently_removed_network_shows_error(web, row, bob):
    page = tab_url(row.code, "operation/live-migration")
    mine = {**form_data(web.get(page)), "live_migration-networks_0": "SAN"}
    save_plan(row=row, plan=replace(BASE, networks=BASE.networks[:1]), version=1, by=bob)

    answer = web.post(page, {**mine, "stay": "1"})

    said = "Live migration networks refers to “SAN”, but there is no network with that name."
    assert said in plain(answer)
    assert form_data(answer)["live_migration-networks_0"] == ["SAN"]


def test_htmx_check_of_form_for_outdated_revision_shows_no_conflict_and_saves_nothing(
    web, row, network, bob
):
    mine = {**form_data(web.get(network)), "item-vlan": "12"}
    save_plan(row=row, plan=lan(vlan=11), version=1, by=bob)

    answer = web.post(network, mine, headers={"HX-Request": "true"})

    assert answer.status_code == 200
    assert "while you were editing" not in answer.content.decode()
    assert stored() == lan(vlan=11)


def test_grid_edits_merge_per_cell_and_conflict_only_on_same_cell(web, row, bob):
    page = tab_url(row.code, "networks")
    mine = {**form_data(web.get(page)), "networks-0-vlan": "12", "networks-1-mtu": "9000"}
    new = a_network("Backup", "backup")
    theirs = replace(BASE, networks=(new, replace(BASE.networks[0], vlan=11), BASE.networks[1]))
    save_plan(row=row, plan=theirs, version=1, by=bob)

    answer = web.post(page, {**mine, "stay": "1"})

    assert "Network LAN: VLAN Your value: 12" in plain(answer)
    kept = form_data(answer)
    assert (kept["networks-0-vlan"], kept["networks-1-mtu"]) == (["12"], ["9000"])
    web.post(page, {**kept, VLAN: "mine", "seen": "2", "stay": "1"})
    assert stored().networks == (
        new,
        replace(BASE.networks[0], vlan=12),
        replace(BASE.networks[1], mtu=9000),
    )


# Undo


def undo_form(answer):
    """Return the URL, fields and label of a page's Undo or Redo form, or ``None`` if absent."""
    page = markup(answer)
    found = re.search(
        r'<form method="post" action="([^"]*/undo/)">.*?name="version" value="(\d+)">\s*'
        r'<input type="hidden" name="back" value="([^"]*)">.*?btn-link">(\w+)<',
        page,
        re.DOTALL,
    )
    return found and (found[1], {"version": found[2], "back": found[3]}, found[4])


def test_undo_button_appears_after_save_and_redo_button_after_undo(web, row, network):
    saved = web.post(network, {**form_data(web.get(network)), "item-vlan": "12", "stay": "1"})
    page = web.get(saved["Location"])
    address, fields, word = undo_form(page)
    assert (word, fields["version"], "Saved at HH:MM · Undo" in without_time(plain(page))) == (
        "Undo",
        "2",
        True,
    )

    undone = web.post(address, fields, follow=True)

    assert undone.redirect_chain[-1][0] == network
    assert stored() == BASE
    address, fields, word = undo_form(undone)
    assert word == "Redo"
    assert "Undone: VLAN for network LAN: 10 → 12 · Redo" in plain(undone)
    again = web.post(address, fields, follow=True)
    assert stored() == lan(vlan=12)
    assert "Redone: VLAN for network LAN: 10 → 12 · Undo" in plain(again)


def test_save_without_changes_offers_no_undo(web, network):
    answer = web.post(network, {**form_data(web.get(network)), "stay": "1"}, follow=True)

    assert "Saved at HH:MM" in without_time(plain(answer))
    assert undo_form(answer) is None


def test_item_removal_can_be_undone(web, row):
    address = reverse("plan-item-remove", args=[row.code, "networks", "networks", 2])
    page = web.post(address, {"version": "1", "was": "SAN"}, follow=True)
    address, fields, _ = undo_form(page)

    web.post(address, fields)

    assert stored() == BASE


def test_undo_keeps_later_change_by_colleague(web, row, network, bob):
    saved = web.post(network, {**form_data(web.get(network)), "item-vlan": "12", "stay": "1"})
    address, fields, _ = undo_form(web.get(saved["Location"]))
    save_plan(row=row, plan=replace(stored(), title="Theirs"), version=2, by=bob)

    web.post(address, fields)

    assert stored() == replace(BASE, title="Theirs")


def test_undo_is_rejected_when_colleague_changed_same_field(web, row, network, bob):
    saved = web.post(network, {**form_data(web.get(network)), "item-vlan": "12", "stay": "1"})
    address, fields, _ = undo_form(web.get(saved["Location"]))
    save_plan(row=row, plan=lan(vlan=13), version=2, by=bob)

    answer = web.post(address, fields, follow=True)

    assert "not be undone because Bob later edited the same values: Network LAN: VLAN." in plain(
        answer
    )
    assert stored() == lan(vlan=13)


def test_undo_of_new_item_redirects_to_section(web, row):
    new = reverse("plan-item-new", args=[row.code, "networks", "networks"])
    sent = {"version": "1", "was": "", "item-name": "Third", "stay": "1"}
    address, fields, _ = undo_form(web.post(new, sent, follow=True))

    answer = web.post(address, fields)

    assert answer["Location"] == tab_url(row.code, "networks")


@pytest.mark.parametrize(
    "back", ["", "https://example.org/", "//example.org", "/plans/", "/nowhere/", "\n"]
)
def test_undo_ignores_back_url_outside_plan(web, row, alice, back):
    save_plan(row=row, plan=lan(vlan=12), version=1, by=alice)

    answer = web.post(reverse("plan-undo", args=[row.code]), {"version": "2", "back": back})

    assert answer["Location"] == reverse("plan", args=[row.code])


def test_undo_rejects_get_with_405(web, row):
    assert web.get(reverse("plan-undo", args=[row.code])).status_code == 405


def test_undo_without_csrf_token_gets_403(row, alice):
    strict = Client(enforce_csrf_checks=True)
    strict.force_login(alice)

    answer = strict.post(reverse("plan-undo", args=[row.code]), {"version": "1"})

    assert answer.status_code == 403


def test_save_to_concurrently_deleted_plan_gets_404(web, row, network, monkeypatch):
    """The plan is deleted after the view loads it and before the view saves it."""
    data = {**form_data(web.get(network)), "item-vlan": "12", "stay": "1"}
    applied = PageForm.apply_changes

    def deleted_first(form):
        PlanRow.objects.filter(pk=row.pk).delete()
        return applied(form)

    monkeypatch.setattr(PageForm, "apply_changes", deleted_first)

    assert web.post(network, data).status_code == 404


def test_findings_on_conflict_page_reflect_both_users_changes(web, row, network, bob):
    """Bob gives HV01 an address outside the subnet that Alice is entering at the same time."""
    mine = {**form_data(web.get(network)), "item-vlan": "12", "item-subnet": "10.0.0.0/24"}
    nic = a_nic("NIC1")
    node = a_node("HV01", nics=(nic,), interfaces=(an_interface("LAN", "NIC1", "10.9.9.9"),))
    save_plan(row=row, plan=replace(lan(vlan=11), nodes=(node,)), version=1, by=bob)

    page = web.post(network, {**mine, "stay": "1"})

    rules = {each.rule.id for each in page.context["report"].findings}
    assert "addresses.outside-subnet" in rules


def test_choice_is_kept_when_the_page_is_shown_again_without_saving(web, row, network, bob):
    mine = {**form_data(web.get(network)), "item-vlan": "12", "item-mtu": "large"}
    save_plan(row=row, plan=lan(vlan=11), version=1, by=bob)

    page = web.post(network, {**mine, VLAN: "theirs", "seen": "2"}).text

    kept = re.findall(r'type="hidden" form="answers" name="(.+?)" value="(.+?)"', page)
    assert dict(kept) == {"seen": "2", VLAN: "theirs"}
