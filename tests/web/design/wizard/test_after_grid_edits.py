"""Tests that the design keeps following a plan that is edited in both the grids and the wizard."""

import pytest
from django.urls import reverse

from planner.engine.analysis.several_clusters import addresses_used_twice
from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import Level, check
from planner.models import Plan as PlanRow
from planner.services.offers.options import add_option
from planner.services.releases import release_plan
from tests.support.pages import form_data
from tests.support.stored import now
from tests.web.design.pages import Page, browser_of, open_step, skip_next_page, step_after, visit
from tests.web.design.workload.importing import bring_in, upload

NODES, VMS = "servers/nodes", "requirements/vms"
MORE_VMS = {"vms-0-count": "50"}


def open_grid(web, row, tab):
    """Open a grid, and return a function that saves it with some cells changed.

    With ``follow``, that function returns the page that is shown next.
    """
    url = f"/plans/{row.code}/{tab}/"
    shown = form_data(web.get(url))

    def save(cells, *, is_saved=True, follow=False):
        response = web.post(url, shown | cells, follow=follow)
        if not follow:
            return skip_next_page(web, response)
        assert bool(response.redirect_chain) is is_saved
        return Page(web, response)

    save.cell_with = lambda value: next(name for name in shown if shown[name] == [value])
    return save


def memory(row):
    return [node.memory_gib for node in now(row).nodes]


def lan_addresses(row):
    return [node.interfaces[0].address for node in now(row).nodes]


def faults(row, *accepted):
    findings = check(now(row), stage="proposal").findings
    return {each.rule.id for each in findings if each.level not in (Level.ADVICE, *accepted)}


def message(page):
    return " ".join(page.texts("//*[@class='messages']//p"))


def test_addresses_avoid_the_dns_servers_as_in_an_unedited_plan(web, row):
    open_grid(web, row, NODES)({"nodes-1-memory_gib": "512"})

    open_step(web, row, "addresses").save(
        subnet="192.168.1.0/24", dns_servers="192.168.1.10, 192.168.1.11"
    )

    assert lan_addresses(row) == ["192.168.1.12", "192.168.1.13", "192.168.1.14"]
    assert now(row).cluster.addresses[0].address == "192.168.1.15"
    assert not faults(row)


def test_import_replaces_the_example_vms_and_the_storage_follows(web, row):
    lines = (f"SRV{number},4,16,{500 + 10 * number}" for number in range(47))

    bring_in(web, upload(web, row, rows="\n".join(["Name,vCPUs,Memory (GiB),Disks (GiB)", *lines])))

    plan = now(row)
    assert sum(vm.count for vm in plan.vms) == 47
    assert plan.storage.arrays[0].usable_gib > 1.33 * sum(vm.disks[0].size_gib for vm in plan.vms)
    assert "vms/SRV1/memory_gib" not in assumed_places(plan)
    assert not faults(row)


def test_new_node_continues_the_addresses_and_the_review_lists_networks_and_ports(web, publish):
    row = publish(quick_start({"nodes": 4, "storage": "FC"}))
    save = open_grid(web, row, "networks/interfaces")
    save({save.cell_with(f"10.0.0.{11 + n}"): f"10.0.0.{51 + n}" for n in range(4)})

    review = open_step(web, row).submit(nodes_other="5", storage="iscsi")
    review.leave("Apply")

    assert lan_addresses(row) == [f"10.0.0.{51 + n}" for n in range(5)]
    assert review.texts("//h2[.='Design']/../p") == [
        "Add the network iSCSI-A on VLAN 12 (10.0.12.0/24).",
        "Add the network iSCSI-B on VLAN 13 (10.0.13.0/24).",
        "Move NIC3 from Converged-Team to iSCSI-A.",
        "Move NIC4 from Converged-Team to iSCSI-B.",
    ]


def test_cables_of_a_removed_switch_move_to_free_ports_of_the_other(web, row):
    open_grid(web, row, "networks/switches")({"switches-1-gone": "1", "take-references": "1"})

    ends = {(nic.switch, nic.switch_port) for node in now(row).nodes for nic in node.nics}
    assert ends == {("LAN-A", str(number)) for number in range(1, 13)}
    assert {port.switch for port in now(row).storage.arrays[0].ports} == {"LAN-A"}


