"""The warning that a project's open options differ in workload or title."""

from django import template
from django.template import Context

from planner.models import Plan as PlanRow
from planner.web.project.alignment import Difference, option_differences

register = template.Library()


@register.simple_tag(takes_context=True)
def differences_between_options(context: Context, row: PlanRow) -> list[Difference]:
    return option_differences(row, context["request"].user)
