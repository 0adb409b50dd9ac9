"""Tests for share links: content, passwords, expiry, permissions and keeping the token secret."""

import logging
from dataclasses import replace
from datetime import timedelta

import pytest
from django.contrib.sessions.models import Session
from django.utils import timezone

from planner.engine import plan_json, rules
from planner.engine.schema import Observation
from planner.models import Event, Export, Membership, ShareLink
from planner.services.background import jobs
from planner.services.documents import exports
from planner.services.links import sharing
from planner.services.links.link_passwords import LOCKOUT, MAX_WRONG_PASSWORDS
from planner.services.links.link_visits import link_by_token
from planner.services.plans.saving import create_plan, delete_plans, save_plan
from planner.services.releases import release_plan
from planner.services.teams.members import remove_member
from planner.web.http.request_log import NoSecrets
from planner.web.links.plan_overview import plan_overview
from planner.web_server import ServerLog
from tests.support.builders import EXAMPLES, a_node, a_plan, a_vm
from tests.support.running import running_cluster

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

PASSWORD = "blue harbour"


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(a_node("HV01"), title="Harbour"), by=alice)


@pytest.fixture
def share(row, alice):
    """Return a function that creates a share link and returns the link and its URL."""

    def made(**options):
        values = {"label": "For the client", "days": 30, **options}
        link, token = sharing.create_link(row=row, by=alice, **values)
        return link, f"/s/{token}/"

    return made


def dead(client, address):
    """Return the status code, headers and body of the response to an invalid share link."""
    answer = client.get(address)
    return answer.status_code, dict(answer.headers.items()), answer.content


# Opening a link


def test_share_link_shows_plan_without_sign_in_or_cookies(client, share):
    _, address = share()

    page = client.get(address)

    assert page.status_code == 200
    assert "<h1>Harbour</h1>" in page.text
    assert "HV01" in page.text
    assert page.cookies == {}
    assert Session.objects.count() == 0
    assert "Cookie" not in page.headers.get("Vary", "")


def test_shared_page_forbids_indexing_caching_and_referrers(client, share):
    _, address = share()

    page = client.get(address)

    assert page.headers["X-Robots-Tag"] == "noindex, nofollow, noarchive"
    assert page.headers["Referrer-Policy"] == "no-referrer"
    assert "no-store" in page.headers["Cache-Control"]
    assert address.split("/")[2] not in page.text


@pytest.mark.parametrize("kind", ["s", "ask"])
def test_trailing_slash_redirect_forbids_caching_and_referrers(client, kind):
    answer = client.get(f"/{kind}/{'x' * 43}")

    assert answer.headers["Location"] == f"/{kind}/{'x' * 43}/"
    assert answer.headers["Referrer-Policy"] == "no-referrer"
    assert answer.headers["Cache-Control"] == "private, no-store"


def test_inactive_share_links_all_show_same_404_page_that_names_link_creator(
    client, share, row, team, alice, bob
):
    unknown = dead(client, f"/s/{'x' * 43}/")
    ended, at_ended = share()
    sharing.revoke_link(link=ended, by=alice)
    expired, at_expired = share()
    ShareLink.objects.filter(pk=expired.pk).update(expires_at=timezone.now())
    _, at_left = share()
    answers = {"ended": dead(client, at_ended), "expired": dead(client, at_expired)}
    suspended, at_suspended = share()
    ShareLink.objects.filter(pk=suspended.pk).update(suspended_at=timezone.now())
    answers["suspended"] = dead(client, at_suspended)
    type(row).objects.filter(pk=row.pk).update(deleted_at=timezone.now())
    answers["in the bin"] = dead(client, at_left)
    answers["its PDF"] = dead(client, f"{at_left}plan.pdf")
    type(row).objects.filter(pk=row.pk).update(deleted_at=None)
    alive = client.get(at_left).status_code
    row.delete()

    old = answers["ended"]
    assert {why: each == old for why, each in answers.items()} == dict.fromkeys(answers, True)
    assert (old[0], alive) == (404, 200)
    assert b"Ask Alice for a new link" in old[2]
    assert b"Harbour" not in old[2]
    assert dead(client, at_left) == unknown  # the plan is gone
    assert b"Alice" not in unknown[2]


