"""Tells a buyer that a subscription or support ends before the work does."""

import datetime

from planner.engine.change_plan.schedule.deadlines import MissedDeadline
from planner.engine.core.dates.lifecycle import SUPPORT
from planner.engine.core.text.formatting import date
from planner.engine.core.text.labels import version_name
from planner.engine.documents.proposal.english.words import count_with_noun
from planner.engine.documents.proposal.proposal import Proposal

# The last day of Extended Security Updates outside Azure, by the day on which support ended.
LAST_EXTENDED_UPDATES = {
    dates.extended: datetime.date.fromisoformat(dates.security_updates)
    for dates in SUPPORT.values()
    if dates.security_updates
}
WINDOWS_NAMES = frozenset(map(version_name, SUPPORT))


def retired_windows(proposal: Proposal) -> str:
    """Return the old Windows Server version's name if the offer uses its end-of-support date."""
    situation = proposal.offer.situation
    if situation is None or not situation.windows_server:
        return ""
    for version, dates in SUPPORT.items():
        name = version_name(version)
        if dates.extended == situation.support_ends_on and name.endswith(situation.windows_server):
            return name
    return ""


def describe_renewal(deadline: MissedDeadline, today: datetime.date) -> str:
    verb = "ended" if deadline.last_day < today else "ends"
    end = "erase your last VMware host" if deadline.keeps_hosts else "retire your existing hosts"
    return (
        f"Your VMware subscription {verb} on {date(deadline.last_day)}, but you need it until we "
        f"{end} on {date(deadline.needed_until)}. Our price does not include the renewal."
    )


def describe_support_gap(proposal: Proposal, deadline: MissedDeadline) -> str:
    windows = deadline.product if deadline.product in WINDOWS_NAMES else retired_windows(proposal)
    support = f"Support for {windows or 'the software on your current servers'}"
    work = "work" if proposal.is_change else "migration"
    last_day, done_on = date(deadline.last_day), date(deadline.needed_until)
    today = proposal.best.today
    if deadline.last_day < today:
        gap = (
            f"{support} ended on {last_day}. Your existing servers will remain in use until the "
            f"{deadline.upgrade or work} is complete on {done_on}."
        )
    else:
        length = _gap_length(deadline)
        gap = (
            f"{support} ends on {last_day}, {length} before the planned end of the "
            f"{deadline.upgrade or work} ({done_on})."
        )
    cover = "Extended Security Updates" if windows else "an extended support agreement"
    sentences = [
        gap,
        _exposure(deadline, cover, today),
        "We recommend restricting access to them.",
        f"The {work} does not upgrade the operating system inside a VM.",
    ]
    if windows and proposal.work:
        sentences.append(f"The same end of support applies to any VMs that run {windows}.")
    return " ".join(sentences)


def summarize_support_gap(deadline: MissedDeadline, today: datetime.date) -> str:
    """Return the first page's sentence on the time without security updates."""
    period = f"for {_gap_length(deadline)} after {date(deadline.last_day)}"
    if deadline.last_day < today:
        period = f"until the {deadline.upgrade or 'work'} ends on {date(deadline.needed_until)}"
    return f"Your current servers will run without regular security updates {period}."


def _gap_length(deadline: MissedDeadline) -> str:
    if deadline.days_late < 14:
        return count_with_noun(deadline.days_late, "day")
    return f"about {count_with_noun(round(deadline.days_late / 7), 'week')}"


def _exposure(deadline: MissedDeadline, cover: str, today: datetime.date) -> str:
    extended_end = LAST_EXTENDED_UPDATES.get(deadline.last_day.isoformat())
    if extended_end and extended_end < today:
        return (
            f"Extended Security Updates ended on {date(extended_end)}, so your existing servers "
            "no longer receive any security fixes."
        )
    text = (
        f"Unless you have {cover}, your existing servers will receive no security fixes between "
        "those dates."
    )
    if extended_end and extended_end < deadline.needed_until:
        text += f" Extended Security Updates end on {date(extended_end)}."
    return text
