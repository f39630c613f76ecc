"""The overview that `moot` prints when run without a command: members' open tasks and news, with suggested commands.

Arguments named `councils` list `(council, local members, council option)`. The local members are those with a key on
this computer, as membership id -> name. The option, such as ` -c 1a2b3c`, selects the council in a command.
"""

import sys
from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

import msgspec

from folkmoot.cli.actions.answer_hints import suggest_command
from folkmoot.cli.actions.ballots.ballot_selection import list_running_ballots
from folkmoot.cli.actions.ballots.unconfirmed_votes import show_unconfirmed_votes
from folkmoot.cli.actions.federation.asked import name_decision_command
from folkmoot.cli.actions.federation.delegate_output import show_own_mandate, show_running_instructions
from folkmoot.cli.actions.federation.early_ends import show_early_ends
from folkmoot.cli.actions.federation.federation_output import fetch_activity
from folkmoot.cli.actions.federation.reading_passes import describe_unread
from folkmoot.cli.actions.federation.start_steps import list_start_steps
from folkmoot.cli.actions.members.ended_memberships import list_removals
from folkmoot.cli.actions.members.group_size import suggest_refounding
from folkmoot.cli.actions.members.own_requests import describe_own_requests
from folkmoot.cli.actions.pending_items import list_relevant_councils
from folkmoot.cli.actions.signing import connect_to_node, is_node_stopped
from folkmoot.cli.actions.tellers.own_teller import describe_counting, describe_stopped_counting, list_counted_councils
from folkmoot.cli.actions.tellers.teller_alarm import format_alarm, format_exchange_advice
from folkmoot.cli.actions.upgrade_hint import show_upgrade_hint
from folkmoot.cli.actions.wait_for_effect import is_counting_stopped
from folkmoot.cli.actions.waiting_items import suggest_walk, unquote_title
from folkmoot.cli.terminal.advice import is_read_at_terminal, make_pasteable
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, format_time, now_ms, one_line, pluralize, print_lines
from folkmoot.cli.terminal.reader_language import format_moment, terminal_language, terminal_reader
from folkmoot.cli.terminal.selection import command_argument
from folkmoot.client import Client
from folkmoot.client.ended_mandates import EndedMandate, list_ended_mandates
from folkmoot.client.own_computer import list_unread
from folkmoot.client.teller_exchange import fetch_teller_waits
from folkmoot.engine.home.config import Config
from folkmoot.formats.i18n.languages import Language
from folkmoot.support import private_files
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.messages.council_status import describe_council_status
from folkmoot.views.messages.overview import describe_news, describe_pending_item, format_inbox_headline
from folkmoot.views.schemas import CouncilAnswer, CouncilLine, MemberAnswer, RequestAnswer
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot.views.schemas.news import NewsAnswer
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot.views.schemas.seats import SeatsAnswer
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Person

_MAX_PENDING: Final = 5
_MAX_NEWS: Final = 5
"""The number of lines per section; other commands list the rest."""
_NOTE_PREFIXES: Final = {"assent-note": "About your answer: ", "vote-above": "No answer needed: "}
"""The kinds of items that do not count as waiting -> the words before each."""
_WEEK_MS: Final = 7 * DAY_MS


