"""Builds the output of Get-ClusterReport.ps1 for a cluster that matches its plan exactly."""

import ipaddress
import json
import uuid
from itertools import cycle

from planner.engine.as_built import compare_with_cluster
from planner.engine.core.plan import at_least
from planner.engine.core.workload.vms import split_by_volume
from planner.engine.documents.build_steps.workload.vm_data import PRIORITIES, vm_names
from planner.engine.importers.cluster_report import read_cluster_report
from planner.engine.schema.fields import normalize_wwn

GIB = 1 << 30
BUILDS = {"2012r2": 9600, "2016": 14393, "2019": 17763, "2022": 20348, "2025": 26100}
LEVELS = {"2012r2": 8, "2016": 9, "2019": 10, "2022": 11, "2025": 12}
EDITIONS = {
    "standard": "ServerStandard",
    "datacenter_azure": "ServerTurbine",
    "hyper_v_server": "ServerHyperCore",
}
ROLES = {"none": "None", "cluster_only": "Cluster", "cluster_and_client": "ClusterAndClient"}
WITNESSES = {"disk": "Physical Disk", "disk_only": "Physical Disk", "cloud": "Cloud Witness"}
RDMA = {"iwarp": "1", "infiniband": "2", "roce": "3", "roce_v2": "4"}
CHAP = {"one_way": "ONEWAYCHAP", "mutual": "MUTUALCHAP"}
DUMPS = {"complete": 1, "active": 1, "kernel": 2, "small": 3, "automatic": 7}
PLANS = {"balanced": "381b4222-f694-41f0-9685-ff5bb260df2e"}
HIGH_PERFORMANCE = "8c5e7fda-e8bf-4a96-9a85-a6e23a8c635c"
POLICIES = (
    "Fail Over Only",
    "Round Robin",
    "Round Robin with Subset",
    "Least Queue Depth",
    "Weighted Paths",
    "Least Blocks",
    "Vendor Specific",
)


def guid(text):
    return str(uuid.uuid5(uuid.NAMESPACE_DNS, text))


def report_of(plan, at="2026-05-20T14:03:11Z"):
    """Return the report that Get-ClusterReport.ps1 would write for a cluster built as planned.

    The report consists of plain dicts and lists that a test can modify. ``at`` is the time it was
    collected.
    """
    return {
        "format": "cluster-report/1",
        "collected": {"at": at, "version": "1.0", "vm_names": True},
        "cluster": {"problems": [], "absent": [], **_cluster(plan)},
        "nodes": [_node(plan, node, index == 0) for index, node in enumerate(plan.nodes)],
    }


def report_bytes(plan, **more):
    return json.dumps(report_of(plan, **more)).encode()


def parsed(report):
    return read_cluster_report(json.dumps(report).encode())


def rows(report, command):
    """Return what ``command`` returned on all nodes, for a test to modify."""
    return [each for node in report["nodes"] for each in node[command]]


def differences(plan, report):
    """Return the texts of all deviations, new findings and values that could not be read."""
    result = compare_with_cluster(plan, parsed(report))
    return [each.text for each in (*result.deviations, *result.found, *result.not_read)]


def _used(plan):
    """Return the networks that the cluster sees: those with a subnet and a connected node."""
    return [n for n in plan.networks if n.subnet and plan.connections_by_network[n.name.casefold()]]


