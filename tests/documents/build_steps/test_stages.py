"""Tests for the form of the printed stages, tests and procedures."""

import io
import re
from dataclasses import replace
from functools import cache

import docx
import pytest
from lxml import html

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.acceptance.conditions import needs_storage_maintenance_mode
from planner.engine.documents.acceptance.numbered import numbered_tests
from planner.engine.documents.acceptance.test_cases import choose_failover_tests
from planner.engine.documents.acceptance.vms import MAINTENANCE
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.command_line import command
from planner.engine.documents.build_steps.networks.address_commands import address_variable
from planner.engine.documents.build_steps.repetition import per_node
from planner.engine.documents.build_workbook import sheets
from planner.engine.documents.chapters.configuration.values import values
from planner.engine.documents.chapters.configuration.vms import vms
from planner.engine.documents.chapters.configuration.wiring import cabling
from planner.engine.documents.chapters.operations.operation import duties, handover
from planner.engine.documents.chapters.work.acceptance import acceptance_tests
from planner.engine.documents.chapters.work.build_steps import stages
from planner.engine.documents.content.blocks import Section
from planner.engine.documents.content.steps import Actions, Caution, Commands, StepBlock
from planner.engine.documents.html import document_html
from planner.engine.documents.word.writer import write_word
from planner.engine.former_wording.released_titles import SUCCESSORS
from planner.engine.rules import check
from planner.engine.schema import Interface, Network, Vm
from tests.documents.build_steps.plans import by_key, printed, read
from tests.documents.conftest import INFO
from tests.documents.corpus import for_every_plan, plan_named, texts_of
from tests.documents.proposal.reading import no_pictures
from tests.support.builders import a_node

DANGEROUS = re.compile(
    r"Format-Volume|Clear-Disk|diskpart|Remove-(StoragePool|NetIPAddress)|-(Force|Fix)Quorum|/fq"
)


@cache
def default_plan():
    return quick_start({})


def document_of(plan):
    sections = (
        *stages(plan, check(plan), INFO),
        Section("", "Handover", handover(plan, check(plan), INFO)),
    )
    return replace(build_plan(plan, check(plan), INFO, "handover"), cover=None, sections=sections)


def blocks_of(plan):
    body = (*(e for stage in stages(plan, check(plan), INFO) for e in stage.body), *duties(plan))
    return {each.title: each for each in body if isinstance(each, StepBlock)}


def test_default_plan_has_seven_stages():
    assert [each.title for each in steps(default_plan())] == [
        *("Cable", "Install", "Networks", "Storage", "Cluster", "Test", "VMs")
    ]


@for_every_plan
def test_dangerous_commands_follow_a_warning_and_are_apart_from_listings(name):
    for block in blocks_of(plan_named(name)).values():
        for index, part in enumerate(block.body):
            if isinstance(part, Commands) and DANGEROUS.search(code := "\n".join(part.lines)):
                assert any(isinstance(each, Caution) for each in block.body[:index]), block.title
                assert "Format-Table" not in code


def test_actions_are_numbered_across_warnings_and_commands():
    body = ("A", "B", Caution("C"), Commands(("D",), lead="E"), "F")

    parts = StepBlock("1.1", "Title", body).parts

    assert parts == [
        Actions(("A", "B"), 1),
        body[2],
        Actions(("E",), 3),
        body[3],
        Actions(("F",), 4),
    ]


def test_only_blanks_outside_quotes_are_marked():
    assert Commands(("Set '<a>' <b c>",)).runs == [("Set '<a>' ", False), ("<b c>", True)]


def test_nodes_share_commands_only_if_they_differ_in_values_alone():
    def write(node, var):
        yield command("Other" if node.name == "C" else "Set", A=var("a", node.name), B=var("b", 1))

    boxes = per_node([a_node(name) for name in "ABC"], write)

    assert [(each.label, *each.lines) for each in boxes] == [
        ("A", "$a = 'A'"),
        ("B", "$a = 'B'"),
        ("A, B", "Set -A $a -B 1"),
        ("C", "Other -A C -B 1"),
    ]


def test_step_with_pages_of_commands_runs_its_script_instead():
    plan = default_plan()

    step = by_key(replace(plan, vms=(replace(plan.vms[0], count=900),)))["create-vms"]

    assert step.commands == (f".\\{step.script}",)
    assert isinstance(step.body[0], Commands)


def test_every_failure_trial_has_a_box():
    _, table, *_ = acceptance_tests(default_plan(), None, INFO)
    blocks = {test.title: test for test in table.tests}
    tests = choose_failover_tests(default_plan()).tests

    assert [len(blocks[each.title].boxes) for each in tests[:-1]] == [6, 6, 2, 2, 2, 1]
    assert tests[-1].trials == ("HV01", "HV02", "HV03")


