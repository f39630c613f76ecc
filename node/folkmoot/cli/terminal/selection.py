"""Choose councils, people and operations by name or by the first characters of an id."""

import re
import sys
from collections import ChainMap, Counter
from collections.abc import Callable, Container, Mapping, Sequence
from typing import Any, Final, TypeVar

import click

from folkmoot import kind_hooks
from folkmoot.cli.terminal.advice import is_read_at_terminal, remember_council
from folkmoot.cli.terminal.consent import is_unattended_signing
from folkmoot.cli.terminal.context import DEFAULT_COUNCIL, CommandContext, store_in_context
from folkmoot.cli.terminal.formatting import clean_text, format_time, one_line, print_notes, short_id
from folkmoot.cli.terminal.full_names import check_named_in_full, find_named
from folkmoot.cli.terminal.prompts import ask_number
from folkmoot.cli.terminal.titles import join_candidates
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.support.name_matching import LATEST_WORDS, find_by_name, is_copied_id, is_whole_title, normalized_name
from folkmoot.views.schemas import CouncilLine, JoinAnswer, MemberAnswer, MotionAnswer, RequestAnswer, Resolved

PROPOSAL_KINDS = ("proposal.open", "proposal.amend")
"""The kinds of operations that are a proposal or a version of one."""

TYPEABLE_TITLE = re.compile(r"\w[\w ,.?-]{2,48}")
"""Matches titles that every shell accepts within quotation marks, and that are easy to type."""

_TYPEABLE_NAME = re.compile(r"(?=.{1,32}$)\w[\w-]*( [\w-]+)*")
"""Matches short names in which no shell interprets anything but the spaces."""

_LIST_COMMANDS = {"ballot": "moot ballot list --all", "proposal": "moot show"}
"""The commands that list everything with a title, by type."""

_SUBJECT_KEY: Final = "folkmoot.subject"
"""The key in click's context for the title or id that the command is about, if this node has several councils."""

_F = TypeVar("_F", bound=Callable[..., Any])
_T = TypeVar("_T")

BALLOT_KINDS: Final = ("ballot.open", "assembly.open")
_KIND_NAMES: Final = {
    "proposal.open": "a proposal",
    "proposal.amend": "a proposal",
    "motion.move": "a motion",
    "motion.assent": "a member's agreement",
    "comment.write": "a comment",
    "ballot.open": "a vote",
    "assembly.open": "a vote",
    "ballot.cast": "a member's vote",
    "council.request": "a request to join",
    "council.invite": "an invitation",
    "replacement.offer": "an offer of new counting computers",
    "talk.touch": "a note that something strongly affects a member",
    "talk.summary": "a summary",
    "talk.open": "a talk",
    "proposal.suggest": "a suggestion",
    "talk.deed": "a report on a task",
}
"""The names that people use for the core's kinds of operations."""


def _store_council(ctx: click.Context, option: click.Parameter, council: str | None) -> None:
    if council is None:
        council = ctx.ensure_object(CommandContext).council or ctx.meta.get(DEFAULT_COUNCIL)
    store_in_context(ctx, option, council)


council_option = click.option(
    "-c",
    "--council",
    "council",
    metavar="COUNCIL",
    expose_value=False,
    callback=_store_council,
    help="Say which council you mean, if you use more than one on this computer. Enter the council's name, or the first characters of its id.",
)


def wait_options(condition: str) -> Callable[[_F], _F]:
    """Return a decorator that adds the flag `--wait` and its time limit `--seconds` to a command.

    condition: completes the help text "Wait until ...", such as `the council has decided`.
    """

    def add(function: _F) -> _F:
        return click.option("--wait", is_flag=True, help=f"Wait until {condition}.")(
            _add_seconds_option("--wait", function)
        )

    return add


def wait_for_options(condition: str) -> Callable[[_F], _F]:
    """Return a decorator that adds `--wait-for N` and `--seconds` to a command that lists things.

    condition: completes the help text "Wait until N ...", such as `offers are open`.
    """

    def add(function: _F) -> _F:
        count = click.option("--wait-for", type=click.IntRange(min=1), metavar="N", help=f"Wait until N {condition}.")
        return count(_add_seconds_option("--wait-for", function))

    return add


