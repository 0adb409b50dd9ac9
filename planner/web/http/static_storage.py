"""The storage that hashes and compresses static files."""

from pathlib import Path
from typing import Any

from whitenoise.compress import Compressor
from whitenoise.storage import CompressedManifestStaticFilesStorage

MAX_BROTLI_BYTES = 150_000


class QuickCompressor(Compressor):
    """Uses only gzip for large files, such as Swagger UI, on which Brotli takes many seconds."""

    def compress(self, path: str) -> Any:
        if Path(path).stat().st_size > MAX_BROTLI_BYTES:
            return Compressor(use_brotli=False, quiet=True).compress(path)
        return super().compress(path)  # type: ignore[no-untyped-call]  # WhiteNoise is untyped


class StaticStorage(CompressedManifestStaticFilesStorage):
    """WhiteNoise's storage with quicker compression, for which the server's start has to wait."""

    def create_compressor(self, **kwargs: Any) -> Compressor:
        return QuickCompressor(**kwargs)  # type: ignore[no-untyped-call]
