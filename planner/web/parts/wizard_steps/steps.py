"""The steps of the wizard, in order."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from planner.engine.core.plan import Plan
from planner.engine.rules import Report
from planner.engine.rules.facts import Source, source
from planner.web.parts.wizard_steps import passed_checks, summaries


@dataclass(frozen=True, slots=True)
class Lesson:
    """The one thing that a step teaches."""

    question: str
    answer: str
    source: Source


class Prompt(NamedTuple):
    heading: str
    lede: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Step:
    """A step of the wizard. ``design/wizard/step_forms.py`` has its form.

    ``drawn_upto`` makes the drawing fade what later steps decide. The step shows its findings, and
    then the checks that have ``passed``. A running cluster is asked for with the prompt ``today``,
    and a change to it with ``planned``. New comments are filed under the plan's section
    ``comment_section``.
    """

    slug: str
    title: str
    heading: str = ""
    lede: str = ""
    today: Prompt | None = None
    planned: Prompt | None = None
    has_form: bool = True
    summary: Callable[[Plan], summaries.Summary] | None = None
    passed: Callable[[Report], Iterator[str]] | None = None
    shows_certification: bool = False
    lesson: Lesson | None = None
    lesson_for_smb: Lesson | None = None
    drawn_upto: str = ""
    comment_section: str = ""

    def title_for(self, plan: Plan) -> str:
        if self.has_form or not plan.is_existing:
            return self.title
        return "Change plan" if plan.is_change else "Assessment"

    def prompt_for(self, plan: Plan) -> Prompt:
        prompt = self.planned if plan.is_change else self.today
        return prompt if prompt and plan.is_existing else Prompt(self.heading, self.lede)

    def lesson_for(self, plan: Plan) -> Lesson | None:
        uses_smb = plan.has_storage("storage_spaces_direct", "smb")
        return self.lesson_for_smb if uses_smb and self.lesson_for_smb else self.lesson

    @property
    def path(self) -> str:
        """Return the step's URL relative to its plan."""
        return f"wizard/{self.slug}/"


