"""Tests that every word of an answer is understood, harmless or quoted in a message."""

import json
from random import Random

import pytest

from planner.engine.core.hardware.known_hardware.processors import find_processor
from planner.engine.core.text.quantities import GIB_PER_TB
from planner.engine.designer.answering import answers_of
from planner.engine.designer.questions.answer_file import read_answers
from planner.engine.designer.questions.answers import default_answers
from planner.engine.designer.questions.cards import Card
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.quick_start import derive_with_warnings, quick_start
from planner.engine.rules import check

SERVERS = """DL380 Gen11, HPE ProLiant DL360 Gen10 Plus, HPE DL385 Gen10 Plus v2, HP DL380p G8,
HPE DL380 Gen10 8SFF, HPE Synergy 480 Gen10, Dell PowerEdge R740xd2, Dell R760xs, Dell AX-750,
PowerEdge MX750c, Dell XR4520c, Lenovo ThinkSystem SR650 V3, ThinkAgile MX3530-F, IBM x3650 M4,
Cisco UCS C240 M7, Cisco UCS X210c M6, UCSC-C220-M5SX, Fujitsu PRIMERGY RX2540 M7, Oracle X8-2,
Supermicro SYS-121C-TN10R, Supermicro AS-2025HS-TNR, Supermicro X10SDV-8C-TLN4F, DataON S2D-5224,
Huawei FusionServer 2288H V5, ASUS RS720-E11-RS12U"""
ARRAYS = """PowerStore 500T, Dell PowerStore 1200T, Dell PowerVault ME5024, Dell EMC Unity XT 380F,
Dell SCv3020, EqualLogic PS6210X, HPE MSA 2060 16Gb FC SFF, HPE MSA 2062 10GbE iSCSI, HPE 3PAR 8200,
3PAR StoreServ 7200c, HPE Alletra MP B10000, Nimble HF20, NetApp AFF C250, NetApp E2812,
Pure FlashArray//X20 R4, IBM FlashSystem 5200, Lenovo DE4000H 2U24, Fujitsu ETERNUS DX200 S5,
Hitachi VSP G350, Synology RS3621xs+, QNAP ES1686dc, Seagate Exos X 2U12, TrueNAS X10"""
PROCESSORS = """Intel Xeon Gold 6338T, Xeon Platinum 8375C, Intel Xeon E-2388G, Intel Xeon 6 6740E,
Intel Xeon Platinum 8480+, Intel Xeon Max 9462, Xeon X5670, AMD EPYC 9684X, AMD EPYC 72F3,
4th Gen Intel Xeon Silver 4410Y, Intel(R) Xeon(R) CPU E5-2680 v4 @ 2.40GHz"""
CARDS = "X710-DA2, Intel E810-XXVDA4, Mellanox ConnectX-6 Lx, Broadcom 57414, Chelsio T6225-CR"


def listed(names):
    return [name.strip() for name in names.split(",")]


def read(**answers):
    return read_answers(json.dumps(answers), None)


def plan_and_warnings(**texts):
    plan, warnings = derive_with_warnings(read(**texts))
    return plan, " ".join(warnings)


@pytest.mark.parametrize("name", listed(SERVERS))
def test_server_model_is_kept_without_a_warning(name):
    answers = read(server=name)

    assert f"{answers.server_vendor or ''} {answers.server_model}".strip() == name
    assert not answers.warnings


@pytest.mark.parametrize("name", listed(ARRAYS))
def test_array_model_is_kept_without_a_warning(name):
    answers = read(storage=f"{'iSCSI' if 'iSCSI' in name else 'FC'}, {name}")

    assert f"{answers.array_vendor or ''} {answers.array_model}".strip() == name
    assert not answers.warnings


@pytest.mark.parametrize("name", listed(PROCESSORS))
def test_processor_model_is_kept_without_a_warning(name):
    answers = read(server=f"2 x {name}")

    assert (answers, answers.warnings) == (default_answers(processor=name, sockets=2), ())


@pytest.mark.parametrize("name", listed(CARDS))
def test_card_model_is_kept_without_a_warning(name):
    answers = read(cards=[f"{name}: 2 x 25"])

    assert (answers.cards, answers.warnings) == ((Card(name, 2, 25),), ())


