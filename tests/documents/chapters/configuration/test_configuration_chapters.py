"""Tests for the chapters on nodes, host networking, storage, settings and VMs."""

import re
from dataclasses import replace

from planner.engine.analysis.network_atc import intents
from planner.engine.designer.quick_start import quick_start
from planner.engine.diagrams.text import ELLIPSIS
from planner.engine.documents.chapters.configuration.iscsi_sessions import expected_paths
from planner.engine.documents.chapters.configuration.nodes import nodes
from planner.engine.documents.chapters.configuration.settings import settings
from planner.engine.documents.chapters.configuration.storage_layout import storage_layout
from planner.engine.documents.chapters.configuration.vms import MAX_ROWS, vms
from planner.engine.documents.chapters.configuration.wiring import wiring
from planner.engine.documents.content.blocks import Figure, Heading, Table, TableCell
from planner.engine.documents.content.lean import fit_columns, lean
from tests.documents.chapters.configuration.reading import printed_text
from tests.documents.corpus import for_distinct_plans, plan_named, random_answers, texts_of
from tests.support.switches import without_links

CONVERGED = plan_named("example:iscsi-2node-2025")
OLD = plan_named("example:article-3nic-iscsi")


def a_table(headers, *rows):
    headings = tuple(Heading(header, 10, "text") for header in headers)
    return Table("", headings, tuple(tuple(map(TableCell, row)) for row in rows))


@for_distinct_plans
def test_chapters_have_no_single_column_or_cut_off_label(name):
    plan = plan_named(name)

    for chapter in filter(None, (f(plan) for f in (nodes, wiring, storage_layout, settings, vms))):
        assert all(len(each.headings) > 1 for each in chapter if isinstance(each, Table))
        drawn = "".join(each.svg for each in chapter if isinstance(each, Figure))
        assert f"{ELLIPSIS}</text>" not in drawn


def test_virtual_switch_is_created_unshared_and_then_gets_named_virtual_nics():
    assert (
        "Shared with the management OS: Yes, through virtual NICs named Management, Cluster and "
        "Live Migration. Create the switch with AllowManagementOS set to false, and then add the "
        "virtual NICs."
    ) in printed_text(CONVERGED)


def test_vms_and_host_diagram_use_the_switch_name_that_network_atc_assigns():
    plan = replace(CONVERGED, network_setup="network_atc")
    name = intents(plan)[0].switch_name

    assert name in texts_of(vms(plan))
    assert plan.virtual_switches[0].name not in texts_of(vms(plan))
    assert any(f">{name}</text>" in each.svg for each in wiring(plan) if isinstance(each, Figure))
    assert "Bandwidth weight" not in printed_text(plan)


def test_windows_server_2008_r2_gets_no_setting_of_later_versions():
    migration = replace(OLD.live_migration, authentication="kerberos", performance="smb")
    plan = replace(OLD, live_migration=migration, host=replace(OLD.host, credential_guard=False))
    later = "Kerberos|Performance option|Credential Guard|Generation|Startup priority|SR-IOV|vhdx"

    assert re.findall(later, printed_text(plan)) == []


def test_existing_cluster_gets_no_value_that_only_the_scripts_would_set():
    by_script = ["AllowManagementOS", "vEthernet", "Path verification", "Roles and features"]
    existing = printed_text(replace(CONVERGED, scenario="existing_cluster"))

    assert [each for each in by_script if each in printed_text(CONVERGED)] == by_script
    assert [each for each in (*by_script, "Leave any setting") if each in existing] == []


def test_volumes_that_name_no_array_count_as_luns_of_the_only_array():
    volumes = tuple(replace(each, array=None) for each in CONVERGED.storage.volumes)
    plan = replace(CONVERGED, storage=replace(CONVERGED.storage, volumes=volumes))

    assert f"LUNs: {len(volumes)} |" in printed_text(plan)


def test_links_that_the_plan_omits_are_named_as_needed():
    assert "cables are not shown" not in printed_text(CONVERGED)
    assert "Confirm the link between SW-LAN-A and SW-LAN-B with the network team." in printed_text(
        without_links(CONVERGED)
    )


