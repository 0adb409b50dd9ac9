"""Create a project for each first plan, with its options and offers. The status is recomputed."""

from django.db import migrations
from django.db.models import Exists, F, OuterRef, Q, Subquery

MOVED = ("owner_id", "accepted_id", "accepted_at", "ordered_at", "in_operation_at")


def fill(apps, schema_editor):
    Plan, Project, Offer, Revision = (
        apps.get_model("planner", name) for name in ("Plan", "Project", "Offer", "Revision")
    )
    has_options = Q(pk__in=Plan.objects.exclude(option_of=None).values("option_of"))
    has_offers = Q(pk__in=Offer.objects.values("plan"))
    first_plans = Plan.objects.filter(Q(option_of=None) | has_options | has_offers).order_by("pk")
    Project.objects.bulk_create(
        [Project(**each) for each in first_plans.values(*MOVED, first_plan_id=F("pk"))], 500
    )

    def project_of(plan):
        return Subquery(Project.objects.filter(first_plan=OuterRef(plan)).values("pk"))

    Plan.objects.update(project=project_of("pk"))
    Plan.objects.filter(project=None).update(project=project_of("option_of"))
    Offer.objects.update(project=project_of("plan"))

    # The first plan's letter did not have to be unique.
    options = Plan.objects.filter(option_of=OuterRef("pk"), project=OuterRef("project"))
    Plan.objects.filter(Exists(options.filter(letter=OuterRef("letter")))).update(letter="")

    # The first plan also recorded when its options were saved.
    own = Revision.objects.filter(plan=OuterRef("pk"), number=OuterRef("version"))
    Plan.objects.filter(has_options, Exists(own)).update(
        changed_at=Subquery(own.values("made_at")), changed_by=Subquery(own.values("author"))
    )
    schema_editor.connection.check_constraints()  # ``restore`` alters tables in this transaction


def move_back(apps, schema_editor):
    Project = apps.get_model("planner", "Project")
    for project in Project.objects.all():
        first = project.first_plan_id
        project.plans.filter(pk=first).update(**{name: getattr(project, name) for name in MOVED})
        project.plans.exclude(pk=first).update(option_of=first, owner=project.owner_id)
        project.plans.update(project=None)
        project.offers.update(plan=first, project=None)
    Project.objects.all().delete()


class Migration(migrations.Migration):
    dependencies = [("planner", "0082_projects")]

    operations = [migrations.RunPython(fill, move_back, elidable=True)]
