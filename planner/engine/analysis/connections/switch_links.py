"""Lists the links between a plan's switches, and their uplinks to the client's network."""

from dataclasses import dataclass

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.schema import Switch


@dataclass(frozen=True, slots=True)
class SwitchLink:
    """The cables between the switches named ``a`` and ``b``, which may form a stack."""

    a: str
    b: str
    cables: int
    stacked: bool = False


@dataclass(frozen=True, slots=True)
class Uplink:
    """The cables from a switch to the client's network."""

    switch: str
    cables: int


@once_per_plan
def switch_links(plan: Plan) -> tuple[SwitchLink, ...]:
    """Return each pair of switches that the plan states to be stacked or connected, once.

    Either switch may give the number of cables. If both do, the smaller number applies, and if
    neither does, the link has one cable.
    """
    links: dict[frozenset[str], SwitchLink] = {}
    for switch in plan.switches:
        for name in filter(None, (switch.stacked_with, *switch.connected_to)):
            other = plan.switch_by_name.get(name.casefold())
            pair = frozenset((switch.name.casefold(), name.casefold()))
            if other is None or len(pair) == 1 or pair in links:
                continue
            cables = min(filter(None, (switch.link_cables, other.link_cables)), default=1)
            stacked = _is_stacked_with(switch, other) or _is_stacked_with(other, switch)
            links[pair] = SwitchLink(switch.name, other.name, cables, stacked)
    return tuple(links.values())


def _is_stacked_with(switch: Switch, other: Switch) -> bool:
    return (switch.stacked_with or "").casefold() == other.name.casefold()


@once_per_plan
def uplinks(plan: Plan) -> tuple[Uplink, ...]:
    """Return the uplinks that the plan states. A Fibre Channel switch has none."""
    return tuple(
        Uplink(switch.name, switch.uplink_cables)
        for switch in plan.switches
        if switch.uplink_cables and switch.kind != "fibre_channel"
    )