def _add_seconds_option(option: str, function: _F) -> _F:
    """Add `--seconds`, the time limit for a waiting option.

    option: the name of the waiting option, such as `--wait`, for the help text.
    """
    return click.option(
        "--seconds",
        type=click.FloatRange(min=0, min_open=True),
        metavar="N",
        help=f"Limit {option} to N seconds. If the time runs out, the exit code is 1.",
    )(function)


def pick_council(
    client: Client,
    query: str | None,
    about: str | None = None,
    person: str | None = None,
    other_than: str | None = None,
) -> CouncilLine:
    """Return the council whose name or id is `query`. Raise `Refused` if there is none, or if the choice is unclear.

    If `query` is None and this node has several councils, the other arguments narrow the choice.

    about: the id or title of an operation that the council contains.
    person: the `did:key` of one of the council's members.
    other_than: the id of a council that is not meant.
    """

    councils = client.get("/v1/councils", list[CouncilLine])
    if not councils and any(request.state != "refused" for request in client.get("/v1/joining", list[JoinAnswer])):
        raise Refused("council-asked", "Your council is not on this computer yet. To see why: moot council list")
    if not councils:
        raise Refused(
            "council-none",
            "You are not in a council yet. To found one: moot council found --name NAME. To join one: moot join TICKET",
        )
    choices = [line for line in councils if line.council != other_than] or councils
    line = _choose_council(client, choices, about, person) if query is None else _find_council(client, councils, query)
    if len(councils) > 1:
        remember_council(format_council_argument(councils, line.council))
        if about is not None and (ctx := click.get_current_context(silent=True)) is not None:
            ctx.meta[_SUBJECT_KEY] = about
    return line


def _find_council(client: Client, councils: Sequence[CouncilLine], query: str) -> CouncilLine:
    matches = find_by_name(councils, query, lambda line: [line.name], lambda line: [line.council])
    if not matches:
        _check_not_fetched(client, query)
    # A council that was founded by mistake, and that everyone has left, does not block its name for the next one.
    with_members = [line for line in matches if line.members]
    names = ", ".join(sorted(line.name for line in councils))
    unknown = Refused("council-unknown", f"No council here is called {query!r}. There are: {names}.")
    return pick_single(with_members or matches, unknown, lambda line: f"{line.name} ({short_id(line.council)})", query)


def check_council_in_full(client: Client, query: str | None) -> None:
    """Raise `Refused` if a script that signs has only a part of a council's name in `query`, the value of `-c`."""
    if query is None or not is_unattended_signing():
        return
    councils = client.get("/v1/councils", list[CouncilLine])
    matches = find_by_name(councils, query, lambda line: [line.name], lambda line: [line.council])
    for line in [line for line in matches if line.members] or matches:
        check_named_in_full(query, [line.name], [line.council], is_council=True)


def _check_not_fetched(client: Client, query: str) -> None:
    """Raise `Refused` if `query` names a council that a delegate at this computer has yet to fetch."""
    from folkmoot.client.own_computer import list_unread

    for person in CommandContext().keystore().people():
        for row in find_by_name(
            list_unread(client, person.person), query, lambda one: [one.name], lambda one: [one.council]
        ):
            advice = " To allow it: moot mandate fetch" if row.state == "needed" else ""
            raise Refused("council-unknown", f"{row.name} is not on this computer. {row.message}{advice}")


