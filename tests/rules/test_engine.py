import json
import re
import shutil
import subprocess
import sys
from dataclasses import replace
from itertools import groupby
from pathlib import Path

import pytest

from planner.engine import plan_json, rules
from planner.engine.core.editing.accepted_findings import move_accepted, subject_state
from planner.engine.core.plan import VERSIONS
from planner.engine.core.text.subject_labels import field_at, subject_label
from planner.engine.rules import RULES, Level, check, pack_version
from planner.engine.rules.base import Problem, Rule
from planner.engine.rules.facts import facts
from planner.engine.rules.pack import PACK_FOLDERS, _digest
from planner.engine.schema import AcceptedFinding
from planner.engine.validation.forecast import TESTS
from planner.paths import source_files
from tests.support.builders import EXAMPLES, a_plan, example
from tests.support.commands import ROOT

FILES = sorted(EXAMPLES.glob("*.json"))
UNPUBLISHED = ("practice", "derived")
FAULTS = json.loads((EXAMPLES / "expected" / "broken-everything.json").read_bytes())


def test_every_rule_has_title_reason_remediation_and_source():
    for rule_id, checked in RULES.items():
        assert isinstance(checked, Rule), rule_id
        assert checked.why.endswith("."), rule_id
        assert checked.remedy.endswith("."), rule_id
        assert checked.title, rule_id
        assert not checked.title.endswith("."), rule_id
        assert checked.source.url.startswith("https://") or checked.origin in UNPUBLISHED, rule_id
        assert all(fact in facts() for fact in checked.facts), rule_id
        assert checked.facts or checked.tests or checked.origin in (*UNPUBLISHED, "bpa"), rule_id
        assert checked.levels, rule_id
        assert [test for test in checked.tests if test not in TESTS] == [], rule_id


@pytest.mark.parametrize(
    ("name", "verdict", "acceptable"),
    [
        ("article-3nic-iscsi", "supported", True),
        ("article-fc", "supported", True),
        ("fc-8node-2025", "supported", True),
        ("iscsi-6node-2022", "supported", True),
        ("s2d-4node-2022", "supported", True),
        ("article-2nic-lab", "unsupported", True),
        ("half-done-2019", "incomplete", False),
        ("broken-everything", "not_buildable", False),
    ],
)
def test_example_plan_gets_expected_verdict(name, verdict, acceptable):
    report = check(example(name))

    assert (report.verdict, report.acceptable) == (verdict, acceptable)


WITHOUT_FACTS = {
    "memory without error correction": "hardware.no-error-correction",
    "two registrations for four nodes": "storage.too-few-registrations",
    "volumes larger than their array": "storage.array-too-small",
    "VM with 96 vCPUs, no node has more than 80 logical processors": (
        "processors.more-vcpus-than-any-node"
    ),
    "VHD disk on a generation 2 VM": "disks.vhd-on-generation-2",
    "clustered VMs on an internal switch": "guests.not-on-an-external-switch",
    "VM on the cluster that is not highly available": "vms.not-highly-available",
    "no monitoring": "operations.no-monitoring",
    "firewall off": "protection.firewall-off",
    "small memory dump": "host.small-memory-dump",
    "balanced power plan": "host.balanced-power-plan",
    "Remote Registry off": "host.remote-registry-off",
    "automount off": "host.automount-off",
}


def test_faults_of_broken_example_without_fact_citation_are_each_mapped_to_a_rule():
    assert {entry["fault"] for entry in FAULTS if not entry["facts"]} == set(WITHOUT_FACTS)


def rests_on(fault, rule):
    """Return whether ``rule`` should detect ``fault``, a known fault of the broken example plan.

    If the fault cites documented facts (entries of the fact index), the rule must cite at least one
    of the same facts. Otherwise, the rule must have the same source as the fault, and
    ``WITHOUT_FACTS`` must map the fault to the rule.
    """
    if fault["facts"]:
        return not set(fault["facts"]).isdisjoint(rule.facts)
    kind, _, test = fault["basis"].partition(" ")
    has_source = test in rule.tests if kind == "test-cluster" else rule.origin == kind
    return has_source and rule.id == WITHOUT_FACTS[fault["fault"]]


