"""Tests of finding `@` and a member's name in a text."""

from random import Random

from folkmoot.views.messages.discussion.mentions import MentionFinder, has_mention_sign

NAMES = {b"a": "Ana", b"l": "Ana Lopez", b"g": "Gül", b"G": "gül", b"o": "O’Neil", b"w": "王芳", b"r": "राम"}
FINDER = MentionFinder(NAMES)


def test_mentions_are_found_as_people_type_them() -> None:
    cases = {
        "@Ana, hello": [("@Ana", {b"a"})],
        "Ask (@ANA).": [("@ANA", {b"a"})],
        "@Ana Lopez and @Ana Lop": [("@Ana Lopez", {b"l"}), ("@Ana", {b"a"})],
        "@Gu\u0308l?": [("@Gu\u0308l", {b"g", b"G"})],
        "@O'Neil's shed": [("@O'Neil", {b"o"})],
        "请＠王芳看一下": [("＠王芳", {b"w"})],
        "@राम, @रामू": [("@राम", {b"r"})],
        "@gul @Ana\u0301": [("@gul", {b"g", b"G"}), ("@Ana\u0301", {b"a"})],
        "@Anabel @ Ana Ana @everyone": [],
        "ben@Ana.example https://social.example/@Ana": [],
    }
    for text, expected in cases.items():
        assert [(text[start:end], members) for start, end, members in FINDER.find_all(text)] == expected, text


def test_first_name_mentions_the_one_member_whom_it_can_mean() -> None:
    finder = MentionFinder({b"b": "Ben Oak", b"m": "José María Gil", b"r": "José Ruiz"})
    cases = {
        "@Ben, can you?": [b"b"],
        "@jose maria?": [b"m"],
        "@Jose @Oak @Benno": [],
        "> Ask @Ben.\n\nWhy, @Jose Ruiz?": [b"r"],
    }
    for text, expected in cases.items():
        assert [member for member in finder.names if finder.is_mentioned(member, text)] == expected, text


def test_mentions_in_any_text_begin_with_the_sign_and_never_overlap() -> None:
    random, pieces = Random(1), [*NAMES.values(), "@", "@", "＠", " ", "\n", "x", "\u0301", "ß", "/"]
    found = 0
    for _ in range(2000):
        text, offset = "".join(random.choices(pieces, k=12)), 0
        for start, end, members in FINDER.find_all(text):
            assert has_mention_sign(text)
            assert offset <= start
            assert text[start] in "@＠"
            assert {NAMES[member].casefold() for member in members} == {
                text[start + 1 : end].strip("\u0301").casefold()
            }
            offset, found = end, found + 1
    assert found > 500
