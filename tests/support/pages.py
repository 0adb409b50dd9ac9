"""Helpers that extract form data from a page as a browser without JavaScript would submit it."""

import re
from html.parser import HTMLParser

from lxml import etree, html

from planner.web.parts.grid.sections import BY_SLUG

# Parsing only these parts of a page is several times faster. Comments and scripts are among them,
# so that the parser still ignores any tags inside them.
_FORM_MARKUP = re.compile(
    r"""<(?:
        /?(?:form|input|select|option|button)\b(?:[^>"']+|"[^"]*"|'[^']*')*+>
        | (textarea|script|style)\b.*?</\1\s*>
        | !--.*?-->
    )""",
    re.DOTALL | re.VERBOSE,
)


class _Form(HTMLParser):
    def __init__(self, wanted: str) -> None:
        super().__init__()
        self.wanted = wanted
        self.inside = False
        self.data: dict[str, list[str]] = {}
        self.select = self.textarea = ""
        self.options: list[tuple[str, bool]] = []
        self.text = ""

    def read(self, response):
        for match in _FORM_MARKUP.finditer(response.content.decode()):
            if self.inside or match[0].startswith("<form"):
                self.feed(match[0])

    def handle_starttag(self, tag, attrs):
        values = dict(attrs)
        if tag == "form":
            self.inside = values.get("id") == self.wanted
        if not self.inside or "disabled" in values:
            return
        name = values.get("name", "")
        if tag == "input" and name:
            self._input(name, values)
        elif tag == "select":
            self.select, self.options = name, []
        elif tag == "option" and self.select:
            self.options.append((values.get("value", ""), "selected" in values))
        elif tag == "textarea":
            self.textarea, self.text = name, ""

    def _input(self, name, values):
        kind = values.get("type", "text")
        if kind in ("checkbox", "radio"):
            if "checked" in values:
                self.data.setdefault(name, []).append(values.get("value", "on"))
        else:
            value = values.get("value") or ""
            if kind != "hidden":
                value = value.replace("\n", "").replace("\r", "")  # an input holds one line
            self.data.setdefault(name, []).append(value)

    def handle_data(self, data):
        if self.textarea:
            self.text += data

    def handle_endtag(self, tag):
        if tag == "form":
            self.inside = False
        elif tag == "select" and self.select:
            chosen = [value for value, selected in self.options if selected]
            self.data[self.select] = chosen or [value for value, _ in self.options[:1]]
            self.select = ""
        elif tag == "textarea" and self.textarea:
            text = self.text.removeprefix("\n").replace("\r\n", "\n").replace("\n", "\r\n")
            self.data[self.textarea] = [text]
            self.textarea = ""


def form_data(response, form_id="answers"):
    """Return the data that the form with this ID would submit, without its button."""
    parser = _Form(form_id)
    parser.read(response)
    assert parser.data, f"no form {form_id}"
    parser.data.pop("csrfmiddlewaretoken", None)
    return parser.data


class _Forms(_Form):
    """An HTML parser that collects the method, action and data of every form on a page."""

    def __init__(self) -> None:
        super().__init__("")
        self.found: list[tuple[str, str, dict[str, list[str]]]] = []
        self.offered: dict[str, set[str]] = {}  # values the page offers, by field name

    def handle_starttag(self, tag, attrs):
        values = dict(attrs)
        if tag == "form":
            self.data, self.offered = {}, {}
            method, action = values.get("method", "get"), values.get("action", "")
            self.found.append((method, action, self.data, self.offered))
            self.inside = True
            return
        super().handle_starttag(tag, attrs)
        name, kind, value = values.get("name"), values.get("type", "text"), values.get("value")
        if not self.inside or "disabled" in values:
            return
        if tag == "option" and self.select:
            self.offered.setdefault(self.select, set()).add(value or "")
        if not name:
            return
        if tag == "button" or kind in ("hidden", "radio", "checkbox"):
            self.offered.setdefault(name, set()).add(value or "")
        if tag == "button":
            self.data.setdefault(name, [value or ""])
        elif kind in ("radio", "checkbox"):  # default to the first choice
            self.data.setdefault(name, [value or "on"])
        elif tag == "input" and "required" in values and self.data[name] == [""]:
            self.data[name] = [FILLED.get(kind, "Seven")]
        elif tag == "textarea" and "required" in values:
            self.text = "Seven"


FILLED = {"email": "somebody@example.org", "date": "2099-01-02", "number": "7"}


def forms_of(response):
    """Return a (method, action, data, choices) tuple for each form on the page.

    ``data`` is what the form would submit, with sample values in its empty required fields.
    ``choices`` maps field names to the values of their options, buttons, checkboxes, radio buttons
    and hidden inputs.
    """
    parser = _Forms()
    parser.read(response)
    return parser.found


def markup(response):
    """Return a page's HTML as if its templates had no line breaks, for tests that search it."""
    one_line = re.sub(r"\s*\n\s*", "\n", response.text)
    one_line = re.sub(r"\n(?=>|</)", "", one_line)
    one_line = re.sub(r"(<\w[^<>]*>)\n", r"\1", one_line)
    return one_line.replace("\n", " ")


def _html_parser():
    """Return a parser that selects the classes of ``lxml.html`` without calling back to Python."""
    default = etree.ElementDefaultClassLookup(element=html.HtmlElement, comment=html.HtmlComment)
    lookup = etree.ElementNamespaceClassLookup(default)
    classes = lookup.get_namespace(None)
    classes["form"] = html.FormElement
    classes["input"] = html.InputElement
    classes["label"] = html.LabelElement
    classes["select"] = html.SelectElement
    classes["textarea"] = html.TextareaElement
    parser = html.HTMLParser()
    parser.set_element_class_lookup(lookup)
    return parser


_HTML_PARSER = _html_parser()


def parse_page(response):
    return html.fromstring(response.text, parser=_HTML_PARSER)


def texts(response, xpath):
    """Return the text of each matching element, with its whitespace collapsed as in a browser."""
    elements = parse_page(response).xpath(xpath)
    return [" ".join(element.text_content().split()) for element in elements]


def tab_url(code, place):
    """Return the URL of a section (``adapters``) or a tab or list (``adapters/hbas``)."""
    slug, _, name = place.partition("/")
    section = BY_SLUG[slug]
    if tab := next((each for each in section.tabs if name in ("", each.slug)), None):
        return section.url(code, tab)
    spec = next(each for each in section.grids if each.name == name.replace("-", "_"))
    return section.list_url(code, spec)
