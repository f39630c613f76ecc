"""Homes, running nodes and the programs that use them."""
