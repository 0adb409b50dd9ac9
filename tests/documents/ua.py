"""Checks of a build plan PDF against PDF/UA-1 (ISO 14289-1) and our own requirements.

Each check is a small function that takes a ``Tagged`` document and returns the locations that
violate the requirement. The checks are our own reading of part of the standard, not a formal
validation.
"""

from tests.documents import ua_content, ua_document, ua_links, ua_structure
from tests.documents.ua_links import contents
from tests.documents.ua_list import STATEMENTS

__all__ = ["STATEMENTS", "contents", "ua_content", "ua_document", "ua_links", "ua_structure"]
