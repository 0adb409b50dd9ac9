"""Tests a new cluster that is built beside the running one, on the same array."""

import re
from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.guesses import open_guesses
from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import replace_array, replace_servers
from planner.engine.documents.open_questions import open_questions
from planner.engine.documents.proposal.english.measures import change_name
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.recommendation import recommend
from planner.engine.rules import check
from planner.engine.schema import Certification
from tests.documents.chapters.work.reading import steps_of, text_of
from tests.documents.proposal import texts as proposal
from tests.documents.replacements import beside, with_unassigned_space
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow


def assumptions(plan):
    guesses = {guess.fact.key for guess in open_guesses(plan)}
    return guesses | {confirmation.key for confirmation in change_plan(plan).confirmations}


def test_documents_state_the_shortfall_and_the_way_out():
    plan = with_unassigned_space(0)
    chapters = proposal.sections(plan)

    assert "cannot hold both clusters" in proposal.text_of(*chapters[""])
    for text in (text_of(plan, "summary"), proposal.text_of(*chapters["Proposed changes"])):
        assert "SAN01 is at least 2,800 GiB short" in " ".join(text.split())
        assert "until SAN01 is expanded or replaced" in text
    for title in ("", "Pricing", "Order form"):
        assert "migration costs extra" in proposal.text_of(*chapters[title])


def test_assumed_volumes_are_a_question_and_confirmed_ones_a_shortfall():
    plan = with_unassigned_space(2800)
    confirmed = replace(plan, baseline=confirm(plan.baseline, assumed_places(plan.baseline)))

    assert change_plan(plan).new_cluster.shortfalls == ()
    assert "array-free" in assumptions(plan)
    assert "the existing volumes" in change_plan(confirmed).new_cluster.shortfalls[0]


def test_proposal_does_not_demand_more_storage_if_smaller_volumes_fit():
    chapters = proposal.sections(with_unassigned_space(2700))
    text = " ".join(proposal.text_of(*blocks) for blocks in chapters.values()).lower()

    assert "cannot hold both clusters" not in text
    assert "additional storage" not in text


def test_new_array_is_not_shared():
    plan = replace_array(with_unassigned_space(0))
    change = change_plan(plan)

    assert (change.new_cluster.shortfalls, change.temporary_vlans) == ((), ())
    assert not change.tasks[1].needs_window


def test_link_carries_the_iscsi_vlan_until_the_old_nodes_are_gone():
    change = change_plan(beside())
    order = ["connect-switches", "allow-vlans", "recable"]
    order += ["retire-hyper-v-hosts", "remove-vlans"]
    sheets = text_of(beside(), "preparation")

    assert [vlan.network.vlan for vlan in change.temporary_vlans] == [14]
    assert (change.tasks[2].downtime, change.tasks[2].needs_window) == ("none", True)
    actions = (step.key.partition(":")[0] for step in steps_of(beside()))
    assert [action for action in actions if action in order] == order
    assert "carries VLAN 14" in " ".join(sheets.split())


def test_repair_is_named_after_its_main_fix_too():
    repair = recommend(running_cluster(cards=None, ports=None, networks=None)).plan

    assert change_name(repair, [replace_servers(repair)]) == "A second switch and more memory"


def test_replacement_is_recommended_for_new_servers_and_longer_support():
    plans = {"A": recommend(beside().baseline).plan, "B": beside()}

    text = proposal.text_of(*proposal.sections(plans, recommended="B")[""])

    assert "gives you new servers and extends security updates from 2029 to 2034." in text


def test_migration_from_hyper_v_does_not_mention_vmware():
    assert "VMware" not in text_of(beside())


def test_name_that_is_left_blank_is_asked_for_but_does_not_change_the_verdict():
    assert check(beside()).for_stage("proposal").verdict == "supported"
    assert "There is no verdict" not in text_of(beside(), "design")
    assert any(("cluster", "name") in each.missing for each in open_questions(check(beside())))
    assert "cluster name" in text_of(beside(), "design").lower()


