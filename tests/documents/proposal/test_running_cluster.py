"""Tests that a proposal for the client's running hardware describes that job and no other."""

import re
from dataclasses import replace

import openpyxl
import pytest

import clusterwright
from planner import cli
from planner.engine import plan_json
from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change, without_baseline
from planner.engine.designer.changes.planned_changes import (
    add_node,
    replace_array,
    replace_servers,
    upgrade_windows,
    with_version,
)
from planner.engine.documents.proposal.english.change_downtime import client_downtime
from planner.engine.documents.proposal.english.opening import suggested_opening, title
from planner.engine.documents.proposal.preparation import prepare, remarks
from planner.engine.offers import offer_json
from planner.engine.offers.schema import Offer, Option, Phase, Price
from planner.engine.rules import Level
from planner.web.links.proposal_news import proposal_news
from tests.documents.change_steps.changes import sound
from tests.documents.change_steps.reading import first_page, printed
from tests.documents.proposal.owned_clusters import OWNED, first_table, improved, prepared, today
from tests.documents.proposal.reading import plain
from tests.documents.proposal.texts import INFO, sections, text_of, whole
from tests.support.kept_hosts import fully_validated
from tests.support.offers import offer_for
from tests.support.projects import with_node

pytestmark = pytest.mark.slow

NEW_CLUSTER_PHRASES = (
    r"new (Hyper-V )?(platform|cluster)|build plan|Builds the|agreed VMs|go.live|be erased"
)


def test_first_page_says_what_each_change_prevents_and_what_remains():
    page = sections(improved())[""]

    assert "".join(page[0].text) == (
        "Today, all 14 of your virtual machines can stop if a switch fails. We propose a second "
        "switch, two network cards and more memory, with no planned downtime."
    )
    assert first_table(page) == {
        "A switch fails": ["All VMs can stop.", "A second switch", "All VMs keep running."],
        "A card or cable fails": [
            "Users can lose access.",
            "Two network cards",
            "All VMs keep running.",
        ],
        "A server fails": ["Some VMs stay down.", "More memory", "Affected VMs restart."],
    }
    assert "all VMs can still stop if the entire storage fails" in text_of(*page)
    assert "no additional Windows Server licenses" in text_of(*page)


@pytest.mark.parametrize(
    ("change", "expected_title", "has_delivery"),
    [
        (add_node, "Expanding your Hyper-V cluster", True),
        (replace_servers, "Replacing your Hyper-V servers", True),
        (replace_array, "Replacing your cluster's storage", True),
        (upgrade_windows, "Upgrading to Windows Server 2025", False),
        (with_node("HD-HV2", memory_gib=512), "Changes to your Hyper-V cluster", True),
    ],
)
def test_title_schedule_and_downtime_follow_the_change(change, expected_title, has_delivery):
    plan = change(start_change(without_baseline(improved())))

    proposal, chapters = prepared(plan).proposal, sections(plan)

    work = change_plan(plan)
    assert title(proposal) == expected_title
    assert bool(proposal.calendar.delivery) == has_delivery
    assert client_downtime(work) in text_of(*chapters["Proposed changes"])
    may_need_restart = change is replace_servers  # on the new processors
    is_promised = work.downtime == "none" and not may_need_restart
    assert ("no planned downtime" in text_of(*chapters[""])) == is_promised
    assert ("Removal and disposal" in whole(chapters)) == expected_title.startswith("Replacing")
    assert not re.search(NEW_CLUSTER_PHRASES, whole(chapters))
    days = sum(phase.days.get("A", 0) for phase in proposal.offer.phases)
    attended = sum(task.attended_minutes for task in work.tasks)
    assert attended / 360 < days <= attended / 360 + 2


@pytest.mark.parametrize(
    ("change", "made_on", "opening"),
    [
        (replace_servers, "2027-01-04", "Today, your cluster runs"),
        (replace_array, "2027-01-04", "Today, your cluster runs"),
        (replace_servers, "2031-01-06", "Your cluster runs Windows Server 2022, whose"),
        (upgrade_windows, "2027-01-04", "Your cluster runs Windows Server 2022, whose"),
    ],
)
def test_distant_end_of_support_is_no_reason_for_new_hardware(change, made_on, opening):
    plan = with_version(change(start_change(without_baseline(improved()))), "2025")

    proposal = prepare(Offer(), {"A": plan}, replace(INFO, made_on=made_on)).proposal

    assert suggested_opening(proposal).startswith(opening)


