"""The preparation part, with one sheet for each of the client's teams."""

from collections.abc import Iterable, Iterator, Mapping, Sequence

from planner.engine.analysis.connections.port_numbers import with_port_numbers
from planner.engine.change_plan import change_plan
from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import WRITE_IN, and_list
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.documents.build_steps.guesses import ASSUMED_NOTE, assumed_mark
from planner.engine.documents.build_steps.networks.switch_ports import with_guest_vlans
from planner.engine.documents.build_steps.networks.temporary_vlans import networks_by_link
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade
from planner.engine.documents.chapters.configuration import storage, zoning
from planner.engine.documents.chapters.configuration.port_tables import port_tables
from planner.engine.documents.chapters.configuration.shared_tables import (
    names_text,
    rows_table,
    tidy,
    with_swatches,
)
from planner.engine.documents.chapters.design.resilience import capitalize
from planner.engine.documents.chapters.work.migration_schedule import obstacle_notice
from planner.engine.documents.chapters.work.team_turns import turn_checklist, turn_warning
from planner.engine.documents.content.blocks import BLANK, Block, Bullets, Section, Table, Text
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.installers import TEAMS, installers
from planner.engine.documents.prerequisites import Prerequisite, prerequisites
from planner.engine.documents.prerequisites.facilities import rack_rows
from planner.engine.documents.prerequisites.network import switched_networks
from planner.engine.documents.prerequisites.openings import openings
from planner.engine.documents.shared_hardware import is_shared, shares_hardware, unused_ports
from planner.engine.schema import ArrayPort, ClusterAddress, Network


def team_sheets(
    plan: Plan,
    info: DocumentInfo,
    additions: Mapping[str, Sequence[Block]] | None = None,
) -> Iterator[Section]:
    """Yield the sheets, with any ``additions`` by team. In a lab, they share pages."""
    if kept_hosts(plan) and (notice := tuple(obstacle_notice(plan))):
        # Without an order of work, the sheets would have the teams change hosts that run VMs.
        yield Section("", "Nothing to prepare yet", notice)
        return
    needs_by_team = prerequisites(plan, info.dates)
    is_new = not is_rolling_upgrade(plan)

    def sheet(
        team: str,
        needs: Sequence[Prerequisite],
        tables: Iterable[Block] = (),
        opening: Iterable[Block] = (),
    ) -> Section:
        added = (additions or {}).get(team, ())
        body = (
            *turn_warning(plan, team),
            *opening,
            *_checklists(needs, _who_sets_up(plan, team) if is_new else ""),
            *turn_checklist(plan, info, team),
            *tables,
            *added,
        )
        title = f"For the {team} team"
        if plan.environment == "lab":
            return Section("", title, body, is_whole=True)
        return Section("", title, body, starts_page=True, is_in_header=True)

    layout = (*_networks(with_guest_vlans(plan)), *port_tables(plan)) if is_new else ()
    firewalls = firewall_table(plan) if is_new else ()
    network_needs = (*needs_by_team["network"], *_temporary_vlans(plan))
    yield sheet("network", network_needs, firewalls, opening=layout)

    # The site team also does the work of any team that this design does not involve.
    site_needs = [*needs_by_team["facilities"], *needs_by_team["order"], *needs_by_team["client"]]
    if plan.storage_types == ("storage_spaces_direct",):
        site_needs += needs_by_team["storage"]
    else:
        storage_tables = _storage_tables(plan) if is_new else ()
        yield sheet("storage", needs_by_team["storage"], storage_tables)
    if plan.directory.mode == "workgroup":
        site_needs += needs_by_team["directory"]
    else:
        yield sheet("directory", needs_by_team["directory"])
    yield sheet("site", site_needs, opening=_rack_table(plan))


def _temporary_vlans(plan: Plan) -> Iterator[Prerequisite]:
    vlans = change_plan(plan).temporary_vlans if plan.is_change else ()
    for switches, networks, needs_cable in networks_by_link(vlans):
        link = "A temporary link" if needs_cable else "The link"
        yield Prerequisite(
            what=f"{link} between {switches} carries {networks} until the old nodes are retired",
            during_build=True,
        )


def _who_sets_up(plan: Plan, team: str) -> str:
    if team not in TEAMS:
        return ""
    names_by_installer = installers(plan, team)
    return ", and ".join(
        f"{installer} sets up {and_list(names)}" for installer, names in names_by_installer.items()
    )


