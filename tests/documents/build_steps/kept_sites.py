"""The sites whose hosts become nodes, and the text of their steps."""

from functools import cache

from planner.engine.documents.content.steps import plain_lines
from tests.documents.build_steps.plans import listed
from tests.support.kept_hosts import HOST, one_kept_host, three_esxi_hosts

SITES = {
    "one host": one_kept_host,
    "ESXi": three_esxi_hosts,
    "four hosts": lambda: one_kept_host(
        hosts=[HOST | {"name": "HOST1 to HOST4"}], nodes=4, vms="14 x 2/40/150", storage="SAS"
    ),
    "a retired host": lambda: one_kept_host(
        hosts=[HOST, HOST | {"name": "HOST2", "becomes_node": False}], nodes=3, storage="SMB"
    ),
}


@cache
def site_named(name):
    plan = SITES[name]()
    return plan, listed(plan)


def text_of(step):
    return " ".join(
        (step.title, step.where if not step.nodes else "", *plain_lines(step.body), step.expected)
    )
