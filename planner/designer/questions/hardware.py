"""Reads and writes the answers about the nodes, their ports and the storage."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import ceil, floor
from string import ascii_uppercase
from typing import TYPE_CHECKING, Any

from planner.analysis.network_layout.cables import port_groups
from planner.analysis.several_clusters import names_in_use
from planner.core.assumptions import is_assumed
from planner.core.copies import copy_as
from planner.core.name_series import extend_names, free_names, next_name
from planner.core.parts import Names, map_parts, with_value
from planner.core.plan import Plan
from planner.core.renaming import without_broken_references
from planner.designer.assumptions import assume_changes, assume_fields, with_reason
from planner.designer.edit import Edit, run_stages
from planner.designer.nic_cards import PORTS_PER_CARD, NicKind, has_two_layouts, nic_kind
from planner.designer.node_copies import (
    NAMES,
    with_copied_confirmations,
    with_counted_nodes,
    with_node_count,
)
from planner.designer.reasons import USUAL_NODE_COUNT
from planner.designer.stages import storage
from planner.designer.stages.storage import BLOCK_STORAGE, IN_FABRIC, POOL, SIDES, new_hba
from planner.designer.wiring import without_idle_storage_networks
from planner.schema import ArrayPort, Hba, Nic, Node, Witness
from planner.sizing.node_count import in_sites
from planner.sizing.node_size import FIRST_NODE
from planner.sizing.pool import NVME

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers

HARDWARE = {
    "server": "nodes/*",
    "nic": "nodes/*/nics/*",
    "hba": "nodes/*/hbas/*",
    "array": "storage/arrays/*",
}


def with_nodes(plan: Plan, answers: Answers) -> Plan:
    if plan.nodes:
        new = with_node_count(plan, answers.nodes, answers.others)
    else:
        names = free_names(FIRST_NODE, answers.nodes, names_in_use(answers.others))
        new = replace(plan, nodes=in_sites(plan, (Node(name=name) for name in names)))
    new = with_copied_confirmations(plan, assume_changes(plan, new))
    is_usual = "nodes" in answers.defaults
    return with_reason(new, NAMES, USUAL_NODE_COUNT) if is_usual else with_counted_nodes(new)


def _with_model(plan: Plan, kind: str, model: str | None) -> Plan:
    """Set a model. What the catalog says about another named model no longer applies."""

    def change(_: Names, part: Any) -> Any:
        is_other = part.model not in (None, model)
        return replace(part, model=model, certification=None if is_other else part.certification)

    return map_parts(plan, HARDWARE[kind], change)


def with_server(plan: Plan, answers: Answers) -> Plan:
    return _with_model(plan, "server", answers.server_model)


def with_array(plan: Plan, answers: Answers) -> Plan:
    return _with_model(plan, "array", answers.array_model)


def with_lookups(plan: Plan, answers: Answers) -> Plan:
    for kind, result in answers.certifications:
        found = replace(result, windows_server=plan.windows_server)
        plan = with_value(plan, f"{HARDWARE[kind]}/certification", found)
    return plan


def with_storage(plan: Plan, answers: Answers) -> Plan:
    """Replace the storage. What only the former type could use goes too, whoever entered it."""
    kind, was = answers.storage, plan.storage.type
    if kind == was and (plan.storage.volumes or plan.storage.arrays):
        return plan
    typed = with_value(plan, "storage/type", kind)
    if not storage.has_simple_storage(plan):
        return typed
    edit = Edit(plan, typed, answers.others, is_first=kind == was, replaces=True)
    new = edit.suggest(
        typed,
        "storage/arrays/*",
        lambda e: {
            "type": None,
            "target": None,
            "certification": e.certification if e.model else None,
        },
    )
    new = without_idle_storage_networks(
        run_stages((storage.storage_type, storage.fabrics), new, edit), edit
    )
    if kind not in BLOCK_STORAGE:
        used = {disk.volume for vm in plan.vms for disk in vm.disks}
        kept = (e for e in new.storage.volumes if e.purpose == "csv" or e.name in used)
        new = with_value(new, "storage/volumes", tuple(replace(e, purpose="csv") for e in kept))
        if plan.quorum.witness.volume:
            new = with_value(new, "quorum/witness", Witness())
    if kind in ("fibre_channel", "sas"):
        new = _without_storage_cables(new, plan)
    new = assume_changes(typed, without_broken_references(new, plan))
    return assume_fields(new, "host/vm_path") if "smb" in (kind, was) else new


def _without_storage_cables(new: Plan, plan: Plan) -> Plan:
    """Unplug the NICs of the former storage, and remove the switches that only they used."""
    was, now = (
        {
            (node.name, e.name): e.switch
            for node in each.nodes
            for group in port_groups(each, node)
            for e in group.nics
        }
        for each in (plan, new)
    )
    freed = was.keys() - now.keys()
    unplugged: dict[str, Any] = dict.fromkeys(("switch", "switch_port", "direct_cable"))
    new = map_parts(
        new, HARDWARE["nic"], lambda at, e: replace(e, **unplugged) if at[1::2] in freed else e
    )
    idle = {was[each] for each in freed} - {
        *now.values(),
        *(e.management_switch for e in new.nodes),
    }
    return replace(
        new, switches=tuple(e for e in new.switches if e.name not in idle or e.uplink_cables)
    )


def with_capacity(plan: Plan, answers: Answers) -> Plan:
    size_gib = answers.usable_gib and floor(answers.usable_gib)
    return with_value(plan, "storage/arrays/*/usable_gib", size_gib)


def drives(plan: Plan) -> tuple[int, float] | None:
    own = plan.nodes[0].drives if plan.nodes else ()
    return (
        (own[0].count, own[0].size_gib)
        if len(own) == 1 and own[0].count and own[0].size_gib
        else None
    )


def with_drives(plan: Plan, answers: Answers) -> Plan:
    if plan.storage.type != POOL:
        return plan
    count, size_gib = answers.drives or (None, None)
    new = assume_changes(plan, map_parts(plan, "nodes/*/drives", lambda _, each: each or (NVME,)))
    new = with_value(new, "nodes/*/drives/*/size_gib", size_gib and floor(size_gib))
    return with_value(new, "nodes/*/drives/*/count", count)


def controllers(plan: Plan) -> int | None:
    return (
        len({e.controller for each in plan.storage.arrays[:1] for e in each.ports} - {None}) or None
    )


def with_controllers(plan: Plan, answers: Answers) -> Plan:
    number = answers.controllers or len(SIDES)
    new = map_parts(plan, "storage/arrays/*/ports", lambda _, e: _with_controllers(e, number))
    return assume_changes(plan, new)


def _with_controllers(ports: Sequence[ArrayPort], number: int) -> tuple[ArrayPort, ...]:
    """Return an array's ports with one controller fewer, or with a copy of the first controller."""
    ports = ports or [ArrayPort(name=f"A{n}", controller="A") for n in range(len(SIDES))]
    if not any(port.controller for port in ports):
        each = ceil(len(ports) / number)
        ports = [replace(e, controller=ascii_uppercase[n // each]) for n, e in enumerate(ports)]
    names = list(dict.fromkeys(port.controller for port in ports))
    kept = tuple(port for port in ports if port.controller in names[:number])
    if len(names) >= number:
        return kept
    other = next(letter for letter in ascii_uppercase[1:] if letter not in names)
    new = extend_names([port.name for port in kept], 2 * len(kept))[len(kept) :]
    if all(port.name.startswith("A") and port.controller == "A" for port in kept):
        new = [other + port.name[1:] for port in kept]
    return (*kept, *(replace(each, controller=other) for each in map(copy_as, kept, new)))


def hba_ports(plan: Plan) -> int | None:
    return sum(hba.kind in IN_FABRIC for node in plan.nodes[:1] for hba in node.hbas) or None


def with_hba_ports(plan: Plan, answers: Answers) -> Plan:
    number = answers.hba_ports or len(SIDES)

    def change(_: Names, hbas: tuple[Hba, ...]) -> tuple[Hba, ...]:
        ports = [hba for hba in hbas if hba.kind in IN_FABRIC]
        for index in range(len(ports), number):
            new = new_hba(hbas, index, "fibre_channel")
            like = copy_as(ports[index % len(ports)], new.name) if ports else new
            hbas += (
                replace(like, card=new.card, port=None, switch=like.switch if ports[1:] else None),
            )
        return tuple(each for each in hbas if each not in ports[number:])

    has_fabric = plan.has_storage("fibre_channel")
    return assume_changes(plan, map_parts(plan, "nodes/*/hbas", change)) if has_fabric else plan


def nics(plan: Plan) -> tuple[NicKind, ...]:
    return tuple(nic_kind(nic) for node in plan.nodes[:1] for nic in node.nics)


def layout(plan: Plan) -> str | None:
    has_choice = has_two_layouts(plan.windows_server, plan.storage.type, len(nics(plan)))
    return ("team" if plan.teams else "dedicated") if has_choice and plan.virtual_switches else None


def with_nics(plan: Plan, answers: Answers) -> Plan:
    """Give every node the answered ports. The designer moves what the removed ones carried."""

    def change(at: Names, own: tuple[Nic, ...]) -> tuple[Nic, ...]:
        is_real = any(e.model or not is_assumed(plan, *at, e.name, "card") for e in own)
        return tuple(_nics(own, answers.nics, by_kind=is_real and len(own) != len(answers.nics)))

    return assume_changes(plan, map_parts(plan, "nodes/*/nics", change))


def _nics(own: Sequence[Nic], kinds: Sequence[NicKind], *, by_kind: bool) -> Iterator[Nic]:
    """Yield a port for each kind. The present ones are reused in order, or else by their kind."""
    left, names = list(own), [nic.name for nic in own]
    is_series = len({name.rstrip("0123456789") for name in names}) == 1  # unlike "LAN" and "iSCSI"
    for kind in kinds:
        same = [nic for nic in own if nic_kind(nic) == kind]
        fitting = [*(e for e in left if e in same), *(e for e in left if nic_kind(e) not in kinds)]
        if nic := next(iter(fitting if by_kind else left), None):
            left.remove(nic)
        else:
            card = f"Added card {1 + (len(names) - len(own)) // PORTS_PER_CARD}"
            names.append(next_name(names[-1] if is_series else f"NIC{len(names)}", names))
            facts = ("model", "certification", "driver", "firmware", "sr_iov") if same else ()
            nic = Nic(name=names[-1], card=card, **{name: getattr(same[0], name) for name in facts})
        is_other = nic.speed_gbps and nic_kind(nic) != kind and not nic.model
        yield replace(
            nic,
            speed_gbps=kind[0] or None,
            rdma=kind[1],
            certification=None if is_other else nic.certification,
        )
