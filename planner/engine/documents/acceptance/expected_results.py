"""Describes the expected result of a failure test: the remaining paths, votes and VMs.

A test is repeated with every component that fails alike, such as NIC1 and then NIC2. Each
repetition is a *run*, and is represented by its simulated ``Impact``. Each sentence must hold for
all runs, so the first run supplies only what they have in common.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from typing import NamedTuple

from planner.engine.analysis.failures.components import nodes_named
from planner.engine.analysis.failures.impact import Impact
from planner.engine.analysis.failures.phrases import NAMED, by_number, names_text
from planner.engine.analysis.failures.replicas import standby_arrays
from planner.engine.analysis.failures.vm_requirements import intact_cluster
from planner.engine.analysis.quorum.dynamic_quorum import dynamic_quorum
from planner.engine.core.grouping import by_key, common
from planner.engine.core.hardware.host_ports import vm_switches
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.hardware.standby import standby_ports
from planner.engine.core.plan import Plan
from planner.engine.documents.acceptance.conditions import has_csvs, has_pool, runs_at_least
from planner.engine.documents.build_steps.name_lists import awaits_nodes
from planner.engine.documents.build_steps.plan_terms import hyper_v_switch_name
from planner.engine.documents.chapters.design.resilience import in_words

CABLES = ("nic", "hba")
# The words for each kind of loss, as in "a path to the array".
TERMS = {
    "array": ("path", "to", "array"),
    "uplink": ("uplink", "for", "virtual switch"),
    "network": ("link", "to", "network"),
}


class Loss(NamedTuple):
    """A running node that has ``remaining`` of its ``total`` paths to a target after a failure.

    ``kind`` is a key of ``TERMS``. The names of the ``node`` and the ``target`` are casefolded.
    """

    node: str
    kind: str
    target: str
    remaining: int
    total: int


def expected_result(runs: Sequence[Impact]) -> Iterator[str]:
    """Yield the sentences of a failure test's expected result, given the impact of each run."""
    impact = runs[0]
    if vm_sentences := list(_vm_sentences(impact)):
        yield from vm_sentences
    else:
        yield "No VM stops."
        loses_uplink = any(loss.kind == "uplink" for loss in lost_paths(impact))
        if loses_uplink and impact.parts[0].kind in ("switch", "nic"):
            yield "The test VM still responds to pings."
    if _loses_nodes(impact) or impact.state.broken.witness:
        yield common(_quorum_sentence(run) for run in runs) or "The cluster keeps running."
    are_survivors_known = not impact.state.by_chance
    if are_survivors_known:
        yield from _effects_on_nodes(runs)


def _effects_on_nodes(runs: Sequence[Impact]) -> Iterator[str]:
    """Yield sentences on the nodes that leave the cluster or lose storage or network access."""
    impact = runs[0]
    failed_kind = impact.parts[0].kind
    if impact.evicted_nodes:
        nodes_leave = _subject_and_verb(runs, lambda run: run.evicted_nodes, "leaves", "leave")
        yield f"{nodes_leave} the cluster."
    if impact.state.broken.drives or failed_kind == "array":
        yield "All volumes stay online."
    elif failed_kind != "site":
        yield from _remaining_paths(runs)
    if impact.redirected_csvs:
        nodes_use = _subject_and_verb(runs, lambda run: run.redirected_csvs, "uses", "use")
        yield f"{nodes_use} redirected I/O."
        if runs_at_least(impact.plan, "2012r2"):
            yield "You can confirm this with Get-ClusterSharedVolumeState."
    if impact.rerouted and impact.plan.has_storage("storage_spaces_direct"):
        yield "Storage traffic between the affected nodes moves to another cluster network."
    elif impact.rerouted:
        yield "The storage mirror between the nodes is interrupted."
    if impact.unmanaged:
        nodes_are = _subject_and_verb(runs, lambda run: run.unmanaged, "is", "are")
        yield f"{nodes_are} unreachable on the management network."


def crashes_vms(impact: Impact) -> bool:
    return _loses_nodes(impact) or bool(impact.volume_state.interrupted or impact.vms.restarted)


def cuts_csvs_off_from_domain(impact: Impact) -> bool:
    """Return whether nodes lose the domain controllers that Windows Server 2008 R2 CSVs need."""
    return (
        bool(impact.unmanaged) and has_csvs(impact.plan) and not runs_at_least(impact.plan, "2012")
    )


def _unreachable(losses: Iterable[Loss], kind: str) -> set[str]:
    """Return the targets of one kind to which some node has no path left."""
    return {loss.target for loss in losses if loss.kind == kind and loss.remaining == 0}


def _loses_all_uplinks(impact: Impact) -> bool:
    cut_off_switches = _unreachable(lost_paths(impact), "uplink")
    return any(switch.name.casefold() in cut_off_switches for switch in vm_switches(impact.plan))


def _keeps_storage_network(impact: Impact) -> bool:
    """Return whether a node loses one of several networks that carry the pool's traffic."""
    if not has_pool(impact.plan) or impact.rerouted or _loses_nodes(impact):
        return False
    storage_networks = {network.name.casefold() for network in impact.plan.networks_for("smb")}
    lost_networks = _unreachable(lost_paths(impact), "network") & storage_networks
    return len(storage_networks) > 1 and len(lost_networks) == 1


