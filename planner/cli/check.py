"""The ``clusterwright check`` command, which prints findings as text, JSON or SARIF.

This module also decides which findings make the command fail.
"""

import argparse
import json
import sys
from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Any

import clusterwright
from planner.cli import server
from planner.cli.files import UnusableError, errors_about, is_stored, read_bytes, read_plan
from planner.cli.findings_text import NOUNS, finding_lines, read_finding
from planner.cli.output import OK, UNUSABLE, print_error, print_json, print_lines
from planner.cli.sarif import CheckedFile, sarif_log
from planner.engine.core.faults import ClusterwrightError
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import VERDICT_WORDS, and_list, pluralize
from planner.engine.core.text.labels import label
from planner.engine.core.text.subject_labels import field_at
from planner.engine.documents.chapters.design.verdict_reason import (
    WITH_RISKS,
    decisive_questions,
    verdict_label,
)
from planner.engine.rules import Level, Report, TeamPolicy
from planner.engine.rules.causes import group_by_cause
from planner.engine.rules.policy_file import read_policy
from planner.engine.rules.stages import STAGES
from planner.engine.schema.fields import normalize_date

NOT_ACCEPTABLE = 1
FAIL_ON = {  # worst first: each includes those before it
    "blocker": Level.BLOCKER,
    "unsupported": Level.UNSUPPORTED,
    "risk": Level.RISK,
    "recommendation": Level.ADVICE,
    "question": Level.UNKNOWN,
}
SERVER_POLICY = (
    "--policy cannot be used with a plan on a server because the server applies the team policy. "
    "Omit --policy, or export the plan first."
)


def run_check(options: argparse.Namespace) -> int:
    """Check plans against the design rules and report the findings.

    Exits with code 1 if a plan fails the check, or with code 2 if a plan cannot be read.
    """
    policy = policy_in(options)
    exit_code = OK
    checked_files = []
    for file in options.files:
        file_exit_code, checked_file = _check_file(file, policy, options)
        exit_code = max(exit_code, file_exit_code)
        checked_files.append(checked_file)
    if options.format == "sarif":
        print_json(sarif_log(checked_files))
    return exit_code


def _check_file(
    file: str, policy: TeamPolicy | None, options: argparse.Namespace
) -> tuple[int, CheckedFile]:
    """Check one plan and print its text or JSON. Return its exit code and its input for SARIF."""
    data = b""
    try:
        if is_stored(file):
            plan, report_json = _fetch_stored_report(file, options)
            headlines = _headlines(file, plan, report_json, _plain_verdict(report_json))
        else:
            data = read_bytes(file)
            plan = clusterwright.read(data)
            local_report = clusterwright.check(
                plan, stage=options.stage, date=options.date, policy=policy
            )
            report_json = local_report.as_json()
            headlines = _file_headlines(file, local_report, options.fail_on)
    except ClusterwrightError as error:
        if options.format == "json":
            _print_json_line({"file": file, "error": str(error)})
        else:
            print_error(f"{file}: {error}")
        return UNUSABLE, CheckedFile(file, data, faults=error.faults)

    findings = report_json["findings"]
    if options.format == "json":
        _print_json_line({"file": file, **report_json})
    elif options.format == "text":
        lines = finding_lines(plan, [read_finding(finding) for finding in findings])
        print_lines([*headlines, *_refusal(plan, report_json["verdict"]), *lines])
    if options.omit_accepted:
        findings = [finding for finding in findings if not _is_waived(finding)]
    exit_code = NOT_ACCEPTABLE if _fails(report_json, options.fail_on) else OK
    return exit_code, CheckedFile(file, data, findings)


def _refusal(plan: Plan, verdict: str) -> Iterator[str]:
    """Yield why a migration is impossible. The verdict judges only the finished cluster."""
    if not plan.moves_from_hosts:
        return
    # Other plans need not wait for the task planner to load.
    from planner.engine.change_plan.build_obstacle import VALID_BUT_REFUSED, build_obstacle

    if obstacle := build_obstacle(plan):
        is_valid = verdict == "supported"
        lead = VALID_BUT_REFUSED if is_valid else "The migration cannot be done as planned."
        yield f"  {lead} {obstacle}"


def _fetch_stored_report(code: str, options: argparse.Namespace) -> tuple[Plan, dict[str, Any]]:
    """Fetch the plan ``code`` from the server, and return it with its findings report.

    Raise ``UnusableError`` if ``--policy`` was given, because the server applies its own team
    policy.
    """
    if options.policy:
        raise UnusableError(SERVER_POLICY)
    report_json = server.read_findings(code, stage=options.stage, today=options.date)
    return read_plan(code), report_json


def _fails(report_json: Mapping[str, Any], fail_on: str | None) -> bool:
    """Return whether a plan's findings report should make the ``check`` command fail.

    Without ``fail_on``, the command fails if the plan's verdict is not acceptable. Otherwise, it
    fails on any finding with the severity ``fail_on`` or worse that no user has accepted. Blockers
    and findings that the team policy refuses always count.
    """
    if fail_on is None:
        return not report_json["acceptable"]
    for finding in report_json["findings"]:
        if finding.get("policy") == "refused":
            return True
        is_severe_enough = Level(finding["level"]).rank <= FAIL_ON[fail_on].rank
        if is_severe_enough and not _is_waived(finding):
            return True
    return False


