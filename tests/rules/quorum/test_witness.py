import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.quorum.witness import (
    share_on_the_cluster,
    unused_disk,
)
from planner.engine.schema import Cluster, Quorum, Witness
from tests.support.builders import a_node, a_plan, a_vm, a_volume, storage


def witnessed(kind, volumes=(), vms=(), version="2019", **witness):
    plan = a_plan(
        a_node("HV01"),
        windows_server=version,
        cluster=Cluster(name="CL01"),
        quorum=Quorum(witness=Witness(type=kind, **witness)),
        vms=vms,
    )
    return storage(plan, type="iscsi", volumes=volumes)


SHARE = r"\\fs01.contoso.com\witness"


@pytest.mark.parametrize(
    ("witness", "expected"),
    [
        ({"path": SHARE, "on_cluster": False}, []),
        (
            {"path": SHARE, "on_cluster": True},
            [Problem("quorum", "The witness share is hosted on this cluster.")],
        ),
        ({"path": SHARE}, [Unknown("quorum", "witness/on_cluster")]),
        (
            {"path": r"\\hv01.contoso.com\w", "on_cluster": False},
            [
                Problem(
                    "quorum",
                    r"The witness share \\hv01.contoso.com\w is on HV01, which is part of "
                    "this cluster.",
                )
            ],
        ),
        (
            {"path": r"\\fs02\w"},
            [
                Problem(
                    "quorum",
                    r"The witness share \\fs02\w is on FS02, which is part of this cluster.",
                )
            ],
        ),
        (
            {"path": r"\\CL01\w", "on_cluster": False},
            [
                Problem(
                    "quorum",
                    r"The witness share \\CL01\w is on CL01, which is part of this cluster.",
                )
            ],
        ),
    ],
    ids=["elsewhere", "said so", "not decided", "a node", "a VM", "the cluster"],
)
def test_witness_share_hosted_on_own_cluster_is_reported(witness, expected):
    plan = witnessed("file_share", vms=(a_vm("FS02"),), **witness)

    assert list(share_on_the_cluster(plan)) == expected


@pytest.mark.parametrize(
    ("server", "on"), [("fs-1", "FS"), ("FS-2", "FS"), ("FS-3", None), ("FS-x", None)]
)
def test_witness_share_on_server_fs_2_is_reported_if_plan_has_two_vms_named_fs(server, on):
    share = rf"\\{server}\w"
    plan = witnessed("file_share", vms=(a_vm("FS", count=2),), path=share, on_cluster=False)

    found = (
        [Problem("quorum", f"The witness share {share} is on {on}, which is part of this cluster.")]
        if on
        else []
    )
    assert list(share_on_the_cluster(plan)) == found


@pytest.mark.parametrize(
    ("rule_id", "kinds"),
    [
        ("witness.share-on-the-cluster", {"file_share"}),
        ("witness.share-in-dfs", {"file_share"}),
        ("witness.no-share", {"file_share", "usb"}),
        ("witness.no-disk", {"disk", "disk_only"}),
        ("witness.csv-as-witness", {"disk", "disk_only"}),
        (
            "witness.unused-disk",
            {"none", "disk", "disk_only", "file_share", "cloud", "usb"},
        ),
    ],
)
def test_witness_rules_apply_only_to_matching_witness_types(rule_id, kinds):
    every = (None, "none", "disk", "disk_only", "file_share", "cloud", "usb")

    assert {kind for kind in every if RULES[rule_id].applies(witnessed(kind))} == kinds


@pytest.mark.parametrize(
    ("kind", "chosen", "message"),
    [
        ("disk", "w", None),
        ("disk", None, None),
        ("disk", "CSV01", "The plan reserves a witness disk (W) that the cluster does not use."),
        ("none", None, "The plan reserves a witness disk (W) that the cluster does not use."),
        ("cloud", "W", "The plan reserves a witness disk (W) that the cluster does not use."),
    ],
)
def test_unused_witness_disk_is_reported(kind, chosen, message):
    plan = witnessed(kind, (a_volume("W", purpose="witness"), a_volume()), volume=chosen)

    assert list(unused_disk(plan)) == ([Problem("quorum", message)] if message else [])
