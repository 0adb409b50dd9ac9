"""The recovery host has a size, licenses and a network, and a way to fail over and back."""

from dataclasses import replace

import pytest

from planner.engine.analysis.new_replicas import newly_replicated
from planner.engine.analysis.recovery import recovery_groups, replicated_vms, vms_without_group
from planner.engine.change_plan import change_plan
from planner.engine.documents.work import work_stages
from planner.engine.offers.clusters import plan_of_clusters
from planner.services.plans.saving import create_plan
from tests.agreement.extras import Job, design, stored
from tests.documents.proposal.texts import text_of
from tests.support.projects import reloaded
from tests.support.requests import (
    SECOND_SITE,
    own_line,
    plan_text,
    prepared,
    proposal_text,
    purchase_lines,
    request_for,
    with_json,
    with_second_site,
)

ALL_VMS = replace(SECOND_SITE, vms=())


def replicating(vms="6 x 4/16/100", **answers):
    return replace(request_for("new_cluster", vms=vms, **answers), recovery=(ALL_VMS,))


def step_text(plan, action):
    steps = (step for stage in work_stages(plan) for step in stage.steps)
    return text_of(*(step for step in steps if step.action == action))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("vms", "size"),
    [
        ("6 x 4/16/100", "16 cores, 128 GiB of memory"),
        ("16 x 4/16/100", "16 cores, 320 GiB of memory"),
        ("17 x 4/16/100", "24 cores, 352 GiB of memory"),
    ],
)
def test_host_is_sized_for_its_replicas(vms, size):
    plan = replicating(vms)

    assert size in plan_text(plan)
    assert size in proposal_text(plan, "recovery_host")


@pytest.mark.parametrize(
    ("count", "edition", "packs"),
    [(6, "Standard", 24), (10, "Standard", 40), (11, "Datacenter", 8)],
)
def test_host_gets_the_cheaper_edition(count, edition, packs):
    line = purchase_lines(replicating(f"{count} x 4/16/100"))["recovery_license"]

    assert f"Windows Server 2025 {edition} for the recovery host" in line.name
    assert line.quantity == {"A": packs}


def test_linux_vms_need_no_license_on_the_host():
    plan = replicating("12 x 4/16/100")
    plan = replace(plan, vms=tuple(replace(vm, guest_os="Debian 12") for vm in plan.vms))

    assert purchase_lines(plan)["recovery_license"].quantity == {"A": 8}


def test_typed_model_and_cores_take_precedence():
    server = {"name": "DR01", "role": "recovery", "model": "PowerEdge R660", "cores": 24}
    lines = purchase_lines(with_json(replicating(), other_servers=[server]))

    assert lines["recovery_host"].name.endswith(", 24 cores (PowerEdge R660)")
    assert lines["recovery_license"].quantity == {"A": 36}


def test_filling_in_the_model_keeps_the_price():
    plan = replicating()
    priced = replace(purchase_lines(plan)["recovery_host"], unit_price_cents=800_000)

    def price_with(**values):
        typed = with_json(plan, other_servers=[{"name": "DR01", "role": "recovery"} | values])
        lines = prepared(typed, priced).proposal.offer.prices
        return [line.unit_price_cents for line in lines if line.supplies == "recovery_host"]

    assert price_with(model="PowerEdge R660") == [800_000]
    assert price_with(cores=32) == [None]


def test_lump_sum_for_the_licenses_keeps_its_quantity():
    name = "Windows Server licenses for the recovery host"
    line = own_line("licences", name, unit="lump sum", counts="design", supplies="recovery_license")

    assert line in prepared(replicating(), line).proposal.offer.prices


def test_clusters_share_one_host():
    both = plan_of_clusters({"North": replicating(), "South": replicating()})

    lines = purchase_lines(both)

    assert lines["recovery_host"].quantity == {"A": 1}
    assert "Datacenter" in lines["recovery_license"].name


