from dataclasses import replace

import pytest

from planner.engine.analysis.recovery import (
    duration,
    first_copy_hours,
    hours_to_copy,
    recovery_groups,
    replication_mbps,
    slow_links,
    vms_without_group,
)
from planner.engine.schema import Operations, RecoveryGroup, SiteLink
from tests.support.builders import a_plan, a_vm, a_vm_disk

GB = 1e9 / 1024**3  # in GiB


def recovered(plan=None, **values):
    plan = plan or a_plan(vms=(a_vm(disks=(a_vm_disk(size_gib=100),)),))
    group = RecoveryGroup(name="All", **values)
    return recovery_groups(replace(plan, recovery=(group,)))[0]


def test_copying_8_tb_at_500_mbps_takes_51_hours():
    assert round(hours_to_copy(8000 * GB, 500)) == 51


def test_replication_bandwidth_includes_peak_and_traffic_headroom():
    assert replication_mbps(160 * GB) == 39  # 38.1, rounded up


@pytest.mark.parametrize(
    ("allowed", "method", "lost"),
    [
        (0, "stretched_cluster", 0),
        (1, "hyper_v_replica", 0.5),
        (10, "hyper_v_replica", 5),
        (60, "hyper_v_replica", 15),
        (24 * 60, "backup", 24 * 60),
        (None, None, None),
    ],
)
def test_simplest_recovery_method_that_meets_rpo_is_suggested(allowed, method, lost):
    found = recovered(lost_minutes=allowed)

    assert (found.key, found.minutes, found.is_suggested) == (method, lost, True)


def test_selected_recovery_method_overrides_suggestion():
    found = recovered(lost_minutes=15, method="array")

    assert (found.key, found.minutes, found.is_suggested) == ("array", 5, False)


def test_backup_rpo_equals_backup_interval():
    plan = a_plan(operations=Operations(backup_interval_days=0.5))

    assert recovered(plan, lost_minutes=720).key == "backup"
    assert recovered(plan, method="backup").minutes == 720


def test_self_replicating_application_needs_no_replication_bandwidth():
    plan = a_plan(vms=(a_vm(roles=("domain_controller",), disks=(a_vm_disk(size_gib=9),)),))

    found = recovered(plan, lost_minutes=15, changed_gib_per_day=5, line_mbps=10)

    assert (found.key, found.gib, found.needed_mbps, found.copy_hours) == (
        "application",
        *(None, None, None),
    )


def test_recovery_group_without_vm_list_contains_all_vms_not_in_another_group():
    vms = tuple(map(a_vm, ("A", "B", "C")))
    named = RecoveryGroup(name="One", vms=("A",))
    plan = a_plan(vms=vms, recovery=(RecoveryGroup(name="Rest"), named))

    assert [[vm.name for vm in each.vms] for each in recovery_groups(plan)] == [["B", "C"], ["A"]]
    assert vms_without_group(plan) == ()
    assert vms_without_group(replace(plan, recovery=(named,))) == vms[1:]


def test_replication_bandwidth_defaults_to_site_link_bandwidth():
    plan = a_plan(site_links=(SiteLink(name="L", a="East", b="West", bandwidth_mbps=300),))

    assert recovered(plan, target="west").line_mbps == 300
    assert recovered(plan, target="West", line_mbps=50).line_mbps == 50
    assert recovered(plan, target="Bank").line_mbps is None


@pytest.mark.parametrize(
    ("minutes", "text"),
    [(0.5, "30 seconds"), (1, "1 minute"), (90, "2 hours"), (1440, "1 day"), (7000, "5 days")],
)
def test_duration_is_rounded_to_readable_unit(minutes, text):
    assert duration(minutes) == text


def test_infinite_duration_is_shown_as_more_than_a_year():
    assert duration(float("inf")) == "more than a year"


def test_first_copies_share_the_link_however_their_site_is_spelled():
    vms = tuple(a_vm(name=name, disks=(a_vm_disk(size_gib=100),)) for name in ("ERP", "CRM"))
    groups = tuple(
        RecoveryGroup(name=vm, vms=(vm,), target=site, method="hyper_v_replica", line_mbps=100)
        for vm, site in (("ERP", "Denver"), ("CRM", "DENVER"))
    )

    hours = first_copy_hours(a_plan(vms=vms, recovery=groups))

    assert hours == pytest.approx(hours_to_copy(200, 100))


def test_groups_on_one_link_are_rounded_together():
    plan = a_plan(vms=tuple(a_vm(name=name, disks=(a_vm_disk(size_gib=120),)) for name in "ABC"))
    values = {"method": "hyper_v_replica", "line_mbps": 10, "changed_gib_per_day": 12.3}
    groups = tuple(RecoveryGroup(name=name, vms=(name,), **values) for name in "ABC")
    plan = replace(plan, recovery=groups)

    assert [group.needed_mbps for group in recovery_groups(plan)] == [4, 4, 4]
    assert list(slow_links(plan)) == []
