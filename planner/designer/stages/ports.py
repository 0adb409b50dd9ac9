"""The networks, and which NIC ports, teams and virtual switches carry them."""

from collections import Counter
from dataclasses import replace
from functools import lru_cache
from typing import NamedTuple

from planner.analysis.network_layout.cables import is_cabled_directly, port_groups
from planner.analysis.network_layout.networks import with_vm_vlans
from planner.analysis.network_layout.nics import slots
from planner.analysis.network_layout.requirements import MIN_NICS, storage_kind
from planner.core.paths import parts_at
from planner.core.plan import Plan
from planner.core.references import reference_faults
from planner.core.renaming import without_broken_references
from planner.designer.chosen_layout import chosen_layout, follows_choices, wants_direct_nics
from planner.designer.edit import Edit, run_stages, stage
from planner.designer.mixed_speeds import slow_ports
from planner.designer.nic_cards import (
    MAX_NICS,
    USUAL_NIC_PORTS,
    has_like_nics,
    usual_nics,
    with_spread_nics,
)
from planner.designer.port_layout import FAST_GBPS, PATHS
from planner.designer.port_traffic import has_direct_nics
from planner.designer.stages import (
    addresses,
    cables,
    nodes,
    servers,
    settings,
    storage,
    switches,
    vms,
    volumes,
)
from planner.designer.teaming import teaming_of, usual_teaming, with_teaming
from planner.designer.wiring import (
    VM_NETWORK,
    Layout,
    duties,
    extended,
    keeps_entered_values,
    laid_out,
    role_of,
    unplugged,
    with_networks,
    with_settings,
    without_stale_cables,
)
from planner.rules import Level, check
from planner.schema import Directory, Network, Nic, Node, Storage, Switch

WIRING = "nodes/*/interfaces/*/via"
HARDWARE = "windows_server environment storage/type " + " ".join(
    f"{cables.NICS}/{each}" for each in ("speed_gbps", "rdma", "card")
)
UNAFFECTED = ("lifecycle.", "processors.")  # rules whose findings no layout changes
KEPT_LAYOUTS = 256


class Best(NamedTuple):
    """The best layout for some ports. ``outcome`` is equal for layouts that are wired alike."""

    layout: Layout
    outcome: object


@stage("storage/type nodes/*", writes=WIRING)
def mesh_ports(plan: Plan, edit: Edit) -> Plan:
    """Suggest two ports for each other node of a switchless pool, until the cards are entered."""
    was = _usual_port_count(edit.before, is_direct=has_direct_nics(edit.before))
    now = _usual_port_count(plan, is_direct=wants_direct_nics(plan, edit))
    if was == now or edit.answers.get("ports"):
        return plan
    facts = (
        (*at, e) for at, _ in parts_at(plan, cables.NICS) for e in ("card", "speed_gbps", "model")
    )
    if not edit.designs(f"{cables.NICS}/card") or any(edit.is_entered(*at) for at in facts):
        return plan
    plan = with_spread_nics(plan, usual_nics(plan)[:1] * now)
    return edit.suggest(plan, cables.NICS, {"sr_iov": False})


def _usual_port_count(plan: Plan, *, is_direct: bool) -> int:
    if not is_direct or plan.storage.type != storage.POOL:
        return USUAL_NIC_PORTS
    return min(MAX_NICS, max(USUAL_NIC_PORTS, PATHS * len(plan.nodes)))


@stage(
    HARDWARE,
    "nodes/* switches/*",
    *(f"storage/arrays/*/{e}" for e in ("vendor", "model", "single_subnet")),
    writes=WIRING,
)
def wiring(plan: Plan, edit: Edit) -> Plan:
    """Lay out the ports. Only an answer in the wizard replaces values that were entered."""
    is_asked = WIRING in edit.asked
    plan = addresses.with_lan(plan) if edit.answers.get("ports") else plan
    if not follows_choices(plan, edit):
        is_due = edit.changed(plan, HARDWARE) or (is_asked and edit.is_answered("storage"))
        return _suggested_wiring(plan, edit) if is_due else plan
    is_other_mesh = edit.is_answered("nodes") and plan.storage.type == storage.POOL
    if not (edit.designs("networks") or is_asked or is_other_mesh):
        return plan
    new = chosen_layout(plan, edit, lambda: laid_out(plan, edit, _best_for(plan, edit).layout))
    may_replace = is_asked or edit.is_answered("nodes", "array_model", "windows_server", "switches")
    if new is plan or not (may_replace or keeps_entered_values(plan, new, edit)):
        return plan
    return unplugged(new, edit, cables.ARRAY_PORTS)


