import json

from planner import cli
from planner.engine import plan_json
from tests.sizing.answer_sets import SETS


def answers_file(folder, **changes):
    file = folder / "answers.json"
    file.write_text(json.dumps(SETS["2022-lab-little-said"]["answers"] | changes))
    return str(file)


def test_quick_start_writes_plan_to_file_or_stdout(tmp_path, capsys):
    answers, output = answers_file(tmp_path), tmp_path / "plan.json"
    assert cli.main(["quick-start", answers, "-o", str(output)]) == 0
    assert capsys.readouterr().out == ""
    assert cli.main(["quick-start", answers]) == 0
    assert capsys.readouterr().out == output.read_text()
    assert plan_json.loads(output.read_text()).client.name == "Fabrikam"


def test_invalid_answer_is_reported_with_key_from_answer_file(tmp_path, capsys):
    answers = answers_file(tmp_path, lan="10.0.0.0/28, gateway 10.9.9.9")
    assert cli.main(["quick-start", answers]) == 2
    assert "lan: 10.9.9.9 is not a valid host address in 10.0.0.0/28." in capsys.readouterr().err


def test_unwritable_output_path_exits_with_code_2(tmp_path, capsys):
    output = str(tmp_path / "nowhere" / "plan.json")
    assert cli.main(["quick-start", answers_file(tmp_path), "-o", output]) == 2
    assert f"cannot write {tmp_path}/nowhere/plan.json: " in capsys.readouterr().err


def test_missing_vm_sizes_are_reported_on_stderr(tmp_path, capsys):
    (tmp_path / "vms.csv").write_text("Name,vCPUs,Memory (GiB)\nWEB01,2,8\nSQL01,8,\n")
    output = str(tmp_path / "plan.json")
    assert cli.main(["quick-start", answers_file(tmp_path, vms="file:vms.csv"), "-o", output]) == 0
    assert "memory and disk size for SQL01" in capsys.readouterr().err


def test_value_out_of_range_gives_a_plan_and_a_warning(tmp_path, capsys):
    assert cli.main(["quick-start", answers_file(tmp_path, nics="4 x 10000")]) == 0
    assert "800 Gbit/s" in capsys.readouterr().err
