"""Group a plan's assumed values into about twenty topics that are quick to review."""

from collections.abc import Callable
from dataclasses import dataclass

from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import label
from planner.engine.designer import topic_values as values
from planner.engine.designer.changes.running_cluster import OWNED_FIELDS
from planner.engine.designer.current_reasons import current_reason
from planner.engine.designer.reasons import Sort
from planner.engine.schema import Assumption


@dataclass(frozen=True, slots=True)
class Topic:
    """A group of related assumed values that the user reviews together.

    ``sort`` is a key of ``SORT_TITLES``. ``fields`` holds the values' path prefixes, most relevant
    first, and the prefix "" takes all that remain.
    """

    title: str
    sort: Sort
    fields: tuple[str, ...]
    value: Callable[[Plan], str] | None = None

    @property
    def slug(self) -> str:
        return f"{self.sort}-{self.title.lower().replace(' ', '-')}"


SORT_TITLES: dict[Sort, str] = {
    "client": "The client's environment",
    "order": "Hardware and licenses",
    "design": "Design",
}
TOPICS = (
    Topic(
        "Workload",
        "client",
        ("vms/*/memory_gib", "vms/*/vcpus", "vms/*/count", "vms/*/disks/*/size_gib"),
        values.workload,
    ),
    Topic("Storage type", "client", ("storage/type",), values.storage_type),
    Topic(
        "Server rooms",
        "client",
        ("nodes/*/site", "switches/*/site", "storage/arrays/*/site", "sites"),
        values.rooms,
    ),
    Topic("Routes between the rooms", "client", ("site_links",), values.routes),
    Topic("Domain", "client", ("directory/domain",), values.domain),
    Topic("Domain controllers", "client", ("directory",), values.domain_controllers),
    Topic("Switches", "client", ("switches",), values.switches),
    Topic(
        "VLANs and subnets",
        "client",
        ("networks/*/subnet", "networks"),
        values.vlans_and_subnets,
    ),
    Topic(
        "Names and addresses",
        "client",
        ("nodes", "cluster", "storage/arrays"),
        values.names_and_addresses,
    ),
    Topic("Quorum witness", "client", ("quorum",), values.witness),
    Topic(
        "Storage access",
        "client",
        ("storage/mpio", "storage/arrays/*/chap"),
        values.storage_access,
    ),
    Topic("File shares", "client", ("storage",), values.file_shares),
    Topic("Host security", "client", ("host/antivirus", "host"), values.host_security),
    Topic("Virtual machines", "client", ("vms/*/guest_os", "vms"), values.guests),
    Topic("Updates and backup", "client", ("operations",), values.operations),
    Topic("Other details", "client", ("",)),
    Topic("Windows Server version", "order", ("windows_server",), values.version),
    Topic("Windows Server edition", "order", ("edition",), values.edition),
    Topic(
        "Processors",
        "order",
        ("nodes/*/processor/sockets", "nodes/*/processor/cores_per_socket"),
        values.processors,
    ),
    Topic("Memory", "order", ("nodes/*/memory_gib",), values.memory),
    Topic("NICs", "order", ("nodes/*/nics/*/speed_gbps", "nodes/*/nics"), values.nics),
    Topic("HBAs", "order", ("nodes/*/hbas",), values.hbas),
    Topic(
        "Drives",
        "order",
        ("nodes/*/drives", "nodes/*/controller_mode"),
        values.drives,
    ),
    Topic(
        "Shared storage",
        "order",
        (
            "storage/arrays/*/persistent_reservations",
            "storage/arrays/*/standby_controller",
            "storage",
        ),
        values.arrays,
    ),
    Topic(
        "Array replication",
        "order",
        (
            "storage/arrays/*/automatic_failover",
            "storage/arrays/*/replicates_to",
            "storage/arrays/*/replicated_by",
        ),
        values.replication,
    ),
    Topic(
        "Server features",
        "order",
        (
            "nodes/*/tpm",
            "nodes/*/ecc_memory",
            "nodes",
        ),
        values.server_features,
    ),
    Topic("Other requirements", "order", ("",)),
    Topic("Installation", "design", ("installation", "host"), values.installation),
    Topic("Networks", "design", ("networks",), values.networks),
    Topic(
        "Virtual switch",
        "design",
        ("virtual_switches", "teams", "nodes/*/nics"),
        values.virtual_switches,
    ),
    Topic("MPIO", "design", ("storage/mpio",), values.mpio),
    Topic("Volumes", "design", ("storage/volumes", "storage"), values.volumes),
    Topic("Virtual disks", "design", ("vms/*/disks/*/format", "vms"), values.virtual_disks),
    Topic("Live migration", "design", ("live_migration",), values.live_migration),
    Topic(
        "Cluster name",
        "design",
        ("cluster", "quorum", "nodes", "directory", "title"),
        values.cluster,
    ),
    Topic("Growth", "design", ("capacity/growth_percent", "capacity"), values.growth),
    Topic("vCPU ratio", "design", ("capacity/vcpus_per_core_limit",), values.vcpu_ratio),
    Topic(
        "Resilience",
        "design",
        ("capacity/node_failures_to_tolerate",),
        values.resilience,
    ),
    Topic("Environment", "design", ("environment",), values.environment),
    Topic("Other settings", "design", ("",)),
)