def _loses_nodes(impact: Impact) -> bool:
    return impact.state.running != intact_cluster(impact.plan).running


def lost_paths(impact: Impact) -> list[Loss]:
    """Return the paths that the running nodes lose to arrays and virtual switches.

    If they lose none of those, return the links that they lose to networks.
    """
    losses = list(_losses(impact))
    return [loss for loss in losses if loss.kind != "network"] or losses


def _losses(impact: Impact) -> Iterator[Loss]:
    intact_views = intact_cluster(impact.plan).views
    for node, view in impact.state.views.items():
        if node not in impact.state.running:
            continue
        for (kind, target), total in intact_views[node].path_counts.items():
            remaining = view.path_counts[kind, target]
            if remaining < total:
                yield Loss(node, kind, target, remaining, total)


def _node_of_cable(impact: Impact) -> str:
    """Return the casefolded name of the node whose cable the test pulls."""
    return impact.parts[0].names[0].casefold()


def _subject_and_verb(
    runs: Sequence[Impact],
    nodes_of: Callable[[Impact], Collection[str]],
    singular: str,
    plural: str,
) -> str:
    """Return the start of a sentence that fits every run, such as "HV01 and HV02 leave".

    ``nodes_of`` selects the affected nodes of a run. ``singular`` and ``plural`` are verb forms.
    """
    first_run = runs[0]
    if first_run.parts[0].kind in CABLES:  # a single run may stand for several nodes
        if all(set(nodes_of(run)) == {_node_of_cable(run)} for run in runs):
            return f"The node {singular}"
        return f"Each affected node {singular}"
    nodes = set(nodes_of(first_run))
    if any(set(nodes_of(run)) != nodes for run in runs):
        return f"Each affected node {singular}"
    if len(nodes) == len(first_run.plan.nodes) and not awaits_nodes(first_run.plan):
        return f"Every node {singular}"
    return f"{names_text(nodes_named(first_run.plan, nodes))} {by_number(nodes, singular, plural)}"


def _remaining_paths(runs: Sequence[Impact]) -> Iterator[str]:
    """Yield a sentence for each way in which nodes lose paths, with the targets of all runs."""
    all_losses = [loss for run in runs for loss in _described_losses(run)]
    similar_losses = by_key(((loss.kind, loss.remaining, loss.total), loss) for loss in all_losses)
    for losses in similar_losses.values():
        yield _describe_losses(runs, losses)
    first_run = runs[0]
    failed_kind = first_run.parts[0].kind
    if failed_kind == "switch":
        yield from _interrupted_networks(runs)
    elif failed_kind == "nic" and all(map(_keeps_storage_network, runs)):
        other = "the other" if len(first_run.plan.networks_for("smb")) == 2 else "another"
        yield f"Storage traffic continues over {other} storage network."


def _interrupted_networks(runs: Sequence[Impact]) -> Iterator[str]:
    """Yield a sentence for each set of switches whose failure interrupts the same networks.

    The iSCSI networks are left out, because the tester counts the storage paths instead.
    """
    iscsi_networks = {network.name.casefold() for network in runs[0].plan.networks_for("iscsi")}
    switches_by_networks: dict[str, list[str]] = {}
    for run in runs:
        lost_networks = _unreachable(_losses(run), "network") - iscsi_networks
        if lost_networks:
            names = [_display_name(run.plan, "network", network) for network in lost_networks]
            networks = f"{names_text(names)} {by_number(names, 'network', 'networks')}"
            switches_by_networks.setdefault(networks, []).append(run.parts[0].last)
    for networks, switches in switches_by_networks.items():
        yield f"Powering off {' or '.join(switches)} interrupts the {networks}."


def _described_losses(impact: Impact) -> Iterator[Loss]:
    """Yield the lost paths that the tester is asked to check."""
    failed_kind = impact.parts[0].kind
    for loss in lost_paths(impact):
        if loss.kind == "array" and loss.target in standby_arrays(impact.plan):
            continue  # the array presents no LUNs, so the paths are not visible
        if failed_kind in CABLES and loss.node != _node_of_cable(impact):
            continue
        if failed_kind == "switch" and loss.kind == "network" and loss.remaining == 0:
            continue  # an interrupted network gets a sentence of its own
        if failed_kind == "switch" and loss.kind == "uplink" and loss.remaining:
            continue  # the pings prove it
        yield loss


