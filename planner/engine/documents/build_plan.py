"""Assembles the build plan document and its annexes from their chapters."""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, date
from planner.engine.documents.build_steps.migration.beside_cluster import (
    printed_plan,
    replaces_cluster,
)
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.change_chapters import change_sections
from planner.engine.documents.change_chapters.approval_page import change_subtitle, change_title
from planner.engine.documents.chapters.configuration.nodes import nodes
from planner.engine.documents.chapters.configuration.settings import notes, settings
from planner.engine.documents.chapters.configuration.storage_layout import storage_layout
from planner.engine.documents.chapters.configuration.values import REPEATED_LUNS, values
from planner.engine.documents.chapters.configuration.vms import vms
from planner.engine.documents.chapters.configuration.wiring import cabling, wiring
from planner.engine.documents.chapters.design.approval import approval
from planner.engine.documents.chapters.design.bill_of_materials import materials
from planner.engine.documents.chapters.design.cover import (
    cover,
    document_control,
    document_name,
    facts,
    subtitle,
)
from planner.engine.documents.chapters.design.decisions import decisions
from planner.engine.documents.chapters.design.overview import (
    advise,
    overview,
    summary_chapter,
    summary_heading,
)
from planner.engine.documents.chapters.design.question_table import (
    later_questions,
    question_table,
    with_placeholder_warning,
)
from planner.engine.documents.chapters.design.sizing import sizing
from planner.engine.documents.chapters.operations.operation import handover
from planner.engine.documents.chapters.operations.recovery import recovery_table
from planner.engine.documents.chapters.reasoning.annex import chapters
from planner.engine.documents.chapters.reasoning.changes import (
    Chapter,
    PlanState,
    changes_sections,
    compared_revisions,
)
from planner.engine.documents.chapters.reasoning.failure_summary import failure_details
from planner.engine.documents.chapters.reasoning.remediations import remediations
from planner.engine.documents.chapters.work.as_built import (
    SCOPE,
    as_built,
    configuration_caveat,
    describe_assumed,
    describe_unread,
    sizing_caveat,
    with_unknown_values,
)
from planner.engine.documents.chapters.work.build_record import build_record
from planner.engine.documents.chapters.work.build_steps import stages
from planner.engine.documents.chapters.work.migration_schedule import (
    migration_schedule,
    obstacle_notice,
)
from planner.engine.documents.chapters.work.prerequisites import team_sheets
from planner.engine.documents.chapters.work.team_turns import turn_warning
from planner.engine.documents.confirmed_values import confirmed_values
from planner.engine.documents.content.blocks import Block, Section, Table, Text
from planner.engine.documents.content.document import (
    ACCENT,
    ContentsEntry,
    Cover,
    Document,
    clean_texts,
)
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.content.drawn import cluster_figure
from planner.engine.documents.content.steps import StepBlock
from planner.engine.documents.open_questions import open_questions
from planner.engine.documents.optional_chapters import (
    CHAPTERS,
    PLANNED_PARTS,
    SUMMARY,
    parts_of,
)
from planner.engine.rules import Report, TeamPolicy, check
from planner.engine.sandbox import Refusal

UNBREAKABLE_SPACE = re.compile(r"(?<=\d) (?=%|nodes?\b|VMs?\b)")
MIN_STEPS_FOR_CONTENTS = 85  # The cover's list of parts is enough for a usual new cluster.
AS_PLANNED = ("Describes", "The cluster as planned, not as it runs today")
CONFIGURATION: dict[str, Callable[[Plan], tuple[Block, ...]]] = {
    "nodes": nodes,
    "wiring": wiring,
    "storage": storage_layout,
    "settings": settings,
    "vms": vms,
}

__all__ = ["DocumentInfo", "annex", "build_plan", "changes_annex"]


