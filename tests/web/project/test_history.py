"""Tests for a plan's history: listing, comparing, undoing and restoring revisions."""

from dataclasses import replace

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from planner.engine.core.editing.assumptions import confirm
from planner.engine.core.paths import replace_at
from planner.engine.designer.answering import derive
from planner.engine.designer.questions.answers import default_answers
from planner.engine.designer.quick_start import quick_start
from planner.models import Export, Membership, Plan as PlanRow
from planner.services.background import jobs
from planner.services.documents import exports
from planner.services.plans.revisions import WIZARD
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.verdicts import report_of
from planner.services.releases import release_plan
from planner.web.project.history import HistoryEntry
from tests.support.builders import example
from tests.support.pages import markup

pytestmark = pytest.mark.django_db

FIRST = example("article-fc")


@pytest.fixture
def row(team, alice, bob):
    """A plan with four revisions, of which Alice released the second.

    Alice created the plan, and Bob changed its title three times.
    """
    row = create_plan(team=team, plan=FIRST, by=alice)
    for version, title in enumerate(("Second", "Third", "Fourth"), start=1):
        row = save_plan(row=row, plan=replace(FIRST, title=title), version=version, by=bob)
    release_plan(row=row, by=alice, status="approval", revision=2)
    return row


def address(name, row, *numbers, **query):
    return reverse(name, args=[row.code, *numbers], query=query)


def revision_entries(page):
    (day,) = page.context["days"]
    return [entry for entry in day.entries if isinstance(entry, HistoryEntry)]


def test_history_lists_every_revision_with_author_and_summary(row, sign_in, alice):
    page = sign_in(alice).get(address("plan-history", row))

    entries = revision_entries(page)
    told = [(e.revision.number, e.who, e.revision.summary) for e in entries]
    assert told == [
        (4, "Bob", "Title: Third \u2192 Fourth"),
        (3, "Bob", "Title: Second \u2192 Third"),
        (2, "Bob", "Title changed"),  # the original title is too long for the summary
        (1, "Alice", "Created"),
    ]
    assert [release.number for entry in entries for release in entry.releases] == [1]


def test_history_shows_verdict_only_for_revisions_that_were_checked_against_rules(
    row, sign_in, alice
):
    report_of(row, row.document)
    save_plan(row=row, plan=replace(FIRST, title="Fifth"), version=4, by=alice)

    page = sign_in(alice).get(address("plan-history", row))

    verdict = PlanRow.objects.get().verdict
    verdicts = [entry.verdict for entry in revision_entries(page)]
    assert verdicts == [verdict, verdict, None, None, verdict]


def test_history_labels_verdict_as_all_stages_if_it_was_stored_without_project_stage(
    row, sign_in, alice
):
    row.revisions.filter(number=4).update(verdict_before="incomplete", stage_before=None)
    row.revisions.filter(number=3).update(verdict_before="incomplete", stage_before="proposal")

    page = sign_in(alice).get(address("plan-history", row))

    stages = {entry.revision.number: entry.stage for entry in revision_entries(page)}
    assert (stages[3], stages[2]) == (None, "proposal")
    assert page.text.count('<span class="muted">all stages</span>') == 1


def test_history_query_count_does_not_grow_with_page_size(row, sign_in, alice, monkeypatch):
    web = sign_in(alice)
    web.get(address("plan-history", row))

    def asked(size):
        monkeypatch.setattr("planner.web.project.history.PER_PAGE", size)
        with CaptureQueriesContext(connection) as found:
            page = web.get(address("plan-history", row, page=2))
        assert len(page.context["days"][0].entries) == size
        return len(found)

    assert asked(1) == asked(2)


def test_revision_comparison_marks_removed_and_added_text(row, sign_in, alice):
    page = sign_in(alice).get(address("plan-history-comparison", row, **{"from": 1, "to": 3}))

    assert f'<del><span class="visually-hidden">Removed: </span>{FIRST.title}</del>' in page.text
    assert '<ins><span class="visually-hidden">Added: </span>Third</ins>' in page.text


