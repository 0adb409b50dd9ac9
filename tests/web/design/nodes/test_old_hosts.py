"""The hosts that run a migration's VMs today, on the Nodes step and in answer files."""

import json
from dataclasses import replace

import pytest

from planner.engine.designer.answering import derive
from planner.engine.designer.questions.answer_file import read_answers
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import MigrationChoices, OldHost, Processor
from planner.web.design.nodes.host_table import MAX_ROWS
from tests.support.exports import rvtools, vm_row
from tests.support.stored import now
from tests.web.design.pages import open_step

MIGRATION = {"scenario": "hyper_v_migration"}
OAK = OldHost(
    name="OAK",
    model="Dell PowerEdge R650",
    windows_server="2012r2",
    processor=Processor(vendor="intel", model="Xeon Silver 4310", sockets=2),
    memory_gib=256,
    in_domain=False,
)
DESCRIPTION = "Dell PowerEdge R650, 2 x Xeon Silver 4310, 256 GB"


def with_hosts(*hosts, scenario="hyper_v_migration"):
    migration = MigrationChoices(hosts=hosts, rollback_days=3)
    return replace(quick_start({"scenario": scenario}), migration=migration)


def test_answer_file_describes_hosts():
    oak = {"name": "OAK", "server": DESCRIPTION, "windows_server": "2012 R2", "in_domain": False}
    hosts = [oak, {"name": "HV8 to HV10"}, "AMD"]

    plan = quick_start({**MIGRATION, "hosts": hosts, "owned": "servers"})

    first, *others = plan.migration.hosts
    assert first == OAK
    assert [host.name for host in others] == ["HV8", "HV9", "HV10", "Host 1"]
    assert others[-1].processor == Processor(vendor="amd")
    assert quick_start(MIGRATION).migration.hosts == ()


@pytest.mark.slow
@pytest.mark.usefixtures("vm_lists_here")
def test_export_gives_the_hosts_unless_the_answer_file_does(tmp_path):
    (tmp_path / "vms.xlsx").write_bytes(rvtools([vm_row("web")]))

    def migration(**answers):
        text = json.dumps({"vms": "file:vms.xlsx", **answers})
        return derive(read_answers(text, tmp_path)).migration

    assert migration().hosts == migration(scenario="new_cluster").hosts != ()
    assert migration(hosts=[{"name": "OAK"}]).hosts == (OldHost(name="OAK"),)
    assert migration(scenario="existing_cluster") is None


@pytest.mark.parametrize(
    ("answers", "message"),
    [
        ({"hosts": [{"name": "A"}, {"name": "a"}]}, "Host 2: a is listed twice"),
        ({"hosts": [{"name": "HV3 to HV1"}]}, "is not a range"),
        ({"hosts": [{"rack": True}]}, "Host 1: The key “rack”"),
        ({"hosts": [{"windows_server": 2018}]}, "Host 1: “2018”"),
        ({"hosts": [{"in_domain": "perhaps"}]}, "Use yes or no"),
        ({"hosts": [{"server": ["Intel"]}]}, "Host 1: The value must be"),
        ({"hosts": [{"name": "A1-A999, B1-B999, C1-C999"}]}, "at most 2,000"),
        ({"hosts": ["Intel"], "scenario": "existing_cluster"}, "only to a migration"),
    ],
)
def test_answer_file_explains_invalid_hosts(answers, message):
    with pytest.raises(AnswersError, match=message) as raised:
        quick_start(MIGRATION | answers)

    assert raised.value.field == next(iter(answers))