def build_plan(plan: Plan, report: Report, info: DocumentInfo, part: str | None = None) -> Document:
    """Create the build plan, or only the ``part`` of it that a key of ``PARTS`` names."""
    if part in PLANNED_PARTS and plan.is_change:
        return _planned_cluster(printed_plan(plan), report, info, part)
    parts = parts_of(plan)
    if part and part not in parts:
        raise Refusal(f"This plan has no {part} part. Its parts are {and_list(parts)}.")
    if part is None:
        info = replace(info, left_out=(*info.left_out, REPEATED_LUNS))
    if plan.is_change:
        return _change_plan(plan, report, info, part)
    cover_data = cover(plan, report, info)
    document = _document(document_name(plan), plan.title, info, ())
    document = replace(document, footer=cover_data.footer)
    if part == SUMMARY:
        kind = "Assessment" if plan.is_existing else "Design summary"
        title, description = summary_heading(plan, report, info)
        document = replace(
            document,
            kind=f"{kind} · {date(info.made_on)}",
            title=title,
            subtitle=description,
            facts=(),
            sections=(Section("", "", overview(plan, report, info, advise(plan, info))),),
            footer=cover(plan, report, info, kind).footer,
        )
        return clean_texts(document, UNBREAKABLE_SPACE)
    sections, contents = _write_parts(plan, report, info, part)
    sentences = (cover_data.verdict_sentence, describe_unread(plan), describe_assumed(plan))
    document = replace(
        document,
        subtitle=subtitle(confirmed_values(plan) if plan.is_existing else plan),
        facts=tuple(facts(plan, info, cover_data)),
        sections=tuple(sections),
        has_contents=_is_long(sections),
        cover=Cover(
            verdict=cover_data.verdict,
            title=cover_data.verdict_label,
            text=" ".join(filter(None, sentences)),
            seal=cover_data.seal,
            is_warning=cover_data.is_warning,
            contents=tuple(contents),
            drawing=cluster_figure(plan),
        ),
    )
    return clean_texts(document, UNBREAKABLE_SPACE)


def _change_plan(plan: Plan, report: Report, info: DocumentInfo, part: str | None) -> Document:
    """Create the change plan, whose first page takes the place of a cover."""
    nonempty = (section for section in change_sections(plan, report, info, part) if section.body)
    sections = tuple(
        replace(section, number=f"change-{index}", starts_page=section.starts_page and index > 0)
        for index, section in enumerate(nonempty)
    )
    kind = f"{document_name(plan)} · {date(info.made_on)}"
    document = replace(
        _document(kind, change_title(plan), info, sections),
        subtitle=change_subtitle(plan),
        has_contents=_is_long(sections),
        facts=(),
        footer=cover(plan, report, info).footer,
    )
    return clean_texts(document, UNBREAKABLE_SPACE)


def _is_long(sections: Sequence[Section]) -> bool:
    count = sum(isinstance(block, StepBlock) for section in sections for block in section.body)
    return count >= MIN_STEPS_FOR_CONTENTS


def _planned_cluster(plan: Plan, report: Report, info: DocumentInfo, part: str) -> Document:
    """Create the design or the operating procedures of the cluster that a change leads to."""
    name = f"{PLANNED_PARTS[part]} after the change"
    pages = [(section.title, section.body) for section in WRITERS[part](plan, report, info)]
    if drawing := cluster_figure(plan):
        pages.insert(0, ("Planned cluster", (drawing,)))
    sections = (replace(section, starts_page=False) for section in number_sections(pages))
    document = _document(name, plan.title, info, sections)
    document = replace(
        document,
        subtitle=subtitle(confirmed_values(plan)),
        facts=(*document.facts, AS_PLANNED),
        footer=cover(plan, report, info, name).footer,
    )
    return clean_texts(document, UNBREAKABLE_SPACE)


def _write_parts(
    plan: Plan, report: Report, info: DocumentInfo, only_part: str | None
) -> tuple[list[Section], list[ContentsEntry]]:
    """Return the numbered sections and the cover's list of parts. A lone part keeps its number."""
    parts = parts_of(plan)
    keys = [key for key in WRITERS if key in parts]
    sections = []
    contents = []
    for number, key in enumerate(keys, start=1):
        if only_part is not None and key != only_part:
            continue
        title, reader, description = parts[key]
        written = WRITERS[key](plan, report, info)
        part_sections = [section for section in written if section.body]
        for index, section in enumerate(part_sections, start=1):
            numbered_section = replace(
                section,
                number=f"{number}-{index}",
                part=f"Part {number}: {title}",
                starts_page=section.starts_page or index == 1,
            )
            sections.append(numbered_section)
            if index == 1:
                contents.append(
                    ContentsEntry(f"{number} {title}", reader, description, numbered_section.anchor)
                )
    return sections, contents