@for_every_plan
def test_no_acceptance_test_repeats_a_step(name):
    plan = plan_named(name)
    keys = {test.key for _, tests in numbered_tests(plan) for test in tests}
    if needs_storage_maintenance_mode(plan):  # which the drain step does not use
        keys.discard("node-maintenance")

    assert {SUCCESSORS[key].key for key in keys & SUCCESSORS.keys()}.isdisjoint(by_key(plan))


def test_only_constrained_delegation_is_optional():
    blocks = blocks_of(default_plan())

    assert [title for title, each in blocks.items() if "optional" in each.tags] == [
        by_key(default_plan())["configure-delegation"].title
    ]


@pytest.mark.parametrize(
    ("title", "commands"),
    [
        (MAINTENANCE, ["Suspend-ClusterNode", "Resume-ClusterNode"]),
        ("Node failure", ["Remove-ClusterNode", "Add-ClusterNode"]),
        ("Storage path failure", ["mpclaim"]),
    ],
)
def test_procedure_has_its_commands_in_order(title, commands):
    (procedure,) = (each for each in duties(default_plan()) if each.title == title)

    assert re.findall("|".join(commands), printed(procedure)) == commands


def test_lab_has_no_power_tests_or_signatures():
    plan = default_plan()
    lab = replace(plan, environment="lab")

    assert choose_failover_tests(plan).kinds - choose_failover_tests(lab).kinds == {
        "feed",
        "switch",
    }
    assert {type(each) for each in handover(lab, check(lab), INFO)} == {StepBlock}


@pytest.mark.slow
def test_word_has_every_command_and_warning_in_a_box():
    document = document_of(default_plan())
    page = html.fromstring(document_html(document))

    word = docx.Document(io.BytesIO(write_word(document, no_pictures)))

    boxed = [
        e.text.rpartition("\t")[2]
        for e in word.paragraphs
        if e.paragraph_format.element.xpath("w:pPr[w:pBdr][w:shd]")
    ]
    shown = page.xpath("//p[@class='step-code' or @class='step-warning']")
    assert boxed == [each.text_content() for each in shown] != []


def test_switch_configuration_is_saved_before_the_switch_loses_power():
    (test,) = (e for e in choose_failover_tests(default_plan()).tests if e.fails.kind == "switch")

    assert isinstance(test.body[0], Caution)


def test_lab_is_warned_of_switches_whose_failure_is_an_outage():
    plan = replace(read("article-3nic-iscsi"), environment="lab")

    assert ("switch", "outage") in {
        (e.part.kind, why) for e, why in choose_failover_tests(plan).untested
    }


def test_address_variables_are_named_after_their_networks():
    blocks = blocks_of(default_plan())
    first_node = next(
        part
        for part in blocks["Assign IP addresses to the host adapters"].body
        if isinstance(part, Commands)
    )

    assert "NIC3 -IPAddress $ipIscsiA " in printed(blocks["Assign IP addresses to the NICs"])
    assert first_node.lines == (
        "$ipLan = '10.0.0.11'; $ipHeartbeat = '10.0.10.11';",
        "    $ipLiveMigration = '10.0.11.11'",
    )


def test_similar_network_names_get_distinct_variables():
    names = ("SAN-A", "Sana", "Host", "管理", "存储")
    interfaces = tuple(Interface(network=name, via="NIC1") for name in names)
    plan = replace(
        default_plan(),
        networks=tuple(Network(name=name) for name in names),
        nodes=(replace(default_plan().nodes[0], interfaces=interfaces),),
    )

    variables = [address_variable(plan, each, lambda name, _: name) for each in plan.connections]

    assert variables == ["ipSanA_1", "ipSana_2", "ipHost", "ip_1", "ip_2"]


@pytest.mark.parametrize(
    ("key", "advice"),
    [
        ("validate-configuration", "persistent reservations"),
        ("create-cluster", "CNO is disabled"),
        ("test-vm-migration", "port 6600"),
    ],
)
def test_steps_that_often_fail_have_a_remedy(key, advice):
    plan = default_plan()
    *_, remedies = stages(plan, check(plan), INFO)

    numbers = [remedy.number for remedy in remedies.body if advice in printed(remedy)]

    assert numbers == [by_key(plan)[key].number]


def test_spare_port_has_no_cable_test():
    ports = {"NIC1": "management, VMs", "NIC2": "heartbeat, live migration", "NIC3": "iSCSI"}
    plan = quick_start({"nodes": 2, "nics": "4 x 10", "storage": "iSCSI", "ports": ports})

    failures = [test.fails for test in choose_failover_tests(plan).tests]

    assert [part.last for part in failures if part.kind == "nic"] == ["NIC1", "NIC2", "NIC3"]


def test_cabling_drawing_names_the_lan_on_ports_that_also_carry_cluster_traffic():
    svg = cabling(default_plan())[0].svg

    assert ">LAN, management, VMs<" in svg
    assert ">Other<" not in svg


