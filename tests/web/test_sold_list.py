"""Prices, the quote import, the order lists and the plans all read one list of what is sold."""

from dataclasses import replace

import pytest

from planner.engine.analysis.backup_storage import backup_tb
from planner.engine.documents.build_plan import build_plan
from planner.engine.offers.margin import cost_key
from planner.engine.rules import check
from planner.models import Export, Release
from planner.services.offers.drafts import draft
from planner.services.offers.options import save_as_option
from planner.services.releases import release_plan
from tests.agreement.documents import rows
from tests.agreement.extras import Job, design, extras, stored
from tests.documents.proposal.texts import INFO
from tests.support.projects import reloaded, save
from tests.support.quotes import Review
from tests.support.requests import (
    SECOND_SITE,
    own_line,
    plan_text,
    prices_with,
    request_for,
    with_backup,
    with_second_site,
)

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]
OWN_LINES = (
    own_line("licences", "Windows Server 2025 User CAL", quantity={"A": 60}),
    own_line("licences", "Remote Desktop User CAL", quantity={"A": 40}),
    own_line("licences", "SQL Server Standard"),
)
EXCLUDED = ("client access licenses", "hardware support")


@pytest.fixture
def offered(team, alice):
    def offer(plan, *sold, **values):
        job = Job(stored(plan, team, alice), alice)
        key = reloaded(job.row).letter or "A"
        lines = [
            line if isinstance(line, str) else replace(line, quantity={key: line.quantity["A"]})
            for line in sold
        ]
        job.revise(prices=prices_with({key: reloaded(job.row).document}, *lines), **values)
        return job

    return offer


def printed(job):
    return " ".join(job.get("plan-documents-print").text.split())


def closing_sentences(text):
    return text.partition("Storage is sized for capacity only")[2][:900].casefold()


def is_final(job):
    return draft(job.first, job.offer, job.user).is_final


@pytest.mark.everyday
def test_plan_lists_what_the_proposal_sells_and_excludes_none_of_it(offered):
    job = offered(request_for("new_cluster"), *OWN_LINES, hardware_support_years=5)

    text = printed(job)

    assert [line.name for line in OWN_LINES if line.name not in text] == []
    assert "Manufacturer support" in text
    assert [words for words in EXCLUDED if words in closing_sentences(text)] == []
    assert {line.name for line in OWN_LINES} <= {line["Item"] for line in job.workbook}


def test_plan_excludes_what_the_proposal_excludes(offered):
    ending = closing_sentences(printed(offered(request_for("new_cluster"))))

    excluded = ending.partition("not included")[2].partition("you may also need")[0]
    assert [words for words in EXCLUDED if words not in excluded] == []
    assert "rack rails" not in excluded


def test_plan_without_an_offer_excludes_nothing():
    ending = closing_sentences(plan_text(request_for("new_cluster")))

    assert "not included" not in ending
    assert [words for words in EXCLUDED if words not in ending] == []


@pytest.mark.parametrize("is_accepted", [False, True])
def test_recurring_line_replaces_the_purchase_that_it_covers(offered, is_accepted):
    subscription = own_line("yearly", "Data Platform Essentials", supplies="backup_licenses")
    job = offered(with_backup(design("in_place")), "backup_server", subscription)
    if is_accepted:
        job.accept()

    (line,) = (line for line in job.order_lines if line.supplies == "backup_licenses")

    assert (line.item, line.quantity) == (subscription.name, 1)
    assert "13" in line.specification
    assert subscription.name in printed(job)


def test_published_plan_keeps_the_lines_that_were_sold_then(offered, alice):
    job = offered(request_for("new_cluster"), OWN_LINES[0])
    release = release_plan(row=job.get("plan").context["row"], by=alice, status="approval")

    job.revise(prices=prices_with(job.row.document))

    assert OWN_LINES[0].name in str(Release.objects.get(pk=release.pk).frozen)
    assert OWN_LINES[0].name not in printed(job)


def test_another_sold_line_makes_another_draft(offered):
    job = offered(request_for("new_cluster"))
    job.web.post(job.url("plan-documents-make"), {"kind": "build_plan"})

    job.revise(prices=prices_with(job.row.document, OWN_LINES[0]))
    job.web.post(job.url("plan-documents-make"), {"kind": "build_plan"})

    assert Export.requested().count() == 2


