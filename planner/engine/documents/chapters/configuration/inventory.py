"""Helpers that format models and VLANs for the hardware and network tables."""

from planner.engine.schema import Network


def model_text(vendor: str | None, name: str | None) -> str | None:
    """Join a vendor and a model name, unless the model name already starts with the vendor."""
    if vendor and name and not name.casefold().startswith(vendor.casefold()):
        return f"{vendor} {name}"
    return name or vendor


def vlan_text(network: Network) -> str | None:
    if network.vlan is None:
        return None
    return "untagged" if network.vlan == 0 else str(network.vlan)
