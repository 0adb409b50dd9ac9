"""Browser tests of editable grids: pasting, filling down, adding rows, keyboard and phone use."""

from dataclasses import replace

import pytest
from playwright.sync_api import expect

from planner.engine.designer.answering import derive
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import Vm
from planner.models import Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.web.parts.grid.sections import BY_SLUG
from tests.browser.conftest import add_session, in_both_modes, sign_in
from tests.browser.walk import press, save
from tests.sizing.answer_sets import THREE_NODES
from tests.support.builders import a_network, a_nic, a_node, a_plan, an_interface, example
from tests.support.pages import tab_url
from tests.support.stored import now

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]


@pytest.fixture
def stored(team, alice):
    def store(plan):
        return create_plan(team=team, plan=plan, by=alice)

    return store


@pytest.fixture
def open_page(alice):
    """Return a function that signs in as Alice if needed and opens a page of a plan."""

    def open_step(page, row, slug):
        if page.url == "about:blank":
            add_session(page, "alice@example.org")
        page.goto(tab_url(row.code, slug) if slug in BY_SLUG else f"/plans/{row.code}/{slug}/")

    return open_step


def paste(page, selector, text):
    """Paste text into an element by dispatching the clipboard event that Ctrl+V fires."""
    page.locator(selector).focus()
    page.evaluate(
        """([selector, text]) => {
          const data = new DataTransfer();
          data.setData("text/plain", text);
          document.querySelector(selector).dispatchEvent(
            new ClipboardEvent("paste", {clipboardData: data, bubbles: true, cancelable: true}));
        }""",
        [selector, text],
    )


def test_pasted_node_can_be_copied_to_make_eight_nodes(scripted, stored, open_page):
    page, row = (
        scripted,
        stored(a_plan(networks=(a_network("LAN", "management", subnet="10.0.0.0/24"),))),
    )
    open_page(page, row, "nodes")
    rows = "Node\tMaker\tModel\tProcessor maker\tMemory (TB)\nHV01\tDell\tR660\tIntel\t0.5\n"
    paste(page, "[name='nodes-0-name']", rows)

    expect(page.locator("[name='nodes-0-memory_gib']")).to_have_value("512")
    expect(page.locator("[name='nodes-0-processor_vendor']")).to_have_value("intel")
    save(page)
    open_page(page, row, "adapters")
    page.get_by_role("button", name="Add NIC").click()
    for name, text in (("owner", "HV01"), ("name", "NIC1"), ("speed_gbps", "25")):
        page.fill(f"[name='nics-0-{name}']", text)
    save(page)
    open_page(page, row, "networks/interfaces")
    page.fill("[name='meets-0-0-via']", "NIC1")
    page.fill("[name='meets-0-0-address']", "10.0.0.11")
    save(page)
    open_page(page, row, "nodes")
    page.get_by_text("Copy", exact=True).click()
    page.fill("[name='like-nodes-count']", "7")
    press(page, page.locator("[name='like']"))

    nodes = now(row).nodes
    assert [node.name for node in nodes] == [f"HV0{number}" for number in range(1, 9)]
    assert {(node.model, node.memory_gib, node.nics) for node in nodes} == {
        ("R660", 512, nodes[0].nics)
    }
    assert [node.interfaces[0].address for node in nodes] == [
        f"10.0.0.{number}" for number in range(11, 19)
    ]
    expect(page.locator(".messages")).to_contain_text("HV02 to HV08 were added as copies of HV01.")


