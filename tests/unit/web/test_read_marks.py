"""Tests of the cookie in which a browser remembers how far it has read discussions."""

from random import Random

from folkmoot.web.read_marks import ReadMarks, build_position, format_read_marks, get_discussion_key, parse_read_marks


def test_cookie_stays_small_and_never_makes_a_read_comment_new() -> None:
    random, row = Random(2), 10**12
    marks, read = ReadMarks(build_position(row, bytes(32)), 0, row, {}), dict[str, int]()
    for _ in range(400):
        row += random.randrange(50)
        key = get_discussion_key(b"me", bytes([random.randrange(90)]))
        marks, read[key] = marks.mark_read(key, build_position(row, random.randbytes(32)), 4 * 10**12), row
        cookie = format_read_marks(marks)
        assert len(cookie) <= 1500
        assert parse_read_marks(cookie) == marks
        assert all(marks.get_row(key) >= row for key, row in read.items())
    assert len(marks.rows) == 60


def test_damaged_cookie_counts_as_none() -> None:
    cookie = format_read_marks(ReadMarks(build_position(7, bytes(32)), 5, 3, {"0123abcd": 7}))
    for damaged in ("", "x", f"{cookie}.", f"{cookie}{'1' * 5000}", cookie.replace("7", "٧"), cookie[:10]):
        assert parse_read_marks(damaged) is None
