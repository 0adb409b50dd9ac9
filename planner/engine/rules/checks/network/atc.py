"""Rules that report where Network ATC cannot set up the planned network, or suggest using it.

An intent tells Network ATC which types of traffic a set of NICs carries on every node.
"""

from collections.abc import Iterable, Iterator

from planner.engine.analysis.network_atc import (
    Intent,
    has_rdma,
    host_adapter,
    intents,
    typical_node,
    uses_network_atc,
    with_network_atc,
)
from planner.engine.analysis.new_cluster import upgraded_from
from planner.engine.core.hardware.host_ports import host_networks, is_direct, uses_weights
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list, join_names, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.facts import source
from planner.engine.schema import Nic, Node

SETUP = "network_setup"


def _is_atc_selected(plan: Plan) -> bool:
    return plan.network_setup == "network_atc"


@rule(
    until("2022", Level.BLOCKER),
    title="Network ATC requires Windows Server 2025",
    why=(
        "Network ATC requires Windows Server 2025 or later on every node, so it cannot configure "
        "this cluster's networks."
    ),
    remedy="Set “Network setup” to “Build scripts”, or use Windows Server 2025.",
    source=source("W-ATC"),
    facts=("ATC-01",),
)
def too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    if _is_atc_selected(plan) and not at_least(plan.oldest_version, "2025"):
        os_name = version_name(plan.oldest_version)
        message = (
            "Network ATC requires Windows Server 2025 on every node, but the plan includes "
            f"{os_name}."
        )
        yield Problem(SETUP, message, plan.oldest_version, names_version=True)