def test_paste_adds_rows_reports_invalid_values_and_can_be_undone(scripted, stored, open_page):
    page, row = scripted, stored(a_plan(a_node("HV01", memory_gib=64)))
    open_page(page, row, "nodes")
    paste(page, "[name='nodes-0-memory_gib']", "128\n256\r\n512")

    expect(page.locator("table[data-grid=nodes] tbody tr")).to_have_count(3)
    expect(page.locator("[name='nodes-2-memory_gib']")).to_have_value("512")
    notice = page.locator(".grid-notice")
    expect(notice).to_contain_text("3 rows were pasted.")
    paste(page, "[name='nodes-0-processor_vendor']", "AMD\nVIA\n")
    expect(notice).to_contain_text("“VIA” is not a valid choice for “Processor vendor”.")
    expect(page.locator("[name='nodes-0-processor_vendor']")).to_have_value("amd")
    notice.get_by_role("button", name="Undo").click()
    expect(page.locator("[name='nodes-0-processor_vendor']")).to_have_value("")
    assert now(row).nodes[0].memory_gib == 64


@pytest.mark.very_slow
def test_undoing_paste_removes_added_rows(scripted, stored, open_page):
    page, row = scripted, stored(a_plan(a_node("HV01")))
    open_page(page, row, "nodes")
    before = page.locator("table[data-grid=nodes] tbody tr").count()
    paste(page, "[name='nodes-0-memory_gib']", "64\n128\n256\n512\n")
    expect(page.locator("table[data-grid=nodes] tbody tr")).to_have_count(4)
    page.get_by_role("button", name="Undo").click()

    expect(page.locator("table[data-grid=nodes] tbody tr")).to_have_count(before)
    expect(page.locator("[name='nodes-total']")).to_have_value(str(before))


@pytest.mark.very_slow
def test_add_button_uses_empty_row_before_adding_another(scripted, stored, open_page):
    page, row = scripted, stored(a_plan())
    open_page(page, row, "nodes")
    rows = page.locator("table[data-grid=nodes] tbody tr")
    add = page.get_by_role("button", name="Add node", exact=True)
    add.click()
    expect(page.locator("[name='nodes-0-name']")).to_be_focused()
    assert rows.count() == 1

    add.click()
    expect(page.locator("[name='nodes-1-name']")).to_be_focused()
    page.keyboard.type("HV01")
    page.fill("[name='nodes-0-name']", "HV02")
    add.click()
    expect(page.locator("[name='nodes-2-name']")).to_be_focused()
    assert rows.count() == 3


@pytest.mark.very_slow
def test_paste_adds_rows_only_on_last_page_of_grid(scripted, stored, open_page):
    page, row = scripted, stored(a_plan(vms=tuple(Vm(name=f"APP{n:02d}") for n in range(17))))
    open_page(page, row, "vms")
    paste(page, "[name='vms-13-vcpus']", "2\n4\n8\n16\n")

    expect(page.locator(".grid-notice")).to_contain_text(
        "2 rows were pasted. Review the changes, then save. "
        "2 rows were skipped because this page has no more rows."
    )
    assert page.locator("table[data-grid=vms] tbody tr").count() == 15
    save(page)
    press(page, page.get_by_role("link", name="Last", exact=True))
    paste(page, "[name='vms-1-vcpus']", "2\n4\n")
    expect(page.locator("table[data-grid=vms] tbody tr")).to_have_count(3)


@pytest.mark.very_slow
def test_pasted_quoted_cell_is_unquoted_as_one_value(scripted, stored, open_page):
    page, row = scripted, stored(a_plan())
    open_page(page, row, "vms")
    paste(page, "[name='vms-0-name']", 'DC01\t2\t4\n"WEB ""A"""\t3\t8\n')

    expect(page.locator("[name='vms-1-name']")).to_have_value('WEB "A"')
    save(page)

    assert now(row).vms == (
        Vm(name="DC01", count=2, vcpus=4),
        Vm(name='WEB "A"', count=3, vcpus=8),
    )


@pytest.mark.very_slow
def test_line_break_in_pasted_cell_becomes_space(scripted, stored, open_page):
    page, row = scripted, stored(a_plan())
    open_page(page, row, "vms")
    paste(page, "[name='vms-0-name']", '"File\nserver"\t2\n')

    expect(page.locator("[name='vms-0-name']")).to_have_value("File server")


