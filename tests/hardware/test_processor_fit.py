"""Tests for processors that a server model cannot take."""

import pytest

from planner.engine.core.hardware.known_hardware.processor_fit import is_other_generation
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.rules import Level
from planner.engine.schema import Node, Processor
from tests.recommendation.designs import client_cluster, faults


@pytest.mark.parametrize(
    ("server", "processor", "expected"),
    [
        ("PowerEdge R740", "Xeon Gold 6326", True),
        ("PowerEdge R660", "Xeon Gold 6130", True),
        ("ThinkSystem SR650 V3", "Xeon E5-2630 v4", True),
        ("ProLiant DL325 Gen11", "EPYC 7302", True),
        ("PowerEdge R660", "Xeon Gold 6526Y", False),
        ("ProLiant DL325 Gen11", "EPYC 9355", False),
        ("ThinkSystem SR630", "Xeon Gold 6130", False),  # seen only with the next generation
        ("PowerEdge R740", "EPYC 9354", False),  # Another rule reports the vendor.
        ("PowerEdge R740", "Xeon", False),
        ("Fabrikam R660", "Xeon Gold 6130", False),
    ],
)
def test_only_a_distant_generation_is_ruled_out(server, processor, expected):
    node = Node(name="HV01", model=server, processor=Processor(model=processor))

    assert is_other_generation(node) == expected


@pytest.mark.parametrize("witness", ["disk", "none"])
def test_current_processors_for_kept_servers_are_a_risk(witness):
    server = "HPE ProLiant DL380 Gen10, 2 x Xeon Gold 6130, 256 GB"
    today = start_change(client_cluster(server=server, witness=witness))

    plan = change_answers(today, answers_of(today).given(processor="Xeon Gold 6426Y"))

    assert faults(plan) - faults(today) == {
        ("models.other-processor-generation", f"nodes/{node.name}", Level.RISK)
        for node in plan.nodes
    }
