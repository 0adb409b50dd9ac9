"""Browser tests for the links through which a client answers open questions about a plan.

They cover creating a link, answering the questions, and applying the answers to the plan.
"""

import pytest

from planner.models import ClientQuestion
from planner.services.links import client_questions
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from tests.browser.conftest import add_session, violations
from tests.browser.walk import press
from tests.support.builders import example

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


def test_client_answers_entered_on_phone_are_applied_to_plan(scripted, browser, team, alice):
    page = scripted
    plan = example("half-done-2019")
    row = create_plan(team=team, plan=plan, by=alice)
    add_session(page, alice.email)

    page.goto(f"/plans/{row.code}/questions/")
    assert violations(page) == []
    page.get_by_role("link", name="Ask the client").click()
    page.get_by_label("Recipient").fill("Network team")
    page.get_by_label("Custom questions").fill("Who cables the racks?")
    assert violations(page) == []
    page.get_by_role("button", name="Create question link").click()
    address = page.get_by_role("textbox", name="Link URL").input_value()

    phone = browser.new_context(viewport={"width": 390, "height": 844}, java_script_enabled=False)
    admin = phone.new_page()
    admin.goto(address)
    assert admin.evaluate("document.documentElement.scrollWidth") == 390
    admin.get_by_role("link", name="How are these networks configured?").click()
    vlan = admin.get_by_role("group", name="VLAN").get_by_label("Management")
    vlan.fill("4095")
    admin.get_by_label("Your name").fill("Jan")
    admin.get_by_role("button", name="Save and continue").click()
    admin.get_by_role("link", name="Management: VLAN must not exceed 4094.").click()
    vlan.fill("20")
    admin.get_by_role("button", name="Save and continue").click()
    admin.get_by_role("link", name="Who cables the racks?").click()
    admin.get_by_label("Answer").fill("Our own people")
    admin.get_by_role("button", name="Save and continue").click()
    assert admin.get_by_role("status").inner_text().startswith("Saved ")
    phone.close()

    page.goto(f"/plans/{row.code}/questions/")
    assert violations(page) == []
    press(page, page.get_by_role("link", name="Review", exact=True).first)
    assert violations(page) == []
    for _ in range(2):
        page.get_by_text("Answered by Network team, Jan").wait_for()
        press(page, page.get_by_role("button", name="Save and continue"))

    row.refresh_from_db()
    now = snapshot(row)
    assert now.networks[0].vlan == 20
    assert "Our own people (Network team, Jan, " in now.notes


def test_leaving_page_with_unsaved_answer_shows_warning(scripted, team, alice):
    plan = example("half-done-2019")
    row = create_plan(team=team, plan=plan, by=alice)
    question = ClientQuestion(words="Who cables the racks?")
    _, token = client_questions.create_question_link(
        row=row, by=alice, owner="other", label="x", days=3, questions=[question]
    )
    asked = []

    def stay(dialog):
        asked.append(dialog.type)
        dialog.accept()

    scripted.on("dialog", stay)
    scripted.goto(f"/ask/{token}/")
    scripted.get_by_label("Answer").press_sequentially("We")
    scripted.reload()
    scripted.get_by_label("Answer").press_sequentially("We")
    scripted.get_by_role("button", name="Save and continue").click()
    scripted.get_by_role("status").wait_for()

    assert asked == ["beforeunload"]
