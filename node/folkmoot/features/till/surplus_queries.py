"""Queries for sharing out a council's surplus money among its members, by hours worked and by how hard the work was.

They cover the ballots that rate the tasks, a draft of the proposal, and the payments that follow its adoption.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from datetime import date
from typing import Final, Literal
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.accounts.corrected_entries_queries import list_corrected_entries
from folkmoot.features.accounts.derived_values import cached_by_entry
from folkmoot.features.accounts.queries import cached_by_book
from folkmoot.features.accounts.surplus_sharing import find_last_day, parse_shares, split_by_effort
from folkmoot.features.till import surplus_messages as words
from folkmoot.features.till.queries import list_movements, match_refunds
from folkmoot.features.till.surplus_schemas import (
    AgreedAnswer,
    DoneAnswer,
    EarnedAnswer,
    EffortAnswer,
    HeavyAnswer,
    PaidAnswer,
    ShareAnswer,
)
from folkmoot.formats.parsing.dates import today
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text, proposal_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballot_results import build_ballot_result
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, MEMBER_ACCOUNT, normalize_name
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id

VOTE_RULE: Final = "majority-judgement/1"
"""The counting rule for votes on how hard work was.

The middle rating counts, so that no single person can change the result much.
"""
_OPERATION_ID: Final = re.compile(r"\bbafyrei[a-z2-7]{52}\b")
_MAX_LATEST: Final = 10


def build_effort(service: CouncilSource, council: Council, names: PeopleNames) -> EffortAnswer:
    """Return the data for sharing out a surplus: minutes worked per task, ratings of the tasks, and earlier payouts."""
    minutes = Counter[str]()
    task_names = dict[str, str]()
    for _, task, duration, _ in _list_done_tasks(service, council):
        minutes[normalize_name(task)] += duration
        task_names.setdefault(normalize_name(task), task)
    agreed = list(_list_agreed_shares(service, council, names))
    end_days = [date.fromisoformat(share.until) for share in agreed if share.until is not None]
    since = (
        date.fromordinal(min(max(end_days).toordinal() + 1, date.max.toordinal()))
        if end_days
        else today(service.clock()).replace(month=1, day=1)
    )
    votes: list[HeavyAnswer] = []
    for ballot in _list_rating_ballots(council):
        ratings = _find_task_ratings(service, council, ballot)
        if ratings is not None and any(normalize_name(task) in task_names for task in ratings.marks):
            votes.append(ratings)
    return EffortAnswer(
        done=[DoneAnswer(task=task_names[task], minutes=duration) for task, duration in minutes.most_common() if task],
        votes=votes[:_MAX_LATEST],
        since=since.isoformat(),
        agreed=agreed[:_MAX_LATEST],
    )


def suggest_first_day(service: CouncilSource, council: Council, effort: EffortAnswer, day: date) -> date:
    """Return the first day that the form shows on `day`. Unlike `effort.since`, a first surplus may begin last year."""
    if effort.agreed:
        return min(day, date.fromisoformat(effort.since))
    return find_first_day(day, {int(worked[:4]) for *_, worked in _list_done_tasks(service, council)})


def find_first_day(day: date, years: set[int]) -> date:
    """Return the day from which hours count for a first surplus that is shared on `day`. years: those with hours.

    A year's surplus is often only known in the first quarter of the next.
    """
    is_for_last_year = day.year - 1 in years and (day.month <= 3 or day.year not in years)
    return date(day.year - is_for_last_year, 1, 1)


def has_work_between(service: CouncilSource, council: Council, first: date, last: date) -> bool:
    """Return whether any work for the council counts on these days or between them."""
    return any(first.isoformat() <= day <= last.isoformat() for *_, day in _list_done_tasks(service, council))


def _list_rating_ballots(council: Council) -> list[Ballot]:
    return [
        ballot
        for ballot in reversed(council.ballot_box.ballots.values())
        if ballot.body.question.rule == VOTE_RULE and ballot.certified
    ]


def _find_task_ratings(service: CouncilSource, council: Council, ballot: Ballot) -> HeavyAnswer | None:
    """Return each task's median rating from a ballot on how hard the tasks are, or None if it has no such result."""
    tally = build_ballot_result(service, council, ballot)
    if tally is None or tally.outcome != "decided" or tally.result is None:
        return None
    medians = (tally.result.get("rounds") or [{}])[0].get("medians")
    if medians is None:
        return None
    options = [str(option) for option in ballot.body.question.options or ()]
    ratings = {task: int(median or 0) for task, median in zip(options, medians, strict=True)}
    return HeavyAnswer(
        ballot=format_operation_id(ballot.id), title=find_ballot_title(service, council, ballot), marks=ratings
    )


