"""Create the Django form field for each field of the plan schema.

A ``Leaf`` describes such a field, including its class (``part``) and its type without None
(``bare``). If the field holds the name of another plan object, ``ref`` says of which kinds.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Annotated, Any, Literal, get_args, get_origin

from django import forms

from planner.engine.core.field_paths import Leaf, empty_meaning
from planner.engine.core.plan import Plan
from planner.engine.core.text import quantities
from planner.engine.core.text.amounts import LARGEST, USUAL, AmountReader
from planner.engine.core.text.formatting import gib, pluralize
from planner.engine.core.text.labels import choices, field_info, lower_first
from planner.engine.core.text.quantities import Percentage, Quantity
from planner.engine.core.text.typed_addresses import (
    read_address,
    read_dns_server,
    read_domain,
    read_subnet,
    split_addresses,
)
from planner.engine.schema.fields import (
    Amount,
    FreeText,
    Normalized,
    WholeNumber,
    normalize_line,
    normalize_text,
)
from planner.web.parts.forms.fields import (
    UNDECIDED,
    NameList,
    OrderField,
    ParsedField,
    PlanChoiceField,
    read_count,
    read_disks,
    read_list,
    read_name,
    read_names,
    show_number,
)

LONGEST_NAME = 200
LONGEST_LINE = 500
MAX_CHECKBOXES = 24
MAX_CACHED_FIELDS = 2048
# An empty plan, for fields that offer no names.
NO_PLAN = Plan(title="-", environment="production", windows_server="2025")

QUANTITIES = {
    ("Vm", "count"): quantities.VM_COUNT,
    ("Vm", "vcpus"): quantities.VCPUS,
    ("Vm", "memory_gib"): quantities.VM_MEMORY,
    ("DynamicMemory", "minimum_gib"): quantities.VM_MEMORY,
    ("DynamicMemory", "maximum_gib"): quantities.VM_MEMORY,
    ("VmDisk", "size_gib"): quantities.VM_DISK,
    ("CapacityPolicy", "growth_percent_per_year"): quantities.GROWTH,
    ("CapacityPolicy", "node_failures_to_tolerate"): quantities.FAILURES,
    ("CapacityPolicy", "vcpus_per_core_limit"): quantities.VCPUS_PER_CORE,
    ("Node", "memory_gib"): quantities.NODE_MEMORY,
    ("Processor", "sockets"): quantities.SOCKETS,
    ("Processor", "cores_per_socket"): quantities.CORES,
    ("Nic", "speed_gbps"): quantities.SPEED,
    ("Hba", "speed_gbps"): quantities.SPEED,
    ("Switch", "port_speed_gbps"): quantities.SPEED,
    ("Switch", "ordered_speed_gbps"): quantities.SPEED,
    ("SiteLink", "round_trip_ms"): quantities.ROUND_TRIP,
    ("Drive", "count"): quantities.DRIVES,
    ("Drive", "size_gib"): quantities.DRIVE_SIZE,
    ("StorageArray", "usable_gib"): quantities.CAPACITY,
}
MULTILINE_FIELDS = {("Plan", "notes"), ("Certification", "note")}
GROUPS = {
    "virtual_switches": "Virtual switches",
    "teams": "Teams",
    "nics": "NICs",
    "own_nics": "NICs on this node",
}


def get_referable_names(plan: Plan, kind: str, own_nics: Sequence[str]) -> list[str]:
    """Return the names that a form field can choose from to refer to a plan object.

    ``kind`` is the object type as a key of ``references.WORDS``, such as "networks". For the type
    "own_nics", the result is the ``own_nics`` argument, which names the NICs of the node being
    edited.
    """
    if kind == "own_nics":
        return list(own_nics)
    if kind == "nics":
        names = {nic.name.casefold(): nic.name for node in plan.nodes for nic in node.nics}
        return list(names.values())
    owner = plan.storage if kind in ("arrays", "volumes") else plan
    return [part.name for part in getattr(owner, kind)]


@dataclass(frozen=True, slots=True)
class FieldFactory:
    """Creates the form fields for a plan's values.

    ``own_nics`` holds the NIC names of the node being edited. ``pending_names`` maps a plan list,
    such as "networks", to names that are not saved yet but that fields may already refer to.
    ``compact`` creates single-line fields for a grid.
    """

    plan: Plan
    own_nics: Sequence[str] = ()
    pending_names: Mapping[str, Sequence[str]] = field(default_factory=dict)
    compact: bool = False

    def make(self, leaf: Leaf, original: Any) -> forms.Field:
        """Return the form field for the plan field ``leaf``, with initial value ``original``.

        Grid fields that do not refer to other plan objects are cached and shared, because nothing
        modifies them.
        """
        if self.compact and leaf.ref is None:
            return _cached_grid_field(leaf, type(original).__name__, original)
        return self._build_field(leaf, original)

    def _build_field(self, leaf: Leaf, original: Any) -> forms.Field:
        info = field_info(leaf.part, leaf.name)
        options: dict[str, Any] = {"label": info.label, "help_text": info.help}
        annotation = leaf.bare
        if leaf.key == "dynamic_memory":
            return _dynamic_memory_field(original, options)
        if get_origin(annotation) is tuple:
            return self._list_field(leaf, annotation, original, options)
        if leaf.ref is not None:
            return self._reference_field(leaf, original, options)
        if get_origin(annotation) is Literal:
            return _choice_field(leaf, original, options)
        if annotation is bool:
            return _boolean_field(leaf, original, options)
        return _text_input_field(leaf, annotation, original, options, compact=self.compact)

    def _names_by_kind(self, leaf: Leaf) -> list[tuple[str, list[str]]]:
        kinds = leaf.ref.to if leaf.ref else ()
        groups = []
        for kind in kinds:
            saved_names = get_referable_names(self.plan, kind, self.own_nics)
            groups.append((kind, [*saved_names, *self.pending_names.get(kind, ())]))
        return groups

    def _reference_field(self, leaf: Leaf, original: Any, options: dict[str, Any]) -> forms.Field:
        groups = self._names_by_kind(leaf)
        names = list(dict.fromkeys(name for _, group in groups for name in group))
        if original is not None and original not in names:
            names.append(original)
            groups.append(("other", [original]))  # The stored value always remains a choice.
        if self.compact:
            return ParsedField(
                read=read_name(names), original=original, required=not leaf.optional, **options
            )
        field_choices: list[tuple[str, Any]] = [
            ("", _empty_label(leaf) if leaf.optional else "Select an option")
        ]
        if len(groups) > 1:
            field_choices += _option_groups(groups)
        else:
            field_choices += [(name, name) for name in names]
        values = {name: name for name in names}
        return PlanChoiceField(
            values=values,
            original=original,
            choices=field_choices,
            required=not leaf.optional,
            error_messages={"required": f"Select the {lower_first(options['label'])}."},
            **options,
        )

    def _list_field(
        self, leaf: Leaf, annotation: Any, original: Any, options: dict[str, Any]
    ) -> forms.Field:
        if leaf.ref is not None:
            return self._reference_list_field(leaf, original, options)
        element_type = get_args(annotation)[0]
        if get_origin(element_type) is Literal:
            labels = choices(leaf.part, leaf.name)
            return NameList(original=original, choices=list(labels.items()), **options)
        return _text_list_field(leaf, _find_marker(element_type, Normalized), original, options)

    def _reference_list_field(
        self, leaf: Leaf, original: Any, options: dict[str, Any]
    ) -> forms.Field:
        names = [name for _, group in self._names_by_kind(leaf) for name in group]
        if leaf.part == "LiveMigration":  # lists its networks in order of preference
            new_count = len(self.pending_names.get("networks", ()))
            return OrderField(names=names, original=original or (), new=new_count, **options)
        empty = None if leaf.optional else ()
        if len(names) > MAX_CHECKBOXES:
            options["help_text"] = f"{options['help_text']} Enter one name per line.".strip()
            return _multiline_field(read_names(names), original, empty, options)
        labels = _vm_labels(self.plan) if leaf.part == "RecoveryGroup" else {}
        field_choices = [(name, labels.get(name, name)) for name in names]
        return NameList(original=original, empty=empty, choices=field_choices, **options)


def _vm_labels(plan: Plan) -> dict[str, str]:
    """Add the number and the memory to each row's name, unless every row is a single VM."""
    labels = {}
    for vm in plan.vms if any(vm.count != 1 for vm in plan.vms) else ():
        memory = f" of {gib(vm.memory_gib)}" if vm.memory_gib else ""
        labels[vm.name] = f"{vm.name} ({pluralize(vm.count, 'VM')}{memory})"
    return labels


