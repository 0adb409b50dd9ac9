"""Rules about the Windows Server support lifecycle and rolling upgrade paths.

Rules never read the clock. The current date is an argument that defaults to the date of the rule
pack.
"""

from collections.abc import Iterator

from planner.engine.core.dates.lifecycle import (
    SUPPORT,
    is_rolling_upgrade_path,
    upgrade_declared,
    upgrade_obstacle,
    versions_after,
)
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import day, join_names
from planner.engine.core.text.labels import version_name
from planner.engine.rules.base import PACK_DATE, Level, Problem, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import several_nodes


@rule(
    Level.RISK,
    title="Windows Server version out of support",
    why=(
        "After support ends, new vulnerabilities remain unpatched unless the client pays for "
        "Extended Security Updates, which are available for a limited time."
    ),
    remedy="Use the latest Windows Server version that the hardware is certified for.",
    source=source("W-ESU"),
    more_sources=(source("W-RELEASES"),),
    facts=("LIFE-01", "LIFE-02", "LIFE-03", "LIFE-08"),
)
def out_of_support(plan: Plan, today: str = PACK_DATE) -> Iterator[Problem | Unknown]:
    for version in versions_after(plan):
        end_date = SUPPORT[version].extended
        if end_date < today:
            message = f"Extended support for {version_name(version)} ended on {day(end_date)}."
            yield Problem("nodes", message, version)


@rule(
    Level.RISK,
    title="Windows Server support ends soon",
    why="Regular security updates stop when extended support ends, which is less than a year away.",
    remedy=(
        "Use a later Windows Server version, or budget for Extended Security Updates from the "
        "day that support ends."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-RELEASES"), source("W-ESU")),
    source_note="The pages give the dates. Warning one year in advance is field practice.",
    facts=("LIFE-04", "LIFE-08"),
)
def support_ends_soon(plan: Plan, today: str = PACK_DATE) -> Iterator[Problem | Unknown]:
    for version in versions_after(plan):
        support = SUPPORT[version]
        if support.last_year <= today <= support.extended:
            message = (
                f"Extended support for {version_name(version)} ends on {day(support.extended)}."
            )
            yield Problem("nodes", message, version)


@rule(
    Level.ADVICE,
    title="Windows Server support ends within three years",
    why=(
        "Mainstream support for this Windows Server version has ended. Regular security updates "
        "continue only until the end of extended support."
    ),
    remedy=(
        "Use a later Windows Server version, or confirm that the cluster will be retired before "
        "support ends."
    ),
    source=source("W-RELEASES"),
    more_sources=(source("W-ESU"),),
    facts=("LIFE-05", "LIFE-06", "LIFE-07", "LIFE-08", "CERT-26"),
)
def in_extended_support(plan: Plan, today: str = PACK_DATE) -> Iterator[Problem | Unknown]:
    for version in versions_after(plan):
        support = SUPPORT[version]
        if support.last_planning_period <= today < support.last_year:
            message = (
                f"Extended support for {version_name(version)} ends on {day(support.extended)}."
            )
            yield Problem("nodes", message, version)


@rule(
    Level.UNSUPPORTED,
    title="Unsupported rolling upgrade path",
    why=(
        "A rolling upgrade must start from Windows Server 2012 R2 or later and can advance only "
        "one version at a time."
    ),
    remedy=(
        "Run the same Windows Server version on all nodes, or upgrade all nodes one version at a "
        "time."
    ),
    source=source("P-UPDATE-CFL"),
    more_sources=(source("W-ROLL"),),
    source_note=(
        "One Microsoft page says that a Windows Server 2019 node can join a Windows Server 2012 "
        "R2 cluster, but the upgrade documentation does not allow this combination."
    ),
    facts=("UPG-01", "UPG-02"),
    applies=lambda plan: several_nodes(plan) or upgrade_declared(plan),
)
def no_rolling_upgrade(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a version mix or planned upgrade that no rolling upgrade supports.

    A rolling upgrade requires two consecutive versions, starting at Windows Server 2012 R2 or
    later.
    """
    if len(plan.node_versions) > 1 and not is_rolling_upgrade_path(plan.node_versions):
        versions = join_names(version_name(version) for version in plan.node_versions)
        message = (
            f"The nodes run {versions}, which is not a supported combination for a rolling upgrade."
        )
        yield Problem("nodes", message, plan.oldest_version)
    elif obstacle := upgrade_obstacle(plan):
        yield Problem("cluster", obstacle)
