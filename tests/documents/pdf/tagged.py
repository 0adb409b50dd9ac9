"""A parser that loads a PDF's structure tree into plain objects that record their tree path."""

import io
from dataclasses import dataclass, field
from functools import cached_property

import pikepdf
import pypdf

from tests.documents.pdf.marked import painted


@dataclass(eq=False)
class Element:
    """An element of a PDF's structure tree, such as a heading or a table.

    ``kind`` is its structure type, and ``place`` is its path in the tree. ``kids`` holds its child
    elements and its references to marked content and PDF objects, in reading order.
    """

    obj: pikepdf.Dictionary
    kind: str
    place: str
    parent: Element | None
    kids: list = field(default_factory=list)

    @property
    def elements(self):
        return [kid for kid in self.kids if isinstance(kid, Element)]

    def inside(self, kind):
        for kid in self.elements:
            if kid.kind == kind:
                yield kid
            yield from kid.inside(kind)

    def attributes(self):
        """Return the element's attributes, merging all dictionaries in its ``/A`` entry."""
        held = self.obj.get("/A", pikepdf.Array([]))
        owners = held if isinstance(held, pikepdf.Array) else [held]
        return {
            key: value
            for owner in owners
            if isinstance(owner, pikepdf.Dictionary)
            for key, value in owner.items()
        }


@dataclass(frozen=True)
class Mark:
    """A reference to marked content in a PDF, by page and marked-content ID (MCID).

    ``page`` is ``None`` if the reference names no valid page.
    """

    page: int | None
    mcid: int


@dataclass(frozen=True)
class Reference:
    objgen: tuple


class Tagged:
    """A tagged PDF, with access to its structure tree, page content and annotations."""

    def __init__(self, document):
        self.document = document
        self.root = document.Root
        self.pages = list(document.pages)
        self.page_numbers = {page.obj.objgen: index for index, page in enumerate(self.pages)}
        self.twice = []
        self.elements = []
        self._seen = set()
        tree = self.root.get("/StructTreeRoot", pikepdf.Dictionary())
        self.tops = [self._element(kid, "", None, index) for index, kid in self._counted(tree)]

    @property
    def page_texts(self):
        """Return the text of each page, including headers and footers."""
        file = io.BytesIO()
        self.document.save(file)
        return [" ".join(each.extract_text().split()) for each in pypdf.PdfReader(file).pages]

    def _counted(self, holder):
        """Yield ``(number, child)`` for each child of the structure tree node ``holder``.

        Children of the same type are numbered from 1. The numbers are used to build element paths.
        """
        kids = holder.get("/K", pikepdf.Array([]))
        seen = {}
        for kid in kids if isinstance(kids, pikepdf.Array) else [kids]:
            kind = str(kid.get("/S", "")) if isinstance(kid, pikepdf.Dictionary) else ""
            seen[kind] = seen.get(kind, 0) + 1
            yield seen[kind], kid

    def _element(self, obj, above, parent, number):
        kind = str(obj.S).removeprefix("/")
        element = Element(obj, kind, f"{above}/{kind}[{number}]", parent)
        if obj.objgen in self._seen:
            self.twice.append(element.place)
            return element
        self._seen.add(obj.objgen)
        self.elements.append(element)
        for child_number, kid in self._counted(obj):
            element.kids.append(self._kid(kid, element, child_number))
        return element

    def _kid(self, kid, element, number):
        if not isinstance(kid, pikepdf.Dictionary):
            return Mark(self._page(element.obj), int(kid))
        if kid.get("/Type") == "/MCR":
            return Mark(self._page(kid if "/Pg" in kid else element.obj), int(kid.MCID))
        if kid.get("/Type") == "/OBJR":
            return Reference(kid.Obj.objgen)
        return self._element(kid, element.place, element, number)

    def _page(self, holder):
        page = holder.get("/Pg")
        return None if page is None else self.page_numbers.get(page.objgen)

    @cached_property
    def painted(self):
        return painted(self.document)

    @cached_property
    def pieces(self):
        """Return the marked-content sequences that have an MCID, keyed by page and MCID."""
        return {
            (piece.page, piece.mcid): piece
            for piece in self.painted.pieces
            if piece.mcid is not None
        }

    @cached_property
    def holders(self):
        """Map each reference to marked content or a PDF object to the elements that list it."""
        found = {}
        for element in self.elements:
            for kid in element.kids:
                if not isinstance(kid, Element):
                    found.setdefault(kid, []).append(element)
        return found

    @cached_property
    def annotations(self):
        return [
            (page_index, annotation)
            for page_index, page in enumerate(self.pages)
            for annotation in page.get("/Annots", [])
        ]

    @cached_property
    def parents(self):
        """Return the key-value pairs of the PDF's ``/ParentTree``."""
        tree = self.root.get("/StructTreeRoot", {}).get("/ParentTree")
        return [] if tree is None else list(_leaves(tree, "/Nums"))

    @cached_property
    def names(self):
        """Return the PDF's named destinations as ``(name, target)`` pairs."""
        tree = self.root.get("/Names", {}).get("/Dests")
        return (
            [] if tree is None else [(str(key), value.D) for key, value in _leaves(tree, "/Names")]
        )

    def target(self, holder):
        """Return the index of the page that ``holder``, a bookmark or annotation, links to.

        Return ``None`` if it does not link to a page of this PDF.
        """
        destination = holder.get("/Dest")
        if destination is None and holder.get("/A", {}).get("/S") == "/GoTo":
            destination = holder.A.D
        if isinstance(destination, pikepdf.String):
            destination = dict(self.names).get(str(destination))
        if not isinstance(destination, pikepdf.Array):
            return None
        return self.page_numbers.get(destination[0].objgen)

    def bookmarks(self):
        """Return the title and page index of every bookmark, in order."""
        first = self.root.get("/Outlines", {}).get("/First")
        return list(self._bookmarks(first))

    def _bookmarks(self, item):
        while item is not None:
            yield " ".join(str(item.Title).split()), self.target(item)
            yield from self._bookmarks(item.get("/First"))
            item = item.get("/Next")

    def text(self, element):
        """Return the text of an element and its descendants as a single line."""
        return " ".join("".join(self._texts(element)).split())

    def _texts(self, element):
        for kid in element.kids:
            if isinstance(kid, Element):
                yield from self._texts(kid)
            elif isinstance(kid, Mark) and (kid.page, kid.mcid) in self.pieces:
                yield self.pieces[kid.page, kid.mcid].text

    def first_page(self, element):
        """Return the index of the page on which an element starts, or ``None``."""
        for kid in element.kids:
            page = self.first_page(kid) if isinstance(kid, Element) else getattr(kid, "page", None)
            if page is not None:
                return page
        return None


def _leaves(node, name):
    """Yield the key-value pairs of a PDF name tree or number tree in order."""
    held = node.get(name, [])
    yield from ((held[index], held[index + 1]) for index in range(0, len(held), 2))
    for kid in node.get("/Kids", []):
        yield from _leaves(kid, name)
