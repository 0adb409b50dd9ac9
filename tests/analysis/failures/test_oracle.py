"""Tests that compare the failure analysis with an independent simulation on random plans."""

from itertools import combinations
from random import Random

import pytest

from planner.engine.analysis.failures import (
    EFFECTS,
    components_of,
    failure_matrix,
    parse_components,
    simulate_failure,
)
from planner.engine.analysis.failures.effects import RANKS
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.placement import place_all
from planner.engine.schema import (
    ArrayPort,
    Interface,
    Mpio,
    NicTeam,
    Quorum,
    Site,
    SiteLink,
    Storage,
    VirtualSwitch,
    Witness,
)
from tests.analysis.failures.oracle import answer
from tests.support.builders import (
    a_network,
    a_nic,
    a_node,
    a_plan,
    a_switch,
    a_vm,
    a_vm_disk,
    a_vm_nic,
    a_volume,
    an_array,
    an_hba,
)
from tests.support.generated import count_cases

pytestmark = pytest.mark.slow


def random_plan(chance):
    """Return a randomly cabled plan with 2 to 4 nodes, 1 to 3 LAN switches and one array."""
    fibre = chance.random() < 0.5
    sites = ("East", "West") if chance.random() < 0.3 else ()
    switches = _switches(chance, sites)
    fabrics = [a_switch(f"FC{f}", kind="fibre_channel", fabric=f) for f in "AB"] if fibre else []
    nodes = tuple(
        _node(chance, index, switches, sites, fibre) for index in range(chance.randint(2, 4))
    )
    ports = tuple(
        ArrayPort(
            name=f"P{index}",
            controller="AB"[index // 2],
            switch=fabrics[index % 2].name if fibre else chance.choice(switches).name,
            network=None if fibre else "iSCSI",
        )
        for index in range(chance.choice((2, 4)))
    )
    array = an_array(ports=ports, power_feeds=_feeds(chance), site=chance.choice((None, *sites)))
    kind = chance.choice(("none", "disk", "file_share"))
    witness = Witness(type=kind, volume="Q" if kind == "disk" else None)
    volumes = (
        a_volume("Q", array="SAN01", purpose="witness"),
        a_volume(array="SAN01", purpose="csv"),
    )
    vm = a_vm(
        "W",
        count=chance.randint(2, 6),
        memory_gib=1,
        vcpus=1,
        disks=(a_vm_disk(volume="CSV01"),),
        nics=(a_vm_nic(virtual_switch="VS"),),
    )
    return a_plan(
        *nodes,
        windows_server=chance.choice(("2008r2", "2019")),
        sites=tuple(Site(name=name) for name in sites),
        site_links=(SiteLink(name="Line", a="East", b="West"),) if sites else (),
        switches=(*switches, *fabrics),
        networks=(
            a_network("LAN", "management", "vm", cluster_use="cluster_and_client"),
            a_network("Beat", "cluster", cluster_use="cluster_only"),
            a_network("iSCSI", "iscsi", cluster_use="none"),
        ),
        teams=(NicTeam(name="T"),),
        virtual_switches=(VirtualSwitch(name="VS", via="T", type="external"),),
        storage=Storage(
            type="fibre_channel" if fibre else "iscsi",
            mpio=Mpio(enabled=chance.random() < 0.8),
            arrays=(array,),
            volumes=volumes,
        ),
        quorum=Quorum(witness=witness),
        vms=(vm,),
    )


def _feeds(chance):
    return chance.choice(((), ("A",), ("A", "B"), ("A", "B"), ("B",)))


def _switches(chance, sites):
    """Return one to three random switches, which may be stacked or have planned links."""
    names = [f"S{index}" for index in range(chance.randint(1, 3))]
    stacked = chance.random() < 0.2 and len(names) > 1
    linked = chance.random() < 0.3 and not stacked
    return [
        a_switch(
            name,
            kind="ethernet",
            site=chance.choice((None, *sites)) if not stacked else None,
            rack=chance.choice((None, "R1", "R2")),
            power_feeds=_feeds(chance),
            stacked_with="S1" if stacked and name == "S0" else None,
            connected_to=tuple(n for n in names if n != name) if linked else (),
        )
        for name in names
    ]


def _node(chance, index, switches, sites, fibre):
    def nic(name, card, **more):
        return a_nic(name, card=card, switch=chance.choice(switches).name, **more)

    nics = (
        nic("L1", "C1", team="T"),
        nic("L2", "C2", team="T"),
        nic("B1", "C1"),
        nic("I1", "C2"),
        nic("I2", "C3"),
    )
    hbas = tuple(an_hba(f"H{f}", card=f"F{f}", switch=f"FC{f}") for f in "AB") if fibre else ()
    over = [("LAN", "VS"), ("Beat", "B1"), ("iSCSI", "I1"), ("iSCSI", "I2")]
    return a_node(
        f"N{index}",
        nics=nics,
        hbas=hbas,
        interfaces=tuple(Interface(network=network, via=via) for network, via in over),
        memory_gib=64,
        rack=chance.choice(("R1", "R2")),
        chassis=chance.choice((None, "Slots")),
        site=sites[index % 2] if sites else None,
        power_feeds=chance.choice((("A",), ("A", "B"), ("A", "B"))),
    )


def compare(seeds):
    for seed in seeds:
        chance = Random(seed)  # noqa: S311 -- plans to try, not a secret
        plan = random_plan(chance)
        parts = chance.sample(components_of(plan), k=chance.choice((1, 1, 2, 2, 3)))
        lost = [f"{part.kind}:{'/'.join(part.names)}" for part in parts]
        found = simulate_failure(plan, parse_components(plan, ",".join(map(str, parts))))
        hosts = place_all(plan).hosts

        mine = (
            found.effect,
            found.keeps_quorum,
            set(found.nodes_up),
            list(found.volumes_lost),
            sorted(found.vms_not_placed),
        )

        worst, best = (answer(plan, lost, hosts, at_best=each) for each in (False, True))

        assert mine in ([worst, best] if best[0] == worst[0] else [worst]), (seed, lost)
        is_milder = RANKS[best[0]] < RANKS[worst[0]]
        assert found.best_effect == (best[0] if is_milder else None), (seed, lost)


def worse_pairs(plan):
    """Return the effects of all component pairs that are worse than either failure alone."""
    cache = SharedResults(plan)
    ranks = list(EFFECTS)
    alone = {
        part: ranks.index(simulate_failure(plan, [part], cache=cache).effect)
        for part in components_of(plan)
    }
    found = set()
    for one, other in combinations(alone, 2):
        effect = simulate_failure(plan, [one, other], cache=cache).effect
        if ranks.index(effect) > max(alone[one], alone[other]):
            found.add(effect)
    return found


def compare_pairs(seeds):
    for seed in seeds:
        plan = random_plan(Random(seed))  # noqa: S311 -- plans to try, not a secret
        assert (seed, {r.loss.effect for r in failure_matrix(plan).pairs}) == (
            seed,
            worse_pairs(plan),
        )


def test_double_failures_in_matrix_match_exhaustive_search():
    compare_pairs(range(4))


@pytest.mark.very_slow
def test_double_failures_in_matrix_match_exhaustive_search_on_many_plans():
    compare_pairs(range(4, 4 + count_cases(36)))


def test_failure_results_match_oracle_on_random_plans():
    compare(range(300))


@pytest.mark.very_slow
def test_failure_results_match_oracle_on_many_random_plans():
    compare(range(300, 300 + count_cases(3_700)))
