"""Gives every test run the same date, since findings, proposals and links change over time.

The clock starts in the morning and keeps running, so no run crosses midnight. Child processes,
browsers and PostgreSQL keep the real time.
"""

import datetime
import os

import time_machine

from planner.engine.rules.base import PACK_DATE

TODAY = datetime.date.fromisoformat(os.environ.get("TEST_DATE") or PACK_DATE)


def start(config):
    morning = datetime.datetime.combine(TODAY, datetime.time(9), datetime.UTC)
    travel = time_machine.travel(morning.timestamp())
    travel.start()
    config.add_cleanup(travel.stop)