@pytest.mark.parametrize(
    ("key", "quoted", "plain"),
    [
        ("server", "HPE DL360 2x12 cores 192GB", "HPE DL360, 2 x 12 cores, 192 GB"),
        (
            "server",
            "R660 with 2xXeon 6430 (32C/64T) and 8 x 64GB DDR5-4800 RDIMM",
            "R660, Xeon 6430, 2 x 32 cores, 512 GB",
        ),
        (
            "server",
            "Xeon 4309Y, 8C/16T, 10.4GT/s, 12M Cache, Turbo, HT (105W) DDR4-2666",
            "Xeon 4309Y (8 cores)",
        ),
        ("storage", "FC, HPE MSA 2060 (9 TB)", "FC, HPE MSA 2060, 9 TB"),
        ("storage", "Shared SAS 20 TB", "SAS, 20 TB"),
        ("storage", "SMB 3", "SMB"),
        ("storage", "SMB 3 TB", "SMB, 3 TB"),
        ("storage", "S2D, 6x12TB 7.2K, 2-way mirror", "S2D, 6 x 12 TB HDD, two-way mirror"),
        ("nics", "2 x 1000BASE-T, dual-port 25G SFP28 (RoCE v2)", "2 x 1, 2 x 25 RoCE"),
        (
            "cards",
            ["Slot 1: 2 x 25", "2 x 10", {"LOM": "2 x 1"}],
            {"Slot 1": "2 x 25", "Card 2": "2 x 10", "LOM": "2 x 1"},
        ),
        (
            "vms",
            "1,000 x 1/1/1; Web: 1,200 x 2/4/80,100 x 1/2/3",
            "1000 x 1/1/1; Web: 1200 x 2/4/80; 100 x 1/2/3",
        ),
        ("node_names", "N08-10", "N08, N09, N10"),
        ("node_names", "N08 - N10", "N08, N09, N10"),
        ("node_names", "N08 - N09 - N10", "N08, N09, N10"),
        ("node_names", "n1.Fabrikam.com", "n1"),
        ("organizational_unit", "Hosts", "OU=Hosts,DC=fabrikam,DC=com"),
        ("organizational_unit", "OU=Hosts", "OU=Hosts,DC=fabrikam,DC=com"),
        ("organizational_unit", "Computers", "CN=Computers,DC=fabrikam,DC=com"),
        (
            "organizational_unit",
            "fabrikam.com/Rome, IT/Hosts",
            r"OU=Hosts,OU=Rome\, IT,DC=fabrikam,DC=com",
        ),
    ],
)
def test_quoted_spelling_gives_the_answers_of_the_plain_one(key, quoted, plain):
    common = {"nodes": 3, "domain": "fabrikam.com"}

    answers = read(**common, **{key: quoted})

    assert answers == read(**common, **{key: plain})
    assert not answers.warnings


@pytest.mark.parametrize(
    ("key", "text", "quote", "values"),
    [
        (
            "server",
            "1 x EPYC 9254, 2 x Intel X710",
            "2 x Intel X710",
            {"sockets": 1, "processor": "EPYC 9254"},
        ),
        ("server", "256 GB, 960 GB", "960 GB", {"memory_gib": 256}),
        ("server", "R660 256GB 2x480GB SSD", "2x480GB SSD", {"memory_gib": 256}),
        ("server", "R660 256GB per CPU", "per CPU", {"memory_gib": None}),
        ("server", "R660, 2x480GB", "2x480GB", {"memory_gib": None}),
        ("server", "Xeon 6430 x 2 256GB", "x 2", {"memory_gib": None}),
        ("server", "Xeon eight-core", "eight-core", {"cores_per_socket": None}),
        ("storage", "iSCSI, ME5024 20-40 TB", "20-40 TB", {"usable_gib": None}),
        ("storage", "iSCSI, redundant", "redundant", {"controllers": None}),
        ("server", "R660 32 cores", "32 cores", {"cores_per_socket": None}),
        ("server", "Xeon 32C total", "32C total", {"cores_per_socket": None}),
        ("storage", "iSCSI, ME5024 (40 TB raw)", "raw", {"usable_gib": None}),
        ("storage", "iSCSI, 12 x 4 TB", "12 x 4 TB", {"drives": None}),
        ("storage", "iSCSI, no switch redundancy", "redundancy", {"storage_cabling": None}),
        ("storage", "iSCSI, 2-way mirror", "2-way mirror", {"array_model": None}),
        ("storage", "S2D, all-flash", "all-flash", {"array_model": None}),
        ("storage", "S2D, 6 x 4 TB SATA", "SATA", {"drive_media": "ssd"}),
        ("nodes", "4 (per site)", "per site", {"nodes": 4}),
        ("nodes", "5 each,about", "each", {"nodes": 5}),
        ("server", "0 GB, 256 GB", "0 GB", {"memory_gib": 256}),
        ("lan", "VLAN 20, untagged", "untagged", {"vlan": 20}),
        ("lan", "VLAN 20, VLAN 30", "20", {"vlan": 30}),
        ("node_names", "R01-40", "R01-40", {"node_names": ("R01-40",)}),
        ("organizational_unit", "Hosts", "Hosts", {"organizational_unit": "Hosts"}),
    ],
)
def test_unread_words_are_quoted_in_a_warning(key, text, quote, values):
    answers = read(**{key: text})

    (warning,) = answers.warnings
    assert (warning.place, quote in warning.message) == (key, True)
    assert {name: getattr(answers, name) for name in values} == values


