"""Reads the Windows Server edition of each node from a cluster report."""

import re

from planner.engine.core.grouping import by_key
from planner.engine.core.paths import path
from planner.engine.core.text.formatting import join_names
from planner.engine.importers.cluster_report.reading import Reading, RemarkKind

EDITIONS = {
    "standard": "standard",
    "datacenter": "datacenter",
    "turbine": "datacenter_azure",
    "hyper": "hyper_v_server",
}
# Suffixes mark evaluation and Server Core images, as in ServerStandardEvalCor.
EDITION_ID = re.compile(rf"server({'|'.join(EDITIONS)})(?:eval|a?core?)*")
EVALUATION_ADVICE = (
    "Windows shuts down every hour once the 180-day evaluation has expired. Convert the edition "
    "with DISM /Online /Set-Edition and a product key."
)


def editions_by_node(reading: Reading) -> dict[str, str]:
    """Map casefolded node names to their editions, and remark on evaluation and unknown ones."""
    id_by_node = {}
    for answers in reading.report.nodes:
        version = answers.one("CurrentVersion")
        if version and (edition_id := version.text("EditionID")):
            id_by_node[answers.name] = edition_id
    _report_evaluations(reading, id_by_node)

    editions: dict[str, str] = {}
    nodes_by_id = by_key((edition_id, name) for name, edition_id in id_by_node.items())
    for edition_id, names in nodes_by_id.items():
        if match := EDITION_ID.fullmatch(edition_id.casefold()):
            editions |= {name.casefold(): EDITIONS[match[1]] for name in names}
        else:
            text = f"The edition of {join_names(names)} ({edition_id}) is not known."
            advice = "Verify that it includes Hyper-V and Failover Clustering."
            reading.remark(RemarkKind.UNREAD, "nodes", f"edition {edition_id}", text, advice=advice)
    return editions


def _report_evaluations(reading: Reading, id_by_node: dict[str, str]) -> None:
    names = [name for name, edition_id in id_by_node.items() if "eval" in edition_id.casefold()]
    is_lab = reading.planned.environment == "lab"
    for node, answers in reading.nodes:
        is_evaluation = answers.name in names if answers.name in id_by_node else None
        subject = path("nodes", node["name"])
        reading.health.record("evaluation_edition", subject, is_evaluation, is_minor=is_lab)
    if names:
        verb = "runs" if len(names) == 1 else "run"
        text = f"{join_names(names)} {verb} an evaluation edition of Windows Server."
        reading.remark(RemarkKind.FAULT, "nodes", "evaluation", text, advice=EVALUATION_ADVICE)
