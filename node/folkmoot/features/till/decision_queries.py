"""The money of a decision: what it allocated and what was paid, or what members promised and what was received."""

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Final, Literal

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.common_fund import TILL
from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.accounts.schemas import SumAnswer
from folkmoot.features.till.contributions_queries import group_charges, moves_money
from folkmoot.features.till.schemas import DecisionEntry, DecisionMoney, DecisionSums, SpendingAnswer, UnitSum
from folkmoot.features.till.spending_queries import Part, find_decision, get_spending
from folkmoot.formats.parsing.ballot_question import get_rule
from folkmoot.formats.parsing.opened_ballots import elects_people
from folkmoot.views.messages.discussion.attachments import attachment_text, format_version_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.ballots.ballot_results import build_result_line, list_pledge_totals
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.cache import cache_value
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.queries.news_times import NewsTimes
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.units import get_decimal_places
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.counting.elections import BudgetElection
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_CHOICES: Final = 30


def is_decided(council: Council, names: PeopleNames, decision: bytes) -> bool:
    """Return whether a proposal was adopted, or a ballot approved or chose something."""
    if (ballot := council.ballot_box.ballots.get(decision)) is None:
        return council.adopted(decision) is not None
    result = build_result_line(council, names, ballot)
    return result is not None and result.is_decision


def format_decision_title(service: CouncilSource, council: Council, names: PeopleNames, decision: bytes) -> str:
    """Return the title of a ballot, or of a proposal's adopted version."""
    if (ballot := council.ballot_box.ballots.get(decision)) is not None:
        return find_ballot_title(service, council, ballot) or names.language.gettext("A vote")
    adopted = council.adopted(decision)
    return format_version_title(service, council, decision if adopted is None else adopted.version)


def _to_coins(amount: int, unit: str) -> int:
    return amount * int(10 ** (get_decimal_places(unit) or 0))


def _sum_by_unit(parts: Iterable[Part]) -> Counter[str]:
    sums = Counter[str]()
    for entry, amount in parts:
        sums[entry.body.unit] += amount
    return sums


def _is_budget(ballot: Ballot) -> bool:
    # Any ballot can have the setting `costs`, but only a budget's costs are validated and shown to voters.
    return get_rule(ballot.body.question).takes is BudgetElection


def _sum_allocations(service: CouncilSource, council: Council, names: PeopleNames, decision: bytes) -> dict[str, int]:
    """Map currencies to what a decision allocates: its own amount if it has one, else the money set aside for it."""
    sums = dict(_sum_by_unit(get_spending(council).set_aside.get(decision, ())))
    if (ballot := council.ballot_box.ballots.get(decision)) is None:
        if stated := hooks.find_allocation.find(service.faults, service, council, decision):
            sums[stated[1]] = stated[0]
    elif _is_budget(ballot) and (unit := find_fund_currency(council)):
        result = build_result_line(council, names, ballot)
        question = ballot.body.question
        if result is not None and result.is_decision and ballot.final is not None:
            winners = decode(ballot.final.record, len(ballot.final.record))["result"]["elected"]
            sums[unit] = _to_coins(sum(question.settings["costs"][index] for index in winners), unit)
    return sums


def _sum_promises(council: Council, ballot: Ballot) -> dict[str, int]:
    """Map the currency to what was promised in a pledge round. Until it is requested, it may be about hours."""
    charges = group_charges(council).get(ballot.id)
    totals = [one.counted_sum for one in list_pledge_totals(ballot) if one.enough is not None] if charges else []
    if not charges or not totals:
        return {}
    request = min((charge.entry for charge in charges), key=lambda entry: entry.depth).body
    asked = sum(amount for _, _, amount in request.lines if amount > 0)
    # A round can ask for several things, and the request does not say which of them is money.
    coins = [_to_coins(total, request.unit) for total in totals]
    return {request.unit: min(coins, key=lambda total: min(abs(total - asked), abs(total - 12 * asked)))}


def build_decision_money(
    service: CouncilSource, council: Council, names: PeopleNames, decision: bytes, most: int | None = None
) -> DecisionMoney:
    """Return the sums of a decision, as `find_decision` names it, and its latest `most` entries, or all."""
    spending = get_spending(council)
    ballot = council.ballot_box.ballots.get(decision)
    charges = [] if ballot is None else group_charges(council).get(decision, [])
    credits = [
        (Part(*one), charge.household) for charge in charges for one in charge.credits if moves_money(one.entry.body)
    ]
    allocated = _sum_allocations(service, council, names, decision)
    promised = {} if ballot is None else _sum_promises(council, ballot)
    paid = _sum_by_unit(spending.paid.get(decision, ()))
    received = _sum_by_unit(part for part, _ in credits)
    due = _sum_by_unit(Part(charge.entry, charge.due) for charge in charges)
    rows: list[tuple[Literal["paid", "apart", "received"], Part, str]] = []
    rows += (("paid", part, "") for part in spending.paid.get(decision, ()))
    rows += (("apart", part, "") for part in spending.set_aside.get(decision, ()))
    if ballot is not None and not ballot.secret:
        rows += (("received", part, household) for part, household in credits)
    rows.sort(key=lambda row: (row[1].entry.body.day, row[1].entry.depth), reverse=True)
    return DecisionMoney(
        id=format_operation_id(decision),
        sort="proposal" if ballot is None else "ballot",
        title=format_decision_title(service, council, names, decision),
        sums=[
            DecisionSums(unit, allocated.get(unit), paid[unit], promised.get(unit), received[unit], due[unit])
            for unit in sorted({*allocated, *paid, *promised})
        ],
        entries=[
            DecisionEntry(
                entry=format_operation_id(entry.id),
                sort=sort,
                day=entry.body.day,
                unit=entry.body.unit,
                amount=amount,
                text=household or attachment_text(service, council, entry.id, entry.body.text),
            )
            for sort, (entry, amount), household in rows[:most]
        ],
        count=len(rows),
    )


