import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.storage.replication import (
    no_copy_in_another_site,
    unlike_arrays,
)
from tests.support.builders import a_node, a_plan, a_volume, an_array, storage

ONE = "storage/arrays/ONE"
TWO = "storage/arrays/TWO"


def over_sites(*arrays, volume_purpose="csv", sites=("A", "B")):
    nodes = (a_node(f"HV0{index}", site=site) for index, site in enumerate(sites))
    volume = a_volume(array="ONE", purpose=volume_purpose)
    return storage(a_plan(*nodes), type="fibre_channel", arrays=arrays, volumes=(volume,))


@pytest.mark.parametrize(
    ("one", "two", "expected"),
    [
        ({"site": "A", "replicates_to": "two"}, {"site": "B"}, []),
        ({"site": "A"}, {"site": "B"}, [Problem(ONE, "ONE does not replicate to another array.")]),
        (
            {"site": "A", "replicates_to": "TWO"},
            {"site": "a"},
            [Problem(ONE, "ONE and its replica, TWO, are in the same site (A).")],
        ),
        ({"replicates_to": "TWO"}, {"site": "B"}, [Unknown(ONE, "site")]),
        ({}, {"site": "B"}, [Unknown(ONE, "site")]),
        ({"site": "A", "replicates_to": "TWO"}, {}, [Unknown(TWO, "site")]),
    ],
    ids=["other site", "no copy", "same site", "site open", "all open", "site of the copy open"],
)
def test_array_without_replica_in_another_site_is_reported(one, two, expected):
    plan = over_sites(an_array("ONE", **one), an_array("TWO", **two))

    assert list(no_copy_in_another_site(plan)) == expected


def test_array_holding_only_witness_disk_needs_no_replica():
    plan = over_sites(an_array("ONE", site="A"), an_array("TWO"), volume_purpose="witness")

    assert list(no_copy_in_another_site(plan)) == []


@pytest.mark.parametrize(
    ("plan", "applies"),
    [
        (over_sites(), True),
        (over_sites(sites=("A", "a")), False),
        (over_sites(sites=("A", None)), False),
        (storage(over_sites(), type="smb"), False),
    ],
    ids=["two sites", "one site", "a site open", "no array"],
)
def test_missing_replica_rule_applies_only_to_arrays_in_multisite_cluster(plan, applies):
    assert RULES["replication.no-copy-in-another-site"].applies(plan) is applies


@pytest.mark.parametrize(
    ("vendors", "expected"),
    [
        (("HPE", "hpe"), []),
        (
            ("HPE", "Dell"),
            [Problem(ONE, "ONE (HPE) replicates to TWO (Dell), which is from a different vendor.")],
        ),
        (("HPE", None), [Unknown(TWO, "vendor")]),
    ],
    ids=["one maker", "two makers", "one open"],
)
def test_replication_between_arrays_of_different_vendors_is_reported(vendors, expected):
    one = an_array("ONE", vendor=vendors[0], replicates_to="TWO")

    assert list(unlike_arrays(over_sites(one, an_array("TWO", vendor=vendors[1])))) == expected
