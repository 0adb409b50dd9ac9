"""The checkbox for hardware that the client already owns."""

from collections.abc import Sequence

from planner.engine.core.text.formatting import join_names
from planner.engine.schema import Node, StorageArray, Switch
from planner.web.design.wizard.fields import Checkbox


def owned_checkbox(label: str, devices: Sequence[Node | Switch | StorageArray]) -> Checkbox:
    """Return a checkbox that names the devices to buy, if the client owns only the others."""
    names_to_buy = [device.name for device in devices if not device.owned]
    if 0 < len(names_to_buy) < len(devices):
        return Checkbox(f"{label}, except {join_names(names_to_buy)}")
    return Checkbox(label)
