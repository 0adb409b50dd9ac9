"""Running clusters whose VMs are replicated to another site."""

from dataclasses import replace
from functools import cache

import pytest

from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.schema import RecoveryGroup
from planner.engine.schema.health import Observation
from tests.change_plan.replacements import ANSWERS
from tests.support.running import running_cluster

BOOKS = RecoveryGroup(
    name="Books",
    vms=("Ledger",),
    lost_minutes=10,
    down_hours=4,
    target="Depot",
    changed_gib_per_day=100,
    line_mbps=100,
)
EVERYTHING = RecoveryGroup(name="Everything", method="hyper_v_replica")
FAULT = Observation(kind="witness_offline", subject="quorum/witness", on="2026-11-02")


beside_a_fault = pytest.mark.parametrize("faults", [(), (FAULT,)], ids=["healthy", "faulty"])


@cache
def today(*groups, faults=(), version="2016"):
    vms = "Shop: 4 x 2/4/200; Desk: 1 x 4/16/100; Ledger: 1 x 4/16/500"
    cluster = running_cluster(**ANSWERS | {"vms": vms, "windows_server": version})
    return replace(cluster, recovery=groups, observed=faults)


def with_groups(cluster, *groups):
    return replace(start_change(cluster), recovery=groups)


@cache
def replaced(cluster):
    request = ChangeRequest(frozenset({"servers", "array"}), windows_server="2025")
    return apply_request(cluster, request)
