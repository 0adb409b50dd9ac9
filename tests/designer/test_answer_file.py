import json

import pytest

from planner.engine.designer.answering import derive
from planner.engine.designer.questions.answer_file import read_answers
from planner.engine.designer.questions.answers import default_answers
from planner.engine.designer.questions.question import AnswersError
from tests.sizing.answer_sets import DATA, SETS

ANSWERS = SETS["2022-known-server"]["answers"]


def read(**changes):
    return read_answers(json.dumps(ANSWERS | changes), DATA)


@pytest.mark.parametrize(
    ("typed", "title"), [("main cluster", "Main cluster"), ("iSCSI lab", "iSCSI lab"), ("", "")]
)
def test_title_after_the_client_starts_with_a_capital(typed, title):
    assert read(client=f"Fabrikam: {typed}").title == title


def test_smb_shares_are_not_named_like_cluster_shared_volumes():
    volumes = derive(read(storage="SMB, 30 TB")).storage.volumes

    assert volumes[0].name == "VMStore01"


def test_free_text_answers_are_parsed_into_fields():
    answers = read(client="Fabrikam: New cluster", growth="5 %")
    assert (answers.client, answers.title, answers.growth_percent) == (
        "Fabrikam",
        "New cluster",
        5,
    )
    assert (answers.windows_server, answers.edition) == ("2022", "standard")
    assert answers == answers.given(
        server_vendor="Lenovo",
        server_model="SR650 V3",
        processor="AMD EPYC 9124",
        sockets=2,
        cores_per_socket=16,
        memory_gib=512,
    )
    assert (answers.array_vendor, answers.array_model) == ("Dell", "PowerStore 500T")
    assert answers.usable_gib == pytest.approx(27_940, abs=1)
    assert answers.dns_servers == ("192.168.5.10", "192.168.5.11")
    assert (answers.subnet, answers.gateway, answers.vlan) == (
        "192.168.10.0/24",
        "192.168.10.254",
        20,
    )


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("4x25", [(25, "none")] * 4),
        ("2 × 25 Gbit/s,2 x 100 RoCEv2", [(25, "none")] * 2 + [(100, "roce_v2")] * 2),  # noqa: RUF001
        ("2 x 2.5; 1 x 10GbE iWARP", [(2.5, "none")] * 2 + [(10, "iwarp")]),
    ],
)
def test_nics_answer_accepts_common_notations(text, expected):
    assert list(read(nics=text).nics) == expected


def test_numbers_in_answers_accept_decimal_comma():
    answers = read(growth="7,5 %", vms="30 x 2/7,5/80,5; 1 x 4/16/1.200,5", nodes=3.0)
    assert (answers.growth_percent, answers.nodes) == (7.5, 3)
    assert [(vm.memory_gib, vm.disks[0].size_gib) for vm in answers.vms] == [
        (7.5, 80.5),
        (16, 1200.5),
    ]


@pytest.mark.parametrize(
    ("text", "terabytes"),
    [
        ("iSCSI, 1,5 TB", 1.5),
        ("iSCSI,1.5 TB usable", 1.5),
        ("iscsi, 1,200 TB", 1200),
        ("iSCSI; Dell ME5; 1.200,5 TB", 1200.5),
    ],
)
def test_storage_size_accepts_point_or_comma_separators(text, terabytes):
    assert read(storage=text).usable_gib == pytest.approx(terabytes * 1e12 / 2**30)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("10.9.0.0/24", (None, 0)),
        ("10.9.0.0 255.255.255.0, VLAN7", (None, 7)),
        ("10.9.0.0/24, untagged", (None, 0)),
        ("10.9.0.0/24 VLAN 7, Gateway 10.9.0.1", ("10.9.0.1", 7)),
    ],
)
def test_lan_answer_accepts_optional_gateway_and_vlan_in_any_order(text, expected):
    answers = read(lan=text)
    assert (answers.subnet, answers.gateway, answers.vlan) == ("10.9.0.0/24", *expected)


@pytest.mark.parametrize("text", ["2012 R2 Standard", "Windows Server 2012r2 standard edition"])
def test_windows_server_answer_accepts_common_spellings(text):
    answers = read(windows_server=text)
    assert (answers.windows_server, answers.edition) == ("2012r2", "standard")


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("2 x Intel Xeon Gold 6526Y (16 cores)", ("Intel Xeon Gold 6526Y", 2, 16)),
        ("Dell R660, 2x AMD EPYC 9124 16-Core Processor", ("AMD EPYC 9124", 2, 16)),
        ("Intel Xeon Gold 6526Y, 2 x 16 cores", ("Intel Xeon Gold 6526Y", 2, 16)),
        ("Intel Xeon Gold 6526Y (16 cores) 2.8 GHz", ("Intel Xeon Gold 6526Y 2.8 GHz", None, 16)),
        ("2 x Intel Xeon Gold 6526Y", ("Intel Xeon Gold 6526Y", 2, None)),
        ("dual Xeon 16C", ("Xeon", 2, 16)),
        ("single-socket EPYC 9354P 32C/64T", ("EPYC 9354P", 1, 32)),
        ("2 Xeon Gold 6430, 32C", ("Xeon Gold 6430", 2, 32)),
        ("Xeon 32C total", ("Xeon", None, None)),
        ("2x16c", (None, 2, 16)),
        ("2 x Xeon Platinum 8375C", ("Xeon Platinum 8375C", 2, None)),
        ("Quad-Core Xeon E5450", ("Xeon E5450", None, 4)),
        ("Intel Xeon Gold 6526Y", ("Intel Xeon Gold 6526Y", None, None)),
    ],
)
def test_server_answer_is_parsed_into_processor_sockets_and_cores(text, expected):
    server = read(server=text)
    assert (server.processor, server.sockets, server.cores_per_socket) == expected


