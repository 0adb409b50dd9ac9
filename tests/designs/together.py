"""Valid sample designs with mixed Windows versions, mixed storage types, or VMs on SMB shares."""

from dataclasses import replace

from planner.engine.schema import Node, Quorum, Storage, Volume, Witness
from tests.designs import converged, fabrics, parts as p, pools, workload


def upgrading_2019():
    """Return a four-node plan halfway through a rolling upgrade from 2016 to 2019.

    After: Cluster operating system rolling upgrade (Microsoft), https://learn.microsoft.com/windows-server/failover-clustering/cluster-operating-system-rolling-upgrade
    """
    v = "2019"
    model = "Broadcom 57414 25GbE 2-port"
    servers = p.hardware(
        v,
        "Dell",
        "PowerEdge R640",
        p.processors("intel", "Xeon Gold 6130", 2, 16),
        384,
    )
    nodes = tuple(
        Node(
            name=f"UP-HV{n}",
            windows_server=version,
            serial=f"7TTR8M{n}",
            rack_unit=n,
            management_address=f"10.34.0.{n}",
            nics=tuple(
                p.a_nic(f"LAN-{s}", f"Slot {s}", model, 25, v, f"TOR-{s}", f"{n}", team="SET")
                for s in (1, 2)
            ),
            hbas=fabrics.two_hbas(n, v, "QLogic QLE2692 16Gb", 16, ("Slot 3", "Slot 4")),
            interfaces=converged.converged_interfaces(34, n),
            **servers,
        )
        for n, version in enumerate((None, None, "2016", "2016"), 1)
    )
    array = fabrics.an_array("UNITY", v, "Dell EMC", "Unity 450F", 40000)
    cluster = p.a_cluster("UP-CL", "reederei.example", ("Management", "10.34.1.100"), cache=1024)
    return p.a_plan(
        "Rolling upgrade from 2016 to 2019",
        "Reederei Claasen",
        v,
        cluster=replace(cluster, upgrade_from="2016"),
        directory=p.a_domain("reederei.example", "10.34.4.1", "10.34.4.2"),
        host=p.a_host(v, r"C:\ClusterStorage\Volume1\VMs"),
        switches=(
            *(p.an_ethernet_switch(f"TOR-{s}", "Dell S5248F-ON") for s in (1, 2)),
            *fabrics.two_fabrics("Brocade G610"),
        ),
        networks=converged.converged_networks(34, 341, "10.34.4.1", "10.34.4.2"),
        **converged.a_set_switch(),
        nodes=nodes,
        storage=fabrics.storage_on(array, 3, 7000),
        quorum=fabrics.disk_witness(dynamic_quorum=True),
        live_migration=p.moving("Live Migration", "Cluster"),
        vms=pools.machines("SHIP", 3, 14, 351, "Windows Server 2016"),
        capacity=p.room(32),
        operations=p.upkeep(),
    )


def pool_and_san_2025():
    """Return a Storage Spaces Direct plan that keeps its databases on a Fibre Channel array.

    After: Failover clustering storage architectures (Microsoft), https://learn.microsoft.com/windows-server/failover-clustering/storage-architectures
    """
    v = "2025"
    servers = p.hardware(
        v, "Dell", "PowerEdge R760", p.processors("intel", "Xeon Gold 6538Y+", 2, 32), 768
    )
    nodes = tuple(
        Node(
            name=f"MIX-HV{n}",
            serial=f"6HQ2L4{n}",
            rack_unit=2 * n,
            management_address=f"10.35.0.{n}",
            nics=pools.pool_nics(v, n, "Intel X710 10GbE", "Intel E810-XXVDA2", 25, "iwarp"),
            hbas=fabrics.two_hbas(n, v, "Emulex LPe35000 32Gb", 32, ("Slot 5", "Slot 6")),
            interfaces=pools.pool_interfaces(35, n),
            drives=pools.flash(8, 7153),
            controller_mode="pass_through",
            **{**servers, "height_units": 2},
        )
        for n in range(1, 5)
    )
    array = replace(
        fabrics.an_array("PSTORE", v, "Dell", "PowerStore 1200T", 30000), type="fibre_channel"
    )
    pool = pools.a_pool(4, 6000, "three_way_mirror")
    return p.a_plan(
        "A pool beside a Fibre Channel array",
        "Maschinenbau Ortner",
        v,
        cluster=p.a_cluster("MIX-CL", "ortner.example", ("Management", "10.35.1.100"), cache=1024),
        directory=p.a_domain("ortner.example", "10.35.4.1", "10.35.4.2"),
        host=p.a_host(v, r"C:\ClusterStorage\Volume1\VMs"),
        switches=(
            *(p.an_ethernet_switch(f"TOR-{s}", "Dell S5248F-ON") for s in (1, 2)),
            *fabrics.two_fabrics("Brocade G720"),
        ),
        networks=pools.pool_networks(35, 350, "10.35.4.1", "10.35.4.2"),
        **converged.a_set_switch(),
        nodes=nodes,
        storage=Storage(
            type="storage_spaces_direct",
            mpio=fabrics.storage_on(array, 0, 0).mpio,
            arrays=(array,),
            volumes=(
                *pool.volumes,
                workload.a_lun("Databases", "PSTORE", 8000, 1),
                workload.a_lun("Validation", "PSTORE", 5, 9, purpose="disk"),
            ),
        ),
        quorum=Quorum(witness=pools.CLOUD, dynamic_quorum=True),
        live_migration=p.moving("SMB 1", "SMB 2", performance="smb"),
        vms=(
            *pools.machines("CAD", 4, 12, 360, "Windows Server 2025"),
            workload.a_vm(
                "ERP-DB",
                16,
                128,
                4000,
                "Databases",
                "VM switch",
                360,
                guest_os="Windows Server 2025",
                priority="high",
                address="10.35.64.10",
            ),
        ),
        capacity=p.room(32),
        operations=p.upkeep(),
    )