def test_first_answers_need_no_review_after_an_edit_in_a_grid(web, row):
    open_grid(web, row, NODES)({"nodes-1-memory_gib": "512"})

    page = open_step(web, row, "storage").continue_to("networking", storage="fibre_channel")

    assert page.submit(card_1_ports="4").step == step_after("networking")
    assert memory(row)[1] == 512


def test_dns_servers_reach_the_lan_after_an_edit_in_a_grid(web, row):
    open_grid(web, row, NODES)({"nodes-1-memory_gib": "512"})

    open_step(web, row, "addresses").save(dns_servers="10.9.9.9")

    assert now(row).networks[0].dns_servers == now(row).directory.dns_servers == ("10.9.9.9",)


def test_failure_analysis_of_the_default_plan_has_nothing_unknown(web, row):
    page = visit(web, reverse("plan-failures", args=[row.code]))

    assert "HV01" in page.text
    assert "Unknown" not in page.text


def test_copied_node_avoids_the_addresses_of_the_other_cluster(web, store):
    first, second = store(quick_start({})), store(quick_start({"lan": "10.0.0.0/24, VLAN 50"}))
    save = open_grid(web, second, "networks/interfaces")
    save({save.cell_with("10.0.0.11"): "10.0.0.14"})
    PlanRow.objects.filter(pk=first.pk).update(cluster="First")
    first.project.add_plan(second, cluster="Second")

    open_grid(web, first, NODES)(
        {"like": "nodes", "like-nodes-of": "HV03", "like-nodes-count": "1"}
    )

    assert lan_addresses(first)[3] not in lan_addresses(second)
    assert addresses_used_twice([now(first), now(second)]) == ()


def test_other_options_are_resized_for_a_workload_that_was_changed_in_the_grid(web, row, alice):
    option = add_option(row=row, by=alice)

    open_grid(web, row, VMS)(MORE_VMS)

    assert memory(option) == memory(row) == [512] * 3
    assert not faults(option)


def test_save_says_what_followed_and_undo_takes_all_of_it_back(web, row):
    page = open_grid(web, row, VMS)(MORE_VMS, follow=True)
    assert "Memory per node went from 384 to 512 GiB." in message(page)

    web.post(reverse("plan-undo", args=[row.code]), {"version": 2})

    assert now(row) == quick_start({})


def test_cleared_cell_gets_its_suggestion_back(web, row):
    open_grid(web, row, NODES)({"nodes-1-memory_gib": "1024"})

    open_grid(web, row, NODES)({"nodes-1-memory_gib": ""})

    assert now(row) == quick_start({})


@pytest.mark.parametrize(
    ("answer", "step", "typed"),
    [
        ({"nodes": 5}, "nodes", {"suggest_nodes": "on"}),
        ({"domain": "ad.contoso.com"}, "addresses", {"domain": ""}),
        ({"storage": "iSCSI, 70 TB"}, "storage", {"capacity": ""}),
    ],
)
def test_answer_can_be_handed_back_in_the_wizard(web, store, answer, step, typed):
    row = store(quick_start({"storage": "iSCSI"} | answer))

    open_step(web, row, step).save(**typed)

    assert now(row) == quick_start({"storage": "iSCSI"})


def test_cleared_card_speed_is_suggested_again(web, store):
    row = store(quick_start({"nics": "4 x 10"}))

    open_step(web, row, "networking").save(card_1_speed="", card_2_speed="")

    assert [nic.speed_gbps for nic in now(row).nodes[0].nics] == [25] * 4
    assert now(row).assumed == quick_start({}).assumed


def test_published_plan_offers_what_would_follow(web, row, alice):
    release_plan(row=row, by=alice, status="approval")

    review = open_grid(web, row, VMS)(MORE_VMS, follow=True).follow("Review suggested changes")
    assert (now(row).vms[0].count, memory(row)) == (50, [384] * 3)
    web.post(review.url, {"version": 1})
    assert memory(row) == [384] * 3
    web.post(review.url, {"version": 2})

    assert memory(row) == [512] * 3
    assert "nodes/HV01/memory_gib" in assumed_places(now(row))


def test_published_option_is_not_resized_from_the_wizard_of_another(web, row, alice):
    option = add_option(row=row, by=alice)
    release_plan(row=row, by=alice, status="approval")
    step = open_step(web, option, "workload")

    step.save(**{name: "50" for name, value in step.answers.items() if value == "30"})

    assert (now(row).vms[0].count, memory(row), memory(option)) == (50, [384] * 3, [512] * 3)
    assert PlanRow.objects.get(pk=row.pk).held_since


