"""The side menu of a team's pages."""

from dataclasses import dataclass

from django.db.models import Exists, OuterRef
from django.urls import reverse

from planner.models import Membership, Role, Team, User, Webhook

# Pages by heading, as (title, route)
MENU = {
    "Team": (
        ("Members", "team"),
        ("Clients", "team-clients"),
        ("Activity", "team-activity"),
        ("Recycle bin", "team-recycle-bin"),
        ("Webhooks", "team-webhooks"),
    ),
    "Design": (("Hardware library", "team-library"), ("Team policy", "team-policy")),
    "Proposals and documents": (
        ("Company details", "team-company"),
        ("Name and branding", "team-branding"),
        ("Price list", "team-prices"),
        ("Standard texts", "team-texts"),
    ),
}
PARENTS = {  # pages that are not in the menu, with the item that they belong to
    "team-client": "team-clients",
    "team-client-erase": "team-clients",
    "team-library-entry": "team-library",
    "team-library-import": "team-library",
    "team-recycle-bin-delete": "team-recycle-bin",
}


@dataclass(frozen=True, slots=True)
class MenuItem:
    """A link in the menu. ``current`` is its ``aria-current`` value, or "" for other pages."""

    title: str
    url: str
    current: str


def team_menu(team: Team, user: User, route: str) -> dict[str, list[MenuItem]]:
    """Return the menu items by heading, for the page with this route.

    Webhooks is listed only for the team's owners, and only once the team uses it or while its page
    is open. Until then, Members links to it.
    """
    webhooks = Webhook.objects.filter(team=OuterRef("team"))
    as_owner_with_webhooks = Membership.objects.filter(
        Exists(webhooks), team=team, user=user, role=Role.OWNER
    )
    shows_webhooks = route == "team-webhooks" or as_owner_with_webhooks.exists()
    aria_current = {PARENTS.get(route): "true", route: "page"}
    menu: dict[str, list[MenuItem]] = {heading: [] for heading in MENU}
    for heading, pages in MENU.items():
        for title, item_route in pages:
            if item_route == "team-webhooks" and not shows_webhooks:
                continue
            url = reverse(item_route, args=[team.pk])
            menu[heading].append(MenuItem(title, url, aria_current.get(item_route, "")))
    return menu
