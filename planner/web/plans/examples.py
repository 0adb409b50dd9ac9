"""The gallery of example plans on the New plan page."""

from dataclasses import dataclass
from functools import cache

from django.utils.safestring import SafeString

from planner.engine import plan_json
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.text.labels import version_name
from planner.engine.diagrams.cluster import DrawingOptions, draw_cluster, page_svg
from planner.engine.schema.fields import Version
from planner.paths import PACKAGE

FOLDER = PACKAGE / "examples"
OLDEST_CURRENT_VERSION: Version = "2022"  # the oldest version that is common for new clusters


@dataclass(frozen=True, slots=True)
class Example:
    title: str
    note: str
    thumbnail: SafeString


def example(name: str) -> Plan:
    return plan_json.loads((FOLDER / f"{name}.json").read_bytes())


@cache
def examples() -> dict[str, Example]:
    """Return the example plans by name, in display order."""
    plans = {file.stem: example(file.stem) for file in sorted(FOLDER.glob("*.json"))}
    names = sorted(plans, key=lambda name: _display_order(plans[name]))
    return {name: _describe(plans[name]) for name in names}


def _display_order(plan: Plan) -> tuple[int, int]:
    """Put current versions first, ordered by node count, and then older ones, newest first."""
    versions_behind = VERSIONS.index(OLDEST_CURRENT_VERSION) - VERSIONS.index(plan.windows_server)
    return max(0, versions_behind), len(plan.nodes)


def _describe(plan: Plan) -> Example:
    version = version_name(plan.windows_server)
    return Example(
        title=plan.title,
        note="" if version in plan.title else version,
        thumbnail=page_svg(draw_cluster(plan, DrawingOptions()), decorative=True),
    )
