"""Tests that saving a ``Node``, ``Nic``, ``Hba`` or ``Storage`` changes its plan."""

import datetime
import random
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import replace

import pytest
from django.core.exceptions import PermissionDenied, ValidationError
from django.db import connection, transaction
from django.db.models import F
from django.db.models.signals import post_save, pre_save
from django.forms import model_to_dict, modelform_factory
from django.urls import reverse
from django.utils import timezone

from planner.engine import plan_json, schema
from planner.engine.core.paths import change_part
from planner.engine.core.running.baseline import start_change
from planner.models import Hba, Nic, Node, Project, Storage, StorageArray
from planner.services.offers.first_offer import create_first_offer
from planner.services.plans.recycle_bin import move_to_recycle_bin
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.plans.undo import undo_save
from planner.services.search import HardwareFilter, find_hardware
from tests.support.builders import a_nic, a_node, a_plan, example
from tests.support.projects import a_running_project, accept, release, reloaded, save, with_node

pytestmark = pytest.mark.django_db

CERTIFIED = schema.Certification(status="certified", windows_server="2016", note="Listed")
SAN = schema.StorageArray(name="SAN")


@pytest.fixture
def store(team, alice):
    return lambda plan: create_plan(team=team, plan=plan, by=alice)


@pytest.fixture
def row(store):
    nics = (a_nic("NIC1", model="E810", certification=CERTIFIED), a_nic("NIC2"))
    node = a_node("HV01", memory_gib=256, nics=nics, hbas=(schema.Hba(name="HBA1"),))
    return store(a_plan(node, a_node("HV02"), storage=schema.Storage(type="iscsi", arrays=(SAN,))))


def assign(instance, **values):
    for name, value in values.items():
        setattr(instance, name, value)
    return instance


def first_nic(row):
    return snapshot(row).nodes[0].nics[0]


def test_uncertified_nic_changes_verdict_shows_in_history_and_can_be_undone(store, alice, client):
    row = store(example("iscsi-2node-2025"))
    nic = Nic.objects.first()
    assert nic.node.plan.run_rules().verdict == "supported"

    nic.certification_status = "not_certified"
    nic.save()

    assert nic.is_certified is False
    assert row.run_rules().verdict == nic.node.plan.run_rules().verdict == "unsupported"
    assert nic.node.plan.document == snapshot(row)
    client.force_login(alice)
    assert "Changed by a script" in client.get(reverse("plan-history", args=[row.code])).text

    undo_save(row=reloaded(row), by=alice, number=2)
    assert snapshot(row) == row.document
    assert Nic.objects.get(pk=nic.pk).is_certified is True

    nic.certification_status = "not_certified"  # The instance still has this value.
    nic.save()
    assert row.run_rules().verdict == "unsupported"


@pytest.mark.parametrize("model", [Node, Nic, Hba, Storage, StorageArray])
def test_every_column_is_writable_unless_it_is_derived(row, model):
    by_type = {"TextField": "New", "FloatField": 2.5, "PositiveIntegerField": 3}
    by_type |= {"BooleanField": True, "CharField": "10.0.0.9"}
    values = {}
    for field in model._meta.fields:
        if field.name not in ("id", "plan", "node", "is_certified", "is_array"):
            choice = field.choices and field.choices[1][0]
            values[field.name] = choice or by_type[field.get_internal_type()]
    values["certification_checked_on"] = "2026-03-04"
    instance = assign(model.objects.first(), **values)

    instance.save()

    assert model.objects.values(*values).get(pk=instance.pk) == values
    assert reloaded(row).version == 2
    assert plan_json.loads(plan_json.dumps(snapshot(row))) == snapshot(row)


def test_stale_instance_overwrites_no_other_field_and_follows_renames(row, alice):
    stale = Nic.objects.first()
    assign(Nic.objects.first(), driver="2.0").save()
    save(row, alice, lambda plan: change_part(plan, "nodes/HV01", name="ELM"))

    stale.firmware = "4.5"
    stale.full_clean()
    stale.save()

    assert (first_nic(row).driver, first_nic(row).firmware) == ("2.0", "4.5")
    assert stale.driver == "2.0"


def test_saving_a_stale_plan_keeps_the_new_revision(row):
    assign(Nic.objects.first(), driver="2.0").save()

    assign(row, letter="B").save()

    assert (first_nic(row).driver, reloaded(row).version, reloaded(row).letter) == ("2.0", 2, "B")


def test_removed_hardware_is_not_saved_again(row, alice):
    node = Node.objects.first()
    save(row, alice, lambda plan: replace(plan, nodes=plan.nodes[1:]))

    with pytest.raises(Node.DoesNotExist):
        assign(node, serial="A1").save()

    assert list(Node.objects.values_list("name", "serial")) == [("HV02", None)]


