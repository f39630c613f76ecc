import unicodedata
from typing import NamedTuple

from folkmoot.support.name_matching import find_by_name, match_whole_names, normalized_name
from tests.support.harness.table_tests import for_each_row


class NamedItem(NamedTuple):
    id: str
    name: str | None
    own: str | None = None


MILL = NamedItem("bafyreimmmmmmmmmmmm", "Heat the hall")
LONGER = NamedItem("bafyreillllllllllll", "Heat the hall before Easter?")
CAFE = NamedItem("bafyreicccccccccccc", "Café für alle")
VALLEY = NamedItem("bafyreivvvvvvvvvvvv", "The valley")
THINGS = [LONGER, MILL, CAFE, VALLEY]


def find_things(typed: str, things: list[NamedItem] = THINGS) -> list[NamedItem]:
    return find_by_name(things, typed, lambda one: [one.name, one.own], lambda one: [one.id])


@for_each_row(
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
def test_things_are_found_by_the_names_people_use(given: str, meant: list[NamedItem]) -> None:
    assert find_things(given) == meant


def test_a_copied_id_takes_precedence_over_an_equal_name() -> None:
    thief = NamedItem("bafyreizzzzzzzzzzzz", MILL.id)
    key = NamedItem("did:key:z6MkhaXgBZDv", "Ben")
    assert find_things(MILL.id, [thief, MILL]) == [MILL]
    assert find_things("did:key:z6Mkha", [NamedItem("did:key:z6Mkzzz", "did:key:z6Mkha"), key]) == [key]
    assert find_things("z6Mkha", [key]) == [key]
    assert find_things("z6Mk", [key]) == []


def test_first_names_and_exact_letters_are_matched_first() -> None:
    petname, own = NamedItem("1", "Ben", "Benjamin"), NamedItem("2", "Jo", "Ben")
    assert find_things("ben", [own, petname]) == [petname]
    assert find_things("jo", [own, petname]) == [own]
    assert find_things("BEN", [NamedItem("3", "ben"), NamedItem("4", "BEN")]) == [NamedItem("4", "BEN")]
    assert match_whole_names([NamedItem("5", None)], "", lambda one: [one.name]) == []


def test_typographic_and_invisible_characters_are_normalized() -> None:
    assert normalized_name("Ana\u2019s \u201clong\u201d walk \u2013 again") == normalized_name(
        'ana\'s "long" walk - AGAIN'
    )
    assert normalized_name("Mill\u200b") == normalized_name("\ufeffmill")
    assert normalized_name("STRASSE") == normalized_name("Straße")


def test_names_with_different_vowel_signs_do_not_match() -> None:
    nina = NamedItem("1", "नीना")
    assert find_things("नीना", [nina]) == [nina]
    assert find_things("नाना", [nina]) == []


def test_a_typed_sign_has_to_be_in_the_name() -> None:
    titles = ["Rent +3 %", "Party 🎉", "Fee \u22125 €"]
    assert [find_by_name(titles, typed, lambda title: [title]) for typed in ("Rent -3 %", "party 👎")] == [[], []]
    for typed, title in zip(("rent 3", "Párty!", "fee -5€"), titles, strict=True):
        assert find_by_name(titles, typed, lambda title: [title]) == [title]


@for_each_row(
    ("names", "typed", "meant"),
    [
        (["André", "Andrea"], "Andre", ["André", "Andrea"]),
        (["Jean André Roy", "Li Andrea"], "Andre", ["Jean André Roy", "Li Andrea"]),
        (["André", "Andre Li"], "Andre", ["André", "Andre Li"]),
        (["André", "Andrea"], "André", ["André"]),
        (["Müller", "Murat"], "Mu", ["Murat"]),
    ],
)
def test_a_beginning_does_not_hide_a_name_typed_without_accents(names: list[str], typed: str, meant: list[str]) -> None:
    assert find_by_name(names, typed, lambda name: [name]) == meant
