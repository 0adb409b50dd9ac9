"""Tests that a proposal's comparisons, dates and risks mean what a buyer takes them to mean."""

import re
from dataclasses import replace

import pytest

from planner.engine.analysis.capacity.volume_space import used_gib_by_volume
from planner.engine.documents.content.blocks import Callout, Figure, Table
from planner.engine.documents.proposal.english.risks import CONSEQUENCE_OF
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers.schema import Duties, Option, Situation
from planner.engine.rules import RULES
from tests.documents.conftest import example
from tests.documents.proposal.texts import INFO, sections, sixty_vms, text_of, whole
from tests.support.offers import offer_for


def test_extended_security_updates_are_not_offered_as_a_way_out_after_they_have_ended():
    plan = replace(example("iscsi-2node-2025"), scenario="hyper_v_migration")

    over, ahead = (
        whole(sections(plan, situation=Situation(support_ends_on=day)))
        for day in ("2023-10-10", "2027-01-12")
    )

    assert "Extended Security Updates ended on 13 October 2026" in over
    assert "extended support agreement" not in over
    assert ["no longer receive" in each for each in (over, ahead)] == [True, False]
    assert "extended support agreement" in ahead


def test_comparison_mentions_offline_vms_after_growth_and_names_the_scarce_resource():
    plans = {"A": sixty_vms(), "B": sixty_vms(nodes=4)}
    tight = {
        key: replace(plan, nodes=tuple(replace(node, memory_gib=gib) for node in plan.nodes))
        for (key, plan), gib in zip(plans.items(), (320, 288), strict=True)
    }

    table = next(e for e in sections(tight)["Comparison of options"] if isinstance(e, Table))

    rows = {row[0].text: [text_of(cell) for cell in row[1:]] for row in table.rows}
    three, four = rows["A server fails while another is under maintenance"]
    assert "restart on the remaining server and others may stay offline" in three
    assert "After the planned growth, this failure would leave some VMs offline" in four
    for cell in rows["Load with one server down"]:
        assert re.search(r"\d+% of (memory|CPU capacity) today, \d+% after growth", cell)


def test_drawing_does_not_count_the_validation_disk_as_a_volume():
    plan = sixty_vms()
    purposes = [each.purpose for each in plan.storage.volumes]

    drawing = next(e for e in sections(plan)["Proposed solution"] if isinstance(e, Figure))

    assert "disk" in purposes
    assert re.search(rf">{purposes.count('csv')}\svolumes?<", drawing.svg)


def test_existing_cluster_is_neither_built_nor_migrated_and_entered_phases_keep_their_total():
    new = example("iscsi-2node-2025")
    existing = replace(new, scenario="existing_cluster")
    stored = offer_for({"A": new})

    text = whole(sections(existing))

    assert existing.is_existing
    assert (
        re.findall(r"[Mm]igrate|Delivery|Build|build plan|failover testing|new servers", text) == []
    )
    before, after = (prepare(stored, {"A": e}, INFO).proposal.totals for e in (new, existing))
    assert before == after


def test_risks_are_described_by_their_consequences_instead_of_rule_titles():
    text = text_of(*sections(example("article-2nic-lab"))["Proposed solution"])

    assert "Some components are single points of failure." in text
    assert RULES["lifecycle.out-of-support"].title not in text
    assert CONSEQUENCE_OF.keys() <= RULES.keys()


def test_license_note_says_how_many_cores_the_packs_cover():
    text = text_of(*sections(example("iscsi-2node-2025"))["Pricing"])

    assert "Each pack covers 16 cores." in text


def test_recommendation_gives_a_reason_instead_of_repeating_when_to_choose_the_option():
    plans = dict.fromkeys("AB", sixty_vms())
    options = (Option(key="A", suits="If you want separate storage"), Option(key="B"))
    longer = tuple(replace(e, days={"A": 1, "B": 2}) for e in offer_for(plans).phases)

    found = sections(plans, options=options, phases=longer)

    (advice,) = (each.text for each in found[""] if isinstance(each, Callout))
    assert "lower purchase price" in advice
    assert "VMs" not in advice  # Both options run the same VMs, so that is no reason.
    assert whole(found).count("you want separate storage") == 1


