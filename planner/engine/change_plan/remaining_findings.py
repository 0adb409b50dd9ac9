"""Leaves out the findings that a change's steps resolve, although no value of the plan says so."""

from dataclasses import replace

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan.planning import change_plan
from planner.engine.change_plan.work import Prepare
from planner.engine.core.plan import Plan
from planner.engine.rules.base import vm_subject
from planner.engine.rules.report import Report

TPM_CERTIFICATES = "vms.virtual-tpm-tied-to-host"


def after_work(report: Report) -> Report:
    """Return a change's report as it stands once its tasks are done."""
    if not report.plan.is_change:
        return report
    secured = _vms_with_copied_certificates(report.plan)
    findings = tuple(
        finding
        for finding in report.findings
        if finding.rule.id != TPM_CERTIFICATES or finding.subject not in secured
    )
    return replace(report, findings=findings)


def _vms_with_copied_certificates(plan: Plan) -> set[str]:
    for task in change_plan(plan).tasks:
        if isinstance(task.work, Prepare):
            instances = vm_instances(task.before)
            return {vm_subject(instances[name].vm) for name in task.work.tpm_vms}
    return set()