def _describe_losses(runs: Sequence[Impact], losses: Sequence[Loss]) -> str:
    """Describe losses that have the same kind of target and the same numbers of paths."""
    plan = runs[0].plan
    sample = losses[0]
    path, preposition, _ = TERMS[sample.kind]
    is_array = sample.kind == "array"
    if is_array and any(standby_ports(plan.array_by_name[loss.target]) for loss in losses):
        path = "active path"
    names = {_display_name(plan, loss.kind, loss.target) for loss in losses}
    to_target = f"{preposition} {_target_text(runs, losses, names)}"

    def nodes_of(run: Impact) -> set[str]:
        return {loss.node for loss in _described_losses(run) if loss in losses}

    if sample.remaining == 0 and sample.total > 1:
        return f"{_subject_and_verb(runs, nodes_of, 'loses', 'lose')} all {path}s {to_target}."
    if sample.remaining == 0:
        return f"{_subject_and_verb(runs, nodes_of, 'loses its', 'lose their')} {path} {to_target}."
    file_servers = {array.name for array in plan.arrays_of("smb")}
    if names.issubset(file_servers):
        # SMB connects to one server per share, so its connections are not the possible paths.
        nodes_stay = _subject_and_verb(runs, nodes_of, "stays", "stay")
        return f"{nodes_stay} connected to {names_text(names)}."
    paths = in_words(sample.remaining, path)
    if is_array and runs[0].parts[0].kind not in CABLES:
        # Some arrays move the addresses of an unreachable port to another port.
        paths = f"at least {paths}"
    return f"{_subject_and_verb(runs, nodes_of, 'still has', 'still have')} {paths} {to_target}."


def _target_text(runs: Sequence[Impact], losses: Sequence[Loss], names: set[str]) -> str:
    """Name the target of the losses, or describe the targets if they have several ``names``."""
    kind = losses[0].kind
    if len(names) == 1:
        (name,) = names
        return f"the {name} network" if kind == "network" else name
    _, _, noun = TERMS[kind]
    if runs[0].parts[0].kind not in CABLES or kind == "array":
        return f"each affected {noun}"
    if kind == "network" and _is_one_network_per_cable(runs, losses):
        return f"the {names_text(names, 'or')} network, depending on the cable"
    return f"the affected {noun}"


def _is_one_network_per_cable(runs: Sequence[Impact], losses: Sequence[Loss]) -> bool:
    """Return whether each run cuts one network, and all nodes have the same few networks."""
    plan = runs[0].plan
    networks = {loss.target for loss in losses}
    if len(networks) > NAMED:
        return False
    for run in runs:
        if len({loss.target for loss in lost_paths(run)}) != 1:
            return False
    return all(len(plan.connections_by_network[network]) == len(plan.nodes) for network in networks)


def _quorum_sentence(impact: Impact) -> str:
    """Return a sentence on how many quorum votes the surviving partition keeps.

    Dynamic quorum recounts the votes at once, so a tester can only check a fixed count.
    """
    now = impact.state
    votes = impact.state.votes
    side = next(side for side in now.sides if side.nodes == now.running)
    if votes.counting.disk_only:
        return "The cluster keeps running as long as the witness disk is available."
    if votes.undecided:
        return "The cluster keeps running."
    if now.by_chance:
        return "The side that has the majority of votes keeps running, and the other side stops."
    remaining_votes = len(votes.voters & side.nodes)
    if votes.witness and side.witness:
        remaining_votes += 1
    if dynamic_quorum(impact.plan) or remaining_votes >= votes.total:
        return "The cluster keeps quorum."
    return f"The cluster keeps quorum with {remaining_votes} of {votes.total} votes."


def _vm_sentences(impact: Impact) -> Iterator[str]:
    """Yield sentences on which VMs restart, move or stop.

    No workload VM is named, because the cluster places the VMs itself.
    """
    outcomes = impact.vms
    if _loses_nodes(impact):
        yield from _restart(impact)
    if impact.paused:
        yield "I/O pauses until the standby controller has taken over, and no disk goes offline."
    if impact.volume_state.interrupted:
        yield "Any running VM whose volume fails over to the other array restarts."
    elif outcomes.restarted and not _loses_nodes(impact):
        yield "Any VM that is running on an affected node restarts on another node."
    if outcomes.moved and _loses_all_uplinks(impact):
        yield "The affected VMs are unreachable until the cluster has moved them to another node."
    elif outcomes.moved and not crashes_vms(impact):
        yield "The affected VMs move to another node."
    if (outcomes.not_placed or outcomes.gone) and not crashes_vms(impact):
        yield "VMs that cannot move to another node are offline until the component is restored."
    if outcomes.cut_off or (_loses_all_uplinks(impact) and not outcomes.moved):
        yield "VMs that stay on an affected node keep running but lose their network connection."


def _restart(impact: Impact) -> Iterator[str]:
    plan = impact.plan
    target = "the other node" if len(plan.nodes) == 2 else "another node"
    if impact.parts[0].kind in ("node", "site"):
        yield f"The test VM restarts on {target}."
    else:
        yield f"If the test VM's node leaves the cluster, the VM restarts on {target}."
    if runs_at_least(plan, "2016"):
        yield "The cluster can wait up to four minutes first."
    if impact.parts[0].kind == "site":
        yield f"A user's computer outside the failed {site_noun(plan)} can reach the test VM."


def _display_name(plan: Plan, kind: str, name: str) -> str:
    if kind == "array":
        return plan.array_by_name[name].name
    if kind == "uplink":
        return hyper_v_switch_name(plan, plan.virtual_switch_by_name[name].name)
    return plan.network_by_name[name].name
