"""Creates the hardware that a change requires the client to buy."""

from collections.abc import Collection
from dataclasses import replace
from typing import Any

from planner.engine.core.hardware.known_hardware.nodes import is_sold_used
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import is_uncertified
from planner.engine.core.running.baseline import devices
from planner.engine.core.running.ownership import with_ownership
from planner.engine.core.running.purchase_marks import as_new
from planner.engine.recommendation.change import RecommendedChange, nodes_text
from planner.engine.schema import Hba, Nic, Node, StorageArray, Switch
from planner.engine.schema.nodes import UPGRADE_ROOM

LOOK_UP = "Check the new model in the Windows Server Catalog before you order it."
NO_SLOT = "There is no free slot"


def to_buy[Part: (Node, Nic, Hba, StorageArray)](part: Part, *, same_model: bool = True) -> Part:
    """Return a new part like this one. Only a named model passes on its certification."""
    fields_to_clear = ["serial", "wwpn", "wwnn", *UPGRADE_ROOM]
    if is_uncertified(part) or not same_model:
        fields_to_clear += ["vendor", "model", "driver", "firmware", "certification"]
    elif not part.model:
        fields_to_clear.append("certification")
    values: dict[str, Any] = {name: None for name in fields_to_clear if hasattr(part, name)}
    if isinstance(part, Node):
        values["nics"] = tuple(to_buy(nic) for nic in part.nics)
        values["hbas"] = tuple(to_buy(hba) for hba in part.hbas)
    return as_new(replace(part, **values))


def replacement_for[Device: (Node, StorageArray)](plan: Plan, device: Device) -> Device:
    """Return a device of a model yet to be chosen, which takes over the name of this one."""
    return replace(to_buy(device, same_model=False), replacement=plan.is_change or None)


def owned_names(plan: Plan) -> set[str]:
    """Return the names of the servers and arrays that the client already has."""
    marked = with_ownership(plan)
    return {
        device.name for device in devices(marked) if device.owned and not isinstance(device, Switch)
    }


def server_change(
    plan: Plan, names: Collection[str], upgrade: RecommendedChange, *, ordered_with: str
) -> RecommendedChange:
    """Word a change as an upgrade for the client's servers, and as an order for the others.

    The title of ``upgrade`` has the placeholder ``{nodes}``. Its actions are for owned servers.
    """
    owned = [name for name in names if name in owned_names(plan)]
    on_order = [name for name in names if name not in owned]
    parts = upgrade.parts or tuple(("nodes", name) for name in names)
    actions = upgrade.actions
    if on_order:
        order = f"Order {nodes_text(plan, on_order)} with {ordered_with}"
        if not owned:
            # A server that another change brings in is listed there, in its final size.
            new_names = {node.name for node in plan.nodes if node.owned is False}
            parts = tuple(part for part in parts if part[1] not in new_names) or parts
            return replace(upgrade, title=order, actions=(), parts=parts)
        actions += (f"{order}.",)
    return replace(
        upgrade,
        title=upgrade.title.format(nodes=nodes_text(plan, owned)),
        actions=actions,
        parts=tuple(part for part in parts if part[1] in owned),
    )


def renewal_advice(plan: Plan) -> str:
    """Return a warning against investing in servers of an old processor generation, or ""."""
    if all(map(is_sold_used, plan.nodes)):
        return "This processor generation may only be sold used, so compare it with new servers."
    return ""
