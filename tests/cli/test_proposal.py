import json
import shutil

import openpyxl
import pytest

from planner import cli, models
from tests.support.builders import EXAMPLES

pytestmark = pytest.mark.everyday

LINE = {
    "group": "hardware",
    "name": "Server HP ProLiant DL380 G7, 8 cores, 64 GiB of memory",
    "unit_price_cents": 1_000_050,
    "quantity": {"A": 2},
}
OTHERS = [
    {"group": group, "name": name, "unit_price_cents": 100, "quantity": {"A": count}}
    for group, name, count in (
        ("hardware", "Storage system HP P2000 G3 FC MSA, 3.1 TiB usable", 1),
        ("hardware", "Switch HP ProCurve 2910al-24G, included with cables", 1),
        ("hardware", "Switch HP ProCurve 1810G-8", 1),
        ("hardware", "Switch HP StorageWorks 8/8 SAN Switch", 1),
        ("licences", "Windows Server 2008 R2 Datacenter", 4),
    )
]
WORK = {"name": "Build", "days": {"A": 1}}
OFFER = {
    "format": "cluster-offer/1",
    "currency": "EUR",
    "prices": [LINE, *OTHERS],
    "day_rate_cents": 100_000,
    "phases": [WORK],
    "payments": [],
    "terms": [],
}


@pytest.fixture
def run(capsys, tmp_path, monkeypatch):
    """Return a function that runs the ``proposal`` command and returns its exit code and stderr.

    The function writes ``OFFER`` as the command's input file. Extra keyword arguments override its
    fields.
    """
    monkeypatch.setattr("django.utils.log.configure_logging", lambda *_given: None)

    def run(*plan, output="out.xlsx", **changes):
        offer = tmp_path / "offer.json"
        offer.write_text(json.dumps({**OFFER, **changes}))
        arguments = ["proposal", *plan, "--offer", str(offer), "-o", str(tmp_path / output)]
        code = cli.main([*arguments, "--date", "2026-12-22"])
        return code, capsys.readouterr().err

    return run


def example(name):
    return str(EXAMPLES / f"{name}.json")


def test_price_workbook_shows_unit_price_quantity_and_total(run, tmp_path):
    assert run(example("article-fc")) == (0, "")

    sheet = openpyxl.load_workbook(tmp_path / "out.xlsx", data_only=True).active
    assert [cell.value for cell in sheet[2]] == ["Hardware", LINE["name"], None, 10000.5, 2, 20001]


def test_outdated_edit_is_reported_with_the_most_similar_passage(run):
    edit = {"replaces": "The dates do not take bank holidays into account.", "text": ""}

    code, warning = run(example("article-fc"), edits=[edit])

    assert code == 0
    assert warning.startswith("edits[0]: ")
    assert "public holidays" in warning


def test_option_plan_paths_are_relative_to_offer_file(run, tmp_path, monkeypatch):
    (tmp_path / "plans").mkdir()
    shutil.copy(example("article-fc"), tmp_path / "plans" / "a.json")
    monkeypatch.chdir("/")

    assert run(options=[{"key": "A", "plan": "plans/a.json"}]) == (0, "")
    code, said = run(options=[{"key": "A", "plan": "plans/b.json"}])
    assert code == 2
    assert said.endswith("plans/b.json: cannot read the file: No such file or directory\n")


@pytest.mark.django_db
def test_options_in_offer_file_can_refer_to_plans_in_database_by_plan_code(run, capsys):
    team = models.Team.objects.create(name="Field team")
    alice = models.User.objects.create(email="alice@example.com")
    models.Membership.objects.create(team=team, user=alice, role="owner")
    cli.main(["import", example("article-fc"), "--team", "Field team"])
    code = capsys.readouterr().out.strip()

    assert run(options=[{"key": "A", "plan": code}]) == (0, "")
    assert run(options=[{"key": "A", "plan": code, "revision": 1}]) == (0, "")
    _, said = run(options=[{"key": "A", "plan": code, "revision": 2}])
    assert f"revision 2 of plan {code} does not exist" in said
    unknown = code[:-1] + ("0" if code[-1] != "0" else "1")
    assert run(options=[{"key": "A", "plan": unknown}])[0] == 2


