"""Reads durations and times of day as people type them. Each error can follow a field's name."""

import re

from planner.engine.core.text.amounts import AmountReader

NUMBER = r"[0-9][0-9.,]{0,11}|\.[0-9]{1,6}"
UNIT_MINUTES = {"days": 24 * 60, "hours": 60, "minutes": 1}
WITH_UNITS = re.compile(
    rf"(?:(?P<days>{NUMBER}) ?(?:d|days?),? ?)?"
    rf"(?:(?:and )?(?P<hours>{NUMBER}) ?(?:h|hrs?|hours?),? ?)?"
    rf"(?:(?:and )?(?P<minutes>{NUMBER}) ?(?:m|mins?|minutes?))?\.?"
)
LIKE_A_CLOCK = re.compile(r"(?P<hours>[0-9]{1,3})(?::| ?h ?)(?P<minutes>[0-5][0-9])(?: ?h)?")
TIME_OF_DAY = re.compile(
    r"(?P<hour>[01]?[0-9]|2[0-3])(?:[:.h]?(?P<minute>[0-5][0-9])(?::00)?)?"
    r" ?(?:(?P<half>[ap])\.?m\.?|h)?"
)


def read_hours(text: str) -> float:
    return _minutes(text, "hours", "4 or 2 h 30 min") / 60


def read_minutes(text: str) -> int:
    """Read a task's duration. A day is refused, because it could be a working day."""
    match = WITH_UNITS.fullmatch(_plain(text))
    if match and match["days"]:
        raise ValueError("must be in hours or minutes, because a day could mean 8 or 24 hours")
    minutes = round(_minutes(text, "minutes", "45 or 1 h 30 min"), 6)
    if minutes != int(minutes):
        raise ValueError("must be a whole number of minutes. For hours, add the unit, as in 1.5 h")
    return int(minutes)


def read_time_of_day(text: str) -> str:
    """Return a time such as "10 PM" or "22.00" in the form "22:00"."""
    match = TIME_OF_DAY.fullmatch(_plain(text))
    if match is None or (match["half"] and not 1 <= int(match["hour"]) <= 12):
        raise ValueError("must be a time from 00:00 to 23:59, such as 22:00 or 10 PM")
    hour = int(match["hour"])
    if match["half"]:
        hour = hour % 12 + (12 if match["half"] == "p" else 0)
    return f"{hour:02}:{match['minute'] or '00'}"


def _minutes(text: str, default_unit: str, examples: str) -> float:
    text = _plain(text)
    figures = {}
    if re.fullmatch(NUMBER, text):
        figures = {default_unit: text}
    elif match := LIKE_A_CLOCK.fullmatch(text) or WITH_UNITS.fullmatch(text):
        figures = {unit: figure for unit, figure in match.groupdict().items() if figure}
    if not figures:
        raise ValueError(f"must be one duration, such as {examples}")
    minutes = 0.0
    for unit, figure in figures.items():
        if unit == "minutes" and re.fullmatch(r"[1-9][0-9]?[.,][0-9]{3}", figure):
            minutes += AmountReader(integer=True).one(figure)
        else:
            minutes += AmountReader().one(figure) * UNIT_MINUTES[unit]
    return minutes


def _plain(text: str) -> str:
    return " ".join(text.casefold().split()).removeprefix("about ")
