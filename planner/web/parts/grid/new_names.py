"""Buttons that create objects whose names were entered in a form but are not in the plan yet."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from django.http import QueryDict

from planner.engine.core.plan import Plan
from planner.engine.core.references import WORDS
from planner.engine.core.text.formatting import and_list
from planner.web.parts.forms.field_factory import LONGEST_NAME
from planner.web.parts.forms.fields import MissingNameError
from planner.web.parts.forms.part_form import OBJECTS, PartForm

CREATE_BUTTON = "create"
CONFIRMED_INPUT = "new-name"  # holds the names that were confirmed in an earlier submission
NEW_NAME_INPUT = re.compile(r"(?P<field>.+)-(?P<mode>new|also)-(?P<kind>[a-z_]+)")


@dataclass(frozen=True, slots=True)
class CreateOffer:
    """A button that creates an object that was named in a form but is not in the plan yet.

    The button also saves the page. ``kind`` is the plan list to add the object to, such as
    "networks", and is a key of ``WORDS``.
    """

    kind: str
    name: str

    @property
    def token(self) -> str:
        return f"{self.kind}:{self.name}"

    @property
    def label(self) -> str:
        everywhere = " on every node" if self.kind == "nics" else ""
        return f"Create {OBJECTS[self.kind]} “{self.name}”{everywhere}"


def create_offers(plan: Plan, name: str, kinds: Iterable[str]) -> list[CreateOffer]:
    """Return a ``CreateOffer`` button for adding ``name`` to each plan list in ``kinds``.

    There are no buttons for an empty or overlong name, and none for a NIC in a plan without nodes.
    """
    if not name or len(name) > LONGEST_NAME:
        return []
    return [CreateOffer(kind, name) for kind in kinds if kind != "nics" or plan.nodes]


def create_all(offers: Sequence[CreateOffer]) -> str:
    """Return the value for one button that combines all the create buttons in ``offers``.

    Return "" if there are fewer than two objects to create, or if a name could be added to more
    than one plan list.
    """
    names = {offer.name.casefold() for offer in offers}
    is_ambiguous = len(names) < len(offers)
    if len(offers) < 2 or is_ambiguous:
        return ""
    return "\n".join(offer.token for offer in offers)


def offers_of_field(form: PartForm, key: str) -> list[CreateOffer]:
    if not (form.is_bound and form.show_errors):
        return []
    offers = []
    for error in form.errors.as_data().get(key, ()):
        if isinstance(error, MissingNameError):
            offers += create_offers(form.plan, error.name, form.names_of(key))
    return offers


def offers_of_form(form: PartForm) -> Iterator[CreateOffer]:
    for key in form.errors:
        yield from offers_of_field(form, key)


def read_new_names(data: QueryDict) -> tuple[QueryDict, dict[str, list[str]]]:
    """Return the POST data with new names moved into their fields, and the names to create.

    The names are grouped by list. Each choice field has a text input for a new name, called
    ``<field>-new-<list>``, or ``<field>-also-<list>`` for a multiple choice field.
    """
    new_names = _read_confirmed_names(data)
    new_data = data
    for key in data:
        match = NEW_NAME_INPUT.fullmatch(key)
        if match is None or match["kind"] not in WORDS:
            continue
        if new_data is data:  # Copy the data only if it changes.
            new_data = data.copy()
        del new_data[key]
        name = data.get(key, "").strip()
        if 0 < len(name) <= LONGEST_NAME:
            new_names.setdefault(match["kind"], []).append(name)
            _select_name(new_data, match["field"], name, several=match["mode"] == "also")
    return new_data, {kind: list(dict.fromkeys(names)) for kind, names in new_names.items()}


def _read_confirmed_names(data: QueryDict) -> dict[str, list[str]]:
    """Return the names whose Create button was clicked, now or earlier, grouped by list."""
    clicked_tokens = []
    for button_value in data.getlist(CREATE_BUTTON):
        clicked_tokens += re.split(r"\r?\n", button_value)
    names: dict[str, list[str]] = {}
    for token in (*clicked_tokens, *data.getlist(CONFIRMED_INPUT)):
        kind, _, name = token.partition(":")
        if kind in WORDS and 0 < len(name) <= LONGEST_NAME:
            names.setdefault(kind, []).append(name)
    return names


def _select_name(data: QueryDict, field: str, name: str, *, several: bool) -> None:
    """Select a new name in a posted field, replacing its value or adding to a multiple choice."""
    if f"{field}_0" in data:  # An ordered list has one select per rank. Use the first empty one.
        rank = 0
        while data.get(f"{field}_{rank}"):
            rank += 1
        data[f"{field}_{rank}"] = name
    elif several:
        data.appendlist(field, name)
    else:
        data[field] = name


def tokens(names: Mapping[str, Sequence[str]]) -> list[str]:
    """Encode the names of objects to create as ``kind:name`` values for hidden inputs.

    ``names`` maps each plan list (the kind), such as "networks", to the new names for that list.
    """
    return [
        CreateOffer(kind, name).token for kind, new_names in names.items() for name in new_names
    ]


def format_created_message(created: Sequence[tuple[str, str]]) -> str:
    objects = and_list(f"{OBJECTS[kind]} “{name}”" for kind, name in created)
    return f"Created {objects}."
