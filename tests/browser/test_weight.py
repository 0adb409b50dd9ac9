"""Tests of page download size, layout shift and caching on the server that bin/serve starts."""

import json

import pytest

from tests.browser import weighing
from tests.support.temporary_server import run_temporary_server, set_up

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db]

MAX_MOVED = 0.01  # cumulative layout shift; below 0.1 counts as good
MOVED = """() => new Promise(found => {
  let sum = 0;
  new PerformanceObserver(list => list.getEntries().forEach(each => { sum += each.value; }))
    .observe({type: "layout-shift", buffered: true});
  setTimeout(() => found(sum), 200);
})"""


@pytest.fixture(scope="module")
def server(browser, empty_database):
    """Start the server, and yield ``(server URL, browser state, plan URL)``.

    The browser state is Playwright's storage state for a signed-in user, as JSON. The plan has 16
    nodes and 200 VMs.
    """
    with run_temporary_server(empty_database) as (address, code):
        with weighing.open_browser_context(browser, address, None) as context:
            page = context.new_page()
            set_up(page, code)
            plan = weighing.import_plan(page, 16, 200)
            state = json.dumps(context.storage_state())
        yield address, state, plan


@pytest.fixture
def scale(browser, server):
    """Yield a ``weighing.Scale`` that measures page downloads in a browser with an empty cache.

    Any console message or page error fails the test.
    """
    with weighing.open_browser_context(browser, server[0], None) as context:
        page = context.new_page()
        complaints = []
        page.on("console", lambda each: complaints.append(each.text))
        page.on("pageerror", lambda error: complaints.append(str(error)))
        yield weighing.Scale(page)
        assert complaints == []


@pytest.mark.very_slow
def test_first_visit_stays_within_download_budget(scale, server):
    _, state, plan = server

    sign_in = scale.weigh("/account/login/")
    assert scale.page.evaluate("document.fonts.check('16px Inter')")
    scale.page.context.add_cookies(json.loads(state)["cookies"])
    step = scale.weigh(f"{plan}requirements/")

    both = sign_in + step
    assert both.kb <= weighing.FIRST_KB
    assert sign_in.requests > 1
    assert sign_in.kb > 25  # the font is included, so nothing was left out


def test_pages_after_first_visit_need_one_request_each_and_stay_within_download_budget(
    scale, server
):
    _, state, plan = server
    scale.page.context.add_cookies(json.loads(state)["cookies"])
    scale.weigh(f"{plan}requirements/")
    scale.weigh(f"{plan}servers/")  # The design pages share a style sheet of their own.

    found = {step: scale.weigh(f"{plan}{step}/") for step in weighing.STEPS}

    assert {step: each.kb for step, each in found.items() if each.kb > weighing.LATER_KB} == {}
    assert {each.requests for each in found.values()} == {1}
    assert min(each.kb for each in found.values()) > 1


@pytest.mark.parametrize(
    "step",
    [
        "networks/nics",
        *(pytest.param(e, marks=pytest.mark.very_slow) for e in ("networks", "requirements")),
    ],
)
def test_layout_does_not_shift_while_page_loads_slowly(scale, server, step):
    _, state, plan = server
    scale.page.context.add_cookies(json.loads(state)["cookies"])
    scale.slow_down()

    scale.weigh(f"{plan}{step}/")

    assert scale.page.evaluate(MOVED) < MAX_MOVED


def test_only_static_files_are_cached_as_immutable(scale, server):
    address = server[0]
    scale.weigh("/account/login/")

    for url, _ in scale.parts():
        answer = scale.page.request.get(url)
        kept = answer.headers.get("cache-control", "")
        assert ("immutable" in kept) is ("/static/" in url), url
    assert any(url.startswith(f"{address}/static/") for url, _ in scale.parts())
