"""Tests for storing documents in an S3-compatible bucket, using a small in-memory server."""

from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from urllib.parse import unquote, urlsplit

import pytest
from botocore.config import Config
from django.core.exceptions import ImproperlyConfigured
from django.core.files.base import ContentFile
from django.core.files.storage import storages
from django.utils import timezone

from planner.env import env_bucket
from planner.models import Export
from planner.services.background import jobs
from planner.services.documents import bucket_storage, exports
from planner.services.documents.bucket_storage import Bucket
from planner.services.outages import StorageUnavailableError
from planner.services.plans.saving import create_plan
from tests.support.builders import a_plan


class Store(BaseHTTPRequestHandler):
    """Request handler for a fake S3 server that stores, returns and deletes objects in memory.

    Uploads must be signed with the expected access key.
    """

    protocol_version = "HTTP/1.1"
    objects: dict[str, bytes]
    away = False
    unanswered: list[str] | None = None
    breaks_off = ""

    def answer(self, status, body=b"", **headers):
        if self.away:
            status, body = 503, b""
        self.send_response(status)
        for name, value in {"Content-Length": len(body), **headers}.items():
            self.send_header(name.replace("_", "-"), str(value))
        self.end_headers()
        if self.command == "GET" and self.breaks_off:
            self.wfile.write(body[:2])
            if self.breaks_off == "stalls":
                self.rfile.read(1)  # until the client gives up
            self.close_connection = True
        elif self.command != "HEAD":
            self.wfile.write(body)

    def do_PUT(self):
        assert "Credential=a/key/" in self.headers["Authorization"]
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.objects[unquote(urlsplit(self.path).path)] = body
        self.answer(200, ETag='"1"')

    def do_GET(self):
        body = self.objects.get(unquote(urlsplit(self.path).path))
        if body is None:
            self.answer(404)
        else:
            self.answer(200, body, ETag='"1"', Last_Modified="Tue, 01 Sep 2026 10:00:00 GMT")

    def do_HEAD(self):
        if self.unanswered is not None:
            self.unanswered.append(self.path)
            self.rfile.read(1)  # until the client gives up
            return
        self.do_GET()

    def do_DELETE(self):
        self.objects.pop(unquote(urlsplit(self.path).path), None)
        self.answer(204)

    def log_message(self, *args):
        """Suppress the request log."""


@pytest.fixture
def store():
    """Start a fake S3 server and yield its port and its dict of stored objects."""
    handler = type("Fresh", (Store,), {"objects": {}})
    server = ThreadingHTTPServer(("127.0.0.1", 0), handler)
    server.daemon_threads = True
    Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
    yield server.server_port, handler.objects
    server.shutdown()
    server.server_close()


def test_bucket_storage_saves_reads_and_deletes_document(store, monkeypatch):
    port, objects = store
    monkeypatch.setenv("DOCUMENTS_S3", f"http://a%2Fkey:se%3Acret@127.0.0.1:{port}/plans")
    documents = Bucket(**env_bucket("DOCUMENTS_S3"))

    name = documents.save("some-plan/build plan.pdf", ContentFile(b"%PDF-1.7 made"))

    assert objects == {"/plans/some-plan/build plan.pdf": b"%PDF-1.7 made"}
    assert documents.exists(name)
    with documents.open(name) as file:
        assert file.read() == b"%PDF-1.7 made"
    documents.delete(name)
    assert not documents.exists(name)
    with pytest.raises(FileNotFoundError):
        documents.open(name)


@pytest.mark.parametrize(
    "address", ["plans", "https://host/plans", "https://key:secret@host/", "ftp://k:s@host/plans"]
)
def test_invalid_bucket_url_is_rejected_with_example(monkeypatch, address):
    monkeypatch.setenv("DOCUMENTS_S3", address)

    with pytest.raises(ImproperlyConfigured, match="https://key:secret@host/bucket"):
        env_bucket("DOCUMENTS_S3")


@pytest.fixture
def job(store, team, alice, monkeypatch, settings):
    """Return a queued build plan job, with document storage pointed at the fake bucket."""
    port, _ = store
    monkeypatch.setenv("DOCUMENTS_S3", f"http://a%2Fkey:secret@127.0.0.1:{port}/plans")
    bucket = {
        "BACKEND": "planner.services.documents.bucket_storage.Bucket",
        "OPTIONS": env_bucket("DOCUMENTS_S3"),
    }
    settings.STORAGES = {**settings.STORAGES, "documents": bucket}
    monkeypatch.setattr(Export._meta.get_field("file"), "storage", storages["documents"])
    return exports.request_document(row=create_plan(team=team, plan=a_plan(), by=alice), by=alice)