def test_partial_repair_names_the_faults_that_remain():
    chapters = sections(add_node(today()))

    effects, findings = first_table(chapters[""]), first_table(chapters["Proposed changes"])
    assert "If a network switch fails, all VMs stop." in text_of(*chapters[""])
    assert effects["A card or cable fails"][2] == "Affected VMs restart."
    assert findings["If LAN-A fails, the cluster stops"] == ["Remains"]
    assert findings["Not enough memory after a node failure"] == ["Resolved"]
    assert "no additional Windows Server licenses" not in whole(chapters)


def test_clearing_a_value_resolves_nothing():
    chapters = sections(with_node("HD-HV2", memory_gib=None)(start_change(today())))

    findings = first_table(chapters["Proposed changes"])
    assert findings["Not enough memory after a node failure"] == ["To be confirmed"]
    assert first_table(chapters[""])["A server fails"][2] == "Not yet confirmed"


def test_vms_that_must_stop_are_announced_on_the_first_page():
    plan = improved(servers=("Fabrikam R2, Intel, 2 x 16 cores, 128 GB",) * 2)

    assert change_plan(plan).downtime == "some"
    page = text_of(*sections(plan)[""])
    assert "Some VMs of your choice stop for about" in page
    assert not re.search(r"task \d", page)


@pytest.mark.parametrize("answers", [{}, OWNED], ids=["running", "new on owned hardware"])
def test_only_purchases_are_priced_and_only_a_new_cluster_erases_servers(answers):
    plan = improved(domain_controllers="inside", **answers)

    chapters, proposal = sections(plan), prepared(plan).proposal

    rows = first_table(chapters["Pricing"])
    assert not [name for name, cells in rows.items() if "0.00" in cells or "server with" in name]
    assert {line.name for line in clusterwright.price(plan, {}).lines} <= {
        plain(name) for name in rows
    }
    assert proposal.calendar.delivery
    assert any("domain controller" in text for text in proposal.offer.exclusions)
    assert ("Your two servers will be erased" in text_of(*chapters[""])) == bool(answers)
    assert ("Hardware provided by you: " in whole(chapters)) == bool(answers)


def test_domain_controller_is_excluded_until_it_is_priced():
    plan = improved(domain_controllers="inside")
    server = Price(
        group="hardware", name="Domain controller", unit_price_cents=1, quantity={"A": 1}
    )

    def mentions(*prices):
        offer = prepared(plan, prices=prices).proposal.offer
        return [text for text in (*offer.price_notes, *offer.exclusions) if "controller" in text]

    assert "not included" in mentions()[0]
    assert "unless you order the optional item" in mentions(replace(server, optional=True))[1]
    assert mentions(server) == []


def test_assessment_sells_only_work_and_gives_no_results():
    chapters = sections(today())

    assert title(prepared(today()).proposal) == "Assessing your Hyper-V cluster"
    assert list(first_table(chapters["Pricing"]))[:2] == ["Services", "Phase 1: Assessment"]
    assert not re.search(f"{NEW_CLUSTER_PHRASES}|deliver|licens|VMs stop", whole(chapters))


def test_only_a_blocker_that_the_change_introduces_prevents_the_proposal():
    break_cluster = with_node("HD-HV2", windows_server="2012")
    broken = break_cluster(today())

    def is_blocked(plan):
        result = prepared(plan)
        assert result.proposal.best.report.at(Level.BLOCKER)
        return any(obstacle.kind == "blocker" for obstacle in result.obstacles)

    repair = with_node("HD-HV2", memory_gib=384)(start_change(broken))
    assert is_blocked(break_cluster(start_change(today())))
    assert not is_blocked(broken)
    assert not is_blocked(repair)
    assert "Serious faults remain" in text_of(*sections(repair)[""])


def test_unchanged_option_has_no_items_and_is_pointed_out():
    result = prepared(start_change(today()))

    assert [price.reason for price in result.proposal.open] == ["work"]
    assert list(remarks(Offer(), result)) == ["Option A does not change the cluster yet"]


