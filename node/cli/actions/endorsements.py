"""Endorsements: choose a text, ask the member councils about it, and answer for one's own council.

Some councils have other councils as members. Some texts that they adopt come into force only once enough of these
member councils endorse them.
"""

from collections.abc import Sequence
from typing import Any

import click

from node.api.schemas import CharterAnswer, CouncilLine
from node.api.schemas.ballots import BallotAnswer
from node.api.schemas.endorsements import AskedAnswer, EndorsementAnswer, EndorsementsAnswer
from node.cli.actions.ballot_opening import check_notice
from node.cli.actions.ballots import wait_for_ballot
from node.cli.actions.endorsement_output import describe_answer_command
from node.cli.actions.instructions import instruct_seat
from node.cli.actions.mandates import find_own_council, put_to_ballot
from node.cli.actions.signing import AttachmentList, Signer, connect_to_node, unlock_signer
from node.cli.terminal.context import CommandContext
from node.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    format_time_left,
    now_ms,
    pluralize,
    print_json,
    print_lines,
    short_id,
)
from node.cli.terminal.selection import PROPOSAL_KINDS, pick_council, pick_operation
from node.client import Client
from node.errors import Refused
from node.name_matching import find_by_name, is_copied_id
from node.parsing.durations import EVENING, format_duration, parse_deadline

_MARGIN = 300
"""Seconds added to the shortest notice for councils, to allow for slow connections and differences between clocks."""
_ASKABLE = ("waits", "returned", "lapsed")


# --- choosing a text -----------------------------------------------------------------------------------


def list_endorsements(client: Client, council: str | None) -> EndorsementsAnswer:
    """Return the texts that wait for the approval of member councils, and the texts that parent councils ask about.

    council: the name or id of a council, or None for all councils on this node.
    """

    lines = client.get("/v1/councils", list[CouncilLine]) if council is None else [pick_council(client, council)]
    found = [client.get(f"/v1/councils/{line.council}/endorsements", EndorsementsAnswer) for line in lines]
    return EndorsementsAnswer(
        [text for part in found for text in part.waits], [text for part in found for text in part.asked]
    )


def _match_texts(texts: Sequence[EndorsementAnswer], given: str) -> list[EndorsementAnswer]:
    """Return the adopted texts that match the search term `given`: words of a title, or the start of an id."""
    return find_by_name(
        texts,
        given if is_copied_id(given) else _bare(given),
        lambda text: [_bare(text.title)],
        lambda text: [id for id in (text.subject, text.proposal, text.ballot) if id],
    )


def _match_questions(rows: Sequence[AskedAnswer], given: str) -> list[AskedAnswer]:
    meant = _match_texts([row.endorsement for row in rows], given)
    return [row for row in rows if any(row.endorsement is text for text in meant)]


def _bare(title: str) -> str:
    return " ".join(title.replace("'", " ").split())


def _get_only_text(found: Sequence[EndorsementAnswer], given: str) -> EndorsementAnswer:
    """Return the first search result in `found`. Raise `Refused` if the results are different texts.

    found: the adopted texts that match the search.
    given: the search term that the user typed, for the error message.
    """
    titles = {text.subject: text.title for text in found}
    if len(titles) > 1:
        listed = "; ".join(f"{title} ({short_id(id)})" for id, title in titles.items())
        raise Refused("ambiguous", f"{given!r} matches several: {listed}. Enter more of the title, or the id.")
    return found[0]


def pick_endorsement(client: Client, council: str | None, given: str) -> EndorsementAnswer:
    """Find the adopted text that the user names, and return it with the state of its endorsement by member councils.

    The text may still need their consent, or be in force already.

    given: words of the text's title, or the beginning of its id.
    """

    there = list_endorsements(client, council)
    found = _match_texts([*there.waits, *(row.endorsement for row in there.asked)], given)
    if found:
        one = _get_only_text(found, given)
        where, what = one.council, one.ballot or one.subject
    else:
        picked = pick_operation(
            client, given, None if council is None else pick_council(client, council).council, PROPOSAL_KINDS
        )
        where, what = picked.council, picked.id
    try:
        return client.get(f"/v1/councils/{where}/endorsements/{what}", EndorsementAnswer)
    except Refused as refused:
        if refused.rule != "unknown-endorsement":
            raise
        raise Refused(refused.rule, f"{given!r} does not need an endorsement. To see its state: moot show") from refused


