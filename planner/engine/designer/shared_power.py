"""Carries an answer about the power feeds of the client's devices from one option to another."""

from planner.engine.core.editing.assumptions import assumed_places, confirm, is_assumed
from planner.engine.core.paths import Names
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import devices
from planner.engine.core.running.guessed_hardware import LISTS
from planner.engine.designer.assumptions import with_entered

Feeds = dict[Names, tuple[str, ...]]


def answered_feeds(old: Plan, new: Plan) -> Feeds:
    """Return the feeds that an edit entered or confirmed. In a change, Today has those answers."""
    if new.is_existing:
        return {}
    known = _known_feeds(old)
    return {names: feeds for names, feeds in _known_feeds(new).items() if known.get(names) != feeds}


def follow_power_feeds(plan: Plan, old: Plan, new: Plan) -> Plan:
    """Return ``plan`` with the answers that turned another option's ``old`` into ``new``."""
    answered = answered_feeds(old, new)
    if not answered:
        return plan
    own = _client_feeds(plan)
    plan = with_entered(plan, {names: feeds for names, feeds in answered.items() if names in own})
    is_yes = _assumed_feeds(old) and not _assumed_feeds(new)
    if is_yes and all(len(feeds) > 1 for feeds in answered.values()):
        return confirm(plan, _assumed_feeds(plan))
    return plan


def _client_feeds(plan: Plan) -> Feeds:
    return {
        (*LISTS[type(device)], device.name, "power_feeds"): device.power_feeds
        for device in devices(plan)
        if device.owned
    }


def _known_feeds(plan: Plan) -> Feeds:
    feeds = _client_feeds(plan)
    return {
        names: value for names, value in feeds.items() if value and not is_assumed(plan, *names)
    }


def _assumed_feeds(plan: Plan) -> set[str]:
    return {place for place in assumed_places(plan) if place.endswith("/power_feeds")}
