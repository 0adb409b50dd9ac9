import hashlib
import json
from dataclasses import dataclass, fields, replace

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from planner import models
from planner.engine import plan_json, schema
from planner.engine.core import sections
from planner.engine.core.plan import Plan
from planner.engine.core.sections import TOP_KEYS, join_documents, section_content
from planner.engine.schema.field_info import optional
from planner.services.plans import stored_plan
from planner.services.plans.copying import duplicate_plan
from planner.services.plans.merging import StaleSaveError
from planner.services.plans.revisions import revision_plan, section_document
from planner.services.plans.saving import create_plan, delete_plans, save_plan
from planner.services.plans.stored_plan import snapshot
from tests.support.builders import EXAMPLES, a_nic, a_node, a_plan, a_vm, a_vm_disk, example

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

FILES = sorted(EXAMPLES.glob("*.json"))


@pytest.fixture
def team():
    return models.Team.objects.create(name="Team")


@pytest.fixture
def user(team):
    user = models.User.objects.create(email="alice@example.com", name="Alice")
    models.Membership.objects.create(team=team, user=user)
    return user


@pytest.mark.sampled(1)
@pytest.mark.parametrize("file", FILES, ids=lambda file: file.stem)
def test_example_plan_round_trips_through_database(file, team, user):
    plan = plan_json.loads(file.read_bytes())

    row = create_plan(team=team, plan=plan, by=user)

    stored_plan.plan_of.cache_clear()
    stored = snapshot(models.Plan.objects.get(pk=row.pk))
    assert plan_json.dumps(stored) == plan_json.dumps(plan)
    assert plan_json.dumps(revision_plan(row.revisions.get())) == plan_json.dumps(plan)


@pytest.mark.sampled(1)
@pytest.mark.parametrize("file", FILES, ids=lambda file: file.stem)
def test_example_plan_saved_over_another_replaces_all_content(file, team, user):
    target = plan_json.loads(file.read_bytes())
    row = create_plan(team=team, plan=example("broken-everything"), by=user)

    save_plan(row=row, plan=target, version=1, by=user)

    assert snapshot(models.Plan.objects.get(pk=row.pk)) == target


def test_plan_of_any_size_loads_in_one_query(team, user):
    def count(nodes, vms):
        plan = a_plan(
            *(a_node(f"HV{index}", nics=(a_nic(),)) for index in range(nodes)),
            vms=tuple(a_vm(f"VM{index}", disks=(a_vm_disk(),)) for index in range(vms)),
        )
        row = create_plan(team=team, plan=plan, by=user)
        stored_plan.plan_of.cache_clear()
        with CaptureQueriesContext(connection) as queries:
            _ = row.document
        return len(queries)

    assert count(1, 1) == count(12, 40) == 1


def test_joined_sections_equal_complete_plan_document():
    plan = example("s2d-4node-2022")

    contents = {section: plan_json.document(section_content(plan, section)) for section in TOP_KEYS}

    assert join_documents(contents) == plan_json.document(plan)


def test_sections_stored_without_newer_keys_still_load():
    plan = example("s2d-4node-2022")
    contents = {section: plan_json.document(section_content(plan, section)) for section in TOP_KEYS}
    del contents["adapters"]["virtual_sans"]
    for node in contents["storage"]["nodes"]:
        del node["controller_mode"]

    assert plan_json.part_from_document(Plan, join_documents(contents)) == plan


def test_save_creates_one_revision_with_change_summary(team, user):
    plan = example("article-3nic-iscsi")
    row = create_plan(team=team, plan=plan, by=user)
    nodes = (plan.nodes[0], replace(plan.nodes[1], memory_gib=96))

    row = save_plan(row=row, plan=replace(plan, nodes=nodes), version=1, by=user)

    assert row.version == 2
    assert row.revisions.first().summary.startswith(f"Memory for node {nodes[1].name}: 72")
    assert snapshot(row).nodes[1].memory_gib == 96
    assert revision_plan(row.revisions.get(number=1)) == plan


def test_save_can_swap_names_of_two_nodes(team, user):
    plan = a_plan(a_node("A", rack="1"), a_node("B", rack="2"))
    row = create_plan(team=team, plan=plan, by=user)
    swapped = replace(plan, nodes=(a_node("b", rack="1"), a_node("A", rack="2")))

    save_plan(row=row, plan=swapped, version=1, by=user)

    assert snapshot(models.Plan.objects.get()) == swapped