def test_check_finds_every_expected_fault_of_broken_example():
    report = check(example("broken-everything"))

    found = {
        fault["fault"]: [
            finding
            for finding in report.about(fault["subject"], *fault.get("other_subjects", []))
            if finding.level.rank <= Level(fault["minimum_level"]).rank
            and rests_on(fault, finding.rule)
        ]
        for fault in FAULTS
    }

    assert [fault for fault, findings in found.items() if not findings] == []


def certified_for_its_version(plan):
    document = plan_json.document(plan)
    entry = {"status": "certified", "windows_server": plan.windows_server}
    for node in document["nodes"]:
        for part in (node, *node["nics"], *node["hbas"]):
            part["certification"] = entry
    for array in document["storage"]["arrays"]:
        array["certification"] = entry
    return plan_json.loads(json.dumps(document))


def test_two_nic_lab_in_production_is_not_acceptable():
    report = check(replace(example("article-2nic-lab"), environment="production"))

    assert (report.verdict, report.acceptable) == ("unsupported", False)


@pytest.mark.parametrize("version", ["2008r2", "2012"])
def test_iscsi_sharing_heartbeat_nic_is_risk_but_still_supported(version):
    plan = replace(example("article-2nic-lab"), environment="production", windows_server=version)

    report = check(certified_for_its_version(replace(plan, edition="datacenter")))

    fallback = [f for f in report.findings if "NET-03" in f.rule.facts]
    assert report.verdict == "supported"
    assert [f.level for f in fallback] == [Level.RISK]


def test_certification_for_2008_does_not_count_for_2008_r2():
    plan = example("article-3nic-iscsi")
    node = plan.nodes[0]
    old = replace(node.certification, windows_server="2008")
    changed = replace(plan, nodes=(replace(node, certification=old), *plan.nodes[1:]))

    report = check(changed, stage="order")

    questions = [finding for finding in report.findings if finding.missing == "certification"]
    assert [question.subject for question in questions] == ["nodes/HV01"]
    assert report.verdict == "incomplete"


def _kind(finding):
    return finding.level, finding.rule.id


@pytest.mark.parametrize("file", FILES, ids=lambda file: file.stem)
def test_report_is_sorted_and_deterministic(file):
    plan = plan_json.loads(file.read_bytes())

    report = check(plan)

    levels = [f.level.rank for f in report.findings]
    assert levels == sorted(levels)
    rules = [(level, list(group)) for level, group in groupby(report.findings, key=_kind)]
    assert len({kind for kind, _ in rules}) == len(rules)
    assert all(group == sorted(group, key=lambda f: f.subject) for _, group in rules)
    assert json.dumps(report.as_json()) == json.dumps(check(plan).as_json())
    found = {f.rule.id for f in report.findings}
    assert sorted({*found, *report.passed, *report.not_applicable}) == sorted(RULES)


@pytest.mark.parametrize("version", VERSIONS)
def test_empty_plan_gets_incomplete_verdict_for_every_windows_version(version):
    report = check(a_plan(windows_server=version))

    assert report.verdict == "incomplete"
    assert report.counts["blocker"] == report.counts["unsupported"] == 0


def test_accepted_finding_stays_listed_and_leaves_verdict_unchanged():
    plan = example("article-2nic-lab")
    first = check(plan).findings[0]
    accepted = AcceptedFinding(
        rule=first.rule.id, subject=first.subject.upper(), reason="Lab", by="A"
    )

    report = check(replace(plan, accepted=(accepted,)))

    assert report.findings[0].accepted == accepted
    assert report.verdict == check(plan).verdict
    assert report.as_json()["findings"][0]["accepted"] == {
        "reason": "Lab",
        "by": "A",
        "on": None,
        "until": None,
    }


def test_filtering_report_by_path_returns_only_findings_at_or_below_that_path():
    report = check(example("broken-everything"))

    about = report.about("nodes/*/nics")

    assert about
    assert {f.subject.split("/")[2] for f in about} == {"nics"}


