import pytest

from planner.engine.core.workload.guest_os import GuestOs, is_linux, parse_guest_os


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Microsoft Windows Server 2008 R2 (64-bit)", ("windows_server", (6, 1))),
        ("Windows Server\u00ae 2008 Standard", ("windows_server", (6, 0))),
        ("Windows 2012 Server R2", ("windows_server", (6, 3))),
        ("Windows Server 2003 R2 SP2", ("windows_server", (5, 2))),
        ("Windows 2000", ("windows_server", (5, 0))),
        ("w2k8r2", ("windows_server", (6, 1))),
        ("WS2019", ("windows_server", (10, 0, 17763))),
        ("SQL Server 2012 on Windows Server 2016", ("windows_server", (10, 0, 14393))),
        ("Windows Server", ("windows_server", ())),
        ("Microsoft Windows Server 2016 or later (64-bit)", ("windows_server", ())),
        ("Windows Server 2003/2008", ("windows_server", ())),
        ("Windows Server, SQL Server 2012", ("windows_server", ())),
        ("Win Srv 2019", ("windows_server", (10, 0, 17763))),
        ("Microsoft Server Standard 2022", ("windows_server", (10, 0, 20348))),
        ("Server2003", ("windows_server", (5, 2))),
        ("Windows IoT Enterprise LTSC 2019", ("windows", ())),
        ("W11 24H2", ("windows", (10, 0, 22000))),
        ("Windows 8.1 Pro", ("windows", (6, 3))),
        ("Windows 10 Enterprise LTSC 2019", ("windows", (10, 0, 10240))),
        ("Win11", ("windows", (10, 0, 22000))),
        ("Windows NT4", ("windows", (4, 0))),
        ("Ubuntu Server 22.04", ("ubuntu", (22, 4))),
        ("Ubuntu Linux (64-bit)", ("ubuntu", ())),
        ("Kubuntu 24.04", ("ubuntu", (24, 4))),
        ("ubuntu2204", ("ubuntu", (2204,))),
        ("Debian GNU/Linux 10 (64-bit)", ("debian", (10,))),
        ("Debian12", ("debian", (12,))),
        ("OL8", ("oracle", (8,))),
        ("RHEL8.6", ("red_hat", (8, 6))),
        ("Rocky Linux 9", ("red_hat", (9,))),
        ("Oracle Linux 7 (64-bit)", ("oracle", (7,))),
        ("SLES 15 SP5", ("suse", (15,))),
        ("FreeBSD 13", ("other", ())),
        ("", ("other", ())),
    ],
)
def test_guest_os_text_is_parsed_into_family_and_version(text, expected):
    assert parse_guest_os(text) == GuestOs(*expected)


def test_32_bit_guest_os_is_detected():
    assert parse_guest_os("Windows 10 (32-bit)").is_32_bit
    assert not parse_guest_os("Windows 10 x86-64").is_32_bit


def test_guest_os_parser_tolerates_huge_numbers_and_non_ascii_digits():
    assert parse_guest_os("Ubuntu " + "9" * 5000).family == "ubuntu"
    assert parse_guest_os("Windows Server \u0662\u0660\u0661\u0669").version == ()


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Debian 12", True),
        ("Other 5.x or later Linux (64-bit)", True),
        ("VMware Photon OS", True),
        ("Windows 11 with Windows Subsystem for Linux", False),
        ("FreeBSD 14", False),
    ],
)
def test_is_linux_includes_distributions_without_a_family(text, expected):
    assert is_linux(text) is expected
