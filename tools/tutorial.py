"""Regenerates the pictures and the sample PDFs in docs/: ``.venv/bin/python -m tools.tutorial``.

Follows docs/tutorial.md in Chromium against a server with an empty database, and finds fields and
buttons by their labels. It fails if a label is gone, or if a result that the tutorial quotes is no
longer on the page. The files in docs/ are replaced only after the whole tutorial has succeeded.
"""

from __future__ import annotations

import io
import os
import re
from collections.abc import Mapping
from typing import Literal

import pypdfium2
from PIL import Image, ImageOps
from playwright.sync_api import Page, expect, sync_playwright

from tests.browser.consultant import Hand
from tests.support.temporary_server import (
    ARGUMENTS,
    ROOT,
    WAIT_S,
    chromium,
    run_temporary_server,
    set_up,
)

DOCS = ROOT / "docs"
WIDTH, HEIGHT = 1360, 1500  # tall enough that no pinned button bar covers a form
SIDE_MARGIN, BOTTOM_MARGIN, PAGE_GAP = 24, 12, 16
# Hinted and subpixel text looks uneven once a picture is scaled, and needs more colors.
SMOOTH_TEXT = ["--font-render-hinting=none", "--disable-lcd-text"]
UPDATE_DELAY_MS = 800  # longer than any page waits for more typing before it updates
PDF_CHAPTERS = ("Summary", "Stage 4: Storage")  # their first pages are shown beside the cover
STEPS_BEFORE_PICTURE = 13  # The next one renames the NICs.

RUNNING_EXAMPLE = "Running two-node cluster on iSCSI"
WORKLOAD = {"Small: quantity": "24", "Medium: quantity": "10"}
NETWORK = {"LAN subnet": "10.20.10.0/24", "Active Directory domain": "corp.contoso.example"}
COMPONENTS = ("Server", "Network adapter", "Storage array")
PRICES = {
    "Currency": "USD",
    "Price for Server": "14,000",
    "Price for Storage array": "28,000",
    "Price for Ethernet switch": "6,000",
    "Price for Windows Server 2025 Datacenter": "6,800",
    "Day rate": "1,200",
    "Days of work for Design and order": "2",
    "Days of work for Build and test": "4",
    "Days of work for Deployment": "3",
    "Days of work for Handover": "1",
}


class Reader(Hand):
    """A reader of the tutorial. ``files`` collects the new files by their path in docs/."""

    def __init__(self, page: Page) -> None:
        super().__init__(page)
        self.files: dict[str, bytes] = {}
        self.tutorial = " ".join((DOCS / "tutorial.md").read_text("utf-8").split())

    def enter(self, values: Mapping[str, str]) -> None:
        """Enter the values, and wait until the page has been updated for them."""
        super().enter(values)
        self.wait_for_update()

    def wait_for_update(self) -> None:
        self.page.wait_for_timeout(UPDATE_DELAY_MS)
        expect(self.page.locator(".htmx-request, .htmx-settling")).to_have_count(0)

    def select(self, role: Literal["button", "link"], name: str) -> None:
        """Click a button or link that may update the page instead of loading another one."""
        self.page.get_by_role(role, name=name, exact=True).first.click()
        self.wait_for_update()

    def see(self, *results: str) -> None:
        """Check that both the page and the tutorial state each result."""
        for result in results:
            expect(self.page.get_by_role("main")).to_contain_text(result)
            self.find_in_tutorial(result)

    def find_in_tutorial(self, text: str) -> None:
        if text not in self.tutorial:
            raise SystemExit(f"docs/tutorial.md does not mention “{text}”.")

    def continue_to(self, title: str) -> None:
        """Select Next up to the step with this title. The tutorial must name each button."""
        label = ""
        while label != f"Next: {title}":
            label = self.page.get_by_role("button", name="Next: ").inner_text()
            self.find_in_tutorial(label)
            self.press(label)

    def follow(self, button: str) -> None:
        self.find_in_tutorial(f"**{button}**")
        self.press(button)

    def download(self, button: str) -> bytes:
        self.find_in_tutorial(f"**{button}**")
        with self.page.expect_download() as download:
            self.page.get_by_role("button", name=button).last.click()
        return download.value.path().read_bytes()

    def take_picture(self, name: str, down_to: str = ".step") -> None:
        """Take a picture from the top of the page to the first element that matches ``down_to``."""
        self.page.wait_for_load_state()
        self.page.evaluate("document.activeElement.blur(); scrollTo(0, 0)")
        self.page.mouse.move(0, 0)
        last = self.page.locator(down_to).first.bounding_box()
        assert last, f"{down_to} is not visible"
        left = max(0, last["x"] - SIDE_MARGIN)  # every page is centered
        screen = self.page.screenshot(
            clip={
                "x": left,
                "y": 0,
                "width": WIDTH - 2 * left,
                "height": last["y"] + last["height"] + BOTTOM_MARGIN,
            },
            animations="disabled",
        )
        self.keep_picture(name, Image.open(io.BytesIO(screen)))

    def keep_picture(self, name: str, picture: Image.Image) -> None:
        """Keep a picture as a palette PNG, with a border that sets it off from a white page."""
        framed = ImageOps.expand(picture.convert("RGB"), border=1, fill="#d0d0cc")
        reduced = framed.quantize(method=Image.Quantize.MAXCOVERAGE, kmeans=1)
        file = io.BytesIO()
        reduced.save(file, "PNG", optimize=True)
        self.files[f"pictures/{name}.png"] = file.getvalue()


