"""A proposal describes everything that is sold, and its build plan agrees."""

import re
from dataclasses import replace

import pytest

from planner.engine.analysis.backup_storage import backup_tb
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.work import AddTemporaryController
from planner.engine.core.running.baseline import start_change
from planner.engine.documents.build_steps import steps
from planner.engine.documents.deal.covers import listed_kind
from planner.engine.documents.proposal.preparation import remarks
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.clauses import Clause
from planner.engine.offers.clusters import plan_of_clusters
from planner.engine.offers.purchases import purchases
from planner.engine.offers.schema import Scope
from planner.engine.schema import MigrationChoices
from tests.change_plan.replicas import BOOKS, replaced, today, with_groups
from tests.documents.corpus import sheets_of
from tests.documents.proposal.jobs import WITH_NEW_VM
from tests.documents.proposal.texts import text_of
from tests.support.offers import offer_for
from tests.support.requests import (
    JOBS,
    chapters,
    own_line,
    plan_text,
    prepared,
    proposal_text,
    purchase_lines,
    request_for,
    with_backup,
    with_origins,
    with_second_site,
)

for_every_job = pytest.mark.parametrize("job", JOBS)
for_both_migrations = pytest.mark.parametrize("job", JOBS[1:])
SOURCES = ["existing hosts", "physical server"]
HYPERVISOR = re.compile(
    r"(existing|old|source|current) (Hyper-V )?hosts?|Hyper-V's own tools|Hyper-V replicas|"
    r"(source|original) VMs?|Disk2vhd"
)


def solution(*args, **changes):
    return next(
        text
        for title, text in chapters(*args, **changes).items()
        if title.startswith(("Proposed solution", "Your cluster afterward"))
    )


def wave_vms(plan):
    return {name for wave in change_plan(plan).vm_moves for name in wave.vms}


def step_named(plan, key):
    return next(step for stage in steps(plan) for step in stage.steps if step.key == key)


@for_every_job
def test_second_site_is_described_and_listed_under_prices(job):
    plan = with_second_site(request_for(job))

    printed, lines = chapters(plan), purchase_lines(plan)

    assert "two VMs at the recovery site" in printed[""]
    assert "Databases (two VMs to Annex) 15 minutes 4 hours" in " ".join(solution(plan).split())
    assert "recovery site" in printed["Resilience and capacity"]
    assert {"recovery_host", "recovery_license", "recovery_setup"} <= lines.keys()
    assert re.findall(r"\d+", lines["recovery_host"].name) == ["48", "600"]


def test_failover_test_is_promised_only_if_the_setup_is_sold():
    plan = with_second_site(request_for())

    assert "We test it" not in solution(plan)
    assert "We test it" in solution(plan, "recovery_setup")


def test_responsibilities_follow_the_prices():
    plan = with_backup(with_second_site(with_origins(request_for(vms=WITH_NEW_VM), SQL01="new")))
    usual = prepared(request_for()).proposal.offer.duties

    def added(*sold):
        duties = prepared(plan, *sold).proposal.offer.duties
        return len(duties.provider) - len(usual.provider), len(duties.client) - len(usual.client)

    assert [added(), added("new_vms"), added("new_vms", "recovery_setup")] == [
        (1, 3),
        (2, 2),
        (3, 1),
    ]
    assert added(own_line("services", "Create the new VM and configure DR")) == (3, 1)


def test_second_site_of_another_option_is_described_too():
    plan = request_for()

    assert "Disaster recovery in option B" in solution({"A": plan, "B": with_second_site(plan)})


def test_replica_step_and_sheet_cover_a_cluster_and_a_single_host():
    plan = with_second_site(request_for())

    for text in (text_of(step_named(plan, "prepare-replica")), text_of(*sheets_of(plan))):
        assert "single host" in text
        assert "each cluster" not in text


