"""Valid Storage Spaces Direct test designs: nested mirror, three-node RoCE and campus cluster."""

from planner.engine.schema import (
    Drive,
    Interface,
    Mpio,
    Node,
    Quorum,
    Site,
    SiteLink,
    Storage,
    Witness,
)
from tests.designs import converged, parts as p, workload

SMB = ("smb", "cluster", "live_migration")
CLOUD = Witness(type="cloud", on_cluster=False, uses_dfs=False)


def flash(count, size_gib):
    return (Drive(name="Capacity", media="nvme", count=count, size_gib=size_gib, role="capacity"),)


def pool_networks(third, vlan, *dns_servers):
    """Return a management network, a VM network and two SMB networks in ``10.<third>.0.0/16``.

    ``vlan`` is the management VLAN ID. The SMB networks carry storage, cluster and live migration
    traffic.
    """
    gateway = f"10.{third}.1.254"
    return (
        p.the_lan(
            "Management", vlan, f"10.{third}.1.0/24", gateway, *dns_servers, bandwidth_weight=20
        ),
        p.for_vms("Servers", vlan + 10, f"10.{third}.64.0/20", bandwidth_weight=80),
        p.private("SMB 1", SMB, 711, f"10.{third}.71.0/24", mtu=9000),
        p.private("SMB 2", SMB, 712, f"10.{third}.72.0/24", mtu=9000),
    )


def pool_nics(v, n, lan_model, smb_model, speed, rdma, prefix=""):
    """Return a node's four NICs: two teamed for management and VMs, and two RDMA NICs for storage.

    Each pair is spread over two switches whose names start with ``prefix``. ``v`` is the Windows
    Server version, and ``n`` is the node's number, which determines the switch ports.
    """
    return (
        p.a_nic("LAN-1", "OCP", lan_model, 10, v, f"{prefix}TOR-1", f"{n}", team="SET"),
        p.a_nic("LAN-2", "Slot 3", lan_model, 10, v, f"{prefix}TOR-2", f"{n}", team="SET"),
        p.a_nic("SMB-1", "Slot 1", smb_model, speed, v, f"{prefix}TOR-1", f"2{n}", rdma=rdma),
        p.a_nic("SMB-2", "Slot 2", smb_model, speed, v, f"{prefix}TOR-2", f"2{n}", rdma=rdma),
    )


def pool_interfaces(third, n):
    return (
        Interface(network="Management", via="VM switch", address=f"10.{third}.1.{n}"),
        Interface(network="SMB 1", via="SMB-1", address=f"10.{third}.71.{n}"),
        Interface(network="SMB 2", via="SMB-2", address=f"10.{third}.72.{n}"),
    )


def a_pool(volumes, size_gib, resiliency):
    return Storage(
        type="storage_spaces_direct",
        mpio=Mpio(enabled=False),
        volumes=tuple(
            converged.a_pool_volume(f"Volume{n}", size_gib, resiliency)
            for n in range(1, volumes + 1)
        ),
    )


def machines(name, volumes, count, vlan, guest_os, vcpus=4, memory_gib=16, disk_gib=200):
    """Return one VM entry per storage volume, each standing for ``count`` identical VMs.

    ``volumes`` is the number of volumes, which are named Volume1, Volume2 and so on.
    """
    return tuple(
        workload.a_vm(
            f"{name}-{n}",
            vcpus,
            memory_gib,
            disk_gib,
            f"Volume{n}",
            "VM switch",
            vlan,
            count=count,
            guest_os=guest_os,
        )
        for n in range(1, volumes + 1)
    )


def nested_mirror_2019():
    """Return a two-node plan with two switches and nested mirroring (two copies on each node).

    After: Two-node storage switched, non-converged (Microsoft), https://learn.microsoft.com/azure/azure-local/plan/two-node-switched-non-converged
    """
    v = "2019"
    servers = p.hardware(
        v, "Lenovo", "ThinkAgile MX3520", p.processors("intel", "Xeon Gold 6226R", 2, 16), 384
    )
    nodes = tuple(
        Node(
            name=f"SHOP-N{n}",
            serial=f"J1011A{n}",
            rack_unit=n,
            management_address=f"10.31.0.{n}",
            nics=pool_nics(v, n, "Intel X710-T2L", "Mellanox ConnectX-4 Lx 25GbE", 25, "roce_v2"),
            interfaces=pool_interfaces(31, n),
            drives=flash(8, 3576),
            controller_mode="pass_through",
            **servers,
        )
        for n in (1, 2)
    )
    return p.a_plan(
        "Two nodes with nested mirrors",
        "Moebelhaus Sander",
        v,
        cluster=p.a_cluster("SHOP-CL", "sander.example", ("Management", "10.31.1.10"), cache=1024),
        directory=p.a_domain("sander.example", "10.31.4.1", "10.31.4.2"),
        host=p.a_host(v, r"C:\ClusterStorage\Volume1\VMs"),
        switches=tuple(p.an_ethernet_switch(f"TOR-{n}", "Lenovo NE2572", dcb=True) for n in (1, 2)),
        networks=pool_networks(31, 310, "10.31.4.1", "10.31.4.2"),
        **converged.a_set_switch(),
        nodes=nodes,
        storage=a_pool(2, 3000, "nested_two_way_mirror"),
        quorum=Quorum(witness=CLOUD, dynamic_quorum=True),
        live_migration=p.moving("SMB 1", "SMB 2", performance="smb"),
        vms=machines("SHOP", 2, 6, 320, "Windows Server 2019"),
        capacity=p.room(32),
        operations=p.upkeep(),
    )


