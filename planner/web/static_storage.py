"""The storage that hashes and compresses static files."""

from typing import Any

from whitenoise.compress import Compressor
from whitenoise.storage import CompressedManifestStaticFilesStorage


class StaticStorage(CompressedManifestStaticFilesStorage):
    """WhiteNoise's storage, limited to gzip.

    WhiteNoise would also use Brotli, which WeasyPrint installs. That saves a few kilobytes on a
    user's first visit, but delays the server's first start after every update by many seconds.
    """

    def create_compressor(self, **kwargs: Any) -> Compressor:
        return Compressor(use_brotli=False, **kwargs)
