"""Browser test of a project with two options, from the wizard to the accepted option's kit."""

import io
import re
import zipfile

import pypdf
import pytest
from playwright.sync_api import expect

from planner.engine import plan_json
from planner.engine.documents.optional_chapters import CHAPTERS
from planner.models import Plan as PlanRow
from planner.services.background import jobs, worker
from tests.browser.conftest import barriers, in_both_modes, sign_in, violations
from tests.browser.consultant import FIRST, TWO_OPTIONS, Hand, create_plan, two_options
from tests.browser.walk import open_stage, press
from tests.support.projects import a_bare_project

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]

PHONE = {"width": 390, "height": 844}


def switcher(page):
    return page.get_by_role("banner").get_by_role("button", name=re.compile("^Option "))


def accept_option_b(browser, address):
    with browser.new_context(viewport=PHONE, has_touch=True) as context:
        phone = context.new_page()
        phone.goto(address)
        expect(phone.get_by_role("radio", name=re.compile(r"^[AB]\b"))).to_have_count(2)
        form = phone.locator("form", has=phone.get_by_role("button", name="Accept proposal"))
        form.get_by_role("radio", name=re.compile("^B")).tap()
        form.get_by_label("Your name").fill("Jane Doe")
        form.get_by_label("Your role").fill("CFO")
        form.get_by_label("I am placing this order").tap()
        press(phone, form.get_by_role("button", name="Accept proposal"))
        expect(phone.get_by_role("heading", name="You have accepted option B")).to_be_visible()


@pytest.mark.very_slow
@pytest.mark.usefixtures("team", "stub_proposal_pdf")
def test_engineer_downloads_kit_of_the_option_that_client_accepted(scripted, browser, alice):
    """The way from the wizard to the client's link also stays within its page and click limits."""
    page, hand = scripted, Hand(scripted)
    sign_in(page, alice.email)
    create_plan(hand, FIRST | {"Number of nodes": "3 nodes"})
    hand.start_counting()
    client_link = two_options(hand, worker.run_batch)
    assert hand.pages < hand.clicks <= TWO_OPTIONS.clicks  # selecting the storage loads no page
    assert hand.pages <= TWO_OPTIONS.pages
    expect(page.get_by_role("button", name="Copy")).to_be_visible()
    accept_option_b(browser, client_link)

    press(page, page.get_by_role("banner").get_by_role("link", name="Plans"))
    press(page, page.get_by_role("main").get_by_role("link", name="Contoso", exact=True).first)
    expect(switcher(page)).to_have_text(re.compile(r"Option B\s+Accepted"))
    open_stage(page, "Proposal")
    open_stage(page, "Build")
    expect(switcher(page)).to_contain_text("Option B")

    switcher(page).click()
    expect(page.get_by_role("link", name="Option B Accepted Storage Spaces Direct")).to_be_visible()
    press(page, page.get_by_role("link", name="Option A Not chosen"))
    expect(page.locator("h1")).to_have_text("This option was not chosen")
    assert barriers(page) == {}
    hand.press("Open option B")

    PlanRow.objects.update(left_out=list(CHAPTERS))  # Only the PDF's cover is read.
    jobs.register_worker("test")
    with page.expect_response("**/documents/make/"):
        page.get_by_role("button", name="Download build kit").click()
    with page.expect_download(timeout=180_000) as download:
        worker.run_batch()

    assert "option-b-build-kit" in download.value.suggested_filename
    with zipfile.ZipFile(download.value.path()) as kit:
        design = plan_json.loads(kit.read("plan.json"))
        scripts = b"".join(kit.read(each) for each in kit.namelist() if each.endswith(".ps1"))
        cover = pypdf.PdfReader(io.BytesIO(kit.read("build-plan.pdf"))).pages[0].extract_text()
        assert "NOT-CHOSEN.txt" not in kit.namelist()
    assert design == PlanRow.objects.get(letter="B").document
    assert (design.storage.type, design.storage.arrays) == ("storage_spaces_direct", ())
    assert b"Enable-ClusterStorageSpacesDirect" in scripts
    assert "Storage Spaces Direct" in " ".join(cover.split())


@in_both_modes
def test_header_fits_a_phone_and_works_by_keyboard(page, request, team, alice):
    options = a_bare_project(
        team, alice, title="Hyper-V cluster for the harbor's container terminal"
    )
    page.set_viewport_size(PHONE)
    sign_in(page, alice.email, f"/plans/{options['A'].code}/requirements/")
    bar = page.get_by_role("banner")
    top_line = bar.get_by_role("link", name="Plans").bounding_box()
    menu = bar.get_by_role("button", name="Menu").bounding_box()
    assert menu["y"] + menu["height"] <= top_line["y"] + top_line["height"]
    assert bar.bounding_box()["height"] < 100  # The option menu has a line of its own.

    switcher(page).press("Enter")
    if request.node.callspec.params["page"] == "script":
        assert violations(page) == []
    page.keyboard.press("Tab")
    page.keyboard.press("Tab")
    with page.expect_navigation(url=f"**/{options['B'].code}/requirements/"):
        page.keyboard.press("Enter")
    bar.get_by_role("button", name="Design").press("Enter")
    open_stage(page, "Build")

    expect(page).to_have_url(re.compile(f"/{options['B'].code}/documents/$"))
