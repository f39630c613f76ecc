"""Helpers for `moot review`: find the text or question that the user means, validate their input, and print reviews.

In a review, one council asks questions about a text that another council has adopted, before it comes into force.
"""

from collections.abc import Sequence
from typing import Any

from folkmoot.cli.actions.discussion.proposals import get_current
from folkmoot.cli.actions.federation.seats import get_seats, pick_parent
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.actions.wait_for_effect import wait_until
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, format_deadline, print_lines, separate_groups, start_group
from folkmoot.cli.terminal.full_names import check_named_in_full, find_named
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.selection import PROPOSAL_KINDS, pick_council, pick_operation
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.formats.parsing.durations import format_duration
from folkmoot.support.name_matching import normalized_name
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.schemas import CouncilLine, MemberAnswer, ProposalAnswer, Resolved
from folkmoot.views.schemas.reviews import ReviewAnswer, ReviewQuestion, SecondReading
from folkmoot.views.schemas.seats import ParentAnswer
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.ids import parse_operation_id as parse_operation

_LONGEST = 280
_MIN_ID_DIGITS = 8
"""The number of hex digits that is enough to name a question."""


def list_reviews(
    client: Client, council: str | None, open_questions: int = 0, seconds: float | None = None
) -> list[ReviewAnswer]:
    """Return the reviews in which a council takes part, as the reviewer or as the author of the text, each text once.

    council: its id, or None for all councils on this computer.
    open_questions: the number of open questions to wait for.
    seconds: the longest time to wait.
    """

    def poll() -> list[ReviewAnswer] | None:
        reviews = _fetch_reviews(client, council)
        count = sum(1 for review in reviews for question in review.questions if question.state == "open")
        return reviews if count >= open_questions else None

    return wait_until(client, None, poll, seconds, f"fewer than {open_questions} questions are open")


def _fetch_reviews(client: Client, council: str | None) -> list[ReviewAnswer]:

    lines = client.get("/v1/councils", list[CouncilLine]) if council is None else [pick_council(client, council)]
    reviews = [
        review for line in lines for review in client.get(f"/v1/councils/{line.council}/reviews", list[ReviewAnswer])
    ]
    return list({(review.council, review.subject): review for review in reviews}.values())


def parse_review_text(text: str, label: str) -> str:
    """Collapse the whitespace in a question, answer or reason typed for one council's review of another's text.

    Return it on one line, as it is stored. Raise `Refused` if it is empty or too long.

    label: the type of text, for the error message, such as `the question`.
    """
    collapsed = collapse_spaces(text)
    if not 0 < len(collapsed) <= _LONGEST:
        raise Refused(
            "review-words", f"Write {label} in 1 to {_LONGEST} characters. It stays in the logs of both councils."
        )
    return collapsed


def resolve_reviewer(
    client: Client, terms: dict[str, dict[str, Any]], council: str | None = None
) -> dict[str, dict[str, Any]]:
    """Return `terms` with the name of the charter's reviewer (a council that reviews adopted texts) replaced by its id.

    terms: the sections of a charter that the command's options set.
    council: the id of the council whose charter it is, as text, or None for a new council.
    """
    query = terms.get("check", {}).get("council")
    if query is None:
        return terms
    known = {line.council: line.name for line in client.get("/v1/councils", list[CouncilLine])}
    if council is not None:
        known |= {seat.council: seat.name for seat in get_seats(client, council).seats}
        del known[council]
    matches = find_named(list(known), query, lambda id: [known[id]], lambda id: [id])
    try:
        matches = matches or [format_operation_id(parse_operation_id(query))]
    except Malformed as fault:
        raise Refused(
            "council-unknown",
            f"No council called {query!r} is known here. Enter its id, which 'moot council show --details' prints on a computer of that council.",
        ) from fault
    if len(matches) > 1:
        choices = "; ".join(f"{known[id]} ({id})" for id in matches)
        raise Refused("ambiguous", f"{query!r} matches several councils: {choices}. Enter its id.")
    return {**terms, "check": {**terms["check"], "council": matches[0]}}