@pytest.mark.parametrize(
    ("model", "field", "value"),
    [
        (Nic, "certification_status", "maybe"),
        (Nic, "certification_checked_on", "2026-02-30"),
        (Nic, "speed_gbps", -1),
        (Nic, "speed_gbps", float("nan")),
        (Nic, "speed_gbps", 1e300),
        (Nic, "driver", "a\x00b"),
        (Nic, "name", "nic2"),
        (Nic, "name", " "),
        (Nic, "is_certified", False),
        (Nic, "node_id", 0),
        (Node, "processor_sockets", 1.5),
        (Node, "processor_sockets", 2**31),
        (Hba, "address", "10.0.0.300"),
        (Storage, "type", "storage_spaces_direct"),
        (Storage, "is_array", False),
    ],
)
def test_invalid_value_names_its_field_and_changes_nothing(row, model, field, value):
    before = list(model.objects.values())
    instance = assign(model.objects.first(), firmware="9", **{field: value})

    for action in (instance.save, instance.full_clean):
        with pytest.raises(ValidationError) as raised:
            action()
        assert list(raised.value.message_dict) == [field.removesuffix("_id")]

    assert list(model.objects.values()) == before
    assert reloaded(row).version == 1


def test_values_are_converted_and_expressions_are_evaluated(row):
    day = datetime.date(2026, 3, 4)
    hba = Hba.objects.get()

    assign(hba, wwpn="21000024FF000001", speed_gbps="32", certification_checked_on=day).save()
    assign(Node.objects.first(), memory_gib=F("memory_gib") * 2).save()

    assert (hba.wwpn, hba.speed_gbps) == ("21:00:00:24:ff:00:00:01", 32)
    assert hba.certification_checked_on == "2026-03-04"
    assert snapshot(row).nodes[0].memory_gib == 512


def test_update_fields_deferred_fields_and_refresh_select_what_is_saved(row):
    nic = assign(Nic.objects.only("name").first(), driver="2.0", firmware="4.5", speed_gbps=7)
    assert nic.model == "E810"

    nic.save(update_fields=[])
    nic.save(update_fields=["driver"])
    assert (first_nic(row).driver, first_nic(row).firmware) == ("2.0", None)

    nic.refresh_from_db(fields=["speed_gbps"])
    assign(Nic.objects.first(), speed_gbps=100).save()
    nic.save()
    nic.save()
    assert (first_nic(row).firmware, first_nic(row).speed_gbps) == ("4.5", 100)
    assert reloaded(row).version == 4
    with pytest.raises(ValueError, match="drivr"):
        nic.save(update_fields=["drivr"])


def test_update_or_create_saves_and_sends_the_usual_signals(row):
    drivers = []

    def record(**_):
        drivers.append(first_nic(row).driver)

    for signal in (pre_save, post_save):
        signal.connect(record, sender=Nic)
    try:
        Nic.objects.update_or_create(name="NIC1", defaults={"driver": "2.0"})
    finally:
        for signal in (pre_save, post_save):
            signal.disconnect(record, sender=Nic)

    assert drivers == [None, "2.0"]


def test_loops_rename_hardware_with_its_references(store):
    row = store(example("iscsi-2node-2025"))
    ids = list(Nic.objects.values_list("pk", "roles__traffic"))

    for rows in (Node.objects, Storage.objects, Nic.objects.filter(name="iSCSI-A")):
        for instance in rows.iterator():
            instance.name += "X"
            instance.save()

    plan = snapshot(row)
    assert [node.name for node in plan.nodes] == [f"{node.name}X" for node in row.document.nodes]
    assert plan.storage.volumes[0].array == f"{row.document.storage.arrays[0].name}X"
    assert "iSCSI-AX" in [interface.via for interface in plan.nodes[1].interfaces]
    assert list(Nic.objects.values_list("pk", "roles__traffic")) == ids


def test_rolled_back_save_can_be_repeated(row):
    node = row.nodes.first()
    with transaction.atomic():
        assign(node, serial="A1").save()
        transaction.set_rollback(True)
    assert snapshot(row).nodes[0].serial is None

    assign(node, serial="A1").save()

    assert (row.version, row.document.nodes[0].serial) == (2, "A1")


def test_model_form_validates_and_saves(row):
    def form(**values):
        node = Node.objects.first()
        return modelform_factory(Node, fields="__all__")(
            model_to_dict(node) | values, instance=node
        )

    form().save()
    assert list(form(name="HV02", memory_gib="-1").errors) == ["name", "memory_gib"]
    assert reloaded(row).version == 1

    form(memory_gib="384").save()
    assert snapshot(row) == with_node("HV01", memory_gib=384)(row.document)


