import unicodedata
from typing import NamedTuple

from node.name_matching import find_by_name, match_whole_names, normalized_name
from tests.table_tests import holds_for


class Thing(NamedTuple):
    id: str
    name: str | None
    own: str | None = None


MILL = Thing("bafyreimmmmmmmmmmmm", "Heat the hall")
LONGER = Thing("bafyreillllllllllll", "Heat the hall before Easter?")
CAFE = Thing("bafyreicccccccccccc", "Café für alle")
VALLEY = Thing("bafyreivvvvvvvvvvvv", "The valley")
THINGS = [LONGER, MILL, CAFE, VALLEY]


def find_things(typed: str, things: list[Thing] = THINGS) -> list[Thing]:
    return find_by_name(things, typed, lambda one: [one.name, one.own], lambda one: [one.id])


@holds_for(
    ("given", "meant"),
    [
        ("Heat the hall", [MILL]),
        ("  heat  THE hall ", [MILL]),
        ("heat the", [LONGER, MILL]),
        (unicodedata.normalize("NFD", "café FÜR alle"), [CAFE]),
        ("valley", [VALLEY]),
        ("alley", []),
        ("cafe fuer alle", [CAFE]),
        ("Fur Alle", [CAFE]),
        ("heat the hall, before easter", [LONGER]),
        ("bafyreill", [LONGER]),
        ("vvvvvv", [VALLEY]),
        ("", []),
        (" ", []),
    ],
)
def test_things_are_found_by_the_names_people_use(given: str, meant: list[Thing]) -> None:
    assert find_things(given) == meant


def test_a_copied_id_takes_precedence_over_an_equal_name() -> None:
    thief = Thing("bafyreizzzzzzzzzzzz", MILL.id)
    key = Thing("did:key:z6MkhaXgBZDv", "Ben")
    assert find_things(MILL.id, [thief, MILL]) == [MILL]
    assert find_things("did:key:z6Mkha", [Thing("did:key:z6Mkzzz", "did:key:z6Mkha"), key]) == [key]
    assert find_things("z6Mkha", [key]) == [key]
    assert find_things("z6Mk", [key]) == []


def test_first_names_and_exact_letters_are_matched_first() -> None:
    petname, own = Thing("1", "Ben", "Benjamin"), Thing("2", "Jo", "Ben")
    assert find_things("ben", [own, petname]) == [petname]
    assert find_things("jo", [own, petname]) == [own]
    assert find_things("BEN", [Thing("3", "ben"), Thing("4", "BEN")]) == [Thing("4", "BEN")]
    assert match_whole_names([Thing("5", None)], "", lambda one: [one.name]) == []


def test_typographic_and_invisible_characters_are_normalized() -> None:
    assert normalized_name("Ana\u2019s \u201clong\u201d walk \u2013 again") == normalized_name(
        'ana\'s "long" walk - AGAIN'
    )
    assert normalized_name("Mill\u200b") == normalized_name("\ufeffmill")
    assert normalized_name("STRASSE") == normalized_name("Straße")


def test_names_with_different_vowel_signs_do_not_match() -> None:
    nina = Thing("1", "नीना")
    assert find_things("नीना", [nina]) == [nina]
    assert find_things("नाना", [nina]) == []