@pytest.mark.slow
@pytest.mark.parametrize(
    ("texts", "quote", "values"),
    [
        (
            {"node_names": "N1, n1.b.example"},
            "N1, n1.b.example",
            {"node_names": ("N1",), "nodes": 2},
        ),
        ({"node_names": "N1 - N8", "nodes": 2}, "N1 - N8", {"node_names": ("N1", "N2")}),
        ({"node_names": "N01 - N99"}, "N01 - N99", {"node_names": ("N01",), "nodes": 3}),
        (
            {"storage": "FC, MSA 2060 single controller, standby"},
            "single controller",
            {"standby": True},
        ),
        ({"storage": "FC, 3 fabrics, 1 fabric"}, "FC, 3 fabrics, 1 fabric", {"fabrics": 1}),
        ({"storage": "SMB, no switch"}, "no switch", {"storage": "smb"}),
        ({"storage": "iSCSI, no switch, one subnet"}, "no switch", {"single_subnet": True}),
        (
            {"storage": "FC, no switch", "storage_cabling": "switches"},
            "no switch",
            {"storage_cabling": None},
        ),
    ],
)
def test_reading_that_gives_no_plan_falls_back_with_a_warning(texts, quote, values):
    plan, (warning,) = derive_with_warnings(read(**texts))

    assert f"“{quote}” could not be used as written." in warning
    assert {name: getattr(answers_of(plan), name) for name in values} == values


@pytest.mark.parametrize(
    ("texts", "field"),
    [
        ({"node_names": "N1, n1"}, "node_names"),
        ({"storage": "FC, 1 controller, standby"}, "standby"),
        ({"storage": "SMB, no switch", "storage_cabling": "direct"}, "storage_cabling"),
        ({"node_names": "N1 - N3", "domain": "-"}, "domain"),
    ],
)
def test_plain_contradiction_is_refused(texts, field):
    with pytest.raises(AnswersError) as refusal:
        plan_and_warnings(**texts)

    assert refusal.value.field == field


@pytest.mark.parametrize("words", ["no switch", "(without a switch)", "no SAN switches"])
def test_storage_without_a_switch_is_cabled_directly(words):
    direct_plan, _ = plan_and_warnings(storage="FC, MSA 2060, direct")

    assert plan_and_warnings(storage=f"FC, MSA 2060 {words}") == (direct_plan, "")


def test_drives_keep_their_bus():
    plan, warnings = plan_and_warnings(storage="S2D, 8 x 4 TB SATA HDD, 2 x 960 GB SATA SSD cache")

    assert [(drive.media, drive.bus) for drive in plan.nodes[-1].drives] == [
        ("hdd", "sata"),
        ("ssd", "sata"),
    ]
    assert not warnings


def storage_ports(third, fourth):
    return {"NIC1, NIC2": "management, VMs", "NIC3": third, "NIC4": fourth}


@pytest.mark.parametrize(
    ("fourth", "others"),
    [("iSCSI A", {}), ("iSCSI", {"switches": 4}), ("iscsi-a", {"storage_cabling": "direct"})],
)
def test_port_joins_the_iscsi_network_that_it_names(fourth, others):
    usual_plan, _ = plan_and_warnings(ports=storage_ports("iSCSI", "iSCSI"), **others)

    plan, warnings = plan_and_warnings(ports=storage_ports("iSCSI B", fourth), **others)

    for node in plan.nodes:
        networks = {interface.via: interface.network[:7] for interface in node.interfaces}
        assert (networks["NIC3"], networks["NIC4"]) == ("iSCSI-B", "iSCSI-A")
    assert not warnings
    assert len(check(plan).findings) == len(check(usual_plan).findings)


