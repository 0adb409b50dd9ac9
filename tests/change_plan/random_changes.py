"""Generates changes to running clusters by editing any of the wizard's answers."""

from dataclasses import replace

from planner.engine.core.running.baseline import start_change
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.questions.addresses import Numbering
from planner.engine.designer.questions.backup import SuppliedBackup
from planner.engine.designer.questions.cards import Card, NodeCards, added_card
from planner.engine.designer.questions.certification import Lookup
from planner.engine.designer.questions.pool import Cache
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.questions.servers import Server
from planner.engine.designer.questions.volumes import VolumeRow
from planner.engine.schema import Certification, OwnedLicenses, Software
from tests.support.clusters import any_cluster, seeded
from tests.support.usual_changes import available_changes

YES_OR_NO = (True, False)
VALUES = {
    "client": ("Northwind",),
    "title": ("Second phase",),
    "windows_server": ("2016", "2019", "2022", "2025"),
    "edition": ("standard", "datacenter"),
    "installation": ("desktop_experience",),
    "environment": ("lab",),
    "rooms": ((), ("East", "West")),
    "powered_off_vms": (3,),
    "growth_percent": (0, 40),
    "failures": (0, 2),
    "vcpus_per_core_limit": (1, 8),
    "volume_free_percent": (10, 40),
    "backup": (SuppliedBackup(), SuppliedBackup(7, 0, 10)),
    "server_vendor": ("Fabrikam",),
    "server_model": ("R9",),
    "processor": ("Xeon Gold 6430", "E5-2650 v4", "EPYC 9354"),
    "processor_vendor": ("intel", "amd"),
    "sockets": (1, 2),
    "cores_per_socket": (8, 32),
    "memory_gib": (96, 192, 1024),
    "x64": YES_OR_NO,
    "hardware_virtualization": YES_OR_NO,
    "dep": YES_OR_NO,
    "owns_servers": YES_OR_NO,
    "storage": ("iscsi", "fibre_channel", "sas", "smb", "storage_spaces_direct"),
    "arrays": (1, 2),
    "automatic_failover": YES_OR_NO,
    "array_vendor": ("Northwind",),
    "array_model": ("N900", "EqualLogic PS6210"),
    "usable_gib": (9000, 90_000),
    "controllers": (1, 2),
    "standby": YES_OR_NO,
    "single_subnet": YES_OR_NO,
    "owns_storage": YES_OR_NO,
    "array_free_gib": (0, 900),
    "volumes": ((VolumeRow("CSV01", 6000, 3000), VolumeRow("CSV02", 6000)),),
    "mpio": YES_OR_NO,
    "witness_on_cluster": YES_OR_NO,
    "internet_lines": (1, 2),
    "switch_model": ("Northwind 48",),
    "switch_speed": (10, 100),
    "storage_switch_model": ("Northwind 24",),
    "storage_switch_speed": (16, 100),
    "hba_ports": (1, 2, 4),
    "hba_cards": (1, 2),
    "drive_media": ("ssd", "nvme"),
    "drive_bus": ("sas", "sata"),
    "drives": ((4, 7000), (12, 3576)),
    "cache": (None, Cache(2, 1490)),
    "resiliency": ("two_way_mirror", "three_way_mirror", "nested_two_way_mirror"),
    "storage_cabling": ("direct", "switches"),
    "witness": ("none", "disk", "file_share", "cloud"),
    "witness_path": (r"\\FILES\Witness",),
    "witness_room": (0, 1),
    "teaming": ("set", "lbfo", "lacp", "vendor"),
    "switches": (1, 2, 4),
    "stacked": YES_OR_NO,
    "fabrics": (1, 2),
    "routes": (1, 2),
    "route_gbps": (10, 100),
    "round_trip_ms": (0.5, 3),
    "owns_switches": YES_OR_NO,
    "owns_storage_switches": YES_OR_NO,
    "layout": ("dedicated", "team"),
    "cluster_name": ("NW-CLUSTER",),
    "vlan": (77,),
    "subnet": ("10.77.0.0/24",),
    "vm_vlan": (78,),
    "more_vm_vlans": ((79, 80),),
    "domain": ("northwind.example",),
    "dns_servers": (("10.9.0.5", "10.9.0.6"),),
    "domain_controllers": ("outside", "inside", "none"),
    "organizational_unit": ("OU=Hosts,DC=northwind,DC=example",),
    "certifications": ((Lookup("server", Certification(status="certified")),),),
}
# Half of the edits come from these, because they move cables, nodes or data.
HARDWARE = (
    "arrays", "cards", "controllers", "fabrics", "hba_ports", "layout", "memory_gib", "nodes",
    "ports", "rooms", "single_subnet", "standby", "storage", "storage_cabling", "switches",
    "teaming", "windows_server", "witness",
)  # fmt: skip
SHARE_OF_USUAL_CHANGES = 0.15


def other_values(plan, random):
    """Return the values to try for each answer."""
    answers, count = answers_of(plan), len(plan.nodes)
    first_vm, *other_vms = answers.vms
    more_cards = (*answers.cards, added_card(answers.cards, 2))
    port_names = [name for name, _ in answers.ports]
    random.shuffle(port_names)
    network = random.choice(plan.networks).name
    return VALUES | {
        "vms": (
            (replace(first_vm, count=first_vm.count + 5), *other_vms),
            (replace(first_vm, memory_gib=first_vm.memory_gib + 4), *other_vms),
        ),
        "licenses": (OwnedLicenses(kind="oem"), OwnedLicenses(kind="software_assurance")),
        "software": (
            Software(cals=25, rds_cals=5),
            Software(sql_license="standard_core", sql_vms=(first_vm.name,)),
        ),
        "nodes": (count - 1, count + 1, count + 2),
        "servers": (tuple(Server(memory_gib=random.choice([128, 768])) for _ in plan.nodes),),
        "node_rooms": (answers.node_rooms[::-1],),
        "nics": (answers.nics[:2], answers.nics * 2),
        "cards": (more_cards, answers.cards[:1], (Card("Slot 1", 2, 25), Card("Slot 2", 2, 25))),
        "node_cards": ((NodeCards(plan.nodes[0].name, more_cards),),),
        "ports": ((), tuple(zip(port_names, dict(answers.ports).values(), strict=True))),
        "iscsi_sides": (tuple(zip(port_names, "BA", strict=False)),),
        "node_names": (tuple(f"NW-HV{number + 1}" for number in range(count)),),
        "gateway": (answers.subnet.rpartition(".")[0] + ".254",),
        "networks": ((Numbering(network, vlan=91),), (Numbering(network, subnet="10.91.0.0/24"),)),
    }


def random_change(seed):
    """Return a change with one edit for an even seed and two for an odd one, and those edits."""
    random = seeded(f"change {seed}")
    plan, edits = start_change(any_cluster(seed // 2, scenario="existing_cluster")), []
    while len(edits) <= seed % 2:
        try:
            changed, edit = random_edit(plan, random)
        except AnswersError:  # The wizard refuses this answer, so the user gives another.
            continue
        if replace(changed, assumed=()) != replace(plan, assumed=()):
            plan = changed
            edits.append(edit)
    return plan, edits


def random_edit(plan, random):
    usual_changes = available_changes(plan)
    if usual_changes and random.random() < SHARE_OF_USUAL_CHANGES:
        change = random.choice(usual_changes)
        return change.apply(plan), change.key
    values = other_values(plan, random)
    name = random.choice(random.choice([HARDWARE, list(values)]))
    answer = {name: random.choice(values[name])}
    return change_answers(plan, answers_of(plan).given(**answer)), answer
