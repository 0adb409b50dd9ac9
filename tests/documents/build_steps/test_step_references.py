"""Steps refer only to values and tools that the reader has, and their commands fit the page."""

import re
from dataclasses import replace

import pytest

from planner.engine.schema import Vm, VmDisk
from tests.documents.build_steps.plans import by_key, listed, of_version, read

PLAN = read("iscsi-6node-2022")
CHAPTER = "“Virtual machines”"


def migration(*vms):
    return by_key(replace(PLAN, scenario="vmware_migration", vms=vms))


@pytest.mark.parametrize(
    ("values", "cited"),
    [
        ({}, []),
        ({"volume": "CSV01"}, ["volumes"]),
        ({"volume": "CSV01", "kind": "fixed"}, ["volumes and disk types"]),
    ],
)
def test_conversion_cites_only_the_disk_values_that_are_set(values, cited):
    how = migration(Vm(name="A", disks=(VmDisk(name="Disk", **values),)))["convert-vms"].how

    assert re.findall(r"Use the ([a-z ]+) listed in", how) == cited
    assert ("Use dynamically expanding" in how) == ("kind" not in values)


def test_migration_without_vms_does_not_cite_their_chapter():
    assert not [step.key for step in migration().values() if CHAPTER in step.how]


@pytest.mark.parametrize("is_owned", [True, False])
def test_iscsi_addresses_that_are_not_set_come_from_the_arrays_owner(is_owned):
    array = replace(PLAN.storage.arrays[0], owned=is_owned)
    arrays = (replace(array, ports=tuple(replace(each, address=None) for each in array.ports)),)
    plan = replace(PLAN, storage=replace(PLAN.storage, arrays=arrays))

    assert ("from the storage team" in by_key(plan)["check-array-addresses"].how) == is_owned


@pytest.mark.parametrize("version", ["2008r2", "2025"])
def test_server_core_steps_open_graphical_tools_on_the_management_computer(version):
    nodes = tuple(replace(node, installation="server_core") for node in PLAN.nodes)
    text = " ".join(step.how for step in listed(of_version(replace(PLAN, nodes=nodes), version)))

    places = re.findall(r"\b[Ii]n (?:Failover Cluster|Hyper-V) Manager( on the management)?", text)

    assert places
    assert all(places)


def test_write_cache_step_states_when_the_volumes_are_unprotected():
    plan = read("s2d-4node-2022")
    drive = plan.nodes[0].drives[0]
    drives = (
        replace(drive, name="Cache", media="nvme", role="cache"),
        replace(drive, name="Capacity", media="hdd", role="capacity"),
    )
    volumes = tuple(replace(e, resiliency="nested_two_way_mirror") for e in plan.storage.volumes)
    nodes = tuple(replace(node, drives=drives) for node in plan.nodes[:2])
    plan = replace(plan, nodes=nodes, storage=replace(plan.storage, volumes=volumes))

    how = by_key(plan)["protect-write-cache"].how

    assert "30 minutes" in how
    assert "can cause data loss" in how