def pick_text_to_ask(client: Client, council: str | None, given: str) -> EndorsementAnswer | AskedAnswer:
    """Find the adopted text that the user wants the member councils to endorse. Raise `Refused` if there is none.

    Return an `EndorsementAnswer` for a text of the user's own council, or an `AskedAnswer` for one from a parent
    council. A text is also returned if the teller has already opened the ballot on it automatically.

    given: words of the text's title, or the beginning of its id.
    """

    there = list_endorsements(client, council)
    passed = _match_questions([row for row in there.asked if row.passes], given)
    own = _match_texts([text for text in there.waits if text.above is None], given)
    fresh = [text for text in own if text.state in _ASKABLE]
    if fresh:
        return _get_only_text(fresh, given)
    if passed:
        one = _get_only_text([row.endorsement for row in passed], given)
        return next(row for row in passed if row.endorsement is one)
    if own and own[0].deadline is not None:
        one = _get_only_text(own, given)
        ballot = client.get(f"/v1/councils/{one.council}/ballots/{one.ballot}", BallotAnswer)
        if ballot.opener.membership is None:
            return one  # the teller has already asked them
        raise Refused(
            "endorsement-asked",
            f"The member councils have already been asked about {own[0].title}. They can answer until {format_deadline(own[0].deadline)}.",
        )
    raise Refused(
        "endorsement-none", f"Nothing called {given!r} is waiting for endorsement. To see what is: moot endorse"
    )


def pick_text_to_answer(client: Client, caller: CommandContext, council: str | None, given: str) -> AskedAnswer:
    """Return a parent council's request that the user's own council approve a text. Raise `Refused` if there is none.

    council: the name or id of the user's council, or None to find it automatically.
    given: words from the text's title, or the start of its id.
    """

    found = _match_questions(list_endorsements(client, find_own_council(client, caller, council)).asked, given)
    if not found:
        raise Refused(
            "endorsement-none",
            f"No common council is asking yours about {given!r} now. To see what is waiting: moot endorse",
        )
    _get_only_text([row.endorsement for row in found], given)
    if len(found) > 1:
        names = ", ".join(row.council_name for row in found)
        raise Refused("council-several", f"Several councils here are asked about that: {names}. Name one with -c NAME.")
    return found[0]


# --- asking the member councils --------------------------------------------------------------------------


def open_endorsement_ballot(
    caller: CommandContext, row: EndorsementAnswer | AskedAnswer, asked: dict[str, Any]
) -> None:
    """Open the ballot in which the member councils say whether they endorse a text.

    row: the text, or a parent council's question about it.
    asked: the values of the options `reason`, `within`, `deadline`, `wait` and `seconds`.
    """

    above = row if isinstance(row, AskedAnswer) else None
    if above is not None and above.answer.councils:
        raise Refused(
            "endorsement-asked",
            f"{above.council_name} lets its member councils decide on the answer. It {above.answer.words}.",
        )
    if isinstance(row, EndorsementAnswer) and row.state == "asked" and row.ballot is not None:
        client, ballot = connect_to_node(caller), row.ballot
        _warn_about_unused_options(asked)
    else:
        signer = unlock_signer(caller, row.council)
        client, ballot = (
            signer.client,
            _sign_ballot(signer, row.endorsement if isinstance(row, AskedAnswer) else row, above, asked),
        )
    path = f"/v1/councils/{row.council}"
    answer = wait_for_ballot(client, path, ballot, "accepted" if asked["wait"] else None, asked["seconds"])
    if caller.as_json:
        return print_json(answer)
    stands = client.get(f"{path}/endorsements/{ballot}", EndorsementAnswer)
    who = f"{pluralize(len(stands.councils), 'council')} in {clean_text(row.council_name)}"
    print_lines(f"{who} can answer until {format_deadline(answer.deadline)} ({format_time_left(answer.deadline)}):")
    print_lines(f"  {clean_text(answer.title or '')}")
    print_lines(
        f"At least {stands.needed} of them have to endorse it, representing at least {stands.people_needed} of {stands.people} people."
    )
    print_lines(describe_answer_command(stands))
    return None


def _warn_about_unused_options(given: dict[str, Any]) -> None:
    """Warn on stderr that `--in`, `--deadline` and `--reason`, if given, have no effect on a ballot that is open.

    The teller has already opened the ballot that asks the member councils to endorse the text. This is not an error: a
    script cannot know whether the teller will be faster.

    given: the options of the command.
    """
    options = {"within": "--in", "deadline": "--deadline", "reason": "--reason"}
    if unused := [option for name, option in options.items() if given[name] is not None]:
        click.echo(
            f"moot: {' and '.join(unused)} had no effect, because the counting computer has already asked the member councils.",
            err=True,
        )


