"""Reads when there is no failover, and which task ends the full rollback."""

import datetime
import re

from tests.agreement.phrases import DATES, days, plain


def _days_in(periods):
    """Return the single days, because the proposal joins periods that overlap."""
    found = set()
    for period in periods:
        first = datetime.date.fromisoformat(period["starts_on"])
        last = datetime.date.fromisoformat(period["ends_on"])
        found.update(first + datetime.timedelta(count) for count in range((last - first).days + 1))
    return sorted(map(str, found))


def from_changes(changes):
    task = changes["tasks"][changes["kept_hosts"]["no_return_task"] - 1]
    periods = changes["kept_hosts"]["without_failover"]
    return {
        "days": _days_in(periods),
        "as_today": all(period["as_today"] for period in periods),
        "no_return_task": task["number"],
        "no_return_on": task["starts_on"],
    }


def from_text(text):
    periods = re.findall(r"\(([^()]*)\), there is no failover([^.]*)", plain(text))
    number, when = re.search(r"Once task (\d+) \((.*?)\) (?:erases|updates)", plain(text)).groups()
    return {
        "days": _days_in(days(dates) for dates, _ in periods),
        "as_today": any("today" in ending for _, ending in periods),
        "no_return_task": int(number),
        "no_return_on": days(when)["starts_on"],
    }


def from_proposal(text, project_start):
    """Read the client's wording. A period that is as today has only an end."""
    sentence = re.search(r"[^.]*no (?:automatic )?failover[^.]*", plain(text))[0]
    periods = [days(match[0]) for match in DATES.finditer(sentence)]
    is_as_today = "As is the case today" in sentence
    if is_as_today:
        periods[0]["starts_on"] = project_start
    when = re.search(r"Before ([^.]*), you can return all VMs", plain(text))[1]
    return {
        "days": _days_in(periods),
        "as_today": is_as_today,
        "no_return_on": days(when)["starts_on"],
    }
