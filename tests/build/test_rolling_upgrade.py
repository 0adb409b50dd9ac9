"""Tests that take the nodes of a simulated cluster through a rolling upgrade.

Reinstalling a node is reduced to the part that cannot be rebuilt: it loses its certificates.
"""

import pytest

from tests.build.kits import KITS, small
from tests.build.printed_build import Engineer
from tests.documents.build_steps.plans import of_version, upgraded, with_tpm

REINSTALL = "$Here.Certificates = @(); $Here.HasCertificateStore = $false"


def before_upgrade(delivered, kit, old, new):
    plan = with_tpm(of_version(small(KITS[kit](), nodes=3, vms=1), new))
    cluster = delivered(plan)
    cluster.build(until="Eject-media.ps1")
    cluster.switch_to(upgraded(plan, old, new))
    return cluster


def type_step(engineer, step, node, *, on=None):
    """Run a step's printed commands for a node, and assert that they succeed."""
    code = "\n".join(engineer.typed(engineer.printed[step.number][0], node))
    (engineer.cluster.folder / "Typed.ps1").write_text(code, "utf-8")
    assert engineer.cluster.start("Typed.ps1", on or node)["errors"] == [], (step.key, node)


def test_vm_with_virtual_tpm_cannot_move_to_a_node_without_its_certificates(delivered):
    cluster = before_upgrade(delivered, "iscsi", "2022", "2025")
    cluster.alter(REINSTALL, "HV02")

    answer = cluster.start("Remove-node.ps1", "HV02", Node="HV01")

    assert answer["errors"] == ["The key protector for DC01 could not be unwrapped on HV02."]


def test_vm_with_virtual_tpm_survives_the_reinstallation_of_every_node(delivered):
    cluster = before_upgrade(delivered, "iscsi", "2022", "2025")
    cluster.alter(REINSTALL, "HV02")  # nobody has shared the certificates so far
    engineer = Engineer(cluster)
    removal = cluster.steps.index(cluster.step("remove-node"))
    connected = cluster.steps.index(cluster.step("check-disks"))
    rejoin = cluster.steps.index(cluster.step("add-node"))

    engineer.build(until="remove-node")
    for node, other_node in (("HV01", "HV02"), ("HV02", "HV01")):
        type_step(engineer, cluster.steps[removal], node, on=other_node)
        cluster.alter(REINSTALL, node)
        for step in cluster.steps[connected + 1 : rejoin + 1]:
            type_step(engineer, step, node)

    assert cluster.start("Remove-node.ps1", "HV02", Node="HV01")["errors"] == []
    assert cluster.built()["vms"]["DC01"]["tpm"] is True


@pytest.mark.parametrize("uses_scripts", [False, True])
def test_pool_drives_are_in_maintenance_mode_while_their_node_is_away(delivered, uses_scripts):
    cluster = before_upgrade(delivered, "storage_spaces_direct", "2016", "2019")
    engineer = Engineer(cluster)
    engineer.build(until="remove-node")
    first, second, third = engineer.nodes
    earlier_lines = len(cluster.ask("log"))

    if uses_scripts:
        assert cluster.start("Remove-node.ps1", third, Node=first)["errors"] == []
    else:
        type_step(engineer, cluster.step("remove-node"), first, on=third)
    too_early = cluster.start("Remove-node.ps1", third, Node=second)
    if uses_scripts:
        assert cluster.start("Add-node.ps1", first)["errors"] == []
    else:
        type_step(engineer, cluster.step("add-node"), first)

    changes = cluster.ask("log")[earlier_lines:]
    assert [change.split()[1] for change in changes] == [
        "Suspend-ClusterNode",
        "Enable-StorageMaintenanceMode",
        "Remove-ClusterNode",
        "Add-ClusterNode",
        "Disable-StorageMaintenanceMode",
    ]
    assert all(f"Name={first}" in change for change in changes)
    assert "not Healthy" in too_early["errors"][0]
    assert cluster.start("Remove-node.ps1", third, Node=second)["errors"] == []


def test_printed_commands_share_the_certificates_of_a_new_cluster(delivered):
    cluster = delivered(with_tpm(small(KITS["iscsi"](), vms=1)))
    Engineer(cluster).build()
    cluster.switch_to(upgraded(cluster.plan, "2022", "2025"))

    assert cluster.start("Remove-node.ps1", "HV02", Node="HV01")["errors"] == []