def _sign_ballot(
    signer: Signer, endorsement: EndorsementAnswer, parent_question: AskedAnswer | None, options: dict[str, Any]
) -> str:
    """Open the ballot in which member councils say whether they endorse a text, and return its id.

    parent_question: None unless the text comes from a parent council.
    """
    from protocol.council.charter import parse_charter
    from protocol.council.operations.ballots import OpenBallot
    from protocol.council.operations.seats import Instruct
    from protocol.council.voting.endorsement import build_endorsement_question
    from protocol.ids import parse_operation_id

    ruled = parse_charter(signer.client.get(f"{signer.path}/charter", CharterAnswer).charter).endorsement
    if ruled is None:
        raise Refused(
            "endorsement",
            "The charter no longer requires endorsement. Adopt the text again, and it comes into force at once.",
        )
    question, effect, text, latest = build_endorsement_question(ruled), None, options["reason"], None
    title, notice = f"Do we endorse {endorsement.title}?", endorsement.notice
    if parent_question is not None:
        assert endorsement.ballot is not None
        effect = Instruct(parse_operation_id(endorsement.council), parse_operation_id(endorsement.ballot)).data()
        whole = signer.client.get(
            f"/v1/councils/{endorsement.council}/endorsements/{endorsement.ballot}", EndorsementAnswer
        )
        # The member councils may not have the parent council's log, so send the text with the question.
        text = "\n\n".join(part for part in (text, whole.text) if part)
        title, notice, latest = (
            f"{endorsement.council_name} asks: do we endorse {endorsement.title}?",
            ruled.notice,
            endorsement.deadline,
        )
    deadline = _compute_deadline(options, notice, latest, endorsement.council_name)
    pins = [] if endorsement.proposal is None or parent_question is not None else [endorsement.subject]
    attached = AttachmentList.empty()
    heading, more = attached.add(title), attached.add_optional(text)
    subject = (
        bytes.fromhex(endorsement.subject) if endorsement.proposal is None else parse_operation_id(endorsement.subject)
    )

    def body(draft: Any) -> OpenBallot:
        return OpenBallot(
            epoch=bytes.fromhex(draft.epoch_digest),
            question=question,
            title=heading,
            deadline=deadline,
            text=more,
            pins=[parse_operation_id(pin) for pin in pins],
            effect=effect,
            endorses=subject,
        )

    return signer.sign_body("ballot.open", body, attached, pins)


def _compute_deadline(options: dict[str, Any], notice: int, parent_deadline: int | None, parent_name: str) -> int:
    """Return the time, in ms, by which member councils have to say whether they endorse a text.

    options: the command's options, of which `within` and `deadline` override the default.
    notice: the shortest time that the charter allows, in seconds.
    parent_deadline, parent_name: the deadline and name of the parent council, if the text comes from one.
    """

    start = now_ms()
    if options["within"] is not None or options["deadline"] is not None:
        end = parse_deadline(options["within"], options["deadline"], start, hour=(EVENING, 0))
    elif parent_deadline is not None:
        # Leave time for the answers to reach this council, and for its own answer to reach the next one.
        end = max(start + (parent_deadline - start) * 2 // 3, start + (notice + _MARGIN) * 1000 if notice else 0)
    elif notice:
        end = start + (notice + _MARGIN) * 1000
    else:
        raise Refused("endorsement-deadline", "Say how long the councils have: --in SPAN, such as 7d.")
    if parent_deadline is not None and end >= parent_deadline:
        least = f"; your charter gives them at least {format_duration(notice)}" if notice else ""
        raise Refused(
            "endorsement-deadline",
            f"{parent_name} counts the answers at {format_deadline(parent_deadline)}, which leaves your member councils too little time{least}.",
        )
    check_notice(notice, end)
    return end


# --- answering for one's own council --------------------------------------------------------------------


def answer_parent_council(caller: CommandContext, row: AskedAnswer, answer: str, asked: dict[str, Any]) -> None:
    """Propose to the members of one's own council how it answers a question of its parent council.

    row: the question.
    answer: `yes`, `no` or `abstain`.
    asked: the values of the options `why`, `within`, `deadline`, `wait` and `seconds`.
    """
    from protocol.council.operations.seats import Instruct
    from protocol.ids import parse_operation_id as parse_operation
    from protocol.light_client.instruction import MAX_REASON_LENGTH

    one, why = row.endorsement, " ".join((asked["why"] or "").split())
    assert one.ballot is not None
    assert one.deadline is not None
    if len(why) > MAX_REASON_LENGTH:
        raise Refused(
            "endorsement-why",
            f"The reason is too long: it has {len(why)} characters, and the limit is {MAX_REASON_LENGTH}.",
        )
    signer = unlock_signer(caller, row.council)
    effect = Instruct(parse_operation(one.council), parse_operation(one.ballot), [(1, 1, answer)], why=why)
    if not caller.as_json:
        print_lines(
            f"{clean_text(one.council_name)} asks until {format_deadline(one.deadline)}: should {clean_text(one.title)} come into force?"
        )
    asked = {**asked, "reason": why or None}
    if asked["within"] is not None or asked["deadline"] is not None:
        because = f", because: {why}" if why else ""
        title = f"{one.council_name} asks whether we endorse {one.title}: shall we say {answer}{because}?"
        return put_to_ballot(signer, title, effect.data(), asked)
    return instruct_seat(
        signer, effect, answer, asked, f"The answer is sent to {clean_text(one.council_name)} automatically."
    )
