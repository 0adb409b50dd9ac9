"""One-line summaries of a plan's requirements, design, analysis, proposal and open questions."""

from collections.abc import Iterator, Sequence

from planner.analysis.placement.tolerance import placement_tolerance
from planner.core.caching import once_per_plan
from planner.core.formatting import (
    TIMES,
    choice,
    date,
    gbps,
    growth_text,
    join_names,
    percent,
    pluralize,
)
from planner.core.labels import version_name
from planner.core.plan import Plan
from planner.core.vms import total_load
from planner.rules import Level, Report
from planner.services.deals import Deal
from planner.web.findings.findings import rule_counts
from planner.web.findings.open_questions import StageQuestions

LEVEL_NOUNS = {  # open questions are reported under Build
    Level.BLOCKER: "blocker",
    Level.UNSUPPORTED: "unsupported finding",
    Level.RISK: "risk",
    Level.ADVICE: "recommendation",
}
WITNESSES = {
    "none": "no witness",
    "disk": "disk witness",
    "disk_only": "disk witness only",
    "file_share": "file share witness",
    "cloud": "cloud witness",
    "usb": "USB witness",
}


def requirements_text(plan: Plan) -> str:
    """Summarize the VM count, growth, tolerated failures and Windows Server version.

    The text starts like this: ``17 VMs, 33% growth. Tolerates 1 node failure.``
    """
    vms = total_load(plan).vms
    policy = plan.capacity
    growth = ""
    if policy.growth_percent_per_year:
        growth = f", {percent(policy.growth_percent_per_year)} growth per year"
    elif any(policy.growth):
        growth = f", {growth_text(policy.growth)} growth"
    environment = choice(plan.environment, "Plan.environment").lower()
    return (
        f"{pluralize(vms, 'VM') if vms else 'No VMs yet'}{growth}. Tolerates "
        f"{pluralize(policy.node_failures_to_tolerate, 'node failure')}. "
        f"{version_name(plan.windows_server)}, {environment}."
    )


def design_text(plan: Plan) -> str:
    """Summarize the plan's nodes, NICs, networks, storage and witness."""
    return f"{', '.join(_servers(plan))}. {', '.join(_storage(plan))}."


def _servers(plan: Plan) -> Iterator[str]:
    """Yield short phrases that describe the nodes, their NICs and the number of networks.

    The server model and the NICs are mentioned only if they are the same on all nodes.
    """
    models = {" ".join(filter(None, (node.vendor, node.model))) for node in plan.nodes}
    if len(models) == 1 and (model := models.pop()):
        yield f"{len(plan.nodes)} {TIMES} {model}"
    else:
        yield pluralize(len(plan.nodes), "node") if plan.nodes else "No nodes yet"
    ports = {tuple(nic.speed_gbps for nic in node.nics) for node in plan.nodes}
    if len(ports) == 1 and len(set(speeds := ports.pop())) == 1 and speeds[0]:
        yield f"{len(speeds)} {TIMES} {gbps(speeds[0])} {'NIC' if len(speeds) == 1 else 'NICs'}"
    if plan.networks:
        yield pluralize(len(plan.networks), "network")


def _storage(plan: Plan) -> Iterator[str]:
    names = [" ".join(filter(None, (a.vendor, a.model))) for a in plan.storage.arrays]
    device = join_names(filter(None, names), 2)
    kind = plan.storage.type
    yield device or (choice(kind, "Storage.type") if kind else "Storage type not set")
    if shared := sum(volume.purpose == "csv" for volume in plan.storage.volumes):
        yield pluralize(shared, "CSV")
    yield WITNESSES.get(plan.quorum.witness.type or "", "witness not set")


def proposal_text(deal: Deal) -> str:
    """Summarize the release sent to the client and its status, or return "" if there is none."""
    if not deal.release:
        return ""
    state = f"is valid until {date(deal.until)}" if deal.until else "has been sent"
    if "accepted" in deal.dates:
        state = "was accepted. To change it, publish a new version"
    elif deal.is_declined:
        state = "was declined"
    elif deal.is_over:
        state = f"expired on {date(deal.until)}"
    return f"Version {deal.release} {state}."


def questions_text(stages: Sequence[StageQuestions]) -> str:
    """Return a sentence that counts the open questions of the earliest project stage with any.

    Return "" if there are no open questions.
    """
    if not stages:
        return ""
    number = pluralize(len(stages[0].questions), "open question")
    return f"{number} must be answered before the {stages[0].title.lower()} stage. "


def analysis_text(report: Report) -> str:
    """Summarize the number of findings per level and whether the VMs survive a node failure."""
    counts = [
        pluralize(number, LEVEL_NOUNS[level])
        for level, number in rule_counts(report)
        if level in LEVEL_NOUNS
    ]
    return " ".join(
        filter(
            None,
            (f"{', '.join(counts) or 'No findings'}.", _describe_failure_tolerance(report.plan)),
        )
    )


@once_per_plan
def _describe_failure_tolerance(plan: Plan) -> str:
    """Return a sentence on whether all VMs run with the tolerated number of nodes down.

    Return "" if node or VM sizes are missing.
    """
    down = max(1, plan.capacity.node_failures_to_tolerate)
    worst = placement_tolerance(plan, down)
    if worst.fits is None or not worst.vms:
        return ""
    vms = "all VMs" if worst.vms == total_load(plan).vms else "all highly available VMs"
    if worst.fits:
        return f"With {pluralize(down, 'node')} down, {vms} can still run."
    growth = " after the planned growth" if any(plan.capacity.growth) else ""
    return f"With {pluralize(down, 'node')} down, the cluster cannot run {vms}{growth}."
