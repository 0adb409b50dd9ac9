"""Any cards, checkboxes, switches and storage give a plan that has them, or a message."""

from random import Random

import pytest

from planner.engine import plan_json
from planner.engine.designer.networks.port_traffic import fits_one_table, ports_of, traffic_types
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.stages.storage import FIRST_VERSION
from planner.engine.rules import check
from planner.web.design.wizard.draft import Draft
from planner.web.parts.wizard_steps.steps import BY_SLUG
from tests.support.generated import count_cases
from tests.web.design.designs import cards

pytestmark = pytest.mark.slow

STEPS_PER_SEED = 8
STORAGE = {
    "storage": list(FIRST_VERSION),
    "storage_cabling": ["switches", "direct"],
    "controllers": ["1", "2", "standby"],
    "subnets": ["separate", "single"],
    "hba_ports": ["1", "2", "4"],
    "hba_cards": ["1", "2"],
    "fabrics": ["1", "2"],
    "witness": ["disk", "file_share", "cloud", "none"],
    "drive_media": ["nvme", "ssd", "hdd"],
    "resiliency": ["", "two_way_mirror", "dual_parity"],
    "owns_storage": ["", "on"],
}
NETWORKING = {
    "switches": ["1", "2", "4"],
    "teaming": ["set", "lbfo", "lacp", "vendor"],
    "stacked": ["", "on"],
    "owns_switches": ["", "on"],
    "owns_storage_switches": ["", "on"],
}
# The designer chooses these values, so no answer can be to blame for a finding about them.
OWN_FAULTS = (
    "addresses.",
    "cabling.",
    "subnets.overlap",
    "adapters.no-uplink",
    "migration.no-network",
    "reach.",
)


def some_of(random, choices):
    return {name: random.choice(each) for name, each in choices.items() if random.random() < 0.35}


def any_storage(random, _):
    drives = {"drive_count": "6", "drive_size": "7.68", "cache_count": "2", "cache_size": "1.6"}
    return some_of(random, STORAGE) | random.choice([{}, {}, drives])


def any_networking(random, plan):
    typed = some_of(random, NETWORKING)
    rows = [
        (
            f"Slot {n}",
            random.choice([1, 2, 2, 4]),
            random.choice([1, 10, 25]),
            random.choice(["none", "none", "iwarp", "roce_v2"]),
        )
        for n in range(random.randrange(4))
    ]
    if rows and random.random() < 0.7:
        kinds = traffic_types(plan)
        groups = [set() for _ in range(random.randint(1, 4))]
        for kind in (*kinds, random.choice(kinds)):
            random.choice(groups).add(kind)
        ports = [f"port_{key}_{n + 1}" for key, row in enumerate(rows, 1) for n in range(row[1])]
        random.shuffle(ports)
        boxes = (f"{e}_{kind}" for n, e in enumerate(ports) for kind in groups[n % len(groups)])
        typed["ports"] = " ".join(sorted(boxes))
    return typed | (cards(*rows) if rows else {})


def any_nodes(random, _):
    return {"nodes": str(random.randint(2, 4))}


INPUT = {"storage": any_storage, "networking": any_networking, "nodes": any_nodes}


def submit(plan, slug, typed):
    draft = Draft([BY_SLUG[slug]], plan, typed)
    (form,) = draft.forms
    if draft.plan is None:
        assert form.errors
        assert not draft.general_errors
        assert all(map(form.is_asked, form.errors))
        return plan
    reopened = type(form)(draft.plan, {})
    entered = {e: form.text(e) for e in typed if e in form.initial_texts and form.is_asked(e)}
    if not draft.plan.teams:
        entered.pop("teaming", None)
    assert {name: reopened.initial_texts.get(name) for name in entered} == entered
    return draft.plan


def assert_complete(plan):
    assert plan_json.loads(plan_json.dumps(plan)) == plan
    assert fits_one_table(plan)
    for nic, (_, traffic) in zip(plan.nodes[0].nics, ports_of(plan), strict=True):
        assert bool(nic.switch or nic.direct_cable) == bool(nic.switch_port) == bool(traffic)
    assert all(each.interface.address for each in plan.connections)
    findings = check(plan, stage="proposal").findings
    assert [e.message for e in findings if e.rule.id.startswith(OWN_FAULTS)] == []


@pytest.mark.parametrize("seed", range(count_cases(24, sample=6)))
def test_any_hardware_gives_a_plan_with_it_or_a_message_beside_a_field(seed):
    random = Random(seed)  # noqa: S311  # test data
    version = random.choice(["2008r2", "2012r2", "2019", "2022", "2025"])
    plan = quick_start({"windows_server": version, "vms": "6 x 2/4/60"})

    for slug in random.choices(list(INPUT), (3, 3, 1), k=STEPS_PER_SEED):
        plan = submit(plan, slug, INPUT[slug](random, plan))

        assert_complete(plan)