def file_server_2012r2():
    """Return a plan with VMs on a Scale-Out File Server, over two non-RDMA 10 GbE networks.

    After: Scale-Out File Server for Application Data Overview (Microsoft), https://technet.microsoft.com/en-us/library/hh831349.aspx
    """
    v = "2012r2"
    servers = p.hardware(
        v,
        "Supermicro",
        "SYS-6027R-TRF",
        p.processors("intel", "Xeon E5-2660 v2", 2, 10),
        192,
        height_units=2,
        update_level="2023-10",
    )
    nodes = tuple(
        Node(
            name=f"SMB-HV{n}",
            serial=f"S148{n}",
            rack_unit=2 * n,
            management_address=f"10.36.0.{n}",
            nics=(
                p.a_nic("LAN-1", "Slot 1", "Intel X520-DA2", 10, v, "TOR-1", f"{n}", team="LAN"),
                p.a_nic("LAN-2", "Slot 2", "Intel X520-DA2", 10, v, "TOR-2", f"{n}", team="LAN"),
                p.a_nic("SMB-1", "Slot 1", "Intel X520-DA2", 10, v, "TOR-1", f"2{n}"),
                p.a_nic("SMB-2", "Slot 2", "Intel X520-DA2", 10, v, "TOR-2", f"2{n}"),
            ),
            interfaces=pools.pool_interfaces(36, n),
            **servers,
        )
        for n in range(1, 5)
    )
    ports = [
        (
            f"FS{n}-{s}",
            f"FS{n}",
            {"switch": f"TOR-{s}", "network": f"SMB {s}", "address": f"10.36.7{s}.{100 + n}"},
        )
        for n in (1, 2)
        for s in (1, 2)
    ]
    server = workload.an_array(
        "SOFS",
        v,
        "Microsoft",
        "Scale-Out File Server (2 x Dell R720, MD3060e)",
        40000,
        ports,
        persistent_reservations=None,
        registration_limit=None,
        firmware="Windows Server 2012 R2",
    )
    shares = tuple(
        Volume(
            name=f"Volume{n}",
            array="SOFS",
            size_gib=9000,
            purpose="csv",
            continuously_available=True,
            full_control=True,
        )
        for n in (1, 2)
    )
    return p.a_plan(
        "Machines on shares",
        "Agentur Blickfang",
        v,
        cluster=p.a_cluster("SMB-CL", "blickfang.example", ("Management", "10.36.1.100")),
        directory=p.a_domain("blickfang.example", "10.36.4.1", "10.36.4.2", level="2012r2"),
        host=p.a_host(v, r"\\sofs.blickfang.example\Volume1\VMs"),
        switches=tuple(p.an_ethernet_switch(f"TOR-{s}", "Arista 7050T") for s in (1, 2)),
        networks=pools.pool_networks(36, 360, "10.36.4.1", "10.36.4.2"),
        teams=(replace(converged.a_set_switch()["teams"][0], name="LAN", kind="lbfo"),),
        virtual_switches=converged.a_set_switch(team="LAN", load_balancing=None)[
            "virtual_switches"
        ],
        nodes=nodes,
        storage=Storage(
            type="smb",
            mpio=replace(fabrics.storage_on(server, 0, 0).mpio, enabled=False),
            arrays=(server,),
            volumes=shares,
        ),
        quorum=Quorum(
            witness=Witness(
                type="file_share",
                path=r"\\nas.blickfang.example\smb-cl",
                on_cluster=False,
                uses_dfs=False,
            ),
            dynamic_quorum=True,
        ),
        live_migration=p.moving("SMB 1", "SMB 2"),
        vms=pools.machines("WEB", 2, 12, 370, "Windows Server 2012 R2", memory_gib=12),
        capacity=p.room(16),
        operations=p.upkeep(),
    )
