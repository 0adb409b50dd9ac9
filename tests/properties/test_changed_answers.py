"""A changed answer leaves the other answers alone, and changing it back restores the sizes."""

from dataclasses import replace

import pytest

from planner.engine.core.paths import parts_at
from planner.engine.designer.answering import answers_of, change_answers, replaces_entered_values
from planner.engine.designer.questions.answers import EMPTY, QUESTIONS
from planner.engine.designer.questions.cards import added_card
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.stages.storage import storage_types
from planner.web.design.review.review import REDESIGNS
from tests.support.clusters import any_cluster, for_any_cluster, seeded

CHANGES_PER_CLUSTER = 4
TABLES = {"vms", "servers", "nics", "cards", "ports", "networks"}
# After one of these, other answers may no longer apply. One switch cannot be stacked, for example.
REPLACING = {"storage", "storage_cabling", "switches"}
SIZES = (
    "nodes/*/memory_gib",
    "nodes/*/processor/cores_per_socket",
    "nodes/*/drives/*/count",
    "nodes/*/drives/*/size_gib",
    "storage/arrays/*/usable_gib",
    "storage/volumes/*/size_gib",
    "storage/volumes/*/resiliency",
)


def other_workload(vms, random):
    changed = random.choice(vms)
    disks = tuple(replace(disk, size_gib=3 * disk.size_gib) for disk in changed.disks)
    values = random.choice(
        [
            {"count": changed.count + random.choice([1, 3, 30])},
            {"count": max(1, changed.count // 2)},
            {"memory_gib": 2 * changed.memory_gib},
            {"disks": disks},
        ]
    )
    return tuple(replace(vm, **values) if vm is changed else vm for vm in vms)


def possible_changes(plan, random):
    """Return another value for each of many answers that the wizard asks this plan for."""
    answers, kind = answers_of(plan), plan.storage.type
    changes = {
        "windows_server": random.choice(["2016", "2019", "2025"]),
        "environment": "lab",
        "growth_percent": random.choice([0, 15, 40]),
        "failures": random.choice([0, 1, 2]),
        "vcpus_per_core_limit": random.choice([1, 2, 8]),
        "volume_free_percent": random.choice([10, 40]),
        "nodes": answers.nodes + random.choice([1, 2]),
        "storage": random.choice(storage_types(plan.windows_server)),
        "storage_cabling": None if answers.storage_cabling else "direct",
        "witness": random.choice(["none", "file_share"]),
        "cards": (*answers.cards, added_card(answers.cards, 2)),
        "switches": random.choice([1, 2, 4]),
        "teaming": "lbfo",
        "vlan": 77,
    }
    if kind == "storage_spaces_direct":
        changes |= {"drives": (8, 7000), "drive_media": "ssd"}
    else:
        changes |= {
            "usable_gib": random.choice([3000, 90_000]),
            "controllers": random.choice([1, 2]),
        }
    if kind in ("fibre_channel", "sas"):
        changes |= {"hba_ports": random.choice([2, 4]), "hba_cards": random.choice([1, 2])}
    return changes


def changed_plans(plan, seed):
    """Yield the name of a changed answer and the new plan, unless the wizard refuses the answer."""
    random = seeded(seed)
    changes = random.sample(list(possible_changes(plan, random).items()), CHANGES_PER_CLUSTER)
    for name, value in (("vms", other_workload(plan.vms, random)), *changes):
        try:
            changed = change_answers(plan, answers_of(plan).given(**{name: value}))
        except AnswersError:
            continue
        yield name, changed


def changed_back(plan, name, original):
    answers, former = answers_of(plan), answers_of(original)
    if name in former.defaults:
        return change_answers(plan, answers.with_defaults(name))
    value = getattr(former, name)
    if name == "vms":  # The wizard asks for the VMs' sizes, but not for their volumes.
        value = tuple(map(with_sizes_of, plan.vms, value, strict=False))
    # Some arrays get a standby controller behind switches, which rules out direct cables.
    return change_answers(plan, answers.given(standby=former.standby, **{name: value}))


def with_sizes_of(vm, original):
    disks = (replace(vm.disks[0], size_gib=original.disks[0].size_gib),)
    return replace(vm, count=original.count, memory_gib=original.memory_gib, disks=disks)


def sizes(plan):
    return {pattern: [size for _, size in parts_at(plan, pattern)] for pattern in SIZES}


def entered_answers(plan):
    """Return what the user entered, by the answer's name and, in a table, the row and column."""
    answers, entered = answers_of(plan), {}
    for name in QUESTIONS.keys() - answers.defaults - TABLES:
        if getattr(answers, name) != getattr(EMPTY, name):
            entered[name, None] = getattr(answers, name)
    return entered | entered_rows(answers)


def entered_rows(answers):
    entered = {}
    for vm in answers.vms:
        entered["vms", vm.name] = vm.count, vm.vcpus, vm.memory_gib, vm.disks[0].size_gib
    for number, server in enumerate(answers.servers):
        entered["servers", number] = server
    for card in answers.cards:
        if not card.assumed:
            entered["cards", card.name] = card
    for port, traffic in answers.ports:
        entered["ports", port] = traffic
    for network in answers.networks:
        for column, value in network._asdict().items():
            if column != "name" and value is not None:
                entered["networks", (network.name, column)] = value
    return entered


def replaced_answers(before, after):
    kept = entered_answers(after)
    return {key[0] for key, value in entered_answers(before).items() if kept.get(key) != value}


@for_any_cluster(400, sample=10)
def test_changed_answer_keeps_the_others_and_can_be_changed_back(seed):
    plan = any_cluster(seed)

    for name, changed in changed_plans(plan, seed):
        if replaced := replaced_answers(plan, changed) - {name}:
            assert name in REPLACING, (name, replaced)
            assert name in REDESIGNS  # Together with the next line, this leads to the review.
            assert replaces_entered_values(plan, changed), (name, replaced)
        else:
            assert sizes(changed_back(changed, name, plan)) == sizes(plan), name


@pytest.mark.parametrize("storage", ["iSCSI", "S2D"])
def test_fewer_vms_and_then_as_many_as_before_restore_the_sizes(storage):
    plan = quick_start({"nodes": 4, "storage": storage})
    fewer = tuple(replace(vm, count=3) if vm.name == "Medium" else vm for vm in plan.vms)

    changed = change_answers(plan, answers_of(plan).given(vms=fewer))
    restored = tuple(map(with_sizes_of, changed.vms, plan.vms, strict=False))

    assert sizes(change_answers(changed, answers_of(changed).given(vms=restored))) == sizes(plan)


@pytest.mark.parametrize("name", ["vms", "windows_server"])
def test_nested_mirror_returns_to_the_clients_drives_with_the_former_answer(name):
    answers = {"nodes": 2, "storage": "S2D", "owned": "servers, storage", "vms": "40 x 2/8/120"}
    plan = quick_start(answers)
    values = {"vms": tuple(replace(vm, count=70) for vm in plan.vms), "windows_server": "2016"}

    changed = change_answers(plan, answers_of(plan).given(**{name: values[name]}))

    assert plan.storage.volumes[0].resiliency == "nested_two_way_mirror"
    assert changed.storage.volumes[0].resiliency != "nested_two_way_mirror"
    assert sizes(changed_back(changed, name, plan)) == sizes(plan)
