"""Running clusters with faults."""

from dataclasses import replace

from planner.engine.core.running.ownership import as_today
from planner.engine.schema import Observation
from tests.support.builders import example

SEEN_ON = "2026-12-23"


def fault(kind, subject, **values):
    return Observation(kind=kind, subject=subject, on=SEEN_ON, **values)


WITNESS = fault("witness_offline", "quorum/witness")
NO_STORAGE = fault("storage_disconnected", "nodes/HV02")
NODE_DOWN = fault("node_down", "nodes/HV02")
DEAD_NIC = fault("link_down", "nodes/HV02/nics/SET-2")
TYPED = fault("other", "cluster", detail="Dana unplugged a power supply")


def cluster_with(*faults, plan=None):
    """Return a cluster whose report found the faults. By default, it has two sound nodes."""
    return replace(
        as_today(plan or example("iscsi-2node-2025")),
        scenario="existing_cluster",
        observed=faults,
        health_checked_on=SEEN_ON,
        health_source="report",
    )
