"""Build steps for validation, cluster creation and the cluster networks."""

from collections.abc import Iterable, Iterator, Sequence

from planner.engine.analysis.capacity.storage_pool import drive_roles
from planner.engine.analysis.fault_domains import (
    fault_domains,
    pool_domains,
    why_not_chassis,
    why_not_racks,
)
from planner.engine.analysis.preferred_site import preferred_site
from planner.engine.analysis.resiliency import FOR_TWO_SERVERS
from planner.engine.core.plan import Plan, at_least
from planner.engine.documents.build_steps.command_line import (
    OMIT,
    ON,
    Code,
    Switch,
    command,
    literal,
)
from planner.engine.documents.build_steps.data_file import (
    cache_models,
    cluster_data,
    fault_domain_data,
    heartbeat_data,
    network_data,
    validation_data,
)
from planner.engine.documents.build_steps.data_values import entries
from planner.engine.documents.build_steps.model import Step, once, run
from planner.engine.documents.build_steps.name_lists import awaits_nodes, every_node
from planner.engine.documents.build_steps.networks.network_atc import intent_steps
from planner.engine.documents.build_steps.plan_terms import (
    cluster_manager,
    is_2008r2,
    uses_s2d,
    uses_storage_replica,
)
from planner.engine.documents.build_steps.repetition import Variable, for_each, per_item
from planner.engine.documents.build_steps.storage.arrays import grant_cluster_access
from planner.engine.documents.content.steps import Caution
from planner.engine.schema import Network

FACTORY_ADDRESS = (
    "Keep the factory-assigned MAC address on at least one NIC in each node. The cluster derives "
    "the MAC address of its own virtual adapter from it."
)
REPORTS = Code(r'"$env:SystemRoot\Cluster\Reports"')
ASK_CREDENTIALS = "$account = Get-Credential"
# The parameter is not printed, because early releases of the workgroup cmdlets lack it.
AUTHENTICATION_NOTE = "If the cmdlet prompts for AuthenticationMethod, enter NoCertificates."


def unused_adapters(plan: Plan) -> str:
    return (
        f"On {every_node(plan, 'each node')}, disable unused ports, and the BMC's USB NIC unless "
        "vendor software needs it."
    )


def validation_result(plan: Plan) -> str:
    """Return what the validation report of a correctly built cluster shows."""
    if uses_storage_replica(plan):
        return (
            "No test fails, except for storage errors about disks that only one site can access, "
            "which are expected with Storage Replica."
        )
    return "No test fails, and every warning is explained."


def validation_commands(plan: Plan, *, cluster_exists: bool) -> Iterator[str]:
    tests = validation_data(plan, cluster_exists=cluster_exists)
    if is_2008r2(plan):
        yield "Import-Module FailoverClusters"
    if has_workgroup_cmdlets(plan):
        yield ASK_CREDENTIALS
    yield command(
        "Test-WorkgroupCluster" if has_workgroup_cmdlets(plan) else "Test-Cluster",
        Node=[node.name for node in plan.nodes],
        Credentials=_credentials(plan),
        Include=tests.get("Include", OMIT),
        Ignore=tests.get("Ignore", OMIT) if at_least(plan.oldest_version, "2016") else OMIT,
        Destination=REPORTS if has_workgroup_cmdlets(plan) else OMIT,
    )


def validation(plan: Plan) -> Iterator[Step]:
    """Yield the cluster validation that Microsoft Support requires."""
    action = "Validate the nodes, and save the report."
    if has_workgroup_cmdlets(plan):
        action += f" {AUTHENTICATION_NOTE}"
    yield once(
        "Run cluster validation",
        key="validate-configuration",
        script="Validate-cluster.ps1",
        how=(unused_adapters(plan), action),
        before_script=unused_adapters(plan),
        commands=validation_commands(plan, cluster_exists=False),
        expected=validation_result(plan),
    )


def has_workgroup_cmdlets(plan: Plan) -> bool:
    return plan.directory.mode == "workgroup" and at_least(plan.oldest_version, "2025")


def _credentials(plan: Plan) -> Code | Switch:
    """Return the argument that gives the workgroup cmdlets one credential for each node."""
    return Code(f"(@($account) * {len(plan.nodes)})") if has_workgroup_cmdlets(plan) else OMIT


