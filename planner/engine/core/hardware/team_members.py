"""The properties in which the members of a NIC team must match, for the rules and the designer."""

from planner.engine.schema import Nic

SAME_IN_SET = ("model", "speed_gbps", "rdma", "driver", "firmware")  # TEAM-08


def comparable_value(nic: Nic, field: str) -> str | float | None:
    """Return a NIC's property in a form that is equal for matching NICs, or None if not set."""
    value: str | float | None = getattr(nic, field)
    if field == "rdma" and value == "roce_v2":
        return "roce"
    return value.casefold() if isinstance(value, str) else value
