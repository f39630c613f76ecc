"""Councils that belong to each other: one has a seat in the other, sends delegates there, and agrees to its texts or
reviews them.
"""
