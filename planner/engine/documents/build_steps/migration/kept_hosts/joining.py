"""The steps that install an emptied host, and add it to a cluster that may already run VMs."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.kept_hosts.compatibility import vms_kept_running
from planner.engine.change_plan.kept_hosts.work import ReuseHost
from planner.engine.core.plan import Plan, at_least
from planner.engine.documents.build_steps.migration.kept_hosts.servers import (
    is_delegated,
    with_storage_cables,
)
from planner.engine.documents.build_steps.migration.kept_hosts.states import (
    remaining_hosts,
    with_hosts,
)
from planner.engine.documents.build_steps.migration.waves import access
from planner.engine.documents.build_steps.model import Step, run
from planner.engine.documents.build_steps.nodes import tpm_certificates as tpm
from planner.engine.documents.build_steps.nodes.cluster import (
    define_fault_domains,
    networks,
    unused_adapters,
)
from planner.engine.documents.build_steps.nodes.cluster_quorum import witness
from planner.engine.documents.build_steps.nodes.features import compare_nodes
from planner.engine.documents.build_steps.nodes.identity import delegation
from planner.engine.documents.build_steps.nodes.joining import join_cluster, online_validation
from planner.engine.documents.build_steps.nodes.preparation import firmware_steps
from planner.engine.documents.build_steps.nodes.processor_mode import advice_for_refused_vm
from planner.engine.documents.build_steps.plan_terms import BLOCK
from planner.engine.documents.build_steps.storage.file_server_access import file_server_steps
from planner.engine.documents.build_steps.workload.vm_data import TEST_VM
from planner.engine.documents.change_steps.backups import with_backups_paused
from planner.engine.documents.change_steps.installation import install_node
from planner.engine.documents.change_steps.membership import configure_member
from planner.engine.documents.change_steps.transition import Transition, on, only_node
from planner.engine.documents.change_steps.validation import ONLINE_TESTS, REPORT, spare_disk_test
from planner.engine.documents.content.steps import Caution


def join_host(plan: Plan, overview: ChangePlan, task: Task, work: ReuseHost) -> Iterator[Step]:
    # Replication is set up for all nodes at once, after the last wave.
    before = replace(work.cluster_before, recovery=())
    after = replace(work.cluster_after, recovery=())
    change = Transition(before, after, work.node.name, overview)
    alone = only_node(after, work.node)
    yield from firmware_steps(alone)
    yield from with_storage_cables(after, install_node(change, is_new=True), [work.node.name])
    if plan.has_storage("smb"):
        yield from file_server_steps(alone)
    if at_least(plan.oldest_version, "2016"):
        yield from _copy_certificates(change)
    yield _compare(change)
    yield _validate(change)
    yield from with_backups_paused(_join(plan, change, task, work))


def _copy_certificates(change: Transition) -> Iterator[Step]:
    yield on(
        change.before.nodes,
        "Export the cluster's virtual TPM certificates",
        Caution("A VM with a virtual TPM can fail over only to a node that has its certificates."),
        "Use one share and one password for all certificates of this migration. Only "
        "administrators may read the share.",
        tpm.ASK_SHARE_PASSWORD,
        tpm.EXPORT_TO_SHARE,
        key="back-up-tpm-certificates",
        verify="Get-ChildItem -Path $store",
        expected="lists the node's certificates, if any. Each has a .pfx file on the share.",
    )
    yield tpm.import_certificates(only_node(change.after, change.new_node), [change.subject])


def _compare(change: Transition) -> Step:
    step = compare_nodes(replace(change.after, nodes=(change.peer, change.new_node)))
    warning = Caution(
        f"Correct any difference on {change.subject}. Do not update or restart a node that runs "
        "VMs until they can move to another."
    )
    return replace(step, body=(warning, *step.body))


def _validate(change: Transition) -> Step:
    plan = change.after
    expected = REPORT
    if plan.volumes_on(*BLOCK):
        expected += f" The storage tests were not skipped, and include {change.subject}."
    return on(
        change.peer,
        f"Validate {change.subject} before it joins",
        unused_adapters(only_node(plan, change.new_node)),
        ONLINE_TESTS,
        online_validation(plan, names_nodes=True),
        *spare_disk_test(change, names_nodes=True),
        key="validate-configuration",
        expected=expected,
    )


def _join(plan: Plan, change: Transition, task: Task, work: ReuseHost) -> Iterator[Step]:
    before, after = change.before, change.after
    alone = only_node(after, work.node)
    if at_least(plan.oldest_version, "2016"):
        yield on(
            change.peer,
            "Turn off VM load balancing",
            run(
                "(Get-Cluster).AutoBalancerMode = 0",
                lead="Keep the cluster from moving VMs to the new node before it is tested.",
            ),
            key="pause-load-balancing",
            verify="(Get-Cluster).AutoBalancerMode",
            expected="returns 0. It stays off until the handover.",
        )
    yield join_cluster(alone, [work.node.name], pauses_drives=False)
    if work.sets_witness:
        yield from witness(after)
    elif work.node.name in after.quorum.no_vote:
        yield list(witness(after))[-1]
    yield from define_fault_domains(after, existing=before)
    yield from delegation(after)
    *settings, put_into_service = configure_member(change, test_vm=TEST_VM)
    for step in settings:
        # A new network can also be one that live migration must use or avoid.
        yield from networks(after) if step.key == "configure-cluster-networks" else (step,)
    if is_delegated(change.overview, task) and not work.is_last_host:
        yield from access.extend_migration(with_hosts(plan, alone, remaining_hosts(task)))
    if len({node.processor.model for node in after.nodes}) > 1:
        yield _restart_test_vm(change, checks_vms=bool(vms_kept_running(change.overview, task)))
    yield put_into_service


def _restart_test_vm(change: Transition, *, checks_vms: bool) -> Step:
    check_vms = (
        f"Check any running production VMs with Compare-VM -DestinationHost {change.subject}, on "
        "the node that runs them. If a VM's processor features are refused, agree on a shutdown "
        f"before its node is drained or tested. {advice_for_refused_vm(change.after)}"
    )
    agreement = ", and every refused VM has an agreed shutdown" if checks_vms else ""
    return on(
        change.peer,
        "Check the VMs' processor compatibility",
        "Shut down the test VM, check that compatibility is on, and start it. In dynamic "
        "compatibility mode, a VM keeps the features of the nodes that existed when it started.",
        check_vms if checks_vms else "",
        key="restart-test-vm",
        expected=f"The test VM responds to pings{agreement}.",
    )
