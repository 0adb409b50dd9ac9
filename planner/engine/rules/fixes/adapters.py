"""Fixes for findings about NIC teams and virtual switches."""

from planner.engine.core.grouping import common
from planner.engine.core.paths import change_part, find_part, names_in
from planner.engine.core.plan import Plan, at_least
from planner.engine.rules.fixes.base import fix, fix_by_value
from planner.engine.schema import Interface, NicTeam

fix_by_value(
    "switch-independent",
    title="Set the teaming mode to switch independent",
    resolves=("teams.set-not-switch-independent", "aggregation.split-port-channel"),
    mode="switch_independent",
)
fix_by_value(
    "hyper-v-port",
    title="Set load balancing to Hyper-V Port",
    resolves=("bandwidth.dynamic-load-balancing",),
    load_balancing="hyper_v_port",
)
fix_by_value(
    "no-load-balancing",
    title="Clear the load balancing mode",
    resolves=("bandwidth.load-balancing-without-set",),
    load_balancing=None,
)
fix_by_value(
    "no-bandwidth-mode",
    title="Set the bandwidth mode to None",
    resolves=("bandwidth.too-early",),
    bandwidth_mode="none",
)
fix_by_value(
    "sr-iov-off",
    title="Disable SR-IOV on the virtual switch",
    resolves=("sr_iov.over-an-lbfo-team", "sr_iov.not-on-the-nic"),
    refused_by=("sr_iov.not-on-the-nic",),
    sr_iov=False,
)


@fix(
    title="Change the team to a supported type",
    resolves=(
        "teams.lbfo-before-2012",
        "teams.set-before-2016",
        "teams.lbfo-below-virtual-switch",
    ),
    refused_by=("teams.unlike-set-members",),
)
def team_of_the_version(plan: Plan, subject: str) -> Plan | None:
    """Change the team to the type that the Windows Server version supports.

    That is SET under a virtual switch on 2016 or later, vendor teaming on 2008 R2, and LBFO
    otherwise.
    """
    team = find_part(plan, subject)
    if not isinstance(team, NicTeam):
        return None
    if not at_least(plan.oldest_version, "2012"):
        return change_part(plan, subject, kind="vendor")
    has_virtual_switch = any(
        (switch.via or "").casefold() == team.name.casefold() for switch in plan.virtual_switches
    )
    if has_virtual_switch and at_least(plan.oldest_version, "2016"):
        return change_part(plan, subject, kind="set", mode="switch_independent")
    return change_part(plan, subject, kind="lbfo")


@fix(
    title="Connect through the team or virtual switch",
    resolves=("adapters.nic-used-twice",),
    refused_by=(
        "adapters.unlike-links",
        "bandwidth.no-guarantee",
        "teams.teamed-iscsi",
        "uplinks.several-host-adapters",
    ),
)
def over_its_owner(plan: Plan, subject: str) -> Plan | None:
    """Move a host's IP interface from a NIC to the team or virtual switch that uses the NIC.

    If the NIC's team has a virtual switch, the interface moves to that switch.
    """
    interface = find_part(plan, subject)
    if not isinstance(interface, Interface):
        return None
    _, node_name, *_ = names_in(subject)
    node = plan.node_by_name[node_name.casefold()]
    via = interface.via.casefold()
    team = next((nic.team for nic in node.nics if nic.name.casefold() == via), None)
    owner = team or interface.via
    bound_switches = (
        switch
        for switch in plan.virtual_switches
        if (switch.via or "").casefold() == owner.casefold()
    )
    switch = next(bound_switches, None)
    if switch is not None and switch.allow_management_os is False:
        return None
    if team and "iscsi" in plan.network_by_name[interface.network.casefold()].purposes:
        return None  # iSCSI uses separate paths instead of a team
    return change_part(plan, subject, via=switch.name if switch else owner)


@fix(
    title="Bind the virtual switch to the team",
    resolves=("uplinks.bound-to-a-team-member",),
)
def bound_to_the_team(plan: Plan, subject: str) -> Plan | None:
    """Bind the virtual switch to its uplink NIC's team, if that is the same team on every node."""
    switch = find_part(plan, subject)
    via = (switch.via or "").casefold()
    teams = {nic.team for node in plan.nodes for nic in node.nics if nic.name.casefold() == via}
    team = common(teams)
    return change_part(plan, subject, via=team) if team else None
