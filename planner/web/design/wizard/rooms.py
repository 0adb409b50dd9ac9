"""The questions about server rooms, as a group of fields for each step that has some."""

from dataclasses import replace
from typing import Any

from crispy_forms.layout import Div, Field

from planner.engine.core.hardware.rooms import has_like_rooms, room_routes, rooms_of
from planner.engine.core.plan import Plan
from planner.engine.core.text import quantities
from planner.engine.designer.questions.between_rooms import NEITHER_ROOM, arrays, witness_room
from planner.engine.designer.questions.room_limits import obstacles, why_rooms_are_fixed
from planner.engine.designer.questions.rooms import MAX_NAME_LENGTH, UNNAMED, USUAL_NAMES
from planner.engine.designer.stages.rooms import MBPS_PER_GBPS
from planner.web.design.wizard.fields import AmountField, Choice, Option, TextField
from planner.web.design.wizard.layout import Include, Live, choice, side_by_side
from planner.web.design.wizard.row_table import Values
from planner.web.design.wizard.step_form import StepForm

NAME_FIELDS = {"room_1": "First room", "room_2": "Second room"}
ARRAYS = (Option("1", "One"), Option("2", "Two, mirrored"))
UNCONFIRMED = Option("open", "Not confirmed")
FAILOVER = (Option("automatic", "Automatic"), Option("manual", "Manual"), UNCONFIRMED)
IS_AUTOMATIC = {"automatic": True, "manual": False, "open": None}
ROUTES = (Option("1", "One"), Option("2", "Two"), UNCONFIRMED)
INTERNET_LINES = (Option("2", "Yes"), Option("1", "No"), UNCONFIRMED)
ROUTES_HINT = (
    "Until you confirm them, two routes and the gray values are stated as conditions in the "
    "documents."
)


def asked_rooms(form: StepForm) -> tuple[str, ...]:
    """Return the rooms that a step asks about. The page with all steps can remove the second."""
    keeps_rooms = has_like_rooms(form.plan) and form.sent.get("rooms") != "1"
    return rooms_of(form.plan) if keeps_rooms else ()


def room_options(rooms: tuple[str, ...]) -> list[Option]:
    return [Option(str(number), room) for number, room in enumerate(rooms, 1)]


class RoomCount:
    """The number of rooms and their names, unless the plan's rooms cannot change here."""

    def __init__(self, form: StepForm) -> None:
        self.form = form
        self.is_obstructed = not form.answers.rooms and bool(obstacles(form.answers))
        if why_rooms_are_fixed(form.plan):
            return
        names = form.answers.rooms
        options = (Option("1", "One"), Option("2", "Two", unavailable=self._obstacle()))
        form.ask("rooms", Choice("Server rooms", options), "2" if names else "1")
        for index, (name, label) in enumerate(NAME_FIELDS.items()):
            field = TextField(
                f"{label} (optional)", placeholder=USUAL_NAMES[index], max_length=MAX_NAME_LENGTH
            )
            form.ask(name, field, (names or UNNAMED)[index], plain_label=label)

    def _obstacle(self) -> str:
        """Return why Two is disabled. The designer reports a conflict with unsaved answers."""
        form = self.form
        if not self.is_obstructed or form.sent.get("rooms") == "2":
            return ""
        names = ("storage", "storage_cabling", "drive_media")  # on the page with all steps
        sent = {name: form.sent[name] for name in names if name in form.sent}
        return " ".join(
            obstacles(replace(form.answers, windows_server=form.version, **sent)).values()
        )

    def count_layout(self) -> Live | Field | None:
        if "rooms" not in self.form.fields:
            return None
        return Live("rooms-choice", choice("rooms")) if self.is_obstructed else choice("rooms")

    def names_layout(self) -> Div | None:
        is_asked = "rooms" in self.form.fields
        return side_by_side(*NAME_FIELDS, only="if-two-rooms") if is_asked else None

    def changes(self) -> dict[str, Any]:
        form = self.form
        if not form.is_changed("rooms", *NAME_FIELDS) or not form.value("rooms"):
            return {}
        names = tuple(form.value(name) or "" for name in NAME_FIELDS)
        return {"rooms": names if form.value("rooms") == "2" else ()}


