"""Tests of the search in all texts of a council: what it finds, and that a second search only has to read new texts."""

from unicodedata import normalize

import pytest

from folkmoot.web.search_index import MAX_RESULTS, SearchIndex
from tests.support.nodes.council_on_node import ADA, BEN, CouncilOnNode
from tests.support.nodes.proposals_on_node import hall

__all__ = ["hall"]

pytestmark = pytest.mark.trio


def write_comment(hall: CouncilOnNode, on: bytes, words: str) -> bytes:
    return hall.world.say(BEN, "comment.write", {"on": on, "text": 0}, (on,), texts=(words,))


async def test_search_matches_all_words_in_any_case_and_order(hall: CouncilOnNode) -> None:
    bins = hall.world.proposal(ADA, "Bins", "By the door.")
    first = write_comment(hall, bins, "Unter meinem Fenster stört GROSSE Tonne.")
    write_comment(hall, bins, "Nothing of that.")
    await hall.settle()
    index = SearchIndex()

    def search(query: str) -> list[bytes]:
        return [one.id for one in index.search(hall.service, [hall.council], query)]

    assert search("tonne große STÖRT") == [first]
    assert search("door") == [bins]
    assert search("fenster door") == search("") == search("  ") == []
    (one,) = index.search(hall.service, [hall.council], "fenster")
    assert (one.before, one.match, one.subject) == ("Unter meinem ", "Fenster", bins)
    second = write_comment(hall, bins, "A larger Fenster.")
    await hall.settle()
    assert set(search("fenster")) == {first, second}
    hall.world.say(BEN, "talk.erase", {"operation": first, "attachments": [0]}, (first,))
    await hall.settle()
    assert search("fenster") == [second], "what is erased is found no more"


async def test_a_version_is_found_as_its_page_shows_it_until_a_part_is_erased(hall: CouncilOnNode) -> None:
    cars = hall.world.proposal(ADA, "*Our* cars", "# Yard\nGuests may **not** park on 2 *3* 4 metres.")
    await hall.settle()
    index = SearchIndex()

    def search(query: str) -> list[str]:
        return [one.before + one.match + one.after for one in index.search(hall.service, [hall.council], query)]

    assert search('cars "may not park"') == ["Yard Guests may not park on 2 *3* 4 metres."]
    assert (search("cars"), search('"cars yard"')) == (["*Our* cars"], [])
    body = {"proposal": cars, "replaces": cars, "text": 0}
    hall.world.say(ADA, "proposal.amend", body, (cars,), texts=("Guests walk.",))
    await hall.settle()
    assert search("cars walk") == ["Guests walk."]
    hall.world.say(ADA, "talk.erase", {"operation": cars, "attachments": [0]}, (cars,))
    await hall.settle()
    assert [search(query) for query in ("cars walk", "cars", "walk")] == [[], [], ["Guests walk."]]


async def test_the_latest_of_many_results_are_shown(hall: CouncilOnNode) -> None:
    bins = hall.world.proposal(ADA, "Bins", "By the door.")
    every = [write_comment(hall, bins, f"Word {number}") for number in range(MAX_RESULTS + 5)]
    await hall.settle()
    found = [one.id for one in SearchIndex().search(hall.service, [hall.council], "word")]
    assert set(found) == set(every[5:])


