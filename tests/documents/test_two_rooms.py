"""Tests for what the documents say about a cluster in two rooms."""

from planner.engine.core.paths import with_value
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.reasoning.room_failures import room_outcomes
from planner.engine.documents.prerequisites.switch_links import links_and_uplinks
from planner.engine.documents.proposal.english.site_conditions import site_proviso
from planner.engine.offers.bill_of_materials import bill_of_materials


def test_only_array_makes_the_rooms_unequal():
    assert room_outcomes(quick_start({"rooms": ["North", "South"], "arrays": 1})) == (
        "If North fails, all VMs lose their storage and stop.",
        "If South fails, its VMs restart in the other room.",
        "If the rooms lose contact, in the worst case all VMs lose their storage and stop.",
    )


def test_proposal_states_automatic_failover_as_a_condition_until_it_is_confirmed():
    confirmed = quick_start({"rooms": 2, "array_failover": "automatic"})

    assert "automatically" in site_proviso(quick_start({"rooms": 2}))
    assert "automatically" not in site_proviso(confirmed)


def test_network_team_is_told_how_to_break_the_ring():
    def sheet(**answers):
        return str(list(links_and_uplinks(quick_start({"rooms": 2, **answers}))))

    assert "only one link of the ring" in sheet()
    assert "form a ring" not in sheet(switches=1)


def test_replication_license_is_ordered_only_with_a_new_mirror():
    def has_license(**answers):
        lines = bill_of_materials(quick_start({"rooms": 2, **answers}))
        return "Array replication license" in [line.item for line in lines]

    assert has_license()
    assert not has_license(arrays=1)
    assert not has_license(owned="storage")


def test_order_list_does_not_call_the_rooms_sites():
    lines = bill_of_materials(quick_start({"rooms": 2}))
    text = " ".join(f"{line.specification} {line.remark} {line.brief}" for line in lines)

    assert "links between rooms" in text
    assert "switches in different rooms" in text
    assert "site" not in text


def test_order_list_keeps_the_word_site_for_storage_replica():
    plan = with_value(
        quick_start({"rooms": 2}), "storage/arrays/*/replicated_by", "storage_replica"
    )
    text = " ".join(line.specification for line in bill_of_materials(plan))

    assert "links between sites" in text
    assert "switches in different sites" in text
