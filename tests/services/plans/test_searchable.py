"""Tests for the rows that record each saved plan's nodes, NICs, HBAs and storage."""

import re
from dataclasses import replace

import pytest
from django.core.management import call_command
from django.db import connection
from django.db.models import QuerySet
from django.test.utils import CaptureQueriesContext

from planner.engine.schema import Certification, Hba, Storage, StorageArray, VirtualSwitch
from planner.models import Hba as HbaRow, Nic, NicRole, Node, Plan as PlanRow, Storage as StorageRow
from planner.services.clients.archive import related_plan_models
from planner.services.clients.redaction import redact_plan
from planner.services.plans import revision_storage
from planner.services.plans.recycle_bin import move_to_recycle_bin
from planner.services.plans.saving import create_plan, save_plan
from tests.support.builders import a_network, a_nic, a_node, a_plan, an_interface, example
from tests.support.commands import ROOT

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

CERTIFIED = Certification(status="certified", windows_server="2022", checked_on="2026-01-02")


@pytest.fixture
def plan():
    card = a_nic("NIC1", model="E810", driver="1.2", firmware="4.5", certification=CERTIFIED)
    port = Hba(name="HBA1", model="QLE2772", wwpn="21:00:00:24:ff:00:00:01")
    node = a_node("HV01", vendor="Dell", model="R760", serial="ABC", nics=(card,), hbas=(port,))
    array = StorageArray(name="SAN01", vendor="NetApp", firmware="9.15")
    return a_plan(node, a_node("HV02"), storage=Storage(arrays=(array,)))


def test_new_plan_fills_searchable_hardware_tables(team, alice, plan):
    row = create_plan(team=team, plan=plan, by=alice)

    assert Node.objects.filter(vendor="Dell", serial="ABC").get().plan == row
    nic = Nic.objects.get(firmware="4.5")
    assert (nic.node.name, nic.certification_status, nic.certification_checked_on) == (
        *("HV01", "certified", "2026-01-02"),
    )
    assert HbaRow.objects.get(wwpn__endswith=":01").model == "QLE2772"
    assert row.storage.get().firmware == "9.15"


def test_save_replaces_searchable_title_and_hardware_rows(team, alice, plan):
    row = create_plan(team=team, plan=plan, by=alice)
    new = replace(plan, title="Berlin", nodes=(replace(plan.nodes[1], model="R660"),))

    save_plan(row=row, plan=new, version=1, by=alice)

    row.refresh_from_db()
    assert row.title == "Berlin"
    assert list(row.nodes.values_list("name", "model")) == [("HV02", "R660")]
    assert not Nic.objects.exists()


def test_rebuild_hardware_command_restores_rows_from_plans(team, alice, plan, capsys):
    row = create_plan(team=team, plan=plan, by=alice)
    wanted = list(row.nodes.values_list("name", "model"))
    QuerySet(Node).delete()
    QuerySet(Node).bulk_create([Node(plan=row, name="Left over")])

    call_command("rebuild_hardware")

    assert list(row.nodes.values_list("name", "model")) == wanted
    assert Nic.objects.count() == 1
    assert "1 plan" in capsys.readouterr().out


@pytest.fixture
def store(team, alice):
    return lambda plan: create_plan(team=team, plan=plan, by=alice)


def roles(row):
    return {
        nic.name: [each.traffic for each in nic.roles.all()] for nic in row.nodes.first().nics.all()
    }


def test_rows_record_processors_memory_and_port_speeds(store):
    ports = {"nics": (a_nic(speed_gbps=2.5),), "hbas": (Hba(name="H", kind="sas", speed_gbps=12),)}
    node = a_node(memory_gib=512, sockets=2, cores_per_socket=16, **ports)

    store(a_plan(replace(node, processor=replace(node.processor, vendor="amd", model="9124"))))

    row = Node.objects.get(memory_gib=512, processor_sockets=2, processor_cores_per_socket=16)
    assert (row.get_processor_vendor_display(), row.processor_model) == ("AMD", "9124")
    assert (row.nics.get().speed_gbps, row.hbas.get().speed_gbps) == (2.5, 12)
    assert row.hbas.get().get_kind_display() == "SAS"


