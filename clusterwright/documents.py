"""API functions that generate a plan's documents.

Each function returns the document as bytes, and also writes it to ``file`` if a path is given. PDF
and Word files are generated in subprocesses with time and memory limits, which exit when the file
is done. ``paper`` is "a4" or "letter". ``part`` limits the build plan to its "summary",
"design", "preparation", "build" or "handover".
"""

from __future__ import annotations

import datetime
from typing import TYPE_CHECKING

from clusterwright.arguments import require_plan
from clusterwright.dates import Date, day_of
from clusterwright.files import FilePath, write_if_requested
from planner.engine.core.paper import DEFAULT_PAPER
from planner.engine.core.plan import Plan

if TYPE_CHECKING:
    from planner.engine.core.dates.project_dates import ProjectDates
    from planner.engine.documents.content.document_info import DocumentInfo


def pdf(
    plan: Plan,
    file: FilePath | None = None,
    *,
    date: Date | None = None,
    paper: str = DEFAULT_PAPER,
    part: str | None = None,
) -> bytes:
    """Generate the build plan as a PDF, with ``date`` (default: today) on its cover."""
    from planner.engine.documents.pdf.process import render

    plan = require_plan(plan)
    return write_if_requested(render(plan, _info(plan, date, paper), part=part), file)


def word(
    plan: Plan,
    file: FilePath | None = None,
    *,
    date: Date | None = None,
    paper: str = DEFAULT_PAPER,
    part: str | None = None,
) -> bytes:
    """Generate the build plan as a Word document (.docx)."""
    from planner.engine.documents.pdf.process import render

    plan = require_plan(plan)
    return write_if_requested(render(plan, _info(plan, date, paper), form="docx", part=part), file)


def registers(plan: Plan, file: FilePath | None = None, *, date: Date | None = None) -> bytes:
    """Generate the build workbook (.xlsx): nodes, cables, addresses, volumes, VMs and tests."""
    from planner.engine.documents.build_workbook.workbook import register_workbook

    plan = require_plan(plan)
    return write_if_requested(register_workbook(plan, day_of(date), dates=_dates(plan, date)), file)


def build_kit(
    plan: Plan,
    file: FilePath | None = None,
    *,
    date: Date | None = None,
    annex: bool = False,
    paper: str = DEFAULT_PAPER,
) -> bytes:
    """Generate the build kit (.zip) with the build plan, build workbook and scripts.

    With ``annex``, also include the cited sources, the predicted results of cluster validation
    (Test-Cluster) and all double failures.
    """
    from planner.engine.documents.build_zip import build_zip

    plan = require_plan(plan)
    return write_if_requested(build_zip(plan, _info(plan, date, paper), annex=annex), file)


def _info(plan: Plan, date: Date | None, paper: str) -> DocumentInfo:
    from planner.engine.documents.content.document_info import DocumentInfo

    return DocumentInfo(made_on=day_of(date), paper=paper, dates=_dates(plan, date))


def _dates(plan: Plan, date: Date | None) -> ProjectDates | None:
    if not (plan.work.window or plan.work.waves):  # This saves loading the planning of tasks.
        return None
    from planner.engine.change_plan.schedule.dating import short_notice_dates

    return short_notice_dates(plan, datetime.date.fromisoformat(day_of(date)))
