"""The ``clusterwright check`` command, which prints findings as text, JSON or SARIF.

This module also decides which findings make the command fail.
"""

import argparse
import json
import sys
from collections import Counter
from collections.abc import Mapping
from typing import Any

import clusterwright
from planner.cli import server
from planner.cli.files import UnusableError, is_stored, read_bytes, read_plan
from planner.cli.findings_text import NOUNS, finding_lines, read_finding
from planner.cli.output import OK, UNUSABLE, print_error, print_json, print_lines
from planner.cli.sarif import CheckedFile, sarif_log
from planner.core.faults import ClusterwrightError
from planner.core.formatting import VERDICT_WORDS, and_list, pluralize
from planner.core.labels import label
from planner.core.plan import Plan
from planner.core.subject_labels import field_at
from planner.documents.chapters.verdict_reason import WITH_RISKS, decisive_questions, verdict_label
from planner.rules import Level, Report, TeamPolicy
from planner.rules.causes import group_by_cause
from planner.rules.policy_file import read_policy
from planner.rules.stages import STAGES
from planner.schema.fields import normalize_date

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
            plan, report = _fetch_stored_report(file, options)
            headlines = _headlines(file, plan, report)
        else:
            data = read_bytes(file)
            plan = clusterwright.read(data)
            local_report = clusterwright.check(
                plan, stage=options.stage, date=options.date, policy=policy
            )
            report = local_report.as_json()
            headlines = _file_headlines(file, local_report, options.fail_on)
    except ClusterwrightError as error:
        if options.format == "json":
            _print_json_line({"file": file, "error": str(error)})
        else:
            print_error(f"{file}: {error}")
        return UNUSABLE, CheckedFile(file, data, faults=error.faults)

    findings = report["findings"]
    if options.format == "json":
        _print_json_line({"file": file, **report})
    elif options.format == "text":
        lines = finding_lines(plan, [read_finding(finding) for finding in findings])
        print_lines([*headlines, *lines])
    if options.omit_accepted:
        findings = [finding for finding in findings if not _is_waived(finding)]
    exit_code = NOT_ACCEPTABLE if _fails(report, options.fail_on) else OK
    return exit_code, CheckedFile(file, data, findings)


def _fetch_stored_report(code: str, options: argparse.Namespace) -> tuple[Plan, dict[str, Any]]:
    """Fetch the plan ``code`` from the server, and return it with its findings report.

    Raise ``UnusableError`` if ``--policy`` was given, because the server applies its own team
    policy.
    """
    if options.policy:
        raise UnusableError(SERVER_POLICY)
    report = server.read_findings(code, stage=options.stage, today=options.date)
    return read_plan(code), report


def _fails(report: Mapping[str, Any], fail_on: str | None) -> bool:
    """Return whether a plan's findings report should make the ``check`` command fail.

    Without ``fail_on``, the command fails if the plan's verdict is not acceptable. Otherwise, it
    fails on any finding with the severity ``fail_on`` or worse that no user has accepted. Blockers
    and findings that the team policy refuses always count.
    """
    if fail_on is None:
        return not report["acceptable"]
    return any(
        finding.get("policy") == "refused"
        or (Level(finding["level"]).rank <= FAIL_ON[fail_on].rank and not _is_waived(finding))
        for finding in report["findings"]
    )


def _is_waived(finding: Mapping[str, Any]) -> bool:
    """Return whether a user has accepted the finding, and the finding can be accepted."""
    counts_anyway = finding["level"] == Level.BLOCKER or finding.get("policy") == "refused"
    return finding["accepted"] is not None and not counts_anyway


def policy_in(options: argparse.Namespace) -> TeamPolicy | None:
    """Load the team policy from the ``--policy`` file, or return None if none was given."""
    if not options.policy:
        return None
    options.file = options.policy  # so that error messages name this file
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
            "current project stage; open questions that can wait until a later stage are not "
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


def _file_headlines(file: str, checked: Report, fail_on: str | None) -> list[str]:
    """Return the lines with a plan's verdict, in the same words as on its pages and its cover.

    Those show the verdict for the proposal stage by default, but the check counts the questions of
    all stages unless a stage was requested. The second line explains any difference.
    """
    report = checked.as_json()
    stage_report = checked if checked.stage else checked.for_stage("proposal")
    if stage_report.acceptable and not checked.acceptable:
        missing_fields = (
            field_at(finding.subject, finding.missing or "")
            for finding in decisive_questions(stage_report)
        )
        values = and_list(dict.fromkeys(label(*field) for field in missing_fields))
        passes = "" if fail_on else " Until then, the check passes only with --stage proposal."
        return [
            f"{file}: {verdict_label(stage_report).lower()} ({_counts(checked.plan, report)})",
            f"  This verdict is provisional until the following values are set: {values}.{passes}",
        ]
    verdict = verdict_label(stage_report) if stage_report.verdict == checked.verdict else ""
    return _headlines(file, checked.plan, report, verdict)


def _headlines(file: str, plan: Plan, report: dict[str, Any], verdict: str = "") -> list[str]:
    """Return the lines that say whether the verdict is acceptable for the plan's environment."""
    if not verdict:
        has_risks = report["verdict"] == "supported" and report["counts"][Level.RISK]
        verdict = WITH_RISKS if has_risks else VERDICT_WORDS[report["verdict"]]
    fits = "acceptable" if report["acceptable"] else "not acceptable"
    lines = [f"{file}: {verdict.lower()}, {fits} for {plan.environment} ({_counts(plan, report)})"]
    if report.get("later"):
        count = pluralize(report["later"], "question")
        lines.append(f"  {count} can wait until after the {report['stage']} stage.")
    return lines


def _counts(plan: Plan, report: dict[str, Any]) -> str:
    """Count as the pages do: once for each problem, and once for each open question."""
    groups = group_by_cause(plan, map(read_finding, report["findings"])).values()
    counts = Counter(group[0].level for group in groups)
    counts[Level.UNKNOWN] = report["questions"]
    texts = [pluralize(counts[level], *nouns) for level, nouns in NOUNS.items() if counts[level]]
    return ", ".join(texts) or "no findings"
