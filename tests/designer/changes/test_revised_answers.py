"""An answer that an option tries and takes back leaves nothing behind."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import existing_device, retired_devices, start_change
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.planned_changes import add_node, replace_array, replace_servers
from planner.engine.designer.networks.port_traffic import missing_traffic
from planner.engine.importers.cluster_report.as_read import new_plan
from planner.engine.offers.pieces import pieces
from planner.engine.rules import Level, check
from planner.web.design.wizard.draft import Draft
from planner.web.design.wizard.step_forms import FORMS
from planner.web.parts.wizard_steps.steps import BY_SLUG, WITH_QUESTIONS
from tests.support.cluster_reports import parsed, report_of
from tests.support.clusters import any_cluster, for_any_cluster, seeded
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

SERVER = "Fabrikam R2, Intel, 2 x 16 cores, 384 GB"
TEXTS = ("1", "2", "3", "6", "640", "Contoso X1", "corp.example", "10.77.0.0/24", "on", "")
FIELDS_PER_CLUSTER = 8


def option(nodes=3):
    return start_change(running_cluster(servers=[SERVER] * nodes, switches=2))


def answer(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def submit(plan, slug, **texts):
    step = BY_SLUG[slug]
    return Draft([step], plan, {**FORMS[step.slug](plan, {}).initial_texts, **texts}).plan


def differences(plan, other):
    """Return the fields that differ, apart from the wizard's record that a device is kept."""
    fields = set()
    for change in changes(plan, other):
        if (change.names[-1], change.new) != ("replacement", False):
            fields.add(change.field)
    return sorted(fields)


def blockers(plan):
    return [finding.message for finding in check(plan).at(Level.BLOCKER)]


@pytest.mark.parametrize(
    ("name", "values"),
    [
        ("nodes", (2, 3)),
        ("storage", ("fibre_channel", "iscsi")),
        ("storage", ("storage_spaces_direct", "sas", "smb", "iscsi")),
        ("nodes", (5, 2, 3)),
        ("controllers", (1, 2)),
        ("storage_cabling", ("direct", "switches")),
    ],
)
def test_returning_to_todays_answer_restores_today(name, values):
    plan = start = option()
    for value in values:
        plan = answer(plan, **{name: value})
    assert differences(start, plan) == []
    assert not pieces(plan)
    assert not change_plan(plan).tasks


@pytest.mark.parametrize("change", [add_node, replace_servers, replace_array])
@pytest.mark.parametrize(
    ("name", "tried", "today"), [("storage", "fibre_channel", "iscsi"), ("controllers", 1, 2)]
)
def test_taking_an_answer_back_keeps_the_rest_of_the_option(change, name, tried, today):
    planned = with_value(change(option()), "live_migration/simultaneous", 5)
    plan = answer(answer(planned, **{name: tried}), **{name: today})
    assert plan.live_migration.simultaneous == 5
    assert pieces(plan) == pieces(planned)
    assert [task.kind for task in change_plan(plan).tasks] == [
        task.kind for task in change_plan(planned).tasks
    ]


def test_value_entered_in_between_is_kept():
    plan = answer(option(), storage="storage_spaces_direct")
    plan = answer(plan, witness="file_share", witness_path=r"\\fs1\witness")
    witness = answer(plan, storage="iscsi").quorum.witness
    assert (witness.type, witness.path, witness.volume) == ("file_share", r"\\fs1\witness", None)


@pytest.mark.parametrize(("count", "bought"), [(3, 0), (5, 1)])
def test_removed_nodes_return_before_any_is_bought(count, bought):
    plan = answer(answer(option(4), nodes=2), nodes=count)
    assert sum(not existing_device(plan, node) for node in plan.nodes) == bought
    assert not blockers(plan)


