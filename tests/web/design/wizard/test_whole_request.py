"""The Workload step's origins and backup, and the answers that all options share."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.faults import InputError
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.open_questions import open_questions
from planner.engine.rules import check
from planner.services.offers.options import add_option
from planner.services.plans.saving import create_plan
from planner.web.design.workload.workload import Row
from tests.documents.proposal.jobs import on_client_switches, with_feeds
from tests.support.orders import Order
from tests.support.previews import confirm
from tests.support.projects import a_running_project, reloaded, save
from tests.support.purchases import answered
from tests.support.requests import prepared, request_for, with_origins
from tests.web.design.pages import open_step
from tests.web.design.workload.importing import backup_of

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("vm_lists_here")]
SERVERS = "Name,Cores,Memory (GiB),Disks in use (GiB)\nfs1,8,32,900\napp1,4,16,200"


def origin_field(name):
    return Row.named(name).field("origin")


@pytest.fixture
def options(team, alice):
    first = create_plan(team=team, plan=request_for(), by=alice)
    second = add_option(row=first, by=alice)
    return reloaded(first), second


def test_backup_is_the_clients_until_we_supply_it_and_reaches_every_option(web, options):
    first, second = options
    assert open_step(web, first, "workload").values["backup"] == "existing"

    open_step(web, first, "workload").save(backup="supplied")
    assert [backup_of(reloaded(row).document) for row in options] == [(30, 12, None)] * 2

    open_step(web, second, "workload").save(backup_days="14", backup_change_percent="2%")
    assert [backup_of(reloaded(row).document) for row in options] == [(14, 12, 2)] * 2

    open_step(web, first, "workload").save(backup="existing")
    assert [backup_of(reloaded(row).document) for row in options] == [(None, None, None)] * 2


def test_invalid_retention_is_reported_at_its_field(web, options):
    page = open_step(web, options[0], "workload").submit(backup="supplied", backup_days="0")

    assert list(page.errors) == ["backup_days"]


def test_origin_reaches_every_option_and_can_be_taken_back(web, options):
    for origin in ("new", "physical", "existing"):
        open_step(web, options[0], "workload").save(**{origin_field("DB"): origin})

        assert [reloaded(row).document.vms[1].origin for row in options] == [origin] * 2


def test_migration_needs_something_to_migrate(web, options):
    typed = {origin_field(name): "new" for name in ("Web", "DB")}

    assert list(open_step(web, options[0], "workload").submit(**typed).errors) == [
        origin_field("Web")
    ]


def test_answer_file_takes_origins_and_a_backup():
    plan = request_for(
        vms="Web: 7 x 2/8/120; FS: 1 x 4/16/2 TB physical; SQL01: 1 x 8/48/800 (new)",
        backup="14 days, 6 months, 3% daily change",
    )

    assert [vm.origin for vm in plan.vms] == [None, "physical", "new"]
    assert backup_of(plan) == (14, 6, 3)
    assert backup_of(request_for(backup="supplied")) == (30, 12, None)
    assert request_for(backup="existing") == request_for()


@pytest.mark.parametrize(
    "answers",
    [
        {"backup": "forever"},
        {"backup": "0 days"},
        {"backup": "supplied", "scenario": "existing_cluster"},
    ],
)
def test_answer_file_names_a_backup_that_it_cannot_use(answers):
    with pytest.raises(InputError) as error:
        quick_start(answers)

    assert [fault.place for fault in error.value.faults] == ["backup"]


@pytest.mark.parametrize(("choice", "count"), [({}, 4), ({"replaces_totals": "1"}, 2)])
def test_physical_servers_replace_the_totals_only_if_asked_to(web, team, alice, choice, count):
    row = create_plan(team=team, plan=request_for(), by=alice)
    open_step(web, row, "workload").save(
        entry="totals", total_vms="2", total_memory="48", total_disk="1100"
    )
    sent = {"rows": SERVERS, "version": reloaded(row).version}
    url = reverse("plan-workload-physical", args=[row.code])
    assert 'name="replaces_totals"' in web.post(url, sent).text

    confirm(web, web.post(url, sent | choice))

    assert sum(vm.count for vm in reloaded(row).document.vms) == count


def replace_vms(web, row):
    url = reverse("plan-workload-import", args=[row.code], query={"from": "workload"})
    rows = "Name,vCPUs,Memory (GiB),Disks (GiB)\nWEB01,2,8,80"
    review = web.post(url, {"rows": rows}, follow=True).request["PATH_INFO"]
    web.post(review, {"version": row.version})


def test_list_that_replaces_the_vms_keeps_those_that_it_cannot_know(web, team, alice):
    row = create_plan(team=team, plan=with_origins(request_for(), DB="new"), by=alice)

    replace_vms(web, row)

    assert {vm.name for vm in reloaded(row).document.vms} == {"DB", "WEB01"}


def test_assumed_growth_of_a_change_is_not_selected_until_it_is_chosen(web, team, alice):
    def with_memory(plan):
        return replace(plan, nodes=tuple(replace(node, memory_gib=768) for node in plan.nodes))

    _, option = a_running_project(team, alice, with_memory)
    assert "growth" not in open_step(web, option, "workload").values

    open_step(web, option, "workload").save(growth="10")

    plan = reloaded(option).document
    assert not is_assumed(plan, "capacity", "growth_percent_per_year")
    assert "guess-growth" not in [question.key for question in open_questions(check(plan))]


@pytest.fixture
def power_options(team, alice):
    first = create_plan(team=team, plan=on_client_switches(), by=alice)
    second = add_option(row=first, by=alice)
    return reloaded(first), second


def verdicts(rows):
    proposals = (prepared(reloaded(row).document).proposal for row in rows)
    return [proposal.answers("A")[0].answer.title for proposal in proposals]


def test_yes_about_power_applies_to_every_option(web, power_options):
    first, _ = power_options

    web.post(reverse("plan-changes", args=[first.code]), {"yes": "power", "version": first.version})

    assert verdicts(power_options) == ["Met", "Met"]


def test_single_feed_of_the_clients_switches_applies_to_every_option(alice, power_options):
    def on_one_feed(plan):
        return with_feeds(plan, **{switch.name: ("A",) for switch in plan.switches})

    save(power_options[0], alice, on_one_feed)

    assert verdicts(power_options) == ["Not met", "Not met"]


def test_power_supplies_of_new_hardware_stay_a_choice_of_each_option(alice, power_options):
    def with_one_supply(plan):
        return replace(plan, nodes=tuple(replace(node, power_feeds=("A",)) for node in plan.nodes))

    save(power_options[0], alice, with_one_supply)

    assert {node.power_feeds for node in reloaded(power_options[1]).document.nodes} == {("A", "B")}


@pytest.mark.everyday
@pytest.mark.parametrize(
    ("job", "origins", "rows"),
    [
        ("hyper_v_migration", {"DB": "new"}, [(8, None), (2, "new")]),
        ("hyper_v_migration", {"DB": "physical"}, [(8, None), (2, "physical")]),
        ("hyper_v_migration", {"Web": "physical", "DB": "physical"}, [(8, "physical")]),
        ("new_cluster", {"DB": "new"}, [(8, None)]),
    ],
)
def test_totals_keep_the_rows_that_they_do_not_describe(web, team, alice, job, origins, rows):
    row = create_plan(team=team, plan=with_origins(request_for(job), **origins), by=alice)

    open_step(web, row, "workload").save(
        entry="totals", total_vms="8", total_memory="64", total_disk="800"
    )

    plan = reloaded(row).document
    assert [(vm.count, vm.origin) for vm in plan.vms] == rows
    assert [is_assumed(plan, "vms", vm.name, "vcpus") for vm in plan.vms] == [True, False][
        : len(rows)
    ]


def test_imported_physical_servers_outlast_a_list_of_vms(web, team, alice):
    row = create_plan(team=team, plan=request_for(), by=alice)
    url = reverse("plan-workload-physical", args=[row.code])
    confirm(web, web.post(url, {"rows": SERVERS, "version": row.version}))

    replace_vms(web, reloaded(row))

    origins = {vm.name: vm.origin for vm in reloaded(row).document.vms}
    assert origins == {"fs1": "physical", "app1": "physical", "WEB01": None}


def test_current_environment_counts_only_what_exists(web, team, alice):
    plan = with_origins(request_for(), Web="new", DB="physical")
    row = create_plan(team=team, plan=plan, by=alice)

    context = web.get(reverse("plan-workload-existing", args=[row.code])).context

    assert context["vms"] == 2
    assert [shown.found.slug for shown in context["obstacles"]] == ["physical"]


def test_cluster_that_turns_out_to_exist_has_no_backup_of_ours():
    plan = answered(request_for(backup="supplied"), scenario="existing_cluster")

    assert backup_of(plan) == (None, None, None)


def test_send_points_out_a_migration_of_only_new_vms(team, alice):
    def warnings(**origins):
        row = create_plan(team=team, plan=with_origins(request_for(), **origins), by=alice)
        checks = Order(row, alice).get("plan-proposal-send").context["mismatches"]
        return [check for check in checks if check.url.endswith("/workload/")]

    assert len(warnings(Web="new", DB="new")) == 1
    assert warnings(DB="new") == []
