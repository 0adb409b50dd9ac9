"""Tests planning a change to a cluster that an earlier project put into operation."""

from dataclasses import replace

import pytest
from django.urls import reverse
from django.utils import timezone

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_progress import step_progress
from planner.engine.offers.purchases import purchases
from planner.engine.offers.schema import Buyer
from planner.engine.schema import Client, MaintenanceWindow
from planner.models import Guest, Plan as PlanRow, Project
from planner.services.build.build_records import mark_tasks_complete
from planner.services.clients.client_choice import ClientChange
from planner.services.clients.clients import client_named
from planner.services.clients.retention import erase_client
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans.recycle_bin import move_to_recycle_bin
from planner.services.plans.saving import create_plan
from planner.services.plans.today import become_today
from planner.services.projects.stages import enter_stage
from tests.change_plan.own_work import with_work
from tests.support.jobs import complete_steps
from tests.support.kept_hosts import one_kept_host
from tests.support.projects import a_project, accept, current_status, release, reloaded, save
from tests.support.purchases import ordered
from tests.support.stages import pass_tests, upload_report
from tests.web.design.pages import browser_of, open_step, plan_empty_change, press, visit
from tests.web.project.stories import hardware

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("module_cluster")]

ELM = {
    "client": "Elm Clinic",
    "nodes": 2,
    "server": "2 x 16 cores, 256 GB",
    "vms": "App: 12 x 2/8/100",
}


def put_into_operation(row):
    """Store only a date, which is all that version 1.7.0 did."""
    Project.objects.filter(pk=row.project_id).update(in_operation_at=timezone.now())
    return reloaded(row)


def sold(team, by, plan):
    row = create_plan(team=team, plan=plan, by=by)
    create_first_offer(row=row, by=by)
    accept(release(reloaded(row), by), by, "A")
    return put_into_operation(row)


def new_cluster(team, by):
    return sold(team, by, quick_start(ELM))


def option_b(team, by):
    options = a_project(team, by)
    accept(release(options["A"], by), by, "B")
    return put_into_operation(options["B"])


def vmware_migration(team, by):
    return sold(team, by, quick_start(ELM | {"scenario": "vmware_migration"}))


def kept_host(team, by):
    return sold(team, by, one_kept_host(client="Elm Clinic"))


def second_cluster(team, by):
    first, second = (create_plan(team=team, plan=quick_start(ELM), by=by) for _ in range(2))
    first.project.add_plan(first, cluster="Production")
    first.project.add_plan(second, cluster="DMZ")
    return put_into_operation(second)


@pytest.fixture(scope="module")
def module_cluster(module_team):
    return new_cluster(*module_team)


@pytest.fixture
def built(module_cluster, db):
    return reloaded(module_cluster)


def add_node(web, row):
    """Raise the last quantity on the Nodes step by one, and return the next page."""
    page = open_step(web, row, "nodes")
    if page.values.get("servers") == "sized":
        return page.submit(nodes=len(reloaded(row).document.nodes) + 1)
    *_, name = (name for name, text in page.values.items() if name.endswith("_count") and text)
    return page.submit(**{name: int(page.values[name]) + 1})


def overview(web, row):
    return visit(web, row.get_absolute_url())


@pytest.mark.parametrize(
    "job", [new_cluster, option_b, vmware_migration, kept_host, second_cluster]
)
def test_one_more_node_orders_only_that_server_and_leaves_the_built_plan(web, team, alice, job):
    built = job(team, alice)
    plan, status, offer = built.document, current_status(built), current_offer(built)

    review = add_node(web, built)
    option = review.submit("Plan as a change").row

    change = option.document
    assert len(change.nodes) == len(change.baseline.nodes) + 1 == len(plan.nodes) + 1
    assert hardware(change).keys() - {"Drive"} == {"Server", "Licenses"}
    assert hardware(change)["Server"] == 1
    assert hardware(change).get("Drive", 0) == sum(each.count for each in plan.nodes[-1].drives)
    assert change.nodes[-1].memory_gib == plan.nodes[-1].memory_gib
    assert change.storage.volumes == plan.storage.volumes
    assert not change.is_migration
    added = review.texts("//h2[.='Added to the order']/../p")
    assert len(added) == len(purchases(change))
    lines = read_offer(create_first_offer(row=option, by=alice)).prices
    assert [line.quantity for line in lines if line.piece.kind == "server"] == [{"A": 1}]
    assert {line.piece.kind for line in lines}.isdisjoint({"array", "switch"})
    assert (reloaded(built).document, current_status(built)) == (plan, status)
    assert current_offer(reloaded(built)) == offer
    assert not offer or current_offer(reloaded(built)).version == offer.version


