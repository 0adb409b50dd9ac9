"""Fixes that switch the network setup method to Network ATC or to build scripts."""

from dataclasses import replace

from planner.engine.analysis.network_atc import with_network_atc
from planner.engine.core.plan import Plan
from planner.engine.rules.fixes.base import fix


@fix(title="Use Network ATC", resolves=("atc.fits", "atc.virtual-switch"))
def use_network_atc(plan: Plan, subject: str) -> Plan | None:
    """Select Network ATC, and adjust the virtual switches to match those that it creates."""
    new = with_network_atc(plan)
    return None if new == plan else new


@fix(
    title="Configure networking with scripts",
    resolves=(
        "atc.fits",
        "atc.too-early",
        "atc.existing-cluster",
        "atc.type-twice",
        "atc.unlike-nics",
        "atc.host-network",
    ),
)
def network_by_script(plan: Plan, subject: str) -> Plan | None:
    return None if plan.network_setup == "scripts" else replace(plan, network_setup="scripts")
