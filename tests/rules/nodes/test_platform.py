import pytest

from planner.engine.core.plan import VERSIONS
from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.nodes.platform import (
    edition_without_failover_clustering,
    no_such_edition,
    storage_spaces_direct_without_datacenter,
    unlike_installation_options,
    unlike_update_levels,
)
from tests.support.builders import a_node, a_plan, storage


def a_pair(**second):
    """Return the nodes HV01 and HV02, with the field values in ``second`` applied to HV02."""
    return a_node("HV01"), a_node("HV02", **second)


@pytest.mark.parametrize("version", VERSIONS)
def test_missing_edition_yields_only_one_open_question(version):
    plan = a_plan(*a_pair(), windows_server=version)

    asked = [*edition_without_failover_clustering(plan), *no_such_edition(plan)]
    assert asked == [Unknown("", "edition")]


def direct(*nodes, **values):
    return storage(a_plan(*nodes, **values), type="storage_spaces_direct")


def test_node_edition_unsuitable_for_s2d_is_reported_even_if_plan_edition_is_unset():
    plan = direct(*a_pair(edition="standard"), edition=None)

    message = (
        "HV02 uses Windows Server 2019 Standard, but Storage Spaces Direct requires Datacenter "
        "edition."
    )
    assert list(storage_spaces_direct_without_datacenter(plan)) == [
        Problem("nodes/HV02", message, "2019", names_version=True),
        Unknown("", "edition"),
    ]


def test_missing_installation_option_is_open_question_even_if_plan_has_no_nodes():
    assert list(unlike_installation_options(a_plan())) == [Unknown("", "installation")]
    assert list(unlike_installation_options(a_plan(installation="server_core"))) == []


def test_update_levels_are_not_compared_across_windows_versions():
    first, second = (a_node(name, update_level="2026-01") for name in ("HV01", "HV02"))
    old = a_node("HV03", update_level="2025-12", windows_server="2016")

    assert list(unlike_update_levels(a_plan(first, second, old))) == []
