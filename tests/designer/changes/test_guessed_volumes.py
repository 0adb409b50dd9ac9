"""Tests that a guess about a running cluster's volumes causes no blocker and no purchase."""

from dataclasses import replace

import pytest

from planner.engine.core.paths import change_part
from planner.engine.core.running.baseline import start_change
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.designer.assumptions import with_entered
from planner.engine.designer.changes.new_volumes import successor_sizes
from planner.engine.designer.questions.volumes import volume_rows
from planner.engine.recommendation import recommend
from planner.engine.rules import Level, check
from planner.web.design.storage.storage import StorageForm
from tests.designer.answering import volumes
from tests.support.purchases import answered
from tests.support.running import running_cluster

CAPACITY_RULES = (
    "storage.luns-beyond-array",
    "storage.array-too-small",
    "space.no-room-for-snapshots",
    "pool.volumes-beyond-drives",
    "pool.too-small",
)


def three_nodes(storage="iSCSI, 6200 GiB", **answers):
    return running_cluster(
        nodes=3,
        servers=None,
        server="2 x 16 cores, 384 GB",
        vms="18 x 2/4/200",
        growth="0%",
        storage=storage,
        ports=None,
        networks=None,
        witness=None,
        storage_cabling=None,
        certification=None,
        **answers,
    )


def with_sizes(plan, **sizes):
    rows = (replace(row, size_gib=sizes.get(row.stored_name)) for row in volume_rows(plan))
    return answered(plan, volumes=tuple(rows))


def with_one_guess_left(plan):
    names = [row.stored_name for row in volume_rows(plan)[:2]]
    sizes = {("storage", "volumes", name, "size_gib"): 3000 for name in names}
    return with_entered(plan, sizes)


def capacity_findings(plan):
    findings = check(plan).findings
    return {(found.level, found.missing) for found in findings if found.rule.id in CAPACITY_RULES}


def test_untouched_guess_is_dropped_once_the_real_volumes_hold_the_vms():
    plan = with_sizes(three_nodes(), CSV01=3000, CSV03=3000)

    assert volumes(plan) == [("CSV01", 3000, None), ("CSV03", 3000, None)]
    assert set(disks_by_volume(plan)) == {"csv01", "csv03"}
    assert not capacity_findings(plan)


def test_guesses_stay_while_the_real_volumes_cannot_hold_the_vms():
    assert len(volumes(with_sizes(three_nodes(), CSV01=2000))) == 3


def test_guessed_volume_with_an_entered_value_stays():
    plan = with_entered(three_nodes(), {("storage", "volumes", "CSV03", "lun_id"): 17})

    assert len(volumes(with_sizes(plan, CSV01=3000, CSV02=3000))) == 3


def test_wizard_marks_the_row_that_it_will_drop():
    form = StorageForm(three_nodes(), {"volume_1_size": "2.9", "volume_3_size": "2.9"})
    assert form.is_valid()

    form.show_result(answered(form.plan, **form.facts.changes()))

    assert [bool(row.note.text) for row in form.facts.table.rows] == [False, True, False]
    assert form.suggested["volume_3_name"] == "CSV03"


@pytest.mark.parametrize("storage", ["iSCSI, 6200 GiB", "SMB, 6200 GiB", "S2D, 8 x 960 GB"])
def test_guess_that_does_not_fit_beside_the_real_volumes_is_a_question(storage):
    plan = with_one_guess_left(three_nodes(storage))

    assert capacity_findings(plan) == {(Level.UNKNOWN, "size_gib")}
    assert capacity_findings(start_change(plan)) == {(Level.UNKNOWN, "size_gib")}


def test_full_volume_is_extended_without_buying_space_for_a_guess():
    plan = with_one_guess_left(three_nodes("iSCSI, 6800 GiB"))
    plan = with_entered(plan, {("storage", "volumes", "CSV01", "used_gib"): 2800})

    advised = recommend(plan).select(["space"]).plan

    assert advised.volume_by_name["csv01"].size_gib == 3328
    assert advised.storage.arrays[0].usable_gib == 6800


def test_real_volumes_that_do_not_fit_are_reported_beside_a_guess():
    plan = with_one_guess_left(three_nodes("iSCSI, 5000 GiB"))

    assert (Level.BLOCKER, None) in capacity_findings(plan)


def test_vms_that_exceed_the_array_are_a_risk_while_all_volumes_are_guessed():
    assert capacity_findings(three_nodes("iSCSI, 2 TB")) == {(Level.RISK, None)}


@pytest.mark.parametrize("capacity", ["6 TB", "6.5 TB"])
def test_capacity_that_fits_only_as_tib_is_a_question_until_a_volume_grows(capacity):
    plan = three_nodes(f"iSCSI, {capacity}", volumes={"A": "3 TB", "B": "3 TB"})
    change = start_change(plan)
    extended = change_part(change, "storage/volumes/A", size_gib=3200)

    assert capacity_findings(plan) == capacity_findings(change) == {(Level.UNKNOWN, "usable_gib")}
    assert capacity_findings(extended) == {(Level.BLOCKER, None)}


def test_successor_of_a_lightly_filled_volume_keeps_its_size():
    plan = change_part(running_cluster(), "storage/volumes/CSV01", size_gib=20_000)

    assert successor_sizes(plan, plan.storage.volumes)["CSV01"] == 20_000
