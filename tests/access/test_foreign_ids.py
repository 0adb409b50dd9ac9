"""Tests that requests with another team's IDs neither show nor change that team's data."""

import hashlib
import re
from collections import defaultdict
from functools import cache, partial
from typing import NamedTuple
from unittest import mock
from urllib.parse import urljoin, urlsplit

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.http import QueryDict
from django.urls import resolve

from planner.models import Plan as PlanRow, Project, Team, User
from planner.services.documents import exports
from planner.services.documents.exports import ExportOptions
from tests.support import world
from tests.support.builders import EXAMPLES
from tests.support.generated import EXHAUSTIVE
from tests.support.matrix import ACCOUNTS
from tests.support.pages import forms_of
from tests.support.policy import GRIDS, ROUTES
from tests.support.tenancy import of_the_team, tenant_models
from tests.support.world import PARTS

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

OWNER = next(each for each in world.ACTORS if each.name == "owner")
PAGES_OF_WIZARD = [*GRIDS, "plan-item", "plan-item-new"]
PAGES = [
    name
    for name, row in ROUTES.items()
    if row.get
    and row.below in ("plan", "team", "")
    and not name.startswith(ACCOUNTS)
    and name not in PAGES_OF_WIZARD
]
TENANTS = (Team, PlanRow, *tenant_models())
TABLES = {each._meta.db_table: each for each in TENANTS}
WRITES = re.compile(r'(?:INSERT INTO|UPDATE|DELETE FROM) "(\w+)"')
AN_ID = re.compile(r"\b\d+\b|[0-9a-f]{8}-")
A_FILE = (EXAMPLES / "article-2nic-lab.json").read_bytes()
ELSEWHERE = "Elsewhere"  # in every title of the other team
UNUSED_NUMBER = "987654"
# Rows differ only in their number, and "seen-" fields only in the field whose text they repeat.
REPEATED = re.compile(r"\d+|(?<=^seen-).+")


REFUSED = (
    ("plan-new", "team", Team),
    ("plan-from-file", "team", Team),
    ("plan-from-example", "team", Team),
    ("plan-proposal-send", "reviewers", User),
    ("team-leave", "heir", User),
    ("team-remove", "heir", User),
)
PAGES_WITH_KNOWN_FORMS = ["team", *(page for page, *_ in REFUSED if page in PAGES)]
OTHER_PAGES = [page for page in PAGES if page not in PAGES_WITH_KNOWN_FORMS]


@pytest.fixture(scope="module")
def there(django_db_setup, django_db_blocker):
    with django_db_blocker.unblock(), world.undone():
        built = world.build([OWNER])
        world.store_statuses(built.ours.team)
        yield built


@pytest.fixture(scope="module")
def visit(there):
    """Return ``open_page`` for this world, so that all tests together open each page once."""
    return cache(partial(open_page, there))


@pytest.mark.parametrize(
    ("pages", "must_accept", "must_refuse"),
    [
        pytest.param(
            PAGES_WITH_KNOWN_FORMS, {page for page, *_ in REFUSED}, REFUSED, id="known forms"
        ),
        pytest.param(OTHER_PAGES, {"plan-comments"}, (), id="other pages", marks=pytest.mark.slow),
        pytest.param(
            PAGES_OF_WIZARD, {"plan-item-new"}, (), id="grids", marks=pytest.mark.very_slow
        ),
    ],
)
def test_forms_reject_ids_of_another_team(there, visit, pages, must_accept, must_refuse):
    """Post every form with another team's IDs.

    The ``post`` helper fails the test if a request shows or changes that team's data.
    """
    accepted, refused, ids = set(), set(), ids_of(there.theirs)
    for page, action, data, names in forms(map(visit, pages)):
        if not names or not post(there, action, data):
            continue  # this test cannot fill in the form
        accepted.add(page)
        for name, offered in names:
            for value in ids_like(offered, ids):
                if not post(there, action, data | {name: [value]}):
                    refused.add((page, name, value))

    assert accepted >= must_accept
    assert refused >= {(page, name, id_of(kind, there.theirs)) for page, name, kind in must_refuse}