def show_overview(caller: CommandContext, people: "Sequence[Person]") -> None:
    """Print the pending items and news for `people`, who all have keys in this node's data folder."""
    client = connect_to_node(caller)
    config = caller.config()
    councils = list(list_relevant_councils(client, people))
    ended = [
        one for person in people for one in list_ended_mandates(client, person.person, person.name, _format_term_end)
    ]
    removals = list(list_removals(client, people))
    seen = _update_last_seen(config, [*map(_get_term_key, ended), *(one.membership for one in removals)])
    since = seen.since
    has_visited = seen.before
    language = terminal_language()
    counted = list_counted_councils(client)
    print_lines([] if is_node_stopped() else describe_stopped_counting(counted))
    starts = {line.council: steps for line, _, _ in councils if (steps := list_start_steps(client, line.council))}
    for line, _, council_option in councils:
        if line.council in starts:
            print_lines([*starts[line.council], ""])
        if (line.forming and line.council not in starts) or line.stray or line.alarm:
            answer = client.get(f"/v1/councils/{line.council}", CouncilAnswer, digest="false")
            _show_council_problem(client, answer, council_option, language)
    for line, local_members, council_option in councils:
        if local_members and (advice := format_exchange_advice(client, line.council, council_option)):
            print_lines([*advice, ""])
    waits = (
        wait for line, _, _ in councils if not is_node_stopped() for wait in fetch_teller_waits(client, line.council)
    )
    for wait in dict.fromkeys(waits):
        print_lines([clean_text(f"{wait.council_name}: {wait.message} {wait.advice}"), "  moot doctor", ""])
    show_unconfirmed_votes(client, councils)
    _show_absent_people(client, councils)
    applying = _show_applications(client, councils)
    for one in ended:
        if seen.ended[_get_term_key(one)] > since and one.voice.until > since:
            print_lines([clean_text(one.words), ""])
    mandates = _list_mandates(client, councils)
    for index, person in enumerate(people):
        if index:
            print_lines("")
        joined = {line.council for line, local_members, _ in councils if person.name in local_members.values()}
        for removal in removals:
            if removal.name == person.name and (not joined or seen.ended[removal.membership] > since):
                print_lines([clean_text(removal.words), ""])
        for request in describe_own_requests(client, person, joined):
            print_lines([request, ""])
        pending = _list_pending_items(client, councils, person.name, since)
        # Granting one seat would rule out the start, whose steps name the applicants.
        pending = [one for one in pending if not (one[0].kind == "seat" and one[0].council in starts)]
        pending = [one for one in pending if one[0].kind != "application" or one[0].id not in applying]
        notes = [one for one in pending if one[0].kind in _NOTE_PREFIXES]
        pending = [one for one in pending if one not in notes]
        own = [one for one in mandates if one.delegates[0].person == person.person]
        for mandate in own:
            show_own_mandate(person.name, mandate)
        print_lines(describe_unread(list_unread(client, person.person), person.name if len(people) > 1 else None))
        if own and pending:
            _show_by_council(client, pending[:_MAX_PENDING])
        elif pending or not starts:
            print_lines([""] if own else [])
            print_lines(clean_text(format_inbox_headline(person.name, len(pending), language)), bold=True)
            for turn, council_option in pending[:_MAX_PENDING]:
                print_lines("")
                prefix = f"{one_line(turn.council_name, 30)}. " if len(councils) > 1 else ""
                _show_pending_item(client, turn, council_option, prefix, margin="")
        if len(pending) > _MAX_PENDING:
            print_lines(f"And {len(pending) - _MAX_PENDING} more: moot remind")
        if pending or starts:
            print_lines(suggest_walk(client, person, is_shared=len(caller.keystore().names()) > 1))
        for turn, council_option in notes:
            print_lines("")
            _show_pending_item(client, turn, council_option, _NOTE_PREFIXES[turn.kind], margin="")
        for council, name in {one.council: one.council_name for one in own}.items():
            show_running_instructions(client, council, name)
        for mandate in own:
            _show_unreached_tellers(client, mandate)
    for line, _, council_option in councils:
        _show_uncounted_ballots(client, line, council_option)
    show_early_ends(client, [line.council for line, _, _ in councils])
    _show_news(client, councils, since, _format_news_heading(since if has_visited else None, language))
    for line, local_members, _ in councils:
        if local_members:
            show_upgrade_hint(client, config, line)
    if is_read_at_terminal() and (counting := describe_counting(counted, is_stopped=is_node_stopped())):
        print_lines(["", *counting])


def _format_term_end(at: int) -> str:
    return f"at {format_moment(at)}" if is_read_at_terminal() else f"on {format_time(at)}"


