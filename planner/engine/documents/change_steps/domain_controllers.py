"""Steps that add a domain controller outside the cluster."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.change_plan.model import ChangePlan
from planner.engine.change_plan.work import AddDomainController, AddTemporaryController
from planner.engine.core.hardware.name_resolution import dns_servers
from planner.engine.core.paths import find_item
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.guesses import guess
from planner.engine.documents.build_steps.model import Step, once
from planner.engine.documents.build_steps.nodes.temporary_controller import add_temporary_controller
from planner.engine.documents.change_steps.transition import Transition, on
from planner.engine.schema import Network

UNNAMED = "the new domain controller"
RECORDED_SERVERS = "recorded DNS servers"


def add_domain_controller(change: Transition, work: AddDomainController) -> Iterator[Step]:
    if isinstance(work, AddTemporaryController):
        yield from add_temporary_controller()
        return
    yield once(
        "Promote the domain controller",
        "with the directory team",
        key="promote-domain-controller",
        how=(
            f"Install {and_list(work.names) or 'a server'} with a static address, on hardware "
            "that needs neither this cluster nor its storage.",
            "Promote it in the existing domain, with DNS and the global catalog.",
        ),
        expected="It shares SYSVOL, and dcdiag and repadmin /replsummary report no errors.",
    )
    yield _extend_dns_lists(change)


def with_new_dns_servers(state: Plan, overview: ChangePlan) -> Plan:
    """Add a blank for each domain controller that a task has added to the nodes' DNS servers."""
    for task in overview.tasks:
        if isinstance(task.work, AddDomainController) and _is_promoted(state, task.work):
            labels = [f"address of {name}" for name in task.work.names or (UNNAMED,)]
            added = tuple(guess(label, label) for label in labels)
            networks = (_with_servers(state, network, added) for network in state.networks)
            return replace(state, networks=tuple(networks))
    return state


def _is_promoted(state: Plan, work: AddDomainController) -> bool:
    if work.names:
        return all(find_item(state.directory.domain_controllers, name) for name in work.names)
    return bool(state.directory.domain_controllers_outside_cluster)


def _with_servers(plan: Plan, network: Network, added: tuple[str, ...]) -> Network:
    if "management" not in network.purposes or network.dhcp:
        return network
    servers = dns_servers(plan, network) or (guess(RECORDED_SERVERS, RECORDED_SERVERS),)
    return replace(network, dns_servers=(*servers, *added))


def _extend_dns_lists(change: Transition) -> Step:
    return on(
        change.after.nodes,
        "Use the new domain controller for DNS",
        "Add its address to the DNS servers of the management adapter, unless it is listed.",
        key="extend-dns-lists",
        verify="ipconfig /all",
        expected="lists it, and nslookup resolves the domain through it.",
    )