def _cluster(plan):
    properties, witness = plan.cluster.properties, plan.quorum.witness
    oldest = plan.oldest_version
    used = _used(plan)
    live = [n for n in used if n.name in plan.live_migration.networks]
    place = witness.volume or witness.path or ("Cloud Witness" if witness.type == "cloud" else None)
    core = [
        {
            "Name": f"IP {each.address}",
            "ResourceType": "IP Address",
            "IsCoreResource": True,
            "Get-ClusterParameter": {"EnableDhcp": 0, "Address": each.address},
        }
        for each in plan.cluster.addresses
        if each.address
    ]
    if plan.cluster.addressing == "dhcp":
        core = [
            {
                "Name": "IP",
                "ResourceType": "IP Address",
                "IsCoreResource": True,
                "Get-ClusterParameter": {"EnableDhcp": 1},
            }
        ]
    if plan.cluster.addressing == "distributed":
        core = [
            {
                "Name": "Name",
                "ResourceType": "Distributed Network Name",
                "IsCoreResource": True,
                "State": "Online",
            }
        ]
    disks = [
        v
        for v in plan.volumes_on("iscsi", "fibre_channel", "sas")
        if v.purpose in ("witness", "disk")
    ]
    shared = [v for v in plan.storage.volumes if v.purpose == "csv" and plan.storage_of(v) != "smb"]
    everybody = [node.name for node in plan.nodes]
    available = [vm for vm in plan.vms if vm.highly_available]
    named = {vm.name.casefold(): vm for vm in available}
    groups = {}
    for vm in available:
        if vm.anti_affinity:
            groups.setdefault(vm.anti_affinity, []).extend(vm_names(vm))
    return {
        "Get-Cluster": {
            "Name": plan.cluster.name or "CLUSTER",
            "Domain": plan.directory.domain,
            "AdministrativeAccessPoint": "Dns"
            if plan.directory.mode == "ad_detached"
            else "ActiveDirectoryAndDns",
            "ClusterFunctionalLevel": LEVELS[plan.cluster.upgrade_from or oldest],
            "BlockCacheSize": properties.csv_cache_mib
            if properties.csv_cache_mib is not None
            else 0,
            "DynamicQuorum": int(plan.quorum.dynamic_quorum is not False),
            "SameSubnetDelay": properties.same_subnet_delay_ms or 1000,
            "SameSubnetThreshold": properties.same_subnet_threshold or 10,
            "CrossSubnetDelay": properties.cross_subnet_delay_ms or 1000,
            "CrossSubnetThreshold": properties.cross_subnet_threshold or 20,
            "ClusterEnforcedAntiAffinity": int(bool(properties.enforced_anti_affinity)),
            "S2DEnabled": int(plan.storage.type == "storage_spaces_direct"),
        },
        "Get-ClusterNode": [
            {
                "Name": node.name,
                "State": "Up",
                "NodeWeight": int(node.name not in plan.quorum.no_vote),
                "BuildNumber": BUILDS[plan.version_of(node)],
            }
            for node in plan.nodes
        ],
        "Get-ClusterNetwork": [_network(each) for each in used],
        "Get-ClusterQuorum": {
            "QuorumType": "DiskOnly" if witness.type == "disk_only" else "Majority",
            "QuorumResource": place if witness.type not in (None, "none") else None,
        },
        "Get-ClusterResource": [
            *core,
            *(
                {
                    "Name": v.name,
                    "ResourceType": "Physical Disk",
                    "OwnerGroup": "Available Storage",
                    "State": "Online",
                    "Get-ClusterParameter": {"DiskIdGuid": f"{{{guid(v.name)}}}"},
                }
                for v in disks
            ),
            *(
                [
                    {
                        "Name": place,
                        "State": "Online",
                        "ResourceType": WITNESSES.get(witness.type, "File Share Witness"),
                        "Get-ClusterParameter": {"SharePath": witness.path},
                    }
                ]
                if place and witness.volume is None
                else []
            ),
        ],
        "Get-ClusterResourceType": {
            "Name": "Virtual Machine",
            **(
                {"MigrationExcludeNetworks": ";".join(guid(n.name) for n in used if n not in live)}
                if live
                else {}
            ),
        },
        "Get-ClusterGroup": [
            {
                "Name": name,
                "GroupType": "VirtualMachine",
                "State": "Online",
                "VmID": guid(name),
                "Priority": PRIORITIES[vm.priority or "medium"],
                "PossibleOwners": list(vm.owners) or everybody,
                "AntiAffinityClassNames": [vm.anti_affinity]
                if vm.anti_affinity and not at_least(oldest, "2022")
                else [],
            }
            for vm in available
            for name in vm_names(vm)
        ],
        "Get-ClusterAffinityRule": [
            {"Name": name, "RuleType": "DifferentNode", "Enabled": 1, "Groups": members}
            | {"SoftAntiAffinity": int(not properties.enforced_anti_affinity)}
            for name, members in (groups.items() if at_least(oldest, "2022") else ())
        ],
        "Get-ClusterGroupSet": [
            {
                "Name": vm.name,
                "GroupNames": list(vm_names(vm)),
                "ProviderNames": [
                    named[each.casefold()].name
                    for each in vm.depends_on
                    if each.casefold() in named
                ],
            }
            for vm in available
        ]
        if at_least(oldest, "2016")
        else None,
        "Get-ClusterSharedVolume": [
            {
                "Name": v.name,
                "FriendlyVolumeName": f"C:\\ClusterStorage\\{v.name}",
                "State": "Online",
                "Partition.Name": f"\\\\?\\Volume{{{guid(v.name)}}}\\",
                "Partition.Size": int((v.size_gib or 1) * GIB) - 16 * 1024 * 1024,
            }
            for v in shared
        ],
        "Get-VirtualDisk": [],
    }