def _suggested_wiring(plan: Plan, edit: Edit) -> Plan:
    """Lay out the ports again when the best layout for them changes.

    A layout with entered values is only extended. An answer in the wizard replaces it if the ports
    that are left cannot carry it.
    """
    if not (edit.designs(WIRING) and _can_lay_out(plan)):
        return plan
    is_asked = WIRING in edit.asked
    if not (has_like_nics(plan) or edit.changed(plan, "storage/type")):
        return plan
    best = _best_for(plan, edit)
    is_same = _can_lay_out(edit.before) and best == _best_for(edit.before, edit)
    if is_same and (_is_complete(plan, plan) or not is_asked):
        return plan
    has_like_names = len(slots(plan)) == min(len(node.nics) for node in plan.nodes)
    fresh = laid_out(plan, edit, best.layout) if has_like_names else None
    if fresh and keeps_entered_values(plan, fresh, edit):
        if edit.before.nodes and duties(fresh, fresh.nodes[0]) == duties(
            edit.before, edit.before.nodes[0]
        ):
            pairs = zip(fresh.nodes, plan.nodes, strict=True)  # The cables can stay.
            return replace(fresh, nodes=tuple(_with_cables_of(*each) for each in pairs))
        return unplugged(fresh, edit, cables.ARRAY_PORTS)
    longer = extended(plan, edit)
    if fresh and is_asked and (reference_faults(plan) or not _is_complete(longer, plan)):
        return without_stale_cables(fresh, plan)
    return longer if keeps_entered_values(without_broken_references(plan), longer, edit) else plan


def _can_lay_out(plan: Plan) -> bool:
    """Return whether the plan has one storage type, one site, and the same networks everywhere."""
    is_direct = any(is_cabled_directly(nic) for node in plan.nodes for nic in node.nics)
    networks = {frozenset(each.network for each in node.interfaces) for node in plan.nodes}
    is_special = any(each.site for each in plan.networks) or (is_direct and len(networks) > 1)
    return (
        not is_special
        and plan.storage_types == (plan.storage.type,)
        and len(slots(plan)) >= MIN_NICS
    )


def _best_for(plan: Plan, edit: Edit) -> Best:
    return _best_layout(_sample(plan), edit.answers.get("layout"))


def _is_complete(new: Plan, plan: Plan) -> bool:
    """Return whether all traffic has ports in ``new``, and iSCSI has ports of its own."""
    groups, kind = port_groups(new, new.nodes[0]), storage_kind(new)
    had = {
        e.network for e in plan.nodes[0].interfaces if e.network.casefold() in new.network_by_name
    }
    needed = {"management", "vm", "cluster", kind} - {"block"}
    return (
        had <= {name for each in groups for name in each.networks}
        and needed <= {purpose for each in groups for purpose in each.purposes}
        and all(each.is_for_storage for each in groups if "iscsi" in each.purposes)
    )


def _with_cables_of(node: Node, was: Node) -> Node:
    nics = (replace(old, team=new.team) for new, old in zip(node.nics, was.nics, strict=True))
    return replace(node, nics=tuple(nics))


def _sample(plan: Plan) -> Plan:
    """Return a small cluster with the plan's ports. Its best layout suits any number of nodes."""
    cards = [each.nics[0].card for each in slots(plan)]  # Their names make no difference.
    nics = tuple(
        Nic(
            name=f"NIC{n}",
            card=e.nics[0].card and str(cards.index(e.nics[0].card)),
            speed_gbps=e.speed_gbps,
            rdma=e.nics[0].rdma,
        )
        for n, e in enumerate(slots(plan), 1)
    )
    return Plan(
        title="Sample",
        environment=plan.environment,
        windows_server=plan.oldest_version,
        directory=Directory(domain="example.com"),
        networks=(
            Network(name="LAN", purposes=("management", "vm"), vlan=0, subnet="10.0.0.0/24"),
        ),
        switches=tuple(
            Switch(name=side, kind="ethernet", power_feeds=nodes.POWER_FEEDS)
            for side in storage.SIDES
        ),
        nodes=tuple(Node(name=f"HV{number}", nics=nics) for number in range(3)),
        storage=Storage(type=plan.storage.type),
        vms=(vms.vm_row(name="VM", count=3, vcpus=2, memory_gib=4, disk_gib=100),),
    )


def _layouts_to_try(sample: Plan, chosen: str | None) -> list[Layout]:
    """Return the layouts that may suit the ports. Of two equally good ones, the first is used."""
    converged, separate = Layout("converged"), Layout("separate")
    for_vms = Layout("separate", has_vm_network=True)
    if chosen:
        return [converged if chosen == "team" else separate]
    slow_count = len(slow_ports(sample))
    if not slow_count:
        return [converged, separate, for_vms]
    layouts = [separate, converged, for_vms]
    if len(slots(sample)) - slow_count >= MIN_NICS:
        layouts.append(Layout("converged", slow_ports="nothing"))
        layouts.append(Layout("converged", slow_ports="heartbeat"))
    return layouts


