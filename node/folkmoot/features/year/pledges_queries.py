"""Turn the result of a ballot, in which everyone said what they can give, into contributions.

Each household is asked for its contribution. If the votes were secret, no one knows who gives how much. One account is
then asked for the whole sum, and payments for it are recorded without names.
"""

from collections.abc import Iterable, Iterator, Mapping
from datetime import date
from typing import Final, NamedTuple

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.payment_matching import CounterAccount
from folkmoot.features.accounts.period_totals import CONTRIBUTIONS_HEADING
from folkmoot.features.accounts.schemas import DueAnswer, SumAnswer
from folkmoot.features.till.contributions_queries import Debtors, get_household_name, shorten_account_name
from folkmoot.features.year.queries import (
    get_last_contributions,
    list_contribution_requests,
    list_households,
    list_monthly_requests,
)
from folkmoot.formats.file_formats.accounts.bank_statement import Payment
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import find_counted_votes, list_pledge_totals, read_choice
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.federation.pledges_between_councils import find_pledge_question
from folkmoot_protocol.council.accounting.accounts import HOUSEHOLD_ACCOUNT
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.units import get_decimal_places
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_OFFERED_FOR: Final = 400 * DAY_MS
"""The time after the end of a pledge round in which its result can be turned into contributions, in ms."""


class PledgeRound(NamedTuple):
    """The result of a pledge round, a ballot in which members said what they can give.

    ballot: its id.
    title: the question.
    secret: whether the votes are secret.
    homes: the name of each household with its amount in the smallest coin, or a single account if no one knows who
        gives how much.
    need: which of the things that the round asked for, from 1.
    """

    ballot: str
    title: str
    secret: bool
    homes: list[tuple[str, int]]
    need: int


def list_pledges(service: CouncilSource, council: Council, names: PeopleNames, unit: str | None) -> list[PledgeRound]:
    """Return the past year's pledge rounds that reached their goal and were not billed yet, the latest first.

    A pledge round is a ballot in which members say what they can give. It is billed by a request for contributions.

    unit: the currency; None if the accounts have no money yet. Amounts are then in whole units of whichever currency
        will be used.
    """
    since = service.clock() - _OFFERED_FOR
    recent = [vote for vote in council.ballot_box.ballots.values() if vote.body.deadline >= since]
    rounds = [vote for vote in recent if (question := find_pledge_question(vote)) is not None and question.days is None]
    billed = {
        entry.body.on
        for entry in (list_contribution_requests(council) if rounds else ())
        if council.book.counts(entry.id)
    }
    pledges = list[tuple[int, PledgeRound]]()
    for ballot in rounds:
        if ballot.id in billed:
            continue
        title = find_ballot_title(service, council, ballot) or ""
        for index, totals in enumerate(list_pledge_totals(ballot)):
            if totals.enough is None:
                continue
            label = " ".join(filter(None, (title, totals.name)))
            scale = 10 ** (0 if unit is None else get_decimal_places(unit) or 0)
            households = (
                {shorten_account_name(label): totals.counted_sum}
                if ballot.secret
                else _sum_pledges_by_household(council, names, ballot, index, totals.enough)
            )
            if households:
                parts = [(name, amount * scale) for name, amount in sorted(households.items()) if amount]
                pledges.append(
                    (
                        ballot.body.deadline,
                        PledgeRound(format_operation_id(ballot.id), label, bool(ballot.secret), parts, index + 1),
                    )
                )
    return [pledge for _, pledge in sorted(pledges, key=lambda pair: -pair[0])]


def _sum_pledges_by_household(
    council: Council, names: PeopleNames, ballot: Ballot, need: int, level: int
) -> dict[str, int]:
    """Map the name of each household to the sum that its current members pledged in a ballot.

    Each member counts as a household with that member's name, so members with the same name are added up.

    need: which of the things that the ballot asks for, such as money or hours, as an index.
    level: 0, 1 or 2. Everyone pledges three rising amounts, and this selects the one that applies.
    """
    question = find_pledge_question(ballot)
    assert question is not None  # The caller has already found the question.
    sums = dict[str, int]()
    for cast in (find_counted_votes(ballot) or {}).values():
        choice = read_choice(ballot, cast)
        if cast.voter in council.head.members and isinstance(choice, list):
            name = get_household_name(names, Membership(cast.voter))
            sums[name] = sums.get(name, 0) + question.to_amounts(choice)[need][level]
    return sums


