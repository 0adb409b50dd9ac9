"""Tests that assumed values follow the values that they were derived from."""

from dataclasses import replace
from functools import cache

import pytest

from planner.engine.core.editing.assumptions import (
    assumed_places,
    confirm,
    confirm_edited,
    follow_assumed,
)
from planner.engine.core.editing.derived_values import DERIVATIONS
from planner.engine.core.editing.rename_detection import LISTS, apply_renames
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import change_part, path
from planner.engine.designer.answering import derive
from planner.engine.designer.reasons import REASONS
from planner.web.parts.grid.list_actions import with_copies
from planner.web.parts.grid.lists import NODES
from tests.sizing.answer_sets import THREE_NODES

IQN = "iqn.1991-05.com.microsoft:"
OU = "cluster/organizational_unit"


@cache
def on(storage):
    """Return a derived plan. On SMB, its version is one that needs a file share witness."""
    version = "2012r2" if storage == "smb" else "2022"
    return derive(replace(THREE_NODES, storage=storage, windows_server=version))


def values(plan):
    return {path(*each.names): each.new for each in changes(None, plan)}


def saved(before, after):
    return follow_assumed(before, confirm_edited(before, after))


def changing(subject, **fields):
    return lambda plan: change_part(plan, subject, **fields)


def renaming(kind, old, new):
    place = next(place for place, each in LISTS if each == kind)
    return lambda plan: apply_renames(plan, place, kind, {old: new})


def first_network(plan, **fields):
    return replace(plan, networks=(replace(plan.networks[0], **fields), *plan.networks[1:]))


CASES = {
    "node name": (
        "iscsi",
        renaming("nodes", "HV02", "Oslo-2"),
        {"nodes/Oslo-2/iscsi_initiator": f"{IQN}oslo-2.corp.fabrikam.com"},
    ),
    "cluster name": (
        "smb",
        changing("cluster", name="PROD"),
        {
            OU: "OU=PROD,OU=Clusters,DC=corp,DC=fabrikam,DC=com",
            "quorum/witness/path": r"\\FS01\PROD-Witness",
        },
    ),
    "domain": (
        "iscsi",
        changing("directory", domain="ad.example"),
        {
            OU: "OU=HV-CL01,OU=Clusters,DC=ad,DC=example",
            **{f"nodes/HV0{n}/iscsi_initiator": f"{IQN}hv0{n}.ad.example" for n in (1, 2, 3)},
        },
    ),
    "client name": (
        "iscsi",
        changing("client", name="Contoso"),
        {"title": "Hyper-V cluster for Contoso"},
    ),
    "volume name": (
        "iscsi",
        renaming("volumes", "CSV01", "Gold"),
        {"host/vm_path": r"C:\ClusterStorage\Gold\VMs"},
    ),
    "system drive": (
        "iscsi",
        changing("host", system_drive="D:"),
        {"host/vm_path": r"D:\ClusterStorage\CSV01\VMs"},
    ),
    "file server name": (
        "smb",
        renaming("arrays", "FS01", "SOFS"),
        {"host/vm_path": r"\\SOFS\VMStore01\VMs", "quorum/witness/path": r"\\SOFS\HV-CL01-Witness"},
    ),
    "sockets": (
        "iscsi",
        changing("nodes/HV01/processor", sockets=1),
        {"nodes/HV01/numa_nodes": 1},
    ),
    "annual growth": (
        "iscsi",
        changing("capacity", growth_percent_per_year=100),
        {"capacity/growth_percent": 700},
    ),
    "DNS servers": (
        "iscsi",
        changing("directory", dns_servers=("10.9.9.9",)),
        {"networks/LAN/dns_servers": ("10.9.9.9",)},
    ),
}


@pytest.mark.sampled(1)
@pytest.mark.parametrize(("storage", "edit", "expected"), CASES.values(), ids=CASES)
def test_edit_changes_exactly_the_values_derived_from_it_and_they_stay_assumed(
    storage, edit, expected
):
    before = on(storage)
    after = edit(before)

    found = saved(before, after)

    assert values(found) == values(after) | expected
    assert expected.keys() <= assumed_places(found).keys()
    assert saved(before, follow_assumed(before, after)) == found


