"""Renders the plan editing pages and their findings panel, which updates as the user types."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from django.http import HttpResponse
from django.shortcuts import render
from django.urls import reverse

from planner.engine.analysis.connections.cables import cables
from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import choices
from planner.engine.designer.design import as_entered
from planner.engine.rules import Level, Report
from planner.engine.schema import AcceptedFinding
from planner.models import Action, Team
from planner.services.plans.designing import design_for_saving, other_clusters
from planner.services.teams.teams import cable_pattern
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.change_preview import preview_changes
from planner.web.parts.findings.findings import fold_findings, level_counts
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.open_questions import questions_of
from planner.web.parts.forms.fields import show_number
from planner.web.parts.grid.assumed import mark_assumed
from planner.web.parts.grid.comment_targets import CommentTarget
from planner.web.parts.grid.empty_addresses import show_free_addresses
from planner.web.parts.grid.grid import MAX_ROWS
from planner.web.parts.grid.introductions import EXAMPLES, INTRODUCTIONS, LIST_NOTES
from planner.web.parts.grid.list_pages import ListPage
from planner.web.parts.grid.memory_chart import chart_memory
from planner.web.parts.grid.merge_conflicts import choice_fields, conflict_form
from planner.web.parts.grid.page_form import NEW_ITEM, PageForm
from planner.web.parts.grid.recommended import with_recommendation
from planner.web.parts.grid.section_save import Submission
from planner.web.parts.grid.sections import PlanSection, Tab
from planner.web.parts.grid.shown_grid import ShownGrid, show_grid, show_table
from planner.web.parts.plan_access import OpenedPlan

WITH_MEMORY_CHART = frozenset({"nodes", "vms", "operation"})  # on the section's main tab
MEMORY_RULES = frozenset(
    {"capacity.too-little-memory", "capacity.too-little-memory-after-failures"}
)
QUESTIONS_SHOWN = 6


def findings_panel(
    plan: Plan,
    report: Report,
    links: PlanLinks,
    location: tuple[PlanSection, Tab],
    subject: str,
    *,
    has_memory_chart: bool,
) -> dict[str, Any]:
    """Return the template context for the findings panel of a plan editing page.

    If the page edits a single item, ``subject`` is the item's plan path, such as ``nodes/HV01``,
    and only findings about that item are included. A page with the memory chart also lists a
    shortfall, whichever page that belongs to.
    """
    section, tab = location
    page_findings = [
        finding for finding in report.findings if links.is_shown_on(finding, section, tab)
    ]
    subject_findings = [finding for finding in page_findings if is_about(finding.subject, subject)]
    questions = questions_of(subject_findings, links)
    later_stage_findings = [
        finding
        for finding in report.later
        if links.is_shown_on(finding, section, tab) and is_about(finding.subject, subject)
    ]
    memory_findings = [
        finding
        for finding in report.findings
        if has_memory_chart and finding.rule.id in MEMORY_RULES and finding not in subject_findings
    ]
    findings = [
        finding
        for finding in (*memory_findings, *subject_findings)
        if finding.level is not Level.UNKNOWN
    ]
    return {
        "report": report,
        "section": section,
        "of_item": bool(subject),
        "counts": level_counts(findings),
        "folds": fold_findings(findings, links),
        "questions": questions[:QUESTIONS_SHOWN],
        "more_questions": questions[QUESTIONS_SHOWN:],
        "later": questions_of(later_stage_findings, links),
        "elsewhere": len(page_findings) - len(subject_findings),
        "section_url": section.url(links.code),
        "judged": plan,
    }


def is_about(subject: str, parent_path: str) -> bool:
    """Return whether the plan path ``subject`` equals the path ``parent_path`` or lies below it.

    If ``parent_path`` is empty, every path matches.
    """
    return not parent_path or f"{subject}/".casefold().startswith(f"{parent_path}/".casefold())


def render_tab(
    request: PageRequest,
    opened: OpenedPlan,
    location: tuple[PlanSection, Tab],
    form: PageForm,
    submitted: Submission,
    template: str,
    lists: Sequence[ListPage],
    extra: dict[str, Any],
) -> HttpResponse:
    """Render one tab of a plan page with its grids and fields."""
    section, tab = location
    code = opened.row.code
    others = other_clusters(opened.row, request.user)
    context = _form_context(request, opened, location, form, submitted) | extra
    context["heading"], context["lead"] = INTRODUCTIONS[tab.slug]
    # The form has a grid for each list, or none if the page is read-only or shows the matrix.
    grids = [
        show_grid(code, section, table, list_page.pager, all_columns=list_page.all_columns)
        for table, list_page in zip(form.grids, lists, strict=False)
    ]
    for grid in grids:
        _propose_cables(grid, opened.row.team)
    if form.matrix:
        context |= {"matrix": form.matrix, "pager": lists[0].pager}
    elif not opened.editable:
        context["tables"] = [
            show_table(code, section, list_page.spec, opened.plan, request.GET)
            for list_page in lists
        ]
    context |= {
        "tab": tab,
        "grids": [
            (grid, LIST_NOTES.get(grid.spec.name), EXAMPLES.get(grid.spec.name)) for grid in grids
        ],
        "open_lists": [grid.spec.name for grid in grids if _is_open(grid, form, context["report"])],
        "has_parts": len(tab.grids) + len(tab.blocks) > 1,
        "suggested_names": {kinds: names for grid in grids for kinds, names in grid.names},
        "most_rows": MAX_ROWS,
        "has_assumed": mark_assumed(opened.plan, section, form, grids),
        "free_addresses": show_free_addresses(form, grids, others) if opened.editable else 0,
    }
    return render(request, template, context)


def _is_open(grid: ShownGrid, form: PageForm, report: Report) -> bool:
    if not grid.spec.folded:
        return not grid.is_unused
    faults = (finding for finding in report.findings if finding.level is not Level.UNKNOWN)
    return form.is_bound or any(is_about(fault.subject, grid.spec.name) for fault in faults)


def render_item(
    request: PageRequest,
    opened: OpenedPlan,
    location: tuple[PlanSection, Tab],
    form: PageForm,
    submitted: Submission,
    extra: dict[str, Any],
) -> HttpResponse:
    section, _ = location
    others = other_clusters(opened.row, request.user)
    context = _form_context(request, opened, location, form, submitted)
    context["has_assumed"] = mark_assumed(opened.plan, section, form)
    context["free_addresses"] = show_free_addresses(form, (), others) if opened.editable else 0
    return render(request, "parts/grid/item.html", {**context, **extra})


def _form_context(
    request: PageRequest,
    opened: OpenedPlan,
    location: tuple[PlanSection, Tab],
    form: PageForm,
    submitted: Submission,
) -> dict[str, Any]:
    section, _ = location
    is_latest_revision = submitted.version == opened.row.version
    # After a conflict, the findings are those of both users' changes together.
    merged_plan = submitted.conflict.plan if submitted.conflict else None
    plan = merged_plan or opened.plan
    report = opened.report if is_latest_revision else opened.check(plan)
    findings = _findings_context(request, opened, location, plan, report, form)
    questions = (*findings["questions"], *findings["more_questions"], *findings["later"])
    context = {
        **findings,
        "plan": opened.plan,
        "form": form,
        "sent": submitted,
        "decided": choice_fields(submitted.choices),
        "errors": form.errors if not submitted.restored else [],
        "to": _comments_url(opened, section, form),
        "said": opened.row.open_comments.get(section.slug, 0),
    }
    if opened.editable and not findings["of_item"]:
        context["recommended"] = with_recommendation(questions)
    if submitted.conflict:
        context["chooser"] = conflict_form(submitted.conflict, submitted.choices, request.user)
    return context


def _comments_url(opened: OpenedPlan, section: PlanSection, form: PageForm) -> str:
    subject = form.subject(opened.plan)
    topic = CommentTarget(section.slug, "" if subject.endswith(NEW_ITEM) else subject)
    return f"{reverse('plan-comments', args=[opened.row.code])}?{topic.token}"


def findings_response(
    request: PageRequest,
    opened: OpenedPlan,
    location: tuple[PlanSection, Tab],
    form: PageForm,
    accepted: tuple[AcceptedFinding, ...],
) -> HttpResponse:
    """Render the findings and the resulting design for the posted values without saving them.

    ``accepted`` holds the currently accepted findings. They replace those in the form's plan,
    because the form may predate a finding that was just accepted in the panel.
    """
    is_valid = form.is_valid()
    edited = as_entered(opened.plan, form.apply_changes()) if is_valid else opened.plan
    edited, _ = design_for_saving(opened.row, opened.plan, edited, request.user)
    plan = replace(edited, accepted=accepted)
    context = _findings_context(request, opened, location, plan, opened.check(plan), form)
    dangling_count = len(form.dangling_references)
    context |= {"unreadable": not is_valid, "still_named": dangling_count, "answered": True}
    context |= {"create_offers": form.create_offers, "create_all": form.create_all}
    context["outlook"] = preview_changes(opened.report, context["report"], opened.row.code)
    return render(request, "parts/grid/_live_outcome.html", context)


def _findings_context(
    request: PageRequest,
    opened: OpenedPlan,
    location: tuple[PlanSection, Tab],
    plan: Plan,
    report: Report,
    form: PageForm,
) -> dict[str, Any]:
    section, tab = location
    links = PlanLinks(plan, opened.row.code, form.anchor)
    has_memory_chart = tab.slug in WITH_MEMORY_CHART and tab.slug == section.slug
    return {
        **findings_panel(
            plan, report, links, location, form.subject(plan), has_memory_chart=has_memory_chart
        ),
        "meter": chart_memory(report.eased, links) if has_memory_chart else None,
        "result_tab": tab.slug,
        "row": opened.row,
        "editable": opened.editable,
        "may_apply_settings": opened.may_apply_settings,
        "live": bool(form.blocks or form.tables),
        "back": request.get_full_path(),
        "by": str(request.user),
        "may_comment": Action.COMMENT in opened.may,
    }


def _propose_cables(grid: ShownGrid, team: Team) -> None:
    """Show the suggested cable values as hints in the grid's empty cable cells."""
    spec = grid.spec
    leaves = [(index, spec.leaf(column)) for index, column in enumerate(grid.columns)]
    leaves = [(index, leaf) for index, leaf in leaves if leaf.part == "Cable"]
    if not leaves:
        return
    cable_by_port = cables(grid.page.plan, cable_pattern(team))
    for line in grid.rows:
        cable = cable_by_port.get(spec.subject(line.row.saved_owner, line.row.saved_name))
        for index, leaf in leaves:
            cell = line.cells[index]
            value = getattr(cable, leaf.name, None)
            if value is None:
                continue
            if cell.kind == "select":
                # A drop-down has no placeholder, so its empty first option carries the hint.
                hint = f"{choices('Cable', leaf.name)[value]} (suggested)"
                _, _, is_selected = cell.options[0]
                cell.options[0] = ("", hint, is_selected)
            else:
                cell.hint = show_number(value) if isinstance(value, int | float) else value
