"""Hypothesis strategies for any valid plan, built from the type annotations of the format.

``plans()`` generates complete plans. ``bent_plans(bases)`` puts generated values into a real plan,
which reaches the rules that have many preconditions. Both draw arbitrary text for names and
references. ``repaired`` then removes duplicates and points every reference at an object in the
plan.
"""

import random
from dataclasses import fields, is_dataclass, replace
from types import UnionType
from typing import Annotated, Literal, Union, get_args, get_origin
from zlib import crc32

from hypothesis import strategies as st

from planner.engine.core.caching import cache_for_process
from planner.engine.core.dates.closed_dates import calendar_faults
from planner.engine.core.dates.maintenance_window import window_faults
from planner.engine.core.editing.renaming import canonical
from planner.engine.core.plan import Plan
from planner.engine.core.references import ref_of
from planner.engine.core.structure import KEYS, field_annotations
from planner.engine.rules import RULES, Level
from planner.engine.rules.team_policy import TeamPolicy
from planner.engine.schema.fields import Amount, FreeText, Normalized, Ref, WholeNumber

LARGEST = 2**53
# Names that collide, differ only in case, casefold oddly, or contain path and pattern characters.
NAMES = (
    *("HV01", "HV02", "hv03", "LAN", "lan", "iSCSI", "NIC1", "NIC2", "Team", "CSV01", "VM01"),
    *("a/b", "100%", "%2F", "*", "[x]", "?", ".", "-", "..", " ", " padded ", "two\nlines", "a\tb"),
    *("straße", "STRASSE", "İ", "ΣΣς", "日本語", "👩\u200d💻", "e\u0301", "\u202eabc", "nodes"),
    *("None", "0", "<b>", "{{ x }}", "x" * 16, "y" * 300),
)
TEXTS = (
    *("", " ", "C:", r"\\fs01\witness$", "iqn.1991-05.com.microsoft:hv01", "Default", "10.0.0.1"),
    *("DC=corp,DC=example", "Windows Server 2019", "windows xp", "Round Robin", "0", "1.2.3.4"),
    *("50:06:01:60:3b:a0:11:22", "corp.example.org", "Windows 11", "CentOS 7", "x" * 500),
)
ADDRESSES = (
    *("10.0.0.1", "10.0.0.2", "10.0.1.1", "0.0.0.0", "255.255.255.255", "127.0.0.1"),  # noqa: S104 -- data, nothing binds to it
    *("169.254.1.1", "224.0.0.1", "8.8.8.8", "fe80::1", "2001:db8::1", "::", "ff02::1", "::1"),
)
SUBNETS = (
    *("10.0.0.0/24", "10.0.0.0/8", "10.0.0.0/31", "10.0.0.1/32", "0.0.0.0/0", "10.0.1.0/30"),
    *("2001:db8::/64", "fe80::/10", "::/0", "::1/128", "169.254.0.0/16", "224.0.0.0/4"),
)
WWNS = ("50:06:01:60:3b:a0:11:22", "5006016030000002", "no wwn", "0x5006016030000002", "")
DATES = ("2026-01-31", "0001-01-01", "9999-12-31", "2024-02-29")
ASSUMED = ("windows_server", "nodes/*/memory_gib", "nodes/*/nics/*/speed_gbps", "vms/*/vcpus")
TIMES = ("00:00", "6:30", "23:59")
SPELLED = {"address": ADDRESSES, "subnet": SUBNETS, "date": DATES, "time": TIMES, "wwn": WWNS}

any_text = st.text(
    st.characters(exclude_categories=["Cs"], exclude_characters="\x00"), min_size=1, max_size=12
)


def _whole(mark: WholeNumber) -> st.SearchStrategy:
    maximum = LARGEST if mark.maximum is None else mark.maximum
    usual = [
        n for n in (0, 1, 2, 3, 4, 16, 64, 100, 1500, 9000, maximum) if mark.minimum <= n <= maximum
    ]
    return st.sampled_from(usual) | st.integers(mark.minimum, maximum)


