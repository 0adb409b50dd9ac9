"""Tests that each statement in a proposal is backed by a plan value or an analysis result."""

import re
from dataclasses import replace

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.diagrams.cluster import DrawingOptions, draw_cluster
from planner.engine.documents.content.blocks import Table
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.html import document_html
from planner.engine.documents.proposal.english.summary import who_answers
from planner.engine.documents.proposal.preparation import document, prepare, remarks
from planner.engine.offers.schema import (
    Buyer,
    Contact,
    Goal,
    Migration,
    MoveCost,
    MoveWave,
    Offer,
    Option,
    Price,
    Situation,
)
from planner.engine.schema import Certification, Client, Requirement
from tests.analysis.failures.designs import with_arrays
from tests.designs import DESIGNS
from tests.documents.conftest import example
from tests.documents.proposal.jobs import ANSWERS
from tests.documents.proposal.reading import Html
from tests.support.offers import offer_for

pytestmark = pytest.mark.slow

INFO = DocumentInfo(made_on="2026-12-23")

LOCAL = {"storage": "S2D"}


def sections(plans, info=INFO, **changes):
    """Build a proposal, and return the text of each section, keyed by section title.

    The key of the first page is an empty string. ``plans`` is a single plan or a dict of plans by
    option letter, and ``changes`` override fields of the ``Offer``.
    """
    plans = plans if isinstance(plans, dict) else {"A": plans}
    made = document(prepare(replace(offer_for(plans), **changes), plans, info), info)
    return {
        each.title: Html(document_html(replace(made, sections=(each,)))).text
        for each in made.sections
    }


def text(plans, **changes):
    return " ".join(sections(plans, **changes).values())


def test_optional_prices_show_same_decimals_as_included_prices():
    """Optional and included prices read as one column, so all must have two decimal places."""
    plans = {"A": example("iscsi-2node-2025")}
    offer = offer_for(plans)
    training = Price(group="services", name="Training", unit_price_cents=1_250_000, optional=True)
    offer = replace(offer, prices=(*offer.prices, replace(training, quantity={"A": 1})))

    made = document(prepare(offer, plans, INFO), INFO)

    prices = next(each for each in made.sections if each.title == "Pricing")
    cells = [
        row[-1].text for table in prices.body if isinstance(table, Table) for row in table.rows
    ]
    assert "12,500.00" in cells
    assert [each for each in cells if each and each[-3] != "."] == []


def test_unnamed_proposal_options_get_names_that_describe_how_they_differ(assumed):
    """Options need names because the client selects one by name.

    Identical options get no name and are known only by their letter, such as A or B.
    """
    local, fewer = (quick_start({**ANSWERS, **each}) for each in (LOCAL, {"nodes": 2}))

    def names(*plans, first=None):
        plans = dict(zip("AB", plans, strict=True))
        options = (Option(key="A", name=first), Option(key="B"))
        prepared = prepare(replace(offer_for(plans), options=options), plans, INFO)
        return [each.name for each in prepared.proposal.offer.options]

    assert names(assumed, local) == ["Storage array", "Storage Spaces Direct"]
    assert names(assumed, fewer) == ["Three servers", "Two servers"]
    fibre = {**ANSWERS, "storage": "FC"}
    assert names(assumed, quick_start(fibre))[1] == "Fibre Channel storage"
    assert names(assumed, quick_start({**fibre, "nodes": 4})) == [
        "Three servers with iSCSI storage",
        "Four servers with Fibre Channel storage",
    ]
    assert names(assumed, assumed) == [None, None]
    assert names(assumed, local, first="Small") == ["Small", None]


@pytest.fixture(scope="module")
def assumed():
    """Return a plan from the quick start, which fills in most values as unconfirmed assumptions."""
    return quick_start(ANSWERS)


def test_solution_has_the_cluster_drawing_for_buyers():
    plan = example("iscsi-2node-2025")

    solution = sections(plan)["Proposed solution"]

    assert draw_cluster(plan, DrawingOptions(anonymous=True)).description in solution
    assert "11 VMs with Windows Server 2025: DC01, DHCP01" in solution
    assert "HV01" not in solution


def test_described_environment_introduces_the_solution():
    found = sections(example("iscsi-2node-2025"), situation=Situation(text=("Two old hosts.",)))

    assert "Two old hosts." in found["Proposed solution"]


