"""A backup, a recovery host and new VMs in the order, and through the edits after an acceptance."""

import json
from dataclasses import replace

import pytest
from django.db.models import QuerySet

from planner.engine.change_plan import dated_tasks
from planner.engine.core.text.formatting import TIMES, date
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.work import work_stages
from planner.engine.offers.materials import OWNED
from planner.engine.offers.sold_materials import NOT_ORDERED, NOT_SOLD
from planner.models import Release
from planner.services.documents.metadata import document_info
from planner.services.offers.accepted import accepted_sale, has_empty_order
from planner.services.offers.differences import design_is_as_ordered, differences
from planner.services.offers.options import save_as_option
from planner.services.plans.saving import create_plan
from planner.services.projects.design_changes import changed_designs
from planner.services.projects.project_schedule import project_schedule
from tests.documents.proposal.jobs import WITH_NEW_VM
from tests.support.orders import Order
from tests.support.projects import a_running_project, reloaded, save
from tests.support.requests import (
    SECOND_SITE,
    chapters,
    own_line,
    plan_text,
    prices_with,
    purchase_lines,
    request_for,
    with_backup,
    with_origins,
    with_second_site,
)

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]
BACKUP = ("backup_server", "backup_licenses")


@pytest.fixture
def offered(team, alice):
    def offer(plan, *sold):
        row = create_plan(team=team, plan=plan, by=alice)
        order = Order(row, alice)
        order.revise(prices=prices_with(plan, *sold))
        return order

    return offer


def sale_of(order):
    row = reloaded(order.row)
    return accepted_sale(row, row.document)


def listed(order, word):
    return [line for line in sale_of(order).materials if word in line.item.casefold()]


def to_order(order, kind):
    return [line for line in sale_of(order).goods if line.supplies == kind]


def stands(order):
    """Return whether the order stands, after checking that Order and Send agree about it."""
    row = reloaded(order.row)
    is_same = design_is_as_ordered(order.version, row)
    assert is_same == (not list(sale_of(order).differences()))
    assert is_same == (not differences(order.version, order.user))
    assert is_same == (not list(changed_designs([row.project])))
    return is_same


@pytest.mark.parametrize(
    "sold",
    [BACKUP, (own_line("hardware", "Backup server R760xd2"), BACKUP[1])],
    ids=["ours", "own"],
)
def test_sold_backup_is_listed_once(offered, sold):
    order = offered(with_backup(request_for()), *sold).accept()

    assert [line.quantity for line in listed(order, "backup")] == [1, 9]
    assert "1 backup server" in order.get("plan-order").context["heading"]
    assert stands(order)


@pytest.mark.parametrize("job", ["new_cluster", "hyper_v_migration"])
def test_adding_a_backup_changes_the_order(offered, alice, job):
    order = offered(request_for(job)).accept()

    save(order.row, alice, with_backup)

    assert not stands(order)
    assert [line.remark for line in listed(order, "backup")] == [NOT_ORDERED] * 2


@pytest.mark.parametrize("retention", [{"days": 90}, {"months": 0}, {"days": None, "months": None}])
def test_another_retention_changes_the_order(offered, alice, retention):
    order = offered(with_backup(request_for("new_cluster")), *BACKUP).accept()

    save(order.row, alice, lambda plan: with_backup(plan, **retention))

    assert not stands(order)
    assert len(listed(order, "backup server")) == 1


def test_new_estimate_is_reported_and_keeps_the_accepted_server(offered, alice):
    accepted = with_backup(request_for(), change_percent=5)
    server = purchase_lines(accepted)["backup_server"].name
    order = offered(accepted, *BACKUP).accept()
    assert stands(order)

    save(order.row, alice, lambda plan: with_backup(plan, change_percent=10))

    assert not stands(order)
    lines = [(line.item, line.quantity) for line in listed(order, "backup")]
    assert lines == [(server, 1), ("Backup software", 9)]
    (remark,) = order.get("plan-order").context["differences"]
    assert server in remark


def test_change_that_only_adds_a_backup_has_something_to_order(team, alice):
    _, option = a_running_project(team, alice, with_backup)

    assert not has_empty_order(option)


@pytest.mark.parametrize("sold", [(), ("recovery_host",)])
def test_recovery_host_is_ordered_only_if_it_was_priced(offered, alice, sold):
    order = offered(with_second_site(request_for("new_cluster")), *sold).accept()

    heading = order.get("plan-order").context["heading"]
    assert len(to_order(order, "recovery_host")) == heading.count("recovery host") == len(sold)
    remarks = [line.remark for line in listed(order, "recovery host")]
    assert remarks == ["" if sold else NOT_ORDERED, NOT_ORDERED]  # The second is for its licenses.

    save(order.row, alice, lambda _: request_for("new_cluster"))
    assert design_is_as_ordered(order.version, reloaded(order.row)) == (not sold)
    assert len(list(sale_of(order).differences())) == len(sold)


