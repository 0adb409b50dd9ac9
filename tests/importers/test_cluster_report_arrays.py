"""Tests for which iSCSI targets in a cluster report are one array."""

import pytest

from planner.engine.importers.cluster_report import lay_over, new_plan
from tests.support.cluster_reports import parsed
from tests.support.health_reports import edited, healthy_report, risks

PORTALS = ("10.30.21.101", "10.30.22.101", "10.30.21.102", "10.30.22.102")
POWERSTORE = "iqn.2015-10.com.dell:dellemc-powerstore-{}-{}-0000000{}"
PORTS = ("a0", "a1", "b0", "b1")
TARGET_PER_PORT = {
    "PowerStore": [POWERSTORE.format("apm01", *port) for port in PORTS],
    "Unity": [f"iqn.1992-04.com.emc:cx.CKM01.{port}" for port in PORTS],
    "Dell SC": [f"iqn.2002-03.com.compellent:5000d31000abcd{port}" for port in PORTS],
    "3PAR": [
        f"iqn.2000-05.com.3pardata:2{port}0002ac01abcd" for port in ("021", "022", "121", "122")
    ],
}
UNKNOWN = [f"iqn.2020-01.com.example:{port}" for port in PORTS]
TARGET = "iqn.2020-01.com.example:san"


def session(target, portal):
    """Return a session, which is disconnected if it has no portal."""
    return {
        "TargetNodeAddress": target,
        "IsConnected": portal is not None,
        "IsPersistent": True,
        "AuthenticationType": "MUTUALCHAP",
        "Get-IscsiConnection": [{"TargetAddress": portal}] if portal else [],
    }


def report_with(first, second=None, paths=None):
    """Return a report with these sessions on the two nodes, and ``paths`` paths to each disk."""
    edits = {
        "0/Get-IscsiSession": first,
        "1/Get-IscsiSession": second or first,
        "*/MPIO_DISK_INFO/*/NumberPaths": paths,
    }
    return edited(healthy_report(), edits)


def plan_with(first, second=None, paths=None):
    return new_plan(parsed(report_with(first, second, paths)))


def per_port(targets):
    return list(map(session, targets, PORTALS, strict=False))


def new_risks(plan):
    return risks(plan) - risks(new_plan(parsed(healthy_report())))


@pytest.mark.parametrize("model", TARGET_PER_PORT)
def test_targets_with_one_serial_number_are_one_array(model):
    plan = plan_with(per_port(TARGET_PER_PORT[model]))

    (array,) = plan.storage.arrays
    assert {port.address for port in array.ports} == set(PORTALS)
    assert new_risks(plan) == set()


def test_controllers_are_read_from_target_names():
    (array,) = plan_with(per_port(TARGET_PER_PORT["Unity"])).storage.arrays

    assert {port.address: port.controller for port in array.ports} == dict(
        zip(PORTALS, "AABB", strict=True)
    )


def test_targets_that_share_a_portal_are_one_array():
    plan = plan_with([session(target, portal) for target in UNKNOWN for portal in PORTALS])

    (array,) = plan.storage.arrays
    assert (len(array.ports), array.target, new_risks(plan)) == (4, None, set())


def test_unknown_targets_are_one_array_if_a_disk_has_a_path_through_each():
    assert len(plan_with(per_port(UNKNOWN), paths=4).storage.arrays) == 1


def test_targets_that_may_be_separate_arrays_stay_apart_with_a_question():
    plan = plan_with(per_port([UNKNOWN[0]] * 2 + [UNKNOWN[2]] * 2), paths=2)

    assert [array.persistent_reservations for array in plan.storage.arrays] == [None, None]
    assert "Are a0 and b0 separate arrays?" in plan.notes


def test_mirrored_arrays_with_different_serial_numbers_stay_apart():
    targets = [POWERSTORE.format(serial, side, 0) for serial in ("apm01", "apm02") for side in "ab"]

    plan = plan_with(per_port(targets), paths=4)

    assert [array.name for array in plan.storage.arrays] == ["APM01", "APM02"]
    assert "?" not in plan.notes


def test_storage_software_on_the_nodes_is_one_array():
    first, second = (f"iqn.2008-08.com.starwindsoftware:{node}-csv" for node in ("hv01", "hv02"))

    plan = plan_with(
        [
            session(first, "127.0.0.1"),
            session(second, "10.30.21.22"),
            session(second, "10.30.22.22"),
        ],
        [
            session(second, "127.0.0.1"),
            session(first, "10.30.21.21"),
            session(first, "10.30.22.21"),
        ],
        paths=3,
    )

    (array,) = plan.storage.arrays
    assert (array.runs_on_nodes, {port.controller for port in array.ports}) == (
        True,
        {"HV01", "HV02"},
    )
    assert new_risks(plan) == set()


def test_retired_target_and_backup_disk_of_one_node_are_not_cluster_storage():
    shared = per_port([TARGET] * 4)
    report = report_with(
        [*shared, session(UNKNOWN[0], None), session(UNKNOWN[1], "10.30.21.9")], shared
    )
    report["nodes"][0]["Get-Disk"].append({"BusType": "iSCSI", "IsClustered": False})

    plan = new_plan(parsed(report))

    assert ([array.name for array in plan.storage.arrays], plan.observed) == (["san"], ())


def test_port_that_no_node_reaches_is_a_lost_path():
    *working, broken = TARGET_PER_PORT["PowerStore"]

    plan = plan_with([*per_port(working), session(broken, None)], paths=3)

    assert [fault.kind for fault in plan.observed] == ["path_lost", "path_lost"]


def test_nodes_with_their_own_array_ports_need_one_in_each_network():
    sessions = per_port([TARGET] * 4)

    assert plan_with(sessions[:2], sessions[2:], paths=2).observed == ()
    assert len(plan_with(sessions[::2], sessions[1::2], paths=2).observed) == 2


def test_wrong_array_addresses_in_the_plan_are_no_lost_connection():
    plan = plan_with([session(TARGET, "10.30.21.9")])

    updated = lay_over(parsed(healthy_report()), plan).plan

    assert (updated.observed, updated.health_source) == ((), "partial_report")