def test_no_days_are_added_to_a_fixed_fee():
    fee = Price(group="services", name="Upgrade", unit_price_cents=100, quantity={"A": 1})

    assert not any(
        phase.days for phase in prepared(improved(), prices=(fee,)).proposal.offer.phases
    )


def test_command_leaves_today_out_of_the_options(tmp_path, capsys, monkeypatch):
    monkeypatch.setattr("django.utils.log.configure_logging", lambda *_given: None)
    monkeypatch.chdir(tmp_path)
    plans = {"A": today(), "B": improved()}
    for key, plan in plans.items():
        (tmp_path / key).write_text(plan_json.dumps(plan))
    offer = offer_for(plans, options=tuple(Option(key=key, plan=key) for key in plans))
    (tmp_path / "offer.json").write_text(offer_json.dumps(offer))

    assert cli.main(["proposal", "--offer", "offer.json", "-o", "out.xlsx"]) == 0

    assert "option A: left out" in capsys.readouterr().err
    cells = [cell for row in openpyxl.load_workbook("out.xlsx").active.values for cell in row]
    assert "Quantity" in cells
    assert "Quantity A" not in cells


def test_returning_client_is_told_about_new_downtime_and_another_job():
    assessment, repair, expansion = (
        prepared(plan).proposal
        for plan in (today(), improved(), fully_validated(add_node(today())))
    )

    assert "proposes changes" in proposal_news(assessment, repair)[0]
    assert "The downtime has changed" in " ".join(proposal_news(repair, expansion))
    assert "downtime" not in " ".join(proposal_news(repair, repair))


def test_options_with_the_same_findings_share_one_table():
    plans = {"A": improved(), "B": improved(), "C": start_change(today())}

    text = text_of(*sections(plans)["Proposed changes"])

    assert re.findall(r"Technical findings in (options A and B|option .)", text) == [
        "options A and B",
        "option C",
    ]


@pytest.mark.parametrize(
    ("model", "compatibility", "may_refuse"),
    [
        ("Intel Xeon Gold 6526Y", False, True),
        ("Intel Xeon Gold 6526Y", True, False),
        ("Intel Xeon Silver 4214", False, False),
    ],
)
def test_client_and_engineer_get_the_same_processor_caveat(model, compatibility, may_refuse):
    old = with_value(sound(), "nodes/*/processor/model", "Intel Xeon Silver 4214")
    old = with_value(old, "live_migration/processor_compatibility", compatibility)
    plan = with_value(replace_servers(old), "nodes/*/processor/model", model)

    chapters = sections(plan)

    for text in (text_of(*chapters[""]), first_page(plan), printed(plan, "remove_node")):
        assert ("needs a short shutdown" in text) == may_refuse
    assert ("shutdown to move back" in whole(chapters)) == may_refuse
    assert ("in both directions" in whole(chapters)) != may_refuse


def test_drawings_use_the_names_that_the_tasks_use():
    before, after = map(repr, sections(improved())["Proposed changes"][0].panels)

    assert "HD-HV1" in before
    assert "LAN-B" in after


def test_default_schedule_allows_for_the_trial_without_billing_it():
    plan = upgrade_windows(sound())
    phase = Phase(name="Implementation", days={"A": 2})

    (planned,) = prepared(plan, phases=(phase,)).proposal.phases

    assert (planned.end - planned.start).days == 7
    assert planned.phase.days == {"A": 2}
    assert "A trial of a few days comes before task 4" in whole(sections(plan))


@pytest.mark.parametrize(("size_gib", "is_relieved"), [(6000, True), (4010, False)])
def test_first_page_gives_a_full_volume_as_a_reason_if_it_is_relieved(size_gib, is_relieved):
    volume = "storage/volumes/*"
    full = with_value(with_value(today(), f"{volume}/size_gib", 4000), f"{volume}/used_gib", 3900)

    page = sections(with_value(start_change(full), f"{volume}/size_gib", size_gib))[""]

    assert ("short of space" in text_of(page[0])) == is_relieved
    assert ("Free space for VMs" in first_table(page)) == is_relieved
