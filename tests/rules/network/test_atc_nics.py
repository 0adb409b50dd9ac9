"""Network ATC needs the same NICs on every node, but an unknown model is no difference."""

from dataclasses import replace

import pytest

from clusterwright import quick_start
from planner.engine.rules import check


@pytest.mark.parametrize(
    ("models", "faulted"),
    [((None, None, "X710"), []), ((None, "X710", "E810"), ["nodes/HV03"])],
)
def test_only_known_models_can_differ(models, faulted):
    plan = quick_start({"nodes": 3, "windows_server": "2025"})
    nodes = []
    for node, model in zip(plan.nodes, models, strict=True):
        nics = tuple(replace(nic, model=model, speed_gbps=None) for nic in node.nics)
        nodes.append(replace(node, nics=nics))

    findings = check(replace(plan, nodes=tuple(nodes), network_setup="network_atc")).findings

    subjects = {finding.subject for finding in findings if finding.rule.id == "atc.unlike-nics"}
    assert sorted(subjects) == faulted
