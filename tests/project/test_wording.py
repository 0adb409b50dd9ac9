"""Tests that user-facing text uses the terms of the glossary and US spelling."""

import ast
import re
from html.parser import HTMLParser
from pathlib import Path

import pytest

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[2]

# Regular expressions for retired terms, each with the term to use instead.
REPLACED = {
    r"(?<!virtual )(?<!other )\bmachines?\b(?! account| certificate)": "VM, node or server",
    r"\bhost bus adapters?\b": "HBA",
    r"\bbaseboard controllers?\b": "BMC",
    r"(?<!decision-)\bmakers?\b": "vendor",
    r"\bhouse rules?\b": "team policy",
    r"\bmade beforehand\b": "prestaged",
    r"\bmend(s|ed|ing)?\b": "fix",
    r"\bput(ting)? right\b": "fix",
    r"\bway back\b": "rollback",
    r"\bempt(y|ying|ied) (a|the|this|that|each|every|one) (node|host)\b|\bemptying\b": "drain",
    r"\b(moved?|moving|moves) live\b": "live migrate",
    r"(?<!cluster )\bshared volumes?\b": "Cluster Shared Volume (CSV)",
    r"\bembedded teams?\b": "SET team",
    r"\bnot decided\b|\bundecided\b": "Not set",
    r"\bnot buildable\b": "Blocked",
    r"\bshared links?\b(?! without)": "share link",
    r"\bquestions to others\b": "client questions",
    r"\bbr(ing|ings|inging|ought) in\b": "import",
    r"\bwhoever\b": "anyone who, or the role",
    r"\bletters about\b|\bsend(s)? (a|somebody a) letter\b": "email notification",
    r"\bgone for good\b|\bfor good\b": "permanently",
    r"\bput back\b": "restore",
    r"\bhow many alike\b|\balike\b": "identical, quantity or the same",
    r"\bby hand\b": "manually",
    r"\bvery (cluster|nodes?)\b": "this cluster",
    r"\bsomebody who has? left\b": "former member",
    r"\bissued? (revision|plan|document|version)s?\b|\b(newest|last|no|first) issues?\b": "version",
    r"\bto spare\b": "free",
    r"\b(your|all|each|every|{?\d+}?|…) systems?\b(?! (drive|state|disk|volume|center))": "VM",
    r"\bstorage systems?\b": "storage array",
    r"\b(the|a|after|before|during) move\b|\bvms? to move\b": "migration",
    r"\bevenings?\b": "cutover",
    r"\bgoing back\b": "rollback",
    r"\bobstacles?\b": "migration issue",
    r"\bremed(y|ies)\b|\bwork before\b": "remediation",
    r"\bwhat you have\b": "current environment",
    r"\bold (hosts?|platform|servers?|vms?)\b": "existing hosts, existing platform or source VM",
    r"(?<!“)\breleases?\b(?! of ONTAP|\.json|$)|\b(un|not )released\b": "publish, or version",
    r"\b(the|import|download|hardware) registers?\b(?!\.xlsx)": "build workbook",
    r"\bbuild records?\b": "build log",
    r"\bwhat others have ready\b": "prerequisites",
    r"(?<!server )(?<!same )(?<!one )\broom (left|for|that)\b|\bno room\b": "headroom",
    r"\bwithstands?\b": "resilience, or tolerate",
    r"\btighte(r|st) resource\b": "limiting resource",
    r"\bwhat left the plan\b|\bdeviations?\b": "configuration drift, or difference",
    r"\btake (these |them |it )?over (all|into)\b": "update the plan from the cluster",
    r"\brecovery elsewhere\b|\bdata lost\b|\brunning again within\b": "disaster recovery, RPO, RTO",
    r"\bstandstills?\b": "outage",
    r"\bwho (answers|knows)\b": "owner",
    r"(['\u2019]s|your) turn\b": "waiting on",
    r"\bopen (prices?|total)\b": "not priced",
    r"\bopen points?\b": "open items",
    r"\bour work\b(?! free)|\bprice of a day\b": "services, or day rate",
    r"\bprice each\b|\bpieces\b": "unit price, or the quantity alone",
    r"\bwith(out)? vat\b": "including VAT, or excluding VAT",
    r"\byearly\b|\bevery year\b": "annual",
    r"\bannex\b(?!\.pdf)": "appendix",
    r"\b(web|catalog) address\b": "URL",
    r"\b(un)?tick(s|ed|ing)?\b": "select, or mark as complete",
    r"\b(does|did|do) not answer\b": "respond",
    r"\bstart priority\b": "startup priority",
    r"\bsecond factor\b": "two-factor authentication",
    r"\b(some|any|every|no)body\b": "someone, anyone, everyone or no one",
    r"\bfrom (windows server )?20\d\d( r2)? on\b": "Windows Server 2016 or later",
    r"(?<=[\d…])[ \u00a0\u202f]%": "a percent sign without a space",
    r"(?<!--)\b(licence|colour|catalogue|cancell(ed|ing)|grey|e-mail|centre|behaviour|metre"
    r"|(analy|organi|recogni|virtuali|optimi|synchroni)s(e|ed|ing|ation))s?\b": "US spelling",
}
PATTERNS = [(re.compile(old, re.IGNORECASE), now) for old, now in REPLACED.items()]
DOCUMENTED = (ast.Module, ast.ClassDef, ast.FunctionDef)
SPOKEN = {"alt", "aria-description", "aria-label", "placeholder", "title"}
TAGS = re.compile(r"{%.*?%}|{{.*?}}|{#.*?#}", re.DOTALL)


