"""The tree of a plan's pages, from which the menus, the page titles and Help are derived.

The header lists the stages of the job. The second row lists a stage's pages, which in Design are
the wizard's steps. A step's own pages are its details. The client's name opens the home page.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass

from planner.engine.change_plan import change_plan
from planner.engine.core.plan import Plan
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.documents.build_steps.migration.beside_cluster import has_only_tasks
from planner.web.parts.grid.sections import PLAN_SECTIONS
from planner.web.parts.wizard_steps.steps import LAST, MIGRATION, Step, steps_for, tasks_step


@dataclass(frozen=True, slots=True)
class Page:
    """An entry in a plan's navigation.

    ``path`` is relative to the plan. Any URL that starts with it, or with one of ``other_paths``,
    belongs to this page unless a longer path matches. ``help`` is an anchor in the user guide.
    Menus list the page only ``when`` it applies, but its URL always works.
    """

    title: str
    path: str
    help: str = ""
    pages: tuple[Page, ...] = ()
    other_paths: tuple[str, ...] = ()
    when: Callable[[Plan], bool] = lambda plan: True
    for_team: bool = False  # Guests cannot open it.
    for_editors: bool = False
    step: Step | None = None
    hint: str = ""  # for the step bar, if the page has no state of its own


def _tab(slug: str, help_anchor: str) -> Page:
    """Return the page for a tab, to which the forms of its lists' items also belong."""
    section, tab = next(
        (section, tab) for section in PLAN_SECTIONS for tab in section.tabs if tab.slug == slug
    )
    item_paths = tuple(
        f"{section.page}/{spec.slug}/" for spec in section.lists if section.list_tab(spec) is tab
    )
    return Page(
        tab.title, section.path(tab), help_anchor, other_paths=item_paths, when=tab.is_needed
    )


def _has_work(plan: Plan) -> bool:
    return not is_description(plan)


def _has_waves(plan: Plan) -> bool:
    return plan.moves_from_hosts or (plan.is_change and bool(change_plan(plan).vm_moves))


ENVIRONMENT = Page(  # The frame also offers it for an inventory, which is not part of the plan.
    "Current environment",
    "requirements/existing/",
    "starting-from-a-vmware-export",
    when=lambda plan: plan.is_migration or any(vm.source for vm in plan.vms),
)
DETAILS = {
    "project": (
        _tab("engagement", "recording-client-requirements"),
        _tab("platform", "setting-up-the-cluster-and-hosts"),
    ),
    "workload": (
        _tab("vms", "describing-special-vms"),
        ENVIRONMENT,
        _tab("operation", "setting-up-the-cluster-and-hosts"),
        _tab("recovery", "planning-disaster-recovery"),
    ),
    "nodes": (
        _tab("nodes", "sizing-servers"),
        _tab("windows", "setting-up-the-cluster-and-hosts"),
        Page(
            "Compare server prices",
            "servers/choice/",
            "sizing-servers",
            other_paths=("servers/clusters/",),
        ),
        Page(
            "Hardware library",
            "servers/library/",
            "known-hardware-models",
            for_team=True,
            for_editors=True,
        ),
    ),
    "storage": (
        _tab("storage", "planning-storage"),
        _tab("ports", "planning-storage"),
        _tab("volumes", "planning-storage"),
        _tab("quorum", "setting-up-the-cluster-and-hosts"),
    ),
    "networking": (
        _tab("nics", "planning-networks-and-switches"),
        _tab("switches", "planning-networks-and-switches"),
        _tab("networks", "planning-networks-and-switches"),
        _tab("live-migration", "setting-up-the-cluster-and-hosts"),
    ),
    "addresses": (_tab("interfaces", "planning-networks-and-switches"),),
}
STEP_HELP = {  # The other steps link to the section about the job.
    "workload": "entering-the-workload",
    "storage": "planning-storage",
    "networking": "planning-networks-and-switches",
    "addresses": "planning-networks-and-switches",
    MIGRATION.slug: "editing-the-tasks",
}
SCHEDULE = (
    Page("Dates", "tasks/window/", "scheduling-the-work", when=_has_work),
    Page("Waves", "move/", "planning-migration-waves", when=_has_waves),
)
TASK_DETAILS = (  # of the Migration step, or else of the last step
    Page(
        "Method",
        "tasks/migration/",
        "planning-migration-waves",
        when=lambda plan: plan.moves_from_hosts,
    ),
    *SCHEDULE,
)
SHARE = Page("Share", "access/", "sharing-a-plan")  # which the header shows as a button
COMMENTS = Page("Comments", "comments/", "commenting-on-a-plan")
HOME = Page("Overview", "", "finding-your-way-around-a-plan")
PROJECT = Page(
    "Project", "", pages=(HOME, Page("History", "history/", "undoing-changes"), COMMENTS, SHARE)
)

