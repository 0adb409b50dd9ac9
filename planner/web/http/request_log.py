"""Log formatting and request logging, with one line per record and secrets removed."""

import datetime
import json
import logging
import re
import traceback
from collections.abc import Callable
from contextvars import ContextVar
from textwrap import indent
from time import perf_counter

from django.contrib.auth import SESSION_KEY
from django.db import DatabaseError
from django.http import HttpRequest, HttpResponseBase

# Matches secrets: the token after these URL prefixes, any other path segment as long as a token,
# the setup code in a query, API tokens, and credentials in URLs such as smtp://user:password@host.
_SECRET = re.compile(
    r"((?<=/s/)|(?<=/ask/)|(?<=/join/))[^/?\s\"']+"
    r"|(?<=/)[\w:-]{40,}"
    r"|(?<=[?&]code=)[^&\s\"']+"
    r"|\bcwt_[\w-]+"
    r"|(?<=://)[^/\s\"'@]+(?=@)"
)

# Characters that start a line, control a terminal or reverse text. A user could forge log lines
# with them.
_CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069]")


def without_secrets(text: str) -> str:
    """Return log text with tokens and URL credentials replaced by "(secret)"."""
    return _SECRET.sub("(secret)", text)


def on_one_line(text: str) -> str:
    """Return the text with its control characters escaped."""
    return _CONTROL.sub(lambda match: repr(match[0])[1:-1], text)


class NoSecrets(logging.Filter):
    """A logging filter that keeps every record but removes secrets and escapes line breaks."""

    def filter(self, record: logging.LogRecord) -> bool:
        """Format the record's message, and remove secrets from it and from the traceback."""
        record.msg = on_one_line(without_secrets(record.getMessage()))
        record.args = ()
        if record.exc_info and record.exc_info[0]:
            lines = "".join(traceback.format_exception(*record.exc_info)).split("\n")
            record.exc_text = "\n".join(on_one_line(without_secrets(line)) for line in lines)
        return True


_request: ContextVar[HttpRequest | None] = ContextVar("request", default=None)
access_log = logging.getLogger("clusterwright.access")


class RequestLogMiddleware:
    """Makes the current request available to all log records, and writes the access log."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        """Handle the request and log its path, omitting the query string.

        The query string may contain names and secrets.
        """
        token = _request.set(request)
        start = perf_counter()
        try:
            response = self.get_response(request)
            if access_log.isEnabledFor(logging.INFO):
                took_ms = round(1000 * (perf_counter() - start))
                values = (request.method, request.path, response.status_code, took_ms)
                access_log.info("%s %s %d %d ms", *values)
            return response
        finally:
            _request.reset(token)


def identify_requester(request: HttpRequest) -> dict[str, str]:
    """Return the client's IP address and, if known, the account ID for a log line.

    The account comes from the session if that was already loaded, or else from the API token.
    """
    from planner.web.http.requests import (
        client_address,  # late: needs settings, which use this module
    )

    ids = {"client": client_address(request)}
    session = getattr(request, "session", None)
    if session is not None and session.accessed:
        try:
            account = session.get(SESSION_KEY)
        except DatabaseError:  # probably the error being logged
            account = None
        if account:
            ids["account"] = str(account)
    elif token := getattr(request, "auth", None):  # an API token
        ids["account"] = str(token.user_id)
    return ids


class LineFormatter(logging.Formatter):
    """Formats a log record as a text line or JSON, with UTC time, level, requester and message."""

    def __init__(self, *, as_json: bool = False) -> None:
        super().__init__()
        self.as_json = as_json

    def format(self, record: logging.LogRecord) -> str:
        moment = datetime.datetime.fromtimestamp(record.created, datetime.UTC)
        request = _request.get() or getattr(record, "request", None)
        requester_ids = identify_requester(request) if isinstance(request, HttpRequest) else {}
        fields = {
            "time": moment.isoformat(timespec="milliseconds").replace("+00:00", "Z"),
            "level": record.levelname,
            **requester_ids,
            "logger": record.name,
            "message": record.getMessage(),
        }
        if self.as_json:
            if record.exc_text:
                fields["traceback"] = record.exc_text
            return json.dumps(fields, ensure_ascii=False)
        requester = "".join(f" {name}={value}" for name, value in requester_ids.items())
        line = f"{fields['time']} {record.levelname}{requester} {record.name}: {fields['message']}"
        # Indent the traceback, because exception messages may have lines that look like log
        # records.
        return f"{line}\n{indent(record.exc_text, '  ')}" if record.exc_text else line