@pytest.mark.parametrize(("storage", "edit", "expected"), CASES.values(), ids=CASES)
def test_confirmed_values_do_not_follow(storage, edit, expected):
    places = {place.replace("Oslo-2", "HV02") for place in expected}
    before = confirm(on(storage), places)
    after = edit(before)

    found = saved(before, after)

    assert values(found) == values(after)
    assert not expected.keys() & assumed_places(found).keys()


def test_value_entered_together_with_its_source_is_kept_and_confirmed():
    before = on("iscsi")

    found = saved(before, change_part(before, "cluster", name="PROD", organizational_unit="OU=Own"))

    assert found.cluster.organizational_unit == "OU=Own"
    assert OU not in assumed_places(found)


def test_organizational_unit_follows_again_after_the_cluster_had_no_name():
    nameless = saved(on("iscsi"), change_part(on("iscsi"), "cluster", name=None))

    found = saved(nameless, change_part(nameless, "cluster", name="PROD"))

    assert found.cluster.organizational_unit.startswith("OU=PROD,")


def test_title_that_was_not_made_from_the_client_name_does_not_follow():
    before = replace(on("iscsi"), title="Fabrikam, second site")

    assert saved(before, change_part(before, "client", name="Contoso")).title == before.title


def test_iqn_of_a_copied_node_follows_its_name():
    before = saved(on("iscsi"), with_copies(on("iscsi"), NODES, 0))

    found = saved(before, renaming("nodes", "HV04", "Spare")(before))

    assert found.nodes[-1].iscsi_initiator == f"{IQN}spare.corp.fabrikam.com"


def test_addresses_keep_their_host_number_in_a_new_subnet_unless_it_is_taken():
    before = derive(replace(THREE_NODES, gateway=None))
    addresses = [f"nodes/HV0{n}/interfaces/LAN/address" for n in (1, 2, 3)]
    addresses += ["cluster/addresses/LAN/address", "networks/LAN/gateway"]
    moved = {each: values(before)[each].replace("10.30.10.", "172.20.5.") for each in addresses}
    after = first_network(before, subnet="172.20.5.0/24")
    clashing = first_network(after, gateway=moved[addresses[0]])

    assert values(saved(before, after)) == values(after) | moved
    assert values(saved(before, clashing))[addresses[0]] == values(before)[addresses[0]]


def test_address_stays_if_the_new_subnet_is_too_small_for_its_host_number():
    before = on("iscsi")
    after = first_network(before, subnet="172.20.5.0/30")

    assert values(saved(before, after)) == values(after)


def test_vms_follow_the_vlan_of_their_network_and_the_version_of_the_nodes():
    before = on("iscsi")

    found = saved(before, replace(first_network(before, vlan=77), windows_server="2025"))

    assert {nic.vlan for vm in found.vms for nic in vm.nics} == {77}
    assert {vm.guest_os for vm in found.vms} == {"Windows Server 2025"}


@pytest.mark.parametrize(
    ("kind", "place", "old"),
    [
        ("networks", "networks", "LAN"),
        ("volumes", "storage/volumes", "CSV01"),
        ("switches", "switches", "LAN-A"),
    ],
)
def test_rename_confirms_only_the_name_and_not_the_references_to_it(kind, place, old):
    before = confirm(on("iscsi"), ["nodes/HV01/interfaces/LAN/address"])

    found = saved(before, renaming(kind, old, "Other")(before))

    expected = {each.replace(f"/{old}/", "/Other/") for each in assumed_places(before)}
    assert assumed_places(found).keys() == expected - {f"{place}/Other/name"}


def test_every_derived_field_is_one_that_the_quick_start_assumes():
    assert DERIVATIONS.keys() <= REASONS.keys()
