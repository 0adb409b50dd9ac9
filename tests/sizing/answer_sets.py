"""Sample answers to the quick start questionnaire, from which the tests generate plans."""

import json
from pathlib import Path

from planner.engine.designer.questions.answer_file import read_answers
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.stages.vms import vm_row

DATA = Path(__file__).parents[1] / "data" / "quick_start"
SETS = json.loads((DATA / "answer-sets.json").read_text())

THREE_NODES = Answers(
    client="Fabrikam",
    windows_server="2022",
    nodes=3,
    nics=((25, "none"),) * 4,
    storage="iscsi",
    usable_gib=37_000,
    vms=(
        vm_row(count=30, vcpus=2, memory_gib=8, disk_gib=80),
        vm_row(count=2, vcpus=8, memory_gib=64, disk_gib=1000),
    ),
    domain="corp.fabrikam.com",
    dns_servers=("10.30.4.11", "10.30.4.12"),
    subnet="10.30.10.0/24",
    gateway="10.30.10.1",
    vlan=10,
)


def answers_of(name):
    return read_answers(json.dumps(SETS[name]["answers"]), DATA)
