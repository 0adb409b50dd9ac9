"""Every output states the same backup, second site, and physical and new servers."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.analysis.backup_storage import backup_tb
from planner.engine.change_plan import change_plan
from planner.engine.documents.proposal.failure_lines import assumes_power_feeds
from planner.engine.offers.clauses import Clause
from planner.engine.offers.margin import cost_key
from planner.models import ClientReply, Plan as PlanRow
from planner.services.accounts.api_tokens import create_token
from planner.services.offers.options import add_option
from planner.web.design.workload.workload import Row
from tests.agreement import documents, pages
from tests.agreement.extras import VMS, Job, design, extras, kind_of, stored, terabytes
from tests.agreement.phrases import number, plain
from tests.documents.proposal.jobs import REDUNDANCY, on_client_switches
from tests.documents.proposal.texts import text_of
from tests.support.details import second_cluster
from tests.support.pages import form_data
from tests.support.projects import reloaded, save
from tests.support.quotes import Review
from tests.support.requests import SECOND_SITE, with_backup, with_origins, with_second_site
from tests.web.design.pages import Page, open_step
from tests.web.design.workload.importing import backup_of
from tests.web.plans.copying import copy_of, from_template

pytestmark = [
    pytest.mark.django_db,
    pytest.mark.usefixtures("stub_proposal_pdf"),
    pytest.mark.everyday,
]

BACKUP = {"backup_server": 1, "backup_licenses": 13}
GOODS = BACKUP | {"recovery_host": 1, "recovery_license": 8}
SERVICES = {"recovery_setup": 1, "new_vms": 3}
# A change has tasks for its replicas, and a change in place also for its new VMs.
NEEDS = {
    "new_cluster": GOODS | {"recovery_setup": 1},
    "hyper_v_migration": GOODS | SERVICES,
    "kept_hosts": GOODS | SERVICES,
    "replacement": GOODS | {"new_vms": 3},
    "in_place": GOODS,
}
STEP_OF = {"new_vms": "create-new-vms", "recovery_setup": "prepare-replica"}
RETENTION = ("14 days", "6 months")


def whole_request(job="hyper_v_migration"):
    plan = with_origins(design(job), Files="physical", Portal="new")
    return with_second_site(with_backup(plan, days=14, months=6, change_percent=3))


def enter_request(web, row, by):
    """Enter the values of ``whole_request`` on the Workload step, and add the second site."""
    typed = {"backup_days": "14", "backup_months": "6", "backup_change_percent": "3"}
    if row.document.moves_from_hosts:
        for name, origin in (("Files", "physical"), ("Portal", "new")):
            typed[Row.named(name).field("origin")] = origin
    open_step(web, row, "workload").apply(backup="supplied", **typed)
    return save(row, by, with_second_site)


def quantities(job, option=0):
    """Return the quantities that Prices shows for an option."""
    cells = ((line.name, line.cells[option].quantity) for line in job.purchases.values())
    counts = extras((name, number(text)) for name, text in cells)
    return {kind: count for kind, count in counts.items() if count}


def our_steps(job):
    return {key for key, owner in job.owners.items() if owner == "The engineer"}


@pytest.mark.slow
@pytest.mark.parametrize("kind", NEEDS)
def test_all_outputs_agree_on_what_is_sold(web, team, alice, kind):
    job = Job(enter_request(web, stored(design(kind), team, alice), alice), alice)
    needs, size = NEEDS[kind], backup_tb(job.row.document)
    assert quantities(job) == needs
    assert (job.billed, job.ordered, our_steps(job)) == ({}, GOODS, set())

    link = job.price(*needs).open_link()
    job.accept_on(link)

    page = job.order_page
    assert (job.billed, job.to_order(page.lines), page.differences) == (needs, GOODS, [])
    assert our_steps(job) == {STEP_OF[sold] for sold in needs.keys() & STEP_OF}
    proposal, plan, steps = job.proposal_text, job.plan_text, text_of(*job.steps)
    order = " ".join(f"{line.item} {line.specification}" for line in page.lines)
    for text in (link.text, proposal, order, plan):
        assert terabytes(text) == {size}
    for text in (link.text, proposal):
        assert "48 GiB of memory and 600 GiB" in text
    (host,) = (line for line in page.lines if line.supplies == "recovery_host")
    assert "64 GiB of memory, at least 750 GiB" in plain(host.specification)  # with headroom
    for text in (link.text, proposal, plan, steps):
        assert [value for value in RETENTION if value not in text] == []
        assert "A backup system" not in text


@pytest.mark.sampled(1)
@pytest.mark.parametrize("kind", ["hyper_v_migration", "vmware_migration", "kept_hosts"])
def test_waves_move_the_physical_server_but_no_new_vm(web, team, alice, kind):
    job = Job(enter_request(web, stored(design(kind), team, alice), alice), alice)

    listed = list(pages.from_workbook(job.get("plan-waves-workbook").content))
    shown = list(pages.from_waves_page(web, job.row))
    proposed = list(documents.from_proposal(job.proposal))

    methods = {name: wave["methods"] for wave in listed for name in wave["vms"]}
    assert len(methods) == 10
    assert not any(name.startswith("Portal") for name in methods)
    assert any("backup" in method.casefold() for method in methods["Files"])
    for waves in (shown, proposed):
        assert [wave["count"] for wave in waves] == [wave["count"] for wave in listed]
    (creation,) = (step for step in job.steps if step.action == "create-new-vms")
    assert "Portal" in text_of(creation)
    assert "Files" not in text_of(creation)


@pytest.mark.slow
def test_order_has_only_the_purchases_of_the_accepted_option(web, team, alice):
    first = stored(design("hyper_v_migration"), team, alice)
    second = add_option(row=first, by=alice)
    enter_request(web, reloaded(first), alice)
    second = save(second, alice, lambda plan: replace(plan, recovery=()))
    with_site, job = Job(reloaded(first), alice), Job(second, alice)
    assert quantities(job, 0) == GOODS | SERVICES
    assert quantities(job, 1) == BACKUP | {"new_vms": 3}

    job.accept_on(job.price(*GOODS, *SERVICES).open_link())

    assert (job.ordered, job.differences) == (BACKUP, [])
    assert job.owners == {"create-new-vms": "The engineer"}
    assert with_site.ordered == GOODS


@pytest.mark.slow
def test_orders_of_two_clusters_add_up_to_the_proposal(team, alice):
    other = second_cluster(team, alice, whole_request())
    other = save(other, alice, lambda plan: with_backup(plan, days=90, months=0))
    jobs = [Job(row, alice) for row in (other.proposal_plan, other)]
    sizes = [backup_tb(job.row.document) for job in jobs]
    job = jobs[0]
    goods = GOODS | {"backup_server": 2, "backup_licenses": 26, "recovery_license": 16}
    assert quantities(job) == goods | SERVICES | {"new_vms": 6}
    assert "96 GiB of memory" in job.purchases["recovery_host"].name
    assert [cluster.ordered for cluster in jobs] == [GOODS | {"recovery_license": 16}, BACKUP]
    assert [terabytes(each.plan_text) for each in jobs] == [{size} for size in sizes]

    job.accept_on(job.price(*goods, *SERVICES).open_link())

    assert len(set(sizes)) == 2
    assert terabytes(job.proposal_text) == set(sizes)
    order_pages = [each.order_page for each in jobs]
    lines = [line for page in order_pages for line in page.lines]
    assert extras((line.item, line.quantity) for line in lines) == goods
    assert [page.differences for page in order_pages] == [[], []]
    assert [our_steps(each) for each in jobs] == [set(STEP_OF.values())] * 2


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "wish"),
    [
        ("hyper_v_migration", {"replace": ["servers", "array"]}),
        ("in_place", {"add_nodes": "1"}),
    ],
    ids=["migration-replacement", "change-node"],
)
def test_later_change_inherits_backup_and_replicas_and_buys_neither(web, team, alice, kind, wish):
    built = Job(stored(whole_request(kind), team, alice), alice).price(*NEEDS[kind]).accept()
    row = built.go_live()

    sent = {"version": row.version, **wish}
    option = Page(web, web.post(reverse("plan-change", args=[row.code]), sent, follow=True)).row

    job, plan = Job(option, alice), option.document
    assert option.project != built.first.project
    assert (backup_of(plan), plan.recovery) == ((14, 6, 3), (SECOND_SITE,))
    assert "backup" not in open_step(web, option, "workload").values
    assert (job.purchases, job.ordered, terabytes(job.proposal_text)) == ({}, {}, set())
    assert "set_up_backup" not in [task.kind for task in change_plan(plan).tasks]
    assert "create-new-vms" not in job.owners
    assert "A backup system" not in job.plan_text


@pytest.mark.sampled(1)
@pytest.mark.parametrize("copy", [copy_of, from_template])
@pytest.mark.parametrize("fields", [{}, {"with_vms": "on"}], ids=["design", "with_vms"])
def test_another_client_gets_none_of_the_values(web, team, alice, copy, fields):
    row = copy(web, stored(whole_request(), team, alice), **fields).row

    plan = row.document
    assert ("Portal" in [vm.name for vm in plan.vms]) == bool(fields)
    assert (backup_of(plan), plan.recovery) == ((None, None, None), ())
    assert [vm.name for vm in plan.vms if vm.origin] == []
    assert Job(row, alice).purchases == {}


@pytest.mark.slow
@pytest.mark.parametrize("is_selected", [True, False])
def test_optional_lines_count_only_if_the_client_selects_them(team, alice, is_selected):
    job = Job(stored(whole_request(), team, alice), alice).price(*GOODS, *SERVICES)
    form = form_data(job.get("plan-proposal-edit-prices"))
    optional = [
        name.replace("supplies", "optional")
        for name, (value, *_) in form.items()
        if name.endswith("-supplies") and value and value not in BACKUP
    ]
    job.save_prices(dict.fromkeys(optional, "on"))
    link = job.open_link()
    items = link.tree.xpath("//input[@name='optional_items']/@value")
    assert len(items) == 4
    assert our_steps(job) == set()

    job.accept_on(link, optional_items=items if is_selected else [])

    page = job.order_page
    assert (job.to_order(page.lines), page.differences) == (GOODS if is_selected else BACKUP, [])
    assert our_steps(job) == (set(STEP_OF.values()) if is_selected else set())


QUOTE = """Description|Qty|Unit|Ext
PowerEdge R760xd2|1|9,000.00|9,000.00
Data Platform Essentials|13|100.00|1,300.00
{}|1|6,000.00|6,000.00"""


def import_quote(web, job, last_row, last_use=None):
    """Assign two rows to the backup, and the last to the recovery host or a new line."""
    review = Review(web, job.row, QUOTE.format(last_row))
    keys = {line.supplies: cost_key(line) for line in review.form.target.lines.values()}
    uses = (keys["backup_server"], keys["backup_licenses"], last_use or keys["recovery_host"])
    answers = {f"row-{row.index}": use for row, use in zip(review.form.rows, uses, strict=True)}
    review.answer(answers | {"markup-hardware": "10", "markup-licences": "20"}).save()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "use"),
    [("PowerEdge R660", None), ("Recovery host R660", "hardware")],
    ids=["assigned", "new_line"],
)
def test_quote_prices_each_purchase_once(web, team, alice, name, use):
    job = Job(stored(whole_request(), team, alice), alice)

    import_quote(web, job, name, use)

    sold = BACKUP | {"recovery_host": 1}
    prices = {kind_of(line.name): line.unit_price_cents for line in job.offer.prices}
    assert [prices[kind] for kind in sold] == [990_000, 12_000, 660_000]
    assert quantities(job) == GOODS | SERVICES
    assert job.billed == sold
    page = job.accept().order_page
    assert (job.to_order(page.lines), page.differences) == (sold, [])


def test_api_takes_and_returns_the_values(client, team, alice):
    _, token = create_token(user=alice, name="Test", scope="write", days=1)
    sent = {"headers": {"Authorization": f"Bearer {token}"}, "content_type": "application/json"}
    answers = {
        "scenario": "hyper_v_migration",
        "vms": f"{VMS} physical; Portal: 3 x 2/4/80 new",
        "backup": "14 days, 6 months, 3% daily change",
    }
    made = client.post("/api/tools/quick-start/", answers, **sent)
    body = plan_json.dumps(with_second_site(plan_json.loads(made.text)))
    code = client.post(f"/api/plans/?team={team.pk}", body, **sent).json()["code"]
    job = Job(PlanRow.objects.get(code=code), alice).price(*GOODS, *SERVICES)

    plan, offer, changes = (
        client.get(f"/api/plans/{code}/{path}", **sent).json()
        for path in ("", "offer/", "changes/")
    )

    assert [vm.get("origin") for vm in plan["vms"]] == [None, None, "physical", "new"]
    assert backup_of(job.row.document) == (14, 6, 3)
    assert plan["operations"]["backup_days"] == 14
    assert sum(wave["count"] for wave in pages.from_changes(changes["tasks"])) == 10
    lines = [line for line in offer["prices"] if "supplies" in line]
    assert {line["supplies"]: line["quantity"]["A"] for line in lines} == GOODS | SERVICES


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["new_cluster", "replacement", "in_place"])
def test_no_draft_assumes_two_feeds_after_the_client_denied_them(web, team, alice, kind):
    plan = on_client_switches() if kind == "new_cluster" else with_backup(design(kind))
    first = stored(replace(plan, requirements=(REDUNDANCY,)), team, alice)
    job = Job(reloaded(first), alice)
    before = task_titles(first)
    link = job.open_link()
    assert "assuming two" in link.text
    assert Clause.TWO_CIRCUITS.value in job.proposal_text
    job.accept_on(link, assumption0="No")
    reply = ClientReply.objects.get()
    assert f"{Clause.TWO_CIRCUITS.value[:-1]}: No" in reply.text

    web.post(reverse("plan-assumption-review", args=[first.code, reply.pk]), {"apply": "1"})

    assert {len(node.power_feeds) for node in reloaded(first).document.nodes} == {1}
    assert task_titles(first) == before
    text = job.proposal_text
    assert [claim for claim in ("assuming two", Clause.TWO_CIRCUITS.value) if claim in text] == []
    assert [row.title for row in PlanRow.objects.all() if assumes_power_feeds(row.document)] == []


def task_titles(row):
    plan = reloaded(row).document
    return [task.title for task in change_plan(plan).tasks] if plan.has_tasks else []
