"""A minimal client for the NetBox REST API."""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from http.client import HTTPException
from typing import Any
from urllib.error import HTTPError, URLError
from urllib.parse import urlencode, urlsplit
from urllib.request import HTTPRedirectHandler, Request, build_opener

Row = dict[str, Any]
LOCAL_HOSTS = ("localhost", "127.0.0.1", "::1")
TIMEOUT_S = 180  # NetBox itself gives up after two minutes
PAGE = 500
TAGS = "extras/tags"
BATCH_SIZE = 50  # objects per write request; a batch takes NetBox several seconds
MAX_FILTER_VALUES = 100  # filter values per URL
MIN_VERSION = (4, 3)  # clusters have a scope since 4.2, VLAN groups a tenant since 4.3
REFUSAL_STATUSES = (400, 409, 500)  # NetBox returns 500 for some duplicates within one request


class NetBoxError(Exception):
    """Raised if NetBox cannot be reached or used. The message is shown to the user."""


class RefusedError(NetBoxError):
    """Raised if NetBox rejects a write. The message is NetBox's own error text."""


class _NoRedirects(HTTPRedirectHandler):
    """Disables redirects, so that the API token is only sent to the configured server."""

    def redirect_request(self, *args: Any, **options: Any) -> None:
        return


class NetBox:
    def __init__(self, url: str, token: str) -> None:
        parts = urlsplit(url)
        is_local_http = parts.scheme == "http" and parts.hostname in LOCAL_HOSTS
        if parts.scheme != "https" and not is_local_http:
            raise NetBoxError(f"the URL {url} must start with https:// to protect the API token")
        self.url = url.rstrip("/").removesuffix("/api")
        scheme = "Bearer" if token.startswith("nbt_") else "Token"  # v2 or v1 token
        self._opener = build_opener(_NoRedirects)
        self._headers = {
            "Authorization": f"{scheme} {token}",
            "Content-Type": "application/json",
            "Accept": "application/json",
        }

    def version(self) -> str:
        """Return the NetBox version, or raise ``NetBoxError`` if it is older than 4.3."""
        response = self._request("GET", "status/")
        version = str(response.get("netbox-version", "")) if isinstance(response, dict) else ""
        numbers = tuple(int(part) for part in version.split(".")[:2] if part.isdecimal())
        if len(numbers) < len(MIN_VERSION) or numbers < MIN_VERSION:
            raise NetBoxError(
                f"NetBox 4.3 or later is required, but {self.url} reported "
                f"{f'version {version}' if version else 'no version'}"
            )
        return version

    def read(
        self, path: str, name: str, values: Iterable[object], fields: Iterable[str]
    ) -> Iterator[Row]:
        """Yield the NetBox objects at the API ``path`` whose filter ``name`` matches ``values``.

        An object needs to match only one of the values. Only ``fields`` are requested, because
        additional fields slow the query down.
        """
        filter_values = sorted({str(value) for value in values})
        for start in range(0, len(filter_values), MAX_FILTER_VALUES):
            terms = [(name, value) for value in filter_values[start : start + MAX_FILTER_VALUES]]
            yield from self._pages(path, [*terms, ("fields", ",".join(fields))])

    def _pages(self, path: str, terms: Sequence[tuple[str, str]]) -> Iterator[Row]:
        """Yield the objects on all result pages of a query to the API ``path``.

        ``terms`` are the query parameters, as (name, value) pairs. Pages are requested by offset,
        because the "next" URLs in responses may name another host.
        """
        offset = 0
        while True:
            page = {"limit": PAGE, "offset": offset, "ordering": "id"}
            response = self._request("GET", f"{path}/?{urlencode([*terms, *page.items()])}")
            rows: list[Row] = response["results"]
            yield from rows
            offset += len(rows)
            if not rows or offset >= response["count"]:
                return

    def create(self, path: str, rows: Sequence[Row]) -> list[Row]:
        """Create objects atomically, and return them in the same order."""
        created_rows: list[Row] = self._request("POST", f"{path}/", rows)
        return created_rows

    def change(self, path: str, rows: Sequence[Row]) -> None:
        """Update objects atomically, identifying each by its ``id``."""
        self._request("PATCH", f"{path}/", rows)

    def delete(self, path: str, rows: Sequence[Row]) -> None:
        self._request("DELETE", f"{path}/", [{"id": row["id"]} for row in rows])

    def _request(self, method: str, path: str, rows: Sequence[Row] | None = None) -> Any:
        request = Request(  # noqa: S310 - its scheme was checked
            f"{self.url}/api/{path}",
            None if rows is None else json.dumps(rows).encode(),
            self._headers,
            method=method,
        )
        try:
            with self._opener.open(request, timeout=TIMEOUT_S) as response:
                body = response.read()
        except HTTPError as error:
            with error:
                raise self._error(error, writes=method != "GET") from None
        except (URLError, TimeoutError, HTTPException, ConnectionError) as error:
            cause = error.reason if isinstance(error, URLError) else error or type(error).__name__
            raise NetBoxError(f"{self.url} did not respond: {cause}") from None
        try:
            return json.loads(body) if body else None
        except ValueError:
            raise NetBoxError(
                f"{self.url}/api/ did not return a valid NetBox API response"
            ) from None

    def _error(self, error: HTTPError, *, writes: bool) -> NetBoxError:
        if 300 <= error.code < 400:
            place = error.headers.get("Location", "another URL")
            return NetBoxError(
                f"{self.url} redirects to {place}. Specify the direct URL of your NetBox instance."
            )
        try:
            message = " ".join(error_messages(json.loads(error.read())))
        except ValueError, HTTPException, OSError:
            message = str(error.reason)
        if writes and error.code in REFUSAL_STATUSES:
            return RefusedError(message)
        return NetBoxError(f"{self.url} returned HTTP status {error.code}: {message}")


def error_messages(response: object, field: str = "") -> Iterator[str]:
    """Yield the error messages in a NetBox response, each prefixed with its field name."""
    if isinstance(response, Mapping):
        if "exception" in response:  # an error inside NetBox
            yield str(response.get("error"))
            return
        if response.get("errors"):  # NetBox 4.7 adds a summary and each object's index or ID
            yield from error_messages(response["errors"])
            return
        for name, detail in response.items():
            yield from error_messages(detail, "" if name in ("detail", "__all__") else str(name))
    elif isinstance(response, list):
        for detail in response:
            yield from error_messages(detail, field)
    else:
        yield f"{field}: {response}" if field else str(response)
