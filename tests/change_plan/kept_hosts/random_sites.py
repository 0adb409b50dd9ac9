"""Seeded sites at which some or all of the existing hosts become nodes."""

import datetime
from dataclasses import replace

from clusterwright import quick_start
from planner.engine.change_plan import ProjectDates, change_plan
from planner.engine.change_plan.new_cluster.wave_editing import with_earliest_date, with_vms_moved
from planner.engine.core.paths import with_value
from planner.engine.schema import Application, VmSource
from planner.engine.vm_moves.appliances import with_retired
from tests.change_plan.kept_hosts.site_facts import VCENTER
from tests.change_plan.migrations import with_window, with_work
from tests.support.clusters import seeded
from tests.support.kept_hosts import fully_validated

DATES = ProjectDates(start=datetime.date(2030, 3, 4), delivery=datetime.date(2030, 3, 25))
PROCESSORS = ("Xeon Silver 4214", "Xeon Silver 4310", "Xeon Silver 4510")  # oldest first
MEMORY_GIB = (96, 128, 192, 256, 384)
VM_SIZES_GIB = (4, 8, 8, 16, 16, 32)
MAX_VMS = 40


def random_site(seed):
    random = seeded(seed)
    is_vmware = seed % 2 == 1
    new_count = random.choice((0, 1, 1, 2))
    kept_count = random.randint(1 if new_count else 2, 4)
    host_count = kept_count + random.choice((0, 0, 1, 2))
    memory = {f"HOST{number + 1}": random.choice(MEMORY_GIB) for number in range(host_count)}
    vms = _draw_vms(random, memory, is_vmware)
    answers = {
        "scenario": "vmware_migration" if is_vmware else "hyper_v_migration",
        "windows_server": random.choice(("2022", "2025", "2025 Standard")),
        "vms": f"{len(vms)} x 2/16/100",
        "nodes": kept_count + new_count,
        "hosts": _draw_hosts(random, memory, kept_count, is_vmware),
        "storage": random.choice(("iSCSI", "iSCSI", "FC", "SMB", "SAS")),
        "domain_controllers": "outside",
    }
    if new_count:
        answers["server"] = f"2 x {PROCESSORS[-1]}, {random.choice(MEMORY_GIB)} GB"
    if answers["storage"] == "SAS" and answers["nodes"] > 4:
        answers["storage"] = "FC"
    if random.random() < 0.4:
        answers["storage"] += ", 40 TB"
        answers["owned"] = "storage"
        answers["array_free"] = random.choice((None, "2 TB", "8 TB", "20 TB"))
    plan = _with_vms(random, quick_start(answers), vms)
    plan = _as_new_or_older(random, _with_choices(random, plan, is_vmware))
    return _with_edited_waves(random, plan)


def _draw_hosts(random, memory, kept_count, is_vmware):
    kept = random.sample(list(memory), kept_count)
    processors = random.sample(PROCESSORS, random.choice((1, 1, 2)))
    versions = random.sample(("2016", "2019", "2022"), random.choice((1, 1, 2)))
    hosts = []
    for name, memory_gib in memory.items():
        server = f"2 x {random.choice(processors)}, {memory_gib} GB"
        host = {"name": name, "server": server, "becomes_node": name in kept}
        if not is_vmware:
            host["windows_server"] = random.choice(versions)
            host["in_domain"] = random.choice((True,) * 8 + (False, None))
        hosts.append(host)
    return hosts


def _draw_vms(random, memory, is_vmware):
    """Return the name, memory and host of VMs that fit where they run today."""
    names = ["DC1", "DC2"][: random.choice((0, 1, 2, 2))]
    if is_vmware and random.random() < 0.6:
        names.append(VCENTER)
    if random.random() < 0.3:
        names.append("veeam")
    for number in range(MAX_VMS):
        names.append(f"{random.choice(('ERP', 'WEB', 'SQL', 'FILE', 'APP'))}{number}")
    load = random.uniform(0.2, 0.7)
    free = {host: max(40, load * memory_gib) for host, memory_gib in memory.items()}
    vms = []
    for name in names:
        size_gib = random.choice(VM_SIZES_GIB)
        if hosts := [host for host in free if free[host] >= size_gib]:
            host = random.choice(hosts)
            free[host] -= size_gib
            vms.append((name, size_gib, host))
    return vms


def _with_vms(random, plan, vms):
    known_share = random.choice((0, 0.7, 1, 1))
    model = replace(plan.vms[0], count=1, more_volumes=())
    volumes = [volume.name for volume in plan.storage.volumes if volume.size_gib > 1]
    rows = []
    for index, (name, size_gib, host) in enumerate(vms):
        disk = replace(model.disks[0], volume=volumes[index % len(volumes)])
        row = replace(model, name=name, memory_gib=size_gib, disks=(disk,))
        if name.startswith("DC"):
            row = replace(row, roles=("domain_controller",))
        if random.random() < known_share:
            row = replace(row, source=VmSource(host=host, used_gib=random.randint(20, 100)))
        rows.append(replace(row, virtual_tpm=random.random() < 0.02))
    if any(row.roles for row in rows) and random.random() < 0.6:
        plan = with_value(plan, "directory/domain_controllers_outside_cluster", False)
    assumed = tuple(each for each in plan.assumed if not each.field.startswith("vms/"))
    return replace(plan, vms=tuple(rows), assumed=assumed)


def _with_choices(random, plan, is_vmware):
    methods = ("scvmm", "wac", "starwind") if is_vmware else (None, None, None)
    choices = replace(
        plan.migration,
        method=random.choice((None, "backup", "instant_recovery", *methods)),
        rollback_days=random.choice((None, 0, 3, 30)),
        max_vms_per_wave=random.choice((None, None, 4)),
        applications=random.choice(((), (Application(name="ERP", vms=("ERP*",)),))),
        vmware_ends_on=random.choice((None, "2030-05-15")) if is_vmware else None,
    )
    plan = replace(plan, migration=choices)
    return with_window(plan, random.choice((4, 8))) if random.random() < 0.5 else plan


def _as_new_or_older(random, plan):
    """An older plan has no even waves, runs the full validation and lists vCenter as a VM."""
    if random.random() < 0.2:
        return with_work(plan, even_waves=None, edits=())
    assert plan.work.even_waves
    if random.random() < 0.3:
        plan = fully_validated(plan)
    return with_retired(plan, [VCENTER]) if random.random() < 0.8 else plan


def _with_edited_waves(random, plan):
    edit = random.choice(("vm", "date", "order", None, None, None, None))
    waves = change_plan(plan).vm_moves
    if edit is None or len(waves) < 2:
        return plan
    first, second = random.sample(waves, 2)
    if edit == "date":
        return with_earliest_date(plan, first.name, datetime.date(2030, 6, 3))
    if edit == "vm":
        return with_vms_moved(plan, {random.choice(first.vms): random.choice((second.name, None))})
    swapped = {first.key: second.key, second.key: first.key}
    order = tuple(swapped.get(task.key, task.key) for task in change_plan(plan).tasks)
    return with_work(plan, order=order)
