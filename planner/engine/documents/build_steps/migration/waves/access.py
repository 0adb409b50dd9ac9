"""Steps that are done once, so that the existing hosts and the new nodes can exchange VMs."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.command_line import Code, literal
from planner.engine.documents.build_steps.migration.waves.route import existing_hosts
from planner.engine.documents.build_steps.model import Step, as_unit, each_node, once, run
from planner.engine.documents.build_steps.name_lists import all_names, awaits_nodes
from planner.engine.documents.build_steps.nodes import tpm_certificates as tpm
from planner.engine.documents.build_steps.nodes.identity import DOMAIN_CONTROLLER
from planner.engine.documents.build_steps.plan_terms import hyper_v_switch_name
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.content.steps import Caution
from planner.engine.vm_moves.choices import choices_of

OLD_HOSTS = "$old = <names of the existing hosts>"
# An inventory may list a host by its address, which is not the name of its computer account.
COMPUTER_NAME = re.compile(r"(?!\d+$)[A-Za-z0-9-]{1,15}")
SERVICES = 'ForEach-Object { "cifs/$_"; "Microsoft Virtual System Migration Service/$_" }'
BOTH_NAMES = "ForEach-Object { $_; (Get-ADComputer -Identity $_).DNSHostName }"


def _old_hosts(plan: Plan) -> str:
    return "each old node" if plan.is_change else existing_hosts(plan)


def copy_certificates(plan: Plan) -> Iterator[Step]:
    if not at_least((plan.baseline or plan).oldest_version, "2016"):
        return
    yield once(
        "Export the existing hosts' virtual TPM certificates",
        _old_hosts(plan),
        key="export-source-certificates",
        how=(
            Caution("A VM with a virtual TPM cannot start without its original certificates."),
            "If any VM has a virtual TPM, save the guests' BitLocker recovery keys, and choose a "
            "share that only administrators can read. Otherwise, skip this step and the next.",
            run(*tpm.ASK_PASSWORD.lines, lead="Enter the same password on every host."),
            tpm.EXPORT_TO_SHARE,
        ),
        expected="The share has a .pfx file for each certificate. Keep them with the backups.",
    )
    yield each_node(
        plan,
        "Import the existing hosts' certificates",
        key="import-source-certificates",
        how=(tpm.ask_password(plan), tpm.IMPORT_FROM_SHARE),
        expected="Every file is imported without an error.",
    )


def match_switches(plan: Plan) -> Step:
    names = and_list(hyper_v_switch_name(plan, switch.name) for switch in plan.virtual_switches)
    # Network ATC owns the names of its switches, and standalone hosts may differ from each other.
    side = (
        "every new node" if plan.is_change and not uses_network_atc(plan) else "every existing host"
    )
    return once(
        "Compare the virtual switches",
        _old_hosts(plan),
        key="match-virtual-switches",
        how=(
            run("Get-VMSwitch", lead="List the virtual switches."),
            f"The new nodes have {names or 'none yet'}. A VM moves only to a switch of the same "
            f"name, so correct any difference with Rename-VMSwitch on {side}.",
        ),
        expected="Both sides have the same switch names, and their ports carry every VM's VLAN.",
    )


def allow_migration(plan: Plan) -> Iterator[Step]:
    yield _delegate(plan)
    place = "each existing host and new node"
    if awaits_nodes(plan):
        hosts = [host.name for host in choices_of(plan).hosts if host.in_domain is not False]
        place = all_names((*hosts, *(node.name for node in plan.nodes)))
    yield _enable_migration(place, _network_choice(plan))


def extend_migration(plan: Plan) -> Iterator[Step]:
    """Yield the steps that let hosts, which are set up already, reach the plan's nodes too."""
    if any(host.in_domain is not False for host in choices_of(plan).hosts):
        yield _delegate(plan)
    yield _enable_migration(all_names(node.name for node in plan.nodes), _network_choice(plan))


def allow_host_moves(plan: Plan, source: str, targets: Sequence[str]) -> Iterator[Step]:
    """Yield the steps that let an existing host move its VMs to other existing hosts."""
    selection = (
        f"$old = {literal(_computer_names([source]), 'name of the source host')}",
        f"$new = {literal(_computer_names(targets), 'names of the destination hosts')}",
    )
    yield replace(
        _delegation_step(selection, has_shares=False),
        key="delegate-host-moves",
        title=f"Delegate between {source} and its VMs' destinations",
    )
    yield replace(
        _enable_migration(
            all_names((source, *targets)),
            "In each host's Hyper-V Settings, allow live migration on a network that they share.",
        ),
        key="allow-host-moves",
        title="Allow live migration between the existing hosts",
        result=f"That VM moves from {source} to {all_names(targets)}.",
    )


