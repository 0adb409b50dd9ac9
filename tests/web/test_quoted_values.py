"""Forms read values as quotes, contracts and tools spell them."""

import pytest
from django.core.exceptions import ValidationError

from planner.engine.core.text.quantities import ROUND_TRIP
from planner.engine.designer.questions import answer_texts
from planner.web.design.wizard.fields import read_dns_servers
from planner.web.proposal import fields
from planner.web.teams.price_list import PriceForm


def clean(name, text):
    _, label, kind = fields.FIELDS[name]
    return kind.field(label).clean(text)


@pytest.mark.parametrize(
    ("name", "text", "value"),
    [
        ("vat_percent", "20% VAT", 20),
        ("vat_percent", "0", 0),
        ("discount_percent", fields.PERCENT.show(0.5), 0.5),
        ("payment_days", "30 days net", 30),
        ("stopped_hours", "1,5 h", 1.5),
    ],
)
def test_proposal_reads_a_value_with_its_unit(name, text, value):
    assert clean(name, text) == value


def test_proposal_asks_what_a_fraction_means():
    with pytest.raises(ValidationError, match=r"20% or 0\.2%"):
        clean("vat_percent", "0.2")


def test_days_accept_only_their_own_unit():
    field = fields.WORK_DAYS.field("Days")

    assert [field.clean(text) for text in ("4 days", "0.5d", "2 person-days")] == [4, 0.5, 2]
    for text in ("4 hours", "4 days per node"):
        with pytest.raises(ValidationError):
            field.clean(text)


def test_team_price_list_reads_a_server_as_quoted():
    cores, memory = (PriceForm.base_fields[name] for name in ("cores", "memory_gib"))

    assert (cores.clean("2 x 12"), memory.clean("8 x 48 GB")) == (24, 384)
    with pytest.raises(ValidationError, match="per CPU"):
        cores.clean("12 (per CPU)")


@pytest.mark.parametrize("text", ["<2 ms", "time<2ms", "time=2ms", "less than 2 ms"])
def test_round_trip_may_be_an_upper_limit(text):
    assert ROUND_TRIP.read(text) == 2


def test_round_trip_may_not_be_a_lower_limit():
    with pytest.raises(ValueError, match="must be a number"):
        ROUND_TRIP.read(">2 ms")


@pytest.mark.parametrize("separator", [" and ", ", and ", " & ", " / ", ";"])
def test_dns_servers_may_have_any_usual_separator(separator):
    servers = ("10.1.0.2", "10.1.0.3")
    text = separator.join(servers)

    assert read_dns_servers(text) == servers
    assert answer_texts.domain(f"ad.example.org, DNS {text}")["dns_servers"] == servers
