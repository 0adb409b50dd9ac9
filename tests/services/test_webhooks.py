"""Tests for webhook payloads, retries and the list of allowed hosts."""

import datetime
import hashlib
import hmac
import json
import ssl
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.x509.oid import NameOID
from django.test import Client

from planner import __version__
from planner.models import WebhookDelivery
from planner.services.background import jobs, webhooks
from planner.services.plans.saving import create_plan
from tests.support.builders import a_plan

pytestmark = pytest.mark.everyday


@pytest.fixture
def program(settings):
    """Run a local webhook receiver and yield its URL, handler class and received requests.

    Set ``answer`` on the handler class to choose the response status.
    """
    got = []

    class Handler(BaseHTTPRequestHandler):
        answer = 204

        def do_POST(self):
            body = self.rfile.read(int(self.headers["Content-Length"]))
            got.append((self.path, body, self.headers[webhooks.SIGNATURE]))
            Handler.agent = self.headers["User-Agent"]
            self.send_response(self.answer)
            self.send_header("Location", "/elsewhere")
            self.end_headers()

        def log_message(self, *args):
            pass

    server = HTTPServer(("127.0.0.1", 0), Handler)
    Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
    host = f"127.0.0.1:{server.server_port}"
    settings.WEBHOOK_HOSTS = frozenset({host})
    yield f"http://{host}/plans", Handler, got
    server.shutdown()
    server.server_close()


def deliver():
    claim = jobs.claim_next(WebhookDelivery)
    jobs.run_job(claim, webhooks.deliver)
    claim.job.refresh_from_db()
    return claim.job


def test_plan_save_sends_webhook_with_hmac_signature(program, team, alice):
    url, _, got = program
    _, secret = webhooks.create_webhook(team=team, url=url, by=alice)

    row = create_plan(team=team, plan=a_plan(), by=alice)
    done = deliver()

    path, body, signature = got[0]
    said = json.loads(body)
    assert (done.state, path) == ("done", "/plans")
    assert (said["event"], said["plan"], said["revision"]) == ("plan.saved", str(row.code), 1)
    assert signature == f"sha256={hmac.new(secret.encode(), body, hashlib.sha256).hexdigest()}"


def test_webhook_redirect_is_not_followed_and_delivery_is_retried(program, team, alice):
    url, handler, got = program
    webhooks.create_webhook(team=team, url=url, by=alice)
    handler.answer = 302

    create_plan(team=team, plan=a_plan(), by=alice)
    waiting = deliver()

    assert [path for path, *_ in got] == ["/plans"]
    assert waiting.state == "running"
    assert waiting.progress_words.startswith("The endpoint responded with HTTP status 302.")


def test_webhook_is_retried_after_non_http_response(program, team, alice):
    url, handler, _ = program
    webhooks.create_webhook(team=team, url=url, by=alice)

    def answer(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.wfile.write(b"?" * 300 + b"\r\n")

    handler.do_POST = answer
    create_plan(team=team, plan=a_plan(), by=alice)
    waiting = deliver()

    assert waiting.state == "running"
    assert waiting.progress_words.startswith("The endpoint did not respond:")


@pytest.fixture
def self_signed(settings, tmp_path):
    """Run a local HTTPS server with a self-signed certificate and yield its URL."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "hooks.example.com")])
    now = datetime.datetime.now(datetime.UTC)
    signed = (
        x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number())
        .not_valid_before(now - datetime.timedelta(days=1))
        .not_valid_after(now + datetime.timedelta(days=1))
        .sign(key, hashes.SHA256())
    )
    secret = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    (tmp_path / "both.pem").write_bytes(signed.public_bytes(Encoding.PEM) + secret)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "both.pem")
    server = HTTPServer(("127.0.0.1", 0), BaseHTTPRequestHandler)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
    host = f"127.0.0.1:{server.server_port}"
    settings.WEBHOOK_HOSTS = frozenset({host})
    yield f"https://{host}/secret-path"
    server.shutdown()
    server.server_close()


def test_untrusted_webhook_certificate_is_refused_and_logged(self_signed, team, alice, caplog):
    webhooks.create_webhook(team=team, url=self_signed, by=alice)

    create_plan(team=team, plan=a_plan(), by=alice)
    waiting = deliver()

    assert waiting.state == "running"
    assert "certificate is not trusted" in waiting.progress_words
    assert "certificate is not trusted" in caplog.text
    assert "secret-path" not in caplog.text


def test_webhooks_are_restricted_to_allowed_hosts(program, settings, team, alice, bob):
    url, _, got = program
    web = Client()
    web.force_login(alice)
    page = f"/teams/{team.pk}/webhooks/"

    added = web.post(page, {"url": url}, follow=True)
    refused = [
        web.post(page, {"url": each}).context["form"].errors["url"][0]
        for each in ("https://example.com/", url.replace("127.0.0.1", "127.0.0.2"))
    ]
    create_plan(team=team, plan=a_plan(), by=alice)
    settings.WEBHOOK_HOSTS = frozenset()

    assert added.context["secret"]
    assert ["WEBHOOK_HOSTS" in refused[0], "https://" in refused[1]] == [True, True]
    assert (deliver().state, got) == ("failed", [])
    web.force_login(bob)
    assert web.get(page).status_code == 404


def test_webhook_beyond_team_limit_is_refused(program, team, alice, sign_in):
    for _ in range(webhooks.MAX_WEBHOOKS):
        webhooks.create_webhook(team=team, url=program[0], by=alice)

    page = sign_in(alice).post(f"/teams/{team.pk}/webhooks/", {"url": program[0]})

    assert "A team can have up to 10 webhooks." in page.text
    assert team.webhooks.count() == webhooks.MAX_WEBHOOKS


def test_request_names_the_product_and_encodes_its_path(program, team, alice):
    url, handler, got = program
    webhooks.create_webhook(team=team, url=f"{url}/größe?a=%20", by=alice)

    create_plan(team=team, plan=a_plan(), by=alice)

    assert deliver().state == "done"
    assert got[0][0] == "/plans/gr%C3%B6%C3%9Fe?a=%20"
    assert handler.agent == f"Clusterwright/{__version__}"
