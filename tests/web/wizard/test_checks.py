"""Tests for the checks below the drawing, and for their fix buttons."""

from dataclasses import replace

import pytest

from planner.core.positions import replace_at
from planner.rules import RULES
from planner.sizing import quick_start
from tests.support.stored import now
from tests.web.wizard.pages import example, open_step

LEVELS = ["Blocker", "Unsupported", "Risk", "Recommendation", "Open question", "Passed"]
KNOWN = {"servers": "known"}


def test_live_update_shows_the_answer_and_saves_nothing(web, row):
    update = open_step(web, row, "nodes").type(nodes="4")

    assert "HV04" in update.texts("//*[@id='drawing']")[0]
    assert not update.tree.xpath("//form")
    assert now(row) == quick_start({})


def test_check_button_shows_findings_and_saves_nothing(web, row):
    page = open_step(web, row, "networking").submit("Check", nics="2")

    assert page.checks[0][0] == "Risk"
    assert (page.values["nics"], page.row.version) == ("2", 1)


@pytest.mark.parametrize(
    ("step", "typed", "finding", "passed"),
    [
        ("project", {"windows_server": "2012"}, "lifecycle.out-of-support", "Microsoft supports"),
        (
            "nodes",
            KNOWN | {"memory": "256"},
            "capacity.too-little-memory-after-failures",
            "the VMs need",
        ),
        ("storage", {"capacity": "1"}, "storage.luns-beyond-array", "all virtual disks"),
        ("networking", {"nics": "2"}, "traffic.iscsi-with-heartbeat", "iSCSI has dedicated NICs"),
        ("networking", {"nics": "3"}, "paths.single-path", "No single cable"),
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
        ("certification", "is certified", ("nodes", 1, "certification"), None),
        ("certification", "is certified", ("windows_server",), "2022"),
    ],
)
def test_passed_check_is_withdrawn_if_untrue_or_unknown(web, store, step, passed, place, value):
    plan = quick_start({"server": "Intel", "certification": "server certified"})
    assert passed in open_step(web, store(plan), step).passed

    assert passed not in open_step(web, store(replace_at(plan, place, value)), step).passed


def test_model_that_is_checked_only_on_some_nodes_is_an_open_question(web, store):
    plan = quick_start({"certification": "server certified, NIC certified, array certified"})
    row = store(replace_at(plan, ("nodes", 1, "certification"), None))

    checks = dict(open_step(web, row, "certification").checks)

    assert checks["Open question"].startswith("The server has not been checked")


def test_last_step_claims_only_failures_that_the_cluster_survives(web, store):
    sound, weak = (
        open_step(web, store(quick_start({"storage": each})), "build-plan").passed
        for each in ("iSCSI", "iSCSI, 1 controller")
    )

    assert sound.startswith("Any one node, NIC, switch or controller can fail")
    assert "controller" not in weak


@pytest.mark.parametrize("environment", ["lab", "production"])
def test_uncertified_hardware_is_acceptable_only_for_lab(web, store, environment):
    page = open_step(web, store(quick_start({"environment": environment})), "certification")

    page = page.submit(server_1_status="certified", nic_1_status="not_certified")

    level, text = page.checks[0]
    is_lab = environment == "lab"
    assert (level, text.endswith("This is acceptable for a lab.")) == ("Unsupported", is_lab)
    assert (page.texts("//h1") == ["Your build plan is ready"]) == is_lab


def test_finding_that_team_policy_refuses_is_not_acceptable_for_lab(web, team, store):
    team.policy = {"refused": ["certification.not-certified"]}
    team.save()
    plan = quick_start({"environment": "lab", "certification": "NIC not certified"})

    assert "acceptable" not in open_step(web, store(plan), "certification").checks[0][1]


def test_button_adds_a_suggested_server_without_saving(web, store):
    plan = replace_at(quick_start({"nodes": 2}), ("capacity", "node_failures_to_tolerate"), 2)

    page = open_step(web, store(plan), "nodes").submit("Use 3 nodes")

    assert (page.values["nodes"], page.row.version) == ("3", 1)


def test_described_servers_get_no_button_for_another_node(web, store):
    page = open_step(web, store(quick_start({"nodes": 3, "server": "256 GB"})), "nodes")

    assert page.checks[0][0] == "Risk"
    assert page.texts("//*[@class='checks']//button[@name='set']") == []


def test_fix_button_saves_input_and_previews_fix_that_leads_back(web, store):
    plan = quick_start({})
    row = store(
        replace(plan, storage=replace(plan.storage, mpio=replace(plan.storage.mpio, enabled=False)))
    )
    page = open_step(web, row, "networking")
    (label,) = page.texts("//button[@name='fix']")

    preview = page.submit(label, domain="corp.example")

    assert now(row).directory.domain == "corp.example"
    (form,) = preview.tree.xpath("//*[@id='preview']//form")
    done = web.post(form.action or preview.url, dict(form.form_values()))
    assert done.url.startswith(page.path)
    assert now(row).storage.mpio.enabled
