"""Short summaries of a plan's values, shown when the user reviews the plan's assumptions.

Each public function summarizes one topic, such as the VLANs or the quorum witness.
"""

from collections import Counter
from collections.abc import Iterable
from ipaddress import ip_network

from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.hardware.rooms import primary_arrays, room_routes
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import (
    TIMES,
    choice,
    gbps,
    gib,
    growth_text,
    join_names,
    number,
    percent,
    pluralize,
    tb,
)
from planner.engine.core.text.labels import version_name
from planner.engine.core.text.name_ranges import name_ranges
from planner.engine.schema import Node

NOT_SET = "Not set"


def workload(plan: Plan) -> str:
    memory_gib = sum(vm.count * (vm.memory_gib or 0) for vm in plan.vms)
    return f"{pluralize(sum(vm.count for vm in plan.vms), 'VM')} with {gib(memory_gib)} of memory"


def storage_type(plan: Plan) -> str:
    return choice(plan.storage.type, "Storage.type") if plan.storage.type else NOT_SET


def version(plan: Plan) -> str:
    return version_name(plan.windows_server)


def environment(plan: Plan) -> str:
    return choice(plan.environment, "Plan.environment")


def resilience(plan: Plan) -> str:
    return f"Tolerates {pluralize(plan.capacity.node_failures_to_tolerate, 'node failure')}"


def rooms(plan: Plan) -> str:
    node_counts = Counter(node.site for node in plan.nodes if node.site)
    return _list_names(
        f"{pluralize(count, 'node')} in {room}" for room, count in node_counts.items()
    )


def routes(plan: Plan) -> str:
    links = room_routes(plan) or plan.site_links
    speed_mbps = min((link.bandwidth_mbps or 0 for link in links), default=0)
    round_trip_ms = max((link.round_trip_ms or 0 for link in links), default=0)
    return _join_values(
        pluralize(len(links), "route"),
        speed_mbps and gbps(speed_mbps / 1000),
        round_trip_ms and f"{number(round_trip_ms)} ms round trip",
    )


def replication(plan: Plan) -> str:
    sources = [array for array in plan.storage.arrays if array.replicates_to]
    return _join_values(
        join_names(f"{array.name} to {array.replicates_to}" for array in sources),
        "automatic failover" if any(array.automatic_failover for array in sources) else "",
    )


def domain(plan: Plan) -> str:
    return plan.directory.domain or NOT_SET


def domain_controllers(plan: Plan) -> str:
    outside = plan.directory.controller_outside
    if outside is None:
        return NOT_SET
    return "At least one outside this cluster" if outside else "All on this cluster"


def switches(plan: Plan) -> str:
    return _list_names(
        f"{switch.name} in rack {switch.rack}" if switch.rack else switch.name
        for switch in plan.switches
    )


def vlans_and_subnets(plan: Plan) -> str:
    """Summarize the VLANs and subnets, showing consecutive ones as ranges."""
    vlans = [str(network.vlan) for network in plan.networks if network.vlan]
    subnets = subnet_ranges(network.subnet for network in plan.networks if network.subnet)
    return _join_values(
        f"VLAN {join_names(name_ranges(vlans))}" if vlans else "", join_names(subnets)
    )


def subnet_ranges(subnets: Iterable[str]) -> list[str]:
    """Collapse consecutive subnets of equal size into ranges: ``10.0.1.0/24 to 10.0.4.0/24``."""
    runs: list[list[str]] = []
    next_in_run = None
    for text in subnets:
        subnet = ip_network(text, strict=False)
        start = int(subnet.network_address)
        if (subnet.version, subnet.prefixlen, start) == next_in_run:
            runs[-1].append(text)
        else:
            runs.append([text])
        next_in_run = (subnet.version, subnet.prefixlen, start + subnet.num_addresses)
    return [run[0] if len(run) == 1 else f"{run[0]} to {run[-1]}" for run in runs]


def names_and_addresses(plan: Plan) -> str:
    """Summarize the node names and each node's address on its first network."""
    first = [node.interfaces[0].address for node in plan.nodes if node.interfaces]
    names = join_names(name_ranges(node.name for node in plan.nodes))
    addresses = join_names(name_ranges(filter(None, first)))
    return f"{names} ({addresses})" if addresses else names or NOT_SET


