"""The ``clusterwright check`` command, which prints findings as text, JSON or SARIF.

This module also decides which findings make the command fail.
"""

import argparse
import json
import sys
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any

import clusterwright
from planner.cli import server
from planner.cli.files import UnusableError, is_stored, read_bytes, read_plan
from planner.cli.output import OK, UNUSABLE
from planner.cli.sarif import CheckedFile, sarif_log
from planner.core.faults import ClusterwrightError
from planner.core.formatting import VERDICT_WORDS, and_list, pluralize
from planner.core.grouping import by_key
from planner.core.labels import label
from planner.core.name_ranges import abbreviate_names
from planner.core.subject_labels import field_at, subject_label
from planner.documents.chapters.verdict_reason import decisive_questions, verdict_label
from planner.rules import RULES, Level, Report, TeamPolicy
from planner.rules.policy_file import read_policy
from planner.rules.stages import STAGES
from planner.schema.fields import normalize_date

NOT_ACCEPTABLE = 1
PLACES_SHOWN = 12  # names or ranges listed per finding; the rest are only counted
COUNTED = {
    "blocker": ("blocker", "blockers"),
    "unsupported": ("unsupported", "unsupported"),
    "risk": ("risk", "risks"),
    "advice": ("recommendation", "recommendations"),
    "unknown": ("open question", "open questions"),
}
FAIL_ON = {  # worst first: each includes those before it
    "blocker": Level.BLOCKER,
    "unsupported": Level.UNSUPPORTED,
    "risk": Level.RISK,
    "recommendation": Level.ADVICE,
    "question": Level.UNKNOWN,
}
POLICY = {"refused": " (team policy: must be fixed)", "raised": " (raised by team policy)"}
SERVER_POLICY = (
    "--policy cannot be used with a plan on a server because the server applies the team policy. "
    "Omit --policy, or export the plan first."
)


def run_check(options: argparse.Namespace) -> int:
    """Check plans against the design rules and report the findings.

    Exits with code 1 if a plan fails the check, or with code 2 if a plan cannot be read.
    """
    policy = policy_in(options)
    worst = OK
    checked: list[CheckedFile] = []
    for file in options.files:
        data = b""
        try:
            if is_stored(file):
                environment, report = _fetch_stored_report(file, options)
                headlines = _headlines(file, environment, report)
            else:
                data = read_bytes(file)
                plan = clusterwright.read(data)
                local = clusterwright.check(
                    plan, stage=options.stage, date=options.date, policy=policy
                )
                report, headlines = local.as_json(), _file_headlines(file, local, options.fail_on)
        except ClusterwrightError as error:
            worst = UNUSABLE
            checked.append(CheckedFile(file, data, faults=error.faults))
            if options.format == "json":
                _write({"file": file, "error": str(error)})
            else:
                sys.stderr.write(f"{file}: {error}\n")
            continue
        listed = [e for e in report["findings"] if not (options.omit_accepted and _is_waived(e))]
        checked.append(CheckedFile(file, data, listed))
        if options.format == "json":
            _write({"file": file, **report})
        elif options.format == "text":
            sys.stdout.write("\n".join([*headlines, *_all_findings(report), ""]))
        worst = max(worst, NOT_ACCEPTABLE if _fails(report, options.fail_on) else OK)
    if options.format == "sarif":
        sys.stdout.write(json.dumps(sarif_log(checked), indent=2, ensure_ascii=False) + "\n")
    return worst


def _fetch_stored_report(code: str, options: argparse.Namespace) -> tuple[str, dict[str, Any]]:
    """Fetch the plan ``code`` from the server; return its ``environment`` and findings report.

    Raise ``UnusableError`` if ``--policy`` was given, because the server applies its own team
    policy.
    """
    if options.policy:
        raise UnusableError(SERVER_POLICY)
    found = server.read_findings(code, stage=options.stage, today=options.date)
    return read_plan(code).environment, found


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


