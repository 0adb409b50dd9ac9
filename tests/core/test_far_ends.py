"""A direct cable stays connected when the device or NIC at its far end is renamed."""

from dataclasses import replace

import pytest

from planner.engine.analysis.connections.direct_cables import direct_partners
from planner.engine.core.editing.assumptions import confirm_edited, is_assumed
from planner.engine.core.editing.edit_merge import merge_edits
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.editing.renaming import rename_nics
from planner.engine.core.hardware.far_ends import rename_far_ends
from planner.engine.core.paths import replace_at
from planner.engine.core.running.baseline import renamed_baseline, start_change
from planner.engine.designer.design import design
from planner.engine.designer.questions.identity import with_renamed_nodes
from planner.engine.designer.quick_start import quick_start

FAR_END = ("nodes", 0, "nics", 2, "switch_port")


def suggested(storage="storage_spaces_direct"):
    return quick_start({"nodes": 2, "storage": storage, "storage_cabling": "direct"})


def entered(storage="storage_spaces_direct"):
    return replace(suggested(storage), assumed=())


@pytest.mark.parametrize("names", [("OAK", "ELM"), ("HV02", "HV01"), ("HV02", "HV03")])
def test_entered_cables_follow_renamed_nodes(names):
    plan = entered()

    renamed = design(plan, with_renamed_nodes(plan, names))

    assert len(direct_partners(renamed)) == len(direct_partners(plan)) == 4
    assert renamed.nodes[0].nics[2].switch_port == f"{names[1]} NIC3"


@pytest.mark.parametrize("storage", ["iscsi", "sas"])
def test_entered_cables_follow_a_renamed_array(storage):
    plan = entered(storage)

    renamed = apply_renames(plan, ("storage", "arrays"), "arrays", {"SAN01": "Vault"})

    assert len(direct_partners(renamed)) == len(direct_partners(plan)) == 8
    assert renamed.storage.arrays[0].name == "Vault"


def test_entered_cable_follows_a_renamed_nic():
    plan = replace_at(entered(), ("nodes", 1, "nics", 2, "name"), "SMB 1")

    renamed = rename_nics(plan, [("HV02", "NIC3", "SMB 1")])

    assert [nic.switch_port for nic in renamed.nodes[0].nics[2:]] == ["HV02 SMB 1", "HV02 NIC4"]


@pytest.mark.parametrize(
    ("text", "expected"),
    [("hv02  NIC3", "ELM NIC3"), ("HV020 NIC3", "HV020 NIC3"), ("Panel  7", "Panel  7")],
)
def test_only_whole_names_are_replaced(text, expected):
    renamed = with_renamed_nodes(replace_at(entered(), FAR_END, text), ("OAK", "ELM"))

    assert renamed.nodes[0].nics[2].switch_port == expected


def test_rename_does_not_confirm_a_suggested_cable():
    plan = suggested()

    renamed = confirm_edited(plan, with_renamed_nodes(plan, ("OAK", "ELM")))

    assert is_assumed(renamed, "nodes", "OAK", "nics", "NIC3", "switch_port")


def test_renamed_nodes_merge_with_the_edit_of_a_colleague():
    plan = entered()
    theirs = replace_at(plan, ("nodes", 0, "memory_gib"), 999)

    merged = merge_edits(plan, with_renamed_nodes(plan, ("OAK", "ELM")), theirs, {})

    assert not merged.open
    assert merged.plan == with_renamed_nodes(theirs, ("OAK", "ELM"))


@pytest.mark.parametrize("names_on_cables", [{}, {"OAK": "HV01", "ELM": "HV02"}])
def test_renaming_running_nodes_moves_no_cable(names_on_cables):
    """Earlier versions stored such a change with the former names on its cables."""
    change = start_change(replace(entered(), scenario="existing_cluster"))

    renamed = design(change, with_renamed_nodes(change, ("OAK", "ELM")))
    renamed = rename_far_ends(renamed, names_on_cables)

    for today, planned in zip(renamed_baseline(renamed).nodes, renamed.nodes, strict=True):
        assert today.nics == planned.nics
