"""Sample plans that together cover the build step variants for every Windows Server version."""

import re
from dataclasses import replace
from functools import cache

from planner.engine.analysis.network_atc import with_network_atc
from planner.engine.core.plan import VERSIONS, at_least
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.troubleshooting import remedies
from planner.engine.documents.content.steps import Commands, instructions, plain_lines
from planner.engine.schema import Interface, NicTeam, RecoveryGroup, VirtualSan, VmHba
from tests.designs import DESIGNS
from tests.support.builders import EXAMPLES, example

NAMES = sorted(file.stem for file in EXAMPLES.glob("*.json") if not example(file.stem).is_existing)


def read(name):
    return example(name)


def listed(plan):
    return [step for phase in steps(plan) for step in phase.steps]


def by_key(plan):
    return {step.key: step for step in listed(plan)}


def of_version(plan, version):
    nodes = tuple(replace(node, windows_server=None) for node in plan.nodes)
    return replace(plan, windows_server=version, nodes=nodes)


def upgraded(plan, old, new):
    """Return the plan as a rolling upgrade between two Windows Server versions."""
    return replace(of_version(plan, new), cluster=replace(plan.cluster, upgrade_from=old))


def with_tpm(plan, virtual_tpm=True):
    return replace(plan, vms=tuple(replace(vm, virtual_tpm=virtual_tpm) for vm in plan.vms))


def with_bitlocker(plan):
    volumes = tuple(replace(each, bitlocker=each.purpose == "csv") for each in plan.storage.volumes)
    return replace(plan, storage=replace(plan.storage, volumes=volumes))


@cache
def all_plans(version):
    """Return every example and sample design, converted to the given Windows Server version.

    Variants add the features that those plans lack, such as a workgroup, LBFO teams or Server Core.
    Tests share the plans, because each plan caches its steps.
    """
    return tuple(_converted_plans(version))


def _converted_plans(version):
    for plan in (*map(read, NAMES), *(build() for build in DESIGNS.values())):
        if kept_hosts(plan) and not at_least(version, "2016"):
            continue  # Such a plan is refused, and has no steps.
        if not plan.cluster.upgrade_from or plan.windows_server == version:
            yield of_version(plan, version)
    small = of_version(read("s2d-4node-2022"), version)
    yield replace(small, directory=replace(small.directory, mode="workgroup"))
    yield replace(small, teams=tuple(NicTeam(name=t.name, kind="lbfo") for t in small.teams))
    if at_least(version, "2016"):
        yield upgraded(small, VERSIONS[VERSIONS.index(version) - 1], version)
    yield with_network_atc(small)
    yield replace(small, network_setup="vmm")
    yield with_bitlocker(replace(small, host=replace(small.host, numa_spanning=False)))
    core = tuple(replace(node, installation="server_core") for node in small.nodes)
    yield replace(small, nodes=core)
    yield fibre_channel(of_version(read("article-fc"), version))
    yield replace(small, recovery=(RecoveryGroup(name="All", method="hyper_v_replica"),))


def fibre_channel(plan):
    """Return a copy of the plan in which the first VM uses virtual Fibre Channel.

    All HBAs join one virtual SAN. Each node also gets an extra interface on the first virtual
    switch, if there is one.
    """
    nodes = tuple(
        replace(
            node,
            hbas=tuple(replace(h, virtual_san="SAN", wwnn=h.wwpn) for h in node.hbas),
            interfaces=(
                *node.interfaces,
                *(Interface(network="New", via=s.name) for s in plan.virtual_switches[:1]),
            ),
        )
        for node in plan.nodes
    )
    hba = VmHba(name="F1", virtual_san="SAN")
    vms = (replace(plan.vms[0], hbas=(hba,), virtual_tpm=True, generation=2), *plan.vms[1:])
    return replace(plan, nodes=nodes, virtual_sans=(VirtualSan(name="SAN"),), vms=vms)


def typed_on(step, node):
    """Return a step's commands for a node, with the values of its own line filled in."""
    boxes = (each for each in step.body if isinstance(each, Commands))
    lines = [line for e in boxes if not e.label or node in e.label.split(", ") for line in e.lines]
    values = dict(re.findall(r"(\$\w+) = '([^']*)'", "\n".join(lines)))
    return [re.sub(r"\$\w+", lambda found: values.get(found[0], found[0]), e) for e in lines]


def printed(step):
    """Return the text of a step, test or procedure, with its commands."""
    return "\n".join(plain_lines(step.body))


def remedy(plan, key):
    """Return what the page for failed steps says about a step."""
    found = (each for each in remedies(plan) if each.key == key)
    return "\n".join(line for each in found for line in plain_lines(instructions(each.how)))


def iscsi_plan(**changes):
    return replace(read("iscsi-6node-2022"), **changes)


def with_partner(*, automatic):
    plan = iscsi_plan()
    (first,) = plan.storage.arrays
    source = replace(first, replicates_to="SAN02", automatic_failover=automatic)
    arrays = (source, replace(first, name="SAN02"))
    return replace(plan, storage=replace(plan.storage, arrays=arrays))


def with_dhcp(plan):
    networks = tuple(replace(each, dhcp="management" in each.purposes) for each in plan.networks)
    cluster = replace(plan.cluster, addressing="dhcp", addresses=())
    return replace(plan, networks=networks, cluster=cluster)