@pytest.mark.parametrize(
    ("array", "looked_up"), [("certified", ["storage array"]), ("not certified", [])]
)
def test_uncertified_hardware_is_not_looked_up(array, looked_up):
    plan = quick_start({"certification": f"server not certified, NIC not certified, array {array}"})

    how = by_key(plan)["check-certifications"].how

    assert re.findall(r"Catalog entries for the ([^.]+)", how) == looked_up


def test_stage_is_named_in_its_bar_and_page_header_and_drawn_where_that_helps():
    plan = default_plan()
    page = html.fromstring(document_html(build_plan(plan, check(plan), INFO, "build")))

    drawn = page.xpath("//div[div[@class='stage']][.//figure]")

    assert [each.xpath("h2/@data-part | .//*[@aria-current]/text()") for each in drawn] == [
        ["Part 3: Build · Stage 3: Networks", "3 Networks"],
        ["Part 3: Build · Stage 4: Storage", "4 Storage"],
    ]


def test_tests_share_one_warning_and_one_routine():
    _, table, *_ = acceptance_tests(default_plan(), None, INFO)

    warning, _restart, start, routine = blocks_of(default_plan())["Run the acceptance tests"].body

    assert "Save the switch configurations" in warning.text
    assert start == "Run the tests in order."
    assert "undo the failure" in routine
    assert [test.number for test in table.tests] == [f"A{number}" for number in range(1, 13)]
    assert table.tests[4].body == ("Power off the switch.",)


@pytest.mark.parametrize(
    ("name", "sign"),
    [("s2d-4node-2022", "no running repair jobs"), ("fc-8node-2025", "back in sync")],
)
def test_routine_waits_for_the_storage_to_recover(name, sign):
    step, *_ = acceptance_tests(replace(read(name), requirements=()), None, INFO)

    assert sign in printed(step)


def test_build_for_2008_r2_lists_its_values_once():
    plan = read("article-2nic-lab")

    sections = build_plan(plan, check(plan), INFO, "build").sections

    assert [each.title for each in sections[:4]] == [
        *("Values", "Cabling", "Virtual machines", "Before you start")
    ]
    assert list(texts_of(sections)).count("IP addresses") == 1


@pytest.mark.parametrize(
    ("last_vcpus", "first_row"), [(2, "APP-*"), (4, "APP-A, APP-B, APP-C and APP-D")]
)
def test_wildcard_stands_only_for_all_vms_with_its_prefix(last_vcpus, first_row):
    machines = (
        *(Vm(name=f"APP-{letter}", vcpus=2) for letter in "ABCD"),
        Vm(name="APP-E", vcpus=last_vcpus),
    )

    sizes, *_ = vms(replace(default_plan(), vms=machines), brief=True)

    assert sizes.rows[0][0].text == first_row
    assert "APP-*" not in texts_of(vms(replace(default_plan(), vms=machines)))


def test_ports_of_a_node_or_link_share_a_row():
    plan = read("fc-8node-2025")
    *others, last = plan.nodes
    unknown_hbas = tuple(replace(hba, wwpn=None) for hba in last.hbas)
    plan = replace(plan, nodes=(*others, replace(last, hbas=unknown_hbas)))
    blocks = (*values(plan), *cabling(plan))

    rows = [[cell.text for cell in row] for block in blocks for row in getattr(block, "rows", ())]

    assert ["FHV-A01", *(hba.wwpn for hba in plan.nodes[0].hbas)] in rows
    assert ["TOR-A1 ports 5 and 6", "TOR-A2 ports 5 and 6", "2"] in rows


def test_build_does_not_ask_for_the_dns_servers_again():
    plan = default_plan()

    settings = {name.text: value.text for name, value in values(plan)[0].rows}

    assert "directory team" in settings["DNS servers"]
    assert "directory team" in by_key(plan)["assign-temporary-address"].how


def test_workbook_has_the_command_of_a_test():
    rows = sheets.acceptance_tests(default_plan()).rows

    assert "Cluster-Aware Updating. Run Set-CauClusterRole -UpdateNow -Force." in str(rows)


def test_startup_order_of_many_vms_is_left_to_its_script():
    plan = read("iscsi-6node-2022")

    step = by_key(plan)["set-vm-placement"]

    assert step.commands == (f".\\{step.script}",)
    assert "Starts after" in set(texts_of(vms(plan))) - set(texts_of(vms(plan, brief=True)))


@pytest.mark.parametrize("is_planned", [True, False])
def test_vms_that_are_created_by_hand_get_processor_compatibility(is_planned):
    plan = read("article-2nic-lab")
    migration = replace(plan.live_migration, processor_compatibility=is_planned)

    how = by_key(replace(plan, live_migration=migration))["create-vms"].how

    assert ("processor compatibility" in how) == is_planned