def test_number_too_large_for_its_column_does_not_fail_save(store):
    row = store(a_plan(a_node(sockets=10**30)))

    assert row.nodes.get().processor_sockets is None
    assert row.document.nodes[0].processor.sockets == 10**30


def test_nics_have_roles_of_networks_behind_their_team_and_virtual_switch(store):
    converged = ["management", "vm", "cluster", "live_migration"]

    assert roles(store(example("iscsi-2node-2025"))) == {
        "SET-1": converged,
        "SET-2": converged,
        "iSCSI-A": ["iscsi"],
        "iSCSI-B": ["iscsi"],
    }


def test_roles_follow_save_that_changes_only_networks_or_virtual_switches(store, alice):
    node = a_node(nics=(a_nic("NIC1"), a_nic("NIC2")), interfaces=(an_interface("LAN", "NIC1"),))
    plan = a_plan(node, networks=(a_network("LAN", "management"),))
    row = store(plan)

    plan = replace(plan, networks=(a_network("LAN", "management", "vm"),))
    save_plan(row=row, plan=plan, version=1, by=alice)
    assert roles(row) == {"NIC1": ["management", "vm"], "NIC2": []}

    plan = replace(plan, virtual_switches=(VirtualSwitch(name="VMs", via="NIC2"),))
    save_plan(row=row, plan=plan, version=2, by=alice)
    assert roles(row) == {"NIC1": ["management"], "NIC2": ["vm"]}


SAN, FILES = StorageArray(name="SAN"), StorageArray(name="FS", type="smb")
S2D = "storage_spaces_direct"


@pytest.mark.parametrize(
    ("storage", "expected"),
    [
        (Storage(), []),
        (Storage(type="iscsi"), [("", "iscsi", False)]),
        (Storage(type="sas", arrays=(SAN, FILES)), [("SAN", "sas", True), ("FS", "smb", True)]),
        (Storage(type=S2D), [("", S2D, False)]),
        (Storage(type=S2D, arrays=(FILES,)), [("FS", "smb", True), ("", S2D, False)]),
    ],
    ids=["not set", "no array yet", "two types", "S2D", "S2D and a file server"],
)
def test_storage_rows_record_every_type_in_use(store, alice, storage, expected):
    row = store(a_plan(storage=Storage(type="fibre_channel", arrays=(SAN,))))

    save_plan(row=row, plan=a_plan(storage=storage), version=1, by=alice)

    assert list(row.storage.values_list("name", "type", "is_array")) == expected


@pytest.mark.parametrize(
    ("status", "version", "expected"),
    [
        ("certified", "2019", True),
        ("certified", "2016", None),
        ("certified", None, None),
        ("not_certified", None, False),
        ("not_certified", "2016", None),
        ("unknown", None, None),
        (None, None, None),
    ],
)
def test_is_certified_is_what_rules_conclude_even_without_model_name(
    store, status, version, expected
):
    entered = {"certification": Certification(status=status, windows_server=version)}
    node = a_node(nics=(a_nic("A/1", **entered),), hbas=(Hba(name="H", **entered),), **entered)

    store(a_plan(node, storage=Storage(arrays=(replace(SAN, **entered),))))

    for model in (Node, Nic, HbaRow, StorageRow):
        row = model.objects.get()
        assert (row.certification_status, row.is_certified) == (status, expected)


def test_is_certified_follows_change_of_windows_server_version(store, plan, alice):
    row = store(replace(plan, windows_server="2022"))
    assert Nic.objects.get().is_certified is True

    save_plan(row=row, plan=replace(plan, windows_server="2025"), version=1, by=alice)

    assert Nic.objects.get().is_certified is None


def test_every_stored_value_is_a_choice_of_its_column(store):
    for name in ("broken-everything", "article-fc", "s2d-4node-2022"):
        store(example(name))

    for model in (PlanRow, Node, Nic, NicRole, HbaRow, StorageRow):
        for field in (each for each in model._meta.fields if each.choices):
            stored = set(model.objects.values_list(field.name, flat=True))
            assert stored <= {None, *dict(field.choices)}, field


