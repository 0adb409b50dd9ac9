"""Checks of a build plan PDF against the PDF/UA-1 accessibility standard and our own rules.

Each check is a small function that takes a parsed PDF (a ``Tagged``) and returns the locations that
violate one requirement. The checks are our own interpretation of part of the standard (ISO
14289-1), not a formal validation.
"""

from tests.documents.pdf import ua_content, ua_document, ua_links, ua_structure
from tests.documents.pdf.ua_list import STATEMENTS

__all__ = ["STATEMENTS", "ua_content", "ua_document", "ua_links", "ua_structure"]
