"""Tests for a plan's section and item pages: saving, row actions, conflicts and unsaved input."""

from dataclasses import replace
from urllib.parse import parse_qs, urlsplit

import pytest
from django.contrib.sessions.models import Session
from django.test import Client
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.schema import AcceptedFinding, ClusterAddress, Network
from planner.models import Membership, Plan as PlanRow, User
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import plan_of, snapshot
from planner.web.parts.grid.sections import PLAN_SECTIONS
from planner.web.parts.navigation import areas_of
from tests.conftest import PASSWORD
from tests.support.builders import EXAMPLES, a_plan, example
from tests.support.generated import EXHAUSTIVE, select_cases
from tests.support.pages import form_data, markup, tab_url
from tests.support.stored import now

NAMES = sorted(file.stem for file in EXAMPLES.glob("*.json"))
pytestmark = pytest.mark.django_db


def page_urls(row):
    """Return the URL of each page in a plan's second rows, and of each step's first detail."""
    pages = [page for area in areas_of(row.document) for page in area.pages or [area]]
    pages += [page.pages[0] for page in pages if page.pages]
    return [row.get_absolute_url() + page.path for page in pages if page.when(row.document)]


@pytest.fixture
def stored(team, alice):
    def store(name="half-done-2019"):
        plan = example(name)
        return create_plan(team=team, plan=plan, by=alice)

    return store


def step_url(row, slug):
    return tab_url(row.code, slug)


def item_url(row, slug, kind, number):
    return reverse("plan-item", args=[row.code, slug, kind, number])


