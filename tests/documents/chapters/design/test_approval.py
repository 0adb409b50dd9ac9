"""What the approver is told before signing."""

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.design.approval import (
    ERASES_SERVERS,
    INTERRUPTS_DEVICES,
    approval,
)
from planner.engine.documents.content.blocks import Text
from planner.engine.rules import check
from tests.support.owned import ARRAYS, SERVERS, SWITCHES, owning


@pytest.mark.parametrize(
    ("owned", "expected"),
    [
        ((), []),
        ((SERVERS,), [ERASES_SERVERS]),
        ((ARRAYS,), [INTERRUPTS_DEVICES]),
        ((SWITCHES,), [INTERRUPTS_DEVICES]),
    ],
)
def test_approver_learns_what_the_build_does_to_hardware_in_use(owned, expected):
    plan = owning(quick_start({}), *owned)

    blocks = approval(plan, check(plan), ()).body

    assert [e for e in (ERASES_SERVERS, INTERRUPTS_DEVICES) if Text(e) in blocks] == expected
