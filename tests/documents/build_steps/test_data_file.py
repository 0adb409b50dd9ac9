"""Tests for ``cluster.psd1``, the data file that passes plan values to the build scripts.

They check its contents, and that text in a plan cannot inject PowerShell code.
"""

import dataclasses
import functools
import typing

import pytest
import tree_sitter_powershell
from hypothesis import given, settings, strategies as st
from tree_sitter import Language, Parser

from planner.engine.core.plan import VERSIONS
from planner.engine.documents.build_steps.data_file import data_file, plan_data
from planner.engine.documents.build_steps.psd1 import Shown, is_unprintable, is_usable, write
from tests.documents.build_steps.plans import NAMES, of_version, read
from tests.documents.build_steps.powershell_tokens import (
    BLANKS,
    DASHES,
    DOUBLE_QUOTES,
    NEWLINES,
    SINGLE_QUOTES,
    powershell,
)

PARSER = Parser(Language(tree_sitter_powershell.language()))


@functools.cache
def free_texts(cls):
    """Return the names of a dataclass's free-text fields, which have no fixed format or choices.

    ``guest_os`` is excluded because Clusterwright derives a VM's required settings from that text,
    so changing it could change those settings.
    """
    hints = typing.get_type_hints(cls, include_extras=True)
    return {
        field.name
        for field in dataclasses.fields(cls)
        if field.init
        and field.name != "guest_os"
        and "str" in repr(hints[field.name])
        and not any(word in repr(hints[field.name]) for word in ("Literal", "Normalized"))
    }


def changed(part, change, *, free=False):
    """Return a copy of the plan object ``part`` with all free text passed through ``change``.

    Names and the references to them change in the same way, so references stay valid. In recursive
    calls, ``free`` says whether ``part`` is the value of a free-text field.
    """
    if isinstance(part, str):
        return change(part) if free else part
    if isinstance(part, tuple):
        return tuple(changed(each, change, free=free) for each in part)
    if not dataclasses.is_dataclass(part):
        return part
    texts = free_texts(type(part))
    values = {
        field.name: changed(getattr(part, field.name), change, free=field.name in texts)
        for field in dataclasses.fields(part)
        if field.init
    }
    return dataclasses.replace(part, **values)


def tokens_of(plan, text):
    """Append ``text`` to every free-text field of a plan, and return the tokens of its data file.

    Strings and ``$null`` both become the token ``"value"``, because the data file has ``$null`` in
    place of text that no cmdlet accepts. Newlines and semicolons are dropped, because they only
    separate values.

    If ``text`` is not allowed in a name, the plan's VMs are removed first, because the data file
    omits VMs with such names.
    """
    plan = plan if is_usable(text) else dataclasses.replace(plan, vms=())
    found = powershell(data_file(changed(plan, lambda old: f"x{old}x{text}")))
    return [
        "value" if token.text == "$null" or token.kind == "string" else (token.kind, token.text)
        for token in found
        if token.kind != "newline" and token.text != ";"
    ]


@functools.cache
def harmless(name, version, with_vms):
    plan = of_version(read(name), version)
    return tokens_of(plan if with_vms else dataclasses.replace(plan, vms=()), "x")


def assert_same(name, version, text):
    found = tokens_of(of_version(read(name), version), text)

    assert found == harmless(name, version, is_usable(text))


SIGNS = (
    SINGLE_QUOTES
    + DOUBLE_QUOTES
    + DASHES
    + NEWLINES
    + BLANKS
    + "`$();|&%<>^!{}[]@#,\\*?=+.~\0\u202e\u200b\uff02\ufeffa"
)
HOSTILE = (
    "'; Remove-Item C:\\ -Recurse; '",
    "\u2019; calc #",
    "$(calc)",
    "`'",
    "\u201d; calc; \u201c",
    "\r\n'@\ncalc",
    "\u2028calc",
    "<# #> calc",
    "'); calc; @('",
    "} ; calc ; @{",
    "\0",
)


