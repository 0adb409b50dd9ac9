"""The annex, which gives reviewers and auditors the reasoning behind the build plan."""

from collections.abc import Iterator

from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import version_name
from planner.engine.documents.chapters.reasoning import (
    capacity,
    failures,
    findings,
    growth,
    licenses,
    memory,
    quorum,
    sources,
)
from planner.engine.documents.chapters.reasoning.assumptions import assumed_values
from planner.engine.documents.chapters.reasoning.changes import Chapter
from planner.engine.documents.chapters.reasoning.findings import FindingEntry
from planner.engine.documents.content.blocks import Block, Column, Table, Text, table
from planner.engine.documents.content.groups import make_grouped_table
from planner.engine.rules import Report
from planner.engine.validation.forecast import (
    OUTCOME_WORDS,
    ExpectedOutcome,
    Forecast,
    ForecastLine,
    forecast,
)

OUTCOMES_TO_EXPLAIN = (ExpectedOutcome.FAIL, ExpectedOutcome.WARN, ExpectedOutcome.UNDECIDED)
MAX_SENTENCES = 4


def chapters(plan: Plan, report: Report) -> Iterator[Chapter]:
    """Yield the title and content blocks of each annex chapter."""
    yield "Findings and sources", _findings(report)
    yield "Assumed values" if plan.is_existing else "Suggested values", assumed_values(plan)
    yield "Validation forecast", forecast_blocks(plan, report)
    yield "Failure analysis", failures.failure_matrix_blocks(plan)
    yield "VM placement after failures", failures.restart_blocks(report.eased)
    memory_chapter = memory.memory(report.eased)
    yield (
        "Capacity",
        (
            memory_chapter.nodes,
            memory_chapter.sum,
            capacity.processor_table(report.eased),
            *capacity.space(report.eased),
            *growth.growth_blocks(report.for_forecast),
            licenses.by_failures(plan),
            licenses.by_node(plan),
        ),
    )
    yield "Quorum", quorum.quorum_blocks(plan)
    yield "References", (sources.facts_table(plan),)


def _findings(report: Report) -> tuple[Block, ...]:
    groups = [(group.title, group.entries) for group in findings.open_groups(report)]
    accepted = findings.accepted_entries(report)
    if accepted:
        groups.append(("Accepted", accepted))
    if not groups:
        return (Text("No findings."),)
    columns: tuple[Column[FindingEntry], ...] = (
        Column("Finding", 30, _format_messages),
        Column(
            "Reason and remediation", 30, lambda entry: f"{entry.rule.why}\n{entry.rule.remedy}"
        ),
        Column("Source and rule", 40, _source),
    )
    return (make_grouped_table("", groups, columns, lead=lambda entry: entry.rule.title),)


def _format_messages(entry: FindingEntry) -> str:
    return "\n".join(f"{saying.places}: {saying.message}" for saying in entry.sayings)


def _source(entry: FindingEntry) -> str:
    source = entry.rule.source
    access_note = f", accessed {entry.read_on}" if source.url else ""
    lines = [f"{source.title}{access_note}", source.url]
    for other_source in entry.rule.more_sources:
        lines += [other_source.title, other_source.url]
    lines.append(f"Rule {entry.rule.id}, based on {entry.origin}")
    return "\n".join(filter(None, lines))


def forecast_blocks(plan: Plan, report: Report) -> tuple[Text | Table, ...]:
    """Return the blocks that forecast the results of cluster validation.

    Expected failures, warnings and undecided tests are explained. All other tests are listed by
    name only.
    """
    result = forecast(plan, report)
    return Text(_summary(result)), _explained_tests(result), _other_tests(result)


def _explained_tests(result: Forecast) -> Table:
    columns: tuple[Column[ForecastLine], ...] = (
        Column("Test", 32, lambda line: line.name),
        Column("Forecast", 14, _outcome),
        Column("Reason", 54, _explanation),
    )
    lines = [line for line in result.lines if _final_outcome(line) in OUTCOMES_TO_EXPLAIN]
    lines.sort(key=lambda line: _final_outcome(line).rank)
    caption = "Expected warnings, failures and undetermined results"
    return table(caption, lines, columns, empty="No warnings or failures are expected.")


def _other_tests(result: Forecast) -> Table:
    names_by_outcome = {
        outcome: _test_names(result, outcome)
        for outcome in ExpectedOutcome
        if outcome not in OUTCOMES_TO_EXPLAIN
    }
    columns: tuple[Column[ExpectedOutcome], ...] = (
        Column("Forecast", 16, lambda outcome: OUTCOME_WORDS[outcome]),
        Column("Tests", 84, lambda outcome: names_by_outcome[outcome]),
    )
    outcomes = [outcome for outcome, names in names_by_outcome.items() if names]
    return table("All other tests", outcomes, columns)


def _final_outcome(line: ForecastLine) -> ExpectedOutcome:
    """Return a test's outcome, which for some tests is known only once the cluster exists."""
    return line.later or line.outcome


def _test_names(result: Forecast, outcome: ExpectedOutcome) -> str:
    return "; ".join(
        line.name
        for line in result.lines
        if line.outcome is outcome and _final_outcome(line) not in OUTCOMES_TO_EXPLAIN
    )


def _summary(result: Forecast) -> str:
    text = (
        f"These are the expected Test-Cluster results on {version_name(result.version)} if the "
        "cluster is built as planned."
    )
    if result.inferred:
        text += (
            " The tests for this Windows Server version are not documented, so they were inferred "
            "from other versions."
        )
    return text


def _outcome(line: ForecastLine) -> str:
    when = " (after the cluster is built)" if line.later else ""
    return f"{OUTCOME_WORDS[_final_outcome(line)]}{when}"


def _explanation(line: ForecastLine) -> str:
    # The first two sentences about a postponed test would only repeat the Forecast column.
    sentences = line.sentences[2:] if line.later else line.sentences
    text = " ".join(sentences[:MAX_SENTENCES])
    if len(sentences) > MAX_SENTENCES:
        text += f" ({len(sentences) - MAX_SENTENCES} more not shown.)"
    return text
