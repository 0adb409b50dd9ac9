"""Draws random samples of user-facing text, for a reader to grade as natural, stilted or unclear.

Run ``python -m tools.wording --seed 7``. It prints 50 texts each from the pages, the rules and the
command help, with their locations. Values that the code inserts appear in braces.
"""

import argparse
import ast
import io
import os
import random
import re
from collections.abc import Iterator
from contextlib import redirect_stdout, suppress
from html import unescape
from pathlib import Path

import django
from django.core.management import BaseCommand, get_commands, load_command_class

ROOT = Path(__file__).parents[1]
INLINE_TAG = re.compile(r"</?(?:a|abbr|b|code|em|i|kbd|span|strong|time)\b[^>]*>")
LATER_BRANCHES = re.compile(r"{% (?:else|elif)[^%]*%}(?:(?!{% if)[^<\n])*?(?={% endif)")
PLURAL = re.compile(r"""{{ [^}]*\|pluralize(?::"(?:[^",]*,)?([^"]*)")? }}""")

Text = tuple[str, str]  # location and text


def page_texts() -> Iterator[Text]:
    """Yield the text of each block in the templates, and the labels and messages of the views."""
    for path in sorted((ROOT / "templates").rglob("*.html")):
        for text in _template_texts(path.read_text()):
            yield str(path.relative_to(ROOT)), text
    for path in sorted((ROOT / "planner/web").rglob("*.py")):
        for text in _module_texts(ast.parse(path.read_text())):
            if re.match(r"[A-Z][a-z]+ ", text):
                yield str(path.relative_to(ROOT)), text


def _template_texts(source: str) -> Iterator[str]:
    source = PLURAL.sub(lambda match: match[1] or "s", LATER_BRANCHES.sub("", source))
    source = re.sub(r"{% (?:else|elif|empty|(?:end)?block)\b[^%]*%}", "<br>", source)
    source = re.sub(r"{% comment.*?endcomment %}|{%.*?%}|{#.*?#}", "", source, flags=re.DOTALL)
    source = re.sub(r"{{ ([\w.]+).*?}}", r"{\1}", source)
    source = re.sub(r"</a>\s*<a\b[^>]*>|\n", "<br>", source)
    for block in re.split(r"<[^>]*>", INLINE_TAG.sub("", source)):
        if re.search(r"[A-Za-z]{3}", re.sub(r"{.*?}", "", unescape(block))):
            yield " ".join(unescape(block).split())


def _module_texts(node: ast.AST) -> Iterator[str]:
    if isinstance(node, ast.JoinedStr):
        yield ast.unparse(node)[1:].strip("'\"")
    elif isinstance(node, ast.Constant):
        yield str(node.value)
    elif not (isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)):  # a docstring
        for child in ast.iter_child_nodes(node):
            yield from _module_texts(child)


def rule_texts() -> Iterator[Text]:
    """Yield each rule's title, reason, remediation and source note, and one of its messages."""
    from planner.engine.rules import RULES
    from planner.web.help.rule_examples import examples

    for rule in RULES.values():
        found = [each for example in examples()[rule.id] for each in example.finds]
        texts = {
            "title": rule.title,
            "reason": rule.why,
            "remediation": rule.remedy,
            "source note": rule.source_note,
            "message": found[0].partition(": ")[2] if found else "",
        }
        yield from ((f"{rule.id}, {part}", text) for part, text in texts.items() if text)


def help_texts() -> Iterator[Text]:
    """Yield the description of each command, and the help of each of its arguments."""
    from planner.cli.parser import build_parser

    def help_of(*command: str) -> str:
        with redirect_stdout(io.StringIO()) as output, suppress(SystemExit):
            build_parser().parse_args([*command, "--help"])
        return output.getvalue()

    os.environ["COLUMNS"] = "2000"  # so that argparse wraps no text
    pages = {"plan": help_of()}
    for name in re.findall(r"^    ([a-z][\w-]+)", pages["plan"], flags=re.MULTILINE):
        pages[f"plan {name}"] = help_of(name)
    for name, app in sorted(get_commands().items()):
        if app == "planner":
            parser = load_command_class(app, name).create_parser("manage.py", name)
            pages[f"manage.py {name}"] = parser.format_help()
    from_django = BaseCommand().create_parser("manage.py", "").format_help()
    inherited = {text for _, text in _help_entries(from_django)}
    for command, page in pages.items():
        entries = (each for each in _help_entries(page) if each[1] not in inherited)
        yield from ((f"{command} {argument}".strip(), text) for argument, text in entries)


def _help_entries(page: str) -> Iterator[tuple[str, str]]:
    """Yield each argument in a help page with its help, and the description without an argument."""
    for line in re.sub(r"\n {10,}", "  ", page).splitlines():
        if match := re.fullmatch(r" +(\S.*?)  +(\S.*)", line):
            yield match[1], match[2]
        elif line[:1].isupper():
            yield "", line


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, required=True)
    parser.add_argument("--count", type=int, default=50, help="texts per sample (default: 50)")
    options = parser.parse_args()
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "planner.settings")
    django.setup()
    chance = random.Random(options.seed)  # noqa: S311
    for title, draw in {"Pages": page_texts, "Rules": rule_texts, "Help": help_texts}.items():
        places = {text: place for place, text in draw()}
        sample = chance.sample(list(places), min(options.count, len(places)))
        print(f"\n# {title}: {len(sample)} of {len(places):,} texts")
        for number, text in enumerate(sample, start=1):
            print(f"{title[0]}{number} [{places[text]}] {text}")


if __name__ == "__main__":
    main()
