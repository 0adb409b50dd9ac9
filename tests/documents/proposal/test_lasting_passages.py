"""Time alone changes no passage that a consultant can rewrite, which would outdate the edit."""

from dataclasses import replace

import pytest

from clusterwright import quick_start
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.edits.passages import list_passages
from planner.engine.documents.proposal.preparation import prepare, suggested_document
from tests.change_plan.replacements import offline_move
from tests.change_plan.schedule.dated_work import SATURDAYS, memory_upgrade, migration
from tests.support.kept_hosts import one_kept_host, three_esxi_hosts
from tests.support.offers import offer_for

pytestmark = pytest.mark.slow


def new_cluster():
    return quick_start({})


@pytest.mark.parametrize(
    "job", [migration, one_kept_host, three_esxi_hosts, offline_move, memory_upgrade, new_cluster]
)
def test_editable_passages_are_the_same_some_weeks_later(job):
    plan = job()
    plans = {"A": replace(plan, work=replace(plan.work, window=SATURDAYS))}
    offer = offer_for(plans, offered_on=None, valid_until=None, start_on=None)

    def editable_on(day):
        info = DocumentInfo(made_on=day)
        prepared = prepare(offer, plans, info)
        passages = list_passages(suggested_document(prepared, info), prepared.proposal.offer)
        return {passage.text for passage in passages if passage.is_editable}

    assert editable_on("2027-02-01") - editable_on("2027-03-10") == set()