@pytest.mark.slow
@pytest.mark.parametrize("at_once", [True, pytest.param(False, marks=pytest.mark.very_slow)])
def test_foreign_ids_in_query_string_reveal_no_data(there, visit, at_once):
    """Put another team's IDs into every query parameter that a page reads.

    If ``at_once`` is true, all of a page's parameters are sent in one URL, and only numeric IDs are
    tried. Otherwise, each parameter is sent on its own. Pages that share a view are tried once.
    """
    ids = [each for each in ids_of(there.theirs) if each.isdigit() or not at_once]
    if not (at_once or EXHAUSTIVE):  # The other numbers are tried with all parameters at once.
        ids = [each for each in ids if not each.isdigit() or each == id_of(Team, there.theirs)]
    asked, tried = set(), defaultdict(set)
    for page in map(visit, [*PAGES, *PAGES_OF_WIZARD]):
        asked |= page.parameters
        names = page.parameters if EXHAUSTIVE else page.parameters - tried[view_of(page.url)]
        tried[view_of(page.url)] |= names
        for some in ([names] if at_once else [[name] for name in names]) if names else ():
            try_ids(there, page.url, some, ids, tries_all=EXHAUSTIVE)

    assert {"from", "to", "team", "of", "restore"} <= asked


def test_only_a_parameter_that_is_looked_up_gets_every_id(there):
    url, ids = there.address("search", OWNER, "own"), ids_of(there.theirs)

    assert sorted(try_ids(there, url, ["q"], ids)) == ids
    assert len(try_ids(there, url, ["unread"], ids)) == 2


def test_document_request_rejects_release_of_another_plan(there):
    ours, theirs = there.ours.colleague, there.theirs.colleague

    with pytest.raises(ValueError, match="does not belong to this plan"):
        exports.request_document(
            row=ours, by=there.ours.owner, options=ExportOptions(release=theirs.releases.first())
        )


def try_ids(there, url, names, ids, *, tries_all=False):
    """Send all IDs of a type that the page looks up and one of any other type, and return them.

    If a parameter never reaches the database, it makes no difference whose ID it holds. A code can
    be recognized in a query, whereas a small number cannot.
    """
    numbers = [each for each in ids if each.isdigit()]
    codes = [each for each in ids if not each.isdigit()]
    request = partial(request_without_leak, there, url, names)
    if len(numbers) > 1 and not (tries_all or request(UNUSED_NUMBER)):
        numbers = [id_of(Team, there.theirs)]
    for number in numbers:
        request(number)
    if not codes:
        return numbers
    plan_code = id_of(PlanRow, there.theirs)
    if not (request(plan_code) or tries_all):
        return [*numbers, plan_code]
    for code in set(codes) - {plan_code}:
        request(code)
    return numbers + codes


def request_without_leak(there, url, names, value):
    """Request a page with ``value`` in these parameters, and fail if it shows the other team.

    Return whether the value reached the database.
    """
    sent = []

    def watch(execute, sql, parameters, *rest):
        sent.append(str(parameters))
        return execute(sql, parameters, *rest)

    with connection.execute_wrapper(watch):
        answer = there.ask(OWNER, "GET", url, dict.fromkeys(names, value))
    assert answer.status_code < 500
    assert ELSEWHERE.encode() not in answer.content, f"{url} {names} {value}"
    first_group = value.partition("-")[0]  # SQLite gets a UUID without its hyphens.
    return any(first_group in parameters for parameters in sent)


def view_of(url):
    """Return the name of a URL's view, which the tabs of a page share."""
    view = resolve(url).func
    return view.__module__, view.__qualname__


def forms(pages):
    """Yield ``(route name, URL, form data, ID fields)`` for each distinct POST form on ``pages``.

    The ID fields are the form fields that might accept a database ID, as ``(name, offered values)``
    pairs.
    """
    seen = set()
    for page in pages:
        for method, action, data, offered in page.forms:
            target = urlsplit(urljoin(page.url, action)).path
            route = resolve(target).url_name
            names = {
                REPEATED.sub("#", name): (name, values)
                for name, values in offered.items()
                if name not in ("csrfmiddlewaretoken", "version")
                and (values == {""} or any(map(AN_ID.search, values)))
            }
            if method.lower() == "post" and (route, *names) not in seen:
                seen.add((route, *names))
                yield route, target, data, names.values()


