"""Tests the documents of a planned change to a running cluster."""

import io
from dataclasses import replace

import docx
import pytest
from openpyxl import load_workbook
from pypdf import PdfReader

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.guesses import open_guesses
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import add_node, upgrade_windows
from planner.engine.diagrams.cluster.labels import SPEC
from planner.engine.documents.build_plan import annex
from planner.engine.documents.build_progress import build_state, step_progress
from planner.engine.documents.build_workbook.workbook import register_workbook
from planner.engine.documents.content.blocks import TEXT_WIDTH_MM, Panels, Table
from planner.engine.documents.content.document_info import Attempt
from planner.engine.documents.content.one_page import MM_PER_POINT
from planner.engine.documents.content.steps import StepBlock
from planner.engine.documents.netbox.mapping import netbox_objects
from planner.engine.documents.open_questions import due_questions
from planner.engine.documents.printing import build_plan_document
from planner.engine.documents.proposal.english.change_downtime import client_downtime
from planner.engine.documents.word.writer import write_word
from planner.engine.rules import check
from tests.documents.change_steps.changes import CHANGES, change, sound
from tests.documents.chapters.work.reading import blocks_of, kit_scripts, steps_of, text_of
from tests.documents.conftest import INFO, ISSUED
from tests.documents.corpus import texts_of
from tests.documents.proposal.reading import no_pictures
from tests.support.kept_hosts import fully_validated

pytestmark = pytest.mark.slow


def sheet_rows(plan):
    tables = blocks_of(plan, Table, "preparation")
    return [[cell.text for cell in row] for table in tables for row in table.rows]


@pytest.mark.parametrize("name", CHANGES)
def test_change_plan_prints_every_step_and_assumption_and_has_no_build_scripts(name):
    plan = change(name)
    document = build_plan_document(plan, INFO)
    text = " ".join(texts_of(document))
    body = [block for section in document.sections for block in section.body]
    blocks = [each for each in body if isinstance(each, StepBlock) and each.number[:1].isdigit()]
    tables = [each for each in body if isinstance(each, Table)]
    numbers = {block.number for block in blocks}
    box_count = sum(len(block.boxes) for block in blocks)
    checks = [[cell.text for cell in row] for table in tables for row in table.rows]

    assert len(numbers) == len(blocks) > 0
    assert numbers <= {step.number for step in steps_of(plan)}
    assert box_count == sum(len(step.nodes) or 1 for step in steps_of(plan))
    for confirmation in change_plan(plan).confirmations:
        assert checks.count([confirmation.statement, confirmation.how, ""]) == 1
    assert "As-built" not in text
    assert list(kit_scripts(plan)) == ["scripts/Get-ClusterReport.ps1"]


@pytest.mark.parametrize("scenario", [None, "new_cluster", "hyper_v_migration"])
def test_no_scenario_turns_a_change_into_an_installation(scenario):
    plan = replace(change("drawn"), scenario=scenario)

    assert "Install Windows" not in text_of(plan)
    assert list(kit_scripts(plan)) == ["scripts/Get-ClusterReport.ps1"]


@pytest.mark.parametrize("part", ["summary", "build"])
def test_approver_and_engineer_both_get_the_assumptions_and_the_notice(part):
    text = text_of(change("drawn"), part)

    assert "Live migration works in both directions." in text
    assert text.count("not been run on Windows") == 1


def test_change_plan_says_what_changes_and_what_a_task_needs():
    text = text_of(change("drawn"))

    assert "A new switch, two adapter cards and more memory" in text
    assert "256 GiB of memory, one card, cables and console access." in text


def test_published_change_plan_can_be_verified():
    assert "https://plans.example.com/verify/2/" in text_of(change("drawn"), info=ISSUED)


