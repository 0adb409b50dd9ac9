"""Valid test designs for small sites: direct-attached iSCSI, and a domain controller VM."""

from dataclasses import replace

from planner.engine.schema import DomainController, Interface, Node
from tests.designs import converged, fabrics, parts as p, pools, workload


def direct_iscsi_2022():
    """Return a two-node iSCSI plan with each node cabled directly to both array controllers.

    After: FC4600 manual, Direct-Attach Topologies (NetApp), https://www.easymanua.ls/netapp/fc4600/manual?p=54
    """
    v = "2022"
    servers = p.hardware(
        v, "Dell", "PowerEdge R450", p.processors("intel", "Xeon Silver 4314", 2, 16), 256
    )
    nodes = tuple(
        Node(
            name=f"PRAXIS-HV{n}",
            serial=f"2GH7K9{n}",
            rack_unit=n,
            management_address=f"10.37.0.{n}",
            iscsi_initiator=f"iqn.1991-05.com.microsoft:praxis-hv{n}.praxis.example",
            nics=(
                p.a_nic("LAN-1", "OCP", "Broadcom 57412", 10, v, "SW-1", f"{n}", team="SET"),
                p.a_nic("LAN-2", "Slot 1", "Broadcom 57412", 10, v, "SW-2", f"{n}", team="SET"),
                *(
                    p.a_nic(
                        f"iSCSI-{side}",
                        card,
                        "Broadcom 57414",
                        25,
                        v,
                        None,
                        f"ME5 {side}{n}",
                        direct_cable=True,
                    )
                    for side, card in (("A", "Slot 2"), ("B", "Slot 3"))
                ),
            ),
            interfaces=(
                *converged.converged_interfaces(37, n),
                Interface(network=f"iSCSI A{n}", via="iSCSI-A", address=f"10.37.1{n}.1"),
                Interface(network=f"iSCSI B{n}", via="iSCSI-B", address=f"10.37.2{n}.1"),
            ),
            **servers,
        )
        for n in (1, 2)
    )
    lines = [(side, side_number, n) for side_number, side in enumerate("AB", 1) for n in (1, 2)]
    ports = [
        (
            f"{side}{n}",
            side,
            {"network": f"iSCSI {side}{n}", "address": f"10.37.{side_number}{n}.2"},
        )
        for side, side_number, n in lines
    ]
    array = workload.an_array(
        "ME5",
        v,
        "Dell",
        "PowerVault ME5012",
        12000,
        ports,
        chap="one_way",
        target="iqn.1988-11.com.dell:01.array.bc305bf17a",
    )
    return p.a_plan(
        "iSCSI without switches",
        "Praxisverbund Lahntal",
        v,
        edition="standard",
        cluster=p.a_cluster("PRAXIS-CL", "praxis.example", ("Management", "10.37.1.10"), cache=512),
        directory=p.a_domain("praxis.example", "10.37.4.1", "10.37.4.2"),
        host=p.a_host(v, r"C:\ClusterStorage\Volume1\VMs"),
        switches=tuple(p.an_ethernet_switch(f"SW-{s}", "Aruba 6200F") for s in (1, 2)),
        networks=(
            *converged.converged_networks(37, 371, "10.37.4.1", "10.37.4.2"),
            *(
                p.private(
                    f"iSCSI {side}{n}", ("iscsi",), 0, f"10.37.{side_number}{n}.0/24", mtu=9000
                )
                for side, side_number, n in lines
            ),
        ),
        **converged.a_set_switch(),
        nodes=nodes,
        storage=fabrics.storage_on(array, 1, 6000, "iscsi"),
        quorum=fabrics.disk_witness(dynamic_quorum=True),
        live_migration=p.moving("Live Migration", "Cluster"),
        vms=(
            workload.a_vm(
                "PATIENTS", 8, 64, 1500, "Volume1", "VM switch", 381, address="10.37.64.11"
            ),
            workload.a_vm("FILES", 4, 16, 2000, "Volume1", "VM switch", 381, address="10.37.64.12"),
        ),
        capacity=p.room(24),
        operations=p.upkeep(),
    )


def controller_on_cluster_2012r2():
    """Return a two-node plan in which one of the two domain controllers is a VM on the cluster.

    After: Failover Clustering and Active Directory Integration (Microsoft), https://docs.microsoft.com/en-us/archive/blogs/supportingwindows/failover-clustering-and-active-directory-integration
    """
    v = "2012r2"
    servers = p.hardware(
        v,
        "Fujitsu",
        "PRIMERGY RX300 S8",
        p.processors("intel", "Xeon E5-2640 v2", 2, 8),
        128,
        height_units=2,
        update_level="2023-10",
    )
    nodes = tuple(
        Node(
            name=f"AMT-HV{n}",
            serial=f"YLVT0044{n}",
            rack_unit=2 * n,
            management_address=f"10.38.0.{n}",
            nics=tuple(
                p.a_nic(
                    f"LAN-{s}", f"Slot {s}", "Intel X540-T2", 10, v, f"SW-{s}", f"{n}", team="LAN"
                )
                for s in (1, 2)
            ),
            hbas=fabrics.two_hbas(n, v, "Emulex LPe16002 16Gb", 16, ("Slot 3", "Slot 4")),
            interfaces=converged.converged_interfaces(38, n),
            **servers,
        )
        for n in (1, 2)
    )
    array = fabrics.an_array("DX100", v, "Fujitsu", "ETERNUS DX100 S3", 12000)
    domain = p.a_domain("amt.example", "10.38.4.1", "10.38.64.5", level="2012r2")
    return p.a_plan(
        "A domain controller on the cluster",
        "Amt Heideland",
        v,
        cluster=p.a_cluster("AMT-CL", "amt.example", ("Management", "10.38.1.10"), cache=512),
        directory=replace(
            domain,
            domain_controllers=(
                DomainController(name="AMT-DC1", writable=True, on_cluster=False),
                DomainController(name="AMT-DC2", writable=True, on_cluster=True),
            ),
        ),
        host=p.a_host(v, r"C:\ClusterStorage\Volume1\VMs"),
        switches=(
            *(p.an_ethernet_switch(f"SW-{s}", "Brocade ICX 6610") for s in (1, 2)),
            *fabrics.two_fabrics("Brocade 6505"),
        ),
        networks=converged.converged_networks(38, 381, "10.38.4.1", "10.38.64.5"),
        teams=(replace(converged.a_set_switch()["teams"][0], name="LAN", kind="lbfo"),),
        virtual_switches=converged.a_set_switch(team="LAN", load_balancing=None)[
            "virtual_switches"
        ],
        nodes=nodes,
        storage=fabrics.storage_on(array, 2, 4000),
        quorum=fabrics.disk_witness(dynamic_quorum=True),
        live_migration=p.moving("Live Migration", "Cluster"),
        vms=(
            workload.a_vm(
                "AMT-DC2",
                2,
                4,
                60,
                "Volume1",
                "VM switch",
                391,
                roles=("domain_controller", "dns"),
                address="10.38.64.5",
                priority="high",
                guest_os="Windows Server 2012 R2",
            ),
            *pools.machines("AMT-APP", 2, 4, 391, "Windows Server 2012 R2", memory_gib=8),
        ),
        capacity=p.room(8),
        operations=p.upkeep(),
    )
