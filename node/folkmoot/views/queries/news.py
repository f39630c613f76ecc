"""News since a member last opened the pages, such as decisions, replies and new members."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator

from msgspec.structs import replace

from folkmoot.engine.councils.history_index import fold_epochs
from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text, signed_at
from folkmoot.views.messages.members.leaving_comments import find_goodbye
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.ballots.ballot_states import find_standing, name_decline
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.discussion.comments import get_comment_subject
from folkmoot.views.queries.discussion.discussion_news import list_discussion_events, summarize_events
from folkmoot.views.queries.discussion.discussions import get_writer
from folkmoot.views.queries.federation.councils_above import list_readable_paths
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.queries.news_times import NewsTimes
from folkmoot.views.queries.operations import find_title
from folkmoot.views.schemas import PersonAnswer
from folkmoot.views.schemas.news import NewsAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.operations.annotations import Hide
from folkmoot_protocol.ids import Membership, format_operation_id


def list_news(
    service: CouncilSource,
    council: Council,
    me: bytes | None,
    since: int,
    *,
    with_discussions: bool = True,
    with_decisions: bool = True,
    with_steps: bool = False,
    arrived: bool = False,
) -> list[NewsAnswer]:
    """List what happened in a council after `since` (ms), as news for the member `me`.

    In this order: ballots that the member started and the tellers declined to count, decisions, who wants the member's
    comments hidden, discussions, members who left, new members, councils that left this one or a federation above it,
    and what features report.

    There is one line for each discussion, however many replied, one for all new members, and one for each council that
    left.

    with_steps: as in `list_decisions`.
    arrived: whether `since` is a reader's mark, so that what reached this node after it is listed, whatever its date.
    """
    times = NewsTimes(service, since) if arrived else None
    if times is not None:
        since = times.start

    def is_new(date: int) -> bool:
        return times is None or times.is_new(date)

    names = PeopleNames(service, council)
    parts = list[Callable[[], Iterable[NewsAnswer]]]()
    if me is not None:
        parts.append(lambda: _list_unopened_votes(service, council, me, since))
    if with_decisions:
        parts.append(
            lambda: (
                NewsAnswer(kind="decided", time=decision.time, people=[], decided=decision)
                for decision in list_decisions(service, council, since, above=True, with_steps=with_steps)
            )
        )
    if me is not None:
        parts.append(lambda: _list_hide_requests(service, council, names, me, since, is_new))
    if me is not None and with_discussions:
        parts.append(
            lambda: summarize_events(
                service,
                council,
                names,
                [one for one in list_discussion_events(service, council, names, me, since) if is_new(one.time)],
            )
        )
    parts += [
        lambda: _list_departed_members(service, council, names, me, since),
        lambda: _list_new_members(service, council, names, me, since, is_new),
        lambda: _list_departed_councils(service, council, names, me, since),
        lambda: _list_departures_above(service, council, me, since),
    ]
    news = list[NewsAnswer]()
    for number, part in enumerate(parts):
        with service.faults.isolate("features", f"part {number} of the news"):
            news.extend(item for item in part() if is_new(item.time))
    news.extend(hooks.list_news.collect(service.faults, service, council, since, times))
    return news


def _list_unopened_votes(service: CouncilSource, council: Council, me: bytes, since: int) -> Iterator[NewsAnswer]:
    """Yield a news item for each ballot that the member `me` started after `since` (ms) and the tellers declined."""
    for ballot in council.ballot_box.running.values():
        if ballot.opener != me or not find_standing(service, council, ballot).never_opened:
            continue
        if (time := signed_at(service, council, ballot.id)) > since:
            yield NewsAnswer(
                kind="unopened",
                time=time,
                people=[],
                on=format_operation_id(ballot.id),
                title=find_ballot_title(service, council, ballot),
                rules=sorted({name_decline(ballot, rule) for rule in ballot.declines.values()} or {"epoch"}),
            )


def _list_hide_requests(
    service: CouncilSource, council: Council, names: PeopleNames, me: bytes, since: int, is_new: Callable[[int], bool]
) -> Iterator[NewsAnswer]:
    """Yield a news item for each text by the member `me` that others asked to hide after `since` (ms).

    The item says who asked and why, so that no one's comments are hidden without their knowledge.
    """
    by_target = defaultdict[bytes, list[Annotation]](list)
    for annotation in council.annotations.hides.values():
        if (
            isinstance(annotation.body, Hide)
            and annotation.body.hidden
            and annotation.time > since
            and is_new(annotation.time)
            and annotation.author != me
        ):
            by_target[annotation.body.on].append(annotation)
    for target, requests in by_target.items():
        if get_writer(council, target) == me:
            latest = max(requests, key=lambda request: (request.time, request.id))
            yield NewsAnswer(
                kind="folded",
                time=latest.time,
                people=[names.person(author) for author in dict.fromkeys(request.author for request in requests)],
                on=format_operation_id(target),
                title=find_title(service, council, get_comment_subject(council, target)),
                text=attachment_text(service, council, latest.id, getattr(latest.body, "reason", None)),
            )


def _list_new_members(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    me: bytes | None,
    since: int,
    is_new: Callable[[int], bool],
) -> Iterator[NewsAnswer]:
    """Yield one news item that names everyone but `me` who joined after `since` (ms) and is still a member."""
    people: list[PersonAnswer] = []
    latest = 0
    for time, link in _iterate_epochs(service, council, me, since):
        if not is_new(time):
            continue
        admitted = [
            entry["seat"] if entry["kind"] == "seat" else entry["membership"]
            for entry in link.effects
            if entry["kind"] in ("admit", "seat")
        ]
        people += [names.person(member) for member in admitted if member in council.head.members and member != me]
        latest = max(latest, time) if admitted else latest
    if people:
        yield NewsAnswer(kind="joined", time=latest, people=people)


def _list_departed_members(
    service: CouncilSource, council: Council, names: PeopleNames, me: bytes | None, since: int
) -> Iterator[NewsAnswer]:
    """Yield a news item for each member who left after `since` (ms), with their goodbye message, if any.

    Removals are listed as decisions instead.
    """
    for time, link in _iterate_epochs(service, council, me, since):
        for member in (effect["membership"] for effect in link.effects if effect["kind"] == "leave"):
            goodbye = find_goodbye(service, council, member)
            yield NewsAnswer(kind="gone", time=time, people=[names.person(member)], text=goodbye)


def _list_departed_councils(
    service: CouncilSource, council: Council, names: PeopleNames, me: bytes | None, since: int
) -> Iterator[NewsAnswer]:
    """Yield a news item for each member council that left `council` after `since` (ms) and has not returned.

    A member council needs no consent to leave, so there was no decision from which members would know of it.
    """
    current = {link.council for link in council.head.seats.values()}
    member = None if me is None else council.head.members.get(Membership(me))
    for number, child, seat in reversed(_list_departures(council)):
        time = signed_at(service, council, council.branch.links[number].operation)
        if time > since and child not in current and (member is None or number > member.since):
            yield NewsAnswer(kind="left", time=time, people=[names.person(seat)])


def _add_departures(departures: list[tuple[int, bytes, bytes]], _: Council, link: BranchEpoch) -> None:
    left = (one for one in link.effects if one["kind"] == "carried" and one["left"])
    departures.extend((link.number, one["child"], one["seat"]) for one in left)


_list_departures = fold_epochs(list[tuple[int, bytes, bytes]], _add_departures)


def _list_departures_above(service: CouncilSource, home: Council, me: bytes | None, since: int) -> Iterator[NewsAnswer]:
    """Yield the councils that left a federation above `home`, as far as its members may read of that federation."""
    if me is not None and (member := home.head.members.get(Membership(me))) is not None:
        since = max(since, signed_at(service, home, home.branch.links[member.since].operation))
    paths = (path for path in list_readable_paths(service, home) if len(path) == 1 or shares_debate(path[-1]))
    for top, child in {path[-1]: (home, *path)[-2] for path in paths}.items():
        names = PeopleNames(service, top)
        for news in _list_departed_councils(service, top, names, find_seat(top, child.id), since):
            yield replace(news, title=names.council(top.id))


def _iterate_epochs(
    service: CouncilSource, council: Council, me: bytes | None, since: int
) -> Iterator[tuple[int, BranchEpoch]]:
    """Yield the epochs after `since`, each with its time (ms), the latest first.

    Epochs up to the one that admitted the member are left out.
    """
    member = None if me is None else council.head.members.get(Membership(me))
    for link in reversed(council.branch.links[1 + (0 if member is None else member.since) :]):
        time = signed_at(service, council, link.operation)
        if time <= since:
            break
        yield time, link