@pytest.mark.everyday
@pytest.mark.parametrize(
    ("sold", "owners"),
    [
        ((), ["The client"] * 2),
        (("new_vms",), ["The engineer", "The client"]),
        (("recovery_setup",), ["The client", "The engineer"]),
        ((own_line("services", "Create the new VM and configure DR"),), ["The engineer"] * 2),
    ],
)
def test_steps_say_whose_work_they_are(offered, sold, owners):
    plan = with_second_site(with_origins(request_for(vms=WITH_NEW_VM), SQL01="new"))
    row = offered(plan, *sold).row

    stages = work_stages(plan, dates=project_schedule(row).dates)

    facts = {step.key: dict(step.facts) for stage in stages for step in stage.steps}
    assert [facts[key]["Done by"] for key in ("create-new-vms", "prepare-replica")] == owners


def test_printed_sheet_dates_the_rehearsals_and_the_backup_system(offered):
    row = offered(request_for("vmware_migration")).accept().row
    info = DocumentInfo(**document_info(reloaded(row), row.revisions.get()))
    change = dated_tasks(row.document, info.dates)
    build = next(task for task in change.tasks if task.kind == "build_cluster")

    text = plan_text(row.document, info)

    rehearsals = text.partition("has been rehearsed")[2][:250]
    assert f"{change.waves[0].starts_on.day} " in rehearsals
    assert " ".join(date(build.ends_on).split()) in text.partition("A backup system")[2][:200]


def test_backup_software_that_is_billed_annually_stays_on_the_order_list(offered):
    annual = own_line("yearly", "Veeam Data Platform")
    order = offered(with_backup(request_for()), "backup_server", annual).accept()

    (software,) = to_order(order, "backup_licenses")
    assert (software.item, software.remark) == (annual.name, "Billed annually.")
    assert software.specification.startswith(f"The design needs 9 {TIMES} Backup software")
    assert [line.quantity for line in listed(order, "backup")] == [1]


def test_backup_without_a_price_is_marked_and_not_in_the_heading(offered):
    order = offered(with_backup(request_for())).accept()

    assert [line.remark for line in listed(order, "backup")] == [NOT_SOLD] * 2
    assert "backup" not in order.get("plan-order").context["heading"]


def test_order_from_an_earlier_version_hands_no_work_to_the_client(offered):
    order = offered(with_second_site(request_for()), own_line("hardware", "DR server")).accept()
    stored = json.loads(order.version.document)
    del stored["published"]["describes_extras"]
    QuerySet(Release).update(document=json.dumps(stored))  # The model's own manager refuses it.

    assert project_schedule(reloaded(order.row)).dates.sold is None
    hosts = to_order(order, "recovery_host")
    assert [(line.item, line.quantity) for line in hosts] == [("DR server", 1)]
    assert to_order(order, "recovery_license") == []


def test_host_that_was_sized_for_a_larger_option_gets_no_remark(team, alice):
    small = with_second_site(request_for())
    large = replace(small, recovery=(replace(SECOND_SITE, vms=("Web", "DB")),))
    first = create_plan(team=team, plan=small, by=alice)
    save_as_option(row=first, plan=large, version=1, by=alice, summary="")
    order = Order(first, alice)
    order.revise(prices=prices_with({"A": small, "B": large}, "recovery_host"))

    assert not list(order.accept().get("plan-order").context["differences"])


@pytest.mark.parametrize(("before", "after"), [("existing", "new"), ("new", "existing")])
def test_other_vms_to_migrate_change_the_order(offered, alice, before, after):
    plan = request_for(vms="Web: 7 x 2/8/120; Print: 1 x 2/8/120")
    order = offered(with_origins(plan, Print=before)).accept()

    save(order.row, alice, lambda plan: with_origins(plan, Print=after))

    assert not design_is_as_ordered(order.version, reloaded(order.row))


def test_recovery_host_with_a_price_of_0_is_the_clients(offered, alice):
    plan = with_second_site(request_for())
    free = replace(purchase_lines(plan)["recovery_host"], unit_price_cents=0)
    order = offered(plan, free).accept()

    assert to_order(order, "recovery_host") == []
    hosts = (line for line in sale_of(order).materials if line.supplies == "recovery_host")
    assert [line.group for line in hosts] == [OWNED]
    assert stands(order)
    assert "You will provide the recovery host" in chapters(plan, free)[""]
    assert "one recovery host" not in chapters(plan, free)[""]

    save(order.row, alice, lambda _: request_for())
    assert design_is_as_ordered(order.version, reloaded(order.row))
    assert not list(sale_of(order).differences())


@pytest.mark.parametrize(("unit", "count"), [("month", 1), ("user", 0)])
def test_send_points_out_a_number_of_months_in_a_monthly_line(offered, unit, count):
    line = own_line("yearly", "Managed service", period="month", unit=unit, quantity={"A": 36})

    checks = offered(request_for(), line).get("plan-proposal-send").context["mismatches"]

    assert sum(line.name in check.text for check in checks) == count
