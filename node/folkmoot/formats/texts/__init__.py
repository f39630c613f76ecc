"""Split, compare and merge the texts that members write. Nodes do not have to agree on any of these results."""
