"""Valid test designs that combine two storage types, using a second array or a file server."""

from dataclasses import replace

from planner.engine.schema import ArrayPort, Interface, Mpio, Volume
from tests.designs import converged, further, parts as p, windows_2022, workload

MPIO = Mpio(enabled=True, dsm="microsoft", policy="Round Robin")


def pool_beside_iscsi_2022():
    """Return a Storage Spaces Direct plan with an additional iSCSI array for archive data.

    After: Failover clustering storage architectures (Microsoft), https://learn.microsoft.com/windows-server/failover-clustering/storage-architectures
    """
    return _with_iscsi(windows_2022.switchless_2022(), 66, 680, ("SW1", "SW2"))


def fibre_channel_beside_iscsi_2022():
    """Return a direct-attached Fibre Channel plan with an iSCSI array for archive data.

    After: Failover clustering storage architectures (Microsoft), https://learn.microsoft.com/windows-server/failover-clustering/storage-architectures
    """
    return _with_iscsi(further.direct_fibre_2022(), 12, 140, ("SW-A", "SW-B"))


def fibre_channel_beside_smb_2022():
    """Return a direct-attached Fibre Channel plan with a Scale-Out File Server for test VMs.

    After: Failover clustering storage architectures (Microsoft), https://learn.microsoft.com/windows-server/failover-clustering/storage-architectures
    """
    plan = further.direct_fibre_2022()
    networks = tuple(
        p.private(f"SMB {s}", ("smb",), 150 + s, f"10.12.3{s}.0/24", mtu=1500, bandwidth_weight=5)
        for s in (1, 2)
    )
    ports = tuple(
        ArrayPort(
            name=f"FS{n} SMB-{s}",
            controller=f"FS{n}",
            switch=switch,
            network=f"SMB {s}",
            address=f"10.12.3{s}.{100 + n}",
        )
        for n in (1, 2)
        for s, switch in ((1, "SW-A"), (2, "SW-B"))
    )
    server = replace(
        workload.an_array("SOFS01", "2022", "Dell", "PowerEdge R750", 20000, ()), type="smb"
    )
    share = Volume(
        name="TEST",
        array="SOFS01",
        size_gib=8000,
        purpose="csv",
        file_system="ntfs",
        partition_style="gpt",
        dynamic_disk=False,
        bitlocker=False,
        thin=False,
        snapshot_reserve_percent=0,
        continuously_available=True,
        full_control=True,
    )
    nodes = tuple(
        replace(
            node,
            interfaces=(
                *node.interfaces,
                *(
                    Interface(network=f"SMB {s}", via="VM switch", address=f"10.12.3{s}.{n}")
                    for s in (1, 2)
                ),
            ),
        )
        for n, node in enumerate(plan.nodes, 1)
    )
    return replace(
        plan,
        title="Fibre Channel with a file server beside it",
        networks=(*map(_lighter, plan.networks), *networks),
        nodes=nodes,
        storage=replace(
            plan.storage,
            arrays=(*plan.storage.arrays, replace(server, ports=ports)),
            volumes=(*plan.storage.volumes, share),
        ),
    )


def _lighter(network):
    """Reduce the bandwidth weight of a VM network by 10 to leave that share for SMB traffic."""
    share = "vm" in network.purposes
    return replace(
        network,
        bandwidth_weight=network.bandwidth_weight - 10 if share else network.bandwidth_weight,
    )


def _with_iscsi(plan, third, vlan, switches):
    """Return the plan with an added iSCSI archive array and two dedicated iSCSI NICs per node.

    The new NICs and array ports are cabled to the two ``switches`` and get addresses in
    ``10.<third>.0.0/16``.
    """
    v = plan.windows_server
    networks = converged.iscsi_networks(third, vlan)
    nodes = tuple(
        replace(
            node,
            iscsi_initiator=f"iqn.1991-05.com.microsoft:{node.name.lower()}.example",
            nics=(
                *node.nics,
                *(
                    p.a_nic(
                        f"iSCSI-{s}", f"Slot {4 + s}", "Intel X710 10GbE", 10, v, switch, f"4{n}"
                    )
                    for s, switch in enumerate(switches, 1)
                ),
            ),
            interfaces=(
                *node.interfaces,
                *(
                    Interface(
                        network=f"iSCSI {s}", via=f"iSCSI-{s}", address=f"10.{third}.2{s}.{n}"
                    )
                    for s in (1, 2)
                ),
            ),
        )
        for n, node in enumerate(plan.nodes, 1)
    )
    ports = [
        (name, controller, {**where, "switch": switches[int(name[-1]) - 1]})
        for name, controller, where in converged.iscsi_ports(third)
    ]
    array = workload.an_array(
        "ARCHIVE01", v, "Synology", "UC3200", 30000, ports, target="iqn.2000-01.com.synology:uc3200"
    )
    array = replace(array, type="iscsi", chap="one_way")
    return replace(
        plan,
        title=f"{plan.title}, with an iSCSI array",
        networks=(*plan.networks, *networks),
        nodes=nodes,
        storage=replace(
            plan.storage,
            mpio=MPIO,
            arrays=(*plan.storage.arrays, array),
            volumes=(
                *plan.storage.volumes,
                workload.a_lun("Archive", "ARCHIVE01", 20000, 9),
                workload.a_lun("Spare", "ARCHIVE01", 5, 10, purpose="disk"),
            ),
        ),
    )
