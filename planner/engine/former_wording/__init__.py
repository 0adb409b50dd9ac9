"""Text that earlier versions wrote, kept only to read stored data, uploads and bookmarks."""
