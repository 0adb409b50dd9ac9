"""What the designer invents about the client, because no plan is complete without it.

These are kept out of ``FACTS``, which feeds released JSON and the conditions of proposals.
"""

from dataclasses import replace

from planner.engine.change_plan.guesses import FACT_BY_KEY, Fact, OpenGuess, open_guesses
from planner.engine.change_plan.guesses.situation import Situation, situation_of
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.paths import parts_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import devices
from planner.engine.core.running.guessed_hardware import has_guessed_feeds
from planner.engine.core.text.formatting import join_names, pluralize, whole_gib
from planner.engine.core.text.name_ranges import list_items
from planner.engine.core.workload.vms import total_load
from planner.engine.designer.stages.networks import DOMAIN
from planner.engine.designer.topic_values import subnet_ranges


def _workload(situation: Situation) -> str:
    load = total_load(situation.today)
    size = f"{pluralize(load.vcpus, 'vCPU')} and {whole_gib(load.memory_gib)} of memory"
    return f"The workload is {pluralize(load.vms, 'VM')} with a total of {size}."


def _power(situation: Situation) -> str:
    target = situation.target
    is_guessed = any(has_guessed_feeds(target, device) for device in devices(target))
    return "Each of the client's devices has two power feeds." if is_guessed else ""


def _domain(situation: Situation) -> str:
    """Name the example domain even if it was confirmed, which older versions allowed."""
    is_invented = situation.target.directory.domain == DOMAIN
    return f"The domain {DOMAIN} is a placeholder." if is_invented else ""


def _addresses(situation: Situation) -> str:
    """Name what the Addresses step asks for. All other addresses follow from these."""
    today = situation.today
    first_node = replace(today, nodes=today.nodes[:1])
    vlans = list_items(_assumed_values(today, "networks/*/vlan"))
    subnets = subnet_ranges(_assumed_values(today, "networks/*/subnet"))
    gateways = _assumed_values(today, "networks/*/gateway")
    addresses = _assumed_values(first_node, "nodes/*/interfaces/*/address")
    phrases = (
        f"VLAN {join_names(vlans)}" if vlans else "",
        join_names(subnets),
        f"gateway {join_names(gateways)}" if gateways else "",
        f"node addresses such as {addresses[0]}" if addresses else "",
    )
    return f"These are placeholders: {'; '.join(filter(None, phrases))}." if any(phrases) else ""


def _assumed_values(plan: Plan, pattern: str) -> list[str]:
    values = parts_at(plan, pattern)
    return [str(value) for names, value in values if value and is_assumed(plan, *names)]


# For a running cluster, ``open_guesses`` decides whether these matter.
FOR_NEW_CLUSTER = (
    replace(
        FACT_BY_KEY["workload"],
        key="planned-workload",
        question="Which VMs will the cluster run?",
        statement=_workload,
        how="Ask the client.",
        is_command=False,
        answer="choice",
    ),
    FACT_BY_KEY["growth"],
    FACT_BY_KEY["domain-controller"],
)
POWER = Fact(
    key="power",
    question="Does each device have two power feeds?",
    paths=("nodes/*/power_feeds", "switches/*/power_feeds", "storage/arrays/*/power_feeds"),
    decides=(),
    statement=_power,
    how="Look at the back of the rack.",
    answer="confirmation",
    otherwise="one failed circuit can stop VMs",
)
DOMAIN_NAME = Fact(
    key="domain-name",
    question="What are the domain's name and DNS servers?",
    paths=("directory/domain", "directory/dns_servers"),
    decides=(),
    statement=_domain,
    how="Ask the Active Directory team.",
    step="addresses",
)
ADDRESSES = Fact(
    key="subnets",
    question="What are the cluster's VLANs, subnets and IP addresses?",
    paths=(
        "networks/*/vlan",
        "networks/*/subnet",
        "networks/*/gateway",
        "nodes/*/interfaces/*/address",
    ),
    decides=(),
    statement=_addresses,
    how="Ask the network team.",
    step="addresses",
    answer="choice",
)
IN_COMMANDS = (DOMAIN_NAME, ADDRESSES)
ALL_FACTS = FACT_BY_KEY | {fact.key: fact for fact in (*FOR_NEW_CLUSTER, POWER, *IN_COMMANDS)}


@once_per_plan
def open_placeholders(plan: Plan) -> tuple[OpenGuess, ...]:
    situation = situation_of(plan)
    asked = [guess.fact.paths for guess in open_guesses(plan)]
    for_design = () if plan.is_existing else FOR_NEW_CLUSTER
    guesses = []
    for fact in (*for_design, POWER, *IN_COMMANDS):
        is_open = fact is DOMAIN_NAME or fact.open_places(situation.today)
        if is_open and fact.paths not in asked and (statement := fact.statement(situation)):
            guesses.append(OpenGuess(fact, statement))
    return tuple(guesses)
