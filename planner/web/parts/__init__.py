"""What several pages share: the frame, access to a plan, grids, forms and findings."""
