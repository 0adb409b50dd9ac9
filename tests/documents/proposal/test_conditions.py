"""Tests that a proposal promises only what its prices and its design deliver."""

from dataclasses import replace

import pytest

from planner.cli.capacity import capacity_lines
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.proposal.english.prices import prices
from planner.engine.documents.proposal.english.standard_texts import TEXTS
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.hardware_prices import with_pieces
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.schema import Contact, Option, Provider
from planner.engine.rules import check
from planner.engine.schema import RecoveryGroup, Requirement
from tests.documents.conftest import example
from tests.documents.proposal.texts import INFO, sections, sixty_vms, text_of, whole
from tests.support.offers import TODAY, offer_for

PLAN = example("iscsi-2node-2025")


@pytest.mark.parametrize("method", ["hyper_v_replica", "array", "azure", "backup"])
def test_recovery_elsewhere_is_met_only_with_systems_that_the_price_does_not_include(method):
    group = RecoveryGroup(
        name="All",
        lost_minutes=20_000,
        down_hours=72,
        method=method,
        target="Clinic",
        changed_gib_per_day=1,
        line_mbps=500,
    )
    asked = (Requirement(name="Recovery", measure="recovery"),)

    found = whole(sections(replace(PLAN, recovery=(group,), requirements=asked)))

    assert "(target: Clinic)" in found
    if method == "hyper_v_replica":
        assert "You will provide the recovery host" in found
    else:
        assert "Disaster recovery systems, licenses, links, setup and tests not listed" in found
    assert "VMs start at the recovery site" not in found


def test_first_page_names_unmet_requirements_and_the_options():
    asked = (Requirement(name="Patching", measure="maintenance_failure"),)
    plans = {"A": replace(PLAN, requirements=asked), "B": sixty_vms(nodes=5)}
    options = (Option(key="A", name="Small"), Option(key="B", name="Large"))

    found = sections(plans, options=options)

    assert "Not met" in text_of(*found["Your requirements"])
    assert "Option A does not meet your requirement R1." in whole(found)
    assert "Option B does not meet" not in whole(found)
    assert "Option B: Large" in text_of(*found[""])


@pytest.mark.parametrize(("kind", "is_marked"), [("storage", True), ("licences", False)])
def test_item_at_a_price_of_zero_is_not_promised_as_new(kind, is_marked):
    plans = {"A": PLAN}
    offer = with_pieces(offer_for(plans), plans, TEXTS)
    lines = tuple(
        replace(each, unit_price_cents=0) if each.piece and each.piece.kind == kind else each
        for each in offer.prices
    )
    earlier = replace(offer, prices=lines)

    sent = prepare(earlier, plans, INFO).proposal

    assert ("(provided by you)" in text_of(*prices(sent))) == is_marked
    assert "provided by you" not in text_of(*prices(Proposal(earlier, {})))
    assert sent.offer.duties.provider[0].endswith("except for any that you provide")


def test_contact_is_no_signatory_and_vat_of_zero_is_not_added():
    provider = Provider(name="Pennine", contacts=(Contact(name="Sam Holt"),))

    found = whole(sections(PLAN, provider=provider, vat_percent=0))
    taxed = whole(sections(PLAN, vat_percent=20))

    assert "signatory: Sam Holt" not in found
    for tax_row in ("VAT (", "including VAT"):
        assert tax_row in taxed
        assert tax_row not in found


def test_standard_licenses_state_the_vms_that_they_allow_for():
    vm = replace(PLAN.vms[0], count=6, memory_gib=2, vcpus=1, guest_os="Windows Server 2025")
    capacity = replace(PLAN.capacity, growth_percent=34)

    found = whole(sections(replace(PLAN, edition="standard", vms=(vm,), capacity=capacity)))

    assert "needs to run more than six Windows Server VMs, or eight after the planned" in found


def test_volumes_for_the_vms_exclude_the_witness_and_the_spare_disk():
    answers = {"storage": "iSCSI", "vms": "2 x 2/4/100"}
    plan = quick_start(answers)
    sizes = dict.fromkeys(("csv", "witness", "disk"), 0)
    for volume in plan.storage.volumes:
        sizes[volume.purpose] += volume.size_gib
    assert sizes["csv"] < 1000
    assert min(sizes.values()) > 0

    assert Facts(plan, check(plan), TODAY, TODAY).volumes_gib == sizes["csv"]


def test_hardware_without_a_model_is_not_called_certified():
    found = whole(sections(quick_start({"certification": "server certified, NIC certified"})))

    assert "The servers and network adapters will be models that are certified" in found


def test_equal_protection_is_claimed_only_for_the_failures_that_are_compared():
    """Only the larger cluster survives the simultaneous loss of two servers."""
    plans = {
        key: quick_start({"nodes": n, "vms": "2 x 2/4/100"}) for key, n in (("A", 3), ("B", 4))
    }

    found = whole(sections(plans, recommended="B"))

    assert "less than option B and offers the same protection if one server or the" in found


def test_every_option_lists_its_servers_before_a_switch_that_the_options_share():
    plans = {"A": quick_start({}), "B": quick_start({"vms": "2 x 2/4/100"})}

    kinds = [line.piece.kind for line in offer_for(plans).prices if line.quantity.get("B")]

    assert kinds == ["server", "storage", "switch", "licences"]


def test_capacity_command_agrees_that_the_vcpu_limit_stops_no_vm():
    roomy = sixty_vms()
    plan = replace(roomy, capacity=replace(roomy.capacity, vcpus_per_core_limit=1))

    lines = "\n".join(capacity_lines(plan, placement_tolerance(plan)))

    assert "the limit on vCPUs per core is exceeded. All VMs can run" in lines
    assert "VMs that do not fit" not in lines


def test_mixed_port_speeds_state_the_card_layout_that_the_redundancy_depends_on():
    spread = "Each type of network port is spread across separate cards"

    assert spread in whole(sections(quick_start({"nics": "2 x 10, 2 x 25"})))
    assert spread not in whole(sections(quick_start({"nics": "4 x 25"})))


def test_new_vms_come_without_applications_and_data():
    assert "Installation of applications in the new VMs" in whole(sections(quick_start({})))
