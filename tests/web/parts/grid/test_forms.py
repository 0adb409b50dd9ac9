"""Tests for the forms generated from the plan's classes: field coverage and input parsing."""

import re

import pytest
from crispy_forms.utils import render_crispy_form
from django.http import QueryDict

from planner.engine.core.field_paths import leaves
from planner.engine.core.plan import Plan
from planner.engine.core.structure import field_annotations, part_of
from planner.engine.core.text.amounts import AmountReader
from planner.engine.core.text.name_series import next_name
from planner.engine.core.text.subject_labels import position_text
from planner.engine.core.text.typed_addresses import read_subnet
from planner.engine.schema import (
    AcceptedFinding,
    Assumption,
    Certification,
    Drive,
    DynamicMemory,
    Hba,
    Host,
    LiveMigration,
    MigrationChoices,
    Network,
    Nic,
    Node,
    Observation,
    OwnedLicenses,
    OwnWork,
    SiteLink,
    Software,
    StorageArray,
    Vm,
    VmDisk,
    VmSource,
    Volume,
)
from planner.engine.schema.fields import normalize_address
from planner.web.parts.forms.field_factory import LONGEST_LINE
from planner.web.parts.forms.fields import (
    read_list,
    read_name,
    read_names,
    read_whole,
    show_number,
)
from planner.web.parts.forms.part_form import PartForm
from planner.web.parts.grid.blocks import Block
from planner.web.parts.grid.sections import PLAN_SECTIONS
from tests.support.builders import a_network, a_nic, a_node, a_plan, a_vm
from tests.web.design.pages import IN_PROJECT_STEP


def a_form(kind, original=None, plan=None, **typed):
    form = PartForm(None, kind=kind, original=original, plan=plan or a_plan(), prefix="item")
    data = QueryDict(mutable=True)
    for key in form.fields:
        value = form[key].value()
        if isinstance(value, list | tuple):
            data.setlist(f"item-{key}", value)
        elif value not in (None, False):
            data[f"item-{key}"] = "on" if value is True else str(value)
    for key, value in typed.items():
        if isinstance(value, list):
            data.setlist(f"item-{key}", value)
        else:
            data[f"item-{key}"] = value
    return PartForm(data, kind=kind, original=original, plan=plan or a_plan(), prefix="item")


def part(*args, **typed):
    form = a_form(*args, **typed)
    assert form.errors == {}
    return form.part()


def asked():
    """Return every (class name, field name) pair that has an input on some wizard page."""
    found = set()
    for step in PLAN_SECTIONS:
        blocks = [*step.blocks, *(Block.of_item(spec, 0, a_plan()) for spec in step.lists)]
        for block in blocks:
            form = PartForm(
                None,
                kind=block.kind,
                original=None,
                plan=a_plan(),
                prefix="x",
                only=block.only,
            )
            found |= {(leaf.part, leaf.name) for leaf in form.leaves.values()}
            for spec in block.rows:
                found |= {(leaf.part, leaf.name) for leaf in leaves(spec.kind)}
    return found


def every_field(part, seen):
    if part in seen:
        return
    seen.add(part)
    for name in field_annotations(part):
        inner = part_of(part, name)
        if inner is None:
            yield part.__name__, name
        else:
            yield from every_field(inner[0], seen)


def test_every_editable_plan_field_has_form_input():
    elsewhere = {
        (part.__name__, name)
        for part in (AcceptedFinding, Assumption, Observation)
        for name in field_annotations(part)
    }

    without_grid = {OwnWork, MigrationChoices, VmSource, OwnedLicenses, Software}
    missing = set(every_field(Plan, without_grid)) - asked() - elsewhere

    set_by_buttons = {("Plan", "baseline"), ("Plan", "declined_changes")}
    health_check = {("Plan", "health_checked_on"), ("Plan", "health_source")}
    assert missing == {("Plan", "format"), *set_by_buttons, *health_check, *IN_PROJECT_STEP}


