"""Reads and writes the former fields of ``Plan``, most of which are stored in its project.

For example, ``plan.owner = user`` sets ``plan.project.owner`` and notes "owner" in
``plan.unsaved_project_fields``, so that ``plan.save()`` saves that field of the project too.
"""

from __future__ import annotations

from collections.abc import Iterable
from operator import attrgetter
from typing import TYPE_CHECKING, Any, TypeVar, cast

from django.db import models, transaction
from django.db.models import Expression, F, OuterRef, Subquery

from planner.models.former_names.lookups import FORMER_FIELDS
from planner.models.projects import Project
from planner.models.status_sources import StatusSource, StatusSourceQuerySet

if TYPE_CHECKING:
    from planner.models.moves import Move
    from planner.models.offers import Offer
    from planner.models.plans import Plan

Row = TypeVar("Row", bound="Plan", covariant=True)


class ProjectValue:
    """A plan's attribute that reads from its project, with the same result as in a query."""

    def __set_name__(self, model: type, name: str) -> None:
        relation, self.attribute = FORMER_FIELDS["Plan"][name].split("__")
        self.is_on_every_plan = relation == "project"

    def __get__(self, plan: Any, model: type | None = None) -> Any:
        if plan is None:
            return self
        return getattr(plan.project, self.attribute) if self.applies_to(plan) else None

    def applies_to(self, plan: Plan) -> bool:
        return self.is_on_every_plan or plan.is_first


class AssignableProjectValue(ProjectValue):
    """A project value that can be assigned through a plan, and is written when that is saved.

    If the value applies only to the first plan, assigning it to another plan has no effect.
    """

    def __set__(self, plan: Plan, value: Any) -> None:
        if self.applies_to(plan):
            setattr(plan.project, self.attribute, value)
            plan.unsaved_project_fields |= {self.attribute.removesuffix("_id")}


class CompatiblePlanQuerySet(StatusSourceQuerySet[Row]):
    def update(self, **values: Any) -> int:
        """Update the plans, and the projects for those fields that have moved there."""
        moved_fields, plan_fields = _split_fields(values)
        if not moved_fields:
            return super().update(**values)
        with transaction.atomic():
            plan_ids = set(self.values_list("pk", flat=True))  # The update may change what matches.
            plans = self.model.objects.filter(pk__in=plan_ids)
            plans.lock()
            for name in moved_fields:
                _update_projects(plans, name, values[name])
            plans.update(**{name: values[name] for name in plan_fields})
        return len(plan_ids)

    def bulk_update(
        self, objs: Iterable[Row], fields: Iterable[str], batch_size: int | None = None
    ) -> int:
        """Save the fields of these plans, including those that have moved to their projects."""
        moved_fields, plan_fields = _split_fields(fields)
        if not moved_fields:
            return super().bulk_update(objs, plan_fields, batch_size)
        plans = list(objs)
        with transaction.atomic():
            for plan in plans:
                plan.save(update_fields=moved_fields)
            if not plan_fields:
                return len(plans)
            return super().bulk_update(plans, plan_fields, batch_size)