@pytest.mark.very_slow
def test_sticky_grid_cells_never_cover_save_button(scripted, stored, open_page):
    page, row = scripted, stored(example("fc-8node-2025"))
    page.set_viewport_size({"width": 1440, "height": 700})
    open_page(page, row, "adapters")
    remove = page.locator("[name='nics-0-gone']")
    expect(remove).to_be_in_viewport()

    seen = set()
    for top in range(0, 2400, 60):
        seen.add(
            page.evaluate(
                """top => {
                  window.scrollTo(0, top);
                  const save = document.querySelector(".save-bar .btn-primary");
                  const box = save.getBoundingClientRect();
                  return document.elementFromPoint(box.left + 9, box.top + 9).textContent;
                }""",
                top,
            )
        )

    assert seen == {"Save"}


def test_grid_supports_entry_fill_down_and_save_by_keyboard(scripted, stored, open_page):
    page, row = scripted, stored(a_plan())
    open_page(page, row, "networks")
    page.locator("[name='networks-0-name']").focus()
    page.keyboard.type("LAN")
    page.keyboard.press("Enter")
    page.keyboard.type("Heartbeat")
    page.keyboard.press("Enter")
    page.keyboard.type("iSCSI")
    page.keyboard.press("Enter")
    page.keyboard.type("Spare")
    page.locator("[name='networks-0-vlan']").focus()
    page.keyboard.type("100")
    page.keyboard.press("Control+d")
    page.keyboard.press("ArrowDown")
    page.keyboard.type("200")
    with page.expect_navigation():
        page.keyboard.press("Control+s")

    assert [(network.name, network.vlan) for network in now(row).networks] == [
        ("LAN", 100),
        ("Heartbeat", 200),
        ("iSCSI", 100),
        ("Spare", 100),
    ]


@pytest.mark.very_slow
def test_fill_down_offers_to_fill_rows_on_later_pages(scripted, stored, open_page):
    page = scripted
    row = stored(a_plan(vms=tuple(Vm(name=f"APP{n:02d}", vcpus=2) for n in range(40))))
    open_page(page, row, "vms")
    page.fill("[name='vms-2-vcpus']", "4")
    page.locator("[name='vms-2-vcpus']").press("Control+d")

    notice = page.locator(".grid-notice")
    expect(notice).to_contain_text("Filled 12 cells below. 25 more rows are on later pages.")
    press(page, notice.get_by_role("button", name="Fill remaining rows and save"))

    assert [vm.vcpus for vm in now(row).vms] == [2] * 2 + [4] * 38


@in_both_modes
def test_rows_are_added_pasted_and_saved_with_and_without_javascript(page, stored, open_page):
    row = stored(a_plan(a_node("HV01")))
    open_page(page, row, "adapters")
    add = page.get_by_role("button", name="Add NIC")
    if has_script(page):
        add.click()
    else:
        press(page, add)
    page.fill("[name='nics-0-owner']", "HV01")
    page.fill("[name='nics-0-name']", "NIC1")
    page.get_by_text("Paste from Excel: NICs").click()
    page.fill(
        "[name='nics-text']", "Node\tNIC\tSpeed (Mbit/s)\nHV01\tNIC1\t10000\nHV01\tNIC2\t2500\n"
    )
    press(page, page.locator("[name='paste-nics']"))
    assert page.locator("[name='nics-1-speed_gbps']").input_value() == "2.5"
    save(page)

    assert [(nic.name, nic.speed_gbps) for nic in now(row).nodes[0].nics] == [
        ("NIC1", 10),
        ("NIC2", 2.5),
    ]


def has_script(page):
    """Return whether JavaScript is enabled, judging by the button that the script adds."""
    return page.locator("[data-fill]").count() > 0


