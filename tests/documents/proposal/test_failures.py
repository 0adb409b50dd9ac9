from dataclasses import replace
from datetime import date

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.proposal.english.failures import (
    SOON,
    describe_recovery,
    describe_user_impact,
    what_fails,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.failure_lines import failure_lines
from planner.engine.documents.proposal.failures import open_places
from planner.engine.rules import check
from tests.analysis.failures.designs import pool, with_arrays
from tests.analysis.sample_clusters import non_uniform, virtual_san
from tests.designs import DESIGNS
from tests.support.builders import example


def told(plan):
    """Map each row of the proposal's failure table to ``(impact on users, recovery time)`` texts.

    Each key is the text that says what fails. The key "maintenance" is the row for a server that
    fails while another is under maintenance.
    """
    facts = Facts(plan, check(plan), date(2026, 12, 22), date(2027, 4, 2))
    return {
        "maintenance" if "maintenance" in line.subjects else what_fails(line, plan): (
            describe_user_impact(line.outcome, facts, at_worst=line.is_worst),
            describe_recovery(line, facts),
        )
        for line in failure_lines(plan)
    }


def test_failure_table_lists_impact_and_recovery_for_redundant_cluster():
    assert told(example("iscsi-6node-2022")) == {
        "the witness (the cluster's tiebreaker)": ("users are not affected", "no interruption"),
        "a cable, network adapter or switch": ("users are not affected", "no interruption"),
        "a power feed": ("users are not affected", "no interruption"),
        "a storage controller": ("users are not affected", "storage access may pause briefly"),
        "a server": ("the affected VMs restart on other servers", "usually within minutes"),
        "maintenance": (
            "the affected VMs restart on other servers",
            "usually within minutes",
        ),
        "rack R2": ("the affected VMs restart on other servers", "usually within minutes"),
        "rack R1": ("all VMs stop", "after repair"),
        "the entire storage array": (
            "all VMs stop",
            "after repair or a restore from backup",
        ),
    }


def test_failure_text_uses_singular_for_one_other_server_or_one_vm():
    plan = example("iscsi-2node-2025")
    one = replace(plan, vms=(replace(plan.vms[0], anti_affinity=None, depends_on=()),))

    assert told(plan)["a server"][0] == "the affected VMs restart on the other server"
    assert told(one)["a server"][0] == "the VM restarts on the other server"


def test_failure_table_reports_single_points_of_failure():
    found = told(example("article-3nic-iscsi"))

    assert found["a network switch"] == ("at worst, all VMs stop", "after repair")
    assert found["a cable or network adapter"] == (
        "at worst, some VMs lose network access",
        "once an administrator has moved the affected VMs, or after repair",
    )
    assert found["maintenance"][0] == "all VMs stop"


def test_array_failure_stops_vms_until_replica_is_activated():
    found = told(with_arrays(example("fc-8node-2025"), automatic_failover=False))

    assert found["one of the two storage arrays"] == (
        "some VMs stop",
        "after failover to the replica",
    )


def test_site_failure_is_promised_only_if_failover_is_known_to_be_automatic():
    plan = example("fc-8node-2025")

    automatic, not_set = told(plan), told(with_arrays(plan, automatic_failover=None))

    assert automatic["one of the two rooms"][1] == "usually within minutes"
    assert not_set["one of the two rooms"][1] == "to be confirmed"


def test_failure_impact_is_open_question_for_incomplete_plan():
    found = told(example("half-done-2019"))

    assert found["a server"] == (
        "the impact is not yet confirmed (at worst, some VMs stay offline)",
        "to be confirmed",
    )


def test_server_failure_stops_vms_if_remaining_memory_is_too_low():
    plan = example("iscsi-2node-2025")
    small = replace(plan, nodes=tuple(replace(node, memory_gib=200) for node in plan.nodes))

    impact, _ = told(small)["a server"]
    assert impact == "some VMs restart on the other server and others may stay offline"


@pytest.mark.parametrize("count", [1, 2])
def test_server_failure_stops_everything_only_in_single_node_plan(count):
    plan = example("iscsi-2node-2025")
    names = {node.name for node in plan.nodes[:count]}
    fewer = replace(plan, nodes=tuple(node for node in plan.nodes if node.name in names))

    impact, _ = told(fewer)["the server" if count == 1 else "a server"]

    assert ("all VMs stop" in impact) is (count == 1)


def test_vms_on_s2d_volumes_survive_external_array_failure():
    pool, mixed = DESIGNS["pool_beside_iscsi_2022"](), DESIGNS["pool_and_san_2025"]()

    assert told(pool)["the entire storage array"][0] == "all VMs keep running"
    assert told(mixed)["the entire storage array"][0] == "some VMs stop"


def test_racks_are_left_out_only_if_none_of_their_results_is_known():
    known = pool("AABBCC", "three_way_mirror")
    unknown = quick_start({"storage": "S2D"})  # only its switches are in racks
    partly = replace(known, nodes=(*known.nodes[:5], replace(known.nodes[5], rack=None)))

    assert not [what for what in told(unknown) if "rack" in what]
    assert told(partly)["rack A or rack B"][1] == "to be confirmed"


def test_lost_mirror_network_is_not_described_as_slow_vms():
    assert told(virtual_san())["a cable or network adapter"] == (
        "all VMs keep running, but with reduced storage performance or redundancy",
        "after repair",
    )


def test_storage_failure_that_stops_no_vm_needs_no_failover_to_the_replica():
    found = told(non_uniform(example("fc-8node-2025")))

    assert found["one of the two storage arrays"][1] == "after repair"


def test_vms_that_lose_only_their_disks_do_not_restart_on_other_servers():
    plan = example("fc-8node-2025")

    found = told(with_arrays(plan, replicated_by="storage_replica"))

    assert found["one of the two storage arrays"][0].endswith(
        " VMs restart and others run more slowly"
    )


def test_buyer_is_not_asked_about_the_storage_because_its_rack_is_not_set():
    plan = with_arrays(example("iscsi-2node-2025"), rack=None)

    assert told(plan)["rack R2"][1] == "to be confirmed"
    assert open_places(plan) == frozenset()


def test_standby_controller_does_not_get_the_recovery_time_of_restarted_vms():
    rows = told(quick_start({"storage": "iSCSI, standby controller"}))

    assert rows["a server"][1] == SOON != rows["a storage controller"][1]
