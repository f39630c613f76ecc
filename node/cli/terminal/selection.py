"""Choose councils, people and operations by name or by the first characters of an id."""

import re
import sys
from collections import Counter
from collections.abc import Callable, Sequence
from typing import Any, Final, TypeVar

import click

from node.api.schemas import CouncilLine, JoinAnswer, MemberAnswer, MotionAnswer, RequestAnswer, Resolved
from node.cli.terminal.context import CommandContext, store_in_context
from node.cli.terminal.formatting import format_time, one_line, short_id
from node.client import Client
from node.errors import Refused
from node.name_matching import LATEST_WORDS, find_by_name, normalized_name

PROPOSAL_KINDS = ("proposal.open", "proposal.amend")
"""The kinds of operations that are a proposal or a version of one."""

_TYPED = re.compile(r"\w[\w ,.?-]{2,48}")
"""Matches titles that every shell accepts within quotation marks, and that are easy to type."""

_LISTS = {"ballot": "moot ballot list --all", "proposal": "moot show"}
"""The commands that list everything with a title, by type."""

_F = TypeVar("_F", bound=Callable[..., Any])
_T = TypeVar("_T")

_KIND_NAMES: Final = {
    "proposal.open": "a proposal",
    "proposal.amend": "a proposal",
    "motion.move": "a motion",
    "motion.assent": "a member's agreement",
    "comment.write": "a comment",
    "ballot.open": "a vote",
    "ballot.cast": "a member's vote",
    "council.request": "a request to join",
    "council.invite": "an invitation",
    "replacement.offer": "an offer of new counting computers",
    "talk.touch": "a note that something strongly affects a member",
    "talk.summary": "a summary",
}
"""The names that people use for the kinds of operations."""
council_option = click.option(
    "-c",
    "--council",
    "council",
    metavar="COUNCIL",
    expose_value=False,
    callback=store_in_context,
    help="Say which council you mean, if you use more than one on this computer. Enter the council's name, or the first characters of its id.",
)


def wait_options(what: str) -> Callable[[_F], _F]:
    """Return a decorator that adds the flag `--wait` and its time limit `--seconds` to a command.

    what: completes the help text "Wait until ...", such as `the council has decided`.
    """

    def add(function: _F) -> _F:
        return click.option("--wait", is_flag=True, help=f"Wait until {what}.")(_seconds("--wait", function))

    return add


def wait_for_options(what: str) -> Callable[[_F], _F]:
    """Return a decorator that adds `--wait-for N` and `--seconds` to a command that lists things.

    what: completes the help text "Wait until N ...", such as `offers are open`.
    """

    def add(function: _F) -> _F:
        count = click.option("--wait-for", type=click.IntRange(min=1), metavar="N", help=f"Wait until N {what}.")
        return count(_seconds("--wait-for", function))

    return add


def _seconds(option: str, function: _F) -> _F:
    """Add `--seconds`, the time limit for a waiting option.

    option: the name of the waiting option, such as `--wait`, for the help text.
    """
    return click.option(
        "--seconds",
        type=click.FloatRange(min=0, min_open=True),
        metavar="N",
        help=f"Limit {option} to N seconds. If the time runs out, the exit code is 1.",
    )(function)


def pick_council(client: Client, given: str | None, about: str | None = None, person: str | None = None) -> CouncilLine:
    """Return the council whose name or id is `given`. Raise `Refused` if there is none, or if the choice is unclear.

    If `given` is None and this node has several councils, the other arguments narrow the choice.

    about: the id or title of an operation that the council contains.
    person: the `did:key` of one of the council's members.
    """

    councils = client.get("/v1/councils", list[CouncilLine])
    if not councils and any(one.state != "refused" for one in client.get("/v1/joining", list[JoinAnswer])):
        raise Refused("council-asked", "Your council is not on this computer yet. To see why: moot council list")
    if not councils:
        raise Refused(
            "council-none",
            "You are not in a council yet. To found one: moot council found --name NAME. To join one: moot join TICKET",
        )
    if given is None:
        return _choose_council(client, councils, about, person)
    found = find_by_name(councils, given, lambda line: [line.name], lambda line: [line.council])
    return _get_single(
        # A council that was founded by mistake, and that everyone has left, does not block its name for the next one.
        [line for line in found if line.members] or found,
        Refused(
            "council-unknown",
            f"No council here is called {given!r}. There are: {', '.join(sorted(line.name for line in councils))}.",
        ),
        lambda line: f"{line.name} ({short_id(line.council)})",
        given,
    )


