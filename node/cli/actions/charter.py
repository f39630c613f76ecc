"""Build a charter from another one by changing the given terms."""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import reduce
from typing import TYPE_CHECKING, Any, Final, TypeVar

import click

from node.errors import Refused
from node.parsing.durations import format_duration, parse_duration

if TYPE_CHECKING:
    from protocol.council.charter import Charter

_F = TypeVar("_F", bound=Callable[..., Any])
_BOUND: Final = re.compile(r"Expected `(?:int|(str))`(?: of length)? (<=|>=) (\d+) - at `\$\.([a-z._]+)`")
_UNUSUAL: Final = re.compile(r"councils have (\d+) to (\d+) members; for (\d+) to (\d+) give a reason")
_FIELDS: Final = {"size.min": "smallest size", "size.max": "largest size", "size.reason": "reason for its size"}
_SPANS: Final = {
    "notice": "The minimum time, such as 1d, that a vote stays open. For no minimum, enter 0.",
    "discussion": "The minimum time, such as 3d, for discussing a proposal before the council can vote on it. For no minimum, enter 0.",
    "extension": "The length of each extension (see --extensions), such as 1d.",
    "grace": "How long the counting computers wait for delayed data after a vote has ended, such as 1m. The minimum is 1s.",
}

_MANDATES: Final = (
    ("mandate-term", "SPAN", "The maximum length of a delegate's term of office, such as 180d. For no limit, enter 0."),
    ("mandate-terms", "N", "How many terms in a row the same person can be the council's delegate."),
    (
        "petition",
        "SHARE",
        "A vote to dismiss the delegate can start only if this share of the members asks for it. For a fifth, enter at_least:1/5.",
    ),
    ("recall-notice", "SPAN", "The minimum time, such as 1h, that a vote to dismiss the delegate stays open."),
)
_ENDORSEMENT: Final = (
    (
        "endorsement",
        "SHARE",
        "A common council's text comes into force only if this share of the member councils approves it. For two thirds, enter at_least:2/3. If no approval should be needed, enter 'none'.",
    ),
    (
        "endorsement-notice",
        "SPAN",
        "The minimum time, such as 14d, that is allowed for approving or rejecting a common council's text.",
    ),
)
_REVIEW: Final = (
    (
        "reviewer",
        "COUNCIL",
        "The name or id of a council that may review this council's texts. The reviewer can ask questions about a text before it comes into force. For no reviewer, enter 'none'.",
    ),
    ("review-questions", "N", "How many questions the reviewer can ask about one text, from 0 to 16."),
    (
        "review-time",
        "SPAN",
        "The minimum time, such as 14d, that is allowed for reconsidering a text. This applies when the reviewer asks the member councils to think again.",
    ),
)
_DEFAULT_PARTS: Final[dict[str, dict[str, Any]]] = {
    "mandates": {"term": 365 * 86_400, "terms": 2, "notice": 3_600, "petition": ["at_least", 1, 5]},
    "endorsement": {"threshold": ["more_than", 1, 2], "notice": 7 * 86_400},
    "check": {"questions": 5, "stay": 14 * 86_400},
}
"""The defaults for optional parts of a charter, for values that neither the options nor the old charter set.

A charter contains a council's own rules.
"""
_UNREVIEWED: Final = "Texts can only be reviewed while they wait for the member councils' endorsement. Add --endorsement more_than:1/2, or another share. Or add --reviewer none."


def size_and_threshold_options(reason: str) -> Callable[[_F], _F]:
    """Return a decorator that adds `--min`, `--max`, `--visibility` and `--threshold` to a command.

    reason: the name of a further option, such as `--size-reason`, with which the user explains an unusual size.
    """
    unless = " With --people, no reason is needed." if reason == "--reason" else ""
    options = (
        click.option(
            "--min",
            "smallest",
            type=click.IntRange(min=1),
            metavar="N",
            help="How many people have to join before the council can decide anything.",
        ),
        click.option(
            "--max", "largest", type=click.IntRange(min=1), metavar="N", help="The maximum number of members."
        ),
        click.option(
            reason,
            help=f"A short reason why the council should be smaller or larger than the standard size of 25 to 50 members. You need a reason if you set --min below 25, or --max above 50.{unless}",
        ),
        click.option(
            "--visibility",
            type=click.Choice(("members", "public", "seats"), case_sensitive=False),
            help="Who can read the council's discussions and decisions. Choose 'members' for its members only, or 'public' for everyone. A common council can also choose 'seats', which gives access to everyone in its member councils.",
        ),
        click.option(
            "--threshold",
            "thresholds",
            multiple=True,
            metavar="KIND=SHARE",
            help="Set how many members must agree to a given kind of decision. For example, with adoption=at_least:2/3, a text is adopted only if at least two thirds of the members agree. For more than half, write more_than:1/2. The kinds are 'admission' (admit a member), 'adoption' (adopt a text), 'charter' (change the rules), 'erasure' (delete someone's text), 'rekey' (replace a member's key), 'removal' (remove a member) and 'tellers' (replace the counting computers). You can use this option more than once.",
        ),
    )
    return lambda function: reduce(lambda made, option: option(made), reversed(options), function)


