"""Reads the JSON file of the quick-start command.

One *key* of the file can hold several *answers*. For example, ``"storage": "iSCSI, 40 TB"`` gives
both ``storage`` and ``usable_gib``.
"""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from planner.engine.core.text.formatting import plain_text
from planner.engine.designer.networks.nic_cards import PORTS_PER_CARD
from planner.engine.designer.questions.answer_values import ValueReader
from planner.engine.designer.questions.answers import QUESTIONS, Answers, default_answers
from planner.engine.designer.questions.cards import CARD_FIELDS, Card, NodeCards
from planner.engine.designer.questions.kept_host_keys import entries_for_all_nodes, with_kept_hosts
from planner.engine.designer.questions.name_texts import (
    complete_names,
    distinguished_name,
    name_fallbacks,
)
from planner.engine.designer.questions.old_hosts import HostEntry
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.questions.server_texts import ServerEntry
from planner.engine.designer.stages.storage import POOL
from planner.engine.importers.import_report import ImportReport
from planner.engine.importers.vms.files import MAX_BYTES, NotAnExportError, read_inventory
from planner.engine.importers.vms.scenario import scenario_after_import
from planner.engine.schema.fields import Version, normalize_line
from planner.engine.sizing.vms import count_powered_off, imported_plan

PARSERS = {question.key: question.parse for question in QUESTIONS.values() if question.parse}
JSON_TYPES = {question.key: question.json_type for question in QUESTIONS.values() if question.parse}
ADDITIVE = {"networks", "warnings", "fallbacks"}  # Several keys contribute to these.
ALTERNATIVES = (("server", "servers"), ("nics", "cards"), ("layout", "ports"))
SUGGESTED_CARDS = tuple(
    Card(name, PORTS_PER_CARD, speed_gbps=0, assumed=frozenset(CARD_FIELDS))
    for name in ("Card 1", "Card 2")
)
# The file's key for each answer, for error messages
ANSWERS = {name: question.key for name, question in QUESTIONS.items() if question.key}


def read_answers(
    text: bytes | str, folder: Path | None, reports: list[ImportReport] | None = None
) -> Answers:
    """Parse quick start answers from JSON, or raise ``AnswersError`` with the invalid key.

    A VM export named in the answers is read from ``folder``. If ``folder`` is None, no file may be
    read. The report on that export is appended to ``reports``.
    """
    answers: dict[str, Any] = {}
    values = _read_values(_load_object(text))
    for key, value in values.items():
        if key == "vms" and value.startswith("file:") and folder is not None:
            file = folder / value.removeprefix("file:").strip()
            version = default_answers(**answers).windows_server
            export = _read_vm_export(file, version, [] if reports is None else reports)
            if answers.get("scenario") == "existing_cluster":  # Its hosts are its nodes.
                del export["hosts"]
            answers = export | answers  # An entered scenario overrides that of the export.
        else:
            if key == "hosts":  # The entered hosts replace those of an export.
                answers.pop("hosts", None)
            texts = entries_for_all_nodes(value, answers) if key == "servers" else value
            answers = _merge_answers(answers, PARSERS[key](texts), key)
    answers = _with_complete_names(answers, ", ".join(values.get("node_names", ())))
    return default_answers(**_with_implied_answers(answers))


def _load_object(text: bytes | str) -> dict[str, Any]:
    try:
        document = json.loads(text)
    except (ValueError, RecursionError) as error:
        raise AnswersError("", f"The file is not valid JSON: {error}.") from None
    if not isinstance(document, dict):
        message = 'The file must contain a JSON object, such as {"client": "Fabrikam", …}.'
        raise AnswersError("", message)
    return document


def _read_values(document: Mapping[str, Any]) -> dict[str, Any]:
    """Check the file's keys, and return its non-empty values in the order of the questions."""
    if unknown_key := next((key for key in document if key not in PARSERS), None):
        message = f"This key is not recognized. The valid keys are {', '.join(PARSERS)}."
        raise AnswersError(unknown_key, message)
    values = {}
    for key in PARSERS:
        if value := _read_value(document.get(key), key):
            values[key] = value
    for short_key, detailed_key in ALTERNATIVES:
        if short_key in values and detailed_key in values:
            message = f"This answer replaces “{short_key}”. Remove one of them."
            raise AnswersError(detailed_key, message)
    return values


