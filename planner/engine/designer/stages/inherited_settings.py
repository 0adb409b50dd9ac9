"""Keeps new or upgraded servers from inheriting a running cluster's obsolete settings.

The other stages leave these settings alone, because the running cluster has them.
"""

from typing import Any, NamedTuple

from planner.engine.analysis.lbfo import refused_teams
from planner.engine.core.paths import Names, map_parts, names_in, part_at, with_value
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.baseline import existing_device
from planner.engine.designer.assumptions import assume_fields, with_entered
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.matching_cards import with_matching_cards
from planner.engine.designer.networks.teaming import TEAMINGS
from planner.engine.designer.stage import stage
from planner.engine.rules.checks.nodes.platform import CLUSTER_EDITIONS
from planner.engine.schema.fields import Version


class Renewal(NamedTuple):
    """A value that is superseded as of a Windows Server version."""

    field: str
    old: object
    new: object
    since: Version


DISCONTINUED_EDITIONS = ("enterprise", "hyper_v_server")
RENEWALS = (
    Renewal("quorum/dynamic_quorum", old=False, new=True, since="2012"),
    Renewal("live_migration/simultaneous", old=1, new=2, since="2012"),
    Renewal("live_migration/performance", old="tcpip", new="compression", since="2012r2"),
    Renewal("host/memory_dump", old="kernel", new="active", since="2016"),
    Renewal("host/credential_guard", old=False, new=True, since="2025"),
    Renewal("live_migration/authentication", old="credssp", new="kerberos", since="2025"),
)


@stage(reads=["windows_server"])
def follow_version(plan: Plan, edit: Edit) -> Plan:
    today = plan.baseline
    if not (edit.is_from_wizard and today):
        return plan
    plan = with_current_settings(plan)
    if plan.windows_server in today.node_versions:
        if at_least(plan.windows_server, "2025"):
            return plan
        return with_workgroup_authentication(plan, plan.windows_server)
    return with_version_requirements(plan, plan.windows_server)


def with_version_requirements(plan: Plan, version: Version) -> Plan:
    """Replace the teams, authentication and edition that a version does not support."""
    uses_credssp = plan.live_migration.authentication == "credssp"
    if uses_credssp and at_least(version, "2025") and plan.directory.mode != "workgroup":
        # A new installation enables Credential Guard, which blocks CredSSP.
        plan = with_value(plan, "live_migration/authentication", "kerberos")
    if plan.edition in DISCONTINUED_EDITIONS and plan.edition not in CLUSTER_EDITIONS[version]:
        plan = assume_fields(with_value(plan, "edition", "standard"), "edition")
    return with_supported_teams(with_workgroup_authentication(plan, version), version)


def with_workgroup_authentication(plan: Plan, version: Version) -> Plan:
    """Use certificates for live migration in a workgroup, if the version has them (fact AD-18)."""
    if plan.directory.mode != "workgroup":
        return plan
    if at_least(version, "2025"):
        return with_value(plan, "live_migration/authentication", "certificate")
    if plan.baseline and plan.live_migration.authentication == "certificate":
        today = plan.baseline.live_migration
        return with_value(plan, "live_migration/authentication", today.authentication)
    return plan


def with_supported_teams(plan: Plan, version: Version) -> Plan:
    """Convert the teams to SET that a node with a new installation could not use."""
    values: dict[Names, str] = {}
    for team in refused_teams(plan, version):
        plan = with_matching_cards(plan, team)
        for field, value in TEAMINGS["set"].items():
            values["teams", team.name, field] = value
    return with_entered(plan, values)


def with_current_settings(plan: Plan) -> Plan:
    """Give an all-new set of servers its version's settings, or today's if it has none better."""
    today = plan.baseline
    if today is None or any(existing_device(plan, node) for node in plan.nodes):
        return plan
    for field, old, new, since in RENEWALS:
        names = tuple(names_in(field))
        # If today's version already offers the new value, the old one is the client's choice.
        is_inherited = part_at(today, names) == old and not at_least(today.oldest_version, since)
        if is_inherited and part_at(plan, names) in (old, new):
            plan = with_value(plan, field, new if at_least(plan.oldest_version, since) else old)
    if plan.oldest_version not in today.node_versions:
        old_levels = {node.update_level for node in today.nodes}
        plan = map_parts(
            plan, "nodes/*/update_level", lambda _, level: None if level in old_levels else level
        )
    return _with_current_teams(plan, today)


def _with_current_teams(plan: Plan, today: Plan) -> Plan:
    """Use SET under each virtual switch, if the version has it."""
    old_teams = {team.name: team for team in today.teams if team.kind in ("lbfo", "vendor")}
    has_set = at_least(plan.oldest_version, "2016")
    values: dict[Names, Any] = {}
    for switch in plan.virtual_switches:
        if team := old_teams.get(switch.via or ""):
            for field, value in TEAMINGS["set"].items():
                values["teams", team.name, field] = value if has_set else getattr(team, field)
            balancing = (switch.load_balancing or "hyper_v_port") if has_set else None
            values["virtual_switches", switch.name, "load_balancing"] = balancing
    for pattern in ("teams/*/kind", "teams/*/mode", "virtual_switches/*/load_balancing"):
        plan = map_parts(plan, pattern, values.get)
    return plan
