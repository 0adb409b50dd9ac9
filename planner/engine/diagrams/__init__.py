"""Lays out diagrams of a plan as boxes, lines and labels, which templates render as SVG."""