def witness(plan: Plan) -> str:
    """Summarize the type and location of the quorum witness."""
    settings = plan.quorum.witness
    if settings.type is None:
        return NOT_SET
    if settings.type == "none":
        return "No witness"
    volume = plan.volume_by_name.get((settings.volume or "").casefold())
    array = volume.array if volume else None
    location = array or settings.volume or settings.path
    text = f"{choice(settings.type, 'Witness.type')} witness"
    return f"{text} on {location}" if location else text


def mpio(plan: Plan) -> str:
    return "Installed" if plan.storage.mpio.enabled else "Not installed"


def storage_access(plan: Plan) -> str:
    """Summarize the MPIO DSM, the load-balancing policy and the iSCSI CHAP mode."""
    texts: list[str | None] = []
    mpio = plan.storage.mpio
    if mpio.enabled:
        dsm_names = {"microsoft": "Microsoft DSM", "vendor": "Vendor DSM"}
        texts += [dsm_names.get(mpio.dsm or "", "MPIO"), mpio.policy]
    chap_modes = {array.chap for array in plan.storage.arrays if array.chap}
    for mode in sorted(chap_modes - {"none"}):
        texts.append(f"{choice(mode, 'StorageArray.chap').lower()} CHAP")
    return _join_values(*texts)


def file_shares(plan: Plan) -> str:
    """Summarize the properties that the file server's shares must have."""
    shares = plan.storage.volumes
    return _join_values(
        "Continuously available" if any(volume.continuously_available for volume in shares) else "",
        "full control for the nodes" if any(volume.full_control for volume in shares) else "",
    )


def host_security(plan: Plan) -> str:
    host = plan.host
    exclusions = "with exclusions" if host.antivirus_exclusions else "without exclusions"
    antivirus = {True: f"antivirus {exclusions}", False: "no antivirus"}
    return _join_values(
        host.firewall and choice(host.firewall, "Host.firewall"),
        "" if host.antivirus is None else antivirus[host.antivirus],
    )


def operations(plan: Plan) -> str:
    settings = plan.operations
    days = settings.backup_interval_days
    backup = "daily backup" if days == 1 else f"backup every {number(days)} days"
    return _join_values(
        settings.updating and choice(settings.updating, "Operations.updating"), days and backup
    )


def guests(plan: Plan) -> str:
    """Summarize the assumed VM values. Those from an export are known, so they are left out."""
    assumed_paths = assumed_places(plan)
    systems = set()
    generations = set()
    vlans = set()
    for vm in plan.vms:
        if vm.guest_os and path("vms", vm.name, "guest_os") in assumed_paths:
            systems.add(vm.guest_os)
        if vm.generation and path("vms", vm.name, "generation") in assumed_paths:
            generations.add(str(vm.generation))
        for nic in vm.nics:
            if path("vms", vm.name, "nics", nic.name, "vlan") in assumed_paths:
                vlans.add(nic.vlan)

    texts = [join_names(sorted(systems), 3)]
    if generations and at_least(plan.oldest_version, "2012r2"):
        texts.append(f"generation {' and '.join(sorted(generations))}")
    texts.append(_describe_vlans(vlans))
    return _join_values(*texts) if any(texts) else "Default VM settings"


def _describe_vlans(vlans: set[int | None]) -> str:
    tagged = sorted(vlan for vlan in vlans if vlan)
    if not tagged:
        return ""
    noun = "VLANs" if len(tagged) > 1 else "VLAN"
    text = f"{noun} {join_names(map(str, tagged))}"
    if None in vlans:
        return f"{text} where specified"
    return f"{text} and untagged" if 0 in vlans else text


def edition(plan: Plan) -> str:
    return choice(plan.edition, "Plan.edition") if plan.edition else NOT_SET


def processors(plan: Plan) -> str:
    models = (node.processor for node in plan.nodes)
    return _per_node(
        f"{processor.sockets} {TIMES} {processor.cores_per_socket} cores" if processor.cores else ""
        for processor in models
    )


def memory(plan: Plan) -> str:
    return _per_node(gib(node.memory_gib) if node.memory_gib else "" for node in plan.nodes)


def nics(plan: Plan) -> str:
    return _per_node(_ports(port.speed_gbps for port in node.nics) for node in plan.nodes)


def hbas(plan: Plan) -> str:
    return _per_node(_ports(port.speed_gbps for port in node.hbas) for node in plan.nodes)


def _ports(speeds: Iterable[float | None]) -> str:
    counts = Counter(speeds).items()
    return ", ".join(
        f"{count} {TIMES} {gbps(speed)}" if speed else str(count) for speed, count in counts
    )


def drives(plan: Plan) -> str:
    return _per_node(map(_drives, plan.nodes))


