"""Reads the chapters of a build plan."""

from planner.engine.documents.acceptance.numbered import numbered_tests
from planner.engine.documents.chapters.design.overview import overview
from planner.engine.documents.chapters.operations.procedures import procedures
from planner.engine.documents.printing import build_plan_document
from planner.engine.rules import check
from tests.documents.conftest import INFO
from tests.documents.corpus import texts_of

TWO_NODES = "example:iscsi-2node-2025"


def text_of(blocks):
    return " ".join(filter(None, texts_of(blocks)))


def summary_of(plan):
    report = check(plan)
    return text_of(overview(plan, report, INFO))


def procedure(plan, occasion):
    return " ".join(each.work for each in procedures(plan) if each.occasion == occasion)


def acceptance(plan):
    return {test.title: test for _, tests in numbered_tests(plan) for test in tests}


def blocks_of(plan, part=None):
    return tuple(
        e for section in build_plan_document(plan, INFO, part).sections for e in section.body
    )