STEPS = (
    Step(
        slug="project",
        title="Project",
        heading="Plan a Hyper-V failover cluster",
        lede="The steps are short, and every question has a default.",
        planned=Prompt("Which version will it run?", "Select a later version to plan an upgrade."),
        comment_section="engagement",
        summary=summaries.project,
        passed=passed_checks.of_project,
        lesson=Lesson(
            "Why a cluster?",
            "When a standalone host fails, all of its VMs stop. In a failover cluster they restart "
            "on another node, and live migration lets you service a host without downtime.",
            source("W-CREATE"),
        ),
    ),
    Step(
        slug="workload",
        title="Workload",
        heading="What will the cluster run?",
        lede="Rough figures are enough to size the nodes and the storage.",
        today=Prompt(
            "What does the cluster run?",
            "Enter today's VMs, and the growth that the client expects.",
        ),
        planned=Prompt(
            "What will the cluster run?", "The planned cluster is checked against these VMs."
        ),
        comment_section="vms",
        summary=summaries.workload,
        lesson=Lesson(
            "Why plan for a failure?",
            "The remaining nodes must have enough memory to restart every VM, so a cluster is "
            "usually sized with one node down (N+1).",
            source("W-MAX"),
        ),
        drawn_upto="nodes",
    ),
    Step(
        slug="nodes",
        title="Nodes",
        heading="Which servers?",
        lede="After a failure, the remaining nodes must run every VM, including growth.",
        today=Prompt(
            "Which servers does it have?", "Enter one row for each kind of server, as it is today."
        ),
        planned=Prompt(
            "Which servers will it have?",
            "New servers are ordered. For kept servers, only the added parts are.",
        ),
        comment_section="nodes",
        summary=summaries.nodes,
        passed=passed_checks.of_nodes,
        lesson=Lesson(
            "Why similar nodes?",
            "They don't have to be identical, but live migration needs the same processor vendor "
            "on all of them. Each also needs a 64-bit processor with hardware virtualization and "
            "DEP.",
            source("W-PCM"),
        ),
        drawn_upto="nodes",
    ),
    Step(
        slug="storage",
        title="Storage",
        heading="Which shared storage?",
        lede="Every node needs access to the disks of every VM.",
        today=Prompt(
            "Which storage does it use?", "Describe the storage and the witness as they are today."
        ),
        planned=Prompt(
            "Which storage will it use?", "Extend or replace the storage, or change the witness."
        ),
        comment_section="storage",
        summary=summaries.storage,
        passed=passed_checks.of_storage,
        lesson=Lesson(
            "Why shared storage?",
            "A VM can restart on another node only if that node can reach its disks.",
            source("W-CREQ"),
        ),
        drawn_upto="storage",
    ),
    Step(
        slug="networking",
        title="Networking",
        heading="How are the nodes connected?",
        lede="Enter the network cards. You can keep the suggested layout or change it.",
        today=Prompt(
            "How are the nodes connected?", "Enter the cards, and what each port carries today."
        ),
        planned=Prompt(
            "How will the nodes be connected?",
            "Add cards or switches, or change what each port carries.",
        ),
        comment_section="adapters",
        summary=summaries.networking,
        passed=passed_checks.of_networking,
        lesson=Lesson(
            "How many ports?",
            "iSCSI needs ports of its own, which makes at least three with iSCSI and two "
            "otherwise. Ports that carry the same traffic are teamed, except for storage.",
            source("W-CREQ"),
        ),
        lesson_for_smb=Lesson(
            "Why RDMA?",
            "This storage runs over the nodes' Ethernet ports. RDMA reduces latency and CPU load. "
            "iWARP works on ordinary switches, while RoCE needs Data Center "
            "Bridging on each of them.",
            source("W-S2DHW"),
        ),
    ),
    Step(
        slug="addresses",
        title="Addresses",
        heading="Which names and addresses?",
        lede="Gray values are suggestions. Replace any that are already decided.",
        today=Prompt(
            "Which addresses does it use?", "Gray values are guesses. Replace those that you know."
        ),
        planned=Prompt(
            "Which addresses will it use?",
            "Existing names and addresses stay unless you change them.",
        ),
        comment_section="networks",
        summary=summaries.addresses,
        passed=passed_checks.of_addresses,
    ),
    Step(
        slug="certification",
        title="Certification",
        heading="Is the hardware certified?",
        lede="Look up each model in the Windows Server Catalog.",
        comment_section="nodes",
        summary=summaries.certification,
        shows_certification=True,
        passed=passed_checks.of_certification,
        lesson=Lesson(
            "Why every component?",
            "Microsoft supports a cluster only if all of its hardware is certified, including the "
            "network adapters. A certified server is not enough. Uncertified hardware often works, "
            "and is fine for a lab.",
            source("S-POLICY"),
        ),
    ),
    Step(
        slug="build-plan",
        title="Build plan",
        has_form=False,
        passed=passed_checks.of_whole_plan,
        shows_certification=True,
    ),
)
BY_SLUG = {step.slug: step for step in STEPS}
WITH_QUESTIONS = tuple(step for step in STEPS if step.has_form)
FIRST = STEPS[0]
LAST = STEPS[-1]
MIGRATION = Step(slug="migration", title="Migration", has_form=False, summary=summaries.migration)
BEFORE_LAST = (*WITH_QUESTIONS, MIGRATION)


def steps_for(plan: Plan) -> tuple[Step, ...]:
    return (*BEFORE_LAST, LAST) if plan.moves_from_hosts else STEPS


def tasks_step(plan: Plan) -> Step:
    """Return the step that lists a plan's tasks, and whose details schedule them."""
    return MIGRATION if plan.moves_from_hosts else LAST
