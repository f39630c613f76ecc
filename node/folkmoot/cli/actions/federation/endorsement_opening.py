"""Ask the member councils to endorse a decision, or find the ballot in which a teller has asked them."""

from typing import Any

from folkmoot.cli.actions.ballots.ballot_waiting import wait_for_ballot
from folkmoot.cli.actions.federation.endorsement_output import describe_answer_command
from folkmoot.cli.actions.signing import Signer, connect_to_node, unlock_signer
from folkmoot.cli.actions.wait_for_effect import describe_offline_tellers, make_timeout_refusal
from folkmoot.cli.terminal.advice import make_pasteable
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import end_dry_run
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    format_end,
    now_ms,
    pluralize,
    print_json,
    print_lines,
    print_notes,
)
from folkmoot.cli.terminal.typed_times import parse_typed_time
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.formats.parsing.durations import EVENING, parse_duration
from folkmoot.views.schemas import CharterAnswer
from folkmoot.views.schemas.endorsements import AskedAnswer, EndorsementAnswer, EndorsementsAnswer
from folkmoot_protocol.ids import parse_operation_id

_TELLER_SECONDS = 30
"""How long a command waits for a teller to ask the member councils."""


def open_endorsement_ballot(
    caller: CommandContext, row: EndorsementAnswer | AskedAnswer, params: dict[str, Any]
) -> None:
    """Open the ballot in which the member councils say whether they endorse a text.

    row: the text, or a parent council's question about it.
    params: the values of the options `reason`, `within`, `deadline`, `wait` and `seconds`.
    """
    from folkmoot_protocol.council.charter import parse_charter

    parent_question = row if isinstance(row, AskedAnswer) else None
    client = connect_to_node(caller)
    charter = parse_charter(client.get(f"/v1/councils/{row.council}/charter", CharterAnswer).charter)
    if parent_question is not None and charter.behaviour.delegates_only_propose:
        ballot = _request_relay(caller, parent_question, params)
        _warn_about_unused_options(params)
    elif parent_question is not None and parent_question.answer.councils:
        raise Refused(
            "endorsement-asked",
            f"{parent_question.council_name} lets its communes decide on the answer. It {parent_question.answer.words}.",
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
        client = signer.client
        ballot = _sign_ballot(signer, row.endorsement if isinstance(row, AskedAnswer) else row, parent_question, params)
    path = f"/v1/councils/{row.council}"
    answer = wait_for_ballot(client, path, ballot, "accepted" if params["wait"] else None, params["seconds"])
    if caller.as_json:
        return print_json(answer)
    endorsement = client.get(f"{path}/endorsements/{ballot}", EndorsementAnswer)
    councils = f"{pluralize(len(endorsement.councils), 'council')} in {clean_text(row.council_name)}"
    print_lines(f"{councils} can answer {format_end(answer)}:")
    print_lines(f"  {clean_text(answer.title or '')}")
    print_lines(
        f"At least {endorsement.needed} of them, not counting {clean_text(endorsement.concerned)}, have to endorse it."
        if endorsement.concerned
        else f"At least {endorsement.needed} of them have to endorse it, representing at least {endorsement.people_needed} of {endorsement.people} people."
    )
    print_lines(make_pasteable(describe_answer_command(endorsement)))
    return None


def _request_relay(caller: CommandContext, row: AskedAnswer, params: dict[str, Any]) -> str:
    """Return the id of the ballot in which a teller passes on a parent's question. Ask for one if none is running."""
    client = connect_to_node(caller)
    if (running := _find_running(client, row.council, row.endorsement)) is not None:
        return running
    if row.answer.state == "yes":
        raise Refused("endorsement-asked", f"The communes of {row.council_name} have already said yes.")
    unset = dict.fromkeys(("within", "deadline", "reason"))
    _sign_ballot(unlock_signer(caller, row.council), row.endorsement, row, unset)
    end_dry_run()
    opened = _wait_for_teller(client, row.council, row.endorsement, params["seconds"] or _TELLER_SECONDS)
    if opened is None:
        raise make_timeout_refusal(
            "your request is recorded, but the counting computer has not asked the communes yet",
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
        print_notes(
            f"moot: {' and '.join(unused)} had no effect, because the counting computer has already asked the communes."
        )


def _sign_ballot(
    signer: Signer, endorsement: EndorsementAnswer, parent_question: AskedAnswer | None, options: dict[str, Any]
) -> str:
    """Open the ballot in which member councils say whether they endorse a text, and return its id.

    parent_question: None unless the text comes from a parent council.
    """
    from folkmoot.cli.actions.ballots.ballot_opening import describe_lengthening
    from folkmoot.client.ballots import draft_ballot, read_draft, sign_ballot
    from folkmoot.views.schemas.ballot_drafts import BallotAsked, BallotDraft

    is_relay = parent_question is not None
    lasts = None if options["within"] is None else parse_duration(options["within"])
    if lasts is not None and lasts < endorsement.notice and not is_relay:
        lasts = endorsement.notice
        lengthening = [describe_lengthening(lasts)]
    else:
        lengthening = []

    def plan() -> BallotDraft:
        deadline = options["deadline"]
        asked = BallotAsked(
            signer.me.membership,
            text=options["reason"],
            lasts=lasts,
            deadline=None if deadline is None else parse_typed_time(None, deadline, now_ms(), hour=(EVENING, 0)),
            endorses=endorsement.ballot if is_relay else endorsement.subject,
            parent=endorsement.council if is_relay else None,
        )
        try:
            return draft_ballot(signer, asked)
        except Refused as refused:
            raise _add_hint(refused, 0 if is_relay else endorsement.notice) from refused

    draft = plan()
    if draft.running is not None:
        return draft.running
    print_notes([*lengthening, *draft.warnings])
    if signer.asks:
        end = format_deadline(read_draft(draft)[0].deadline)
        signer.show_summary({"Action": "ask the communes", "Question": draft.texts[0], "Deadline": end})
        signer.confirm()
    # The time that the answer and the passphrase take must not shorten the vote.
    _ = signer.device_key
    return sign_ballot(signer, plan())


def _add_hint(refused: Refused, notice: int) -> Refused:
    """Return the node's refusal with the option that helps. `notice` is in seconds, or 0 if only the node knows it."""
    from folkmoot.cli.actions.ballots.ballot_opening import suggest_later_end

    if refused.rule == "endorsement-duration":
        return Refused("endorsement-deadline", "Say how long the councils have to answer: --in SPAN, such as 7d.")
    hint = suggest_later_end(notice) if notice else "Choose a later end with --in."
    return Refused(refused.rule, f"{refused.message} {hint}" if refused.rule == "ballot-notice" else refused.message)