@lru_cache(maxsize=MAX_CACHED_FIELDS)
def _cached_grid_field(leaf: Leaf, kind: str, original: Any) -> forms.Field:
    """Return a cached form field for a grid cell.

    ``kind`` is the type name of ``original``. Without it, 1 and True would share a cache entry.
    """
    return FieldFactory(NO_PLAN, compact=True)._build_field(leaf, original)


def _option_groups(names_by_kind: list[tuple[str, list[str]]]) -> list[tuple[str, Any]]:
    """Return a titled group of choices for each kind. A name appears only in its first group."""
    groups = []
    listed_names: set[str] = set()
    for kind, names in names_by_kind:
        group_choices = [(name, name) for name in names if name.casefold() not in listed_names]
        listed_names.update(name.casefold() for name in names)
        if group_choices:
            groups.append((GROUPS.get(kind, "Other"), group_choices))
    return groups


def _read_dns_servers(text: str) -> Any:
    return read_list(read_dns_server, commas=True)(",".join(split_addresses(text)))


def _text_list_field(
    leaf: Leaf, normalized: Normalized | None, original: Any, options: dict[str, Any]
) -> forms.Field:
    """Return the field for a list of texts. ``normalized`` is their fixed format, if any."""
    read_entry = normalized.spell if normalized else None
    uses_commas = normalized is not None or field_info(leaf.part, leaf.name).comma_separated
    if not uses_commas:
        return _multiline_field(read_list(read_entry, commas=False), original, (), options)
    read = _read_dns_servers if leaf.name == "dns_servers" else read_list(read_entry, commas=True)
    return ParsedField(
        read=read,
        show=", ".join,
        original=original,
        empty=(),
        required=False,
        widget=forms.TextInput(attrs={"class": "mono"} if normalized else {}),
        **options,
    )


