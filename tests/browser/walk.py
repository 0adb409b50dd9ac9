"""Helpers for browser tests that fill in and submit the forms of a plan."""

import re

import pytest
from playwright.sync_api import expect

MAX_STOPS = 80  # Tab key presses per page
# Returns null if there are no elements, or if one of them has left the page.
HAS_FOCUS = """(elements) => {
  const areCurrent = elements.length > 0 && elements.every((each) => each.isConnected);
  return areCurrent ? elements.includes(document.activeElement) : null;
}"""

# Filling all fields of an object in one call is faster. Each field still has to exist and be
# visible and enabled, as it would for a user.
ANSWER = """([prefix, values]) => {
  const inSight = (field) => field.checkVisibility({visibilityProperty: true}) && field.offsetWidth;
  const put = (field, value) => {
    if (!field) throw new Error(`${prefix} has no field for ${value}`);
    if (field.matches(":disabled, :read-only:not(select, [type=checkbox])") || !inSight(field))
      throw new Error(`${field.name} takes no answer`);
    if (field.type === "checkbox") field.checked = value;
    else {
      field.value = value;
      if (field.value !== value) throw new Error(`${field.name} does not take ${value}`);
    }
    for (const each of ["input", "change"]) field.dispatchEvent(new Event(each, {bubbles: true}));
  };
  for (const [key, value] of Object.entries(values)) {
    const named = (end) => document.querySelectorAll(`main form [name="${prefix}-${key}${end}"]`);
    const [field] = named("");
    if (!field) [value].flat().forEach((each, at) => put(named(`_${at}`)[0], each));
    else if (field.type === "checkbox" && Array.isArray(value))
      for (const each of named("")) put(each, value.includes(each.value));
    else if (field.type === "checkbox") put(field, value);
    else if (value === true || value === false) put(field, value ? "yes" : "no");
    else put(field, Array.isArray(value) ? value.join("\\n") : String(value));
  }
}"""


def open_more(page):
    """Expand all collapsed ``<details>`` sections in the form."""
    folded = page.locator("main form details:not([open]) > summary:visible")
    for _ in range(folded.count()):
        folded.first.click()


def fill(page, prefix, values):
    """Fill in the form fields named ``<prefix>-<key>`` from ``values``, for any input type."""
    open_more(page)
    page.evaluate(ANSWER, [prefix, values])


def press(page, button):
    """Click a button and wait for the next page to load."""
    with page.expect_navigation():
        button.click()


def open_stage(page, title):
    """Follow a stage's link in the header, whatever its mark says."""
    stages = page.get_by_role("navigation", name="Stages")
    press(page, stages.get_by_role("link", name=re.compile(rf"^{title}\b")))


def tab_to(page, control):
    """Move the focus to a control by keyboard.

    Finding a control takes longer than pressing a key, so it is found again only if it is replaced.
    """
    elements = []
    for _ in range(MAX_STOPS):
        has_focus = page.evaluate(HAS_FOCUS, elements)
        if has_focus is None:
            elements = control.element_handles()
            has_focus = page.evaluate(HAS_FOCUS, elements)
        if has_focus:
            return
        page.keyboard.press("Tab")
    pytest.fail(f"The Tab key does not reach {control}")


def change_rows(page, name):
    """Click a wizard's button that adds or removes a row, and wait for the new form."""
    button = page.get_by_role("button", name=name)
    clicked = page.locator(f"button[value='{button.get_attribute('value')}']")
    button.click()
    expect(clicked).to_have_count(0)


def save(page, button="stay"):
    """Click a save button and assert that the next page reports no error."""
    press(page, page.locator(f"button[name='{button}']:not([aria-hidden])"))
    assert not page.title().startswith("Error"), page.locator(".error-summary").inner_text()


def next_button(page):
    return page.get_by_role("button", name="Next: ")


def download_button(page):
    """Return the last step's own button for the build plan, which the header repeats."""
    return page.get_by_role("main").get_by_role("button", name="Download build plan")


def open_link_form(page):
    """Expand the form on the Share page that creates a link, unless it is open."""
    if not page.locator("#new-link > details[open]").count():
        page.get_by_text("Create a link", exact=True).click()


def current_step(page):
    return page.locator(".steps [aria-current=step] b").text_content()


def go_to_next_step(page):
    """Select Next in the wizard, and assert that it accepts the answers."""
    before = current_step(page)
    press(page, next_button(page))
    assert current_step(page) != before, page.get_by_role("main").inner_text()


def go_to_step(page, title):
    """Select Next in the wizard until the step with this title is shown."""
    while current_step(page) != title:
        go_to_next_step(page)


def skip_to_step(page, title):
    """Save the wizard's current step, and open a later one without visiting those between."""
    go_to_next_step(page)
    if current_step(page) != title:
        link = page.locator(".steps a", has=page.locator("b").get_by_text(title, exact=True))
        page.goto(link.get_attribute("href"))


def choose(page, question, answer):
    """Select the radio button whose label starts with ``answer`` in a question of the wizard."""
    group = page.get_by_role("group", name=question, exact=True)
    group.get_by_role("radio", name=re.compile(rf"^{re.escape(answer)}\b")).check()
