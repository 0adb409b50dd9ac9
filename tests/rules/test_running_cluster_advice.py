"""Tests for advice about slow drains, cold starts, old guests and Secure Boot certificates."""

from dataclasses import replace

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.importers.cluster_report import new_plan
from planner.engine.rules import check
from tests.support.cluster_reports import parsed
from tests.support.health_reports import healthy_report

ANSWERS = {
    "scenario": "existing_cluster",
    "windows_server": "2022",
    "nodes": 2,
    "server": "2 x 16 cores, 768 GB",
    "vms": "8 x 4/72/200",
    "storage": "FC, 8 TB",
    "cards": {"Onboard": "4 x 1", "Slot 1": "4 x 1"},
    "ports": {"NIC1, NIC5": "management, VMs", "NIC2": "heartbeat", "NIC6": "live migration"},
}
GUESTS = "guest_systems.end-of-support"


def findings(plan, rule_id, today="2026-12-28"):
    return [finding for finding in check(plan, today=today).findings if finding.rule.id == rule_id]


def test_slow_drain_is_reported_unless_somebody_has_allowed_the_time():
    plan = quick_start(ANSWERS)

    (finding,) = findings(plan, "transfer.slow-drain")

    assert (finding.level, "288 GiB" in finding.message) == ("advice", True)
    assert findings(replace(plan, assumed=()), "transfer.slow-drain") == []
    assert findings(quick_start(ANSWERS | {"vms": "8 x 4/16/200"}), "transfer.slow-drain") == []


def test_heartbeat_network_may_be_the_fallback_for_live_migration():
    plan = quick_start(ANSWERS | {"windows_server": "2008 R2", "teaming": "vendor"})
    reversed_order = replace(plan.live_migration, networks=plan.live_migration.networks[::-1])
    rule_id = "roles.live-migration-beside-heartbeat"

    assert findings(plan, rule_id) == []
    assert len(findings(replace(plan, live_migration=reversed_order), rule_id)) == 1


@pytest.mark.parametrize(
    ("answers", "phrases"),
    [
        ({"witness": "cloud"}, {"DNS", "disk witness"}),
        ({"witness": "file share"}, {"DNS", "the domain", "disk witness"}),
        ({"witness": "cloud", "storage": "S2D", "cards": None, "ports": None}, {"DNS"}),
        ({"witness": "disk"}, set()),
    ],
)
def test_cold_start_finding_says_what_the_witness_depends_on(answers, phrases):
    answers = ANSWERS | {"domain_controllers": "inside"} | answers
    plan = quick_start({name: answer for name, answer in answers.items() if answer})

    (finding,) = findings(plan, "directory.no-domain-controller-outside")

    assert {
        text for text in ("DNS", "the domain", "disk witness") if text in finding.message
    } == phrases


def test_one_finding_counts_the_guests_at_the_end_of_support():
    plan = new_plan(parsed(healthy_report()))
    counts = {"2008": 1, "2012 R2 Standard": 5, "2012 R2 Datacenter": 2, "2016": 3, "2019": 4}
    vms = tuple(
        replace(plan.vms[0], name=f"VM{count}", count=count, guest_os=f"Windows Server {version}")
        for version, count in counts.items()
    )
    plan = replace(plan, vms=vms)

    (finding,) = findings(plan, GUESTS)
    (later,) = findings(plan, GUESTS, today="2027-01-13")

    assert finding.level == "advice"
    assert finding.message == (
        "Support has ended for the guest OS of 8 VMs (Windows Server 2008 or earlier and Windows "
        "Server 2012 R2). Support ends on 12 January 2027 for the guest OS of 3 VMs (Windows "
        "Server 2016)."
    )
    assert "11 VMs" in later.message


def test_guessed_guest_systems_are_not_called_out_of_support():
    assert findings(quick_start(ANSWERS | {"windows_server": "2012 R2"}), GUESTS) == []


def test_cluster_that_is_known_to_use_secure_boot_is_asked_about_its_certificates():
    rule_id = "firmware.old-secure-boot-certificates"

    (question,) = findings(new_plan(parsed(healthy_report())), rule_id)

    assert question.missing == "secure_boot_2023"
    assert findings(quick_start(ANSWERS), rule_id) == []
