"""The wizard's fifth step: the NIC ports of each node."""

from collections import Counter
from collections.abc import Iterator
from typing import Any, ClassVar

from crispy_forms.layout import Div, Layout

from planner.core.formatting import choice as choice_label
from planner.core.plan import Plan
from planner.designer.nic_cards import NICS_WITH_TWO_LAYOUTS, NicKind, has_like_nics
from planner.designer.questions.answer_checks import MAX_NICS
from planner.designer.questions.answers import Answers
from planner.web.wizard.fields import (
    AmountField,
    Choice,
    Option,
    number_options,
    select,
)
from planner.web.wizard.port_table import port_rows
from planner.web.wizard.step_form import (
    Include,
    Live,
    MoreOptions,
    StepForm,
    choice,
    note,
    side_by_side,
    stacked,
)

LAYOUTS = (
    Option(
        "dedicated",
        "Dedicated NICs",
        "One each for the LAN, the heartbeat and iSCSI, without NIC redundancy.",
    ),
    Option(
        "team",
        "A team and iSCSI",
        "Two teamed NICs carry all traffic except iSCSI, and either can fail.",
    ),
)
RDMA = {"none": "None", "iwarp": "iWARP", "roce_v2": "RoCE"}
GROUPS = ("", "_2", "_3")  # the suffixes of the fields for each type of port
MIXED = "If the nodes also have NICs of another speed or RDMA type, add those ports here."
UNLIKE = "The nodes have different NICs, or more types of NIC than this step can show."