def test_client_with_only_physical_servers_reads_of_no_hypervisor():
    plan = request_for(vms="Web: 7 x 2/8/120 physical; DB: 2 x 4/24/300 physical")

    methods = {member.method for wave in change_plan(plan).vm_moves for member in wave.members}

    assert methods == {"backup"}
    assert "remediation" not in proposal_text(plan).casefold()
    assert HYPERVISOR.search(proposal_text(plan)) is None
    assert HYPERVISOR.search(plan_text(plan)) is None


@for_both_migrations
def test_new_vm_is_sized_and_licensed_but_joins_no_wave(job):
    existing = request_for(job, vms=WITH_NEW_VM)
    plan = with_origins(existing, SQL01="new")

    assert wave_vms(plan) == wave_vms(existing) - {"SQL01"} != wave_vms(existing)
    assert bill_of_materials(plan) == bill_of_materials(existing)
    assert purchase_lines(plan)["new_vms"].quantity == {"A": 1}
    assert "SQL01" in text_of(step_named(plan, "create-new-vms"))
    assert "You will create one new VM" in solution(plan)
    assert "We will create one new VM" in solution(plan, "new_vms")


@for_both_migrations
@pytest.mark.parametrize(("origin", "needs_another"), [("new", True), ("physical", False)])
def test_new_domain_controller_cannot_stand_in_during_a_wave(job, origin, needs_another):
    vms = f"DC01: 1 x 2/4/80 physical; DC02: 1 x 2/4/80 {origin}; Web: 7 x 2/8/120"

    tasks = change_plan(request_for(job, vms=vms, domain_controllers="inside")).tasks

    assert any(isinstance(task.work, AddTemporaryController) for task in tasks) == needs_another


@pytest.mark.parametrize(
    ("job", "original"),
    [("hyper_v_migration", "physical server"), ("vmware_migration", "original VM or server")],
)
def test_rollback_starts_the_physical_server_among_vms(job, original):
    plan = request_for(job, vms="Web: 7 x 2/8/120; Imaging: 1 x 4/24/3000 physical")

    (wave,) = (task for task in change_plan(plan).waves if task.work.vms == ("Imaging",))

    assert "start the physical servers" in wave.way_back
    assert "VMware Tools" not in wave.way_back
    assert f" rollback starts the {original}," in proposal_text(plan)
    assert "physical server's final backup as a VM" in text_of(*steps(plan))


def test_physical_server_in_a_wave_of_vms_has_its_own_rollback_and_backup():
    plan = request_for("vmware_migration", vms="Web: 7 x 2/8/120; Imaging: 1 x 4/24/100 physical")
    migration = replace(plan.migration or MigrationChoices(), method="instant_recovery")
    plan = replace(plan, migration=migration)

    (wave,) = (task for task in change_plan(plan).waves if "Imaging" in task.work.vms)

    assert len(wave.work.vms) > 1
    assert "For Imaging, start the physical server" in wave.way_back
    assert "physical server's final backup" in text_of(step_named(plan, "convert-vms"))


@pytest.mark.parametrize(
    ("job", "vms", "sources"),
    [
        ("hyper_v_migration", "Web: 7 x 2/8/120", []),
        ("hyper_v_migration", "Web: 7 x 2/8/120; DB: 1 x 2/8/80 physical", ["physical server"]),
        ("vmware_migration", "Web: 7 x 2/8/120", ["existing hosts"]),
        ("vmware_migration", "Web: 7 x 2/8/120; DB: 1 x 2/8/80 physical", SOURCES),
    ],
)
def test_supplied_backup_covers_what_the_waves_restore(job, vms, sources):
    text = text_of(step_named(with_backup(request_for(job, vms=vms)), "test-backup"))

    assert [source for source in SOURCES if source in text] == sources


def test_origin_means_nothing_in_a_new_cluster():
    plan = request_for("new_cluster", vms=WITH_NEW_VM)

    assert proposal_text(with_origins(plan, SQL01="new", DB="physical")) == proposal_text(plan)


