"""Tests for the team's hardware library: saving, applying, exporting and importing models."""

from dataclasses import replace
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone

from planner.engine.core.hardware.components import model_of
from planner.engine.schema import Certification, Processor
from planner.models import Event, Guest, LibraryEntry, Membership
from planner.services.plans.saving import create_plan
from planner.services.teams import library
from tests.support.builders import a_nic, a_node, a_plan
from tests.support.previews import confirm

pytestmark = pytest.mark.django_db

CHECKED_ON = timezone.localdate().isoformat()  # recent enough to need no recheck
FOUND = Certification(status="certified", windows_server="2022", checked_on=CHECKED_ON)
NIC = a_nic("NIC1", model="E810", speed_gbps=25, certification=FOUND)
SERVER = a_node(
    "HV01",
    nics=(NIC,),
    vendor="Dell",
    model="PowerEdge R760",
    processor=Processor(sockets=2, cores_per_socket=16),
    memory_gib=512,
    certification=FOUND,
)


def web_of(user):
    web = Client()
    web.force_login(user)
    return web


def a_row(team, by, *nodes, **values):
    return create_plan(team=team, plan=a_plan(*nodes, **values), by=by)


def use(user, row, **sent):
    address = reverse("plan-servers-library", args=[row.code])
    return web_of(user).post(address, {"version": row.version, **sent}, follow=True)


def nodes_of(row):
    row.refresh_from_db()
    return row.document.nodes


@pytest.fixture
def entry(team, alice):
    """Save the server model ``SERVER`` from a plan to the hardware library; return the entry."""
    noted = replace(SERVER, certification=replace(FOUND, note="Found for ACME"))
    use(alice, a_row(team, alice, noted, windows_server="2022"), keep="0")
    return LibraryEntry.objects.get()


def test_saved_model_omits_values_specific_to_one_server(entry):
    assert (entry.kind, entry.name) == ("server", "Dell PowerEdge R760")
    assert entry.content == {
        "vendor": "Dell",
        "model": "PowerEdge R760",
        "processor": {"sockets": 2, "cores_per_socket": 16},
    }
    assert entry.certifications == [
        {"status": "certified", "windows_server": "2022", "checked_on": CHECKED_ON}
    ]
    assert Event.objects.get().kind == "library.kept"


def test_applying_library_model_to_node_sets_model_fields_and_keeps_other_values(
    team, alice, entry
):
    new = a_node("N1", memory_gib=64, processor=Processor(sockets=1, threads_per_core=2))
    row = a_row(team, alice, new, replace(new, name="N2"), windows_server="2022")

    use(alice, row, **{"take-0": entry.pk})

    for node in nodes_of(row):
        assert (node.vendor, node.model, node.memory_gib) == ("Dell", "PowerEdge R760", 64)
        assert node.processor == Processor(sockets=2, cores_per_socket=16, threads_per_core=2)
        assert node.certification == FOUND


def test_model_is_applied_only_to_selected_node(team, alice, entry):
    row = a_row(team, alice, a_node("N1"), a_node("N2"), windows_server="2022")

    use(alice, row, of="N2", **{"take-0": entry.pk})

    assert [node.model for node in nodes_of(row)] == [a_node("N1").model, "PowerEdge R760"]


def test_certification_is_not_applied_to_other_windows_server_version(team, alice, entry):
    row = a_row(team, alice, replace(SERVER, name="N1", nics=()), windows_server="2025")

    page = use(alice, row, **{"take-0": entry.pk})

    assert nodes_of(row)[0].certification is None
    assert "Dell PowerEdge R760: certification not checked." in page.text