def _network(network):
    subnet = ipaddress.ip_network(network.subnet)
    if subnet.version == 6:
        address = {
            "Address": "",
            "AddressMask": "",
            "Ipv6Addresses": [str(subnet.network_address)],
            "Ipv6PrefixLengths": [subnet.prefixlen],
        }
    else:
        address = {"Address": str(subnet.network_address), "AddressMask": str(subnet.netmask)}
    return {
        "Name": network.name,
        "Id": guid(network.name),
        **address,
        "Role": ROLES[network.cluster_use or "cluster_and_client"],
        "State": "Up",
    }


def _node(plan, node, owns_cluster):
    host, cpu, s2d = plan.host, node.processor, plan.storage.type == "storage_spaces_direct"
    cores = cpu.cores_per_socket or 8
    memory = node.memory_gib or 64
    adapters, addresses, settings, bindings, virtual = [], [], [], [], []
    for nic in node.nics:
        adapters.append(
            {
                "Name": nic.name,
                "InterfaceDescription": nic.model or "Adapter",
                "InterfaceGuid": f"{{{guid(node.name + nic.name)}}}",
                "MacAddress": "00-15-5D-00-00-01",
                "Status": "Up",
                "Speed": int((nic.speed_gbps or 10) * 10**9),
                "HardwareInterface": True,
                "DriverVersionString": nic.driver or "1.0",
            }
        )
    dns, registered, routes, properties = [], [], [], []
    for each in plan.connections_by_node[node.name.casefold()]:
        network, alias = each.network, each.interface.via
        if each.virtual_switch is not None:
            alias = f"vEthernet ({network.name})"
            device = f"{{{guid(node.name + alias)}}}"
            adapters.append(
                {"Name": alias, "InterfaceGuid": device, "Status": "Up", "HardwareInterface": False}
            )
            virtual.append(
                {
                    "Name": network.name,
                    "SwitchName": each.virtual_switch.name,
                    "DeviceId": device,
                    "BandwidthSetting.MinimumBandwidthWeight": network.bandwidth_weight or 0,
                    "VlanSetting.OperationMode": "Access" if network.vlan else "Untagged",
                    "VlanSetting.AccessVlanId": network.vlan or 0,
                }
            )
        if network.subnet:
            own = each.interface.address or str(ipaddress.ip_network(network.subnet)[9])
            addresses.append({"InterfaceAlias": alias, "IPAddress": own})
        version = ipaddress.ip_network(network.subnet).version if network.subnet else 4
        settings.append(
            {
                "InterfaceAlias": alias,
                "AddressFamily": f"IPv{version}",
                "NlMtu": network.mtu or 1500,
                "Dhcp": "Enabled" if network.dhcp else "Disabled",
                "AutomaticMetric": "Enabled" if network.metric is None else "Disabled",
                "InterfaceMetric": network.metric,
            }
        )
        registered.append(
            {
                "InterfaceAlias": alias,
                "RegisterThisConnectionsAddress": bool(network.dns_registration),
            }
        )
        if network.dns_servers:
            dns.append({"InterfaceAlias": alias, "ServerAddresses": list(network.dns_servers)})
        if network.gateway:
            routes.append({"InterfaceAlias": alias, "NextHop": network.gateway})
        for component in ("ms_msclient", "ms_server"):
            bindings.append(
                {"Name": alias, "ComponentID": component, "Enabled": host.smb_bindings is not False}
            )
    if owns_cluster:
        addresses += [
            {"InterfaceAlias": "vEthernet (Management)", "IPAddress": each.address}
            for each in plan.cluster.addresses
            if each.address
        ]
    return {
        "name": node.name,
        "problems": [],
        "absent": [],
        "Win32_ComputerSystem": {
            "Manufacturer": f"{node.vendor or 'Maker'} Inc.",
            "Model": node.model or "Server",
            "PartOfDomain": plan.directory.mode != "workgroup",
            "Domain": plan.domain_of(node),
            "DomainRole": 5 if host.domain_controller_role else 3,
            "HypervisorPresent": True,
        },
        "Win32_BIOS": {
            "SMBIOSBIOSVersion": (node.firmware or "1.0").split()[-1],
            "SerialNumber": node.serial or f"S-{node.name}",
        },
        "Win32_Processor": [
            {
                "Manufacturer": "AuthenticAMD" if cpu.vendor == "amd" else "GenuineIntel",
                "Name": cpu.model or "Processor 1",
                "NumberOfCores": cores,
                "NumberOfLogicalProcessors": cores * (cpu.threads_per_core or 2),
            }
        ]
        * (cpu.sockets or 2),
        "Win32_PhysicalMemory": [
            {
                "Capacity": int(memory / 4 * GIB),
                "DataWidth": 64,
                "TotalWidth": 64 if node.ecc_memory is False else 72,
            }
        ]
        * 4,
        "Win32_Tpm": None
        if node.tpm == "none"
        else {"SpecVersion": f"{node.tpm or '2.0'}, 0, 1.59"},
        "Confirm-SecureBootUEFI": node.secure_boot is not False,
        "Win32_OperatingSystem": {"SystemDrive": host.system_drive or "C:"},
        "CurrentVersion": {
            "EditionID": EDITIONS.get(plan.edition_of(node), "ServerDatacenter"),
            "InstallationType": "Server"
            if plan.installation_of(node) == "desktop_experience"
            else "Server Core",
            "CurrentBuild": str(BUILDS[plan.version_of(node)]),
            "UBR": 4000,
        },
        "Get-WindowsFeature": [
            "Hyper-V",
            "Failover-Clustering",
            *(["Multipath-IO"] if plan.storage.mpio.enabled else []),
        ],
        "TimeZoneInformation": {"TimeZoneKeyName": host.time_zone or "UTC"},
        "Get-WinSystemLocale": host.locale or "en-US",
        "W32Time": {"Type": "NT5DS"}
        if "domain" in (host.time_source or "domain").casefold()
        else {"Type": "NTP", "NtpServer": f"{host.time_source},0x8"},
        "CrashControl": {
            "CrashDumpEnabled": DUMPS[host.memory_dump or "automatic"],
            **({"FilterPages": 1} if host.memory_dump == "active" else {}),
        },
        "MountMgr": {"NoAutoMount": 1} if host.automount is False else {},
        "NTLM": {"RestrictSendingNTLMTraffic": 2} if host.ntlm_blocked else {},
        "Win32_PowerPlan": f"PowerPlan\\{{{PLANS.get(host.power_plan, HIGH_PERFORMANCE)}}}",
        "Win32_DeviceGuard": {"SecurityServicesRunning": [1] if host.credential_guard else [0]},
        "Win32_Service": [
            {
                "Name": "RemoteRegistry",
                "StartMode": "Disabled" if host.remote_registry is False else "Auto",
                "State": "Stopped",
            },
            {"Name": "WinDefend", "StartMode": "Auto", "State": "Running"},
        ],
        "Get-NetFirewallProfile": [
            {"Name": "Domain", "Enabled": str(host.firewall in (None, "windows"))}
        ],
        "Get-NetAdapter": adapters,
        "Get-NetAdapterHardwareInfo": [],
        "Get-NetAdapterAdvancedProperty": [
            *properties,
            *(
                {
                    "Name": nic.name,
                    "RegistryKeyword": "*NetworkDirectTechnology",
                    "RegistryValue": [RDMA[nic.rdma]],
                }
                for nic in node.nics
                if nic.rdma in RDMA
            ),
        ],
        "Get-NetAdapterRdma": [
            {"Name": nic.name, "Enabled": nic.rdma in RDMA} for nic in node.nics
        ],
        "Get-NetAdapterSriov": [
            {"Name": nic.name, "Enabled": bool(nic.sr_iov)} for nic in node.nics
        ],
        "Get-NetAdapterBinding": bindings,
        "Get-NetIPAddress": addresses,
        "Get-NetIPInterface": settings,
        "Get-NetRoute": routes,
        "Get-DnsClientServerAddress": dns,
        "Get-DnsClient": registered,
        **_teams(plan, node),
        **_disks(plan, node, s2d),
        "Get-VMHost": {
            "VirtualMachinePath": host.vm_path,
            "MaximumVirtualMachineMigrations": plan.live_migration.simultaneous or 2,
            "VirtualMachineMigrationAuthenticationType": "CredSSP"
            if plan.live_migration.authentication == "credssp"
            else "Kerberos",
            "VirtualMachineMigrationPerformanceOption": (
                plan.live_migration.performance or "Compression"
            ).upper(),
        },
        "Get-VMHostNumaNode": [{"NodeId": index} for index in range(node.numa_nodes or 2)],
        "Get-VMNetworkAdapter -ManagementOS": virtual,
        "Get-VMSan": [
            {
                "Name": san.name,
                "PortAddress": [
                    (hba.wwpn or guid(node.name + hba.name)).replace(":", "").upper()
                    for hba in node.hbas
                    if hba.virtual_san == san.name
                ],
            }
            for san in plan.virtual_sans
        ],
        "Get-VM": _vms(plan, node),
    }


