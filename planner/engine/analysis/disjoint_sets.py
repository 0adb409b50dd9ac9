"""A union-find structure, for grouping items that are connected directly or through others."""

from collections.abc import Hashable, Iterable


class DisjointSets:
    """Sets that can be merged. An item is alone in its set until it is joined with another."""

    def __init__(self) -> None:
        self._parents: dict[Hashable, Hashable] = {}

    def of(self, member: Hashable) -> Hashable:
        """Return the representative of the set that contains ``member``."""
        while (parent := self._parents.get(member, member)) != member:
            # Path compression: the next search is shorter.
            self._parents[member] = self._parents.get(parent, parent)
            member = parent
        return member

    def join(self, members: Iterable[Hashable]) -> None:
        """Merge the sets that contain the given items."""
        root: Hashable = None
        for index, member in enumerate(members):
            if index == 0:
                root = self.of(member)
            else:
                self._parents[self.of(member)] = root