@settings(max_examples=25)
@given(st.text(SIGNS, min_size=1, max_size=12))
def test_special_characters_do_not_change_data_file_token_structure(text):
    assert_same("article-3nic-iscsi", "2012r2", text)


@pytest.mark.sampled(1)
@pytest.mark.parametrize(("name", "version"), [*zip(NAMES, VERSIONS * 2, strict=False)])
def test_injection_attempts_do_not_change_data_file_token_structure(name, version):
    for text in HOSTILE:
        assert_same(name, version, text)


@given(st.text(st.sampled_from(SINGLE_QUOTES + ";$ a"), max_size=9))
def test_quoted_powershell_string_unescapes_to_original_text(text):
    written = write(text)

    assert (written[0], written[-1]) == ("'", "'")
    inner = written[1:-1]
    for quote in SINGLE_QUOTES:
        inner = inner.replace(quote * 2, quote)
    assert inner == text or any(quote * 2 in text for quote in SINGLE_QUOTES)


@pytest.mark.parametrize("name", NAMES)
def test_data_file_parses_as_valid_powershell(name):
    assert not PARSER.parse(data_file(read(name)).encode()).root_node.has_error


@pytest.mark.parametrize("character", [*'*?[]"`', "\n", "\u202e"])
def test_name_with_wildcard_or_unsafe_character_is_written_as_null(character):
    assert write(f"VM{character}") == "$null"
    assert write(Shown(f"VM{character}")) == (
        "'VM?'" if is_unprintable(character) else f"'VM{character}'"
    )


def test_vm_with_wildcard_in_name_is_listed_for_manual_creation():
    plan = read("article-3nic-iscsi")
    odd = dataclasses.replace(plan.vms[0], name="SQL [old]")

    data = plan_data(dataclasses.replace(plan, vms=(odd, *plan.vms[1:])))

    assert data["ByHand"] == [Shown("SQL [old]")]
    assert "SQL [old]" not in str(data["VirtualMachines"])


def test_node_data_contains_planned_addresses_and_iscsi_sessions():
    data = plan_data(read("iscsi-6node-2022"))

    node = data["Nodes"][1]
    assert node["Name"] == "CHV-N02"
    assert node["Addresses"][3] == {
        "Network": "iSCSI-A",
        "Adapter": "iSCSI-A",
        "IPAddress": "10.20.21.22",
        "Mtu": 9000,
        "WithoutSmb": True,
    }
    assert node["Temporary"] == {
        "Network": "Management",
        "Adapter": "SET-1",
        "IPAddress": "10.20.10.22",
        "Over": "VSW-Prod",
        "Temporary": True,
        "VlanId": 110,
    }
    assert [(s["Initiator"], s["Portal"]) for s in node["Sessions"]] == [
        ("10.20.21.22", "10.20.21.101"),
        ("10.20.21.22", "10.20.21.102"),
        ("10.20.22.22", "10.20.22.101"),
        ("10.20.22.22", "10.20.22.102"),
    ]


def test_unset_plan_value_is_written_as_null():
    data = plan_data(read("half-done-2019"))

    assert [each["IPAddress"] for each in data["Nodes"][0]["Addresses"]] == ["192.168.50.11", None]
    assert None in [each["MemoryGB"] for each in data["VirtualMachines"]]
    assert write({"MemoryGB": None}) == "@{ MemoryGB = $null }"


def test_identical_vms_share_one_data_file_entry():
    vms = plan_data(read("iscsi-6node-2022"))["VirtualMachines"]

    assert vms[-1]["Names"] == ["DEV04", "DEV08"]
    assert (vms[-1]["MinimumGB"], vms[-1]["MaximumGB"]) == (4, 16)
    assert vms[-1]["Folder"] == r"C:\ClusterStorage\CSV04\VMs"