def _is_waived(finding: Mapping[str, Any]) -> bool:
    """Return whether a user has accepted the finding, and the finding can be accepted."""
    counts_anyway = finding["level"] == Level.BLOCKER or finding.get("policy") == "refused"
    return finding["accepted"] is not None and not counts_anyway


def policy_in(options: argparse.Namespace) -> TeamPolicy | None:
    """Load the team policy from the ``--policy`` file, or return None if none was given."""
    if not options.policy:
        return None
    with errors_about(options.policy):
        return read_policy(read_bytes(options.policy))


def add_options(parser: argparse.ArgumentParser) -> None:
    """Add the arguments of the ``check`` command to ``parser``."""
    parser.add_argument(
        "files",
        nargs="+",
        metavar="FILE",
        help="plan files to check, or - to read from standard input",
    )
    parser.add_argument(
        "--format",
        choices=("text", "json", "sarif"),
        default="text",
        help=(
            "output format; use sarif to show findings inline in editors and on code hosting "
            "platforms (default: text)"
        ),
    )
    parser.add_argument(
        "--omit-accepted",
        action="store_true",
        help=(
            "leave accepted findings out of SARIF output instead of marking them as suppressed. "
            "Use this for GitHub, which shows suppressed findings as open alerts."
        ),
    )
    parser.add_argument(
        "--date",
        metavar="DATE",
        type=normalize_date,
        help="date to use for rule checks, as YYYY-MM-DD (default: today)",
    )
    parser.add_argument(
        "--stage",
        choices=STAGES,
        help=(
            "current project stage; missing values that can wait until a later stage are not "
            "reported"
        ),
    )
    parser.add_argument(
        "--fail-on",
        choices=tuple(FAIL_ON),
        help=(
            "fail the check (exit code 1) if any finding has this severity or higher. Accepted "
            "findings are ignored. Without this option, a plan passes if its verdict is "
            "Supported. A lab plan passes even if its verdict is Unsupported."
        ),
    )
    add_policy_option(parser)


def add_policy_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--policy", metavar="POLICY.json", help="team policy file to apply when checking plans"
    )


def _print_json_line(content: Mapping[str, Any]) -> None:
    """Print ``content`` as a single line of JSON."""
    sys.stdout.write(json.dumps(content, ensure_ascii=False) + "\n")


def _file_headlines(file: str, report: Report, fail_on: str | None) -> list[str]:
    """Return the lines with the verdict on a plan file.

    Without ``--stage``, the check counts the open questions of all stages, whereas the web pages
    count only those of the proposal stage. The pages' wording is used where both agree. If only
    the pages find the plan acceptable, their verdict is shown as provisional.
    """
    page_report = report if report.stage else report.for_stage("proposal")
    page_verdict = verdict_label(page_report)
    report_json = report.as_json()
    if page_report.acceptable and not report.acceptable:
        headline = f"{file}: {page_verdict.lower()} ({_counts(report.plan, report_json)})"
        return [headline, _provisional_note(page_report, fail_on)]
    if page_report.verdict == report.verdict:
        return _headlines(file, report.plan, report_json, page_verdict)
    return _headlines(file, report.plan, report_json, _plain_verdict(report_json))


def _provisional_note(report: Report, fail_on: str | None) -> str:
    """Return the line that lists the missing values that could still change the verdict."""
    labels = []
    for finding in decisive_questions(report):
        part, field = field_at(finding.subject, finding.missing or "")
        labels.append(label(part, field))
    values = and_list(dict.fromkeys(labels))
    note = f"  This verdict is provisional until the following values are set: {values}."
    if fail_on is None:
        note += " Until then, the check passes only with --stage proposal."
    return note


def _plain_verdict(report_json: Mapping[str, Any]) -> str:
    if report_json["verdict"] == "supported" and report_json["counts"][Level.RISK]:
        return WITH_RISKS
    return VERDICT_WORDS[report_json["verdict"]]


def _headlines(file: str, plan: Plan, report_json: dict[str, Any], verdict: str) -> list[str]:
    """Return the lines that say whether the verdict is acceptable for the plan's environment."""
    acceptability = "acceptable" if report_json["acceptable"] else "not acceptable"
    counts = _counts(plan, report_json)
    lines = [f"{file}: {verdict.lower()}, {acceptability} for {plan.environment} ({counts})"]
    if report_json.get("later"):
        values = pluralize(report_json["later"], "missing value")
        lines.append(f"  {values} can wait until after the {report_json['stage']} stage.")
    return lines


def _counts(plan: Plan, report_json: dict[str, Any]) -> str:
    """Count each problem once, as the pages do, and each missing field once."""
    groups = group_by_cause(plan, map(read_finding, report_json["findings"])).values()
    counts = Counter(group[0].level for group in groups)
    counts[Level.UNKNOWN] = report_json["questions"]
    texts = [pluralize(counts[level], *nouns) for level, nouns in NOUNS.items() if counts[level]]
    return ", ".join(texts) or "no findings"
