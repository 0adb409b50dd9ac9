"""Fixtures that build a job once for a module, and that read uploads without a subprocess."""

import pytest
from django.core.cache import cache
from django.db import transaction

from planner.engine.importers.build_workbook import upload
from planner.engine.validation import draft_plan
from planner.engine.validation.report_files import reader
from planner.models import Membership, Team, User
from tests.conftest import PASSWORD
from tests.support.in_process import skip_proposal_pdf, without_subprocess


@pytest.fixture(scope="module")
def module_team(django_db_setup, django_db_blocker):
    """Yield Alice's team and Alice, in a transaction that is rolled back after the module.

    A module fixture can build an expensive job in this team. Each test's changes are still rolled
    back, so give each test a reloaded row. Name that module fixture in ``pytestmark``, so that
    every test sees the same rows in any order.
    """
    cache.clear()
    with django_db_blocker.unblock(), transaction.atomic():
        alice = User.objects.create_user("alice@example.org", PASSWORD, name="Alice")
        team = Team.objects.create(name="Platform")
        Membership.objects.create(team=team, user=alice, role=Membership.Role.OWNER)
        yield team, alice
        transaction.set_rollback(True)


@pytest.fixture(scope="module")
def module_stub_proposal_pdf():
    """Like ``stub_proposal_pdf``, for a module fixture that publishes a proposal."""
    with pytest.MonkeyPatch.context() as patch:
        skip_proposal_pdf(patch)
        yield


@pytest.fixture
def alice(request, db):
    if "module_team" not in request.fixturenames:
        return request.getfixturevalue("alice")
    _, alice = request.getfixturevalue("module_team")
    return User.objects.get(pk=alice.pk)


@pytest.fixture
def team(request, alice):
    if "module_team" not in request.fixturenames:
        return request.getfixturevalue("team")
    team, _ = request.getfixturevalue("module_team")
    return Team.objects.get(pk=team.pk)


@pytest.fixture
def uploads_read_here():
    """Read build workbooks and validation reports in-process, to save starting a subprocess."""
    with without_subprocess(upload.sheets_as_json, reader.report_as_json, draft_plan.draft_as_json):
        yield