def design_cluster(reader: Reader) -> None:
    """Answer the wizard's questions, up to its last step."""
    reader.enter({"Client": "Contoso"})
    reader.continue_to("Workload")

    reader.enter(WORKLOAD)
    reader.see("480 GiB", "638 GiB")
    reader.take_picture("workload")
    reader.continue_to("Nodes")

    reader.enter({"Processor vendor": "Intel"})
    reader.see("638 of 689 GiB")
    reader.take_picture("nodes")
    reader.continue_to("Storage")

    reader.enter({"Usable capacity": "20"})
    reader.see("9.9 TB", "8.5 TB", "disk witness")
    reader.continue_to("Networking")

    reader.enter({"Switches": "One"})
    reader.see("If LAN-A fails, the cluster stops", "Find a fix")
    reader.take_picture("finding")
    reader.page.get_by_role("radio", name="Two", exact=True).check()
    reader.wait_for_update()
    reader.see("No single cable, port or switch can cut off a node.")
    reader.take_picture("wizard")
    reader.continue_to("Addresses")

    reader.enter(NETWORK)
    reader.see("10.20.10.11")
    reader.continue_to("Certification")

    for component in COMPONENTS:
        group = reader.page.get_by_role("group", name=f"{component}: certification")
        group.get_by_role("radio", name="Certified", exact=True).check()
    reader.wait_for_update()
    reader.continue_to("Build plan")
    reader.see("Supported", "once the placeholder names and addresses are replaced")
    reader.take_picture("build-plan-step")


def download_build_plan(reader: Reader) -> None:
    """Keep the PDF as the sample build plan, and take pictures of some of its pages."""
    pdf = reader.download("Download build plan")
    reader.files["sample-build-plan.pdf"] = pdf
    reader.keep_picture("build-plan-pages", render_pages(pdf))
    with pypdfium2.PdfDocument(pdf) as document:
        reader.keep_picture("summary", document[1].render(scale=3).to_pil().reduce(2))


def render_pages(pdf: bytes) -> Image.Image:
    """Return the cover and the first page of each of ``PDF_CHAPTERS``, side by side."""
    with pypdfium2.PdfDocument(pdf) as document:
        starts = {
            each.get_title(): each.get_dest().get_index() for each in document.get_toc(max_depth=1)
        }
        indexes = [0, *(starts[title] for title in PDF_CHAPTERS)]
        # Small text is cleaner when it is rendered large and then reduced.
        pages = [document[index].render(scale=3).to_pil().reduce(3) for index in indexes]
    step = pages[0].width + PAGE_GAP
    size = (len(pages) * step + PAGE_GAP, pages[0].height + 2 * PAGE_GAP)
    sheet = Image.new("RGB", size, "#e3e6e6")
    for position, page in enumerate(pages):
        sheet.paste(page, (PAGE_GAP + position * step, PAGE_GAP))
    return sheet


def simulate_failure(reader: Reader) -> None:
    reader.open_stage("Checks")
    with reader.page.expect_navigation():
        reader.page.get_by_role("link", name="Failures").first.click()
    reader.select("link", "Fail HV01")
    reader.see("12 VMs restart on HV02 and HV03")
    reader.take_picture("failure", down_to=".simulator")


