"""Valid test designs for large Fibre Channel clusters on Windows Server 2008 R2 and 2012."""

from planner.engine.schema import Interface, NicTeam, Node, VirtualSwitch
from tests.designs import fabrics, parts as p, workload


def a_vm_switch(name, via):
    """Return an external virtual switch that is not shared with the management OS."""
    return VirtualSwitch(
        name=name,
        via=via,
        type="external",
        allow_management_os=False,
        bandwidth_mode="none",
        sr_iov=False,
    )


def twelve_nodes_2008r2():
    """Return a twelve-node Fibre Channel plan with one NIC per traffic type and two for VMs.

    After: High Availability Solutions Guide for Microsoft Hyper-V R2 (Dell), https://dokumen.tips/documents/a-dell-technical-white-paper-dell-united-withhaa-dell-technical-white-paper.html
    """
    v = "2008r2"
    onboard, card = "Broadcom BCM5709C", "Intel Gigabit ET 4-port"
    servers = p.hardware(
        v,
        "Dell",
        "PowerEdge R710",
        p.processors("intel", "Xeon X5650", 2, 6),
        96,
        height_units=2,
        update_level="SP1, 2020-01",
    )
    nodes = tuple(
        Node(
            name=f"PC-HV{n:02}",
            serial=f"9LZ1D4{n:02}",
            rack_unit=2 * ((n - 1) % 6 + 1),
            management_address=f"10.21.0.{n}",
            nics=(
                p.a_nic("MGMT", "Onboard", onboard, 1, v, "SW-1", f"{n}"),
                p.a_nic("CSV", "Slot 1", card, 1, v, "SW-2", f"{n}"),
                p.a_nic("LM", "Onboard", onboard, 1, v, "SW-1", f"2{n}"),
                p.a_nic("VM-1", "Onboard", onboard, 1, v, "SW-1", f"4{n}"),
                p.a_nic("VM-2", "Slot 1", card, 1, v, "SW-2", f"4{n}"),
            ),
            hbas=fabrics.two_hbas(n, v, "QLogic QLE2562 8Gb", 8, ("Slot 3", "Slot 4")),
            interfaces=(
                Interface(network="Management", via="MGMT", address=f"10.21.1.{n}"),
                Interface(network="Cluster", via="CSV", address=f"10.21.2.{n}"),
                Interface(network="Migration", via="LM", address=f"10.21.3.{n}"),
            ),
            **{**servers, "rack": f"R{1 + (n - 1) // 6}"},
        )
        for n in range(1, 13)
    )
    array = fabrics.an_array("CX4-480", v, "EMC", "CLARiiON CX4-480", 30000)
    return p.a_plan(
        "Twelve nodes on Fibre Channel",
        "Rechenzentrum Mitte",
        v,
        cluster=p.a_cluster("PC-CL", "rzm.example", ("Management", "10.21.1.100")),
        directory=p.a_domain("rzm.example", "10.21.4.1", "10.21.4.2", level="2008r2"),
        host=p.a_host(v, r"C:\ClusterStorage\Volume1\VMs"),
        switches=(
            p.an_ethernet_switch("SW-1", "Dell PowerConnect 6248"),
            p.an_ethernet_switch("SW-2", "Dell PowerConnect 6248"),
            *fabrics.two_fabrics("Brocade 5100"),
        ),
        networks=(
            p.the_lan("Management", 211, "10.21.1.0/24", "10.21.1.254", "10.21.4.1", "10.21.4.2"),
            p.private("Cluster", ("cluster",), 212, "10.21.2.0/24"),
            p.private("Migration", ("live_migration",), 213, "10.21.3.0/24", metric=50),
            p.for_vms("Servers", 220, "10.21.64.0/20"),
        ),
        virtual_switches=tuple(a_vm_switch(f"VM switch {n}", f"VM-{n}") for n in (1, 2)),
        nodes=nodes,
        storage=fabrics.storage_on(array, 10, 1900),
        quorum=fabrics.disk_witness(),
        live_migration=p.moving("Migration", "Cluster", performance=None, simultaneous=1),
        vms=tuple(
            workload.a_vm(
                f"WEB-{n}",
                2,
                4,
                100,
                f"Volume{n}",
                f"VM switch {1 + n % 2}",
                220,
                count=12,
                generation=1,
                disk_format="vhd",
                priority=None,
                guest_os="Windows Server 2008 R2",
            )
            for n in range(1, 11)
        ),
        capacity=p.room(4, 8, failures=2),
        operations=p.upkeep("manual", backup_product="Data Protection Manager 2010"),
    )


