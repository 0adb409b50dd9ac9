"""Tests that bold text in the user guide matches real page, section, button and field labels."""

import ast
import re
from collections import defaultdict
from difflib import get_close_matches
from functools import cache
from html.parser import HTMLParser

import pytest
from django.urls import reverse
from django.utils.html import strip_tags
from markdown_it import MarkdownIt

from planner.services.plans.saving import create_plan
from planner.web.help.guide import GUIDE
from tests.support.builders import a_plan
from tests.support.commands import ROOT

VALUE = "…"  # stands for variable text, as in **Confirm all …**
NAMED = {
    *("a", "button", "caption", "dt", "figcaption", "h1", "h2", "h3", "h4"),
    *("b", "label", "legend", "option", "span", "strong", "summary", "th"),
}
MODULES = (
    "web/**/*.py",
    "models/*.py",
    "templatetags/plan_pages.py",
    "engine/core/**/*.py",
    "engine/schema/*.py",
    "engine/analysis/failures/effects.py",
    "engine/change_plan/model.py",
    "engine/recommendation/remedies/new_parts.py",
)


# Labels that appear on several pages, mapped to the template that the guide refers to.
MEANT = {
    "Active sessions": "templates/account/account.html",
    "Activity": "planner/web/teams/menu.py",
    "Apply fixes": "templates/checks/",
    "Clients": "planner/web/teams/menu.py",
    "Create plan": "templates/design/project/from_cluster.html",
    "Erase all data": "templates/teams/client.html",
    "Exclude": "templates/proposal/",
    "Import VMs": "templates/design/details/requirements.html",
    "More": "templates/parts/grid/_grid",
    "New plan": "templates/plans/list.html",
    "Passkeys": "templates/account/account.html",
    "Price list": "planner/web/teams/menu.py",
    "Publish and get link": "templates/proposal/send/",
    "Recovery codes": "templates/account/account.html",
    "Recycle bin": "planner/web/teams/menu.py",
    "Request approval": "templates/proposal/send/",
    "Restore": "templates/project/",
    "Restore from a PDF": "templates/project/history.html",
    "Complete the layout": "templates/design/details/networks.html",
    "Team policy": "planner/web/teams/menu.py",
    "Undo": "templates/project/_undo.html",
    "Withdraw": "templates/parts/_versions.html",
}
# Labels that a template builds from parts, mapped to the plan page that shows them.
COMPOSED = {
    "Download build kit": "plan-documents",
    "Preparation": "plan-documents",
    "Summary": "plan-documents",
}


class ElementTexts(HTMLParser):
    """Parser that collects the text of a template's buttons, links, headings and labels."""

    def __init__(self, template):
        super().__init__()
        self.found, self.open = {}, []
        template = re.sub(r"{{.*?}}", VALUE, template, flags=re.DOTALL)
        self.feed(re.sub(r"{%.*?%}|{#.*?#}", "\0", template, flags=re.DOTALL))

    def handle_starttag(self, tag, attrs):
        if tag not in ("br", "img", "input"):  # void elements have no end tag
            self.open.append(tag)

    def handle_endtag(self, tag):
        while tag in self.open and self.open.pop() != tag:
            pass

    def handle_data(self, data):
        if self.open and self.open[-1] in NAMED:
            for text in data.split("\0"):
                self.found.setdefault(" ".join(text.split()), self.getpos()[0])


def strings(module):
    """Yield each string literal in Python source code as displayed, with its line number."""
    tree = ast.parse(module)
    for node in ast.walk(tree):
        if isinstance(node, ast.JoinedStr):
            parts = (
                each.value if isinstance(each, ast.Constant) else VALUE for each in node.values
            )
            yield "".join(map(str, parts)), node.lineno
        elif isinstance(node, ast.Constant) and isinstance(node.value, str):
            yield node.value.split(" | ")[0], node.lineno  # drop the label's unit and help text


@cache
def names():
    """Map each UI label in the templates and modules to its ``file:line`` locations."""
    found = defaultdict(list)
    for path in sorted((ROOT / "templates").rglob("*.html")):
        for text, line in ElementTexts(path.read_text()).found.items():
            found[text].append(f"{path.relative_to(ROOT)}:{line}")
    for path in (each for glob in MODULES for each in sorted((ROOT / "planner").glob(glob))):
        for text, line in strings(path.read_text()):
            found[text].append(f"{path.relative_to(ROOT)}:{line}")
    return dict(found)


def bold(markdown):
    """Yield each bold phrase in the Markdown with the line number of its paragraph."""
    for token in MarkdownIt("commonmark").enable("table").parse(markdown):
        name = None
        for child in token.children or ():
            if child.type == "strong_open":
                name = []
            elif child.type == "strong_close":
                yield " ".join(name), token.map[0] + 1
                name = None
            elif name is not None and child.content:
                name.append(child.content)


def renamed(markdown, known, meant=MEANT):
    """Yield an error message for each bold phrase in ``markdown`` that matches no UI label.

    ``known`` maps each UI label to its source locations. ``meant`` maps some phrases to the file in
    which the label must appear. The message suggests similar labels, in case the label was renamed.
    """
    for name, line in bold(markdown):
        page = meant.get(name, "")
        if any(place.startswith(page) for place in known.get(name, ())):
            continue
        there = {
            text: place
            for text, places in known.items()
            for place in places
            if place.startswith(page)
        }
        near = [f"“{text}” ({there[text]})" for text in get_close_matches(name, there, 4, 0.4)]
        yield (
            f"docs/user-guide.md:{line}: {page or 'the product'} has nothing called “{name}”. "
            f"Write what it is called now. Similar: {', '.join(near) or 'nothing'}"
        )


@pytest.mark.slow
def test_every_bold_phrase_in_guide_matches_ui_label():
    known = names() | {label: [route] for label, route in COMPOSED.items()}

    found = list(renamed(GUIDE.read_text(), known))

    assert found == [], "\n".join(["", *found])


@pytest.mark.django_db
def test_composed_labels_appear_on_their_pages(team, alice, sign_in):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    web = sign_in(alice)

    for label, route in COMPOSED.items():
        assert label in strip_tags(web.get(reverse(route, args=[row.code])).text)


def test_guide_check_reports_outdated_button_label_and_suggests_similar_labels():
    known = {
        "Create plan": ["templates/team.html:2"],
        "Create the plan": ["templates/new.html:7"],
        "Rules": ["templates/base.html:1"],
    }

    text, meant = (
        "See **Rules**.\n\nPress **Create plan**.\n",
        {"Create plan": "templates/new.html"},
    )
    assert list(renamed(text, known, meant)) == [
        "docs/user-guide.md:3: templates/new.html has nothing called “Create plan”. Write what it "
        "is called now. Similar: “Create the plan” (templates/new.html:7)"
    ]


@pytest.mark.parametrize(
    ("template", "found"),
    [
        ("<button>Create plan</button>", {"Create plan"}),
        ("<h1>{% if new %}Add{% else %}Edit{% endif %}</h1>", {"", "Add", "Edit"}),
        ("<th>Confirm all {{ count }}</th>", {"Confirm all …"}),
        ("<p>Create plan</p>", set()),
    ],
)
def test_template_parser_collects_labels_and_ignores_paragraphs(template, found):
    assert set(ElementTexts(template).found) == found
