"""Ask the member councils to endorse a decision, or find the ballot in which a teller has asked them."""

from typing import TYPE_CHECKING, Any

import click

from node.api.schemas import CharterAnswer
from node.api.schemas.endorsements import AskedAnswer, EndorsementAnswer, EndorsementsAnswer
from node.cli.actions.ballots import wait_for_ballot
from node.cli.actions.endorsement_output import describe_answer_command
from node.cli.actions.signing import Signer, connect_to_node, unlock_signer
from node.cli.actions.wait_for_effect import describe_offline_tellers, make_timeout_refusal
from node.cli.terminal.context import CommandContext
from node.cli.terminal.dry_run import end_dry_run
from node.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    format_time_left,
    now_ms,
    pluralize,
    print_json,
    print_lines,
)
from node.client import Client
from node.client.signer import AttachmentList
from node.errors import Refused
from node.parsing.durations import EVENING, format_duration, parse_deadline
from protocol.ids import parse_operation_id

if TYPE_CHECKING:
    from protocol.council.operations.ballots import OpenBallot

_MARGIN_SECONDS = 300
"""Seconds added to the shortest notice for councils, to allow for slow connections and differences between clocks."""
_TELLER_SECONDS = 30
"""How long a command waits for a teller to ask the member councils."""


def open_endorsement_ballot(
    caller: CommandContext, row: EndorsementAnswer | AskedAnswer, params: dict[str, Any]
) -> None:
    """Open the ballot in which the member councils say whether they endorse a text.

    row: the text, or a parent council's question about it.
    params: the values of the options `reason`, `within`, `deadline`, `wait` and `seconds`.
    """
    from protocol.council.charter import parse_charter

    parent_question = row if isinstance(row, AskedAnswer) else None
    client = connect_to_node(caller)
    charter = parse_charter(client.get(f"/v1/councils/{row.council}/charter", CharterAnswer).charter)
    if parent_question is not None and charter.behaviour.delegates_only_propose:
        ballot = _request_relay(caller, parent_question, params)
        _warn_about_unused_options(params)
    elif parent_question is not None and parent_question.answer.councils:
        raise Refused(
            "endorsement-asked",
            f"{parent_question.council_name} lets its member councils decide on the answer. It {parent_question.answer.words}.",
        )
    elif isinstance(row, EndorsementAnswer) and row.state == "asked" and row.ballot is not None:
        ballot = row.ballot
        _warn_about_unused_options(params)
    elif (
        isinstance(row, EndorsementAnswer)
        and row.state == "waits"
        and row.kind != "adopt"
        and charter.behaviour.delegates_only_propose
        and (opened := _wait_for_teller(client, row.council, row, _TELLER_SECONDS))
    ):
        ballot = opened
        _warn_about_unused_options(params)
    else:
        signer = unlock_signer(caller, row.council)
        client, ballot = (
            signer.client,
            _sign_ballot(signer, row.endorsement if isinstance(row, AskedAnswer) else row, parent_question, params),
        )
    path = f"/v1/councils/{row.council}"
    answer = wait_for_ballot(client, path, ballot, "accepted" if params["wait"] else None, params["seconds"])
    if caller.as_json:
        return print_json(answer)
    endorsement = client.get(f"{path}/endorsements/{ballot}", EndorsementAnswer)
    councils = f"{pluralize(len(endorsement.councils), 'council')} in {clean_text(row.council_name)}"
    print_lines(
        f"{councils} can answer until {format_deadline(answer.deadline)} ({format_time_left(answer.deadline)}):"
    )
    print_lines(f"  {clean_text(answer.title or '')}")
    print_lines(
        f"At least {endorsement.needed} of them, not counting {clean_text(endorsement.concerned)}, have to endorse it."
        if endorsement.concerned
        else f"At least {endorsement.needed} of them have to endorse it, representing at least {endorsement.people_needed} of {endorsement.people} people."
    )
    print_lines(describe_answer_command(endorsement))
    return None


def _request_relay(caller: CommandContext, row: AskedAnswer, params: dict[str, Any]) -> str:
    """Return the id of the ballot in which a teller passes on a parent's question. Ask for one if none is running."""
    client = connect_to_node(caller)
    if (running := _find_running(client, row.council, row.endorsement)) is not None:
        return running
    if row.answer.state == "yes":
        raise Refused("endorsement-asked", f"The member councils of {row.council_name} have already said yes.")
    unset = dict.fromkeys(("within", "deadline", "reason"))
    _sign_ballot(unlock_signer(caller, row.council), row.endorsement, row, unset)
    end_dry_run()
    opened = _wait_for_teller(client, row.council, row.endorsement, params["seconds"] or _TELLER_SECONDS)
    if opened is None:
        raise make_timeout_refusal(
            "your request is recorded, but the counting computer has not asked the member councils yet",
            describe_offline_tellers(client, f"/v1/councils/{row.council}"),
        )
    return opened


def _wait_for_teller(client: Client, council: str, asked: EndorsementAnswer, seconds: float) -> str | None:
    """Wait for a ballot of `council` that asks its member councils about something. Return its id, or None."""
    try:
        return client.wait(council, lambda: _find_running(client, council, asked), seconds)
    except TimeoutError:
        return None


