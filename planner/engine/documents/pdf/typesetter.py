"""Converts HTML to PDF/UA with WeasyPrint.

This is the only module that uses WeasyPrint, and it runs only in a subprocess.
"""

import base64
import datetime
import io
import logging
import re
from collections.abc import Callable, Sequence
from contextlib import redirect_stdout
from pathlib import Path
from typing import Any

from planner.engine import sandbox
from planner.engine.documents.content.document import Document
from planner.engine.documents.html import Opening, document_html, paper_style, team_style
from planner.engine.documents.pdf.frame_stack import call_with_reserved_stack
from planner.engine.documents.pdf.libraries import PANGO_MISSING, has_pango
from planner.engine.documents.pdf.long_words import with_breaks
from planner.engine.documents.pdf.structure_tree import finish

FONTS = Path(__file__).resolve().parent.parent / "fonts"
FACES = (  # family, weight and file
    ("Inter", 400, "inter-400.ttf"),
    ("Inter", 500, "inter-500.ttf"),
    ("Inter", 600, "inter-600.ttf"),
    ("JetBrains Mono", 400, "jetbrains-mono-400.ttf"),
)
WARM_UP_HTML = "<p>AaBb 0123 <strong>AaBb</strong></p><table><tr><th>x<td>x</table>"
SIZE = re.compile(r'<svg[^>]* width="([\d.]+)" height="([\d.]+)"')
DOTS_PER_INCH, POINTS_PER_INCH = 220, 72  # for rasterized images
ANY_PAGE_NUMBER = '.page-number::after { content: "0" }'
COLORS = 128  # palette size; enough for a few colors plus anti-aliasing


class ForbiddenFetchError(Exception):
    """Raised if a document requests an external resource, which our documents never should."""


