"""Tests for grouping a plan's assumed (unconfirmed) values by topic and summarizing each topic."""

from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.designer import topic_values as values
from planner.engine.designer.changes.running_cluster import OWNED_FIELDS
from planner.engine.designer.reasons import REASONS
from planner.engine.designer.topics import TOPICS, assumed_topics, topic_of
from planner.engine.schema import Assumption, Cluster, Mpio, Quorum, Storage, Witness
from tests.support.builders import (
    EXAMPLES,
    a_network,
    a_nic,
    a_node,
    a_plan,
    a_switch,
    a_vm,
    a_volume,
    an_array,
)

FIELDS = (
    "edition",
    "switches/*/rack",
    "nodes/*/memory_gib",
    "nodes/*/nics/*/card",
    "host/firewall",
)


def a_sized_plan(**more):
    nodes = [a_node(name, memory_gib=384, sockets=2, cores_per_socket=12) for name in ("A", "B")]
    return a_plan(*nodes, edition="datacenter", switches=(a_switch(rack="R1"),), **more)


def assumed(plan, *entries):
    """Return a copy of the plan with the given fields marked as assumed (not yet confirmed).

    Each entry is a tuple of the field path, the category ("client", "order" or "design") and the
    reason for the assumption.
    """
    found = tuple(Assumption(field=f, sort=sort, reason=reason) for f, sort, reason in entries)
    return replace(plan, assumed=found)


def test_plan_without_assumptions_has_no_topics():
    assert assumed_topics(a_sized_plan()) == ()


def test_topic_lists_paths_of_all_assumed_values():
    plan = assumed(a_sized_plan(), ("nodes/*/memory_gib", "order", "Restarts all VMs"))

    (memory,) = assumed_topics(plan)

    assert memory.topic.title == "Memory"
    assert memory.value == "384\u202fGiB per node"
    assert memory.places == ("nodes/A/memory_gib", "nodes/B/memory_gib")


def test_group_of_assumed_values_shows_reason_of_its_most_significant_assumption():
    plan = assumed(
        a_plan(vms=(), capacity=replace(a_plan().capacity, growth_percent=33)),
        ("capacity/volume_free_percent", "design", "Room to repair"),
        ("capacity/growth_percent", "design", "Lasts three years"),
    )

    (growth,) = assumed_topics(plan)

    assert growth.reason == REASONS["capacity/growth_percent"].text
    assert len(growth.places) == 2


@pytest.mark.parametrize("sort", ["client", "order", "design"])
@pytest.mark.parametrize("name", ["iscsi-6node-2022", "s2d-4node-2022", "half-done-2019"])
def test_every_assumption_belongs_to_exactly_one_topic(name, sort):
    example = plan_json.loads((EXAMPLES / f"{name}.json").read_bytes())
    fields = {
        *FIELDS,
        *("title", "notes", "cluster/name", "quorum/witness/type", "storage/volumes/*/size_gib"),
        *("live_migration/performance", "vms/*/guest_os", "operations/updating", "networks/*/vlan"),
    }
    plan = assumed(example, *((field, sort, None) for field in sorted(fields)))

    topics = assumed_topics(plan)

    places = [place for topic in topics for place in topic.places]
    assert sorted(places) == sorted(assumed_places(plan))
    assert all(topic.value for topic in topics)
    assert assumed_topics(confirm(plan, places)) == ()


def test_topic_slugs_are_unique():
    slugs = [topic.slug for topic in TOPICS]

    assert len(set(slugs)) == len(slugs)


@pytest.mark.parametrize("topic", [topic for topic in TOPICS if topic.value], ids=lambda t: t.slug)
def test_every_topic_has_summary_text_for_empty_plan(topic):
    assert topic.value(a_plan())
    assert topic.value(a_plan(a_node()))


@pytest.mark.parametrize(
    ("subnets", "expected"),
    [
        (("10.0.1.0/24", "10.0.2.0/24", "10.0.3.0/24"), "10.0.1.0/24 to 10.0.3.0/24"),
        (("10.0.1.0/24", "10.0.9.0/24"), "10.0.1.0/24 and 10.0.9.0/24"),
        (("10.0.1.0/24", "10.0.2.0/25"), "10.0.1.0/24 and 10.0.2.0/25"),
    ],
)
def test_only_adjacent_subnets_are_shown_as_range(subnets, expected):
    networks = tuple(a_network(f"N{index}", subnet=each) for index, each in enumerate(subnets))

    assert values.vlans_and_subnets(a_plan(networks=networks)) == expected


def test_disk_witness_summary_names_storage_array():
    storage = Storage(arrays=(an_array(),), volumes=(a_volume("W", array="SAN01"),))
    quorum = Quorum(witness=Witness(type="disk", volume="W"))

    assert values.witness(a_plan(storage=storage, quorum=quorum)) == "Disk witness on SAN01"


def test_nic_summary_lists_each_distinct_node_configuration():
    one = a_node("A", nics=(a_nic(speed_gbps=25), a_nic("NIC2", speed_gbps=25)))
    other = a_node("B", nics=(a_nic(speed_gbps=10),))

    text = values.nics(a_plan(one, other))

    assert text == "2 \u00d7 25\u202fGbit/s and 1 \u00d7 10\u202fGbit/s per node"


def test_storage_access_and_cluster_summaries_show_plan_values():
    mpio = Mpio(enabled=True, dsm="microsoft", policy="Round Robin")

    storage = Storage(mpio=mpio, arrays=(an_array(chap="one_way"),))

    assert values.storage_access(a_plan(storage=storage)) == (
        "Microsoft DSM, Round Robin, one-way CHAP"
    )
    assert values.cluster(a_plan(cluster=Cluster(name="HV-CL01"))) == "HV-CL01"


def test_every_quick_start_assumption_has_specific_topic():
    """No value that the quick start assumes may be grouped under a catch-all topic.

    The catch-all topics are only for manually created plans.
    """
    found = {
        topic_of(Assumption(field=f, sort=r.sort))
        for f, r in REASONS.items()
        if f not in OWNED_FIELDS
    }

    assert [topic.title for topic in found if topic.value is None] == []
    assert {topic for topic in TOPICS if topic.value} == found


@pytest.mark.parametrize(("installed", "value"), [(True, "Installed"), (False, "Not installed")])
def test_mpio_assumption_gets_separate_topic(installed, value):
    plan = a_plan(storage=Storage(type="iscsi", mpio=Mpio(enabled=installed)))

    (topic,) = assumed_topics(assumed(plan, ("storage/mpio/enabled", "design", "Uses LUNs")))

    assert (topic.topic.title, topic.value) == ("MPIO", value)


def test_vms_have_no_generation_before_windows_server_2012_r2():
    assumed = (Assumption(field="vms/*/generation", sort="client"),)
    plan = a_plan(windows_server="2012r2", vms=(a_vm(generation=1),), assumed=assumed)

    assert values.guests(plan).endswith("eneration 1")
    assert "eneration" not in values.guests(replace(plan, windows_server="2012"))