def _choose_council(
    client: Client, councils: Sequence[CouncilLine], about: str | None, person: str | None
) -> CouncilLine:
    """Return the only council to which a command can refer.

    If there are several, ask the person at the terminal, or raise `Refused`.

    about: the title or id of something in the council, or None.
    person: the `did:key` of someone who is a member there, or None.
    """
    # Parent councils that a node only reads, councils that it has left, and councils without members have to be named.
    out = [line for line in councils if not line.put_away] or councils
    own = [line for line in out if line.current and line.members and not line.reads] or out
    # If a command names something that exists only in a parent council, that council is meant.
    unknown = False
    among = [] if about is None else own if normalized_name(about) in LATEST_WORDS else out
    if len(among) > 1:
        there = {one.council for one in client.get("/v1/resolve", list[Resolved], what=about)}
        own = [line for line in among if there == {line.council}] or own
        unknown = not there
    if len(own) > 1 and person is not None:
        own = [line for line in own if _is_in(client, line, person)] or own
    if len(own) > 1 and unknown:
        words = f"Nothing found for {about!r} in any council here. Enter part of the title, or the first characters of the id. Or name the council with -c NAME."
        raise Refused("id-unknown", words)
    if (
        len(own) > 1
        and (
            chosen := _ask_choice(
                own, lambda one: f"{one.name} ({short_id(one.council)})", "You are in several councils:"
            )
        )
        is not None
    ):
        return chosen
    if len(own) > 1:
        listed = [line for line in out if line.members] or out
        called = Counter(line.name for line in listed)
        alike = any(called[line.name] > 1 for line in own)
        names = ", ".join(sorted(f"{one.name} {short_id(one.council)}" if alike else one.name for one in listed))
        how = "-c and the first characters of its id, since two have the same name" if alike else "-c NAME"
        raise Refused("council-several", f"You are in several councils: {names}. Name the one you mean with {how}.")
    return own[0]


def _is_in(client: Client, line: CouncilLine, person: str) -> bool:
    return any(one.person == person for one in client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer]))


def pick_member(client: Client, council: str, given: str) -> MemberAnswer:
    """Return the member whom `given` names. Raise `Refused` if there is none, or if the choice is unclear.

    given: the member's name, nickname, `did:key` or membership id, or the start of one of these.
    """

    roll = client.get(f"/v1/councils/{council}/roll", list[MemberAnswer])
    found = find_by_name(
        roll, given, lambda m: [m.petname or m.name, m.name, m.own_name], lambda m: [m.person, m.membership]
    )
    return _get_single(
        found,
        Refused("member-unknown", f"No member is called {given!r}. To see all members: moot council roll"),
        lambda m: f"{m.name} ({m.person})",
        given,
    )


def own_membership(
    client: Client, caller: CommandContext, line: CouncilLine, roll: Sequence[MemberAnswer] = ()
) -> MemberAnswer:
    """Return the user's entry in a council's list of members. Raise `Refused` with advice if they are not a member.

    line: the council.
    roll: its list of members, if that was already fetched.
    """
    from protocol.ids import parse_did_key

    keystore = caller.keystore()
    own = keystore.person(keystore.pick_name(caller.name))
    for member in roll or client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer]):
        if member.person == own.person:
            return member
    if line.reads:
        raise Refused(
            "not-member",
            f"You can only read {line.name}: your council has a seat there, and only its delegate can act there. If you mean your own council, name it with -c NAME.",
        )
    key = parse_did_key(own.person).hex()
    for motion in client.get(f"/v1/councils/{line.council}/motions", list[MotionAnswer]):
        if motion.kind == "rekey" and motion.state == "effective" and motion.effect["replaces"] == key:
            raise Refused(
                "key-replaced",
                f"{line.name} has given {own.name} a new key, so this one no longer works there. Use the new key. If you did not ask for it, tell the others at once: someone may be acting in your name.",
            )
    sat = "" if line.current else " If your council had a seat there: moot seat list"
    raise Refused(
        "not-member",
        f"{own.name} is not a member of {line.name}. To join: moot join TICKET. To act as someone who is a member: moot --as NAME ...{sat}",
    )


