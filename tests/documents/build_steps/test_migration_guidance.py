"""A migration's steps treat physical servers and new VMs as Microsoft's guidance does."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.core.paths import change_part
from planner.engine.documents.build_steps.migration.move import migration_steps
from tests.documents.corpus import texts_of

SCENARIOS = ["vmware_migration", "hyper_v_migration"]


def migration(scenario, vms, **values_by_vm):
    plan = clusterwright.quick_start({"scenario": scenario, "vms": f"APP: 6 x 2/8/120; {vms}"})
    for name, values in values_by_vm.items():
        plan = change_part(plan, f"vms/{name}", **values)
    return replace(plan, assumed=())


def step_texts(plan):
    steps = migration_steps(plan, change_plan(plan))
    return {step.key: " ".join(texts_of(tuple(step.body))) for step in steps}


@pytest.mark.parametrize("scenario", SCENARIOS)
@pytest.mark.parametrize("name", ["DC01", "ERP"])
def test_directory_of_a_physical_controller_is_offline_before_its_backup(scenario, name):
    steps = step_texts(migration(scenario, f"{name}: 1 x 4/16/200 physical"))

    shutdown = steps.get("shut-down-source-vms") or steps["remove-vmware-tools"]
    assert shutdown.index("Stop-Service NTDS") < shutdown.index("final backup now")
    assert ("DC01" in shutdown) is (name == "DC01")
    assert "repadmin /showrepl" in steps["verify-migrated-vms"]


def test_vms_alone_need_no_offline_directory():
    steps = step_texts(migration("vmware_migration", "DC01: 1 x 4/16/200"))

    assert "NTDS" not in " ".join(steps.values())


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_physical_server_is_prepared_for_its_conversion(scenario):
    linux = {"guest_os": "Red Hat Enterprise Linux 9"}

    steps = step_texts(migration(scenario, "ERP: 1 x 8/32/500 physical", ERP=linux))

    assert "hv_storvsc" in steps["prepare-source-vms"]
    assert "generation" in steps["rehearse-instant-recovery"]


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_new_vms_step_clusters_only_its_own_vms_and_ejects_their_media(scenario):
    vms = "DC01: 1 x 2/4/80; RDS: 14 x 2/8/100 new"

    step = step_texts(migration(scenario, vms, DC01={"highly_available": False}))["create-new-vms"]

    assert "IsClustered" not in step
    assert step.index("install the guest") < step.index("Set-VMDvdDrive -Path $null")


def test_waves_name_no_vm_that_does_not_exist_yet():
    linux = {"guest_os": "Debian 12", "generation": 2, "local_device": "GPU"}

    steps = step_texts(migration("vmware_migration", "WEB: 1 x 2/8/100 new", WEB=linux))

    assert [key for key, text in steps.items() if "WEB" in text] == ["create-new-vms"]
    assert "Add-VMAssignableDevice" in steps["create-new-vms"]
