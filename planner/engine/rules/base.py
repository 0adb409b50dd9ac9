"""The ``Rule`` class, the ``rule`` decorator, the rule registry and the results rules yield."""

import inspect
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from enum import StrEnum

from planner.engine.core.paths import path
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.rules.facts import Origin, Source
from planner.engine.schema import StorageArray, Vm, Volume
from planner.engine.schema.fields import Version

PACK_DATE = "2026-12-28"  # date of this rule pack, and the default date for checks

Applies = Callable[[Plan], "bool | Unknown"]


class Level(StrEnum):
    """The severity of a finding, from most to least severe."""

    BLOCKER = "blocker"
    UNSUPPORTED = "unsupported"
    RISK = "risk"
    ADVICE = "advice"
    UNKNOWN = "unknown"

    @property
    def rank(self) -> int:
        """Return a sort key that puts the most severe level first."""
        return _RANKS[self]

    def is_worse_than(self, other: Level) -> bool:
        return self.rank < other.rank


_RANKS = {level: rank for rank, level in enumerate(Level)}


# Not frozen, because thousands are created and a frozen dataclass is several times slower to
# create. Treat instances as immutable.
@dataclass(slots=True)
class Problem:
    """A problem that a rule found in a plan, which the engine turns into a ``Finding``.

    ``subject`` is the path of the affected object, such as ``nodes/HV01``, and ``message`` is one
    plain sentence. ``is_minor`` lowers the finding to a recommendation.

    A rule's level can depend on the Windows Server version. The plan's version is used, unless the
    problem gives another ``version``, such as that of one older node. If the rule applies only
    because of such nodes, the engine adds a sentence that names them and their version. Set
    ``names_version`` to omit that sentence if the message already gives the version.
    """

    subject: str
    message: str
    version: Version | None = None
    is_minor: bool = False
    names_version: bool = False


@dataclass(slots=True)
class Unknown:
    """An open question: a rule needs ``field`` of the object ``subject``, but it is not set.

    If ``is_assumed``, the field has a value that nobody has confirmed.
    """

    subject: str
    field: str
    is_assumed: bool = False


# A rule's check function, which takes a plan. If it has a ``today`` parameter, it also receives the
# ISO date.
RuleCheck = Callable[..., Iterator[Problem | Unknown]]


def always(plan: Plan) -> bool:
    return True


@dataclass(frozen=True, slots=True)
class Rule:
    """A design rule with its texts, sources and check function.

    ``level`` is either a single level or a level for each Windows Server version. The rule is not
    checked for versions that have no level. ``source_note`` says how reliable the source is, if its
    name does not make that clear. ``more_sources`` support the parts that ``source`` does not
    cover, such as the limits of older versions.

    ``facts`` holds IDs from ``data/facts-index.json``, and ``tests`` holds the IDs of the related
    cluster validation tests. ``is_dated`` says that ``check`` takes a ``today`` argument.
    """

    id: str
    level: Level | Mapping[Version, Level]
    title: str
    why: str
    remedy: str
    source: Source
    facts: tuple[str, ...]
    origin: Origin
    tests: tuple[str, ...]
    applies: Applies
    check: RuleCheck
    is_dated: bool = False
    source_note: str = ""
    more_sources: tuple[Source, ...] = ()

    def findings(self, plan: Plan, today: str = PACK_DATE) -> Iterator[Problem | Unknown]:
        return self.check(plan, today=today) if self.is_dated else self.check(plan)

    def level_for(self, version: Version) -> Level | None:
        """Return the rule's level for a Windows Server version, or None if it does not apply."""
        if isinstance(self.level, Level):
            return self.level
        return self.level.get(version)

    def holds_for_any(self, versions: frozenset[Version]) -> bool:
        """Return whether the rule applies to at least one of the Windows Server versions."""
        return isinstance(self.level, Level) or not versions.isdisjoint(self.level)

    @property
    def levels(self) -> dict[Version, Level]:
        levels = ((version, self.level_for(version)) for version in VERSIONS)
        return {version: level for version, level in levels if level is not None}

    @property
    def cites_microsoft(self) -> bool:
        return self.source.origin == "microsoft"

    @property
    def worst(self) -> Level:
        """Return the most severe level that the rule has in any Windows Server version."""
        return min(self.levels.values(), key=lambda level: level.rank)


RULES: dict[str, Rule] = {}


def rule(
    level: Level | Mapping[Version, Level],
    *,
    title: str,
    why: str,
    remedy: str,
    source: Source,
    more_sources: tuple[Source, ...] = (),
    source_note: str = "",
    facts: tuple[str, ...] = (),
    origin: Origin | None = None,
    tests: tuple[str, ...] = (),
    applies: Applies = always,
) -> Callable[[RuleCheck], RuleCheck]:
    """Return a decorator that registers a check function as a design rule.

    The rule's ID has the form ``module.function-name``. ``level`` is the severity of its findings,
    either fixed or by Windows Server version. ``applies`` decides whether the rule is relevant to a
    plan. ``origin`` says whose guidance the rule is based on. It defaults to the origin of
    ``source``, so give it only for a rule that reproduces a validation test or an analyzer check.
    """

    def register(check: RuleCheck) -> RuleCheck:
        module = check.__module__.rpartition(".")[2]
        rule_id = f"{module}.{getattr(check, '__name__', '').replace('_', '-')}"
        if rule_id in RULES:
            raise ValueError(f"rule ID {rule_id} is already registered")
        RULES[rule_id] = Rule(
            id=rule_id,
            level=level,
            title=title,
            why=why,
            remedy=remedy,
            source=source,
            facts=facts,
            origin=origin or source.origin,
            tests=tests,
            applies=applies,
            check=check,
            is_dated="today" in inspect.signature(check).parameters,
            source_note=source_note,
            more_sources=more_sources,
        )
        return check

    return register


def since(floor: Version, level: Level, before: Level | None = None) -> dict[Version, Level]:
    """Map Windows Server versions to a rule's severity, with ``level`` from ``floor`` onward.

    Versions older than ``floor`` get the severity ``before``. If that is not given, the rule is not
    checked for them.
    """
    index = VERSIONS.index(floor)
    older = {version: before for version in VERSIONS[:index] if before is not None}
    return {**older, **dict.fromkeys(VERSIONS[index:], level)}


def until(last: Version, level: Level) -> dict[Version, Level]:
    """Map the Windows Server version ``last`` and all earlier ones to the severity ``level``.

    A rule with this mapping is not checked for later versions.
    """
    return dict.fromkeys(VERSIONS[: VERSIONS.index(last) + 1], level)


def vm_subject(vm: Vm) -> str:
    return path("vms", vm.name)


def array_subject(array: StorageArray) -> str:
    return path("storage", "arrays", array.name)


def volume_subject(volume: Volume) -> str:
    return path("storage", "volumes", volume.name)