def _amount() -> st.SearchStrategy:
    usual = (0.0, 0.5, 1.0, 2.0, 8.0, 10.0, 25.0, 512.0, 1024.0, 2048.0, 65536.0, 5e-324)
    return st.sampled_from(usual) | st.floats(0, LARGEST)


def _marked(mark: object, refers: bool) -> st.SearchStrategy:
    if isinstance(mark, WholeNumber):
        return _whole(mark)
    if isinstance(mark, Amount):
        return _amount()
    if isinstance(mark, Normalized):
        return st.sampled_from(SPELLED[mark.kind]).map(mark.spell)
    assert isinstance(mark, FreeText)
    if refers:
        return st.sampled_from("0123456789")  # later set to the name of an object
    usual = NAMES if mark.min_length else TEXTS
    return st.sampled_from([text[: mark.max_length] for text in usual]) | any_text


@cache_for_process
def values(annotation: object) -> st.SearchStrategy:
    """Return a strategy for any value of this annotation, drawing ``None`` less often."""
    if annotation == Plan | None:
        return st.none()  # A baseline has its own references, so it is drawn as a separate plan.
    kind = get_origin(annotation)
    inner = get_args(annotation)
    if kind is Annotated:
        return _marked(annotation.__metadata__[0], any(isinstance(m, Ref) for m in inner))
    if kind is Literal:
        return st.sampled_from(inner)
    if kind in (Union, UnionType):
        some = next(each for each in inner if each is not type(None))
        filled, empty = values(some), st.none()
        return st.integers(0, 3).flatmap(lambda n: filled if n else empty)
    if kind is tuple:
        return st.lists(values(inner[0]), max_size=3).map(tuple)
    if annotation is bool:
        return st.booleans()
    return parts(annotation)


@cache_for_process
def parts(part: type) -> st.SearchStrategy:
    """Return a strategy for instances of a plan dataclass, with references not yet valid."""
    strategies = {name: values(each) for name, each in field_annotations(part).items()}

    # Unlike this, ``st.builds`` validates all nested strategies again for every instance.
    @st.composite
    def instances(draw):
        return part(**{name: draw(strategy) for name, strategy in strategies.items()})

    return instances()


@st.composite
def houses(draw):
    """Draw a random valid team policy, which changes how the findings of rules are treated.

    The policy lists rules whose findings are refused, raised to a risk or silenced, and each list
    gets about half of the eligible rules. Any rule may be refused, but only rules that give
    recommendations may be raised or silenced.
    """
    seed = draw(st.integers())

    def is_listed(rule, choice):
        """Decide for each rule separately, so that a new rule does not affect the others."""
        return random.Random(f"{seed} {choice} {rule.id}").random() < 0.5  # noqa: S311 -- no secret

    lists = {
        choice: frozenset(
            rule.id
            for rule in RULES.values()
            if (choice == "refused" or Level.ADVICE in rule.levels.values())
            and is_listed(rule, choice)
        )
        for choice in ("raised", "refused", "silenced")
    }
    return TeamPolicy(
        **lists,
        node_failures_to_tolerate=draw(st.none() | st.integers(0, 70)),
        vcpus_per_core_limit=draw(st.none() | _amount()),
        volume_free_percent=draw(st.none() | st.integers(0, 100)),
    )


def plans() -> st.SearchStrategy:
    """Return a strategy for any plan that the format accepts, in canonical form."""
    return parts(Plan).map(repaired)


@st.composite
def bent_plans(draw, bases):
    """Draw a plan from ``bases`` with one to twelve values replaced by generated values."""
    plan = draw(st.sampled_from(bases))
    for _ in range(draw(st.integers(1, 12))):
        plan = _bent(draw, plan)
    return repaired(plan)