def post(there, url, data):
    """Post ``data`` to ``url`` as our team's owner, and return whether any team data was written.

    Fail the test if the request shows or changes the other team's data, or creates a reference to
    that data.
    """
    written = set()

    def watch(execute, sql, *rest):
        written.update(WRITES.findall(sql))
        return execute(sql, *rest)

    before = digests(there.theirs.team)
    if "file" in data:
        data = data | {"file": SimpleUploadedFile("plan.json", A_FILE)}
    with world.undone():
        with connection.execute_wrapper(watch):
            answer = there.send(OWNER, "POST", url, data)
        assert answer.status_code < 500, f"{url} {data}"
        assert ELSEWHERE.encode() not in answer.content, f"{url} shows another team: {data}"
        changed = [model for table, model in TABLES.items() if table in written]
        for model in changed:
            assert digest(model, there.theirs.team) == before[model], f"{url} changed it: {data}"
            assert not mixed_up(there, model), f"{url} leads to another team: {data}"
        return bool(set(changed) - {PlanRow, Project})  # writes to these alone do not count


@cache
def digests(team):
    return {model: digest(model, team) for model in TENANTS}


def digest(model, team):
    """Return a SHA-256 digest of the ``model`` rows that belong to ``team``, to detect changes."""
    return hashlib.sha256(repr(list(of_the_team(model, team).values_list())).encode()).digest()


def mixed_up(there, model):
    """Return the foreign keys in our team's ``model`` rows that point into the other team.

    Each is a ``(field name, value)`` pair that refers to a row or user of the other team.
    """
    columns = [each for each in model._meta.concrete_fields if each.is_relation]
    theirs = {each.related_model: keys(each.related_model, there.theirs.team) for each in columns}
    return columns and [
        (column.name, value)
        for row in of_the_team(model, there.ours.team).values_list(*(c.attname for c in columns))
        for column, value in zip(columns, row, strict=True)
        if value in theirs[column.related_model]
    ]


@cache
def keys(model, team):
    if model is User:
        return set(team.memberships.values_list("user", flat=True))
    return set(of_the_team(model, team).values_list("pk", flat=True))


def ids_of(side):
    """Return sample IDs of one test team: a user's ID and one ID per model that teams own.

    ``side`` holds that team's test data. Models that store the parts of a plan are left out.
    """
    return sorted({id_of(kind, side) for kind in (User, *TENANTS) if kind not in PARTS})


def ids_like(offered, ids):
    """Return those of ``ids`` that are worth submitting in a form field.

    ``offered`` holds the field's choices. If all choices are numbers, return only numeric IDs,
    because such a field rejects other text without a database lookup.
    """
    are_numbers = all(each.isdigit() for each in offered if each) and offered != {""}
    return [each for each in ids if each.isdigit() or not are_numbers]


def id_of(kind, side):
    row = side.owner if kind is User else of_the_team(kind, side.team).last()
    return str(getattr(row, "code", row.pk))


class OpenedPage(NamedTuple):
    url: str
    forms: list
    parameters: set[str]


def open_page(there, route):
    """Return a page's forms, and the names of the query parameters that it reads."""
    url = there.address(route, OWNER, "own")
    read = set()

    class Told(QueryDict):
        def __getitem__(self, name):
            read.add(name)
            return super().__getitem__(name)

        def getlist(self, name, default=None):
            read.add(name)
            return super().getlist(name, default)

    with mock.patch("django.core.handlers.wsgi.QueryDict", Told):
        # Pages are cached by their address, so this one must be new.
        answer = there.ask(OWNER, "GET", url, {"unread": "yes"})
    is_page = answer.status_code == 200 and answer["Content-Type"].startswith("text/html")
    return OpenedPage(url, forms_of(answer) if is_page else [], read)
