"""Column titles of exported tables, and names for each type of account."""

from typing import Final, NamedTuple


class ColumnTitles(NamedTuple):
    """The column titles and other fixed words of an exported table of accounting entries, in one language.

    what, heading, sort: the titles for an entry's description, its category, and the type of account.
    member, ours, place, home, way, seat: names for the types of accounts: of a member, of the whole council, of a place
        where money is kept, of a household, for money in transit, and of another council.
    point: the decimal separator.
    unconfirmed: the title and the value of a column that marks entries which count only because no one objected. The
        column is left out if there are no such entries.
    """

    day: str
    what: str
    heading: str
    account: str
    sort: str
    minutes: str
    hours: str
    amount: str
    money: str
    author: str
    entry: str
    member: str
    ours: str
    place: str
    home: str
    way: str
    point: str = "."
    seat: str = "another council"
    unconfirmed: str = "not confirmed"


ENGLISH_TITLES: Final = ColumnTitles(
    "day",
    "what",
    "heading",
    "account",
    "sort",
    "minutes",
    "hours",
    "amount",
    "money",
    "written by",
    "entry",
    "member",
    "all of us",
    "where money lies",
    "household",
    "on its way",
)
