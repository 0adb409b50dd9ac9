"""Tests for the scripts that validate and create the cluster, its volumes and its VM placement."""

from dataclasses import replace

from planner.engine.documents.build_steps.workload.vm_data import vm_names
from tests.build.kits import KITS, small
from tests.documents.build_steps.plans import of_version


def calls(cluster, text):
    return [line for line in cluster.ask("log") if text in line]


def run(cluster, script, **parameters):
    return cluster.start(script, cluster.plan.nodes[0].name, **parameters)


def inspect(cluster, command):
    (cluster.folder / "Try.ps1").write_text(command, "utf-8")
    answer = run(cluster, "Try.ps1")
    assert answer["errors"] == []
    return answer["said"]


def test_placement_keeps_anti_affinity_soft_and_adds_later_vms_to_their_set(delivered):
    plan = small(KITS["iscsi"](), vms=2)
    first = replace(plan.vms[0], count=3, anti_affinity="Web")
    second = replace(plan.vms[1], anti_affinity=None, depends_on=(first.name,))
    names = list(vm_names(first))
    cluster = delivered(replace(plan, vms=(first, second)))
    cluster.build(until="Create-VMs.ps1")

    for created in (names[:1], names[1:]):
        assert run(cluster, "Create-VMs.ps1", Name=created)["errors"] == []
        assert run(cluster, "Set-VM-placement.ps1")["errors"] == []

    assert inspect(cluster, "(Get-ClusterGroupSet).GroupNames") == names
    assert inspect(cluster, "(Get-ClusterGroup).AntiAffinityClassNames") == ["Web"] * 3
    enforced = '"$((Get-Cluster).ClusterEnforcedAntiAffinity) $(@(Get-ClusterAffinityRule).Count)"'
    assert inspect(cluster, enforced) == ["0 0"]


def test_workgroup_scripts_work_in_german_and_pass_authentication_method_if_it_exists(delivered):
    cluster = delivered(KITS["workgroup_2025"](), language="de-DE")
    cluster.build(until="Validate-cluster.ps1")

    assert run(cluster, "Validate-cluster.ps1")["errors"] == []
    assert run(cluster, "Create-cluster.ps1")["errors"] == []

    assert calls(cluster, "without Active Directory-Konfiguration überprüfen")
    assert calls(cluster, "AuthenticationMethod=NoCertificates")
    assert run(cluster, "Create-cluster.ps1", Undo=True, typed="y\n")["errors"] == []
    for cmdlet in ("Test-WorkgroupCluster", "New-WorkgroupCluster"):
        cluster.remove(cmdlet, "AuthenticationMethod")
    assert run(cluster, "Validate-cluster.ps1")["errors"] == []
    assert run(cluster, "Create-cluster.ps1")["errors"] == []


def test_pool_is_validated_and_gets_volumes_in_german_from_a_node_that_owns_none(delivered):
    # In Windows Server 2016, the folder of a new volume is named Volume1 and must be renamed.
    plan = of_version(KITS["storage_spaces_direct"](), "2016")
    cluster = delivered(plan, language="de-DE")
    cluster.build(until="Validate-cluster.ps1")

    cluster.ask("set", name="Answers", value={"Number of the": "99"})
    (error,) = run(cluster, "Validate-cluster.ps1")["errors"]
    assert 'replace "Storage Spaces Direct" under Validation in cluster.psd1' in error
    cluster.ask("set", name="Answers", value={'"Inventory"': "4"})
    for script in ("Validate-cluster", "Create-cluster", "Spaces-Direct", "Create-volumes"):
        assert run(cluster, f"{script}.ps1")["errors"] == []

    assert calls(cluster, "validated Direkte Speicherplätze, Hyper-V-Konfiguration, Inventar, ")
    folders = [each.rpartition("\\")[2] for each in cluster.built()["volumes"]]
    assert folders == sorted(volume.name for volume in plan.storage.volumes)
    before = cluster.ask("state")
    assert run(cluster, "Create-volumes.ps1")["errors"] == []
    assert cluster.ask("state") == before


def test_validation_includes_the_cluster_configuration_once_the_cluster_exists(delivered):
    cluster = delivered(KITS["storage_spaces_direct"]())
    cluster.build(until="Enable-Storage-Spaces-Direct.ps1")

    assert run(cluster, "Validate-cluster.ps1")["errors"] == []

    before, after = calls(cluster, ": validated ")
    assert "Cluster Configuration" not in before
    assert "Cluster Configuration" in after


def test_updating_role_is_added_with_the_schedule_that_the_engineer_enters(delivered):
    cluster = delivered(KITS["iscsi"]())
    cluster.build(until="Set-up-updating.ps1")

    assert run(cluster, "Set-up-updating.ps1")["errors"] == []

    assert calls(cluster, "scheduled updates for Saturday,Sunday in weeks 2 4 at 3")
