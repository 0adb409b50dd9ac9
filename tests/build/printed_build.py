"""An engineer who follows the printed plan, and the comparison of the result with the plan."""

import re
from collections import Counter

from lxml import html

from planner.engine.as_built import compare_with_cluster
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import at_least
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.build_steps.plan_terms import BLOCK
from planner.engine.documents.html import document_html
from planner.engine.rules import check
from tests.build.simulated_cluster import DOMAIN_CONTROLLER
from tests.documents.conftest import INFO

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
FEW_VMS = "4 x 2/8/120"


def left_the_plan(cluster):
    """Return the messages that describe how the simulated cluster differs from its plan.

    Return an empty list if the cluster is older than Windows Server 2012 R2.
    """
    if not at_least(cluster.plan.oldest_version, "2012r2"):
        return []
    found = compare_with_cluster(cluster.plan, cluster.report())
    return [each.text for each in (*found.deviations, *found.found, *found.not_read)]


def texts(element, name):
    return [each.text_content() for each in element.find_class(f"step-{name}")]


class Engineer:
    """Types the commands on the page, on the computers that it names, and fills in the blanks."""

    def __init__(self, cluster, printed_plan=None, answers=ANSWERS):
        self.answers = answers
        self.cluster, self.plan, self.renamed = cluster, cluster.plan, Counter()
        self.nodes = [node.name for node in self.plan.nodes]
        plan = printed_plan or self.plan
        page = html.fromstring(document_html(build_plan(plan, check(plan), INFO, "build")))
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