def test_failed_save_leaves_hardware_rows_unchanged(store, plan, alice, monkeypatch):
    row = store(plan)

    def fail(documents):
        assert not Nic.objects.exists()  # the rows have been replaced by now
        raise OSError("disk full")

    monkeypatch.setattr(revision_storage, "store_section_documents", fail)
    with pytest.raises(OSError, match="disk full"):
        save_plan(row=row, plan=a_plan(a_node("HV09")), version=1, by=alice)

    assert [node.name for node in row.nodes.all()] == ["HV01", "HV02"]
    assert Nic.objects.count() == 1


def test_save_queries_hardware_tables_only_for_recorded_values_and_in_bulk(store, alice):
    plan = example("iscsi-2node-2025")

    def count_queries(size, **change):
        node = plan.nodes[0]
        nodes = tuple(replace(node, name=f"N{index}") for index in range(size))
        old = replace(plan, nodes=nodes, vms=(), assumed=(), accepted=())
        row = store(old)
        new = replace(old, nodes=(replace(nodes[0], **change), *nodes[1:]))
        with CaptureQueriesContext(connection) as found:
            save_plan(row=row, plan=new, version=1, by=alice)
        tables = re.compile(r'"planner_(node|nic|nicrole|hba|storage)"')
        return sum(bool(tables.search(each["sql"])) for each in found)

    assert count_queries(2, rack="R9") == 0
    assert count_queries(2, memory_gib=1) == count_queries(16, memory_gib=1) <= 10


def test_redaction_removes_client_name_from_hardware_rows(store):
    storage = Storage(arrays=(StorageArray(name="Globex SAN"),))
    row = store(a_plan(a_node(nics=(a_nic("Globex LAN"),)), storage=storage))

    assert redact_plan(row, re.compile("Globex", re.IGNORECASE))

    assert "Globex" not in Nic.objects.get().name + row.storage.get().name


def test_client_archive_has_no_files_for_hardware_rows():
    assert not {Node, Nic, NicRole, HbaRow, StorageRow} & related_plan_models().keys()


def test_documented_model_queries_find_what_they_describe(store, alice, capsys):
    def with_first_nic(title, certification):
        plan = example("iscsi-2node-2025")
        first, second = plan.nodes
        nics = (replace(first.nics[0], certification=certification), *first.nics[1:])
        return store(replace(plan, title=title, nodes=(replace(first, nics=nics), second)))

    with_first_nic("Old NIC", Certification(status="not_certified"))
    with_first_nic("NIC checked for another version", CERTIFIED)
    with_first_nic("Unchecked NIC", None)
    deleted = with_first_nic("Deleted", Certification(status="not_certified"))
    move_to_recycle_bin(row=deleted, by=alice)
    lab = store(replace(example("article-2nic-lab"), title="Lab"))
    s2d = store(example("s2d-4node-2022"))
    unchecked = store(a_plan(storage=Storage(arrays=(SAN,))))
    page = (ROOT / "docs" / "api.md").read_text("utf-8")
    section = page.partition("\n## Django models\n")[2].partition("\n## ")[0]
    names = {}

    exec("\n".join(re.findall(r"```python\n(.*?)```", section, re.DOTALL)), names)  # noqa: S102

    assert capsys.readouterr().out.splitlines() == ["Lab unsupported", "Old NIC unsupported"]
    assert {(nic.node.plan, nic.name) for nic in names["slow_iscsi"]} == {(lab, "Private")}
    assert list(names["large_nodes"]) == list(s2d.nodes.all()) != []
    assert [array.plan for array in names["unchecked_arrays"]] == [unchecked]


def test_rows_record_ownership_and_the_design_of_an_array(store):
    values = {"owned": True, "single_subnet": True, "standby_controller": "B"}
    storage = Storage(arrays=(StorageArray(name="SAN01", **values),))

    row = store(a_plan(a_node("HV01", owned=True), a_node("HV02"), storage=storage))

    assert list(row.nodes.values_list("owned", flat=True)) == [True, None]
    assert row.storage.values(*values).get() == values
