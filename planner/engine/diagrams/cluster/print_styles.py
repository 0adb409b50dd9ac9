"""The colors of the drawing as SVG presentation attributes, for use without ``drawing.css``."""

from functools import lru_cache

INK, SOFT, LINE, EDGE, WHITE = "#1b1f24", "#555d67", "#bbbec0", "#83888a", "#ffffff"
CHASSIS, VM, FAILED = "#27303a", "#4b8bd6", "#b3261e"
ROLES = {"lan": "#0d8f89", "cluster": "#7557d1", "storage": "#c97400", "spare": EDGE}
BACKGROUND = "background"  # stands for the color behind the drawing
Attributes = dict[str, str | float]


def _box(fill: str, stroke: str, dashes: str = "") -> Attributes:
    solid: Attributes = {"fill": fill, "stroke": stroke}
    return {**solid, "stroke-dasharray": dashes} if dashes else solid


def _line(stroke: str, width: float) -> Attributes:
    return {"fill": "none", "stroke": stroke, "stroke-width": width}


# A key is a class name, or a class name with a modifier that changes it.
STYLES: dict[str, Attributes] = {
    "is-later": {"opacity": 0.16},
    "d-name": {"fill": WHITE, "font-weight": 600},
    "d-spec": {"fill": "#e8edf1"},
    "d-label": {"fill": INK, "font-weight": 600},
    "d-note": {"fill": SOFT},
    "d-target": {"fill": "none"},
    "d-site": _box("none", LINE),
    "d-site is-failed": _box("none", FAILED, "5 3"),
    "d-site-link": _line(EDGE, 2.8),
    "d-site-link is-down": _line(EDGE, 1.2) | {"stroke-dasharray": "3 4"},
    "d-shared-link": _line(EDGE, 1.2),
    "d-shared-link is-down": {"stroke-dasharray": "3 4"},
    "d-tray": _box(WHITE, LINE),
    "d-cell": _box("#ecece8", "#ecece8") | {"stroke-width": 3, "stroke-linejoin": "round"},
    "d-vm": {"fill": VM},
    "d-vm is-restarted": _box("#f3c64b", INK) | {"stroke-width": 1.2},
    "d-vm is-moved": _box("#a9cdf5", INK) | {"stroke-width": 1.2},
    "d-vm is-cut-off": _box("none", VM) | {"stroke-width": 1.4},
    "d-vm is-down": {"fill": FAILED},
    "d-vm is-gone": _box("none", EDGE, "2 2"),
    "d-cross": _line(WHITE, 1.3) | {"stroke-linecap": "round"},
    "d-chassis": _box(CHASSIS, CHASSIS),
    "d-chassis is-failed": _box("#7d1f1a", FAILED) | {"stroke-width": 2},
    "d-chassis is-new": _box("#14452a", "#218449") | {"stroke-width": 2},
    "d-chassis is-stopped": _box("#5b646d", "#5b646d"),
    "d-chassis is-drained": _box("#5b646d", "#5b646d"),
    "d-bay": {"fill": "#3d4956"},
    "d-bay is-pool": {"fill": ROLES["storage"]},
    "d-bay is-cache": {"fill": "#f0c987"},
    "d-bay is-failed": {"fill": FAILED},
    "d-led": {"fill": "#5ad08a"},
    "d-volume": _box("#fbf2e2", ROLES["storage"]),
    "d-volume is-stopped": _box(WHITE, EDGE, "3 2"),
    "d-volume is-failed": _box("#fbeceb", FAILED) | {"stroke-width": 2},
    "d-pool": _box(WHITE, ROLES["storage"], "5 3"),
    "d-pool-link": _line(ROLES["storage"], 1.2) | {"stroke-dasharray": "5 3"},
    "d-missing": _box("none", EDGE, "5 3"),
    "d-outside": _box(WHITE, EDGE),
    "d-outside is-failed": _box("#fbeceb", FAILED) | {"stroke-width": 2},
    "d-port": {"stroke": BACKGROUND, "stroke-width": 1.2},
    **{f"d-port is-{role}": {"fill": color} for role, color in ROLES.items()},
    "d-casing": _line(BACKGROUND, 5),
    **{f"d-cable is-{role}": _line(color, 1.7) for role, color in ROLES.items()},
    "d-cable is-storage": _line(ROLES["storage"], 2.8),
    "d-cable is-cluster": _line(ROLES["cluster"], 1.7) | {"stroke-dasharray": "10 2.5"},
    "d-cable is-down": _line(EDGE, 1.2) | {"stroke-dasharray": "3 4"},
    "d-cable is-open": {"stroke-dasharray": "7 2 2 2 2 2 2 2"},
    "d-mark": {"stroke": BACKGROUND, "stroke-width": 2},
    "d-mark is-certified": {"fill": "#218449"},
    "d-mark is-unknown": {"fill": "#626d7a"},
    "d-mark is-not-certified": {"fill": "#a03d98"},
    "d-mark is-failed": {"fill": FAILED},
    "d-sign": _line(WHITE, 1.8) | {"stroke-linecap": "round", "stroke-linejoin": "round"},
    "d-pin": _box("#855000", BACKGROUND) | {"stroke-width": 2},
    "d-pin is-unsupported": {"fill": "#86347f"},
    "d-pin is-change": {"fill": "#1d6b3a"},
    "d-pin is-blocker": {"fill": "#a3161a"},
    "d-number": {"fill": WHITE, "font-weight": 600},
    "d-badge": {"fill": "#5b646d"},
    "d-badge is-change": {"fill": "#1d6b3a"},
    "d-badge is-failed": {"fill": FAILED},
}


@lru_cache(maxsize=256)
def presentation(style: str, background: str) -> str:
    """Return the attributes for a list of class names, each with a space before it."""
    name, *modifiers = style.split()
    attributes = dict(STYLES.get(name, {}))
    for modifier in modifiers:
        attributes |= STYLES.get(f"{name} {modifier}", {})
    return "".join(
        f' {key}="{background if value == BACKGROUND else value}"'
        for key, value in attributes.items()
    )
