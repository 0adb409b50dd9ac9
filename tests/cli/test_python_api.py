"""Tests for the ``clusterwright`` Python API that the documentation examples do not cover."""

import datetime
import json
import subprocess
import sys

import pytest

import clusterwright
from planner import cli
from tests.support.builders import EXAMPLES, example
from tests.support.commands import ROOT

SERVERS = b"Name,Cores,Memory GB,Price\nSmall,32,512,14000\n"
PLAN = example("article-fc")


@pytest.mark.parametrize(
    ("call", "place", "allowed"),
    [
        (lambda: clusterwright.check(PLAN, stage="delivery"), "stage", "handover"),
        (lambda: clusterwright.check(PLAN, date="1.2.2026"), "date", "2026-01-31"),
        (lambda: clusterwright.capacity(PLAN, -1), "failures", "Enter 0 or more"),
        (lambda: clusterwright.fail(PLAN, "node:HV99"), "", "FHV01"),
        (lambda: clusterwright.price(PLAN, {"Server": "12,5"}), "prices[Server]", "14000"),
        (lambda: clusterwright.quick_start({"nodes": 1}), "nodes", "from 2 to 64"),
        (lambda: clusterwright.read(b'{"format": 1}'), "format", "cluster-plan/1"),
        (lambda: clusterwright.size(b"", SERVERS, storage="nas"), "storage", "s2d"),
        (lambda: clusterwright.size(b"", SERVERS, growth=-1), "growth", "must be 0 or greater"),
        (lambda: clusterwright.size(b"", SERVERS, growth="20"), "growth", "a number"),
        (lambda: clusterwright.size(None, SERVERS), "export", "a path"),
        (lambda: clusterwright.capacity(PLAN, "1"), "failures", "a whole number"),
        (lambda: clusterwright.check(PLAN, date=20260131), "date", "2026-01-31"),
        (lambda: clusterwright.check(PLAN, policy={"refused": 1}), "refused", "list of rule IDs"),
        (lambda: clusterwright.check("plan.json"), "plan", "read()"),
        (lambda: clusterwright.diff(PLAN, {}), "after", "read()"),
        (lambda: clusterwright.pdf({}), "plan", "read()"),
        (lambda: clusterwright.fail(PLAN, ["node:FHV01"]), "components", "node:HV01"),
        (lambda: clusterwright.price(PLAN, [14000]), "prices", "dictionary"),
        (lambda: clusterwright.quick_start("answers.json"), "answers", "dictionary"),
    ],
)
def test_api_errors_name_invalid_argument_and_allowed_values(call, place, allowed):
    with pytest.raises(clusterwright.ClusterwrightError) as raised:
        call()

    fault = raised.value.faults[0]
    assert fault.place == place
    assert allowed in fault.message


def test_quick_start_reads_vm_export_file_only_when_folder_argument_is_passed(tmp_path):
    (tmp_path / "vms.csv").write_text("Name,vCPUs,Memory GB,Disk GB\nerp,8,64,500\n")
    answers = {
        "client": "Fabrikam",
        "windows_server": "2025",
        "nodes": 3,
        "nics": "4 x 25",
        "storage": "iSCSI, 40 TB",
        "domain": "fabrikam.com",
        "lan": "10.20.10.0/24",
        "vms": "file:vms.csv",
    }

    assert [vm.name for vm in clusterwright.quick_start(answers, tmp_path).vms] == ["erp"]
    with pytest.raises(
        clusterwright.ClusterwrightError, match="VMs cannot be imported from a file here"
    ):
        clusterwright.quick_start(answers)


def test_quick_start_warns_about_the_remarks_on_a_vm_export(tmp_path):
    (tmp_path / "vms.csv").write_text("Name,vCPUs,Memory GB,Disk GB\nerp,8,64,900+\n")

    with pytest.warns(UserWarning, match=r"Row 2: erp: “900\+”") as warned:
        clusterwright.quick_start({"vms": "file:vms.csv"}, tmp_path)

    assert [each.filename for each in warned] == [__file__]


def test_price_total_is_none_until_all_items_are_priced():
    needed = clusterwright.price(PLAN, {})
    some = clusterwright.price(PLAN, dict.fromkeys(needed.open[1:], 100.5))
    complete = clusterwright.price(PLAN, dict.fromkeys(needed.open, 100.5))

    assert needed.total is None
    assert (some.total, some.open) == (None, needed.open[:1])
    assert complete.total == sum(line.quantity for line in complete.lines) * 100.5


def test_checking_plan_imports_neither_django_nor_weasyprint():
    code = (
        "import sys, clusterwright; clusterwright.check(clusterwright.read(sys.argv[1])); "
        "print(*{'django', 'weasyprint', 'planner.settings'} & set(sys.modules))"
    )
    file = ROOT / "planner" / "examples" / "article-fc.json"

    done = subprocess.run(
        [sys.executable, "-c", code, file], cwd=ROOT, capture_output=True, text=True, check=True
    )

    assert done.stdout == "\n"


def test_check_accepts_date_object_and_policy_dictionary(tmp_path):
    settings = {"node_failures_to_tolerate": 3}
    (tmp_path / "policy.json").write_text(json.dumps(settings))

    found = clusterwright.check(PLAN, date=datetime.date(2026, 1, 31), policy=settings).as_json()

    from_file = clusterwright.check(PLAN, date="2026-01-31", policy=tmp_path / "policy.json")
    assert found == from_file.as_json() != clusterwright.check(PLAN, date="2026-01-31").as_json()


def test_capacity_and_price_results_convert_to_json(capsys):
    cli.main(["capacity", str(EXAMPLES / "article-fc.json"), "--format", "json"])
    price = json.loads(json.dumps(clusterwright.price(PLAN, {}).as_json()))

    assert clusterwright.capacity(PLAN).as_json() == json.loads(capsys.readouterr().out)
    assert price["total"] is None
    assert price["open"] == [line["name"] for line in price["lines"]] != []
