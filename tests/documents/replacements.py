"""Changes that replace a running cluster, one for each way in which the VMs can move."""

from dataclasses import replace
from functools import cache

import clusterwright
from planner.engine.core.paths import change_part, with_value
from planner.engine.designer.changes.planned_changes import replace_servers
from planner.engine.recommendation import recommend
from tests.support.running import running_cluster

SOUND = dict.fromkeys(("cards", "ports", "networks", "storage_cabling", "witness", "teaming")) | {
    "windows_server": "2016",
    "vms": "4 x 2/8/400",
    "servers": ["Fabrikam R2, Intel, 2 x 16 cores, 128 GB"] * 2,
    "switches": 2,
}
FULL_ARRAY = "iSCSI, Northwind 200, 3 TB, 2 controllers"
# What is replaced, and how the running cluster differs from the sound one.
REPLACEMENTS = {
    "new_array": ("servers,array", {}),
    "handover": ("servers", {"storage": FULL_ARRAY}),
    "other_vendor": ("servers,array", {}),
    "new_switches": ("servers,switches", {}),
    "fibre_channel": ("servers", {"storage": "Fibre Channel, 12 TB"}),
    "shares": ("servers", {"storage": "SMB, 6 TB"}),
    "pool": ("servers", {"storage": "S2D", "certification": None}),
    "workgroup": ("servers,array", {}),
    "2012r2": ("servers,array", {"windows_server": "2012r2"}),
    "2012r2_handover": ("servers", {"windows_server": "2012r2", "storage": FULL_ARRAY}),
    "2008r2": ("servers,array", {"windows_server": "2008r2"}),
}


@cache
def replacement(name):
    parts, answers = REPLACEMENTS[name]
    today = running_cluster(**SOUND | answers)
    if name == "workgroup":
        today = with_value(today, "directory/mode", "workgroup")
        today = with_value(today, "directory/primary_dns_suffix", "lab.example.com")
    plan = clusterwright.changes(today, replace=parts, windows_server=2025).plan
    return with_value(plan, "nodes/*/processor/vendor", "amd") if name == "other_vendor" else plan


def without_last_vm(plan):
    return with_value(change_part(plan, "vms/VM-A", count=3), "work/retire_dropped_vms", True)


@cache
def beside():
    """Return new servers and a second switch for VMs with 2,800 GiB of disks."""
    improved = recommend(running_cluster(windows_server="2019")).plan
    return replace(replace_servers(improved), windows_server="2025")


def with_unassigned_space(size_gib):
    volumes_gib = sum(volume.size_gib for volume in beside().storage.volumes)
    plan = with_value(beside(), "storage/volumes/*/file_system", "refs")  # It must be copied.
    return with_value(plan, "storage/arrays/*/usable_gib", volumes_gib + size_gib)
