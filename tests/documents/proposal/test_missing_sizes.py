"""Tests what a proposal says if the size of a VM is not known."""

from dataclasses import replace

from planner.engine.designer.quick_start import quick_start
from tests.documents.proposal.texts import sections, whole


def proposal_with_unsized_vm(**answers):
    plan = quick_start({"vms": "2 x 2/4/100; 1 x 4/8/100", "growth": "10%", **answers})
    unsized = replace(plan.vms[1], vcpus=None, memory_gib=None)
    return whole(sections(replace(plan, vms=(plan.vms[0], unsized))))


def test_buyer_is_warned_and_no_sizing_is_promised():
    found = proposal_with_unsized_vm()

    assert "We still need the processor and memory requirements for one VM." in found
    assert "sized for" not in found
    assert "VMs appear once" not in found


def test_outages_stay_certain():
    found = proposal_with_unsized_vm(nodes=2)

    assert "The entire storage array fails All VMs stop After repair or a restore" in found
    assert "while the other is under maintenance All VMs stop" in found


def test_loss_of_the_pool_during_maintenance_stays_certain():
    found = proposal_with_unsized_vm(nodes=3, storage="S2D")

    assert "while another is under maintenance All VMs stop" in found