def _list_done_tasks(service: CouncilSource, council: Council) -> Iterator[tuple[Membership, str, int, str]]:
    """Yield `(member, task, minutes, day)` for each valid time bank entry about work for the whole council."""
    corrected = list_corrected_entries(council)
    for entry, member, minutes in _list_communal_work(council):
        if entry.id in corrected:
            continue
        yield (
            member,
            collapse_spaces(attachment_text(service, council, entry.id, entry.body.text) or ""),
            minutes,
            entry.body.day,
        )


@cached_by_entry
def _list_communal_work(book: Book, entry: SignedEntry[Entry]) -> tuple[SignedEntry[Entry], Membership, int] | None:
    work = _find_communal_work(entry.body)
    return (entry, *work) if work is not None and book.counts(entry.id) else None


def _find_communal_work(body: Entry) -> tuple[Membership, int] | None:
    """Return (member, minutes) if an accounting entry records work for the whole council, otherwise None."""
    if body.unit != MINUTES or body.on is not None:
        return None
    (debit_kind, _, _), (credit_kind, member, minutes) = sorted(body.lines, key=lambda line: line[2])
    return (Membership(member), minutes) if (credit_kind, debit_kind) == (MEMBER_ACCOUNT, COMMON_ACCOUNT) else None


def draft_share(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    reader: Reader,
    ballot: str,
    amount: int,
    unit: str,
    days: tuple[date, date],
) -> ShareAnswer:
    """Return a draft of a proposal that shares out a surplus by hours worked and by how hard each task is.

    ballot: the id of the ballot with the ratings of the tasks.
    amount: in the smallest coin of the currency `unit`.
    days: the first and the last day whose hours count.
    """
    vote = council.ballot_box.ballots.get(parse_operation_id(ballot))
    ratings = (
        None if vote is None or vote.body.question.rule != VOTE_RULE else _find_task_ratings(service, council, vote)
    )
    if ratings is None:
        raise Refused("effort-vote", "That is not a vote on how hard each task is, or it has not ended.")
    if amount < 1:
        raise Refused("money-amount", "Enter the amount to share out. It has to be above zero.")
    rated_tasks = {normalize_name(task): task for task in ratings.marks}
    hours = defaultdict[Membership, Counter[str]](Counter)
    unrated = Counter[str]()
    former_members = set[str]()
    first = days[0].isoformat()
    last = days[1].isoformat()
    for member, task, minutes, day in _list_done_tasks(service, council):
        if not first <= day <= last:
            continue
        if member not in council.head.members:
            former_members.add(names.person(member).name)
        elif normalize_name(task) in rated_tasks:
            hours[member][rated_tasks[normalize_name(task)]] += minutes
        else:
            unrated[task] += minutes
    parts = split_by_effort(
        amount, {format_operation_id(member): done for member, done in hours.items()}, ratings.marks
    )
    if not (hours or unrated or former_members):
        raise Refused(
            "effort-hours",
            f"No hours of work for the council are confirmed from {first} to {last}. Choose other days with --since and --until.",
        )
    if not any(parts.values()):
        raise Refused(
            "effort-hours",
            "For this period, no current member has recorded hours of work for the council on a task that this vote rated.",
        )
    labels = {member: name for name, member in _label_members(council, names, len(council.branch.links) - 1).items()}
    answer = ShareAnswer(
        unit=unit,
        amount=amount,
        parts=[
            EarnedAnswer(
                who=names.person(member), minutes=sum(done.values()), amount=parts[format_operation_id(member)]
            )
            for member, done in sorted(
                hours.items(), key=lambda item: (-parts[format_operation_id(item[0])], labels[item[0]])
            )
            if parts[format_operation_id(member)]
        ],
        without=[DoneAnswer(task=task, minutes=minutes) for task, minutes in unrated.most_common()],
        left=sorted(former_members),
        title=words.build_title(amount, unit, days, reader),
        text="",
    )
    part_labels = [labels[Membership(parse_operation_id(part.who.membership or ""))] for part in answer.parts]
    return words.add_proposal_text(answer, ratings, part_labels, days, reader)


