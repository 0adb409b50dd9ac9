"""Tests that whatever the wizard's pages offer gives the plan that ``quick-start`` gives."""

from random import Random

import pytest
from django.utils import timezone

from planner.engine.comparison.changed_values import changed_values
from planner.engine.designer.quick_start import quick_start
from tests.support.generated import count_cases
from tests.support.stored import now
from tests.web.design.pages import STEPS, open_step

STORAGE = {"fibre_channel": "FC", "storage_spaces_direct": "S2D"}
RDMA = {"none": "", "iwarp": "iWARP", "roce_v2": "RoCE"}
FEATURES = {"x64": "64-bit", "hardware_virtualization": "virtualization", "dep": "DEP"}
COLUMNS = {
    "quantity": (1, 12, 90),
    "vCPUs": (1, 4),
    "memory": (1.5, 12, 48),
    "disk": (60, 750),
}


class Step:
    """Makes random choices on a page, and remembers what differs from what was shown."""

    def __init__(self, page, random):
        self.page, self.random, self.typed = page, random, {}

    def pick(self, name, *texts):
        """Select one of the field's options, or else keep its text or type one of ``texts``."""
        if name in self.page.form.inputs:
            shown = self.page.values.get(name)
            value = str(self.random.choice((shown, *texts) if texts else self.page.offered(name)))
            if value != shown:
                self.typed[name] = value
        return self[name]

    def __getitem__(self, name):
        return (self.page.values | self.typed).get(name)

    def changed(self, name, text="{}"):
        """Return the field's part of a ``quick-start`` answer, or "" if it keeps its default."""
        return text.format(self.typed[name]) if name in self.typed else ""


def joined(*parts):
    return ", ".join(filter(None, parts))


def project(step):
    step.pick("client", "Contoso")
    step.pick("windows_server")
    step.pick("environment")
    return {name: step.changed(name) for name in ("client", "windows_server", "environment")}


def workload(step):
    rows = []
    for size in ("Small", "Medium", "Large") if step.random.random() < 0.5 else ():
        cells = [step.pick(step.page.name_of(f"{size}: {e}"), *COLUMNS[e]) for e in COLUMNS]
        rows.append("{}: {} x {}/{}/{}".format(size, *cells))
    vms = joined(*rows) if step.typed else ""
    step.pick("growth")
    step.pick("failures")
    return {"vms": vms, "growth": step.changed("growth"), "failures": step.changed("failures")}


def nodes(step):
    if step.pick("servers") == "sized":
        step.pick("nodes")
        vendor = step.pick("processor_vendor").replace("open", "")
        return {"nodes": step.changed("nodes"), "server": vendor}
    step.typed |= {"server_1_sockets": "2", "server_1_cores": step.random.choice(("8", "24"))}
    step.pick("server_1_memory", 96, 1024)
    parts = [
        step.pick("server_1_product", "Dell PowerEdge R660"),
        step.pick("server_1_processor", "Intel", "AMD EPYC 9124"),
        step.changed("server_1_cores", "2 x {} cores"),
        step.changed("server_1_memory", "{} GB"),
        *({"yes": word, "no": f"no {word}"}.get(step.pick(e)) for e, word in FEATURES.items()),
    ]
    return {"nodes": step.pick("server_1_count", 3, 4), "server": joined(*parts)}


def storage(step):
    kind = step.pick("storage")
    if kind == "storage_spaces_direct":
        has_drives = step.random.random() < 0.5
        step.typed |= {"drive_count": "10", "drive_size": "7.68"} if has_drives else {}
        parts = ["10 x 7.68 TB" * has_drives]
    else:
        step.pick("capacity", 2.5, 200)
        if step.pick("controllers") == "standby" and kind == "smb":
            del step.typed["controllers"]  # Selecting a file server disables this option.
        parts = [step.pick("array", "HPE MSA 2060"), step.changed("capacity", "{} TB")]
        is_standby = step["controllers"] == "standby"
        text = "2 controllers, standby" if is_standby else "{} controllers"
        parts.append(step.changed("controllers", text))
    if kind == "fibre_channel":
        parts.append("1 HBA card, 1 fabric" if step.pick("hba_ports") == "1" else "")
        parts.append(step.changed("hba_ports", "{} HBA ports"))
    return {"storage": joined(STORAGE.get(kind, kind), *parts) if step.typed else ""}


def networking(step):
    cards = {}
    for key in step["card_rows"].split():
        ports, speed = step.random.choice("124"), step.random.choice(("1", "10", "25"))
        step.typed |= {f"card_{key}_ports": ports, f"card_{key}_speed": speed}
        cards[f"Card {key}"] = f"{ports} x {speed} {RDMA[step.pick(f'card_{key}_rdma')]}"
    step.pick("switches")
    return {"cards": cards, "switches": step.changed("switches")}


def addresses(step):
    answers = {
        "cluster_name": step.pick("cluster_name", "HD-CLUSTER"),
        "node_names": step.pick("node_names", "HD-HV1"),
    }
    step.pick("subnet", "192.168.4.0/23", "2001:db8:10::/64")
    step.pick("vlan", 110)
    step.pick("domain", "ad.contoso.com")
    lan = joined(step.changed("subnet"), step.changed("vlan", "VLAN {}"))
    return answers | {"lan": lan, "domain": step.changed("domain")}


def certification(step):
    words = {"certified": "certified", "not_certified": "not certified", "unknown": "not checked"}
    names = [name for name in step.page.values if name.endswith("_status")]
    statuses = {}
    for name in names:  # An answer file has one status for all cards.
        step.typed[name] = statuses.setdefault(name.partition("_")[0], step.pick(name))
    lookups = [f"{kind} {words[status]}" for kind, status in statuses.items()]
    return {"certification": joined(*lookups, f"checked on {timezone.localdate()}")}


# By slug. Any other step keeps its defaults.
CHOOSERS = {
    "project": project,
    "workload": workload,
    "nodes": nodes,
    "storage": storage,
    "networking": networking,
    "addresses": addresses,
    "certification": certification,
}


@pytest.mark.parametrize("seed", range(count_cases(30)))
def test_offered_answers_give_quick_start_plan_and_are_shown_again(web, first_step, seed):
    random = Random(seed)  # noqa: S311 - The choices are not a secret.
    page, answers, entered = first_step, {}, {}
    for slug in STEPS:
        step = Step(page, random)
        if slug in CHOOSERS:
            answers |= CHOOSERS[slug](step)
        entered[slug] = step.typed
        page = page.submit("Next", **step.typed)
        assert (page.summary, page.is_review) == ([], False), answers

    assert CHOOSERS.keys() <= entered.keys()
    row, expected = page.row, quick_start(answers)
    assert changed_values(now(row), expected) == [], answers
    assert now(row) == expected, answers
    page = open_step(web, row, "project")
    for name in STEPS:
        assert {key: page.values.get(key) for key in entered[name]} == entered[name], answers
        page = page.submit("Next")
    assert (page.step, page.row.version) == ("build-plan", row.version)
