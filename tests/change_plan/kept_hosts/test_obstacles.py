"""What refuses a migration with kept hosts, and what is only checked on site."""

import datetime
from dataclasses import replace
from functools import cache

import pytest

import clusterwright
from planner.engine.change_plan import ProjectDates, change_plan, dated_tasks
from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.change_plan.schedule.deadlines import missed_deadlines
from planner.engine.core.paths import with_value
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.script_folder import script_folder
from planner.engine.documents.build_workbook import sheets
from planner.engine.schema import DomainController, RecoveryGroup, Storage, Witness
from tests.change_plan.migrations import vm
from tests.support.kept_hosts import HOST, one_kept_host, three_esxi_hosts

standalone, esxi = cache(one_kept_host), cache(three_esxi_hosts)
ARRAY = "storage/arrays/*"
EXPANSION = {f"{ARRAY}/owned_usable_gib": 10_000, f"{ARRAY}/usable_gib": 14_000}
OTHER_HOST = HOST | {"name": "HOST2"}


def edited(plan, values):
    for pattern, value in values.items():
        plan = with_value(plan, pattern, value)
    return plan


def with_vm(plan, **source):
    return replace(plan, vms=(*plan.vms, vm("CAD", **source)), assumed=())


def share_on(server):
    return {"quorum/witness": Witness(type="file_share", path=rf"\\{server}\witness")}


def controller_on(server):
    return {"directory/domain_controllers": (DomainController(name=server),)}


def backup_on(server):
    return {"recovery": (RecoveryGroup(name="All VMs", target=server),)}


@cache
def with_retired_host():
    return one_kept_host(hosts=[HOST, OTHER_HOST | {"becomes_node": False}])


def small_hosts(**answers):
    hosts = [host | {"server": "2 x Xeon Silver 4310, 96 GB"} for host in (HOST, OTHER_HOST)]
    return one_kept_host(hosts=hosts, **answers)


# Each case has the refused plan, a part of its reason, and the plans that follow its remedies.
REFUSALS = {
    "host cannot be emptied": (
        small_hosts,
        "GiB",
        lambda: [small_hosts(nodes=3), small_hosts(vms="8 x 2/8/150")],
    ),
    "first node is too small": (
        lambda: standalone(server="2 x Xeon Silver 4510, 64 GB"),
        "GiB",
        lambda: [standalone(server="2 x Xeon Silver 4510, 128 GB")],
    ),
    "no shared storage": (
        lambda: replace(standalone(), storage=Storage()),
        "no shared storage",
        lambda: [standalone(storage="SMB")],
    ),
    "full array": (
        lambda: esxi(array_free="3 TB"),
        "SAN01 is 473 GiB short",
        lambda: [
            esxi(array_free="3.5 TB"),
            edited(esxi(array_free="3 TB"), EXPANSION),
            edited(esxi(array_free="3 TB"), {f"{ARRAY}/owned": False}),
        ],
    ),
    "small expansion": (
        lambda: edited(esxi(), EXPANSION | {f"{ARRAY}/free_gib": 0}),
        "4.3 TB free after its expansion",
        lambda: [edited(esxi(), EXPANSION | {f"{ARRAY}/free_gib": 1400})],
    ),
    "small array with unknown free space": (
        lambda: esxi(array_free=None, storage="iSCSI, 2 TB"),
        "at least 3.5 TB short",
        lambda: [esxi(array_free=None)],
    ),
    "volumes smaller than the data": (
        lambda: edited(esxi(), {"storage/volumes/*/size_gib": 500}),
        "too small",
        lambda: [edited(esxi(), {"storage/volumes/*/size_gib": 1400})],
    ),
    "array without reservations": (
        lambda: edited(esxi(), {f"{ARRAY}/persistent_reservations": False}),
        "reservations",
        lambda: [esxi()],
    ),
    "S2D as the target": (
        lambda: standalone(storage="S2D"),
        "Storage Spaces Direct",
        lambda: [one_kept_host(storage="S2D", hosts=[HOST | {"becomes_node": False}])],
    ),
    "array on the nodes": (
        lambda: edited(standalone(), {f"{ARRAY}/runs_on_nodes": True}),
        "own drives",
        lambda: [standalone(storage="SAS")],
    ),
    "vSAN as the source": (
        lambda: with_vm(esxi(), traits=("vsan",)),
        "CAD are on vSAN",
        lambda: [with_vm(esxi())],
    ),
    "Intel and AMD": (
        lambda: standalone(server="1 x AMD EPYC 9124, 256 GB"),
        "AMD processors of HV01",
        lambda: [standalone()],
    ),
    "host is a domain controller": (
        lambda: edited(standalone(), controller_on("host1.corp.example.com")),
        "domain controller",
        lambda: [edited(standalone(), controller_on("HOST10"))],
    ),
    "host has the witness": (
        lambda: edited(standalone(), share_on("Host1")),
        "witness",
        lambda: [edited(standalone(), share_on("NAS"))],
    ),
    "host has the backup": (
        lambda: edited(standalone(), backup_on("HOST1")),
        "recovery target",
        lambda: [edited(standalone(), backup_on("NAS"))],
    ),
    "device on a kept host": (
        lambda: with_vm(with_retired_host(), host="HOST1", traits=("host_device",)),
        "CAD cannot move",
        lambda: [with_vm(with_retired_host(), host="HOST2", traits=("host_device",))],
    ),
    "guest that cannot start on Hyper-V": (
        lambda: with_vm(esxi(), traits=("efi_with_32_bits",)),
        "CAD cannot move",
        lambda: [with_vm(esxi(), traits=("secure_boot",))],
    ),
    "cluster with an old version": (
        lambda: edited(esxi(), {"windows_server": "2012r2"}),
        "2016 or later",
        lambda: [edited(esxi(), {"windows_server": "2016"})],
    ),
    "two hosts for one node": (
        lambda: edited(esxi(), {"migration/hosts/*/becomes_node": "HV01"}),
        "Only one of",
        lambda: [esxi()],
    ),
    "missing node": (
        lambda: edited(standalone(), {"migration/hosts/*/becomes_node": "HV09"}),
        "no node HV09",
        lambda: [edited(standalone(), {"migration/hosts/*/becomes_node": "hv02"})],
    ),
    "kept host is bought": (
        lambda: edited(standalone(), {"nodes/*/owned": False}),
        "buys HV02",
        lambda: [edited(standalone(), {"nodes/*/owned": True})],
    ),
    "host has the name of another node": (
        lambda: edited(standalone(), {"migration/hosts/*/name": "HV01"}),
        "HV01 among both",
        lambda: [edited(standalone(), {"migration/hosts/*/name": "HV02"})],
    ),
}


