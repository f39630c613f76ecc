"""The SQLite database of a node. Only `database.py`, and `salvage.py` for damaged files, import sqlite3."""