class CompatiblePlan(StatusSource):
    """The attributes that ``Plan`` had in version 1.1.0."""

    Turn = Project.WaitingOn

    # The project's first plan, or None on that plan itself. No path through the project gives
    # that result, so ``save`` maintains this column for queries on ``option_of`` and ``options``.
    added_to = models.ForeignKey(
        "self", on_delete=models.SET_NULL, null=True, editable=False, related_name="added_plans"
    )

    owner = AssignableProjectValue()
    owner_id = AssignableProjectValue()
    accepted = AssignableProjectValue()
    accepted_id = AssignableProjectValue()
    accepted_at = AssignableProjectValue()
    ordered_at = AssignableProjectValue()
    in_operation_at = AssignableProjectValue()
    unsaved_project_fields: frozenset[str] = frozenset()

    deal = ProjectValue()
    turn = ProjectValue()
    turn_until = ProjectValue()
    offer_value = ProjectValue()

    grounds = property(attrgetter("verdict_rules"))
    judged_anew = property(attrgetter("verdict_change"))
    first_of_deal = property(attrgetter("proposal_plan"))
    option_of = property(attrgetter("added_to"))
    option_of_id = property(attrgetter("added_to_id"))
    options = property(lambda plan: plan.added_plans.all())
    decided = property(lambda plan: plan.accepted or plan)
    last_save = property(lambda plan: plan.revisions.get(number=plan.version))

    class Meta:
        abstract = True

    @transaction.atomic(savepoint=False)
    def save(self, *, update_fields: Iterable[str] | None = None, **options: Any) -> None:
        """Save the plan, and the values that were assigned to its project through it."""
        plan = cast("Plan", self)
        project_fields = self.unsaved_project_fields
        if update_fields is not None:  # Save only the requested fields, each in its own table.
            moved_fields, update_fields = _split_fields(update_fields)
            project_fields &= {name.removesuffix("_id") for name in moved_fields}
            if "project" in update_fields or "project_id" in update_fields:
                update_fields.append("added_to")
        if update_fields is None or "added_to" in update_fields:
            plan.added_to_id = None if plan.is_first else plan.project.first_plan_id
        if project_fields:
            type(plan).objects.of_project(plan).lock()  # Plans are locked before their project.
            plan.project.save(update_fields=project_fields)
            self.unsaved_project_fields -= project_fields
        super().save(update_fields=update_fields, **options)

    def refresh_from_db(
        self,
        using: str | None = None,
        fields: Iterable[str] | None = None,
        from_queryset: Any = None,
    ) -> None:
        """Reload the plan or some of its fields, which may have moved to its project."""
        if fields is None:
            self.unsaved_project_fields = frozenset()
            super().refresh_from_db(using, fields, from_queryset)
            return
        plan_fields = []
        for name in fields:
            # "owner" has moved to "project__owner". The plan's own fields have no relation.
            relation, _, field = FORMER_FIELDS["Plan"].get(name, name).rpartition("__")
            if relation:
                cast("Plan", self).project.refresh_from_db(using, [field])
                self.unsaved_project_fields -= {field.removesuffix("_id")}
            else:
                plan_fields.append(field)
        super().refresh_from_db(using, plan_fields, from_queryset)

    @property
    def offers(self) -> models.QuerySet[Offer]:
        """Return the project's offers if this is its first plan."""
        plan = cast("Plan", self)
        return plan.project.offers.all() if plan.is_first else plan.project.offers.none()

    @property
    def move(self) -> Move:
        """Return the newest of ``moves``."""
        from planner.models.moves import NoMoveError  # That module imports ``Plan``.

        newest = cast("Plan", self).moves.order_by("pk").last()
        if newest is None:
            raise NoMoveError("Plan has no move.")
        return newest

    def get_turn_display(self) -> str | None:
        return None if self.turn is None else str(self.Turn(self.turn).label)


def _split_fields(names: Iterable[str]) -> tuple[list[str], list[str]]:
    """Return the fields that are written to the project, and the plan's own."""
    moved_fields = []
    plan_fields = []
    for name in names:
        if isinstance(getattr(CompatiblePlan, name, None), AssignableProjectValue):
            moved_fields.append(name)
        else:
            plan_fields.append(name)
    return moved_fields, plan_fields


def _update_projects(plans: models.QuerySet[Plan], name: str, value: Any) -> None:
    if not getattr(CompatiblePlan, name).is_on_every_plan:
        plans = plans.filter(started_project__isnull=False)
    if isinstance(value, F | Expression):  # It refers to the fields of a plan.
        value = Subquery(plans.filter(project=OuterRef("pk")).values(new_value=value)[:1])
    Project.objects.filter(pk__in=plans.values("project")).update(**{name: value})