@pytest.mark.parametrize(
    "edit", [{"memory_gib": 512}, {"storage": "fibre_channel"}, {"subnet": "10.9.0.0/24"}]
)
def test_returning_node_gets_what_the_others_got_meanwhile(edit):
    plan = answer(answer(answer(option(), nodes=2), **edit), nodes=3)
    assert pieces(plan) == pieces(answer(option(), **edit))
    assert not retired_devices(plan)
    assert not blockers(plan)
    assert all(interface.address for interface in plan.nodes[2].interfaces)


def test_different_server_in_place_of_a_removed_one_is_new():
    plan = answer(option(), nodes=2)
    servers = answers_of(plan).servers
    plan = answer(plan, nodes=3, servers=(*servers, servers[0]._replace(memory_gib=768)))
    assert [node.name for node in retired_devices(plan)] == ["HD-HV3"]


def test_replaced_servers_do_not_return():
    plan = answer(answer(replace_servers(option()), nodes=2), nodes=3)
    assert len(retired_devices(plan)) == 3


def test_reported_model_typed_again_is_the_same_device():
    today = with_value(option().baseline, "storage/arrays/*/model", "Dell ME5024")
    start = start_change(with_value(today, "storage/arrays/*/vendor", None))
    plan = answer(start, array_vendor="HPE", array_model="MSA 2060")
    plan = submit(plan, "storage", array_origin="kept", array="Dell ME5024")
    assert differences(start, plan) == []


def test_removed_port_returns_under_its_name():
    start = option()
    today = answers_of(start)
    plan = submit(start, "networking", card_1_ports="3")
    assert len(plan.nodes[0].nics) == 5
    assert differences(start, answer(plan, cards=today.cards, ports=today.ports)) == []


@pytest.mark.parametrize(
    ("slug", "name", "tried"), [("nodes", "server_1_count", "2"), ("storage", "hba_ports", "1")]
)
def test_field_changed_back_on_its_step_restores_today(slug, name, tried):
    today = running_cluster(
        servers=[SERVER] * 3, storage="Fibre Channel", ports=None, networks=None
    )
    plan = start = start_change(today)
    step = BY_SLUG[slug]
    for text in (tried, FORMS[step.slug](start, {}).initial_texts[name] or "2"):
        plan = submit(plan, slug, **{name: text})
        assert bool(differences(start, plan)) == (text == tried)


def edit_field(step, form, name, random):
    """Return the draft for any valid new value of a field, or None."""
    texts = [str(value) for value, _ in getattr(form.fields[name], "choices", ())] or TEXTS
    for text in random.sample(texts, len(texts)):
        draft = Draft([step], form.plan, {**form.initial_texts, name: text})
        if draft.plan and draft.answers.changed_from(draft.before):
            return draft
    return None


@for_any_cluster(40)
def test_any_answer_changed_and_changed_back_leaves_no_purchase_and_no_task(seed):
    random = seeded(seed)
    today = any_cluster(seed, scenario="existing_cluster")
    start = start_change(new_plan(parsed(report_of(today))) if seed % 2 else today)
    forms = [(step, FORMS[step.slug](start, {})) for step in WITH_QUESTIONS]
    fields = [(step, form, name) for step, form in forms for name in form.fields]
    fields = [field for field in fields if not field[-1].endswith("origin")]  # not in ``Answers``
    random.shuffle(fields)
    drafts = filter(None, (edit_field(*field, random) for field in fields))
    if missing_traffic(answers_of(start).ports, start):  # The wizard would not take the table back.
        drafts = (draft for draft in drafts if draft.answers.ports == draft.before.ports)
    for _ in range(FIELDS_PER_CLUSTER):
        draft = next(drafts)
        names = draft.answers.changed_from(draft.before)
        current = answers_of(draft.plan)
        former = replace(
            current,
            **{name: getattr(draft.before, name) for name in names},
            defaults=(current.defaults - names) | (draft.before.defaults & names),
        )
        plan = change_answers(draft.plan, former)
        leftovers = names, differences(start, plan)
        assert not pieces(plan), leftovers
        assert not change_plan(plan).tasks, leftovers
