"""Validate, store and publish the operations of a node's councils.

`validation.py` checks incoming operations, the same for members and strangers. `council_service.py` saves and then
publishes them. `council_reader.py` is for reading, and `state_cache.py` keeps the state for the next start.
"""
