"""Tests that the build plan and the kit warn that their commands have not been run on Windows."""

import pytest

from planner.engine.documents.build_steps.script_folder import script_folder
from planner.engine.documents.chapters.work.build_steps import stages
from planner.engine.documents.content.blocks import Callout
from planner.engine.rules import check
from tests.documents.conftest import INFO
from tests.documents.corpus import document_named, plan_named, texts_of

NAME = "example:iscsi-2node-2025"
NOTICE = "not been run on Windows"


def test_build_plan_warns_once_before_the_first_step():
    plan = plan_named(NAME)
    first, *_ = next(stages(plan, check(plan), INFO)).body

    assert isinstance(first, Callout)
    assert NOTICE in first.text
    assert sum(NOTICE in text for text in texts_of(document_named(NAME))) == 1


@pytest.mark.parametrize("name", [NAME, f"existing_cluster:{NAME}"])
def test_kit_readme_warns_once_before_the_first_script(name):
    readme = script_folder(plan_named(name))["README.txt"].decode()

    assert readme.count(NOTICE) == 1
    assert readme.index(NOTICE) < readme.index(".ps1")
