"""The steps that keep a conversion from losing data, or from harming the existing hosts."""

from functools import cache

import pytest

from planner.engine.documents.content.steps import plain_lines
from planner.engine.documents.prerequisites.network import network
from planner.engine.documents.prerequisites.storage import storage
from tests.documents.build_steps.plans import listed
from tests.support.kept_hosts import one_kept_host, three_esxi_hosts

esxi = cache(three_esxi_hosts)


@cache
def texts(*, keeps_hosts=True):
    plan = esxi() if keeps_hosts else three_esxi_hosts(hosts=[], owned="storage, switches")
    return {step.key: " ".join(plain_lines(step.body)) for step in listed(plan)}


@pytest.mark.parametrize("keeps_hosts", [True, False])
def test_conversion_of_unknown_guests_has_its_safeguards(keeps_hosts):
    safeguards = [
        ("check-storage-networks", "CHAP"),
        ("connect-iscsi", "does not use CHAP"),
        ("review-source-vms", "independent disks"),
        ("prepare-source-vms", "-RebootCount 0"),
        ("prepare-source-vms", "hv_storvsc"),
        ("configure-migrated-vms", "virtual TPM"),
        ("configure-migrated-vms", "MicrosoftUEFICertificateAuthority"),
        ("configure-migrated-vms", "to match the source VM"),
        ("verify-migrated-vms", "Exclude the source VM"),
        ("roll-back-migration", "backup job"),
    ]
    steps = texts(keeps_hosts=keeps_hosts)
    assert [(key, words) for key, words in safeguards if words not in steps[key]] == []


def test_conversion_is_tried_before_a_second_host_is_erased():
    keys = list(texts())
    assert keys.index("convert-test-vm") < keys.index("approve-erasure:HV02")
    assert "convert-test-vm" not in [step.key for step in listed(one_kept_host())]


def test_admission_control_is_turned_off_only_once_failover_is_lost():
    assert "Turn off vSphere HA admission control" not in texts()["vacate-host:HV01"]
    assert "Turn off vSphere HA admission control" in texts()["vacate-host:HV02"]


def test_source_vms_remain_until_the_client_approves_their_deletion():
    assert "Delete" not in texts()["retire-vcenter:HV03"]
    assert "written approval" in texts()["unmap-datastores"]


def test_teams_are_asked_how_a_shared_array_is_connected_today():
    for sheet in (network, storage):
        assert any("today" in item.what and not item.during_build for item in sheet(esxi()))
        assert not any("today" in item.what for item in sheet(one_kept_host()))


@pytest.mark.parametrize(
    ("hosts", "owned", "is_optional"),
    [("ESX1", None, True), ("ESX1 to ESX2", None, False), ("ESX1", "storage", False)],
)
def test_single_host_may_have_no_datastore_on_an_array(hosts, owned, is_optional):
    plan = three_esxi_hosts(hosts=[{"name": hosts}], owned=owned, array_free=owned and "8 TB")

    steps = [step for step in listed(plan) if step.action.endswith("-datastores")]

    assert [step.optional for step in steps] == [is_optional] * 2
