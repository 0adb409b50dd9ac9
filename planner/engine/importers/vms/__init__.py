"""VM import from RVTools, Live Optics and other exports, and from Clusterwright's own list."""
