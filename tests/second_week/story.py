"""The seeds to run, and what a seeded week or year has chosen and done."""

import os
from collections import Counter
from itertools import count

from tests.support.generated import count_cases


def seeds(variable, default_count):
    if chosen := os.environ.get(variable):
        first, _, last = chosen.partition("-")
        return range(int(first), int(last or first) + 1)
    return range(default_count)


YEARS = seeds("TEST_YEARS", count_cases(28, sample=2))


class Story:
    def __init__(self, random):
        self.random = random
        self.finished = Counter()  # by the name of the action
        self._numbers = count(100)

    def expect(self, actions):
        """List these actions even if they never finish, which fails a long run."""
        for action in actions:
            self.finished.setdefault(action.__name__, 0)

    def log(self, line):
        print(line)  # noqa: T201 - pytest shows the story of a week that fails

    def choose(self, values):
        value = self.random.choice(values)
        self.log(f"    {value}")
        return value

    def new_number(self):
        return next(self._numbers)