def eight_nodes_2012():
    """Return an eight-node plan with host and VM NIC teams, and dedicated NICs for other traffic.

    After: Fabric Architecture Guide, non-converged pattern (Microsoft), https://ro.scribd.com/document/231197582/IaaS-Product-Line-Architecture-Fabric-Architecture-Guide
    """
    v = "2012"
    onboard, ten = "Broadcom 5720 1Gb 4-port", "Intel X520-DA2"
    servers = p.hardware(
        v,
        "Fujitsu",
        "PRIMERGY RX300 S7",
        p.processors("intel", "Xeon E5-2670", 2, 8),
        192,
        height_units=2,
        update_level="2023-10",
    )
    nodes = tuple(
        Node(
            name=f"DC-HV{n}",
            serial=f"YLNS0012{n}",
            rack_unit=2 * n,
            management_address=f"10.22.0.{n}",
            nics=(
                p.a_nic("MGMT-1", "Onboard", onboard, 1, v, "ACC-1", f"{n}", team="Host"),
                p.a_nic("MGMT-2", "Slot 6", onboard, 1, v, "ACC-2", f"{n}", team="Host"),
                p.a_nic("VM-1", "Slot 1", ten, 10, v, "TOR-1", f"{n}", team="VMs"),
                p.a_nic("VM-2", "Slot 2", ten, 10, v, "TOR-2", f"{n}", team="VMs"),
                p.a_nic("CSV", "Slot 1", ten, 10, v, "TOR-1", f"2{n}"),
                p.a_nic("LM", "Slot 2", ten, 10, v, "TOR-2", f"2{n}"),
            ),
            hbas=fabrics.two_hbas(n, v, "Emulex LPe12000 8Gb", 8, ("Slot 3", "Slot 4")),
            interfaces=(
                Interface(network="Management", via="Host", address=f"10.22.1.{n}"),
                Interface(network="Cluster", via="CSV", address=f"10.22.2.{n}"),
                Interface(network="Migration", via="LM", address=f"10.22.3.{n}"),
            ),
            **servers,
        )
        for n in range(1, 9)
    )
    array = fabrics.an_array("DX410", v, "Fujitsu", "ETERNUS DX410 S2", 50000)
    return p.a_plan(
        "Eight nodes with separate networks",
        "Klinikum Weser",
        v,
        cluster=p.a_cluster("WESER-CL", "weser.example", ("Management", "10.22.1.100"), cache=512),
        directory=p.a_domain("weser.example", "10.22.4.1", "10.22.4.2", level="2012"),
        host=p.a_host(v, r"C:\ClusterStorage\Volume1\VMs"),
        switches=(
            *(p.an_ethernet_switch(f"ACC-{n}", "Cisco Catalyst 2960S") for n in (1, 2)),
            *(p.an_ethernet_switch(f"TOR-{n}", "Cisco Nexus 5548UP") for n in (1, 2)),
            *fabrics.two_fabrics("Brocade 6510"),
        ),
        networks=(
            p.the_lan("Management", 221, "10.22.1.0/24", "10.22.1.254", "10.22.4.1", "10.22.4.2"),
            p.private("Cluster", ("cluster",), 222, "10.22.2.0/24"),
            p.private("Migration", ("live_migration",), 223, "10.22.3.0/24", metric=50),
            p.for_vms("Wards", 230, "10.22.64.0/20"),
        ),
        teams=(
            NicTeam(name="Host", kind="lbfo", mode="switch_independent"),
            NicTeam(name="VMs", kind="lbfo", mode="switch_independent"),
        ),
        virtual_switches=(a_vm_switch("VM switch", "VMs"),),
        nodes=nodes,
        storage=fabrics.storage_on(array, 6, 6000),
        quorum=fabrics.disk_witness(dynamic_quorum=True),
        live_migration=p.moving("Migration", "Cluster", performance=None),
        vms=tuple(
            workload.a_vm(
                f"KIS-{n}",
                4,
                12,
                300,
                f"Volume{n}",
                "VM switch",
                230,
                count=12,
                generation=1,
                guest_os="Windows Server 2012",
            )
            for n in range(1, 7)
        ),
        capacity=p.room(8, failures=2),
        operations=p.upkeep(),
    )
