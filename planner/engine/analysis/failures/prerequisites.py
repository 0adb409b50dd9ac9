"""Lists what the failure analysis takes for granted because a plan does not or cannot state it."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Literal

from planner.engine.analysis.connections.joining_links import split_fabrics
from planner.engine.analysis.connections.storage_paths import (
    direct_cable,
    paths,
    stack_of,
    storage_ports,
)
from planner.engine.analysis.connections.switch_networks import (
    core_switches,
    lacking_uplink,
    lacks_link,
    switches_by_network,
)
from planner.engine.analysis.failures.cluster_state import is_routed
from planner.engine.analysis.failures.components import powered_components
from planner.engine.analysis.failures.current_faults import already_down, assumed_repairs
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.failures.replicas import (
    serving_arrays,
    storage_replica_of,
    uses_only_partner,
)
from planner.engine.analysis.failures.room_conditions import (
    array_conditions,
    separation_conditions,
    services_condition,
    spans_sites,
)
from planner.engine.analysis.fault_domains import fault_domains, pool_domains
from planner.engine.analysis.quorum.sites import site_topology
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.hosted_arrays import host_of, is_hosted
from planner.engine.core.hardware.rooms import internet_site, site_noun
from planner.engine.core.hardware.standby import standby_ports
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_hardware
from planner.engine.core.running.health import fault_heading, faults_preventing_drain
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.schema import StorageArray

Owner = Literal["network", "storage", "facilities", "client"]
OWN_HARDWARE = "The client's own hardware has the sizes, cards and switches that the plan assumes"
ALL_PATHS_UP = "All links and storage paths are up before the failure"
OTHER_PATHS_UP = "All other links and storage paths are up before the failure"


@dataclass(frozen=True, slots=True)
class FailurePrerequisite:
    """A statement, without its period, that must be true for the failure analysis to hold.

    ``owner`` is the team that the build plan asks to confirm it. It is None if the build plan has
    a step or a more detailed prerequisite for it.
    """

    owner: Owner | None
    text: str


@once_per_plan
def failure_prerequisites(plan: Plan) -> tuple[FailurePrerequisite, ...]:
    """Return the conditions under which the results of the failure analysis are true."""
    if not plan.nodes:
        return ()
    texts: tuple[tuple[Owner | None, Iterable[str]], ...] = (
        ("client", [OWN_HARDWARE] if guessed_hardware(plan) else []),
        (None, _current_state(plan)),
        (None, _switch_links(plan)),
        ("network", _outside_networks(plan)),
        ("network", map(_as_statement, separation_conditions(plan))),
        ("storage", map(_as_statement, array_conditions(plan))),
        ("storage", _fabrics(plan)),
        ("storage", _controllers(plan)),
        ("storage", (text for array in plan.storage.arrays for text in _array(plan, array))),
        (None, _replication(plan)),
        ("storage", _mediators(plan)),
        (None, _pool(plan)),
        ("facilities", _power(plan)),
        ("client", _witness(plan)),
    )
    return tuple(
        FailurePrerequisite(owner, text)
        for owner, owner_texts in texts
        for text in dict.fromkeys(owner_texts)
    )


def _current_state(plan: Plan) -> Iterator[str]:
    repairs = assumed_repairs(plan)
    for fault in faults_preventing_drain(plan):
        state = "has since been" if fault in repairs else "has not been"
        yield f"{fault_heading(fault)}, and the results assume that this {state} repaired"
    if plan.is_existing:
        yield OTHER_PATHS_UP if already_down(plan) else ALL_PATHS_UP


def _as_statement(clause: str) -> str:
    return clause[0].upper() + clause[1:]


def _list_names(names: Iterable[str]) -> str:
    return and_list(natural_sorted(names))


def _switch_links(plan: Plan) -> Iterator[str]:
    """Yield the links and uplinks that the networks need but the plan omits."""
    groups = [
        switches_by_network(plan)[network.name]
        for network in plan.networks
        if lacks_link(plan, network)
    ]
    for group in groups:
        if not any(group < other for other in groups):
            yield f"{_list_names(group)} are linked to each other"
    if names := {name for network in plan.networks for name in lacking_uplink(plan, network)}:
        have = "has" if len(names) == 1 else "each have"
        yield f"{_list_names(names)} {have} an uplink to the client's network"


def _outside_networks(plan: Plan) -> Iterator[str]:
    sites = site_topology(plan)
    for line in sites.lines:
        if line.assumed:
            yield f"A site link connects {_list_names(sites.places[end].name for end in line.ends)}"
    if is_routed(plan):
        is_known = all(plan.connections_by_node[node.name.casefold()] for node in plan.nodes)
        yield f"The {'routed network' if is_known else 'network'} between the nodes is redundant"
    if core := core_switches(plan):
        are = "is the client's core switch" if len(core) == 1 else "are the client's core switches"
        yield f"{_list_names(core)} {are}, so no uplink is needed"
    yield "The client's network beyond the cluster's switches has no single point of failure"
    if spans_sites(plan):
        yield _as_statement(services_condition(plan, site_noun(plan)))


def _fabrics(plan: Plan) -> Iterator[str]:
    for names in split_fabrics(plan):
        fabric = plan.switch_by_name[names[0].casefold()].fabric
        yield f"Inter-switch links join {_list_names(names)} into fabric {fabric}"


def _controllers(plan: Plan) -> Iterator[str]:
    arrays_by_noun: dict[str, list[str]] = {}
    for array in plan.storage.arrays:
        controllers = {port.controller.casefold() for port in array.ports if port.controller}
        if len(controllers) > 1 and not is_hosted(plan, array):
            noun = "share" if plan.type_of(array) == "smb" else "volume"
            arrays_by_noun.setdefault(noun, []).append(array.name)
    for noun, names in arrays_by_noun.items():
        device = names[0] if len(names) == 1 else f"its own array ({_list_names(names)})"
        yield f"Each controller can serve every {noun} on {device}"


def _array(plan: Plan, array: StorageArray) -> Iterator[str]:
    if is_hosted(plan, array):
        hosts = [host_of(plan, array, port) for port in array.ports]
        nodes = names_text({host.name for host in hosts if host}) or "the nodes"
        yield f"{array.name} runs on {nodes}, each of which keeps a synchronized copy of every LUN"
    elif not array.ports:
        yield f"{array.name} has redundant controllers that every storage port of a node can reach"
    if standby_ports(array):
        yield f"A controller takeover on {array.name} finishes before the nodes' timers expire"
    if array.ports and plan.type_of(array) != "smb" and _lacks_paths(plan, array):
        switches = {stack_of(plan, port.switch) for port in array.ports if port.switch}
        yield (
            f"The nodes' switches are linked to the switches of {array.name}"
            if switches
            else f"Every storage port of a node can reach every port of {array.name}"
        )


def _lacks_paths(plan: Plan, array: StorageArray) -> bool:
    """Return whether a node has switched storage ports, but no path to the array in the plan."""
    for node in plan.nodes:
        if paths(plan, node, array) or uses_only_partner(plan, node, array):
            continue
        ports = storage_ports(plan, node, plan.type_of(array))
        if any(direct_cable(plan, node, port) is None for port in ports):
            return True
    return False


def _replication(plan: Plan) -> Iterator[str]:
    for array in plan.storage.arrays:
        key = array.name.casefold()
        pair = _list_names((array.name, array.replicates_to or ""))
        if len(serving_arrays(plan, key)) > 1:
            yield f"{pair} mirror all volumes synchronously and both present them to the nodes"
        elif storage_replica_of(plan, key):
            yield (
                f"Storage Replica replicates the data volumes synchronously between {pair}, with "
                "log volumes on both arrays"
            )


def _mediators(plan: Plan) -> Iterator[str]:
    for array in plan.storage.arrays:
        if len(serving_arrays(plan, array.name.casefold())) > 1:
            pair = _list_names((array.name, array.replicates_to or ""))
            yield (
                f"The mediator of {pair} runs at a third site and decides which array stays online"
            )


def _pool(plan: Plan) -> Iterator[str]:
    if (domains := fault_domains(plan)) and pool_domains(plan):
        yield (
            f"{_list_names(domains.nodes)} are defined as {domains.kind} fault domains before "
            "Storage Spaces Direct is enabled"
        )


def _power(plan: Plan) -> Iterator[str]:
    feeds = {
        feed.casefold(): feed
        for component in powered_components(plan)
        for feed in component.power_feeds
    }
    if len(feeds) > 1:
        yield f"Power feeds {names_text(feeds.values())} are independent of each other"


def _witness(plan: Plan) -> Iterator[str]:
    witness = plan.quorum.witness
    if site := internet_site(plan):
        yield f"The only internet line to the cloud witness is in {site}"
    elif witness.type == "cloud" and spans_sites(plan):
        place = site_noun(plan)
        yield f"Each {place} reaches the cloud witness through its own internet connection"
    elif witness.type in ("file_share", "usb") and not witness.on_cluster:
        server = (witness.path or "").lstrip("\\").partition("\\")[0].casefold()
        short_name = server.partition(".")[0]
        if server not in plan.array_by_name and short_name not in plan.array_by_name:
            yield "The witness does not depend on this cluster's racks, power or storage"
