import pytest

from planner.engine.rules import Problem, Unknown, check
from planner.engine.rules.checks.storage.campus import is_campus, unlike_rooms
from planner.engine.schema import Drive, Site
from tests.analysis.failures.designs import pool
from tests.support.builders import a_node, a_plan, example, storage
from tests.support.edits import edited

NEEDS = "it requires two sites with the same number of nodes (up to 8 each)"


def a_campus(*sites, media="ssd"):
    """Return a Storage Spaces Direct plan with one node for each entry in ``sites``."""
    drives = (Drive(name="D", media=media),)
    nodes = (a_node(f"HV{index:02}", site=site, drives=drives) for index, site in enumerate(sites))
    all_sites = tuple(Site(name=name) for name in ("A", "B", "C"))
    plan = a_plan(*nodes, windows_server="2025", sites=all_sites)
    return storage(plan, type="storage_spaces_direct")


@pytest.mark.parametrize(
    ("sites", "expected"),
    [
        (["A"] * 8 + ["B"] * 8, []),
        (
            ["A"] * 9 + ["B"] * 9,
            [
                Problem(
                    "nodes", f"The campus cluster has 9 nodes in A and 9 nodes in B, but {NEEDS}."
                )
            ],
        ),
        (
            ["A", "A", "b"],
            [
                Problem(
                    "nodes", f"The campus cluster has 2 nodes in A and 1 node in B, but {NEEDS}."
                )
            ],
        ),
        (
            ["A", "B", "C"],
            [
                Problem(
                    "nodes",
                    f"The campus cluster has 1 node in A, 1 node in B and 1 node in C, "
                    f"but {NEEDS}.",
                )
            ],
        ),
        (["A", "B", None], [Unknown("nodes/HV02", "site")]),
    ],
    ids=["8 and 8", "9 and 9", "unlike", "three sites", "a site open"],
)
def test_campus_cluster_needs_two_equal_sites_of_up_to_eight_nodes(sites, expected):
    assert list(unlike_rooms(a_campus(*sites))) == expected


def test_s2d_pool_across_two_sites_is_unsupported_on_2022():
    plan = edited(example("s2d-4node-2022"), "", sites=(Site(name="Hagen"), Site(name="Iserlohn")))
    for name, site in (("EHV-S01", "Hagen"), ("EHV-S02", "Hagen"), ("EHV-S03", "Iserlohn")):
        plan = edited(plan, f"nodes/{name}", site=site)

    report = check(plan)

    assert report.verdict == "unsupported"
    assert "campus.too-early" in {each.rule.id for each in report.findings}


@pytest.mark.parametrize(
    ("racks", "expected"),
    [("AABB", []), ("AAAB", [Problem]), ("AAAA", [Problem]), (("A", "A", "B", None), [Unknown])],
)
def test_campus_cluster_without_sites_needs_two_equal_racks(racks, expected):
    plan = pool(racks, "rack_level_nested_mirror", windows_server="2025")

    assert is_campus(plan)
    assert [type(each) for each in unlike_rooms(plan)] == expected
