"""Endorsements: choose a text, and answer for one's own council.

Some councils have other councils as members. Some texts that they adopt come into force only once enough of these
member councils endorse them.
"""

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Any

from folkmoot.cli.actions.answer_hints import suggest_answer
from folkmoot.cli.actions.discussion.signed_texts import check_wording, confirm_missing
from folkmoot.cli.actions.discussion.version_output import fetch_changes
from folkmoot.cli.actions.federation.answer_warnings import describe_deciding_votes
from folkmoot.cli.actions.federation.early_ends import show_end_after_answer
from folkmoot.cli.actions.federation.endorsement_output import explain_answers, format_answer_time, list_relay_notes
from folkmoot.cli.actions.federation.instructions import instruct_seat, summarize_force, summarize_implied
from folkmoot.cli.actions.federation.mandates import find_own_council, put_to_ballot
from folkmoot.cli.actions.motions.seen_terms import check_named_change
from folkmoot.cli.actions.open_questions import fetch_answerable, list_approval_ids, list_approval_titles
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, format_end, indent, print_lines, print_notes, short_id
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.selection import (
    PROPOSAL_KINDS,
    TYPEABLE_TITLE,
    format_council_argument,
    pick_council,
    pick_operation,
)
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.support.name_matching import find_by_title, is_copied_id
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.schemas import CouncilLine, MotionAnswer
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.endorsements import AskedAnswer, EndorsementAnswer, EndorsementsAnswer

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.seats import Instruct

_ASKABLE_STATES = ("waits", "returned", "lapsed")
_COMMAND_WORDS = ("answer", "ask", "list", "show", "yes", "no", "abstain")


# --- choosing a text -----------------------------------------------------------------------------------


def list_endorsements(client: Client, council: str | None) -> EndorsementsAnswer:
    """Return the texts that wait for the approval of member councils, and the texts that parent councils ask about.

    council: the name or id of a council, or None for all councils on this node.
    """

    lines = client.get("/v1/councils", list[CouncilLine]) if council is None else [pick_council(client, council)]
    answers = [client.get(f"/v1/councils/{line.council}/endorsements", EndorsementsAnswer) for line in lines]
    waiting = [text for part in answers for text in part.waits]
    asked = [text for part in answers for text in part.asked]
    ended = {(text.council, text.subject): text for part in answers for text in part.ended}
    return EndorsementsAnswer(waiting, asked, list(ended.values()))


def _match_texts(texts: Sequence[EndorsementAnswer], query: str) -> list[EndorsementAnswer]:
    """Return the adopted texts that match the search term `query`: words of a title, or the start of an id."""
    wanted = query if is_copied_id(query) else _bare(query)
    return find_by_title(texts, wanted, lambda text: [_bare(text.title)], list_approval_ids)


def fetch_labels(client: Client) -> Callable[[str], str]:
    """Return a function that says how a hint for this computer names a text, its ballot or a council, given the id.

    A terminal gets the title or name if it is unique and safe to paste. Otherwise it is the short id.
    """
    if not is_read_at_terminal():
        return short_id
    pending = list_endorsements(client, None)
    councils = client.get("/v1/councils", list[CouncilLine])
    texts = [*pending.waits, *(row.endorsement for row in pending.asked)]

    def label(id: str) -> str:
        title = next((_bare(text.title) for text in texts if id in (text.subject, text.ballot)), "")
        is_safe = TYPEABLE_TITLE.fullmatch(title) and title.casefold() not in _COMMAND_WORDS and not is_copied_id(title)
        if is_safe and len({(text.council, text.subject) for text in _match_texts(texts, title)}) == 1:
            return f"'{title}'"
        return format_council_argument(councils, id)

    return label


def _match_questions(rows: Sequence[AskedAnswer], query: str) -> list[AskedAnswer]:
    matches = _match_texts([row.endorsement for row in rows], query)
    return [row for row in rows if any(row.endorsement is text for text in matches)]


def _bare(title: str) -> str:
    return collapse_spaces(title.replace("'", " "))


def _get_only_text(matches: Sequence[EndorsementAnswer], query: str) -> EndorsementAnswer:
    """Return the first search result in `matches`. Raise `Refused` if the results are different texts.

    matches: the adopted texts that match the search.
    query: the search term that the user typed, for the error message.
    """
    titles = {text.subject: text.title for text in matches}
    if len(titles) > 1:
        listed = "; ".join(f"{title} ({short_id(id)})" for id, title in titles.items())
        raise Refused("ambiguous", f"{query!r} matches several texts: {listed}. Enter more of the title, or the id.")
    check_named_in_full(query, list_approval_titles(matches[0]), list_approval_ids(matches[0]))
    return matches[0]


