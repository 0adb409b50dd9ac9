"""Adapts the build plan's steps to install one node beside a running cluster."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.derived_values import default_iqn
from planner.engine.core.hardware.host_ports import uses_weights
from planner.engine.core.hardware.traffic_classes import has_roce
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import version_name
from planner.engine.documents.build_steps.guesses import Guess
from planner.engine.documents.build_steps.model import Step, once, run
from planner.engine.documents.build_steps.networks.network_checks import check_rdma
from planner.engine.documents.build_steps.nodes.features import initiators
from planner.engine.documents.build_steps.nodes.hosts import setup_sees_luns
from planner.engine.documents.build_steps.nodes.identity import join_domain
from planner.engine.documents.build_steps.nodes.joining import (
    ALL_OFFLINE,
    adapted,
    installation_notes,
    node_install_steps,
    reworded,
)
from planner.engine.documents.build_steps.nodes.node_data import CHAP, own_switches
from planner.engine.documents.build_steps.nodes.tpm_certificates import import_certificates
from planner.engine.documents.build_steps.plan_terms import BLOCK, behind_switch_or_team
from planner.engine.documents.build_steps.stages import network_stage
from planner.engine.documents.build_steps.storage.iscsi_sessions import iscsi_steps
from planner.engine.documents.build_steps.storage.storage_connections import (
    FIND_HARDWARE_IDS,
    configure_mpio,
    set_timers,
)
from planner.engine.documents.change_steps.blanks import with_new_adapter_names
from planner.engine.documents.change_steps.cabling import added_zones, zoning_actions
from planner.engine.documents.change_steps.host_network import (
    HostNetwork,
    peer_pings,
    restore_default_weights,
)
from planner.engine.documents.change_steps.storage_paths import open_sessions, path_check
from planner.engine.documents.change_steps.transition import (
    STORAGE_TEAM,
    Transition,
    on,
    only_node,
    placed,
)
from planner.engine.documents.content.steps import Caution, Instruction, instructions
from planner.engine.schema import Node

TITLES = {"rename-computers": "Rename the computer"}


def install_node(change: Transition, *, is_new: bool) -> Iterator[Step]:
    """Yield the steps from Windows Setup until the node is ready to join."""
    node = change.new_node
    alone = fresh_node(change)
    if is_new and not change.overview.keeps_hosts:  # After its task, it counts as the client's.
        alone = with_value(alone, "nodes/*/owned", False)
    notes = installation_notes(alone, is_new=is_new)
    # Nothing has to be read from a cluster that the same plan has built.
    has_recorded_values = not change.overview.keeps_hosts
    if has_recorded_values:
        notes |= _recorded_value_notes(alone)
    titles = dict(TITLES)
    # The step says to match the other nodes.
    if has_recorded_values and is_assumed(change.before, "installation"):
        titles["install"] = f"Install {version_name(alone.windows_server)}"
    for step in (*node_install_steps(alone), *network_stage(alone).steps, *initiators(alone)):
        if step.key == "prepare-workgroup":
            workgroup = next(join_domain(change.after))
            note = f"On the other nodes, add {node.name} to TrustedHosts, without a restart."
            yield placed(replace(workgroup, body=(*workgroup.body, note)), node)
        elif step.key != "install-management-tools":
            body = list(adapted(step, notes).body)
            if step.action == "create-virtual-switches" and has_recorded_values:
                weights = restore_default_weights(HostNetwork(alone, node), own_switches(alone))
                body.append(
                    run(*weights, lead="Give the VMs the same weight as on the other nodes.")
                )
            yield replace(step, body=instructions(body), title=titles.get(step.action, step.title))
    yield _test_networks(change)
    if not uses_network_atc(alone):
        yield from (
            placed(step, node) for step in check_rdma(change.after) if node.name in step.nodes
        )
    yield from _connect_storage(change, alone, is_new=is_new)
    if change.overview.preparation.tpm_vms:
        yield import_certificates(alone, [node.name])


def _recorded_value_notes(plan: Plan) -> dict[str, Instruction]:
    notes: dict[str, Instruction] = {}
    if any(map(uses_weights, plan.virtual_switches)):
        notes["create-virtual-switches"] = (
            "Use the recorded bandwidth weights. Omit them if the bandwidth mode is not Weight."
        )
    if has_roce(plan):
        notes["enable-rdma"] = Caution(
            "A mismatch can stall the storage of all nodes. Where the recorded priorities, shares "
            "or RoCE version differ from these commands, use the recorded ones."
        )
    return notes


def fresh_node(change: Transition) -> Plan:
    """Return a plan that builds only the task's node."""
    node = change.new_node
    if _has_iqn_in_guessed_domain(change.after, node):
        node = replace(node, iscsi_initiator=None)  # Windows derives it from the real domain.
    alone = replace(only_node(change.after, node), windows_server=change.after.version_of(node))
    if alone.network_setup == "network_atc" and not uses_network_atc(change.before):
        alone = replace(alone, network_setup=None)
    return with_new_adapter_names(alone)