def _choose_council(
    client: Client, councils: Sequence[CouncilLine], about: str | None, person: str | None
) -> CouncilLine:
    """Return the only council to which a command can refer.

    If there are several, ask the person at the terminal, or raise `Refused`.

    about: the title or id of something in the council, or None.
    person: the `did:key` of someone who is a member there, or None.
    """
    # Read-only parent councils, councils that the node has left, and empty councils are never chosen by default.
    visible = [line for line in councils if not line.put_away] or councils
    candidates = [line for line in visible if line.current and line.members and not line.reads] or visible
    # If the command names an item that exists in only one council, even a parent council, choose that council.
    is_unknown = False
    matches = list[Resolved]()
    searched: Sequence[CouncilLine] = []
    if about is not None:
        searched = candidates if normalized_name(about) in LATEST_WORDS else visible
    if len(searched) > 1:
        matches = client.get("/v1/resolve", list[Resolved], what=about)
        containing = {match.council for match in matches}
        candidates = [line for line in searched if containing == {line.council}] or candidates
        is_unknown = not containing
    if len(candidates) > 1 and person is not None:
        candidates = [line for line in candidates if _is_member(client, line, person)] or candidates
    if len(candidates) > 1 and is_unknown:
        message = f"Nothing found for {about!r} in any council here. Enter part of the title, or the first characters of the id. Or name the council with -c NAME."
        raise Refused("id-unknown", message)
    fitting = f"{_describe_matches(about, matches, councils)} " if about and len(matches) > 1 else ""
    heading = f"{fitting}You are in several councils:"
    if len(candidates) > 1 and (
        chosen := ask_choice(candidates, lambda line: f"{line.name} ({short_id(line.council)})", heading)
    ):
        return chosen
    if len(candidates) > 1:
        listed = [line for line in visible if line.members] or visible
        name_counts = Counter(line.name for line in listed)
        has_duplicates = any(name_counts[line.name] > 1 for line in candidates)
        names = ", ".join(
            sorted(f"{line.name} {short_id(line.council)}" if has_duplicates else line.name for line in listed)
        )
        hint = "-c and the first characters of its id, since two have the same name" if has_duplicates else "-c NAME"
        raise Refused("council-several", f"{heading} {names}. Name the one you mean with {hint}.")
    return candidates[0]


def _describe_matches(query: str, matches: Sequence[Resolved], councils: Sequence[CouncilLine]) -> str:
    names = {line.council: one_line(line.name) for line in councils}
    listed = [
        f"{_describe_operation(match, True)} in {names.get(match.council, 'another council')}" for match in matches
    ]
    return f"{query!r} matches several: {join_candidates(listed)}."


def _check_councils_above(client: Client, query: str, own: Sequence[Resolved], category: str | None) -> None:
    """Raise `Refused` if the command's subject is a partial title that also fits an open item of a council above.

    A council's lists include those items. With `-c`, its own item is meant, and the others are only named on stderr.

    own: the matches in the chosen council.
    category: `proposal` or `ballot`, if the command takes only one of them.
    """
    ctx = click.get_current_context(silent=True)
    if ctx is None or ctx.meta.get(_SUBJECT_KEY) != query or is_copied_id(query):
        return
    if normalized_name(query) in LATEST_WORDS or any(is_whole_title(match.title, query) for match in own):
        return
    from folkmoot.views.schemas.seats import SeatsAnswer

    councils = client.get("/v1/councils", list[CouncilLine])
    unvisited = {line.council for line in councils} - {own[0].council}
    pending = [own[0].council]
    rivals: list[Resolved] = []
    while pending and unvisited:
        for parent in client.get(f"/v1/councils/{pending.pop()}/seats", SeatsAnswer).parents:
            if parent.council in unvisited:
                unvisited.remove(parent.council)
                pending.append(parent.council)
                matches = client.get("/v1/resolve", list[Resolved], what=query, council=parent.council, kind=category)
                rivals += [match for match in matches if match.open]
    if not rivals:
        return
    if not is_council_typed():
        advice = "Enter more of the title, or the id, or name its council with -c NAME."
        raise Refused("ambiguous", f"{_describe_matches(query, [*own, *rivals], councils)} {advice}")
    note = f"{_describe_matches(query, [*own, *rivals], councils)} Using the council that you named with -c."
    print_notes(clean_text(note))


def is_council_typed(ctx: click.Context | None = None) -> bool:
    """Return whether `-c` is on the command line, before or after the command."""
    ctx = ctx or click.get_current_context()
    is_typed = ctx.get_parameter_source("council") is click.core.ParameterSource.COMMANDLINE
    return is_typed or (ctx.parent is not None and is_council_typed(ctx.parent))