def _multiline_field(
    read: Callable[[str], Any], original: Any, empty: Any, options: dict[str, Any]
) -> forms.Field:
    widget = forms.Textarea(attrs={"rows": max(2, min(6, len(original or ()) + 1))})
    return ParsedField(
        read=read,
        show="\n".join,
        original=original,
        empty=empty,
        required=False,
        widget=widget,
        **options,
    )


def _find_marker(annotation: Any, kind: type) -> Any:
    if get_origin(annotation) is not Annotated:
        return None
    return next((mark for mark in annotation.__metadata__ if isinstance(mark, kind)), None)


def _empty_label(leaf: Leaf) -> str:
    if (leaf.part, leaf.name) == ("Certification", "status"):
        return "Not checked"  # as in the wizard; to the rules, it is still not set
    meaning = empty_meaning(leaf)
    return UNDECIDED if meaning is None else meaning


def _dynamic_memory_field(original: Any, options: dict[str, Any]) -> forms.Field:
    return PlanChoiceField(
        values={"fixed": False, "dynamic": True},
        original=original is not None,
        choices=[("fixed", "Off (static memory)"), ("dynamic", "On")],
        **options,
    )


def _choice_field(leaf: Leaf, original: Any, options: dict[str, Any]) -> forms.Field:
    labels = choices(leaf.part, leaf.name)
    allowed = get_args(leaf.bare)
    field_choices = [(str(value), labels.get(value, str(value))) for value in allowed]
    if leaf.optional:
        field_choices.insert(0, ("", _empty_label(leaf)))
    return PlanChoiceField(
        values={str(value): value for value in allowed},
        original=original,
        choices=field_choices,
        required=not leaf.optional,
        **options,
    )


def _boolean_field(leaf: Leaf, original: Any, options: dict[str, Any]) -> forms.Field:
    if not leaf.optional:
        return forms.BooleanField(initial=original, required=False, **options)
    return PlanChoiceField(
        values={"yes": True, "no": False},
        original=original,
        choices=[("", UNDECIDED), ("yes", "Yes"), ("no", "No")],
        required=False,
        **options,
    )


