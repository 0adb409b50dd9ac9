"""Writes recorded.json.gz. Run it in a checkout of version 1.5.0, as README.md describes."""

import gzip
import json
from dataclasses import replace
from datetime import date
from pathlib import Path

from clusterwright import quick_start
from planner.engine import plan_json
from planner.engine.change_plan import ProjectDates, dated_tasks
from planner.engine.schema import MaintenanceWindow
from tests.change_plan.replacements import handover, offline_move, replacement
from tests.support.kept_hosts import HOST, one_kept_host, standalone_hosts, three_esxi_hosts

DATES = ProjectDates(date(2027, 2, 1), delivery=date(2027, 3, 12))
WINDOW = MaintenanceWindow(days=("saturday",), starts="08:00", hours=8)
MIXED_VMS = "DC: 2 x 2/4/60; App: 9 x 2/8/100; SQL: 2 x 4/32/600; Files: 1 x 4/16/2000"


def migration(scenario, vms, **answers):
    return quick_start({"scenario": scenario, "nodes": 3, "vms": vms, **answers})


def with_older_guests(plan):
    return replace(plan, vms=tuple(replace(vm, guest_os="Windows Server 2019") for vm in plan.vms))


PLANS = {
    "vmware-13": migration("vmware_migration", "13 x 2/8/100"),
    "vmware-24": migration("vmware_migration", "24 x 2/8/100"),
    "vmware-mixed": migration("vmware_migration", f"{MIXED_VMS}; vcenter: 1 x 4/21/600"),
    "hyper-v": migration("hyper_v_migration", MIXED_VMS, hosts=[HOST | {"becomes_node": False}]),
    "kept-host": with_older_guests(one_kept_host()),
    "kept-host-new-guests": one_kept_host(),
    "kept-pair": standalone_hosts(2, vms=MIXED_VMS),
    "kept-esxi": three_esxi_hosts(vms=f"{MIXED_VMS}; VEEAM01: 1 x 4/16/200"),
    "kept-esxi-one-controller": three_esxi_hosts(
        vms="DC01: 1 x 2/8/80; App: 6 x 2/12/100", domain_controllers="inside"
    ),
    "replacement": replacement(vms=MIXED_VMS),
    "replacement-offline": offline_move(),
    "replacement-handover": handover(),
}

recorded = {}
for name, designed in PLANS.items():
    plan = replace(designed, work=replace(designed.work, window=WINDOW))
    change = dated_tasks(plan, DATES)
    recorded[name] = {
        "plan": plan_json.dumps(plan),
        "dates": DATES.as_json(),
        "waves": [[wave.key, wave.method, *wave.vms] for wave in change.vm_moves],
        "tasks": [[task.key, str(task.starts_on), str(task.ends_on)] for task in change.tasks],
    }
content = gzip.compress(json.dumps(recorded).encode(), mtime=0)
Path(__file__).with_name("recorded.json.gz").write_bytes(content)