def test_new_status_applies_to_the_version_in_use(row):
    nic = Nic.objects.first()

    assign(nic, certification_status="not_certified").save()

    assert (nic.is_certified, nic.certification_windows_server) == (False, "2019")
    assert nic.certification_checked_on == timezone.localdate().isoformat()


def test_other_model_is_certified_only_if_the_same_save_says_so(row):
    nic = Nic.objects.first()

    assign(nic, model="X710", certification_status="certified").save()
    assert (nic.is_certified, first_nic(row).certification.note) == (True, None)

    assign(nic, model="x710").save()
    assert nic.is_certified

    assign(nic, model="No-name adapter").save()
    assert (nic.is_certified, first_nic(row).certification) == (None, None)


@pytest.mark.parametrize(
    ("arrays", "plan_type", "types"),
    [
        ((), "sas", ["sas"]),
        ((SAN,), "sas", ["sas"]),
        ((SAN, replace(SAN, name="SAN2")), "iscsi", ["sas", "iscsi"]),
    ],
)
def test_plan_follows_the_type_of_its_only_storage(store, arrays, plan_type, types):
    row = store(a_plan(storage=schema.Storage(type="iscsi", arrays=arrays)))

    assign(row.storage.first(), type="sas").save()

    assert row.storage_type == plan_type
    assert [storage.type for storage in row.storage.all()] == types


def test_storage_without_array_has_only_a_type(store):
    row = store(a_plan(storage=schema.Storage(type="storage_spaces_direct")))
    row.storage.get().full_clean()

    with pytest.raises(ValidationError, match="vendor"):
        assign(row.storage.get(), vendor="Dell").save()
    assign(row.storage.get(), type=None).save()

    assert row.document.storage.type is None


def test_author_is_the_given_user_or_whoever_is_responsible(row, alice, bob, mallory):
    nic = Nic.objects.first()
    with pytest.raises(PermissionDenied):
        assign(nic, driver="1").save(by=mallory)
    nic.save(by=bob)
    Project.objects.update(owner=bob)
    assign(nic, driver="2").save()
    bob.memberships.all().delete()
    assign(nic, driver="3").save()

    authors = [revision.author for revision in row.revisions.order_by("number")]
    assert authors == [alice, bob, bob, alice]


def test_plan_in_recycle_bin_is_read_only(row, alice):
    move_to_recycle_bin(row=row, by=alice)

    with pytest.raises(ValidationError, match="recycle bin"):
        assign(Nic.objects.first(), driver="2.0").save()


def test_today_and_its_options_follow_the_usual_rules(team, alice):
    today, accepted, closed = a_running_project(team, alice, start_change, start_change)
    node = accepted.nodes.first()

    assign(today.nodes.first(), serial="CZ123").save()
    assign(node, name="ELM").save()

    assert node.serial == accepted.document.baseline.nodes[0].serial == "CZ123"
    assert accepted.document.nodes[0].former_name == "HD-HV1"
    for row in (today, accepted):
        with pytest.raises(ValidationError, match="owned"):
            assign(row.nodes.first(), owned=False).save()
    create_first_offer(row=reloaded(today), by=alice)
    accept(release(today, alice), alice, "A")
    with pytest.raises(ValidationError, match="another option was chosen"):
        assign(closed.nodes.first(), serial="CZ124").save()


def test_updated_rows_are_listed_like_those_of_a_new_plan(store, row, alice):
    def inventory(plan_row):
        found = find_hardware(alice, HardwareFilter())
        return [replace(hardware, plan=None) for hardware in found if hardware.plan == plan_row]

    generator = random.Random(1)  # noqa: S311
    for _ in range(6):
        nodes = []
        for name in generator.sample("ABCD", 3):
            ports = generator.sample("123", generator.randint(1, 3))
            nics = tuple(a_nic(port, driver=generator.choice("xy")) for port in ports)
            nodes.append(a_node(name, nics=nics))
        saved = save(row, alice, lambda _, nodes=nodes: a_plan(*nodes))

        assert inventory(row) == inventory(store(saved.document))


@pytest.mark.skipif(connection.vendor != "postgresql", reason="SQLite has no row locks")
@pytest.mark.django_db(transaction=True)
def test_concurrent_saves_lose_nothing(row):
    def count_up(node):
        with closing(connection):
            for _ in range(3):
                assign(node, memory_gib=F("memory_gib") + 1).save()

    with ThreadPoolExecutor(3) as pool:
        list(pool.map(count_up, [Node.objects.first() for _ in range(3)]))

    assert snapshot(row).nodes[0].memory_gib == 256 + 9
