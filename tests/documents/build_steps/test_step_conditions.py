"""Steps whose text or commands depend on a detail of the design."""

import re
from dataclasses import replace

import pytest

from planner.engine.analysis.network_atc import with_network_atc
from planner.engine.documents.build_steps.command_line import wrap_command
from planner.engine.documents.build_steps.data_file import hyper_v_data, smb_gbps
from planner.engine.documents.chapters.work.build_steps import stages
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.content.steps import StepBlock
from planner.engine.schema import Vm, VmNic
from tests.designs import DESIGNS
from tests.documents.build_steps.plans import (
    by_key,
    iscsi_plan,
    of_version,
    printed,
    read,
    remedy,
    with_partner,
)
from tests.documents.corpus import plan_named
from tests.support.edits import edited


@pytest.mark.parametrize("automatic", [True, False])
def test_replicas_that_need_a_manual_promotion_are_not_presented(automatic):
    how = by_key(with_partner(automatic=automatic))["check-luns"].how

    assert ("Do not present the replicas on SAN02" in how) != automatic


def test_migrated_vms_without_planned_nics_keep_the_vlans_of_their_source():
    plan = iscsi_plan(scenario="vmware_migration", vms=(Vm(name="APP"),))

    how = by_key(plan)["configure-migrated-vms"].how

    assert "processors and memory to match the source VM" in how
    assert "the VLAN ID that the source VM uses" in how


def test_firmware_is_compared_only_among_servers_of_the_same_model():
    plan = iscsi_plan()
    nodes = tuple(replace(node, model=node.name) for node in plan.nodes)

    assert "same model" in by_key(replace(plan, nodes=nodes))["update-firmware"].expected
    assert "same model" not in by_key(plan)["update-firmware"].expected


def test_csv_folder_is_not_renamed_to_its_current_name():
    text = printed(by_key(plan_named("example:article-fc"))["create-csvs"])

    assert re.search(r"if \(.* -ne .*\) \{[^}]*Rename-Item", text)


def test_live_migration_limit_counts_only_the_smb_share_of_roce_nics():
    plan = plan_named("design:switchless_three_2022")

    def with_rdma(kind):
        nodes = (
            replace(node, nics=tuple(replace(nic, rdma=nic.rdma and kind) for nic in node.nics))
            for node in plan.nodes
        )
        return replace(plan, nodes=tuple(nodes))

    assert smb_gbps(with_rdma("roce_v2")) == smb_gbps(with_rdma("iwarp")) / 2 > 0


def places(plan):
    found = stages(plan, None, DocumentInfo(made_on="2026-01-01"))
    return {e.title: "".join(e.tags) for s in found for e in s.body if isinstance(e, StepBlock)}


def test_location_is_printed_only_for_commands_and_steps_on_several_nodes():
    plan = iscsi_plan()

    found, single = places(plan), places(replace(plan, nodes=plan.nodes[:1]))

    assert found["Resolve outstanding findings"] == found["Connect the switches"] == ""
    assert found["Update the firmware"] == "each node"
    assert found["Create the cluster"] == plan.nodes[0].name
    assert single["Update the firmware"] == plan.nodes[0].name
    assert single["Protect the CNO from accidental deletion"] == "a domain controller"


def test_commands_give_a_new_vm_its_planned_adapter_name():
    nics = (VmNic(name="Front", vlan=10), VmNic(name="Back", vlan=20))

    lines = "\n".join(by_key(iscsi_plan(vms=(Vm(name="APP", nics=nics),)))["create-vms"].commands)

    assert "Add-VMNetworkAdapter -VMName $name -Name Front" in lines
    assert "-VMNetworkAdapterName Back -Access -VlanId 20" in lines


def test_array_without_planned_ports_is_still_set_up_before_its_luns_are_presented():
    plan = iscsi_plan()
    arrays = tuple(replace(each, ports=()) for each in plan.storage.arrays)

    keys = list(by_key(replace(plan, storage=replace(plan.storage, arrays=arrays))))

    assert keys.index("rack-storage") < keys.index("check-luns")


@pytest.mark.parametrize("prestaged", [True, False])
def test_cno_is_allowed_to_create_computer_objects_in_exactly_one_step(prestaged):
    plan = edited(iscsi_plan(), "cluster", prestaged=prestaged, creates_objects=None)

    keys = [key for key, step in by_key(plan).items() if "Allow the CNO to create" in step.how]

    assert keys == ["prestage-cno" if prestaged else "protect-cno"]


def test_2008r2_live_migration_networks_are_selected_once_a_vm_exists():
    found = by_key(plan_named("example:article-3nic-iscsi"))
    keys = list(found)

    assert "live migration" not in found["configure-cluster-networks"].how
    assert keys.index("create-test-vm") < keys.index("select-live-migration-networks")