def _teams(plan, node):
    switches, teams = [], [team for team in plan.teams if team.kind == "lbfo"]
    for switch in plan.virtual_switches:
        nics, team, _ = plan.nics_below(node, switch.name)
        embedded = team is not None and team.kind == "set"
        uplinks = [nic.name for nic in nics] if embedded or team is None else [team.name]
        switches.append(
            {
                "Name": switch.name,
                "SwitchType": (switch.type or "external").capitalize(),
                "AllowManagementOS": switch.allow_management_os is not False,
                "EmbeddedTeamingEnabled": embedded,
                "NetAdapterInterfaceGuid": [guid(node.name + each) for each in uplinks],
                "BandwidthReservationMode": (switch.bandwidth_mode or "absolute").capitalize(),
                "IovEnabled": bool(switch.sr_iov),
            }
        )
    balancing = {"dynamic": "Dynamic", "hyper_v_port": "HyperVPort", None: "HyperVPort"}
    modes = {"static": "Static", "lacp": "Lacp"}
    return {
        "Get-VMSwitch": switches,
        "Get-VMSwitchTeam": [
            {"Name": s.name, "LoadBalancingAlgorithm": balancing[s.load_balancing]}
            for s, seen in zip(plan.virtual_switches, switches, strict=True)
            if seen["EmbeddedTeamingEnabled"]
        ],
        "Get-NetLbfoTeam": [
            {
                "Name": team.name,
                "Members": [nic.name for nic in node.nics if nic.team == team.name],
                "TeamingMode": modes.get(team.mode, "SwitchIndependent"),
            }
            for team in teams
        ],
        "Get-NetLbfoTeamNic": [
            {"Name": team.name, "Team": team.name, "VlanID": None} for team in teams
        ],
    }


