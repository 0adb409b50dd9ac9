"""Tests that advice and documents use what the client said, and claim no more than is known."""

from dataclasses import replace

from planner.engine.analysis.capacity.array_space import array_spaces
from planner.engine.change_plan.guesses import open_guesses
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.paths import change_part, with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.core.workload.vms import AVERAGE_VM_NAMES
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.planned_changes import add_node, replace_array
from planner.engine.designer.questions.volumes import VolumeRow
from planner.engine.documents.build_steps.guesses import Guess
from planner.engine.documents.change_chapters import team_values
from planner.engine.documents.change_steps.blanks import with_guesses
from planner.engine.documents.chapters.design.summary_failures import failures_by_kind
from planner.engine.recommendation import recommend
from planner.engine.rules import RULES
from planner.engine.schema import Observation
from tests.recommendation.designs import client_cluster, keys

FULL = {"CSV01": "8 TB, 8% free"}


def guess_keys(plan):
    return {guess.fact.key for guess in open_guesses(plan)}


def test_storage_sheet_lists_volumes_that_name_no_array():
    plan = client_cluster()
    reported = with_value(plan, "storage/volumes/*/array", None)

    assert team_values.volumes(reported) == team_values.volumes(plan)
    assert team_values.serial_numbers(reported) == team_values.serial_numbers(plan)


def test_volume_that_is_full_today_is_no_forecast_in_a_change():
    today = client_cluster(volumes=FULL)
    check = RULES["space.volume-nearly-full"].check

    (problem,) = check(today)
    assert list(check(start_change(today))) == [problem]


def test_known_free_space_allows_an_extension_without_the_capacity():
    today = client_cluster(storage="iSCSI, 2 controllers", volumes=FULL, array_free="5 TiB")

    assert array_spaces(today)[0].spare_gib == 5120
    assert "space" in keys(recommend(today))


def test_names_of_average_vms_are_blanks_in_commands():
    today = client_cluster()
    vms = (replace(today.vms[0], name=AVERAGE_VM_NAMES[0]),)
    change = start_change(replace(today, vms=vms, assumed=()))

    assert isinstance(with_guesses(change, change).vms[0].name, Guess)


def test_entered_size_does_not_confirm_a_guessed_volume_name():
    plan = client_cluster()
    row = VolumeRow(size_gib=8000, stored_name="CSV01")

    plan = change_answers(plan, answers_of(plan).given(volumes=(row,)))

    assert answers_of(plan).volumes == (row,)
    assert is_assumed(plan, "storage", "volumes", "CSV01", "name")


def test_newer_node_makes_the_compatibility_mode_a_question():
    change = add_node(start_change(client_cluster(server="2 x Xeon Silver 4214, 256 GB")))
    newer = change_part(change, "nodes/HV04/processor", model="Xeon Silver 4510")

    assert guess_keys(newer) - guess_keys(change) == {"compatibility-mode"}


def test_moving_a_guessed_witness_makes_it_a_question():
    assert "witness" in guess_keys(replace_array(start_change(client_cluster())))


def test_failure_table_says_in_its_caption_that_it_assumes_a_repair():
    fault = Observation(kind="path_lost", subject="nodes/HV01", on="2026-12-23")

    assert "repair" in failures_by_kind(replace(client_cluster(), observed=(fault,))).caption
