"""The files in which commands leave bundles for the node."""

from typing import Final

BUNDLE_PATTERN: Final = "folkmoot-unplaced-*.bundle"
"""The file name pattern, in a node's data folder, of bundles with operations that build on missing ones.

A bundle is a file with operations.
"""
