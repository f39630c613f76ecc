"""The law that the top of a federation counts what the members of a commune meant by their answers."""
