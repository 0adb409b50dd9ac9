"""Tests which settings new servers take over from those that they replace."""

import pytest

from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.planned_changes import replace_servers
from tests.support.running import running_cluster


def on_version(plan, version):
    return change_answers(plan, answers_of(plan).given(windows_server=version))


def old_cluster():
    today = running_cluster(windows_server="2012r2", teaming="LACP")
    today = with_value(today, "live_migration/authentication", "credssp")
    return with_value(today, "nodes/*/update_level", "2023-10")


def settings(plan):
    (team,) = plan.teams
    host = plan.host
    return (
        team.kind,
        team.mode,
        host.memory_dump,
        host.credential_guard,
        plan.live_migration.authentication,
    )


def test_new_servers_get_the_settings_of_their_version_in_either_order():
    servers_first = on_version(replace_servers(old_cluster()), "2025")
    version_first = replace_servers(on_version(start_change(old_cluster()), "2025"))

    for plan in (servers_first, version_first):
        assert settings(plan) == ("set", "switch_independent", "active", True, "kerberos")
        assert plan.virtual_switches[0].load_balancing == "hyper_v_port"
        assert [node.update_level for node in plan.nodes] == [None, None]


def test_returning_to_the_old_version_restores_its_settings():
    plan = on_version(on_version(replace_servers(old_cluster()), "2025"), "2012r2")

    assert settings(plan) == settings(old_cluster())


def test_servers_that_stay_keep_their_settings():
    assert settings(on_version(start_change(old_cluster()), "2016")) == settings(old_cluster())


@pytest.mark.parametrize("teaming", ["LBFO", "vendor"])
def test_new_servers_use_set_but_keep_what_the_client_chose(teaming):
    today = running_cluster(windows_server="2019", teaming=teaming)

    plan = replace_servers(with_value(today, "host/memory_dump", "kernel"))

    assert (plan.teams[0].kind, plan.host.memory_dump) == ("set", "kernel")


def test_later_version_on_kept_servers_replaces_lbfo_and_a_discontinued_edition():
    today = running_cluster(windows_server="2016", teaming="LBFO")
    change = start_change(with_value(today, "edition", "hyper_v_server"))

    plan = change_answers(change, answers_of(change).given(windows_server="2025"))
    undone = change_answers(plan, answers_of(plan).given(windows_server="2016"))

    assert (plan.edition, plan.teams[0].kind) == ("standard", "set")
    assert (undone.edition, undone.teams) == ("hyper_v_server", today.teams)
