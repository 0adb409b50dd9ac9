"""Tests for labeling finding subjects and for grouping subjects that lack the same value."""

import pytest

from planner.engine.core.hardware.like_parts import like_subjects
from planner.engine.core.text.subject_labels import subjects_label
from tests.support.builders import a_node, a_plan


def nics(*names, ports):
    return [f"nodes/{name}/nics/NIC{port}" for name in names for port in ports]


@pytest.mark.parametrize(
    ("subjects", "label"),
    [
        (["nodes/HV01"], "HV01"),
        (["nodes/HV03", "nodes/HV01", "nodes/HV02"], "HV01 to HV03"),
        (["nodes/HV01/nics/NIC1"], "HV01 / NIC1"),
        (nics("HV01", ports=(1, 2, 3)), "NIC1 to NIC3 on HV01"),
        (nics("HV01", "HV02", "HV03", ports=(1,)), "NIC1 on HV01 to HV03"),
        (nics("HV01", "HV02", "HV03", "HV04", ports=(1, 2)), "8 NICs on HV01 to HV04"),
        (["storage/arrays/SAN01", "nodes/HV01"], "SAN01, HV01"),
        (["quorum"], "Quorum"),
        (["vms/a%2Fb"], "a/b"),
    ],
)
def test_label_for_several_finding_subjects_condenses_names_into_ranges(subjects, label):
    assert subjects_label(subjects) == label


def test_nodes_missing_same_field_are_grouped_under_one_open_question():
    plan = a_plan(a_node("HV01"), a_node("HV02", update_level="2026-11"), a_node("HV03"))

    identical = like_subjects(plan, "nodes/HV01", "update_level")

    assert identical == ("nodes/HV01", "nodes/HV03")
    assert like_subjects(plan, "quorum", "witness/type") == ("quorum",)
