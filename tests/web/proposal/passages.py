"""Selects and edits the passages of a proposal."""

import re
from dataclasses import replace
from html import unescape

from django.urls import reverse

from planner.services.offers.drafts import draft
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.storing import current_offer, read_offer, save_offer
from tests.support.builders import example

PLAN = example("iscsi-2node-2025")
LINK = re.compile(r'<a class="passage([^"]*)" href="([^"]+)" target="\w+">(.*?)</a>', re.DOTALL)
SERVERS, HOLIDAYS = "The platform consists of", "public holidays"
WORK = {"days-2-A": "4"}


def edited(row, by, **changes):
    """Save changes to the plan's offer, which is created if necessary, and return the draft."""
    stored = current_offer(row) or create_first_offer(row=row, by=by)
    offer = replace(read_offer(stored), **changes)
    save_offer(stored=stored, offer=offer, version=stored.version, by=by)
    return draft(row, offer, by)


def stored(row):
    return read_offer(current_offer(row))


def page_url(row):
    return reverse("plan-proposal-passages", args=[row.code])


def select(web, row, words):
    """Follow the preview's link that contains ``words``, and return the data of its form."""
    links = LINK.findall(web.get(page_url(row)).context["pages"])
    form = web.get(next(url for _, url, text in links if words in unescape(text))).context["form"]
    return {field.name: field.value() or "" for field in form}


def submit(web, row, data, *, follow=False, **values):
    return web.post(page_url(row), data | values, follow=follow)


def with_more_memory(plan):
    return replace(plan, nodes=tuple(replace(node, memory_gib=1536) for node in plan.nodes))
