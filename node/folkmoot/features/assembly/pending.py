"""Pending items (notices that wait for members) about assemblies.

They cover invitations that need more supporters, invitations that members have not read, and today's assembly. Open
votes are listed with all other votes, in `node/folkmoot/views/pending/ballots.py`.
"""

from collections.abc import Iterator
from typing import Final

from folkmoot.features.assembly import queries
from folkmoot.features.assembly.notice_queries import (
    find_notice_problem,
    find_notice_state,
    get_notice_start,
    list_problem_times,
)
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.formats.parsing.dates import day_start, today
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    AnswerNote,
    CouncilSnapshot,
    Feature,
    ItemKind,
    PendingItem,
    Responsibility,
)
from folkmoot.views.queries.ballots.appointment_fate import describe_last_appointment, find_last_appointment
from folkmoot.views.queries.ballots.ballot_states import find_standing, is_cancelled
from folkmoot.views.queries.ballots.lapsed_votes import has_lapsed_at_assembly
from folkmoot.views.queries.ballots.proxies import list_proxies
from folkmoot.views.queries.news_times import NewsTimes
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.council.operations.kinds import SetShares
from folkmoot_protocol.ids import Membership, format_operation_id


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    for assembly in queries.list_assemblies(snapshot.council):
        begins = assembly.body.begins
        if is_cancelled(assembly):
            if not snapshot.has_passed(begins):
                yield _build_item(snapshot, assembly, "assembly-off", snapshot.members - {assembly.caller}, fresh=True)
        elif not snapshot.has_passed(queries.get_end(assembly)):
            yield _build_current_item(snapshot, assembly)
            yield from _ask_for_proxies_again(snapshot, assembly)
            yield from _ask_for_repetitions(snapshot, assembly)
    yield from _list_missing_shares(snapshot)


def _ask_for_proxies_again(snapshot: CouncilSnapshot, assembly: Assembly) -> Iterator[PendingItem]:
    """Ask the members whose last choice of a proxy may not be the one that stands, or whose proxy is gone."""
    latest = {Membership(one.voter): one for one in sorted(assembly.proxies.kept.values(), key=lambda one: one.time)}
    for member, given in latest.items():
        last = find_last_appointment(snapshot.council, assembly, member)
        if last is not None and last.asked:
            words = describe_last_appointment(last, snapshot.names)
            yield PendingItem(
                format_operation_id(assembly.id),
                (ActionRequest("proxy-again", [member], given.time, words=words),),
                snapshot.names.language.gettext("Who votes for you?"),
                queries.get_end(assembly),
                can={"proxy.give": frozenset({member})},
            )


def _ask_for_repetitions(snapshot: CouncilSnapshot, assembly: Assembly) -> Iterator[PendingItem]:
    """Ask the chairs to repeat the votes that the only teller has let lapse."""
    if not any(map(has_lapsed_at_assembly, assembly.votes.values())) or not _can_open_vote(snapshot, assembly):
        return
    items = list(filter(queries.needs_repetition, queries.list_items(snapshot.service, snapshot.council, assembly)))
    if not items:
        return
    language = snapshot.names.language
    chairs = snapshot.members & queries.list_chairs(snapshot.council, assembly)
    time = max(vote.final.time for item in items for vote in item.votes if vote.final is not None)
    words = language.format_list([language.number(item.place + 1) for item in items])
    yield PendingItem(
        format_operation_id(assembly.id),
        (ActionRequest("assembly-repeat", chairs, time, words=words),),
        language.gettext("Assembly"),
        queries.get_end(assembly),
        can={"assembly.open": chairs},
    )


def _list_notes(snapshot: CouncilSnapshot) -> Iterator[AnswerNote]:
    assert snapshot.me is not None
    for assembly in snapshot.council.assemblies.values():
        if is_cancelled(assembly) or snapshot.has_passed(queries.get_end(assembly)):
            continue
        last = find_last_appointment(snapshot.council, assembly, snapshot.me)
        id = format_operation_id(assembly.id)
        if last is not None and not last.asked and (words := describe_last_appointment(last, snapshot.names)):
            yield AnswerNote(id, snapshot.names.language.gettext("Who votes for you?"), words, f"assembly/{id}/proxy")


