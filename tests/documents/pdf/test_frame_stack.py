"""Tests that the printing's deep recursion does not map and unmap memory for its call frames."""

import resource

import pytest

from planner.engine.documents.pdf.frame_stack import call_with_reserved_stack

pytestmark = pytest.mark.everyday


def descend(depth):
    return descend(depth - 1) + 1 if depth else 0


def page_faults():
    return resource.getrusage(resource.RUSAGE_SELF).ru_minflt


def test_repeated_recursion_reuses_its_memory():
    repeats = 500
    before = page_faults()

    calls = call_with_reserved_stack(lambda: sum(descend(600) for _ in range(repeats)))

    assert page_faults() - before < repeats
    assert calls == 600 * repeats
