"""The cluster drawing: nodes on top, switches in the middle, and storage below.

``draw_cluster(plan, options)`` returns a ``Drawing``, which is false if the plan has no nodes. It
needs no Django settings, and the same plan and options always give the same result::

    drawing = draw_cluster(plan, DrawingOptions(anonymous=True))
    if drawing:
        svg = standalone_svg(drawing)

``page_svg`` writes markup that ``drawing.css`` colors. Templates get it, together with the key and
a variant for phones, from ``{% cluster_drawing plan %}``.

``standalone_svg`` writes a self-contained picture for PDFs, Word files and downloads. It has a
width, a height, a title, a description and the key, and its colors are presentation attributes. It
has no IDs, so a page may contain it twice. Other formats can walk ``Drawing.shapes``, and look up
each shape's colors in ``print_styles.STYLES``.

The drawing shows only ports and cables that the plan states, and leaves out the BMCs. It never
contains a host's IP address or the path of the witness.

The modules work in three stages. ``reading`` turns the plan into the ``model``, ``layout`` turns
the model into ``shapes``, and ``svg`` writes the shapes.
"""

from planner.engine.diagrams.cluster.drawing import Drawing, draw_cluster
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.svg import page_svg, standalone_svg

__all__ = ["Drawing", "DrawingOptions", "draw_cluster", "page_svg", "standalone_svg"]
