"""Reads a server's or an array's product name, which the wizard asks for in one field."""

from planner.engine.core.hardware.components import model_name, split_vendor
from planner.engine.core.plan import Plan
from planner.engine.schema import Node, StorageArray


def split_product(plan: Plan, text: str | None) -> tuple[str | None, str | None]:
    """Return the vendor and the model, as Today has them if the text names one of its devices.

    A cluster report divides the name differently, which would look like another model.
    """
    if text and plan.baseline:
        devices: list[Node | StorageArray] = [*plan.baseline.nodes, *plan.baseline.storage.arrays]
        for device in devices:
            if model_name(device).casefold() == text.casefold():
                return device.vendor, device.model
    return split_vendor(text or "")