@pytest.mark.parametrize("kind", ["unknown", "ended", "open"])
def test_link_lookup_by_token_takes_one_query(share, alice, kind, django_assert_num_queries):
    link, address = share()
    if kind == "ended":
        sharing.revoke_link(link=link, by=alice)
    token = "x" * 43 if kind == "unknown" else address.split("/")[2]

    with django_assert_num_queries(1):
        found = link_by_token(token)

    assert (found is not None) is (kind == "open")


@pytest.mark.parametrize(("seconds", "status"), [(1, 200), (-1, 404)])
def test_share_link_works_until_expiry_then_returns_404(client, share, seconds, status):
    link, address = share()
    ShareLink.objects.filter(pk=link.pk).update(
        expires_at=timezone.now() + timedelta(seconds=seconds)
    )

    assert client.get(address).status_code == status


def test_share_link_shows_latest_revision_unless_pinned_to_specific_revision(
    client, share, row, alice
):
    _, newest = share()
    _, first = share(revision=1)
    plan = a_plan(a_node("HV01"), title="Harbour, larger")
    save_plan(row=row, plan=plan, version=1, by=alice)

    assert "Harbour, larger" in client.get(newest).text
    assert "Revision 2" in client.get(newest).text
    assert "<h1>Harbour</h1>" in client.get(first).text
    assert "Revision 1" in client.get(first).text


@pytest.mark.slow
def test_link_to_superseded_release_shows_notice(client, share, row, alice):
    release = release_plan(row=row, by=alice, status="construction")
    _, address = share(release=release)

    before = client.get(address).text
    release_plan(row=row, by=alice, status="construction")
    after = client.get(address).text

    assert "Version 1, for implementation" in before
    assert ("was superseded" in before, "was superseded" in after) == (False, True)
    delete_plans(rows=[row])
    assert client.get(address).status_code == 404


def test_shared_release_shows_notice_when_rule_pack_was_updated_after_release(
    client, share, row, alice, monkeypatch
):
    _, address = share(release=release_plan(row=row, by=alice, status="construction"))

    before = client.get(address).text
    monkeypatch.setattr(rules, "pack_version", lambda: "newer")
    after = client.get(address).text

    assert ["are based on newer rules" in each for each in (before, after)] == [False, True]


@pytest.mark.slow
@pytest.mark.parametrize("shows", ["design", "findings", "all"])
def test_share_link_content_setting_controls_whether_visitor_gets_findings_and_pdf(
    client, team, alice, shows
):
    broken = plan_json.loads((EXAMPLES / "broken-everything.json").read_bytes())
    row = create_plan(team=team, plan=broken, by=alice)
    _, token = sharing.create_link(row=row, by=alice, label="x", days=1, shows=shows)

    page = client.get(f"/s/{token}/").text
    client.post(f"/s/{token}/make")

    assert ("Remediation:" in page) is (shows != "design")
    assert ("Create PDF" in page) is (shows == "all")
    assert Export.objects.count() == (1 if shows == "all" else 0)


# Views


def test_link_views_are_counted_but_logged_once_per_day(client, share):
    link, address = share()

    for _ in range(3):
        client.get(address)
    client.head(address)

    link.refresh_from_db()
    assert link.views == 3
    assert list(Event.objects.values_list("kind", flat=True)) == ["link.viewed", "link.made"]

    ShareLink.objects.update(viewed_at=timezone.now() - timedelta(days=1))
    client.get(address)

    assert Event.objects.filter(kind="link.viewed").count() == 2


# Passwords


def test_password_unlocks_only_its_own_link_for_one_hour(client, share):
    _, address = share(password=PASSWORD)
    _, other = share(password=PASSWORD)

    before = client.get(address)
    wrong = client.post(address, {"password": "red harbour"})
    right = client.post(address, {"password": PASSWORD})

    assert "Harbour" not in before.text
    assert "Incorrect password" in wrong.text
    assert right.headers["Location"] == "./"
    cookie = right.cookies["unlocked"]
    assert (cookie["path"], cookie["max-age"], cookie["httponly"]) == (address, 3600, True)
    assert "<h1>Harbour</h1>" in client.get(address).text
    client.cookies["unlocked"]["path"] = other
    assert "Password required" in client.get(other).text