def _about_printed(plan: Plan, report: Report) -> Report:
    return replace(report, plan=plan) if replaces_cluster(plan) else report


def _with_blanks(report: Report, info: DocumentInfo) -> Report:
    """Return a report on ``printed_plan``, with its node names.

    The plan itself has values for the blanks, so this report must not decide the verdict.
    """
    if not report.plan.is_change:
        return report
    return check(report.plan, TeamPolicy.from_json(info.house), info.made_on)


def annex(plan: Plan, report: Report, info: DocumentInfo) -> Document:
    """Create the build plan's appendix.

    It contains the sources, rules, predicted cluster validation (Test-Cluster) results, full
    failure analysis, VM placement, calculations and every setting that the build makes.
    """
    plan = printed_plan(plan)
    pages = list(chapters(plan, report))
    if plan.is_change or not plan.is_existing:  # An assessment lists all of its questions.
        pages.insert(1, ("Questions for the build", later_questions(open_questions(report))))
    if not plan.is_existing:
        pages += [(CHAPTERS[key], chapter(plan)) for key, chapter in CONFIGURATION.items()]
    document = _annex(plan, info, "Technical appendix", pages)
    if plan.is_change:
        document = replace(document, facts=(*document.facts, AS_PLANNED))
    return document


def changes_annex(before: PlanState, after: PlanState) -> Document:
    title = f"Changes from {compared_revisions(before, after)}"
    return _annex(after.plan, after.info, title, changes_sections(before, after))


def _annex(plan: Plan, info: DocumentInfo, title: str, pages: Iterable[Chapter]) -> Document:
    document = _document("Appendix", title, info, number_sections(pages))
    footer = f"{title}: {plan.title}. Confidential."
    return clean_texts(replace(document, subtitle=plan.title, footer=footer), UNBREAKABLE_SPACE)


def _document(kind: str, title: str, info: DocumentInfo, sections: Iterable[Section]) -> Document:
    revision = () if info.revision is None else (("Revision", str(info.revision)),)
    return Document(
        kind=kind,
        title=title,
        subtitle="",
        facts=(("Date", date(info.made_on)), *revision),
        footer="",
        sections=tuple(sections),
        author=info.team or info.author,
        accent=info.accent or ACCENT,
        logo=info.logo,
        made_on=info.made_on,
        language="en-US",
        dense=True,
        paper=info.paper,
        header=info.header,
        team_footer=info.footer,
    )


def number_sections(pages: Iterable[Chapter]) -> tuple[Section, ...]:
    """Turn (title, content blocks) chapters into numbered sections, skipping empty chapters."""
    nonempty_pages = ((title, body) for title, body in pages if body)
    return tuple(
        Section(str(number), title, body, starts_page=number == 1)
        for number, (title, body) in enumerate(nonempty_pages, start=1)
    )


def _design(plan: Plan, report: Report, info: DocumentInfo) -> Iterator[Section]:
    advice = advise(plan, info)
    questions = open_questions(report)
    report = _about_printed(plan, report)
    yield Section("", "Summary", summary_chapter(plan, report, info, advice))
    report = _with_blanks(report, info)
    findings: tuple[Block, ...] = remediations(plan, report)
    if plan.environment != "lab":
        findings += failure_details(plan)
    if plan.is_existing:
        yield from _assessment(report, info, findings)
        last_section = Section("", "Scope", (SCOPE, *question_table(questions)))
    elif plan.environment == "lab":
        yield from _lab_design(report, findings)
        last_section = approval(plan, report, questions)
    else:
        changes_order = advice is not None and advice.changes_order_list
        yield from _production_design(report, info, findings, has_advice=changes_order)
        last_section = approval(plan, report, questions, has_advice=advice is not None)
    yield from _with_document_control(last_section, info)


