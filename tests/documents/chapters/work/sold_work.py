"""Designs and changes with a proposal that says who installs what."""

from functools import cache

import clusterwright
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.preparation import prepare
from tests.documents.replacements import SOUND
from tests.support.offers import offer_for
from tests.support.running import running_cluster


@cache
def designed(scenario=None, storage="iSCSI", vms="4 x 2/8/100"):
    answers = {"scenario": scenario, "nodes": 2, "storage": storage, "vms": vms}
    return clusterwright.quick_start({name: value for name, value in answers.items() if value})


def proposal_for(plan):
    info = DocumentInfo(made_on="2027-01-04")
    return prepare(offer_for({"A": plan}), {"A": plan}, info).proposal


@cache
def added_node():
    return clusterwright.changes(running_cluster(**SOUND), add_nodes=1).plan
