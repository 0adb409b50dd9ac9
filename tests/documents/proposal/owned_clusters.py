"""Proposals for the client's running hardware."""

from functools import cache

from planner.engine.documents.content.blocks import Table
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers.schema import Offer
from planner.engine.recommendation import recommend
from tests.documents.proposal.texts import INFO
from tests.support.running import running_cluster

OWNED = {"scenario": "new_cluster", "owned": "servers, storage, switches"}
today = cache(running_cluster)


@cache
def improved(**answers):
    return recommend(today(**answers)).plan


def prepared(plan, **values):
    return prepare(Offer(**values), {"A": plan}, INFO)


def first_table(blocks):
    table = next(block for block in blocks if isinstance(block, Table))
    return {label.text: [cell.text for cell in cells] for label, *cells in table.rows}
