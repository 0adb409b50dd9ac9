"""A consultant's tasks, done in a browser while the fields, pages and clicks are counted."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass

from playwright.sync_api import ConsoleMessage, Page

FIRST = {
    "Client": "Contoso",
    "Small: quantity": "12",
    "Small: disk": "80",
    "Medium: quantity": "0",
    "Large: quantity": "0",
    "Number of nodes": "2 nodes",
    "Usable capacity": "10",
    "LAN subnet": "10.20.10.0/24",
    "Active Directory domain": "corp.contoso.com",
}
SECOND = FIRST | {
    "Client": "Fabrikam",
    "Usable capacity": "20",
    "Small: quantity": "30",
    "LAN subnet": "10.30.10.0/24",
    "Active Directory domain": "corp.fabrikam.com",
}
THIRD = SECOND | {"Client": "Northwind", "Number of nodes": "3 nodes"}
PRICE = "9,000"
RATES = {"Currency": "EUR", "Day rate": "1,200"}
DAYS_OF_WORK = "4"
LOCAL_STORAGE = {"Storage type": "Storage Spaces Direct"}
WATCH_CLICKS = """
document.addEventListener("click", (event) => {
  const clicked = event.target.closest("a, button, summary, [type=radio], [type=checkbox]");
  if (clicked && event.isTrusted) console.debug("%s");
}, true);
"""
CLICKED = "consultant: click"


class Hand:
    """A simulated user who operates the browser and counts fields, clicks and page loads.

    Clicks are counted on the pages that are loaded after the ``Hand`` was created.
    """

    def __init__(self, page: Page) -> None:
        self.page = page
        self.fields = self.clicks = self.pages = 0
        page.add_init_script(WATCH_CLICKS % CLICKED)
        page.on("console", self._count_click)
        page.on("domcontentloaded", self._count_page_load)

    def start_counting(self) -> None:
        self.fields = self.clicks = self.pages = 0

    def _count_click(self, message: ConsoleMessage) -> None:
        self.clicks += message.text == CLICKED

    def _count_page_load(self, _: Page) -> None:
        self.pages += 1

    def enter(self, values: Mapping[str, str]) -> None:
        """Type or select each value in the field with the given label or label prefix."""
        for label, value in values.items():
            group = self.page.get_by_role("group", name=label, exact=True)
            field = group.or_(self.page.get_by_label(label)).first
            tag = field.evaluate("field => field.localName")
            if tag == "fieldset":
                field.get_by_role("radio", name=value).check()
            elif tag == "select":
                field.select_option(label=value)
            else:
                field.fill(value)
                field.blur()  # pages that recalculate read the value on blur
            self.fields += 1

    def complete(self, values: Mapping[str, str]) -> None:
        """Enter the given values, but only in fields that are still empty."""
        lacks = {each for each in values if not self.page.get_by_label(each).first.input_value()}
        self.enter({label: value for label, value in values.items() if label in lacks})

    def open_stage(self, title: str) -> None:
        stages = self.page.get_by_role("navigation", name="Stages")
        with self.page.expect_navigation():
            stages.get_by_role("link", name=re.compile(rf"^{title}\b")).click()

    def press(self, name: str) -> None:
        """Click the named button or link, and wait for the next page to load."""
        button = self.page.get_by_role("button", name=name, exact=True)
        link = self.page.get_by_role("main").get_by_role("link", name=name, exact=True)
        with self.page.expect_navigation():
            button.or_(link).first.click()
        if self.page.title().startswith("Error"):
            raise RuntimeError(self.page.get_by_role("alert").first.inner_text())


def create_plan(hand: Hand, answers: Mapping[str, str]) -> None:
    """Create a plan from the wizard's first step, by entering ``answers`` on its one-page form."""
    hand.press("Show all steps on one page")
    hand.enter(answers)
    hand.press("Create plan")


