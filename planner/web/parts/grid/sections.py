"""Definitions of the plan's sections and tabs, which have their own URLs and no fixed order."""

from dataclasses import dataclass
from uuid import UUID

from django.urls import reverse

from planner.engine.core.hardware.traffic_classes import has_roce
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.sections import PAGE_TITLES
from planner.engine.core.workload.backup import sells_backup
from planner.engine.schema import (
    CapacityPolicy,
    Client,
    Cluster,
    Directory,
    Host,
    LiveMigration,
    Operations,
    Quorum,
    Storage,
)
from planner.web.parts.grid import lists, storage_lists
from planner.web.parts.grid.blocks import Block
from planner.web.parts.grid.list_spec import ListSpec, When


@dataclass(frozen=True)
class Tab:
    """A tab on a plan page: one form with blocks of fields and the grids of related lists.

    If only some plans need the blocks, ``when`` says which. ``navigation.py`` assigns each tab to a
    step of the wizard.
    """

    slug: str
    title: str
    grids: tuple[ListSpec, ...] = ()
    blocks: tuple[Block, ...] = ()
    when: When | None = None

    def blocks_for(self, plan: Plan) -> tuple[Block, ...]:
        return self.blocks if self.when is None or self.when(plan) else ()

    def grids_for(self, plan: Plan) -> list[ListSpec]:
        """Return the lists that suit the plan."""
        grids = []
        for spec in self.grids:
            if fitted_spec := spec.fit_to_plan(plan):
                grids.append(fitted_spec)
        if not grids and not self.blocks:
            return [self.grids[0]]  # The tab would otherwise be empty.
        return grids

    def is_needed(self, plan: Plan) -> bool:
        """Return whether the tab is relevant to the plan. Its URL works either way."""
        return bool(self.blocks) or any(spec.fit_to_plan(plan) for spec in self.grids)


@dataclass(frozen=True)
class PlanSection:
    """A section of the plan, such as Nodes or Storage, and the tabs that edit it.

    ``page`` is the slug of the page that contains the section. ``lists`` are the lists whose items
    have their own forms.
    """

    slug: str
    page: str
    tabs: tuple[Tab, ...]
    lists: tuple[ListSpec, ...] = ()

    @property
    def title(self) -> str:
        return PAGE_TITLES[self.slug]

    @property
    def blocks(self) -> tuple[Block, ...]:
        return tuple(block for tab in self.tabs for block in tab.blocks)

    @property
    def grids(self) -> tuple[ListSpec, ...]:
        return tuple(spec for tab in self.tabs for spec in tab.grids)

    def path(self, tab: Tab) -> str:
        """Return a tab's URL relative to its plan. A page opens on its first tab."""
        is_first = tab is sections_of_page(self.page)[0].tabs[0]
        return f"{self.page}/" if is_first else f"{self.page}/{tab.slug}/"

    def url(self, code: UUID, tab: Tab | None = None) -> str:
        """Return the URL of a tab, by default the section's first."""
        return reverse("plan", args=[code]) + self.path(tab or self.tabs[0])

    def list_tab(self, spec: ListSpec) -> Tab:
        """Return the tab that shows a list or, if none does, a list nested in its items."""
        grid_spec = spec if spec.columns else spec.rows[0]
        return next(tab for tab in self.tabs if grid_spec in tab.grids)

    def list_url(self, code: UUID, spec: ListSpec) -> str:
        return self.url(code, self.list_tab(spec))


def _may_use_network_atc(plan: Plan) -> bool:
    return at_least(plan.windows_server, "2025") or plan.network_setup is not None


SCOPE = ("scenario", "powered_off_vms", "notes")
# The title, the client's name and the environment are edited in the wizard's Project step.
PROJECT = (
    Block(("client",), Client, "Client details", only=("contact", "reference")),
    Block((), Plan, "Scope", only=SCOPE, common=SCOPE),
)
PLATFORM = (
    Block(
        ("directory",),
        Directory,
        "Directory and DNS",
        common=(
            "mode",
            "domain",
            "functional_level",
            "dns_servers",
            "domain_controllers_outside_cluster",
        ),
        rows=(lists.DOMAIN_CONTROLLERS,),
    ),
    Block(
        ("cluster",),
        Cluster,
        "Cluster",
        common=("name", "addressing", "organizational_unit"),
        rows=(lists.CLUSTER_ADDRESSES,),
    ),
)
WINDOWS = (
    Block((), Plan, "Windows Server", only=("windows_server", "edition", "installation")),
    Block(
        ("host",),
        Host,
        "Host baseline",
        common=(
            "system_drive",
            "vm_path",
            "power_plan",
            "time_source",
            "firewall",
            "antivirus",
        ),
        rare=(
            "smb_priority",
            "smb_bandwidth_percent",
            "heartbeat_priority",
            "heartbeat_bandwidth_percent",
        ),
        needs_rare=has_roce,
    ),
)
LIVE_MIGRATION = (Block(("live_migration",), LiveMigration),)
OPERATIONS = (
    Block(
        ("capacity",),
        CapacityPolicy,
        "Capacity",
        common=(
            "node_failures_to_tolerate",
            "host_reserve_gib",
            "vcpus_per_core_limit",
            "growth_percent",
            "growth_percent_per_year",
            "volume_free_percent",
        ),
    ),
    Block(
        ("operations",),
        Operations,
        "Updates, backup and monitoring",
        rare=("backup_copy_site", "backup_immutable_days", "backup_vm"),
        needs_rare=sells_backup,
    ),
)