@pytest.mark.parametrize("job", ["new_cluster", "in_place"])
def test_every_document_requires_the_clusters_version(job):
    plan = with_second_site(design(job))
    requirement = f"Windows Server {plan.windows_server} or later"

    assert requirement in step_text(plan, "prepare-replica")
    assert requirement in proposal_text(plan)
    assert requirement in plan_text(plan).partition("The recovery site is ready")[2][:600]


@pytest.mark.parametrize("job", ["new_cluster", "in_place"])
def test_replicas_get_a_network_and_a_way_back(job):
    text = plan_text(with_second_site(design(job)))

    commands = ("New-VMSwitch", "Connect-VMNetworkAdapter", "Start-VMFailover", "-AsReplica")
    assert [command for command in commands if command not in text] == []
    assert "VLANs" in text.partition("The recovery site is ready")[2][:900]


def test_workgroup_needs_a_certificate_for_the_broker():
    plan = replicating(domain_controllers="none")
    sheet = plan_text(plan).partition("Replication certificates")[2][:400]

    for words in ("broker", "client and server authentication", "private key"):
        assert words in sheet
    assert "full name" in step_text(plan, "prepare-replica")
    assert "Replication certificates" not in plan_text(replicating())


def counted(count, *others):
    plan = request_for("new_cluster", vms="A: 4 x 4/16/100; B: 16 x 2/8/100")
    groups = [{"name": "Core", "method": "hyper_v_replica", "vm_count": count}, *others]
    return with_json(plan, recovery=groups)


@pytest.mark.parametrize(
    ("count", "rows", "rest"),
    [(6, {"A": 4, "B": 2}, 14), (4, {"A": 4}, 16), (99, {"A": 4, "B": 16}, 0)],
)
def test_group_takes_its_largest_vms(count, rows, rest):
    plan = counted(count)

    (group,) = recovery_groups(plan)

    assert {vm.name: vm.count for vm in group.vms} == rows
    assert sum(vm.count for vm in vms_without_group(plan)) == rest


def test_other_vms_fall_to_the_group_without_a_number():
    groups = recovery_groups(counted(6, {"name": "Rest", "method": "backup"}))

    assert [group.quantity for group in groups] == [6, 14]


def test_steps_leave_the_names_of_counted_vms_blank():
    text = step_text(counted(6), "replicate-vms")

    assert "<VMs to replicate>" in text
    assert "B-01" not in text


@pytest.mark.django_db
def test_choices_say_how_many_vms_they_hold(web, team, alice):
    row = create_plan(team=team, plan=with_second_site(request_for()), by=alice)

    page = web.get(f"{row.get_absolute_url()}requirements/recovery/")

    assert "Web (7 VMs" in page.text


@pytest.mark.django_db
def test_new_proposal_waits_for_the_host_that_it_sells(team, alice):
    job = Job(stored(with_second_site(design("in_place")), team, alice), alice)
    plan = reloaded(job.row).document

    job.price("recovery_host")
    job.revise(phases=None)

    proposal = job.get("plan-proposal-send").context["proposal"].draft.prepared.proposal
    (work,) = proposal.work[job.offer.best]
    setup = next(task for task in work.change.tasks if task.kind == "set_up_replica")
    assert setup.starts_on > proposal.calendar.delivery.end
    assert not any(task.needs_delivery for task in change_plan(plan).tasks)


@pytest.mark.parametrize(("today", "afterward"), [(4, 6), (2, 5), (5, 7)])
def test_raising_the_count_replicates_only_the_further_vms(today, afterward):
    added = newly_replicated(counted(today), counted(afterward))

    assert sum(vm.count for vm in replicated_vms(added)) == afterward - today


def test_note_on_the_packs_allows_for_the_hosts_smaller_ones():
    assert "unless it is listed as a 2-core pack" in proposal_text(
        replicating(), "recovery_license"
    )