def get_next_contributions(council: Council, names: PeopleNames) -> DueAnswer:
    """Return the amount to ask each household to pay the council next: the same as in the latest request.

    A household is left out if it pledged its amount in a ballot, and all of its members have left the council.
    """
    last = get_last_contributions(council)
    gone = _list_pledgers(council) - council.head.members.keys()
    households = Debtors(council, names).map_households() if gone else {}
    departed = {name for name, member in households.items() if member in gone}
    return replace(
        last,
        homes=[household for household in last.homes if household.name not in departed],
        waiting=[name for name in last.waiting if name not in departed],
    )


def list_waiting_households(council: Council, names: PeopleNames, day: date) -> list[SumAnswer]:
    """Return those households of `get_next_contributions` that have yet to be asked in the month of `day`."""
    waiting = {one.name for one in list_households(council) if one.is_waiting(day.isoformat())}
    return [household for household in get_next_contributions(council, names).homes if household.name in waiting]


def list_contributors(council: Council, names: PeopleNames) -> Iterator[tuple[Membership, int]]:
    """Yield `(member, amount)` for current members whose households are billed for what they pledged in a ballot.

    The amount is what the household was last asked to pay. Secret ballots are ignored.
    """
    pledgers = _list_pledgers(council) & council.head.members.keys()
    if pledgers:
        members = Debtors(council, names).map_households()
        homes = get_last_contributions(council).homes
        yield from sorted((members[one.name], one.amount) for one in homes if members.get(one.name) in pledgers)


def _list_pledgers(council: Council) -> frozenset[Membership]:
    """Return the members who promised an amount in a non-secret ballot that led to requests for payment."""
    ballots = council.ballot_box.ballots
    rounds = [
        ballots[on]
        for entry in list_monthly_requests(council)
        if (on := entry.body.on) in ballots and not ballots[on].secret
    ]
    return frozenset(Membership(cast.voter) for ballot in rounds for cast in ballot.casts.values())


def list_anonymous_accounts(council: Council) -> frozenset[str]:
    """Return the accounts for contributions that were pledged in a secret ballot.

    Payments for them are recorded without names.
    """
    secret = {ballot.id for ballot in council.ballot_box.ballots.values() if ballot.secret}
    accounts: set[str] = set()
    for entry in council.book.entries():
        if entry.body.heading == CONTRIBUTIONS_HEADING and entry.body.on in secret:
            accounts.update(name.decode() for kind, name, _ in entry.body.lines if kind == HOUSEHOLD_ACCOUNT)
    return frozenset(accounts)


def list_anonymous_payers(
    council: Council, lines: Iterable[tuple[Payment, bytes]], accounts: frozenset[str]
) -> Mapping[str, CounterAccount]:
    """Map the normalized names of payers in a bank statement to the anonymous accounts to which they have paid.

    This only finds payers with a payment that is already recorded in the council's accounts, without their name. Only
    this computer remembers the names.

    lines: each payment in the statement, with its hash.
    accounts: the names of the anonymous accounts, for which no payer is recorded.
    """
    imported = council.book.marks()
    payers = dict[str, CounterAccount]()
    for payment, mark in lines:
        for id in imported.get(mark, ()):
            entry = council.book.entry(id)
            households = (
                [] if entry is None else [name for kind, name, _ in entry.body.lines if kind == HOUSEHOLD_ACCOUNT]
            )
            if (
                entry is not None
                and entry.body.text is None
                and len(households) == 1
                and households[0].decode() in accounts
            ):
                payers[normalize_words(payment.who)] = CounterAccount(HOUSEHOLD_ACCOUNT, households[0])
    return payers
