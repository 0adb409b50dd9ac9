"""Words the exclusions that follow from an option's tasks and their dates."""

from collections.abc import Iterator, Sequence

from planner.engine.core.text.formatting import and_list, hours
from planner.engine.documents.proposal.dated_work import OptionWork, deadlines_of
from planner.engine.documents.proposal.english.scope import exclusion_unless_covered
from planner.engine.documents.proposal.english.words import sentence
from planner.engine.documents.proposal.fault_outcomes import allowed_repair_hours
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.published import OfferedIssue

RENEWAL = "Renewal of your VMware subscription"
RENEWAL_KEYWORDS = r"vmware.*(renewal|subscription)|renewal.*vmware"
USUAL_OMISSION = "A storage test that would stop all VMs (we test on a spare disk instead)"
UPDATES = "Extended Security Updates"
UPDATES_KEYWORDS = r"extended security update|\bESUs?\b"


def work_of_others(work: OptionWork, issues: Sequence[OfferedIssue]) -> Iterator[str]:
    tasks = (task for cluster in work for task in cluster.change.tasks)
    if others := dict.fromkeys(task.done_by for task in tasks if task.done_by):
        yield f"the work done by {and_list(others)}"
    if any(issue.is_client_duty for issue in issues):
        yield "your part in getting the VMs ready"


def work_exclusions(proposal: Proposal, key: str, issues: Sequence[OfferedIssue]) -> Iterator[str]:
    offer, work = proposal.offer, proposal.work[key]
    yield from map(sentence, work_of_others(work, issues))
    changes = (cluster.plan for cluster in work if cluster.plan.is_change)
    if allowance := sum(map(allowed_repair_hours, changes)):
        yield f"Repair work beyond the {hours(allowance)} that the price allows"
    if any(test.is_usual for cluster in work for test in cluster.change.omissions):
        yield USUAL_OMISSION
    deadlines = deadlines_of(offer, work)
    if any(deadline.kind == "vmware" for deadline in deadlines):
        yield from exclusion_unless_covered(RENEWAL, RENEWAL_KEYWORDS, offer, key)
    if any(deadline.has_extended_updates for deadline in deadlines):
        yield from exclusion_unless_covered(UPDATES, UPDATES_KEYWORDS, offer, key)
