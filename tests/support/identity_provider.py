"""A minimal OpenID Connect provider for tests that signs everyone in as the user in ``claims``."""

import json
import time
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from urllib.parse import parse_qs, urlencode, urlsplit

import jwt

CLAIMS = {"sub": "4711", "name": "Carol", "email": "carol@company.test", "email_verified": True}
FORM = (
    "<!doctype html><title>Provider</title><form method=post><button>Sign in there</button></form>"
)


class Provider(BaseHTTPRequestHandler):
    """An OpenID Connect request handler that signs a browser in with one button click.

    It remembers the browser until the application requests reauthentication.
    """

    claims: dict = {}
    issuer = ""  # overrides the server URL as the issuer
    sends_id_token = True
    knows_browser = False
    asked: list = []

    def answer(self):
        here = f"http://localhost:{self.server.server_port}"
        issuer = self.issuer or here
        now = int(time.time())
        stamp = {"iss": issuer, "aud": "clusterwright", "iat": now, "exp": now + 60}
        answers = {
            "/.well-known/openid-configuration": {
                "issuer": issuer,
                "authorization_endpoint": f"{here}/authorize",
                "token_endpoint": f"{here}/token",
                "userinfo_endpoint": f"{here}/userinfo",
                "jwks_uri": f"{here}/keys",
            },
            "/token": {
                "access_token": "x",
                "token_type": "Bearer",
                "id_token": jwt.encode(
                    stamp | self.claims, jwt.Key.load("k" * 32, "HS256"), "HS256"
                ),
            },
            "/userinfo": self.claims,
        }
        if not self.sends_id_token:
            del answers["/token"]["id_token"]
        self.send(200, "application/json", json.dumps(answers[self.path]))

    def do_GET(self):
        """Serve the authorization page to browsers and JSON endpoints to the application."""
        if self.path == "/favicon.ico":
            return self.send(204, "image/x-icon", "")
        if not self.path.startswith("/authorize"):
            return self.answer()
        query = {name: values[0] for name, values in parse_qs(urlsplit(self.path).query).items()}
        if self.command == "GET":
            self.asked.append(query)
            if not Provider.knows_browser or query.get("max_age") == "0":
                return self.send(200, "text/html", FORM)
        back = urlencode({"code": "c", "state": query["state"]})
        return self.send(302, "text/html", "", Location=f"{query['redirect_uri']}?{back}")

    def do_POST(self):
        """Sign the browser in on ``/authorize``, and otherwise serve the token endpoint."""
        if self.path.startswith("/authorize"):
            Provider.knows_browser = True
            Provider.claims = self.claims | {"auth_time": int(time.time())}
            return self.do_GET()
        return self.answer()

    def send(self, status, kind, text, **headers):
        body = text.encode()
        self.send_response(status)
        for name, value in {"Content-Type": kind, "Content-Length": len(body), **headers}.items():
            self.send_header(name, str(value))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *args):
        """Suppress the request log."""


@contextmanager
def provider():
    """Run the identity provider in a background thread and yield its URL."""
    Provider.claims, Provider.issuer, Provider.asked = CLAIMS, "", []
    Provider.sends_id_token, Provider.knows_browser = True, False
    server = ThreadingHTTPServer(("localhost", 0), Provider)
    thread = Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
    thread.start()
    try:
        yield f"http://localhost:{server.server_port}"
    finally:
        server.shutdown()
        thread.join()
        server.server_close()


def use_provider(settings, address):
    """Configure the application to use the identity provider at this URL."""
    app = {"provider_id": "company", "name": "Company", "client_id": "clusterwright"}
    app |= {"secret": "s", "settings": {"server_url": address}}
    settings.OIDC_URL = settings.OIDC_ISSUER = address
    settings.OIDC_NAME = "Company"
    settings.OIDC_DOMAINS = frozenset({"company.test"})
    settings.SOCIALACCOUNT_PROVIDERS = {
        "openid_connect": {"OAUTH_PKCE_ENABLED": True, "APPS": [app]}
    }
