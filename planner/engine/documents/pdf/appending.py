"""Appends pages to a finished PDF without changing its existing pages."""

import io
from typing import Any

import pikepdf


def append_document(pdf: bytes, appendix: bytes) -> bytes:
    """Append one generated PDF to another, merging their accessibility structure trees."""
    with pikepdf.open(io.BytesIO(pdf)) as combined, pikepdf.open(io.BytesIO(appendix)) as added:
        first_added_page = len(combined.pages)
        combined.pages.extend(added.pages)
        root: Any = combined.Root.StructTreeRoot
        added_root = combined.copy_foreign(added.Root.StructTreeRoot)
        _merge_parent_trees(root, added_root, list(combined.pages)[first_added_page:])

        # K holds an element's children, and P its parent. A root's only child is the document.
        document_element = root.K[0]
        for element in added_root.K[0].K:
            element.P = document_element
            document_element.K.append(element)

        target = io.BytesIO()
        combined.save(
            target,
            deterministic_id=True,
            object_stream_mode=pikepdf.ObjectStreamMode.generate,
        )
    return target.getvalue()


def _merge_parent_trees(root: Any, added_root: Any, added_pages: list[pikepdf.Page]) -> None:
    """Give the added pages and their annotations unused numbers in the parent tree of ``root``.

    A parent tree is a flat list of (number, structure elements) pairs, in which each page and
    annotation finds its elements by number. The numbers of two PDFs would collide.
    """
    entries = root.ParentTree.Nums
    next_number = max(int(number) for number in list(entries)[::2]) + 1
    added_entries = list(added_root.ParentTree.Nums)
    old_numbers = map(int, added_entries[::2])
    elements_by_old_number = dict(zip(old_numbers, added_entries[1::2], strict=True))
    for page in added_pages:
        owners: list[tuple[Any, str]] = [(page.obj, "/StructParents")]
        owners += [(annotation, "/StructParent") for annotation in page.obj.get("/Annots", ())]
        for owner, key in owners:
            if key in owner:
                entries.extend([next_number, elements_by_old_number[int(owner[key])]])
                owner[key] = next_number
                next_number += 1
    root.ParentTreeNextKey = next_number