@pytest.mark.parametrize(
    ("asked", "shown"),
    [
        ({}, (3, 4)),
        ({"to": "2"}, (1, 2)),
        ({"from": "0", "to": "99999999999999"}, (1, 4)),
        ({"from": "x", "to": "\u0663"}, (3, 4)),
    ],
)
def test_comparison_clamps_or_defaults_invalid_revision_numbers(row, sign_in, alice, asked, shown):
    found = sign_in(alice).get(address("plan-history-comparison", row, **asked)).context["found"]

    assert (found.before.number, found.after.number) == shown


def test_latest_save_can_be_undone_from_history_page(row, sign_in, alice):
    web = sign_in(alice)
    assert markup(web.get(address("plan-history", row))).count("Undo<") == 1
    assert markup(web.get(address("plan-history-comparison", row, to=4))).count("Undo<") == 1

    history = address("plan-history", row)
    page = web.post(reverse("plan-undo", args=[row.code]), {"version": 4, "back": history})

    assert page["Location"] == history
    assert PlanRow.objects.get().title == "Third"
    assert "Undone: Title: Third \u2192 Fourth" in web.get(history).text


def test_viewer_sees_no_undo_button_in_history(row, sign_in, bob):
    Membership.objects.filter(user=bob).update(role="viewer")
    web = sign_in(bob)

    assert "Undo<" not in markup(web.get(address("plan-history", row)))
    assert "Undo<" not in markup(web.get(address("plan-history-comparison", row, to=4)))


def test_history_links_to_changes_since_last_release(row, sign_in, alice):
    page = sign_in(alice).get(address("plan-history", row)).text

    comparison = reverse("plan-history-comparison", args=[row.code])
    assert f'{comparison}?from=2">Changes since build plan version 1</a>' in page


def test_restoring_old_revision_creates_new_revision(row, sign_in, alice):
    web = sign_in(alice)
    preview = web.get(address("plan-history-restore", row, 2))
    assert "as revision 5" in preview.text

    web.post(address("plan-history-restore", row, 2), {"version": 4})

    now = PlanRow.objects.get()
    assert (now.version, now.title) == (5, "Second")
    assert now.revisions.first().summary == "Restored revision 2"
    web.post(reverse("plan-undo", args=[row.code]), {"version": 5})
    assert PlanRow.objects.get().title == "Fourth"


def test_restore_does_not_overwrite_concurrent_save(row, sign_in, alice, bob):
    save_plan(row=row, plan=replace(FIRST, title="Fifth"), version=4, by=bob)

    page = sign_in(alice).post(address("plan-history-restore", row, 2), {"version": 4})

    assert "Bob saved revision 5 after you opened this page." in page.text
    assert PlanRow.objects.get().title == "Fifth"
    assert page.context["found"].before.number == 5


@pytest.mark.parametrize("number", [0, 4, 5])
def test_restoring_current_or_unknown_revision_returns_404(row, sign_in, alice, number):
    assert sign_in(alice).get(address("plan-history-restore", row, number)).status_code == 404


def test_old_revision_can_be_duplicated_as_new_plan(row, sign_in, alice):
    sign_in(alice).post(address("plan-duplicate", row, revision=2), {"whom": "same"})

    made = PlanRow.objects.exclude(pk=row.pk).get()
    assert made.title == "Second (copy)"
    assert made.revisions.get().summary == "Copied from revision 2 of Second"


def test_revision_comparison_can_be_exported_as_pdf(row, sign_in, alice):
    web = sign_in(alice)
    here = address("plan-history-comparison", row, **{"from": 2, "to": 4})
    assert "Download changes as PDF" in web.get(here).text

    asked = web.post(address("plan-history-make-annex", row, **{"from": 2, "to": 4}))
    export = Export.objects.get()
    exports.store_document(jobs.claim_job(export), b"%PDF-")

    assert (export.kind, export.since, export.revision) == ("changes", 2, 4)
    file = reverse("plan-export", args=[row.code, export.code])
    assert f'href="{file}"' in web.get(asked["Location"]).text
    answer = web.get(file)
    assert 'filename="fourth-changes-2-to-4.pdf"' in answer["Content-Disposition"]
    assert file not in web.get(address("plan-documents", row)).text


