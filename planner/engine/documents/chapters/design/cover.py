"""The build plan's cover page and document control section, with verdict and release history."""

from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.core.plan import Plan
from planner.engine.core.text.client_names import normalize_client_name
from planner.engine.core.text.formatting import VERDICT_WORDS, and_list, choice, date
from planner.engine.core.text.labels import system_name, version_name
from planner.engine.documents.chapters.design.resilience import capitalize, in_words
from planner.engine.documents.chapters.design.verdict_reason import (
    NO_VERDICT,
    decisive_questions,
    describe_ended_support,
    lab_remark,
    supported_sentence,
    verdict_label,
    why_not_buildable,
    why_unsupported,
)
from planner.engine.documents.content.blocks import Block, Callout, Column, Table, Text, table
from planner.engine.documents.content.document_info import (
    Approved,
    DocumentInfo,
    Issued,
    ReleaseStamp,
    release_stamp,
)
from planner.engine.documents.open_questions import missing_answer, open_questions
from planner.engine.documents.optional_chapters import CHAPTERS
from planner.engine.rules import Level, Report, TeamPolicy

ANNEX = (
    "Calculations and sources are in the technical appendix, a separate document that this "
    "plan's author can provide."
)
NOT_CHOSEN = "Another option was chosen. Do not order or build from this design."


@dataclass(frozen=True, slots=True)
class Cover:
    """The verdict and status texts for a cover page. ``seal`` is the release stamp, if any."""

    verdict: str
    verdict_label: str
    verdict_sentence: str
    status: str
    seal: ReleaseStamp | None
    footer: str
    is_warning: bool


def cover(plan: Plan, report: Report, info: DocumentInfo, name: str = "") -> Cover:
    """Return the verdict, status and footer texts for a document's cover.

    As on the pages, a plan is at the proposal stage until it is released for a later one. Missing
    values that are not needed until a later stage do not decide the verdict. ``name``
    replaces the name of the document in the footer.
    """
    report = report.for_stage(info.stage or "proposal")
    status = release_status(report, info)
    seal = release_stamp(info)
    is_out_of_support = report.verdict == "supported" and describe_ended_support(report)
    verdict = "out_of_support" if is_out_of_support else report.verdict
    # The finished design may be sound, although no order of work leads to it.
    obstacle = build_obstacle(plan) if report.verdict == "supported" else ""
    sentence = obstacle or _sentence(report)
    if info.is_not_chosen:
        sentence = f"{NOT_CHOSEN} {sentence}"
    has_problems = report.verdict != "supported" or bool(obstacle or report.at(Level.RISK))
    return Cover(
        verdict="not_buildable" if obstacle else verdict,
        verdict_label="Cannot be built as planned" if obstacle else verdict_label(report),
        verdict_sentence=sentence,
        status=status,
        is_warning=has_problems or info.is_not_chosen,
        seal=seal,
        footer=_footer(name or document_name(plan), plan, info, status, seal),
    )


def subtitle(plan: Plan) -> str:
    """Return a line each for the client and the design, unless the title already states them."""
    has_client = normalize_client_name(plan.client.name) in normalize_client_name(plan.title)
    has_design = version_name(plan.windows_server) in plan.title
    lines = ("" if has_client else plan.client.name, "" if has_design else _design(plan))
    return "\n".join(filter(None, lines))


def _design(plan: Plan) -> str:
    """Describe the design in one line, such as "Three nodes on iSCSI, Windows Server 2025"."""
    system = system_name(plan.windows_server, plan.edition)
    if not plan.nodes:
        return system
    nodes = capitalize(in_words(len(plan.nodes), "node"))
    storage_names = [
        "shared SAS" if kind == "sas" else choice(kind, "Storage.type")
        for kind in plan.storage_types
    ]
    if storage_names:
        nodes += f" on {and_list(storage_names)}"
    return f"{nodes}, {system}"


def _footer(
    name: str, plan: Plan, info: DocumentInfo, status: str, seal: ReleaseStamp | None
) -> str:
    """Return the page footer, which names the document, the client and the release or revision.

    ``status`` is the status text from the cover, such as "Draft". ``seal`` is the release stamp, or
    None if the revision has not been released.
    """
    name = " ".join(filter(None, (name, plan.client.reference)))
    client = f" for {plan.client.name}" if plan.client.name else ""
    client += f", option {info.option}" if info.option else ""
    lowercase_status = status[0].lower() + status[1:]
    if seal:
        state = f"Version {seal.number}, {lowercase_status}, {seal.validity}"
        return f"{name}{client}. {state}. Confidential.\nFingerprint {seal.fingerprint}"
    state = status if info.revision is None else f"Revision {info.revision}, {lowercase_status}"
    return f"{name}{client}. {state}. Confidential."


