"""The navigation row of the editors: the tabs of a plan page, with their counts."""

from dataclasses import dataclass
from uuid import UUID

from planner.core.plan import Plan
from planner.web.grid.sections import Tab, sections_of_page


@dataclass(frozen=True, slots=True)
class TabLink:
    title: str
    url: str
    count: int | None
    is_current: bool


def tab_links(plan: Plan, code: UUID, page: str, current: Tab | None = None) -> list[TabLink]:
    """Return a link for the ``current`` tab and for each tab of ``page`` that suits the plan."""
    return [
        TabLink(tab.title, section.url(code, tab), _count(plan, tab), tab is current)
        for section in sections_of_page(page)
        for tab in section.tabs
        if tab is current or tab.is_needed(plan)
    ]


def _count(plan: Plan, tab: Tab) -> int | None:
    """Count the items of a tab that is a single list, such as VMs rather than rows of VMs."""
    if tab.blocks or len(tab.grids) > 1 or tab.grids[0].matrix:
        return None
    return sum(getattr(item, "count", 1) or 0 for _, item in tab.grids[0].entries(plan))
