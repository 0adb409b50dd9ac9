"""Warnings for the operating procedures that a plan's findings make dangerous."""

from collections.abc import Iterable, Mapping, Sequence

from planner.engine.core.plan import Plan
from planner.engine.core.running.health import fault_heading, faults_preventing_drain
from planner.engine.documents.acceptance.conditions import maintenance_limit
from planner.engine.documents.acceptance.vms import MAINTENANCE
from planner.engine.documents.chapters.operations.procedures import SHUTDOWN
from planner.engine.documents.content.steps import Caution
from planner.engine.rules import Finding

COLD_START = "directory.cold-start-without-domain-controller"
NEEDS_CONTROLLER = (
    "Do not shut down the cluster until a domain controller runs outside it, or the VMs might not "
    "start again."
)
NEEDS_LOCAL_ACCOUNT = (
    "Have each node's local administrator password ready, and start the domain controllers first."
)
# The advice that follows a finding's message, by rule ID.
BEFORE_SHUTDOWN = {
    COLD_START: NEEDS_CONTROLLER,
    "domain_controllers.on-the-share-they-open": NEEDS_CONTROLLER,
    "partitions.bitlocker-locks-out-directory": NEEDS_CONTROLLER,
    "directory.no-domain-controller-outside": NEEDS_LOCAL_ACCOUNT,
    "domain_controllers.runs-here-after-all": NEEDS_LOCAL_ACCOUNT,
    "directory.dns-on-this-cluster-only": (
        "First give the nodes an external DNS server, or the cluster might not start again."
    ),
    "smb.server-on-the-cluster": (
        "First move the VMs to an external file server, or they might not start again."
    ),
    "witness.share-on-the-cluster": (
        "Move the witness first, or you might need every node to start the cluster again."
    ),
}
BEFORE_MAINTENANCE = {
    "directory.domain-controllers-on-one-node": (
        "Before you work on that node, make sure that a domain controller runs elsewhere."
    ),
    "witness.share-on-the-cluster": (
        "Move the witness first, because the cluster can lose quorum if the share goes offline "
        "with a node."
    ),
}
# An open question gets a warning only where the wrong answer keeps the cluster from starting.
IF_UNANSWERED = {COLD_START: "This cluster needs a domain controller to start."}


def procedure_warnings(plan: Plan, findings: Sequence[Finding]) -> dict[str, list[Caution]]:
    """Return the warnings by procedure. An accepted finding is just as dangerous, so it counts."""
    before_maintenance = BEFORE_MAINTENANCE
    if maintenance_limit(plan) == "outage":  # maintenance then amounts to a shutdown
        before_maintenance = BEFORE_SHUTDOWN | BEFORE_MAINTENANCE
    repairs = [
        Caution(f"{fault_heading(fault)}. Resolve this before you drain a node.")
        for fault in faults_preventing_drain(plan)
    ]
    return {
        SHUTDOWN: _warnings(findings, BEFORE_SHUTDOWN),
        MAINTENANCE: [*repairs, *_warnings(findings, before_maintenance)],
    }


def _warnings(findings: Iterable[Finding], advice_by_rule: Mapping[str, str]) -> list[Caution]:
    """Return one warning for each piece of advice, with all the reasons for it."""
    reasons_by_advice: dict[str, list[str]] = {}
    for finding in findings:
        advice = advice_by_rule.get(finding.rule.id)
        reason = IF_UNANSWERED.get(finding.rule.id) if finding.missing else finding.message
        if advice and reason:
            reasons_by_advice.setdefault(advice, []).append(reason)
    return [Caution(" ".join((*reasons, advice))) for advice, reasons in reasons_by_advice.items()]