def roce_on_three_nodes_2022():
    """Return a three-node plan with RoCE, DCB on every switch, and three-way mirror volumes.

    After: Deploy Storage Spaces Direct (Microsoft), https://learn.microsoft.com/windows-server/storage/storage-spaces/deploy-storage-spaces-direct
    """
    v = "2022"
    servers = p.hardware(
        v, "Dell", "AX-650", p.processors("intel", "Xeon Gold 6338N", 2, 32), 512, rack="Row 3"
    )
    nodes = tuple(
        Node(
            name=f"LAB-N{n}",
            serial=f"4XJ9T3{n}",
            rack_unit=n,
            management_address=f"10.32.0.{n}",
            nics=pool_nics(v, n, "Broadcom 57416 10GbE", "Mellanox ConnectX-6 Lx", 25, "roce_v2"),
            interfaces=pool_interfaces(32, n),
            drives=flash(10, 3576),
            controller_mode="pass_through",
            **servers,
        )
        for n in (1, 2, 3)
    )
    return p.a_plan(
        "Three nodes with RoCE",
        "Labor Dr. Heine",
        v,
        cluster=p.a_cluster("LAB-CL", "heine.example", ("Management", "10.32.1.10"), cache=1024),
        directory=p.a_domain("heine.example", "10.32.4.1", "10.32.4.2"),
        host=p.a_host(v, r"C:\ClusterStorage\Volume1\VMs"),
        switches=tuple(
            p.an_ethernet_switch(f"TOR-{n}", "Dell S5248F-ON", dcb=True) for n in (1, 2)
        ),
        networks=pool_networks(32, 320, "10.32.4.1", "10.32.4.2"),
        **converged.a_set_switch(),
        nodes=nodes,
        storage=a_pool(3, 7000, "three_way_mirror"),
        quorum=Quorum(witness=CLOUD, dynamic_quorum=True),
        live_migration=p.moving("SMB 1", "SMB 2", performance="smb"),
        vms=machines("LIMS", 3, 12, 330, "Windows Server 2022"),
        capacity=p.room(32),
        operations=p.upkeep(),
    )


def campus_2025():
    """Return a campus plan with two data copies in each of two rooms and a witness in a third.

    After: Failover Clustering topology overview (Microsoft), https://learn.microsoft.com/windows-server/failover-clustering/topologies
    """
    v = "2025"
    rooms = ("Room A", "Room B")
    servers = p.hardware(
        v, "HPE", "ProLiant DL380 Gen11", p.processors("intel", "Xeon Gold 6526Y", 2, 16), 512
    )
    nodes = tuple(
        Node(
            name=f"CAMPUS-{room[-1]}{n}",
            site=room,
            serial=f"CZ2452{room_number}{n}",
            rack_unit=2 * n,
            management_address=f"10.33.0.{10 * room_number + n}",
            nics=pool_nics(
                v, n, "Intel X710 10GbE", "Intel E810-XXVDA2", 25, "iwarp", f"{room[-1]}-"
            ),
            interfaces=pool_interfaces(33, 10 * room_number + n),
            drives=flash(8, 7153),
            controller_mode="pass_through",
            **{**servers, "rack": room, "height_units": 2},
        )
        for room_number, room in enumerate(rooms, 1)
        for n in (1, 2)
    )
    ways = (("Room A", "Room B", 50000), ("Room A", "Gate", 1000), ("Room B", "Gate", 1000))
    return p.a_plan(
        "One pool over two rooms of a campus",
        "Klinikum Seeblick",
        v,
        cluster=p.a_cluster(
            "CAMPUS-CL", "seeblick.example", ("Management", "10.33.1.100"), cache=1024
        ),
        directory=p.a_domain("seeblick.example", "10.33.4.1", "10.33.4.2"),
        host=p.a_host(v, r"C:\ClusterStorage\Volume1\VMs"),
        sites=(*(Site(name=room) for room in rooms), Site(name="Gate", witness_only=True)),
        site_links=tuple(
            SiteLink(name=f"{a} - {b}", a=a, b=b, round_trip_ms=0.2, bandwidth_mbps=mbps)
            for a, b, mbps in ways
        ),
        switches=tuple(
            p.an_ethernet_switch(f"{room[-1]}-TOR-{n}", "Aruba 8325", 9198, site=room)
            for room in rooms
            for n in (1, 2)
        ),
        networks=pool_networks(33, 330, "10.33.4.1", "10.33.4.2"),
        **converged.a_set_switch(),
        nodes=nodes,
        storage=a_pool(4, 3000, "rack_level_nested_mirror"),
        quorum=Quorum(
            witness=Witness(
                type="file_share",
                path=r"\\gate-fs1.seeblick.example\campus$",
                site="Gate",
                on_cluster=False,
                uses_dfs=False,
            ),
            dynamic_quorum=True,
        ),
        live_migration=p.moving("SMB 1", "SMB 2", performance="smb"),
        vms=machines("WARD", 4, 10, 340, "Windows Server 2025"),
        capacity=p.room(32, failures=2),
        operations=p.upkeep(),
    )
