"""Tests that follow the printed build plan on a simulated cluster, without the scripts."""

import re
from collections import Counter

import pytest
from lxml import html

from planner.engine.core.grouping import by_key
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.build_steps.command_line import wrapped
from planner.engine.documents.build_steps.plan_terms import BLOCK
from planner.engine.documents.chapters.operations.operation import duties
from planner.engine.documents.content.steps import Commands
from planner.engine.documents.html import document_html
from planner.engine.rules import check
from tests.build.kits import KITS
from tests.build.planned import planned
from tests.build.simulated_cluster import DOMAIN_CONTROLLER, ONLY_TARGET
from tests.build.test_kits import left_the_plan
from tests.documents.build_steps.plans import listed
from tests.documents.conftest import INFO
from tests.documents.corpus import NAMES, plan_named

# What the engineer finds out on site, by the name of its blank.
ANSWERS = {
    "<DNS servers>": "'10.0.0.2', '10.0.0.3'",
    "<product or KMS client key>": "'KEY'",
    "<array secret>": "'other'",
    "<vendor ID>": "'VENDOR'",
    "<product ID>": "'ARRAY'",
    "<disk numbers>": "1",
    "<old pool>": "'Old pool'",
    "<storage account>": "'account'",
    "<access key>": "'right'",
    "<Hyper-V administrators group>": "'Hyper-V Admins'",
    "<folder>": r"'D:\Share'",
    "<certificate share>": r"'\\backup01\Certificates'",
    "<ISO path>": r"'C:\ClusterStorage\Setup.iso'",
    "<day>": "'Sunday'",
    "<week>": "2",
    "<date and time>": "'2027-01-10 03:00'",
}


def texts(element, name):
    return [each.text_content() for each in element.find_class(f"step-{name}")]


class Engineer:
    """Types the commands on the page, on the computers that it names, and fills in the blanks."""

    def __init__(self, cluster, printed_plan=None, answers=ANSWERS):
        self.answers = answers
        self.cluster, self.plan, self.renamed = cluster, cluster.plan, Counter()
        self.nodes = [node.name for node in self.plan.nodes]
        plan = printed_plan or self.plan
        page = html.fromstring(document_html(build_plan(plan, check(plan), INFO)))
        # A step's remedies have its number too, and follow it.
        steps = page.find_class("step")
        self.printed = by_key(("".join(texts(step, "number")), step) for step in steps)

    def build(self, *, until=""):
        for step in self.cluster.steps:
            if step.key == until:
                return
            for computer, answer in self.follow(step):
                assert answer["errors"] == [], (step.key, computer)
                assert "Request timed out." not in answer["said"] or computer not in self.nodes
            self.cluster.do_by_hand(step, is_typed=True)

    def follow(self, step):
        printed = self.printed[step.number]
        if step.key != "clear-drives":  # only its remedy is needed, because a drive has an old pool
            printed = printed[:1]
        place = next(iter(texts(printed[0], "tag")), "")
        named = [
            name
            for name in self.nodes
            if place in ("each node", "each new node") or name in re.split(",? ", place)
        ]
        for computer in named or [DOMAIN_CONTROLLER]:
            # Each step gets a new session, so it cannot depend on the variables of another.
            if code := "\n".join(line for each in printed for line in self.typed(each, computer)):
                (self.cluster.folder / "Typed.ps1").write_text(code, "utf-8")
                yield computer, self.cluster.start("Typed.ps1", computer)

    def typed(self, step, computer):
        for box in step.find_class("step-commands"):
            label = "".join(texts(box, "label"))
            if computer in ({*label.split(", ")} & {*self.nodes} or {computer}):
                (code,) = box.find_class("step-code")
                filled = (self.fill(e.text, label, computer) + (e.tail or "") for e in code)
                yield (code.text or "") + "".join(filled)

    def fill(self, blank, label, computer):
        node = self.plan.node_by_name.get(computer.casefold())
        if blank == "<name>":  # the simulated Windows numbers the ports backward
            self.renamed[computer] += 1
            return f"'Ethernet {len(node.nics) + 2 - self.renamed[computer]}'"
        if blank == "<index>":  # the LUNs follow the boot disk and the local drives
            luns = [f"LUN {each.lun_id}" for each in self.plan.volumes_on(*BLOCK)]
            return str(1 + luns.index(label.split(" · ")[0]))
        return self.answers[blank]


