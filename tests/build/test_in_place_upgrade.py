"""Follows printed in-place upgrades on a simulated cluster. Setup itself is only simulated."""

import pytest

from planner.engine.change_plan import change_plan
from tests.build.engineer_on_site import CommandError, EngineerOnSite
from tests.build.printed_build import FEW_VMS
from tests.change_plan.running_clusters import upgrade
from tests.documents.change_steps.changes import SERVER, pool, sound


def with_lbfo():
    return upgrade(sound(windows_server="2016", teaming="LACP", vms=FEW_VMS), "2019")


def pool_in_two_rounds():
    return upgrade(pool(windows_server="2019", servers=[SERVER] * 2, vms="2 x 2/8/120"), "2025")


@pytest.mark.parametrize(("make_plan", "build"), [(with_lbfo, 17763), (pool_in_two_rounds, 26100)])
def test_nodes_get_the_new_version_and_keep_their_configuration(delivered, make_plan, build):
    engineer = EngineerOnSite(delivered, make_plan())
    before = engineer.cluster.built()

    engineer.carry_out()

    assert engineer.cluster.ask("work", name="Find-WindowsBuild", arguments={}) == [build]
    assert engineer.cluster.built() == before


def test_setup_waits_for_the_drain_and_the_removal_of_the_teams(delivered):
    engineer = EngineerOnSite(delivered, with_lbfo())
    task = engineer.task("upgrade_windows")

    with pytest.raises(CommandError, match="This node runs VMs"):
        engineer.do(task, "run-setup")
    with pytest.raises(CommandError, match="Remove the LBFO teams"):
        engineer.do(task, "drain-node", "run-setup")


def test_node_gets_its_network_back_if_the_switch_turns_out_to_have_no_weights(delivered):
    engineer = EngineerOnSite(delivered, with_lbfo())
    values = engineer.cluster.folder / "Values.ps1"
    assert "'weight'" in values.read_text()
    values.write_text(values.read_text().replace("'weight'", "'Absolute'"))

    engineer.do(engineer.task("prepare"))
    engineer.do(engineer.task("upgrade_windows"))

    assert engineer.degradations() == []


def test_second_round_refuses_to_start_before_the_level_is_raised(delivered):
    plan = pool_in_two_rounds()
    engineer = EngineerOnSite(delivered, plan)
    upgrades = [task for task in change_plan(plan).tasks if task.kind == "upgrade_windows"]

    with pytest.raises(CommandError, match="functional level"):
        engineer.do(upgrades[-1], "drain-node", "run-setup")
