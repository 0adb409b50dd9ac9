"""Tests for the fix that opens below a finding, and for applying it on the same step."""

import pytest

from planner.engine.core.paths import with_value
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import RULES
from planner.models import Plan as PlanRow
from planner.services.releases import release_plan
from tests.recommendation.designs import drawn_design, faults
from tests.support.stored import now
from tests.web.design.pages import Page, open_step

FIND = "Find a fix"
APPLY = "Apply the fix"
ISCSI_ON_LAN = {"NIC1": "management, VMs, iSCSI", "NIC2": "heartbeat, live migration"}
SMALL_SERVERS = {"servers": "known", "server_1_memory": "256", "server_1_product": "Acme X1"}


def changes(page):
    return page.texts("//ul[@aria-label='Checks']/li/*[@id='fix']/ol/li/b")


def buttons(page):
    return page.texts("//button[@name='fix']")


def open_memory_fix(web, row):
    return open_step(web, row, "nodes").submit("Check", **SMALL_SERVERS).submit(FIND)


def test_fix_stays_on_its_step_and_undo_keeps_the_typed_answers(web, row):
    page = open_memory_fix(web, row)
    assert (len(changes(page)), page.row.version) == (1, 1)

    page = page.submit(APPLY)

    assert (page.step, page.values["server_1_product"]) == ("nodes", "Acme X1")
    assert not faults(now(row))
    (undo,) = page.tree.xpath("//form[contains(@action, 'undo')]")
    web.post(undo.action, dict(undo.form_values()))
    assert {node.memory_gib for node in now(row).nodes} == {256}


def test_fix_leaves_the_other_problems_alone(web, store):
    row = store(drawn_design())

    page = open_step(web, row, "nodes").submit(FIND).submit(APPLY)

    assert "Risk" not in dict(page.checks)
    assert (now(row).switches, page.row.version) == (drawn_design().switches, 2)


def test_fix_includes_another_problem_that_stands_in_its_way(web, store):
    row = store(quick_start({"nodes": 2, "nics": "2 x 10"}))
    page = open_step(web, row, "networking")

    fixed = page.submit(FIND).submit(APPLY)

    assert page.checks[0] not in fixed.checks


@pytest.mark.django_db
@pytest.mark.parametrize(("start", "step"), [("first_step", "project"), ("one_page", "wizard")])
def test_fix_creates_a_new_plan_only_when_it_is_applied(request, start, step):
    page = request.getfixturevalue(start)
    page = page.submit("Check", client="Fabrikam", windows_server="2012r2").submit(FIND)
    assert not PlanRow.objects.exists()

    page = page.submit(APPLY)

    plan = now(page.row)
    assert (page.step, plan.client.name, plan.windows_server) == (step, "Fabrikam", "2025")


@pytest.mark.parametrize("memory", ["2048", "plenty"])
def test_fix_for_other_answers_is_not_applied(web, row, memory):
    page = open_memory_fix(web, row).submit(APPLY, server_1_memory=memory)

    assert page.summary
    assert (page.values["server_1_memory"], page.row.version) == (memory, 1)


def test_fix_keeps_what_a_colleague_saved_in_the_meantime(web, row):
    page = open_memory_fix(web, row)
    open_step(web, row, "storage").save(witness="cloud")

    page.leave(APPLY)

    assert (now(row).quorum.witness.type, faults(now(row))) == ("cloud", set())


def test_answers_for_a_published_plan_are_reviewed_with_the_fix(web, row, alice):
    release_plan(row=row, by=alice, status="approval")

    review = open_memory_fix(web, row).submit(APPLY)

    assert "There are no new risks" in review.text
    assert (review.submit().step, faults(now(row))) == ("nodes", set())
    assert "X1" in now(row).nodes[0].model


def test_declined_fix_gives_way_to_the_next_best(web, row):
    page = open_memory_fix(web, row)

    page.submit(buttons(page)[1]).leave(APPLY)

    plan = now(row)
    assert (plan.declined_changes, plan.nodes[0].memory_gib) == (("memory",), 256)
    assert not faults(plan)


def test_iscsi_on_the_lan_port_is_fixed_without_another_card(web, store):
    row = store(quick_start({"nics": "3 x 10", "ports": ISCSI_ON_LAN | {"NIC3": "iSCSI"}}))
    page = open_step(web, row, "networking")
    title = RULES["traffic.iscsi-with-other-traffic"].title
    (token,) = page.tree.xpath("//li[contains(., $title)]/button/@value", title=title)

    page = Page(web, web.post(page.path, page.values | {"fix": token}))

    assert "After this fix:" in page.text  # One storage path is left.
    assert title not in page.submit(APPLY).text
    assert {len(node.nics) for node in now(row).nodes} == {3}


def test_automatic_fix_is_applied_on_its_step_too(web, store):
    row = store(with_value(quick_start({}), "storage/mpio/enabled", False))
    page = open_step(web, row, "networking")

    page = page.submit(*buttons(page), card_1_name="Onboard").apply(APPLY)

    assert (page.step, now(row).nodes[0].nics[0].card) == ("networking", "Onboard")
    assert now(row).storage.mpio.enabled


@pytest.mark.parametrize(
    ("step", "answers", "has_button"),
    [
        ("project", {"windows_server": "2008r2"}, False),
        ("nodes", {"environment": "lab", "nodes": 3, "server": "256 GB"}, False),
        ("networking", {"environment": "lab", "nics": "2 x 10"}, False),
        ("networking", {"environment": "lab", "nics": "2 x 10", "ports": ISCSI_ON_LAN}, True),
        ("networking", {"scenario": "existing_cluster", "switches": 1}, False),
    ],
)
def test_button_appears_only_where_there_is_a_fix(web, store, step, answers, has_button):
    page = open_step(web, store(quick_start(answers)), step)

    assert page.checks[0][0] in ("Blocker", "Risk")
    assert bool(buttons(page)) == has_button
    assert ("For a lab, we recommend" in page.text) == ("environment" in answers)


def test_live_check_leaves_the_search_to_a_later_request(web, row, monkeypatch):
    page = open_step(web, row, "networking")
    monkeypatch.delattr("planner.engine.recommendation.single_fix._search")

    assert page.type(switches="1").tree.xpath("//*[@id='awaited-fixes']")
    assert not page.type(switches="2").tree.xpath("//*[@id='awaited-fixes']")


def test_later_request_replaces_the_checks_only_if_their_buttons_differ(web, row):
    page = open_step(web, row, "networking")
    asked = page.values | {"switches": "1", "offer_fixes": "yes"}

    def ask(shown_keys):
        data = asked | {"fixable": " ".join(shown_keys)}
        return web.post(page.form.get("hx-post"), data, headers={"HX-Request": "true"})

    offered_keys = ask([]).context["fixable"]

    assert offered_keys
    assert ask(offered_keys).status_code == 204


def test_first_fix_takes_iscsi_off_a_converged_port_without_a_purchase(web, store):
    lan = "management, VMs, heartbeat, live migration"
    ports = {"NIC1": f"{lan}, iSCSI", "NIC3": lan}
    row = store(quick_start({"nodes": 2, "cards": {"A": "2 x 25", "B": "1 x 25"}, "ports": ports}))

    page = open_step(web, row, "networking").submit(FIND).submit(APPLY)

    assert {len(node.nics) for node in now(row).nodes} == {3}
    assert RULES["traffic.iscsi-with-heartbeat"].title not in page.text
