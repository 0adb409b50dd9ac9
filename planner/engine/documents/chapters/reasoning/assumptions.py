"""The appendix table of assumed values, by the same topics as on the plan's pages.

An assumed value is one that was derived from other values instead of being entered by a user.
"""

from planner.engine.core.plan import Plan
from planner.engine.designer import topic_values as values
from planner.engine.designer.topics import SORT_TITLES, AssumedTopic, assumed_topics
from planner.engine.documents.content.blocks import DASH, Column, Table
from planner.engine.documents.content.groups import make_grouped_table

# The topics that the summary or the design decisions already state. Each is identified by the
# function that words its value.
STATED_ELSEWHERE = frozenset(
    {
        *(values.workload, values.vlans_and_subnets, values.domain, values.domain_controllers),
        *(values.version, values.edition, values.processors, values.memory, values.nics),
        *(values.storage_type, values.witness),
    }
)


def assumed_values(plan: Plan) -> tuple[Table, ...]:
    """Return the table, or (). A new design's own choices are among its design decisions."""
    titles = dict(SORT_TITLES)
    topics = list(assumed_topics(plan))
    if not plan.is_existing:
        del titles["design"]
        topics = [row for row in topics if row.topic.value not in STATED_ELSEWHERE]
    groups = []
    for sort, title in titles.items():
        rows = [row for row in topics if row.topic.sort == sort]
        if rows:
            groups.append((title, rows))
    columns: tuple[Column[AssumedTopic], ...] = (
        Column("Subject", 22, lambda row: row.topic.title, "strong"),
        Column(
            "Assumed values" if plan.is_existing else "Planned values", 38, lambda row: row.value
        ),
        Column("Remarks", 40, lambda row: row.reason or DASH),
    )
    if plan.is_existing:
        columns = columns[:-1]  # the remarks give the reasons for a new design
    return (make_grouped_table("", groups, columns),) if groups else ()