@pytest.mark.parametrize("case", REFUSALS)
def test_refused_plan_gives_its_reason_and_erases_nothing(case):
    refused, phrase, _ = REFUSALS[case]
    plan = refused()

    (reason,) = change_plan(plan).obstacles

    assert phrase in " ".join(reason.split())
    assert build_obstacle(plan) == reason
    assert change_plan(plan).tasks == steps(plan) == ()
    assert len(script_folder(plan)) == 2  # the README and the script that only reports
    (notice,) = sheets.build_steps(plan, dates=None).rows
    assert notice[1].value == reason


@pytest.mark.sampled(1)
@pytest.mark.parametrize("case", REFUSALS)
def test_remedy_gives_tasks(case):
    _, _, remedied = REFUSALS[case]

    for plan in remedied():
        assert build_obstacle(plan) == ""
        assert change_plan(plan).waves


def test_unrelated_obstacles_are_all_reported():
    plan = with_vm(edited(esxi(array_free="3 TB"), share_on("ESX2")), traits=("vsan",))

    assert len(change_plan(plan).obstacles) == 3


@pytest.mark.parametrize("omitted", [None, "disk"])
def test_witness_and_spare_lun_need_space_even_if_no_spare_is_planned(omitted):
    volumes = esxi().storage.volumes
    needed_gib = sum(volume.size_gib for volume in volumes)
    planned = tuple(volume for volume in volumes if volume.purpose != omitted)
    plan = with_value(esxi(), "storage/volumes", planned)

    assert not build_obstacle(with_value(plan, f"{ARRAY}/free_gib", needed_gib))
    assert build_obstacle(with_value(plan, f"{ARRAY}/free_gib", needed_gib - 1))


# Each check has a plan that needs it, and a similar one that does not.
SITE_CHECKS = [
    ("kept-host-contents", standalone, lambda: standalone(hosts=None)),
    ("kept-host-adapters", standalone, lambda: standalone(hosts=None)),
    ("boot-drives", esxi, lambda: edited(esxi(), {"migration/hosts/*/boot_device": "sd_or_usb"})),
    ("array-host-groups", esxi, standalone),
    ("array-host-ports", lambda: edited(esxi(), {f"{ARRAY}/owned_type": "sas"}), esxi),
    ("array-free-space", lambda: esxi(array_free=None), esxi),
    (
        "array-free-space",
        lambda: edited(esxi(array_free="3 TB"), EXPANSION),
        lambda: edited(esxi(), EXPANSION),
    ),
    ("host-moves", esxi, standalone),
    ("host-moves", lambda: small_hosts(vms="8 x 2/8/150"), standalone),
    ("failover-gap", esxi, standalone),
    ("immovable-vms", lambda: with_vm(esxi(), guest_os="Windows XP"), esxi),
    (
        "immovable-vms",
        lambda: with_vm(with_retired_host(), traits=("host_device",)),
        lambda: with_vm(with_retired_host(), host="HOST2", traits=("host_device",)),
    ),
]


@pytest.mark.parametrize(("key", "affected", "unaffected"), SITE_CHECKS)
def test_site_check_appears_only_where_it_applies(key, affected, unaffected):
    for plan, expected_count in ((affected(), 1), (unaffected(), 0)):
        change = change_plan(plan)

        assert change.tasks
        assert [check.key for check in change.confirmations].count(key) == expected_count


def test_uncertified_host_is_only_a_finding():
    plan = esxi(certification="server not certified")

    assert change_plan(plan).tasks
    assert clusterwright.check(plan).verdict == "unsupported"


def test_expiring_subscription_is_only_a_warning():
    plan = with_value(esxi(), "migration/vmware_ends_on", "2030-01-10")
    change = dated_tasks(plan, ProjectDates(datetime.date(2030, 1, 7)))

    (missed,) = missed_deadlines(plan, change)

    assert missed.kind == "vmware"
    assert missed.needed_until >= max(map(change.rollback_deadline, change.waves))


def test_unsuitable_tool_falls_back():
    plan = with_value(with_vm(esxi(), guest_os="FreeBSD 13"), "migration/method", "wac")

    members = [member for wave in change_plan(plan).vm_moves for member in wave.members]

    assert {each.name: each.method for each in members if each.method != "wac"} == {
        "CAD": "starwind"
    }
