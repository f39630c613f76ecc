"""Carry decisions between councils and their parent councils, and trace them through their logs.

A council can have a seat in another one, its parent, where a delegate votes for it.
"""
