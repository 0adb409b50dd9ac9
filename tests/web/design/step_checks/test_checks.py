"""Tests for the checks below the drawing, and for their fix buttons."""

import pytest

from planner.engine.core.paths import replace_at
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import RULES, check
from planner.web.design.step_checks.checks import checks_for
from planner.web.parts.wizard_steps.steps import BY_SLUG
from tests.support.client_designs import client_design
from tests.support.stored import now
from tests.web.design.pages import example, open_step

pytestmark = pytest.mark.slow

LEVELS = ["Blocker", "Unsupported", "Risk", "Recommendation", "Open question", "Passed"]
KNOWN = {"servers": "known"}


def test_live_update_shows_the_answer_and_saves_nothing(web, row):
    update = open_step(web, row, "nodes").type(nodes="4")

    assert "HV04" in update.texts("//*[@id='drawing']")[0]
    assert not update.tree.xpath("//form")
    assert now(row) == quick_start({})


def test_check_button_shows_findings_and_saves_nothing(web, row):
    page = open_step(web, row, "networking").submit("Check", switches="1")

    assert page.checks[0][0] == "Risk"
    assert (page.values["switches"], page.row.version) == ("1", 1)


@pytest.mark.parametrize(
    ("step", "typed", "finding", "passed"),
    [
        ("project", {"windows_server": "2012"}, "lifecycle.out-of-support", "Microsoft supports"),
        (
            "nodes",
            KNOWN | {"server_1_memory": "256"},
            "capacity.too-little-memory-after-failures",
            "the VMs need",
        ),
        ("storage", {"capacity": "1"}, "storage.luns-beyond-array", "all virtual disks"),
        ("networking", {"port_1_2_cluster": "on"}, "traffic.iscsi-with-heartbeat", "dedicated"),
        ("networking", {"port_2_2_storage": None}, "paths.single-path", "No single cable"),
        ("nodes", KNOWN | {"dep": "no"}, "hardware.dep-off", ""),
        ("storage", {"controllers": "1"}, "storage.single-controller", ""),
        ("certification", {"nic_1_status": "not_certified"}, "certification.not-certified", ""),
    ],
)
def test_step_shows_finding_that_its_answer_causes_in_place_of_passed_check(
    web, row, step, typed, finding, passed
):
    page, title = open_step(web, row, step), RULES[finding].title
    assert passed in page.passed
    assert title not in page.text

    update = page.type(**typed)

    assert any(text.startswith(title) for _, text in update.checks), update.checks
    assert not passed or passed not in update.passed
    assert page.submit(**typed).step != step  # a finding never blocks Next


def test_workload_shows_finding_about_its_vms(web, store):
    page = open_step(web, store(quick_start({"windows_server": "2008r2"})), "workload")

    update = page.type(**{page.name_of("Large: vCPUs"): "8"})

    assert update.checks[0][1].startswith(RULES["vms.too-many-vcpus"].title)


def test_step_shows_five_worst_faults_and_links_to_the_rest(web, store):
    page = open_step(web, store(example("broken-everything")), "build-plan")

    levels = [level for level, _ in page.checks]
    assert (levels[0], levels) == ("Blocker", sorted(levels, key=LEVELS.index))
    assert page.tree.xpath("//*[@class='checks']//@data-number") == list("12345")
    assert page.follow(*page.texts("//*[@class='more-checks']")).step == "findings"


@pytest.mark.parametrize(
    ("step", "passed", "place", "value"),
    [
        ("nodes", "All nodes use Intel", ("nodes", 1, "processor", "vendor"), "amd"),
        ("nodes", "All nodes use Intel", ("nodes", 1, "processor", "vendor"), None),
        ("nodes", "the VMs need", ("nodes", 1, "memory_gib"), None),
        ("nodes", "the VMs need", ("vms", 0, "memory_gib"), None),
        ("storage", "all virtual disks", ("vms", 0, "disks", 0, "size_gib"), None),
        ("storage", "all virtual disks", ("vms", 0, "disks", 0, "size_gib"), 900),
        ("storage", "keeps quorum", ("quorum", "witness", "type"), None),
        ("storage", "keeps quorum", ("capacity", "node_failures_to_tolerate"), 3),
        ("networking", "No single cable", ("nodes", 0, "nics", 0, "switch"), None),
        ("networking", "No single cable", ("nodes", 0, "nics", 1, "switch"), "LAN-A"),
        ("addresses", "is unique", ("directory", "dns_servers"), ("10.0.0.11",)),
        ("addresses", "are valid", ("cluster", "name"), "A-VERY-LONG-CLUSTER"),
        ("certification", "is certified", ("nodes", 1, "certification"), None),
        ("certification", "is certified", ("windows_server",), "2022"),
    ],
)
def test_passed_check_is_withdrawn_if_untrue_or_unknown(web, store, step, passed, place, value):
    plan = quick_start({"server": "Intel", "certification": "server certified"})
    assert passed in open_step(web, store(plan), step).passed

    assert passed not in open_step(web, store(replace_at(plan, place, value)), step).passed