@rule(
    since("2025", Level.RISK),
    title="Network ATC with existing virtual switches",
    why=(
        "A Network ATC intent fails if its NICs are bound to a conflicting virtual switch. In "
        "addition, live migration fails between nodes whose virtual switch names differ."
    ),
    remedy=(
        "Set “Network setup” to “Build scripts”, or build a new cluster alongside the existing one."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-ATC"), source("S-LMT")),
    source_note=(
        "The articles describe both failures, but they do not cover adopting Network ATC during a "
        "rolling upgrade."
    ),
    facts=("ATC-23",),
    applies=_is_atc_selected,
)
def existing_cluster(plan: Plan) -> Iterator[Problem | Unknown]:
    if version := upgraded_from(plan):
        old_version = version_name(version)
        yield Problem(
            SETUP,
            "Network ATC is selected, but the nodes will keep their existing virtual switches "
            f"after the upgrade from {old_version}.",
        )


@rule(
    since("2025", Level.BLOCKER),
    title="Same traffic type in multiple Network ATC intents",
    why="Network ATC allows only one management intent and only one storage intent.",
    remedy=(
        "Connect all networks of the same traffic type through a single virtual switch, or "
        "connect them all through NICs that are not bound to a virtual switch."
    ),
    source=source("A-ATCO"),
    facts=("ATC-08",),
    applies=_is_atc_selected,
)
def type_twice(plan: Plan) -> Iterator[Problem | Unknown]:
    for kind in ("Management", "Storage"):
        nic_lists = [and_list(intent.nics) for intent in intents(plan) if kind in intent.types]
        if len(nic_lists) > 1:
            yield Problem(
                SETUP,
                f"{kind} traffic is split across multiple Network ATC intents: one on "
                f"{', and another on '.join(nic_lists)}.",
            )


@rule(
    since("2025", Level.BLOCKER),
    title="Mismatched NICs in a Network ATC intent",
    why=(
        "The NICs in a Network ATC intent must have the same names, model and speed on every node, "
        "or the intent cannot be deployed."
    ),
    remedy=(
        "Use identical NICs with the same names on every node, or set “Network setup” to “Build "
        "scripts”."
    ),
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
    typical_first = sorted(plan.nodes, key=lambda node: node is not typical)
    nics = [nic for node in typical_first for nic in node.nics]
    for intent in intents(plan):
        known_types = _nic_types(nic for nic in nics if nic.name in intent.nics)
        expected_type = known_types[0] if known_types else ""
        for node in plan.nodes:
            if message := _describe_mismatch(node, intent, expected_type):
                yield Problem(path("nodes", node.name), message)


def _describe_mismatch(node: Node, intent: Intent, expected_type: str) -> str:
    """Return how the node's NICs for an intent differ from the expected ones, or "" if not."""
    nic_by_name = {nic.name.casefold(): nic for nic in node.nics}
    missing = [name for name in intent.nics if name.casefold() not in nic_by_name]
    if missing:
        return (
            f"{node.name} is missing {and_list(missing)}, which Network ATC requires on every node."
        )
    types = _nic_types(nic_by_name[name.casefold()] for name in intent.nics)
    if not types or types == [expected_type]:
        return ""
    nic_names = and_list(intent.nics)
    if len(types) > 1:
        message = f"{node.name} uses different NIC types for {nic_names}: {and_list(types)}"
    else:
        message = f"{node.name} uses {types[0]} for {nic_names}"
    if expected_type not in types:
        message += f", but other nodes use {expected_type}"
    return f"{message}."


def _nic_types(nics: Iterable[Nic]) -> list[str]:
    """Return the distinct descriptions of the NICs that have a model or a speed."""
    descriptions = dict.fromkeys(map(_describe_nic, nics))
    return [description for description in descriptions if description]


def _describe_nic(nic: Nic) -> str:
    """Return the NIC's model and speed as text, or an empty string if neither is set."""
    speed = f"{nic.speed_gbps:g} Gbit/s" if nic.speed_gbps else ""
    return f"{nic.model} ({speed})" if nic.model and speed else nic.model or speed


@rule(
    since("2025", Level.ADVICE),
    title="Host network not configured by Network ATC",
    why=(
        "On a virtual switch, Network ATC creates and monitors only a single management adapter "
        "and one storage adapter for each RDMA NIC. The build scripts turn off its automatic "
        "addressing, so a storage adapter gets an IP address only from a storage network in the "
        "plan."
    ),
    remedy="Plan one storage network for each RDMA NIC, or set “Network setup” to “Build scripts”.",
    source=source("PRACTICE"),
    facts=("ATC-04",),
    applies=_is_atc_selected,
)
def host_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report host networks on a virtual switch for which Network ATC creates no adapter.

    Also report each virtual switch that has more RDMA NICs than storage networks.
    """
    switch_by_network: dict[str, str] = {}
    for connection in plan.connections:
        if connection.virtual_switch is not None and host_adapter(plan, connection) is None:
            switch_by_network.setdefault(connection.network.name, connection.virtual_switch.name)
    for network, switch in switch_by_network.items():
        message = (
            f"Network ATC will not create the host virtual NIC for the {network} network on "
            f"virtual switch {switch}, so a script will create it instead."
        )
        yield Problem(path("networks", network), message)
    for intent in intents(plan):
        missing_networks = len(intent.nics) - len(intent.storage)
        if intent.virtual_switch and intent.storage and missing_networks > 0:
            subject = path("virtual_switches", intent.virtual_switch.name)
            nics = len(intent.nics)
            networks = pluralize(len(intent.storage), "storage network")
            message = (
                f"Virtual switch {intent.virtual_switch.name} has {nics} NICs but only {networks}."
            )
            yield Problem(subject, message)


@rule(
    since("2025", Level.RISK),
    title="Virtual switch does not match Network ATC settings",
    why=(
        "If the virtual switch that Network ATC creates differs from the plan, VMs will either "
        "fail to find the switch by name or run with unintended settings."
    ),
    remedy=(
        "In the plan, give the virtual switch the name and settings that Network ATC will use."
    ),
    source=source("PRACTICE"),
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
                subject,
                f"Network ATC will name the virtual switch {intent.switch_name} instead of "
                f"{switch.name}.",
            )
        elif uses_weights(switch):
            yield Problem(
                subject,
                f"Virtual switch {switch.name} uses bandwidth weights, which Network ATC does not "
                "configure.",
            )
        if team is not None and team.kind in ("lbfo", "vendor"):
            yield Problem(
                subject,
                f"Virtual switch {switch.name} is bound to {team.name}, which is not a SET team.",
            )


@rule(
    since("2025", Level.RISK),
    title="iSCSI on NICs managed by Network ATC",
    why=(
        "Network ATC configures storage NICs for SMB and corrects configuration drift, so it can "
        "revert the NIC settings that the storage array requires."
    ),
    remedy="Move iSCSI traffic to NICs that Network ATC does not manage.",
    source=source("PRACTICE"),
    facts=("ATC-29",),
    applies=lambda plan: _is_atc_selected(plan) and "iscsi" in plan.storage_types,
)
def iscsi_nic(plan: Plan) -> Iterator[Problem | Unknown]:
    managed_nics = {name.casefold() for intent in intents(plan) for name in intent.nics}
    nics: dict[str, dict[str, None]] = {}
    for connection in plan.connections:
        if "iscsi" in connection.network.purposes:
            nic_names = [nic.name for nic in connection.nics if nic.name.casefold() in managed_nics]
            nics.setdefault(connection.network.name, {}).update(dict.fromkeys(nic_names))
    for network, names in nics.items():
        if names:
            message = (
                f"The {network} network carries iSCSI traffic over {join_names(names)}, which "
                "Network ATC manages."
            )
            yield Problem(path("networks", network), message)


@rule(
    since("2025", Level.UNSUPPORTED),
    title="Network ATC used with VMM",
    why=(
        "If Virtual Machine Manager manages the cluster, Microsoft requires you to configure host "
        "networking through Virtual Machine Manager, which rules out Network ATC."
    ),
    remedy=(
        "Set “Network setup” to “Virtual Machine Manager (VMM)”, or select a different tool under "
        "“Management tool”."
    ),
    source=source("W-HVNET"),
    facts=("NET-11", "ATC-28"),
    applies=_is_atc_selected,
)
def beside_vmm(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.operations.management_tool == "vmm":
        yield Problem(
            SETUP,
            "The hosts are managed by VMM, but their networking is configured by Network ATC.",
        )


@rule(
    since("2025", Level.ADVICE),
    title="Network ATC on Standard edition",
    why=(
        "Microsoft's Network ATC overview says that Datacenter edition is required, so on Standard "
        "edition you might need to configure host networking another way."
    ),
    remedy=(
        "Before you buy licenses, ask Microsoft or your reseller whether Standard edition "
        "includes Network ATC. Alternatively, select Datacenter edition."
    ),
    source=source("A-ATCO"),
    more_sources=(source("W-EDITIONS"),),
    source_note=(
        "Microsoft's guidance is inconsistent. Its edition comparison lists Network ATC for "
        "Standard edition as well."
    ),
    facts=("ATC-06",),
    applies=_is_atc_selected,
)
def standard_edition(plan: Plan) -> Iterator[Problem | Unknown]:
    names = [node.name for node in plan.nodes if plan.edition_of(node) == "standard"]
    if names:
        runs = "runs" if len(names) == 1 else "run"
        yield Problem(
            SETUP,
            f"{join_names(names)} {runs} Standard edition, which might not include Network ATC.",
        )


@rule(
    since("2025", Level.ADVICE),
    title="Cluster is suitable for Network ATC",
    why=(
        "Network ATC applies the same VLAN, RDMA and quality of service settings to every node "
        "and keeps them consistent."
    ),
    remedy="Consider using Network ATC instead of scripts to configure host networking.",
    source=source("PRACTICE"),
    more_sources=(source("W-ATC"), source("A-ATCO")),
    source_note=(
        "The articles describe what Network ATC does and requires. The criteria for recommending "
        "it are based on field practice."
    ),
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
    atc_plan = with_network_atc(plan)
    if uses_network_atc(atc_plan) and _passes_layout_rules(atc_plan):
        nics = and_list(name for intent in storage for name in intent.nics)
        yield Problem(
            SETUP,
            f"Network ATC can configure this cluster's networking, using {nics} for storage "
            "traffic.",
        )


def _passes_layout_rules(atc_plan: Plan) -> bool:
    for check in (type_twice, unlike_nics, host_network, virtual_switch, iscsi_nic):
        has_findings = any(check(atc_plan))
        if has_findings:
            return False
    return True


def _can_be_set_up(plan: Plan) -> bool:
    """Return whether the plan is known to need nothing that Network ATC cannot configure."""
    if plan.operations.management_tool == "vmm":
        return False
    if any(plan.edition_of(node) != "datacenter" for node in plan.nodes):
        return False
    for intent in intents(plan):
        is_storage_tagged = all(network.vlan for network in intent.storage)
        if _loses_weights(plan, intent) or not is_storage_tagged:
            return False
        if not all(_has_suitable_nics(node, intent) for node in plan.nodes):
            return False
    return True


def _loses_weights(plan: Plan, intent: Intent) -> bool:
    """Return whether using Network ATC for this intent would drop planned bandwidth weights.

    That is the case if the intent's virtual switch uses weights and carries several host networks.
    """
    switch = intent.virtual_switch
    return switch is not None and uses_weights(switch) and len(host_networks(plan, switch)) > 1


def _has_suitable_nics(node: Node, intent: Intent) -> bool:
    """Return whether the node's NICs for this Network ATC intent are suitable for ATC.

    Each NIC must have its model and speed set and must not be cabled directly to another device.
    The NICs of a storage intent must also support RDMA.
    """
    nics = [nic for nic in node.nics if nic.name in intent.nics]
    rdma = all(map(has_rdma, nics)) if intent.storage else True
    return rdma and all(nic.model and nic.speed_gbps and not is_direct(nic) for nic in nics)