def _is_member(client: Client, line: CouncilLine, person: str) -> bool:
    return any(
        member.person == person for member in client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer])
    )


def pick_member(client: Client, council: str, query: str) -> MemberAnswer:
    """Return the member whom `query` names. Raise `Refused` if there is none, or if the choice is unclear.

    query: the member's name, nickname, `did:key` or membership id, or the start of one of these.
    """

    roll = client.get(f"/v1/councils/{council}/roll", list[MemberAnswer])
    matches = find_named(
        roll, query, lambda m: [m.petname or m.name, m.name, m.own_name], lambda m: [m.person, m.membership]
    )
    return pick_single(
        matches,
        Refused("member-unknown", f"No member is called {query!r}. To see all members: moot council roll"),
        lambda m: f"{m.name} ({m.person})",
        query,
    )


def own_membership(
    client: Client, caller: CommandContext, line: CouncilLine, roll: Sequence[MemberAnswer] = ()
) -> MemberAnswer:
    """Return the user's entry in a council's list of members. Raise `Refused` with advice if they are not a member.

    line: the council.
    roll: its list of members, if that was already fetched.
    """
    from folkmoot_protocol.ids import parse_did_key

    keystore = caller.keystore()
    identity = keystore.person(keystore.pick_name(caller.name))
    for member in roll or client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer]):
        if member.person == identity.person:
            return member
    if represented := list_represented(client, line.council, {identity.person}):
        raise Refused(
            "not-member",
            f"In {line.name}, you are the delegate of {' and '.join(represented)}, and this command is only for people who are members themselves. If you mean your own council, name it with -c NAME. To end your mandate, and with it your key as a delegate: moot mandate recall NAME",
        )
    if line.reads:
        homes = [one for one in client.get("/v1/councils", list[CouncilLine]) if not one.reads]
        if not any(_is_member(client, home, identity.person) for home in homes):
            for home in homes:
                _check_not_applicant(client, home, identity.name, identity.person)
            raise Refused(
                "not-member",
                f"You can only read {line.name}: {identity.name} is neither a delegate there, nor a member of a commune on this computer. To act as someone else: moot --as NAME ...",
            )
        raise Refused(
            "not-member",
            f"You can only read {line.name}: your council has a seat there, and only its delegate can act there. If you mean your own council, name it with -c NAME.",
        )
    key = parse_did_key(identity.person).hex()
    for motion in client.get(f"/v1/councils/{line.council}/motions", list[MotionAnswer]):
        if motion.kind == "rekey" and motion.state == "effective" and motion.effect["replaces"] == key:
            raise Refused(
                "key-replaced",
                f"{line.name} has given {identity.name} a new key, so this one no longer works there. Use the new key. If you did not ask for it, tell the others at once: someone may be acting in your name.",
            )
    _check_not_applicant(client, line, identity.name, identity.person)
    seat_hint = "" if line.current else " If your council had a seat there: moot seat list"
    raise Refused(
        "not-member",
        f"{identity.name} is not a member of {line.name}. To join: moot join TICKET. To act as someone who is a member: moot --as NAME ...{seat_hint}",
    )


def _check_not_applicant(client: Client, line: CouncilLine, name: str, person: str) -> None:
    """Raise `Refused` if the person with this name and `did:key` waits to be admitted to a council."""
    requests = client.get(f"/v1/councils/{line.council}/requests", list[RequestAnswer])
    if any(request.person == person for request in requests):
        raise Refused(
            "not-member",
            f"{name} is not a member of {line.name} yet: the request to join is waiting for a decision. To act as someone who is a member: moot --as NAME ...",
        )


def list_represented(client: Client, council: str, people: Container[str | None]) -> list[str]:
    """Return the names of the member councils of `council` whose delegate is one of these people (`did:key`)."""
    from folkmoot.views.schemas.mandates import VoiceAnswer

    voices = client.get(f"/v1/councils/{council}/voices", list[VoiceAnswer])
    return [voice.council_name for voice in voices if voice.state == "speaks" and voice.person in people]