def send_proposal(reader: Reader) -> str:
    """Price and publish the proposal, and return the client's link."""
    reader.open_stage("Proposal")
    reader.enter(PRICES)
    reader.see("124,600")
    reader.take_picture("prices", down_to=".prices")
    reader.continue_to("Text and terms")
    reader.page.locator("summary", has_text="Cover").click()
    reader.enter({"Company name": "Example IT Services"})
    reader.continue_to("Send")
    reader.follow("Publish and get link")
    reader.see("The client's link is ready")
    reader.files["sample-proposal.pdf"] = reader.download("Download proposal")
    return reader.page.get_by_role("textbox", name="Link URL").input_value()


def accept_as_client(reader: Reader, link: str) -> None:
    overview, session = reader.page.url.partition("proposal/")[0], reader.page.context.cookies()
    reader.page.context.clear_cookies()
    reader.page.goto(link)
    reader.take_picture("client-page", down_to=".board")
    form = reader.page.locator("form", has_text="Accept proposal")
    form.get_by_label("Your name").fill("Jane Doe")
    form.get_by_label("Your role").fill("CFO")
    for checkbox in form.locator("[type=checkbox][required]").all():
        checkbox.check()
    reader.follow("Accept proposal")
    reader.page.context.add_cookies(session)
    reader.page.goto(overview)


def order_and_build(reader: Reader) -> None:
    reader.open_stage("Order")
    reader.take_picture("order")
    reader.follow("Mark as ordered")
    reader.open_stage("Build")
    with reader.page.expect_navigation():
        reader.page.get_by_role("link", name=re.compile(r"^\d? ?Steps\b")).first.click()
    reader.find_in_tutorial("**Done, next step**")
    for _ in range(STEPS_BEFORE_PICTURE):
        reader.page.get_by_role("button", name=re.compile(r"^Done.*, next step")).click()
        reader.wait_for_update()
    reader.take_picture("guided-build", down_to=".guided")


def hand_over(reader: Reader) -> None:
    reader.open_stage("Handover")
    reader.follow("Mark as in operation")
    reader.page.get_by_role("button", name="Mark as in operation since").click()
    reader.see("Plan a change")
    reader.take_picture("handover")


def improve_running_cluster(reader: Reader) -> None:
    """Plan the recommended changes for an example, and keep the PDF as the sample change plan."""
    reader.select("link", "Plans")
    reader.press("New plan")
    reader.press("start from an example, a template or a file")
    reader.find_in_tutorial(RUNNING_EXAMPLE)
    reader.page.get_by_role("button", name=RUNNING_EXAMPLE).click()
    reader.press("Open assessment")
    reader.see("One failed switch would stop this cluster", "There is no free slot")
    reader.take_picture("assessment")
    reader.press("Plan these changes")
    reader.see("Six tasks, and no VM has to stop")
    reader.take_picture("change-plan")
    reader.files["sample-change-plan.pdf"] = reader.download("Download change plan")


def list_plans(reader: Reader) -> None:
    reader.select("link", "Plans")
    reader.take_picture("plans", down_to="main table")


def main() -> None:
    """Follow the tutorial, then write the files and print their sizes."""
    os.environ.pop("DATABASE_URL", None)  # the example account must never reach a real database
    expect.set_options(timeout=WAIT_S * 1000)
    with sync_playwright() as playwright, run_temporary_server() as (address, code):
        browser = playwright.chromium.launch(
            executable_path=chromium(), args=[*ARGUMENTS, *SMOOTH_TEXT]
        )
        page = browser.new_page(base_url=address, viewport={"width": WIDTH, "height": HEIGHT})
        page.set_default_timeout(WAIT_S * 1000)
        set_up(page, code)
        reader = Reader(page)
        design_cluster(reader)
        download_build_plan(reader)
        simulate_failure(reader)
        accept_as_client(reader, send_proposal(reader))
        order_and_build(reader)
        hand_over(reader)
        improve_running_cluster(reader)
        list_plans(reader)
        browser.close()
    for name, content in reader.files.items():
        (DOCS / name).write_bytes(content)
        print(f"{len(content) // 1024:5} KiB  docs/{name}")


if __name__ == "__main__":
    main()
