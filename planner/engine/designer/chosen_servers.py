"""Designs a plan around the servers that were chosen for a VM export."""

from dataclasses import asdict, dataclass, replace

from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.designer.answering import answers_of, first_design, is_bare
from planner.engine.designer.assumptions import assume_fields, with_reason
from planner.engine.designer.reasons import SAN_KEPT
from planner.engine.designer.stages.networks import SUBNET
from planner.engine.sizing.restarts import with_servers
from planner.engine.sizing.server_choice import ServerChoice, as_node


@dataclass(frozen=True, slots=True, kw_only=True)
class Site:
    """Known facts about the client's network. Empty values are replaced with assumptions."""

    domain: str = ""
    subnet: str = ""
    gateway: str | None = None
    vlan: int = 0


def with_whole_plan(
    plan: Plan, choice: ServerChoice, site: Site, others: tuple[Plan, ...] = ()
) -> Plan:
    """Return the plan with the chosen servers and a design around them.

    Existing values are kept, and a plan that already has networks or storage gets only its nodes.
    ``others`` are the project's other clusters, which share the LAN but no names or addresses.
    Raise ``AnswersError`` if the domain or subnet cannot be used.
    """
    if not is_bare(plan):
        return with_servers(plan, choice, plan.vms, others)
    site = replace(site, domain=site.domain or plan.directory.domain or "")
    for other in others:
        site = _with_known_facts(site, other)
    node = as_node(choice.server)
    answers = answers_of(plan).given(
        edition=plan.edition or ("standard" if choice.edition == "standard" else "datacenter"),
        nodes=choice.nodes,
        server_model=choice.server.model or choice.server.name,
        processor=node.processor.model,
        sockets=node.processor.sockets,
        cores_per_socket=node.processor.cores_per_socket,
        memory_gib=node.memory_gib,
        vcpus_per_core_limit=plan.capacity.vcpus_per_core_limit,
        storage=plan.storage.type or "fibre_channel",
        others=others,
        **{name: value for name, value in asdict(site).items() if value},
    )
    designed = first_design(plan, answers)
    if plan.storage.type:
        return designed
    return with_reason(assume_fields(designed, "storage/type"), "storage/type", SAN_KEPT)


def _with_known_facts(site: Site, other: Plan) -> Site:
    """Complete the client's network facts with those entered in another cluster's plan."""
    assumed_paths = assumed_places(other)
    if not site.domain and "directory/domain" not in assumed_paths:
        site = replace(site, domain=other.directory.domain or "")
    for lan in other.networks_for("management"):
        entered_values = {}
        for field in ("subnet", "gateway", "vlan"):
            value = getattr(lan, field)
            if value and path("networks", lan.name, field) not in assumed_paths:
                entered_values[field] = value
        # The gateway and the VLAN apply only if both clusters are in the same subnet.
        site_subnet = site.subnet or entered_values.get("subnet", SUBNET)
        if lan.subnet == site_subnet:
            return replace(site, **entered_values)
    return site