def pick_request(client: Client, council: str, query: str) -> RequestAnswer:
    """Return the request to join that `query` names: the applicant's name, or the first characters of an id."""

    requests = client.get(f"/v1/councils/{council}/requests", list[RequestAnswer])
    matches = find_named(
        requests, query, lambda request: [request.name], lambda request: [request.request, request.person]
    )
    return pick_single(
        matches,
        Refused("request-unknown", f"No one called {query!r} has asked to join. To see who has: moot admit"),
        lambda request: f"{request.name} ({short_id(request.request)})",
        query,
    )


def pick_operation(
    client: Client,
    query: str,
    council: str | None = None,
    kinds: Sequence[str] = (),
    *,
    prefer_open: bool = False,
    narrow: Callable[[list[Resolved]], list[Resolved]] = list,
) -> Resolved:
    """Return the operation that `query` names: an id or its first characters, or the title of a proposal or ballot.

    kinds: the kinds of operations that are accepted, or all if empty.
    prefer_open: if several operations have the same title, choose the only open one, since the command acts on it.
    narrow: returns those of the matches between which the user has to choose.
    """

    categories = {kind.partition(".")[0] for kind in kinds} & {"proposal", "ballot"}
    category = categories.pop() if len(categories) == 1 else None
    matches = client.get(
        "/v1/resolve", list[Resolved], what=query, council=council, kind=category, kinds=",".join(kinds) or None
    )
    accepted = [match for match in matches if not kinds or match.kind in kinds]
    if matches and not accepted:
        raise Refused("id-kind", _describe_wrong_kind(client, query, matches[0], kinds))
    if not matches and category is not None and normalized_name(query) not in LATEST_WORDS:
        others = client.get("/v1/resolve", list[Resolved], what=query, council=council)
        if others and all(other.kind not in kinds for other in others):
            other = max(others, key=lambda one: one.open)
            raise Refused("id-unknown", _describe_wrong_kind(client, other.title or query, other, kinds))
    if accepted and council is not None:
        _check_councils_above(client, query, accepted, category)
    running = [match for match in accepted if match.open]
    if prefer_open and len(running) == 1 and len({normalized_name(match.title or match.id) for match in accepted}) == 1:
        _check_title(query, running[0])
        return running[0]
    unknown = Refused(
        "id-unknown",
        f"Nothing found for {query!r}. Enter part of the title, or the first characters of the id. To see what there is: {_LIST_COMMANDS.get(category or '', 'moot council show')}",
    )
    return pick_match(narrow(accepted), query, unknown)


def pick_match(matches: Sequence[Resolved], query: str, not_found: Refused) -> Resolved:
    """Return the only match for `query`, or the one that a person chooses. Raise `not_found` if there is none."""
    if len(matches) == 1:
        _check_title(query, matches[0])
    # Show short ids unless two of them collide.
    is_shortened = len({short_id(match.id) for match in matches}) == len(matches)
    return pick_single(matches, not_found, lambda match: _describe_operation(match, is_shortened), query)


def means_latest(query: str, match: Resolved) -> bool:
    """Return whether `query` has found `match` as the latest item, and not by a word such as `last` in its title."""
    word = normalized_name(query)
    return word in LATEST_WORDS and word not in normalized_name(match.title or "")


def _check_title(query: str, match: Resolved) -> None:
    if not means_latest(query, match):
        check_named_in_full(query, [match.title], [match.id])


def _describe_wrong_kind(client: Client, name: str, item: Resolved, kinds: Sequence[str]) -> str:
    """Say that an item has none of these kinds, and name the command that answers or shows it."""
    ctx = click.get_current_context(silent=True)
    is_answering = ctx is not None and ctx.command.name in ("cast", "assent")
    label = command_argument(client, item.council, item.id, item.title)
    if is_answering and not item.open and item.kind in (*PROPOSAL_KINDS, "ballot.open"):
        advice = f"It is no longer open. To see it: moot show {label}"
    elif is_answering and item.kind == "ballot.open":
        advice = f"To vote: moot vote {label}"
    else:
        advice = f"To see it: moot show {label}"
    expected = " or ".join(dict.fromkeys(map(describe_kind, kinds)))
    return f"{name!r} is {describe_kind(item.kind)}, but this command needs {expected}. {advice}"


