"""What the domain controllers among the VMs mean for their move to a new cluster."""

from collections.abc import Iterator

from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan.effects.domain_outages import controller_vms, is_domain_safe
from planner.engine.change_plan.model import Confirmation
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.core.plan import Plan

MAX_NAMES = 6


def copied_controllers(plan: Plan, wave: MoveVms) -> list[str]:
    """Return the domain controllers that leave an outdated copy of themselves behind.

    An in-guest migration leaves none, because the new VM is another domain controller.
    """
    controllers = controller_vms(plan)
    without_copy = ("guest",) if wave.keeps_source else ("guest", "hyper_v")
    members = (member for member in wave.members if member.method not in without_copy)
    return [member.name for member in members if member.name in controllers]


def except_controllers(plan: Plan, wave: MoveVms, way_back: str) -> str:
    """Return a wave's rollback, limited so that it starts no outdated domain controller."""
    controllers = copied_controllers(plan, wave)
    if not controllers:
        return way_back
    names = describe_vms(plan, controllers)
    exception = f"Never roll back a domain controller ({names}). Build a new one instead."
    if len(controllers) == len(wave.vms):
        return exception
    return f"{exception} For any other VM: {way_back}"


def controller_confirmations(plan: Plan) -> Iterator[Confirmation]:
    """Question an unconfirmed domain controller outside the cluster, if the known ones move in."""
    names = controller_vms(plan)
    if names and not is_domain_safe(plan) and plan.directory.controller_outside is not False:
        yield Confirmation(
            "outside-controller",
            "Besides the VMs that move into the cluster, a domain controller runs outside it, "
            "and will remain after the existing hosts are retired.",
            f"Check for a domain controller other than {describe_vms(plan, names, MAX_NAMES)}. "
            "Then answer the wizard's question about domain controllers.",
        )
