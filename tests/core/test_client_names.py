"""Tests for matching client names and for replacing them in object names and text."""

import re

import pytest

from planner.engine.core.editing.plan_templates import client_name_pattern, for_other_clients
from planner.engine.core.text.client_names import (
    normalize_client_name,
    same_client,
    spelling_pattern,
)
from planner.engine.schema import Vm
from planner.services.clients.redaction import client_pattern
from tests.support.builders import a_network, a_node, a_plan


@pytest.mark.parametrize(
    ("one", "other"),
    [
        ("Zebrafnich Ltd", "Zebrafinch Ltd"),
        ("Contosso", "Contoso"),
        ("Fabrikqm AG", "Fabrikam AG"),
        ("Amce", "Acme"),
        ("Mueller GmbH", "Müller GmbH"),
        ("Müller & Söhne", "Mueller und Soehne GmbH"),
        ("Contoso", "Contoso Maschinenbau GmbH & Co. KG"),
        ("Zebra Finch", "Zebrafinch"),
        ("Société Générale", "Societe Generale SA"),
    ],
)
def test_typos_and_spelling_variants_match_same_client(one, other):
    assert same_client(one, other)
    assert same_client(other, one)


@pytest.mark.parametrize(
    ("one", "other"),
    [
        ("Client A", "Client B"),
        ("Kunde 1", "Kunde 12"),
        ("Stadtwerke Kiel", "Stadtwerke Köln"),
        ("Stadt Hamburg", "Stadt Homburg"),
        ("Postbank", "Ostbank"),
        ("Klinikum Nord", "Klinikum Ost"),
        ("Contoso", "Globex"),
        ("Contoso", None),
    ],
)
def test_different_client_names_do_not_match(one, other):
    assert not same_client(one, other)
    assert not same_client(other, one)


@pytest.mark.parametrize("name", ["Müller", "Mueller", "Großmann", "Grossmann", "Société"])
def test_name_pattern_matches_case_accent_and_umlaut_variants(name):
    word = re.compile(spelling_pattern(normalize_client_name(name)), re.IGNORECASE)
    written = {
        "M": ("MÜLLER", "Mueller", "Mu\u0308ller"),
        "G": ("Großmann", "GROSSMANN"),
        "S": ("SOCIETE", "Socie\u0301te\u0301", "Société"),
    }[name[0]]

    assert [each for each in written if not word.fullmatch(each)] == []


def test_client_name_is_replaced_inside_vm_names():
    names = ("SRVZEBRAFINCH", "zebrafinchdc01", "GROSSMANN-FS", "Großmann-SQL", "Payroll")
    plan = a_plan(vms=tuple(Vm(name=each) for each in names))

    copy = for_other_clients(plan, "Zebrafinch Großmann AG")

    assert [each.name for each in copy.vms] == [
        "SRVNEW",
        "NEWdc01",
        "NEW2-FS",
        "NEW2-SQL",
        "Payroll",
    ]


def test_node_names_stay_unique_after_client_name_is_replaced():
    nodes = ("BERLIN-HV01", "HAMBURG-HV01", "NEW-HV01")
    plan = a_plan(*map(a_node, nodes), networks=(a_network("Storage", "storage"),))

    copy = for_other_clients(plan, "Berlin Hamburg Storage GmbH")

    assert [each.name for each in copy.nodes] == ["NEW2-HV01", "NEW3-HV01", "NEW-HV01"]
    assert copy.networks[0].name == "Storage"


@pytest.mark.parametrize(
    ("client", "text", "left"),
    [
        ("E.ON SE", "E.ON cluster, EON-HV01", "XXX cluster, XXX-HV01"),
        ("H&M AB", "H&M, 24 h more", "XXX, 24 h more"),
        ("AT&T Inc.", "AT&T at the site", "XXX at the site"),
        ("1&1 AG", "1&1 on VLAN 11, 10.1.1.0", "XXX on VLAN 11, 10.1.1.0"),
        ("IT GmbH", "IT did it in ITALY", "XXX did it in ITALY"),
        ("Data Systems AG", "DATA-SYSTEMS, data of systems", "XXX, data of systems"),
    ],
)
def test_short_or_generic_client_names_do_not_match_ordinary_words_or_numbers(client, text, left):
    assert client_pattern([client]).sub("XXX", text) == left
    first = re.split("[ ,]", text)[0]
    assert client_name_pattern(client).sub("XXX", first) == "XXX"


@pytest.mark.parametrize(
    ("client", "model", "expected"),
    [
        ("Zebrafish Logistics", "PowerEdge R760 (Zebrafish spare)", "PowerEdge R760 (NEW spare)"),
        ("Contoso", "Appliance SRVCONTOSOBK", "Appliance SRVNEWBK"),
        ("Think Media", "ThinkSystem SR650", "ThinkSystem SR650"),
        ("Unity Health", "Dell Unity XT 380", "Dell Unity XT 380"),
        ("Dell Financial", "Dell PowerEdge R760", "Dell PowerEdge R760"),
        ("Dell Zebrafish", "Dell R760, Zebrafish", "Dell R760, NEW"),
        ("Gold Partners", "Xeon Gold 6430", "Xeon Gold 6430"),
        ("Windows Direct", "Windows Server 2022", "Windows Server 2022"),
    ],
)
def test_client_name_is_replaced_in_a_model_unless_it_names_the_product(client, model, expected):
    plan = a_plan(a_node("HV01", model=model))

    assert for_other_clients(plan, client).nodes[0].model == expected
