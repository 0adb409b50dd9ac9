"""The grids behind each step, which show every value of a plan."""
