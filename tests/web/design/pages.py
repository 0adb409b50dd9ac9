"""Reads and submits the wizard's pages as a browser without JavaScript would."""

from functools import cached_property
from urllib.parse import urlsplit

from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.urls import reverse
from lxml import html

from planner.engine import plan_json
from planner.models import Plan as PlanRow
from planner.web.http.message_cookie import HostCookieStorage
from planner.web.parts.wizard_steps.steps import LAST, WITH_QUESTIONS
from tests.support.builders import EXAMPLES
from tests.support.pages import parse_page

STEPS = tuple(step.slug for step in WITH_QUESTIONS)
EXPORT = b"""Name,vCPUs,Memory (GiB),Disks (GiB),Power
SQL01,8,64,1000,on
WEB01,2,8,80,on
OLD01,2,8,80,off
"""
# The plan fields that only the wizard edits.
IN_PROJECT_STEP = {("Plan", "title"), ("Plan", "environment"), ("Client", "name")}


def step_after(slug):
    """Return the slug of the step that Next must lead to."""
    slugs = (*STEPS, LAST.slug)
    return slugs[slugs.index(slug) + 1]


def text_of(element):
    return " ".join(element.text_content().split())


class Page:
    """A page in the browser of ``client``. Only what the page offers can be submitted."""

    def __init__(self, client, response):
        assert response.status_code == 200
        self.client, self.response = client, response
        self.tree = parse_page(response)
        ids = self.tree.xpath("//@id", smart_strings=False)
        assert len(ids) == len(set(ids)), "an ID is used twice"
        self.path = response.request["PATH_INFO"]
        self.url = f"{self.path}?{response.request['QUERY_STRING']}"

    @cached_property
    def text(self):
        return text_of(self.tree)

    @property
    def row(self):
        return PlanRow.objects.get(code=self.path.split("/")[2])

    @property
    def step(self):
        return self.path.split("/")[-2]

    @property
    def is_review(self):
        return self.texts("//h1") == ["Review this change"]

    @cached_property
    def form(self):
        (form,) = self.tree.xpath("//*[@class='step']//form")
        return form

    @property
    def values(self):
        """Return what the form would submit, without its button."""
        empty = {each.name: "" for each in self.form.inputs if each.get("type") == "text"}
        return empty | dict(self.form.form_values())

    @property
    def answers(self):
        hidden = ("csrfmiddlewaretoken", "app_version", "version", "defaults_of")
        return {name: value for name, value in self.values.items() if name not in hidden}

    @property
    def suggested(self):
        """Return the suggestions that the empty fields show, by the field's name."""
        return {
            e.get("data-for")[3:]: e.get("data-text") for e in self.tree.xpath("//*[@data-for]")
        }

    @property
    def errors(self):
        """Return the errors that are shown next to a field, by the field's name."""
        shown = self.tree.xpath("//*[starts-with(@id, 'id_') and contains(@id, '_error')]")
        return {each.get("id")[3:].partition("_error")[0]: text_of(each) for each in shown}

    @property
    def summary(self):
        """Return the errors that are listed at the top of the page."""
        return self.texts("//*[@class='error-summary']//li")

    @property
    def checks(self):
        """Return the level and the text of each line below the drawing."""
        lines = self.tree.xpath("//ul[@aria-label='Checks']/li")
        return [(text_of(line[0]), text_of(line[1])) for line in lines]

    @property
    def passed(self):
        return " ".join(text for level, text in self.checks if level == "Passed")

    def texts(self, xpath):
        return [text_of(each) for each in self.tree.xpath(xpath)]

    def name_of(self, label):
        """Return the name of the field that has this label."""
        (found,) = (each for each in self.form.iter("label") if text_of(each) == label)
        return found.for_element.name

    def offered(self, name):
        disabled = self.form.xpath(".//input[@name=$name][@disabled]/@value", name=name)
        return [each for each in self.form.inputs[name].value_options if each not in disabled]

    def submit(self, button="", **typed):
        """Select the button whose text starts with ``button``, or else press Enter."""
        return Page(self.client, self.send(button, **typed))

    def send(self, button="", **typed):
        return self._post(button, typed, follow=True)

    def leave(self, button="", **typed):
        """Submit a form that needs no review, and do not open the page that it leads to."""
        skip_next_page(self.client, self._post(button, typed))

    def save(self, button="", **typed):
        """Submit the step and any review, and return whether there was a review.

        Unlike ``apply``, this does not open the next page.
        """
        response = self._post(button, typed)
        if response.status_code != 200:
            skip_next_page(self.client, response)
            return False
        review = Page(self.client, response)
        assert review.is_review, review.summary
        review.leave()
        return True

    def type(self, **typed):
        """Return the fragment that htmx receives for this input."""
        url, headers = self.form.get("hx-post"), {"HX-Request": "true"}
        return Page(self.client, self.client.post(url, self._filled(typed), headers=headers))

    def apply(self, button="", **typed):
        """Submit the step, and then its review if there is one."""
        page = self.submit(button, **typed)
        page = page.submit() if page.is_review else page
        assert page.summary == []
        return page

    def continue_to(self, slug, **typed):
        """Submit this step, and leave any steps between it and ``slug`` as they are."""
        page = self.submit(**typed)
        assert page.step == step_after(self.step), page.summary
        return page if page.step == slug else page.continue_to(slug)

    def follow(self, link):
        (found, *_) = (each for each in self.tree.iter("a") if text_of(each).startswith(link))
        return visit(self.client, urlsplit(found.get("href"))._replace(fragment="").geturl())

    @property
    def _buttons(self):
        return [*self.form.iter("button"), *self.tree.xpath("//button[@form='answers']")]

    def _post(self, button, typed, *, follow=False):
        data = self._filled(typed)
        pressed = next(each for each in self._buttons if text_of(each).startswith(button))
        if pressed.get("name"):
            data[pressed.get("name")] = pressed.get("value", "")
        return self.client.post(self.form.action, data, follow=follow)

    def _filled(self, typed):
        """Return the form's data with ``typed`` entered. None clears a group of checkboxes."""
        data = dict(self.values)
        for name, value in typed.items():
            field = self.form.inputs[name]
            if isinstance(field, html.RadioGroup | html.SelectElement):
                assert str(value) in field.value_options, f"{name} does not offer {value}"
            data[name] = [] if value is None else value
        return data


