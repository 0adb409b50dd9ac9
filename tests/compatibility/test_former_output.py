"""Tests that JSON output still contains what version 1.0.0 reported."""

from planner.cli.vms import vms_json
from planner.engine.importers.vms.files import read_inventory


def test_vms_json_lists_ignored_columns_in_notes_and_inventory():
    result = vms_json(read_inventory(b"Name,vCPUs,Mascot,Flavor\nSQL01,2,Owl,Mint\n"))

    assert result["inventory"]["ignored"] == ["Mascot", "Flavor"]
    assert "Ignored columns: Mascot, Flavor." in result["notes"]