def ballot_terms_options(function: _F) -> _F:
    """Add options for the rules of a council about ballots, delegates, and adopted texts.

    They set the quorum, the number of supporters, durations, how long delegates may vote for the council, and which
    other councils have to confirm or may question a text that it adopts.
    """
    for name, said in reversed(_SPANS.items()):
        function = click.option(f"--{name}", metavar="SPAN", help=said)(function)
    function = click.option(
        "--extensions",
        type=click.IntRange(0, 10),
        metavar="N",
        help="A vote is extended if the counting computer is switched off at the deadline. N is the maximum number of extensions.",
    )(function)
    function = click.option(
        "--supporters",
        type=click.IntRange(1, 41),
        metavar="N",
        help="A vote can start only when N members have asked for it, including the member who starts it. If N is 2 or more, members can vote only on proposals made with `moot propose`.",
    )(function)
    function = click.option(
        "--openers",
        metavar="OFFICE",
        help='The role (office) that a member needs in order to start a vote, such as Chair. To allow everyone, write --openers "".',
    )(function)
    for name, metavar, said in reversed((*_MANDATES, *_ENDORSEMENT, *_REVIEW)):
        function = click.option(f"--{name}", metavar=metavar, help=said)(function)
    return click.option(
        "--quorum",
        metavar="SHARE",
        help="A vote is valid only if this share of the members takes part. For half, enter at_least:1/2.",
    )(function)


def class_options(function: _F) -> _F:
    """Add `--class` and `--share`, which divide the voters into classes, such as workers and users."""
    function = click.option(
        "--share",
        "shares",
        multiple=True,
        metavar="CLASS=FRACTION",
        help="One class's share of the voting power, such as workers=1/3. Repeat this option for each class that you define with --class.",
    )(function)
    return click.option(
        "--class",
        "classes",
        multiple=True,
        metavar="CLASS=MEMBERS",
        help="Define a class of members, such as workers=ana,ben. Repeat this option for each class. For the last class, enter only its name, as in `--class customers`. That class then contains all the remaining members.",
    )(function)