def test_save_without_changes_creates_no_revision(team, user):
    plan = example("article-fc")
    row = create_plan(team=team, plan=plan, by=user)

    row = save_plan(row=row, plan=plan, version=1, by=user)

    assert row.version == 1
    assert row.revisions.count() == 1


def test_concurrent_saves_of_different_sections_are_merged(team, user):
    plan = example("article-fc")
    row = create_plan(team=team, plan=plan, by=user)
    renamed = replace(plan, title="Another title")
    noted = replace(plan, quorum=replace(plan.quorum, dynamic_quorum=True))

    save_plan(row=row, plan=renamed, version=1, by=user)
    row = save_plan(row=row, plan=noted, version=1, by=user)

    assert snapshot(row) == replace(noted, title="Another title")


def test_stale_save_of_same_field_raises_and_writes_nothing(team, user):
    plan = example("article-fc")
    row = create_plan(team=team, plan=plan, by=user)
    save_plan(row=row, plan=replace(plan, title="First"), version=1, by=user)

    with pytest.raises(StaleSaveError) as caught:
        save_plan(row=row, plan=replace(plan, title="Second"), version=1, by=user)

    assert [each.description for each in caught.value.open] == ["Title"]
    assert (caught.value.by, caught.value.version) == (user, 2)
    assert snapshot(models.Plan.objects.get()).title == "First"


def test_save_with_dangling_reference_raises_and_writes_nothing(team, user):
    plan = example("article-fc")
    row = create_plan(team=team, plan=plan, by=user)
    broken = replace(plan, networks=plan.networks[1:])

    with pytest.raises(plan_json.InvalidPlanError) as caught:
        save_plan(row=row, plan=broken, version=1, by=user)

    assert "refers to “LAN”, but there is no network with that name" in str(caught.value)
    assert snapshot(models.Plan.objects.get()) == plan


def test_section_documents_are_shared_and_deleted_with_last_plan(team, user):
    row = create_plan(team=team, plan=example("article-fc"), by=user)
    kept = models.SectionDocument.objects.count()

    copy = duplicate_plan(row=row, by=user, same_client=True)

    assert models.SectionDocument.objects.count() == kept + 1
    delete_plans(rows=[copy])
    assert models.SectionDocument.objects.count() == kept
    delete_plans(rows=[row])
    assert models.SectionDocument.objects.count() == 0


def test_section_digest_is_sha256_of_canonical_json():
    plan = example("article-fc")

    for section in TOP_KEYS:
        digest, text = section_document(plan, section)
        assert hashlib.sha256(text).hexdigest() == digest
        assert json.dumps(json.loads(text), ensure_ascii=False, indent=2) + "\n" == text.decode()


@pytest.mark.parametrize("size", [0.5, 1e-5, 1e-7])
def test_section_writes_small_numbers_as_the_json_module_does(size):
    plan = replace(example("article-fc"), vms=(schema.Vm(name="Tiny", memory_gib=size),))

    _, text = section_document(plan, "vms")

    assert f'"memory_gib": {json.dumps(size)},' in text.decode()


@dataclass(frozen=True, slots=True, kw_only=True)
class NewerNode(schema.Node):
    """A node with an extra field, as a future version of the plan format might define it."""

    gpu: str | None = optional("GPU", added=True)


def test_field_added_to_node_class_leaves_section_digest_unchanged_while_unset(monkeypatch):
    plan = example("article-fc")
    digest, _ = section_document(plan, "nodes")
    values = [{e.name: getattr(node, e.name) for e in fields(node)} for node in plan.nodes]
    monkeypatch.setattr(sections, "Node", NewerNode)
    newer, with_gpu = (
        replace(plan, nodes=tuple(NewerNode(**each, gpu=gpu) for each in values))
        for gpu in (None, "L4")
    )

    assert section_document(newer, "nodes")[0] == digest
    assert b'"gpu": "L4"' in section_document(with_gpu, "nodes")[1]


def test_null_and_empty_certification_stay_distinct_when_stored(team, user):
    plan = a_plan(
        a_node("A", certification=None),
        a_node("B", certification=schema.Certification()),
        vms=(a_vm("V"), a_vm("W", dynamic_memory=schema.DynamicMemory())),
    )

    row = create_plan(team=team, plan=plan, by=user)

    assert snapshot(row) == plan
