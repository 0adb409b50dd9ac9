"""Tests that the static files are complete, up to date and small."""

import gzip
import re
from hashlib import sha256
from pathlib import Path

import pytest
import tinycss2
from django.contrib.staticfiles import finders

from assets import bootstrap, font, print_fonts
from tests.support.generated import select_cases

pytestmark = pytest.mark.slow

ROOT = Path(__file__).resolve().parent.parent.parent
STATIC = ROOT / "static"
STYLES = ["vendor/bootstrap-5.3.9/bootstrap.css", "css/app.css"]


def classes_of(text):
    """Return every CSS class that the style sheet has a rule for."""
    found = set()
    for rule in tinycss2.parse_stylesheet(text, skip_comments=True, skip_whitespace=True):
        if rule.type == "qualified-rule":
            found |= set(bootstrap.class_names(rule.prelude))
        elif rule.type == "at-rule" and rule.content:
            found |= classes_of(tinycss2.serialize(rule.content))
    return found


def test_committed_bootstrap_css_matches_generator_output():
    assert bootstrap.MADE.read_text() == bootstrap.build_stylesheet()


def test_committed_web_font_matches_generator_output():
    assert font.MADE.read_bytes() == font.build_web_font()


@pytest.mark.parametrize(
    "name",  # the other weights of Inter go through the same steps as the first
    select_cases(print_fonts.FONTS, exhaustive_only={"inter-500.ttf", "inter-600.ttf"}),
)
def test_committed_document_fonts_match_generator_output(name):
    assert (print_fonts.MADE / name).read_bytes() == print_fonts.print_font(name)


@pytest.mark.parametrize(
    ("file", "named_in"),
    [
        (bootstrap.WHOLE, "assets/README.md"),
        (bootstrap.WHOLE, "static/vendor/bootstrap-5.3.9/README.md"),
        (font.WHOLE, "assets/README.md"),
    ],
)
def test_vendored_files_match_checksums_in_readme(file, named_in):
    assert sha256(file.read_bytes()).hexdigest() in (ROOT / named_in).read_text()


def test_trimmed_bootstrap_css_keeps_all_used_classes_and_no_unused_ones():
    all_classes = classes_of(bootstrap.WHOLE.read_text())

    assert classes_of(bootstrap.MADE.read_text()) == bootstrap.find_used_classes() & all_classes


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ('<p class="alert mb-3">', {"alert", "mb-3"}),
        ('<p class="lede{% if a == "b" %} wide{% endif %} {{ kind }}">', {"lede", "wide"}),
        (
            "{% crispy_field field 'class' 'form-control is-invalid' %}",
            {"form-control", "is-invalid"},
        ),
        ('forms.Select({"class": "form-select"})', {"form-select"}),
        ('Div(css_class="form-grid")', {"form-grid"}),
        ('back.className = "btn btn-sm";', {"btn", "btn-sm"}),
        ("the class of a thing", set()),
    ],
)
def test_css_classes_are_found_in_templates_python_and_javascript(text, found):
    assert bootstrap.find_css_classes(text) == found


@pytest.mark.parametrize(
    ("rule", "kept"),
    [
        (".btn,.accordion{color:red}", ".btn{color:red}"),
        (".accordion .btn{color:red}", ""),
        (".btn:not(.accordion) > a{color:red}", ".btn:not(.accordion)>a{color:red}"),
        (".btn:is(.accordion){color:red}", ""),
        ("[data-bs-theme=dark] .btn{color:red}", ""),
        ("a:hover{color:red !important}", "a:hover{color:red!important}"),
        ("@media print{.btn{color:red}.card{top:0}}", "@media print{.btn{color:red}}"),
        ("@media print{.card{top:0}}", ""),
        (
            ":root{--bs-a:1;--bs-b:var(--bs-a);--bs-c:2}.btn{top:var(--bs-c)}",
            ":root{--bs-c:2}.btn{top:var(--bs-c)}",
        ),
        (':root{--bs-a:url("data:x;y,{z}")}.btn{top:0}', ".btn{top:0}"),
    ],
)
def test_trimming_keeps_only_css_rules_for_used_classes(monkeypatch, tmp_path, rule, kept):
    (tmp_path / "bootstrap.css").write_text(rule)
    monkeypatch.setattr(bootstrap, "WHOLE", tmp_path / "bootstrap.css")
    monkeypatch.setattr(bootstrap, "find_used_classes", lambda: {"btn"})

    assert bootstrap.build_stylesheet() == f"{bootstrap.HEAD}{kept}\n"


def test_app_css_references_only_existing_files():
    text = Path(finders.find("css/app.css")).read_text()

    named = re.findall(r"url\([\"']?(?!data:)([^)\"']+)", text)
    assert named == ["../fonts/inter-web.woff2"]
    assert finders.find("fonts/inter-web.woff2")


def test_first_visit_static_files_stay_within_size_budget():
    """Browsers load these files once. Page sizes that depend on a plan are tested elsewhere."""
    scripts = ["js/app.js", "js/submit-once.js", "js/grid.js", "django_htmx/htmx-2.min.js"]
    names = [*STYLES, *scripts, "favicon.svg"]
    sizes = {each: len(gzip.compress(Path(finders.find(each)).read_bytes())) for each in names}

    assert font.MADE.stat().st_size <= 30_000
    assert sum(sizes.values()) <= 90_000, sizes


@pytest.mark.parametrize("name", ["base.html", "bare.html", "links/base.html"])
def test_base_template_loads_styles_in_order_and_defers_scripts(name):
    text = (ROOT / "templates" / name).read_text()
    frame_styles = ["css/frame.css", "css/stage-marks.css", "css/stages.css"]
    styles = [*STYLES, *frame_styles] if name == "base.html" else STYLES

    assert re.findall(r"rel=\"stylesheet\" href=\"{% static '([^']+)'", text) == styles
    assert all(" defer" in each for each in re.findall(r"<script[^>]*>", text))


def test_html_pages_are_served_with_gzip_compression(client, db):
    page = client.get("/setup/", headers={"Accept-Encoding": "br, gzip"})

    assert page.headers["Content-Encoding"] == "gzip"
    assert "Create the first account" in gzip.decompress(page.content).decode()


def test_tabular_figures_are_not_applied_to_whole_tables():
    """They also widen hyphens, as in "Hyper-V" and "LAN-A", so only numeric cells may have them."""
    sheets = (STATIC / "css").glob("*.css")
    text = re.sub(r"/\*.*?\*/", "", "".join(e.read_text("utf-8") for e in sheets), flags=re.DOTALL)
    selectors = [each.strip() for each in re.findall(r"([^{}]+)\{[^{}]*tabular-nums", text)]

    assert ".num" in selectors
    whole = re.compile(r"(\btable|\bt[dhr]|\btbody|\bbody|\.register|\.grid)(,(?![^(]*\))|$)")
    assert [each for each in selectors if whole.search(each)] == []