@pytest.mark.parametrize(
    ("kind", "typed", "field", "expected"),
    [
        (Host, {"automount": "yes"}, "automount", True),
        (Host, {"automount": "no"}, "automount", False),
        (Host, {"automount": ""}, "automount", None),
        (Host, {"memory_dump": "active"}, "memory_dump", "active"),
        (Host, {"other_roles": "DNS, DHCP\r\n\r\n Print "}, "other_roles", ("DNS, DHCP", "Print")),
        (Network, {"name": "LAN", "vlan": " 20 "}, "vlan", 20),
        (Network, {"name": " LAN "}, "name", "LAN"),
        (Network, {"name": "LAN", "gateway": " 10.0.0.1 "}, "gateway", "10.0.0.1"),
        (Network, {"name": "L", "gateway": "2001:DB8:0:0::1"}, "gateway", "2001:db8::1"),
        (
            Network,
            {"name": "L", "dns_servers": "10.0.0.1, 10.0.0.2"},
            "dns_servers",
            ("10.0.0.1", "10.0.0.2"),
        ),
        (
            Network,
            {"name": "L", "purposes": ["iscsi", "cluster"]},
            "purposes",
            ("iscsi", "cluster"),
        ),
        (Nic, {"name": "NIC1", "speed_gbps": "2.5"}, "speed_gbps", 2.5),
        (Nic, {"name": "NIC1", "speed_gbps": "2,5"}, "speed_gbps", 2.5),
        (Vm, {"name": "VM", "memory_gib": "0,250"}, "memory_gib", 0.25),
        (Vm, {"name": "VM", "memory_gib": "1.024,5"}, "memory_gib", 1024.5),
        (Vm, {"name": "VM", "memory_gib": "1,024.5"}, "memory_gib", 1024.5),
        (Vm, {"name": "VM", "memory_gib": "1 024,5"}, "memory_gib", 1024.5),
        (Vm, {"name": "VM", "memory_gib": "1,048,576"}, "memory_gib", 1048576),
        (Vm, {"name": "VM", "vcpus": "8,0"}, "vcpus", 8),
        (Vm, {"name": "VM", "vcpus": "8.0"}, "vcpus", 8),
        (Hba, {"name": "H", "wwpn": "50060B0000C26200"}, "wwpn", "50:06:0b:00:00:c2:62:00"),
        (Hba, {"name": "H", "wwpn": "50-06-0B-00-00-C2-62-00"}, "wwpn", "50:06:0b:00:00:c2:62:00"),
        (Hba, {"name": "H", "wwpn": "0x50060b0000c26200"}, "wwpn", "50:06:0b:00:00:c2:62:00"),
        (Hba, {"name": "H", "wwpn": "5006.0b00.00c2.6200"}, "wwpn", "50:06:0b:00:00:c2:62:00"),
        (Vm, {"name": "VM", "generation": "2"}, "generation", 2),
        (Volume, {"name": "V", "presented_to": []}, "presented_to", None),
    ],
)
def test_form_input_is_parsed_into_normalized_plan_value(kind, typed, field, expected):
    assert getattr(part(kind, **typed), field) == expected


@pytest.mark.parametrize(
    ("kind", "typed", "field", "message"),
    [
        (Network, {"name": ""}, "name", "Network name is required."),
        (Network, {"name": "\u200b"}, "name", "Network name is required."),
        (
            Network,
            {"name": "LAN\u202e1"},
            "name",
            (
                "Network contains a hidden control character after “LAN”. Retype the text to "
                "remove the character."
            ),
        ),
        (Network, {"vlan": "4095"}, "vlan", "VLAN must not exceed 4094."),
        (Network, {"vlan": "-1"}, "vlan", "VLAN must be a whole number, such as 12."),
        (
            Network,
            {"gateway": "10.0.0"},
            "gateway",
            "Default gateway is not a valid IPv4 or IPv6 address.",
        ),
        (
            Network,
            {"subnet": "10.0.0.1/24"},
            "subnet",
            "Subnet has host bits set. Enter 10.0.0.0/24 instead.",
        ),
        (
            Network,
            {"dns_servers": "10.0.0.1, x"},
            "dns_servers",
            "DNS servers contains “x”, which is not a valid IPv4 or IPv6 address.",
        ),
        (
            Nic,
            {"speed_gbps": "1,024"},
            "speed_gbps",
            "Speed could mean 1024 or 1.0240. Enter the value that you intended.",
        ),
        (
            Nic,
            {"speed_gbps": "1,x"},
            "speed_gbps",
            "Speed must be a number that is 0 or greater, such as 1024 or 1.5.",
        ),
        (Vm, {"count": "0"}, "count", "Quantity must be at least 1."),
        (
            Nic,
            {"certification_checked_on": "2026-02-30"},
            "certification_checked_on",
            "Checked on is not a valid date.",
        ),
    ],
)
def test_invalid_input_gets_specific_error_message(kind, typed, field, message):
    assert a_form(kind, **{"name": "N", **typed}).errors[field] == [message]


def test_name_lookup_ignores_case_and_non_breaking_spaces():
    assert read_name(["LAN\u00a01"])("lan 1") == "LAN\u00a01"


def test_text_field_rejects_more_than_500_characters():
    longest = "x" * LONGEST_LINE

    assert part(Nic, name="NIC1", model=longest).model == longest
    assert a_form(Nic, name="NIC1", model=f"{longest}x").errors == {
        "model": ["Ensure this value has at most 500 characters (it has 501)."]
    }