def _assessment(
    report: Report, info: DocumentInfo, findings: tuple[Block, ...]
) -> Iterator[Section]:
    plan = report.plan
    yield Section("", "Findings", (*findings, *_recovery_tables(plan)))
    yield Section(
        "", "Sizing", (*sizing_caveat(plan), *map(with_unknown_values, sizing(report.eased)))
    )


def _lab_design(report: Report, findings: tuple[Block, ...]) -> Iterator[Section]:
    """Yield the sizing results without their tables, because nobody approves or orders a lab."""
    plan = report.plan
    results = [
        block for block in sizing(report.eased) if isinstance(block, Text) and block.role == "body"
    ]
    yield Section("", "Sizing", (*results, *_recovery_tables(plan), *notes(plan)))
    yield Section("", "Findings", findings)


def _production_design(
    report: Report, info: DocumentInfo, findings: tuple[Block, ...], *, has_advice: bool
) -> Iterator[Section]:
    plan = report.plan
    reasons = (*decisions(report.eased, info.made_on), *_recovery_tables(plan), *notes(plan))
    yield Section("", "Design decisions", reasons)
    yield Section("", "Sizing", sizing(report.eased))
    yield Section("", "Findings", findings)
    yield Section("", "Bill of materials", materials(plan, info.sold, has_advice=has_advice))


def _recovery_tables(plan: Plan) -> tuple[Table, ...]:
    return (recovery_table(plan),) if plan.recovery else ()


def _with_document_control(section: Section, info: DocumentInfo) -> Iterator[Section]:
    """Add document control, which needs no section of its own if it is only small print."""
    control = document_control(info)
    is_small_print = all(isinstance(block, Text) for block in control)
    if section.body and is_small_print:
        yield replace(section, body=(*section.body, *control))
    else:
        yield section
        yield Section("", "Document control", control)


def _configuration(plan: Plan, info: DocumentInfo) -> Iterator[Section]:
    caveat = configuration_caveat(plan) if plan.is_existing else ()
    printed_plan = confirmed_values(plan) if plan.is_existing else plan
    for key, chapter in CONFIGURATION.items():
        if key not in info.left_out:
            yield Section("", CHAPTERS[key], (*caveat, *chapter(printed_plan)))
            caveat = ()


def _preparation(plan: Plan, report: Report, info: DocumentInfo) -> Iterator[Section]:
    yield from with_placeholder_warning(team_sheets(plan, info), open_questions(report))


def _build(plan: Plan, report: Report, info: DocumentInfo) -> Iterator[Section]:
    if notice := tuple(obstacle_notice(plan)):
        yield Section("", "No build steps", notice)
    elif plan.is_existing:  # Its configuration leaves out the assumed values.
        yield from _build_sections(plan, report, info)
    else:
        sections = _build_sections(plan, report, info)
        yield from with_placeholder_warning(sections, open_questions(report))


def _build_sections(plan: Plan, report: Report, info: DocumentInfo) -> Iterator[Section]:
    yield Section("", "Migration schedule", tuple(migration_schedule(plan, info)))
    if not plan.is_existing:
        yield Section("", "Values", values(plan, info.left_out))
        if "wiring" not in info.left_out:
            warning = tuple(turn_warning(plan, "cabling"))  # It must be on the drawing's page.
            yield Section("", "Cabling", (*warning, *cabling(plan)), starts_page=bool(warning))
    # The steps state every setting, so the settings are listed only where steps are missing.
    if plan.is_existing or "steps" in info.left_out:
        yield from _configuration(plan, info)
    elif "vms" not in info.left_out:
        is_by_hand = plan.moves_from_hosts or is_2008r2(plan)
        yield Section("", CHAPTERS["vms"], vms(plan, brief=not is_by_hand))
    yield from stages(plan, report, info)


def _handover(plan: Plan, report: Report, info: DocumentInfo) -> Iterator[Section]:
    yield Section("", "Build log", build_record(plan, info))
    yield Section("", "As-built configuration", as_built(info))
    title = "Operations" if plan.is_existing else "Operations and handover"
    yield Section("", title, handover(plan, _about_printed(plan, report), info))


# The writers leave each section's number empty, and ``_write_parts`` fills it in.
WRITERS = {"design": _design, "preparation": _preparation, "build": _build, "handover": _handover}
