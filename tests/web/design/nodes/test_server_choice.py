"""Tests for the page that compares servers by price and creates the nodes."""

from dataclasses import replace

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from planner.engine.core.price_list import ListedPrice
from planner.engine.importers.server_list import ServerOffer
from planner.engine.importers.vms.inventory import Inventory, SourceUse, SourceVm
from planner.engine.rules import check
from planner.models import ListPrice, Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.workload.moves import change_settings, stored_move
from planner.web.design.nodes.failure_chart import fitting_names
from tests.support.builders import a_network, a_node, a_plan, a_vm
from tests.support.pages import form_data, markup, tab_url
from tests.support.previews import confirm
from tests.support.vm_imports import add_export

pytestmark = pytest.mark.django_db
SMALL = {"name_1": "Small", "cores_1": "32", "memory_1": "256", "price_1": "10000"}
USUAL = {"growth": "20", "failures": "1", "ratio": "4", "version": "1"}
LIST = b"Name,Cores,Memory GB,Price\nLarge,64,1024,USD 30000\nTiny,8,16,900\n"


@pytest.fixture
def row(team, alice):
    vms = a_vm("SQL", count=40, vcpus=4, memory_gib=16, guest_os="Windows Server 2022")
    plan = a_plan(vms=(vms, a_vm("Unsized")))
    capacity = replace(plan.capacity, growth_percent=20, vcpus_per_core_limit=4)
    return create_plan(team=team, plan=replace(plan, capacity=capacity), by=alice)


def address(row, name="plan-servers-choice"):
    return reverse(name, args=[row.code])


def stored(row):
    return snapshot(PlanRow.objects.get(pk=row.pk))


def test_best_server_choice_shows_cost_limiting_resource_and_failover(web, row):
    """Memory needs 3.3 nodes (768 GiB with growth at 229.4 GiB each), and CPU needs only 1.5.

    The CPU figure is 192 vCPUs at 128 per node. With one node down, each node runs 10 VMs, or 12
    with growth, so Datacenter is the cheaper edition.
    """
    page = web.post(address(row), SMALL, follow=True)

    (best,) = page.context["choices"]
    assert (best.choice.nodes, best.limited_by) == (5, "Memory")
    assert (best.choice.servers_cost, best.choice.licenses_cost) == (50_000, 5 * 2 * 6771)
    assert best.outcome[0] == "pass"
    assert [each.down for each in best.failures] == ["HV01", "HV02", "HV03", "HV04", "HV05"]
    assert sum(len(each.restarts.restarted) for each in best.failures) == 40
    assert "5 servers can run all 40 VMs with one server down" in markup(page)
    assert "not set: Unsized" in page.text
    assert PlanRow.objects.get(pk=row.pk).version == 1


def test_uploaded_price_list_is_used_and_kept_in_form(web, row):
    sent = {**SMALL, "file": SimpleUploadedFile("s.csv", LIST)}
    page = confirm(web, web.post(address(row), sent))

    assert [each.choice.server.name for each in page.context["choices"]] == ["Large", "Small"]
    (tiny,) = page.context["found"].others
    assert tiny.why.startswith("Does not fit: the largest VM needs 16 GiB")
    again = web.post(address(row), form_data(page, "servers"), follow=True)
    first, second = (each.context["choices"] for each in (page, again))
    assert [each.choice.total for each in first] == [each.choice.total for each in second]


def test_skipped_price_list_rows_are_reported(web, row):
    listed = LIST + b"Later,64,1024,on request\nTotal,72,1040,30900\n"
    preview = web.post(address(row), {"file": SimpleUploadedFile("s.csv", listed)})

    assert "Row 4, column Price:" in preview.text
    assert "is a row of totals. This row was skipped." in preview.text
    page = confirm(web, preview)
    assert [each.choice.server.name for each in page.context["choices"]] == ["Large"]


