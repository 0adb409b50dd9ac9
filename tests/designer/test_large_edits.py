"""Tests that large workloads do not cause work that their results do not need."""

from dataclasses import replace
from unittest.mock import patch

from planner.engine.analysis.capacity import license_needs
from planner.engine.core.editing.value_changes import changes, changes_at
from planner.engine.core.grouping import by_key
from planner.engine.designer import followed
from planner.engine.designer.design import as_entered, design
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.stages.vms import vm_row
from planner.engine.documents.proposal import failures
from planner.engine.documents.proposal.failure_lines import failure_lines
from planner.engine.offers import licenses


def with_vms(plan, count):
    vms = (vm_row(name=f"a/{n}", count=1, vcpus=1, memory_gib=1, disk_gib=20) for n in range(count))
    return design(plan, as_entered(plan, replace(plan, vms=tuple(vms))))


def test_changes_at_agrees_with_changes():
    before = quick_start({"nodes": 2})
    after = with_vms(quick_start({"nodes": 3}), 3)
    expected = by_key((change.field, change) for change in changes(before, after))

    assert {field: list(changes_at(before, after, field)) for field in expected} == expected
    assert not list(changes_at(before, after, "windows_server"))


def test_confirmation_does_not_check_every_new_vm():
    before = quick_start({"nodes": 2})
    after = with_vms(before, 200)

    with patch.object(followed, "is_assumed", wraps=followed.is_assumed) as is_assumed:
        assert "VM placement, VM settings" in followed.describe_followed(before, after)

    assert is_assumed.call_count < 200


def test_open_questions_do_not_simulate_pairs_of_nodes():
    plan = quick_start({"nodes": 3})

    with patch.object(failures, "maintenance_pairs", wraps=failures.maintenance_pairs) as pairs:
        failures.open_places(plan)
        assert not pairs.called
        failure_lines(plan)
        assert pairs.called


def test_datacenter_licenses_are_counted_without_placing_vms():
    plan = replace(quick_start({"nodes": 3, "server": "2 x 16 cores"}), edition="datacenter")

    with patch.object(license_needs, "licenses", wraps=license_needs.licenses) as by_placement:
        assert list(licenses.single_licenses(plan).values()) == [96]

    assert not by_placement.called