def _label_members(council: Council, names: PeopleNames, epoch: int) -> dict[str, Membership]:
    """Map a unique label for each member of an epoch to the membership.

    Labels are the names that the members chose, so they are the same for every reader. If a name is missing or
    ambiguous, the end of the membership id is added.
    """
    own_names = {member: names.own_name(member) or "" for member in council.branch.links[epoch].members}
    name_counts = Counter(normalize_name(name) for name in own_names.values())
    return {
        name
        if name and name_counts[normalize_name(name)] == 1
        else f"{name} {format_operation_id(member)[-6:]}".strip(): member
        for member, name in own_names.items()
    }


_TEXTS_WITHOUT_VOTE: "WeakKeyDictionary[Council, set[bytes]]" = WeakKeyDictionary()
"""The ids of adopted texts that share out no surplus, since they refer to no vote, by council.

They are cached because nearly all texts are of this kind, and a text never changes.
"""


def _list_agreed_shares(service: CouncilSource, council: Council, names: PeopleNames) -> Iterator[AgreedAnswer]:
    """Yield the adopted proposals that share out surplus money, the latest first, each with the members' shares.

    The shares are parsed from the adopted text.
    """
    dag = council.dag
    shares_by_member = _group_shares(council)
    unrelated = _TEXTS_WITHOUT_VOTE.setdefault(council, set())
    for proposal, adopted in sorted(council.head.adopted.items(), key=lambda item: (-item[1].epoch, item[0])):
        if adopted.version in unrelated:
            continue
        version = council.discussion.proposals[proposal].versions[adopted.version]
        text = attachment_text(service, council, version.id, version.body.text)
        cited_ids = [] if text is None else _OPERATION_ID.findall(text)
        if text is not None and not cited_ids:
            unrelated.add(version.id)
        if text is None or not any(_is_rating_ballot(council, id) for id in cited_ids):
            continue
        labels = _label_members(council, names, dag.epoch[dag.rows[version.id]])
        shares = parse_shares(text, labels)
        if shares is not None:
            yield AgreedAnswer(
                version=format_operation_id(version.id),
                proposal=format_operation_id(proposal),
                title=proposal_title(service, council, council.discussion.proposals[proposal], version),
                unit=shares.unit,
                until=None if (last := find_last_day(text)) is None else last.isoformat(),
                parts=[
                    _build_payment(
                        council, names, labels[name], amount, shares_by_member.get((proposal, labels[name]), [])
                    )
                    for name, amount in shares.parts.items()
                ],
            )


def _is_rating_ballot(council: Council, id: str) -> bool:
    try:
        ballot = council.ballot_box.ballots.get(parse_operation_id(id))
    except Malformed:
        return False
    return ballot is not None and ballot.body.question.rule == VOTE_RULE


@cached_by_book
def _group_shares(council: Council) -> dict[tuple[bytes, bytes], list[bytes]]:
    """Map (id of a proposal that shares out a surplus, member) to the ids of the entries that record the share.

    An entry needs a treasurer's signature, and must not be undone, unless it was paid. The key is the proposal and not
    its version, so that a later version of the same text does not pay anyone twice.
    """
    shares = defaultdict[tuple[bytes, bytes], list[bytes]](list)
    corrected = list_corrected_entries(council)
    paid = match_refunds(council).states
    for item in list_movements(council):
        on = item.entry.body.on
        if item.move.sort != "earned" or item.move.member is None or on is None:
            continue
        if item.entry.id in paid or (item.is_backed and item.entry.id not in corrected):
            shares[council.discussion.proposal_of.get(on, on), item.move.member].append(item.entry.id)
    return shares


def _build_payment(
    council: Council, names: PeopleNames, member: Membership, amount: int, entries: list[bytes]
) -> PaidAnswer:
    """Return how far a share is paid. If several `entries` record it, the one that got furthest applies."""
    if not entries:
        return PaidAnswer(who=names.person(member), amount=amount, entry=None, state="open")
    paid = match_refunds(council).states
    entry = max(entries, key=lambda id: (paid.get(id) == "done", id in paid, council.book.counts(id)))
    unpaid: Literal["waits", "owed"] = "owed" if council.book.counts(entry) else "waits"
    state = paid.get(entry) or unpaid
    return PaidAnswer(who=names.person(member), amount=amount, entry=format_operation_id(entry), state=state)