def find_reviewing_council(client: Client, caller: CommandContext, query: str | None) -> str | None:
    """Return the council on whose behalf the user reviews another council's texts.

    That is `query` if it is set. Otherwise it is the id of the user's only council that reviews another one, or None if
    there is no such council, or several.
    """

    if query is not None:
        return query
    keystore = caller.keystore()
    person = keystore.person(keystore.pick_name(caller.name)).person
    councils = []
    for line in client.get("/v1/councils", list[CouncilLine]):
        if not any(parent.reviews for parent in get_seats(client, line.council).parents):
            continue
        roll = client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer])
        if any(member.person == person for member in roll):
            councils.append(line.council)
    return councils[0] if len(councils) == 1 else None


def pick_reviewed_council(signer: Signer, query: str | None) -> ParentAnswer:
    """Return the parent council whose texts the signer's council reviews.

    query: its name or id. None selects the only such council, and raises `Refused` if there are none or several.
    """

    answer = get_seats(signer.client, signer.council.council)
    reviewed = [parent for parent in answer.parents if parent.reviews]
    name = signer.council.name
    if query is not None:
        parent = pick_parent(answer, query)
        if not parent.reviews:
            raise Refused("review-none", f"The charter of {parent.name} does not name {name} as its reviewer.")
        return parent
    unavailable = [parent.name for parent in answer.parents if not parent.here]
    if not reviewed and unavailable:
        raise Refused(
            "parent-log", f"The log of {unavailable[0]} is not on this computer yet, so its texts are not known here."
        )
    if not reviewed:
        raise Refused(
            "review-none",
            f"{name} does not review another council. A federation can choose it as its reviewer with 'moot motion charter --reviewer COUNCIL'.",
        )
    if len(reviewed) > 1:
        listed = ", ".join(parent.name for parent in reviewed)
        raise Refused("review-several", f"{name} reviews several councils: {listed}. Choose one with --parent.")
    return reviewed[0]


def find_subject(signer: Signer, parent: ParentAnswer, query: str) -> tuple[bytes, ReviewAnswer | None]:
    """Find the parent council's text that the user wants to review, and return `(its id, its review so far)`.

    The review is None if no question has been asked yet. Raise `Refused` if the text is already in force.

    query: a proposal's title, the id of a proposal or version, or `charter` for the parent council's pending new
        charter.
    """
    reviews = signer.client.get(f"{signer.path}/reviews", list[ReviewAnswer])
    parent_reviews = [review for review in reviews if review.council == parent.council]
    if normalized_name(query) == "charter":
        charters = [review for review in parent_reviews if review.proposal is None and review.state != "in force"]
        if not charters:
            raise Refused("review-subject", f"No new charter is waiting in {parent.name}.")
        return bytes.fromhex(charters[0].subject), charters[0]
    picked = pick_operation(signer.client, query, parent.council, PROPOSAL_KINDS)
    version = picked.id
    proposal = signer.client.get(f"/v1/councils/{parent.council}/proposals/{version}", ProposalAnswer)
    if version == proposal.proposal:
        version = get_current(proposal).base
    match = next((review for review in parent_reviews if review.subject == version), None)
    if match is not None and match.state == "in force":
        raise Refused(
            "review-late",
            f"{_capitalize(match.words)} is already in force in {parent.name}, so it can no longer be reviewed.",
        )
    return parse_operation(version), match


def check_text_named(client: Client, review: ReviewAnswer, about: str) -> None:
    """Raise `Refused` if a script's `--about` is only a part of the reviewed text's title."""
    titles: list[str | None] = ["charter"]
    if review.proposal is not None:
        titles = [one.title for one in client.get("/v1/resolve", list[Resolved], what=review.subject)]
    check_named_in_full(about, [review.words, *titles])


