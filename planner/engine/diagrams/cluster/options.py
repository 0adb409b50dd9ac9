"""The options of the cluster drawing."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal, NamedTuple

from planner.engine.analysis.failures import Component, FailureResult

DrawingScope = Literal["nodes", "storage"]
Links = Callable[[Component], str | None]


class Pin(NamedTuple):
    """The number and level of a finding, and the paths of the parts that it concerns."""

    number: int
    level: str
    parts: tuple[str, ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class DrawingOptions:
    """What the drawing shows in addition to the hardware, and for whom.

    ``upto`` fades the parts that later wizard steps decide. ``focus`` leaves out everything but the
    nodes, or everything but the nodes and their storage. ``marks`` adds the certification status
    of each part. ``links`` returns the URL that fails or restores a component, or None if it cannot
    be selected. With ``drain``, the nodes in ``failure.parts`` are drained instead of failed.

    ``narrow`` lays the drawing out for a phone. ``anonymous`` is for buyers: it uses plain words,
    and leaves out every name except those of the sites. ``compact`` leaves out the VMs, the volumes
    and other details, so that the labels stay legible in a small picture. With ``keeps_names``,
    an anonymous drawing still names its servers, switches and arrays. ``changes`` marks the
    devices that are new or upgraded since the plan's baseline.
    """

    upto: DrawingScope | None = None
    focus: DrawingScope | None = None
    marks: bool = False
    pins: tuple[Pin, ...] = ()
    failure: FailureResult | None = None
    links: Links | None = None
    drain: bool = False
    narrow: bool = False
    anonymous: bool = False
    compact: bool = False
    keeps_names: bool = False
    changes: bool = False

    @property
    def names_devices(self) -> bool:
        return self.keeps_names or not self.anonymous

    @property
    def node_noun(self) -> str:
        return "server" if self.anonymous else "node"