def describe_kind(kind: str) -> str:
    """Return a kind of operation in everyday words, such as `a comment` for `comment.write`."""
    names = ChainMap(_KIND_NAMES, *(dict(rules.names) for rules in kind_hooks.kind_rules.values))
    return names.get(kind, "something else")


def command_argument(
    client: Client, council: str | None, id_text: str, title: str | None, kind: str | None = None
) -> str:
    """Return how a suggested command should name a proposal or ballot: by its quoted title, or else by a short id.

    The title is used only if it is unique and easy to type.

    council: where the title has to be unique. None means on this node, for a command that is suggested without `-c`.
    kind: `proposal` or `ballot`, if the command takes only one of them.
    """
    if title is not None and TYPEABLE_TITLE.fullmatch(title):
        matches = client.get("/v1/resolve", list[Resolved], what=title, council=council, kind=kind)
        if [match.id for match in matches] == [id_text]:
            return f"'{title}'"
    return short_id(id_text)


def council_argument(client: Client, council: str) -> str:
    """Return what follows `-c` in a command that is suggested for this computer; see `format_council_argument`."""
    councils = client.get("/v1/councils", list[CouncilLine]) if is_read_at_terminal() else []
    return format_council_argument(councils, council)


def format_council_argument(councils: Sequence[CouncilLine], council: str) -> str:
    """Return a council's name if it is unique and safe to paste into a shell, or else its short id.

    Pipes and JSON always get the id. Commands for other computers need it too, since the name may not be unique there.

    councils: all councils of this node.
    """
    return format_name_argument({line.council: line.name for line in councils}, council)


def format_name_argument(names: Mapping[str, str], council: str) -> str:
    """Do what `format_council_argument` does, given the names by id of all councils that a command could mean."""
    name = names.get(council, "")
    is_unique = sum(normalized_name(other) == normalized_name(name) for other in names.values()) == 1
    if is_read_at_terminal() and is_unique and _TYPEABLE_NAME.fullmatch(name) and not is_copied_id(name):
        return f'"{name}"' if " " in name else name
    return short_id(council)


def _describe_operation(operation: Resolved, is_id_shortened: bool) -> str:
    """Return an operation's id, title, kind, author and time in one line, for a list to choose from."""

    kind = describe_kind(operation.kind)
    label = kind if operation.title is None else f"'{one_line(operation.title, 80)}', {kind}"
    return f"{short_id(operation.id) if is_id_shortened else operation.id} ({label} by {one_line(operation.author, 30)}, {format_time(operation.time)})"


def ask_choice(items: Sequence[_T], describe: Callable[[_T], str], heading: str) -> _T | None:
    """Print a numbered list, and return the item that the user chooses.

    Return None without a terminal, or with `--json`.

    items: the items.
    describe: returns the text for an item.
    heading: the line above the list.
    """
    ctx = click.get_current_context(silent=True)
    if ctx is None or ctx.ensure_object(CommandContext).as_json or not (sys.stdin.isatty() and sys.stderr.isatty()):
        return None
    print_notes(heading)
    for number, item in enumerate(items, start=1):
        print_notes(f"  {number}. {clean_text(describe(item))}")
    chosen = ask_number("Which one? Enter its number", 1, len(items))
    return items[chosen - 1]


def pick_single(matches: Sequence[_T], not_found: Refused, describe: Callable[[_T], str], query: str) -> _T:
    """Return the only match, or the one that the user chooses. Raise `not_found` without any, else list them."""
    if not matches:
        raise not_found
    if len(matches) > 1 and (chosen := ask_choice(matches, describe, f"{query!r} matches several:")) is not None:
        return chosen
    if len(matches) > 1:
        choices = join_candidates([describe(match) for match in matches])
        raise Refused(
            "ambiguous",
            f"{query!r} matches several: {choices}. Enter more of the name, or the first characters of the id.",
        )
    return matches[0]
