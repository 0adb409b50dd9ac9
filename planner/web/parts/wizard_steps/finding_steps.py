"""Assigns each finding to the one step of the wizard on which the user can resolve it."""

from planner.engine.core.plan import Plan
from planner.engine.core.text.subject_labels import field_at
from planner.engine.rules import Finding, Report, Rule
from planner.engine.rules.causes import group_by_cause

BY_PACKAGE = {
    "vms": "workload",
    "nodes": "nodes",
    "capacity": "nodes",
    "storage": "storage",
    "quorum": "storage",
    "network": "networking",
    "failures": "networking",
    "identity": "addresses",
    "operations": "build-plan",  # No step asks about these.
}
# The modules and rules that belong to another step than the rest of their package or module.
EXCEPTIONS = {
    "project": "lifecycle platform upgrade",
    "workload": "capacity.too-many-vms reserve.no-node-may-fail plausible.disk-without-size",
    "nodes": """
        survival.one-feed survival.one-rack survival.one-chassis voters.too-few-for-failures
        quorum.uneven-sites campus.unlike-rooms
    """,
    "storage": """
        owned.hbas owned.drives owned.array-capacity platform.storage-spaces-direct-too-old
        subnets.iscsi-nics-in-one-subnet
    """,
    "networking": """
        owned.network-cards owned.switches nodes.unlike-nics plausible.mtu-too-small migration
        transfer s2d.slow-network s2d.no-full-mesh smb.no-network smb.single-nic smb.unequal-links
        s2d.large-mesh models.nic-lacks-speed models.nic-lacks-rdma
        smb.no-rdma subnets.two-nics-in-one-subnet guest_networks.beside-iscsi
        sites.single-route sites.single-switch-link sites.thin-line sites.campus-too-far-apart
        sites.vendor-latency-limit
    """,
    "addresses": """
        addresses subnets routing guest_networks traffic.shared-vlan traffic.two-vlans-on-one-nic
        rdma.untagged-roce backbone.shared-subnet guests.unknown-vlan smb.without-domain
    """,
    "certification": "certification",
}
BY_RULE = {name: slug for slug, names in EXCEPTIONS.items() for name in names.split()}
PATH_MODULES = ("paths", "reach")  # HBAs are chosen with the storage, but iSCSI ports are not.


def step_of(rule: Rule, plan: Plan) -> str:
    """Return the slug of the step that shows a rule's findings."""
    *_, package, module = rule.check.__module__.split(".")
    if module in PATH_MODULES and plan.has_storage("iscsi"):
        return "networking"
    return BY_RULE.get(rule.id) or BY_RULE.get(module) or BY_PACKAGE[package]


def open_findings(report: Report) -> list[list[Finding]]:
    """Return the findings that need attention, with a group for each problem or open question.

    The questions about certification are left out, because the wizard asks them by model.
    """
    findings = [finding for finding in report.findings if not finding.is_waived]
    questions: dict[object, list[Finding]] = {}
    for finding in findings:
        if not finding.missing or finding.rule.id.startswith("certification."):
            continue
        topic = finding.rule.id if is_guess(finding) else field_at(finding.subject, finding.missing)
        questions.setdefault(topic, []).append(finding)
    return [*group_by_cause(report.plan, findings).values(), *questions.values()]


def is_guess(finding: Finding) -> bool:
    """Return whether a finding is about assumed values of hardware that the client owns."""
    return finding.rule.id.startswith("owned.")