def test_findings_update_during_editing_without_saving_plan(scripted, stored, open_page):
    page, row = scripted, stored(example("iscsi-6node-2022"))
    open_page(page, row, "nodes")
    panel = page.locator("#findings")
    message = "(Intel VT or AMD-V) is missing or disabled on CHV-N01"
    expect(panel).not_to_contain_text(message)

    page.get_by_text("All 6 nodes:").click()
    page.select_option("[name='all-nodes-processor_hardware_virtualization']", "no")
    expect(panel).to_contain_text(message)
    panel.get_by_text("Locations: ").first.click()
    panel.get_by_role("link", name="CHV-N01").first.click()
    assert "#row-nodes-0" in page.url or "#div_id_all-nodes" in page.url
    page.select_option("[name='all-nodes-processor_hardware_virtualization']", "yes")
    expect(panel).not_to_contain_text(message)

    assert PlanRow.objects.get(pk=row.pk).version == 1


def test_grids_fit_phone_width_and_stay_editable(scripted, stored, open_page):
    page, row = scripted, stored(example("iscsi-6node-2022"))
    page.set_viewport_size({"width": 390, "height": 844})
    for slug in ("networks", "nodes", "adapters", "storage", "vms"):
        open_page(page, row, slug)
        width = page.evaluate("document.documentElement.scrollWidth")
        assert width <= 390, slug
    open_page(page, row, "networks")
    page.get_by_role("button", name="Add network", exact=True).click()
    page.keyboard.type("Backup")
    save(page)

    assert now(row).networks[-1].name == "Backup"


@pytest.mark.parametrize(
    "width", [390, *(pytest.param(width, marks=pytest.mark.very_slow) for width in (1100, 1440))]
)
def test_open_toolbar_menu_causes_no_horizontal_scrolling(scripted, stored, open_page, width):
    page = scripted
    page.set_viewport_size({"width": width, "height": 900})
    open_page(page, stored(derive(THREE_NODES)), "networks")

    for name in ("Paste from Excel", "Copy"):
        page.locator("summary", has_text=name).click()
        assert page.evaluate("document.documentElement.scrollWidth") == width
        page.locator("summary", has_text=name).click()


def test_leaving_page_with_unsaved_changes_asks_for_confirmation(scripted, stored, open_page):
    page, row = scripted, stored(a_plan(a_node("HV01")))
    open_page(page, row, "nodes")
    asked = []
    page.on("dialog", lambda dialog: (asked.append(dialog.type), dialog.accept()))
    page.fill("[name='nodes-0-model']", "R660")
    page.locator("[name='nodes-0-model']").press("Tab")

    page.goto("/plans/")  # Unlike a link, the address bar cannot save the table.

    assert asked == ["beforeunload"]
    assert PlanRow.objects.get(pk=row.pk).version == 1


@pytest.mark.very_slow
def test_first_nodes_interfaces_are_copied_to_all_nodes(scripted, stored, open_page):
    plan = a_plan(
        a_node("HV01", nics=(a_nic("A", speed_gbps=10.0),), interfaces=(an_interface("LAN", "A"),)),
        a_node("HV02"),
        networks=(a_network(subnet="10.0.0.0/24"),),
    )
    page, row = scripted, stored(plan)
    open_page(page, row, "networks/interfaces")
    press(page, page.locator("[name='alike']"))

    assert [node.interfaces for node in now(row).nodes] == [plan.nodes[0].interfaces] * 2


def test_referenced_network_is_removed_after_confirmation(page, stored, open_page):
    row = stored(
        replace(
            a_plan(a_node("HV01", interfaces=(an_interface("LAN", "NIC1"),), nics=(a_nic(),))),
            networks=(a_network(),),
        )
    )
    open_page(page, row, "networks")
    page.check("[name='networks-0-gone']")
    press(page, page.locator("button[name='stay']:not([aria-hidden])"))
    page.check("[name='take-references']")
    save(page)

    plan = now(row)
    assert (plan.networks, plan.nodes[0].interfaces) == ((), ())


