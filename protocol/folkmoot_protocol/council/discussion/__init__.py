"""Proposals, comments, summaries, and other things that members say without deciding anything."""