def test_network_sheet_has_the_old_temporary_and_new_values_of_what_changes():
    rows = {name: values for name, *values in sheet_rows(change("drawn"))}

    assert rows["LAN-A to LAN-B"][:5] == [
        "None",
        "Also VLAN 14",
        "2 cables",
        "LAN network and VLAN 12*",
        "10\u202fGbit/s",
    ]
    assert rows["HD-HV2 NIC6"] == [
        "LAN-A port 12*",
        "VLAN 14",
        "LAN-A port 12",
        "LAN network, tagged VLAN 12*",
        "10\u202fGbit/s",
        "4",
    ]
    assert {"SAN01 A0", "HD-HV1 NIC5"}.isdisjoint(rows)


def test_each_port_channel_is_removed_during_the_visit_of_its_own_node():
    plan = change("lacp_to_set")
    visits = [task for task in change_plan(plan).tasks if task.kind == "visit_node"]

    channels = {(row[0].split()[0], row[-1]) for row in sheet_rows(plan) if "LACP" in row[1]}

    assert channels == {(task.subject, str(task.number)) for task in visits} != set()
    assert "For the storage team" not in text_of(plan)


def test_repeated_step_refers_to_one_with_the_same_commands():
    plan = upgrade_windows(with_value(sound(), "vms/*/virtual_tpm", True))
    _, first, second = (block for block in blocks_of(plan, StepBlock) if "TPM" in block.title)

    assert second.body == (f"Follow the instructions of step {first.number}.",)


@pytest.mark.parametrize("part", [None, "preparation", "build"])
def test_change_that_introduces_a_blocker_gets_the_reason_instead_of_steps(part):
    plan = with_value(change("drawn"), "storage/arrays/*/persistent_reservations", False)
    text = text_of(plan, part)

    assert "persistent reservations" in text
    assert "Approved by" not in text
    assert blocks_of(plan, StepBlock, part) == steps_of(plan) == []


def test_unchanged_option_has_nothing_to_do():
    assert "There is nothing to do yet" in text_of(start_change(sound()))


def test_other_processor_vendor_gets_a_build_that_spares_the_running_cluster():
    today = sound()
    plan = with_value(start_change(today), "nodes/*/processor/vendor", "amd")
    keys = [step.key.partition(":")[0] for step in steps_of(plan)]
    commands = "\n".join(line for step in steps_of(plan) for line in step.commands)
    values = kit_scripts(plan)["scripts/cluster.psd1"].decode()

    assert "needs a new cluster beside the old one" in text_of(plan, "summary")
    assert "Stage B5: Cluster" in text_of(plan)
    assert "shut-down-wave" in keys
    assert {"vacate-servers", "create-vms", "live-migrate-source-vms"}.isdisjoint(keys)
    assert "new, empty LUNs" in text_of(plan, "preparation")
    assert "-NewName HD-HV3" in commands
    for in_use in ("HD-HV1", "-Name HD-CLUSTER", "'HD-CLUSTER'", "192.168.10.11"):
        assert in_use not in commands + values


def test_workbook_and_appendix_say_that_the_cluster_is_only_planned():
    plan = change("drawn")
    book = load_workbook(io.BytesIO(register_workbook(plan, INFO.made_on)))

    assert {sheet.oddHeader.center.text for sheet in book} == {"Planned"}
    assert book["Build steps"].max_row == len(steps_of(plan)) + 1
    assert "Bill of materials" in book
    assert "as planned" in dict(annex(plan, check(plan), INFO).facts)["Describes"]


def test_workbook_of_a_running_cluster_has_assumed_values_in_italics():
    book = load_workbook(io.BytesIO(register_workbook(change("drawn").baseline, INFO.made_on)))
    italics = {cell.value: cell.font.i for sheet in book for row in sheet for cell in row}

    assert italics["192.168.10.11"]
    assert not italics["Card 2"]


def test_netbox_export_marks_nothing_new_or_assumed_as_active():
    items = netbox_objects(change("new_servers")).items
    active = [
        item.name
        for group in items.values()
        for item in group.values()
        if item.initial.get("status") == "active"
    ]

    assert active == ["192.168.10.0/24"]


def test_progress_of_a_removed_task_does_not_count_for_a_step_with_the_same_title():
    plan = change("drawn")
    step = next(step for step in steps_of(plan) if step.key.startswith("fit-parts"))
    time = "2026-11-20T10:00"
    done = Attempt(step.number, step.title, "", "", time, time, "done", "", "", step.key)

    assert build_state(step_progress(plan, [done])).done == 1
    assert build_state(step_progress(plan, [done._replace(key="fit-parts:HV9")])).done == 0