FINDINGS = Page("Findings", "findings/", "resolving-findings")
QUESTIONS = Page("Open questions", "questions/", "answering-open-questions")
FAILURES = Page("Failures", "failures/", "simulating-failures", hint="What stops the VMs")
CAPACITY = Page(
    "Capacity", "capacity/", "checking-capacity-and-licenses", hint="Memory, CPU and storage"
)
CHECKS = Page("Checks", FINDINGS.path, pages=(FINDINGS, QUESTIONS, FAILURES, CAPACITY))

# Its second row is the step bar of ``proposal/steps.py``.
PROPOSAL = Page("Proposal", "proposal/", "pricing-a-proposal", for_team=True)
ORDER = Page("Order", "documents/order/", "ordering-the-hardware")

DOCUMENTS = Page(
    "Documents",
    "documents/",
    "downloading-and-publishing-the-build-plan",
    other_paths=("releases/",),
    hint="Download and publish",
)
STEPS = Page("Steps", "documents/progress/", "following-the-build-steps")
VALIDATION = Page("Validation", "validation/", "validating-the-cluster")
BUILD = Page("Build", DOCUMENTS.path, pages=(DOCUMENTS, STEPS, VALIDATION))
# A running cluster has this in place of Order, Build and Handover.
RECORDS = Page("Documents", DOCUMENTS.path, pages=(DOCUMENTS, VALIDATION))

TESTS = Page(
    "Acceptance tests",
    "documents/tests/",
    "handing-over-the-cluster",
    when=lambda plan: not has_only_tasks(plan),
)
SIGN_OFF = Page("Sign-off", "handover/", "handing-over-the-cluster")
HANDOVER = Page("Handover", SIGN_OFF.path, pages=(TESTS, SIGN_OFF))


def areas_of(plan: Plan) -> tuple[Page, ...]:
    """Return the project's own pages, followed by the stages."""
    steps = tuple(_step_page(step, plan) for step in steps_for(plan))
    design = Page("Design", steps[0].path, pages=steps, other_paths=("wizard/",))
    work = (ORDER, BUILD, HANDOVER) if _has_work(plan) else (RECORDS,)
    return PROJECT, design, CHECKS, PROPOSAL, *work


def _step_page(step: Step, plan: Plan) -> Page:
    anchor = STEP_HELP.get(step.slug) or _job_anchor(plan)
    details = DETAILS.get(step.slug, ())
    other_paths: tuple[str, ...] = ()
    if step is tasks_step(plan):
        details = TASK_DETAILS
        other_paths = ("tasks/", "health/", "vm-volumes/")
    return Page(step.title_for(plan), step.path, anchor, details, other_paths, step=step)


def _job_anchor(plan: Plan) -> str:
    if plan.is_existing:
        return "improving-a-running-cluster"
    if plan.is_vmware_migration:
        return "starting-from-a-vmware-export"
    if plan.moves_from_hosts:
        return "migrating-from-standalone-hyper-v-hosts"
    return "designing-a-new-cluster"


def path_for_readers(step: Step) -> str:
    """Return what opens in place of a step's form for those who may not edit the plan."""
    details = DETAILS.get(step.slug)
    return details[0].path if details else LAST.path


def trail_to(path: str, areas: tuple[Page, ...]) -> tuple[Page, ...]:
    """Return the page to which a path belongs, preceded by its area and any step."""
    matches = []
    for trail in _trails(areas):
        page = trail[-1]
        for prefix in (page.path, *page.other_paths):
            if path.startswith(prefix):
                matches.append(((len(prefix), len(trail)), trail))
    _, best_trail = max(matches, key=lambda match: match[0])
    return best_trail


def _trails(pages: tuple[Page, ...]) -> Iterator[tuple[Page, ...]]:
    for page in pages:
        yield (page,)
        for trail in _trails(page.pages):
            yield (page, *trail)
