"""Proposals with dated tasks, including the consultant's own."""

from dataclasses import replace
from functools import cache

from planner.engine.change_plan import change_plan
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.proposal.english.publishing import offer_to_publish
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers import offer_json
from planner.engine.schema import MaintenanceWindow, OwnTask, OwnWork, TaskEdit
from planner.services.offers.page_content import ProposalContent
from tests.documents.proposal.owned_clusters import improved, prepared

SATURDAYS = OwnWork(window=MaintenanceWindow(days=("saturday",), starts="20:00", hours=4))
SUNDAYS = MaintenanceWindow(days=("sunday",), starts="06:00", hours=4)


@cache
def moving(scenario="vmware_migration", vms="12 x 2/8/200"):
    return quick_start({"scenario": scenario, "nodes": 3, "storage": "iSCSI, 30 TB", "vms": vms})


def rows_of(table):
    return [[cell.text for cell in row] for row in table.rows]


def with_work(**work):
    return replace(improved(), work=OwnWork(**work))


def each_task(**values):
    return tuple(TaskEdit(name=task.key, **values) for task in change_plan(improved()).tasks)


def own_task(**values):
    return (OwnTask(name="Zone {fabric}", after=change_plan(improved()).tasks[1].key, **values),)


def client_page(plan):
    proposal = prepared(plan).proposal
    offer = offer_json.loads(offer_json.dumps(offer_to_publish(proposal)))
    return ProposalContent(Proposal(offer, proposal.facts, is_published=True))