def release_status(report: Report, info: DocumentInfo) -> str:
    """Return the status text that is printed on a document's cover.

    For a release, the text is the release's status, such as "As built". It is followed by the
    plan's verdict if ``report.acceptable`` is false, and otherwise by a note if values that are due
    are missing.

    An unreleased revision is a "Draft". A plan without revisions is "For approval" if
    ``report.acceptable`` is true, and a "Draft" if not. An existing cluster or a lab, which
    nobody signs, is "For review".
    """
    if info.stamp:
        purpose = info.issues[0].status
        if not report.acceptable:
            return f"{purpose}, {VERDICT_WORDS[report.verdict].lower()}"
        return f"{purpose}, with open questions" if report.question_count else purpose
    if info.is_not_chosen:
        return "Not chosen by the client"
    if info.revision is not None or build_obstacle(report.plan):
        return "Draft"
    if report.plan.is_change:
        return "For approval" if change_plan(report.plan).tasks else "Draft"
    if report.plan.is_existing or (report.plan.environment == "lab" and report.acceptable):
        return "For review"
    return "For approval" if report.acceptable else "Draft"


def _sentence(report: Report) -> str:
    if report.verdict == "not_buildable":
        return why_not_buildable(report)
    if report.verdict == "unsupported":
        lab = lab_remark(report.findings) if report.acceptable else ""
        return f"{why_unsupported(report)}{lab}"
    if answer := missing_answer(report):
        return f"{NO_VERDICT} {answer.text}"
    return " ".join(filter(None, (supported_sentence(report), describe_questions(report))))


def describe_questions(report: Report) -> str:
    """Return the sentence on open questions that follows the verdict "Supported", or ""."""
    if decisive_questions(report):
        return "This verdict is provisional until the open questions are answered."
    return "The plan still has open questions." if open_questions(report) else ""


def document_name(plan: Plan) -> str:
    if plan.is_change:
        return "Change plan"
    return "As-built documentation" if plan.is_existing else "Build plan"


def facts(plan: Plan, info: DocumentInfo, cover_data: Cover) -> Iterator[tuple[str, str]]:
    """Yield the label and value of each item on the cover page, skipping empty values."""
    # A cluster report has no environment, so "production" is only a default for such a plan.
    is_default = plan.is_existing and plan.environment == "production"
    rows = (
        ("Version", str(cover_data.seal.number) if cover_data.seal else ""),
        ("Option", info.option),
        ("Date", date(info.made_on)),
        ("Status", cover_data.status),
        ("Reference", plan.client.reference or ""),
        ("Cluster", plan.cluster.name or ""),
        ("Environment", "" if is_default else choice(plan.environment, "Plan.environment")),
        ("Prepared by", "\n".join(filter(None, (info.author, info.team)))),
        ("Published by", info.issues[0].author if info.stamp else ""),
        ("Client contact", plan.client.contact or ""),
    )
    yield from ((name, text) for name, text in rows if text)


def document_control(info: DocumentInfo) -> tuple[Block, ...]:
    """Return the release history, approvals, rule pack, team policy and legal text as blocks."""
    blocks: list[Block] = []
    omitted = "; ".join(title for key, title in CHAPTERS.items() if key in info.left_out)
    if omitted:
        blocks.append(Callout("Omitted chapters", f"{omitted}."))
    if info.issues:
        blocks.append(_history(info))
    if info.approvals:
        blocks.append(_approvals(info))
    basis = f"The configuration was checked against version {info.rule_pack} of the design rules"
    policy = _policy_text(TeamPolicy.from_json(info.house)) if info.house else ""
    if policy:
        basis += f" and the following team policy: {policy}"
    blocks.append(Text(f"{basis}. {ANNEX}", "small"))
    if info.legal:
        blocks.append(Text(info.legal, "small"))
    return tuple(blocks)


def _history(info: DocumentInfo) -> Table:
    columns: tuple[Column[Issued], ...] = (
        Column("Version", 10, lambda release: str(release.number)),
        Column("Revision", 10, lambda release: str(release.revision)),
        Column("Date", 18, lambda release: date(release.issued_on)),
        Column("Published by", 20, lambda release: release.author),
        Column("Status", 17, lambda release: release.status),
        Column("Changes", 25, lambda release: release.note),
    )
    return table("Version history", info.issues, columns)


def _approvals(info: DocumentInfo) -> Table:
    columns: tuple[Column[Approved], ...] = (
        Column("Approved by", 60, lambda approval: approval.name),
        Column("Date", 40, lambda approval: date(approval.on)),
    )
    return table("Approvals", info.approvals, columns)


def _policy_text(policy: TeamPolicy) -> str:
    figures = (
        (policy.node_failures_to_tolerate, "minimum node failures tolerated: {:g}"),
        (policy.vcpus_per_core_limit, "maximum vCPUs per core: {:g}"),
        (policy.volume_free_percent, "minimum free space on volumes: {:g}%"),
    )
    rules = (
        ("rules whose findings must be fixed", policy.refused),
        ("rules treated as risks", policy.raised),
        ("ignored rules", policy.silenced),
    )
    texts = [phrase.format(value) for value, phrase in figures if value is not None]
    texts += [f"{phrase}: {', '.join(sorted(ids))}" for phrase, ids in rules if ids]
    return "; ".join(texts)
