"""The steps of the story in `tests/pages/test_co_op.py`, and the co-op that takes them."""
