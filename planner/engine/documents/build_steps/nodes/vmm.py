"""Steps for a cluster that System Center Virtual Machine Manager (VMM) manages."""

from collections.abc import Iterator

from planner.engine.change_plan.model import ChangePlan
from planner.engine.change_plan.operations.vmm import uses_vmm, vmm_requirement
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.model import Step, once
from planner.engine.documents.content.steps import Caution

CONSOLE = "the VMM console"


def check_vmm(change: ChangePlan) -> Iterator[Step]:
    requirement = vmm_requirement(change)
    if not requirement:
        return
    upgrades_nodes = any(task.kind == "upgrade_windows" for task in change.tasks)
    yield once(
        "Check the version of VMM",
        CONSOLE,
        key="check-vmm",
        how=(
            "Note VMM's version and update rollup, and look up the hosts that it supports.",
            "If it is too old, back up its database and have it upgraded first. Use Failover "
            "Cluster Manager for any hosts that the new version no longer supports.",
            "Microsoft has a separate rolling upgrade procedure for VMM. This plan works on the "
            "nodes directly, so do not also run Upgrade Cluster in VMM."
            if upgrades_nodes
            else "",
        ),
        expected=requirement,
    )


def refresh_vmm(plan: Plan) -> Iterator[Step]:
    if uses_vmm(plan):
        yield once(
            "Refresh the node in VMM",
            CONSOLE,
            key="refresh-vmm",
            how=(
                "Refresh the cluster. Add the node if it is pending, and install or update its "
                "agent if VMM asks for that.",
                "If the other nodes use a logical switch, convert this node's switch to it.",
            ),
            expected="The host's status is OK, and its networks match those of the other nodes.",
        )


def add_to_vmm(plan: Plan) -> Iterator[Step]:
    if uses_vmm(plan):
        yield once(
            "Add the new cluster to VMM",
            CONSOLE,
            key="add-to-vmm",
            how=(
                "Add the cluster to its host group, which installs the agent on every node.",
                "Give it the logical networks and any logical switches that the VMs use.",
                "Leave Dynamic Optimization off on both clusters until the last wave is done.",
            ),
            expected="Every new host's status is OK.",
        )


def remove_from_vmm(old: Plan) -> Iterator[Step]:
    if uses_vmm(old):
        yield once(
            "Remove the old cluster from VMM",
            CONSOLE,
            key="remove-from-vmm",
            how=(
                Caution(
                    "Do not delete a VM that VMM shows as missing or as a duplicate, because that "
                    "can delete the files of the running VM."
                ),
                "Refresh the clusters and their VMs. Then select the old cluster, and select "
                "Remove.",
            ),
            expected="VMM no longer lists the old cluster, and lists no VM twice.",
        )
