"""Steps that add and remove the VLANs that a link between switches carries only during the work."""

from collections.abc import Iterable, Iterator, Sequence

from planner.engine.change_plan.model import TemporaryVlan
from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.model import NETWORK_TEAM, Step, once
from planner.engine.documents.build_steps.networks.switch_ports import trunk_text


def networks_by_link(vlans: Iterable[TemporaryVlan]) -> Iterator[tuple[str, str, bool]]:
    for switches, group in by_key((vlan.switches, vlan) for vlan in vlans).items():
        yield (
            and_list(switches),
            trunk_text(vlan.network for vlan in group),
            any(vlan.needs_cable for vlan in group),
        )


def allow_temporary_vlans(vlans: Sequence[TemporaryVlan]) -> Iterator[Step]:
    how = []
    for switches, networks, needs_cable in networks_by_link(vlans):
        if needs_cable:
            how.append(
                f"Link {switches} with a temporary cable, unless they already have one. Allow "
                "no other VLAN on a new cable, or it can form a loop."
            )
        how.append(
            f"Add {networks} to the link between {switches}. Keep the VLANs that it carries."
        )
    if how:
        yield once(
            "Allow the temporary VLANs",
            NETWORK_TEAM,
            key="allow-vlans",
            how=how,
            expected="Both ends of the link forward these VLANs, with the MTU of their networks.",
        )


def remove_temporary_vlans(vlans: Sequence[TemporaryVlan]) -> Iterator[Step]:
    how = [
        f"Unplug the temporary link between {switches}."
        if needs_cable
        else f"Remove {networks} from the link between {switches}."
        for switches, networks, needs_cable in networks_by_link(vlans)
    ]
    if how:
        yield once(
            "Remove the temporary VLANs",
            NETWORK_TEAM,
            key="remove-vlans",
            how=how,
            expected="Every cluster network is still Up, and no storage path has failed.",
        )
