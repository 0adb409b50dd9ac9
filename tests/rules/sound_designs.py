"""The designs that an experienced planner would approve."""

from tests.designs import DESIGNS
from tests.support.builders import example

SUPPORTED = (
    "article-3nic-iscsi",
    "article-fc",
    "fc-8node-2025",
    "iscsi-6node-2022",
    "s2d-4node-2022",
)


PLANS = {
    **{name: example(name) for name in SUPPORTED},
    **{name: build() for name, build in DESIGNS.items()},
}
