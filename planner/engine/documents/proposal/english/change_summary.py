"""The title, opening and drawings of a proposal for changes to a running cluster."""

from planner.engine.change_plan import ChangePlan, change_plan
from planner.engine.change_plan.upgrade_summary import method_statement
from planner.engine.core.dates.lifecycle import SUPPORT
from planner.engine.core.text.formatting import date
from planner.engine.core.text.labels import version_name
from planner.engine.diagrams.cluster import DrawingOptions
from planner.engine.documents.content.blocks import (
    Panels,
    Strong,
)
from planner.engine.documents.content.drawn import cluster_panels
from planner.engine.documents.proposal.change_effects import failure_changes
from planner.engine.documents.proposal.change_scope import Measure, measures
from planner.engine.documents.proposal.english.change_effects import names_full_volume
from planner.engine.documents.proposal.english.concerns import has_reply
from planner.engine.documents.proposal.english.measures import describe_scope, only_repairs
from planner.engine.documents.proposal.english.offered_work import may_stop_vms
from planner.engine.documents.proposal.english.summary import (
    all_systems,
)
from planner.engine.documents.proposal.english.weaknesses import describe_weakness, worst_weakness
from planner.engine.documents.proposal.english.words import (
    count_with_noun,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.proposal import Proposal

DRAWING_MM = 54
TITLES = {
    Measure.REPLACE_SERVERS: "Replacing your Hyper-V servers",
    Measure.REPLACE_ARRAYS: "Replacing your cluster's storage",
    Measure.UPGRADE_WINDOWS: "Upgrading to {windows}",
    Measure.ADD_SERVERS: "Expanding your Hyper-V cluster",
}
FULL_VOLUME = (
    "A storage volume is short of space, and its virtual machines can pause if it fills up."
)


def title(proposal: Proposal) -> str:
    """Return a title that is true of every option."""
    titles = set(map(_option_title, proposal.facts.values()))
    return titles.pop() if len(titles) == 1 else "Options for your Hyper-V cluster"


def _option_title(facts: Facts) -> str:
    titles = [TITLES[measure] for measure in measures(facts.plan) if measure in TITLES]
    if len(titles) > 1:
        return "Modernizing your Hyper-V cluster"
    if titles:
        return titles[0].format(windows=version_name(facts.version))
    adds_recovery = Measure.REPLICATE_VMS in measures(facts.plan)
    if adds_recovery or any(failure.ends_weakness for failure in failure_changes(facts)):
        return "Keeping your business running"
    return "Changes to your Hyper-V cluster"


def lead(proposal: Proposal) -> tuple[str, ...]:
    """Return the opening: the reason to act, what we propose, and whether it avoids downtime."""
    plan = proposal.best.plan
    situation = _situation(proposal)
    opening = f"In option {proposal.offer.best}, we" if len(proposal.offer.keys) > 1 else "We"
    if proposal.lacks_published_texts:  # Its tasks may have been others.
        return f"{situation} {opening} propose ", Strong(describe_scope(plan)), "."
    work = change_plan(plan)
    if not (work.tasks or work.is_blocked):
        return (f"{situation} No changes to it have been planned yet.",)
    follows_repairs = work.preparation.repairs and not only_repairs(plan)
    condition = " once the cluster is repaired" if follows_repairs else ""
    ending = "." if may_stop_vms(work) else f", with no planned downtime{condition}."
    if work.new_cluster:
        ending += f" We build a new cluster beside the current one, and {_way_across(work)}."
    if method := method_statement(work):
        ending += f" {method}"
    return f"{situation} {opening} propose ", Strong(describe_scope(plan)), ending


def _way_across(work: ChangePlan) -> str:
    if any(wave.volumes for wave in work.vm_moves):
        return "hand your storage volumes over to it in turn, each with its VMs shut down"
    downtimes = {task.downtime for task in work.waves}
    if downtimes == {"none"}:
        return "move your VMs to it while they run"
    if downtimes <= {"some", "all"}:
        return "shut down each VM once to move it there"
    return "move your VMs to it in waves"


def _situation(proposal: Proposal) -> str:
    """Give the reasons to act, or else describe the cluster as it is."""
    facts, today = proposal.best, proposal.best.before
    vms = all_systems(proposal) if today.vm_count == facts.vm_count else "your virtual machines"
    reasons = (_reason_to_act(facts, vms), FULL_VOLUME if names_full_volume(proposal) else "")
    if any(reasons) and not has_reply(facts, proposal.offer):
        return " ".join(filter(None, reasons))
    return f"Today, your cluster runs {vms} on {count_with_noun(today.servers, 'server')}."


def _reason_to_act(facts: Facts, vms: str) -> str:
    """Describe the worst outage or the end of support that the change removes, or return ""."""
    today = facts.before
    if weakness := worst_weakness(facts):
        return describe_weakness(weakness, facts, vms)
    windows = version_name(today.version)
    if facts.updates_until > today.updates_until and not _is_upgrade_incidental(facts):
        verb = "ended" if today.updates_until < today.today else "end"
        day = date(today.updates_until)
        return f"Your cluster runs {windows}, whose regular security updates {verb} on {day}."
    return ""


def _is_upgrade_incidental(facts: Facts) -> bool:
    """Return whether hardware is replaced while today's version still has years of support."""
    replacements = {Measure.REPLACE_SERVERS, Measure.REPLACE_ARRAYS}
    is_end_distant = facts.today.isoformat() < SUPPORT[facts.before.version].last_planning_period
    return is_end_distant and not replacements.isdisjoint(measures(facts.plan))


def drawings(proposal: Proposal) -> Panels:
    offer = proposal.offer
    afterward = f"With option {offer.best}" if len(offer.keys) > 1 else "Afterward"
    plans = {"Today": proposal.best.before.plan, afterward: proposal.best.plan}
    options = DrawingOptions(anonymous=True, compact=True, keeps_names=True)
    return cluster_panels(plans, DRAWING_MM, options)
