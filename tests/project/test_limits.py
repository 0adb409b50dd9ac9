from uuid import uuid4

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from planner import models
from planner.services.accounts import users
from planner.services.accounts.api_tokens import create_token
from planner.services.links import sharing
from planner.services.plans.saving import create_plan
from planner.services.teams import members, teams
from tests.support.builders import a_plan

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]


@pytest.mark.parametrize(("size", "status"), [(2_000, 302), (20_000, 413)])
def test_oversized_request_gets_413_before_login_redirect(size, status, client, settings):
    settings.DATA_UPLOAD_MAX_MEMORY_SIZE = 10_000
    file = SimpleUploadedFile("plan.json", b"x" * size)

    answer = client.post(reverse("plan-from-file"), {"file": file})

    assert answer.status_code == status


def test_413_page_states_upload_size_limit(client, settings):
    settings.DATA_UPLOAD_MAX_MEMORY_SIZE = 3 * 1024 * 1024
    file = SimpleUploadedFile("plan.json", b"x" * 3 * 1024 * 1024)

    answer = client.post(reverse("plan-from-file"), {"file": file})

    assert answer.status_code == 413
    assert "The file exceeds the size limit of 3 MiB." in answer.text
    assert answer.headers["Content-Type"] == "text/html; charset=utf-8"
    assert "default-src 'none'" in answer.headers["Content-Security-Policy"]


def test_correct_setup_code_works_after_many_wrong_attempts(settings, tmp_path):
    settings.VAR_DIR = tmp_path
    code = users.new_setup_code()
    person = {"email": "a@example.org", "name": "A", "password": "a sturdy fence 42"}
    for _ in range(9):
        with pytest.raises(users.AccountError):
            users.set_up(code="AAAA", **person)

    users.set_up(code=code, **person)

    assert models.User.objects.get().email == "a@example.org"


def test_team_id_beyond_database_integer_range_gets_404(alice, sign_in):
    answer = sign_in(alice).post(reverse("team-leave", args=[10**26]))

    assert answer.status_code == 404


def test_removing_owner_revokes_invitations_sent_by_that_owner(team, alice, bob):
    membership = models.Membership.objects.get(team=team, user=bob)
    members.change_role(membership=membership, role="owner", by=alice)
    teams.invite(team=team, email="back@example.org", role="owner", by=bob)
    teams.invite(team=team, email="new@example.org", role="editor", by=alice)

    members.remove_member(membership=membership, by=alice)

    assert [each.email for each in team.invitations.open()] == ["new@example.org"]


@pytest.mark.slow
def test_documents_imports_and_api_are_rate_limited_per_user(sign_in, alice, bob, team, settings):
    settings.ACCOUNT_RATE_LIMITS = dict.fromkeys(("document", "import", "api"), "1/m/user")
    row = create_plan(team=team, plan=a_plan(), by=alice)
    documents, annex, imports, registers = (
        reverse(f"plan-{name}", args=[row.code])
        for name in (
            "documents-make",
            "history-make-annex",
            "workload-import",
            "build-workbook-import",
        )
    )
    made = f"/api/plans/{row.code}/documents/"

    def asked(user):
        web = sign_in(user)
        _, token = create_token(user=user, name="Test", scope="write", days=1)
        bearer = {"Authorization": f"Bearer {token}"}
        return [
            web.post(documents).status_code == 429,
            "imported too many files" in web.post(imports, {"rows": "Name\nVM1"}, follow=True).text,
            web.delete(f"/api/plans/{uuid4()}/", headers=bearer).status_code == 429,
        ]

    def asked_elsewhere(user):
        web = sign_in(user)
        settings.ACCOUNT_RATE_LIMITS |= {"api": "100/m/user"}
        _, token = create_token(user=user, name="Test", scope="write", days=1)
        bearer = {"headers": {"Authorization": f"Bearer {token}"}}
        file = SimpleUploadedFile("export.csv", b"x")
        both = {"export": file, "servers": SimpleUploadedFile("servers.csv", b"x")}
        return [
            web.post(f"{annex}?from=1&to=2").status_code,
            web.post(made, {}, content_type="application/json", **bearer).status_code,
            web.post(registers, {"file": file}).status_code,
            web.post(reverse("plan-from-file"), {"file": file}).status_code,
            web.post("/api/tools/size/", both, **bearer).status_code,
        ]

    assert [asked(alice), asked(alice), asked(bob)] == [[False] * 3, [True] * 3, [False] * 3]
    assert asked_elsewhere(alice) == [429] * 5


def test_invitation_and_share_link_emails_are_rate_limited(
    sign_in, alice, team, settings, caplog, mail_server
):
    settings.ACCOUNT_RATE_LIMITS = {"email": "2/h/user"}
    row = create_plan(team=team, plan=a_plan(), by=alice)
    link, _ = sharing.create_link(row=row, by=alice, label="Contoso", days=1)
    web, to = sign_in(alice), {"email": "a@example.net", "role": "viewer", "mailed": "on"}

    pages = [
        web.post(reverse(name, args=args), {**to, "do": "mail"}, follow=True).text
        for name, args in [
            ("team", [team.pk]),
            ("plan-access-link", [row.code, link.pk]),
            ("plan-access-link", [row.code, link.pk]),
            ("team", [team.pk]),
        ]
    ]

    assert ["You have reached the limit for sending emails." in page for page in pages] == [
        False,
        False,
        True,
        True,
    ]
    assert [e.getMessage() for e in caplog.records] == ["Rate limit exceeded: email"] * 2
    assert models.OutgoingEmail.objects.count() == 2
    assert team.invitations.count() == 1


@pytest.mark.parametrize("limit", ["FILES", "FIELDS"])
def test_request_with_too_many_files_or_fields_is_told_the_limit(limit, sign_in, alice, settings):
    setattr(settings, f"DATA_UPLOAD_MAX_NUMBER_{limit}", 2)
    sent = {"file": [SimpleUploadedFile("a.log", b"x") for _ in range(3)]}
    if limit == "FIELDS":
        sent = dict.fromkeys("abcde", "x")

    answer = sign_in(alice).post(reverse("plan-from-file"), sent)

    assert answer.status_code == 400
    assert f"at most 2 {limit.lower()}" in answer.text


def test_api_refuses_price_list_over_documented_limit(client, alice):
    _, token = create_token(user=alice, name="Test", scope="write", days=1)
    files = {
        "export": SimpleUploadedFile("vms.csv", b"Name,vCPUs,Memory GB,Disk GB\nerp,8,64,500\n"),
        "servers": SimpleUploadedFile("servers.csv", b"x" * (5 * 2**20 + 1)),
    }

    answer = client.post("/api/tools/size/", files, headers={"Authorization": f"Bearer {token}"})

    assert answer.status_code == 422
    assert "larger than 5 MiB" in answer.json()["detail"]