@pytest.mark.parametrize(
    ("growth", "percent"), [(0.1, 10), ("0,15", 15), ("0.5 %", 0.5), (1, 1), (0, 0), ("10%", 10)]
)
def test_growth_answer_accepts_fraction_or_percentage(growth, percent):
    assert read(growth=growth).growth_percent == percent


@pytest.mark.parametrize(
    ("text", "example"),
    [
        ("S2D, 6 x 7.68 NVMe", "S2D, 40 TB"),
        ("FC, 40 tons", "FC, Dell PowerStore 500T, 40 TB"),
    ],
)
def test_unclear_storage_answer_is_refused_with_valid_example(text, example):
    with pytest.raises(AnswersError, match=f"as in “{example}”"):
        read(storage=text)
    read(storage=example)


@pytest.mark.parametrize("text", ["to be chosen", "", None])
def test_blank_or_to_be_chosen_server_answer_leaves_server_specification_unset(text):
    assert read(server=text) == read(server="")


@pytest.mark.parametrize(
    ("answer", "value"),
    [
        ("windows_server", "2023"),
        ("windows_server", "2022 home"),
        ("environment", "test"),
        ("nodes", "three"),
        ("nodes", [3]),
        ("server", "Lenovo SR650, 32 cores"),
        ("server", "2 x Intel Xeon (32 cores in all)"),
        ("nics", "4"),
        ("nics", "4 x 25 fast"),
        ("storage", "floppy"),
        ("storage", "iSCSI, 40 tons"),
        ("storage", "iSCSI, 1.200 TB"),
        ("server", "512 DIMMs"),
        ("vms", "30 machines"),
        ("vms", "file:nowhere.xlsx"),
        ("vms", "file:answer-sets.json"),
        ("lan", "10.20.10.0"),
        ("lan", "10.20.10.0/24, router 10.20.10.1"),
        ("layout", "team"),
        ("certification", "server fine"),
        ("certification", "NIC certified, checked on yesterday"),
        ("colour", "blue"),
    ],
)
def test_unparsable_answer_raises_error_naming_field(answer, value):
    with pytest.raises(AnswersError) as refused:
        derive(read(**{answer: value}))
    assert refused.value.field == answer


def test_empty_answer_file_gives_the_defaults():
    assert read_answers("{}", None) == default_answers()


def test_layout_controllers_and_certification_are_parsed():
    lookups = "server certified, NIC Intel E810 not certified, checked on 2026-03-01"

    answers = read(
        nics="3 x 10", layout="Team", storage="iSCSI, 1 controller", certification=lookups
    )

    known = {each.kind: each.result for each in answers.certifications}
    model = derive(answers).nodes[0].nics[0].model
    assert (answers.layout, answers.controllers, model) == ("team", 1, "Intel E810")
    assert (known["server"].status, known["nic"].status, known.get("array")) == (
        "certified",
        "not_certified",
        None,
    )
    assert known["nic"].checked_on == "2026-03-01"


@pytest.mark.parametrize("text", [b"{", b"[]", b"\xff", b"[" * 100_000])
def test_answer_file_without_json_object_is_refused(text):
    with pytest.raises(AnswersError, match="The file"):
        read_answers(text, DATA)


def test_answers_take_the_units_and_words_of_the_wizard():
    answers = read(
        vms="30 x 2/8 GB/1,5 TB; 2 VMs x 4 vCPUs/512 MB/80G",
        nodes="4 nodes",
        nics="2 x 10000 Mbit/s, 2 x 25 Gb/s RoCE",
        server="512 GByte",
        storage="iSCSI, 25G, 1 PiB",
    )

    sizes = [(vm.count, vm.vcpus, vm.memory_gib, vm.disks[0].size_gib) for vm in answers.vms]
    assert sizes == [(30, 2, 8, 1536), (2, 4, 0.5, 80)]
    assert [speed for speed, _ in answers.nics] == [10, 10, 25, 25]
    assert (answers.nodes, answers.memory_gib, answers.usable_gib) == (4, 512, 2**20)
    assert answers.warnings == ()


@pytest.mark.parametrize(
    ("key", "text", "named"),
    [
        ("nics", "4 x 10000", "800 Gbit/s"),
        ("vms", "1 x 99999/8/80", "2,048"),
        ("vms", "1 x 2/8/1,500", "1.5"),
        ("server", "2 x 999 cores", "288"),
        ("storage", "iSCSI, 20 PB", "10,000 TB"),
        ("storage", "iSCSI, 1,200 TB", "1.2 TB"),
        ("growth", 0.15, "0.15%"),
        ("domain", "10.0.0.5", "10.0.0.5"),
        ("domain", "DNS 224.0.0.1", "224.0.0.1"),
    ],
)
def test_value_that_the_wizard_refuses_loads_with_a_warning(key, text, named):
    answers = read(**{key: text})

    (warning,) = answers.warnings
    assert warning.place == key
    assert named in warning.message
    assert derive(answers).nodes


@pytest.mark.parametrize(
    ("vendor", "model"),
    [(None, "ProLiant DL380 Gen11"), (None, "PowerVault ME5024"), ("Dell EMC", "Unity 380")],
)
def test_only_a_known_vendor_is_split_from_the_model(vendor, model):
    name = f"{vendor or ''} {model}"

    answers = read(server=name, storage=f"iSCSI, {name}")

    assert (answers.server_vendor, answers.server_model) == (vendor, model)
    assert (answers.array_vendor, answers.array_model) == (vendor, model)
