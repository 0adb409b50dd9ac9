"""Steps that add a domain controller outside the cluster."""

from collections.abc import Iterator

from planner.change_plan.work import AddDomainController
from planner.core.formatting import and_list
from planner.documents.build_steps.model import Step, once
from planner.documents.change_steps.transition import Transition, on


def add_domain_controller(change: Transition, work: AddDomainController) -> Iterator[Step]:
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


def recheck_dns_lists(change: Transition) -> Iterator[Step]:
    """Repeat the DNS step after work on nodes, whose commands set only the plan's DNS servers."""
    kinds = {task.kind for task in change.overview.tasks}
    if "add_domain_controller" in kinds and kinds & {"visit_node", "add_node", "upgrade_windows"}:
        yield on(
            change.after.nodes,
            "Recheck the DNS servers",
            "Work on a node can reset its DNS servers. If so, add the new domain controller.",
            key="extend-dns-lists",
            verify="ipconfig /all",
            expected="lists it.",
        )


def _extend_dns_lists(change: Transition) -> Step:
    return on(
        change.after.nodes,
        "Use the new domain controller for DNS",
        "Add its address to the DNS servers of the management adapter, unless it is listed.",
        key="extend-dns-lists",
        verify="ipconfig /all",
        expected="lists it, and nslookup resolves the domain through it.",
    )
