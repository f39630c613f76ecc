"""Remove from a file where a photo or video was taken, since all members of a council can read what is attached.

`cleaning.py` chooses by the file's format, and the other modules each know one format. A phone does this itself, also
offline, with `static/talk/file_locations.js`. tests/unit/formats/test_locations.py compares the two.
"""
