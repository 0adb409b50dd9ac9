"""The totals of the nodes' hardware."""

from collections.abc import Iterable

from planner.engine.core.plan import Plan
from planner.web.design.details.summaries.parts import (
    NOT_KNOWN,
    Figure,
    Summary,
    count_figure,
)
from planner.web.parts.wizard_steps.hardware_models import models_of


def summarize(plan: Plan) -> Summary:
    if not plan.nodes:
        return Summary()
    models = models_of(plan)
    certified = sum(model.status == "certified" for model in models)
    return Summary(
        (
            count_figure(len(plan.nodes), "node"),
            _total((node.processor.cores for node in plan.nodes), "", "cores in total"),
            _total((node.memory_gib for node in plan.nodes), "\u202fGiB", "memory in total"),
            (f"{certified} of {len(models)}", "models certified"),
        ),
    )


def _total(values: Iterable[float | None], unit: str, label: str) -> Figure:
    """Add up a value of all nodes. The sum is unknown if any node lacks it."""
    amounts = [value or 0 for value in values]
    return f"{sum(amounts):,.0f}{unit}" if all(amounts) else NOT_KNOWN, label
