"""Invite everyone on a list, which is typed or read from a file."""