def _disks(plan, node, s2d):
    sessions = []
    for each in plan.connections_by_node[node.name.casefold()]:
        for array in plan.arrays_of("iscsi"):
            sessions += [
                {
                    "TargetNodeAddress": array.target or "iqn.target",
                    "IsConnected": True,
                    "IsPersistent": True,
                    "AuthenticationType": CHAP.get(array.chap, "NONE"),
                    "Get-IscsiConnection": [{"TargetAddress": port.address}],
                }
                for port in array.ports
                if port.address and port.network == each.network.name
            ]
    block = plan.volumes_on("iscsi", "fibre_channel", "sas")
    bus = {"iscsi": "iSCSI", "fibre_channel": "Fibre Channel", "sas": "SAS"}
    types = {
        "nvme": ("SSD", "NVMe"),
        "ssd": ("SSD", "SAS"),
        "hdd": ("HDD", "SAS"),
        "pmem": ("SCM", "SCM"),
        None: ("SSD", "SAS"),
    }
    policy = plan.storage.mpio.policy
    return {
        "Get-Disk": [
            {
                "Number": 0,
                "SerialNumber": "BOOT",
                "IsBoot": True,
                "IsClustered": False,
                "BusType": "SATA",
                "Size": 480 * GIB,
            },
            *(
                {
                    "Number": index,
                    "Guid": f"{{{guid(v.name)}}}",
                    "Size": int((v.size_gib or 1) * GIB),
                    "BusType": bus[plan.storage_of(v)],
                    "IsClustered": True,
                    "PartitionStyle": (v.partition_style or "gpt").upper(),
                }
                for index, v in enumerate(block, 1)
            ),
        ],
        "Get-Volume": [
            {
                "Path": f"\\\\?\\Volume{{{guid(v.name)}}}\\",
                "FileSystemType": f"CSVFS_{(v.file_system or 'ntfs').upper()}",
                "AllocationUnitSize": (v.allocation_unit_kib or 4) * 1024,
            }
            for v in plan.storage.volumes
        ],
        "Get-PhysicalDisk": [
            {
                "SerialNumber": f"{node.name}-{drive.name}-{index}",
                "MediaType": types[drive.media][0],
                "BusType": types[drive.media][1],
                "Size": int((drive.size_gib or 1) * GIB),
                "Usage": "Journal" if drive.role == "cache" else "Auto-Select",
                "HealthStatus": "Healthy",
            }
            for drive in node.drives
            for index in range(drive.count or 0)
        ],
        "Get-InitiatorPort": [
            *(
                [
                    {
                        "ConnectionType": "iSCSI",
                        "NodeAddress": node.iscsi_initiator
                        or f"iqn.1991-05.com.microsoft:{node.name.lower()}",
                    }
                ]
            ),
            *(
                {
                    "ConnectionType": "Fibre Channel",
                    "OperationalStatus": "Operational",
                    "PortAddress": (
                        normalize_wwn(hba.wwpn) if hba.wwpn else guid(node.name + hba.name)[:16]
                    )
                    .replace(":", "")
                    .upper(),
                    "NodeAddress": (hba.wwnn or "").replace(":", "").upper(),
                }
                for hba in node.hbas
                if hba.kind in (None, "fibre_channel", "fcoe")
            ),
        ],
        "Get-IscsiSession": sessions,
        "MPIO_DISK_INFO": [
            {
                "SerialNumber": "1",
                "NumberPaths": 4,
                "DsmName": "Vendor" if plan.storage.mpio.dsm == "vendor" else "Microsoft DSM",
            }
        ]
        if plan.storage.mpio.enabled
        else None,
        "DSM_QueryLBPolicy_V2": [{"LoadBalancePolicy": POLICIES.index(policy) + 1}]
        if policy in POLICIES
        else None,
    }


