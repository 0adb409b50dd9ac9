"""Rules about heartbeat delay and threshold."""

from collections.abc import Iterator
from typing import Literal

from planner.engine.core.hardware.rooms import node_sites
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import version_name
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import (
    DEFAULT_DELAY_MS,
    default_thresholds,
    heartbeat_timeout_ms,
)
from planner.engine.schema import ClusterProperties

# Allowed values, HB-01 to HB-04.
DELAYS = {"same_subnet_delay_ms": (250, 2000), "cross_subnet_delay_ms": (250, 4000)}
THRESHOLDS = {"same_subnet_threshold": (3, 120), "cross_subnet_threshold": (3, 120)}


def _sets_any(plan: Plan, *names: str) -> bool:
    return any(getattr(plan.cluster.properties, name) is not None for name in names)


@rule(
    Level.RISK,
    title="Heartbeat delay out of range",
    why=(
        "The cluster requires a heartbeat delay of 250 to 2,000 ms within a subnet and 250 to "
        "4,000 ms across subnets."
    ),
    remedy=(
        "Enter a heartbeat delay within the allowed range, or clear the field to use the default "
        "of 1,000 ms."
    ),
    source=source("M-SAMEDELAY"),
    more_sources=(source("M-CROSSDELAY"),),
    facts=("HB-01", "HB-03"),
    applies=lambda plan: _sets_any(plan, *DELAYS),
)
def delay_out_of_range(plan: Plan) -> Iterator[Problem | Unknown]:
    yield from _out_of_range(plan.cluster.properties, DELAYS, "delay", " ms")


@rule(
    Level.RISK,
    title="Heartbeat threshold out of range",
    why="The cluster requires a heartbeat threshold between 3 and 120 missed heartbeats.",
    remedy=(
        "Enter a threshold from 3 to 120, or clear the field to use the default for your Windows "
        "Server version."
    ),
    source=source("M-CROSSTHRESHOLD"),
    more_sources=(source("M-SAMETHRESHOLD"),),
    facts=("HB-02", "HB-04", "HB-06"),
    applies=lambda plan: _sets_any(plan, *THRESHOLDS),
)
def threshold_out_of_range(plan: Plan) -> Iterator[Problem | Unknown]:
    yield from _out_of_range(plan.cluster.properties, THRESHOLDS, "threshold", "")


def _out_of_range(
    properties: ClusterProperties, ranges: dict[str, tuple[int, int]], setting: str, unit: str
) -> Iterator[Problem | Unknown]:
    for name, (minimum, maximum) in ranges.items():
        value: int | None = getattr(properties, name)
        if value is not None and not minimum <= value <= maximum:
            scope = "same-subnet" if name.startswith("same") else "cross-subnet"
            allowed = f"the allowed range is {minimum:,} to {maximum:,}{unit}"
            yield Problem(
                "cluster", f"The {scope} heartbeat {setting} is {value:,}{unit}, but {allowed}."
            )


@rule(
    Level.ADVICE,
    title="Heartbeat timeout below the default",
    why=(
        "With a short heartbeat timeout, a brief network interruption can cause every VM on a "
        "node to fail over."
    ),
    remedy="Clear the heartbeat delay and threshold to use the default values.",
    source=source("PRACTICE"),
    source_note=(
        "The same-subnet default of 20 seconds for Windows Server 2019 or later is the value that "
        "Get-Cluster reports."
    ),
    facts=("HB-05", "HB-06", "HB-09", "HB-14"),
    applies=lambda plan: _sets_any(plan, *DELAYS, *THRESHOLDS),
)
def less_patient_than_default(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each heartbeat timeout that is shorter than the Windows Server version's default.

    Both the same-subnet and the cross-subnet timeout are checked.
    """
    version = plan.oldest_version
    scopes: dict[Literal["same", "cross"], str] = {
        "same": "same-subnet",
        "cross": "cross-subnet",
    }
    for scope, label in scopes.items():
        timeout = heartbeat_timeout_ms(plan, scope)
        default = DEFAULT_DELAY_MS * default_thresholds(plan)[scope]
        if timeout < default:
            planned = f"The {label} heartbeat timeout is {timeout / 1000:g} s"
            message = (
                f"{planned}, which is shorter than the {version_name(version)} default of "
                f"{default // 1000} s."
            )
            yield Problem("cluster", message, version)


@rule(
    since("2016", Level.ADVICE),
    title="Cross-subnet heartbeat settings ignored between sites",
    why=(
        "Windows Server 2016 or later has a separate delay and threshold for heartbeats between "
        "sites, so changing the cross-subnet settings leaves the cross-site values at their "
        "defaults."
    ),
    remedy=(
        "After you create the cluster, set the cross-site delay and threshold to match the "
        "cross-subnet values."
    ),
    source=source("PRACTICE"),
    more_sources=(source("X-2016HB"),),
    source_note=(
        "The article lists the cross-site settings but does not say which settings take precedence."
    ),
    facts=("HB-07",),
    applies=lambda plan: len(node_sites(plan)) > 1,
)
def subnet_values_between_sites(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report cross-subnet heartbeat settings in a multi-site cluster, which ignores them."""
    properties = plan.cluster.properties
    values = {
        "delay": properties.cross_subnet_delay_ms,
        "threshold": properties.cross_subnet_threshold,
    }
    planned = [name for name, value in values.items() if value is not None]
    if planned:
        between_sites = f"between sites {join_names(node_sites(plan))}"
        message = (
            f"The cluster ignores the cross-subnet heartbeat {join_names(planned)} {between_sites}."
        )
        yield Problem("cluster", message)