def skip_next_page(client, response):
    """Expect a redirect, and discard the messages that its target would have shown."""
    assert response.status_code == 302, Page(client, response).summary
    client.cookies.pop(HostCookieStorage.cookie_name, None)


def visit(client, url, **query):
    return Page(client, client.get(url, query or None, follow=True))


def open_step(client, row, step="", **query):
    """Open a step of a saved plan, or else the page with all steps."""
    name, args = ("plan-wizard", [step]) if step else ("plan-wizard-all", [])
    return visit(client, reverse(name, args=[row.code, *args]), **query)


def press(page, text):
    """Select a button that has a form of its own, and return the next page."""
    (button, *_) = (each for each in page.tree.iter("button") if text_of(each).startswith(text))
    form = next(button.iterancestors("form"))
    data = {}
    for name, value in form.form_values():
        data.setdefault(name, []).append(value)
    if button.get("name"):
        data[button.get("name")] = button.get("value", "")
    return Page(page.client, page.client.post(form.action or page.url, data, follow=True))


def plan_empty_change(page):
    """Follow "Plan a change", choose to design it freely, and return the next page."""
    choices = page.follow("Plan a change")
    (button,) = choices.tree.xpath("//button[@form='own-design']")
    form = choices.tree.get_element_by_id("own-design")
    data = {**dict(form.form_values()), button.get("name"): button.get("value")}
    return Page(page.client, page.client.post(form.action, data, follow=True))


def browser_of(user):
    """Return a client with its own session, for a second person."""
    client = Client()
    client.force_login(user)
    return client


def a_file(data=EXPORT):
    return SimpleUploadedFile("vms.csv", data)


def example(name):
    return plan_json.loads((EXAMPLES / f"{name}.json").read_bytes())
