"""Tests for ``create_referenced``, which creates objects that a plan refers to but lacks."""

from dataclasses import replace

import pytest

from planner.engine.core.editing.create_referenced import create_referenced
from planner.engine.core.references import reference_faults
from planner.engine.schema import (
    Interface,
    LiveMigration,
    Network,
    Nic,
    Quorum,
    Switch,
    VirtualSwitch,
    Volume,
    Witness,
)
from tests.support.builders import a_nic, a_node, a_plan, a_vm, a_vm_disk, an_hba

HOSTS = (a_node("HV01"), a_node("HV02"))


@pytest.mark.parametrize(
    ("plan", "kind", "name", "created"),
    [
        (
            a_plan(a_node(nics=(a_nic(switch="New"),))),
            "switches",
            "new",
            Switch(name="New", kind="ethernet"),
        ),
        (
            a_plan(a_node(hbas=(an_hba(kind="fibre_channel", switch="New"),))),
            "switches",
            "New",
            Switch(name="New", kind="fibre_channel"),
        ),
        (
            a_plan(
                a_node(
                    nics=(a_nic(switch="New"),),
                    hbas=(an_hba(kind="fibre_channel", switch="New"),),
                )
            ),
            "switches",
            "New",
            Switch(name="New"),
        ),
        (
            a_plan(live_migration=LiveMigration(networks=("New",))),
            "networks",
            "New",
            Network(name="New", purposes=("live_migration",)),
        ),
        (
            a_plan(quorum=Quorum(witness=Witness(volume="New"))),
            "volumes",
            "New",
            Volume(name="New", purpose="witness"),
        ),
        (
            a_plan(vms=(a_vm(disks=(a_vm_disk(volume="New"),)),)),
            "volumes",
            "New",
            Volume(name="New"),
        ),
    ],
    ids=["nic", "hba", "nic and hba", "live migration", "witness", "virtual disk"],
)
def test_created_object_gets_name_and_values_implied_by_reference(plan, kind, name, created):
    new, found = create_referenced(plan, {kind: [name]})

    held = new.storage.volumes if kind == "volumes" else getattr(new, kind)
    assert held == (created,)
    assert found == [(kind, "New")]
    assert reference_faults(new) == ()


def test_nic_is_created_only_on_nodes_that_reference_it():
    uplink = a_plan(*HOSTS, virtual_switches=(VirtualSwitch(name="V1", via="NIC9"),))
    connected = replace(HOSTS[1], interfaces=(Interface(network="LAN", via="NIC9"),))
    own = a_plan(HOSTS[0], connected, networks=(Network(name="LAN"),))

    everywhere, _ = create_referenced(uplink, {"nics": ["NIC9"]})
    there, _ = create_referenced(own, {"own_nics": ["NIC9"]})

    assert [node.nics for node in everywhere.nodes] == [(Nic(name="NIC9"),)] * 2
    assert [node.nics for node in there.nodes] == [(), (Nic(name="NIC9"),)]


def test_unreferenced_object_is_not_created():
    plan = a_plan(*HOSTS)

    assert create_referenced(plan, {"switches": ["SW1"]}) == (plan, [])