def _drives(node: Node) -> str:
    return ", ".join(
        f"{drive.count} {TIMES} {tb(drive.size_gib, 2)} {choice(drive.media, 'Drive.media')}"
        for drive in node.drives
        if drive.count and drive.size_gib and drive.media
    )


def arrays(plan: Plan) -> str:
    storage_arrays = primary_arrays(plan)
    feeds = {len(array.power_feeds) for array in storage_arrays} - {0}
    has_reservations = any(array.persistent_reservations for array in storage_arrays)
    usable_gib = sum(array.usable_gib or 0 for array in storage_arrays)
    return _join_values(
        f"{gib(round(usable_gib))} usable" if usable_gib else "",
        "standby controller" if any(array.standby_controller for array in storage_arrays) else "",
        "SCSI-3 reservations" if has_reservations else "",
        pluralize(min(feeds), "power feed") if feeds else "",
    )


def server_features(plan: Plan) -> str:
    """Summarize the required TPM, Secure Boot and ECC memory of the servers."""
    tpms = sorted({node.tpm for node in plan.nodes if node.tpm not in (None, "none")})
    return _join_values(
        f"TPM {tpms[0]}" if tpms else "",
        "Secure Boot" if any(node.secure_boot for node in plan.nodes) else "",
        "ECC memory" if any(node.ecc_memory for node in plan.nodes) else "",
    )


def installation(plan: Plan) -> str:
    return choice(plan.installation, "Plan.installation") if plan.installation else NOT_SET


def networks(plan: Plan) -> str:
    return _list_names((network.name for network in plan.networks), 6)


def virtual_switches(plan: Plan) -> str:
    return _list_names(
        f"{switch.name} on {switch.via}" if switch.via else switch.name
        for switch in plan.virtual_switches
    )


def volumes(plan: Plan) -> str:
    """Summarize the Cluster Shared Volumes by size and file system."""
    shared = [volume for volume in plan.storage.volumes if volume.purpose == "csv"]
    sizes = Counter(volume.size_gib for volume in shared).items()
    systems = {
        choice(volume.file_system, "Volume.file_system") for volume in shared if volume.file_system
    }
    groups = []
    for size_gib, count in sizes:
        csvs = pluralize(count, "CSV")
        groups.append(f"{csvs} of {gib(size_gib)}" if size_gib else csvs)
    return _join_values(join_names(groups), join_names(sorted(systems)))


def virtual_disks(plan: Plan) -> str:
    disk_kinds = {(disk.format, disk.kind) for vm in plan.vms for disk in vm.disks}
    formats = sorted(
        {choice(disk_format, "VmDisk.format") for disk_format, _ in disk_kinds if disk_format}
    )
    kinds = sorted({choice(kind, "VmDisk.kind").lower() for _, kind in disk_kinds if kind})
    return _join_values(join_names(formats), join_names(kinds))


def live_migration(plan: Plan) -> str:
    """Summarize the live migration networks, authentication and performance option."""
    settings = plan.live_migration
    return _join_values(
        ", then ".join(settings.networks[:2]),
        settings.authentication and choice(settings.authentication, "LiveMigration.authentication"),
        settings.performance and choice(settings.performance, "LiveMigration.performance"),
    )


def cluster(plan: Plan) -> str:
    """Summarize the cluster name and whether its CNO is prestaged."""
    return _join_values(plan.cluster.name, "prestaged" if plan.cluster.prestaged else "")


def growth(plan: Plan) -> str:
    """Summarize the planned VM growth and the free space to keep on each volume."""
    policy = plan.capacity
    return _join_values(
        f"{growth_text(policy.growth)} growth over current requirements",
        f"{percent(policy.volume_free_percent)} free space on each volume",
    )


def vcpu_ratio(plan: Plan) -> str:
    ratio = plan.capacity.vcpus_per_core_limit
    return f"Up to {ratio:g} per physical core" if ratio else NOT_SET


def _join_values(*texts: str | float | None) -> str:
    """Join the non-empty values with commas, or return "Not set" if there are none."""
    text = ", ".join(str(value) for value in texts if value)
    if not text:
        return NOT_SET
    return text[0].upper() + text[1:] if text.islower() else text


def _list_names(names: Iterable[str], limit: int = 4) -> str:
    return join_names(names, limit) or NOT_SET


def _per_node(texts: Iterable[str]) -> str:
    """Join the distinct texts and append "per node", or return "Not set" if there are none."""
    text = join_names(filter(None, texts), 3)
    return f"{text} per node" if text else NOT_SET
