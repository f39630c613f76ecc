"""Types that define the fields of each kind of operation (signed log entry), such as `comment.write`.

The fields of an existing kind never change.
"""