def test_team_price_list_provides_server_choices_automatically(web, row, team):
    """Configurations of the same server model are labeled with their cores and memory.

    Totals are shown in the currency of the server prices.
    """
    for position, (cores, memory_gib, cents) in enumerate(
        [(32, 256, 1_000_000), (64, 1024, 3_000_000)]
    ):
        price = ListedPrice(
            kind="server",
            name="Dell R760",
            cores=cores,
            memory_gib=memory_gib,
            cents=cents,
            currency="EUR",
        )
        values = {name: getattr(price, name) for name in ListedPrice.__dataclass_fields__}
        ListPrice.objects.create(team=team, position=position, **values)

    page = web.get(address(row))

    names = [each.choice.server.name for each in page.context["choices"]]
    assert names == ["Dell R760, 32 cores, 256 GiB", "Dell R760, 64 cores, 1,024 GiB"]
    assert "EUR 50,000" in page.text
    web.post(address(row, "plan-servers-create"), {"version": 1, "server": names[0]})
    assert {node.model for node in stored(row).nodes} == {"Dell R760"}


def test_sizing_assumptions_are_loaded_from_and_saved_to_plan(web, row):
    fields = form_data(web.get(address(row)), "inputs")
    assert [fields[name] for name in USUAL] == [["20"], ["1"], ["4"], ["1"]]

    pools = {"database": "sql*", "storage": "iscsi"}
    page = web.post(address(row), {**USUAL, "growth": "50", **pools}, follow=True)

    plan = stored(row)
    assert (plan.capacity.growth_percent, plan.storage.type) == (50, "iscsi")
    assert plan.capacity.vcpus_per_core_limit == 2
    assert form_data(page, "inputs")["ratio"] == ["4"]


def test_license_cost_is_left_out_when_no_license_price_is_in_currency_of_server_price(web, row):
    page = web.post(address(row), {**SMALL, "price_1": "EUR 10000"}, follow=True)

    assert "excluding Windows Server licenses. Enter the license price below" in page.text
    assert "Not priced in EUR" in page.text


def test_windows_server_edition_without_price_is_marked_as_not_compared(web, row, team):
    name = "Windows Server Datacenter"
    listed = {"kind": "licences", "name": name, "cents": 592_000, "currency": "EUR"}
    ListPrice.objects.create(team=team, position=0, **listed)

    page = web.post(address(row), {**SMALL, "price_1": "EUR 10000"}, follow=True)

    assert "Not compared (no price in EUR" in page.text


@pytest.mark.parametrize(
    ("typed", "field", "message"),
    [
        ({"cores_1": ""}, "cores_1", "Cores cannot be empty. Enter a number."),
        ({"memory_1": "much"}, "memory_1", "“much” must be a number"),
        ({"rows": "Name,Cores\nA,1"}, "rows", "Memory GB and Price columns are missing"),
        (
            {"rows": "Name,Cores,Memory GB,Price\nsmall,8,64,9000"},
            "name_1",
            "already contains a server with this name",
        ),
        ({"standard": "1000"}, "datacenter", "both editions"),
        (
            dict.fromkeys(SMALL, ""),
            "file",
            "Select a price list file, or enter at least one server.",
        ),
    ],
)
def test_invalid_server_input_shows_field_error_and_stays_in_form(web, row, typed, field, message):
    sent = {**SMALL, **typed}

    page = web.post(address(row), sent)

    assert message in str(page.context["form"].errors[field])
    shown = form_data(page, "servers")
    assert {name: "\n".join(shown[name][0].split()) for name in sent} == {
        name: "\n".join(text.split()) for name, text in sent.items()
    }
    assert stored_move(row).settings.servers == ()


