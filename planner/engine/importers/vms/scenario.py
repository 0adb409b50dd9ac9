"""Decides from a VM export whether a plan is a migration from VMware."""

from planner.engine.importers.vms.inventory import Inventory
from planner.engine.schema.fields import Scenario

VMWARE_TOOL, HYPER_V_TOOL = "RVTools", "HyperVToolsX"  # other tools and lists can describe either


def scenario_after_import(scenario: Scenario | None, inventory: Inventory) -> Scenario | None:
    """Return the scenario of a plan into which ``inventory`` is imported.

    An export from VMware sets a scenario that is not set yet, and never overrides the user's.
    """
    return scenario or ("vmware_migration" if VMWARE_TOOL in inventory.source else None)


def is_from_hyper_v(inventory: Inventory) -> bool:
    return inventory.source == HYPER_V_TOOL
