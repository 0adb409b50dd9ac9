"""Helpers that call every GET endpoint in the OpenAPI schema, and send invalid API writes."""

import re
from collections.abc import Iterable, Iterator
from functools import cache
from itertools import product

from django.http import HttpResponse
from django.test import Client

from planner.models import Plan as PlanRow, Team, User
from planner.services.accounts.api_tokens import create_token
from planner.web.api.api import api


@cache
def _readable_paths() -> list[str]:
    paths = api.get_openapi_schema()["paths"]
    return sorted(path for path, methods in paths.items() if "get" in methods)


def api_answers(
    user: User, plans: Iterable[PlanRow], *, scope: str = "read", queries: Iterable[str] = ()
) -> Iterator[tuple[str, HttpResponse]]:
    """Call every GET endpoint of the API as ``user``, and yield (URL label, response) pairs.

    The URLs refer to ``plans`` and their teams, and ``scope`` is the scope of the API token. Search
    endpoints are called once for each search term in ``queries``.
    """
    _, token = create_token(user=user, name="Test", scope=scope, days=1)
    client = Client(headers={"Authorization": f"Bearer {token}"}, raise_request_exception=False)
    plans, search_terms = list(plans), list(queries) or ["a"]
    for path in _readable_paths():
        for page in _addresses(path, plans):
            for query in search_terms if "search" in path else [""]:
                yield f"{page} {query}", client.get(page, {"query": query} if query else None)


CHANGED = ("", "offer/", "documents/", "netbox.zip", "offer/release/", "comments/", "share-links/")
PARTS = {  # the values of a plan for each other path parameter
    "number": lambda plan: range(1, plan.version + 1),
    "document": lambda plan: plan.exports.values_list("code", flat=True),
    "report": lambda plan: plan.cluster_reports.values_list("code", flat=True),
    "release": lambda plan: plan.releases.values_list("code", flat=True),
    "link": lambda plan: plan.links.values_list("pk", flat=True),
    "comment": lambda plan: plan.comments.values_list("pk", flat=True),
}


def _addresses(path: str, plans: list[PlanRow]) -> set[str]:
    if "{code}" not in path:
        teams = Team.objects.filter(plans__in=plans)
        return {path.format(team=each.pk) for each in teams} if "{team}" in path else {path}
    names = [each for each in re.findall(r"{(\w+)}", path) if each != "code"]
    return {
        path.format(code=plan.code, **dict(zip(names, parts, strict=True)))
        for plan in plans
        if plan.pk
        for parts in product(*(PARTS[name](plan) for name in names))
    }


def api_refusals(
    user: User, plans: Iterable[PlanRow], *, scope: str
) -> Iterator[tuple[str, HttpResponse]]:
    """Send API writes with an empty JSON object, and yield a label and response for each."""
    _, token = create_token(user=user, name="Test", scope=scope, days=1)
    client = Client(headers={"Authorization": f"Bearer {token}"}, raise_request_exception=False)
    for plan in plans:
        for page, method in product(CHANGED, ("put", "patch", "post")):
            url = f"/api/plans/{plan.code}/{page}"
            kind = {"content_type": "application/json", "headers": {"If-Match": '"0"'}}
            yield f"{method} {url}", getattr(client, method)(url, "{}", **kind)