def _get_term_key(ended: EndedMandate) -> str:
    return f"{ended.voice.device} {ended.voice.until}"


def _show_absent_people(client: Client, councils: list[tuple[CouncilLine, dict[str, str], str]]) -> None:
    """Print a hint for each person with a key on this computer whom a council lists as absent.

    This can be a surprise: their return may have been signed by a phone that has since been revoked.

    councils: `(council, local members' names by membership id, option that selects the council in a command)`.
    """
    for line, local_members, council_option in councils:
        for member in client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer]):
            if member.absent and not member.sits and member.membership in local_members:
                name = local_members[member.membership]
                print_lines(
                    f"{one_line(line.name)} lists {name} as away, and decides without {name}. If that is wrong:"
                )
                print_lines(f"  moot --as {name} absent --back{council_option}")
                print_lines("")


def _show_applications(client: Client, councils: list[tuple[CouncilLine, dict[str, str], str]]) -> set[str]:
    """Print how these councils' applications for a seat stand, and return the ids of those federations.

    Only a running node knows that.
    """
    shown = set[str]()
    for line, _, _ in [] if is_node_stopped() else councils:
        for parent in client.get(f"/v1/councils/{line.council}/seats", SeatsAnswer).parents:
            if parent.application is not None and not parent.is_admitted:
                print_lines([clean_text(f"{line.name}: {parent.application}"), ""])
                shown.add(parent.council)
    return shown


def _format_news_heading(at: int | None, language: Language) -> str:
    if at is None:
        return language.gettext("Recently:")
    return language.gettext("Since your last visit %(when)s", when=language.day(at, now_ms())) + ":"


def _show_council_problem(client: Client, answer: CouncilAnswer, council_option: str, language: Language) -> None:
    """Print that a council is too small to decide, or that something is wrong with its present or former tellers.

    council_option: the option that names the council in a command.
    """
    if answer.out_of_term:
        print_lines([*format_alarm(answer, council_option), ""])
    if (state := describe_council_status(answer, language)) is not None:
        print_lines(f"{one_line(answer.name)}: {clean_text(state.words)}")
        if state.name == "forming" and answer.template == "federation":
            print_lines(f"  moot federation invite{council_option}")
        elif state.name == "forming":
            print_lines(f"  {_suggest_growth(client, answer)}{council_option}")
            if answer.can_lower_minimum and answer.members > 1:
                lowering = f'moot motion charter --min {answer.members} --size-reason "fewer people joined"'
                print_lines(f"  If you do not expect that many members: {lowering}{council_option}")
            elif (command := suggest_refounding(answer)) is not None:
                print_lines(f"  If you do not expect that many members: {command}")
        else:
            print_lines("  moot doctor")
        print_lines("")


def _suggest_growth(client: Client, answer: CouncilAnswer) -> str:
    """Return the command with which a council that is too small gets its missing members."""
    missing = max(1, answer.smallest - answer.members)
    if is_read_at_terminal():
        requests = client.get(f"/v1/councils/{answer.council}/requests", list[RequestAnswer])
        missing -= len({request.person for request in requests})
    return f"moot invite --uses {missing}" if missing > 0 else "Enough people have asked to join: moot admit"


def _show_uncounted_ballots(client: Client, line: CouncilLine, council_option: str) -> None:
    """Print the ballots that are in overtime, or have ended but wait for tellers that are off.

    council_option: the option that names the council in a command.
    """
    path = f"/v1/councils/{line.council}"
    due = [ballot for ballot in list_running_ballots(client, line.council) if ballot.is_due and not ballot.void]
    off = bool(due) and is_counting_stopped(client, path)
    for ballot in {one.question_id: one for one in due if off or one.overtime}.values():
        status = describe_ballot_status(ballot, terminal_reader(), off=off)
        words = str(status) if ballot.overtime else status.words
        print_lines("")
        print_lines(f"“{one_line(ballot.question_title or '')}”: {clean_text(words)}")
        print_lines(
            f"  moot ballot show {command_argument(client, line.council, ballot.ballot, ballot.title, 'ballot')}{council_option}"
        )