def _checklists(needs: Iterable[Prerequisite], who_sets_up: str) -> Iterator[Block]:
    before_build: list[str] = []
    during_build: list[str] = []
    for need in needs:
        checklist = during_build if need.during_build else before_build
        checklist.append(" ".join((f"{need.what}.", *need.values)))
    during = f"During the build: {who_sets_up}" if who_sets_up else "During the build"
    for title, items in (("Before the build", before_build), (during, during_build)):
        if items:
            yield Text(title, "heading")
            yield Bullets("", tuple(items), "box")


def _networks(plan: Plan) -> Iterator[Table]:
    headers = ("Network", "VLAN", "MTU", "Subnet", "Gateway", "Addresses to reserve")
    switched = set(switched_networks(plan))
    rows = (
        (
            network.name,
            _vlan(network) if network in switched else "Direct cables",
            str(network.mtu or WRITE_IN),
            network.subnet and network.subnet + assumed_mark(network.subnet),
            network.gateway and network.gateway + assumed_mark(network.gateway),
            _addresses_to_reserve(plan, network),
        )
        for network in plan.networks
    )
    networks_by_row = [[network] for network in plan.networks]
    has_guesses = any(
        assumed_mark(value)
        for network in plan.networks
        for value in (network.vlan, network.subnet, network.gateway)
    )
    for table in rows_table("", headers, rows, note=ASSUMED_NOTE if has_guesses else ""):
        yield with_swatches(table, column=0, networks_by_row=networks_by_row)


def _vlan(network: Network) -> str:
    """Return the VLAN ID. Only the network team knows which one its untagged ports are in."""
    if network.vlan == 0:
        return f"{WRITE_IN} untagged"
    return f"{network.vlan or WRITE_IN}{assumed_mark(network.vlan)}"


def _addresses_to_reserve(plan: Plan, network: Network) -> str:
    is_suggested = path("networks", network.name, "subnet") in assumed_places(plan)
    is_new_subnet = is_suggested or (bool(network.purposes) and not network.gateway)
    may_be_in_use = plan.is_change or shares_hardware(plan)
    if is_new_subnet and not may_be_in_use and {"management", "vm"}.isdisjoint(network.purposes):
        return "Whole subnet" if network.gateway else "Whole subnet, not routed"
    key = network.name.casefold()
    addresses = [connection.interface.address for connection in plan.connections_by_network[key]]
    endpoints: list[ClusterAddress | ArrayPort] = list(plan.cluster.addresses)
    for array in plan.storage.arrays:
        endpoints += unused_ports(plan, array) if is_shared(plan, array) else array.ports
    addresses += [
        endpoint.address for endpoint in endpoints if (endpoint.network or "").casefold() == key
    ]
    return names_text(natural_sorted(filter(None, addresses)))


def firewall_table(plan: Plan) -> tuple[Table, ...]:
    rules_by_route = by_key(((rule.source, rule.target), rule) for rule in openings(plan))
    rows = []
    for (source, target), rules in rules_by_route.items():
        ports_by_protocol: dict[str, list[str]] = {}
        for rule in rules:
            ports_by_protocol.setdefault(rule.protocol, []).extend(rule.ports)
        allowed = "; ".join(
            f"{protocol} {', '.join(natural_sorted(ports))}".strip()
            for protocol, ports in ports_by_protocol.items()
        )
        rows.append((capitalize(f"{source} to {target}"), allowed))
    caption = "Firewall rules for the build" if kept_hosts(plan) else ""  # after the hosts' turns
    return rows_table(caption, (("Firewall rule", "text"), "Allow"), rows)


def _storage_tables(plan: Plan) -> Iterator[Block]:
    yield from tidy(storage.port_table(with_port_numbers(plan), with_blanks=True))
    if kept := and_list(array.name for array in plan.storage.arrays if is_shared(plan, array)):
        exception = " unless a task says so" if plan.is_change else ""
        yield Text(
            f"Do not change a port of {kept} that is in use{exception}. If the real "
            "values differ from this table, tell the engineer before the build."
        )
    yield from storage.lun_table(plan)
    if plan.has_storage("iscsi"):
        hosts = ((node.name, node.iscsi_initiator or BLANK) for node in plan.nodes)
        yield from rows_table("Hosts", ("Node", ("Initiator name (IQN)", "code")), hosts)
    yield from port_tables(plan, fibre_channel=True)
    yield from zoning.fibre_channel_tables(plan)


def _rack_table(plan: Plan) -> tuple[Table, ...]:
    place = capitalize(site_noun(plan))
    headers = ("Devices", place, "Rack", "Total height (U)", "Total power (W)", "Power feeds")
    return rows_table("", headers, rack_rows(plan))