@pytest.mark.parametrize(("version", "is_in_doubt"), [("2019", True), ("2025", False)])
def test_proposal_says_if_the_array_is_certified_only_for_the_old_version(version, is_in_doubt):
    plan = with_value(beside(), "storage/arrays/*/certification/windows_server", version)

    text = proposal.text_of(*proposal.sections(plan)["Your cluster afterward"])

    assert ("storage array is confirmed only for Windows Server 2019" in text) is is_in_doubt
    assert ("no support issues" in text) is not is_in_doubt


@pytest.mark.parametrize("version", ["2019", "2025"])
def test_kept_switch_needs_ports_for_the_old_and_the_new_servers(version):
    plan = replace(replace_servers(running_cluster(windows_server="2019")), windows_server=version)
    (switch,) = (line for line in bill_of_materials(plan) if line.item == "Ethernet switch")

    # Each of the four servers has six ports, the array has four, and there is one uplink.
    assert "it needs 29 ports" in switch.remark
    assert re.search(
        r"LAN-A has 12 free ports at .*10\sGbit/s in addition to the 17", text_of(plan)
    )


def test_any_change_that_adds_cables_to_a_kept_switch_asks_for_free_ports():
    today = running_cluster()
    more_memory = with_value(start_change(today), "nodes/*/memory_gib", 1024)

    for plan in (recommend(today).plan, replace_array(today)):
        assert "free-ports:LAN-A" in assumptions(plan)
    assert "free-ports:LAN-A" not in assumptions(more_memory)


def test_new_switch_has_no_overlap():
    assert {key for key in assumptions(beside()) if "ports" in key} == {"free-ports:LAN-A"}


def successor_on(storage):
    unanswered = dict.fromkeys(("cards", "ports", "networks", "witness", "storage_cabling"))
    today = running_cluster(windows_server="2019", storage=storage, **unanswered)
    return replace(replace_servers(today), windows_server="2025")


def test_kept_shares_serve_both_clusters():
    plan = successor_on("SMB, 6 TB")
    change, text = change_plan(plan), text_of(plan)
    steps = {step.key: step for step in steps_of(plan)}

    assert "VMStore" not in " ".join(change.new_cluster.conflicts)
    assert change.shortfalls == ()
    assert "HD-HV3$" in " ".join(steps["grant-node-access"].commands)
    for unwanted in ("New-SmbShare", "-IncludeStorage", "formats its LUNs", "both sets"):
        assert unwanted not in text
    assert "can create shares" not in text


def test_new_share_is_created_beside_a_kept_one():
    renames = {"VMStore01": "New01"}
    plan = apply_renames(successor_on("SMB"), ("storage", "volumes"), "volumes", renames)

    commands = {step.key: " ".join(step.commands) for step in steps_of(plan)}

    assert "New01" in commands["create-shares"]
    assert "VMStore02" not in commands["create-shares"]
    assert "-IncludeStorage" in text_of(plan, "build")


def test_findings_use_the_names_of_renumbered_nodes():
    plan = with_value(start_change(running_cluster()), "nodes/*/processor/vendor", "amd")

    assert "on HD-HV3 and HD-HV4 depend on LAN-A" in text_of(plan, "design")


def test_client_is_not_asked_to_enter_a_price():
    plan = recommend(running_cluster(domain_controllers="inside")).plan
    (server,) = (line for line in bill_of_materials(plan) if line.item == "Domain controller")

    assert "enter" not in server.remark


@pytest.mark.parametrize(
    ("running", "certified", "is_in_doubt"),
    [("2022", "2022", True), ("2022", "2025", False), ("2019", "2019", False)],
)
def test_replaced_array_needs_certification_if_newer_nodes_use_it(running, certified, is_in_doubt):
    certification = Certification(status="certified", windows_server=certified)
    today = running_cluster(windows_server=running)
    today = with_value(today, "storage/arrays/*/certification", certification)
    plan = replace(replace_array(replace_servers(today)), windows_server="2025")

    text = proposal.text_of(*proposal.sections(plan)["Your cluster afterward"])

    assert ("use your existing storage (SAN01) until" in text) is is_in_doubt