def build_spending(service: CouncilSource, council: Council, names: PeopleNames) -> SpendingAnswer:
    """Return the sums of all decisions that have entries, and what was paid without one."""
    spending = get_spending(council)
    ids = dict.fromkeys(
        find_decision(council, id) for id in (*group_charges(council), *spending.set_aside, *spending.paid)
    )
    undecided = _sum_by_unit(
        part
        for id, parts in spending.paid.items()
        if id is None or not is_decided(council, names, id)
        for part in parts
    )
    return SpendingAnswer(
        decisions=[build_decision_money(service, council, names, id, 0) for id in ids if id is not None],
        undecided=[UnitSum(unit, amount) for unit, amount in sorted(undecided.items()) if amount],
    )


def name_payments(
    service: CouncilSource, council: Council, names: PeopleNames, sums: dict[bytes | None, int]
) -> list[SumAnswer]:
    """Return the sums of those proposals and ballots that were decided, by title."""
    return [
        SumAnswer(format_decision_title(service, council, names, id), amount)
        for id, amount in sums.items()
        if id is not None and is_decided(council, names, id)
    ]


def list_decision_choices(
    service: CouncilSource, council: Council, names: PeopleNames, wanted: str = ""
) -> list[tuple[str, str]]:
    """List `(id, title)` of the decisions that a form offers: the latest, those with recent entries, and `wanted`.

    Elections, lots and assessments allow no spending, so only `wanted` can be one.
    """
    choices = dict[bytes | None, tuple[str, str]]()
    for one in list_decisions(service, council, most=_MAX_CHOICES):
        if one.on and one.title and one.ended is None and (one.brief is None or one.brief.is_decision):
            choices.setdefault(find_decision(council, parse_operation_id(one.on)), (one.on, one.title))
    first = find_decision(council, parse_operation_id(wanted)) if wanted else None
    paid = [id for _, id in _list_last_payments(council)[:_MAX_CHOICES]]
    for id in (first, *paid, *list(get_spending(council).set_aside)[-_MAX_CHOICES:]):
        if id is not None and (id == first or id not in choices) and is_decided(council, names, id):
            choices[id] = format_operation_id(id), format_decision_title(service, council, names, id)
    return [choice for id, choice in choices.items() if id == first or _allows_spending(service, council, names, id)]


def _allows_spending(service: CouncilSource, council: Council, names: PeopleNames, decision: bytes | None) -> bool:
    ballot = council.ballot_box.ballots.get(decision or b"")
    if ballot is None:
        return True
    if ballot.drawn or elects_people(ballot.body):
        return False
    return hooks.find_assessment.find(service.faults, service, council, names, ballot) is None


def _compute_last_payments(council: Council) -> list[tuple[int, bytes]]:
    """List `(time in ms, decision)` for the last payment under each decision, the latest first."""
    paid = get_spending(council).paid
    confirmed_at = council.book.confirmed_at
    return sorted(((max(confirmed_at(part.entry.id) for part in paid[id]), id) for id in paid if id), reverse=True)


_list_last_payments = cache_value(_compute_last_payments, lambda council: (get_spending(council),))


def list_overspending(
    service: CouncilSource, council: Council, names: PeopleNames, since: int
) -> Iterator[tuple[int, DecisionMoney]]:
    """Yield the decisions whose payments went over their allocation after `since` (ms), each with that time.

    Payments are added up in the order of their arrival, since a late one with an early date can cause the excess.
    """
    times: NewsTimes | None = None
    for last, id in _list_last_payments(council):
        if last <= since:
            return
        money = build_decision_money(service, council, names, id, 0)
        left = {one.unit: one.paid - one.excess for one in money.sums if one.excess}
        parts = [part for part in get_spending(council).paid[id] if part.entry.body.unit in left]
        if not parts:
            continue
        times = times or NewsTimes(service, since)
        payments = [(council.book.confirmed_at(one.id), one.body.unit, part) for one, part in parts]
        for _, (time, unit, amount) in sorted((times.get_time(one[0]), one) for one in payments):
            left[unit] -= amount
            if left[unit] < 0:
                if time > since:
                    yield time, money
                break


@hooks.find_fund_currency.implement
def find_fund_currency(council: Council) -> str | None:
    """Return the currency in which the winners of a budget vote are paid. None if the accounts are empty."""
    return find_usual_currency(council, place=TILL)
