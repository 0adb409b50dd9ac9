"""PDF/UA checks for the structure tree: element types, headings, tables, lists and figures."""

import re
from collections import Counter

from tests.documents.pdf.ua_list import statement

STANDARD = {
    *("Document", "Part", "Art", "Sect", "Div", "BlockQuote", "Caption", "TOC", "TOCI", "Index"),
    *("NonStruct", "Private", "P", "H", "H1", "H2", "H3", "H4", "H5", "H6", "L", "LI", "Lbl"),
    *("LBody", "Table", "TR", "TH", "TD", "THead", "TBody", "TFoot", "Span", "Quote", "Note"),
    *("Reference", "BibEntry", "Code", "Link", "Annot", "Figure", "Formula", "Form"),
}


@statement
def has_one_document_at_the_root(tagged):
    kinds = [top.kind for top in tagged.tops]
    return [] if kinds == ["Document"] else [f"the root holds {kinds}"]


@statement
def joins_kids_and_parents(tagged):
    root = tagged.root.get("/StructTreeRoot")
    wanted = [
        (element, root if element.parent is None else element.parent.obj)
        for element in tagged.elements
    ]
    faults = [
        element.place
        for element, parent in wanted
        if getattr(element.obj.get("/P"), "objgen", None) != parent.objgen
    ]
    return faults + [f"{place} stands there twice" for place in tagged.twice]


@statement
def uses_standard_kinds(tagged):
    roles = tagged.root.get("/StructTreeRoot", {}).get("/RoleMap", {})
    return [
        element.place
        for element in tagged.elements
        if element.kind not in STANDARD
        and str(roles.get(f"/{element.kind}", "")).removeprefix("/") not in STANDARD
    ]


@statement
def keeps_identifiers_unique_and_listed(tagged):
    counts = Counter(str(each.obj.ID) for each in tagged.elements if "/ID" in each.obj)
    faults = [f"{name} is given {count} times" for name, count in counts.items() if count > 1]
    if counts and "/IDTree" not in tagged.root.StructTreeRoot:
        faults.append("StructTreeRoot has no IDTree")
    return faults


@statement
def orders_its_headings(tagged):
    faults, above = [], 0
    for element in tagged.elements:
        if re.fullmatch(r"H[1-6]", element.kind):
            level = int(element.kind[1])
            if level > above + 1:
                faults.append(f"{element.place}: {element.kind} after H{above}")
            above = level
    return faults or ([] if above else ["there is no heading"])


@statement
def fills_its_headings(tagged):
    return [
        element.place
        for element in tagged.elements
        if re.fullmatch(r"H[1-6]", element.kind) and not tagged.text(element)
    ]


def _tables(tagged):
    return [element for element in tagged.elements if element.kind == "Table"]


@statement
def builds_tables_of_rows(tagged):
    allowed = {
        "Table": {"Caption", "THead", "TBody", "TFoot", "TR"},
        **{each: {"TR"} for each in ("THead", "TBody", "TFoot")},
        "TR": {"TH", "TD"},
    }
    return [
        kid.place
        for element in tagged.elements
        if element.kind in allowed
        for kid in element.elements
        if kid.kind not in allowed[element.kind]
    ]


@statement
def keeps_cells_in_rows(tagged):
    homes = {"TR": {"Table", "THead", "TBody", "TFoot"}, "TH": {"TR"}, "TD": {"TR"}}
    homes |= {each: {"Table"} for each in ("THead", "TBody", "TFoot")}
    return [
        element.place
        for element in tagged.elements
        if element.kind in homes and element.parent.kind not in homes[element.kind]
    ]


@statement
def gives_all_rows_of_a_table_the_same_width(tagged):
    faults = []
    for table in _tables(tagged):
        rows = (row for row in table.inside("TR") if "/Table" not in row.place[len(table.place) :])
        widths = {_width(row): row.place for row in rows}  # a cell may have a table of its own
        if len(widths) > 1:
            faults.append(f"{table.place}: {sorted(widths)}")
    return faults


def _width(row):
    return sum(int(cell.attributes().get("/ColSpan", 1)) for cell in row.elements)


@statement
def captions_tables_first_or_last(tagged):
    """Return the tables that have several captions, an empty caption or a misplaced caption.

    A caption must be the table's first or last child. It is optional, because the part of a table
    that continues on the next page appears as a table without a caption.
    """
    faults = []
    for table in _tables(tagged):
        positions = [number for number, kid in enumerate(table.elements) if kid.kind == "Caption"]
        if len(positions) > 1 or set(positions) - {0, len(table.elements) - 1}:
            faults.append(f"{table.place}: captions at {positions}")
        elif positions and not tagged.text(table.elements[positions[0]]):
            faults.append(f"{table.place}: the caption is empty")
    return faults


@statement
def heads_every_table(tagged):
    return [table.place for table in _tables(tagged) if not list(table.inside("TH"))]


@statement
def tells_every_cell_its_heads(tagged):
    """Return the data cells that are not associated with header cells.

    A cell's ``Headers`` attribute must refer to header cells of the same table. It may be left out
    if every header cell has a ``Scope``.
    """
    faults = []
    for table in _tables(tagged):
        headers = list(table.inside("TH"))
        known = {str(header.obj.ID) for header in headers if "/ID" in header.obj}
        scoped = bool(headers) and all("/Scope" in header.attributes() for header in headers)
        for cell in table.inside("TD"):
            named = [str(each) for each in cell.attributes().get("/Headers", [])]
            if set(named) - known:
                faults.append(f"{cell.place}: {sorted(set(named) - known)} are no heads of it")
            elif not named and not scoped:
                faults.append(f"{cell.place}: no heads")
    return faults


@statement
def builds_lists_of_items(tagged):
    allowed = {"L": {"LI", "Caption", "L"}, "LI": {"Lbl", "LBody"}}
    return [
        kid.place
        for element in tagged.elements
        if element.kind in allowed
        for kid in element.elements
        if kid.kind not in allowed[element.kind]
    ]


@statement
def keeps_items_in_lists(tagged):
    homes = {"LI": "L", "Lbl": "LI", "LBody": "LI"}
    return [
        element.place
        for element in tagged.elements
        if element.kind in homes and element.parent.kind != homes[element.kind]
    ]


@statement
def says_figures_in_words(tagged):
    return [
        element.place
        for element in tagged.elements
        if element.kind in ("Figure", "Formula") and not str(element.obj.get("/Alt", "")).strip()
    ]


@statement
def gives_figures_their_place_on_the_page(tagged):
    return [
        element.place
        for element in tagged.elements
        if element.kind == "Figure" and "/BBox" not in element.attributes()
    ]
