"""Tells a buyer what it means that existing hosts become nodes. It never names a host."""

from collections.abc import Callable, Iterator, Sequence

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.kept_hosts.periods import count_unprotected_vms, joined_periods
from planner.engine.change_plan.kept_hosts.wording import TEST_RISK
from planner.engine.change_plan.kept_hosts.work import EmptyHost, ReuseHost
from planner.engine.change_plan.new_cluster.controllers import copied_controllers
from planner.engine.change_plan.work import BuildCluster
from planner.engine.core.running.kept_hosts import existing_hosts, kept_hosts, other_nodes
from planner.engine.core.running.ownership import added_memory_gib
from planner.engine.core.text.formatting import and_list, date
from planner.engine.documents.proposal.dated_work import ClusterWork, OptionWork
from planner.engine.documents.proposal.english.task_phrases import describe_dates, kept_host_phrase
from planner.engine.documents.proposal.english.words import count_with_noun, number, vms
from planner.engine.offers.published import KeptHostTerms

TITLE = "Failover and rollback during the project"
APPROACH = (
    "The cluster grows one server at a time. We erase and reinstall a server only after its VMs "
    "have moved and their backup has been tested."
)
APPROVAL_DUTY = "Checks the moved VMs and gives approval before each reused server is erased"
# The plan's own statements name the hosts. An empty text leaves the point to another passage.
SITE_CHECKS = {
    "late-processors": "You accept another short shutdown of any VM that uses processor features "
    "which a reused server lacks.",
    "kept-host-contents": "Apart from the VMs, the reused servers hold nothing that you still "
    "need, such as your only backup.",
    "kept-host-adapters": "The reused servers have the planned adapters, or free slots for those "
    "that are ordered.",
    "boot-drives": "The reused servers have boot drives for Windows Server, which cannot start "
    "from an SD card or a USB drive.",
    "host-moves": "Your hosts can take over each other's VMs as planned.",
    "vm-locations": "Your VMs are spread over your hosts as we have assumed.",
    "array-host-groups": "Your storage can serve your hosts and the new cluster separately.",
    "vcenter-memory": "Your hosts run only the VMs in this proposal, and vCenter runs elsewhere.",
    "failover-gap": "",
}


def kept_host_terms(work: OptionWork) -> KeptHostTerms | None:
    clusters = [cluster for cluster in work if cluster.change.keeps_hosts]

    def of_each(describe: Callable[[ClusterWork], str]) -> str:
        return " ".join(
            f"{cluster.name}: {describe(cluster)}" if cluster.name else describe(cluster)
            for cluster in clusters
        )

    if not clusters:
        return None
    return KeptHostTerms(
        servers=of_each(_servers), failover=of_each(_failover), no_return=of_each(_no_return)
    )


def _servers(cluster: ClusterWork) -> str:
    plan = cluster.plan
    retired_count = len(existing_hosts(plan)) - len(kept_hosts(plan))
    new_count = sum(not node.owned for node in other_nodes(plan))
    reused_count = len(plan.nodes) - new_count
    if retired_count:
        reused = [f"{number(reused_count)} of your servers"]
    else:
        reused = ["your server" if reused_count == 1 else f"your {number(reused_count)} servers"]
    if any(map(added_memory_gib, plan.nodes)):
        reused[0] += " (with more memory)"
    if plan.storage.arrays and all(array.owned for array in plan.storage.arrays):
        reused.append("your storage")
    if plan.switches and all(switch.owned for switch in plan.switches):
        reused.append("your switches" if len(plan.switches) > 1 else "your switch")
    changes = [f"add {count_with_noun(new_count, 'new server')}"] if new_count else []
    if retired_count:
        changes.append(f"retire {count_with_noun(retired_count, 'server')}")
    text = f"We will reuse {and_list(reused)}"
    if len(changes) > 1:
        return f"{text}. We will {and_list(changes)}."
    return f"{text}, and {and_list(changes)}." if changes else f"{text}."


def _failover(cluster: ClusterWork) -> str:
    periods = joined_periods(cluster.change.periods_without_failover)
    if not periods:
        return "Your VMs keep their failover throughout the work."
    consequence = "If a server fails in that time, its VMs may stay offline until it is repaired."
    if all(period.is_as_today for period in periods):
        last = periods[-1].tasks[-1]
        until = f"until {date(last.ends_on)}"
        if last.sides_after and last.sides_after.cluster.is_unprotected:
            until = "during the work"
        subject = "some or all VMs" if len(cluster.plan.nodes) > 2 else "your VMs"
        if crowding := max(periods, key=lambda period: period.most_on_one_server).crowding:
            consequence = f"{crowding} If it fails, they may stay offline until it is repaired."
        return f"As is the case today, {subject} have no automatic failover {until}. {consequence}"
    times = and_list(dict.fromkeys(_when(period.tasks) for period in periods))
    vm_count = count_unprotected_vms(periods)
    affected = f"up to {vms(vm_count)}" if vm_count > 1 else "one VM"
    return (
        f"Unlike today, there is no failover for {affected} {times}. {consequence} "
        "New servers would shorten or avoid that period."
    )


def _when(tasks: Sequence[Task]) -> str:
    days = {day for task in tasks for day in (task.starts_on, task.ends_on)}
    return f"{'on' if len(days) == 1 else 'from'} {describe_dates(tasks)}"


def _no_return(cluster: ClusterWork) -> str:
    task = cluster.change.point_of_no_return
    if task is None:
        return ""
    change = cluster.change
    has_moved_controller = any(
        wave.number < task.number and copied_controllers(cluster.plan, move)
        for wave, move in zip(change.waves, change.vm_moves, strict=True)
    )
    vms = "all VMs except domain controllers" if has_moved_controller else "all VMs"
    return (
        f"Before {date(task.starts_on)}, you can return {vms} to your current platform, and we "
        "continue past that point only with your approval."
    )


def client_title(task: Task) -> str:
    if isinstance(task.work, BuildCluster) and task.sides:
        return f"Build the new cluster on {count_with_noun(len(task.work.cluster.nodes), 'server')}"
    return kept_host_phrase(task).format(servers="one server") or task.title


def task_notes(change: ChangePlan, task: Task) -> Iterator[str]:
    """Yield what a task does to the client's servers, to failover and to the rollback."""
    work = task.work
    if isinstance(work, EmptyHost | ReuseHost) and work.moves:
        hosts = "host" if task.sides and len(task.sides.existing.servers) == 1 else "hosts"
        yield f"Move {vms(len(work.moves))} to your other {hosts}."
    if isinstance(work, BuildCluster) and (
        count := sum(bool(node.owned) for node in work.cluster.nodes)
    ):
        yield f"With your approval, erase and reinstall {number(count)} of your servers."
    if isinstance(work, ReuseHost):
        yield "With your approval, erase the server."
    if task.is_failure_test:
        yield TEST_RISK
    if task.retired_vms:
        yield f"Delete {change.describe_vms(task.retired_vms)}, which only VMware needs."
    if task.kind == "full_validation":
        yield "Microsoft asks for this test of the whole cluster. It can be scheduled separately."
    elif task is change.point_of_no_return:
        yield "This task ends the option of a full rollback."