@pytest.mark.parametrize(
    ("typed", "message"),
    [
        ({"growth": "-5"}, "Growth reserve (%) must be"),
        ({"failures": "1.5"}, "whole number"),
        ({"ratio": "0"}, "must be greater than 0"),
    ],
)
def test_invalid_sizing_assumptions_are_rejected(web, row, typed, message):
    page = web.post(address(row), {**USUAL, "storage": "iscsi", **typed})

    (field,) = typed
    assert message in str(page.context["sizing"].errors[field])
    assert PlanRow.objects.get(pk=row.pk).version == 1


def test_choosing_server_creates_complete_plan_without_blockers(web, row):
    web.post(address(row), SMALL)

    answer = web.post(address(row, "plan-servers-create"), {"version": "1", "server": "Small"})

    assert answer.url == address(row, "plan-servers")
    plan = stored(row)
    assert [(node.name, node.processor.cores, node.memory_gib) for node in plan.nodes] == [
        (f"HV0{number}", 32, 256) for number in range(1, 6)
    ]
    assert (plan.title, plan.capacity.growth_percent) == (row.title, 20)
    assert [vm.name for vm in plan.vms if not vm.name.startswith("SQL")] == ["Unsized"]
    assert check(plan, stage="proposal").verdict != "not_buildable"
    to_ask = {each.field for each in plan.assumed if each.sort == "client"}
    assert {"directory/domain", "networks/*/subnet", "storage/type"} <= to_ask


def test_second_cluster_of_project_numbers_its_names_and_ip_addresses_after_first_clusters(
    web, row, team, alice
):
    other = create_plan(team=team, plan=stored(row), by=alice)
    PlanRow.objects.filter(pk=row.pk).update(cluster="Production")
    row.project.add_plan(other, cluster="DMZ")
    for each in (row, other):
        web.post(address(each), SMALL)
        web.post(address(each, "plan-servers-create"), {"version": "1", "server": "Small"})

    plan = stored(other)

    assert [node.name for node in plan.nodes] == ["HV06", "HV07", "HV08", "HV09", "HV10"]
    assert (plan.cluster.name, plan.cluster.addresses[0].address) == ("HV-CL02", "10.0.0.16")
    assert "Duplicates found" not in web.get(reverse("plan", args=[row.code])).text


def test_choosing_server_adds_only_nodes_when_plan_has_networks(web, team, alice):
    lan = a_network("LAN")
    plan = a_plan(networks=(lan,), vms=(a_vm(vcpus=2, memory_gib=8),))
    row = create_plan(team=team, plan=plan, by=alice)
    web.post(address(row), SMALL)

    answer = web.post(address(row, "plan-servers-create"), {"version": "1", "server": "Small"})

    assert answer.url == address(row, "plan-networks")
    assert (len(stored(row).nodes), stored(row).networks) == (2, (lan,))


def test_too_small_subnet_shows_error_and_creates_no_nodes(web, row):
    web.post(address(row), SMALL)
    sent = {"version": "1", "server": "Small", "subnet": "10.0.0.0/31"}

    page = web.post(address(row, "plan-servers-create"), sent, follow=True)

    assert "10.0.0.0/31 is too small" in page.text
    assert stored(row).nodes == ()


def test_choosing_server_never_overwrites_existing_nodes(web, team, alice):
    plan = a_plan(a_node("HV01", memory_gib=64), vms=(a_vm(vcpus=2, memory_gib=8),))
    row = create_plan(team=team, plan=plan, by=alice)
    page = web.post(address(row), SMALL, follow=True)
    assert 'form="create"' not in page.text

    sent = {"version": "1", "server": "Small"}
    answer = web.post(address(row, "plan-servers-create"), sent, follow=True)

    assert "the plan already has nodes" in answer.text
    assert stored(row).nodes == plan.nodes


def test_servers_page_links_to_find_servers_page(web, row):
    assert (
        f'href="{address(row)}">Compare server prices</a>'
        in web.get(tab_url(row.code, "nodes")).text
    )


