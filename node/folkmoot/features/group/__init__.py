"""Groups: small councils that members found among themselves, such as a garden group.

Each has a log of its own on the same node, so its content is not in the log of the council from which its members come.
"""
