"""A second or immutable copy of the backups has its purchase, hours, step and test."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.analysis.backup_storage import backup_tb
from planner.engine.change_plan import change_plan
from planner.engine.core.faults import InputError
from planner.engine.core.running.baseline import start_change
from planner.engine.core.workload.vms import total_load
from planner.engine.designer.questions.backup import SuppliedBackup
from planner.engine.documents.build_steps.data_file import plan_data
from planner.engine.documents.deal import deal
from planner.engine.documents.proposal.build_days import build_minutes
from planner.engine.documents.proposal.preparation import unpriced_purchase_remarks
from planner.engine.documents.work import work_stages
from planner.engine.schema import OtherServer
from planner.services.plans.saving import create_plan
from planner.web.order.goods import describe_goods
from tests.agreement.extras import design, today
from tests.documents.proposal.texts import text_of
from tests.support.projects import reloaded
from tests.support.purchases import answered
from tests.support.requests import (
    plan_text,
    prepared,
    proposal_text,
    purchase_lines,
    request_for,
    with_backup,
)
from tests.web.design.pages import open_step

JOBS = ("new_cluster", "hyper_v_migration", "replacement", "in_place")
COPY = {"backup_copy_site": "High school"}
IMMUTABLE = {"backup_immutable_days": 14}


def backed_up(job="new_cluster", **values):
    plan = with_backup(design(job))
    return replace(plan, operations=replace(plan.operations, **values))


def minutes(plan):
    if plan.has_tasks:
        return sum(task.minutes for task in change_plan(plan).tasks)
    return build_minutes(plan)


def steps(plan):
    return {step.action: step for stage in work_stages(plan) for step in stage.steps}


@pytest.mark.parametrize("job", JOBS)
@pytest.mark.parametrize(
    ("values", "hours", "actions"),
    [
        (COPY, 4, {"copy-backups"}),
        (IMMUTABLE, 3, {"make-backups-immutable"}),
        (COPY | IMMUTABLE, 7, {"copy-backups", "make-backups-immutable"}),
    ],
)
def test_answers_add_hours_and_steps(job, values, hours, actions):
    plain, plan = backed_up(job), backed_up(job, **values)

    assert minutes(plan) - minutes(plain) == hours * 60
    assert steps(plan).keys() - steps(plain).keys() == actions
    assert steps(plain).keys() <= steps(plan).keys()


@pytest.mark.parametrize("job", JOBS)
def test_plan_tests_the_copy_and_the_immutability(job):
    text = plan_text(backed_up(job, **COPY, **IMMUTABLE))

    assert "from the copy at High school" in text
    assert "deletion fails" in text
    assert "Second backup server" in text


@pytest.mark.parametrize("job", JOBS)
def test_second_server_is_sold_and_ends_the_exclusion(job):
    plan = backed_up(job, **COPY)

    line = purchase_lines(plan)["backup_copy"]

    assert line.name == f"Second backup server with at least {backup_tb(plan)} TB usable"
    offer = prepared(plan, "backup_server", "backup_copy").proposal.offer
    assert not any("off-site" in text for text in offer.exclusions)
    assert any("High school" in text for text in offer.assumptions)
    assert any("off-site" in text for text in prepared(backed_up(job)).proposal.offer.exclusions)


def test_only_the_immutable_server_grows():
    def sizes(**values):
        lines = purchase_lines(backed_up(**values))
        names = (lines[kind].name for kind in ("backup_server", "backup_copy") if kind in lines)
        return [int(name.split()[-3]) for name in names]

    (plain,) = sizes()
    first, second = sizes(**COPY, **IMMUTABLE)

    assert first == plain < second
    assert sizes(**IMMUTABLE) == [second]
    assert sizes(backup_immutable_days=180)[0] > second


def test_immutable_server_runs_linux():
    listed = steps(backed_up(**COPY, **IMMUTABLE))
    step = text_of(listed["copy-backups"], listed["make-backups-immutable"])

    assert [word for word in ("Linux", "XFS", "14 days", "GFS") if word not in step] == []


@pytest.mark.parametrize(("values", "is_promised"), [({}, False), (COPY, False), (IMMUTABLE, True)])
def test_only_an_immutable_backup_promises_recovery_from_ransomware(values, is_promised):
    text = proposal_text(backed_up(**values), "backup_server")

    assert ("data corruption or ransomware" in text) == is_promised


def test_single_immutable_server_needs_a_vm_for_the_software():
    answers = {"vms": "9 x 2/8/100", "scenario": "hyper_v_migration"}

    single = clusterwright.quick_start(answers | {"backup": "30 days, immutable for 14 days"})
    both = clusterwright.quick_start(
        answers | {"backup": "30 days, immutable for 14 days, copy at High School"}
    )

    assert (total_load(single).vms, total_load(both).vms) == (10, 9)
    assert both.operations.backup_copy_site == "High School"
    assert purchase_lines(single).keys() == {"cables", "backup_server", "backup_licenses"}
    assert purchase_lines(single)["backup_licenses"].quantity == {"A": 9}
    assert "configuration backup" in plan_text(single)


@pytest.mark.parametrize(
    ("text", "named"),
    [("30 days, immutable for 6 days", "7"), ("existing, copy at Annex", "supplied")],
)
def test_answer_file_refuses_an_impossible_backup(text, named):
    with pytest.raises(InputError) as refusal:
        clusterwright.quick_start({"backup": text})

    assert named in str(refusal.value)


@pytest.mark.django_db
@pytest.mark.parametrize("job", ["new_cluster", "hyper_v_migration"])
def test_workload_step_adds_and_removes_the_backup_vm(web, team, alice, job):
    row = create_plan(team=team, plan=request_for(job), by=alice)
    vms = row.document.vms

    def apply(**values):
        open_step(web, reloaded(row), "workload").apply(**values)
        return reloaded(row).document

    assert len(apply(backup="supplied", backup_immutable_days="14").vms) == len(vms) + 1
    plan = apply(backup_copy_site="Annex")
    assert (plan.vms, plan.operations.backup_immutable_days) == (vms, 14)
    assert apply(backup="existing").operations == request_for(job).operations


def test_change_creates_the_backup_vm_in_the_task_for_the_backup():
    plan = design("in_place")
    plan = answered(replace(plan, vms=plan.baseline.vms), backup=SuppliedBackup(immutable_days=14))

    kinds = [task.kind for task in change_plan(plan).tasks]

    assert total_load(plan).vms == total_load(plan.baseline).vms + 1
    assert (kinds.count("set_up_backup"), kinds.count("manual")) == (1, 0)


@pytest.mark.parametrize("values", [IMMUTABLE, COPY | IMMUTABLE])
def test_repository_is_hardened_before_a_job_writes_to_it(values):
    text = text_of(*steps(backed_up(**values)).values())
    job = "Create a copy job" if len(values) > 1 else "create a job"

    assert text.index("hardened repository") < text.index(job)


def test_send_says_that_a_later_change_sells_no_second_copy():
    change = start_change(with_backup(today()))
    wanted = replace(change, operations=replace(change.operations, **COPY))

    before, after = (
        set(unpriced_purchase_remarks(prepared(plan).proposal)) for plan in (change, wanted)
    )

    assert len(after - before) == 1


def test_change_does_not_buy_the_model_of_todays_server():
    old = OtherServer(name="Old", role="backup", model="R540")
    change = with_backup(start_change(replace(today(), other_servers=(old,))))

    assert "R540" not in purchase_lines(change)["backup_server"].name


def test_price_from_version_1_9_stays_although_the_size_differs():
    plan = backed_up()
    line = replace(
        purchase_lines(plan)["backup_server"],
        name="Backup server with at least 230 TB usable",
        unit_price_cents=900_000,
        priced_for=None,
    )

    proposal = prepared(plan, line).proposal

    assert line in proposal.offer.prices
    assert any(line.name in remark for remark in unpriced_purchase_remarks(proposal))


def test_scripts_leave_the_backup_vm_to_its_step():
    plan = answered(design("new_cluster"), backup=SuppliedBackup(immutable_days=14))

    assert "Backup" not in str(plan_data(plan)["VirtualMachines"])


def test_heading_counts_both_backup_servers_together():
    assert describe_goods(deal(backed_up(**COPY))).endswith("and 2 backup servers")