def _write(content: Mapping[str, Any]) -> None:
    """Print ``content`` as a single line of JSON."""
    sys.stdout.write(json.dumps(content, ensure_ascii=False) + "\n")


def _file_headlines(file: str, checked: Report, fail_on: str | None) -> list[str]:
    """Return the lines with a plan's verdict, in the same words as on its pages and its cover.

    Those show the verdict for the proposal stage by default, but the check counts the questions of
    all stages unless a stage was requested. The second line explains any difference.
    """
    report = checked.as_json()
    shown = checked if checked.stage else checked.for_stage("proposal")
    if shown.acceptable and not checked.acceptable:
        asked = (field_at(each.subject, each.missing or "") for each in decisive_questions(shown))
        values = and_list(dict.fromkeys(label(*each) for each in asked))
        passes = "" if fail_on else " Until then, the check passes only with --stage proposal."
        return [
            f"{file}: {verdict_label(shown).lower()} ({_counts(report)})",
            f"  This verdict is provisional until the following values are set: {values}.{passes}",
        ]
    verdict = verdict_label(shown) if shown.verdict == checked.verdict else ""
    return _headlines(file, checked.environment, report, verdict)


def _headlines(file: str, environment: str, report: dict[str, Any], verdict: str = "") -> list[str]:
    """Return the lines that say whether the verdict is acceptable for the plan's environment."""
    verdict = (verdict or VERDICT_WORDS[report["verdict"]]).lower()
    fits = "acceptable" if report["acceptable"] else "not acceptable"
    lines = [f"{file}: {verdict}, {fits} for {environment} ({_counts(report)})"]
    if report.get("later"):
        count = pluralize(report["later"], "question")
        lines.append(f"  {count} can wait until after the {report['stage']} stage.")
    return lines


def _counts(report: dict[str, Any]) -> str:
    """Count findings as the pages do: once for each rule, and once for each open question."""
    reported = {(each["level"], each["rule"]) for each in report["findings"]}
    numbers = {**Counter(level for level, _ in reported), "unknown": report["questions"]}
    counts = (pluralize(n, *nouns) for level, nouns in COUNTED.items() if (n := numbers.get(level)))
    return ", ".join(counts) or "no findings"


def _all_findings(report: dict[str, Any]) -> list[str]:
    identical = by_key((_grouping_key(finding), finding) for finding in report["findings"])
    return [line for findings in identical.values() for line in finding_lines(findings)]


def _grouping_key(finding: dict[str, Any]) -> tuple[str, ...]:
    """Return the key that groups similar findings onto one line of output."""
    what = finding["rule"] if finding["missing"] is None else finding["message"]
    return (finding["level"], what, finding.get("policy", ""), str(finding["accepted"] is not None))


def finding_lines(findings: Sequence[dict[str, Any]]) -> list[str]:
    """Format a group of similar findings as two lines: the problem and its remediation."""
    first = findings[0]
    named = [subject_label(finding["subject"]) for finding in findings]
    places = abbreviate_names(named, PLACES_SHOWN)
    messages = list(dict.fromkeys(finding["message"] for finding in findings))
    rule = RULES.get(first["rule"])  # None if only the server knows the rule
    if rule and len(messages) > 1 and len(set(named)) == len(findings):
        text = f"{rule.title}: {places}."
    else:  # the locations alone would be ambiguous
        more = len(messages) - PLACES_SHOWN
        rest = [f"({more} more not shown)"] if more > 0 else []
        place = f"{places}: " if places else ""  # plan-wide findings have no location
        text = f"{place}{' '.join([*messages[:PLACES_SHOWN], *rest])}"
    accepted = " (accepted)" if first["accepted"] else ""
    policy = POLICY.get(first.get("policy", ""), "")
    rules = ", ".join(dict.fromkeys(finding["rule"] for finding in findings))
    remediation = "" if first["missing"] is not None else f"{first['remedy']} "
    return [
        f"  {COUNTED[first['level']][0]}{accepted}{policy}: {text}",
        f"    {remediation}[{rules}]",
    ]