@pytest.mark.parametrize("many", [0, 3, 1000])
async def test_later_operations_are_found_like_earlier_ones(
    hall: CouncilOnNode, monkeypatch: pytest.MonkeyPatch, many: int
) -> None:
    monkeypatch.setattr("folkmoot.web.search_index._MIN_BLOCK_TEXTS", many)
    bins = hall.world.proposal(ADA, "Bins", "By the door.")
    index, comments = SearchIndex(), list[bytes]()
    for number in range(9):
        comments.append(write_comment(hall, comments[-1] if comments else bins, f"A word, number{number}"))
        hall.world.clock += 1000
        await hall.settle()
        results = index.search(hall.service, [hall.council], "number a word,")
        assert [one.id for one in results] == comments[::-1]
        assert results == SearchIndex().search(hall.service, [hall.council], "number a word,")
    hall.world.say(BEN, "talk.erase", {"operation": comments[4], "attachments": [0]}, (comments[4],))
    await hall.settle()
    for _ in range(2):
        assert [one.id for one in index.search(hall.service, [hall.council], "word,")] == [
            *comments[:4],
            *comments[5:],
        ][::-1]
    known = index._texts[hall.council.id]
    assert not any(
        "number4" in text for text in [*(one.text for one in known._blocks), *(text for _, text in known._new)]
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("typed", "found"),
    [
        ('"tool shed"', ["phrase"]),
        ("“tool shed”", ["phrase"]),
        ("„Tool Shed“", ["phrase"]),
        ("« tool shed »", ["phrase"]),
        ('roof "tool shed"', ["phrase"]),
        ('"shed tool"', []),
        ('"tool shed', ["apart", "phrase"]),
        ("‘tool shed’", ["apart", "phrase"]),
        ("shed, tool?", ["apart", "phrase"]),
        ("shed,tool", ["apart", "phrase"]),
        ("(shed) tool !", ["apart", "phrase"]),
        ("Ben's", ["apart"]),
        ("isn’t", ["phrase"]),
        ("2-4", ["apart"]),
        ("1,5", ["apart"]),
        ("15%", ["phrase"]),
        ("?", ["apart"]),
        ('""', []),
    ],
)
async def test_punctuation_in_a_search_hides_nothing(hall: CouncilOnNode, typed: str, found: list[str]) -> None:
    bins = hall.world.proposal(ADA, "Bins", "By the door.")
    names = {
        write_comment(hall, bins, "The roof of the tool\nshed isn't 15% done, 1 of 5."): "phrase",
        write_comment(hall, bins, "Is Ben’s tool in the shed for 2–4 days, at 1,50 or 15?"): "apart",
    }
    await hall.settle()
    assert sorted(names[one.id] for one in SearchIndex().search(hall.service, [hall.council], typed)) == found


SPELLINGS = (  # Pairs of a word as written and as typed in a search.
    ("συνέλευση", "συνελευση"),
    ("ΣΥΝΕΛΕΥΣΗ", "συνέλευση"),
    ("κόσμος", "ΚΟΣΜΟΣ"),
    ("ᾠδή", "ωδη"),
    ("Re\u0301union", "reunion"),
    ("Große", "grosse"),
    ("İzmir", "izmir"),
    ("IŞIK", "ışık"),
    ("Łódź", "lodz"),
    ("ёлка", "елка"),
    ("اِجْتِمَاعٌ", "اجتماع"),
    ("أسبـوع", "اسبوع"),
    ("حديقة", "حدیقه"),
    ("٢٠٢٧", "2027"),
    ("שָׁלוֹם", "שלום"),
    ("ज़मीन", "जमीन"),
    ("회의", "회의"),
)
DIFFERENT_WORDS = (("काम", "कम"), ("がき", "かき"), ("한", "하"), ("ข้าว", "ขาว"))


async def test_optional_marks_are_ignored_and_the_match_is_shown_as_written(hall: CouncilOnNode) -> None:
    bins = hall.world.proposal(ADA, "Bins", "By the door.")
    pairs = (*SPELLINGS, *DIFFERENT_WORDS)
    comments = {written: write_comment(hall, bins, f"Straße: {written} ok") for written, _ in pairs}
    await hall.settle()
    index = SearchIndex()
    for written, typed in pairs:
        matches = {
            one.id: (one.before, one.match, one.after) for one in index.search(hall.service, [hall.council], typed)
        }
        shown = ("Straße: ", normalize("NFC", written), " ok") if (written, typed) in SPELLINGS else None
        assert matches.get(comments[written]) == shown, typed
    assert index.search(hall.service, [hall.council], "\u0301") == []