def _list_pending_items(
    client: Client, councils: list[tuple[CouncilLine, dict[str, str], str]], name: str, since: int
) -> list[tuple[TurnAnswer, str]]:
    """Return what waits for one person in all their councils, the most urgent first, as `(item, council option)`.

    The council option, such as ` -c 1a2b3c`, selects the item's council in a command.

    councils: `(council, local members' names by membership id, council option)`.
    name: the person's name.
    since: the time from which items count as new, in ms.
    """
    items = [
        (turn, council_option)
        for line, local_members, council_option in councils
        for membership, member_name in local_members.items()
        if member_name == name
        for turn in client.get(
            f"/v1/councils/{line.council}/turns",
            list[TurnAnswer],
            membership=membership,
            seen=since,
            notes="true",
            each="true",
        )
    ]
    return sorted(items, key=lambda item: (item[0].urgency, item[0].until or item[0].time))


def _list_mandates(client: Client, councils: list[tuple[CouncilLine, dict[str, str], str]]) -> list[MandateAnswer]:
    """Return the running mandates that these councils gave, the lowest tier first. A pipe gets none."""
    paths = [f"/v1/councils/{line.council}/mandates" for line, _, _ in councils] if sys.stdout.isatty() else []
    mandates = (one for path in paths for one in client.get(path, list[MandateAnswer]))
    running = [one for one in mandates if one.state == "running" and not one.void]
    tiers = dict[str, int]()
    for _ in running:  # Each round reaches one tier further.
        tiers = {one.parent: tiers.get(one.council, 0) + 1 for one in running}
    return sorted(running, key=lambda one: tiers[one.parent])


def _show_unreached_tellers(client: Client, mandate: MandateAnswer) -> None:
    activity = fetch_activity(client, mandate.parent) if mandate.here and not is_node_stopped() else None
    if activity and activity.reached < activity.tellers:
        count = f"{activity.reached} of {pluralize(activity.tellers, 'counting computer')} of {one_line(mandate.parent_name)}"
        print_lines(["", f"! This computer reaches {count}: moot federation show"])


def _show_by_council(client: Client, pending: list[tuple[TurnAnswer, str]]) -> None:
    for council, name in {turn.council: turn.council_name for turn, _ in pending}.items():
        print_lines(["", f"Waiting for you in {one_line(name)}"], bold=True)
        for turn, council_option in pending:
            if turn.council == council:
                _show_pending_item(client, _suggest_reading(turn), council_option, "● ", margin="  ")


def _suggest_reading(turn: TurnAnswer) -> TurnAnswer:
    """Let a question lead to its text and the instruction, instead of straight to an answer."""
    if turn.kind == "vote":
        return msgspec.structs.replace(turn, command=f"moot ballot show {turn.id}")
    if turn.kind == "endorse":
        return msgspec.structs.replace(turn, command=f"moot show {turn.id}")
    return turn


def _show_pending_item(client: Client, turn: TurnAnswer, council_option: str, prefix: str, margin: str) -> None:
    turn = unquote_title(turn)
    description = clean_text(describe_pending_item(turn, terminal_reader()).words)
    if turn.kind == "endorse" and turn.agree and turn.needed:
        description += f" The best supported answer has {turn.agree} of the {turn.needed} that it needs."
    title = "" if turn.title is None else f"“{one_line(turn.title)}”: "
    command = suggest_command(turn, council_option, command_argument(client, turn.council, turn.id, turn.title))
    print_lines(f"{margin}{prefix}{title}{description}")
    print_lines(make_pasteable(f"{margin}  {command}"), fg="cyan")


