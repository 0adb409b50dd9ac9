"""Tests for the filters and columns of the hardware inventory and its .csv file."""

import csv
import io

import pytest

from planner.engine.schema import Certification, Storage, StorageArray
from planner.services.plans.saving import create_plan
from tests.support.builders import a_network, a_nic, a_node, a_plan, an_hba, an_interface

CERTIFIED = Certification(status="certified", windows_server="2019")
FOR_2016 = Certification(status="certified", windows_server="2016")
SAN_NODE = a_node(
    "A",
    certification=CERTIFIED,
    sockets=2,
    cores_per_socket=8,
    memory_gib=256,
    nics=(
        a_nic("LAN", speed_gbps=2.5, certification=Certification(status="not_certified")),
        a_nic("SAN", speed_gbps=10, certification=FOR_2016),
    ),
    hbas=(an_hba("FC", speed_gbps=32), an_hba("Offload", kind="iscsi", speed_gbps=10)),
    interfaces=(an_interface("LAN", "LAN"), an_interface("SAN", "SAN")),
)
ARRAYS = (StorageArray(name="Array", certification=CERTIFIED), StorageArray(name="FS", type="smb"))
SAN_PLAN = a_plan(
    SAN_NODE,
    networks=(a_network("LAN", "management", "cluster"), a_network("SAN", "iscsi")),
    storage=Storage(type="iscsi", arrays=ARRAYS),
)
S2D_PLAN = a_plan(
    a_node("B", nics=(a_nic("SMB", speed_gbps=10),)), storage=Storage(type="storage_spaces_direct")
)


@pytest.fixture
def web(team, alice, sign_in):
    for plan in (SAN_PLAN, S2D_PLAN):
        create_plan(team=team, plan=plan, by=alice)
    return sign_in(alice)


def download(web, filters):
    text = web.get("/hardware.csv", filters).content.decode("utf-8-sig")
    return {row["Name"]: row for row in csv.DictReader(io.StringIO(text, newline=""))}


@pytest.mark.parametrize(
    ("filters", "expected"),
    [
        ({"certification": "certified"}, ["A", "Array"]),
        ({"certification": "not_certified"}, ["A, LAN"]),
        ({"certification": "unknown"}, ["B", "FS", "A, SAN", "B, SMB", "A, FC", "A, Offload"]),
        ({"storage": "storage_spaces_direct"}, ["B", "B, SMB"]),
        ({"storage": "smb"}, ["A", "FS", "A, LAN", "A, SAN", "A, FC", "A, Offload"]),
        ({"speed": "2.5"}, ["A, LAN"]),
        ({"speed": "10"}, ["A, SAN", "B, SMB", "A, Offload"]),
        ({"role": "cluster"}, ["A, LAN"]),
        ({"role": "iscsi"}, ["A, SAN", "A, Offload"]),
        ({"speed": "10", "storage": "iscsi", "certification": "unknown"}, ["A, SAN", "A, Offload"]),
    ],
    ids=str,
)
def test_filters_select_same_hardware_on_page_and_in_csv(web, filters, expected):
    assert [each.name for each in web.get("/hardware/", filters).context["rows"]] == expected
    assert list(download(web, filters)) == expected


def test_csv_adds_recorded_values_after_its_released_columns(web):
    rows = download(web, {})

    assert list(rows["A"])[:12] == [
        *("Client", "Plan", "Team", "Kind", "Name", "Vendor", "Model", "Firmware", "Driver"),
        *("Certification", "Checked on", "Support of Windows Server ends"),
    ]
    added = {name: list(row.values())[12:] for name, row in rows.items()}
    assert added["A"] == ["Certified", "iSCSI, SMB 3", "", "2", "8", "256", "", ""]
    assert added["A, LAN"][-2:] == ["2.5", "Management; Cluster (heartbeat, CSV)"]
    assert added["FS"][:2] == ["Not checked", "SMB 3"]
    assert rows["A, SAN"]["Certification"] == "Certified for Windows Server 2016"
    assert added["A, SAN"][0] == "Not checked"


def test_page_explains_certification_for_another_version_without_model_or_client(web):
    page = web.get("/hardware/", {"role": "iscsi"}).text

    for text in ("Certified for Windows Server 2016", "Model not set", "No client"):
        assert text in page


def test_speed_filter_offers_own_speeds_and_keeps_that_of_a_link(web, sign_in, mallory):
    def offered(client, **filters):
        form = client.get("/hardware/", filters).context["form"]
        return [value for value, _ in form.fields["speed"].widget.choices]

    assert offered(web) == ["", "2.5", "10", "32"]
    assert offered(web, speed="25") == ["", "2.5", "10", "25", "32"]
    assert offered(sign_in(mallory)) == [""]


@pytest.mark.parametrize("filters", [{"speed": "nan"}, {"role": "none"}], ids=str)
def test_invalid_filter_is_explained_instead_of_listing_everything(web, filters):
    page = web.get("/hardware.csv", filters, follow=True)

    assert page.context["rows"] == []
    assert "Correct the following errors" in page.text


def test_page_query_count_is_independent_of_number_of_plans(
    web, team, alice, django_assert_max_num_queries
):
    web.get("/hardware/")
    with django_assert_max_num_queries(30) as few:
        web.get("/hardware/")
    count = len(few)
    create_plan(team=team, plan=SAN_PLAN, by=alice)

    with django_assert_max_num_queries(count):
        web.get("/hardware/")
