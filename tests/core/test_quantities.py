"""Tests for the readers that the wizard, the grids and answer files share."""

import pytest

from planner.engine.core.text import quantities as q
from planner.engine.core.text.amounts import AmbiguousError

IN_TB = q.in_terabytes(q.CAPACITY)


@pytest.mark.parametrize(
    ("quantity", "texts", "value"),
    [
        (IN_TB, "40|40 tb|40T|40000 GB|0.04 PB|40 TB usable", 37_252.9),
        (IN_TB, "40 TiB|40960 GiB", 40_960),
        (IN_TB, "500 GB|0,5", 465.66),
        (q.in_terabytes(q.DRIVE_SIZE), "1,920|1920 GB", 1788.14),
        (q.SPEED, "10G|10 Gbit/s|10GbE|10 gig|10000 Mbps", 10),
        (q.SPEED, "10GBase-T|10G SFP+|10 GbE (RJ45)|10000BASE-T", 10),
        (q.CORES, "12C/24T|12 cores, 24 threads|12 cores per socket|12 (each)", 12),
        (q.NODE_MEMORY, "12 x 32 GB|32GB x 12|384 GB DDR5|384 GB (12 x 32 GB RDIMM) per node", 384),
        (q.VM_COUNT, "30 VMs|30vm|30 virtual machines|30x", 30),
        (q.NODES, "4 nodes|4 Hosts", 4),
        (q.CORES, "16 cores|16C|16-core", 16),
        (q.FAILURES, "2 node failures|N+2", 2),
        (q.VLAN, "VLAN 10|vlan10|VLAN ID 10|VLAN-10", 10),
        (q.VLAN, "untagged|None|0", 0),
        (q.NODE_MEMORY, "1,024|1.024|1 024|1 TB|1,024 GB RAM", 1024),
        (q.VM_DISK, "1,5 TB|1 536", 1536),
        (q.TOTAL_DISK, "6 TB|6 TiB|6144 GB|6144", 6144),
        (q.GROWTH, "15|+15 %|15% per year", 15),
        (q.GROWTH, "0.15%", 0.15),
        (q.VCPUS_PER_CORE, "4:1|4 : 1|4 vCPUs per core", 4),
    ],
)
def test_spellings_of_a_quantity_give_the_same_value(quantity, texts, value):
    read = {text: quantity.read(text) for text in texts.split("|")}

    assert read == pytest.approx(dict.fromkeys(read, value), abs=0.01)


@pytest.mark.parametrize(
    ("quantity", "text", "meanings"),
    [
        (q.GROWTH, "0.15", [15, 0.15]),
        (q.GROWTH, "0,075", [7.5, 0.075]),
        (q.VM_MEMORY, "1,500", [1500, 1.5]),
        (q.VM_DISK, "100,000", [100_000, 100]),
    ],
)
def test_ambiguous_value_offers_spellings_that_are_accepted(quantity, text, meanings):
    with pytest.raises(AmbiguousError) as asked:
        quantity.read(text)

    assert list(map(quantity.read, asked.value.spellings)) == meanings


@pytest.mark.parametrize(
    ("quantity", "text"),
    [
        (q.VM_DISK, "60 100"),
        (q.VM_DISK, "80 200 GB"),
        (q.VM_DISK, "60 + 80"),
        (q.VM_MEMORY, "64 128"),
        (q.VM_COUNT, "10 200"),
        (q.VLAN, "1,100"),
        (q.NODE_MEMORY, "512 GB (8 x 32 GB)"),
    ],
)
def test_several_values_are_not_joined_into_one(quantity, text):
    with pytest.raises(q.SeveralValuesError):
        quantity.read(text)


@pytest.mark.parametrize(
    ("quantity", "text"),
    [
        (q.NODES, "30 VMs"),
        (q.VM_COUNT, "2 VMs 100"),
        (q.SPEED, "10 GB/s"),
        (q.VM_DISK, ";"),
        (q.GROWTH, "2% per month"),
    ],
)
def test_text_of_another_kind_is_refused(quantity, text):
    with pytest.raises(ValueError, match="must be"):
        quantity.read(text)


@pytest.mark.parametrize(
    ("quantity", "text", "words"),
    [
        (IN_TB, "60 TB raw", "raw"),
        (q.VLAN, "30 (native)", "native"),
        (q.CORES, "32 (in total)", "in total"),
        (q.NODE_MEMORY, "128 GB per CPU", "per CPU"),
        (q.NODE_MEMORY, "8 x 16 GB DDR4 per CPU", "per CPU"),
        (q.TOTAL_MEMORY, "16 GB each", "each"),
    ],
)
def test_words_that_may_change_a_value_are_quoted(quantity, text, words):
    with pytest.raises(q.UnreadWordsError, match=f"“{words}”"):
        quantity.read(text)
