"""Read the files of other programs: bank statements, elections, archives and spreadsheets.

Readers turn a file into plain values, or raise `Malformed`. They import neither a council nor a running node, and only
features import them.
"""