class NetworkingForm(StepForm):
    field_of_answer: ClassVar = {"layout": "nics"}

    def questions(self) -> None:
        plan, answers = self.plan, self.answers
        has_nics = bool(plan.nodes and plan.nodes[0].nics)
        self.groups = list(Counter(answers.nics).items()) if has_nics else []
        self.are_alike = has_like_nics(plan) and len(self.groups) <= len(GROUPS)
        if self.are_alike:
            self._ask_for_ports()

    def _ask_for_ports(self) -> None:
        empty = ((None, "none"), None)
        (speed, rdma), count = self.groups[0] if self.groups else empty
        ports = Choice("NIC ports per node", number_options((2, 3, 4, 6, 8), count))
        self.ask("nics", ports, count)
        speeds = Choice("Speed (Gbit/s)", number_options((1, 10, 25, 100), speed or None))
        self.ask("speed", speeds, speed or None)
        self.ask("rdma", Choice("RDMA", (Option(*each) for each in _rdma_choices(rdma))), rdma)
        if self.plan.windows_server != "2008r2":
            self.ask("layout", Choice("Layout", LAYOUTS, "row"), self.answers.layout or "dedicated")
        self.ask_to_suggest("nics", "Use the suggested NIC ports")
        self.ask("nics_other", _count("Another number of ports"))
        self.ask("speed_other", _speed("Another speed (Gbit/s)"))
        for index, suffix in enumerate(GROUPS[1:], 1):
            (speed, rdma), count = self.groups[index] if index < len(self.groups) else empty
            self.ask(f"nics{suffix}", _count(f"Ports (NIC type {index + 1})"), count)
            self.ask(f"speed{suffix}", _speed(f"Gbit/s (NIC type {index + 1})"), speed or None)
            self.ask(
                f"rdma{suffix}", select(f"RDMA (NIC type {index + 1})", _rdma_choices(rdma)), rdma
            )

    def layout(self) -> Layout:
        table = Live("ports", Include("wizard/_ports.html"))
        if not self.are_alike:
            return stacked(note(UNLIKE, "networks/nics/", "Edit the NICs"), MoreOptions())
        needs_rdma = self.plan.has_storage("storage_spaces_direct", "smb")
        shown: list[Div] = []
        folded: list[Div] = []
        for index, suffix in enumerate(GROUPS[1:], 1):
            names = (f"{name}{suffix}" for name in ("nics", "speed", "rdma"))
            row = side_by_side(*names, only="is-narrow")
            (shown if index < len(self.groups) else folded).append(row)
        is_iscsi = self.plan.storage.type == "iscsi"
        return stacked(
            side_by_side(choice("nics"), choice("speed"), *[choice("rdma")] * needs_rdma),
            *shown,
            side_by_side(choice("layout"), only=f"if-three-ports{' with-iscsi' * is_iscsi}")
            if "layout" in self.fields and len(self.groups) <= 1
            else None,
            table,
            MoreOptions(
                *[choice("rdma")] * (not needs_rdma),
                side_by_side("nics_other", "speed_other"),
                Include("wizard/_hint.html", text=MIXED) if folded else None,
                *folded,
                *self.suggest_fields,
            ),
        )

    def follow(self, result: Plan) -> None:
        super().follow(result)
        self.ports = list(port_rows(result))

    def is_asked(self, name: str) -> bool:
        if name != "layout":
            return True
        has_iscsi = self.sent.get("storage", self.plan.storage.type) == "iscsi"
        return has_iscsi and self.entered("nics") == str(NICS_WITH_TWO_LAYOUTS)

    def clean(self) -> dict[str, Any]:
        """Require a speed for each type of port that has a number of ports, and the reverse."""
        super().clean()
        if self.errors or not self._has_changed_ports:
            return self.cleaned_data
        for suffix in GROUPS:
            count, speed = self.number(f"nics{suffix}"), self.number(f"speed{suffix}")
            if count and not speed:
                self.add_error(f"speed{suffix}", "Enter the speed of these ports")
            elif not count and (not suffix or self._is_described(suffix)):
                self.add_error(f"nics{suffix}", "Enter the number of these ports")
        if not self.errors and not 2 <= len(self._nics()) <= MAX_NICS:
            self.add_error(
                self.field_for("nics"), f"Enter a total of 2 to {MAX_NICS} NIC ports per node"
            )
        return self.cleaned_data

    def _is_described(self, suffix: str) -> bool:
        """Return whether the user entered a speed or an RDMA type for a type of port."""
        names = (f"speed{suffix}", f"rdma{suffix}")
        return any(self.has(name) and self.value(name) not in (None, "none") for name in names)

    @property
    def _has_changed_ports(self) -> bool:
        return self.has(*(e for e in self.shown if e.startswith(("nics", "speed", "rdma"))))

    def _nics(self) -> tuple[NicKind, ...]:
        """Return the ports. They keep their order if only their speed or RDMA type changed."""
        groups = list(self._groups())
        if [count for _, count in groups] != [count for _, count in self.groups]:
            return tuple(kind for kind, count in groups for _ in range(count))
        now = {was: kind for (was, _), (kind, _) in zip(self.groups, groups, strict=True)}
        return tuple(now[kind] for kind in self.answers.nics)

    def _groups(self) -> Iterator[tuple[NicKind, int]]:
        for suffix in GROUPS:
            count, speed = self.number(f"nics{suffix}"), self.number(f"speed{suffix}")
            if count and speed:
                yield (speed, self.value(f"rdma{suffix}") or "none"), int(count)

    def change(self, answers: Answers) -> Answers:
        if self._has_changed_ports:
            answers = answers.given(nics=self._nics())
        is_offered = len(set(answers.nics)) == 1 and len(answers.nics) == NICS_WITH_TWO_LAYOUTS
        if is_offered and answers.has_two_layouts and self.has("layout", "nics", "nics_other"):
            answers = answers.given(layout=self.value("layout"))
        return answers


def _count(label: str) -> AmountField:
    return AmountField(label, limits=(0, MAX_NICS), example=2)


def _speed(label: str) -> AmountField:
    return AmountField(label, limits=(0.1, 800), example=25, integer=False)


def _rdma_choices(current: str) -> list[tuple[str, str]]:
    own = {} if current in RDMA else {current: choice_label(current, "Nic.rdma")}
    return list((RDMA | own).items())
