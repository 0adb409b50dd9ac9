"""The printed commands for storage traffic use the plan's logins, priorities and shares."""

import re
from dataclasses import replace

import pytest

from planner.engine.core.paths import with_value
from planner.engine.documents.build_steps.networks.rdma_steps import rdma_steps
from planner.engine.documents.build_steps.storage.iscsi_sessions import iscsi_steps
from tests.designs import DESIGNS
from tests.documents.corpus import plan_named

LOGIN = ["$chap.UserName", "$chap.Password"]


@pytest.mark.parametrize("target", [None, "iqn.2001-05.com.example:array"])
@pytest.mark.parametrize(
    ("chap", "expected"),
    [("none", []), ("one_way", ["ONEWAYCHAP", *LOGIN]), ("mutual", ["MUTUALCHAP", *LOGIN])],
)
def test_iscsi_sessions_log_in_as_the_array_requires(chap, expected, target):
    plan = with_value(plan_named("example:iscsi-2node-2025"), "storage/arrays/*/chap", chap)

    (step,) = iscsi_steps(with_value(plan, "storage/arrays/*/target", target))

    (connect,) = (line for line in step.commands if "Connect-IscsiTarget" in line)
    assert re.findall(r"-(?:AuthenticationType|ChapUsername|ChapSecret) (\S+)", connect) == expected
    assert any("Set-IscsiChapSecret" in line for line in step.commands) == (chap == "mutual")


def test_each_traffic_class_gets_its_own_priority_and_share():
    plan = DESIGNS["roce_on_three_nodes_2022"]()
    host = replace(
        plan.host,
        smb_priority=4,
        smb_bandwidth_percent=60,
        heartbeat_priority=6,
        heartbeat_bandwidth_percent=3,
    )

    step, *_ = rdma_steps(replace(plan, host=host))

    assert [line for line in step.commands if "-Priority" in line] == [
        "New-NetQosPolicy -Name SMB -NetDirectPortMatchCondition 445 -PriorityValue8021Action 4",
        "New-NetQosTrafficClass -Name SMB -Priority 4 -BandwidthPercentage 60 -Algorithm ETS",
        "New-NetQosPolicy -Name Cluster -Cluster -PriorityValue8021Action 6",
        "New-NetQosTrafficClass -Name Cluster -Priority 6 -BandwidthPercentage 3 -Algorithm ETS",
        "Enable-NetQosFlowControl -Priority 4",
        "Disable-NetQosFlowControl -Priority 0, 1, 2, 3, 5, 6, 7",
    ]
