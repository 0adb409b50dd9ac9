"""A running cluster already has its CNO, so nobody needs to prestage one."""

from dataclasses import replace

import pytest

from planner.engine.core.paths import with_value
from planner.engine.rules import check
from tests.support.builders import example


@pytest.mark.parametrize("prestaged", [None, False])
def test_only_a_new_cluster_is_asked_about_prestaging(prestaged):
    running = with_value(example("running-2node-2022"), "cluster/prestaged", prestaged)
    new = replace(running, scenario=None)

    assert "directory.not-prestaged" in {finding.rule.id for finding in check(new).findings}
    assert "directory.not-prestaged" not in {finding.rule.id for finding in check(running).findings}