def _quantity(leaf: Leaf, integer: WholeNumber | None) -> Quantity:
    """Return the reader for the numeric plan field ``leaf``, which also converts units.

    ``integer`` holds the field's limits if it accepts only integers, and is None otherwise.
    """
    name = leaf.name.removeprefix("owned_")
    quantity = quantities.VLAN if name.endswith("vlan") else QUANTITIES.get((leaf.part, name))
    if quantity is None:
        unit = field_info(leaf.part, leaf.name).unit
        usual = USUAL.get(name, (0, LARGEST))
        kind = Percentage if unit == "%" else Quantity
        quantity = kind(AmountReader(unit, integer=integer is not None, usual=usual))
    return quantity.between(integer.minimum, integer.maximum or LARGEST) if integer else quantity


def _text_input_field(
    leaf: Leaf, annotation: Any, original: Any, options: dict[str, Any], *, compact: bool
) -> forms.Field:
    options = {**options, "required": not leaf.optional}
    integer = _find_marker(annotation, WholeNumber)
    if integer or _find_marker(annotation, Amount):
        return _number_field(leaf, integer, original, options, compact=compact)
    if normalized := _find_marker(annotation, Normalized):
        return _normalized_field(leaf, normalized, original, options)
    return _free_text_field(leaf, _find_marker(annotation, FreeText), original, options)


def _placeholder(leaf: Leaf) -> dict[str, str]:
    text = _empty_label(leaf) if leaf.optional else ""
    return {"placeholder": text} if text else {}


def _number_field(
    leaf: Leaf,
    integer: WholeNumber | None,
    original: Any,
    options: dict[str, Any],
    *,
    compact: bool,
) -> forms.Field:
    quantity = _quantity(leaf, integer)
    read: Callable[[str], Any] = read_count(quantity) if integer else quantity.read
    if compact and quantity is quantities.VM_DISK:  # users enter all disks in one cell
        read = read_disks
    _, maximum = quantity.limits
    attrs = {"inputmode": "numeric" if integer else "decimal", "autocomplete": "off"}
    return ParsedField(
        read=read,
        show=show_number,
        amounts=replace(quantity.amounts, maximum=maximum if integer else LARGEST),
        original=original,
        widget=forms.TextInput(attrs=_placeholder(leaf) | attrs),
        **options,
    )


def _normalized_field(
    leaf: Leaf, normalized: Normalized, original: Any, options: dict[str, Any]
) -> forms.Field:
    """Return the field for text with a fixed format, such as an IP address or a date."""
    read = {"subnet": read_subnet, "address": read_address}.get(normalized.kind, normalized.spell)
    if normalized.kind == "date":
        attrs = {"type": "date"}
    else:
        attrs = {**_placeholder(leaf), "class": "mono", "autocomplete": "off"}
    return ParsedField(read=read, original=original, widget=forms.TextInput(attrs=attrs), **options)


def _free_text_field(
    leaf: Leaf, free_text: FreeText | None, original: Any, options: dict[str, Any]
) -> forms.Field:
    widget: forms.Widget
    read: Callable[[str], Any]
    is_multiline = (leaf.part, leaf.name) in MULTILINE_FIELDS or "\n" in str(original)
    if is_multiline:
        rows = 4 if leaf.name == "notes" else 2
        widget = forms.Textarea(attrs={**_placeholder(leaf), "rows": rows})
        read = normalize_text
    else:
        widget = forms.TextInput(attrs={**_placeholder(leaf), "autocomplete": "off"})
        read = read_domain if leaf.name == "domain" else normalize_line

    # The form's own limits never reject a longer text that is already stored.
    max_length = free_text.max_length if free_text else None
    if leaf.name == "name" and not leaf.optional:
        max_length = max(LONGEST_NAME, len(original or ""))
    elif max_length is None and not is_multiline:
        max_length = max(LONGEST_LINE, len(original or ""))

    error_messages = {}
    if leaf.name == "name":
        error_messages["required"] = f"{options['label']} name is required."
    return ParsedField(
        read=read,
        original=original,
        max_length=max_length,
        widget=widget,
        error_messages=error_messages,
        **options,
    )
