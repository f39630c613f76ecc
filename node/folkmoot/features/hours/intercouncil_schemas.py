"""API response types for the hours of work that member councils of the same parent council give each other.

They hold the balances, and the entries that are missing from either our accounts or the parent's.
"""

from folkmoot.views.schemas.base import Answer


class ApartAnswer(Answer, frozen=True):
    """A record of time worked between our council and another, which only one of two sets of accounts has so far.

    Such work has to be recorded both in our own council's accounts and in those of the parent council.
    """

    entry: str
    day: str
    minutes: int
    """The time that was given, in minutes: positive if another council gave it to us, negative if we gave it."""


class BesideAnswer(Answer, frozen=True):
    """A sibling council (another member of our parent council), and our time bank balance with it.

    minutes: the minutes of work that it gave us minus those that we gave it.
    lacks, ours, asked: the entries that still have to be copied between our accounts and the parent's, or confirmed.
    """

    seat: str
    """The id of that council's membership in the parent council, which entries in our own accounts refer to."""
    name: str
    minutes: int
    """The minutes that the other council gave us minus those that we gave it, according to our own accounts.

    Negative if it gave less.
    """
    apart: int
    """`minutes` minus the same balance in the parent council's accounts, including entries that are not confirmed yet.

    0 if both match.
    """
    lacks: list[ApartAnswer]
    """Entries about hours that only our own accounts have. Our delegate should also record them in the parent
    council.
    """
    ours: list[ApartAnswer]
    """Entries about hours that only the parent council's accounts have. One of our members still has to record which of
    us each is about.
    """
    asked: list[ApartAnswer]
    """Entries about hours that the other council recorded in the parent council, and that our delegate is asked to
    confirm.
    """


class AboveHours(Answer, frozen=True):
    """Our council's time bank balance with the other member councils of one parent council.

    balance: the minutes of work that we gave them minus those that we received.
    beside: the details for each of those councils.
    """

    parent: str
    parent_name: str
    seat: str
    """The membership id of our own seat in the parent council."""
    balance: int
    """The minutes that we gave the other councils minus those that we received. Negative if we gave less.

    Entries that do not count yet are left out.
    """
    speaks: list[str]
    """The names of the people who represent us in the parent council."""
    mine: bool
    """True if the member who makes the request represents us in the parent council."""
    beside: list[BesideAnswer]
