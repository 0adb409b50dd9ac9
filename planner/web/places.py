"""The pages of a plan, grouped into navigation areas called places.

The places are Plan, Requirements, Design, Analysis, Proposal and Build. The navigation, the help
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
class PlacePage:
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
class Place:
    """A group of related plan pages in the navigation. Selecting it opens its first page."""

    title: str
    pages: tuple[PlacePage, ...]


PLACES = (
    Place(
        "Plan",
        (
            PlacePage("plan", "Overview"),
            PlacePage("history", "History"),
            PlacePage("comments", "Comments"),
            PlacePage("access", "Share"),
        ),
    ),
    Place("Requirements", (PlacePage("requirements", "Requirements"),)),
    Place(
        "Design",
        (
            PlacePage("servers", "Servers"),
            PlacePage("networks", "Networks"),
            PlacePage("storage", "Storage"),
            PlacePage("cluster", "Cluster"),
        ),
    ),
    Place(
        "Analysis",
        (
            PlacePage("findings", "Findings"),
            PlacePage("failures", "Failure analysis"),
            PlacePage("capacity", "Capacity"),
        ),
    ),
    Place(
        "Proposal",
        (PlacePage("proposal", "Proposal", for_team=True),),
    ),
    Place(
        "Build",
        (
            PlacePage("documents", "Documents"),
            PlacePage("questions", "Questions"),
            PlacePage("move", "Migration"),
            PlacePage("validation", "Validation"),
        ),
    ),
)
PAGES = {page.word: page for place in PLACES for page in place.pages}


def places(*, is_guest: bool) -> tuple[Place, ...]:
    """Return the navigation groups, limited to the pages that a member or guest may open."""
    if not is_guest:
        return PLACES
    shown = (
        Place(each.title, tuple(page for page in each.pages if not page.for_team))
        for each in PLACES
    )
    return tuple(each for each in shown if each.pages)


def has_migration(row: PlanRow) -> bool:
    """Return whether the plan uses the Migration page, which is otherwise left out of the menu."""
    return row.document.is_vmware_migration or Move.objects.filter(plan=row).exists()


def page_at(route: str, kwargs: Mapping[str, Any]) -> PlacePage:
    """Return the navigation page that a plan route belongs to.

    A route named after a navigation area (``Place``) belongs to that area's first page. A route
    that matches no page or area belongs to the plan's overview page.
    """
    if kwargs.get("page") in PAGES:
        return PAGES[kwargs["page"]]
    names = [(page.word, page) for page in PAGES.values()]
    names += [(each.title.lower(), each.pages[0]) for each in PLACES]
    return next(
        (page for name, page in names if f"{route}-".startswith(f"plan-{name}-")), PAGES["plan"]
    )