@pytest.mark.parametrize(
    ("subject", "label"),
    [
        ("nodes/HV01/nics/NIC2", "HV01 / NIC2"),
        ("storage/volumes/A%2FB", "A/B"),
        ("quorum", "Quorum"),
        ("nodes", "Nodes"),
    ],
)
def test_subject_label_turns_object_path_of_finding_into_readable_names(subject, label):
    assert subject_label(subject) == label


def test_field_at_resolves_path_to_class_and_field_name():
    assert field_at("nodes/HV01", "processor/vendor") == ("Processor", "vendor")
    assert field_at("nodes/HV01/nics/N", "certification/status") == ("Certification", "status")
    assert field_at("", "edition") == ("Plan", "edition")


def test_rule_pack_version_consists_of_date_and_hash():
    date, _, digest = pack_version("2026-12-28").rpartition("-")

    assert date == "2026-12-28"
    assert len(digest) == 10


@pytest.mark.slow
def test_rules_import_only_modules_from_rule_pack_folders():
    code = (
        "import sys, planner.engine.rules; "
        "print(*(m.__file__ for name, m in sys.modules.items() if name.startswith('planner.')))"
    )
    loaded = subprocess.run(
        [sys.executable, "-c", code], cwd=ROOT, check=True, capture_output=True, text=True
    ).stdout.split()
    in_the_pack = {file for folder in PACK_FOLDERS for file in source_files(ROOT / folder)}
    others = {Path(file).name for file in loaded if Path(file) not in in_the_pack}

    assert others - {"__init__.py"} == {"paths.py"}


def test_rule_pack_hash_fails_if_a_folder_is_missing(tmp_path):
    with pytest.raises(FileNotFoundError):
        _digest(tmp_path)


@pytest.fixture(scope="module")
def pack_copy(tmp_path_factory):
    root = tmp_path_factory.mktemp("pack")
    for folder in PACK_FOLDERS:
        shutil.copytree(ROOT / folder, root / folder, ignore=shutil.ignore_patterns("__pycache__"))
    return root


@pytest.mark.slow
@pytest.mark.parametrize("folder", PACK_FOLDERS)
def test_editing_file_in_any_rule_pack_folder_changes_rule_pack_hash(folder, pack_copy):
    changed = source_files(pack_copy / folder)[0]
    content = changed.read_bytes()

    changed.write_bytes(content + b"\n")
    digest = _digest.__wrapped__(pack_copy)  # without the cache
    changed.write_bytes(content)

    assert digest != _digest()
    assert _digest.__wrapped__(pack_copy) == _digest()


def test_every_rule_module_is_registered_in_catalog():
    folder = Path(rules.__file__).parent
    modules = {
        file.stem
        for file in folder.rglob("*.py")
        if file.stem != "base" and re.search(r"(\n@|= )rule\(", file.read_text())
    }

    assert modules == {rule_id.partition(".")[0] for rule_id in RULES}


def accepted_of(plan, **values):
    """Return a copy of the plan in which its first finding is accepted."""
    first = check(plan).findings[0]
    line = AcceptedFinding(
        rule=first.rule.id,
        subject=first.subject,
        state=subject_state(plan, first.subject, first.level),
        **values,
    )
    return replace(plan, accepted=(line,))


@pytest.mark.parametrize(
    ("today", "holds"),
    [("2026-01-31", True), ("2026-02-01", False), ("", True)],
    ids=["last day", "day after", "no day given"],
)
def test_finding_acceptance_expires_after_last_day(today, holds):
    plan = accepted_of(example("article-2nic-lab"), until="2026-01-31")

    found = check(plan, today=today).findings[0]

    assert (found.accepted, found.lapsed) == ((plan.accepted[0], None)[:: 1 if holds else -1])