@pytest.mark.parametrize(("days", "stale"), [(180, False), (181, True), (None, True)])
def test_certification_checked_too_long_ago_is_flagged_but_still_applied(
    team, alice, entry, days, stale
):
    day = days and (timezone.localdate() - timedelta(days=days)).isoformat()
    entry.certifications = [{**entry.certifications[0], "checked_on": day}]
    entry.save()
    row = a_row(team, alice, a_node("N1"), windows_server="2022")

    shown = web_of(alice).get(reverse("team-library", args=[team.pk])).text
    page = use(alice, row, **{"take-0": entry.pk})

    assert ("Recheck needed" in shown) == stale
    assert ("Dell PowerEdge R760: certified, recheck due." in page.text) == stale
    assert nodes_of(row)[0].certification.status == "certified"


def test_team_setting_controls_after_how_many_days_certification_must_be_checked_again(
    team, alice, entry
):
    entry.certifications[0]["checked_on"] = (timezone.localdate() - timedelta(days=8)).isoformat()
    entry.save()
    address = reverse("team-library", args=[team.pk])

    for days, stale in ((8, False), (7, True)):
        web_of(alice).post(address, {"days": days})
        assert ("Recheck needed" in web_of(alice).get(address).text) == stale


def test_certifications_can_be_edited_per_windows_server_version(team, alice, entry):
    address = reverse("team-library-entry", args=[team.pk, entry.pk])

    refused = web_of(alice).post(address, {"catalog_url-2019": "https://example.org/"})
    late = web_of(alice).post(address, {"status-2025": "certified", "seen": "an earlier state"})
    seen = web_of(alice).get(address).context["seen"]
    web_of(alice).post(address, {"status-2025": "not_certified", "seen": seen})

    assert "Select a certification status, or clear the row." in refused.text
    assert "not saved because a colleague has changed this library entry." in late.text
    assert '<option value="certified" selected>' in late.text
    entry.refresh_from_db()
    assert entry.certifications == [
        {
            "status": "not_certified",
            "windows_server": "2025",
            "checked_on": timezone.localdate().isoformat(),
        }
    ]


def test_guest_cannot_see_or_use_hardware_library(team, alice, mallory, entry):
    row = a_row(team, alice, a_node("N1"))
    Guest.objects.create(plan=row, user=mallory, role="editor")

    assert "Hardware library" not in web_of(mallory).get(f"/plans/{row.code}/servers/nodes/").text
    assert "Hardware library" in web_of(alice).get(f"/plans/{row.code}/servers/nodes/").text
    assert use(mallory, row, **{"take-0": entry.pk}).status_code == 404


def test_model_from_other_teams_library_cannot_be_applied(alice, mallory, entry):
    row = a_row(mallory.teams.get(), mallory, a_node("N1", model="Own"))

    page = use(mallory, row, **{"take-0": entry.pk})

    assert "Select hardware from the library first." in page.text
    assert nodes_of(row)[0].model == "Own"


# Importing and exporting .csv files


def read(user, team, text):
    file = SimpleUploadedFile("list.csv", text.encode())
    web = web_of(user)
    page = web.post(reverse("team-library-import", args=[team.pk]), {"file": file}, follow=True)
    return confirm(web, page) if "confirm-list" in page.text else page


def test_library_csv_export_and_import_round_trips_entry(team, alice, mallory, entry):
    entry.content["model"] = "=2+3"
    entry.name = "Dell =2+3"
    entry.certifications.append({"status": "not_certified", "windows_server": "2025"})
    entry.save()
    text = web_of(alice).get(reverse("team-library-list", args=[team.pk])).content.decode()

    read(mallory, mallory.teams.get(), text)

    assert "'=2+3" in text
    copy = LibraryEntry.objects.get(team=mallory.teams.get())
    for name in ("kind", "name", "content", "certifications"):
        assert getattr(copy, name) == getattr(entry, name)
    assert "0 added, 0 updated and 1 unchanged" in read(alice, team, text).text