@lru_cache(maxsize=KEPT_LAYOUTS)
def _best_layout(sample: Plan, chosen: str | None) -> Best:
    empty = Plan(title="", environment=sample.environment, windows_server=sample.windows_server)
    edit = Edit(empty, empty, is_first=True)
    plan = run_stages(
        (*vms.STAGES, nodes.features, *storage.STAGES, *volumes.STAGES, *servers.STAGES),
        sample,
        edit,
    )
    later = (*switches.STAGES, *cables.STAGES, *addresses.STAGES, *settings.STAGES)
    tried: dict[Plan, tuple[tuple[float, ...], Layout]] = {}
    for layout in _layouts_to_try(sample, chosen):
        if (wired := laid_out(plan, edit, layout) or plan) not in tried:
            tried[wired] = _weakness(run_stages(later, wired, edit)), layout
        if not any(tried[wired][0]):
            break  # No other layout can be better.
    best, (_, layout) = min(tried.items(), key=lambda each: each[1][0])
    return Best(layout, (best.teams, best.virtual_switches, duties(best, best.nodes[0])))


def _weakness(plan: Plan) -> tuple[float, ...]:
    """Return a sort key for the plan's network layout, by which better layouts come first.

    The key compares findings, slow links, recommendations and unused NICs, starting with the most
    serious problems. Each rule counts once per level, and open questions for later stages are
    ignored. A layout with a risk is preferred to one that puts storage on slow NICs when faster
    ones exist.
    """
    findings = (
        e for e in check(plan, stage="proposal").findings if not e.rule.id.startswith(UNAFFECTED)
    )
    levels = Counter(level for level, _ in {(each.level, each.rule.id) for each in findings})
    to_storage = [
        nic.speed_gbps or 0
        for network in plan.networks_for("iscsi", "smb")
        for connection in plan.connections_by_network[network.name.casefold()]
        for nic in connection.nics
    ]
    nics = plan.nodes[0].nics
    uplink = next((each.via for each in plan.virtual_switches if each.via), "")
    to_vms = [nic.speed_gbps or 0 for nic in nics if uplink in (nic.name, nic.team)]
    fastest = max(nic.speed_gbps or 0 for nic in nics)
    enough = min(FAST_GBPS, fastest)
    return (
        levels[Level.BLOCKER],
        levels[Level.UNSUPPORTED],
        sum(speed < enough for speed in to_storage),
        levels[Level.RISK],
        levels[Level.UNKNOWN],
        fastest - min(to_storage, default=fastest),
        any(speed < enough for speed in to_vms),
        levels[Level.ADVICE],
        sum(nic.switch is None for nic in nics),
    )


@stage(
    "windows_server teams/*/kind virtual_switches/*/via virtual_switches/*/load_balancing",
    "networks/*/purposes",
    writes=WIRING,
)
def teams(plan: Plan, edit: Edit) -> Plan:
    """Keep the kind of team usual for the version, and its virtual switch's settings fitting."""
    if not (plan.teams and plan.nodes and edit.designs("virtual_switches")):
        return plan
    is_open = all(edit.is_open("teams", each.name, "kind") for each in plan.teams)
    if is_open and edit.changed(plan, "windows_server") and teaming_of(plan) != usual_teaming(plan):
        plan = with_teaming(plan, usual_teaming(plan))
    sets = {each.name for each in plan.teams if each.kind == "set"}
    plan = edit.suggest(
        plan,
        "virtual_switches/*",
        lambda e: {"load_balancing": "hyper_v_port" if e.via in sets else None},
        fill=True,
    )
    has_other_shares = edit.changed(plan, "virtual_switches/*") or edit.is_answered("vm_vlan")
    return with_settings(plan, edit) if has_other_shares else plan


@stage("vms/*/nics/*/vlan networks/*/vlan")
def vm_networks(plan: Plan, edit: Edit) -> Plan:
    """Provide a network for each VLAN that the user put VMs on."""
    if not edit.designs("networks/*/purposes"):
        return plan
    lan = next(iter(plan.networks_for("management")), None)
    plan = edit.suggest(
        plan, "networks/*", lambda e: {"vlan": lan.vlan} if lan and e.name == VM_NETWORK else {}
    )
    own = [
        e
        for e in plan.networks
        if e.name == f"{VM_NETWORK}-{e.vlan}" and edit.owns("networks", e.name)
    ]
    rest = [each for each in plan.networks if each not in own]
    fixed = [e for e in rest if not role_of(e, plan) or edit.is_entered("networks", e.name, "vlan")]
    wanted = with_vm_vlans(replace(plan, networks=tuple(fixed)), [])[0].networks[len(fixed) :]
    names, former = {e.name for e in wanted}, {e.vlan for e in edit.before.networks_for("vm")}
    if lan and edit.former("networks", lan.name, "vlan") != lan.vlan:  # VMs may have stayed behind
        entered = (
            e.vlan
            for vm in plan.vms
            for e in vm.nics
            if e.vlan in former and edit.is_entered("vms", vm.name, "nics", e.name, "vlan")
        )
        former -= set(entered)
    added = [
        e for e in wanted if e.vlan not in former and e.name.casefold() not in plan.network_by_name
    ]
    networks = (*(each for each in plan.networks if each not in own or each.name in names), *added)
    return plan if networks == plan.networks else with_networks(plan, networks)


STAGES = (mesh_ports, wiring, teams, vm_networks)
