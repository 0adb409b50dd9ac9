import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.storage.storage import (
    array_too_small,
    luns_beyond_array,
    no_data_volume,
    no_persistent_reservations,
    single_controller,
    too_few_registrations,
)
from planner.engine.schema import ArrayPort
from tests.support.builders import a_node, a_plan, a_volume, an_array, storage

SAN = "storage/arrays/SAN01"


def a_san(*nodes, storage_type="fibre_channel", volumes=(), **values):
    return storage(a_plan(*nodes), type=storage_type, arrays=(an_array(**values),), volumes=volumes)


def ports(*controllers):
    return tuple(
        ArrayPort(name=f"P{index}", controller=controller)
        for index, controller in enumerate(controllers)
    )


@pytest.mark.parametrize(
    ("volumes", "expected"),
    [
        ((), [Unknown("storage", "volumes")]),
        ((a_volume("W", purpose="witness"),), [Unknown("storage", "volumes")]),
        ((a_volume("W", purpose="witness"), a_volume()), []),
        ((a_volume(purpose=None),), [Unknown("storage/volumes/CSV01", "purpose")]),
    ],
    ids=["none", "a witness only", "a CSV", "purpose not decided"],
)
def test_missing_data_volume_is_open_question(volumes, expected):
    assert list(no_data_volume(storage(a_plan(), volumes=volumes))) == expected


@pytest.mark.parametrize(("value", "count"), [(True, 0), (False, 1), (None, 0)])
def test_array_without_persistent_reservations_is_reported_even_if_storage_type_is_unset(
    value, count
):
    plan = storage(a_san(persistent_reservations=value), type=None)

    assert RULES["storage.no-persistent-reservations"].applies(plan) is True
    assert [type(each) for each in no_persistent_reservations(plan)] == [Problem] * count
    assert list(no_persistent_reservations(storage(plan, type="smb"))) == []


def test_persistent_reservation_registration_rule_applies_only_if_array_has_limit():
    applies = RULES["storage.too-few-registrations"].applies

    assert applies(a_san(a_node(), registration_limit=8))
    assert not applies(a_san(a_node(), registration_limit=None))


def test_node_without_storage_paths_still_counts_as_one_persistent_reservation_registration():
    plan = a_san(a_node("HV01"), a_node("HV02"), registration_limit=1)

    assert list(too_few_registrations(plan)) == [
        Problem(
            SAN,
            "SAN01 supports 1 SCSI-3 registration, but the cluster needs 2 (1 LUN x 2 paths "
            "across 2 nodes).",
        )
    ]


@pytest.mark.parametrize(
    ("controllers", "expected"),
    [
        (("A", "B"), []),
        (("A", "B", None), []),
        (("A", "a"), [Problem(SAN, "All ports on SAN01 belong to controller A.")]),
        (("A", None), [Unknown(f"{SAN}/ports/P1", "controller")]),
        ((), [Unknown(SAN, "ports")]),
    ],
    ids=["two", "two and one open", "one", "one and one open", "no ports"],
)
def test_array_with_all_ports_on_one_controller_is_reported(controllers, expected):
    assert list(single_controller(a_san(ports=ports(*controllers)))) == expected


@pytest.mark.parametrize(
    ("usable_gib", "expected"),
    [
        (300, []),
        (
            299.5,
            [Problem(SAN, "The volumes on SAN01 need 300 GiB, but the array has only 299.5 GiB.")],
        ),
        (None, [Unknown(SAN, "usable_gib")]),
    ],
    ids=["just fits", "too small", "not decided"],
)
def test_array_smaller_than_its_volumes_is_reported(usable_gib, expected):
    volumes = (
        a_volume("A", size_gib=100),
        a_volume("B", array="SAN01", size_gib=200),
        a_volume("C"),
    )

    assert list(array_too_small(a_san(usable_gib=usable_gib, volumes=volumes))) == expected


TOO_THICK = (
    "The thick LUNs on SAN01 need 300 GiB (200 + 100), but the array has only 250 GiB (0.3 TB)."
)


@pytest.mark.parametrize(
    ("thin", "beyond", "too_small"),
    [
        ((False, False), [Problem(SAN, TOO_THICK)], 0),
        ((True, False), [], 1),
        ((None, False), [Unknown("storage/volumes/A", "thin")], 1),
        ((None, True), [], 1),
    ],
    ids=["thick", "one is thin", "not decided", "whichever it is"],
)
def test_rule_on_luns_exceeding_array_capacity_counts_only_thick_provisioned_luns(
    thin, beyond, too_small
):
    volumes = (a_volume("A", size_gib=100, thin=thin[0]), a_volume("B", size_gib=200, thin=thin[1]))
    plan = a_san(usable_gib=250, volumes=volumes)

    assert list(luns_beyond_array(plan)) == beyond
    assert len(list(array_too_small(plan))) == too_small


def test_array_capacity_check_includes_replicas_of_other_arrays():
    arrays = (
        an_array("A", usable_gib=150, replicates_to="B"),
        an_array("B", usable_gib=150),
    )
    volumes = (
        a_volume("V1", array="A", size_gib=100),
        a_volume("V2", array="B", size_gib=100),
        a_volume("V3", size_gib=100),
    )

    plan = storage(a_plan(), type="iscsi", arrays=arrays, volumes=volumes)

    assert list(array_too_small(plan)) == [
        Unknown("storage/volumes/V3", "array"),
        Problem(
            "storage/arrays/B",
            "The volumes on B, including replicas of A, need 200 GiB, but the array has only 150 "
            "GiB.",
        ),
    ]


def test_volumes_of_array_that_replicates_to_itself_are_counted_once():
    volumes = (a_volume(size_gib=600, thin=False),)
    plan = a_san(volumes=volumes, usable_gib=1000, replicates_to="SAN01")

    assert list(luns_beyond_array(plan)) == []
