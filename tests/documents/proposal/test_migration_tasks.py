"""Tests that the proposal for a migration shows the dated tasks of its plans."""

import random
from dataclasses import replace

import pytest

from planner import cli
from planner.engine import plan_json
from planner.engine.change_plan import dated_clusters, dated_tasks
from planner.engine.core.text.formatting import hours
from planner.engine.documents.content.blocks import Table
from planner.engine.documents.proposal.dated_work import with_dated_phases
from planner.engine.documents.proposal.english.migration import migration
from planner.engine.documents.proposal.preparation import prepare, remarks
from planner.engine.documents.proposal.proposal import earliest_dates, with_schedule
from planner.engine.offers import offer_json
from planner.engine.offers.clauses import Clause
from planner.engine.offers.clusters import plan_of_clusters
from planner.engine.offers.schema import Migration, MoveWave, Offer, Phase, Scope
from planner.engine.schema import Application, MigrationChoices, OldHost
from tests.change_plan.migrations import vm
from tests.documents.proposal.owned_clusters import prepared
from tests.documents.proposal.reading import word_text
from tests.documents.proposal.scheduled_work import SATURDAYS, client_page, moving, rows_of
from tests.documents.proposal.texts import INFO, sections, text_of
from tests.support.offers import TODAY, offer_for


def task_tables(proposal):
    return [block for block in migration(proposal) if isinstance(block, Table)]


@pytest.mark.parametrize(
    ("scenario", "method"),
    [("vmware_migration", "Restore from backup"), ("hyper_v_migration", "Live migration")],
)
def test_every_wave_has_its_date_method_and_downtime(scenario, method):
    plan = moving(scenario)
    proposal = prepared(plan).proposal
    change = dated_tasks(plan, proposal.task_dates)

    (table,) = task_tables(proposal)

    assert len(table.rows) == len(change.tasks)
    assert method in table.note
    for task in change.waves:
        minutes = task.downtime_minutes
        downtime = f"About {hours(minutes / 60)}" if minutes else "None expected"
        expected = [task.when, str(len(task.work.vms)), downtime]
        assert rows_of(table)[task.number - 1][1:] == expected
    phase = proposal.phases[-2]
    assert phase.start <= change.waves[0].starts_on
    assert phase.end == change.retirement.ends_on
    assert task_tables(client_page(plan).proposal) == [table]


def test_overrun_unsupported_guests_and_who_remediates_are_named():
    plan = moving(vms="4 x 2/8/100, 1 x 4/16/4000")
    small, large = plan.vms
    vms = (
        replace(small, name="Till", guest_os="Red Hat Enterprise Linux 5 (64-bit)"),
        large,
    )
    plan = replace(plan, vms=vms, work=SATURDAYS)

    found = sections(plan)

    (table,) = task_tables(prepared(plan).proposal)
    (overlong,) = (row for row in table.rows if row[-1].tone == "bad")
    assert overlong[2].text == "1"
    assert "One wave does not fit" in text_of(*found[""])
    for blocks in (found["Project plan"], client_page(plan).schedule_notes):
        rows = [row for block in blocks if isinstance(block, Table) for row in rows_of(block)]
        (row,) = (row for row in rows if "Red Hat Enterprise Linux 5" in row[0])
        assert row[1:] == ["4", "You"]


def test_options_share_a_table_only_if_their_tasks_are_alike():
    plans = {"A": moving(), "B": moving(), "C": replace(moving(), work=SATURDAYS)}

    proposal = prepare(offer_for(plans), plans, INFO).proposal

    assert len(task_tables(proposal)) == 2
    assert proposal.phases[-2].end == dated_tasks(plans["C"], proposal.task_dates).ends_on


def test_clusters_are_migrated_on_one_calendar():
    clusters = {"North": moving(), "South": moving(vms="5 x 2/8/100")}

    proposal = prepared(plan_of_clusters(clusters), migration=Migration()).proposal

    changes = dated_clusters(list(clusters.values()), proposal.task_dates)
    (table,) = task_tables(proposal)
    dates = [row[1] for row in rows_of(table) if row[1]]
    assert dates == [task.when for change in changes for task in change.tasks]
    assert sum(wave.systems for wave in proposal.offer.migration.waves) == 17
    assert proposal.phases[-2].end == changes[-1].ends_on


