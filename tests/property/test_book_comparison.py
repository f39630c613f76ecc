"""Property tests of hours between communes: missing records are found, and circular debts cancel out."""

from collections import defaultdict
from cProfile import Profile
from datetime import date, timedelta
from itertools import count, permutations
from random import Random

from hypothesis import given
from hypothesis import strategies as st

from folkmoot.features.accounts.book_comparison import InterCouncilEntry, list_unmatched

NAMES = ("Mill", "Hill", "Port")
PAIRS = list(permutations(NAMES, 2))
WROTE = ("gave", "had", "above", "both")
_help = st.tuples(st.sampled_from(PAIRS), st.sampled_from([30, 60, 120]), st.sampled_from(WROTE))


class Books:
    """Each commune's own records of help, and those of the federation above it.

    own: by the names of the owner and the other commune; minutes are positive if the owner received them.
    """

    def __init__(self) -> None:
        self.own = defaultdict[tuple[str, str], list[InterCouncilEntry]](list)
        self.above: list[tuple[str, str, InterCouncilEntry]] = []
        self._ids = count(1)

    def write(self, gave: str, had: str, minutes: int, day: str, book: str, of: bytes | None = None) -> None:
        """Record that the commune `gave` helped the commune `had`.

        book: where this is recorded, either `above` for the federation or the name of a commune.
        of: the id of the record in another book that this one repeats, if any.
        """
        id = next(self._ids).to_bytes(32)
        if book == "above":
            self.above.append((gave, had, InterCouncilEntry(day, id, minutes, of)))
        else:
            us, them = (had, gave) if book == had else (gave, had)
            self.own[us, them].append(InterCouncilEntry(day, id, minutes if us == had else -minutes, of))

    def there(self, us: str, them: str) -> list[InterCouncilEntry]:
        """Return the federation's records of help between two communes, with minutes as `us` would record them."""
        return [
            one._replace(minutes=one.minutes if had == us else -one.minutes)
            for gave, had, one in self.above
            if {gave, had} == {us, them}
        ]

    def settle(self, us: str, them: str, rng: Random) -> None:
        """Compare the records of `us` about `them` with the federation's, and add what either side lacks."""
        local, remote = list(self.own[us, them]), self.there(us, them)
        unmatched = list_unmatched(local, remote)
        rng.shuffle(local)
        rng.shuffle(remote)
        assert list_unmatched(local, remote) == unmatched, "whatever came first"
        for book, missing in zip(("above", us), unmatched, strict=True):
            for record in missing:
                gave, had = (them, us) if record.minutes > 0 else (us, them)
                self.write(gave, had, abs(record.minutes), record.day, book, record.id)

    def stands(self) -> dict[str, int]:
        """Return how many more minutes each commune gave than it received, according to the federation's records."""
        return {
            name: sum(one.minutes * ((gave == name) - (had == name)) for gave, had, one in self.above) for name in NAMES
        }


@given(st.lists(_help, max_size=20), st.randoms(use_true_random=False))
def test_each_help_is_recorded_once_per_book_after_settling_in_any_order(
    helps: list[tuple[tuple[str, str], int, str]], chance: Random
) -> None:
    books, true = Books(), dict.fromkeys(NAMES, 0)
    for number, ((gave, had), minutes, wrote) in enumerate(helps):
        day = (date(2027, 1, 1) + timedelta(days=7 * number)).isoformat()
        true[gave] += minutes
        true[had] -= minutes
        for book in {"gave": [gave], "had": [had], "above": ["above"], "both": [had, gave]}[wrote]:
            books.write(gave, had, minutes, day, book)
    for us, them in chance.sample(PAIRS, len(PAIRS)) * 2:
        books.settle(us, them, chance)
    assert len(books.above) == len(helps)
    assert books.stands() == true
    assert sum(true.values()) == 0
    for us in NAMES:
        assert true[us] == -sum(one.minutes for (own, _), given in books.own.items() if own == us for one in given)


@given(st.integers(1, 600))
def test_debts_in_a_ring_cancel_out_and_a_wrong_total_is_found(minutes: int) -> None:
    books = Books()
    for gave, had in zip(NAMES, NAMES[1:] + NAMES[:1], strict=True):
        for book in (gave, had, "above"):
            books.write(gave, had, minutes, "2027-03-01", book)
    assert books.stands() == dict.fromkeys(NAMES, 0)
    books.write("Hill", "Mill", 45, "2027-05-01", "Mill")
    missing = {pair: list_unmatched(books.own[pair], books.there(*pair)) for pair in PAIRS}
    assert [pair for pair, found in missing.items() if found != ([], [])] == [("Mill", "Hill")]


def test_slightly_different_records_of_one_help_are_matched() -> None:
    ours = [
        InterCouncilEntry("2027-03-01", b"a", 120),
        InterCouncilEntry("2027-03-02", b"b", 60),
        InterCouncilEntry("2027-03-02", b"c", -60),
    ]
    theirs = [
        InterCouncilEntry("2027-03-02", b"d", 135),
        InterCouncilEntry("2027-03-03", b"e", 60),
        InterCouncilEntry("2027-03-09", b"f", -60),
    ]
    assert list_unmatched(ours, theirs) == ([ours[2]], [theirs[2]])


def test_comparing_records_takes_linear_work() -> None:
    def count_calls(size: int) -> int:
        ours = [InterCouncilEntry("2027-03-01", b"a%03d" % number, 60) for number in range(size)]
        theirs = [InterCouncilEntry("2027-03-01", b"b%03d" % number, -60) for number in range(size)]
        with Profile() as profile:
            assert list_unmatched(ours, theirs) == (ours, theirs)
        return sum(one.callcount for one in profile.getstats())

    assert count_calls(200) < 3 * count_calls(100)
