"""Rules about NIC teams: team types per Windows Server version, member NICs and teamed traffic."""

from collections.abc import Iterator

from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.link_speeds import at_link_speeds, link_gbps, switch_port_speeds
from planner.engine.core.hardware.team_members import SAME_IN_SET, comparable_value
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.core.text.formatting import gbps, join_names, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import ask_to_compare
from planner.engine.rules.queries.network import RDMA_TYPES, switch_names_by_uplink
from planner.engine.schema import Nic, NicTeam, Node
from planner.engine.schema.fields import Version

MAX_MEMBERS = {"lbfo": 32, "set": 8}  # LIM-31, LIM-32


def has_teams(plan: Plan) -> bool:
    return bool(plan.teams)


Members = list[tuple[Node, list[Nic]]]


def members(plan: Plan, team: NicTeam) -> Members:
    """Return (node, member NICs) for each node that has NICs in the team."""
    return _members_by_team(plan).get(team.name.casefold(), [])


@once_per_plan
def _members_by_team(plan: Plan) -> dict[str, Members]:
    members_by_team: dict[str, Members] = {}
    for node in plan.nodes:
        nics_by_team = by_key((nic.team.casefold(), nic) for nic in node.nics if nic.team)
        for team, nics in nics_by_team.items():
            members_by_team.setdefault(team, []).append((node, nics))
    return members_by_team


@rule(
    Level.RISK,
    title="iSCSI over a NIC team",
    why=(
        "A NIC team hides its individual links from MPIO, so storage paths that appear to be "
        "independent can share the same physical link."
    ),
    remedy="Remove the iSCSI NICs from the team so that MPIO can use each NIC as a separate path.",
    source=source("PRACTICE"),
    facts=("TEAM-02", "STO-ISCSI-04"),
    applies=has_teams,
)
def teamed_iscsi(plan: Plan) -> Iterator[Problem | Unknown]:
    networks: dict[tuple[str, str], list[str]] = {}
    for connection in plan.connections:
        if connection.team is not None and "iscsi" in connection.network.purposes:
            key = (connection.team.name, connection.network.name)
            networks.setdefault(key, []).append(connection.node.name)
    for (team, network), nodes in networks.items():
        message = (
            f"iSCSI traffic on the {network} network passes through NIC team “{team}” on "
            f"{join_names(nodes)}."
        )
        yield Problem(path("teams", team), message)


