"""CALs and SQL Server are counted from the plan, and hardware support has a level."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.core.faults import InputError
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.shared_workload import follow_workload
from planner.engine.documents.deal import deal
from planner.engine.documents.deal.covers import kinds_of
from planner.engine.documents.deal.sold_goods import for_cluster
from planner.engine.documents.deal.uncounted import may_also_need
from planner.engine.documents.proposal.preparation import unpriced_purchase_remarks
from planner.engine.offers.clusters import plan_of_clusters
from planner.services.plans.saving import create_plan
from tests.agreement.extras import Job, today
from tests.support.projects import reloaded
from tests.support.requests import (
    own_line,
    plan_text,
    prepared,
    proposal_text,
    purchase_lines,
    request_for,
    with_json,
)
from tests.web.design.pages import open_step

VMS = "Web: 3 x 2/8/120; Sales: 1 x 2/16/200; Stock: 1 x 5/16/200; ERP: 1 x 8/32/400"
SQL_VMS = ["Sales", "Stock", "ERP"]
KINDS = ("windows_cals", "rds_cals", "sql_server", "sql_cals")


def selling(**software):
    return with_json(request_for("new_cluster", vms=VMS), software=software)


def counts(plans, key="A"):
    lines = purchase_lines(plans)
    return {kind: lines[kind].quantity[key] for kind in KINDS if kind in lines}


@pytest.mark.parametrize(
    ("software", "expected"),
    [
        ({"sql_license": "standard_core", "sql_vms": SQL_VMS}, {"sql_server": 9}),
        ({"sql_license": "enterprise_core", "sql_vms": ["Web"]}, {"sql_server": 6}),
        ({"sql_license": "standard_core", "sql_vms": ["Sales"], "sql_cals": 9}, {"sql_server": 2}),
        (
            {"sql_license": "standard_server", "sql_vms": SQL_VMS, "sql_cals": 25},
            {"sql_server": 3, "sql_cals": 25},
        ),
        ({"cals": 60, "rds_cals": 40}, {"windows_cals": 60, "rds_cals": 40}),
    ],
)
def test_licenses_are_counted(software, expected):
    assert counts(selling(**software)) == expected


def test_lines_name_their_version_and_type():
    plan = selling(
        cals=5, rds_cals=4, cal_type="device", sql_license="standard_core", sql_vms=["ERP"]
    )

    names = [purchase_lines(plan)[kind].name for kind in KINDS[:3]]

    assert names == [
        "Windows Server 2025 Device CAL",
        "Windows Server 2025 Remote Desktop Device CAL",
        "SQL Server Standard, 2-core pack, with Software Assurance or as a subscription",
    ]
    assert [name for name in names if name not in plan_text(plan)] == []


@pytest.mark.parametrize(
    ("kind", "words"),
    [("windows_cals", "client access"), ("rds_cals", "Remote Desktop"), ("sql_server", "SQL")],
)
def test_license_is_excluded_only_until_it_has_a_price(kind, words):
    plan = selling(cals=60, rds_cals=40, sql_license="standard_core", sql_vms=SQL_VMS)
    others = [other for other in KINDS[:3] if other != kind]

    def exclusions(*sold):
        return " ".join(prepared(plan, *sold).proposal.offer.exclusions)

    assert words in exclusions(*others)
    assert words not in exclusions(kind)
    assert "quantities follow your figures" in proposal_text(plan, kind)


def test_clusters_share_their_cals_and_add_up_their_sql_licenses():
    plan = selling(cals=60, sql_license="standard_core", sql_vms=["ERP"])
    both = plan_of_clusters({"North": plan, "South": plan})

    assert counts(both) == {"windows_cals": 60, "sql_server": 8}


def test_later_change_sells_no_license_again():
    running = with_json(today(), software={"cals": 60})

    assert start_change(running).software is None
    assert counts(running) == {}


def test_options_share_the_licenses():
    before, after = selling(cals=1), selling(cals=60, sql_license="standard_core", sql_vms=["ERP"])

    assert follow_workload(before, before, after).software == after.software


def test_answer_file_gives_the_licenses():
    software = {"cals": 60, "sql_license": "standard_core", "sql_vms": SQL_VMS}

    plan = clusterwright.quick_start({"vms": VMS, "software": software})

    assert counts(plan) == {"windows_cals": 60, "sql_server": 9}


@pytest.mark.parametrize(
    ("software", "named"),
    [
        ({"cals": -1}, "cals"),
        ({"cal_type": "core"}, "device"),
        ({"sql_license": "enterprise_server", "sql_vms": ["ERP"]}, "standard_server"),
        ({"sql_license": "standard_core"}, "sql_vms"),
        ({"sql_license": "standard_core", "sql_vms": ["Mail"]}, "Mail"),
        ({"sql_license": "standard_core", "sql_vms": ["ERP"], "sql_cals": 5}, "sql_cals"),
        ({"sql_vms": ["ERP"]}, "sql_license"),
        ({"seats": 5}, "rds_cals"),
    ],
)
def test_answer_file_refuses_impossible_licenses(software, named):
    with pytest.raises(InputError) as refusal:
        clusterwright.quick_start({"vms": VMS, "software": software})

    assert "software" in str(refusal.value.faults)
    assert named in str(refusal.value)


@pytest.mark.django_db
def test_nodes_step_takes_the_licenses(web, team, alice):
    row = create_plan(team=team, plan=request_for("new_cluster", vms=VMS), by=alice)
    nodes = row.document.nodes

    open_step(web, row, "nodes").apply(
        cals="60", sql_license="standard_core", sql_vms="sales, Stock,ERP"
    )

    assert counts(reloaded(row).document) == {"windows_cals": 60, "sql_server": 9}
    assert reloaded(row).document.nodes == nodes

    open_step(web, reloaded(row), "nodes").apply(cals="", sql_license="")
    assert reloaded(row).document.software is None


@pytest.mark.django_db
def test_another_type_of_license_must_be_priced_again(web, team, alice):
    row = create_plan(team=team, plan=selling(cals=60), by=alice)
    job = Job(row, alice).price("windows_cals")

    def row_of_cals():
        groups = job.get("plan-proposal-edit-prices").context["table"].groups
        (line,) = (line for group in groups for line in group.rows if "CAL" in line.name)
        return line

    open_step(web, reloaded(row), "nodes").apply(cals="70")
    assert (row_of_cals().price, row_of_cals().cells[0].amount) == ("100.00", "7,000.00")

    open_step(web, reloaded(row), "nodes").apply(cal_type="device")
    assert (row_of_cals().price, row_of_cals().is_open) == ("", True)


def test_options_with_different_versions_get_a_line_each():
    newer = selling(cals=60)
    older = with_json(
        request_for("new_cluster", vms=VMS, windows_server=2022), software={"cals": 60}
    )
    plans = {"A": newer, "B": older}
    priced = replace(purchase_lines(newer)["windows_cals"], unit_price_cents=4_000)

    offer = prepared(plans, replace(priced, quantity={"A": 60, "B": 60})).proposal.offer

    lines = [line for line in offer.prices if line.supplies == "windows_cals"]
    assert [(line.quantity, line.unit_price_cents) for line in lines] == [
        ({"A": 60}, 4_000),
        ({"B": 60}, None),
    ]


@pytest.mark.django_db
@pytest.mark.parametrize("years", [5, None])
def test_support_level_is_in_the_terms_and_on_the_order_list(team, alice, years):
    job = Job(create_plan(team=team, plan=request_for("new_cluster"), by=alice), alice)
    level = "24x7, 4-hour response"

    job.save_prices({"hardware_support_level": level, "hardware_support_years": years or ""})

    (line,) = (line for line in job.order_lines if line.supplies == "hardware_support")
    assert level in line.specification
    assert level in job.proposal_text
    assert "standard warranty" not in job.proposal_text


def remarks_on(plans, *sold):
    return list(unpriced_purchase_remarks(prepared(plans, *sold).proposal))


def test_license_of_one_option_leaves_the_others_excluded():
    newer = selling(cals=60)
    older = with_json(
        request_for("new_cluster", vms=VMS, windows_server=2022), software={"cals": 60}
    )
    priced = replace(purchase_lines(newer)["windows_cals"], unit_price_cents=4_000)

    proposal = prepared({"A": newer, "B": older}, priced).proposal

    assert (proposal.open, None in proposal.totals.values()) == ((), False)


@pytest.mark.parametrize(
    ("group", "name", "kinds"),
    [
        ("yearly", "Managed SQL Server administration", ()),
        ("yearly", "Remote Desktop support", ()),
        ("licences", "Duo MFA for Remote Desktop", ()),
        ("licences", "Veeam plug-in for SQL Server", ()),
        ("licences", "Licenses for SQL Server", ("sql_server",)),
        ("licences", "SQL Server Standard for the SQL VM", ("sql_server",)),
        ("yearly", "SQL Server Standard subscription", ("sql_server",)),
        ("yearly", "RDS User CAL", ("rds_cals",)),
    ],
)
def test_only_the_license_itself_takes_the_place_of_a_counted_one(group, name, kinds):
    guessed = kinds_of(own_line(group, name))

    assert tuple(kind for kind in guessed if kind in KINDS) == kinds


@pytest.mark.parametrize(("count", "is_flagged"), [(10, True), (60, False)])
def test_send_compares_an_own_line_with_the_counted_cals(count, is_flagged):
    line = own_line("licences", "User CAL", quantity={"A": count})

    remarks = remarks_on(selling(cals=60), line)

    assert any(line.name in remark for remark in remarks) == is_flagged


def test_clusters_with_different_licenses_list_both_and_get_a_remark():
    users, devices = selling(cals=60), selling(cals=40, cal_type="device")
    mixed = plan_of_clusters({"North": users, "South": devices})
    alike = plan_of_clusters({"North": users, "South": users})

    lines = [line.quantity for line in deal(mixed) if line.supplies == "windows_cals"]

    assert lines == [60, 40]
    assert len(remarks_on(mixed)) == len(remarks_on(alike)) + 1


def test_vm_that_is_named_twice_counts_once():
    assert counts(selling(sql_license="standard_core", sql_vms=["ERP", "erp"])) == {"sql_server": 4}


def test_second_cluster_does_not_ask_for_the_cals_that_the_first_lists():
    plan = selling(cals=60)
    sold = for_cluster(None, plan_of_clusters({"North": plan, "South": plan}), is_first=False)

    assert [item for item in may_also_need(plan, sold) if "CAL" in item] == []
