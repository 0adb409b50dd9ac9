"""A valid test design on Windows Server 2022 whose nodes are cabled directly to each other."""

from dataclasses import replace

from planner.engine.schema import Interface
from tests.designs import converged, parts as p
from tests.designs.windows_2022 import switchless_2022

CABLES = ((1, 2), (1, 3), (2, 3))
SMB = ("smb", "cluster", "live_migration")


def switchless_three_2022():
    """Return a three-node switchless Storage Spaces Direct plan with two cables per node pair.

    Each cable has its own subnet.

    After: Three-node storage switchless, two switches, two links (Microsoft), https://learn.microsoft.com/azure/azure-local/plan/three-node-switchless-two-switches-two-links
    """
    plan = switchless_2022()
    nodes = []
    for n in (1, 2, 3):
        nics = [replace(nic, switch_port=f"{n}") for nic in plan.nodes[0].nics[:2]]
        interfaces = [Interface(network="Management", via="VM switch", address=f"10.66.1.{n}")]
        for one, other in (ends for ends in CABLES if n in ends):
            far = other if n == one else one
            for slot in (1, 2):
                name = f"To N{far} {slot}"
                end = f"EDGE-N{far} To N{n} {slot}"
                nics.append(
                    p.a_nic(
                        *(name, f"Slot {slot}", "Intel E810-XXVDA2", 25, "2022", None, end),
                        rdma="iwarp",
                        direct_cable=True,
                    )
                )
                address = f"10.67.{10 * one + other}{slot}.{n}"
                interfaces.append(
                    Interface(network=f"N{one}-N{other} {slot}", via=name, address=address)
                )
        nodes.append(
            replace(
                plan.nodes[0],
                name=f"EDGE-N{n}",
                serial=f"8GT4KQ{n}",
                rack_unit=10 + n,
                management_address=f"10.66.0.{n}",
                nics=tuple(nics),
                interfaces=tuple(interfaces),
            )
        )
    cables = tuple(
        p.private(
            f"N{one}-N{other} {slot}", SMB, 0, f"10.67.{10 * one + other}{slot}.0/24", mtu=9000
        )
        for one, other in CABLES
        for slot in (1, 2)
    )
    volumes = tuple(
        converged.a_pool_volume(f"Volume{n}", 3000, "three_way_mirror") for n in (1, 2, 3)
    )
    return replace(
        plan,
        title="Three nodes without storage switches",
        nodes=tuple(nodes),
        networks=(*(each for each in plan.networks if "smb" not in each.purposes), *cables),
        storage=replace(plan.storage, volumes=volumes),
        live_migration=p.moving(*(each.name for each in cables), performance="smb"),
    )
