"""Tests of the cluster drawing's template tag, text alternative and standalone SVG."""

import re
from xml.etree import ElementTree

import pytest
from django.template import Context, Template

from planner.engine.diagrams.cluster import DrawingOptions, draw_cluster, page_svg, standalone_svg
from planner.engine.diagrams.cluster.print_styles import STYLES
from planner.paths import ROOT
from tests.diagrams.cluster.plans import failure_of, having, parts, plans, svg_of
from tests.support.builders import a_node, a_plan, a_vm, example


def render(plan, arguments=""):
    source = f"{{% load cluster_drawing %}}{{% cluster_drawing plan {arguments} %}}"
    return Template(source).render(Context({"plan": plan}))


def test_tag_renders_both_variants_with_their_keys():
    html = render(example("article-3nic-iscsi"))

    assert html.count('<svg class="drawing"') == 2
    assert re.findall(r"</svg>([^<]+)</span>", html) == 2 * [
        "VM, sized by memory",
        "Free memory",
        "LAN",
        "Heartbeat, live migration",
        "iSCSI",
    ]


def test_key_explains_the_uplinks_of_a_converged_network():
    key = draw_cluster(plans()["converged_direct_2025"]).key

    assert [entry.text for entry in key][2:] == ["LAN", "SMB 3, LAN, heartbeat, live migration"]


def test_caption_replaces_the_key():
    html = render(example("article-fc"), 'caption="The default design."')

    assert re.findall(r'<p class="board-key">(.*?)</p>', html) == ["The default design."]


def test_thumbnail_is_only_a_decorative_svg():
    svg = ElementTree.fromstring(render(example("article-fc"), "thumbnail=True").strip())  # noqa: S314 (our own output)

    assert svg.get("aria-hidden") == "true"


@pytest.mark.parametrize(
    ("upto", "faded"),
    [(None, set()), ("storage", {"switches"}), ("nodes", {"switches", "storage"})],
)
def test_later_steps_are_faded(upto, faded):
    layers = having(svg_of(example("article-fc"), upto=upto), "is-later")

    kinds = {name.partition("/")[0] for layer in layers for name in parts(layer)}
    assert kinds & {"nodes", "switches", "storage"} == faded


def test_description_names_what_the_drawing_shows():
    description = draw_cluster(example("article-3nic-iscsi")).description

    assert description.replace("\u202f", " ") == (
        "The cluster has 2 nodes: HV01 (12 cores, 72 GiB) and HV02 (12 cores, 72 GiB). "
        "It runs 12 virtual machines. It uses 2 switches: SW-LAN, SW-STO. "
        "Uplinks connect the client's network to SW-LAN (1 cable). "
        "The data is stored on SAN01 (iSCSI, 2.6 TB usable). The cluster uses a disk witness."
    )


def test_plan_without_nodes_gives_a_false_drawing_with_a_placeholder():
    assert not draw_cluster(a_plan())
    assert "No nodes yet" in render(a_plan())


def test_markup_in_names_is_escaped():
    drawing = draw_cluster(plans()["hostile"], DrawingOptions(links=lambda part: '/"><script>'))

    for markup in (page_svg(drawing), standalone_svg(drawing)):
        svg = ElementTree.fromstring(markup)  # noqa: S314 (our own output)
        assert [each.tag for each in svg.iter() if each.tag.endswith("script")] == []


@pytest.mark.parametrize("name", ["iscsi-6node-2022", "fc-8node-2025", "s2d-4node-2022"])
def test_standalone_svg_needs_no_style_sheet_and_fits_on_paper(name):
    markup = standalone_svg(draw_cluster(example(name)))

    width, height = map(int, re.search(r'width="(\d+)" height="(\d+)"', markup).groups())
    assert height / width <= 0.76
    assert re.findall(r" (?:class|id|style)=", markup) == []
    assert ">Free memory</text>" in markup


@pytest.mark.parametrize("name", ["fc-8node-2025", "s2d-4node-2022", "article-fc"])
def test_anonymous_drawing_contains_no_names_or_addresses(name):
    plan = example(name)
    failure = failure_of(plan, f"node:{plan.nodes[0].name}")
    drawing = draw_cluster(plan, DrawingOptions(anonymous=True, failure=failure))

    markup = page_svg(drawing) + standalone_svg(drawing)

    named = (*plan.nodes, *plan.switches, *plan.storage.arrays, *plan.storage.volumes, *plan.vms)
    secrets = [*(each.name for each in named), *(each.subnet for each in plan.networks)]
    assert [each for each in filter(None, secrets) if each in markup] == []
    assert re.findall(r"\b(?:nodes?|CSVs?|NICs?|(?<!Cloud )witness|TiB|TB)\b", markup) == []
    assert drawing.description.startswith("The drawing shows the failure of Server 1.")


def test_screen_and_print_style_the_same_classes():
    css = (ROOT / "static/css/drawing.css").read_text()

    on_screen = {
        each.replace(".", " ") for each in re.findall(r"\.(d-[\w-]+(?:\.is-[\w-]+)?)", css)
    }

    assert on_screen - {"d-cable"} == set(STYLES) - {"is-later"}


def test_two_hundred_vms_need_little_markup():
    vms = tuple(
        a_vm(f"VM{gib}", count=n, memory_gib=gib, vcpus=2) for gib, n in ((4, 120), (8, 80))
    )
    plan = a_plan(*(a_node(f"HV{number}", memory_gib=512) for number in range(4)), vms=vms)

    assert len(page_svg(draw_cluster(plan))) < 25_000
