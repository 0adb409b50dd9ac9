"""Tests the build steps for Cluster Shared Volumes that are encrypted with BitLocker."""

from dataclasses import replace

import pytest

from planner.engine.documents.build_steps.data_file import features
from tests.documents.build_steps.plans import by_key, of_version, printed, read, with_bitlocker


def encrypted(version, mode="domain"):
    plan = with_bitlocker(of_version(read("iscsi-2node-2025"), version))
    return replace(plan, directory=replace(plan.directory, mode=mode))


@pytest.mark.parametrize(
    ("version", "mode", "protector"),
    [
        ("2012", "domain", "-ADAccountOrGroupProtector"),
        ("2019", "domain", "-ADAccountOrGroupProtector"),
        ("2022", "domain", "BitLockerProtectorInfo"),
        ("2025", "workgroup", "BitLockerProtectorInfo"),
    ],
)
def test_volume_gets_both_protectors_during_maintenance_mode(version, mode, protector):
    steps = by_key(encrypted(version, mode))
    commands = printed(steps["encrypt-csvs"])
    order = ("Suspend-", "-RecoveryPasswordProtector", protector, "FullyEncrypted", "Resume-")
    positions = [commands.index(each) for each in order]

    assert positions == sorted(positions)
    assert "BitLocker" in steps["install-features"].commands[0]
    assert "outside the cluster" in steps["encrypt-csvs"].how
    assert "recovery passwords" in steps["hand-over"].how


@pytest.mark.parametrize(("version", "mode"), [("2008r2", "domain"), ("2019", "workgroup")])
def test_volume_that_the_cluster_could_not_unlock_is_not_encrypted(version, mode):
    plan = encrypted(version, mode)

    assert "encrypt-csvs" not in by_key(plan)
    assert "BitLocker" not in features(plan)
