"""Finds the chapters in which two printed proposals differ."""

from dataclasses import replace

from planner.engine.documents.content.document import Document

SUMMARY = "summary"
APPENDIX = "appendix"


def changed_chapters(before: Document, after: Document) -> dict[str, str]:
    """Map the key of each chapter that was changed, added or removed to its title.

    The cover and the page margins count as the summary.
    """
    old, new = _contents(before), _contents(after)
    titles: dict[str, str] = {}
    for section in (*after.sections, *before.sections):
        key = section.key or APPENDIX
        if old.get(key) != new.get(key):
            titles.setdefault(key, section.title or "Summary")
    return titles


def _contents(document: Document) -> dict[str, object]:
    contents: dict[str, object] = {}
    for section in document.sections:
        contents[section.key or APPENDIX] = section.title, section.body
    contents[SUMMARY] = contents[SUMMARY], replace(document, sections=())
    return contents
