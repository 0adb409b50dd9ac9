"""Writes orders.json.gz. Run it like record.py, in a checkout of version 1.5.0."""

import gzip
import json
from pathlib import Path

from clusterwright import quick_start
from planner.engine import plan_json
from planner.engine.offers.pieces import priced_quantities

VMS = "DC: 2 x 2/4/60; App: 8 x 2/8/100; SQL: 2 x 4/32/400"
ANSWERS = {
    "small-pool": {"vms": "4 x 2/8/100", "storage": "S2D"},
    "most-memory": {"vms": "25 x 2/8/100; 11 x 4/16/200; 2 x 8/64/500", "growth": 5},
    "named-processor": {"vms": VMS, "server": "Dell PowerEdge R660, Xeon Gold 6526Y"},
    "gigabit-switches": {"vms": VMS, "owned": ["switches"], "switch_speed": 1},
    "owned-servers": {"vms": VMS, "owned": ["servers"], "storage": "Fibre Channel"},
}

recorded = {}
for name, answers in ANSWERS.items():
    plan = quick_start(answers)
    items = [[plan_json.document(item), count] for item, count in priced_quantities(plan).items()]
    recorded[name] = {"plan": plan_json.dumps(plan), "items": items}
content = gzip.compress(json.dumps(recorded).encode(), mtime=0)
Path(__file__).with_name("orders.json.gz").write_bytes(content)