@rule(
    until("2008r2", Level.BLOCKER),
    title="LBFO team on Windows Server 2008 R2",
    why="Built-in NIC teaming is available only in Windows Server 2012 and later.",
    remedy="Use the NIC vendor's teaming software, or use the NICs without a team.",
    source=source("P-NETLBFO"),
    facts=("TEAM-01", "TEAM-04", "LIM-31"),
    applies=has_teams,
)
def lbfo_before_2012(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each LBFO team if a node runs a version older than Windows Server 2012."""
    yield from _check_team_version(plan, "lbfo", "an LBFO", "2012")


@rule(
    until("2012r2", Level.BLOCKER),
    title="SET team requires Windows Server 2016 or later",
    why="Switch Embedded Teaming (SET) is available only in Windows Server 2016 and later.",
    remedy=(
        "On Windows Server 2012 or 2012 R2, use an LBFO team instead. To keep the SET team, use "
        "Windows Server 2016 or later."
    ),
    source=source("W-SET"),
    facts=("TEAM-07", "LIM-32"),
    applies=has_teams,
)
def set_before_2016(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each SET team if a node runs a version older than Windows Server 2016."""
    yield from _check_team_version(plan, "set", "a SET", "2016")


def _check_team_version(
    plan: Plan, kind: str, kind_label: str, floor: Version
) -> Iterator[Problem | Unknown]:
    oldest = plan.node_versions[0]
    if at_least(oldest, floor):
        return
    for team in plan.teams:
        subject = path("teams", team.name)
        if team.kind is None:
            yield Unknown(subject, "kind")
        elif team.kind == kind:
            needs = f"which requires {version_name(floor)} or later"
            yield Problem(subject, f"“{team.name}” is {kind_label} team, {needs}.", oldest)


@rule(
    until("2008r2", Level.ADVICE),
    title="Third-party NIC teaming software",
    why=(
        "Third-party teaming software is supported only by its vendor, and Microsoft may ask you "
        "to remove it during troubleshooting."
    ),
    remedy=(
        "Ask the vendor to confirm that its teaming software supports Hyper-V. Test the cluster "
        "before you team the NICs."
    ),
    source=source("S-TEAM08"),
    facts=("TEAM-01",),
)
def vendor_team(plan: Plan) -> Iterator[Problem | Unknown]:
    for team in plan.teams:
        if team.kind == "vendor":
            message = f"NIC team “{team.name}” uses the vendor's teaming software."
            yield Problem(path("teams", team.name), message, plan.node_versions[0])


@rule(
    since("2022", Level.UNSUPPORTED),
    title="Virtual switch on an LBFO team",
    why=(
        "In Windows Server 2022 or later, a virtual switch can no longer be bound to an LBFO team, "
        "and Microsoft requires SET instead."
    ),
    remedy="Use a SET team for the virtual switch.",
    source=source("W-DEPRECATED"),
    facts=("TEAM-12",),
    applies=lambda plan: bool(plan.teams) and bool(plan.virtual_switches),
)
def lbfo_below_virtual_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each LBFO team that a virtual switch is bound to on Windows Server 2022 or later."""
    newest = plan.node_versions[-1]
    switch_by_uplink = switch_names_by_uplink(plan)
    for team in plan.teams:
        switch = switch_by_uplink.get(team.name.casefold())
        if switch is None or not at_least(newest, "2022"):
            continue
        subject = path("teams", team.name)
        if team.kind is None:
            yield Unknown(subject, "kind")
        elif team.kind == "lbfo":
            yield Problem(
                subject,
                f"Virtual switch “{switch}” is bound to “{team.name}”, which is an LBFO team.",
                newest,
            )


@rule(
    since("2016", Level.ADVICE),
    title="SET team used without a virtual switch",
    why="Switch Embedded Teaming (SET) is part of a virtual switch and cannot exist without one.",
    remedy="Bind a virtual switch to the team and connect the host through a virtual NIC, or use "
    "an LBFO team.",
    source=source("W-SET"),
    facts=("TEAM-07",),
    applies=has_teams,
)
def set_without_virtual_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each SET team that has no virtual switch, or whose virtual switch the hosts bypass."""
    switch_by_uplink = switch_names_by_uplink(plan)
    unbound_switches = [
        switch.name
        for switch in plan.virtual_switches
        if switch.via is None and switch.type in ("external", None)
    ]
    teams_used_directly = {
        connection.team.name
        for connection in plan.connections
        if connection.team and connection.virtual_switch is None
    }
    for team in plan.teams:
        if team.kind != "set":
            continue
        subject = path("teams", team.name)
        if team.name.casefold() in switch_by_uplink:
            if team.name in teams_used_directly:
                message = (
                    f"The hosts connect directly to SET team “{team.name}” instead of through its "
                    "virtual switch."
                )
                yield Problem(subject, message)
        elif unbound_switches:  # One of these may be meant for the team.
            for name in unbound_switches:
                yield Unknown(path("virtual_switches", name), "via")
        else:
            yield Problem(subject, f"No virtual switch is bound to SET team “{team.name}”.")


@rule(
    since("2016", Level.BLOCKER),
    title="SET team in LACP or static mode",
    why="Switch Embedded Teaming (SET) does not support LACP or static link aggregation.",
    remedy=(
        "Set “Teaming mode” to “Switch independent”, and remove the port channel from the physical "
        "switches."
    ),
    source=source("W-SET"),
    facts=("TEAM-09",),
    applies=lambda plan: any(team.kind == "set" for team in plan.teams),
)
def set_not_switch_independent(plan: Plan) -> Iterator[Problem | Unknown]:
    for team in plan.teams:
        subject = path("teams", team.name)
        if team.kind == "set" and team.mode is None:
            yield Unknown(subject, "mode")
        elif team.kind == "set" and team.mode != "switch_independent":
            mode = "LACP" if team.mode == "lacp" else "static"
            yield Problem(
                subject, f"Team “{team.name}” uses {mode} mode, which SET teams do not support."
            )


@rule(
    since("2012", Level.BLOCKER),
    title="Too many NICs in a team",
    why="An LBFO team supports up to 32 NICs, and a SET team supports up to 8.",
    remedy="Remove NICs from the team, or create a second team.",
    source=source("W-SET"),
    more_sources=(source("W-LBFO"),),
    facts=("LIM-31", "LIM-32", "TEAM-04", "TEAM-08"),
    applies=has_teams,
)
def too_many_members(plan: Plan) -> Iterator[Problem | Unknown]:
    for team in plan.teams:
        limit = MAX_MEMBERS.get(team.kind or "")
        for node, nics in members(plan, team):
            if limit is not None and len(nics) > limit:
                team_size = f"{node.name} has {pluralize(len(nics), 'NIC')} in team “{team.name}”"
                version = plan.version_of(node)
                yield Problem(
                    path("nodes", node.name),
                    f"{team_size}, which exceeds the limit of {limit}.",
                    version,
                )


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Mismatched NICs in a SET team",
    why="The NICs in a SET team must have the same model, speed, RDMA type, driver and firmware.",
    remedy=(
        "Use identical NICs in the team, with the same driver and firmware, and connect them to "
        "switch ports of the same speed."
    ),
    source=source("W-SET"),
    more_sources=(source("A-HOSTNET"),),
    facts=("TEAM-08",),
    applies=lambda plan: any(team.kind in ("set", None) for team in plan.teams),
)
def unlike_set_members(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node whose SET team members do not match.

    Also report an open question for each team whose type is not set.
    """
    for team in plan.teams:
        if team.kind is None:
            yield Unknown(path("teams", team.name), "kind")
        elif team.kind == "set":
            yield from _compare_members(plan, team, SAME_IN_SET)
            yield from _compare_links(plan, team)


def _compare_links(plan: Plan, team: NicTeam) -> Iterator[Problem | Unknown]:
    """Report each node whose matching NICs run at different speeds because of their switches."""
    known_speeds = switch_port_speeds(plan)
    if not known_speeds:
        return
    unknown_switches = {
        switch.name
        for switch in plan.switches
        if is_client_hardware(plan, switch) and switch.name.casefold() not in known_speeds
    }
    switches_to_ask_about: set[str] = set()
    for node, nics in members(plan, team):
        speeds = {nic: link_gbps(plan, nic) for nic in nics if nic.switch and nic.speed_gbps}
        if len(set(speeds.values())) < 2 or _difference(plan, team, node, nics, SAME_IN_SET):
            continue
        known = {nic: speed for nic, speed in speeds.items() if nic.switch not in unknown_switches}
        if len(set(known.values())) < 2:
            switches_to_ask_about |= unknown_switches.intersection(nic.switch for nic in nics)
            continue
        links = join_names(
            f"{nic.name} ({gbps(speed)} on {nic.switch})" for nic, speed in known.items()
        )
        message = f"The links of team “{team.name}” on {node.name} differ in speed: {links}."
        yield Problem(path("nodes", node.name), message, plan.version_of(node))
    for name in sorted(switches_to_ask_about):
        yield Unknown(path("switches", name), "port_speed_gbps")


@rule(
    since("2012", Level.UNSUPPORTED),
    title="Unsupported NICs in an LBFO team",
    why="An LBFO team does not support InfiniBand adapters or NICs with different link speeds.",
    remedy="Use only Ethernet NICs with the same speed in the team.",
    source=source("P-NEWLBFOTEAM"),
    more_sources=(source("W-LBFO"),),
    facts=("TEAM-05",),
    applies=lambda plan: any(team.kind == "lbfo" for team in plan.teams),
)
def unlike_lbfo_members(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node whose LBFO team contains InfiniBand adapters or NICs of different speeds."""
    for team in plan.teams:
        if team.kind != "lbfo":
            continue
        yield from _compare_members(at_link_speeds(plan), team, ("speed_gbps",))
        for node, nics in members(plan, team):
            infiniband = [nic.name for nic in nics if nic.rdma == "infiniband"]
            if infiniband:
                message = (
                    f"LBFO team “{team.name}” on {node.name} contains InfiniBand adapters: "
                    f"{join_names(infiniband)}."
                )
                yield Problem(path("nodes", node.name), message, plan.version_of(node))


def _compare_members(
    plan: Plan, team: NicTeam, fields: tuple[str, ...]
) -> Iterator[Problem | Unknown]:
    """Report each node whose NICs in the team differ in one of the NIC attributes in ``fields``.

    For nodes without a known difference, report open questions for the attributes that are not set.
    """
    matching_nics: list[tuple[str, Nic]] = []
    for node, nics in members(plan, team):
        difference = _difference(plan, team, node, nics, fields)
        if difference:
            yield difference
        elif len(nics) > 1:
            matching_nics += [(path("nodes", node.name, "nics", nic.name), nic) for nic in nics]
    has_rdma = any(nic.rdma in RDMA_TYPES for _, nic in matching_nics)
    for field in fields:
        if field == "rdma" and not has_rdma:
            continue
        values = [(subject, getattr(nic, field)) for subject, nic in matching_nics]
        yield from ask_to_compare(values, field)


def _difference(
    plan: Plan, team: NicTeam, node: Node, nics: list[Nic], fields: tuple[str, ...]
) -> Problem | None:
    """Return a problem if ``nics``, the node's members of the team, differ, otherwise ``None``.

    ``fields`` names the NIC attributes to compare. The problem describes the first attribute that
    differs.
    """
    for field in fields:
        comparable_nics = [nic for nic in nics if getattr(nic, field) is not None]
        if len({comparable_value(nic, field) for nic in comparable_nics}) > 1:
            differences = join_names(
                f"{nic.name} ({_describe(nic, field)})" for nic in comparable_nics
            )
            message = f"The NICs in team “{team.name}” on {node.name} do not match: {differences}."
            return Problem(path("nodes", node.name), message, plan.version_of(node))
    return None


def _describe(nic: Nic, field: str) -> str:
    value = getattr(nic, field)
    match field:
        case "speed_gbps":
            return f"{value:g} Gbit/s"
        case "rdma":
            return RDMA_TYPES.get(value, "no RDMA")
        case "driver" | "firmware":
            return f"{field} {value}"
    return str(value)
