"""Valid test designs with iSCSI HBAs, converged network adapters and virtual Fibre Channel."""

from dataclasses import replace

from planner.engine.schema import Interface, NicTeam, Node, VirtualSan, VmHba
from tests.designs import converged, fabrics, parts as p, workload
from tests.designs.old_racks import a_vm_switch


def iscsi_hbas_2012():
    """Return a four-node plan that runs iSCSI on HBAs with their own addresses, not on NICs.

    After: SC Series: Microsoft Hyper-V Best Practices (Dell), https://manuzoid.com/manuals/weyn1-Dell%20Storage%20Solution%20Resources%20Owner's%20manual
    """
    v = "2012"
    model = "Broadcom 57810 10Gb"
    servers = p.hardware(
        v,
        "Dell",
        "PowerEdge R720",
        p.processors("intel", "Xeon E5-2650", 2, 8),
        128,
        height_units=2,
        update_level="2023-10",
    )
    nodes = tuple(
        Node(
            name=f"EQL-HV{n}",
            serial=f"3BZ7W5{n}",
            rack_unit=2 * n,
            management_address=f"10.23.0.{n}",
            iscsi_initiator=f"iqn.1991-05.com.microsoft:eql-hv{n}.verlag.example",
            nics=(
                p.a_nic("MGMT-1", "Onboard", "Intel I350 1GbE", 1, v, "LAN-1", f"{n}", team="Host"),
                p.a_nic("MGMT-2", "Slot 5", "Intel I350 1GbE", 1, v, "LAN-2", f"{n}", team="Host"),
                p.a_nic("VM-1", "Slot 1", model, 10, v, "LAN-1", f"2{n}", team="VMs"),
                p.a_nic("VM-2", "Slot 2", model, 10, v, "LAN-2", f"2{n}", team="VMs"),
                p.a_nic("CSV", "Onboard", "Intel I350 1GbE", 1, v, "LAN-1", f"3{n}"),
                p.a_nic("LM", "Slot 5", "Intel I350 1GbE", 1, v, "LAN-2", f"3{n}"),
            ),
            hbas=tuple(
                p.an_hba(
                    f"iSCSI-{s}",
                    f"Slot {2 + s}",
                    "QLogic QLE8242 iSCSI",
                    10,
                    v,
                    kind="iscsi",
                    npiv=None,
                    switch=f"SAN-{s}",
                    switch_port=f"{n}",
                    network=f"iSCSI {s}",
                    address=f"10.23.2{s}.{n}",
                )
                for s in (1, 2)
            ),
            interfaces=(
                Interface(network="Management", via="Host", address=f"10.23.1.{n}"),
                Interface(network="Cluster", via="CSV", address=f"10.23.2.{n}"),
                Interface(network="Migration", via="LM", address=f"10.23.3.{n}"),
            ),
            **servers,
        )
        for n in range(1, 5)
    )
    array = workload.an_array(
        "SC4020",
        v,
        "Dell",
        "Compellent SC4020",
        20000,
        converged.iscsi_ports(23),
        chap="one_way",
        target="iqn.2002-03.com.compellent:5000d31000",
    )
    return p.a_plan(
        "iSCSI on HBAs",
        "Verlag Lindner",
        v,
        cluster=p.a_cluster("EQL-CL", "verlag.example", ("Management", "10.23.1.10"), cache=512),
        directory=p.a_domain("verlag.example", "10.23.4.1", "10.23.4.2", level="2012"),
        host=p.a_host(v, r"C:\ClusterStorage\Volume1\VMs"),
        switches=tuple(
            p.an_ethernet_switch(f"{kind}-{n}", "Dell Force10 S4810")
            for kind in ("LAN", "SAN")
            for n in (1, 2)
        ),
        networks=(
            p.the_lan("Management", 231, "10.23.1.0/24", "10.23.1.254", "10.23.4.1", "10.23.4.2"),
            p.private("Cluster", ("cluster",), 232, "10.23.2.0/24"),
            p.private("Migration", ("live_migration",), 233, "10.23.3.0/24", metric=50),
            p.for_vms("Servers", 240, "10.23.64.0/20"),
            *converged.iscsi_networks(23, 250),
        ),
        teams=(
            NicTeam(name="Host", kind="lbfo", mode="switch_independent"),
            NicTeam(name="VMs", kind="lbfo", mode="switch_independent"),
        ),
        virtual_switches=(a_vm_switch("VM switch", "VMs"),),
        nodes=nodes,
        storage=fabrics.storage_on(array, 3, 5000, "iscsi"),
        quorum=fabrics.disk_witness(dynamic_quorum=True),
        live_migration=p.moving("Migration", "Cluster", performance=None),
        vms=tuple(
            workload.a_vm(
                f"CMS-{n}",
                4,
                12,
                300,
                f"Volume{n}",
                "VM switch",
                240,
                count=5,
                generation=1,
                guest_os="Windows Server 2012",
            )
            for n in (1, 2, 3)
        ),
        capacity=p.room(8),
        operations=p.upkeep(),
    )