def _network_choice(plan: Plan) -> str:
    if plan.is_change:
        return (
            "In each cluster's Live Migration Settings, select a network that reaches the other "
            "one."
        )
    name = "the management network"
    if network := next(iter(plan.networks_for("management")), None):
        name = f"{network.name} ({network.subnet})" if network.subnet else network.name
    return (
        f"Unless both sides share a faster network, select {name} under Networks > Live Migration "
        "Settings in Failover Cluster Manager. On each existing host, allow its own subnet that "
        "reaches this network with Add-VMMigrationNetwork."
    )


def _enable_migration(place: str, network_choice: str) -> Step:
    return once(
        "Allow live migration from the existing hosts",
        place,
        key="allow-source-live-migration",
        how=(
            f"Note the current live migration settings. {network_choice} The network must be "
            "trusted, because the traffic is not encrypted.",
            run(
                "Enable-VMMigration",
                "Set-VMHost -VirtualMachineMigrationAuthenticationType Kerberos",
                lead="Enable live migration with Kerberos.",
            ),
            "Once the delegation has replicated, renew the host's tickets with klist purge -li "
            "0x3e7.",
            "For the check, start a new VM on the source, with processor compatibility and without "
            "a disk or a role. Delete it afterward.",
        ),
        expected="That VM live migrates to a new node and back.",
    )


def _select_hosts(plan: Plan) -> tuple[str, str]:
    return _select_old_hosts(
        plan
    ), f"$new = {literal([node.name for node in plan.nodes], 'new nodes')}"


def _select_old_hosts(plan: Plan) -> str:
    hosts = choices_of(plan).hosts if plan.moves_from_hosts else ()
    if names := _computer_names([host.name for host in hosts if host.in_domain is not False]):
        return f"$old = {literal(names, 'names of the existing hosts')}"
    return OLD_HOSTS


def computer_name(host: str) -> str:
    """Return the name of a host's computer account, or "" if the host's name does not show it."""
    name = host.partition(".")[0]
    return name if COMPUTER_NAME.fullmatch(name) else ""


def _computer_names(hosts: Sequence[str]) -> list[str] | None:
    names = [computer_name(host) for host in hosts]
    return names if all(names) else None


def _delegate(plan: Plan) -> Step:
    has_shares = any(side.has_storage("smb") for side in (plan, plan.baseline) if side)
    return _delegation_step(_select_hosts(plan), has_shares=has_shares)


def _delegation_step(selection: tuple[str, str], *, has_shares: bool) -> Step:
    lines = [
        "$peers = if ($name -in $old) { $new } else { $old }",
        f"[string[]] $services = $peers | {BOTH_NAMES} | {SERVICES}",
    ]
    if has_shares:
        lines.append(
            f"$services += <names of the file servers> | {BOTH_NAMES} | "
            'ForEach-Object { "cifs/$_" }'
        )
    lines += [
        "Set-ADComputer -Identity $name -Add @{'msDS-AllowedToDelegateTo' = $services}",
        "Get-ADComputer -Identity $name | Set-ADAccountControl -TrustedToAuthForDelegation $true",
    ]
    return once(
        "Delegate between the existing hosts and the new nodes",
        DOMAIN_CONTROLLER,
        key="delegate-migration",
        how=as_unit(
            *selection,
            *for_each("name", Code("@($old) + $new"), *lines),
            lead="Have a domain administrator allow both directions, so that VMs can move back.",
        ),
        expected="Each computer's Delegation tab lists those on the other side.",
    )


def remove_delegation(plan: Plan, *, is_last: bool = True) -> Step:
    """Return the step for the plan's hosts. Unless ``is_last``, VMs still come from others."""
    hosts = "an existing host" if is_last else existing_hosts(plan)
    remove = "Set-ADComputer -Identity $name -Remove @{'msDS-AllowedToDelegateTo' = $services}"
    return once(
        "Remove the delegation",
        DOMAIN_CONTROLLER,
        key="remove-delegation",
        how=(
            as_unit(
                *_select_hosts(plan),
                f"[string[]] $services = $old | {BOTH_NAMES} | {SERVICES}",
                *for_each("name", Code("$new"), remove),
            ),
            "Restore the live migration networks and settings that you noted for the new nodes."
            if is_last
            else "",
            "Check that they all use the same authentication protocol."
            if is_last and awaits_nodes(plan) and len(plan.nodes) > 1
            else "",
        ),
        expected=f"No new node's Delegation tab lists {hosts}.",
    )
