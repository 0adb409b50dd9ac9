"""The tabs for networks, switches, node adapters and addresses, and the setup method."""

from typing import Any

from planner.engine.analysis.connections.subnets import subnet_uses
from planner.engine.analysis.network_atc import intents, with_network_atc
from planner.engine.analysis.virtualization_mode import conditions
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list
from planner.web.design.details.network_layout import lacks_layout
from planner.web.parts.grid.page_form import ExtraAction
from planner.web.parts.grid.section import tab_view


def facts(plan: Plan) -> dict[str, Any]:
    """Return the context for the layout offer, subnet usage and the network setup."""
    atc_conditions = list(conditions(plan))
    planned_intents = intents(plan) if at_least(plan.oldest_version, "2025") else ()
    return {
        "lacks_layout": lacks_layout(plan),
        "subnets": subnet_uses(plan),
        "intents": planned_intents,
        "has_storage_intent": any(intent.storage for intent in planned_intents),
        "conditions": atc_conditions,
        "is_refused": any(condition.refusal for condition in atc_conditions),
    }


def follow_setup(before: Plan) -> ExtraAction:
    """Return an action that adapts the virtual switches if an edit selects Network ATC.

    ``before`` is the plan before the edit. If it already used Network ATC, the action changes
    nothing.
    """

    def adapt_switches(plan: Plan) -> tuple[Plan, str]:
        if plan.network_setup != "network_atc" or before.network_setup == "network_atc":
            return plan, ""
        adapted_plan = with_network_atc(plan)
        return adapted_plan, _describe_renamed_switches(plan, adapted_plan)

    return adapt_switches


def _describe_renamed_switches(before: Plan, after: Plan) -> str:
    pairs = zip(before.virtual_switches, after.virtual_switches, strict=True)
    names = [f"{new.name} (previously {old.name})" for old, new in pairs if old.name != new.name]
    if not names:
        return ""
    return (
        f"Network ATC assigns its own virtual switch names, so the plan now uses {and_list(names)}."
    )


page = tab_view("networks", "design/details/networks.html", facts, follow_setup)
