"""Typical changes to a running cluster."""

from dataclasses import replace
from functools import cache

import clusterwright
from planner.engine.core.paths import change_part, map_parts, with_value
from planner.engine.core.running.baseline import start_change, with_baseline
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.planned_changes import (
    add_node,
    replace_array,
    replace_servers,
    upgrade_windows,
)
from planner.engine.schema import Witness
from tests.support.running import running_cluster

SERVER = "Fabrikam R2, Intel, 2 x 16 cores, 384 GB"


def sound(**answers):
    defaults = {
        "servers": [SERVER] * 2,
        "switches": 2,
        "ports": None,
        "networks": None,
        "cards": {"Card 1": "2 x 25", "Card 2": "2 x 25"},
    }
    return running_cluster(**defaults | answers)


def pool(**answers):
    defaults = {"storage_cabling": None, "witness": "cloud", "servers": [SERVER] * 3}
    return sound(storage="Storage Spaces Direct", **defaults | answers)


def drawn():
    today = running_cluster()
    return with_baseline(clusterwright.recommend(today).plan, today)


def lacp_to_set():
    plan = start_change(sound(teaming="LACP", storage="SAS, 12 TB", storage_cabling=None))
    return with_value(with_value(plan, "teams/*/kind", "set"), "teams/*/mode", "switch_independent")


def second_path():
    plan = sound(storage="Fibre Channel, 12 TB")
    today = map_parts(plan, "nodes/*/hbas", lambda _, hbas: hbas[:1])
    return with_baseline(plan, with_value(today, "storage/mpio/enabled", False))


def second_subnet(**answers):
    """The advice moves half of the array's ports to a subnet that no node is on yet."""
    ports = {"NIC1": "management, VMs", "NIC2": "heartbeat, live migration", "NIC5": "iSCSI"}
    today = running_cluster(
        servers=[SERVER] * 2, vms="4 x 2/8/120", ports=ports, networks=None, teaming=None, **answers
    )
    return with_baseline(clusterwright.recommend(today).plan, today)


def more_space():
    plan = start_change(sound())
    first, *others = plan.storage.volumes
    added = replace(first, name="Archive", size_gib=500, lun_id=7)
    return with_value(plan, "storage/volumes", (replace(first, size_gib=3500), *others, added))


def other_settings():
    plan = with_value(start_change(sound()), "quorum/witness", Witness(type="cloud"))
    plan = with_value(plan, "live_migration/simultaneous", 4)
    plan = with_value(plan, "host/power_plan", "balanced")
    plan = with_value(plan, "cluster/name", "RENAMED")
    return change_part(plan, "vms/VM-B", vcpus=6)


def other_storage_type():
    plan = start_change(sound())
    return change_answers(plan, answers_of(plan).given(storage="fibre_channel"))


CHANGES = {
    "drawn": drawn,
    "lacp_to_set": lacp_to_set,
    "second_path": second_path,
    "second_subnet": second_subnet,
    "more_space": more_space,
    "other_settings": other_settings,
    "array_addresses": lambda: map_parts(
        start_change(sound()),
        "storage/arrays/*/ports/*/address",
        lambda _, old: f"{old[:-3]}2{old[-2:]}",
    ),
    "pool_node": lambda: add_node(pool()),
    "pool_memory": lambda: with_value(
        start_change(pool(windows_server="2019")), "nodes/*/memory_gib", 512
    ),
    "pool_drives": lambda: map_parts(
        start_change(pool()), "nodes/*/drives/*/count", lambda _, count: count + 2
    ),
    "new_servers": lambda: replace_servers(sound()),
    "nested_servers": lambda: replace_servers(
        pool(servers=[SERVER] * 2, storage_cabling="switches")
    ),
    "other_storage_type": other_storage_type,
    "new_array": lambda: replace_array(sound()),
    "upgrade": lambda: upgrade_windows(sound()),
}


@cache
def change(name):
    return CHANGES[name]()