def _bent(draw, part):
    """Return a copy of the object with one field, at any depth, set to a generated value."""
    name = draw(
        st.sampled_from([each for each in field_annotations(type(part)) if each != "format"])
    )
    value = getattr(part, name)
    if is_dataclass(value):
        return replace(part, **{name: _bent(draw, value)})
    if isinstance(value, tuple) and value and is_dataclass(value[0]):
        chosen = draw(st.integers(0, len(value)))
        if chosen < len(value):
            inner = (*value[:chosen], _bent(draw, value[chosen]), *value[chosen + 1 :])
            return replace(part, **{name: inner})
    return replace(part, **{name: draw(values(field_annotations(type(part))[name]))})


def repaired(plan: Plan) -> Plan:
    """Return the plan with duplicates removed and dangling references redirected or cleared."""
    plan = _single(replace(plan, assumed=tuple(map(_of_a_field, plan.assumed))))
    if plan.work.window and any(window_faults(plan.work.window)):
        plan = replace(plan, work=replace(plan.work, window=None))
    if any(calendar_faults(plan.work)):
        plan = replace(plan, work=replace(plan.work, closed=(), holidays="DE-BY"))
    names = {
        "sites": _names(plan.sites),
        "switches": _names(plan.switches),
        "networks": _names(plan.networks),
        "teams": _names(plan.teams),
        "virtual_switches": _names(plan.virtual_switches),
        "virtual_sans": _names(plan.virtual_sans),
        "nodes": _names(plan.nodes),
        "nics": [nic.name for node in plan.nodes for nic in node.nics],
        "arrays": _names(plan.storage.arrays),
        "volumes": _names(plan.storage.volumes),
        "vms": _names(plan.vms),
    }
    return canonical(_single(_referring(plan, names)))


def _of_a_field(assumption):
    return replace(assumption, field=ASSUMED[crc32(assumption.field.encode()) % len(ASSUMED)])


def _names(things):
    return [thing.name for thing in things]


def _single(part):
    changes = {}
    for each in fields(part):
        value = getattr(part, each.name)
        if is_dataclass(value):
            changes[each.name] = _single(value)
        elif isinstance(value, tuple) and value and is_dataclass(value[0]):
            keys = KEYS.get(each.name, ("name",))
            kept = {}
            for thing in value:
                kept.setdefault(tuple(getattr(thing, key).casefold() for key in keys), thing)
            changes[each.name] = tuple(map(_single, kept.values()))
    return replace(part, **changes)


def _referring(part, names):
    if hasattr(part, "interfaces"):
        names = {**names, "own_nics": _names(part.nics)}
    changes = {}
    for name, annotation in field_annotations(type(part)).items():
        value = getattr(part, name)
        ref = ref_of(annotation)
        if ref and isinstance(value, tuple):
            found = (_target(each, ref, names) for each in value)
            changes[name] = tuple(each for each in found if each is not None)
        elif ref and value is not None:
            changes[name] = _target(value, ref, names)
        elif is_dataclass(value):
            changes[name] = _referring(value, names)
        elif isinstance(value, tuple) and value and is_dataclass(value[0]):
            inner = (_referring(each, names) for each in value)
            keys = KEYS.get(name, ())
            changes[name] = tuple(
                each for each in inner if all(getattr(each, key) is not None for key in keys)
            )
    return replace(part, **changes)


def _target(text, ref, names):
    """Return the name of an existing plan object that the reference field ``ref`` may point to.

    This is ``text`` if it already names such an object, and otherwise a name picked
    deterministically from ``names``, which holds the existing names by object type. Return ``None``
    if the plan has no suitable object.
    """
    there = [name for to in ref.to for name in names[to]]
    if any(name.casefold() == text.casefold() for name in there):
        return text
    if not there:
        return None
    index = int(text) if text.isascii() and text.isdigit() else crc32(text.encode())
    return there[index % len(there)]