def create(plan: Plan) -> Iterator[Step]:
    yield _create_cluster(plan)
    if plan.directory.mode == "domain" and plan.has_storage("smb") and not is_2008r2(plan):
        yield grant_cluster_access(plan)
    yield from intent_steps(plan)
    yield from define_fault_domains(plan)
    if uses_s2d(plan):
        yield from _s2d_steps(plan)


def _s2d_steps(plan: Plan) -> Iterator[Step]:
    has_cache = any(drive_roles(node).cache for node in plan.nodes)
    expected = "The storage pool is healthy and contains the drives from every node."
    if has_cache:
        expected += " Get-PhysicalDisk shows the cache drives with the usage Journal."
    model_check = (
        "Check that the cache drive model in cluster.psd1 matches the model that "
        "Get-PhysicalDisk reports."
    )
    yield once(
        "Enable Storage Spaces Direct",
        key="enable-s2d",
        script="Enable-Storage-Spaces-Direct.ps1",
        automatic=not cache_models(plan),
        before_script=model_check if cache_models(plan) else "",
        how=_pool_notes(plan),
        commands=(
            command(
                "Enable-ClusterStorageSpacesDirect", CacheDeviceModel=cache_models(plan) or OMIT
            ),
        ),
        expected=expected + _pool_awareness(plan),
    )
    has_nested_volumes = any(
        volume.resiliency in FOR_TWO_SERVERS for volume in plan.storage.volumes
    )
    if has_nested_volumes and has_cache and at_least(plan.oldest_version, "2019"):
        setting = command(
            "Set-StorageHealthSetting",
            Name="System.Storage.NestedResiliency.DisableWriteCacheOnNodeDown.Enabled",
            Value="True",
        )
        yield once(
            "Disable write caching while a node is down",
            key="protect-write-cache",
            how=Caution(
                "Windows turns off write caching after a node has been down for 30 minutes, "
                "which makes writes slower. Until the cache has then been written to the "
                "capacity drives, a cache drive failure in the other node takes the volumes "
                "offline and can cause data loss."
            ),
            commands=(f"Get-StorageSubSystem Cluster* | {setting}",),
            expected="Get-StorageHealthSetting shows the value True for this setting.",
        )


def _create_cluster(plan: Plan) -> Step:
    data = cluster_data(plan)
    version = plan.oldest_version
    is_detached = "WithoutComputerObject" in data and at_least(version, "2012r2")
    is_distributed = "Distributed" in data and at_least(version, "2019")
    # A static address that is not known yet is None, and is printed as a placeholder.
    needs_static_address = data["Addresses"] != []
    call = command(
        "New-WorkgroupCluster" if has_workgroup_cmdlets(plan) else "New-Cluster",
        Name=data["Name"],
        Node=[node.name for node in plan.nodes],
        Credentials=_credentials(plan),
        StaticAddress=data["Addresses"] if needs_static_address else OMIT,
        IgnoreNetwork=data.get("IgnoreNetworks", OMIT),
        AdministrativeAccessPoint="Dns" if is_detached else OMIT,
        ManagementPointNetworkType="Distributed" if is_distributed else OMIT,
        NoStorage=ON,
    )
    mac_note = "" if at_least(version, "2016") else FACTORY_ADDRESS
    return once(
        "Create the cluster",
        key="create-cluster",
        script="Create-cluster.ps1",
        automatic=True,
        before_script=mac_note,
        how=(mac_note, AUTHENTICATION_NOTE if has_workgroup_cmdlets(plan) else ""),
        commands=(ASK_CREDENTIALS, call) if has_workgroup_cmdlets(plan) else (call,),
        verify="Get-ClusterNode",
        expected=f"shows {every_node(plan)} as Up.",
    )


