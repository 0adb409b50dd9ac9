"""What a build plan says about file servers, fabrics and storage links, depending on the design."""

from dataclasses import replace

import pytest

from planner.engine.analysis.network_atc import with_network_atc
from planner.engine.documents.deal.uncounted import may_also_need
from tests.documents.build_steps.plans import by_key, of_version
from tests.documents.corpus import document_named, plan_named, texts_of
from tests.support.edits import edited

SMB, FC, POOL = "answers:2012r2-smb", "answers:2008r2-fc", "design:switchless_2022"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "phrase"),
    [
        (SMB, "each of the Storage-1 and Storage-2 networks."),
        (SMB, "IP addresses are available to connect FS01 to the LAN"),
        (SMB, "allow client access (role 3) on the Storage-1 and Storage-2 networks"),
        ("wizard:0", "A0 and B0 of FS01"),
        (FC, "Do not connect SAN-A to SAN-B"),
        (FC, "which WWPN is logged in on each switch port"),
        (FC, "Read the WWPNs of the ports on SAN01 in its console."),
        (FC, "such as HV01_HBA1 and SAN01_A0."),
        (POOL, "two directly connected"),
        (POOL, "Run Resize-StorageTier on the volume's tier."),
        (POOL, "Allow storage account key access"),
        (POOL, "Rotating the cloud witness key"),
    ],
)
def test_build_plan_names_the_parts_of_its_own_design(name, phrase):
    assert phrase in " ".join(texts_of(document_named(name)))


def test_nodes_ping_the_file_server_and_keep_smb_on_the_storage_adapters():
    plan = plan_named(SMB)

    steps = by_key(plan)

    addresses = [port.address for port in plan.storage.arrays[0].ports]
    assert steps["ping-file-server"].commands == tuple(f"ping {each}" for each in addresses)
    assert steps["constrain-smb-multichannel"].commands == (
        "New-SmbMultichannelConstraint -ServerName FS01 -InterfaceAlias NIC7, NIC8 -Force",
    )


def test_file_server_with_a_planned_lan_port_is_not_constrained_or_cabled_again():
    plan = plan_named(SMB)
    (server,) = plan.storage.arrays
    ports = (*server.ports, replace(server.ports[0], name="M0", network="LAN", address=None))
    on_lan = edited(plan, "storage", arrays=(replace(server, ports=ports),))

    assert "constrain-smb-multichannel" not in by_key(on_lan)
    assert "to the LAN" in str(may_also_need(plan))
    assert "to the LAN" not in str(may_also_need(on_lan))


def test_fabrics_that_the_plan_links_are_not_told_to_stay_apart():
    plan = plan_named(FC)
    switches = tuple(
        replace(each, connected_to=("SAN-B",)) if each.name == "SAN-A" else each
        for each in plan.switches
    )

    assert "Do not connect" not in by_key(replace(plan, switches=switches))["connect-switches"].how


def test_default_smb_limit_is_verified_only_where_the_cluster_sets_it():
    plan = plan_named(POOL)
    others = (
        of_version(plan, "2019"),
        with_network_atc(of_version(plan, "2025")),
        edited(plan, "live_migration", performance="compression"),
    )

    assert "check-smb-limit" in by_key(plan)
    assert not any("check-smb-limit" in by_key(each) for each in others)