def test_word_file_has_the_same_steps():
    plan = change("drawn")
    word = docx.Document(io.BytesIO(write_word(build_plan_document(plan, INFO), no_pictures)))

    titles = [line.text for line in word.paragraphs if line.style.name == "Step Title"]
    assert [title.partition(" ")[0] for title in titles] == [
        block.number for block in blocks_of(plan, StepBlock)
    ]


@pytest.mark.parametrize("paper", ["a4", "letter"])
def test_only_open_questions_take_a_summary_to_a_second_page(setter, paper):
    def page_texts(document):
        pages = PdfReader(io.BytesIO(setter.document(document))).pages
        return [" ".join(page.extract_text().split()) for page in pages]

    info = replace(INFO, paper=paper)
    assert len(page_texts(build_plan_document(change("drawn").baseline, info, "summary"))) == 1
    for plan in (change("drawn"), change("new_servers")):
        first, second = page_texts(build_plan_document(plan, info, "summary"))

        questions = due_questions(check(plan), "order")
        caption = f"{len(questions)} open questions"
        assert caption in first or second.startswith(f"Approval {caption}")
        assert second.index(questions[-1].text) < second.lower().index("approved by")


def test_rollback_refers_to_the_steps_that_also_end_its_task():
    undo = [block for block in blocks_of(change("drawn"), StepBlock) if "U4." in block.number]

    assert (undo[-1].number, undo[-1].body) == ("U4.7", ("Follow steps 4.9 to 4.12.",))


def test_no_drain_is_drawn_for_a_node_that_the_trial_has_emptied():
    assert blocks_of(change("new_servers"), Panels, "build") == []
    assert len(blocks_of(change("drawn"), Panels, "build")) == 1


def test_no_heading_orders_an_assumed_installation_option():
    titles = [step.title for step in steps_of(change("upgrade")) if step.key.startswith("install:")]

    assert titles == ["Install Windows Server 2025"] * 2


def test_labels_of_a_task_drawing_are_legible_in_half_the_page():
    (figure,) = blocks_of(change("drawn"), Panels, "build")[0].panels[1].body
    width, height = figure.size

    scale = min(TEXT_WIDTH_MM / 2 / width, figure.max_height_mm / height)

    assert SPEC.size * scale / MM_PER_POINT >= 7


def test_subtitle_names_an_upgrade_that_comes_with_new_servers():
    plan = replace(change("new_servers"), windows_server="2025")

    assert "upgrade to Windows Server 2025" in build_plan_document(plan, INFO, "summary").subtitle


@pytest.mark.parametrize(("place", "is_needed"), [("inside", True), ("outside", False)])
def test_approver_learns_that_the_full_validation_needs_a_domain_controller(place, is_needed):
    plan = fully_validated(add_node(sound(domain_controllers=place)))

    for text in (text_of(plan, "summary"), client_downtime(change_plan(plan))):
        assert ("must first run outside the cluster" in text) is is_needed


def test_approval_page_lists_a_virtual_tpm_as_a_risk_only_if_no_step_copies_its_certificates():
    today = with_value(sound(), "vms/*/virtual_tpm", True)
    without_drain = with_value(start_change(today), "live_migration/simultaneous", 4)

    assert "TPM" not in text_of(upgrade_windows(today), "summary")
    assert "TPM" in text_of(without_drain, "summary")


@pytest.mark.parametrize("name", ["upgrade", "new_servers"])
def test_approval_page_lists_every_assumption_above_the_signature(name):
    plan = change(name)
    above, _ = text_of(plan, "summary").split("Approved by")

    expected = [confirmation.statement for confirmation in change_plan(plan).confirmations]
    for guess in open_guesses(plan):
        expected += [guess.fact.question, guess.fact.otherwise or guess.statement]
    for text in expected:
        assert " ".join(text.split()) in " ".join(above.split())