def test_findings_have_the_same_numbers_on_their_parts_worst_first(web, store):
    plan = client_design(1)
    switch, ports = plan.switches[0].name, ["nodes/HD-HV1/ports", "nodes/HD-HV2/ports"]

    page = open_step(web, store(plan), "build-plan")

    pinned = "(//*[@class='board-wide'])[1]//g[text[@class='d-number']=$number]/@data-part"
    numbers = page.tree.xpath("//*[@class='checks']//@data-number")
    parts = [page.tree.xpath(pinned, number=each) for each in numbers]
    assert parts == [[f"switches/{switch}"], ports, ["nodes/HD-HV1"]]
    assert page.checks[0][1].startswith(f"If {switch} fails, the cluster stops.")


@pytest.mark.parametrize(
    ("answers", "effect"),
    [
        ({"switches": 1}, "the cluster stops"),
        ({"switches": "2, stacked"}, "the cluster stops"),
        ({"switches": 1, "storage": "S2D", "storage_cabling": "direct"}, "lose access to all VMs"),
        ({"nics": "3 x 10"}, "all VMs stop"),
    ],
)
def test_networking_first_says_what_a_failed_switch_does(answers, effect):
    checks = checks_for(BY_SLUG["networking"], check(quick_start(answers)))

    assert effect in checks.lines[0].title


def passed_on(step, answers):
    return " ".join(BY_SLUG[step].passed(check(quick_start(answers), stage="proposal")))


@pytest.mark.parametrize(
    ("step", "passed", "guessed"),
    [
        ("nodes", "the VMs need", "server"),
        ("storage", "all virtual disks", "storage"),
        ("networking", "dedicated NICs", "cards"),
        ("networking", "No single cable", "cards"),
        ("networking", "No single cable", "switches"),
        ("build-plan", "can fail", "switches"),
    ],
)
def test_owned_hardware_earns_a_pass_only_once_it_is_entered(step, passed, guessed):
    answers = {
        "owned": "servers, storage",
        "server": "2 x 16 cores, 512 GB",
        "storage": "iSCSI, 20 TB",
        "cards": {"Card 1": "2 x 25", "Card 2": "2 x 25"},
        "switches": 2,
    }
    assert passed in passed_on(step, answers)

    del answers[guessed]

    assert passed not in passed_on(step, answers)


def test_step_asks_for_guessed_hardware_once_for_all_nodes():
    report = check(quick_start({"owned": "servers"}), stage="proposal")

    checks = checks_for(BY_SLUG["nodes"], report)

    assert checks.lines == [checks.first_fault]
    assert checks.first_fault.text == RULES["owned.server-size"].remedy


def test_passed_checks_ignore_spare_ports_but_not_live_migration_over_iscsi():
    ports = {"NIC1, NIC2": "management, VMs, heartbeat", "NIC3, NIC4": "iSCSI, live migration"}

    passed = passed_on("networking", {"cards": {"Card 1": "6 x 10"}, "ports": ports})

    assert ("No single cable" in passed, "dedicated" in passed) == (True, False)


def test_model_that_is_checked_only_on_some_nodes_counts_as_not_checked(web, store):
    plan = quick_start({"certification": "server certified, NIC certified, array certified"})
    row = store(replace_at(plan, ("nodes", 1, "certification"), None))

    checks = dict(open_step(web, row, "certification").checks)

    assert checks["Not checked"].startswith("The server has not been checked")


def test_last_step_claims_only_failures_that_the_cluster_survives(web, store):
    sound, weak = (
        open_step(web, store(quick_start({"storage": each})), "build-plan").passed
        for each in ("iSCSI", "iSCSI, 1 controller")
    )

    assert sound.startswith("Any one node, NIC, card, switch or controller can fail")
    assert "controller" not in weak


@pytest.mark.parametrize("environment", ["lab", "production"])
def test_uncertified_hardware_is_acceptable_only_for_lab(web, store, environment):
    page = open_step(web, store(quick_start({"environment": environment})), "certification")

    page = page.continue_to("build-plan", server_1_status="certified", nic_1_status="not_certified")

    level, text = page.checks[0]
    is_lab = environment == "lab"
    assert (level, "This is acceptable for a lab." in text) == ("Unsupported", is_lab)
    assert (page.texts("//h1") == ["Your build plan is ready for a lab"]) == is_lab


def test_finding_that_team_policy_refuses_is_not_acceptable_for_lab(web, team, store):
    team.policy = {"refused": ["certification.not-certified"]}
    team.save()
    plan = quick_start({"environment": "lab", "certification": "NIC not certified"})

    assert "acceptable" not in open_step(web, store(plan), "certification").checks[0][1]
