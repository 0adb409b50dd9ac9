import pytest

from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.network.adapters import unlike_names
from planner.engine.rules.checks.network.network import node_off_network
from planner.engine.rules.checks.storage.s2d import (
    hdd_only,
    no_full_mesh,
    pool_on_san,
    too_few_drives,
)
from planner.engine.rules.checks.storage.volumes import refs_beside_spaces_direct
from planner.engine.schema import Drive
from tests.support.builders import (
    a_network,
    a_nic,
    a_node,
    a_plan,
    a_volume,
    an_array,
    an_interface,
    storage,
)

HV01 = "nodes/HV01"


def drives(media, count=4, name=None, **values):
    return Drive(name=name or media or "D", media=media, count=count, size_gib=1024, **values)


def pooled(*fitted):
    nodes = (a_node(f"HV0{index}", drives=each) for index, each in enumerate(fitted, 1))
    return storage(a_plan(*nodes), type="storage_spaces_direct")


@pytest.mark.parametrize(
    ("fitted", "expected"),
    [
        ((drives("ssd"), drives("hdd")), []),
        ((drives("hdd"),), [Problem(HV01, "HV01 has hard disks but no flash drives.")]),
        ((drives("hdd"), drives(None)), [Unknown(f"{HV01}/drives/D", "media")]),
        ((), [Unknown(HV01, "drives")]),
    ],
    ids=["with flash", "hard disks", "one open", "no drives"],
)
def test_s2d_node_with_only_hard_disks_is_reported(fitted, expected):
    assert list(hdd_only(pooled(fitted))) == expected


@pytest.mark.parametrize(
    ("fitted", "expected"),
    [
        ((drives("nvme", 4),), []),
        (
            (drives("nvme", 3),),
            [
                Problem(
                    HV01,
                    "HV01 has 3 capacity drives, but Storage Spaces Direct requires at least 4.",
                )
            ],
        ),
        ((drives("ssd", 2), drives("hdd", 4)), []),
        (
            (drives("ssd", 1), drives("hdd", 4)),
            [
                Problem(
                    HV01, "HV01 has 1 cache drive, but Storage Spaces Direct requires at least 2."
                )
            ],
        ),
        (
            (drives("ssd", 4, role="cache"),),
            [
                Problem(
                    HV01,
                    "HV01 has no capacity drives, but Storage Spaces Direct requires at least 4.",
                )
            ],
        ),
        ((drives("nvme", None),), [Unknown(f"{HV01}/drives/nvme", "count")]),
        ((drives(None, 8),), [Unknown(f"{HV01}/drives/D", "media")]),
        ((), []),
    ],
    ids=[
        "four",
        "three",
        "two for the cache",
        "one for the cache",
        "cache only",
        "count open",
        "media open",
        "asked elsewhere",
    ],
)
def test_s2d_node_with_too_few_capacity_or_cache_drives_is_reported(fitted, expected):
    assert list(too_few_drives(pooled(fitted))) == expected


def cabled(*ends):
    """Return a three-node Storage Spaces Direct plan with direct cables between nodes.

    Each pair of node numbers in ``ends`` gets one cable and its own network.
    """
    servers = []
    for node_number in (1, 2, 3):
        mine = [f"{one}-{other}" for one, other in ends if node_number in (one, other)]
        servers.append(
            a_node(
                f"HV0{node_number}",
                nics=tuple(a_nic(name, direct_cable=True) for name in mine),
                interfaces=tuple(an_interface(name, name) for name in mine),
            )
        )
    networks = tuple(a_network(f"{one}-{other}", "smb", "cluster") for one, other in ends)
    return storage(a_plan(*servers, networks=networks), type="storage_spaces_direct")


def test_switchless_s2d_may_use_one_network_per_cable_but_must_connect_every_node_pair():
    mesh = cabled((1, 2), (1, 3), (2, 3))
    ring = cabled((1, 2), (1, 3))

    message = "{} has 1 direct cable for storage traffic, but it has no direct connection to {}."
    assert list(no_full_mesh(mesh)) == list(node_off_network(mesh)) == []
    assert list(unlike_names(mesh)) == []
    assert list(no_full_mesh(ring)) == [
        Problem("nodes/HV02", message.format("HV02", "HV03")),
        Problem("nodes/HV03", message.format("HV03", "HV02")),
    ]


@pytest.mark.parametrize("file_system", ["ntfs", "refs"])
@pytest.mark.parametrize(
    ("fitted", "resiliency"),
    [
        ((), None),
        ((), "two_way_mirror"),
        ((drives("ssd"),), "two_way_mirror"),
        ((drives("ssd"),), None),
    ],
    ids=["no drives", "no drives, a mirror", "a mirror on a LUN", "no volume on the pool"],
)
def test_s2d_volume_on_san_array_is_reported_for_any_file_system(fitted, resiliency, file_system):
    volume = a_volume(array="SAN01", resiliency=resiliency, file_system=file_system)
    arrays = (an_array(type="iscsi"),)
    plan = pooled(fitted, fitted)
    plan = storage(plan, type="storage_spaces_direct", arrays=arrays, volumes=(volume,))

    message = "The Storage Spaces Direct volume CSV01 is on a SAN array (SAN01)."
    assert list(pool_on_san(plan)) == [Problem("storage/volumes/CSV01", message)]
    assert list(refs_beside_spaces_direct(plan)) == []