def test_storage_replica_feature_is_installed_with_the_other_features():
    plan = with_partner(automatic=False)
    arrays = tuple(replace(each, replicated_by="storage_replica") for each in plan.storage.arrays)

    found = by_key(replace(plan, storage=replace(plan.storage, arrays=arrays)))

    assert "Storage-Replica" in found["install-features"].commands[0]
    assert "Storage-Replica" not in by_key(plan)["install-features"].commands[0]


def test_luns_are_presented_after_their_replication_is_set_up():
    keys = list(by_key(with_partner(automatic=True)))

    assert keys.index("set-up-replication") < keys.index("check-luns")


@pytest.mark.parametrize(("version", "is_set"), [("2019", True), ("2022", False)])
def test_smb_limit_is_set_only_where_the_cluster_does_not_manage_it(version, is_set):
    plan = edited(of_version(read("s2d-4node-2022"), version), "live_migration", performance="smb")

    assert (
        "Set-SmbBandwidthLimit" in str(by_key(plan)["configure-vm-settings"].commands)
    ) is is_set


def test_switches_of_one_fabric_are_joined():
    stretched, single = (by_key(read(name)) for name in ("fc-8node-2025", "article-fc"))

    assert "and join them into fabric B." in stretched["connect-switches"].how
    assert "fabric" not in single["connect-switches"].how


def test_network_atc_step_says_how_to_remove_the_temporary_vlan():
    plan = iscsi_plan(windows_server="2025", network_setup="network_atc")

    assert "-VlanID 0" in by_key(plan)["set-up-network-atc"].how


def test_linux_guest_that_cannot_boot_in_generation_2_is_named_as_an_exception():
    vms = (Vm(name="OLD", guest_os="Debian 7"), Vm(name="NEW", guest_os="Debian 12"))

    how = by_key(iscsi_plan(scenario="vmware_migration", vms=vms))["convert-vms"].how

    assert "The guest OS of OLD always requires generation 1" in how


def test_cables_to_a_directly_attached_array_wait_until_it_is_mounted():
    assert "next step" in by_key(plan_named("answers:2019-sas"))["rack-servers"].how
    assert "next step" not in by_key(read("iscsi-2node-2025"))["rack-servers"].how


def test_short_script_block_is_not_split_across_lines():
    addresses = ", ".join(f"'10.0.0.{number}'" for number in range(10, 16))

    wrapped = wrap_command(f"{addresses} | ForEach-Object {{ ping $_ }}")

    assert wrapped.endswith("|\n    ForEach-Object { ping $_ }")


@pytest.mark.parametrize("first", [0, 1])
def test_lun_step_offers_another_id_only_if_the_plan_uses_lun_0(first):
    plan = read("iscsi-2node-2025")
    volumes = tuple(replace(v, lun_id=n) for n, v in enumerate(plan.storage.volumes, first))
    plan = replace(plan, storage=replace(plan.storage, volumes=volumes))

    assert bool(remedy(plan, "check-luns")) is (first == 0)


@pytest.mark.parametrize("allowed", [True, False, None])
def test_numa_spanning_is_disabled_only_if_the_plan_forbids_it(allowed):
    plan = read("iscsi-2node-2025")
    plan = replace(plan, host=replace(plan.host, numa_spanning=allowed))

    assert ("disable-numa-spanning" in by_key(plan)) is (allowed is False)


def test_vm_with_virtual_fibre_channel_gets_hbas_even_if_the_plan_lists_none():
    plan = of_version(read("article-fc"), "2025")
    plan = replace(plan, vms=(replace(plan.vms[0], virtual_fibre_channel=True),))

    assert "Add the virtual Fibre Channel HBAs" in by_key(plan)["create-vms"].how


def test_rolling_upgrade_to_2022_leaves_the_smb_limit_to_the_cluster():
    plan = edited(read("s2d-4node-2022"), "live_migration", performance="smb")

    assert "SmbBytesPerSecond" not in hyper_v_data(edited(plan, "cluster", upgrade_from="2019"))


def test_remote_registry_that_is_planned_off_is_disabled():
    """A service with the startup type Manual still starts on demand, and is read as enabled."""
    plan = edited(read("s2d-4node-2022"), "host", remote_registry=False)

    commands = [line for step in by_key(plan).values() for line in step.commands]

    assert "Set-Service -Name RemoteRegistry -StartupType Disabled" in commands


def test_steps_print_the_rdma_settings_of_the_drivers():
    plan = DESIGNS["campus_2025"]()
    found = by_key(plan)
    intents = str(by_key(with_network_atc(plan))["set-up-network-atc"].commands)

    assert found["rename-nics"].commands[-1].startswith("Disable-NetAdapterRdma -Name ")
    assert found["enable-rdma"].commands[0].endswith("'*NetworkDirectTechnology' -RegistryValue 1")
    assert "-NetworkDirect 0" in intents
    assert "-NetworkDirectTechnology 1" in intents