def _with_complete_names(answers: dict[str, Any], names_text: str) -> dict[str, Any]:
    answers = dict(answers)
    warnings = list(answers.get("warnings", ()))
    if names := answers.get("node_names"):
        reader = ValueReader("node_names", warnings)
        answers |= complete_names(names, answers.get("nodes"), answers.get("domain"), reader)
        answers["fallbacks"] += name_fallbacks(
            names_text, answers["node_names"], answers.get("nodes")
        )
    if unit := answers.get("organizational_unit"):
        reader = ValueReader("organizational_unit", warnings)
        answers["organizational_unit"] = distinguished_name(unit, answers.get("domain"), reader)
    return answers | {"warnings": tuple(warnings)}


def _with_implied_answers(answers: dict[str, Any]) -> dict[str, Any]:
    """Add what one answer implies about another."""
    if len(answers.get("node_names", ())) > 1:
        answers.setdefault("nodes", len(answers["node_names"]))
    if answers.get("switches") == 4:  # With Fibre Channel, the pair for storage are the fabrics.
        answers.setdefault("fabrics", 2)
    owns_storage_only = "owns_storage" in answers and "owns_servers" not in answers
    if owns_storage_only and answers.get("storage") == POOL:
        message = (
            "Storage Spaces Direct uses the servers' own drives. Add “servers”, or remove "
            "“storage”."
        )
        raise AnswersError("owned", message)
    answers = with_kept_hosts(answers)
    return answers | _cards_by_first_server(answers)


def _cards_by_first_server(answers: Mapping[str, Any]) -> dict[str, Any]:
    """Let the first server's own cards decide the layout. The key ``cards`` is for the others."""
    own_cards = dict(answers.get("node_cards", ()))
    if 0 not in own_cards:
        return {}
    if "nics" in answers:
        raise AnswersError("nics", "The first server lists its cards. Replace “nics” with “cards”.")
    common_cards = answers.get("cards", SUGGESTED_CARDS)
    node_cards = [
        NodeCards(index, own_cards.get(index, common_cards)) for index in range(1, answers["nodes"])
    ]
    return {"cards": own_cards[0], "node_cards": tuple(node_cards)}


def _merge_answers(
    earlier: Mapping[str, Any], added: Mapping[str, Any], key: str
) -> dict[str, Any]:
    """Add the answers in one more key, which must agree with the earlier ones."""
    earlier = _without_overruled(earlier, added, key)
    for name in sorted(earlier.keys() & added.keys()):
        if name not in ADDITIVE and earlier[name] != added[name]:
            message = (
                f"This answer gives {added[name]}, but “{ANSWERS[name]}” gives {earlier[name]}. "
                "Correct one of them."
            )
            raise AnswersError(key, message)
    answers = {**earlier, **added}
    for name in ADDITIVE:
        answers[name] = earlier.get(name, ()) + added.get(name, ())
    return answers


def _without_overruled(
    earlier: Mapping[str, Any], added: Mapping[str, Any], key: str
) -> dict[str, Any]:
    """Let a key decide the answers for which an earlier text has a fallback."""
    answers = {**earlier, "fallbacks": ()}
    for fallback in earlier.get("fallbacks", ()):
        decided = {name: added[name] for name in fallback.values if name in added}
        if not decided:
            answers["fallbacks"] += (fallback,)
        elif any(earlier.get(name) != value for name, value in decided.items()):
            answers["warnings"] += (fallback.warning(f"It contradicts “{key}”. Remove one."),)
            answers |= decided
    return answers


def _read_value(value: Any, key: str) -> Any:
    """Return a key's value as the type that its parser takes."""
    if JSON_TYPES[key] is str or value in (None, ""):
        return _read_text(value, key)
    if key == "cards":
        return _read_cards(value, key)
    if key in ("servers", "hosts"):
        read_entry = _read_server if key == "servers" else _read_host
        entries = value if isinstance(value, list) else [value]
        return [read_entry(entry, number) for number, entry in enumerate(entries, 1)]
    return _read_lines(value, key) if JSON_TYPES[key] is list else _read_object(value, key)


