"""Views for editing a plan: one for the tabs of a section page, and one for a single list item."""

from collections.abc import Callable
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse, QueryDict
from django.shortcuts import redirect
from django.urls import reverse
from django.views.decorators.http import require_http_methods

from planner.engine.core.plan import Plan
from planner.engine.schema.fields import same_name
from planner.services.plans.designing import other_clusters
from planner.web.http.leaving import requested_url
from planner.web.http.requests import PageRequest, wants_fragment
from planner.web.parts.grid.blocks import Block
from planner.web.parts.grid.empty_addresses import FILL, fill_empty_addresses
from planner.web.parts.grid.fill_actions import ADD_COPIES, BUTTONS, find_fill_action
from planner.web.parts.grid.list_pages import ListPage, page_of_list
from planner.web.parts.grid.list_spec import ListSpec
from planner.web.parts.grid.new_names import CREATE_BUTTON, format_created_message
from planner.web.parts.grid.page_form import ExtraAction, PageForm
from planner.web.parts.grid.recommended import use_recommended
from planner.web.parts.grid.section_page import findings_response, render_item, render_tab
from planner.web.parts.grid.section_save import Submission, save_section, submission
from planner.web.parts.grid.sections import PlanSection, Tab, list_on_page, sections_of_page
from planner.web.parts.plan_access import open_plan, recoverable_form_page

LAST_PAGE = "99999"  # the pager reduces this to the number of pages
ALL_COLUMNS = "all-columns"  # session key for the grids that show all columns


def tab_view(
    page: str,
    template: str,
    facts: Callable[[Plan], dict[str, Any]] = lambda plan: {},
    follow: Callable[[Plan], ExtraAction] | None = None,
) -> Callable[..., HttpResponse]:
    """Create the view for a plan page with tabs, which shows the first tab by default.

    ``facts`` takes the plan and returns extra template context. ``follow`` takes the plan as it was
    before the edit and returns an action that makes dependent changes on save, such as adapting the
    virtual switches when Network ATC is selected.
    """

    @recoverable_form_page
    @require_http_methods(["GET", "HEAD", "POST"])
    def view(request: PageRequest, code: UUID, tab: str | None = None) -> HttpResponse:
        return tab_page(request, code, page, tab, template, facts, follow)

    return view


def tab_page(
    request: PageRequest,
    code: UUID,
    page: str,
    slug: str | None,
    template: str,
    facts: Callable[[Plan], dict[str, Any]],
    follow: Callable[[Plan], ExtraAction] | None,
) -> HttpResponse:
    """Show the tab ``slug`` of the plan editing page ``page``, or save it on POST.

    For an htmx request, return the findings for the posted values without saving. See ``tab_view``
    for ``facts`` and ``follow``.
    """
    opened = open_plan(request, code)
    location = tab_or_404(page, slug)
    section, tab = location
    # Read these first, because ``submission`` rewinds ``opened.plan`` to the form's revision.
    latest_acceptances = opened.plan.accepted
    submitted = submission(request, opened)
    lists = [
        ListPage(
            spec, page_of_list(opened.plan, spec, request.GET), shows_all_columns(request, spec)
        )
        for spec in tab.grids_for(opened.plan)
    ]
    form = PageForm(
        submitted.data,
        plan=opened.plan,
        blocks=posted_blocks(tab, opened.plan, submitted.data),
        readonly=not opened.editable,
        lists=lists if opened.editable else (),
    )
    if form.blocks and follow is not None:
        form.actions.append(follow(opened.plan))
    if wants_fragment(request):
        return findings_response(request, opened, location, form, latest_acceptances)
    if "recommended" in request.POST:
        form.actions.append(use_recommended(section, tab, code, opened.terms))
    elif FILL in request.POST:
        form.actions.append(fill_empty_addresses(form, other_clusters(opened.row, request.user)))
    elif any(button in request.POST for button in BUTTONS):
        others = other_clusters(opened.row, request.user)
        actions = (find_fill_action(request.POST, grid.spec, others) for grid in lists)
        form.actions += filter(None, actions)
    if request.method == "POST" and save_section(request, opened, form, submitted):
        announce_changes(request, form)
        if url := requested_url(request, opened.row):
            return redirect(url)
        return redirect_after_tab_save(request, code, form)
    extra = facts(opened.plan)
    return render_tab(request, opened, location, form, submitted, template, lists, extra)


