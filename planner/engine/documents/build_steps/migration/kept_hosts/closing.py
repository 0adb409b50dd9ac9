"""The steps after the last wave and the last join."""

from collections.abc import Iterator

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.kept_hosts.work import ReuseHost
from planner.engine.change_plan.work import FullValidation, RetireHosts
from planner.engine.core.plan import Plan, at_least
from planner.engine.documents.acceptance.test_cases import choose_failover_tests
from planner.engine.documents.build_steps.migration.kept_hosts.servers import is_delegated
from planner.engine.documents.build_steps.migration.kept_hosts.states import for_node, with_hosts
from planner.engine.documents.build_steps.migration.migration_tasks import in_task
from planner.engine.documents.build_steps.migration.move import (
    last_steps,
    retire_hosts,
    vm_version_note,
)
from planner.engine.documents.build_steps.migration.waves import access
from planner.engine.documents.build_steps.model import DESK, BuildStage, Step, once, run
from planner.engine.documents.build_steps.nodes.temporary_controller import (
    keep_domain_controller,
)
from planner.engine.documents.build_steps.nodes.tpm_certificates import share_certificates
from planner.engine.documents.build_steps.workload.recovery import other_site
from planner.engine.documents.build_steps.workload.vms import create_new_vms, place_vms
from planner.engine.documents.change_steps.backups import with_backups_paused
from planner.engine.documents.change_steps.draining import start_vms, stop_vms
from planner.engine.documents.change_steps.transition import Transition
from planner.engine.documents.change_steps.validation import validate_fully


def closing_stage(plan: Plan, change: ChangePlan) -> BuildStage:
    steps: list[Step] = []
    joins = [(task, task.work) for task in change.tasks if isinstance(task.work, ReuseHost)]
    if joins:
        last_task, last_join = joins[-1]
        steps += for_node(share_certificates(plan), last_join.node, last_task)
        steps.append(_spread_vms(plan, change))
    steps += [*create_new_vms(plan), *place_vms(plan), *other_site(plan)]
    for task in change.tasks:
        if isinstance(task.work, RetireHosts):
            steps += in_task(_retire(plan, change, task, task.work), change, task)
        elif isinstance(task.work, FullValidation):
            steps += in_task(_validate(plan, change, task, task.work), change, task)
    steps += last_steps(plan, change)
    return BuildStage("Handover", "the cluster is complete and in service", tuple(steps))


def _spread_vms(plan: Plan, change: ChangePlan) -> Step:
    balance = run("(Get-Cluster).AutoBalancerMode = 2", lead="Turn VM load balancing back on.")
    return once(
        "Spread the VMs across the nodes",
        key="spread-vms",
        how=(
            "Move VMs until the nodes have a similar load, starting with the least important. Add "
            "the nodes that joined later to any lists of possible or preferred owners.",
            balance if at_least(plan.oldest_version, "2016") else "",
            "" if change.retirement else vm_version_note(plan),
        ),
        expected="The VMs respond on their new nodes, and the next backup succeeds.",
    )


def _retire(plan: Plan, change: ChangePlan, task: Task, work: RetireHosts) -> Iterator[Step]:
    yield from retire_hosts(plan, work)
    if work.hosts and is_delegated(change, task):
        yield access.remove_delegation(with_hosts(plan, plan, work.hosts))


def _validate(plan: Plan, overview: ChangePlan, task: Task, work: FullValidation) -> list[Step]:
    change = Transition(plan, plan, task.subject, overview)
    outage = (stop_vms(change, task), *validate_fully(change, work), start_vms(change))
    # In an older plan, another step in the preparation could reopen that finished task.
    agreement = () if plan.work.even_waves else (agree_on_validation(plan, task),)
    return [*agreement, *keep_domain_controller(task), *with_backups_paused(outage)]


def agree_on_validation(plan: Plan, task: Task) -> Step:
    return once(
        "Agree on the outage for the full validation",
        DESK,
        key="schedule-full-validation",
        how=(
            "The nodes that join later are validated only on a spare LUN. Agree with the client "
            f"on the window of task {task.number}, in which the VMs are off so that the disks in "
            "use can be tested too.",
            *(
                f"Explain why the validation matters. {test.consequence}"
                for test in task.optional_tests
            ),
            "Offer a longer window for the failures that no acceptance test could cause beside "
            "production VMs. Test those with a new test VM while the others are off, unless other "
            "systems use that hardware."
            if any(reason == "in_use" for _, reason in choose_failover_tests(plan).untested)
            else "",
            "If the client declines, get that in writing, and have that task left out of the plan.",
        ),
        expected="The window is agreed, and the applications' owners know about it.",
    )