def pages_of(row, *, has_unlike_items):
    """Yield the URL of every tab of the plan's sections, and of a sample of its item pages.

    For each list, such as the nodes or VMs, the sample is the last item, and also the first if the
    plan has unlike items. Exhaustive runs take the first two, the middle one and the last.
    """
    plan = snapshot(row)
    for step in PLAN_SECTIONS:
        yield from (step.url(row.code, tab) for tab in step.tabs)
        for table in step.lists:
            count = len(table.items(plan))
            sample = {1, count} if has_unlike_items else {count}
            if EXHAUSTIVE:
                sample = {1, 2, count // 2, count}
            for number in sorted(sample & set(range(1, count + 1))):
                yield item_url(row, step.page, table.slug, number)


LONG = dict.fromkeys(
    (
        *("fc-8node-2025", "iscsi-6node-2022", "s2d-4node-2022"),
        *("article-fc", "article-3nic-iscsi", "broken-everything"),
        *("article-2nic-lab", "half-done-2019"),
    ),
    pytest.mark.very_slow,
)
# These have the same kind of storage as another example.
SIMILAR = {"fc-8node-2025", "iscsi-6node-2022", "iscsi-2node-2025", "article-3nic-iscsi"}
UNEVEN = {"broken-everything", "half-done-2019", "kept-host-2025"}


@pytest.mark.parametrize(
    "name",
    [pytest.param(n, marks=LONG.get(n, ())) for n in select_cases(NAMES, exhaustive_only=SIMILAR)],
)
def test_saving_every_page_unchanged_changes_nothing(web, stored, name):
    row = stored(name)
    before = now(row)

    for url in pages_of(row, has_unlike_items=name in UNEVEN):
        page = web.get(url)
        assert page.status_code == 200, url
        answer = web.post(url, {**form_data(page), "stay": "1"})
        assert answer.status_code == 302, url
        assert now(row) == before, url

    assert PlanRow.objects.get(pk=row.pk).version == 1


@pytest.mark.parametrize("name", sorted(SIMILAR))
def test_every_section_page_renders_for_examples_that_are_not_saved(web, stored, name):
    """The test that saves every page renders those of the other examples."""
    row = stored(name)

    codes = {step.slug: web.get(step_url(row, step.slug)).status_code for step in PLAN_SECTIONS}

    assert codes == {step.slug: 200 for step in PLAN_SECTIONS}


def save(web, url, **changes):
    return web.post(url, {**form_data(web.get(url)), **changes})


def test_saving_section_stores_value_and_stays_on_page(web, stored):
    row = stored()

    answer = save(web, step_url(row, "quorum"), **{"quorum-witness_type": "cloud", "stay": "1"})

    assert answer.url == step_url(row, "quorum")
    assert now(row).quorum.witness.type == "cloud"


def test_section_shows_saved_message_after_save(web, stored):
    row = stored()
    url = step_url(row, "quorum")

    save(web, url, **{"quorum-dynamic_quorum": "no", "stay": "1"})

    assert ">Saved " in markup(web.get(url))


def test_invalid_values_show_error_summary_and_stay_in_form(web, stored):
    row = stored()
    url = item_url(row, "servers", "nodes", 1)

    answer = save(web, url, **{"item-memory_gib": "a lot", "item-management_address": "10.0.0"})

    page = answer.content.decode()
    assert answer.status_code == 200
    assert "<title>Error: HV01" in page
    assert 'href="#div_id_item-memory_gib">Memory must be a number' in page
    assert "BMC address (iDRAC, iLO) is not a valid IPv4 or IPv6 address." in page
    assert form_data(answer)["item-memory_gib"] == ["a lot"]
    assert PlanRow.objects.get(pk=row.pk).version == 1


def test_new_item_is_appended_to_end_of_list(web, stored):
    row = stored()
    url = reverse("plan-item-new", args=[row.code, "networks", "switches"])

    answer = save(web, url, **{"item-name": "SW9", "item-kind": "ethernet", "back": "1"})

    assert answer.status_code == 302
    assert now(row).switches[-1].name == "SW9"


def test_duplicate_name_shows_error_at_name_field(web, stored):
    row = stored()
    url = item_url(row, "servers", "nodes", 2)

    answer = save(web, url, **{"item-name": "hv01"})

    assert "#div_id_item-name" in answer.content.decode()
    assert now(row).nodes[1].name == "HV02"


def test_renaming_network_updates_interfaces_that_refer_to_it(web, stored):
    row = stored("article-3nic-iscsi")
    network = now(row).networks[0].name
    users = [each for n in now(row).nodes for each in n.interfaces if each.network == network]

    save(web, item_url(row, "networks", "networks", 1), **{"item-name": "Renamed"})

    plan = now(row)
    followed = [each for n in plan.nodes for each in n.interfaces if each.network == "Renamed"]
    assert plan.networks[0].name == "Renamed"
    assert [each.address for each in followed] == [each.address for each in users]
    assert len(followed) > 0


def test_renaming_nic_on_node_page_updates_interfaces_that_use_it(web, stored):
    row = stored("article-3nic-iscsi")
    node = now(row).nodes[0]
    used = next(each.via for each in node.interfaces if each.via in {n.name for n in node.nics})
    index = [nic.name for nic in node.nics].index(used)

    answer = save(web, item_url(row, "networks", "nodes", 1), **{f"nics-{index}-name": "Renamed"})

    assert answer.status_code == 302
    before = [each.via for each in node.interfaces]
    after = [each.via for each in now(row).nodes[0].interfaces]
    assert after == ["Renamed" if via == used else via for via in before]


@pytest.mark.parametrize(
    ("button", "names"),
    [
        ("add-nics", ["NIC1", "typed", ""]),
        ("copy-nics-0", ["NIC1", "typed", "NIC2"]),
    ],
)
def test_add_and_copy_row_buttons_keep_input_without_saving(web, stored, button, names):
    row = stored()
    before = now(row)
    url = item_url(row, "networks", "nodes", 1)
    assert [nic.name for nic in before.nodes[0].nics] == ["NIC1", "NIC2"]

    answer = save(web, url, **{"nics-1-name": "typed", button: "1"})

    data = form_data(answer)
    count = int(data["nics-total"][0])
    assert [data[f"nics-{index}-name"][0] for index in range(count)] == names
    assert now(row) == before


def test_copying_and_removing_rows_takes_effect_when_page_is_saved(web, stored):
    row = stored()
    url = item_url(row, "networks", "nodes", 1)
    data = {**form_data(web.get(url)), "copy-nics-1": "1"}
    data = {**form_data(web.post(url, data)), "copy-nics-2": "1"}
    web.post(url, {**form_data(web.post(url, data)), "nics-2-gone": "1", "stay": "1"})

    assert [nic.name for nic in now(row).nodes[0].nics] == ["NIC1", "NIC2", "NIC4"]


def test_item_page_has_no_duplicate_form_fields(web, stored):
    row = stored("s2d-4node-2022")

    names = form_data(web.get(item_url(row, "storage", "nodes", 1)))

    assert {name: values for name, values in names.items() if len(values) > 1} == {}


def test_nic_used_by_interface_cannot_be_removed(web, stored):
    row = stored()
    url = item_url(row, "networks", "nodes", 1)

    answer = web.post(url, {**form_data(web.get(url)), "nics-1-gone": "1", "stay": "1"})

    assert "Adapter refers to “NIC2”, but there is no" in answer.content.decode()
    assert [nic.name for nic in now(row).nodes[0].nics] == ["NIC1", "NIC2"]


@pytest.mark.parametrize(("total", "status"), [("64", 302), ("401", 400), ("x", 400), ("-1", 400)])
def test_item_page_rejects_invalid_or_excessive_row_count(web, stored, total, status):
    row = stored()
    before = now(row)

    answer = save(web, item_url(row, "networks", "nodes", 1), **{"nics-total": total})

    assert answer.status_code == status
    assert now(row) == before  # empty new rows are ignored


def table_post(web, row, slug, kind, number, action, **extra):
    item = now(row)
    for step in ("nodes" if kind == "nodes" else kind,):
        names = [each.name for each in getattr(item, step.replace("-", "_"))]
    url = reverse(f"plan-item-{action}", args=[row.code, slug, kind, number])
    version = PlanRow.objects.get(pk=row.pk).version
    return web.post(url, {"version": version, "was": names[number - 1], **extra})


def test_copied_node_gets_new_name_and_new_addresses(web, stored):
    row = stored("article-3nic-iscsi")
    first, last = now(row).nodes[0], now(row).nodes[-1]

    table_post(web, row, "servers", "nodes", len(now(row).nodes), "copy")

    new = now(row).nodes[-1]
    taken = {placed.address for placed in plan_json.loads(plan_json.dumps(now(row))).addresses}
    assert new.name not in (first.name, last.name)
    assert [nic.name for nic in new.nics] == [nic.name for nic in last.nics]
    assert new.serial is None
    for mine, its in zip(new.interfaces, last.interfaces, strict=True):
        assert mine.address != its.address
        assert mine.address is None or mine.address in taken
    assert any(each.address for each in new.interfaces)


def test_removing_referenced_item_asks_for_confirmation(web, stored):
    row = stored("article-3nic-iscsi")
    before = now(row)

    answer = table_post(web, row, "networks", "networks", 1, "remove")

    assert answer.status_code == 200
    assert (
        f"{before.networks[0].name} was not removed because it is referenced in"
        in answer.content.decode()
    )
    assert now(row) == before


def test_confirmed_removal_deletes_item_and_references(web, stored):
    row = stored("article-3nic-iscsi")
    gone = now(row).networks[0].name

    answer = table_post(web, row, "networks", "networks", 1, "remove", references="1")

    plan = now(row)
    assert answer.status_code == 302
    assert gone not in [network.name for network in plan.networks]
    assert gone not in [each.network for node in plan.nodes for each in node.interfaces]


def test_remove_button_removes_intended_item_after_earlier_item_was_concurrently_removed(
    web, stored, alice
):
    row = stored()
    plan = now(row)
    names = [vm.name for vm in plan.vms]
    save_plan(row=row, plan=replace(plan, vms=plan.vms[1:]), version=1, by=alice)
    url = reverse("plan-item-remove", args=[row.code, "requirements", "vms", 2])

    web.post(url, {"version": 2, "was": names[1]})

    assert [vm.name for vm in now(row).vms] == names[2:]


def test_edit_conflict_keeps_users_input_and_saves_it_once_user_chooses_their_value(
    web, stored, bob
):
    row = stored()
    url = step_url(row, "quorum")
    mine = {**form_data(web.get(url)), "quorum-witness_type": "cloud", "stay": "1"}
    theirs = now(row)
    witness = replace(theirs.quorum.witness, type="disk")
    theirs = replace(theirs, quorum=replace(theirs.quorum, witness=witness))
    save_plan(row=row, plan=theirs, version=1, by=bob)

    answer = web.post(url, mine)

    page = answer.content.decode()
    assert "<title>Error: Quorum" in page
    assert "Bob changed this plan while you were editing" in page
    assert form_data(answer)["quorum-witness_type"] == ["cloud"]
    assert now(row).quorum.witness.type == "disk"
    choice = {"seen": "2", "choice:quorum/witness/type": "mine"}
    web.post(url, {**form_data(answer), **choice, "stay": "1"})
    assert now(row).quorum.witness.type == "cloud"


def test_concurrent_change_in_other_section_is_merged(web, stored, bob):
    row = stored()
    url = step_url(row, "quorum")
    mine = {**form_data(web.get(url)), "quorum-witness_type": "cloud", "stay": "1"}
    save_plan(row=row, plan=replace(now(row), title="Theirs"), version=1, by=bob)

    web.post(url, mine)

    assert (now(row).title, now(row).quorum.witness.type) == ("Theirs", "cloud")


@pytest.mark.parametrize("version", ["", "0", "2", "x", "99999999999999"])
def test_saving_section_with_invalid_or_nonexistent_revision_number_gets_400(web, stored, version):
    row = stored()

    answer = save(web, step_url(row, "quorum"), version=version)

    assert answer.status_code == 400


def test_htmx_request_checks_input_without_saving(web, stored):
    row = stored()
    url = step_url(row, "platform")
    before = now(row)
    data = {**form_data(web.get(url)), "cluster-name": "A_NAME_FAR_TOO_LONG_FOR_NETBIOS"}

    answer = web.post(url, data, headers={"HX-Request": "true"})

    page = answer.content.decode()
    assert "<html" not in page
    assert "A_NAME_FAR_TOO_LONG_FOR_NETBIOS is 31 characters" in page
    assert now(row) == before


def test_htmx_request_reports_invalid_fields(web, stored):
    row = stored()
    url = step_url(row, "operation")
    data = {**form_data(web.get(url)), "capacity-growth_percent": "much"}

    answer = web.post(url, data, headers={"HX-Request": "true"})

    assert "Some fields contain errors" in answer.content.decode()


def test_input_posted_after_session_ends_is_restored_after_sign_in(client, web, stored, alice):
    row = stored()
    url = step_url(row, "quorum")
    typed = {**form_data(web.get(url)), "quorum-witness_path": "typed in vain", "next": "1"}
    client.logout()

    answer = client.post(url, typed)

    assert answer.status_code == 302
    target = parse_qs(urlsplit(answer.url).query)["next"][0]
    assert target.startswith(f"{url}?restore=")
    client.post(answer.url, {"login": alice.email, "password": PASSWORD})
    page = client.get(target)
    assert form_data(page)["quorum-witness_path"] == ["typed in vain"]
    assert "Your input has been recovered but has not been saved yet." in page.content.decode()
    assert now(row).quorum.witness.path is None
    assert form_data(client.get(target))["quorum-witness_path"] == ["typed in vain"]
    assert form_data(client.get(url))["quorum-witness_path"] == [""]


def test_url_for_restoring_unsaved_input_returns_404_for_user_of_other_team(
    client, stored, mallory
):
    row = stored()
    url = step_url(row, "quorum")
    answer = client.post(url, {"quorum-witness_path": "mine", "version": "1"})
    target = parse_qs(urlsplit(answer.url).query)["next"][0]

    client.post(answer.url, {"login": mallory.email, "password": PASSWORD})

    assert client.get(target).status_code == 404


@pytest.mark.parametrize(("length", "kept"), [(199_000, True), (201_000, False)])
def test_oversized_unsaved_input_is_not_kept_for_restoring_after_sign_in(
    client, stored, length, kept
):
    row = stored()

    answer = client.post(step_url(row, "quorum"), {"quorum-witness_path": "x" * length})

    assert ("restore" in answer.url) is kept


def test_input_without_csrf_token_is_not_kept_for_restoring_after_sign_in(stored):
    row = stored()
    client = Client(enforce_csrf_checks=True)

    answer = client.post(step_url(row, "quorum"), {"quorum-witness_path": "forged"})

    assert answer.status_code == 403
    assert Session.objects.count() == 0


def test_viewer_can_open_section_but_cannot_save(client, stored, team):
    vera = User.objects.create_user("vera@example.org", PASSWORD, name="Vera")
    Membership.objects.create(team=team, user=vera, role=Membership.Role.VIEWER)
    row = stored()
    client.force_login(vera)
    url = step_url(row, "quorum")

    shown = client.get(url)

    assert shown.status_code == 200
    assert list(form_data(shown)) == ["version"]
    assert client.post(url, {"version": "1"}).status_code == 404


def test_query_count_does_not_grow_with_plan_size(
    web, stored, django_assert_num_queries, django_assert_max_num_queries
):
    other, small, large = stored("article-fc"), stored(), stored("fc-8node-2025")
    web.get(step_url(other, "nodes"))
    plan_of.cache_clear()

    for row in (small, large):  # The first page after a save also stores the header's marks.
        with django_assert_max_num_queries(19):
            web.get(step_url(row, "nodes"))
    with django_assert_num_queries(3):
        web.get(step_url(large, "nodes"))


def test_unknown_tab_or_item_returns_404(web, stored):
    row = stored()

    assert web.get(f"/plans/{row.code}/networks/nothing/").status_code == 404
    assert web.get(item_url(row, "servers", "nodes", 99)).status_code == 404
    assert web.get(item_url(row, "servers", "nodes", 0)).status_code == 404
    assert web.get(item_url(row, "servers", "volumes", 1)).status_code == 404


def test_htmx_form_check_while_signed_out_gets_401_and_creates_no_session(client, stored):
    row = stored()

    answer = client.post(step_url(row, "quorum"), {"x": "1"}, headers={"HX-Request": "true"})

    assert answer.status_code == 401
    assert Session.objects.count() == 0


def test_signed_out_copy_request_redirects_to_sign_in_without_copying(client, stored):
    row = stored()
    before = now(row)
    url = reverse("plan-item-copy", args=[row.code, "servers", "nodes", 1])

    answer = client.post(url, {"version": "1", "was": "HV01"})

    assert answer.url == f"{reverse('account_login')}?next={reverse('plans')}"
    assert now(row) == before


def test_finding_stays_accepted_after_its_node_is_renamed(web, stored, alice):
    row = stored()
    finding = AcceptedFinding(rule="nodes.some-rule", subject="nodes/HV01/nics/NIC1")
    other = AcceptedFinding(rule="nodes.some-rule", subject="nodes/HV011")
    save_plan(row=row, plan=replace(now(row), accepted=(finding, other)), version=1, by=alice)

    save(web, item_url(row, "servers", "nodes", 1), **{"item-name": "A/B"})

    subjects = [each.subject for each in now(row).accepted]
    assert subjects == ["nodes/A%2FB/nics/NIC1", "nodes/HV011"]


def test_save_and_next_button_opens_next_item_and_returns_to_section_after_last_item(web, stored):
    row = stored("iscsi-6node-2022")
    first, last = (item_url(row, "servers", "nodes", number) for number in (1, 6))

    onward = web.post(first, {**form_data(web.get(first)), "following": "1"})
    home = web.post(last, {**form_data(web.get(last)), "following": "1"})

    assert onward.url == item_url(row, "servers", "nodes", 2)
    assert home.url.startswith(step_url(row, "nodes"))
    assert "Save and next" not in web.get(last).content.decode()


def test_every_plan_page_shows_who_else_is_viewing(sign_in, stored, alice, bob):
    row = stored()
    sign_in(bob).get(step_url(row, "nodes"))
    web = sign_in(alice)

    pages = {url: web.get(url).text for url in page_urls(row)}

    assert [url for url, text in pages.items() if "Also viewing: Bob</p>" not in text] == []


def test_cluster_address_with_new_network_name_creates_network(web, team, alice):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    address = step_url(row, "platform")
    typed = {
        "addresses-total": "1",
        "addresses-0-was": "",
        "addresses-0-network-new-networks": "LAN",
        "addresses-0-address": "10.0.0.50",
    }

    answer = web.post(address, {**form_data(web.get(address)), **typed, "stay": "1"}, follow=True)

    assert now(row).networks == (Network(name="LAN", cluster_use="cluster_and_client"),)
    assert now(row).cluster.addresses == (ClusterAddress(network="LAN", address="10.0.0.50"),)
    assert "Created network “LAN”." in answer.text
