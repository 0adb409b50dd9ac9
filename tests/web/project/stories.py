"""The answers and later projects of a returning client."""

from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.stages.vms import vm_row
from planner.services.plans.today import create_project
from planner.services.projects.stages import set_closed
from tests.second_week.projects import memory_upgrade
from tests.support.jobs import complete_steps
from tests.support.orders import Order
from tests.support.projects import reloaded
from tests.support.purchases import ordered

ANSWERS = Answers(
    client="Contoso",
    windows_server="2022",
    nodes=3,
    nics=((25, "none"),) * 4,
    storage="iscsi",
    vms=(vm_row(count=30, vcpus=2, memory_gib=8, disk_gib=80),),
    domain="corp.contoso.com",
    subnet="10.20.10.0/24",
    dns_servers=("10.20.4.11", "10.20.4.12"),
)


def hardware(plan):
    return {item: count for item, count in ordered(plan).items() if "cable" not in item.lower()}


def closed_upgrade(team, by, *, is_sold=True, steps=1):
    """Return the option of a closed project that doubles the memory to 512 GiB."""
    option = create_project(team=team, plan=memory_upgrade(), by=by)
    if is_sold:
        Order(option, by).accept()
    if steps:
        complete_steps(option, by, slice(steps))
    set_closed(row=reloaded(option), is_closed=True, by=by)
    return reloaded(option)