@pytest.mark.parametrize(
    ("row", "fault"),
    [
        ("server;R760;many;;", "Row 3, column power_watts: must be a number."),
        ("server;R760;-5;;", "Row 3, column power_watts: must be at least 0."),
        (
            "toaster;T1;;;",
            "Row 3, column hardware: enter one of these values: server, nic, hba, array.",
        ),
        ("server;;500;;", "Row 3, column model: enter a value."),
        (
            "nic;E810;25;;",
            "Row 3, column power_watts: this column does not apply to the “nic” hardware type.",
        ),
        ("server;R760;;certified;", "Row 3, column windows_server: a value is required"),
        ("server;R760;;certified;2021", "Row 3, column windows_server: must be one of"),
        (
            "server;R750;600;;",
            "Row 3, column power_watts: this value conflicts with an earlier row for R750.",
        ),
        (
            "server;R750;;certified;2022",
            "Row 3, column windows_server: this Windows Server version is already listed for R750.",
        ),
    ],
)
def test_invalid_csv_row_is_reported_by_cell_and_nothing_is_imported(team, alice, row, fault):
    headers = "hardware;model;power_watts;status;windows_server"

    page = read(alice, team, f"{headers}\nserver;R750;500;certified;2022\n{row}\n")

    assert fault in page.text
    assert not LibraryEntry.objects.exists()


@pytest.mark.parametrize(
    ("text", "fault"),
    [
        ("hardware,size\n", "Row 1, column size: this column was not recognized."),
        ("model\n", "Row 1, column hardware: this required column is missing."),
        ("hardware,model,model\n", "Row 1, column model: this column appears more than once."),
        ("\x01\x02", "The file is not a workbook or a list in a supported format."),
    ],
)
def test_library_import_rejects_bad_headers_and_binary_files(team, alice, text, fault):
    assert fault in read(alice, team, text).text


def test_repeated_model_is_merged_into_one_library_entry(team, alice):
    port = model_of(NIC)

    kept = library.save_hardware_models(
        team=team, models=[port, port, model_of(replace(NIC, sr_iov=True))], by=alice
    )

    assert kept == (1, 1)
    assert LibraryEntry.objects.get().content == {"model": "E810", "speed_gbps": 25, "sr_iov": True}


def test_older_certification_does_not_replace_newer_one(team, alice, entry):
    model = library.hardware_entries(team)[0].model
    older = replace(FOUND, status="not_certified", checked_on="2020-01-01")

    library.save_hardware_models(
        team=team, models=[replace(model, certifications=(older,))], by=alice
    )

    assert library.hardware_entries(team)[0].model == model


def test_viewer_can_read_library_but_not_import(team, alice, bob, entry):
    Membership.objects.filter(user=bob).update(role="viewer")

    page = web_of(bob).get(reverse("team-library", args=[team.pk]))

    assert "Dell PowerEdge R760" in page.text
    assert "Preview list" not in page.text
    assert read(bob, team, "hardware,model\nserver,X\n").status_code == 404


def test_large_library_is_searchable_and_paginated(team, alice):
    servers = [replace(SERVER, model=f"Server {number:03}") for number in range(31)]
    library.save_hardware_models(team=team, models=map(model_of, servers), by=alice)
    row = a_row(team, alice, a_node("HV01"))
    web, address = web_of(alice), reverse("team-library", args=[team.pk])
    for_plan = reverse("plan-servers-library", args=[row.code])

    shown = [web.get(address + query).text for query in ("", "?page=2", "?q=dell+02")]
    offered = [web.get(for_plan + query).text for query in ("", "?library=server+022")]

    assert [page.count("Dell Server") for page in shown] == [30, 1, 11]
    assert [page.count("Dell Server") for page in offered] == [0, 1]
    assert f"{team} library" not in offered[1]
    use(alice, row, **{"take-0": team.library.get(name="Dell Server 022").pk})
    assert nodes_of(row)[0].model == "Server 022"


def test_library_page_query_count_is_constant(team, alice, entry):
    web, counts = web_of(alice), []
    address = reverse("team-library", args=[team.pk])
    for name in ("R1", "R2"):
        library.save_hardware_models(
            team=team, models=[model_of(replace(SERVER, model=name))], by=alice
        )
        with CaptureQueriesContext(connection) as found:
            assert name in web.get(address).text
        counts.append(len(found))

    assert counts[0] == counts[1]
