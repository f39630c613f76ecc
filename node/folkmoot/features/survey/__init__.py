"""Surveys: ask the members of all communes the same questions, and see where they agree."""