def test_correction_saves_in_the_built_plan_and_starts_no_project(web, built):
    add_node(web, built).submit("Correct the built plan")

    assert len(reloaded(built).document.nodes) == 3
    assert Project.objects.count() == 1


def test_plan_a_change_starts_from_confirmed_hardware(web, built):
    option = plan_empty_change(overview(web, built)).row

    today = option.project.first_plan
    assert (today.is_today, today.client_name, option.letter) == (True, "Elm Clinic", "A")
    assert ordered(option.document) == {}
    assumed = (each.field for each in today.document.assumed)
    assumed_parts = {field.split("/")[0] for field in assumed if not field.endswith("power_feeds")}
    assert assumed_parts.isdisjoint({"nodes", "storage", "switches"})
    assert today.verdict == built.verdict == "supported"


def test_cluster_that_is_not_in_operation_offers_no_change(web, built):
    Project.objects.update(in_operation_at=None)

    web.post(reverse("plan-change", args=[built.code]), {"planned": "other"})

    assert "Plan a change" not in overview(web, built).text
    assert "Plan as a change" not in add_node(web, built).text
    assert Project.objects.count() == 1


def test_projects_link_to_each_other_and_tables_say_where_corrections_belong(web, built):
    today = plan_empty_change(overview(web, built)).row.project.first_plan

    for path in ("", "servers/", "wizard/nodes/"):
        page = visit(web, built.get_absolute_url() + path)
        assert page.follow("Open the later project").row == today
    assert overview(web, today).follow("earlier project").row == built


def test_second_change_starts_from_the_result_of_the_first(web, alice, built):
    first = add_node(web, built).submit("Plan as a change").row
    today = become_today(row=first, version=first.version, by=alice)

    second = plan_empty_change(overview(web, today)).row
    assert len(second.document.baseline.nodes) == 3
    add_node(web, second).submit()
    become_today(row=reloaded(second), version=reloaded(second).version, by=alice)
    third = plan_empty_change(overview(web, built)).row

    assert len(third.document.baseline.nodes) == 4
    assert len({row.project_id for row in (built, first, second, third)}) == 4
    assert overview(web, built).follow("Open the later project").row == third.project.first_plan


def buttons(review):
    return review.texts("//*[contains(@class, 'step-nav')]/*[contains(@class, 'btn')]")[:-1]


def test_edit_leads_to_the_later_project_once_that_exists(web, built):
    today = add_node(web, built).submit("Plan as a change").row.project.first_plan

    review = add_node(web, built)

    assert buttons(review) == ["Open the later project", "Correct the built plan"]
    assert review.follow("Open the later project").row == today


@pytest.mark.parametrize("typed", [{"server_1_product": "PowerEdge R760"}, {"owns_servers": "on"}])
def test_edit_that_cannot_be_carried_over_whole_offers_an_empty_change(web, built, typed):
    review = open_step(web, built, "nodes").submit(server_1_count="3", **typed)

    assert buttons(review) == ["Plan a change", "Correct the built plan"]
    links = review.form.xpath(".//a[.='Plan a change']/@href")
    assert links == [reverse("plan-change", args=[built.code])]


def test_change_that_is_under_way_leads_to_today_instead_of_operation(web, alice, built):
    option = add_node(web, built).submit("Plan as a change").row
    today = option.project.first_plan
    create_first_offer(row=option, by=alice)
    accept(release(reloaded(today), alice), alice, "A")
    enter_stage(row=reloaded(option), stage="ordered", by=alice)
    first_step = step_progress(option.document, ())[0].tasks[0]
    mark_tasks_complete(row=option, done=[(first_step, first_step.places[0])], by=alice)

    assert "Mark as in operation" not in overview(web, option).text
    assert "Plan a change" not in overview(web, put_into_operation(today)).text