def test_paths_that_share_one_nic_are_not_presented_as_redundant():
    assert "do not protect against" in expected_paths(OLD).note
    assert "do not protect against" not in expected_paths(CONVERGED).note


def test_storage_spaces_direct_is_described_without_luns_or_arrays():
    text = " ".join(texts_of(storage_layout(plan_named("design:switchless_2022"))))

    assert re.findall("LUN|[Aa]rray|Partition|Cache device", text) == []


def test_long_vm_table_is_cut_and_says_how_many_rows_it_omits():
    first = CONVERGED.vms[0]
    many = tuple(replace(first, name=f"V{n}", memory_gib=n + 1) for n in range(MAX_ROWS + 3))

    sizes = vms(replace(CONVERGED, vms=many))[1]

    assert len(sizes.rows) == MAX_ROWS
    assert sizes.note.startswith("The table omits 3 more rows.")


def test_constant_column_becomes_a_sentence_only_in_a_crowded_table():
    sentences = {"B": "All use {}."}
    crowded = a_table("ABCDEFG", "1x34567", "2x45678")
    roomy = a_table("ABC", "1x3", "2x4")

    assert lean(crowded, sentences=sentences).note == "All use x."
    assert [each.label for each in lean(crowded, sentences=sentences).headings] == list("ACDEFG")
    assert lean(roomy, sentences=sentences).rows == roomy.rows


def test_fitted_column_keeps_room_for_a_long_word_beside_long_sentences():
    table = a_table("ABC", ("iqn.1991-05.com.microsoft", "a few words " * 20, "more words " * 20))

    assert fit_columns(table).headings[0].width >= 25


def test_installation_option_has_the_name_that_its_windows_version_uses():
    plan = replace(OLD, windows_server="2008r2", installation="desktop_experience")

    assert "Full Installation" in texts_of(nodes(plan))
    assert "Server Core" in texts_of(nodes(replace(plan, installation="server_core")))


def test_credential_guard_that_is_not_the_default_says_how_to_set_it():
    plan = replace(CONVERGED, host=replace(CONVERGED.host, credential_guard=False))

    assert "Credential Guard: Disable it in Group Policy" in printed_text(plan)


def test_host_diagram_names_a_set_team_after_its_virtual_switch():
    drawn = "".join(each.svg for each in wiring(CONVERGED) if isinstance(each, Figure))

    assert CONVERGED.teams[0].kind == "set"
    assert CONVERGED.teams[0].name not in drawn


def test_vlan_of_a_migrated_vm_is_marked_while_it_is_assumed():
    plan = replace(plan_named("wizard:0"), scenario="vmware_migration")
    (table,) = (e for e in vms(plan) if isinstance(e, Table) and "adapters" in e.caption)

    assert table.rows[0][-1].text.endswith("(assumed)")


def test_drain_time_is_not_listed_as_a_cluster_setting():
    assert CONVERGED.operations.migration_window_minutes
    assert "drain time" not in printed_text(CONVERGED)


def test_workgroup_cluster_relies_on_neither_group_policy_nor_kerberos():
    plan = plan_named("design:workgroup_2025")
    text = printed_text(replace(plan, host=replace(plan.host, credential_guard=True)))

    assert "Credential Guard: Enable it in each node's registry." in text
    assert "Authentication: Certificates" in text


def test_bandwidth_weights_are_not_presented_as_a_share_for_rdma():
    answers = {"windows_server": "2022", "nodes": 3, "storage": "S2D", "nics": "2 x 25 iWARP"}
    plan = quick_start({**random_answers(0), **answers})

    assert "weights do not apply to RDMA" in printed_text(plan)
    assert "RDMA" not in printed_text(CONVERGED)


def test_memory_of_all_vms_is_in_one_unit():
    sizes = {"A": 16.5, "B": 16.875}
    machines = tuple(
        replace(CONVERGED.vms[0], name=name, memory_gib=size, dynamic_memory=None)
        for name, size in sizes.items()
    )

    assert "Memory: 16896 MiB" in printed_text(replace(CONVERGED, vms=machines))
