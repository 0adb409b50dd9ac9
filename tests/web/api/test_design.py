"""Tests that the designer runs for a program's change only if the program asks for it."""

import pytest

from planner.engine import plan_json
from planner.engine.core.paths import replace_at
from planner.engine.designer.quick_start import quick_start
from planner.services.plans.saving import create_plan
from tests.support.stored import now


@pytest.mark.parametrize(("query", "memory_gib"), [("", 384), ("?design=true", 512)])
def test_sizes_follow_only_on_request(ask, team, alice, query, memory_gib):
    row = create_plan(team=team, plan=quick_start({}), by=alice)
    body = plan_json.dumps(replace_at(now(row), ("vms", 0, "count"), 50))

    ask(alice, "PUT", f"plans/{row.code}/{query}", body, if_match='"1"')

    assert (now(row).vms[0].count, now(row).nodes[0].memory_gib) == (50, memory_gib)