def test_proposal_without_a_client_name_says_who_it_is_from():
    plans = {"A": replace(example("iscsi-2node-2025"), client=Client())}

    made = document(prepare(offer_for(plans), plans, INFO), INFO)

    assert made.footer == "Proposal from Fabrikam IT. Confidential."


def test_first_page_explains_why_design_is_unsupported():
    lab = sections(example("article-2nic-lab"))[""]

    assert "Not supported by Microsoft" in lab
    assert (
        "not covered by vendor support because of the following issue: Component not certified."
        in lab
    )
    assert (
        "Windows Server 2008 R2 ended on 14 January 2020. This design is intended for a "
        "lab environment."
    ) in lab
    assert "Not supported" not in text(example("iscsi-6node-2022"))


def test_design_review_mentions_open_details(assumed):
    found = text(assumed)

    facts = prepare(offer_for({"A": assumed}), {"A": assumed}, INFO).proposal.best
    assert facts.report.question_count > 10
    assert "We have yet to confirm some details" in found


def test_proposal_claims_certification_only_for_verified_hardware():
    plan = example("s2d-4node-2022")
    assert "servers and network adapters are certified" in text(plan)

    unknown = replace(plan.nodes[0], certification=None)
    plan = replace(plan, nodes=(unknown, *plan.nodes[1:]))
    assert "network adapters are certified" in text(plan)

    refused = Certification(status="not_certified")
    nics = tuple(replace(nic, certification=refused) for nic in unknown.nics)
    plan = replace(plan, nodes=(replace(unknown, nics=nics), *plan.nodes[1:]))
    assert " are certified" not in text(plan)


def test_proposal_omits_assumed_vm_names_and_guest_os(assumed):
    found = text(assumed)

    assert "to host 22 virtual machines" in found
    assert [vm.name for vm in assumed.vms if vm.name in found] == []
    assert "Operating system" not in found
    assert "SQL01" in text(example("iscsi-6node-2022"))


def test_proposal_warns_if_security_updates_end_before_project_is_completed():
    found = text(example("file-server-2016"))

    assert "end on 12 January 2027, before the project is due to be completed" in found
    assert "will provide security updates" not in found
    assert "All servers are fully patched" not in found
    assert "will provide security updates for Windows Server 2022 until 14 October 2031" in text(
        example("s2d-4node-2022")
    )


def test_proposal_omits_goals_that_plan_does_not_meet():
    plan = example("half-done-2019")
    stored = (
        Goal(goal="VMs restart after a server failure"),
        Goal(goal="Lunch is served"),
    )

    assert "All servers are fully patched" in text(plan)
    for found in (text(plan), text(plan, goals=stored)):
        assert "VMs restart after a server failure" not in found
    assert "Lunch is served" in found


def test_proposal_rates_each_option_against_client_requirements():
    demands = (
        Requirement(name="No weak spot", measure="redundancy", said_by="Ann", said_on="2026-11-12"),
        Requirement(name="Restore in 4 hours", met=True, evidence="Test of 3 December"),
    )
    weak = replace(example("article-3nic-iscsi"), requirements=demands)
    plans = {"A": weak, "B": example("iscsi-2node-2025")}
    standard, own = Goal(goal="All servers are fully patched"), Goal(goal="Lunch is served")
    options = (Option(key="A"), Option(key="B"))

    pages = sections(plans, options=options, goals=(standard, own))

    asked = " ".join(pages["Your requirements"].split())
    assert (
        "R1 No weak spotRequested by Ann on 12 Nov"
        "Not metIf a network switch fails, users cannot reach any VM"
    ) in asked
    assert "MetFor example, if a server fails, the affected VMs restart on the other" in asked
    assert (
        "R2 Restore in 4 hoursMetTest of 3 DecemberOpenThis will be verified by testing"
    ) in asked
    assert standard.goal not in " ".join(pages.values())
    assert own.goal in pages["Project plan"]
    assert "Your requirements" not in sections(plans["B"])


def test_proposal_promises_only_failure_tests_that_are_in_the_build_plan():
    found = text(example("two-sites-2019"))

    said = re.search(r"we will test how the platform handles ([^.]+) failures\.", found)[1]
    assert said == "cable, switch, storage controller, server and witness"
    assert "handles cable, server and witness failures." in text(example("article-2nic-lab"))


def test_proposal_states_its_acceptance_clause_and_working_hours_clause_only_once(assumed):
    former = (
        "A system may stop for up to 30 minutes when it moves, outside office hours.",
        "We work on weekdays between 8:00 and 18:00.",
    )
    for found in (text(assumed), text(assumed, assumptions=former)):
        assert found.count("Our working hours are 8:00 to 18:00 on weekdays.") == 1
        assert "30 minutes" not in found
        assert "office hours" not in found
        assert found.count("accept the work") == 1


