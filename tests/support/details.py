"""Details that a consultant fills in after pricing, and the projects in which that is tried."""

from planner.engine.core.paths import with_value
from planner.models import Plan as PlanRow
from planner.services.offers.options import save_as_option
from planner.services.plans.saving import create_plan
from tests.support.projects import save

ANSWERS = {"nodes": 2, "vms": "3 x 2/8/400; 3 x 2/4/600", "storage": "FC, 12 TB"}
MODELS = {
    "nodes/*/model": "Fabrikam R2",
    "nodes/*/processor/model": "Fabrikam 16C",
    "nodes/*/nics/*/model": "Fabrikam N25",
    "nodes/*/hbas/*/model": "Fabrikam F32",
    "storage/arrays/*/model": "Fabrikam S1",
    "switches/*/model": "Fabrikam W24",
}
DETAILS = MODELS | {
    "nodes/*/nics/*/firmware": "22.1",
    "cluster/name": "PROD-CL",
    "operations/backup_product": "Contoso Backup",
}


def enter(row, by, path, value):
    return save(row, by, lambda plan: with_value(plan, path, value))


def single(team, by, plan):
    return create_plan(team=team, plan=plan, by=by)


def option_b(team, by, plan):
    larger = with_value(plan, "nodes/*/memory_gib", 768)
    return save_as_option(row=single(team, by, plan), plan=larger, version=1, by=by, summary="")


def second_cluster(team, by, plan):
    first, other = single(team, by, plan), single(team, by, plan)
    PlanRow.objects.filter(pk=first.pk).update(cluster="Production")
    first.project.add_plan(other, cluster="DMZ")
    return other
