"""Tests for the sentences that describe a change of hardware and licenses."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.core.running.baseline import start_change
from planner.engine.core.text.formatting import TIMES
from planner.engine.designer.quick_start import quick_start
from planner.web.design.review.hardware_changes import describe_hardware, describe_licenses
from tests.support.running import running_cluster

ANSWERS = {"server": "2 x 16 cores, 512 GB", "nodes": 3}


@pytest.fixture(scope="module")
def plan():
    return quick_start(ANSWERS)


def sentences(before, after):
    """Return the sentences with ordinary spaces, and with * for the multiplication sign."""
    found = (*describe_hardware(before, after), *describe_licenses(before, after))
    return [" ".join(each.replace(TIMES, "*").split()) for each in found]


@pytest.mark.parametrize(
    ("changed", "expected"),
    [
        (
            {"storage": "FC", "nodes": 4},
            [
                "Add 1 server (2 * 16-core CPUs, 512 GiB of memory, 4 NIC ports, 2 HBA ports).",
                "Add 6 HBA ports: 2 * 32 Gbit/s Fibre Channel in each of the 3 other servers.",
                "Change the storage array from iSCSI to Fibre Channel.",
                "Add 2 Fibre Channel switches (8 ports, 32 Gbit/s).",
                "Add 2 * 16-core licenses for Windows Server 2025 Datacenter.",
            ],
        ),
        (
            {"nodes": 2, "storage": "iSCSI, 9 TB"},
            [
                "Remove 1 server (HV03).",
                "Reduce the usable capacity of the storage array from 10 TB (9,313 GiB) to "
                "9 TB (8,381 GiB).",
                "Remove 2 * 16-core licenses for Windows Server 2025 Datacenter.",
            ],
        ),
        (
            {"storage": "S2D"},
            [
                "Replace the NICs in each of the 3 servers: 4 * 25 Gbit/s iWARP instead of "
                "4 * 25 Gbit/s.",
                "Add 12 drives: 4 * 3.84 TB NVMe in each of the 3 servers.",
                "Remove 1 storage array (iSCSI, 10 TB usable).",
            ],
        ),
        (
            {"storage": "SMB"},
            [
                "Replace 1 storage array (iSCSI, 10 TB usable) with 1 file server "
                "(SMB 3, 10 TB usable)."
            ],
        ),
        (
            {"server": "2 x 24 cores, 768 GB"},
            [
                "Change the processors in each of the 3 servers from 2 * 16-core CPUs to "
                "2 * 24-core CPUs.",
                "Increase the memory in each of the 3 servers from 512 GiB to 768 GiB.",
                "Add 3 * 16-core licenses for Windows Server 2025 Datacenter.",
            ],
        ),
    ],
)
def test_sentences_name_only_what_changes(plan, changed, expected):
    assert sentences(plan, quick_start(ANSWERS | changed)) == expected


def test_renamed_server_is_kept_and_single_change_names_it(plan):
    first = replace(plan.nodes[0], name="HOST1", memory_gib=256)

    assert sentences(plan, replace(plan, nodes=(first, *plan.nodes[1:]))) == [
        "Reduce the memory in HOST1 from 512 GiB to 256 GiB."
    ]


def test_first_nic_model_names_the_cards_and_another_replaces_them(plan):
    def with_model(model):
        nics = tuple(replace(each, model=model) for each in plan.nodes[0].nics)
        return replace(plan, nodes=tuple(replace(each, nics=nics) for each in plan.nodes))

    assert sentences(plan, with_model("E810")) == ["Use E810 NICs in each of the 3 servers."]
    assert sentences(with_model("E810"), with_model("CX6"))[0].startswith("Replace the NICs")


def test_hardware_that_stays_after_all_is_kept_and_not_added():
    today = running_cluster()
    replaced = clusterwright.changes(today, replace=["servers", "array"]).plan

    verbs = {sentence.split()[0] for sentence in describe_hardware(replaced, start_change(today))}

    assert verbs == {"Keep", "Remove"}