class RoomStorage:
    """The arrays of two rooms, their failover, and how the rooms reach the witness."""

    def __init__(self, form: StepForm) -> None:
        self.form = form
        self.rooms = asked_rooms(form)
        if not self.rooms:
            return
        plan, answers = form.plan, form.answers
        # A guess about a running cluster is not preselected, so that the user has to answer.
        count = answers.arrays if plan.is_existing else arrays(plan) or 2
        form.ask("arrays", Choice("Arrays", ARRAYS), count)
        option_by_value = {value: option for option, value in IS_AUTOMATIC.items()}
        failover = Choice("Failover between the arrays", FAILOVER)
        form.ask("automatic_failover", failover, option_by_value[answers.automatic_failover])
        places = [Option(str(NEITHER_ROOM), "Outside both rooms"), *room_options(self.rooms)]
        place = answers.witness_room if plan.is_existing else witness_room(plan) or NEITHER_ROOM
        form.ask("witness_room", Choice("Location of the share", places), place)
        lines = Choice("Each room has its own internet line", INTERNET_LINES)
        selection = answers.internet_lines or UNCONFIRMED.value
        form.ask("internet_lines", lines, selection, plain_label="Internet line in each room")

    def changes(self) -> dict[str, Any]:
        form = self.form
        changes: dict[str, Any] = {}
        for name in ("arrays", "witness_room"):
            if (number := form.new_number(name)) is not None:
                changes[name] = int(number)
        if form.is_changed("internet_lines"):
            changes["internet_lines"] = {"1": 1, "2": 2}.get(form.value("internet_lines"))
        if form.is_changed("automatic_failover"):
            changes["automatic_failover"] = IS_AUTOMATIC.get(form.value("automatic_failover"))
        return changes


class RoomRoutes:
    """The number of cable routes between two rooms, their speed and the round-trip time."""

    def __init__(self, form: StepForm) -> None:
        self.form = form
        self.is_asked = bool(asked_rooms(form)) and len(room_routes(form.plan)) in (1, 2)
        if not self.is_asked:
            return
        answers = form.answers
        routes = Choice("Separate cable routes between the rooms", ROUTES)
        form.ask("routes", routes, answers.routes or UNCONFIRMED.value)
        speed = AmountField("Speed per route (Gbit/s)", quantities.SPEED)
        form.ask("route_gbps", speed, answers.route_gbps)
        round_trip = AmountField("Round-trip time (ms)", quantities.ROUND_TRIP)
        form.ask("round_trip_ms", round_trip, answers.round_trip_ms)

    def layout(self) -> Div | None:
        if not self.is_asked:
            return None
        hint = (
            Include("design/wizard/_hint.html", text=ROUTES_HINT)
            if self.form.plan.assumed
            else None
        )
        return Div(
            choice("routes"),
            side_by_side("route_gbps", "round_trip_ms"),
            hint,
            css_class="if-two-rooms",
        )

    def changes(self) -> dict[str, Any]:
        form = self.form
        changes = {
            name: form.value(name)
            for name in ("route_gbps", "round_trip_ms")
            if form.is_changed(name)
        }
        if form.is_changed("routes"):
            changes["routes"] = {"1": 1, "2": 2}.get(form.value("routes"))
        return changes

    def suggestions(self, result: Plan) -> Values:
        if not (self.is_asked and room_routes(result)):
            return {}
        route = room_routes(result)[0]
        speed_gbps = route.bandwidth_mbps and route.bandwidth_mbps / MBPS_PER_GBPS
        return {"route_gbps": speed_gbps, "round_trip_ms": route.round_trip_ms}
