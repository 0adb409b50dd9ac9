"""The suggested edition counts the licenses that nodes need until the kept hosts have joined."""

import pytest

from planner.engine.core.paths import with_value
from planner.engine.designer.design import design
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.deal.interim_licenses import interim_packs
from planner.web.design.nodes.licenses import license_cost

SERVER = "2 x 8 cores, 128 GB"


def migration(vms, *, keeps_hosts=True, server=SERVER, **answers):
    hosts = {"name": "HOST1 to HOST5", "server": server, "windows_server": "2019"}
    hosts |= {"in_domain": True, "becomes_node": keeps_hosts}
    cluster = {"nodes": 6, "server": server, "vms": f"{vms} x 1/2/40", "growth": "0%"}
    return quick_start({"scenario": "hyper_v_migration", "hosts": [hosts], **cluster, **answers})


@pytest.mark.parametrize(
    ("vms", "keeps_hosts", "edition"),
    [(38, True, "datacenter"), (38, False, "standard"), (24, True, "standard")],
)
def test_suggested_edition_is_the_cheaper_one_including_the_migration(vms, keeps_hosts, edition):
    assert migration(vms, keeps_hosts=keeps_hosts).edition == edition


def test_suggestion_returns_to_standard_with_fewer_vms():
    plan = migration(38)

    assert design(plan, with_value(plan, "vms/*/count", 10)).edition == "standard"


def test_entered_edition_stays_and_its_cost_includes_the_migration():
    plan = migration(38, windows_server="2025 standard")
    without_kept_hosts = migration(38, keeps_hosts=False)

    assert plan.edition == "standard"
    assert interim_packs(plan)
    assert license_cost(plan, "standard") != license_cost(without_kept_hosts, "standard")


def test_few_vms_get_standard_while_the_cores_are_unknown():
    with pytest.warns(UserWarning, match="not a known processor"):
        plan = migration(10, server="Xeon Gold 9999, 128 GB")

    assert plan.edition == "standard"
