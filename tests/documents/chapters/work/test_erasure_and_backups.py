"""No step erases a host that can reach a LUN, or pauses backups without saying how to keep them."""

import pytest

from planner.engine.documents.build_steps.migration.hyper_v_migration import RETIRE_HOSTS
from planner.engine.documents.build_steps.migration.waves import records
from planner.engine.documents.build_steps.nodes.erasure import REACHES_LUNS
from tests.support.builders import example
from tests.support.printed_jobs import (
    FC,
    HOSTS,
    changed,
    migration,
    new_cluster,
    replacement,
    step_text,
    steps_that,
)

KEPT_ARRAY = {"storage": "FC, 30 TB", "owned": ["storage"], "array_free": "20 TB"}
RETIREMENTS = {
    "hyper_v": (lambda: migration(hosts=HOSTS, **KEPT_ARRAY), RETIRE_HOSTS),
    "vmware": (lambda: migration("vmware_migration", **KEPT_ARRAY), "decommission-platform"),
    "physical": (lambda: migration(vms="Files: 2 x 4/16/900 physical"), RETIRE_HOSTS),
    "replacement": (replacement, "erase-equipment"),
}
INSTALLATIONS = {
    "spare servers": lambda: new_cluster(owned="servers"),
    "kept host": lambda: example("kept-host-2025"),
    "reinstalled node": lambda: changed(windows_server="2019", version="2016"),
    "new servers with HBAs": lambda: new_cluster(FC),
}


@pytest.mark.parametrize(("job", "action"), RETIREMENTS.values(), ids=RETIREMENTS)
def test_retired_hosts_are_unplugged_before_they_are_erased(job, action):
    (step,) = steps_that(job(), action)

    before, _, after = step_text(step).partition(REACHES_LUNS)

    assert "erase " not in before.lower()
    assert -1 < after.find("storage cables") < after.lower().find("erase ")


@pytest.mark.parametrize("job", INSTALLATIONS.values(), ids=INSTALLATIONS)
def test_setup_that_could_reach_a_lun_has_the_warning_once(job):
    last_installation = steps_that(job(), "install")[-1]

    assert step_text(last_installation).count(REACHES_LUNS) == 1


@pytest.mark.parametrize("job", [new_cluster, lambda: changed(add_nodes=1)])
def test_setup_on_new_servers_without_hbas_has_no_warning(job):
    (step,) = steps_that(job(), "install")

    assert REACHES_LUNS not in step_text(step)


@pytest.mark.parametrize(
    "job",
    [replacement, lambda: changed("servers", windows_server="2025"), lambda: migration()],
    ids=["replacement", "kept array", "migration"],
)
def test_wave_that_pauses_backups_says_how_to_keep_them(job):
    for step in steps_that(job(), records.KEY):
        assert step_text(step).count("over a day off") == 1
