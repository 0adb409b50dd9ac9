"""Choosing another witness takes a planned witness disk out of a change."""

import pytest

from planner.engine.core.running.baseline import start_change
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.recommendation import recommend
from tests.documents.change_steps.changes import sound

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("witness", ["file_share", "cloud", "none"])
def test_recommended_disk_leaves_with_its_witness(witness):
    today = sound(witness="none")
    plan = recommend(today).plan
    assert plan.quorum.witness.volume

    plan = change_answers(plan, answers_of(plan).given(witness=witness))

    assert plan.storage == today.storage


def test_existing_disk_stays():
    plan = start_change(sound())

    changed = change_answers(plan, answers_of(plan).given(witness="cloud"))

    assert changed.storage.volumes == plan.storage.volumes