def find_question(
    reviews: Sequence[ReviewAnswer], query: str, about: str | None = None
) -> tuple[ReviewAnswer, ReviewQuestion]:
    """Return `(review, question)` for the unanswered question about a reviewed text that the user means.

    If several questions about the same text have the same wording, the first one is returned.

    reviews: the reviews to search.
    query: a part of the question as it is shown, or the beginning of its id in hex.
    about: words from the description of the reviewed text, to narrow the search.
    """

    needle = normalized_name(query)
    subject = normalized_name(about or "")
    candidates = [
        (review, question)
        for review in reviews
        if subject in normalized_name(review.words)
        for question in review.questions
        if question.state == "open"
    ]
    if not candidates:
        raise Refused("review-question", "There are no open questions here. To see what was asked: moot review list")
    matches = [pair for pair in candidates if normalized_name(pair[1].text) == needle]
    matches = matches or [pair for pair in candidates if normalized_name(pair[1].text).startswith(needle)]
    matches = matches or [pair for pair in candidates if needle in normalized_name(pair[1].text)]
    matches = matches or [
        pair for pair in candidates if len(needle) >= _MIN_ID_DIGITS and pair[1].question.startswith(needle)
    ]
    if len({(review.subject, normalized_name(question.text)) for review, question in matches}) != 1:
        listed = "; ".join(
            f"'{clean_text(question.text)}' about {clean_text(review.words)}"
            for review, question in (matches or candidates)[:5]
        )
        problem = "matches several questions" if matches else "is not an open question"
        raise Refused(
            "review-question",
            f"{query!r} {problem}. Enter the beginning of the question, and name the text with --about. The open questions are: {listed}.",
        )
    check_named_in_full(query, [matches[0][1].text], [matches[0][1].question])
    return matches[0]


# --- showing ------------------------------------------------------------------------------------------


def show_reviews(reviews: Sequence[ReviewAnswer]) -> None:
    """Print the questions that councils have asked about each other's texts, grouped by council.

    reviews: the reviews to print, one for each text.
    """

    for group in separate_groups(reviews, lambda review: (review.council, review.reviewer)):
        prefix = start_group(
            f"{clean_text(group[0].reviewer_name)} reviews what {clean_text(group[0].council_name)} adopts:"
        )
        for review in group:
            print_lines(f"{prefix}{_capitalize(clean_text(review.words))}: {_describe_state(review)}")
            for line in describe_review(review):
                print_lines(f"    {line}")
        _suggest_commands(group)


def _suggest_commands(reviews: Sequence[ReviewAnswer]) -> None:
    """Print hints on the `moot review` commands that can be used next: `answer`, `ask` and `reread`.

    reviews: one council's reviews of another council's texts, each with the questions asked so far.
    """

    if any(question.state == "open" for review in reviews for question in review.questions):
        print_lines(f"  To answer, in {clean_text(reviews[0].council_name)}: moot review answer QUESTION ANSWER")
    if any(review.state != "in force" for review in reviews):
        print_lines(f"  To ask, in {clean_text(reviews[0].reviewer_name)}: moot review ask TEXT QUESTION")
    if any(review.again is None and review.state != "in force" for review in reviews):
        print_lines("  To ask for a second reading of a text, once: moot review reread TEXT --why REASON")


def _capitalize(text: str) -> str:
    return text[:1].upper() + text[1:]


def _describe_state(review: ReviewAnswer) -> str:
    return {
        "proposed": "not adopted yet",
        "waiting": use_page_terms("adopted, and waiting for the member councils to endorse it"),
        "returned": use_page_terms("not endorsed by the member councils"),
        "endorsed": "endorsed, and waiting for answers to the questions",
        "in force": "in force",
    }[review.state]


def describe_review(review: ReviewAnswer | None) -> list[str]:
    """Return lines with the questions that the reviewing council asked about a text, and the answers.

    They also say whether it asked for a second reading. The list is empty if there is no review.
    """

    if review is None:
        return []
    state_labels = {
        "open": f"{clean_text(review.council_name)} has not answered yet",
        "coming": "is on its way there",
        "void": "came too late, or exceeded the limit on questions, so it does not count",
    }
    lines = []
    for question in review.questions:
        lines.append(f"{clean_text(review.reviewer_name)} asked: {clean_text(question.text)}")
        lines.append(
            f"  answered: {clean_text(question.answer)}"
            if question.answer is not None
            else f"  {state_labels[question.state]}"
        )
    if review.again is not None:
        lines += _describe_second_reading(review, review.again)
    return lines


def _describe_second_reading(review: ReviewAnswer, reading: SecondReading) -> list[str]:

    reason = f"{clean_text(review.reviewer_name)} asked for a second reading" + (
        f": {clean_text(reading.why)}" if reading.why else ""
    )
    if reading.epoch is None:
        return [reason, "  this is on its way there"]
    if review.state == "in force":
        return [reason]
    if reading.until is None:
        time = f", and then have at least {format_duration(review.time)}" if review.time else ""
        return [reason, use_page_terms(f"  the member councils have to be asked again{time}")]
    return [reason, f"  the second reading ends on {format_deadline(reading.until)}"]