def _list_missing_shares(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    """Ask for the shares of newcomers who have no vote, until someone proposes a number for them, even 0."""
    council = snapshot.council
    head = snapshot.council.head
    unset = {id for id, member in head.members.items() if not member.shares and id not in head.shares}
    for motion in council.pending().motions.values() if unset else ():
        if isinstance(motion.effect, SetShares):
            unset -= {member for member, _ in motion.effect.shares}
    for member in sorted(unset):
        request = ActionRequest("assembly-shares", snapshot.members, council.time_of(member), member)
        title = snapshot.names.language.gettext("Everyone’s shares")
        yield PendingItem(format_operation_id(member), (request,), title, is_optional=True)


def _build_current_item(snapshot: CouncilSnapshot, assembly: Assembly) -> PendingItem:
    """Build the notice (pending item) that members see about an assembly that is upcoming or in session.

    Depending on the time, it says that the assembly is on, needs more supporters, is today, or has been called.
    """
    begins = assembly.body.begins
    members = snapshot.members
    if warning := _find_warning_kind(snapshot, assembly):
        # Those who were only asked to support it have not planned for it.
        if queries.needs_support(snapshot.council, assembly):
            members &= queries.list_callers(snapshot.council, assembly)
        return _build_item(snapshot, assembly, warning, members)
    if snapshot.has_passed(begins - queries.EARLY):
        is_voting = any(
            find_standing(snapshot.service, snapshot.council, vote).state in ("open", "closed")
            for vote in assembly.votes.values()
        )
        can_decide = is_voting or _can_open_vote(snapshot, assembly)
        return _build_item(snapshot, assembly, "assembly-on", members if can_decide else NO_MEMBERS)
    if queries.needs_support(snapshot.council, assembly):
        voters = members & queries.list_voters(snapshot.council)
        missing = voters - queries.list_callers(snapshot.council, assembly)
        item = _build_item(snapshot, assembly, "assembly-support", missing)
        return item._replace(can={**item.can, "ballot.support": missing}, answered=voters - missing)
    if snapshot.has_passed(day_start(today(begins, snapshot.zone).isoformat(), snapshot.zone)):
        return _build_item(snapshot, assembly, "assembly-today", members)
    item = _build_item(snapshot, assembly, "assembly", members - {assembly.caller}, fresh=True)
    return item._replace(requests=(*item.requests, *_tell_newcomers(snapshot, item.requests[0])))


def _tell_newcomers(snapshot: CouncilSnapshot, request: ActionRequest) -> Iterator[ActionRequest]:
    """Repeat a notice for each member who has joined since, to whom it would not be news otherwise."""
    council = snapshot.council
    for id, member in council.head.members.items():
        joined = council.time_of(council.branch.links[member.since].operation)
        if id in request.members and joined > request.time:
            yield request._replace(members=[id], time=joined)


def _find_warning_kind(snapshot: CouncilSnapshot, assembly: Assembly) -> str | None:
    """Return the kind of notice for an assembly that can decide nothing or is unconfirmed, otherwise None."""
    snapshot.has_passed(get_notice_start(snapshot.council, assembly) + 1)  # The snapshot has to expire then.
    problem = find_notice_problem(snapshot.council, assembly, snapshot.now)
    return None if problem is None else f"assembly-{problem}"


def _build_item(
    snapshot: CouncilSnapshot, assembly: Assembly, kind: str, members: frozenset[bytes], *, fresh: bool = False
) -> PendingItem:
    """Build a notice (pending item) for `members` that links to an assembly's page.

    kind: the type of notice, such as `assembly-off` for a cancellation.
    fresh: whether it is only news, which disappears once a member has opened the page.
    """
    language = snapshot.names.language
    begins = assembly.body.begins
    rules = snapshot.council.charter.assembly
    when = _format_beginning(snapshot, assembly)
    is_off = kind == "assembly-off"
    chairs = snapshot.members & queries.list_chairs(snapshot.council, assembly)
    voters = snapshot.members & queries.list_voters(snapshot.council)
    can_cancel = not is_off and assembly.needed <= 1 and not assembly.votes and not snapshot.has_passed(begins)
    call = "assembly.convene" if assembly.convened else "assembly.call"
    is_news = fresh or kind in ("assembly-void", "assembly-unconfirmed")
    time = _get_news_time(snapshot, assembly) if is_news else assembly.time
    return PendingItem(
        format_operation_id(assembly.id),
        (ActionRequest(kind, members, time, assembly.caller, when, fresh=fresh),),
        language.gettext("Assembly"),
        can={
            "proxy.give": NO_MEMBERS if is_off or rules is None or not rules.proxies else voters,
            "assembly.open": chairs if kind == "assembly-on" and _can_open_vote(snapshot, assembly) else NO_MEMBERS,
        },
        undoable={call: snapshot.members & {assembly.caller} if can_cancel else NO_MEMBERS},
        # The assembly's votes have the same page, so that they are all shown as one item.
        page=f"assembly/{format_operation_id(assembly.id)}",
        is_optional=True,
    )


def _get_news_time(snapshot: CouncilSnapshot, assembly: Assembly) -> int:
    """Return when an assembly was called, confirmed, put in doubt or cancelled, whichever this node learnt last, in ms.

    Members who have looked since are not told. With only the invitation's own date, its author could hide it from all.
    """
    council = snapshot.council
    confirmed = queries.build_notice(council, assembly).at or 0
    problems = [] if is_cancelled(assembly) else list_problem_times(council, assembly, snapshot.now)
    dates = sorted([assembly.time, confirmed, *problems, *map(council.time_of, assembly.cancelled)], reverse=True)
    times = NewsTimes(snapshot.service, min(assembly.time, snapshot.now))
    return min(max(dates, key=lambda date: times.get_time(date, falls_due=True)), assembly.body.begins)


def _format_beginning(snapshot: CouncilSnapshot, assembly: Assembly) -> str:
    language = snapshot.names.language
    begins = assembly.body.begins
    day = language.format_weekday_date(today(begins, snapshot.zone).isoformat(), snapshot.now)
    return language.gettext("%(day)s, %(hour)s", day=day, hour=language.hour(begins))


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    council = snapshot.council
    for assembly in queries.list_assemblies(council):
        if is_cancelled(assembly) or snapshot.has_passed(queries.get_end(assembly)):
            continue
        leaders = queries.list_callers(council, assembly) | queries.list_chairs(council, assembly)
        proxies = {proxy for _, proxy in list_proxies(council, assembly)}
        duties = [(member, gettext_noop("You called or chair a general assembly: %(words)s")) for member in leaders]
        duties += [
            (member, gettext_noop("You vote for someone else at a general assembly: %(words)s")) for member in proxies
        ]
        for member, says in sorted(duties):
            yield Responsibility(
                member,
                says,
                f"assembly/{format_operation_id(assembly.id)}",
                _format_beginning(snapshot, assembly),
                today(assembly.body.begins, snapshot.zone).isoformat(),
                dated=True,
            )


def _can_open_vote(snapshot: CouncilSnapshot, assembly: Assembly) -> bool:
    """Return whether an assembly's agenda has an item that the chair can put to a vote now."""
    council = snapshot.council
    if find_notice_state(council, assembly, snapshot.now) != "confirmed":
        return False
    if (limit := assembly.start_limit) is not None and snapshot.has_passed(limit):
        return False
    items = queries.list_items(snapshot.service, council, assembly)
    return bool(queries.list_chairs(council, assembly)) and any(map(queries.can_open, items))


_API_TITLE: Final = "General assembly"

FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_pending_items,
        list_responsibilities=_list_responsibilities,
        list_notes=_list_notes,
        item_kinds={
            "proxy-again": ItemKind(
                3, gettext_noop("%(words)s Confirm that, or change it."), ("look",), "assembly/{id}/proxy", "moot hall"
            ),
            "assembly-repeat": ItemKind(
                2,
                gettext_noop(
                    "A vote has no result (on the agenda: %(words)s). You are in the chair. Repeat it on the assembly’s page."
                ),
                ("look",),
                "assembly/{id}",
                "moot hall",
            ),
            "assembly-on": ItemKind(
                3,
                gettext_noop("The assembly is in progress. Vote there, in the room or at home."),
                ("look",),
                "assembly/{id}",
                "moot hall",
                section="day",
                announcement=gettext_noop("You can vote at it, in the room or at home: %(words)s."),
                api_title=_API_TITLE,
            ),
            "assembly-today": ItemKind(
                6,
                gettext_noop("Our assembly is today: %(words)s."),
                ("look",),
                "assembly/{id}",
                "moot hall",
                section="day",
                announcement=gettext_noop("It is today: %(words)s."),
                api_title=_API_TITLE,
            ),
            "assembly-support": ItemKind(
                6,
                gettext_noop("%(name)s wants an assembly: %(words)s. Do you want it too?"),
                ("look",),
                "assembly/{id}",
                "moot hall",
                announcement=gettext_noop("It takes place if enough members support it: %(words)s."),
                api_title=_API_TITLE,
            ),
            "assembly": ItemKind(
                6,
                gettext_noop("%(name)s has called an assembly: %(words)s."),
                ("look",),
                "assembly/{id}",
                "moot hall",
                announcement=gettext_noop("You are invited: %(words)s."),
                api_title=_API_TITLE,
            ),
            "assembly-shares": ItemKind(
                6,
                gettext_noop("%(name)s has no shares yet, and so no vote. How many should they have?"),
                ("look",),
                "assembly/shares",
                "moot hall",
            ),
            "assembly-void": ItemKind(
                6,
                gettext_noop("This assembly can decide nothing: %(words)s."),
                ("look",),
                "assembly/{id}",
                "moot hall",
                section="news",
                announcement=gettext_noop("This assembly can decide nothing: %(words)s."),
                api_title=_API_TITLE,
            ),
            "assembly-unconfirmed": ItemKind(
                6,
                gettext_noop("This assembly is unconfirmed: %(words)s."),
                ("look",),
                "assembly/{id}",
                "moot hall",
                section="news",
                announcement=gettext_noop("This assembly is unconfirmed: %(words)s."),
                api_title=_API_TITLE,
            ),
            "assembly-off": ItemKind(
                6,
                gettext_noop("This assembly is cancelled: %(words)s."),
                ("look",),
                "assembly/{id}",
                "moot hall",
                announcement=gettext_noop("It is cancelled: %(words)s."),
                api_title=_API_TITLE,
            ),
        },
        undo_operations={
            "assembly.call": "ballot.withdraw",
            "assembly.convene": "ballot.withdraw",
            "proxy.give": "proxy.give",
            "assembly.open": "",
        },
    )
)