def test_comparison_pdf_is_refused_for_reversed_revision_order(row, sign_in, alice):
    web = sign_in(alice)
    back = {"from": 4, "to": 2}

    assert (
        "Download changes as PDF"
        not in web.get(address("plan-history-comparison", row, **back)).text
    )
    assert web.post(address("plan-history-make-annex", row, **back)).status_code == 400
    assert not Export.objects.exists()


def test_documents_page_links_to_changes_since_previous_release(row, sign_in, alice):
    release_plan(row=row, by=alice, status="approval")  # of the current revision

    page = sign_in(alice).get(address("plan-documents", row)).text

    assert "The differences from build plan version 1," in page
    assert address("plan-history-comparison", row, **{"from": 2}) in page


def test_history_groups_one_persons_consecutive_wizard_steps(row, sign_in, alice, bob):
    steps = [(bob, "4 nodes"), (bob, "6 ports"), (alice, "5 nodes"), (alice, "8 ports")]
    for version, (author, change) in enumerate(steps, start=4):
        plan = replace(FIRST, title=change)
        row = save_plan(row=row, plan=plan, version=version, by=author, summary=WIZARD + change)
    release_plan(row=row, by=alice, status="approval", revision=8)

    page = sign_in(alice).get(address("plan-history", row))

    runs = [run for run in page.context["days"][0].runs if isinstance(run[0], HistoryEntry)]
    numbers = [[each.revision.number for each in run] for run in runs]
    assert numbers == [[8], [7], [6, 5], [4], [3], [2], [1]]
    assert "Revisions 5 to 6" in page.text
    assert '?to=5">Revision 5</a>: 4 nodes' in page.text


def test_history_and_comparison_show_no_record_of_assumed_values(web, team, alice):
    plan = quick_start({})
    row = create_plan(team=team, plan=plan, by=alice)
    edited = replace_at(plan, ("networks", 1, "vlan"), 77)
    row = save_plan(row=row, plan=edited, version=1, by=alice)
    row = save_plan(row=row, plan=confirm(row.document, {"cluster/name"}), version=2, by=alice)

    pages = [
        web.get(address(name, row, **query)).text
        for name, query in [("plan-history", {}), ("plan-history-comparison", {"from": 1})]
    ]

    assert [each.summary for each in row.revisions.all()[:2]] == [
        "Assumptions confirmed: Cluster name",
        "VLAN for network Heartbeat: 10 \u2192 77",
    ]
    assert not any("networks/*" in page or "Edited or confirmed" in page for page in pages)


@pytest.mark.parametrize(
    ("stored", "shown"),
    [
        ("VLAN changed; Edited or confirmed of assumed value */vlan changed", "VLAN changed"),
        ("Undone: 2 assumed values removed: title, edition", "Undone: Assumptions updated"),
    ],
)
def test_history_hides_record_of_assumed_values_in_stored_summary(web, row, stored, shown):
    row.revisions.filter(number=row.version).update(summary=stored)

    page = web.get(address("plan-history", row))

    assert revision_entries(page)[0].revision.summary == shown
    assert "assumed value" not in page.text


def test_history_says_that_supported_depends_on_certification(web, team, alice):
    plan = derive(default_answers())
    row = create_plan(team=team, plan=plan, by=alice)
    save_plan(row=row, plan=replace(plan, title="Second"), version=1, by=alice)

    assert web.get(address("plan-history", row)).text.count("Supported if certified") == 2


def test_comparison_starts_with_the_storage_type_that_caused_the_other_changes(web, team, alice):
    row = create_plan(team=team, plan=derive(default_answers(storage="iscsi")), by=alice)
    pool = derive(default_answers(storage="storage_spaces_direct"))
    save_plan(row=row, plan=pool, version=1, by=alice)

    page = web.get(address("plan-history-comparison", row, to=2))

    assert page.context["summary"].startswith("Storage type")
    assert next(iter(page.context["sections"].values()))[0].what == "Storage type"
