"""Tests for what the build plan says about a VM that cannot leave its node."""

from dataclasses import replace

import pytest

from planner.engine.designer.answering import derive
from planner.engine.designer.questions.answers import default_answers
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.rules import check
from tests.documents.corpus import texts_of

pytestmark = pytest.mark.slow


def text_with(**values):
    plan = derive(default_answers(nodes=3))
    plan = replace(plan, vms=(*plan.vms, replace(plan.vms[0], name="CAD-LIC", count=1, **values)))
    return " ".join(texts_of(build_plan(plan, check(plan), DocumentInfo(made_on="2026-12-26"))))


@pytest.mark.parametrize(
    ("values", "is_tied", "is_host_assumed"),
    [
        ({}, False, False),
        ({"local_device": "PCIe card"}, True, True),
        ({"local_device": "PCIe card", "owners": ("HV02",)}, True, False),
    ],
)
def test_updating_step_and_failure_table_account_for_tied_vm(values, is_tied, is_host_assumed):
    text = text_with(**values)

    assert ("Updating cannot move CAD-LIC to another node" in text) == is_tied
    assert ("whichever node has the local device" in text) == is_host_assumed