def test_port_on_another_iscsi_network_is_reported():
    _, warnings = plan_and_warnings(ports=storage_ports("iSCSI A", "iSCSI A"))

    assert "NIC4 is on iSCSI-B instead of “iSCSI A”" in warnings


def test_addresses_that_wrap_around_are_reported():
    assert not plan_and_warnings(lan="10.4.0.0/25, first node .124")[1]
    assert "after 10.4.0.125, so HV03" in plan_and_warnings(lan="10.4.0.0/25, first node .125")[1]


def test_each_vlan_for_vms_gets_a_network():
    plan, _ = plan_and_warnings(networks={"VMs": "VLAN 40, 50 and 60"})

    assert [network.vlan for network in plan.networks_for("vm")] == [40, 50, 60]


def shuffled(rng, *spellings):
    """Write one spelling of each detail, in any order, with any separators and brackets."""
    text = ""
    for choices in rng.sample(spellings, len(spellings)):
        separator = rng.choice([", ", "; ", " ", " / ", " - ", " | ", " + ", " with ", "\n"])
        detail = rng.choice(["{}", "{}", "{}", "({})", "[{}]"]).format(rng.choice(choices))
        text += separator + detail if text else detail
    return text


def a_server(rng):
    sockets, cores, module = rng.choice([1, 2, 4]), rng.choice([8, 24]), rng.choice([16, 48, 64])
    memory, name = 16 * module, rng.choice(listed(PROCESSORS))
    if known := find_processor(name):
        cores = known.cores
    text = shuffled(
        rng,
        listed(SERVERS),
        [
            f"{sockets}x{cores} cores",
            f"{sockets} * {cores}C/{2 * cores}T",
            f"{sockets} sockets {cores} cores each",
            f"{sockets}x {name} ({cores}-core)",
            f"{name} {cores}C x{sockets}",
            f"{cores} cores x {sockets}",
            f"CPUs: {sockets} cores: {cores}",
        ],
        [
            f"{memory}GB",
            f"{memory:,} GiB RAM",
            f"RAM: {memory} GB DDR5",
            f"16x{module}GB",
            f"{module} GB x 16",
            f"{memory}G",
            f"{memory * 1024} MB",
            f"{memory} GB (16 x {module} GB)",
            f"{memory} gigabytes",
        ],
    )
    return {"server": text}, {"sockets": sockets, "cores_per_socket": cores, "memory_gib": memory}


def an_array(rng):
    size = rng.choice([4, 38.4, 120])
    text = shuffled(
        rng,
        listed(ARRAYS),
        [
            f"{size}TB",
            f"{size} TB usable",
            f"usable {size} tb",
            f"{size} T",
            f"{size} To".replace(".", ","),
            f"{size * 1000:.0f} GB",
        ],
        ["1 controller", "single-controller", "one controller", "1x controller", "controllers: 1"],
    )
    return {"storage": f"iSCSI, {text}"}, {
        "usable_gib": pytest.approx(size * GIB_PER_TB),
        "controllers": 1,
    }


def a_card(rng):
    ports, speed = rng.choice([2, 4]), rng.choice([10, 25, 100])
    text = shuffled(
        rng,
        [
            f"{ports}x{speed}G",
            f"{ports}-port {speed} GbE SFP28",
            f"{ports} x {speed}GBASE-SR",
            f"{ports} * {speed}000 Mbit/s",
            f"{speed}G x {ports}",
        ],
        ["RoCE", "RoCE v2", "RDMA rocev2"],
    )
    return {"cards": {"OCP": text}}, {"cards": (Card("OCP", ports, speed, "roce_v2"),)}


@pytest.mark.slow
@pytest.mark.parametrize("write", [a_server, an_array, a_card])
def test_any_spelling_gives_the_same_hardware_or_a_message(write):
    rng = Random(1)  # noqa: S311 - no secret
    understood = 0
    for _ in range(1500):
        texts, hardware = write(rng)
        try:
            answers = read(**texts)
        except AnswersError:
            continue
        if not answers.warnings:
            assert {name: getattr(answers, name) for name in hardware} == hardware, texts
            understood += 1
    assert understood > 200  # A reader that refuses everything must not pass.


def test_server_without_processors_is_refused_with_the_value_to_correct():
    with pytest.raises(AnswersError, match="Enter a number of sockets greater than 0"):
        quick_start({"server": "0 x 8 cores, 2 x Intel E810"})
