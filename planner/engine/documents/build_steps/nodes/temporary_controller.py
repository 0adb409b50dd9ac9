"""Steps that keep the domain available while its usual controllers are off."""

from collections.abc import Iterator

from planner.engine.change_plan.effects.domain_outages import TEMPORARY_CONTROLLER_GIB
from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.change_plan.work import AddTemporaryController
from planner.engine.core.text.formatting import gib
from planner.engine.documents.build_steps.model import Step, once
from planner.engine.documents.build_steps.name_lists import all_names


def add_temporary_controller(first_nodes: str = "") -> Iterator[Step]:
    """Yield the step. ``first_nodes`` names the cluster's nodes if others will join later."""
    servers = "every old and new node"
    if first_nodes:
        servers = f"the existing hosts, {first_nodes}, and the nodes that join later"
    yield once(
        "Promote a temporary domain controller",
        "with the directory team",
        key="promote-temporary-controller",
        how=(
            "Install a VM with a static address on a new node's local disk, and do not make it a "
            "clustered role. If that disk has less than 60 GiB free, use any other host.",
            f"The plan reserves {gib(TEMPORARY_CONTROLLER_GIB)} of memory for it on the first node."
            if first_nodes
            else "",
            "Promote it in the existing domain, with DNS and the global catalog.",
            f"Add it to the DNS servers of {servers}.",
        ),
        expected="It shares SYSVOL, dcdiag reports no errors, and every node resolves the domain "
        "through it.",
    )


def remove_temporary_controller(overview: ChangePlan) -> Iterator[Step]:
    if any(isinstance(task.work, AddTemporaryController) for task in overview.tasks):
        yield once(
            "Remove the temporary domain controller",
            "with the directory team",
            key="remove-temporary-controller",
            how=(
                "Offer to keep it, because it is the only one that starts without the cluster.",
                "Otherwise, remove it from the nodes' DNS servers, demote it and delete its VM.",
            ),
            expected="dcdiag and repadmin /replsummary report no errors.",
        )


def keep_domain_controller(task: Task) -> Iterator[Step]:
    """Yield the step that keeps the domain available while the task's VMs are off."""
    if task.domain_outage is None:
        return
    opening = "Check that one can stay on throughout, and leave it on. If none can,"
    if task.domain_outage == "certain":
        opening = "It stops all of them, so before its window, have the directory team"
    otherwise = "If that is not possible, do not start this task."
    if task.kind == "full_validation":
        otherwise = (
            "If that is not possible, skip the rest of this task. Tell the client in writing that "
            "only a spare LUN has been tested, and that the full validation is still to be done."
        )
    dns_servers, subject = "every node's DNS servers", "Every node"
    if task.sides and task.sides.existing.servers:
        servers = all_names((*task.sides.existing.names, *task.sides.cluster.names))
        dns_servers, subject = f"the DNS servers of {servers}", "Each server"
    yield once(
        "Keep a domain controller running",
        "with the directory team",
        key="keep-domain-controller",
        how=(
            f"This task needs a domain controller. {opening} promote one outside the cluster, or "
            f"move one with its disks to a host outside it. Add it to {dns_servers}.",
            otherwise,
        ),
        expected=f"{subject} resolves the domain through a domain controller that will stay on.",
    )