@pytest.mark.parametrize(
    "kit", ["default", "iscsi", "fibre_channel", "storage_spaces_direct", "network_atc"]
)
def test_printed_commands_build_the_planned_cluster(delivered, kit):
    plan = quick_start({}) if kit == "default" else KITS[kit]()
    cluster = delivered(plan)

    Engineer(cluster).build()

    assert cluster.built() == planned(plan)
    assert left_the_plan(cluster) == []
    delegations = [each for each in cluster.ask("log") if " delegates to: " in each]
    is_kerberos = plan.live_migration.authentication == "kerberos"
    assert [each.count("cifs/") for each in delegations] == [2 * (len(plan.nodes) - 1)] * len(
        plan.nodes
    ) * is_kerberos


@pytest.mark.parametrize("kit", ["iscsi", "vendor_team_2008r2"])
@pytest.mark.parametrize("is_in_use", [True, False])
def test_printed_commands_touch_only_disks_that_are_empty(delivered, kit, is_in_use):
    cluster = delivered(KITS[kit]())
    cluster.build(until="Format-disks.ps1")
    if is_in_use:
        cluster.alter(
            "foreach ($lun in $World.Luns) "
            "{ $lun.Style = 'GPT'; $lun.Partitions = @(New-SimulatedPartition 'Basic') }"
        )

    ((_, answer),) = Engineer(cluster).follow(cluster.step("format-disks"))

    if is_in_use:
        assert answer["changes"] == 0
        assert answer["errors"] == ["Disk in use."]
    else:
        assert cluster.built()["disks"] == planned(cluster.plan)["disks"]


def test_printed_commands_do_not_erase_the_boot_disk(delivered, monkeypatch):
    cluster = delivered(KITS["storage_spaces_direct"]())
    monkeypatch.setitem(ANSWERS, "<disk numbers>", "0")

    _, answer = next(Engineer(cluster).follow(cluster.step("clear-drives")))

    assert answer["changes"] == 0
    assert answer["errors"] == ["Disk in use."]


@pytest.mark.parametrize("uses_script", [False, True])
def test_every_target_of_a_portal_gets_its_sessions(delivered, uses_script):
    cluster = delivered(KITS["quick_start"]())
    cluster.build(until="Connect-iSCSI.ps1")
    second_target = "iqn.2001-05.com.example:volume2"
    cluster.ask("set", name="OtherTarget", value=second_target)

    if uses_script:
        cluster.start("Connect-iSCSI.ps1", "HV01")  # connects to the first target only
        cluster.ask("set", name="Answers", value={"iSCSI target": "all"})
        answer = cluster.start("Connect-iSCSI.ps1", "HV01")
    else:
        _, answer = next(Engineer(cluster).follow(cluster.step("connect-iscsi")))

    to_first = planned(cluster.plan)["nodes"]["HV01"]["sessions"]
    to_second = [session.replace(ONLY_TARGET, second_target) for session in to_first]
    assert answer["errors"] == []
    assert cluster.built()["nodes"]["HV01"]["sessions"] == sorted(to_first + to_second)


@pytest.mark.very_slow
def test_printed_commands_of_every_plan_are_valid_powershell(simulation):
    plans = map(plan_named, NAMES)
    parts = {e for plan in plans for step in (*listed(plan), *duties(plan)) for e in step.body}
    boxes = (each for each in wrapped(parts) if isinstance(each, Commands))
    codes = {"".join("1" if is_blank else text for text, is_blank in e.runs) for e in boxes}

    assert [code for code in sorted(codes) if simulation.ask("syntax", script=code)] == []