def pick_endorsement(client: Client, council: str | None, query: str) -> EndorsementAnswer:
    """Find the adopted text that the user names, and return it with the state of its endorsement by member councils.

    The text may still need their consent, or be in force already.

    query: words of the text's title, or the beginning of its id.
    """

    pending = list_endorsements(client, council)
    matches = _match_texts([*pending.waits, *(row.endorsement for row in pending.asked)], query)
    if matches := matches or _match_texts(pending.ended, query):
        endorsement = _get_only_text(matches, query)
        council_id = endorsement.council
        subject_id = endorsement.ballot or endorsement.subject
    elif is_copied_id(query):
        # The overview names a decision by its ballot or motion, which is in the federation's log whatever `-c` says.
        picked = pick_operation(client, query, None, (*PROPOSAL_KINDS, "ballot.open", "motion.move"))
        council_id = picked.council
        subject_id = picked.id
    else:
        picked = pick_operation(
            client, query, None if council is None else pick_council(client, council).council, PROPOSAL_KINDS
        )
        council_id = picked.council
        subject_id = picked.id
    try:
        return client.get(f"/v1/councils/{council_id}/endorsements/{subject_id}", EndorsementAnswer)
    except Refused as refused:
        if refused.rule != "unknown-endorsement":
            raise
        raise Refused(refused.rule, f"{query!r} does not need an endorsement. To see its state: moot show") from refused


def pick_text_to_ask(client: Client, council: str | None, query: str) -> EndorsementAnswer | AskedAnswer:
    """Find the adopted text that the user wants the member councils to endorse. Raise `Refused` if there is none.

    Return an `EndorsementAnswer` for a text of the user's own council, or an `AskedAnswer` for one from a parent
    council. A text is also returned if the teller has already opened the ballot on it automatically.

    query: words of the text's title, or the beginning of its id.
    """

    pending = list_endorsements(client, council)
    forwarded = _match_questions([row for row in pending.asked if row.passes], query)
    own = _match_texts([text for text in pending.waits if text.above is None], query)
    askable = [text for text in own if text.state in _ASKABLE_STATES]
    if askable:
        return _get_only_text(askable, query)
    if forwarded:
        endorsement = _get_only_text([row.endorsement for row in forwarded], query)
        return next(row for row in forwarded if row.endorsement is endorsement)
    if own and own[0].deadline is not None:
        endorsement = _get_only_text(own, query)
        ballot = client.get(f"/v1/councils/{endorsement.council}/ballots/{endorsement.ballot}", BallotAnswer)
        if ballot.opener.membership is None:
            return endorsement  # the teller has already asked them
        time = "" if endorsement.end is None else f" They can answer {format_end(endorsement)}."
        raise Refused("endorsement-asked", f"The communes have already been asked about {endorsement.title}.{time}")
    if ended := _match_texts(pending.ended, query):
        again = "" if ended[0].state == "in force" else " To ask again, the delegates have to decide it again."
        raise Refused("endorsement-none", f"{ended[0].title} {use_page_terms(ended[0].words)}.{again}")
    raise Refused(
        "endorsement-none", f"Nothing called {query!r} is waiting for endorsement. To see what is: moot endorse"
    )


def pick_text_to_answer(client: Client, caller: CommandContext, council: str | None, query: str) -> AskedAnswer:
    """Return a parent council's request that the user's own council approve a text. Raise `Refused` if there is none.

    council: the name or id of the user's council, or None to find it automatically.
    query: words from the text's title, or the start of its id.
    """

    matches = _match_questions(list_endorsements(client, find_own_council(client, caller, council)).asked, query)
    if not matches:
        raise Refused(
            "endorsement-none",
            f"No federation is asking your council about {query!r} now. To see what is waiting: moot endorse",
        )
    _get_only_text([row.endorsement for row in matches], query)
    if len(matches) > 1:
        names = ", ".join(row.council_name for row in matches)
        raise Refused("council-several", f"Several councils here are asked about that: {names}. Name one with -c NAME.")
    return matches[0]


# --- answering for one's own council --------------------------------------------------------------------