def _read_server(entry: Any, number: int) -> ServerEntry:
    if not isinstance(entry, dict):
        return ServerEntry(_read_line(entry, "servers"), {})
    cards = entry.get("cards") or {}
    if not entry.keys() <= set(ServerEntry._fields) or not isinstance(cards, dict | list):
        example = '{"server": "2 x 16 cores, 512 GB", "cards": {"Onboard": "4 x 1"}}'
        raise AnswersError("servers", f"Server {number}: Use a text, or the format {example}.")
    return ServerEntry(_read_line(entry.get("server"), "servers"), _read_cards(cards, "servers"))


def _read_host(entry: Any, number: int) -> HostEntry:
    """Read an object, or a text in the format of ``server``."""
    values = dict(entry) if isinstance(entry, dict) else {"server": entry}
    if unknown_keys := values.keys() - set(HostEntry._fields):
        message = (
            f"Host {number}: The key “{min(unknown_keys)}” is not recognized. The valid keys are "
            f"{', '.join(HostEntry._fields)}."
        )
        raise AnswersError("hosts", message)
    for name in ("in_domain", "becomes_node"):
        if isinstance(values.get(name), bool):
            values[name] = "yes" if values[name] else "no"
    try:
        cards = _read_cards(values.pop("cards", None) or {}, "hosts")
        texts = {name: _read_line(text, "hosts") for name, text in values.items()}
        return HostEntry(**texts, cards=cards)
    except AnswersError as error:
        raise AnswersError("hosts", f"Host {number}: {error.message}") from None


def _read_cards(value: Any, key: str) -> dict[str, str]:
    """Read an object, or a list such as ["Onboard: 4 x 1", "2 x 10"], which keeps its order."""
    if not isinstance(value, list):
        return _read_object(value, key)
    cards: dict[str, str] = {}
    for number, entry in enumerate(value, 1):
        if isinstance(entry, dict):
            added = _read_object(entry, key)
        else:
            name, _, ports = _read_line(entry, key).rpartition(":")
            added = {name.strip() or f"Card {number}": ports}
        if repeated := added.keys() & cards.keys():
            raise AnswersError(key, f"Two cards are named “{min(repeated)}”. Rename one of them.")
        cards |= added
    return cards


def _read_object(value: Any, key: str) -> dict[str, str]:
    if not isinstance(value, dict):
        raise AnswersError(key, 'The value must be an object in the format {"name": "text"}.')
    return {
        _read_line(name, key): ", ".join(_read_lines(texts, key)) for name, texts in value.items()
    }


def _read_lines(value: Any, key: str) -> list[str]:
    """Read a list of texts. A single text counts as a list of one."""
    texts = value if isinstance(value, list) else [value]
    return [_read_line(text, key) for text in texts]


def _read_line(value: Any, key: str) -> str:
    text = _read_text(value, key)
    try:
        return normalize_line(text)
    except ValueError as error:
        raise AnswersError(key, f"The text {error}.") from None


def _read_text(value: Any, key: str) -> str:
    if isinstance(value, bool | list | dict):
        raise AnswersError(key, "The value must be a string or a number.")
    return plain_text(value).strip().replace("\N{MULTIPLICATION SIGN}", "x")


def _read_vm_export(file: Path, version: Version, reports: list[ImportReport]) -> dict[str, Any]:
    try:
        with file.open("rb") as export:
            inventory = read_inventory(export.read(MAX_BYTES + 1))
    except OSError as error:
        message = (
            f"{file} could not be read: {error.strerror}. Specify a file in the same folder as the "
            "answer file."
        )
        raise AnswersError("vms", message) from None
    except NotAnExportError as error:
        raise AnswersError("vms", f"{file}: {error}") from None
    reports.append(inventory.report)
    imported = imported_plan(inventory, version)
    if not imported.vms:
        raise AnswersError(
            "vms", f"{file} does not contain any running VMs. Specify a different inventory file."
        )
    return {
        "vms": imported.vms,
        "hosts": imported.migration.hosts if imported.migration else (),
        "powered_off_vms": count_powered_off(inventory),
        "scenario": scenario_after_import(None, inventory),
    }