def test_proposal_adds_caveat_to_no_interruption_claim_if_power_feeds_are_only_assumed(assumed):
    assert "No interruption, assuming two independent power feeds" in text(assumed)
    assert "assuming two independent power feeds" not in text(example("iscsi-6node-2022"))


def test_proposal_states_years_of_growth_and_shows_storage_in_tb_if_entered_in_tb(assumed):
    found = text(assumed)

    assert "33% over three years" in found
    assert "40 TB" in found
    assert "TiB" not in found


@pytest.mark.parametrize("percent_per_year", [5e-324, 1e-310, 1e-300, 1e-20])
def test_proposal_omits_number_of_years_of_growth_when_yearly_growth_is_negligible(
    assumed, percent_per_year
):
    capacity = replace(assumed.capacity, growth_percent_per_year=percent_per_year)

    found = text(replace(assumed, capacity=capacity))

    assert "33%" in found
    assert "33% over " not in found


def test_proposal_lists_vms_that_cannot_be_migrated():
    waves = (MoveWave(name="Pilot", day="2027-01-21", systems=4, downtime="up to 33 h"),)
    move = Migration(waves=waves, blocked=("XP01: Windows XP",))

    found = text(example("iscsi-6node-2022"), migration=move)

    assert "VMs cannot be migrated in their current state: XP01: Windows XP" in found
    assert "up to 33 h" in found
    assert "All VMs scheduled for migration are running on the new servers." in found


def test_site_and_array_failures_are_recovered_from_replica():
    found = text(with_arrays(example("two-sites-2019"), automatic_failover=False))

    room, storage = (
        re.search(rf"One of the two {kind}.*?(After failover to the replica|After repair)", found)[
            1
        ]
        for kind in ("rooms", "storage arrays")
    )
    assert room == storage == "After failover to the replica"


def test_costlier_option_is_recommended_only_with_stated_reason():
    strong = example("iscsi-6node-2022")
    plans = {"A": strong, "B": strong}
    offer = offer_for(plans)
    cheaper = tuple(replace(each, days={**each.days, "B": 1}) for each in offer.phases)

    found = text(plans, phases=cheaper)
    *_, remark = remarks(offer, prepare(replace(offer, phases=cheaper), plans, INFO))

    assert "We recommend" not in found
    assert "(recommended)" not in found
    assert remark.startswith("Another option costs less than option A")
    options = (Option(key="A", name="Own", suits="If you know its vendor"), offer.options[1])
    found = text(plans, phases=cheaper, options=options)
    assert "We recommend option A" in found
    assert "Option A is the better choice if you know its vendor." in found


def test_signature_line_names_only_explicitly_entered_signatory():
    plan = example("file-server-2016")
    assert plan.client.contact

    assert text(plan).count("Name and signature") == 2
    assert "Authorized signatory: Ida Berg" in text(plan, client=Buyer(signatory="Ida Berg"))


def test_open_questions_are_listed_with_their_owner():
    found = text(example("two-sites-2019"))

    assert "is connected to power (at worst, all VMs stop)To be confirmed" in found
    assert "Where is the equipment installed, and how is it powered?Your facilities team" in found


def test_open_questions_remain_when_resilience_chapter_is_omitted():
    plan = example("two-sites-2019")
    info = replace(INFO, left_out=("resilience", "prices"))

    made = document(prepare(offer_for({"A": plan}), {"A": plan}, info), info)

    assert [each.title for each in made.sections] == [
        *("", "Proposed solution", "Pricing", "Project plan", "Assumptions and terms"),
        "Order form",
    ]
    assert "Where is the equipment installed, and how is it powered?" in repr(made.sections[-3])


def test_start_date_before_offer_expiry_stays_and_gets_a_remark():
    plan = example("iscsi-6node-2022")
    offer = replace(offer_for({"A": plan}), start_on="2027-01-04", valid_until="2027-01-22")

    prepared = prepare(offer, {"A": plan}, INFO)

    assert prepared.proposal.offer.start_on == "2027-01-04"
    assert [*remarks(offer, prepared)] == [
        "The price excludes 40 cables. Enter a price for anything that you supply",
        (
            "Work starts on 4 January 2027, but the client has until 22 January 2027 to decide. "
            "Shorten the validity, or enter a later start"
        ),
    ]