def test_plan_given_on_command_line_replaces_plan_of_offers_recommended_option(run):
    options = [{"key": "A", "plan": "nowhere.json"}, {"key": "B", "plan": example("article-fc")}]

    assert run(example("article-fc"), options=options)[0] == 0
    code, said = run(example("article-fc"), options=options, recommended="B")
    assert (code, "option A" in said) == (2, True)


def test_proposal_command_rejects_plan_with_blockers_and_prints_one_line_per_blocker(run, tmp_path):
    code, said = run(example("broken-everything"), output="out.pdf")

    lines = [line for line in said.splitlines() if line.startswith("option A: blocker: ")]
    assert code == 1
    assert len(lines) == 24
    assert any(line.endswith("[capacity.too-little-memory]") for line in lines)
    assert not (tmp_path / "out.pdf").exists()


def test_offer_with_missing_prices_is_rejected_listing_each_item(run, tmp_path):
    cables = {**LINE, "name": "Cables", "unit": "piece"}
    del cables["unit_price_cents"]
    prices = [{**LINE, "unit_price_cents": None}, *OTHERS, cables]

    assert run(example("article-fc"), prices=prices) == (
        1,
        f"prices[0]: the price for “{LINE['name']}” is missing. Set “unit_price_cents” in the "
        "offer file.\n"
        "prices[6]: the price for “Cables” is missing. Set “unit_price_cents” in the offer file.\n",
    )
    assert not (tmp_path / "out.xlsx").exists()


def test_terms_placeholder_without_value_is_rejected(run):
    terms = [{"title": "Rate", "text": "A day costs {day_rate}."}]
    no_work = {"phases": [], "duties": {}, "day_rate_cents": None}

    code, said = run(example("article-fc"), terms=terms, **no_work)
    assert (code, said) == (
        1,
        (
            "terms[0].text: the {day_rate} placeholder has no value. Provide a value or remove "
            "the placeholder.\n"
        ),
    )


@pytest.mark.parametrize(
    ("arguments", "changes", "said"),
    [
        ((), {}, "option A: no plan is specified. Add a “plan” key"),
        (("article-fc",), {"output": "out.txt"}, "must have a .pdf, .docx or .xlsx extension"),
        (("article-fc",), {"currency": "euro"}, "currency: must be three uppercase letters"),
        (("article-fc",), {"output": "none/out.xlsx"}, "none/out.xlsx: No such file"),
    ],
)
def test_invalid_proposal_input_exits_with_code_2_and_reason(run, arguments, changes, said):
    code, error = run(*map(example, arguments), **changes)

    assert code == 2
    assert said in error


def test_proposal_warns_about_quantity_mismatch_missing_work_days_and_example_terms(run):
    support = {**LINE, "group": "yearly", "name": "Support", "counts": "server"}
    support["quantity"] = {"A": 3}

    assert run(example("article-fc"), prices=[LINE, *OTHERS, support], terms=None, phases=None) == (
        0,
        "Pricing is incomplete. Project services: the proposal includes work, but no days or "
        "service fees have been entered.\n"
        "prices[6]: Support: 3 in the proposal but 2 in the plan.\n"
        "The terms refer the annual costs to a separate agreement. Attach it, or add a term that "
        "says when they start, how they are invoiced and how they can be canceled.\n"
        "phases: set “days” for each option, or add a price in the “services” group. Use a price "
        "of 0 if the work is free of charge.\n"
        "terms: the proposal uses the sample terms. Have a lawyer review them before you send "
        "the proposal.\n",
    )


def test_unpriced_hardware_leaves_total_incomplete(run, tmp_path):
    work = {"group": "services", "name": "Workshop", "unit_price_cents": 1, "quantity": {"A": 1}}

    code, said = run(example("article-fc"), prices=[work])

    assert code == 0
    *open_prices, remark = said.splitlines()
    assert remark.startswith("The price excludes 11 cables.")
    assert open_prices == [
        f"Pricing is incomplete. {name}: not priced."
        for name in (
            LINE["name"],
            "Storage array HP P2000 G3 FC MSA, 3.4 TB usable",
            "Switch HP ProCurve 2910al-24G",
            *(each["name"] for each in OTHERS[2:5]),
        )
    ]


@pytest.mark.slow
def test_proposal_command_writes_pdf_and_docx(run, tmp_path):
    for output, start in (("out.pdf", b"%PDF-"), ("out.docx", b"PK")):
        assert run(example("article-fc"), output=output) == (0, "")
        assert (tmp_path / output).read_bytes().startswith(start)