@pytest.mark.parametrize(
    ("factor", "row"),
    [
        (0.9, "Needs to be expanded from the start"),
        (1.1, "Will need to be expanded for the planned growth"),
        (1.4, "Will need to be expanded to keep enough space free"),
    ],
)
def test_growth_is_not_promised_for_an_option_whose_storage_is_too_small(factor, row):
    roomy = sixty_vms(growth="10%")
    used = used_gib_by_volume(roomy)
    volumes = tuple(
        replace(each, size_gib=round(factor * used[each.name.casefold()]) or each.size_gib)
        for each in roomy.storage.volumes
    )
    tight = replace(roomy, storage=replace(roomy.storage, volumes=volumes))
    promises = "design is sized|sized for growth|available for growth|enough capacity for all VMs"

    both = sections({"A": tight, "B": roomy})

    assert len(re.findall(promises, whole(sections(roomy)))) == 4
    assert re.findall(promises, whole(sections(tight))) == []
    assert len(re.findall(promises, text_of(*both["Comparison of options"]))) == 1
    assert f"The storage in option A {row.lower()}." in text_of(*both[""])


def test_headroom_compares_the_virtual_disks_with_the_volumes():
    text = text_of(*sections(sixty_vms(growth="10%"))["Resilience and capacity"])

    assert "Your virtual disks add up to 5.2 TB today and 6.9 TB after the planned growth." in text


def test_signed_assumptions_cover_power_circuits_and_backups_unless_the_provider_does():
    own = Duties(provider=("Sets up backups for all VMs",))

    usual, provided = (
        text_of(*sections(sixty_vms(), duties=duties)["Assumptions and terms"])
        for duties in (None, own)
    )

    assert "Two separate power circuits are available wherever the servers are located." in usual
    assert "You will set up backups" in usual
    assert "You will set up backups" not in provided


def test_end_of_support_names_windows_only_for_microsofts_own_date():
    plan = replace(sixty_vms(), scenario="hyper_v_migration")
    own, typed = (
        whole(sections(plan, situation=Situation(windows_server="2016", support_ends_on=e)))
        for e in (None, "2027-01-05")
    )

    assert "Support for Windows Server 2016 ends on 12 January 2027" in own
    assert "We plan to migrate" in own
    assert "Support for the software on your current servers ends on 5 January 2027" in typed


def test_witness_row_warns_only_if_a_server_failure_needs_the_witness():
    two, four = (whole(sections(sixty_vms(nodes=count))) for count in (2, 4))

    assert "No interruption, but all VMs may stop if a server also fails" in two
    assert "The witness (the cluster's tiebreaker) fails" in four
    assert "if a server also fails" not in four


def test_network_ports_are_described_only_if_all_servers_have_the_same():
    plan = sixty_vms()
    first, *others = plan.nodes
    mixed = replace(plan, nodes=(replace(first, nics=first.nics[1:]), *others))

    assert re.search(r"Each server has four \d+ Gbit/s network ports\.", whole(sections(plan)))
    assert "Each server has" not in whole(sections(mixed))


def test_pool_capacity_is_given_both_raw_and_usable():
    text = whole(sections(example("s2d-4node-2022")))

    sizes = r"drives hold ([\d.]+) TB, which leaves ([\d.]+) TB of usable capacity"
    raw, usable = map(float, re.search(sizes, text).groups())
    assert raw / 4 < usable < raw / 2


def test_passed_and_open_checks_are_not_presented_as_all_checks():
    plans = (sixty_vms(), example("iscsi-6node-2022"))  # with and without open questions

    assert ["issues so far" in whole(sections(plan)) for plan in plans] == [True, False]


def test_options_that_are_limited_by_different_resources_are_compared_on_both():
    plan = sixty_vms()
    plans = {
        key: replace(plan, nodes=tuple(replace(node, memory_gib=gib) for node in plan.nodes))
        for key, gib in (("A", 320), ("B", 2048))
    }

    table = next(e for e in sections(plans)["Comparison of options"] if isinstance(e, Table))

    _, *cells = next(row for row in table.rows if row[0].text == "Load with one server down")
    assert [re.findall(r"% of (\w+)", text_of(e)) for e in cells] == [["memory", "CPU"]] * 2