def define_fault_domains(plan: Plan, *, existing: Plan | None = None) -> Iterator[Step]:
    """Yield the step that places the nodes, and creates what the ``existing`` cluster lacks."""
    domains = fault_domains(plan)
    if not domains:
        return
    site = preferred_site(plan) if domains.kind == "site" else None
    commands = []
    defined = (
        [domain["Name"] for domain in entries(fault_domain_data(existing))] if existing else []
    )
    for domain in entries(fault_domain_data(plan)):
        if domain["Name"] not in defined:
            commands.append(
                command(
                    "New-ClusterFaultDomain", Name=domain["Name"], FaultDomainType=domain["Type"]
                )
            )
        commands += for_each(
            "node",
            domain["Nodes"],
            command("Set-ClusterFaultDomain -Name $node", FaultDomain=domain["Name"]),
        )
    nodes = f"each of {every_node(plan)}" if awaits_nodes(plan) else "every node"
    if site:
        commands.append(f"(Get-Cluster).PreferredSite = {literal(site.name, 'site')}")
    yield once(
        "Define the fault domains",
        key="set-fault-domains",
        script="Set-fault-domains.ps1",
        automatic=True,
        commands=commands,
        verify="Get-ClusterFaultDomain",
        expected=f"lists {nodes} under its {domains.kind}.",
    )


def _pool_notes(plan: Plan) -> Iterator[str]:
    """Yield the notes to read before enabling Storage Spaces Direct."""
    if cache_models(plan):
        yield (
            "First check that the cache drive model matches the model that Get-PhysicalDisk "
            "reports. If it differs, correct it in the command or in cluster.psd1."
        )
    for enclosures, reason in (("racks", why_not_racks(plan)), ("chassis", why_not_chassis(plan))):
        if reason and not fault_domains(plan):
            yield f"Do not define the {enclosures} as fault domains, because {reason}."


def _pool_awareness(plan: Plan) -> str:
    """Return a sentence on the fault domains that the pool must have adopted, if there are any."""
    domains = fault_domains(plan)
    if domains is None or not pool_domains(plan):
        return ""
    return f" Get-StoragePool shows FaultDomainAwarenessDefault as Storage{domains.kind.title()}."


def networks(plan: Plan) -> Iterator[Step]:
    """Yield the step that configures the cluster networks and the heartbeat."""
    # Windows Server 2008 R2 stores the live migration networks with the VMs, which come later.
    migration_networks = () if is_2008r2(plan) else plan.live_migration.networks
    connected_networks = [
        network for network in plan.networks if plan.connections_by_network[network.name.casefold()]
    ]
    needs_manual_order = len(migration_networks) > 1
    order = (
        f"In {cluster_manager(plan)}, open Networks > Live Migration Settings and set the order: "
        f"{', then '.join(migration_networks)}."
    )
    yield once(
        "Configure the cluster networks",
        key="configure-cluster-networks",
        script="Set-cluster-networks.ps1",
        automatic=not needs_manual_order,
        how=(
            run(*_network_commands(plan, connected_networks, migration_networks)),
            order if needs_manual_order else "",
        ),
        verify="Get-ClusterNetworkInterface",
        expected="shows every interface as Up.",
    )


def network_role_commands(plan: Plan, cluster_networks: Iterable[Network]) -> Iterator[str]:
    def configure(network: Network, var: Variable) -> Iterator[str]:
        data = network_data(plan, network)
        subnet = literal(var("subnet", data["Start"]), "subnet address")
        is_ipv6 = ":" in (network.subnet or "")
        test = f"$_.IPv6Addresses -contains {subnet}" if is_ipv6 else f"$_.Address -eq {subnet}"
        yield f"$network = Get-ClusterNetwork | Where-Object {{ {test} }}"
        name = literal(var("name", data["Name"]), "name")
        role = literal(var("role", data["Role"]), "role")
        yield f"$network.Name = {name}; $network.Role = {role}"

    return per_item("SetNetwork", cluster_networks, configure)


def _network_commands(
    plan: Plan, connected_networks: list[Network], migration_networks: Sequence[str]
) -> Iterator[str]:
    yield from network_role_commands(plan, connected_networks)
    if migration_networks:
        allowed = literal(migration_networks, "network")
        yield f"$others = Get-ClusterNetwork | Where-Object {{ $_.Name -notin {allowed} }}"
        yield (
            "Get-ClusterResourceType -Name 'Virtual Machine' | Set-ClusterParameter -Name "
            "MigrationExcludeNetworks -Value ($others.Id -join ';')"
        )
    yield from (f"(Get-Cluster).{key} = {value}" for key, value in heartbeat_data(plan).items())
