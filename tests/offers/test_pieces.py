from dataclasses import replace

import pytest

from planner.engine.documents.proposal.english.pieces import price_name
from planner.engine.offers.open_prices import changed_quantities
from planner.engine.offers.pieces import count_of, piece_count_name, pieces
from planner.engine.offers.schema import Offer, Price
from planner.engine.schema import ArrayPort, Drive, Storage, StorageArray, Switch, Vm
from tests.support.builders import a_nic, a_node, a_plan, an_hba, example


def counted(plan, kind):
    """Return the quantity of each item of ``kind``, such as ``"switch"``, that the plan needs.

    Each key of the dict is ``(type, model or size, missing data)``, where the last value says what
    the plan does not yet specify about the item.
    """
    return {
        (piece.type, piece.model or piece.size_gib, piece.lacks): count
        for piece, count in pieces(plan).items()
        if piece.kind == kind
    }


def test_hardware_is_counted_by_model_and_licenses_by_16_core_packs():
    found = {
        piece_count_name(each): count for each, count in pieces(example("iscsi-6node-2022")).items()
    }

    assert found == {
        "Dell PowerEdge R660": 6,
        "Dell PowerStore 1200T": 1,
        "Dell PowerSwitch S5248F-ON": 2,
        "Dell PowerSwitch S5224F-ON": 2,
        "Windows Server Datacenter": 12,
    }


def test_s2d_drives_are_counted_by_type_and_size():
    cache, capacity = Drive(name="C", media="ssd", count=2), Drive(name="D", media="hdd", count=8)
    drives = (replace(cache, size_gib=1490), replace(capacity, size_gib=3726))
    pool = Storage(type="storage_spaces_direct")
    plan = a_plan(a_node("HV01", drives=drives), a_node("HV02", drives=drives), storage=pool)

    assert counted(plan, "drive") == {("SSD", 1490, ""): 4, ("HDD", 3726, ""): 16}
    assert counted(replace(plan, storage=Storage(type="iscsi")), "drive") == {}


def test_drives_and_storage_not_yet_specified_in_plan_are_listed_as_missing():
    pool = Storage(type="storage_spaces_direct")

    assert counted(a_plan(a_node(), storage=pool), "drive") == {("", None, "drives"): 1}
    assert counted(a_plan(a_node()), "storage") == {("", None, "storage"): 1}


def test_switches_are_listed_as_missing_unless_ports_are_cabled_directly():
    node = a_node(nics=(a_nic(direct_cable=True),), hbas=(an_hba(), an_hba(direct_cable=True)))

    assert counted(a_plan(node), "switch") == {("fibre_channel", None, "switches"): 1}


def test_switches_are_listed_as_missing_if_a_node_is_in_a_site_without_switches():
    here, there = (a_node(name, site=name, nics=(a_nic(),)) for name in ("Here", "There"))
    switch = Switch(name="S", kind="ethernet", site="here", model="S4128")
    either = replace(switch, site=None)

    assert ("ethernet", None, "switches") not in counted(a_plan(here, switches=(switch,)), "switch")
    assert ("ethernet", None, "switches") in counted(a_plan(there, switches=(switch,)), "switch")
    assert ("ethernet", None, "switches") not in counted(
        a_plan(there, switches=(either,)), "switch"
    )


def test_unconnected_fibre_channel_ports_require_switches():
    array = StorageArray(name="SAN", ports=(ArrayPort(name="A0"),))
    storage = Storage(type="fibre_channel", arrays=(array,))
    cabled = a_node(hbas=(an_hba(switch_port="SAN A0"),))

    lacking = {("fibre_channel", None, "switches"): 1}
    assert counted(a_plan(a_node(hbas=(an_hba(),)), storage=storage), "switch") == lacking
    assert counted(a_plan(cabled, storage=storage), "switch") == {}


def test_switch_without_model_is_described_by_port_count_and_speed():
    """The port count includes one inter-switch link and is rounded up to a common switch size."""
    switch = Switch(name="LAN", kind="ethernet")

    def inside(nodes, **port):
        names = [f"HV{index:02}" for index in range(nodes)]
        nics = (a_nic(switch="lan", speed_gbps=25), a_nic("N2", switch="LAN", **port))
        plan = a_plan(*(a_node(name, nics=nics) for name in names), switches=(switch,))
        return next(each.inside for each in pieces(plan) if each.kind == "switch")

    assert inside(3) == ("8 ports", "25 Gbit/s")
    assert inside(4) == inside(11) == ("24 ports", "25 Gbit/s")
    assert inside(40, speed_gbps=100) == ("96 ports", "100 Gbit/s")


def test_switches_without_model_are_counted_by_type():
    kinds = ("ethernet", "fibre_channel", "ethernet")
    switches = tuple(Switch(name=f"S{index}", kind=kind) for index, kind in enumerate(kinds))
    plan = a_plan(switches=switches)

    assert counted(plan, "switch") == {("ethernet", None, ""): 2, ("fibre_channel", None, ""): 1}
    assert count_of(plan, "switch") == 3
    assert count_of(plan, "fibre channel switch") == 1


