"""The Order page: what to buy and by when, and whether it has been ordered."""

from collections.abc import Iterator
from dataclasses import replace
from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.views.decorators.http import require_safe

from planner.engine.core.grouping import by_key
from planner.engine.documents.build_workbook.sheets import materials
from planner.engine.documents.deal import deal
from planner.engine.documents.deal.uncounted import may_also_need
from planner.engine.importers.table_export import CONTENT_TYPES, ExportTable, write_workbook
from planner.engine.offers.materials import FILL_IN, OWNED, has_blanks
from planner.engine.offers.schedule import Calendar
from planner.engine.offers.sold_materials import Sale
from planner.engine.rules import Level
from planner.models import Action
from planner.services.offers.accepted import accepted_sale
from planner.services.offers.sold_list import sold_for_reader
from planner.services.offers.storing import current_offer
from planner.services.projects.project_schedule import project_schedule
from planner.services.projects.stages import can_mark
from planner.web.http.requests import PageRequest, file_headers
from planner.web.order.dates import DeliveryForm, NewDatesForm, dates_context
from planner.web.order.goods import describe_goods
from planner.web.parts.days import day
from planner.web.parts.document_response import file_name
from planner.web.parts.frame import Link
from planner.web.parts.navigation import FINDINGS, QUESTIONS
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page
from planner.web.parts.stages.job import Job
from planner.web.parts.stages.mark import attention
from planner.web.parts.stages.page_marks import findings_mark, questions_mark


def _sale(opened: OpenedPlan) -> Sale | None:
    """Return what the client accepted, unless the user is a guest, who sees no proposal."""
    return None if opened.is_guest else accepted_sale(opened.row, opened.plan)


@plan_page
@require_safe
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the hardware and licenses to order for this plan."""
    return render_page(request, open_plan(request, code))


def render_page(
    request: PageRequest,
    opened: OpenedPlan,
    *,
    delivery_form: DeliveryForm | None = None,
    dates_form: NewDatesForm | None = None,
) -> HttpResponse:
    row, job, sale = opened.row, opened.job, _sale(opened)
    sold = sold_for_reader(row)
    lines = sale.materials if sale else deal(opened.plan, sold)
    goods = describe_goods(sale.goods if sale else lines) if opened.plan.nodes else ""
    is_ordered = job.sale is not None and "ordered" in job.sale.dates
    is_over = job.is_closed or job.is_past_build or job.stage.is_not_chosen
    is_due = bool(goods) and not (is_ordered or is_over)
    is_sold = job.sale and job.sale.option and (row.is_today or not job.sale.is_assessment_only)
    has_schedule = is_sold and not (job.is_closed or job.stage.is_in_operation)
    dates = project_schedule(row).phases if has_schedule else None
    status = job.sale if opened.edits_for_team else None
    doubts = list(_doubts(job))
    lines_by_group = by_key((line.group, line) for line in lines)
    context = {
        "row": row,
        "job": job,
        "heading": _heading(job, goods, None if is_over else dates),
        "is_due": is_due,
        "rows": [*doubts, *_due_questions(job)] if is_due else [],
        "doubts": doubts,
        "may_mark": goods and status and can_mark(status, "ordered"),
        "may_undo": status and "ordered" in status.undoable,
        "editable": opened.editable,
        "groups": list(lines_by_group.items()) if opened.plan.nodes else [],
        "takes_quote": Action.EDIT in opened.team_may and current_offer(row) is not None,
        "is_sold": sale is not None,
        "differences": list(sale.differences()) if sale and not job.is_closed else (),
        "unconfirmed": sale.unconfirmed_materials if sale and not job.is_closed else (),
        "uncounted": sum(line.quantity is None for line in lines if line.group != OWNED),
        "fill_in": FILL_IN if has_blanks(lines) else "",
        "has_owned": any(line.group == OWNED for line in lines),
        "has_purchases": bool(goods),
        "is_existing": opened.plan.is_existing,
        "exclusions": sold.exclusions if sold else (),
        "may_also_need": may_also_need(opened.plan, sold),
        "delivery_form": delivery_form,
        "dates_form": dates_form or NewDatesForm(),
    }
    if status and dates:
        context |= dates_context(request, opened, dates, delivery_form)
    return render(request, "order/order.html", context)


def _heading(job: Job, goods: str, dates: Calendar | None) -> str:
    subject = "change" if job.row.is_planned_change else "design"
    if job.is_closed:
        return "This project is closed"
    if not goods:
        return "There is nothing to order"
    if job.stage.is_not_chosen:
        return f"This option would have needed {goods}"
    today = timezone.localdate()
    if ordered_at := job.sale and job.sale.dates.get("ordered"):
        if dates and dates.delivery and today <= dates.delivery.end:
            return f"Delivery is expected by {day(dates.delivery.end)}"
        return f"The order was placed on {day(timezone.localdate(ordered_at))}"
    if job.is_past_build:
        return f"The {subject} needed {goods}"
    if not (job.sale and job.sale.stage == "accepted" and job.stage.is_agreed):
        return f"The {subject} needs {goods}"
    if dates and dates.order_by:
        deadline = "now" if dates.order_by < today else f"by {day(dates.order_by)}"
        return f"Order {goods} {deadline}"
    return f"Order {goods}"


def _doubts(job: Job) -> Iterator[Link]:
    """Yield what may still change the list, with a link to the page that settles it."""
    root = job.row.get_absolute_url()
    if (findings := findings_mark(job)).level:
        mark = replace(findings, remark="Resolving them may change this list")
        yield Link(FINDINGS.title, root + FINDINGS.path, "", mark=mark)
    if job.row.counts["certification_open"]:
        url = reverse("plan-wizard", args=[job.row.code, "certification"])
        yield Link("Certification", url, "", mark=attention("Not checked", Level.UNKNOWN))


def _due_questions(job: Job) -> Iterator[Link]:
    if job.due_count and not job.stage.is_bought:
        url = job.row.get_absolute_url() + QUESTIONS.path
        yield Link(QUESTIONS.title, url, "", mark=questions_mark(job))


@plan_page
@require_safe
def download(request: PageRequest, code: UUID) -> HttpResponse:
    """Download the build workbook's bill of materials as a spreadsheet of its own."""
    opened = open_plan(request, code)
    sale = _sale(opened)
    sheet = materials(opened.plan, sold_for_reader(opened.row), sale.materials if sale else ())
    rows = ([cell.value for cell in cells] for cells in sheet.rows)
    data = write_workbook(ExportTable("Order list", sheet.headers, rows))
    name = file_name(opened.row, opened.row.version, "xlsx", kind="order-list")
    return HttpResponse(data, content_type=CONTENT_TYPES["xlsx"], headers=file_headers(name))
