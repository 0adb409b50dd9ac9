"""Hardware models to suggest to a team, from its library and from servers in its other plans."""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from django.db.models import Count, Max

from planner.engine.core.hardware.components import HardwareModel, model_name, model_of
from planner.engine.core.hardware.like_parts import LikeParts
from planner.engine.core.text.formatting import pluralize, value_text
from planner.engine.core.text.labels import version_name
from planner.engine.importers.hardware_list import SLUGS
from planner.engine.schema import Certification, Node
from planner.engine.schema.fields import Version, same_name
from planner.models import Node as NodeRow, Plan as PlanRow
from planner.services.plans.stored_plan import stored_servers
from planner.services.teams.library import LibraryItem, Wanted, offer_hardware

MAX_SERVERS = 5  # most common server models from other plans that a page lists


@dataclass(frozen=True, slots=True)
class KnownModel:
    """A hardware model that is in the team's library, is used in its other plans, or both.

    ``plans`` counts those other plans. ``latest`` is the newest of them, and ``server`` is its node
    of this model.
    """

    name: str
    version: Version
    item: LibraryItem | None = None
    plans: int = 0
    latest: PlanRow | None = None
    server: Node | None = None

    @property
    def model(self) -> HardwareModel | None:
        if self.item:
            return self.item.model
        return model_of(self.server) if self.server else None

    @property
    def facts(self) -> str:
        """Return a summary of the model's cores, certification status and use in other plans."""
        model = self.model
        facts = []
        if model and isinstance(model.part, Node) and (cores := model.part.processor.cores):
            facts.append(f"{pluralize(cores, 'core')}.")
        if model:
            certification = model.get_certification(self.version)
            status = (
                value_text(Certification, "status", certification.status)
                if certification
                else "Not checked"
            )
            facts.append(f"{status} for {version_name(self.version)}.")
        if self.item and self.version in self.item.stale:
            facts.append("Check the certification again.")
        if self.plans:
            facts.append(f"Used in {pluralize(self.plans, 'other plan')}.")
        return " ".join(facts)

    def read(self) -> tuple[HardwareModel | None, list[HardwareModel]]:
        """Return a pair: this suggestion's ``HardwareModel``, and a list of its NIC models.

        The hardware model comes from the library, or else from another plan. The NIC models come
        from a server of this model in the newest other plan that uses it.
        """
        model = self.item.model if self.item else None
        nodes = self.latest.document.nodes if self.latest else ()
        node = _find_node_of_model(nodes, self.name)
        if node is None:
            return model, []
        if model is None:
            model = model_of(node).without_notes()
        return model, [model_of(nic).without_notes() for nic in node.nics if nic.model]


def known_models(
    row: PlanRow, like: LikeParts, name: str, search: str
) -> tuple[dict[str, KnownModel], int]:
    """Return a pair: the hardware models to suggest by name, and the team library's size.

    ``like`` gives the kind of component and the Windows Server version, and ``search`` is the
    user's search text. The model called ``name`` is always included if it is known.

    The size is 0 unless the library is too large to list, so that the user has to search it.
    """
    (items,), size = offer_hardware(row.team, [Wanted(SLUGS[like.kind], name)], search)
    item_by_name = {item.entry.name: item for item in items}
    models = {item.entry.name: KnownModel(item.entry.name, like.version, item) for item in items}
    if like.kind is Node:
        for server in _most_used_servers(row, like.version):
            models[server.name] = replace(server, item=item_by_name.get(server.name))
    return models, size


def _most_used_servers(row: PlanRow, version: Version) -> Iterator[KnownModel]:
    """Yield the server models that the team uses in the most other projects."""
    usages = (
        NodeRow.objects.filter(plan__team=row.team_id, plan__deleted_at=None)
        .exclude(plan__in=PlanRow.objects.of_project(row))
        .exclude(model=None)
        .values("vendor", "model")
        .annotate(projects=Count("plan__project", distinct=True), latest_plan=Max("plan"))
        .order_by("-projects", "vendor", "model")[:MAX_SERVERS]
    )
    plan_by_id = row.team.plans.in_bulk([usage["latest_plan"] for usage in usages])
    nodes_by_plan = stored_servers(plan_by_id.values())
    for usage in usages:
        name = model_name(Node(name="-", vendor=usage["vendor"], model=usage["model"]))
        plan_id = usage["latest_plan"]
        yield KnownModel(
            name,
            version,
            plans=usage["projects"],
            latest=plan_by_id[plan_id],
            server=_find_node_of_model(nodes_by_plan.get(plan_id, ()), name),
        )


def _find_node_of_model(nodes: tuple[Node, ...], name: str) -> Node | None:
    return next((node for node in nodes if same_name(model_name(node), name)), None)