def test_very_many_waves_are_summarized_by_month():
    plan = replace(moving(vms="130 x 1/1/10"), migration=MigrationChoices(max_vms_per_wave=1))

    (table,) = task_tables(prepared(plan).proposal)

    assert len(table.rows) < 20
    assert sum(int(row[2]) for row in rows_of(table) if row[2]) == 130


def test_declined_migration_has_no_waves():
    proposal = prepared(moving(), scope=Scope(migration=False)).proposal

    assert migration(proposal) == ()
    assert proposal.phases[-2] == prepared(moving()).proposal.phases[-3]


def test_waves_in_an_offer_file_are_printed_with_a_note_to_the_author():
    waves = (MoveWave(name="Everything", day="2027-06-03", systems=12),)

    result = prepared(moving(), migration=Migration(waves=waves))

    (table,) = task_tables(result.proposal)
    assert rows_of(table) == [["1 Everything", "3 Jun", "12"]]
    assert any("migration.waves" in remark for remark in remarks(Offer(), result))


def test_live_waves_are_not_promised_outside_working_hours():
    assumptions = prepared(moving("hyper_v_migration")).proposal.offer.assumptions

    assert Clause.MIGRATION_HOURS.value not in assumptions


def test_client_page_does_not_name_the_existing_hosts():
    hosts = (OldHost(name="10.20.0.7"),)
    plan = replace(moving("hyper_v_migration"), migration=MigrationChoices(hosts=hosts))

    assert "10.20.0.7" not in text_of(*client_page(plan).migration)


def test_client_page_names_applications_but_no_source_folder():
    in_folder = [vm(name, 600, folder="Merger talks") for name in ("Oak", "Elm")]
    vms = (vm("Small", 5), *in_folder, vm("Ash", 600), vm("Fir", 600))
    choices = MigrationChoices(applications=(Application(name="Payroll", vms=("Ash", "Fir")),))

    text = text_of(*client_page(replace(moving(), vms=vms, migration=choices)).migration)

    assert "Payroll" in text
    assert "Merger talks" not in text


def test_renewal_is_stated_for_an_option_that_is_not_recommended():
    plan = replace(moving(), migration=MigrationChoices(vmware_ends_on="2027-04-20"))

    found = sections({"A": plan, "B": replace(plan, work=SATURDAYS)})

    assert "With option A, the hosts that we replace will need no" in text_of(*found[""])
    assert text_of(*found["Migration from VMware"]).count("ends on 20 April 2027") == 1


def test_every_task_is_within_a_phase_whatever_the_phases_are():
    chance = random.Random(1)  # noqa: S311 - no secret
    names = ("Design", "Delivery", "Build and test", "Migration", "On site", "Test", "Handover")
    plans = {"A": replace(moving(), work=replace(SATURDAYS, holidays="DE-BY"))}
    for _ in range(200):
        phases = tuple(
            Phase(name=name, weeks=chance.choice((None, 0, 0.5, 3)))
            for name in chance.sample(names, chance.randint(1, 5))
        )
        offer = Offer(phases=phases, scope=Scope(migration=True))
        dates = earliest_dates(offer, plans, TODAY)

        dated = with_dated_phases(with_schedule(offer, plans, TODAY), plans, dates).phases

        for task in dated_tasks(plans["A"], dates).tasks:
            first, last = str(task.starts_on), str(task.ends_on)
            assert any(phase.starts_on <= first <= last <= phase.ends_on for phase in dated), phases


@pytest.mark.slow
def test_command_writes_the_waves_to_a_word_file(tmp_path):
    plan = replace(moving(), work=SATURDAYS)
    offer_file, plan_file, output = (tmp_path / name for name in ("o.json", "p.json", "p.docx"))
    offer_file.write_text(offer_json.dumps(offer_for({"A": plan})))
    plan_file.write_text(plan_json.dumps(plan))

    assert (
        cli.main(["proposal", str(plan_file), "--offer", str(offer_file), "-o", str(output)]) == 0
    )

    paragraphs = word_text(output.read_bytes())
    assert "27 March 2027" in paragraphs
    assert any("Restore from backup" in paragraph for paragraph in paragraphs)