@pytest.mark.parametrize(
    ("names", "room", "labels"),
    [
        (("CHV-N01", "CHV-N02", "CHV-N10"), 80, ("CHV-N01", "CHV-N02", "CHV-N10")),
        (("CHV-N01", "CHV-N02", "CHV-N10"), 50, ("01", "02", "10")),
        (("alexandria", "bologna"), 50, ("", "")),
    ],
)
def test_bar_chart_labels_are_shortened_or_dropped_to_fit(names, room, labels):
    assert tuple(fitting_names(names, room)) == labels


def test_cpu_can_be_sized_by_measured_peak_use(web, team, alice):
    """The VMs have 160 vCPUs, and use was measured for 80 of them.

    At a peak of 35%, the measured vCPUs need 80 x 0.35 / 0.7 = 40 cores, and the others need 80 / 4
    = 20. That gives 160 / 60 = 2.66 vCPUs per core, so a 16-core server runs 42.6 vCPUs. The
    cluster therefore needs 4 nodes plus a spare instead of 3 plus a spare. Memory stays at 640 GiB.
    """
    use = SourceUse(peak_cpu_percent=35, peak_memory_gib=8)
    app = SourceVm(row=2, name="APP", count=20, vcpus=4, memory_gib=16, guest_os="Debian", use=use)
    other = replace(app, row=3, name="DB", count=10, vcpus=8, memory_gib=32, use=None)
    row = create_plan(team=team, plan=a_plan(), by=alice)
    add_export(row=row, by=alice, inventory=Inventory("List", (app, other)), file_name="a")

    def sized_by(basis):
        version = PlanRow.objects.get(pk=row.pk).version
        sent = {**USUAL, "growth": "0", "storage": "iscsi", "basis": basis, "version": version}
        return web.post(address(row), sent, follow=True)

    web.post(address(row), {"name_1": "S", "cores_1": "16", "memory_1": "512", "price_1": "9"})

    by_size, by_peak = sized_by("allocated"), sized_by("peak")

    assert [page.context["choices"][0].choice.nodes for page in (by_size, by_peak)] == [4, 5]
    assert stored(row).capacity.vcpus_per_core_limit == 2.66
    assert by_peak.context["sizing"]["basis"].value() == "peak"
    assert by_peak.context["sizing"]["ratio"].value() == "4"
    rows = [(each.title, each.choice.nodes) for each in by_peak.context["by_use"]]
    assert rows == [("Allocated size", 4), ("Peak utilization", 5)]
    assert "20 of 30" in by_peak.text
    assert by_peak.context["overview"].work.memory_gib == 640

    more = Inventory("List", (app, other, replace(app, row=4, name="NEW")))
    add_export(row=PlanRow.objects.get(pk=row.pk), by=alice, inventory=more, file_name="b")
    assert web.get(address(row)).context["sizing"]["basis"].value() == "peak"


def test_memory_growth_can_differ_from_general_growth(web, row):
    web.post(address(row), {**USUAL, "storage": "iscsi", "growth_memory": "50"})

    policy = stored(row).capacity
    assert (policy.growth_percent, policy.growth) == (20, (20, 50, 20))
    page = web.get(address(row))
    assert page.context["sizing"]["growth_memory"].value() == "50"


def test_nodes_are_created_from_a_server_that_was_stored_with_a_line_break(web, row):
    server = ServerOffer(name="Tower\nlarge", cores=32, memory_gib=256, price=9000)
    change_settings(row, lambda now: replace(now, servers=(server,)))

    web.post(address(row, "plan-servers-create"), {"version": "1", "server": "Tower\r\nlarge"})

    assert {node.model for node in stored(row).nodes} == {"Tower large"}


def test_pasted_price_list_is_saved_only_after_its_preview(web, row):
    preview = web.post(address(row), {**SMALL, "rows": LIST.decode().replace(",", "\t")})

    assert stored_move(row).settings.servers == ()
    confirm(web, preview)
    assert [each.name for each in stored_move(row).settings.servers] == ["Large", "Tiny", "Small"]
