"""Fixes the PDF structure tree where WeasyPrint's output does not conform to PDF/UA-1.

``finish`` is a WeasyPrint finisher, which receives the PDF as pydyf objects before they are
written. In a structure element, ``S`` is the type, ``P`` the parent, ``K`` the children and ``A``
the attributes. An ``MCID`` numbers a tagged piece of a page's content.
"""

from operator import itemgetter
from typing import Any


def finish(document: Any, pdf: Any) -> None:
    pdf.catalog["PageMode"] = "/UseOutlines"
    _mark_margins(pdf)
    dictionaries = [element for element in pdf.objects if isinstance(element, dict)]
    _complete_table_headers(dictionaries, pdf)
    for element in dictionaries:
        # An HTML id repeats on each page that its element spans, and only header cells need one.
        if element.get("Type") == "/StructElem" and element["S"] != b"/TH":
            element.pop("ID", None)
        # describe the link by its anchor, such as section-2
        if "Dest" in element and "Contents" in element:
            element["Contents"].string = element["Dest"].string.replace("-", " ").capitalize()


def _mark_margins(pdf: Any) -> None:
    """Mark the content of the page margins as artifacts.

    WeasyPrint tags this content but does not add it to the structure tree. Its tags are the last
    ones on each page.
    """
    root = _object(pdf.catalog["StructTreeRoot"], pdf)
    tree_references = _references_below(root["K"], pdf)
    by_page = _object(root["ParentTree"], pdf)["Nums"]
    for number, reference in enumerate(pdf.page_references):
        elements = by_page[2 * number + 1]  # the list alternates between keys and values
        body_elements = [element for element in elements if element in tree_references]
        page = _object(reference, pdf)
        content = _object(page["Contents"], pdf).stream
        # Tagged content starts with a tag, followed by a dictionary that has its MCID. MCIDs count
        # up from 0, so those after the body's elements belong to the margins.
        for index, part in enumerate(content):
            if isinstance(part, dict) and part.get("MCID", -1) >= len(body_elements):
                content[index - 1] = "/Artifact"
                part.clear()
                part["Type"] = "/Pagination"
        elements[:] = body_elements


def _references_below(kids: Any, pdf: Any) -> set[bytes]:
    """Return the references to all elements in a subtree. pydyf stores a reference as bytes."""
    references: set[bytes] = set()
    waiting = [kid for kid in kids if isinstance(kid, bytes)]
    while waiting:
        reference = waiting.pop()
        references.add(reference)
        waiting += [kid for kid in _object(reference, pdf).get("K", ()) if isinstance(kid, bytes)]
    return references


def _complete_table_headers(dictionaries: list[Any], pdf: Any) -> None:
    """Set the scope of table header cells and build their ID tree (ISO 32000-1, table 322)."""
    import pydyf

    headers: list[tuple[str, Any]] = []
    for element in dictionaries:
        if element.get("S") == b"/TH":
            row = _object(element["P"], pdf)
            in_thead = _object(row["P"], pdf).get("S") == b"/THead"
            element["A"]["Scope"] = "/Column" if in_thead else "/Row"
            if "ID" in element:
                headers.append((element["ID"].string, element.reference))
    if headers:
        names = pydyf.Array()
        for header_id, reference in sorted(headers, key=itemgetter(0)):
            names.extend([pydyf.String(header_id), reference])
        root = _object(pdf.catalog["StructTreeRoot"], pdf)
        root["IDTree"] = pydyf.Dictionary({"Names": names})


def _object(reference: bytes, pdf: Any) -> Any:
    """Resolve a reference such as ``b"12 0 R"``, which starts with the object's number."""
    return pdf.objects[int(reference.split()[0])]