@pytest.mark.very_slow
def test_grid_page_disables_smooth_scrolling(scripted, stored, open_page):
    page, row = scripted, stored(a_plan(networks=(a_network(),)))
    open_page(page, row, "networks")

    moves = page.evaluate("getComputedStyle(document.documentElement).scrollBehavior")

    assert moves == "auto"


def test_more_columns_button_keeps_typed_input_and_columns_stay_visible_after_save(
    page, stored, open_page
):
    row = stored(a_plan(a_node("HV01", serial="S-1")))
    open_page(page, row, "nodes")
    serial = page.locator("[name='nodes-0-serial']")
    expect(serial).to_be_hidden()
    page.fill("[name='nodes-0-model']", "R660")

    press(page, page.get_by_role("button", name="More columns"))

    expect(serial).to_be_visible()
    expect(page.locator("[name='nodes-0-model']")).to_have_value("R660")
    save(page)
    expect(serial).to_be_visible()
    assert (now(row).nodes[0].model, now(row).nodes[0].serial) == ("R660", "S-1")


@pytest.mark.very_slow
@in_both_modes
def test_link_to_hidden_column_reveals_and_focuses_cell(page, stored, open_page):
    row = stored(example("iscsi-6node-2022"))
    open_page(page, row, "nodes")
    page.goto(f"/plans/{row.code}/servers/nodes/#id_nodes-2-serial")

    expect(page.locator("[name='nodes-2-serial']")).to_be_in_viewport()
    expect(page.locator("[name='nodes-2-serial']")).to_be_focused()


@pytest.mark.very_slow
def test_paste_fills_and_reveals_hidden_columns(scripted, stored, open_page):
    page, row = scripted, stored(a_plan(a_node("HV01")))
    open_page(page, row, "nodes")
    paste(page, "[name='nodes-0-name']", "Node\tSerial number\nHV01\tS-1\nHV02\tS-2\n")

    expect(page.locator("[name='nodes-1-serial']")).to_have_value("S-2")
    expect(page.locator("[name='nodes-1-serial']")).to_be_visible()
    expect(page.get_by_role("columnheader", name="Serial")).to_be_visible()


@pytest.mark.very_slow
def test_escape_moves_focus_from_grid_to_toolbar(scripted, stored, open_page):
    page, row = scripted, stored(example("iscsi-6node-2022"))
    open_page(page, row, "vms")
    page.locator("[name='vms-0-vcpus']").focus()
    page.keyboard.press("Escape")

    expect(page.get_by_role("button", name="Fill down")).to_be_focused()


def test_keyboard_hint_appears_with_the_focus_and_moves_nothing(scripted, stored, open_page):
    page = scripted
    open_page(page, stored(derive(THREE_NODES)), "networks")
    hint, comment = page.locator("[data-grid-hint]"), page.locator("#talk")
    before = comment.bounding_box()
    expect(hint).to_be_hidden()

    page.locator("[name='networks-1-vlan']").focus()

    expect(hint).to_be_visible()
    assert comment.bounding_box() == before


@pytest.mark.very_slow
def test_accessible_labels_of_new_grid_row_update_to_include_typed_name(
    scripted, stored, open_page
):
    page, row = scripted, stored(a_plan(a_node("HV01")))
    open_page(page, row, "adapters")
    add = page.get_by_role("button", name="Add NIC")
    add.click()
    expect(page.get_by_label("Model for new NIC 1")).to_be_visible()
    page.get_by_label("Node for new NIC 1").fill("HV01")
    page.locator("[name='nics-0-name']").fill("LAN-1")

    expect(page.get_by_label("Model for LAN-1 on HV01")).to_be_visible()
    expect(page.get_by_role("checkbox", name="Remove LAN-1 on HV01")).to_be_visible()
    expect(page.get_by_role("rowheader", name="LAN-1 on HV01")).to_be_visible()


