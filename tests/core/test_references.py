from dataclasses import replace

from planner.engine.core.editing.renaming import (
    remove_references,
    rename_own_nics,
    rename_references,
)
from planner.engine.core.references import reference_faults, references_to
from planner.engine.schema import Cluster, ClusterAddress, VirtualSwitch
from tests.support.builders import a_network, a_nic, a_node, a_plan, a_vm, an_interface


def sample():
    return a_plan(
        a_node(
            nics=(a_nic("LAN"), a_nic("NIC2")),
            interfaces=(an_interface("LAN", "LAN"), an_interface("Heartbeat", "NIC2")),
        ),
        networks=(a_network("LAN"), a_network("Heartbeat")),
        cluster=Cluster(addresses=(ClusterAddress(network="LAN"),)),
        virtual_switches=(VirtualSwitch(name="VM-LAN", via="NIC2"),),
        vms=(a_vm("A", owners=("HV01",)), a_vm("B", depends_on=("A",))),
    )


def test_valid_plan_has_no_reference_errors():
    assert reference_faults(sample()) == ()


def test_references_to_returns_path_of_every_reference():
    assert references_to(sample(), "networks", "lan") == (
        ("cluster", "addresses", 0, "network"),
        ("nodes", 0, "interfaces", 0, "network"),
    )


def test_renaming_network_updates_its_references():
    plan = sample()
    new = replace(plan, networks=(a_network("Management"), plan.networks[1]))

    followed = rename_references(new, "networks", "LAN", "Management")

    assert reference_faults(followed) == ()
    assert followed.nodes[0].interfaces[0].network == "Management"
    assert followed.nodes[0].interfaces[0].via == "LAN"
    assert followed.cluster.addresses[0].network == "Management"


def test_renaming_nic_updates_interfaces_of_its_node():
    plan = sample()
    node = replace(plan.nodes[0], nics=(a_nic("Onboard1"), plan.nodes[0].nics[1]))
    new = replace(plan, nodes=(node,))

    followed = rename_own_nics(new, {"HV01": {"LAN": "Onboard1"}})

    assert reference_faults(followed) == ()
    assert [each.via for each in followed.nodes[0].interfaces] == ["Onboard1", "NIC2"]


def test_remove_references_drops_list_entries_and_dependent_rows():
    plan = sample()

    no_lan = remove_references(plan, references_to(plan, "networks", "LAN"))
    no_node = remove_references(plan, references_to(plan, "nodes", "HV01"))
    no_vm = remove_references(plan, references_to(plan, "vms", "A"))

    assert no_lan.cluster.addresses == ()
    assert [each.network for each in no_lan.nodes[0].interfaces] == ["Heartbeat"]
    assert no_node.vms[0].owners == ()
    assert no_vm.vms[1].depends_on == ()