def _vms(plan, node):
    """Return the report entries of the node's VMs, assigning VMs to nodes round-robin."""
    names = [pair for vm in plan.vms for pair in zip(vm_names(vm), cycle(split_by_volume(vm)))]
    nodes = [each.name for each in plan.nodes]
    return [
        _vm(plan, name, vm)
        for index, (name, vm) in enumerate(names)
        if nodes[index % len(nodes)] == node.name
    ]


def _vm(plan, name, vm):
    bounds = vm.dynamic_memory
    return {
        "Name": name,
        "Id": guid(name),
        "State": "Running",
        "Generation": vm.generation or 2,
        "IsClustered": vm.highly_available,
        "ProcessorCount": vm.vcpus or 1,
        "DynamicMemoryEnabled": bounds is not None,
        "MemoryStartup": int((vm.memory_gib or 1) * GIB),
        "MemoryMinimum": int(((bounds and bounds.minimum_gib) or 0.5) * GIB),
        "MemoryMaximum": int(((bounds and bounds.maximum_gib) or 1024) * GIB),
        "OSName": vm.guest_os,
        "Get-VMProcessor": {
            "CompatibilityForMigrationEnabled": bool(plan.live_migration.processor_compatibility)
        },
        "Get-VMSecurity": {"TpmEnabled": bool(vm.virtual_tpm)},
        "Get-VMHardDiskDrive": [
            _disk(plan, name, index, disk) for index, disk in enumerate(vm.disks, 1)
        ],
        "Get-VMNetworkAdapter": [
            {
                "Name": nic.name,
                "SwitchName": nic.virtual_switch,
                "IovWeight": 100 if nic.sr_iov else 0,
                "VlanSetting.OperationMode": "Access" if nic.vlan else "Untagged",
                "VlanSetting.AccessVlanId": nic.vlan or 0,
                "IPAddresses": [nic.address] if nic.address else [],
            }
            for nic in vm.nics
        ],
        "Get-VMFibreChannelHba": [
            {
                "SanName": hba.virtual_san,
                "WorldWidePortNameSetA": hba.wwpn_a,
                "WorldWidePortNameSetB": hba.wwpn_b,
            }
            for hba in vm.hbas
        ],
    }


def _disk(plan, name, index, disk):
    volume = plan.volume_by_name.get((disk.volume or "").casefold())
    if disk.format == "pass_through":
        block = plan.volumes_on("iscsi", "fibre_channel", "sas")
        return {"DiskNumber": block.index(volume) + 1 if volume in block else 99}
    if volume is not None and plan.storage_of(volume) == "smb":
        folder = f"\\\\{volume.array}\\{volume.name}"
    else:
        own = plan.host.vm_path or "C:\\ClusterStorage\\Volume1"
        folder = f"C:\\ClusterStorage\\{volume.name}" if volume else own
    kind = (disk.kind or "dynamic").capitalize()
    return {
        "Path": f"{folder}\\{name}\\{disk.name}.vhdx",
        "DiskNumber": None,
        "Checkpoints": 0,
        "VhdFormat": (disk.format or "vhdx").upper(),
        "VhdType": kind,
        "Size": int((disk.size_gib or 1) * GIB),
    }