def test_too_many_wrong_passwords_lock_link_temporarily(client, share, caplog):
    link, address = share(password=PASSWORD)

    for _ in range(MAX_WRONG_PASSWORDS):
        client.post(address, {"password": "wrong"})
    answer = client.post(address, {"password": PASSWORD})

    assert "Try again in 15 minutes" in answer.text
    refused = f"Password for link {link.pk} refused from 127.0.0.1"
    assert caplog.messages.count(refused) == MAX_WRONG_PASSWORDS + 1
    ShareLink.objects.update(tried_at=timezone.now() - LOCKOUT)
    assert client.post(address, {"password": PASSWORD}).status_code == 302
    assert PASSWORD not in ShareLink.objects.get(pk=link.pk).password


def test_password_protected_link_serves_no_pdf_until_unlocked(client, share):
    _, address = share(password=PASSWORD)

    client.post(f"{address}make")
    answer = client.get(f"{address}plan.pdf")

    assert answer.headers["Location"] == "./"
    assert Export.objects.count() == 0


# The PDF


def test_visitor_can_create_and_download_pdf(client, share, row):
    _, address = share(revision=1)

    assert "Create PDF" in client.get(address).text
    assert client.post(f"{address}make", follow=True).status_code == 200
    assert "Creating the build plan" in client.get(address).text
    fragment = {"headers": {"HX-Request": "true"}}
    assert (
        "pdf-said" not in client.get(address, **fragment).text
    )  # announced once, when it is ready
    export = exports.current_export(row, exports.ExportOptions(revision=1))
    exports.store_document(jobs.claim_job(export), b"%PDF-")

    assert "The build plan is ready to download." in client.get(address, **fragment).text
    answer = client.get(f"{address}plan.pdf")
    assert (answer.content, answer.headers["Content-Type"]) == (b"%PDF-", "application/pdf")
    assert "no-store" in answer.headers["Cache-Control"]


def test_visitor_cannot_retry_recently_failed_pdf(client, share, row):
    _, address = share()
    export = exports.request_document(row=row, by=None)
    jobs.claim_job(export).fail("Too large.")

    client.post(f"{address}make")

    export.refresh_from_db()
    assert export.state == "failed"
    assert "Too large" not in client.get(address).text
    Export.objects.update(ended_at=timezone.now() - timedelta(hours=2))
    client.post(f"{address}make")
    export.refresh_from_db()
    assert export.state == "waiting"


# Creating and revoking links


@pytest.mark.slow
def test_share_link_can_be_emailed_and_password_protected_without_storing_plaintext_token(
    sign_in, row, client, alice, settings, mail_server, django_capture_on_commit_callbacks
):
    settings.PUBLIC_URL = "https://plans.example.org"
    web = sign_in(alice)
    form = {"label": "Client", "shows": "all", "shown": "newest", "days": 30, "password": ""}

    made = web.post(f"/plans/{row.code}/access/links/", form, follow=True)

    address, page = made.context["address"], made.redirect_chain[-1][0]
    token = address.split("/")[-2]
    assert address == f"https://plans.example.org/s/{token}/"
    assert client.get(f"/s/{token}/").status_code == 200
    assert token not in web.get(f"/plans/{row.code}/access/").text
    assert token not in str(ShareLink.objects.values().get())
    assert token not in str(list(Event.objects.values()))

    with django_capture_on_commit_callbacks(execute=True):
        web.post(page, {"do": "mail", "email": "jane@client.example"})
    assert mail_server[-1].to == ["jane@client.example"]
    assert address in mail_server[-1].body

    web.post(page, {"do": "password", "password": PASSWORD})
    assert "Password required" in client.get(f"/s/{token}/").text
    web.post(page, {"do": "password", "password": ""})
    assert "HV01" in client.get(f"/s/{token}/").text

    sharing.revoke_link(link=ShareLink.objects.get(), by=alice)
    assert web.get(page).context["address"] == ""


@pytest.mark.sampled(1)
@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("days", 0),
        ("days", 366),
        ("label", ""),
        ("shown", "7"),
        ("shows", "x"),
        ("password", "short"),
    ],
)
def test_share_link_form_rejects_invalid_values(sign_in, row, alice, field, value):
    form = {"label": "Client", "shows": "all", "shown": "newest", "days": 30, field: value}

    answer = sign_in(alice).post(f"/plans/{row.code}/access/links/", form)

    assert list(answer.context["link_form"].errors) == [field]
    assert ShareLink.objects.count() == 0


