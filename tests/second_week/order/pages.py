"""Reads the prices, the dates and the hardware as the pages and the API show them."""

import re
from decimal import Decimal
from typing import NamedTuple

from django.test import Client, RequestFactory
from lxml import html

from planner.services.links.proposal_links import client_links
from planner.web.parts.public_links import get_share_link_url
from planner.web.parts.wizard_steps.steps import tasks_step
from tests.support.projects import reloaded
from tests.web.design.pages import text_of

PRICES, SEND = "plan-proposal-edit-prices", "plan-proposal-send"


class PriceRow(NamedTuple):
    name: str
    cost_field: str
    price_field: str
    cost: Decimal | None
    price: Decimal | None
    quantities: dict[str, int]  # by option


def read_price_rows(page):
    """Return the design's lines. A price is taken from the amount that the client pays."""
    rows = []
    for row in page.xpath("//table[contains(@class, 'prices')]//tr[td[@class='unit-price']]"):
        price_fields = row.xpath(".//input[starts-with(@name, 'price-')]/@name")
        if not price_fields:
            continue
        quantities, price = {}, None
        for cell in row.xpath("td[@data-option]"):
            if quantity := _number(text_of(cell)):
                quantities[cell.get("data-option")] = int(quantity)
                amount = _number(text_of(cell.getnext()))
                price = amount and amount / quantity
        cost_input = next(iter(row.xpath("td[@class='unit-cost']/input")), {})
        cost = _number(cost_input.get("value", ""))
        name = " ".join(row[0].text.split())
        if quantities:
            rows.append(
                PriceRow(name, cost_input.get("name"), price_fields[0], cost, price, quantities)
            )
    return rows


def _number(text):
    number = re.match(r"[\d,.]+", text)
    return Decimal(number[0].replace(",", "")) if number else None


def planned_tasks(year, row):
    """Return the dated tasks that the wizard lists. A plain new cluster has none."""
    if not row.document.has_tasks:
        return []
    url = year.url("plan-wizard", tasks_step(row.document).slug, row=row)
    tasks = []
    for group in year.person.browser.get(url).context["task_groups"]:
        tasks += group.tasks
    return tasks


def offered_tasks(year):
    """Return the title and date of each task that the client's link shows for their option."""
    link = client_links(reloaded(year.row).proposal_plan).first()
    response = Client().get(get_share_link_url(RequestFactory().get("/"), link))
    assert response.status_code == 200, "The client cannot open the link"
    page = html.fromstring(response.text)
    tables = page.xpath("//table[thead/tr[th[1]='Task' and th[2]='Date']]")
    if len(tables) > 1:
        heading = f"//*[starts-with(text(), 'Tasks and waves for')][contains(., ' {year.letter}')]"
        tables = page.xpath(f"{heading}/following::table[1]")
    tasks = []
    for table in tables:
        for title, day, *_ in table.xpath("tbody/tr[td[2]]"):
            tasks.append((plain(title.text), plain(day.text or "")))
    return tasks


def plain(text):
    return " ".join(text.split())


def hardware_in(document):
    """Describe the servers and arrays in a plan's JSON."""
    hardware = []
    for node in document["nodes"]:
        processor = node["processor"]
        hardware.append((node["name"], node["model"], processor["model"], node["memory_gib"]))
    for array in document["storage"]["arrays"]:
        hardware.append((array["name"], array["model"], array["usable_gib"]))
    return hardware