class Typesetter:
    """A WeasyPrint wrapper that loads the bundled fonts and the style sheet once.

    The constructor raises ``Refusal`` if Pango is missing. ``missing_characters`` collects the
    characters that were printed as boxes because no font covers them.
    """

    def __init__(self) -> None:
        self.missing_characters: set[str] = set()
        self._weasyprint = _import_weasyprint()
        self._refused: list[str] = []
        self._fetcher = _data_url_fetcher(self._refused)
        self._fonts = self._weasyprint.text.fonts.FontConfiguration()
        self._css(_font_faces())
        self._style = self._css(paper_style())

    def warm_up(self) -> None:
        """Render a small sample page to load the fonts and the libraries' lookup tables."""
        self.page(f'<html lang="en"><title>x</title><body>{WARM_UP_HTML}</body></html>')

    def document(
        self, document: Document, *, max_pages: int | None = None, plan: str | None = None
    ) -> bytes:
        """Render a document as a tagged PDF with bookmarks and metadata.

        ``plan`` is JSON text to attach to the PDF. Each section starts on a new page, except in a
        ``dense`` document or if the PDF would then have more than ``max_pages`` pages. With that
        limit, the text before the first section is also fitted to one page if possible. The output
        is reproducible, because its only timestamp is the document's date.
        """
        document = with_breaks(document)
        pdf, missing = self._print(document, max_pages, plan, pdf_variant="pdf/ua-1")
        if missing:  # PDF/UA forbids missing glyphs, so do not claim conformance
            pdf, _ = self._print(document, max_pages, plan, pdf_tags=True, pdf_version="1.7")
        return pdf

    def page(self, html: str) -> bytes:
        """Render a self-contained HTML page as a PDF, without the document style sheet."""
        return self._write(self._lay_out(html, []))[0]

    def pictures(self, svgs: Sequence[str], width_mm: float) -> list[bytes]:
        """Rasterize SVG images to compact PNG files of the given width, for non-SVG formats."""
        if not svgs:
            return []
        import pypdfium2  # not needed for PDFs

        with pypdfium2.PdfDocument(self.page(_one_page_per_image(svgs, width_mm))) as printed:
            scale = DOTS_PER_INCH / POINTS_PER_INCH
            return [_small_png(page.render(scale=scale).to_pil()) for page in printed]

    def _css(self, text: str) -> Any:
        return self._weasyprint.CSS(string=text, font_config=self._fonts, url_fetcher=self._fetcher)

    def _lay_out(self, html: str, sheets: list[Any]) -> Any:
        page = self._weasyprint.HTML(string=html, url_fetcher=self._fetcher)
        return self._run_without_fetching(
            lambda: page.render(stylesheets=sheets, font_config=self._fonts)
        )

    def _print(
        self, document: Document, max_pages: int | None, plan: str | None, **options: Any
    ) -> tuple[bytes, set[str]]:
        laid_out = self._paginate(document, max_pages)
        files = [] if plan is None else [self._attachment(plan, document.made_on)]
        return self._write(laid_out, finisher=finish, attachments=files, **options)

    def _paginate(self, document: Document, max_pages: int | None) -> Any:
        """Lay out a document, and repeat that if overflowing text leaves pages nearly empty."""
        sheets = [self._style, self._css(team_style(document.accent, document.paper))]

        def lay_out(*, flowing: bool, opening: Opening = "normal") -> Any:
            html = document_html(document, flowing=flowing, opening=opening, printed=True)
            return self._lay_out(html, sheets)

        if document.cover:
            return self._with_page_numbers(document, sheets)
        laid_out = lay_out(flowing=False)
        if max_pages is None:
            return laid_out
        if _opening_overflows(laid_out.pages):
            laid_out = lay_out(flowing=True, opening="tight")
            if _opening_overflows(laid_out.pages):
                laid_out = lay_out(flowing=True, opening="long")
        elif len(laid_out.pages) > max_pages:
            laid_out = lay_out(flowing=True)
        return laid_out

    def _with_page_numbers(self, document: Document, sheets: list[Any]) -> Any:
        """Lay out a document, and then its cover and contents again with the page numbers.

        With ``target-counter()``, WeasyPrint would lay out each of those pages eight times.
        """
        html = document_html(document, printed=True)
        laid_out = self._lay_out(html, [*sheets, self._css(ANY_PAGE_NUMBER)])
        numbers = self._css(_page_number_style(laid_out.pages))
        front_html = document_html(document, printed=True, front_only=True)
        front = self._lay_out(front_html, [*sheets, numbers]).pages
        return laid_out.copy([*front, *laid_out.pages[len(front) :]])

    def _write(self, laid_out: Any, **options: Any) -> tuple[bytes, set[str]]:
        """Convert a laid-out document to (PDF bytes, set of characters that no font covers)."""
        logger = logging.getLogger("weasyprint")
        missing = _MissingGlyphs()
        logger.addFilter(missing)
        try:
            pdf = self._run_without_fetching(lambda: laid_out.write_pdf(**options))
        finally:
            logger.removeFilter(missing)
        self.missing_characters |= missing.characters
        return pdf, missing.characters

    def _attachment(self, plan: str, made_on: str) -> Any:
        day = datetime.datetime.fromisoformat(made_on)
        return self._weasyprint.Attachment(
            string=plan,
            name="plan.json",
            description="The plan that this document was created from",
            relationship="Source",
            created=day,
            modified=day,
        )

    def _run_without_fetching(self, work: Callable[[], Any]) -> Any:
        """Call ``work``, and raise ``ForbiddenFetchError`` if it fetched a non-``data:`` URL."""
        from weasyprint.urls import FatalURLFetchingError

        self._refused.clear()
        try:
            output = call_with_reserved_stack(work)
        except FatalURLFetchingError:
            raise ForbiddenFetchError(
                f"The document tried to load the external resource {self._refused[0]!r}."
            ) from None
        if self._refused:  # WeasyPrint hides even fatal errors while it draws an SVG
            raise ForbiddenFetchError(
                f"The document tried to load the external resource {self._refused[0]!r}."
            )
        return output