def converged_adapters_2012r2():
    """Return a blade server plan whose converged adapters and switches carry Ethernet and FCoE.

    After: FlexPod Datacenter with Microsoft Private Cloud, NVA-0010 (NetApp), http://docplayer.net/6176841-Flexpod-datacenter-with-microsoft-private-cloud.html
    """
    v = "2012r2"
    model = "Cisco VIC 1240"
    servers = p.hardware(
        v,
        "Cisco",
        "UCS B200 M3",
        p.processors("intel", "Xeon E5-2680 v2", 2, 10),
        256,
        height_units=None,
        power_watts=400,
        update_level="2023-10",
    )
    nodes = tuple(
        Node(
            name=f"POD-HV{n}",
            serial=f"FCH1745{n}",
            management_address=f"10.24.0.{n}",
            nics=tuple(
                p.a_nic(
                    f"LAN-{side}", card, model, 10, v, f"FI-{side}", f"1/{n}", team="LAN", port="1"
                )
                for side, card in (("A", "mLOM"), ("B", "Mezzanine"))
            ),
            hbas=tuple(
                p.an_hba(
                    f"FCoE-{side}",
                    card,
                    model,
                    10,
                    v,
                    f"20:00:00:25:b5:{n:02x}:00:{index:02x}",
                    kind="fcoe",
                    port="1",
                    switch=f"FI-{side}",
                    switch_port=f"1/{n}",
                )
                for index, (side, card) in enumerate((("A", "mLOM"), ("B", "Mezzanine")))
            ),
            interfaces=converged.converged_interfaces(24, n),
            **{**servers, "rack": "Chassis 1"},
        )
        for n in range(1, 5)
    )
    array = fabrics.an_array("FAS8040", v, "NetApp", "FAS8040", 40000)
    return p.a_plan(
        "Converged adapters in blades",
        "Stadtsparkasse Altmark",
        v,
        cluster=p.a_cluster("POD-CL", "altmark.example", ("Management", "10.24.1.100"), cache=1024),
        directory=p.a_domain("altmark.example", "10.24.4.1", "10.24.4.2", level="2012r2"),
        host=p.a_host(v, r"C:\ClusterStorage\Volume1\VMs"),
        switches=(
            *(p.an_ethernet_switch(f"FI-{side}", "Cisco UCS 6248UP", dcb=True) for side in "AB"),
            *fabrics.two_fabrics("Cisco Nexus 5548UP"),
        ),
        networks=converged.converged_networks(24, 241, "10.24.4.1", "10.24.4.2"),
        teams=(NicTeam(name="LAN", kind="lbfo", mode="switch_independent"),),
        virtual_switches=converged.a_set_switch(team="LAN", load_balancing=None)[
            "virtual_switches"
        ],
        nodes=nodes,
        storage=fabrics.storage_on(array, 4, 6000),
        quorum=fabrics.disk_witness(dynamic_quorum=True),
        live_migration=p.moving("Live Migration", "Cluster"),
        vms=tuple(
            workload.a_vm(
                f"BANK-{n}",
                4,
                16,
                300,
                f"Volume{n}",
                "VM switch",
                251,
                count=9,
                guest_os="Windows Server 2012 R2",
            )
            for n in range(1, 5)
        ),
        capacity=p.room(16),
        operations=p.upkeep(),
    )