def _find_running(client: Client, council: str, asked: EndorsementAnswer) -> str | None:
    subject = asked.subject if asked.proposal is None else parse_operation_id(asked.subject).hex()
    waits = client.get(f"/v1/councils/{council}/endorsements", EndorsementsAnswer).waits
    return next((one.ballot for one in waits if one.subject == subject and one.state == "asked"), None)


def _warn_about_unused_options(params: dict[str, Any]) -> None:
    """Warn on stderr that `--in`, `--deadline` and `--reason`, if given, have no effect on a ballot that is open.

    The teller has already opened the ballot that asks the member councils to endorse the text. This is not an error: a
    script cannot know whether the teller will be faster.

    params: the options of the command.
    """
    options = {"within": "--in", "deadline": "--deadline", "reason": "--reason"}
    if unused := [option for name, option in options.items() if params[name] is not None]:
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

    charter = parse_charter(signer.client.get(f"{signer.path}/charter", CharterAnswer).charter)
    terms = charter.endorsement
    if terms is None:
        raise Refused(
            "endorsement",
            "The charter no longer requires endorsement. Adopt the text again, and it comes into force at once.",
        )
    question, effect, text, parent_deadline = build_endorsement_question(terms), None, options["reason"], None
    title, notice = f"Do we endorse {endorsement.title}?", endorsement.notice
    if parent_question is not None:
        assert endorsement.ballot is not None
        effect = Instruct(parse_operation_id(endorsement.council), parse_operation_id(endorsement.ballot)).data()
        original = signer.client.get(
            f"/v1/councils/{endorsement.council}/endorsements/{endorsement.ballot}", EndorsementAnswer
        )
        # The member councils may not have the parent council's log, so send the text with the question.
        text = "\n\n".join(part for part in (text, original.relay_text or original.text) if part)
        title, notice, parent_deadline = (
            f"{endorsement.council_name} asks: do we endorse {endorsement.title}?",
            charter.durations.notice if charter.behaviour.delegates_only_propose else terms.notice,
            endorsement.deadline,
        )
    deadline = _compute_deadline(options, notice, parent_deadline, endorsement.council_name)
    if signer.asks:
        signer.show_summary(
            {"Action": "ask the member councils", "Question": title, "Deadline": format_deadline(deadline)}
        )
        signer.confirm()
        # The time that the answer took must not shorten the vote.
        deadline = _compute_deadline(options, notice, parent_deadline, endorsement.council_name)
    pins = [] if endorsement.proposal is None or parent_question is not None else [endorsement.subject]
    attached = AttachmentList.empty()
    heading, body_text = attached.add(title), attached.add_optional(text)
    subject = (
        bytes.fromhex(endorsement.subject) if endorsement.proposal is None else parse_operation_id(endorsement.subject)
    )

    def build_body(draft: Any) -> "OpenBallot":
        return OpenBallot(
            epoch=bytes.fromhex(draft.epoch_digest),
            question=question,
            title=heading,
            deadline=deadline,
            text=body_text,
            pins=[parse_operation_id(pin) for pin in pins],
            effect=effect,
            endorses=subject,
        )

    return signer.sign_body("ballot.open", build_body, attached, pins)


def _compute_deadline(options: dict[str, Any], notice: int, parent_deadline: int | None, parent_name: str) -> int:
    """Return the time, in ms, by which member councils have to say whether they endorse a text.

    options: the command's options, of which `within` and `deadline` override the default.
    notice: the shortest time that the charter allows, in seconds.
    parent_deadline, parent_name: the deadline and name of the parent council, if the text comes from one.
    """
    from node.cli.actions.ballot_opening import check_notice
    from protocol.council.voting.ballot_terms import compute_endorsement_limit

    start = now_ms()
    if options["within"] is not None or options["deadline"] is not None:
        end = parse_deadline(options["within"], options["deadline"], start, hour=(EVENING, 0))
    elif parent_deadline is not None:
        # Leave time for the answers to reach this council, and for its own answer to reach the next one.
        end = max(
            start + (parent_deadline - start) * 2 // 3, start + (notice + _MARGIN_SECONDS) * 1000 if notice else 0
        )
    elif notice:
        end = start + (notice + _MARGIN_SECONDS) * 1000
    else:
        raise Refused("endorsement-deadline", "Say how long the councils have to answer: --in SPAN, such as 7d.")
    if parent_deadline is not None and end >= parent_deadline:
        notice_hint = f"; your charter gives them at least {format_duration(notice)}" if notice else ""
        raise Refused(
            "endorsement-deadline",
            f"{parent_name} counts the answers at {format_deadline(parent_deadline)}, which leaves your member councils too little time{notice_hint}.",
        )
    check_notice(notice, end)
    # The margin is for a teller whose clock is behind.
    if (
        parent_deadline is None
        and end > start + ((limit := compute_endorsement_limit(notice)) - _MARGIN_SECONDS) * 1000
    ):
        raise Refused(
            "endorsement-deadline",
            f"The councils have to answer in less than {format_duration(limit)}. Choose an earlier end.",
        )
    return end