def pick_request(client: Client, council: str, given: str) -> RequestAnswer:
    """Return the request to join that `given` names: the applicant's name, or the first characters of an id."""

    requests = client.get(f"/v1/councils/{council}/requests", list[RequestAnswer])
    found = find_by_name(requests, given, lambda one: [one.name], lambda one: [one.request, one.person])
    return _get_single(
        found,
        Refused("request-unknown", f"No one called {given!r} has asked to join. To see who has: moot admit"),
        lambda one: f"{one.name} ({short_id(one.request)})",
        given,
    )


def pick_operation(
    client: Client, given: str, council: str | None = None, kinds: Sequence[str] = (), *, prefer_open: bool = False
) -> Resolved:
    """Return the operation that `given` names: an id or its first characters, or the title of a proposal or ballot.

    kinds: the kinds of operations that are accepted, or all if empty.
    prefer_open: if several operations have the same title, choose the only open one, since the command acts on it.
    """

    titled = {kind.partition(".")[0] for kind in kinds} & {"proposal", "ballot"}
    sort = titled.pop() if len(titled) == 1 else None
    found = client.get(
        "/v1/resolve", list[Resolved], what=given, council=council, kind=sort, kinds=",".join(kinds) or None
    )
    fitting = [one for one in found if not kinds or one.kind in kinds]
    if found and not fitting:
        wanted = " or ".join(dict.fromkeys(map(_describe_kind, kinds)))
        raise Refused("id-kind", f"{given!r} is {_describe_kind(found[0].kind)}, but this command needs {wanted}.")
    running = [one for one in fitting if one.open]
    if prefer_open and len(running) == 1 and len({normalized_name(one.title or one.id) for one in fitting}) == 1:
        return running[0]
    return _get_single(
        fitting,
        Refused(
            "id-unknown",
            f"Nothing found for {given!r}. Enter part of the title, or the first characters of the id. To see what there is: {_LISTS.get(sort or '', 'moot council show')}",
        ),
        # Show short ids, unless these are the same.
        lambda one: _describe_operation(one, len({short_id(other.id) for other in fitting}) == len(fitting)),
        given,
    )


def _describe_kind(kind: str) -> str:
    """Return a kind of operation in everyday words, such as `a comment` for `comment.write`."""
    return _KIND_NAMES.get(kind) or f"something else ({kind})"


def command_argument(client: Client, council: str, id_text: str, title: str | None, kind: str | None = None) -> str:
    """Return how a suggested command should name a proposal or ballot: by its quoted title, or else by a short id.

    The title is used only if it is unique and easy to type.

    kind: `proposal` or `ballot`, if the command takes only one of them.
    """
    if title is not None and _TYPED.fullmatch(title):
        found = client.get("/v1/resolve", list[Resolved], what=title, council=council, kind=kind)
        if [one.id for one in found] == [id_text]:
            return f"'{title}'"
    return short_id(id_text)


def _describe_operation(operation: Resolved, is_id_shortened: bool) -> str:
    """Describe an operation in one line, for a person who has to choose among several."""

    what = operation.kind if operation.title is None else f"'{one_line(operation.title, 40)}'"
    return f"{short_id(operation.id) if is_id_shortened else operation.id} ({what} by {one_line(operation.author, 30)}, {format_time(operation.time)})"


def _ask_choice(found: Sequence[_T], show: Callable[[_T], str], heading: str) -> _T | None:
    """Print a numbered list, and return the item that the user chooses.

    Return None without a terminal, or with `--json`.

    found: the items.
    show: returns the text for an item.
    heading: the line above the list.
    """
    ctx = click.get_current_context(silent=True)
    if ctx is None or ctx.ensure_object(CommandContext).as_json or not (sys.stdin.isatty() and sys.stderr.isatty()):
        return None
    click.echo(heading, err=True)
    for number, one in enumerate(found, start=1):
        click.echo(f"  {number}. {show(one)}", err=True)
    return found[click.prompt("Which one? Enter its number", type=click.IntRange(1, len(found)), err=True) - 1]


def _get_single(found: Sequence[_T], none: Refused, show: Callable[[_T], str], given: str) -> _T:
    if not found:
        raise none
    if len(found) > 1 and (chosen := _ask_choice(found, show, f"{given!r} matches several:")) is not None:
        return chosen
    if len(found) > 1:
        several = "; ".join(show(one) for one in found[:5])
        raise Refused(
            "ambiguous",
            f"{given!r} matches several: {several}. Enter more of the name, or the first characters of the id.",
        )
    return found[0]
