"""Tests that rewording a label, help text or message changes nothing but that text."""

import runpy
from dataclasses import replace

import pytest

from planner.cli import column_option
from planner.engine.as_built import deviations, sentences
from planner.engine.comparison.change_lines import item_name
from planner.engine.comparison.changes import changes
from planner.engine.core.field_paths import leaves
from planner.engine.core.text import labels
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.configuration.shared_tables import names_text
from planner.engine.importers.vms import list_layout
from planner.engine.importers.vms.column_meanings import MEANINGS
from planner.engine.importers.vms.files import read_inventory
from planner.engine.schema import CapacityPolicy, Interface, Node, StorageArray, Switch
from planner.engine.sizing.export_sizing import ExportSizing, NotMeasuredError
from planner.web.design.nodes.certification import CertificationForm
from planner.web.design.nodes.nodes import NodesForm
from planner.web.design.project.project import ProjectForm
from planner.web.design.storage.storage import StorageForm
from planner.web.design.workload.workload import WorkloadForm
from planner.web.parts.forms.field_factory import FieldFactory
from planner.web.parts.wizard_steps import summaries
from tests.support.builders import a_node, a_plan, an_interface
from tests.web.parts.grid.pasting import put


@pytest.mark.parametrize("device", [Node, Switch, StorageArray])
def test_power_feeds_are_split_whatever_their_help_text_says(monkeypatch, device):
    fields = labels.FIELDS[device.__name__]
    monkeypatch.setitem(fields, "power_feeds", replace(fields["power_feeds"], help="Example: A, B"))
    (leaf,) = (leaf for leaf in leaves(device) if leaf.key == "power_feeds")

    assert FieldFactory(a_plan()).make(leaf, ()).clean("C, D") == ("C", "D")


def test_paste_shows_reworded_note_about_vcpus(monkeypatch):
    note = list_layout.ColumnNote
    monkeypatch.setattr(list_layout, "ColumnNote", lambda topic, text: note(topic, "Reworded."))

    _, messages = put("Name\tCPUs\tCores per socket\nSQL01\t8\t4")

    assert "Reworded." in messages


def test_missing_measurement_is_explained_only_by_note_about_utilization():
    inventory = read_inventory(b"Name,vCPUs,Memory (GiB),CPU peak %\nSQL01,8,64,0.6\n")
    inventory = replace(inventory, notes=("100% of the VMs have no disks.", *inventory.notes))
    sizing = ExportSizing(
        inventory=inventory, servers=(), prices=None, policy=CapacityPolicy(), basis="peak"
    )

    with pytest.raises(NotMeasuredError, match=r"0\.6 could mean 60%"):
        _ = sizing.use


def test_reworded_interface_keeps_its_node_in_parentheses(monkeypatch):
    def reworded(item):
        return f"{item.network} via {item.via}" if isinstance(item, Interface) else item_name(item)

    monkeypatch.setattr(deviations, "item_name", reworded)
    monkeypatch.setattr(sentences, "item_name", reworded, raising=False)
    planned = a_plan(a_node(interfaces=(an_interface(address="10.0.0.1"),)))
    built = a_plan(a_node(interfaces=(an_interface(address="10.0.0.2"),)))

    (deviation,) = deviations.drafts_of_changes(changes(planned, built))

    assert deviation.text == "LAN via NIC1 (HV01) has the IP address 10.0.0.2."


@pytest.mark.parametrize(
    ("form_class", "label", "in_sentence"),
    [
        (ProjectForm, "Client (optional)", "Client"),
        (WorkloadForm, "Small: quantity", "Small quantity"),
        (NodesForm, "Server 1 model (optional)", "Server 1 model"),
        (StorageForm, "Array model (optional)", "Array model"),
        (CertificationForm, "Server: certification", "Server certification"),
    ],
)
def test_remark_in_wizard_label_stays_out_of_sentences(form_class, label, in_sentence):
    form = form_class(quick_start({}), {})
    (name,) = (name for name, field in form.fields.items() if field.label == label)

    form.fields[name].label = f"{in_sentence} (if known)"

    assert form.label(name) == in_sentence


def test_short_version_and_free_edition_do_not_depend_on_product_name(monkeypatch):
    monkeypatch.setitem(labels.VERSION_WORDS, "2019", "WS 2019")

    assert summaries.project(a_plan()).brief == "2019, production"
    assert labels.system_name("2019", "hyper_v_server") == "Hyper-V Server 2019"


def test_column_option_keeps_its_values_when_a_meaning_is_reworded(monkeypatch):
    monkeypatch.setitem(MEANINGS, "memory_gib", "RAM")

    keys = runpy.run_path(column_option.__file__)["KEYS"]

    assert keys["memory"] == "memory_gib"
    assert set(keys.values()) == {"", *MEANINGS}


def test_list_of_names_does_not_split_a_name_at_its_comma():
    assert names_text(["CSV1", "CSV2", "Logs, old"]) == "CSV1, CSV2 and Logs, old"