def answer_parent_council(caller: CommandContext, row: AskedAnswer, answer: str, params: dict[str, Any]) -> None:
    """Propose to the members of one's own council how it answers a question of its parent council.

    row: the question.
    answer: `yes`, `no` or `abstain`.
    params: the values of the options `why`, `vote`, `within`, `deadline`, `wait` and `seconds`.
    """
    from folkmoot.client.parent_motions import build_endorsement

    effect = build_endorsement(row.endorsement, answer, params["why"] or "")
    endorsement = row.endorsement
    reason = effect.why
    check_wording(endorsement, effect.data())
    signer = unlock_signer(caller, row.council)
    check_named_change(signer, effect_data(effect.data()))
    if not caller.as_json:
        print_lines(
            f"{clean_text(endorsement.asker)} asks for an answer{format_answer_time(row.answer_time or endorsement)}: should {clean_text(endorsement.title)} come into force?"
        )
        print_notes(explain_answers(endorsement))
    if is_at_terminal(caller) or (endorsement.kind != "adopt" and not caller.as_json):
        whole = signer.client.get(
            f"/v1/councils/{endorsement.council}/endorsements/{endorsement.ballot}", EndorsementAnswer
        )
        lines = fetch_changes(signer.client, endorsement.council, [endorsement.subject] if endorsement.proposal else [])
        print_notes([*lines, indent(whole.text), *list_relay_notes(whole)] if whole.text else lines)
        confirm_missing(signer, lines)
    if not caller.as_json:
        item = fetch_answerable(signer.client, row.council, endorsement.ballot or "")
        print_notes(describe_deciding_votes(item, row.council))
    is_by_ballot = params["within"] is not None or params["deadline"] is not None
    force = (
        {} if is_by_ballot else summarize_force(signer, endorsement.ballot or "") | summarize_implied(signer, effect)
    )
    question = f"Should {endorsement.title} come into force?"
    signer.show_summary({"Question": question, "Answer": answer, **force})
    params = {**params, "reason": reason or None}
    if is_by_ballot:
        because = f", because: {reason}" if reason else ""
        title = f"{endorsement.asker} asks whether we endorse {endorsement.title}: shall we say {answer}{because}?"
        return put_to_ballot(signer, title, effect.data(), params)
    if params["vote"]:
        _vote_for_answer(signer, effect, answer)
    else:
        _note_missing_votes(signer, effect, answer)
    if is_read_at_terminal():
        # The node's phrases quote the title of the federation's ballot, which this member has not seen.
        params["wording"] = {
            "words": f"answer {answer} to “{question}” in {endorsement.council_name}",
            "done": f"our answer to “{question}” in {endorsement.council_name} is: {answer}",
        }
    motion = instruct_seat(
        signer, effect, answer, params, f"The answer is sent to {clean_text(endorsement.council_name)} automatically."
    )
    if (
        is_read_at_terminal()
        and signer.client.get(f"{signer.path}/motions/{motion}", MotionAnswer).state == "effective"
    ):
        show_end_after_answer(signer.client, row)
    return None


def _vote_for_answer(signer: Signer, effect: "Instruct", answer: str) -> None:
    """Show and sign the votes that go with an answer, and report them on standard error."""
    from folkmoot.client.answer_votes import plan_votes, sign_votes

    plan = plan_votes(signer, effect)
    for id in plan.ballots:
        ballot = signer.client.get(f"{signer.path}/ballots/{id}", BallotAnswer)
        signer.show_summary({"Also a vote in": " ".join(filter(None, (ballot.title, ballot.text)))})
    if plan.opening is not None:
        signer.show_summary({"Also a vote in": "a new ballot on whether your council says yes"})
    ballots = sign_votes(signer, plan, answer)
    notes = [
        f"Your answer is also a vote, in which fewer members can decide: moot ballot show {short_id(id)}"
        for id in ballots
    ]
    print_notes(notes or ["No new vote was cast: none is needed for this answer, or none is possible now."])


def _note_missing_votes(signer: Signer, effect: "Instruct", answer: str) -> None:
    """Name on standard error the open ballots that would decide without this answer."""
    from folkmoot.client.answer_votes import plan_votes

    try:
        ballots = plan_votes(signer, effect).ballots
    except Refused:  # The node offers no vote for this answer, as when the question has ended.
        return
    for id in ballots:
        command = suggest_answer(f"moot ballot cast {short_id(id)} {answer}", id, answer)
        print_notes(f"Your council is voting on this, and your answer is not a vote. To vote: {command}")
