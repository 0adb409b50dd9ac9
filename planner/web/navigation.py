"""The pages of a plan, grouped into navigation areas.

The areas are Plan, Requirements, Design, Analysis, Proposal and Build. The navigation, the help
links and the overview are derived from this list. Each page has a one-word slug that ends its URL
and names its route, view, template, tests and chapter in the user guide.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.urls import reverse

from planner.models import Move, Plan as PlanRow


@dataclass(frozen=True, slots=True)
class NavigationPage:
    """A page in a plan's navigation.

    Any route whose name starts with this page's route name counts as a subpage. If ``for_team`` is
    true, the page shows prices, so the plan's guests cannot open it.
    """

    word: str
    title: str
    for_team: bool = False

    @property
    def route(self) -> str:
        return "plan" if self.word == "plan" else f"plan-{self.word}"

    def url(self, code: UUID) -> str:
        return reverse(self.route, args=[code])


@dataclass(frozen=True, slots=True)
class NavigationArea:
    """A group of related plan pages in the navigation. Selecting it opens its first page."""

    title: str
    pages: tuple[NavigationPage, ...]


AREAS = (
    NavigationArea(
        "Plan",
        (
            NavigationPage("plan", "Overview"),
            NavigationPage("history", "History"),
            NavigationPage("comments", "Comments"),
            NavigationPage("access", "Share"),
        ),
    ),
    NavigationArea("Requirements", (NavigationPage("requirements", "Requirements"),)),
    NavigationArea(
        "Design",
        (
            NavigationPage("servers", "Servers"),
            NavigationPage("networks", "Networks"),
            NavigationPage("storage", "Storage"),
            NavigationPage("cluster", "Cluster"),
        ),
    ),
    NavigationArea(
        "Analysis",
        (
            NavigationPage("findings", "Findings"),
            NavigationPage("failures", "Failure analysis"),
            NavigationPage("capacity", "Capacity"),
        ),
    ),
    NavigationArea(
        "Proposal",
        (NavigationPage("proposal", "Proposal", for_team=True),),
    ),
    NavigationArea(
        "Build",
        (
            NavigationPage("documents", "Documents"),
            NavigationPage("questions", "Questions"),
            NavigationPage("move", "Migration"),
            NavigationPage("validation", "Validation"),
        ),
    ),
)
PAGES = {page.word: page for area in AREAS for page in area.pages}


def visible_areas(*, is_guest: bool) -> tuple[NavigationArea, ...]:
    """Return the navigation areas, limited to the pages that a member or guest may open."""
    if not is_guest:
        return AREAS
    areas = []
    for area in AREAS:
        pages = tuple(page for page in area.pages if not page.for_team)
        if pages:
            areas.append(NavigationArea(area.title, pages))
    return tuple(areas)


def has_migration(row: PlanRow) -> bool:
    """Return whether the plan uses the Migration page, which is otherwise left out of the menu."""
    return row.document.moves_from_hosts or Move.objects.filter(plan=row).exists()


def page_at(route: str, kwargs: Mapping[str, Any]) -> NavigationPage:
    """Return the navigation page that a plan route belongs to.

    A route named after a navigation area belongs to that area's first page. A route
    that matches no page or area belongs to the plan's overview page.
    """
    if kwargs.get("page") in PAGES:
        return PAGES[kwargs["page"]]
    names = [(page.word, page) for page in PAGES.values()]
    names += [(area.title.lower(), area.pages[0]) for area in AREAS]
    for name, page in names:
        if route == f"plan-{name}" or route.startswith(f"plan-{name}-"):
            return page
    return PAGES["plan"]