class Texts(HTMLParser):
    """HTML parser that collects a template's text and screen reader attributes by line number."""

    def __init__(self, source):
        super().__init__()
        self.found = []
        self.feed(TAGS.sub(lambda tag: "…" + "\n" * tag[0].count("\n"), source))

    def handle_data(self, data):
        line = self.getpos()[0]
        self.found += [(line + offset, text) for offset, text in enumerate(data.split("\n"))]

    def handle_starttag(self, tag, attrs):
        self.found += [(self.getpos()[0], text or "") for name, text in attrs if name in SPOKEN]


def texts_of_template(source):
    return Texts(source).found


def texts_of_module(source):
    """Yield the line number and text of each user-facing string in a module's source.

    Docstrings and strings without a space are skipped. Interpolated values are replaced with an
    ellipsis.
    """
    silent = set()
    for part in ast.walk(ast.parse(source)):  # reaches each part before the parts inside it
        if isinstance(part, DOCUMENTED) and ast.get_docstring(part, clean=False):
            silent.add(id(part.body[0].value))
        elif isinstance(part, ast.JoinedStr):
            silent.update(id(each) for each in part.values)
            texts = [each.value if isinstance(each, ast.Constant) else "…" for each in part.values]
            if " " in (text := "".join(map(str, texts))):
                yield part.lineno, text
        elif isinstance(part, ast.Constant) and id(part) not in silent and " " in str(part.value):
            yield part.lineno, str(part.value)


NOT_OURS = {  # headers and rows of imported lists, including former ones; Microsoft's test names
    "planner/engine/former_wording/grid_labels.py",
    "planner/engine/importers/known_headers.py",
    "planner/engine/importers/left_out.py",
    "planner/engine/validation/forecast/inventory_tests.py",
}
KEPT = {  # exact strings with a retired term, which must not change
    # Exported column headers
    *(
        "Catalog address",
        "Cost…, without VAT",
        "Old VMs kept until",
        "Room left GiB",
        "Work before",
    ),
    # Stored values, and names that stored data may contain
    *("hardware and licences", "licences and services", "release … …"),
    *("Licences for desktop Windows", "licences for desktop windows", "Windows Server licences"),
    *("Our work", "Yearly prices of this proposal", "Storage system", "Storage system …"),
    *("client access licences", "support for the old servers"),
    # Spellings that are accepted in input
    "1 % percent prozent",
    "arrays, storage, storage array, storage system, san, speichersystem, baie",
    # An answer that the user gives in the wizard, as opposed to a value that is missing
    "Not decided",
    # Names of Word styles
    *("List Tick", "Tick Box"),
}
READERS = {".html": texts_of_template, ".txt": texts_of_template, ".py": texts_of_module}


def places():
    """Yield the paths of the modules and templates that may contain user-facing text."""
    for folder in ("planner", "templates"):
        for path in sorted((ROOT / folder).rglob("*")):
            is_text = path.suffix in READERS and not {"fonts", "migrations"} & set(path.parts)
            if is_text and str(path.relative_to(ROOT)) not in NOT_OURS:
                yield path


def replaced_words(path):
    for line, text in READERS[path.suffix](path.read_text()):
        if text in KEPT or not text.strip():
            continue
        for pattern, now in PATTERNS:
            if found := pattern.search(text):
                yield f"{path.relative_to(ROOT)}:{line}: “{found[0]}” → {now}: {text.strip()[:90]}"


def test_user_facing_text_contains_no_retired_terms():
    found = [each for path in places() for each in replaced_words(path)]

    assert found == [], "\n".join(["", *found])


@pytest.mark.parametrize(
    ("source", "reader"),
    [
        ('<p title="{{ name }} has to be mended">x</p>', texts_of_template),
        ('say(f"{name} has to be mended")', texts_of_module),
    ],
)
def test_text_extractors_find_wording_in_attributes_and_f_strings(source, reader):
    texts = [text for _, text in reader(source)]

    assert any(re.search("mended", text) for text in texts)
