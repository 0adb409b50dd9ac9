"""Rules that report where Network ATC cannot set up the planned network, or suggest using it."""

from collections.abc import Iterator
from itertools import chain

from planner.analysis.network_atc import (
    Intent,
    has_rdma,
    host_adapter,
    intents,
    typical_node,
    uses_network_atc,
    with_network_atc,
)
from planner.core.formatting import and_list, join_names, pluralize
from planner.core.host_ports import host_networks, is_direct, uses_weights
from planner.core.labels import version_name
from planner.core.plan import Plan, at_least, path
from planner.rules.base import Level, Problem, Unknown, rule, since, until
from planner.rules.facts import source
from planner.schema import Nic, Node

SETUP = "network_setup"


def _is_atc_selected(plan: Plan) -> bool:
    return plan.network_setup == "network_atc"


@rule(
    until("2022", Level.BLOCKER),
    title="Network ATC before Windows Server 2025",
    why="Older versions do not have it, so nothing would create the virtual switches.",
    remedy="Set “Network setup” to Build scripts, or plan Windows Server 2025.",
    source=source("W-ATC"),
    facts=("ATC-01",),
)
def too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    if _is_atc_selected(plan) and not at_least(plan.oldest_version, "2025"):
        runs = version_name(plan.oldest_version)
        message = f"Network ATC needs Windows Server 2025 on every node, not {runs}."
        yield Problem(SETUP, message, plan.oldest_version)