class _MissingGlyphs(logging.Filter):
    """Collects the characters that WeasyPrint logs as missing from every font."""

    def __init__(self) -> None:
        super().__init__()
        self.characters: set[str] = set()

    def filter(self, record: logging.LogRecord) -> bool:
        if str(record.msg).startswith(".notdef glyph") and isinstance(record.args, tuple):
            self.characters.add(str(record.args[0]))
        return True


def _page_number_style(pages: Sequence[Any]) -> str:
    """Return CSS rules that print the page of each anchor, and the number of all pages."""
    numbers: dict[str, int] = {}
    for number, page in enumerate(pages, start=1):
        for anchor in page.anchors:
            numbers.setdefault(anchor, number)
    rules = [f'@page dense {{ @bottom-right {{ content: counter(page) "/{len(pages)}" }} }}']
    for anchor, number in numbers.items():
        rules.append(f'.page-number[data-to="#{anchor}"]::after {{ content: "{number}" }}')
    return "\n".join(rules)


def _opening_overflows(pages: Sequence[Any]) -> bool:
    """Return whether the first section, which has the first bookmark, starts after page 2."""
    return len(pages) > 2 and not any(page.bookmarks for page in pages[:2])


def _import_weasyprint() -> Any:
    try:
        with redirect_stdout(io.StringIO()):  # without Pango, WeasyPrint prints its own advice
            import weasyprint
            import weasyprint.text.fonts
    except OSError:
        if has_pango():
            raise
        raise sandbox.Refusal(PANGO_MISSING) from None
    return weasyprint


def _font_faces() -> str:
    """Return ``@font-face`` rules with the fonts embedded, so that no file has to be fetched."""
    return "".join(
        f'@font-face {{ font-family: "{family}"; font-weight: {weight}; src: '
        f'url("data:font/ttf;base64,{base64.b64encode((FONTS / name).read_bytes()).decode()}") }}\n'
        for family, weight, name in FACES
    )


def _data_url_fetcher(refused: list[str]) -> Any:
    """Return a WeasyPrint URL fetcher that allows only ``data:`` URLs.

    Any other URL that is requested is appended to the list ``refused``.
    """
    from weasyprint.urls import FatalURLFetchingError, URLFetcher

    class DataUrlFetcher(URLFetcher):
        """A URL fetcher that aborts rendering for anything other than a ``data:`` URL."""

        def fetch(self, url: str, headers: Any = None) -> Any:
            if not url.startswith("data:"):
                refused.append(url[:200])
                raise FatalURLFetchingError("refused to fetch")
            return super().fetch(url, headers)  # type: ignore[no-untyped-call]  # it has no types

    settings: dict[str, Any] = {"allowed_protocols": ("data",), "allow_redirects": False}
    return DataUrlFetcher(**settings, fail_on_errors=True)  # type: ignore[no-untyped-call]  # likewise


def _one_page_per_image(svgs: Sequence[str], width_mm: float) -> str:
    """Return HTML that puts each image on its own page of exactly the image's size."""
    rules = ["body { margin: 0 } svg { display: block; width: 100%; height: auto }"]
    for index, svg in enumerate(svgs):
        size = SIZE.search(svg)
        if size is None:
            raise ValueError("The SVG image does not specify its width and height.")
        height = width_mm * float(size[2]) / float(size[1])
        rules.append(
            f"@page p{index} {{ size: {width_mm}mm {height:.3f}mm; margin: 0 }} "
            f".p{index} {{ page: p{index}; height: {height:.3f}mm; overflow: hidden }}"
        )
    pages = "".join(f'<div class="p{index}">{svg}</div>' for index, svg in enumerate(svgs))
    return f'<!DOCTYPE html><html lang="en"><title>-</title><style>{" ".join(rules)}</style>{pages}'


def _small_png(picture: Any) -> bytes:
    target = io.BytesIO()
    palette_image = picture.convert("RGB").quantize(COLORS)
    palette_image.save(target, "PNG", optimize=True, dpi=(DOTS_PER_INCH, DOTS_PER_INCH))
    return target.getvalue()
