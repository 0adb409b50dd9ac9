"""Computes page digests and the plan fingerprint of a PDF to compare it with a release.

The untrusted file is parsed in a subprocess with time and memory limits, which returns only
digests. Nothing from the file is stored, and none of its text reaches this process.
"""

import hashlib
import io
import json
import zlib
from dataclasses import dataclass, field
from typing import Any

from planner.engine import plan_json, sandbox
from planner.engine.importers.plan_pdf import (
    DAMAGED,
    MAX_BYTES,
    MIB,
    NotAPlanFile,
    attachment,
    decompress,
)

LIMITS = sandbox.Limits(seconds=30, memory_mib=1024)
MAX_PAGES = 5000
MAX_DEPTH = 60  # maximum object nesting; real documents need about a dozen levels
# Back references and bookkeeping, which do not affect how a page looks.
IGNORED_KEYS = {"/Parent", "/P", "/Popup", "/StructParent", "/StructParents", "/Length"}


@dataclass(frozen=True, slots=True)
class PdfContent:
    """The fingerprint of a PDF's attached plan ("" if none) and a digest of each page.

    Pages with the same digest look the same, regardless of which program wrote the file.
    """

    fingerprint: str
    pages: tuple[str, ...]


def pdf_content(data: bytes, *, limits: sandbox.Limits = LIMITS) -> PdfContent:
    """Return a PDF's plan fingerprint and page digests.

    Raise ``NotAPlanFile`` with a message for the user if the file cannot be read.
    """
    if len(data) > MAX_BYTES:
        raise NotAPlanFile(f"The file exceeds the {MIB} MiB size limit for build plans.")
    if b"%PDF-" not in data[:1024]:
        raise NotAPlanFile("The file is not a PDF.")
    try:
        answer = json.loads(sandbox.run(__name__, data, limits))
    except sandbox.RefusedError as error:
        raise NotAPlanFile(str(error)) from None
    except sandbox.ChildError as error:
        raise NotAPlanFile(f"The PDF could not be read. {error}") from error
    return PdfContent(answer["fingerprint"], tuple(answer["pages"]))


def digest_pages(data: bytes) -> bytes:
    """Return a PDF's plan fingerprint and page digests as JSON. This runs in the subprocess."""
    import pikepdf

    try:
        with pikepdf.open(io.BytesIO(data)) as pdf:
            if len(pdf.pages) > MAX_PAGES:
                raise sandbox.Refusal(
                    f"The PDF has more than {MAX_PAGES:,} pages, which is too many for a build "
                    "plan."
                )
            hasher = _PageHasher({page.obj.objgen for page in pdf.pages})
            digests = {
                "fingerprint": _fingerprint(pdf),
                "pages": [hasher.digest_page(page) for page in pdf.pages],
            }
    except pikepdf.PasswordError:
        raise sandbox.Refusal(
            "The PDF is password-protected. Remove the password and try again."
        ) from None
    except pikepdf.PdfError, zlib.error, TypeError, AttributeError, ValueError, RuntimeError:
        # pikepdf raises any of these for a malformed structure
        raise sandbox.Refusal(DAMAGED) from None
    return json.dumps(digests).encode()


def _fingerprint(pdf: Any) -> str:
    """Return the fingerprint of the attached plan, or "" if it is missing or unreadable."""
    try:
        text = attachment(pdf).decode()
        plan_json.loads(text)
    except sandbox.Refusal, UnicodeDecodeError, plan_json.InvalidPlanError:
        return ""
    return plan_json.fingerprint(json.loads(text))


@dataclass(slots=True)
class _PageHasher:
    """Computes digests of the PDF objects that pages draw, reading shared objects only once."""

    pages: set[tuple[int, int]]
    digests: dict[tuple[int, int], str] = field(default_factory=dict)

    def digest_page(self, page: Any) -> str:
        """Return a digest of a page's content, fonts, images, annotations, size and rotation."""
        contents = [page.obj.get("/Contents"), page.obj.get("/Annots")]
        return _digest(
            [
                self.digest_object(pdf_object, 0)
                for pdf_object in (*contents, *_inherited_properties(page.obj))
            ]
        )

    def digest_object(self, pdf_object: Any, depth: int) -> str:
        """Return a digest of a PDF object and everything it references, except other pages."""
        import pikepdf

        if not isinstance(pdf_object, pikepdf.Object):
            return _digest([type(pdf_object).__name__, str(pdf_object)])
        key = pdf_object.objgen
        if key in self.pages:
            return "page"
        if key in self.digests:
            return self.digests[key]
        if depth > MAX_DEPTH:
            raise sandbox.Refusal(DAMAGED)
        if pdf_object.is_indirect:
            self.digests[key] = "around"  # a circular reference
        digest = _digest(self._parts(pdf_object, depth + 1))
        if pdf_object.is_indirect:
            self.digests[key] = digest
        return digest

    def _parts(self, pdf_object: Any, depth: int) -> list[str]:
        import pikepdf

        if isinstance(pdf_object, pikepdf.Array):
            return ["array", *(self.digest_object(element, depth) for element in pdf_object)]
        if isinstance(pdf_object, (pikepdf.Dictionary, pikepdf.Stream)):
            ignored_keys = IGNORED_KEYS
            parts = ["dictionary"]
            if isinstance(pdf_object, pikepdf.Stream):
                data, ignored_keys = _decompress_stream(pdf_object)
                parts = ["stream", hashlib.sha256(data).hexdigest()]
            for name in sorted(pdf_object.keys()):
                if name not in ignored_keys:
                    parts += [name, self.digest_object(pdf_object[name], depth)]
            return parts
        if isinstance(pdf_object, pikepdf.String):
            return ["string", bytes(pdf_object).hex()]
        return ["plain", str(pdf_object)]


def _inherited_properties(page: Any) -> list[Any]:
    """Return a page's resources, media box, crop box and rotation.

    Each is inherited from the page's ancestors if the page does not set it, and is None if they do
    not either.
    """
    inherited: dict[str, Any] = dict.fromkeys(("/Resources", "/MediaBox", "/CropBox", "/Rotate"))
    for _ in range(MAX_DEPTH):
        for name, value in inherited.items():
            inherited[name] = page.get(name) if value is None else value
        page = page.get("/Parent")
        if page is None:
            break
    return list(inherited.values())


def _decompress_stream(stream: Any) -> tuple[bytes, set[str]]:
    """Return a PDF stream's content, and the keys of its dictionary that must not be hashed.

    A Flate stream is decompressed, and the keys that describe its compression are excluded from
    hashing too.
    """
    data: bytes = stream.read_raw_bytes()
    if str(stream.get("/Filter", "")) != "/FlateDecode":
        return data, IGNORED_KEYS
    data = decompress(data) if data else data  # enforces a size limit
    if "/DecodeParms" in stream:
        data = stream.read_bytes()  # safe, as it is no larger than the data above
    return data, {*IGNORED_KEYS, "/Filter", "/DecodeParms"}


def _digest(parts: list[str]) -> str:
    return hashlib.sha256(json.dumps(parts).encode()).hexdigest()


if __name__ == "__main__":
    sandbox.serve(digest_pages)