def create_proposal(hand: Hand) -> None:
    """Create a proposal from the wizard's last step, which opens its price table."""
    hand.open_stage("Proposal")


def add_option(hand: Hand, answers: Mapping[str, str], letter: str = "B") -> None:
    """Add an option that differs by ``answers``. If there is a proposal, end on its price table."""
    hand.press("Add option")
    hand.enter(answers)
    hand.press(f"Save option {letter}")


def fill_prices(hand: Hand) -> None:
    """Enter the missing prices in the price table that the browser shows. ``send`` saves them."""
    hand.complete(RATES)
    for field in hand.page.get_by_label("Days of work for Build and test").all():  # one per option
        if not field.input_value():
            field.fill(DAYS_OF_WORK)
            hand.fields += 1
    unpriced = hand.page.get_by_role("row").filter(has_text="Not priced")
    for price in unpriced.get_by_role("textbox", name="Price for").element_handles():
        price.fill(PRICE)
        hand.fields += 1


def enter_prices(hand: Hand) -> None:
    """Enter the missing prices, and save them by going on to the next step."""
    fill_prices(hand)
    hand.press("Next: Dates")


def send(hand: Hand, run_worker: Callable[[], object] = lambda: None) -> str:
    """Publish the proposal whose prices the browser shows, and return the URL of the client's link.

    Tests, in which no worker runs, pass ``run_worker`` to create the PDF.
    """
    hand.press("Review and send")
    hand.press("Publish and get link")
    run_worker()
    return hand.page.get_by_role("textbox", name="Link URL").input_value()


def first_proposal(hand: Hand) -> None:
    """Create a team's first plan, then price and send its proposal.

    The empty plan list already shows the wizard.
    """
    create_plan(hand, FIRST)
    create_proposal(hand)
    fill_prices(hand)
    send(hand)


def second_proposal(hand: Hand) -> None:
    """Create and send a proposal for a second client with more VMs and more storage."""
    hand.press("New plan")
    create_plan(hand, SECOND)
    create_proposal(hand)
    fill_prices(hand)
    send(hand)


def finish_wizard(hand: Hand) -> None:
    hand.press("New plan")
    create_plan(hand, THIRD)


def two_options(hand: Hand, run_worker: Callable[[], object] = lambda: None) -> str:
    """Go from the wizard's last step to a client link with two priced options, and return it."""
    create_proposal(hand)
    add_option(hand, LOCAL_STORAGE)
    fill_prices(hand)
    return send(hand, run_worker)


def open_second_plan(hand: Hand) -> None:
    with hand.page.expect_navigation():
        hand.page.get_by_role("link", name=SECOND["Client"]).click()


def change_of_design(hand: Hand) -> None:
    """Switch the plan from a storage array to local NVMe, and add five VMs."""
    hand.page.get_by_role("button", name="More", exact=True).click()
    hand.press("Change several answers")
    hand.enter(LOCAL_STORAGE | {"Small: quantity": "35"})
    hand.press("Save changes")
    hand.press("Apply and continue")


@dataclass(frozen=True, slots=True)
class Task:
    """A consultant's task, with limits on the fields entered, the pages loaded and the clicks.

    A limit is None if there is none. ``prepare`` leads from the plan list to where the task starts,
    and is not counted.
    """

    name: str
    do: Callable[[Hand], object]
    fields: int | None = None
    pages: int | None = None
    clicks: int | None = None
    prepare: Callable[[Hand], None] | None = None


TWO_OPTIONS = Task(
    "From the wizard to a link with two options",
    two_options,
    pages=8,
    clicks=10,
    prepare=finish_wizard,
)
TASKS = (
    Task("From nothing to a sent proposal", first_proposal, fields=30, pages=10),
    Task("The second proposal of a team", second_proposal, fields=15),
    Task(
        "Local NVMe instead of the array, 5 more VMs",
        change_of_design,
        fields=4,
        pages=3,
        prepare=open_second_plan,
    ),
    TWO_OPTIONS,
)