def _has_iqn_in_guessed_domain(plan: Plan, node: Node) -> bool:
    iqn = node.iscsi_initiator
    is_default = not isinstance(iqn, Guess) and iqn == default_iqn(plan, node)
    return is_default and isinstance(plan.domain_of(node), Guess)


def _test_networks(change: Transition) -> Step:
    plan, node = change.after, change.new_node
    connections = list(plan.connections)
    if uses_network_atc(plan):  # the virtual adapters do not exist yet
        connections = [link for link in connections if not behind_switch_or_team(link)]
    return on(
        node,
        f"Test the connections to {change.peer.name}",
        f"Match the NICs' advanced properties, such as jumbo frames, to {change.peer.name}, "
        "unless this plan changes them.",
        run(*peer_pings(change, connections)),
        key="test-connectivity",
        expected="It responds on every network that the two nodes share.",
    )


def _connect_storage(change: Transition, alone: Plan, *, is_new: bool) -> Iterator[Step]:
    plan, node = change.after, change.new_node
    if plan.has_storage("smb"):
        yield once(
            "Give the node access to the shares",
            "the file server",
            key="grant-node-access",
            how=f"Give the computer account of {node.name} the same share and folder permissions "
            "as the other nodes.",
            expected="It has Full Control of every VM share.",
        )
    if not plan.has_storage(*BLOCK):
        return
    for step in configure_mpio(alone):
        note = "Use the MPIO settings and hardware IDs of the other nodes (mpclaim -h)."
        # This node cannot list the array's IDs, because it sees no LUN yet.
        body = (part for part in step.body if part != FIND_HARDWARE_IDS)
        yield reworded(replace(step, body=(note, *body)))
    yield from set_timers(alone)
    access = f"Add {node.name} to the cluster's host group on each array, with the same LUN IDs."
    if any(array.chap in CHAP for array in plan.arrays_of("iscsi")):
        access += " Where the other nodes use CHAP, register its CHAP name and secret too."
    if not is_new and setup_sees_luns(alone):
        access = "Restore the storage paths that you disconnected or masked for the installation."
    elif not is_new:
        access = "If the installation has changed the node's IQN, update its host entry."
    yield once(
        "Give the node access to the LUNs",
        STORAGE_TEAM,
        key="zone",
        how=(ALL_OFFLINE, *zoning_actions(added_zones(change)), access),
        expected="The array lists all of the node's initiators in the host group.",
    )
    others = tuple(other for other in change.before.nodes if other.name != node.name)
    yield from open_sessions(replace(change, before=replace(change.before, nodes=others)), [node])
    if plan.has_storage("iscsi"):
        yield from (step for step in iscsi_steps(alone) if step.key == "connect-iscsi-hbas")
    yield on(
        node,
        "Verify the storage paths",
        "Restart the node to prove that it reconnects.",
        key="check-disks",
        expected=path_check(plan, [node]),
    )