@pytest.mark.parametrize("starts_from", ["built", "lost"])
def test_lost_change_stays_closed_when_the_client_returns_again(web, built, starts_from):
    lost = add_node(web, built).submit("Plan as a change").row
    assert "Plan a change" not in overview(web, built).text
    press(overview(web, lost), "Close project")

    option = plan_empty_change(overview(web, built if starts_from == "built" else lost)).row

    assert (option.letter, len(option.document.nodes)) == ("A", 2)
    assert option.project_id != lost.project_id
    assert current_status(lost).closed_at


def test_list_marks_the_project_that_a_later_one_continues(web, built, alice):
    complete_steps(built, alice)
    pass_tests(built, alice)
    upload_report(built, alice)
    plan_empty_change(overview(web, built))

    steps = visit(web, reverse("plans")).texts("//*[@class='line-step']")

    assert steps[1:] == ["Continued in a later project"]


def test_renamed_client_keeps_the_link_but_another_client_loses_it(web, alice, built):
    plan_empty_change(overview(web, built))

    for name, choice, is_linked in (
        ("Elm Health", ClientChange.RENAME, True),
        ("Globex", ClientChange.DIFFERENT, False),
    ):
        save(
            built,
            alice,
            lambda plan, name=name: replace(plan, client=Client(name=name)),
            client_change=choice,
        )
        assert ("later project" in overview(web, built).text) == is_linked


def test_deleted_later_project_is_replaced(web, alice, built):
    first = plan_empty_change(overview(web, built)).row
    move_to_recycle_bin(row=first.project.first_plan, by=alice)

    second = plan_empty_change(overview(web, built)).row

    assert second.project_id != first.project_id


def test_guest_can_start_no_change_and_learns_nothing_about_the_later_project(web, built, mallory):
    Guest.objects.create(plan=built, user=mallory, role="editor")
    guest = browser_of(mallory)
    today = plan_empty_change(overview(web, built)).row.project.first_plan

    pages = [visit(guest, built.get_absolute_url() + path) for path in ("", "history/", "servers/")]
    review = add_node(guest, built)
    guest.post(review.form.action, review.values | {"as_change": ""})

    for page in (*pages, review, visit(guest, reverse("plans"))):
        assert str(today.code) not in page.response.text
        assert "later project" not in page.text
        assert "a change" not in page.text
    assert today.project.plans.count() == 2


def test_erasing_the_client_covers_both_projects(web, team, alice, built):
    plan_empty_change(overview(web, built))

    assert erase_client(team=team, client=client_named("Elm Clinic"), by=alice) == 2
    assert not PlanRow.objects.exists()


def test_change_keeps_the_clients_terms_holidays_and_window(web, team, alice):
    window = MaintenanceWindow(days=("sunday",), starts="20:00", hours=8, first_day="2027-03-07")
    plan = with_work(quick_start(ELM), holidays="CA-SK", window=window)
    built = sold(team, alice, plan)
    terms = {
        "currency": "CAD",
        "tax_name": "GST",
        "vat_percent": 5,
        "second_tax_name": "PST",
        "second_tax_percent": 6,
        "second_tax_on": "goods",
        "date_style": "month_first",
        "day_rate_cents": 150_000,
        "client": Buyer(signatory="Dana Roy", address="1 Elm Street"),
    }
    revise(built, alice, **terms)
    other = create_plan(team=team, plan=quick_start({"client": "Oak"}), by=alice)
    create_first_offer(row=other, by=alice)
    revise(other, alice, currency="EUR", vat_percent=19, day_rate_cents=90_000)

    option = plan_empty_change(overview(web, built)).row
    offer = read_offer(create_first_offer(row=option.proposal_plan, by=alice))

    assert {name: getattr(offer, name) for name in terms} == terms
    work = option.document.work
    assert (work.holidays, work.window) == ("CA-SK", replace(window, first_day=None))


def revise(row, by, **values):
    stored = current_offer(row)
    offer = replace(read_offer(stored), **values)
    save_offer(stored=stored, offer=offer, version=stored.version, by=by)