def _describe_new_seat(news: NewsAnswer, line: CouncilLine) -> str:
    """Say at a terminal in which federation a commune got its seat. Empty for other news of the council `line`."""
    decided = news.decided
    if decided is None or decided.kind != "seat" or decided.ended or not is_read_at_terminal():
        return ""
    commune = decided.words.removesuffix(" has a seat here")  # `frozen_wording.py` never rewords this.
    if commune == decided.words or decided.reported_by is not None:
        return ""
    return f"{commune} got a seat in {decided.council_name or line.name}."


def _show_news(client: Client, councils: list[tuple[CouncilLine, dict[str, str], str]], since: int, title: str) -> None:
    """Print what happened in these councils since the time `since` (ms), under the heading `title`.

    Each item is printed once, even if it concerns several people at this computer.

    councils: `(council, local members' names by membership id, option that selects the council in a command)`.
    """
    reader = terminal_reader()
    commands: dict[str, str] = {}
    own_councils = {line.council for line, local_members, _ in councils if local_members}
    for line, local_members, council_option in councils:
        for membership in local_members:
            for news in client.get(
                f"/v1/councils/{line.council}/news",
                list[NewsAnswer],
                membership=membership,
                since=since,
                merged="true",
                arrived="true",
            ):
                # A vote of a council above is in that council's own news if someone here is a member of it.
                if not (news.decided and news.decided.brief and news.decided.council in own_councils):
                    commands.setdefault(
                        clean_text(_describe_new_seat(news, line) or describe_news(news, reader)),
                        f"{_suggest_news_command(client, line.council, news)}{council_option}",
                    )
    if not commands:
        return
    print_lines("")
    print_lines(title, bold=True)
    for text, command in list(commands.items())[:_MAX_NEWS]:
        print_lines(f"  {text}")
        print_lines(f"    {command}", fg="cyan")
    if len(commands) > _MAX_NEWS:
        purpose = ". To list all decisions" if is_read_at_terminal() else ""
        print_lines(f"  And {len(commands) - _MAX_NEWS} more{purpose}: moot council epochs")


def _suggest_news_command(client: Client, council: str, news: NewsAnswer) -> str:
    """Return the command line that shows more about a news item, such as `moot minutes ...` for a decision."""
    if (decision := news.decided) is not None:
        return (
            f"moot {name_decision_command(decision)} {command_argument(client, council, decision.id, decision.title)}"
        )
    if news.kind == "minutes":
        return f"moot minutes {command_argument(client, council, news.on or '', None)}"
    return (
        "moot council show"
        if news.on is None
        else f"moot show {command_argument(client, council, news.on, news.title)}"
    )


class _LastSeen(msgspec.Struct):
    """The time of the user's last look at the overview that `moot` prints without a command.

    at: when the overview was shown, in ms since 1970.
    since: the time from which it listed items as new, in ms since 1970.
    before: whether there had been an earlier visit.
    ended: when the end of each delegate's term or membership was first noticed, in ms since 1970.
    """

    at: int
    since: int
    before: bool = True
    ended: dict[str, int] = {}


def _update_last_seen(config: "Config", ended: Sequence[str]) -> _LastSeen:
    """Record that the user views the overview now, with these `ended` terms, and return that record.

    `since` is the time, in ms, from which items count as news: that of the previous visit, or a week ago for the first.
    Within an hour of the previous visit, the result stays the same, so that the same news is shown again.
    """
    now = now_ms()
    noticed = dict[str, int]()
    try:
        last = msgspec.json.decode(config.seen_path.read_bytes(), type=_LastSeen)
        noticed = last.ended
        since, before = (last.since, last.before) if now_ms() - last.at < HOUR_MS else (last.at, True)
    except (OSError, msgspec.DecodeError):
        since = now_ms() - _WEEK_MS  # never opened, or the file is not readable
        before = False
    seen = _LastSeen(now, since, before, {key: noticed.get(key, now) for key in ended})
    if not is_node_stopped():  # Otherwise, what happened meanwhile would never count as news.
        private_files.write(config.seen_path, msgspec.json.encode(seen))
    return seen