def test_viewer_sees_links_but_cannot_create_or_revoke_them(sign_in, share, row, bob):
    link, _ = share()
    Membership.objects.filter(user=bob).update(role="viewer")
    web = sign_in(bob)

    page = web.get(f"/plans/{row.code}/access/").text
    made = web.post(f"/plans/{row.code}/access/links/", {"label": "x", "days": 1})
    ended = web.post(f"/plans/{row.code}/access/links/{link.pk}/end/")

    assert "For the client" in page
    assert "Create share link" not in page
    assert (made.status_code, ended.status_code) == (404, 404)
    assert ShareLink.objects.open().count() == 1


def test_share_link_of_former_member_is_suspended_until_another_member_takes_it_over(
    client, sign_in, share, row, alice, bob
):
    link, address = share()
    Membership.objects.filter(user=bob).update(role="owner")
    remove_member(membership=Membership.objects.get(user=alice), by=bob)

    assert client.get(address).status_code == 404
    web = sign_in(bob)
    assert "Suspended." in web.get(f"/plans/{row.code}/access/").text
    web.post(f"/plans/{row.code}/access/links/{link.pk}/keep/")

    assert client.get(address).status_code == 200
    assert Event.objects.first().kind in ("link.kept", "link.viewed")


@pytest.mark.slow
@pytest.mark.parametrize(("days_left", "works_days"), [(-400, 30), (10, 40), (350, 365)])
def test_extending_link_adds_30_days_up_to_one_year(
    client, sign_in, share, row, alice, days_left, works_days
):
    link, address = share()
    until = timezone.now() + timedelta(days=days_left, minutes=5)
    ShareLink.objects.filter(pk=link.pk).update(expires_at=until)

    page = sign_in(alice).post(f"/plans/{row.code}/access/links/{link.pk}/extend/", follow=True)

    left = ShareLink.objects.get().expires_at - timezone.now()
    assert round(left / timedelta(days=1)) == works_days
    assert "extended until" in page.text
    assert client.get(address).status_code == 200
    assert Event.objects.filter(kind="link.extended").count() == 1


def test_revoked_link_cannot_be_extended(client, sign_in, share, row, alice):
    link, address = share()
    sharing.revoke_link(link=link, by=alice)

    page = sign_in(alice).post(f"/plans/{row.code}/access/links/{link.pk}/extend/", follow=True)

    assert "has been revoked and cannot be extended. Create a new link instead." in page.text
    assert client.get(address).status_code == 404


def test_extending_former_members_link_reactivates_it(client, sign_in, share, row, alice, bob):
    link, address = share()
    ShareLink.objects.update(expires_at=timezone.now())
    Membership.objects.filter(user=alice).delete()
    Membership.objects.filter(user=bob).update(role="owner")

    sign_in(bob).post(f"/plans/{row.code}/access/links/{link.pk}/extend/")

    assert client.get(address).status_code == 200


def test_expired_link_cannot_be_extended_when_maximum_number_of_links_is_active(
    sign_in, share, row, alice, monkeypatch
):
    monkeypatch.setattr(sharing, "MAX_OPEN", 1)
    link, _ = share()
    ShareLink.objects.update(expires_at=timezone.now())
    share()

    page = sign_in(alice).post(f"/plans/{row.code}/access/links/{link.pk}/extend/", follow=True)

    assert "Revoke a link, then try again" in page.text
    assert ShareLink.objects.open().count() == 1


def test_revoking_link_under_other_plan_returns_404(sign_in, share, mallory):
    link, _ = share()
    hers = create_plan(team=mallory.teams.get(), plan=a_plan(), by=mallory)

    answer = sign_in(mallory).post(f"/plans/{hers.code}/access/links/{link.pk}/end/")

    assert answer.status_code == 404
    assert ShareLink.objects.open().count() == 1


# Logs


def test_django_request_log_redacts_share_token(client, share, capsys):
    _, address = share()
    token = address.split("/")[2]
    handler = logging.StreamHandler()
    handler.addFilter(NoSecrets())
    log = logging.getLogger("django.request")
    log.addHandler(handler)
    try:
        ShareLink.objects.all().delete()
        client.get(address)
        client.get(f"{address}plan.pdf")
        try:
            raise ValueError(f"/s/{token}/make")
        except ValueError:
            log.exception("Failed at %s", address)
    finally:
        log.removeHandler(handler)

    said = capsys.readouterr().err
    assert "Not Found: /s/(secret)/" in said
    assert "ValueError: /s/(secret)/make" in said
    assert token not in said


