"""Complete, valid cluster plans for tests, each with a different architecture."""

from functools import cache, wraps

from tests.designs import (
    branch_2019,
    cards,
    desktops_2019,
    further,
    many_nics,
    mixed,
    old_racks,
    one_subnet,
    own_cables,
    pools,
    small_rooms,
    spread,
    together,
    windows_2008r2,
    windows_2012,
    windows_2012r2,
    windows_2016,
    windows_2019,
    windows_2022,
    windows_2025,
)
from tests.designs.links import with_links


def _cabled(build):
    return cache(wraps(build)(lambda: with_links(build())))


DESIGNS = {
    build.__name__: _cabled(build)
    for build in (
        windows_2008r2.vendor_team_2008r2,
        windows_2008r2.three_nodes_2008r2,
        windows_2012.shared_sas_2012,
        windows_2012r2.blades_2012r2,
        windows_2012r2.converged_2012r2,
        windows_2016.fibre_channel_2016,
        windows_2016.file_server_2016,
        windows_2019.set_with_iscsi,
        windows_2019.two_sites,
        branch_2019.branch_office,
        desktops_2019.desktops,
        windows_2022.switchless_2022,
        windows_2022.sixteen_nodes_2022,
        windows_2025.converged_direct_2025,
        windows_2025.workgroup_2025,
        further.direct_fibre_2022,
        one_subnet.one_iscsi_subnet_2012r2,
        further.free_hypervisor_2019,
        spread.two_subnets_2022,
        spread.hybrid_pool_2016,
        many_nics.many_nics_2019,
        mixed.pool_beside_iscsi_2022,
        mixed.fibre_channel_beside_iscsi_2022,
        mixed.fibre_channel_beside_smb_2022,
        own_cables.switchless_three_2022,
        old_racks.twelve_nodes_2008r2,
        old_racks.eight_nodes_2012,
        cards.iscsi_hbas_2012,
        cards.converged_adapters_2012r2,
        cards.virtual_fibre_channel_2016,
        pools.nested_mirror_2019,
        pools.roce_on_three_nodes_2022,
        pools.campus_2025,
        together.upgrading_2019,
        together.pool_and_san_2025,
        together.file_server_2012r2,
        small_rooms.direct_iscsi_2022,
        small_rooms.controller_on_cluster_2012r2,
    )
}