PLAN_SECTIONS: tuple[PlanSection, ...] = (
    PlanSection(
        "vms",
        "requirements",
        tabs=(
            Tab("vms", "Each VM", (lists.VMS,)),
            Tab("recovery", "Disaster recovery", (lists.RECOVERY,)),
        ),
        lists=(lists.VMS, lists.RECOVERY),
    ),
    PlanSection(
        "engagement",
        "requirements",
        tabs=(Tab("engagement", "Client", (lists.REQUIREMENTS,), PROJECT),),
        lists=(lists.REQUIREMENTS,),
    ),
    PlanSection(
        "nodes",
        "servers",
        tabs=(Tab("nodes", "Each node", (lists.NODES,)),),
        lists=(lists.NODES,),
    ),
    PlanSection(
        "networks",
        "networks",
        tabs=(
            Tab("networks", "Networks and VLANs", (lists.NETWORKS,)),
            Tab("switches", "Switches", (lists.SWITCHES, lists.SITES, lists.SITE_LINKS)),
        ),
        lists=(lists.NETWORKS, lists.SWITCHES, lists.SITES, lists.SITE_LINKS),
    ),
    PlanSection(
        "adapters",
        "networks",
        tabs=(
            Tab(
                "nics",
                "NICs and HBAs",
                (lists.NICS, lists.TEAMS, lists.VIRTUAL_SWITCHES, lists.HBAS, lists.VIRTUAL_SANS),
                (Block((), Plan, only=("network_setup",)),),
                when=_may_use_network_atc,
            ),
            Tab("interfaces", "Each IP address", (lists.INTERFACES,)),
        ),
        lists=(lists.NODE_ADAPTERS, lists.TEAMS, lists.VIRTUAL_SWITCHES, lists.VIRTUAL_SANS),
    ),
    PlanSection(
        "storage",
        "storage",
        tabs=(
            Tab(
                "storage",
                "Array or drives",
                (storage_lists.ARRAYS, storage_lists.DRIVES),
                (Block(("storage",), Storage, only=("type", "mpio")),),
            ),
            Tab("ports", "Connections", (storage_lists.PORTS, storage_lists.NODE_STORAGE)),
            Tab("volumes", "Volumes", (storage_lists.VOLUMES,)),
        ),
        lists=(storage_lists.ARRAYS, storage_lists.VOLUMES, storage_lists.NODE_STORAGE),
    ),
    PlanSection(
        "platform",
        "cluster",
        tabs=(
            Tab("platform", "Domain and cluster", blocks=PLATFORM),
            Tab("windows", "Windows settings", blocks=WINDOWS),
        ),
    ),
    PlanSection(
        "quorum",
        "cluster",
        tabs=(Tab("quorum", "Quorum", blocks=(Block(("quorum",), Quorum),)),),
    ),
    PlanSection(
        "operation",
        "cluster",
        tabs=(
            Tab("operation", "Backup and operations", (lists.OTHER_SERVERS,), OPERATIONS),
            Tab("live-migration", "Live migration", blocks=LIVE_MIGRATION),
        ),
        lists=(lists.OTHER_SERVERS,),
    ),
)
BY_SLUG = {section.slug: section for section in PLAN_SECTIONS}


def sections_of_page(page: str) -> tuple[PlanSection, ...]:
    return tuple(section for section in PLAN_SECTIONS if section.page == page)


def list_on_page(page: str, slug: str) -> tuple[PlanSection, ListSpec] | None:
    """Return the (section, ``ListSpec``) pair for the list ``slug`` on the plan page ``page``.

    Both arguments are segments of an item's URL. Return None if there is no such list.
    """
    for section in sections_of_page(page):
        for spec in section.lists:
            if spec.slug == slug:
                return section, spec
    return None