def test_existing_overlong_text_is_kept_when_unchanged():
    older = Nic(name="NIC1", model="x" * (LONGEST_LINE + 1))

    assert part(Nic, older, name="NIC2") == Nic(name="NIC2", model=older.model)


def test_choice_field_rejects_unknown_value():
    assert list(a_form(Host, memory_dump="huge").errors) == ["memory_dump"]


def test_untouched_values_keep_whitespace_and_commas():
    odd = a_node(vendor="  spaced  ", power_feeds=("A, and B", "C"), memory_gib=1228.8)

    assert part(type(odd), odd) == odd


@pytest.mark.parametrize("number", [0.1, 1e-7, 1e16, 1228.8, 3.0, 9007199254740992.0])
def test_numbers_survive_form_round_trip_unchanged(number):
    node = a_node(memory_gib=number)

    assert part(type(node), node).memory_gib == number


def test_cleared_certification_becomes_none():
    nic = a_nic(certification=Certification(status="certified"))

    assert part(Nic, nic, certification_status="").certification is None
    assert part(Nic, a_nic()).certification is None
    assert part(Nic, a_nic(certification=Certification())).certification == Certification()


def test_vm_has_dynamic_memory_settings_only_when_dynamic_memory_is_selected():
    fixed = part(Vm, name="VM")
    dynamic = part(Vm, name="VM", dynamic_memory="dynamic", dynamic_memory_minimum_gib="1")

    assert fixed.dynamic_memory is None
    assert dynamic.dynamic_memory == DynamicMemory(minimum_gib=1)
    assert part(Vm, dynamic, dynamic_memory="fixed").dynamic_memory is None


def test_object_created_in_form_gets_default_values_of_its_plan_class():
    assert part(Network, name="LAN") == Network(name="LAN")
    assert part(Vm, name="VM") == Vm(name="VM", virtual_fibre_channel=False)


def test_multi_select_keeps_existing_order_and_appends_new_names():
    plan = a_plan(a_node("A"), a_node("B"), a_node("C"))
    volume = Volume(name="V", presented_to=("C", "A"))

    changed = part(Volume, volume, plan, presented_to=["A", "B", "C"])

    assert changed.presented_to == ("C", "A", "B")


def test_live_migration_networks_keep_order_of_preference():
    plan = a_plan(networks=(a_network("A"), a_network("B"), a_network("C")))
    typed = {"networks_0": "C", "networks_1": "A", "networks_2": "C"}

    assert part(LiveMigration, LiveMigration(), plan, **typed).networks == ("C", "A")


@pytest.mark.parametrize("count", [24, 25], ids=["ticked", "as lines"])
def test_multi_select_with_many_choices_takes_one_name_per_line_instead_of_checkboxes(count):
    plan = a_plan(vms=tuple(a_vm(f"VM{index}") for index in range(count)))
    typed = ["VM1", "VM2"] if count == 24 else "vm1\nVM2"

    assert part(Vm, a_vm("VM0"), plan, depends_on=typed).depends_on == ("VM1", "VM2")


@pytest.mark.parametrize(
    ("text", "subnet"),
    [
        ("10.0.0.0/24", "10.0.0.0/24"),
        ("10.0.0.0 / 24", "10.0.0.0/24"),
        ("10.0.0.0 255.255.255.0", "10.0.0.0/24"),
        ("10.0.0.0/255.255.254.0", "10.0.0.0/23"),
        ("2001:db8::/64", "2001:db8::/64"),
    ],
)
def test_subnet_is_parsed_in_prefix_or_netmask_notation(text, subnet):
    assert read_subnet(text) == subnet


@pytest.mark.parametrize(
    ("text", "address"),
    [
        ("10.0.0.11/24", "10.0.0.11"),
        ("10.0.0.11 / 24", "10.0.0.11"),
        ("10.0.0.11 255.255.255.0", "10.0.0.11"),
        ("2001:DB8::11/64", "2001:db8::11"),
    ],
)
def test_prefix_or_netmask_is_stripped_from_ip_address(text, address):
    node = part(Node, a_node("HV01"), management_address=text)

    assert node.management_address == address


@pytest.mark.parametrize("text", ["10.0.0.0 255.0.255.0", "10.0.0.0/33", "10.0.0.1/24", "x/8"])
def test_invalid_subnet_raises_value_error(text):
    with pytest.raises(
        ValueError, match=r"^(must be in CIDR notation|has host bits|contains .* subnet mask)"
    ):
        read_subnet(text)


@pytest.mark.parametrize("text", ["", "1.5", "-1", "0x10", "\u0663", "nan", "1" * 19])
def test_integer_parser_accepts_only_plain_digits(text):
    with pytest.raises(ValueError, match="must be a whole number"):
        read_whole(AmountReader(integer=True), 0)(text)


