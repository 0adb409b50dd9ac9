"""Extracts the plan JSON that is attached to a Clusterwright build plan PDF.

The untrusted PDF is parsed in a subprocess with time and memory limits, and the PDF library is
imported only there. A stream that decompresses beyond the size limit is rejected.
"""

import io
import zlib
from typing import Any

from planner.engine import sandbox
from planner.engine.core.faults import InputError

MAX_BYTES = 20 * 1024 * 1024
LIMITS = sandbox.Limits(seconds=20, memory_mib=1024)
ATTACHMENT = "plan.json"
MIB = MAX_BYTES // 1024 // 1024
TOO_LARGE = f"The plan attached to the PDF exceeds the {MIB} MiB size limit."
DAMAGED = "The PDF is damaged and cannot be read."


class NotAPlanFile(InputError):  # noqa: N818 - names what the file is
    """The file contains no readable plan. The message is written for the user."""


def plan_from_pdf(data: bytes, *, limits: sandbox.Limits = LIMITS) -> str:
    """Return the ``cluster-plan/1`` document attached to a PDF, or raise ``NotAPlanFile``.

    The text is returned unchanged. Validating it is left to ``plan_json``.
    """
    if len(data) > MAX_BYTES:
        raise NotAPlanFile(f"The file exceeds the {MIB} MiB size limit for build plans.")
    if b"%PDF-" not in data[:1024]:
        raise NotAPlanFile("The file is not a PDF.")
    try:
        return sandbox.run(__name__, data, limits).decode()
    except sandbox.RefusedError as error:
        raise NotAPlanFile(str(error)) from None
    except sandbox.ChildError as error:
        raise NotAPlanFile(f"The PDF could not be read. {error}") from error


def extract_plan(data: bytes) -> bytes:
    """Return the decompressed plan attachment of a PDF. This runs in the subprocess."""
    import pikepdf

    try:
        with pikepdf.open(io.BytesIO(data)) as pdf:
            attached = attachment(pdf)
    except pikepdf.PasswordError:
        raise sandbox.Refusal(
            "The PDF is password-protected. Remove the password and try again."
        ) from None
    except pikepdf.PdfError, zlib.error, TypeError, AttributeError, ValueError:
        # pikepdf raises any of these for a malformed structure
        raise sandbox.Refusal(DAMAGED) from None
    try:
        attached.decode()
    except UnicodeDecodeError:
        raise sandbox.Refusal("The plan attached to the PDF is not valid UTF-8 text.") from None
    return attached


def attachment(pdf: Any) -> bytes:
    """Return the decompressed plan attached to an open PDF, or raise ``sandbox.Refusal``."""
    if ATTACHMENT not in pdf.attachments:
        raise sandbox.Refusal(
            "No plan is attached to this PDF. Select a build plan that was created by "
            "Clusterwright."
        )
    stream = pdf.attachments[ATTACHMENT].get_file().obj
    raw: bytes = stream.read_raw_bytes()
    kind = str(stream.get("/Filter", ""))
    if kind not in ("", "/FlateDecode") or "/DecodeParms" in stream:
        raise sandbox.Refusal(
            "The plan attached to the PDF uses an unsupported compression method."
        )
    if len(raw) > MAX_BYTES:
        raise sandbox.Refusal(TOO_LARGE)
    return decompress(raw) if kind else raw


def decompress(raw: bytes, max_bytes: int = MAX_BYTES) -> bytes:
    """Decompress a zlib stream, raising ``sandbox.Refusal`` if it exceeds ``max_bytes``."""
    decompressor = zlib.decompressobj()
    content = decompressor.decompress(raw, max_bytes + 1)
    if len(content) > max_bytes:
        raise sandbox.Refusal(TOO_LARGE)
    if not decompressor.eof:
        raise sandbox.Refusal(DAMAGED)
    return content


if __name__ == "__main__":
    sandbox.serve(extract_plan)