def posted_blocks(tab: Tab, plan: Plan, data: QueryDict | None) -> tuple[Block, ...]:
    """Return the tab's blocks, or those that were posted. Any others keep their values."""
    blocks = tab.blocks_for(plan)
    if data is None:
        return blocks
    return tuple(
        block for block in blocks if any(key.startswith(f"{block.prefix}-") for key in data)
    )


def announce_changes(request: PageRequest, form: PageForm) -> None:
    for message in form.action_messages:
        messages.success(request, message)
    if form.created:
        messages.success(request, format_created_message(form.created))


def shows_all_columns(request: PageRequest, spec: ListSpec) -> bool:
    """Return whether the user chose to see all columns of a grid.

    A choice made in this request is stored in the session first.
    """
    names: list[str] = request.session.get(ALL_COLUMNS, [])
    choice = request.POST.get(f"columns-{spec.name}")
    if choice in ("more", "fewer"):
        names = [name for name in names if name != spec.name]
        if choice == "more":
            names.append(spec.name)
        request.session[ALL_COLUMNS] = names
    return spec.name in names


def redirect_after_tab_save(request: PageRequest, code: UUID, form: PageForm) -> HttpResponse:
    """Return the redirect that follows saving a tab.

    If rows were added to a paginated list, the redirect goes to its last page.
    """
    if "mend" in request.POST:
        return redirect_to_fix_preview(request, code)
    query = request.GET.copy()
    query.pop("restore", None)
    for table in form.grids:
        spec = table.spec
        is_copied = request.POST.get(ADD_COPIES) == spec.name
        added = is_copied or any(row.original is None for row in table.grid.kept)
        if (
            added
            and not spec.nested_list
            and len(spec.entries(form.apply_changes())) > spec.page_size
        ):
            query[f"page-{spec.name}"] = LAST_PAGE
            query.pop(f"find-{spec.name}", None)
    return redirect(f"{request.path}?{query.urlencode()}" if query else request.path)


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def item(
    request: PageRequest, code: UUID, page: str, kind: str, number: int | None = None
) -> HttpResponse:
    """Show the edit page of one list item, such as a node, or save it on POST.

    For an htmx request, check the posted values without saving.
    """
    opened = open_plan(request, code)
    section, spec = list_or_404(page, kind)
    location = (section, section.list_tab(spec))
    # Read these first, because ``submission`` rewinds ``opened.plan`` to the form's revision.
    latest_acceptances = opened.plan.accepted
    submitted = submission(request, opened)
    items = spec.items(opened.plan)
    if wanted := request.GET.get("item"):  # The table that links here has just removed rows.
        for position, candidate in enumerate(items, start=1):
            if same_name(candidate.name, wanted.strip()):
                return redirect("plan-item", code, page, kind, position)
        return redirect(section.list_url(code, spec))
    is_new = number is None
    index = len(items) if number is None else item_position(submitted.data, items, number - 1)
    if is_new and not (spec.grows and opened.editable):
        raise Http404
    form = PageForm(
        submitted.data,
        plan=opened.plan,
        blocks=[Block.of_item(spec, index, opened.plan)],
        ref_kind=spec.ref_kind,
        readonly=not opened.editable,
    )
    if wants_fragment(request):
        return findings_response(request, opened, location, form, latest_acceptances)
    if FILL in request.POST:
        form.actions.append(fill_empty_addresses(form, other_clusters(opened.row, request.user)))
    if request.method == "POST" and save_section(request, opened, form, submitted):
        announce_changes(request, form)
        if url := requested_url(request, opened.row):
            return redirect(url)
        name = spec.items(form.apply_changes())[index].name
        total = len(spec.items(submitted.saved.plan)) if submitted.saved else 0
        saved_index = saved_item_position(submitted, spec, name)
        return redirect_after_item_save(request, code, (section, spec), saved_index, total)
    original = items[index] if index < len(items) else None
    number = index + 1  # URLs count from 1
    extra = {
        "spec": spec,
        "was": original.name if original else "",
        "number": number,
        "is_new": is_new,
        "action": reverse("plan-item-new", args=[code, page, kind]) if is_new else request.path,
        "heading": original.name if original else f"New {spec.item_noun}",
        "previous": number - 1 if number > 1 else None,
        "following": number + 1 if number < len(items) else None,
        "total": len(items),
        "list_url": section.list_url(code, spec),
    }
    return render_item(request, opened, location, form, submitted, extra)