def create(job):
    """Run the job as a worker would and return its outcome."""
    claim = jobs.claim_job(job)
    return jobs.run_job(claim, lambda claim: exports.store_document(claim, b"%PDF-1.7 made"))


@pytest.mark.django_db
def test_document_job_is_postponed_until_bucket_recovers(store, job, sign_in, alice, monkeypatch):
    page = f"/plans/{job.plan.code}/documents/"
    jobs.register_worker("here")

    monkeypatch.setattr(Store, "away", True)
    first = create(job)
    told = sign_in(alice).get(page).text
    monkeypatch.setattr(Store, "away", False)
    jobs.reclaim_expired(Export, now=timezone.now() + jobs.SHORTEST_PAUSE * 2)
    second = create(job)

    assert (first, second) == ("postponed", "done")
    assert "The document store is not responding. The job will be retried automatically" in told
    assert sign_in(alice).get(f"{page}plan.pdf").content == b"%PDF-1.7 made"


@pytest.mark.django_db
def test_documents_page_and_download_report_bucket_outage(job, sign_in, alice, monkeypatch):
    create(job)
    client = sign_in(alice)
    client.raise_request_exception = False

    monkeypatch.setattr(Store, "away", True)
    page = client.get(f"/plans/{job.plan.code}/documents/")
    file = client.get(f"/plans/{job.plan.code}/documents/plan.pdf")

    assert (page.status_code, file.status_code) == (200, 503)
    assert "The document store is not responding." in page.text
    assert "The document store is not responding." in file.text


@pytest.mark.django_db
def test_document_job_fails_after_bucket_outage_of_one_day(job, monkeypatch):
    Export.objects.update(asked_at=timezone.now() - jobs.GIVE_UP_AFTER)
    monkeypatch.setattr(Store, "away", True)

    create(job)

    job.refresh_from_db()
    assert (job.state, job.reason) == (
        "failed",
        "The document store is not responding. The job was retried for a day without success.",
    )


def test_unreachable_bucket_raises_storage_unavailable_error(monkeypatch):
    monkeypatch.setenv("DOCUMENTS_S3", "http://key:secret@127.0.0.1:9/plans")
    documents = Bucket(**env_bucket("DOCUMENTS_S3"))

    for ask in (documents.exists, documents.open, documents.delete):
        with pytest.raises(StorageUnavailableError):
            ask("plan.pdf")


def test_requests_fail_fast_after_bucket_times_out(store, monkeypatch):
    """Only the first call contacts the bucket, at most twice. Later calls fail immediately."""
    port, _ = store
    impatient = bucket_storage.FOR_READING.merge(Config(read_timeout=0.1))
    monkeypatch.setattr(bucket_storage, "FOR_READING", impatient)
    unanswered = []
    monkeypatch.setattr(Store, "unanswered", unanswered)
    monkeypatch.setenv("DOCUMENTS_S3", f"http://a%2Fkey:secret@127.0.0.1:{port}/plans")
    documents = Bucket(**env_bucket("DOCUMENTS_S3"))

    for _ in range(5):
        with pytest.raises(StorageUnavailableError):
            documents.exists("plan.pdf")

    assert 1 <= len(unanswered) <= 2


@pytest.mark.parametrize(("fault", "pauses"), [("closes", False), ("stalls", True)])
def test_download_that_breaks_off_counts_as_an_outage(store, monkeypatch, fault, pauses):
    port, objects = store
    objects["/plans/plan.pdf"] = b"%PDF-1.7"
    impatient = bucket_storage.FOR_READING.merge(Config(read_timeout=0.2))
    monkeypatch.setattr(bucket_storage, "FOR_READING", impatient)
    monkeypatch.setattr(Store, "breaks_off", fault)
    monkeypatch.setenv("DOCUMENTS_S3", f"http://a%2Fkey:secret@127.0.0.1:{port}/plans")
    documents = Bucket(**env_bucket("DOCUMENTS_S3"))

    with pytest.raises(StorageUnavailableError):
        documents.open("plan.pdf")

    assert bool(documents.ask_again_at) is pauses