def virtual_fibre_channel_2016():
    """Return a plan in which two database VMs access the array through a virtual SAN per fabric.

    After: Hyper-V Virtual Fibre Channel (Microsoft), https://learn.microsoft.com/windows-server/virtualization/hyper-v/plan/virtual-fibre-channel-for-hyper-v
    """
    v = "2016"
    servers = p.hardware(
        v, "HPE", "ProLiant DL380 Gen9", p.processors("intel", "Xeon E5-2690 v4", 2, 14), 384
    )
    nodes = tuple(
        Node(
            name=f"DB-HV{n}",
            serial=f"CZJ6120{n}",
            rack_unit=2 * n,
            management_address=f"10.25.0.{n}",
            nics=tuple(
                p.a_nic(
                    f"LAN-{s}",
                    f"Slot {s}",
                    "HPE 560SFP+ 10Gb",
                    10,
                    v,
                    f"TOR-{s}",
                    f"{n}",
                    team="SET",
                )
                for s in (1, 2)
            ),
            hbas=tuple(
                replace(hba, virtual_san=f"Fabric {side}")
                for side, hba in zip(
                    fabrics.SIDES,
                    fabrics.two_hbas(n, v, "HPE SN1100Q 16Gb", 16, ("Slot 3", "Slot 4")),
                    strict=True,
                )
            ),
            interfaces=converged.converged_interfaces(25, n),
            **{**servers, "height_units": 2, "tpm": "2.0"},
        )
        for n in (1, 2, 3)
    )
    databases = tuple(
        workload.a_vm(
            f"SQL{n}",
            8,
            64,
            120,
            f"Volume{n}",
            "VM switch",
            261,
            address=f"10.25.64.{10 + n}",
            guest_os="Windows Server 2016",
            priority="high",
            anti_affinity="sql",
            virtual_fibre_channel=True,
            hbas=tuple(
                VmHba(
                    name=f"FC {side}",
                    virtual_san=f"Fabric {side}",
                    wwpn_a=f"c0:03:ff:25:00:0{n}:0{index}:00",
                    wwpn_b=f"c0:03:ff:25:00:0{n}:0{index}:01",
                )
                for index, side in enumerate(fabrics.SIDES)
            ),
        )
        for n in (1, 2)
    )
    array = fabrics.an_array("3PAR", v, "HPE", "3PAR StoreServ 8200", 30000)
    return p.a_plan(
        "Databases with disks of their own on the array",
        "Versicherung Nordlicht",
        v,
        cluster=p.a_cluster("DB-CL", "nordlicht.example", ("Management", "10.25.1.10"), cache=1024),
        directory=p.a_domain("nordlicht.example", "10.25.4.1", "10.25.4.2"),
        host=p.a_host(v, r"C:\ClusterStorage\Volume1\VMs"),
        switches=(
            *(p.an_ethernet_switch(f"TOR-{s}", "HPE FlexFabric 5930") for s in (1, 2)),
            *fabrics.two_fabrics("HPE SN3000B"),
        ),
        networks=converged.converged_networks(25, 251, "10.25.4.1", "10.25.4.2"),
        **converged.a_set_switch(),
        virtual_sans=tuple(VirtualSan(name=f"Fabric {side}") for side in fabrics.SIDES),
        nodes=nodes,
        storage=fabrics.storage_on(array, 2, 6000),
        quorum=fabrics.disk_witness(dynamic_quorum=True),
        live_migration=p.moving("Live Migration", "Cluster"),
        vms=(
            *databases,
            workload.a_vm("APP", 4, 16, 150, "Volume1", "VM switch", 261, count=20),
        ),
        capacity=p.room(24),
        operations=p.upkeep(),
    )