@pytest.mark.django_db
class TestNodesStep:
    @pytest.mark.parametrize(
        "cells",
        [
            {"host_1_product": DESCRIPTION},
            {
                "host_1_product": OAK.model,
                "host_1_processor": "2 x Xeon Silver 4310",
                "host_1_memory": "256",
            },
        ],
    )
    def test_hosts_are_saved_without_changing_the_nodes(self, web, store, cells):
        plan = quick_start(MIGRATION)
        row = store(plan)

        open_step(web, row, "nodes").save(
            host_1_names="OAK, ELM", host_1_version="2012r2", host_1_domain="no", **cells
        )

        assert now(row).migration.hosts == (OAK, replace(OAK, name="ELM"))
        assert (now(row).nodes, now(row).assumed) == (plan.nodes, plan.assumed)

    def test_only_migrations_are_asked(self, web, row):
        assert "host_rows" not in open_step(web, row, "nodes").values

    def test_every_answer_is_optional(self, web, store):
        row = store(with_hosts())

        open_step(web, row, "nodes").save(host_1_version="2016")
        assert now(row).migration.hosts == (OldHost(name="Host 1", windows_server="2016"),)

        open_step(web, row, "nodes").save(host_1_names="", host_1_version="")
        assert now(row).migration == MigrationChoices(rollback_days=3)

    def test_like_hosts_share_a_row_and_keep_their_exact_values(self, web, store):
        processor = Processor(model="Intel(R) Xeon(R) CPU @ 2.10GHz", threads_per_core=2)
        hosts = [
            OldHost(name=f"esx{n:02}.example.com", processor=processor, memory_gib=511.6 + n / 1000)
            for n in range(1, 41)
        ]
        row = store(with_hosts(*hosts, scenario="vmware_migration"))
        page = open_step(web, row, "nodes")
        assert page.values["host_1_names"] == "esx01.example.com to esx40.example.com"
        assert not {"host_2_names", "host_1_version"} & page.values.keys()

        page.save(host_1_names="esx02.example.com to esx40.example.com", host_1_product="R740")

        assert now(row).migration.hosts == tuple(replace(host, model="R740") for host in hosts[1:])

    def test_hosts_beyond_the_table_are_kept(self, web, store):
        hosts = [OldHost(name=f"H{n}", memory_gib=64 + n) for n in range(MAX_ROWS + 2)]
        row = store(with_hosts(*hosts))

        open_step(web, row, "nodes").submit("Remove host 1").save()

        assert now(row).migration.hosts == tuple(hosts[1:])

    @pytest.mark.parametrize(
        ("name", "text"), [("host_2_names", "oak"), ("host_2_processor", "32 cores in total")]
    )
    def test_invalid_cell_keeps_its_text(self, web, store, name, text):
        page = open_step(web, store(with_hosts(OAK)), "nodes").submit("Add a different host")

        page = page.submit(**{name: text})

        assert (list(page.errors), page.values[name]) == ([name], text)

    def test_rows_say_why_their_vms_must_stop(self, web, store):
        row = store(quick_start({**MIGRATION, "server": "AMD", "hosts": ["AMD", "Intel"]}))

        page = open_step(web, row, "nodes").type(host_1_names="OLD1 to OLD4")

        assert page.texts("//*[@id='host_1_note' or @id='host_2_note']") == [
            "This row describes 4 hosts.",
            "A running VM cannot move between Intel and AMD processors.",
        ]

    def test_step_warns_at_once_if_the_build_would_erase_a_host(self, web, store):
        page = open_step(web, store(quick_start({**MIGRATION, "node_names": "OAK, ELM"})), "nodes")

        assert "erase" not in page.checks[0][1]
        assert "erase" in page.type(host_1_names="OAK").checks[0][1]

    def test_exported_processor_can_be_corrected(self, web, store):
        model = "Intel(R) Xeon(R) CPU E5-2680 0 @ 2.70GHz"
        processor = Processor(vendor="intel", model=model, sockets=2, cores_per_socket=8)
        row = store(with_hosts(replace(OAK, processor=processor)))
        page = open_step(web, row, "nodes")

        page.save(host_1_processor=page.values["host_1_processor"].replace("2 x", "1 x"))

        assert now(row).migration.hosts[0].processor == replace(processor, sockets=1)


@pytest.mark.parametrize(
    "names", ["HV01-03", "HV01-03, HV05", "HV01+02", "HV01/02", "3", "3 hosts", "Hyper-V Host 1"]
)
def test_doubtful_names_are_refused_in_the_form_and_get_a_warning_in_a_file(web, store, names):
    step = open_step(web, store(with_hosts(OAK)), "nodes")
    answers = read_answers(json.dumps({**MIGRATION, "hosts": [{"name": names}]}), None)

    assert list(step.submit(host_1_names=names).errors) == ["host_1_names"]
    assert answers.hosts
    assert answers.warnings


def test_stored_or_quoted_name_is_not_questioned(web, store):
    row = store(with_hosts(replace(OAK, name="3")))

    open_step(web, row, "nodes").save(host_1_names="3, ELM")
    assert [host.name for host in now(row).migration.hosts] == ["3", "ELM"]

    open_step(web, row, "nodes").save(host_1_names='"HV01-03"')
    assert [host.name for host in now(row).migration.hosts] == ["HV01-03"]


@pytest.mark.parametrize(
    "text", ["24 cores", "24C", "Xeon, 24 cores", "Intel, 24 cores", "12 CPUs x Xeon Silver 4208"]
)
def test_cores_that_may_be_a_total_are_refused(web, store, text):
    step = open_step(web, store(with_hosts(OAK)), "nodes")

    assert list(step.submit(host_1_processor=text).errors) == ["host_1_processor"]


@pytest.mark.parametrize(("count", "sockets"), [(16, 2), (8, 1), (4, 4)])
def test_esxi_counts_cores_as_cpus(web, store, count, sockets):
    text = f"{count} CPUs x Intel(R) Xeon(R) Silver 4208 CPU @ 2.10GHz"
    row = store(with_hosts(OAK))

    open_step(web, row, "nodes").save(host_1_processor=text)

    for plan in (now(row), quick_start({**MIGRATION, "hosts": [{"server": f"{text}, 256 GB"}]})):
        processor = plan.migration.hosts[0].processor
        assert (processor.sockets, processor.model[:5]) == (sockets, "Intel")