def test_priced_purchase_does_not_count_as_the_price_of_the_work():
    plan = with_second_site(request_for())
    phases = tuple(replace(phase, days={}) for phase in offer_for({"A": plan}).phases)

    proposal = prepared(plan, "recovery_setup", phases=phases).proposal

    assert [price.reason for price in proposal.open] == ["work"]


@for_every_job
def test_supplied_backup_is_described_and_is_not_the_clients_prerequisite(job):
    plan = with_backup(request_for(job), days=14, months=6, change_percent=3)

    text, lines = proposal_text(plan), purchase_lines(plan)

    for value in ("14 days", "6 months", "3%", f"{backup_tb(plan)} TB"):
        assert value in text
    assert Clause.NO_BACKUP.value not in text
    assert "You will set up backups" not in text
    assert "A backup system" not in text_of(*sheets_of(plan))
    assert (lines["backup_server"].quantity, lines["backup_licenses"].quantity) == (
        {"A": 1},
        {"A": 9},
    )


def test_backup_takes_six_hours_once_in_every_kind_of_work():
    def minutes(plan):
        return sum(task.minutes for task in change_plan(plan).tasks)

    inherited = replaced(with_backup(today()))

    for plan in (request_for(), replaced(today())):
        assert minutes(with_backup(plan)) - minutes(plan) == 360
    assert minutes(inherited) == minutes(replaced(today()))
    assert "backup_server" not in purchase_lines(inherited)


def test_change_that_only_adds_a_backup_has_a_task_and_purchases():
    plan = with_backup(start_change(today()))

    (task,) = (task for task in change_plan(plan).tasks if task.kind == "set_up_backup")

    assert task.needs_delivery
    assert [quantity for quantity, _ in purchases(plan)] == [1, 6]
    assert "backup" in chapters(plan)[""].partition("propose")[2][:80]


def test_prices_and_order_lists_of_several_clusters_have_the_same_backup_servers():
    plan = plan_of_clusters({"Main": with_backup(request_for()), "DMZ": with_backup(request_for())})

    listed = [line.quantity for line in bill_of_materials(plan) if line.item == "Backup server"]

    assert purchase_lines(plan)["backup_server"].quantity == {"A": sum(listed)}


def test_own_lines_appear_in_the_solution_unless_they_are_optional():
    sold = (own_line("hardware", "UPS 3 kVA"), own_line("services", "Training", optional=True))

    text = solution(request_for(), *sold)

    assert "UPS 3 kVA" in text
    assert "Training" not in text


def test_sold_lines_contradict_no_exclusion():
    sold = (own_line("yearly", "Peace of mind"), own_line("yearly", "Veeam Essentials"))

    offer = prepared(request_for(), *sold, scope=Scope()).proposal.offer

    assert Clause.NO_OPERATIONS.value not in offer.exclusions
    (backup,) = (text for text in offer.exclusions if text.startswith(Clause.NO_BACKUP.value))
    assert "Veeam Essentials" in backup


def test_backup_that_is_only_a_price_line_is_pointed_out():
    plan, line = request_for(), own_line("hardware", "Backup server, 20 TB")

    def notes(design):
        result = prepared(design, line)
        return [text for text in remarks(result.proposal.offer, result) if line.name in text]

    assert len(notes(plan)) == 1
    assert notes(with_backup(plan)) == []


@for_every_job
def test_clients_backups_are_due_before_the_acceptance_tests(job):
    plan = request_for(job)

    (assumption,) = (
        text for text in prepared(plan).proposal.offer.assumptions if "backups" in text
    )

    assert "acceptance tests" in assumption
    assert re.search("A backup system[^:]* acceptance tests", text_of(*sheets_of(plan)))


def test_sheet_lists_rehearsals_only_if_the_proposal_asks_for_them():
    for job, is_asked in (("vmware_migration", True), ("hyper_v_migration", False)):
        plan = request_for(job)

        assert ("Rehearses" in proposal_text(plan)) is is_asked
        assert ("rehearse" in text_of(*sheets_of(plan))) is is_asked


