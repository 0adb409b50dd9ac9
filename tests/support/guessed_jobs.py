"""Seeded, partly answered jobs, and what each of them holds against the client."""

from datetime import date
from random import Random

import clusterwright
from planner.engine.core.editing.assumptions import confirm, has_assumed_growth, is_assumed
from planner.engine.core.paths import with_value
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.english import headroom, scope
from planner.engine.documents.proposal.preparation import gather_facts, prepare
from planner.engine.recommendation import recommend
from planner.engine.rules import check
from planner.engine.rules.guesses import CORES_RULE
from planner.engine.rules.report import FAULTS
from tests.support.offers import offer_for

KINDS = ("new", "entered array", "kept host", "vmware", "rooms", "running", "repair", "replacement")
INFO = DocumentInfo(made_on="2027-01-01")
ABOUT_CARDS = {"adapters.unlike-links", "redundancy.shared-card", "paths.one-card"}


def job(seed):
    """Return a plan whose entered servers are 45% to 110% full with one node down."""
    chance = Random(seed)  # noqa: S311 -- jobs to try, not a secret
    kind = KINDS[seed % len(KINDS)]
    nodes = 2 if kind in ("kept host", "rooms") else chance.choice((2, 3, 4))
    cores, memory_gib = chance.choice((8, 10, 16)), chance.choice((128, 192, 256, 384))
    count = max(2, round(2 * cores * (nodes - 1) * chance.uniform(2, 5) / 4))
    vm_gib = max(1, round(0.9 * memory_gib * (nodes - 1) * chance.uniform(0.45, 1.1) / count))
    server = f"2 x {cores} cores, {memory_gib} GB"
    answers = {"vms": f"{count} x 4/{vm_gib}/200", "nodes": nodes, "server": server}
    if chance.random() < 0.2:
        answers["growth"] = chance.choice(("0%", "5%", "20%"))
    if chance.random() < 0.1:
        answers["vcpus_per_core"] = 4
    if kind == "entered array" or chance.random() < 0.3:
        answers["storage"] = f"iSCSI, {round(count * 0.25 * chance.uniform(1.3, 2), 1)} TB"
    return _designed(kind, answers, chance)


def _designed(kind, answers, chance):
    if kind == "kept host":
        cards = chance.choice((None, ["A: 2 x 10", "B: 2 x 10"], ["A: 4 x 1", "B: 2 x 10"]))
        host = {"name": "HOST1", "server": answers["server"], "becomes_node": True, "cards": cards}
        answers |= {"scenario": "hyper_v_migration", "hosts": [host]}
    elif kind == "vmware":
        answers["scenario"] = "vmware_migration"
    elif kind == "rooms":
        answers["rooms"] = 2
    elif kind in ("running", "repair", "replacement"):
        witness = "none" if kind == "repair" else "disk"
        answers |= {"scenario": "existing_cluster", "windows_server": "2022", "witness": witness}
    plan = clusterwright.quick_start(answers)
    if kind == "repair":
        return clusterwright.changes(plan, recommended=True).plan
    if kind == "replacement":
        return clusterwright.changes(plan, replace=["servers"], windows_server="2025").plan
    return plan


def entered(plan, **capacity):
    for name, value in capacity.items():
        plan = confirm(with_value(plan, f"capacity/{name}", value), {f"capacity/{name}"})
    return plan


def without_each_guess(plan):
    if has_assumed_growth(plan):
        yield "growth", entered(plan, growth_percent=0, growth_percent_per_year=0)
    if is_assumed(plan, "capacity", "vcpus_per_core_limit"):
        yield "limit", entered(plan, vcpus_per_core_limit=6)


def faults(plan):
    return {found.rule.id for found in check(plan).findings if found.level in FAULTS}


def bought(plan):
    """Return the kinds of capacity that the recommended changes add."""
    after = recommend(plan).plan

    def sizes(cluster):
        node = cluster.nodes[0]
        return {
            "nodes": len(cluster.nodes),
            "memory": node.memory_gib,
            "cores": node.processor.cores_per_socket,
            "storage": sum(array.usable_gib or 0 for array in cluster.storage.arrays),
        }

    return {kind for kind, size in sizes(after).items() if size != sizes(plan)[kind]}


def facts_of(plans):
    return gather_facts(plans, INFO, date(2027, 3, 1))


def proposal_of(plan):
    return prepare(offer_for({"A": plan}), {"A": plan}, INFO).proposal


def proposal_warnings(plan):
    proposal = proposal_of(plan)
    facts = proposal.best
    warnings = {f"{row.name}: {row.warning}" for row in headroom.chart_rows(facts) if row.warning}
    warnings.update(line.subjects[0] for line in facts.failures if line.is_outgrown)
    warnings.update(set(proposal.offer.assumptions or ()) & {scope.MORE_STORAGE})
    if facts.storage_shortage:
        warnings.add("storage")
    return warnings


def held_against_client(plan):
    """Return each fault, purchase and warning that disappears together with a guess."""
    causes = []
    for guess, other in without_each_guess(plan):
        # If the cores are short at any usual limit, the guess only sizes what is bought.
        only_sizes = guess == "limit" and CORES_RULE in faults(other)
        for find in (faults, proposal_warnings, *([] if only_sizes else [bought])):
            causes += [(guess, find.__name__, name) for name in sorted(find(plan) - find(other))]
    if kept_hosts(plan):
        causes += [("cards", "faults", name) for name in sorted(faults(plan) & ABOUT_CARDS)]
    return causes
