"""Describes the design decisions that a change alters, and the entered values it discards."""

from collections.abc import Iterator

from planner.engine.analysis.network_layout.proposed_addresses import ENDPOINT_PATTERNS
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.model_changes import models_with_lost_status
from planner.engine.core.hardware.rooms import rooms_of
from planner.engine.core.paths import Names, parts_at
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, choice, join_names, windows_size
from planner.engine.core.text.labels import lower_first
from planner.engine.designer.networks.wiring import duties
from planner.engine.designer.questions.between_rooms import round_trip_ms, route_gbps, routes
from planner.engine.designer.questions.rooms import entered_rooms
from planner.engine.schema import Network, Volume

ROUTE_ANSWERS = {"cable routes": routes, "link speed": route_gbps, "round-trip time": round_trip_ms}


def describe_design(before: Plan, after: Plan) -> list[str]:
    """Return a sentence for each design decision that changes."""
    return [
        *_rooms(before, after),
        *_edition(before, after),
        *_networks(before, after),
        *_moved_addresses(before, after),
        *_ports(before, after),
        *_volumes(before, after),
        *_certifications(before, after),
    ]


def _rooms(before: Plan, after: Plan) -> Iterator[str]:
    if not rooms_of(before) or rooms_of(after):
        return
    yield "Move all servers into one room."
    if names := [name for name in entered_rooms(before) if name]:
        yield f"Discard the {_noun_for(names, 'room name')} {and_list(names)}."
    if nouns := [noun for noun, read in ROUTE_ANSWERS.items() if read(before) is not None]:
        yield f"Discard the entered {and_list(nouns)} between the rooms."


def _certifications(before: Plan, after: Plan) -> Iterator[str]:
    names = models_with_lost_status(before, after)
    if before.storage.type != after.storage.type:
        for old in before.storage.arrays:
            new = after.array_by_name.get(old.name.casefold())
            is_lost = old.certification and not (new and new.certification)
            if is_lost and model_name(old) not in names:
                names.append(old.name)
    if names:
        yield f"Discard the certification status that was entered for {join_names(names)}."


def _edition(before: Plan, after: Plan) -> Iterator[str]:
    if before.edition and after.edition and before.edition != after.edition:
        old_edition = choice(before.edition, "Plan.edition")
        new_edition = choice(after.edition, "Plan.edition")
        yield f"Change the edition from {old_edition} to {new_edition}."


def _networks(before: Plan, after: Plan) -> Iterator[str]:
    """Describe the changed networks. The LAN's VLAN and subnet are listed among the answers."""
    for new in after.networks:
        old = before.network_by_name.get(new.name.casefold())
        is_lan = "management" in new.purposes or "vm" in new.purposes
        if old is None:
            numbers = f" on {_vlan_and_subnet(new)}" if new.vlan or new.subnet else ""
            yield f"Add the network {new.name}{numbers}."
        elif not is_lan and old.subnet and _vlan_and_subnet(old) != _vlan_and_subnet(new):
            yield f"Renumber {new.name} from {_vlan_and_subnet(old)} to {_vlan_and_subnet(new)}."
    old_names = [network.name for network in before.networks]
    if removed := [name for name in old_names if name.casefold() not in after.network_by_name]:
        yield f"Remove the {_noun_for(removed, 'network')} {and_list(removed)}."


def _noun_for(names: list[str], singular: str) -> str:
    return singular if len(names) == 1 else f"{singular}s"


def _moved_addresses(before: Plan, after: Plan) -> Iterator[str]:
    """Describe the entered addresses that move with their network to another subnet."""
    for network in after.networks:
        former = before.network_by_name.get(network.name.casefold())
        if not (former and network.subnet) or former.subnet == network.subnet:
            continue
        new_addresses = _addresses_on(after, network).values()
        old_addresses = _addresses_on(before, former)
        moved_paths = [
            names for names in old_addresses if old_addresses[names] not in new_addresses
        ]
        if any(not is_assumed(before, *names) for names in moved_paths):
            yield f"Move the addresses that were entered for {network.name} to {network.subnet}."


def _addresses_on(plan: Plan, network: Network) -> dict[Names, str]:
    addresses: dict[Names, str] = {}
    if network.gateway:
        addresses["networks", network.name, "gateway"] = network.gateway
    for pattern in ENDPOINT_PATTERNS:
        for names, end in parts_at(plan, pattern):
            if end.address and end.network == network.name:
                addresses[*names, "address"] = end.address
    return addresses


def _ports(before: Plan, after: Plan) -> Iterator[str]:
    """Describe the first node's NICs that join another team or carry other networks."""
    if not (before.nodes and after.nodes):
        return
    old_uses = _use_by_nic(before)
    new_uses = _use_by_nic(after)
    nics_by_move = by_key(
        ((old_uses.get(nic.name), new_uses.get(nic.name)), nic.name) for nic in after.nodes[0].nics
    )
    for (old_use, new_use), names in nics_by_move.items():
        if old_use == new_use:
            continue
        if old_use and new_use:
            yield f"Move {and_list(names)} from {old_use} to {new_use}."
        elif new_use:
            yield f"Use {and_list(names)} for {new_use}."
        else:
            yield f"Leave {and_list(names)} unused."


def _use_by_nic(plan: Plan) -> dict[str, str]:
    return {
        nic: team or and_list(sorted(networks)) or "VM traffic"
        for nic, (team, networks) in duties(plan, plan.nodes[0]).items()
    }


def _vlan_and_subnet(network: Network) -> str:
    if not network.subnet:
        return f"VLAN {network.vlan}" if network.vlan else "no subnet"
    subnet = network.subnet
    return f"VLAN {network.vlan} ({subnet})" if network.vlan else subnet


def _volumes(before: Plan, after: Plan) -> Iterator[str]:
    former = {volume.name: volume for volume in before.storage.volumes}
    if added := [volume.name for volume in after.storage.volumes if volume.name not in former]:
        yield f"Add the {_noun_for(added, 'volume')} {join_names(added)}."
    if removed := [name for name in former if name.casefold() not in after.volume_by_name]:
        yield f"Remove the {_noun_for(removed, 'volume')} {join_names(removed)}."
    changes = by_key(
        (change, volume.name)
        for volume in after.storage.volumes
        if volume.name in former
        for change in _volume_changes(former[volume.name], volume)
    )
    for (verb, old_text, new_text), names in changes.items():
        yield f"{verb} {join_names(names)} from {old_text} to {new_text}."


def _volume_changes(old: Volume, new: Volume) -> Iterator[tuple[str, str, str]]:
    """Yield the verb, the old value and the new value of each change."""
    if old.size_gib and new.size_gib and old.size_gib != new.size_gib:
        old_size = windows_size(old.size_gib, with_gib=True)
        new_size = windows_size(new.size_gib, with_gib=True)
        yield "Resize", old_size, new_size
    if old.resiliency and new.resiliency and old.resiliency != new.resiliency:
        old_resiliency = lower_first(choice(old.resiliency, "Volume.resiliency"))
        new_resiliency = lower_first(choice(new.resiliency, "Volume.resiliency"))
        yield "Change the resiliency of", old_resiliency, new_resiliency