def tab_or_404(page: str, slug: str | None) -> tuple[PlanSection, Tab]:
    """Return the section and tab for ``slug``, or raise 404. None selects the first tab."""
    for section in sections_of_page(page):
        for tab in section.tabs:
            if slug is None or slug == tab.slug:
                return section, tab
    raise Http404


def list_or_404(page: str, slug: str) -> tuple[PlanSection, ListSpec]:
    match = list_on_page(page, slug)
    if match is None:
        raise Http404
    return match


def item_position(data: QueryDict | None, items: tuple[Any, ...], index: int) -> int:
    """Return the current index of the item being edited, or raise 404 if it is gone.

    The posted name takes precedence over ``index``, because another user may have removed earlier
    items in the meantime.
    """
    original_name = read_original_name(data)
    if original_name:
        names = [item.name for item in items]
        if original_name not in names:
            raise Http404
        is_still_there = index < len(names) and names[index] == original_name
        if not is_still_there:
            return names.index(original_name)
    if not 0 <= index < len(items):
        raise Http404
    return index


def read_original_name(data: QueryDict | None) -> str:
    """Return the name the item had when its form was rendered, or "" for a new item."""
    return data.get("was", "").replace("\r\n", "\n") if data else ""


def saved_item_position(submitted: Submission, spec: ListSpec, name: str) -> int | None:
    """Return the index of the list item called ``name`` in the plan that ``submitted`` has saved.

    Return None if the item was renamed or removed, or if nothing was saved.
    """
    items = spec.items(submitted.saved.plan) if submitted.saved else ()
    return next((index for index, item in enumerate(items) if same_name(item.name, name)), None)


def redirect_to_fix_preview(request: PageRequest, code: UUID) -> HttpResponse:
    query = {"fix": request.POST["mend"], "back": request.path}
    return redirect(reverse("plan-findings", args=[code], query=query))


def redirect_after_item_save(
    request: PageRequest,
    code: UUID,
    location: tuple[PlanSection, ListSpec],
    index: int | None,
    total: int,
) -> HttpResponse:
    """Return the redirect that follows saving an item, depending on the button clicked."""
    section, spec = location
    if "mend" in request.POST:
        return redirect_to_fix_preview(request, code)
    stays_on_item = any(button in request.POST for button in ("stay", FILL, CREATE_BUTTON))
    if stays_on_item and index is not None:
        return redirect("plan-item", code, section.page, spec.slug, index + 1)
    if "following" in request.POST and index is not None and index + 1 < total:
        return redirect("plan-item", code, section.page, spec.slug, index + 2)
    if "another" in request.POST and spec.grows:
        return redirect("plan-item-new", code, section.page, spec.slug)
    page = (index or 0) // spec.page_size + 1
    query = f"?page-{spec.name}={page}" if page > 1 else ""
    return redirect(f"{section.list_url(code, spec)}{query}")