SPOKEN = """() => {
  window.spoken = [];
  document.querySelectorAll("[role=status], [role=alert]").forEach((region) => {
    new MutationObserver(() => window.spoken.push(region.textContent.trim()))
      .observe(region, { childList: true, characterData: true, subtree: true });
  });
}"""


@pytest.mark.very_slow
def test_screen_reader_is_told_once_about_fill_down_and_then_about_new_finding_count(
    scripted, stored, open_page
):
    page, row = scripted, stored(example("iscsi-6node-2022"))
    open_page(page, row, "vms")
    page.evaluate(SPOKEN)
    with page.expect_response("**/requirements/"):
        page.locator("[name='vms-0-generation']").press("Control+d")
    expect(page.locator(".htmx-request")).to_have_count(0)
    filled = "Filled 14 cells below. 45 more rows are on later pages."
    assert page.evaluate("window.spoken") == [filled]

    count_before = page.text_content("#findings-said")
    page.fill("[name='vms-0-vcpus']", "9999")
    expect(page.locator("#findings-said")).not_to_have_text(count_before)
    assert page.evaluate("window.spoken[1]").startswith("Findings: ")


@pytest.mark.parametrize(
    ("slug", "size"),
    [
        ("vms", (1280, 700)),
        ("servers/nodes/1", (390, 700)),
        pytest.param("vms", (390, 700), marks=pytest.mark.very_slow),
        pytest.param("platform", (700, 500), marks=pytest.mark.very_slow),
    ],
)
def test_save_bar_is_in_view_and_never_covers_the_focus(scripted, stored, open_page, slug, size):
    page, row = scripted, stored(example("iscsi-6node-2022"))
    page.set_viewport_size({"width": size[0], "height": size[1]})
    open_page(page, row, slug)
    if slug == "vms":
        page.locator("[name='vms-0-vcpus']").press("Control+d")
        expect(page.locator(".save-bar")).to_contain_text("later pages")
        page.locator("[name='vms-8-name']").focus()

    covered = set()
    for _ in range(60):
        page.keyboard.press("Tab")
        covered.add(
            page.evaluate(
                """() => {
                  const at = document.activeElement;
                  const bar = document.querySelector(".save-bar");
                  const isCovered = at.getBoundingClientRect().bottom > bar.offsetTop;
                  const counts = !at.matches("body, .scroll, .save-bar *");
                  return isCovered && counts ? at.outerHTML.slice(0, 90) : "";
                }"""
            )
        )

    assert covered == {""}
    expect(page.get_by_role("button", name="Save", exact=True)).to_be_in_viewport(ratio=1)


def test_unknown_switch_can_be_created_from_grid_cell(page, stored, open_page):
    row = stored(a_plan(a_node("HV01", nics=(a_nic("NIC1"),))))
    open_page(page, row, "adapters")
    page.fill("[name='nics-0-switch']", "SW-C")
    press(page, page.locator("button[name='stay']:not([aria-hidden])"))
    cell = page.locator("td", has=page.locator("[name='nics-0-switch']"))
    press(page, cell.get_by_role("button", name="Create switch “SW-C”"))

    assert [switch.name for switch in now(row).switches] == ["SW-C"]
    assert now(row).nodes[0].nics[0].switch == "SW-C"


@pytest.mark.parametrize("page", ["script"], indirect=True)
def test_assumed_values_are_marked_on_a_phone(page, team, alice):
    row = create_plan(team=team, plan=quick_start({"server": "512 GB"}), by=alice)
    page.set_viewport_size({"width": 390, "height": 800})

    sign_in(page, "alice@example.org", f"/plans/{row.code}/servers/nodes/")

    assumed = page.locator(".grid td.assumed .cell").first
    entered = page.locator(".grid .cell[name$=memory_gib]").first
    expect(assumed).to_have_css("font-style", "italic")
    expect(entered).to_have_css("font-style", "normal")