@pytest.mark.parametrize("keys", ["A", "AB"])
def test_no_placeholder_is_printed(keys):
    assert re.findall(r"\{\w+\}", proposal_text(dict.fromkeys(keys, request_for()))) == []


@pytest.mark.parametrize(
    ("group", "name", "kind"),
    [
        ("services", "Disaster recovery setup and test", "recovery_setup"),
        ("services", "Hyper-V Replica", "recovery_setup"),
        ("services", "Disaster recovery workshop", None),
        ("services", "Veeam Backup & Replication setup", None),
        ("services", "Create 2 new VMs", "new_vms"),
        ("services", "Deploy antivirus agent to all VMs", None),
        ("yearly", "Veeam Data Platform", "backup_licenses"),
        ("yearly", "Veeam Backup for Microsoft 365", None),
        ("hardware", "Backup server for Veeam", "backup_server"),
        ("hardware", "Rail kit for backup server", None),
        ("hardware", "Backup server rail kit", None),
        ("services", "Deploy VM templates", None),
        ("services", "Hyper-V Replica training", None),
        ("hardware", "DR server R660", "recovery_host"),
        ("hardware", "UPS for the DR host", None),
    ],
)
def test_own_line_covers_only_what_it_names(group, name, kind):
    assert listed_kind(own_line(group, name)) == kind


def test_further_replicas_at_the_same_site_need_no_second_host():
    more = replace(BOOKS, vms=("Ledger", "Desk"))
    elsewhere = replace(BOOKS, name="Desks", vms=("Desk",), target="Cellar")

    assert "recovery_host" not in purchase_lines(with_groups(today(BOOKS), more))
    assert "recovery_host" in purchase_lines(with_groups(today(BOOKS), BOOKS, elsewhere))


def test_solution_says_who_provides_an_unpriced_backup_server():
    plan = with_backup(request_for())

    assert "You will provide the backup server" in solution(plan, "backup_licenses")
    assert "You will provide" not in solution(plan, "backup_server", "backup_licenses")


def test_clients_own_backups_name_the_cluster_that_has_none_of_ours():
    plan = plan_of_clusters({"Main": with_backup(request_for()), "DMZ": request_for()})

    assert "You will set up backups for DMZ" in proposal_text(plan)
    assert "The backups let you" not in proposal_text({"A": plan, "B": plan})


@pytest.mark.parametrize("is_change", [False, True])
def test_recovery_site_has_one_owner_for_each_part(is_change):
    plan = with_groups(today(), BOOKS) if is_change else with_second_site(request_for())

    unsold = prepared(plan).proposal.offer
    sold = prepared(plan, "recovery_host", "recovery_license").proposal.offer

    assert any("host" in duty for duty in unsold.duties.client)
    assert not any("host" in duty for duty in sold.duties.client)
    assert not any("recovery" in text for text in sold.exclusions)
    assert any("domain controller there" in text for text in sold.assumptions)


def test_second_site_states_how_long_the_initial_replication_takes():
    assert "initial replication takes about" in solution(with_second_site(request_for()))


def test_off_site_copy_is_excluded_unless_a_line_sells_it():
    plan, line = with_backup(request_for()), own_line("yearly", "Off-site cloud backup copy, 5 TB")

    def is_excluded(*sold):
        return any("off-site" in text for text in prepared(plan, *sold).proposal.offer.exclusions)

    assert is_excluded()
    assert not is_excluded(line)


def test_domain_controller_that_is_sold_is_not_the_clients_to_provide():
    line = own_line("hardware", "Small server", supplies="domain_controller")

    assert "with a domain controller outside" in proposal_text(request_for())
    assert "domain controller outside" not in chapters(request_for(), line)["Assumptions and terms"]


def test_order_of_work_keeps_the_second_site_out_of_the_last_wave():
    plan = with_second_site(request_for())
    first, last = (step_named(plan, key).number for key in ("prepare-replica", "test-recovery"))

    assert f"steps {first} to {last} after its window" in plan_text(plan)
