"""Command-line options for a council's charter (its rules, such as size, quorum and majorities).

This module defines and parses the options, applies them to an existing charter, and describes the rules in sentences.
"""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import reduce
from typing import TYPE_CHECKING, Any, Final, TypeVar

import click

from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.errors import Refused
from folkmoot.formats.parsing.durations import format_duration, parse_duration
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.federation.delegate_wording import name_those_asked, name_voter
from folkmoot_protocol.errors import Malformed

if TYPE_CHECKING:
    from folkmoot_protocol.council.charter import Charter

_F = TypeVar("_F", bound=Callable[..., Any])
_BOUND_ERROR: Final = re.compile(r"Expected `(?:int|(str))`(?: of length)? (<=|>=) (\d+) - at `\$\.([a-z._]+)`")
_UNUSUAL_SIZE_ERROR: Final = re.compile(r"councils have (\d+) to (\d+) members; for (\d+) to (\d+) give a reason")
_FIELD_LABELS: Final = {"size.min": "smallest size", "size.max": "largest size", "size.reason": "reason for its size"}
_DURATION_HELP: Final = {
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
        "A federation's text comes into force only if this share of the communes approves it, and they have this share of all the people. For two thirds, enter at_least:2/3. To require no approval, enter 'none'.",
    ),
    (
        "endorsement-notice",
        "SPAN",
        "The minimum time, such as 14d, that is allowed for approving or rejecting a federation's text.",
    ),
)
_REVIEW_OPTIONS: Final = (
    (
        "reviewer",
        "COUNCIL",
        "The name or id of a council that may review this council's texts. The reviewer can ask questions about a text before it comes into force. For no reviewer, enter 'none'.",
    ),
    ("review-questions", "N", "How many questions the reviewer can ask about one text, from 0 to 16."),
    (
        "review-time",
        "SPAN",
        "The minimum time, such as 14d, that is allowed for reconsidering a text. This applies when the reviewer sends a text back to the communes for a second approval.",
    ),
)
_REVIEW_NEEDS_ENDORSEMENT: Final = "Texts can only be reviewed while they wait for the communes' endorsement. Add --endorsement more_than:1/2, or another share. Or add --reviewer none."


def size_and_threshold_options(reason: str) -> Callable[[_F], _F]:
    """Return a decorator that adds `--min`, `--max`, `--visibility` and `--threshold` to a command.

    reason: the name of a further option, such as `--size-reason`, with which the user explains an unusual size.
    """
    people_hint = " With --people, no reason is needed." if reason == "--reason" else ""
    options = (
        click.option(
            "--min",
            "smallest",
            type=click.IntRange(min=1),
            metavar="N",
            help="How many people have to join before the council can decide anything.",
        ),
        click.option(
            "--max",
            "largest",
            type=click.IntRange(min=1),
            metavar="N",
            help="The maximum number of members, up to 500.",
        ),
        click.option(
            reason,
            help=f"A short reason why the council should be smaller or larger than the standard size of 25 to 50 members. You need a reason if you set --min below 25, or --max above 50.{people_hint}",
        ),
        click.option(
            "--visibility",
            type=click.Choice(("members", "public", "seats"), case_sensitive=False),
            help="Who can read the council's discussions and decisions. Choose 'members' for its members only, or 'public' for everyone. A federation can also choose 'seats', which gives access to everyone in its communes, and shows its debate to the members of theirs.",
        ),
        click.option(
            "--threshold",
            "thresholds",
            multiple=True,
            metavar="KIND=SHARE",
            help="Set how many members must agree to a given kind of decision. For example, with adoption=at_least:2/3, a text is adopted if at least two thirds of the members agree, or by a majority in a vote. For more than half, write more_than:1/2. The kinds are 'admission' (admit a member), 'adoption' (adopt a text), 'charter' (change the rules), 'erasure' (delete someone's text), 'rekey' (replace a member's key), 'removal' (remove a member) and 'tellers' (replace the counting computers). You can use this option more than once.",
        ),
    )
    return lambda function: reduce(lambda decorated, option: option(decorated), reversed(options), function)


