"""Writes ``tests/data/cmdlet-signatures.json`` from clones of the repositories in ``ABOUT``.

Run it when the scripts begin to use another cmdlet or parameter:

    python -m tests.build.collect_signatures windows-powershell-docs PowerShell-Docs \
        FailoverClusterDsc
"""

import json
import re
import subprocess
import sys
from pathlib import Path

from planner.engine.core.plan import VERSIONS
from tests.documents.build_steps.commands import commands_of

FILE = Path(__file__).parent.parent / "data" / "cmdlet-signatures.json"
ABOUT = (
    "Parameter types and parameter sets of the cmdlets that the scripts use, reduced to the "
    "parameters that are used or mandatory (marked with !). A|B lists accepted values, and Object "
    "stands for any type that is not a plain value. FailoverClusters is from the stubs that were "
    "generated from the real module on 28 June 2025 (dsccommunity/FailoverClusterDsc, MIT). The "
    "other modules are from the reference for Windows Server 2025 "
    "(MicrosoftDocs/windows-powershell-docs) and Windows PowerShell 5.1 "
    "(MicrosoftDocs/PowerShell-Docs), both by Microsoft under CC BY 4.0. Written by "
    "tests/build/collect_signatures.py."
)
STUBS = "tests/Unit/Stubs/FailoverClusters.stubs.psm1"
PLAIN = {"string", "bool", "switch", "datetime", "pscredential", "securestring", "scriptblock"}
PLAIN |= {"byte", "int16", "int", "int64", "uint16", "uint32", "uint64"}
SYNONYMS = {"boolean": "bool", "switchparameter": "switch", "int32": "int", "long": "int64"}
SYNONYMS |= {"stringcollection": "string[]"}
# In a syntax line, an optional parameter is in brackets, and so is the name of a positional one.
IN_SYNTAX = re.compile(r"(?<=\s)(\[?)(\[?)-(\w+)(\]?)(?:\s+<([^>]+)>)?")


def git(clone, *arguments):
    command = ["git", "-C", clone, *arguments]
    found = subprocess.run(command, check=True, capture_output=True)
    return found.stdout.decode("utf-8-sig").replace("\r", "")


def type_name(real, values=()):
    name = real.removesuffix("[]").rpartition(".")[2].lower()
    name = SYNONYMS.get(name, name)
    plain = name if name.removesuffix("[]") in PLAIN else "Object"
    return ("|".join(values) or plain) + "[]" * real.endswith("[]")


def from_reference(page):
    """Return the types, aliases and parameter sets on a page of Microsoft's reference."""
    types, aliases, sets = {}, {}, []
    syntax = re.search(r"(?msi)^## SYNTAX(.*?)^## ", page)[1]
    for block in re.findall(r"(?s)```\w*\n(.*?)```", syntax):
        sets.append({})
        for outer, inner, name, closed, real in IN_SYNTAX.findall(block):
            sets[-1][name] = not outer or bool(closed and real and not inner)
            types[name] = real or "switch"
    for name, text in re.findall(r"(?ms)^### -(\w+).*?```yaml(.*?)```", page):
        facts = dict(re.findall(r"(?m)^([\w ]+): *(.*)$", text))
        values = re.findall(r"[^, ]+", facts.get("Accepted values", ""))
        if name in types:
            types[name] = type_name(types[name], values)
            aliases |= dict.fromkeys(re.findall(r"\w+", facts.get("Aliases", "")), name)
    return types, aliases, sets


def from_stub(stubs, cmdlet):
    """Return the types, aliases and parameter sets of a function in the stub module."""
    body = re.search(rf"(?ms)^function {cmdlet}$.*?^    param ?\((.*?)^}}", stubs)[1]
    types, aliases, sets = {}, {}, {"": {}}
    for attributes, real, name in re.findall(
        r"(?s)(.*?)\[([\w.+]+(?:\[\])?)\]\s+\$\{(\w+)\}", body
    ):
        *namespace, last = re.findall(r"\w+", real)
        indent = " +" if namespace else ""
        members = re.search(rf"(?m)^{indent}public enum {last} .*\s*{{([^}}]*)", stubs)
        types[name] = type_name(real, re.findall(r"(\w+) =", members[1]) if members else ())
        for names in re.findall(r"\[Alias\((.*)\)\]", attributes):
            aliases |= dict.fromkeys(re.findall(r"\w+", names), name)
        for each in re.findall(r"\[Parameter\((.*)\)\]", attributes) or [""]:
            named = re.search(r"ParameterSetName = '(.*?)'", each)
            sets.setdefault(named[1] if named else "", {})[name] = "Mandatory = $true" in each
    shared = sets.pop("")
    return types, aliases, [shared | each for each in sets.values()] or [shared]


def reduced(signature, used):
    types, aliases, sets = signature
    aliases = {name: real for name, real in aliases.items() if name in used - types.keys()}
    kept = used | {*aliases.values()} | {name for each in sets for name in each if each[name]}
    lines = (
        " ".join(name + "!" * each[name] for name in sorted(kept & each.keys())) for each in sets
    )
    found = {
        "types": {name: types[name] for name in sorted(kept & types.keys())},
        "sets": sorted(set(lines)),
    }
    return found | ({"aliases": aliases} if aliases else {})


def main(windows_docs, powershell_docs, cluster_dsc):
    used = {}
    for version in VERSIONS:
        for cmdlet, parameters in commands_of(version).items():
            used.setdefault(cmdlet, set()).update(parameters.split())
    pages = {
        Path(path).stem.lower(): (clone, path)
        for clone, folder in (
            (windows_docs, "docset/winserver2025-ps"),
            (powershell_docs, "reference/5.1"),
        )
        for path in git(clone, "ls-tree", "-r", "--name-only", "HEAD", folder).splitlines()
        if path.endswith(".md")
    }
    stubs = git(cluster_dsc, "show", f"HEAD:{STUBS}")
    lines = []
    for cmdlet in sorted(used):
        if f"function {cmdlet}" in stubs.splitlines():
            signature = from_stub(stubs, cmdlet)
        elif cmdlet.lower() in pages:
            clone, path = pages[cmdlet.lower()]
            signature = from_reference(git(clone, "show", f"HEAD:{path}"))
        else:
            continue
        lines.append(f'  "{cmdlet}": {json.dumps(reduced(signature, used[cmdlet]))}')
    cmdlets = ",\n".join(lines)
    FILE.write_text(f'{{\n "about": "{ABOUT}",\n "cmdlets": {{\n{cmdlets}\n }}\n}}\n', "utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
