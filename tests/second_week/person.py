"""A team member who uses the pages without JavaScript, and the REST API."""

from typing import NamedTuple

from django.contrib import messages
from lxml import html

from planner.services.accounts.api_tokens import create_token
from tests.web.design.pages import browser_of


class Reply(NamedTuple):
    """``page`` is set if the form came back, and ``has_warning`` if a message reports a problem."""

    page: html.HtmlElement | None
    has_warning: bool


class Person:
    def __init__(self, user):
        self.user = user
        self.browser = browser_of(user)

    def open(self, url):
        """Return a page, or None if it redirects."""
        return _parse(self.browser.get(url), url)

    def submit(self, form, values):
        """Send a form with these values entered. To save time, a redirect is not followed."""
        data = {}
        for name, value in form.form_values():
            data.setdefault(name, []).append(value or "")
        for name in form.xpath(".//input[@type='text'][not(@value or @disabled)]/@name"):
            data.setdefault(name, [""])  # Unlike lxml, a browser sends empty fields.
        return self.post(form.action or form.base_url, data | values)

    def post(self, url, data):
        response = self.browser.post(url, data)
        levels = [message.level for message in messages.get_messages(response.wsgi_request)]
        self.browser.cookies.pop("messages", None)
        return Reply(_parse(response, url), any(level >= messages.WARNING for level in levels))

    def call(self, method, path, body="", etag=""):
        _, token = create_token(user=self.user, name="Script", scope="write", days=1)
        headers = {"Authorization": f"Bearer {token}", "If-Match": etag}
        return self.browser.generic(
            method, f"/api/{path}", body, "application/json", headers=headers
        )


def main_form(page):
    return page.xpath("//main//form[@method='post']")[0]


def _parse(response, url):
    if response.status_code == 302:
        return None
    assert response.status_code in (200, 409), f"{url} answered with {response.status_code}"
    return html.fromstring(response.text, base_url=url)