def test_integer_parser_enforces_minimum_and_maximum():
    read = read_whole(AmountReader(integer=True, maximum=4), 1)

    assert [read("1"), read("4"), read("4.0")] == [1, 4, 4]
    with pytest.raises(ValueError, match="at least 1"):
        read("0")
    with pytest.raises(ValueError, match="must not exceed 4"):
        read("5")


@pytest.mark.parametrize(
    ("kind", "key", "text", "value"),
    [
        (Vm, "memory_gib", "8192 MB", 8),
        (Vm, "vcpus", "4 vCPU", 4),
        (Vm, "count", "30 VMs", 30),
        (Node, "memory_gib", "1,024", 1024),
        (Network, "vlan", "VLAN 10", 10),
        (Network, "vlan", "untagged", 0),
        (Volume, "size_gib", "4 TB", 4096),
        (Volume, "size_gib", "1'500,5", 1500.5),
        (Drive, "size_gib", "3.84 TB", 3576),
        (Drive, "size_gib", "960 GB", 894),
        (Drive, "size_gib", "3.5 TiB", 3584),
        (StorageArray, "usable_gib", "30 TB", 27939),
        (StorageArray, "usable_gib", "1500.5", 1500.5),
        (Nic, "speed_gbps", "10.000,0 Mbit/s", 10),
        (SiteLink, "bandwidth_mbps", "1 Gbit/s", 1000),
        (VmDisk, "size_gib", "1 500", 1500),
    ],
)
def test_amount_with_unit_is_converted_to_field_unit(kind, key, text, value):
    assert getattr(part(kind, kind(name="X"), a_plan(), **{key: text}), key) == value


@pytest.mark.parametrize(
    ("kind", "key", "text", "message"),
    [
        (Vm, "memory_gib", "1,500", "could mean 1500 or 1.5"),
        (Vm, "memory_gib", "1.500 GB", "could mean 1500 GB or 1.5 GB"),
        (Volume, "snapshot_reserve_percent", "0.2", "20% or 0.2%"),
        (Node, "domain", "10.0.0.5", "IP address"),
        (Network, "dns_servers", "10.0.0.5, 255.255.255.255", "255.255.255.255"),
        (Volume, "size_gib", "2,125", "could mean 2125 or 2.1250"),
        (Volume, "size_gib", "10 Gbit/s", "must be in GiB, not Gbit/s"),
        (VmDisk, "size_gib", "60 100", "could mean 60100 or the separate values 60 and 100"),
        (VmDisk, "size_gib", "60 GB + 100 GB", "contains more than one value"),
    ],
)
def test_ambiguous_amount_or_wrong_unit_is_rejected(kind, key, text, message):
    form = a_form(kind, kind(name="X"), a_plan(), **{key: text})

    assert not form.is_valid()
    assert message in str(form.errors[key])


@pytest.mark.parametrize("value", [0, 8, 2.125, 1.5, 1500.25, 123.456, 0.125, 1e-7, 4096])
def test_displayed_number_parses_back_to_same_value(value):
    assert AmountReader().one(show_number(value)) == value


def test_list_parsers_split_entries_and_reject_unknown_names():
    assert read_list(normalize_address, commas=True)("10.0.0.1;10.0.0.2\n,") == (
        "10.0.0.1",
        "10.0.0.2",
    )
    assert read_names(["A"])("a\nA") == ("A",)
    with pytest.raises(ValueError, match="“B” does not exist in this plan"):
        read_names(["A"])("B")


@pytest.mark.parametrize(
    ("name", "taken", "new"),
    [
        ("HV01", ["HV01"], "HV02"),
        ("HV01", ["HV01", "hv02"], "HV03"),
        ("HV09", [], "HV10"),
        ("HV99", [], "HV100"),
        ("SW-A1-core", [], "SW-A2-core"),
        ("SAN", ["SAN"], "SAN 2"),
        ("", [], " 2"),
    ],
)
def test_next_name_increments_number_and_skips_taken_names(name, taken, new):
    assert next_name(name, taken) == new


def test_position_text_turns_field_path_into_readable_label():
    plan = a_plan(a_node("HV01", nics=(a_nic("NIC2"),)))

    assert position_text(plan, ("nodes", 0, "nics", 0, "switch")) == "HV01 / NIC2, switch,"
    assert position_text(plan, ("nodes", 0)) == "HV01"
    assert position_text(plan, ("quorum", "witness", "volume")) == "Witness volume"


def test_unit_is_linked_to_field_by_aria_describedby():
    form = PartForm(None, kind=Node, original=a_node(), plan=a_plan(), prefix="item")
    page = render_crispy_form(form, form.helper)

    described = re.search(r'name="item-memory_gib"[^>]*aria-describedby="([^"]*)"', page)[1]
    (unit, *_) = described.split()

    assert f'<span id="{unit}">GiB</span>' in page
