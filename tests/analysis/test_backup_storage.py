"""The estimate of a backup's storage, against the three calculators that it was derived from."""

from dataclasses import replace

import pytest

from planner.engine.analysis.backup_storage import backup_tb, repository_size
from planner.engine.core.running.baseline import start_change
from planner.engine.rules import check
from planner.engine.schema import VmSource
from tests.support.requests import request_for, with_backup
from tests.support.running import running_cluster


@pytest.mark.parametrize(
    ("used", "change", "months", "size"),
    [(800, 0.05, 0, 1480), (11_264, 0.03, 0, 17_572), (11, 0.03, 12, 28.21)],
)
def test_formula_gives_the_documented_figures(used, change, months, size):
    assert repository_size(used, change, 30, months) == pytest.approx(size, rel=0.0002)


def test_estimate_includes_growth_and_prefers_measured_data():
    plan = with_backup(request_for("new_cluster", vms="Files: 1 x 4/16/9313", growth="0%"))
    measured = replace(plan, vms=(replace(plan.vms[0], source=VmSource(used_gib=931)),))
    growing = with_backup(request_for("new_cluster", vms="Files: 1 x 4/16/9313", growth="10%"))

    assert [backup_tb(with_backup(plan, change_percent=rate)) for rate in (2, None, 10)] == [
        21,
        36,
        60,
    ]
    assert backup_tb(measured) == 4
    assert backup_tb(growing) > backup_tb(plan)


def test_backup_that_a_cluster_already_has_is_not_sized_again():
    assert backup_tb(with_backup(start_change(running_cluster()))) > 0
    assert backup_tb(with_backup(running_cluster())) == 0
    assert backup_tb(start_change(with_backup(running_cluster()))) == 0


def test_estimate_is_never_a_finding():
    plan = request_for()

    def findings(design):
        return {(finding.rule.id, finding.subject) for finding in check(design).all_findings}

    assert findings(with_backup(plan, 365, 120, 100)) <= findings(plan)