@pytest.mark.parametrize(
    ("version", "edition", "processor", "expected"),
    [
        ("2022", "datacenter", (2, 12), {("2022", "Windows Server Datacenter", ""): 3}),
        ("2022", "standard", (2, 16), {("2022", "Windows Server Standard", ""): 8}),
        ("2008r2", "enterprise", (2, 4), {("2008r2", "Windows Server Enterprise", ""): 2}),
        ("2008r2", "standard", (2, 4), {("2008r2", "Windows Server Standard", "edition"): 2}),
        ("2012r2", "datacenter", (4, 8), {("2012r2", "Windows Server Datacenter", ""): 4}),
        ("2022", "datacenter", (2, None), {("2022", "Windows Server Datacenter", "cores"): 2}),
        ("2022", None, (2, 12), {("2022", "Windows Server", "edition"): 2}),
        ("2019", "hyper_v_server", (2, 16), {("2019", "Windows Server Standard", ""): 8}),
    ],
)
def test_license_count_depends_on_edition_version_and_processors(
    version, edition, processor, expected
):
    sockets, cores = processor
    nodes = [a_node(name, sockets=sockets, cores_per_socket=cores) for name in ("HV01", "HV02")]
    vms = (Vm(name="SQL", count=4, guest_os="Windows Server"),)
    plan = a_plan(*nodes, windows_server=version, edition=edition, vms=vms)

    assert counted(plan, "licences") == expected


def test_licenses_are_counted_separately_per_version_and_edition():
    nodes = [a_node(name, sockets=2, cores_per_socket=8) for name in ("HV01", "HV02", "HV03")]
    nodes[1] = replace(nodes[1], windows_server="2016")
    nodes[2] = replace(nodes[2], edition="standard")

    assert counted(a_plan(*nodes, edition="datacenter"), "licences") == {
        ("2019", "Windows Server Datacenter", ""): 1,
        ("2016", "Windows Server Datacenter", ""): 1,
        ("2019", "Windows Server Standard", ""): 1,
    }


def test_standard_license_count_is_incomplete_without_guest_os():
    node = a_node(sockets=2, cores_per_socket=8)
    plan = a_plan(node, edition="standard", vms=(Vm(name="APP", count=9),))

    assert counted(plan, "licences") == {("2019", "Windows Server Standard", "guest_os"): 1}


def test_hyper_v_server_without_windows_vms_needs_no_licenses():
    node = a_node(sockets=2, cores_per_socket=8)
    plan = a_plan(node, edition="hyper_v_server", vms=(Vm(name="WEB", guest_os="Debian 12"),))
    unknown = replace(plan, vms=(Vm(name="APP"),))

    assert counted(plan, "licences") == {}
    assert counted(unknown, "licences") == {("2019", "Windows Server Standard", "guest_os"): 1}


@pytest.mark.parametrize(("vms", "edition", "packs"), [(10, "Standard", 10), (11, "Datacenter", 2)])
def test_windows_vms_on_hyper_v_server_are_licensed_with_cheaper_of_standard_and_datacenter(
    vms, edition, packs
):
    node = a_node(sockets=2, cores_per_socket=16)
    vms = (Vm(name="APP", count=vms, guest_os="Windows Server 2019"),)
    plan = a_plan(node, edition="hyper_v_server", vms=vms)

    assert counted(plan, "licences") == {("2019", f"Windows Server {edition}", ""): packs}


def test_desktop_windows_vms_get_separate_license_line():
    node = a_node(sockets=2, cores_per_socket=8)
    vms = (Vm(name="VDI", count=40, guest_os="Windows 11"), Vm(name="DC", guest_os="Windows 2019"))
    plan = a_plan(node, edition="datacenter", vms=vms)

    assert counted(plan, "licences") == {
        ("2019", "Windows Server Datacenter", ""): 1,
        ("", "Licences for desktop Windows", ""): 1,
    }
    names = [price_name(each) for each in pieces(plan)]
    assert names[-1] == "Windows desktop licenses, 40 VMs"


def test_mismatch_of_offered_and_planned_server_count_is_reported_after_node_is_removed():
    plan = example("iscsi-6node-2022")
    smaller = replace(plan, nodes=plan.nodes[:5])
    line = Price(group="hardware", name="Support", quantity={"A": 6}, counts="server")
    typed = Price(group="hardware", name="Cables", quantity={"A": 9})
    offer = Offer(prices=(line, typed))

    assert list(changed_quantities(offer, {"A": plan})) == []
    (found,) = changed_quantities(offer, {"A": smaller})
    assert (found.lines, found.in_offer, found.in_plan) == ((0,), 6, 5)


def test_quantities_of_lines_for_same_model_are_summed():
    plan = example("iscsi-6node-2022")
    model = "Dell PowerEdge R660"
    lines = [
        Price(group="hardware", name=f"{model}, {count}", quantity={"A": count}, counts=model)
        for count in (2, 4)
    ]

    assert list(changed_quantities(Offer(prices=tuple(lines)), {"A": plan})) == []
    assert [e.in_offer for e in changed_quantities(Offer(prices=(lines[0],)), {"A": plan})] == [2]
