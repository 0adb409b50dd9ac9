"""Tests that documents name a plan's main author and the user who released the plan."""

from dataclasses import replace

import pytest

from planner.engine.documents.chapters.design.cover import cover, facts
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.rules import check
from planner.engine.schema import Client
from planner.services.documents.metadata import document_info, main_author
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.undo import undo_save
from planner.services.releases import release_plan
from tests.support.builders import a_plan, example

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

WHOLE = example("article-fc")


def test_main_author_is_largest_contributor_not_last_editor(team, alice, bob):
    row = create_plan(team=team, plan=WHOLE, by=alice)
    row = save_plan(row=row, plan=replace(WHOLE, title="Without a typo"), version=1, by=bob)

    assert main_author(row, row.revisions.first()) == "Alice"
    assert document_info(row, row.revisions.first())["author"] == "Alice"


def test_undo_does_not_make_user_author_of_restored_content(team, alice, bob):
    empty = a_plan()
    row = create_plan(team=team, plan=empty, by=alice)
    row = save_plan(row=row, plan=replace(WHOLE, title=empty.title), version=1, by=alice)
    row = save_plan(row=row, plan=empty, version=2, by=bob)
    undo_save(row=row, by=bob, number=3)

    assert main_author(row, row.revisions.get(number=4)) == "Alice"


def test_main_author_is_user_who_filled_empty_plan_not_its_creator(team, alice, bob):
    empty = a_plan()
    row = create_plan(team=team, plan=empty, by=alice)
    filled = replace(WHOLE, title=empty.title)
    row = save_plan(row=row, plan=filled, version=1, by=bob)

    assert main_author(row, row.revisions.first()) == "Bob"


def on_the_cover(info):
    return dict(facts(WHOLE, info, cover(WHOLE, check(WHOLE), info)))


def test_cover_names_author_and_user_who_released_plan(team, alice, bob):
    row = create_plan(team=team, plan=WHOLE, by=bob)
    info = DocumentInfo(**release_plan(row=row, by=alice, status="construction").frozen)

    found = on_the_cover(info)

    assert found["Prepared by"].startswith("Bob")
    assert found["Published by"] == "Alice"


def test_cover_of_unreleased_document_omits_released_by(team, alice):
    row = create_plan(team=team, plan=WHOLE, by=alice)
    info = DocumentInfo(**document_info(row, row.revisions.first()))

    assert "Published by" not in on_the_cover(info)


def test_main_author_ignores_revisions_made_for_former_client(team, alice, bob):
    one, other = (replace(WHOLE, client=Client(name=name)) for name in ("Northwind", "Fabrikam"))
    row = create_plan(team=team, plan=one, by=alice)
    row = save_plan(row=row, plan=other, version=1, by=bob)

    assert main_author(row, row.revisions.get(number=1)) == "Alice"
    assert main_author(row, row.revisions.get(number=2)) == "Bob"