def test_hardware_summary_gives_quantity_and_per_unit_capacity():
    found = text(example("fc-8node-2025"))
    assert "two HPE Alletra 9060 storage arrays, each with 110 TB of usable capacity." in found

    plan = example("iscsi-2node-2025")
    array = replace(plan.storage.arrays[0], vendor=None, model=None)
    arrays = (array, replace(array, name="Second"))
    nodes = (plan.nodes[0], replace(plan.nodes[1], vendor=None, model=None))
    plan = replace(plan, nodes=nodes, storage=replace(plan.storage, arrays=arrays))
    assert "two storage arrays, each with 66 TB" in text(plan)
    assert "one Dell PowerEdge R660 server with 32 Xeon Gold 6426Y cores" in text(plan)
    assert "one server with 32 Xeon Gold 6426Y cores" in text(plan)


def test_first_page_of_proposal_shows_completion_date_instead_of_duration_in_weeks():
    plan = example("iscsi-2node-2025")
    day = prepare(offer_for({"A": plan}), {"A": plan}, INFO).proposal.calendar.end

    page = sections(plan)[""]
    assert f"{day:%-d %B %Y}Planned completion" in page.replace("\u00a0", " ")
    assert "weeks" not in page


@pytest.mark.parametrize(
    ("names", "said"),
    [
        (
            ["Pilot", "Rest"],
            "migrate your 20 VMs in two waves, finishing on 8 April 2027. The first",
        ),
        (["SQL", "Rest"], "migrate your 20 VMs in two waves, finishing on 8 April 2027. We will"),
        (["Pilot"], "migrate your 10 VMs on 1 April 2027. We will convert each VM"),
    ],
)
def test_migration_text_describes_pilot_only_if_first_wave_is_pilot(names, said):
    plan = example("iscsi-2node-2025")
    waves = tuple(
        MoveWave(name=name, day=f"2027-04-0{1 + 7 * index}", systems=10)
        for index, name in enumerate(names)
    )

    assert said in text(plan, migration=Migration(waves=waves))


def test_sentence_on_when_migration_pays_off_names_option_if_proposal_has_several():
    cost = MoveCost(item="VMware", amounts_cents=(60_000_000, 0, 100_000_000, 0))
    moved = Migration(currency="EUR", costs=(cost,))
    plan = example("iscsi-2node-2025")

    assert "Migration breaks even in month" in text(plan, migration=moved)
    assert "Migration to option A breaks even in month" in text(
        {"A": plan, "B": plan}, migration=moved
    )


def test_single_server_proposal_does_not_mention_other_servers():
    plan = example("iscsi-2node-2025")
    found = text(replace(plan, nodes=plan.nodes[:1]))

    assert "If the server fails, your VMs will be unavailable until it is repaired." in found
    assert "The server failsAll VMs stop" in found
    for said in ("another is", "other server", "remaining server", "A server fails"):
        assert said not in found


def test_proposal_names_post_upgrade_windows_version_and_mentions_array_used_with_s2d():
    upgraded = text(DESIGNS["upgrading_2019"]())
    assert "The servers run Windows Server 2019 Datacenter," in upgraded
    assert "certified for Windows Server 2019." in upgraded
    assert "Support ends soon" not in upgraded

    mixed = text(DESIGNS["pool_and_san_2025"]())
    assert (
        "The platform also includes one Dell PowerStore 1200T storage array with 32.2 TB" in mixed
    )
    assert "No separate storage array" not in mixed

    assert "The servers run Hyper-V Server 2019." in text(DESIGNS["free_hypervisor_2019"]())


def test_drawing_numbers_fibre_channel_switches_separately():
    found = draw_cluster(example("article-fc"), DrawingOptions(anonymous=True))

    assert "FC switch 1" in str(found)


def test_proposal_is_addressed_to_the_plans_contact_unless_it_names_a_signatory():
    plan = example("file-server-2016")

    assert f"{plan.client.contact}, {plan.client.name}" in text(plan)
    assert plan.client.contact not in text(plan, client=Buyer(signatory="Sam Ito"))


def test_abbreviated_tax_and_nameless_contact_are_not_doubled():
    contact = Contact(name="sam@example.com", email="sam@example.com")
    offer = Offer(tax_name="MwSt.")
    offer = replace(offer, provider=replace(offer.provider, contacts=(contact,)))

    assert offer.tax == "MwSt"
    assert who_answers(offer).count(contact.email) == 1
