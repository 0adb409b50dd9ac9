"""Tests that the steps from standalone hosts can be followed to the letter."""

import re

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.diagrams.ethernet import ethernet_topology
from planner.engine.documents.acceptance.rounds import acceptance_rounds
from planner.engine.documents.chapters.work.migration_schedule import migration_schedule
from planner.engine.documents.content.blocks import Table
from tests.documents.build_steps.kept_sites import site_named, text_of
from tests.documents.build_steps.plans import listed
from tests.documents.conftest import INFO
from tests.documents.corpus import plan_named
from tests.support.kept_hosts import HOST, one_kept_host, with_older_guests


def step_of(key):
    return next(step for step in site_named("one host")[1] if step.key == key)


@pytest.mark.parametrize("site", ["one host", "ESXi"])
def test_schedule_lists_every_step_once(site):
    plan, all_steps = site_named(site)
    numbers = [step.number for step in all_steps]
    table = next(block for block in migration_schedule(plan, INFO) if isinstance(block, Table))

    scheduled = []
    for _, title, *_ in table.rows:
        for first, last in re.findall(r"(\d+\.\d+)(?: to (\d+\.\d+))?", title.note):
            scheduled += numbers[numbers.index(first) : numbers.index(last or first) + 1]

    assert sorted(scheduled) == sorted(numbers)


def test_schedule_keeps_the_preparation_out_of_the_first_outage():
    """A plan without hours for the preparation does not have those steps in its build task."""
    plan = with_value(with_older_guests(one_kept_host()), "migration/setup_hours", None)
    all_steps = listed(plan)
    restart = next(step for step in all_steps if step.task_key == "change_settings.compatibility")
    table = next(block for block in migration_schedule(plan, INFO) if isinstance(block, Table))

    (note,) = (title.note for _, title, *_ in table.rows if "in advance" in title.note)

    assert note.endswith(f"then step {restart.number}")


def test_live_migration_from_a_host_is_allowed_on_the_management_network():
    (network,) = site_named("one host")[0].networks_for("management")

    assert f"{network.name} ({network.subnet})" in step_of("allow-source-live-migration").how


def test_returned_vm_is_backed_up_again():
    assert "backup job" in step_of("return-to-hosts").how


def test_joining_node_gets_its_chap_record():
    assert "CHAP" in step_of("zone:HV02").how


def test_unknown_domain_and_version_of_a_kept_host_must_be_confirmed():
    host = {key: HOST[key] for key in ("name", "server", "becomes_node")}

    keys = {check.key for check in change_plan(one_kept_host(hosts=[host])).confirmations}

    assert keys >= {"host-domain", "host-versions"}


@pytest.mark.parametrize(("version", "is_announced"), [("2019", False), ("2022", True)])
def test_second_shutdown_is_announced_if_vms_can_use_dynamic_compatibility(version, is_announced):
    change = change_plan(
        with_older_guests(one_kept_host(hosts=[HOST | {"windows_server": version}]))
    )

    assert ("late-processors" in [check.key for check in change.confirmations]) is is_announced


def test_first_workgroup_steps_and_tests_do_not_speak_of_every_node():
    plan = one_kept_host(domain_controllers="none")
    first_round, _ = acceptance_rounds(plan).values()
    texts = [repr(test) for test in first_round.tests]
    for step in listed(plan):
        if step.task_key == "build_cluster":
            texts += [text_of(step), step.before_script]

    assert plan.directory.mode == "workgroup"
    assert re.findall(r"(?i).{0,40}(?:every|each) node.{0,40}", "\n".join(texts)) == []


def test_cabling_diagram_gives_spare_ports_no_cable():
    plan = plan_named("example:kept-host-2025")
    nics = plan.nodes[-1].nics

    drawn = {port.name for device in ethernet_topology(plan).devices for port in device.ports}

    assert {nic.name for nic in nics} - drawn == {"NIC5", "NIC6"}