@pytest.mark.parametrize("typed", [512, 1024])
def test_typed_value_wins_over_one_that_followed_a_colleagues_edit(web, row, bob, typed):
    save = open_grid(web, row, NODES)
    open_grid(browser_of(bob), row, VMS)(MORE_VMS)

    save({"nodes-1-memory_gib": str(typed)})

    assert (now(row).vms[0].count, memory(row)) == (50, [512, typed, 512])
    assert "nodes/HV02/memory_gib" not in assumed_places(now(row))


def test_two_workload_edits_are_merged_and_designed_together(web, row, bob):
    save = open_grid(web, row, VMS)
    open_grid(browser_of(bob), row, VMS)(MORE_VMS)

    save({"vms-1-count": "20"})

    assert ([vm.count for vm in now(row).vms], memory(row)) == ([50, 20, 2], [768] * 3)
    assert assumed_places(now(row)).keys().isdisjoint({"vms/Small/count", "vms/Medium/count"})


def test_node_that_only_followed_a_colleagues_edit_is_removed_without_a_conflict(web, row, bob):
    save = open_grid(web, row, NODES)
    open_grid(browser_of(bob), row, VMS)(MORE_VMS)

    save({"nodes-2-gone": "1"})

    assert memory(row) == [1024] * 2


def test_two_typed_values_still_conflict(web, row, bob):
    save = open_grid(web, row, NODES)
    open_grid(browser_of(bob), row, NODES)({"nodes-1-memory_gib": "512"})

    page = save({"nodes-1-memory_gib": "1024"}, is_saved=False, follow=True)

    assert len(page.tree.xpath("//input[starts-with(@name, 'choice:')][@value='mine']")) == 1


def test_suggested_changes_add_up_until_they_are_applied_or_declined(web, row, alice):
    release_plan(row=row, by=alice, status="approval")
    open_grid(web, row, VMS)(MORE_VMS)
    open_grid(web, row, "networks/networks")({"networks-0-subnet": "10.7.0.0/24"})
    overview = reverse("plan", args=[row.code])

    review = visit(web, overview).follow("Review suggested changes")
    assert {"512 GiB", "10.7.0.1"} <= set(review.texts("//td/strong"))
    web.post(review.url, {"version": 3, "keep": ""})

    assert (memory(row)[0], lan_addresses(row)[0]) == (384, "10.0.0.11")
    overview_text = web.get(overview).text
    assert review.path not in overview_text
    assert "Suggested changes applied" not in overview_text
    assert row.revisions.count() == 3


@pytest.mark.parametrize("removed", [{}, {"nodes-2-gone": "1"}])
def test_node_that_is_added_with_only_a_name_is_like_the_others(web, row, removed):
    open_grid(web, row, NODES)({"nodes-total": "4", "nodes-3-name": "HV09", **removed})

    assert len(set(memory(row))) == 1
    assert "nodes/HV09/memory_gib" in assumed_places(now(row))
    assert not faults(row)


def test_removing_the_same_nics_in_the_grid_gives_the_layout_of_the_wizard(web, row):
    gone = {f"nics-{number}-gone": "1" for number in (3, 7, 11)}

    open_grid(web, row, "networks/nics")({**gone, "take-references": "1"})

    assert now(row).nodes == quick_start({"nics": "3 x 25"}).nodes


def test_cables_of_a_colleagues_new_node_leave_a_removed_switch(web, row, bob):
    save = open_grid(web, row, "networks/switches")
    open_step(browser_of(bob), row, "nodes").save(nodes="4")

    save({"switches-1-gone": "1", "take-references": "1"})

    assert [nic.switch for node in now(row).nodes for nic in node.nics] == ["LAN-A"] * 16


def test_edit_reaches_a_node_that_a_colleague_renamed(web, row, bob):
    save = open_grid(web, row, NODES)
    open_grid(browser_of(bob), row, NODES)({"nodes-0-name": "FAB01"})

    page = save({"nodes-0-memory_gib": "1024"}, follow=True)

    assert (now(row).nodes[0].name, memory(row)[0]) == ("FAB01", 1024)
    assert "Accepted findings" not in message(page)
