"""Clusters whose client has some licenses."""

from dataclasses import replace
from functools import cache

from planner.engine.designer.changes.change_request import read_request
from planner.engine.designer.quick_start import quick_start
from planner.engine.offers.licenses import single_licenses
from planner.engine.recommendation.completion import design_request
from planner.engine.schema import OwnedLicenses

ASSURED = "software_assurance"


@cache
def cluster(system="2025 datacenter", nodes=3, cores="2 x 12", **answers):
    server = f"{cores} cores, 512 GB"
    defaults = {"vms": "6 x 2/8/80", "growth": "0%", "nodes": nodes, "server": server}
    return quick_start({"windows_server": system, **defaults, **answers})


def running(*arguments, **answers):
    return cluster(*arguments, scenario="existing_cluster", **answers)


def changed(today, new=(), version=None, add_nodes=0):
    return design_request(today, read_request(new, version, add_nodes))


def owning(plan, kind, version=None, edition=None, cores=None):
    licenses = OwnedLicenses(kind=kind, version=version, edition=edition, cores=cores)
    return replace(plan, licenses=licenses)


def cores_to_buy(plan):
    return sum(single_licenses(plan).values())
