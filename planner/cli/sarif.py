"""Formats findings as SARIF 2.1.0, so that code hosts and editors can show them inline."""

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import chain
from pathlib import Path
from typing import Any

from planner import __version__
from planner.cli.json_lines import line_of, locate
from planner.engine.core.faults import Fault
from planner.engine.core.paths import names_in
from planner.engine.rules import RULES

SCHEMA = (
    "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json"
)
LEVELS = {
    "blocker": "error",
    "unsupported": "error",
    "risk": "warning",
    "advice": "note",
    "unknown": "note",
}
INVALID = "plan.invalid"  # rule ID for errors in a file that is not a valid plan
STEP = re.compile(r"(\w+)|\[(\d+)\]")  # one step of a path such as nodes[0].memory_gib


@dataclass(frozen=True, slots=True)
class CheckedFile:
    """A checked file with its findings, or with the errors that make it an invalid plan."""

    file: str
    data: bytes
    findings: Sequence[Mapping[str, Any]] = ()
    faults: Sequence[Fault] = ()


def sarif_log(files: Iterable[CheckedFile]) -> dict[str, Any]:
    """Return a SARIF log with a single run that contains the results for all files."""
    results = [*chain.from_iterable(map(_results, files))]
    ids = sorted({result["ruleId"] for result in results})
    for result in results:
        result["ruleIndex"] = ids.index(result["ruleId"])
    driver = {
        "name": "Clusterwright",
        "semanticVersion": __version__,
        "rules": [_rule(rule_id) for rule_id in ids],
    }
    run = {"tool": {"driver": driver}, "columnKind": "unicodeCodePoints", "results": results}
    return {"$schema": SCHEMA, "version": "2.1.0", "runs": [run]}


def _rule(rule_id: str) -> dict[str, Any]:
    rule = RULES.get(rule_id)
    if rule is None:  # INVALID, or a rule that only another server version has
        title = "Invalid plan file" if rule_id == INVALID else rule_id
        return {"id": rule_id, "shortDescription": {"text": title}}
    source = f"\n\nSource: [{rule.source.title}]({rule.source.url})" if rule.source.url else ""
    descriptor = {
        "id": rule_id,
        "shortDescription": {"text": rule.title},
        "fullDescription": {"text": rule.why},
        "help": {
            "text": f"{rule.why} {rule.remedy}",
            "markdown": f"{rule.why}\n\n**Remediation:** {rule.remedy}{source}",
        },
        "defaultConfiguration": {"level": LEVELS[rule.worst]},
        "properties": {"tags": [rule_id.partition(".")[0]]},
    }
    return descriptor | ({"helpUri": rule.source.url} if rule.source.url else {})


def _results(checked: CheckedFile) -> Iterator[dict[str, Any]]:
    text = checked.data.decode("utf-8-sig", "replace")
    for fault in checked.faults:
        steps = [int(index) if index else key for key, index in STEP.findall(fault.place)]
        yield {
            "ruleId": INVALID,
            "level": "error",
            "message": {"text": f"{fault.place} {fault.message}".strip()},
            "locations": [_location(checked.file, _line_of_fault(text, steps))],
        }
    is_json = text.lstrip().startswith("{")  # unlike a PDF or a plan on a server
    document = locate(text) if checked.findings and is_json else None
    for finding in checked.findings:
        names = [*names_in(finding["subject"]), *names_in(finding["missing"] or "")]
        line = line_of(document, filter(None, names)) if document else 1
        yield _finding_result(finding, _location(checked.file, line))


def _finding_result(finding: Mapping[str, Any], location: dict[str, Any]) -> dict[str, Any]:
    if finding["subject"]:
        location["logicalLocations"] = [{"fullyQualifiedName": finding["subject"]}]
    result = {
        "ruleId": finding["rule"],
        "level": LEVELS[finding["level"]],
        "message": {"text": finding["message"]},
        "locations": [location],
    }
    if accepted := finding["accepted"]:
        reason = accepted["reason"] or "Accepted in the plan"
        result["suppressions"] = [{"kind": "inSource", "justification": reason}]
    return result


def _line_of_fault(text: str, steps: Sequence[str | int]) -> int:
    try:
        json.loads(text)
        return line_of(locate(text), steps)
    except json.JSONDecodeError as error:
        return error.lineno
    except ValueError, RecursionError:  # the JSON parser hit one of its limits
        return 1


def _location(file: str, line: int) -> dict[str, Any]:
    """Return the SARIF location of a line in a file.

    The URI is relative to the working directory where possible, because code hosts expect paths
    relative to the repository.
    """
    address = Path(file).absolute().as_uri()
    working_directory = f"{Path.cwd().as_uri()}/"
    return {
        "physicalLocation": {
            "artifactLocation": {"uri": address.removeprefix(working_directory)},
            "region": {"startLine": line},
        }
    }