@pytest.mark.parametrize(
    ("path", "change", "holds"),
    [
        ("nodes/0", {"model": "Another"}, False),
        ("nodes/0", {"name": "HV7"}, True),
        ("nodes/1", {"model": "Another"}, True),
        ("nodes/0/nics/0", {"model": "Another"}, True),
    ],
    ids=["its model", "its name", "another node", "a part of it"],
)
def test_acceptance_of_finding_lapses_when_the_node_it_concerns_gets_another_model(
    path, change, holds
):
    plan = accepted_of(example("article-2nic-lab"))
    (line,) = plan.accepted
    assert line.subject == "nodes/LAB-HV1"

    changed = with_part(plan, path.split("/"), change)
    if "name" in change:
        changed = move_accepted(changed, [("nodes/LAB-HV1", "nodes/HV7")])
    (finding,) = (
        f
        for f in check(changed).findings
        if f.rule.id == line.rule and f.subject == changed.accepted[0].subject
    )

    assert (finding.accepted is not None, finding.lapsed is not None) == (holds, not holds)


def with_part(part, steps, change):
    """Return a copy of the plan object ``part`` with new values on one nested object.

    ``steps`` is the path to the nested object, such as ``["nodes", "0"]``. ``change`` maps field
    names to their new values.
    """
    if not steps:
        return replace(part, **change)
    key, index, *rest = steps
    members = list(getattr(part, key))
    members[int(index)] = with_part(members[int(index)], rest, change)
    return replace(part, **{key: tuple(members)})


@pytest.mark.parametrize("name", ["fc-8node-2025", "iscsi-6node-2022", "s2d-4node-2022"])
def test_plan_without_nodes_or_with_node_without_nics_is_incomplete(name):
    plan = example(name)
    bare = replace(plan.nodes[-1], nics=(), interfaces=())

    assert check(replace(plan, nodes=())).verdict == "incomplete"
    assert check(replace(plan, nodes=(*plan.nodes[:-1], bare))).verdict == "incomplete"


def test_single_node_is_reported_as_too_few_nodes_without_extra_failover_capacity_risks():
    plan = example("iscsi-2node-2025")
    plan = replace(plan, nodes=plan.nodes[:1])
    assert plan.capacity.node_failures_to_tolerate == 1

    risks = {each.rule.id for each in check(plan).at("risk")}

    assert "nodes.too-few-nodes" in risks
    assert not [each for each in risks if each.endswith("-after-failures")]


@pytest.mark.parametrize("names_version", [False, True])
def test_rule_decides_whether_finding_names_older_nodes(monkeypatch, names_version):
    plan = example("iscsi-2node-2025")
    old = replace(plan.nodes[1], windows_server="2012")
    problem = Problem("", "Use Windows Server 2012 R2.", "2012", names_version=names_version)
    rule = replace(RULES["teams.set-before-2016"], check=lambda _: iter([problem]))
    monkeypatch.setitem(RULES, rule.id, rule)

    findings = check(replace(plan, nodes=(plan.nodes[0], old))).findings

    (message,) = (each.message for each in findings if each.rule.id == rule.id)
    assert (old.name in message) != names_version


def test_version_dependent_finding_names_node_with_older_windows():
    plan = example("iscsi-6node-2022")
    old = replace(plan.nodes[-1], windows_server="2012r2")
    findings = check(replace(plan, nodes=(*plan.nodes[:-1], old))).findings

    messages = [each.message for each in findings if each.rule.id == "teams.set-before-2016"]
    assert messages
    assert all(each.endswith(" CHV-N06 runs Windows Server 2012 R2.") for each in messages)


@pytest.mark.parametrize("name", ["half-done-2019", "s2d-4node-2022"])
def test_unknown_project_stage_raises_error_listing_valid_stages(name):
    """The stage is validated even if the plan has no open questions."""
    message = (
        r"“propsal” is not a valid choice\. "
        "Use one of the following: proposal, order, build, handover"
    )
    with pytest.raises(ValueError, match=message):
        check(example(name), stage="propsal")


@pytest.mark.parametrize(
    ("day", "reason"),
    [
        ("1.2.2026", "must be a date in YYYY-MM-DD format"),
        ("20260201", "must be a date in YYYY-MM-DD format"),
        ("2026-02-30", "is not a valid date"),
    ],
)
def test_check_rejects_invalid_or_non_iso_date(day, reason):
    """Dates are compared as strings, so only the form YYYY-MM-DD is safe."""
    with pytest.raises(ValueError, match=f'today: "{day}" {reason}'):
        check(example("half-done-2019"), today=day)