@rule(
    since("2025", Level.RISK),
    title="Network ATC in an existing cluster",
    why="It does not take over virtual switches that somebody else created: its intents fail, and "
    "VMs cannot move between nodes whose switch names differ.",
    remedy="Set “Network setup” to Build scripts, or build a new cluster beside it.",
    source=source("W-ATC"),
    facts=("ATC-23",),
    applies=_is_atc_selected,
)
def existing_cluster(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.cluster.upgrade_from is not None:
        before = version_name(plan.cluster.upgrade_from)
        yield Problem(SETUP, f"The nodes keep their virtual switches from {before}.")


@rule(
    since("2025", Level.BLOCKER),
    title="Traffic type in two intents",
    why="Network ATC accepts management and storage in one intent each.",
    remedy="Connect the networks of this type to the NICs of one virtual switch, or to NICs "
    "without one.",
    source=source("A-ATCO"),
    facts=("ATC-08",),
    applies=_is_atc_selected,
)
def type_twice(plan: Plan) -> Iterator[Problem | Unknown]:
    for kind in ("Management", "Storage"):
        found = [and_list(intent.nics) for intent in intents(plan) if kind in intent.types]
        if len(found) > 1:
            yield Problem(SETUP, f"{kind} traffic uses {' as well as '.join(found)}.")


@rule(
    since("2025", Level.BLOCKER),
    title="Different NICs for Network ATC",
    why="A NIC that is missing, or differs in name, model or speed, stops the intent on all nodes.",
    remedy="Use identical NICs with the same names on every node, or set “Network setup” to Build "
    "scripts.",
    source=source("W-ATC"),
    facts=("ATC-02", "ATC-10"),
    applies=lambda plan: _is_atc_selected(plan) and bool(plan.nodes),
)
def unlike_nics(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node whose NICs for a Network ATC intent are missing or unlike the others'.

    NICs are matched by name, and their model and speed are compared with those of a typical node.
    The NIC team rules report an open question if a NIC model is not set.
    """
    typical = typical_node(plan)
    for intent in intents(plan):
        usual = (nic for nic in (typical.nics if typical else ()) if nic.name in intent.nics)
        wanted = next(filter(None, map(_describe_nic, usual)), "")
        for node in plan.nodes:
            nics = {nic.name.casefold(): nic for nic in node.nics}
            missing = [name for name in intent.nics if name.casefold() not in nics]
            own = (nics[name.casefold()] for name in intent.nics if name not in missing)
            kinds = tuple(dict.fromkeys(filter(None, map(_describe_nic, own))))
            subject = path("nodes", node.name)
            if missing:
                yield Problem(subject, f"{node.name} has no {and_list(missing)}.")
            elif kinds and kinds != (wanted,):
                message = f"{node.name} has {and_list(kinds)} as {and_list(intent.nics)}"
                others = "" if wanted in kinds else f"; other nodes have {wanted}"
                yield Problem(subject, f"{message}{others}.")


def _describe_nic(nic: Nic) -> str:
    """Return the NIC's model and speed as text, or an empty string if neither is set."""
    speed = f"{nic.speed_gbps:g} Gbit/s" if nic.speed_gbps else ""
    return f"{nic.model} ({speed})" if nic.model and speed else nic.model or speed


@rule(
    since("2025", Level.ADVICE),
    title="Host network that Network ATC does not set up",
    why="On a virtual switch it creates one adapter for management and, on RDMA NICs, one per NIC "
    "for storage. It does not watch over others, and leaves surplus ones without an address.",
    remedy="Plan one storage network for each RDMA NIC, or set “Network setup” to Build scripts.",
    source=source("A-ATCO"),
    facts=("ATC-04",),
    applies=_is_atc_selected,
)
def host_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report host networks on a virtual switch for which Network ATC creates no adapter.

    Also report each virtual switch that has more RDMA NICs than storage networks.
    """
    reported: dict[str, str] = {}
    for each in plan.connections:
        if each.virtual_switch is not None and host_adapter(plan, each) is None:
            reported.setdefault(each.network.name, each.virtual_switch.name)
    for network, switch in reported.items():
        message = f"{network} gets its adapter on {switch} from a script, not from Network ATC."
        yield Problem(path("networks", network), message)
    for intent in intents(plan):
        lacking = len(intent.nics) - len(intent.storage)
        if intent.virtual_switch and intent.storage and lacking > 0:
            subject = path("virtual_switches", intent.virtual_switch.name)
            nics, networks = len(intent.nics), pluralize(len(intent.storage), "storage network")
            message = f"{intent.virtual_switch.name} has {networks} for {nics} NICs."
            yield Problem(subject, message)


@rule(
    since("2025", Level.RISK),
    title="Virtual switch that Network ATC creates differently",
    why="VMs find no virtual switch of this name, or run with other settings than planned.",
    remedy="Use the name and the settings of Network ATC.",
    source=source("A-ATCO"),
    facts=("ATC-13",),
    applies=lambda plan: _is_atc_selected(plan) and bool(plan.virtual_switches),
)
def virtual_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual switch that Network ATC would create differently from the plan.

    This is the case if the switch has a different name, uses bandwidth weights, or is bound to an
    LBFO or vendor team.
    """
    for intent in intents(plan):
        switch = intent.virtual_switch
        if switch is None:
            continue
        team = plan.team_by_name.get((switch.via or "").casefold())
        subject = path("virtual_switches", switch.name)
        if switch.name != intent.switch_name:
            yield Problem(
                subject, f"Network ATC creates {intent.switch_name} instead of {switch.name}."
            )
        elif uses_weights(switch):
            yield Problem(subject, f"{switch.name} uses bandwidth weights.")
        if team is not None and team.kind in ("lbfo", "vendor"):
            yield Problem(subject, f"{switch.name} is on {team.name}, which is no SET team.")


@rule(
    since("2025", Level.RISK),
    title="iSCSI on NICs of Network ATC",
    why="Its settings are for SMB, and it undoes changes that MPIO and the array need.",
    remedy="Use other NICs for iSCSI.",
    source=source("A-ATCO"),
    source_note="One page of Microsoft names iSCSI beside SMB; the settings are those for SMB.",
    facts=("ATC-29",),
    applies=lambda plan: _is_atc_selected(plan) and "iscsi" in plan.storage_types,
)
def iscsi_nic(plan: Plan) -> Iterator[Problem | Unknown]:
    taken = {name.casefold() for intent in intents(plan) for name in intent.nics}
    nics: dict[str, dict[str, None]] = {}
    for each in plan.connections:
        if "iscsi" in each.network.purposes:
            here = [nic.name for nic in each.nics if nic.name.casefold() in taken]
            nics.setdefault(each.network.name, {}).update(dict.fromkeys(here))
    for network, names in nics.items():
        if names:
            message = f"{network} uses {join_names(names)}, which Network ATC sets up."
            yield Problem(path("networks", network), message)


@rule(
    since("2025", Level.UNSUPPORTED),
    title="Network ATC beside VMM",
    why="Virtual Machine Manager configures the network of its hosts itself, and does not support "
    "hosts that Network ATC configures.",
    remedy="Set “Network setup” to Virtual Machine Manager, or select another “Management tool”.",
    source=source("SC-AZL"),
    source_note="Microsoft says so for Azure Local; no page allows it for Windows Server.",
    facts=("NET-11", "ATC-28"),
    applies=_is_atc_selected,
)
def beside_vmm(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.operations.management_tool == "vmm":
        yield Problem(SETUP, "VMM manages the hosts, but Network ATC sets up their network.")


@rule(
    since("2025", Level.ADVICE),
    title="Network ATC with the Standard edition",
    why="If the edition lacks it, the network has to be set up another way.",
    remedy="Ask Microsoft or your reseller before you buy, or select Datacenter.",
    source=source("W-EDITIONS"),
    source_note="The table of editions lists it for Standard; the page about Network ATC asks for "
    "Datacenter.",
    facts=("ATC-06",),
    applies=_is_atc_selected,
)
def standard_edition(plan: Plan) -> Iterator[Problem | Unknown]:
    names = [node.name for node in plan.nodes if plan.edition_of(node) == "standard"]
    if names:
        runs = "runs" if len(names) == 1 else "run"
        yield Problem(SETUP, f"{join_names(names)} {runs} the Standard edition.")


@rule(
    since("2025", Level.ADVICE),
    title="Network ATC fits this cluster",
    why="It sets VLANs, RDMA and quality of service the same on every node, and keeps them so.",
    remedy="Set “Network setup” to Network ATC, or to Build scripts.",
    source=source("W-ATC"),
    facts=("ATC-01", "ATC-02"),
    applies=lambda plan: plan.network_setup is None and bool(plan.nodes),
)
def fits(plan: Plan) -> Iterator[Problem | Unknown]:
    """Recommend Network ATC if it can configure the whole planned network.

    This applies to clusters of two or more nodes that have RDMA storage NICs and no network setup
    method selected yet.
    """
    storage = [intent for intent in intents(plan) if intent.storage]
    if not storage or len(plan.nodes) < 2 or not _can_be_set_up(plan):
        return
    changed = with_network_atc(plan)
    checks = (type_twice, unlike_nics, host_network, virtual_switch, iscsi_nic)
    if uses_network_atc(changed) and not any(chain.from_iterable(c(changed) for c in checks)):
        nics = and_list(name for intent in storage for name in intent.nics)
        yield Problem(SETUP, f"Network ATC can set up this network, with {nics} for storage.")


def _can_be_set_up(plan: Plan) -> bool:
    """Return whether the plan is known to need nothing that Network ATC cannot configure."""
    return (
        plan.operations.management_tool != "vmm"
        and all(plan.edition_of(node) == "datacenter" for node in plan.nodes)
        and not any(_loses_weights(plan, intent) for intent in intents(plan))
        and all(network.vlan for intent in intents(plan) for network in intent.storage)
        and all(_has_known_nics(node, intent) for node in plan.nodes for intent in intents(plan))
    )


def _loses_weights(plan: Plan, intent: Intent) -> bool:
    """Return whether using Network ATC for this intent would drop planned bandwidth weights.

    That is the case if the intent's virtual switch uses weights and carries several host networks.
    """
    switch = intent.virtual_switch
    return switch is not None and uses_weights(switch) and len(host_networks(plan, switch)) > 1


def _has_known_nics(node: Node, intent: Intent) -> bool:
    """Return whether the node's NICs for this Network ATC intent are suitable for ATC.

    Each NIC must have its model and speed set and must not be cabled directly to another device.
    The NICs of a storage intent must also support RDMA.
    """
    nics = [nic for nic in node.nics if nic.name in intent.nics]
    rdma = all(map(has_rdma, nics)) if intent.storage else True
    return rdma and all(nic.model and nic.speed_gbps and not is_direct(nic) for nic in nics)