def test_gunicorn_logs_redact_link_tokens(tmp_path):
    from gunicorn.config import Config

    config = Config()
    config.set("accesslog", str(tmp_path / "access"))
    config.set("errorlog", str(tmp_path / "errors"))
    log = ServerLog(config)

    log.access_log.info('"GET /s/%s/ HTTP/1.1" 200 "http://h/ask/%s/"', "a" * 43, "b" * 43)
    log.exception("Error handling request %s %s", "GET", f"/s/{'a' * 43}/")

    assert (
        tmp_path / "access"
    ).read_text() == '"GET /s/(secret)/ HTTP/1.1" 200 "http://h/ask/(secret)/"\n'
    assert "a" * 43 not in (tmp_path / "errors").read_text()
    for each in (log.access_log, log.error_log):
        for handler in list(each.handlers):
            handler.close()
            each.removeHandler(handler)


# What the shared page says about the plan


@pytest.mark.parametrize("shows", ["design", "all"])
def test_shared_page_headline_names_capacity_risk_even_though_verdict_is_supported(
    client, team, alice, shows
):
    plan = plan_json.loads((EXAMPLES / "article-fc.json").read_bytes())
    plan = replace(plan, vms=tuple(replace(e, memory_gib=e.memory_gib * 2.2) for e in plan.vms))
    report = rules.check(plan)
    (short,) = (e for e in report.at("risk") if e.rule.id.startswith("capacity."))
    row = create_plan(team=team, plan=plan, by=alice)
    _, token = sharing.create_link(row=row, by=alice, label="x", days=1, shows=shows)

    headline = client.get(f"/s/{token}/").text.partition("</ul>")[0]

    assert report.verdict == "supported"
    assert "Microsoft support for Windows Server 2008 R2 has ended. The design has" in headline
    assert f"<li>{short.rule.title}: {short.message}</li>" in headline
    assert 'data-verdict="supported"' not in headline


@pytest.mark.slow
def test_share_link_form_preselects_released_revision_and_shared_drafts_are_labeled_draft(
    client, share, row, alice, sign_in
):
    _, before = share()
    draft = client.get(before).text
    release_plan(row=row, by=alice, status="construction")
    row = save_plan(row=row, plan=a_plan(a_node("HV02"), title="Later"), version=1, by=alice)

    form = sign_in(alice).get(f"/plans/{row.code}/access/").context["link_form"]
    _, released = share(revision=1)

    assert form["shown"].value() == "released"
    assert "is an unpublished draft" in draft
    assert "is an unpublished draft" in client.get(before).text
    assert "is an unpublished draft" not in client.get(released).text
    assert "Version 1, for implementation" in client.get(released).text


def test_client_sees_rounded_figures_and_no_empty_columns():
    plan = a_plan(a_node("HV01", memory_gib=512), vms=(a_vm(memory_gib=100.02),))

    shown = plan_overview(plan, rules.check(plan), with_findings=False)

    (nodes,) = shown.chapters[0].registers
    assert [each.label for each in nodes.headings] == ["Node", "Memory"]
    assert not any("." in each.value for each in shown.figures)


@pytest.mark.parametrize(("node_count", "row_count"), [(4, 4), (5, 1)])
def test_more_than_four_identical_nodes_share_a_row(node_count, row_count):
    plan = a_plan(*(a_node(f"HV0{number}", memory_gib=512) for number in range(node_count)))

    shown = plan_overview(plan, rules.check(plan), with_findings=False)

    assert len(shown.chapters[0].registers[0].rows) == row_count


def test_link_without_findings_hides_typed_fault(client, team, alice):
    fault = Observation(kind="other", subject="cluster", on="2026-03-02", detail="Tom unplugged it")
    row = create_plan(team=team, plan=replace(running_cluster(), observed=(fault,)), by=alice)

    for shows in (ShareLink.Shows.DESIGN, ShareLink.Shows.ALL):
        _, token = sharing.create_link(row=row, by=alice, label="Client", days=1, shows=shows)
        text = client.get(f"/s/{token}/").text

        assert "2 March 2026" in text
        assert (fault.detail in text) == (shows == ShareLink.Shows.ALL)