@dataclass(frozen=True, slots=True)
class AssumedTopic:
    """The assumptions of one topic in a plan: a summary of the values, and the reason.

    ``places`` lists the paths of all values that are confirmed when the user confirms the topic.
    ``field`` is the path of the most relevant value, with ``*`` in place of names.
    """

    topic: Topic
    value: str
    reason: str
    field: str
    places: tuple[str, ...]


def assumed_topics(plan: Plan) -> tuple[AssumedTopic, ...]:
    """Return the topics for which the plan has assumed values, in the order of ``TOPICS``."""
    places: dict[str, list[str]] = {}
    assumption_by_field: dict[str, Assumption] = {}
    for place, assumption in assumed_places(plan).items():
        if assumption.field in OWNED_FIELDS:
            continue  # These follow from the scenario, so there is nothing to confirm.
        places.setdefault(assumption.field, []).append(place)
        assumption_by_field[assumption.field] = assumption
    by_topic = by_key(
        (topic_of(assumption), assumption) for assumption in assumption_by_field.values()
    )
    return tuple(
        _describe_topic(plan, topic, by_topic[topic], places)
        for topic in TOPICS
        if topic in by_topic
    )


def topic_of(assumption: Assumption) -> Topic:
    """Return the review topic under which an assumed value is listed.

    This is the topic with the longest path prefix that matches the assumption's field. Only topics
    with the same ``sort`` (who confirms the value) as the assumption are considered.
    """
    topic_by_prefix: dict[str, Topic] = {}
    for topic in TOPICS:
        if topic.sort != assumption.sort:
            continue
        for prefix in topic.fields:
            if _has_prefix(assumption.field, prefix):
                topic_by_prefix.setdefault(prefix, topic)
    return topic_by_prefix[max(topic_by_prefix, key=len)]


def _has_prefix(field: str, prefix: str) -> bool:
    return not prefix or f"{field}/".startswith(f"{prefix}/")


def _describe_topic(
    plan: Plan, topic: Topic, assumptions: list[Assumption], places: dict[str, list[str]]
) -> AssumedTopic:
    """Summarize the plan's ``assumptions`` that belong to one topic as an ``AssumedTopic``.

    ``places`` maps each assumed field to the paths of its values. The topic shows the reason of its
    most relevant assumption.
    """

    def rank(assumption: Assumption) -> int:
        return next(
            index
            for index, prefix in enumerate(topic.fields)
            if _has_prefix(assumption.field, prefix)
        )

    assumptions = sorted(assumptions, key=rank)
    names = dict.fromkeys(label(None, names_in(assumption.field)[-1]) for assumption in assumptions)
    reasons = (current_reason(plan, assumption) for assumption in assumptions)
    return AssumedTopic(
        topic=topic,
        value=topic.value(plan) if topic.value else ", ".join(names),
        reason=next(filter(None, reasons), ""),
        field=assumptions[0].field,
        places=tuple(place for assumption in assumptions for place in places[assumption.field]),
    )