def parse_charter_terms(asked: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """Remove the options about ballots, delegates and reviews from `asked`, and return the charter sections that they
    set.

    asked: the options of the command.
    """

    ballots: dict[str, Any] = {}
    if (quorum := asked.pop("quorum")) is not None:
        ballots["quorum"] = _parse_share_option(quorum, "--quorum")
    if (supporters := asked.pop("supporters")) is not None:
        ballots["supporters"] = supporters
    if (openers := asked.pop("openers")) is not None:
        ballots["openers"] = " ".join(openers.split()) or None
    durations: dict[str, Any] = {name: parse_duration(span) for name in _SPANS if (span := asked.pop(name)) is not None}
    if (extensions := asked.pop("extensions")) is not None:
        durations["extensions"] = extensions
    more = {
        "mandates": _parse_mandate_terms(asked),
        "endorsement": _parse_endorsement_terms(asked),
        "check": _parse_review_terms(asked),
    }
    return {"ballots": ballots, "durations": durations, **{name: given for name, given in more.items() if given}}


def parse_mandate_duration(text: str) -> int:
    """Parse the duration of a mandate (the right to vote for a council in another one) and return it in seconds.

    Print a warning for values such as `6m`, which means minutes, since people may mean months.
    """
    seconds = parse_duration(text)
    if re.fullmatch(r"\s*\d+\s*m\s*", text, re.IGNORECASE):
        click.echo(
            f"moot: {text.strip()} is {format_duration(seconds)}. If you mean months, write them as days: 180d",
            err=True,
        )
    return seconds


def _parse_mandate_terms(asked: dict[str, Any]) -> dict[str, Any]:

    given = {name: asked.pop(name.replace("-", "_")) for name, _, _ in _MANDATES}
    out: dict[str, Any] = {}
    if given["mandate-term"] is not None:
        out["term"] = parse_mandate_duration(given["mandate-term"])
    if (terms := given["mandate-terms"]) is not None:
        if not (terms.isascii() and terms.isdecimal()):
            raise Refused("charter", f"{terms!r} is not a number of terms. Write it like this: --mandate-terms 2")
        out["terms"] = int(terms)
    if given["petition"] is not None:
        out["petition"] = _parse_share_option(given["petition"], "--petition")
    if given["recall-notice"] is not None:
        out["notice"] = parse_duration(given["recall-notice"])
    return out


def _parse_endorsement_terms(asked: dict[str, Any]) -> dict[str, Any]:

    threshold, notice = asked.pop("endorsement"), asked.pop("endorsement_notice")
    out: dict[str, Any] = {}
    if threshold is not None:
        none = threshold.strip().casefold() == "none"
        out["threshold"] = None if none else _parse_share_option(threshold, "--endorsement")
    if notice is not None:
        out["notice"] = parse_duration(notice)
    return out


def _parse_review_terms(options: dict[str, Any]) -> dict[str, Any]:
    """Remove `--reviewer`, `--review-questions` and `--review-time` from `options`, and return their charter section.

    That section lets another council ask questions about a text before it comes into force. Its `council` is still the
    name that was typed. `resolve_reviewer` replaces it with an id.
    """

    council, questions, time = (options.pop(name.replace("-", "_")) for name, _, _ in _REVIEW)
    out: dict[str, Any] = {}
    if council is not None:
        out["council"] = None if council.strip().casefold() == "none" else council
    if questions is not None:
        if not (questions.isascii() and questions.isdecimal()):
            raise Refused(
                "charter", f"{questions!r} is not a number of questions. Write it like this: --review-questions 3"
            )
        out["questions"] = int(questions)
    if time is not None:
        out["stay"] = parse_duration(time)
    return out


def merge_optional_parts(old: Mapping[str, Any], terms: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """Return those optional sections of a charter that `terms` changes, by name, with the changes applied.

    The optional sections are `mandates`, `endorsement` and `check` (reviews). A section that is to be removed has the
    value None. Raise `Refused` if `check` would name no reviewing council.

    old: the whole charter as plain data.
    terms: section -> the values to set in it, such as `{"mandates": {"terms": 3}}`.
    """
    out: dict[str, Any] = {}
    for name in _DEFAULT_PARTS.keys() & terms.keys():
        given = terms[name]
        gone = given.get("term") == 0 or given.get("threshold", "") is None or given.get("council", "") is None
        out[name] = None if gone else {**_DEFAULT_PARTS[name], **(old.get(name) or {}), **given}
    if "council" not in (out.get("check") or {"council": None}):
        raise Refused("charter-check", "Name the reviewing council with --reviewer COUNCIL.")
    return out


@contextmanager
def explain_charter_errors(option: str = "--reason") -> Iterator[None]:
    """Turn a `Malformed` error about a charter into a `Refused` that tells the user which value to change.

    option: the option with which the user can give a reason for an unusual size of the council.
    """
    from protocol.errors import Malformed

    try:
        yield
    except Malformed as error:
        if error.rule == "charter-check":
            raise Refused(error.rule, _UNREVIEWED) from error
        if found := _UNUSUAL.search(error.message):
            fewest, most, smallest, largest = found.groups()
            begins = f"To start with {smallest}" if int(smallest) < int(fewest) else f"For up to {largest}"
            words = f"Councils usually have {fewest} to {most} members. {begins}, give a reason: {option} TEXT"
            raise Refused(error.rule, words) from error
        found = _BOUND.search(error.message)
        if found is None:
            how = " Write it like this: --endorsement more_than:1/2" if error.rule == "charter-endorsement" else ""
            raise Refused(error.rule, f"{error.message[:1].upper()}{error.message[1:]}{how}") from error
        text, sign, bound, field = found.groups()
        what = f"the charter's {_FIELDS.get(field, field)}"
        if text:
            words = f"{what} can have at most {bound} characters" if sign == "<=" else f"{what} is empty"
        else:
            words = f"{what} has to be at {'most' if sign == '<=' else 'least'} {bound}"
        raise Refused("charter", f"{words[:1].upper()}{words[1:]}. Choose another value.") from error


def build_changed_charter(
    old: Mapping[str, Any],
    *,
    name: str | None,
    purpose: str | None,
    smallest: int | None,
    largest: int | None,
    size_reason: str | None,
    visibility: str | None,
    thresholds: Sequence[str],
    motion_epochs: int | None,
    terms: Mapping[str, Mapping[str, Any]],
    rules: Sequence[str] | None = None,
) -> "Charter":
    """Return the charter `old` (plain data) with the given changes. Raise `Malformed` if the result is not valid.

    None and empty values change nothing.

    smallest, largest, size_reason: the council's size, and the reason for an unusual one.
    thresholds: how many members have to agree to decisions, each such as `adoption=at_least:2/3`.
    motion_epochs: after how many epochs (signed states) with a decision an undecided proposal lapses.
    terms: section of the charter -> the values to set in it, such as `{"mandates": {"terms": 3}}`.
    rules: the versions of the protocol's rules to use, such as `folkmoot/5`.
    """
    from protocol.council.charter import parse_charter

    new = dict(old)
    flat = None if name is None else " ".join(name.split())
    for field, value in (("name", flat), ("purpose", purpose), ("visibility", visibility)):
        if value is not None:
            new[field] = value
    size = {"min": smallest, "max": largest, "reason": size_reason}
    new["size"] = {**old["size"], **{key: value for key, value in size.items() if value is not None}}
    if not new["size"].get("reason"):
        # The canonical form of a charter omits an empty reason.
        new["size"].pop("reason", None)
    new["thresholds"] = {**old["thresholds"], **dict(parse_threshold(text) for text in thresholds)}
    new |= merge_optional_parts(old, terms)
    for section in terms.keys() - _DEFAULT_PARTS.keys():
        values = terms[section]
        # None removes an optional value from the charter.
        new[section] = {key: value for key, value in {**old[section], **values}.items() if value is not None}
    if rules is not None:
        new["rules"] = list(rules)
    if motion_epochs is not None:
        new["durations"] = {**new["durations"], "motion_epochs": motion_epochs}
    with explain_charter_errors("--size-reason"):
        return parse_charter({name: value for name, value in new.items() if value is not None})


def describe_charter_terms(charter: Mapping[str, Any], name_of: Callable[[str], str], reviewer: str = "") -> list[str]:
    """Describe a charter's rules for absent members and for ballots, in sentences.

    charter: as plain data.
    name_of: returns the name for a membership given as text.
    reviewer: the name of the council that reviews this council's decisions, if the charter has one.
    """
    from node.documents.charter_text import (
        describe_absentee_rule,
        describe_assemblies,
        describe_endorsement,
        describe_mandate_limits,
        describe_review,
        describe_secret_votes,
    )
    from node.parsing.ballot_question import format_threshold
    from node.parsing.member_classes import describe_classes

    ballots, spans = charter["ballots"], charter["durations"]
    members = "one member asks" if ballots["supporters"] == 1 else f"{ballots['supporters']} members ask"
    classes = ballots.get("classes")
    divided = "" if classes is None else describe_classes(classes, name_of)
    return [
        f"{describe_absentee_rule(charter['rules'])}.",
        f"A vote can start once {members} for it, and {format_threshold(ballots['quorum'])} of the members have to vote.",
        f"Minimum time for voting: {format_duration(spans['notice'])}. Minimum time to discuss a proposal before that: {format_duration(spans['discussion'])}.",
        f"Counting computers wait {format_duration(spans['grace'])} for each other; a vote is extended by {format_duration(spans['extension'])}, "
        f"at most {spans['extensions']} times.",
        *(f"{said[:1].upper()}{said[1:]}." for said in describe_secret_votes(charter["rules"])),
        *(f"{said[:1].upper()}{said[1:]}." for said in describe_assemblies(charter.get("assembly"))),
        *([f"Only the holder of the office '{ballots['openers']}' can start votes."] if "openers" in ballots else []),
        *(f"{said[:1].upper()}{said[1:]}." for said in describe_mandate_limits(charter.get("mandates"))),
        *(f"{said[:1].upper()}{said[1:]}." for said in describe_endorsement(charter.get("endorsement"))),
        *(f"{said[:1].upper()}{said[1:]}." for said in describe_review(charter.get("check"), reviewer)),
        *([f"{divided[:1].upper()}{divided[1:]}."] if divided else []),
    ]


def parse_threshold(text: str) -> tuple[str, list[str | int]]:
    """Parse a threshold such as `adoption=at_least:2/3` into what it is for and its value: `["at_least", 2, 3]`."""
    matter, _, rule = text.partition("=")
    if (share := _read_share(rule)) is None:
        raise Refused(
            "threshold",
            f"{text!r} is not a threshold. Write it like this: adoption=at_least:2/3 or admission=more_than:1/2",
        )
    return matter, share


def _parse_share_option(text: str, option: str) -> list[str | int]:
    """Parse the value of an option that takes only a share: `at_least:2/3` gives `["at_least", 2, 3]`."""
    if (share := _read_share(text)) is None:
        raise Refused(
            "threshold",
            f"{text!r} is not a threshold. Write it like this: {option} at_least:2/3 or {option} more_than:1/2",
        )
    return share


def _read_share(text: str) -> list[str | int] | None:
    sort, _, share = text.partition(":")
    above, _, below = share.partition("/")
    known = sort in ("at_least", "more_than") and above.isdecimal() and below.isdecimal()
    return [sort, int(above), int(below)] if known else None