def ballot_terms_options(function: _F) -> _F:
    """Add options for the rules of a council about ballots, delegates, and adopted texts.

    They set the quorum, the number of supporters, durations, how long delegates may vote for the council, and which
    other councils have to confirm or may question a text that it adopts.
    """
    for name, help_text in reversed(_DURATION_HELP.items()):
        function = click.option(f"--{name}", metavar="SPAN", help=help_text)(function)
    function = click.option(
        "--extensions",
        type=click.IntRange(0, 10),
        metavar="N",
        help="A vote is extended if the counting computer is not running when the vote should end. N is the maximum number of extensions. With one counting computer, or three of which one may be off, an ordinary vote is extended at most once, and then counted. With one, voting can also stay open after a deadline while it cannot be reached, for up to N times --extension. With 0, votes end at a fixed time.",
    )(function)
    function = click.option(
        "--supporters",
        type=click.IntRange(1, 41),
        metavar="N",
        help="A vote can start only when N members have asked for it, including the member who starts it. If N is 2 or more, the subject of each vote must first be written up with `moot propose`.",
    )(function)
    function = click.option(
        "--openers",
        metavar="OFFICE",
        help='The role (office) that a member needs in order to start a vote, such as Chair. To allow everyone, write --openers "".',
    )(function)
    for name, metavar, help_text in reversed((*_MANDATES, *_ENDORSEMENT, *_REVIEW_OPTIONS)):
        function = click.option(f"--{name}", metavar=metavar, help=help_text)(function)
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