@pytest.mark.parametrize(
    ("kind", "grow"),
    [
        ("backup_server", lambda plan: with_backup(plan, change_percent=20)),
        ("backup_server", lambda plan: with_backup(plan, days=7, months=0)),
        ("recovery_host", lambda plan: replace(plan, recovery=(replace(SECOND_SITE, vms=()),))),
    ],
)
def test_resized_server_must_be_priced_again(offered, alice, kind, grow):
    plan = with_second_site(with_backup(request_for("new_cluster")))
    job = offered(plan).price(kind)
    name = job.purchases[kind].name

    save(job.row, alice, grow)

    row = job.purchases[kind]
    assert (row.name != name, row.price, row.is_open, is_final(job)) == (True, "", True, False)
    assert "100" in row.note
    job.save_prices({f"purchase-{kind}": "250"})
    assert [line.name for line in job.offer.prices if line.supplies == kind] == [row.name]
    assert is_final(job)


def test_price_returns_with_the_former_size(offered, alice):
    plan = with_backup(request_for("new_cluster"))
    job = offered(plan).price("backup_server")

    save(job.row, alice, lambda plan: with_backup(plan, change_percent=20))
    save(job.row, alice, with_backup)

    assert is_final(job)


def test_resized_server_that_had_no_price_stays_excluded(offered, alice):
    job = offered(with_backup(request_for("new_cluster")))

    save(job.row, alice, lambda plan: with_backup(plan, change_percent=20))

    assert is_final(job)


def test_server_keeps_its_price_when_the_larger_option_is_not_chosen(team, alice):
    small = with_second_site(request_for())
    large = replace(small, recovery=(replace(SECOND_SITE, vms=("Web", "DB")),))
    first = stored(small, team, alice)
    save_as_option(row=first, plan=large, version=1, by=alice, summary="")
    job = Job(reloaded(first), alice).price("recovery_host")

    job.accept()

    assert is_final(job)
    assert job.differences == []


@pytest.mark.parametrize(("percent", "is_outgrown"), [(20, True), (2, False)])
def test_order_says_when_the_design_outgrows_the_accepted_server(
    offered, alice, percent, is_outgrown
):
    job = offered(with_backup(request_for("new_cluster"))).price("backup_server").accept()
    accepted_tb = backup_tb(job.row.document)

    save(job.row, alice, lambda plan: with_backup(plan, change_percent=percent))

    (line,) = (line for line in job.order_lines if line.supplies == "backup_server")
    assert f"{accepted_tb} TB" in line.item
    assert len(job.differences) == is_outgrown


@pytest.mark.parametrize(
    ("kind", "name"),
    [
        ("server", "R760xs backup server"),
        ("server", "R660 recovery host"),
        ("licences", "Windows Server for the recovery host"),
    ],
)
def test_quote_asks_before_it_adds_another_purchase_to_a_line(offered, web, kind, name):
    job = offered(with_second_site(with_backup(request_for("new_cluster"))))
    quote = (
        "ME5024|1|9,000.00|9,000.00",
        "R760|2|10,000.00|20,000.00",
        f"{name}|1|6,000.00|6,000.00",
    )
    review = Review(web, job.row, "\n".join(("Description|Qty|Unit|Ext", *quote)))
    lines = review.form.target.lines.values()
    keys = {line.piece.kind: cost_key(line) for line in lines if line.piece}
    array, main, other = (f"row-{row.index}" for row in review.form.rows)

    review.answer({array: keys["storage"], main: keys[kind]})

    assert other in review.questions
    assert extras((name, 1) for name in review.form.unquoted) == {
        "backup_server": 1,
        "backup_licenses": 1,
        "recovery_host": 1,
        "recovery_license": 1,
    }


@pytest.mark.parametrize("job", ["new_cluster", "in_place"])
def test_order_list_has_everything_that_prices_asks_for(offered, job):
    job = offered(with_second_site(design(job)), "recovery_host")

    assert job.ordered.keys() == {"recovery_host", "recovery_license"}
    assert "Recovery host" in printed(job)


def test_accepted_list_has_each_purchase_once_with_its_requirements(offered):
    job = offered(with_backup(request_for("new_cluster")), "cables", "backup_server")
    before = job.workbook

    job.accept()

    assert [(line["Item"], line["Quantity"]) for line in job.workbook] == [
        (line["Item"], line["Quantity"]) for line in before
    ]
    cables = [line for line in job.workbook if "cable" in line["Item"].casefold()]
    assert {line["Group"] for line in cables} <= {"Cables", "You may also need"}
    (server,) = (line for line in job.workbook if line["Item"].startswith("Backup server"))
    assert "ReFS or XFS" in server["Specification"]


def test_rack_table_lists_the_backup_server():
    plan = with_backup(request_for("new_cluster"))

    table = rows(build_plan(plan, check(plan), INFO), "Devices", "Total height (U)")

    assert "Backup server" in [cells["Devices"].text for _, cells in table]