def parse_charter_terms(params: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """Remove the command-line options on ballots, delegates and reviews from `params`, and parse them for a charter.

    Return charter section -> the values to set. For example, `--supporters 3` adds `"ballots": {"supporters": 3}`.
    """

    ballots: dict[str, Any] = {}
    if (quorum := params.pop("quorum")) is not None:
        ballots["quorum"] = _parse_share_option(quorum, "--quorum")
    if (supporters := params.pop("supporters")) is not None:
        ballots["supporters"] = supporters
    if (openers := params.pop("openers")) is not None:
        ballots["openers"] = collapse_spaces(openers) or None
    durations: dict[str, Any] = {
        name: parse_duration(span) for name in _DURATION_HELP if (span := params.pop(name)) is not None
    }
    if (extensions := params.pop("extensions")) is not None:
        durations["extensions"] = extensions
    optional = {
        "mandates": _parse_mandate_terms(params),
        "endorsement": _parse_endorsement_terms(params),
        "check": _parse_review_terms(params),
    }
    return {"ballots": ballots, "durations": durations, **{name: values for name, values in optional.items() if values}}


def parse_mandate_duration(text: str) -> int:
    """Parse the duration of a mandate (the right to vote for a council in another one) and return it in seconds.

    Print a warning for values such as `6m`, which means minutes, since people may mean months.
    """
    seconds = parse_duration(text)
    if re.fullmatch(r"\s*\d+\s*m\s*", text, re.IGNORECASE):
        print_notes(f"moot: {text.strip()} is {format_duration(seconds)}. If you mean months, write them as days: 180d")
    return seconds


def _parse_mandate_terms(params: dict[str, Any]) -> dict[str, Any]:

    raw_values = {name: params.pop(name.replace("-", "_")) for name, _, _ in _MANDATES}
    section: dict[str, Any] = {}
    if raw_values["mandate-term"] is not None:
        section["term"] = parse_mandate_duration(raw_values["mandate-term"])
    if (terms := raw_values["mandate-terms"]) is not None:
        if not (terms.isascii() and terms.isdecimal()):
            raise Refused("charter", f"{terms!r} is not a number of terms. Write it like this: --mandate-terms 2")
        section["terms"] = int(terms)
    if raw_values["petition"] is not None:
        section["petition"] = _parse_share_option(raw_values["petition"], "--petition")
    if raw_values["recall-notice"] is not None:
        section["notice"] = parse_duration(raw_values["recall-notice"])
    return section


def _parse_endorsement_terms(params: dict[str, Any]) -> dict[str, Any]:

    threshold = params.pop("endorsement")
    notice = params.pop("endorsement_notice")
    section: dict[str, Any] = {}
    if threshold is not None:
        is_disabled = threshold.strip().casefold() == "none"
        section["threshold"] = None if is_disabled else _parse_share_option(threshold, "--endorsement")
    if notice is not None:
        section["notice"] = parse_duration(notice)
    return section


def _parse_review_terms(options: dict[str, Any]) -> dict[str, Any]:
    """Remove `--reviewer`, `--review-questions` and `--review-time` from `options`, and return their charter section.

    That section lets another council ask questions about a text before it comes into force. Its `council` is still the
    name that was typed. `resolve_reviewer` replaces it with an id.
    """

    council, questions, time = (options.pop(name.replace("-", "_")) for name, _, _ in _REVIEW_OPTIONS)
    section: dict[str, Any] = {}
    if council is not None:
        section["council"] = None if council.strip().casefold() == "none" else council
    if questions is not None:
        if not (questions.isascii() and questions.isdecimal()):
            raise Refused(
                "charter", f"{questions!r} is not a number of questions. Write it like this: --review-questions 3"
            )
        section["questions"] = int(questions)
    if time is not None:
        section["stay"] = parse_duration(time)
    return section


@contextmanager
def explain_charter_errors(option: str = "--reason") -> Iterator[None]:
    """Turn a `Malformed` error about a charter into a `Refused` that tells the user which value to change.

    option: the option with which the user can give a reason for an unusual size of the council.
    """
    try:
        yield
    except Malformed as error:
        if error.rule == "charter-check":
            raise Refused(error.rule, _REVIEW_NEEDS_ENDORSEMENT) from error
        if match := _UNUSUAL_SIZE_ERROR.search(error.message):
            usual_min, usual_max, smallest, largest = match.groups()
            prefix = f"To start with {smallest}" if int(smallest) < int(usual_min) else f"For up to {largest}"
            message = (
                f"Councils usually have {usual_min} to {usual_max} members. {prefix}, give a reason: {option} TEXT"
            )
            raise Refused(error.rule, message) from error
        match = _BOUND_ERROR.search(error.message)
        if match is None:
            hint = " Write it like this: --endorsement more_than:1/2" if error.rule == "charter-endorsement" else ""
            raise Refused(error.rule, f"{error.message[:1].upper()}{error.message[1:]}{hint}") from error
        is_text, sign, bound, field = match.groups()
        subject = f"the charter's {_FIELD_LABELS.get(field, field)}"
        if is_text:
            message = f"{subject} can have at most {bound} characters" if sign == "<=" else f"{subject} is empty"
        else:
            message = f"{subject} has to be at {'most' if sign == '<=' else 'least'} {bound}"
        raise Refused("charter", f"{message[:1].upper()}{message[1:]}. Choose another value.") from error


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
    motion_epochs: after how many epochs with a decision an undecided proposal lapses.
    terms: section of the charter -> the values to set in it, such as `{"mandates": {"terms": 3}}`.
    rules: the versions of the protocol's rules to use, such as `folkmoot/5`.
    """
    from folkmoot.client.charters import merge_optional_parts
    from folkmoot.formats.parsing.charter_defaults import DEFAULT_PARTS
    from folkmoot_protocol.council.charter import parse_charter

    new = dict(old)
    clean_name = None if name is None else collapse_spaces(name)
    for field, value in (("name", clean_name), ("purpose", purpose), ("visibility", visibility)):
        if value is not None:
            new[field] = value
    size = {"min": smallest, "max": largest, "reason": size_reason}
    new["size"] = {**old["size"], **{key: value for key, value in size.items() if value is not None}}
    if not new["size"].get("reason"):
        # The canonical form of a charter omits an empty reason.
        new["size"].pop("reason", None)
    new["thresholds"] = {**old["thresholds"], **dict(parse_threshold(text) for text in thresholds)}
    new |= merge_optional_parts(old, terms)
    for section in terms.keys() - DEFAULT_PARTS.keys():
        values = terms[section]
        # None removes an optional value from the charter.
        new[section] = {key: value for key, value in {**old[section], **values}.items() if value is not None}
    if rules is not None:
        new["rules"] = list(rules)
    if motion_epochs is not None:
        new["durations"] = {**new["durations"], "motion_epochs": motion_epochs}
    with explain_charter_errors("--size-reason"):
        return parse_charter({name: value for name, value in new.items() if value is not None})


def describe_charter_terms(
    charter: Mapping[str, Any], name_of: Callable[[str], str], reviewer: str = "", federation: str | None = None
) -> list[str]:
    """Describe a charter's rules for absent members and for ballots, in sentences.

    charter: as plain data.
    name_of: returns the name for a membership given as text.
    reviewer: the name of the council that reviews this council's decisions, if the charter has one.
    federation: the council's name if only delegates decide there.
    """
    from folkmoot.formats.documents.charter_text import (
        describe_absentee_rule,
        describe_assemblies,
        describe_endorsement,
        describe_extensions,
        describe_mandate_limits,
        describe_overtime,
        describe_review,
    )
    from folkmoot.formats.parsing.ballot_question import format_threshold
    from folkmoot.formats.parsing.member_classes import describe_classes
    from folkmoot_protocol.council.charter import parse_charter

    ballots = charter["ballots"]
    durations = charter["durations"]
    who = name_those_asked(federation, ballots["supporters"])
    members = f"one {who} asks" if ballots["supporters"] == 1 else f"{ballots['supporters']} {who} ask"
    classes = ballots.get("classes")
    class_text = "" if classes is None else describe_classes(classes, name_of)
    sentences = [
        f"{describe_absentee_rule(charter['rules'])}.",
        f"A vote can start once {members} for it, and {format_threshold(ballots['quorum'])} of the {name_voter(federation)}s have to vote.",
        f"Minimum time for voting: {format_duration(durations['notice'])}. Minimum time to discuss a proposal before that: {format_duration(durations['discussion'])}.",
        f"Counting computers wait {format_duration(durations['grace'])} for each other; {describe_extensions(charter)}.",
        *describe_overtime(parse_charter(charter)),
        *_describe_secret_votes(charter),
        *map(_format_sentence, describe_assemblies(charter.get("assembly"))),
    ]
    if charter.get("assembly"):
        sentences += _list_assembly_turnouts(charter)
    if "openers" in ballots:
        sentences.append(f"Only someone with the role '{ballots['openers']}' can start votes.")
    sentences += map(_format_sentence, describe_mandate_limits(charter.get("mandates")))
    sentences += map(_format_sentence, describe_endorsement(charter.get("endorsement")))
    sentences += map(_format_sentence, describe_review(charter.get("check"), reviewer))
    if class_text:
        sentences.append(_format_sentence(class_text))
    return sentences


def _format_sentence(clause: str) -> str:
    return f"{clause[:1].upper()}{clause[1:]}."


def parse_threshold(text: str) -> tuple[str, list[str | int]]:
    """Parse a threshold such as `adoption=at_least:2/3` into what it is for and its value: `["at_least", 2, 3]`."""
    from folkmoot.client.arguments import parse_share

    matter, _, rule = text.partition("=")
    if (share := parse_share(rule)) is None:
        raise Refused(
            "threshold",
            f"{text!r} is not a threshold. Write it like this: adoption=at_least:2/3 or admission=more_than:1/2",
        )
    return matter, share


def _parse_share_option(text: str, option: str) -> list[str | int]:
    """Parse the value of an option that takes only a share: `at_least:2/3` gives `["at_least", 2, 3]`."""
    from folkmoot.client.arguments import parse_share

    if (share := parse_share(text)) is None:
        raise Refused(
            "threshold",
            f"{text!r} is not a threshold. Write it like this: {option} at_least:2/3 or {option} more_than:1/2",
        )
    return share


def _describe_secret_votes(charter: Mapping[str, Any]) -> list[str]:
    """Return a sentence on which votes can be secret, if any can."""
    from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
    from folkmoot.views.messages.motions.charter_sentences import word_charter
    from folkmoot_protocol.council.charter import SECRET_RULES, parse_charter

    if SECRET_RULES not in charter["rules"]:
        return []
    rule = word_charter(parse_charter(charter), TERMINAL_LANGUAGE)[f"rules.{SECRET_RULES}", ""].removesuffix(".")
    return [
        f"{rule}: members do not see who voted how, but those who run the counting computers or the server could find out."
    ]


def _list_assembly_turnouts(charter: Mapping[str, Any]) -> list[str]:
    """Return the sentences on how many have to take part in an assembly's first and second vote."""
    from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
    from folkmoot.views.messages.motions.charter_sentences import word_charter
    from folkmoot_protocol.council.charter import parse_charter

    fields = ("assembly.quorum", "assembly.of", "assembly.second.")
    sentences = word_charter(parse_charter(charter), TERMINAL_LANGUAGE)
    return [sentence for (field, _), sentence in sentences.items() if field.startswith(fields)]
