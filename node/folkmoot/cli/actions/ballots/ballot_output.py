"""Print a list of ballots, or one ballot with its question, votes and result."""

import sys
from collections.abc import Sequence
from typing import NamedTuple

from folkmoot.cli.actions.ballots.ballot_phrases import (
    describe_classes,
    describe_no_effect,
    describe_pledge_needs,
    format_options,
    format_status,
)
from folkmoot.cli.actions.ballots.strongly_affected import show_affected_by_ballot
from folkmoot.cli.actions.discussion.comment_output import show_comments
from folkmoot.cli.actions.discussion.version_output import fetch_changes
from folkmoot.cli.actions.federation.asked import show_arguments
from folkmoot.cli.actions.federation.delegate_output import show_ballot_instructions
from folkmoot.cli.actions.federation.endorsement_output import show_endorsing_councils
from folkmoot.cli.actions.federation.head_counts import show_head_rows
from folkmoot.cli.actions.federation.post_output import show_post_result
from folkmoot.cli.actions.federation.reviews import describe_review
from folkmoot.cli.actions.wait_for_effect import suggest_endorsement_step
from folkmoot.cli.terminal.advice import make_pasteable, name_council
from folkmoot.cli.terminal.effect_rows import print_rows
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    format_end,
    format_time,
    indent,
    now_ms,
    one_line,
    pluralize,
    print_columns,
    print_lines,
    short_id,
)
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.reader_language import table_reader, terminal_language
from folkmoot.client import Client
from folkmoot.formats.parsing.pledges import restore_question
from folkmoot.support.system.shell import quote_argument
from folkmoot.support.text_width import measure_width, pad_text
from folkmoot.views.messages.ballots.assembly_declines import ASSEMBLY_DECLINES
from folkmoot.views.messages.ballots.ballot_outcomes import describe_turnout, is_unconfirmed_lot
from folkmoot.views.messages.ballots.ballot_status import (
    describe_ballot_status,
    describe_exposure,
    describe_vote_status,
    shorten_ballot_status,
)
from folkmoot.views.messages.ballots.elections import describe_dropped_winners
from folkmoot.views.messages.federation.delegate_wording import name_voter
from folkmoot.views.messages.reader_context import Reader, capitalize
from folkmoot.views.schemas import CommentAnswer
from folkmoot.views.schemas.ballots import BallotAnswer, BallotLine, BallotTeller, PinnedText, ResultAnswer, VoterAnswer
from folkmoot_protocol.ids import format_operation_id

_COLUMN_WIDTH = 30


class BallotHints(NamedTuple):
    """What a reader can do about a ballot. line: how she answers it, if she can. is_voter: whether it asks her."""

    line: str | None = None
    is_voter: bool = False


def show_ballots(lines: list[BallotLine], *, off: bool = False, parents: Sequence[tuple[BallotLine, str]] = ()) -> None:
    """Print one line for each ballot: its id, title, deadline and status.

    parents: the ballots of common councils, each with that council's name. They come last.
    off: whether too few tellers can be reached. The status of an ended ballot then asks to switch them on.
    """
    place, title_length = ("", 72) if sys.stdout.isatty() else ("in the common council ", 40)
    rows = []
    for line, parent in [*((line, None) for line in lines), *parents]:
        title = one_line(line.title or "(no title)", title_length)
        if line.committee is not None:
            title += f" ({one_line(line.committee, 20)})"
        state = clean_text(_describe_listed_state(line, off=off and parent is None))
        where = "" if parent is None else f"{place}{clean_text(parent)}"
        rows.append([short_id(line.ballot), title, format_deadline(line.end), state, where])
    print_columns(rows, ("id", "question", "deadline", "state", "where"))


def _describe_listed_state(line: BallotLine, *, off: bool) -> str:
    """Return a ballot's status for a list. At a terminal, the usual ones are short, and do not repeat the deadline."""
    reader = table_reader()
    state = describe_ballot_status(line, reader, off=off)
    return shorten_ballot_status(state, line, reader.language) if sys.stdout.isatty() else str(state)


def show_ballot(
    answer: BallotAnswer,
    reader: Reader,
    hints: BallotHints,
    details: bool = False,
    *,
    off: bool = False,
    changes: Sequence[str] = (),
) -> None:
    """Show a ballot: the question, who is asked, the state of every vote, and the result.

    details: whether to show technical facts too.
    off: whether too few tellers can be reached. The status of an ended ballot then asks to switch them on.
    changes: the result of `fetch_ballot_changes`.
    """

    print_lines(one_line(answer.title or "(title missing)", 200))
    if details:
        print_lines(f"  {answer.ballot}")
    print_lines([f"  a vote in {one_line(answer.federation, 80)}"] if answer.federation else [])
    print_lines(f"  opened by {clean_text(answer.opener.name)}, {format_time(answer.time)}")
    print_lines(f"  {line}" for line in changes)
    if answer.text:
        print_lines(indent(answer.text), hang=0)
    if answer.committee is not None:
        print_lines(f"  only for the committee '{one_line(answer.committee)}', which may decide on:")
        print_lines(indent(answer.remit or ""), hang=0)
    if answer.takes_votes:
        show_ballot_texts(answer)
    else:
        print_lines([f"  on {_name_text(text)}, version {text.version}" for text in answer.texts])
    for line in [] if answer.endorsement is None else describe_review(answer.endorsement.review):
        print_lines(f"  {line}")
    for number, option in enumerate(format_options(answer), 1):
        print_lines(f"  {number:>3}. {option}")
    print_lines(f"  counted: {clean_text('; '.join(answer.question.terms))}")
    for line in describe_pledge_needs(answer, reader):
        print_lines(f"  {line}")
    if answer.effect_words:
        title = answer.effect_title if sys.stdout.isatty() else None
        when = "if it passes" if answer.question.answers else "afterwards"
        print_lines(f"  {when}: {clean_text(title or answer.effect_words)}")
        print_rows(answer.effect_rows if title else ())
    for line in [*describe_classes(answer), *map(clean_text, [*answer.warnings, *answer.notes, *answer.needs])]:
        print_lines(f"  {line}")
    if answer.is_undecided and (exposure := describe_exposure(answer, reader.language)):
        print_lines(f"  {exposure}")
    elif answer.hidden:
        print_lines(
            f"  Until the end, only the counting {'computers' if len(answer.tellers) > 1 else 'computer'} can see the votes."
        )
    print_lines(f"  {_describe_period(answer)}{_describe_voters(answer)}")
    if answer.early is True and answer.phase == "open" and not answer.all_answered:
        print_lines("  If everyone has voted, it ends early, ten minutes after the last vote.")
    if details:
        _show_tellers(answer)
    print_lines("")
    state = describe_ballot_status(answer, reader, off=off)
    print_lines(clean_text(str(state)))
    if details:
        print_lines(f"  {capitalize(format_status(answer))}.")
    if answer.withdrawn is not None and answer.takes_votes:
        print_lines(f"{clean_text(answer.withdrawn)}. To agree: moot ballot withdraw {short_id(answer.ballot)}")
    if answer.doubt is not None:
        print_lines(f"Warning: {answer.doubt}")
    show_affected_by_ballot(answer, reader, is_voter=hints.is_voter)
    if answer.result is not None:
        _show_result(answer.result, answer)
        if answer.brief is not None and answer.brief.repeat:
            print_lines(name_council("As the chair, open the item again on the assembly's page: moot hall"))
    elif hints.line is not None:
        print_lines(make_pasteable(hints.line))
    print_lines("")
    if answer.endorsement is not None:
        show_endorsing_councils(answer.endorsement)
    elif not answer.drawn:
        print_columns(
            [_format_vote(vote, answer, details) for vote in answer.votes], ("voter", "weight", "answer", "state")
        )
        for vote in answer.votes:
            for remark in [] if vote.seat is None else vote.seat.words[1:]:
                print_lines(f"{clean_text(vote.voter.name)}: {clean_text(remark)}.")
    for proof in answer.equivocations:
        print_lines(f"Warning: {clean_text(proof.words)} ({', '.join(short_id(id) for id in proof.operations)}).")


def _describe_period(answer: BallotAnswer) -> str:
    """Say until when a ballot takes or took votes, as the start of a line. Empty if it stopped before its deadline."""
    if answer.takes_votes:
        return f"{'Open: ' if answer.phase == 'open' else ''}{format_end(answer)}; "
    return f"until {format_deadline(answer.end)} (over); " if answer.end <= now_ms() else ""


def show_ballot_comments(client: Client, answer: BallotAnswer) -> None:
    """Print the discussion under a ballot, after our instruction and the arguments from the communes."""
    show_ballot_instructions(client, answer)
    show_arguments(client, answer.council, answer.ballot)
    show_comments(client.get(f"/v1/councils/{answer.council}/comments/{answer.ballot}", list[CommentAnswer]))


def fetch_ballot_changes(client: Client, answer: BallotAnswer) -> list[str]:
    """Return what the texts of a running ballot would change."""
    ids = [*(text.version for text in answer.texts), answer.ballot] if answer.takes_votes else []
    return fetch_changes(client, answer.council, ids)


def show_ballot_texts(answer: BallotAnswer) -> None:
    """Print the full text of each proposal that a ballot is about, since voters may not have read it yet."""
    for proposal in answer.texts:
        print_lines(f"  on {_name_text(proposal)}{':' if proposal.text else ''}")
        if proposal.text:
            print_lines(indent(proposal.text), hang=0)


def _name_text(text: PinnedText) -> str:
    return f"“{one_line(text.title, 200)}” by {clean_text(text.author.name)}"


def _describe_voters(answer: BallotAnswer) -> str:
    if answer.endorsement is not None:
        asked = pluralize(answer.people, "council is", "councils are")
        return f"{asked} asked, and their answers are weighted by their number of people"
    if answer.drawn:
        return "no one votes, lots are drawn"
    weights = ", with different weights" if answer.weighted else ""
    voters = pluralize(answer.people, name_voter(answer.federation))
    if answer.needed_turnout:
        return f"{voters} can vote{weights}; needed: at least {answer.needed_turnout}"
    needed = pluralize(answer.quorum_needed, "has to", "have to")
    return f"{voters} can vote{weights}; at least {needed} ({answer.quorum})"


def _show_tellers(answer: BallotAnswer) -> None:
    count = len(answer.tellers)
    if count == 1:
        (only,) = answer.tellers
        print_lines(f"  one counting computer, {_describe_teller_node(only)}: {only.answer}{_format_reason(only.why)}")
        return
    print_lines(f"  {count} counting computers, {answer.needed} of them have to agree:")
    for teller in answer.tellers:
        line = f"    {_describe_teller_node(teller)}: {teller.answer}{_format_reason(teller.why)}"
        if teller.signed:
            line += ", signed the result"
        elif teller.closed:
            line += ", closed"
        if teller.two_faced:
            line += ", CONTRADICTED ITSELF"
        print_lines(line)


def _describe_teller_node(teller: BallotTeller) -> str:
    """Name the node on which a teller (vote counter) runs: `this node`, `Ana's node`, or else by an id or key."""
    if teller.here:
        return "this node"
    if teller.name is not None:
        return f"{clean_text(teller.name)}'s node"
    return f"node {teller.peer}" if teller.peer else teller.key


def _format_reason(reason: str | None) -> str:
    return f" ({clean_text(ASSEMBLY_DECLINES.get(reason, reason))})" if reason else ""


def _format_vote(vote: VoterAnswer, answer: BallotAnswer, details: bool) -> list[str]:
    weight = f"x {vote.weight}" if answer.weighted else ""
    if vote.in_class is not None:
        weight = f"{one_line(vote.in_class, 20)}  {weight}".rstrip()
    if vote.seat is not None:
        return [
            clean_text(vote.voter.name),
            weight,
            "shared" if vote.seat.shared else one_line(vote.seat.vote or "-", 40),
            clean_text(vote.seat.words[0]),
        ]
    cast = vote.cast
    if cast is None:
        return [clean_text(vote.voter.name), weight, "-", ""]
    placeholder = "(secret)" if answer.secret else "(hidden)"
    choice = placeholder if cast.words is None else one_line(cast.words, 40)
    if cast.revision == 1:
        choice += " (revised)"
    elif cast.revision:
        choice += f" (revised {cast.revision} times)"
    if cast.paper is not None:
        choice += f", on paper with {clean_text(cast.paper.name)}"
    if cast.proxy is not None:
        choice += f", through {clean_text(cast.proxy.name)}"
    reason = f': "{one_line(cast.reason, 60)}"' if cast.reason else ""
    vote_status = clean_text(
        cast.stands if details or vote.last is None else describe_vote_status(cast, vote.last, terminal_language())
    )
    return [clean_text(vote.voter.name), weight, choice, vote_status + reason]


def _show_result(result: ResultAnswer, answer: BallotAnswer) -> None:
    if not answer.drawn and result.outcome != "lapsed" and (answer.brief is None or answer.brief.withdrawn is None):
        turnout = f"{result.voted} of {result.people} voted."
        print_lines(f"  {turnout if answer.brief is None else describe_turnout(answer.brief, terminal_language())}")
    if result.heads:
        show_head_rows(result.heads)
    bars = format_result_bars(answer)
    if bars and answer.brief is not None and answer.brief.by_weight:
        print_lines("  By weight:")
    for name, figure, bar in bars:
        print_lines(f"  {name}  {figure}  {bar}".rstrip())
    # The first sentence already gives the figures of the bars.
    explanation = result.explanation[1:] if bars else result.explanation
    if result.beyond_recall or result.result is None:  # These sentences name winners.
        for line in [*explanation, *result.ties, *(f"{group.words}." for group in result.classes)]:
            print_lines(f"  {clean_text(line)}")
    if result.dropped:
        print_lines(f"  {clean_text(describe_dropped_winners(result.dropped, terminal_language()))}")
    if result.equal_words and not (result.heads and result.heads.total.answer):  # The headline has these figures.
        print_lines(f"  {clean_text(result.equal_words)}")
    if answer.post_result is not None:
        show_post_result(answer.post_result)
    if result.effect:
        print_lines(f"  {capitalize(use_page_terms(clean_text(result.effect)))}.")
        if result.endorses is not None:
            print_lines(f"  {suggest_endorsement_step(result.endorses)}")
    elif command := _format_confirming_command(answer, result):
        print_lines(f"To ask the others to confirm the lot: {command}")
    elif result.lapsed:
        print_lines(f"  Without effect: {clean_text(result.lapsed)}.")
    elif result.vain is not None:
        print_lines(f"  {describe_no_effect(result)}")
    elif answer.effect_words and result.adopted and not result.beyond_recall:
        print_lines(f"  If the counting computer confirms it: {clean_text(answer.effect_words)}.")


def _format_confirming_command(answer: BallotAnswer, result: ResultAnswer) -> str:
    """Return the command that proposes the winners of a refused lot for their office. Empty for other results."""
    effect = answer.effect or {}
    if answer.brief is None or not is_unconfirmed_lot(answer.brief) or result.result is None or "office" not in effect:
        return ""
    # Names can be ambiguous.
    drawn = (effect["candidates"][one] for one in result.result["elected"])
    winners = [short_id(format_operation_id(bytes.fromhex(one))) for one in drawn if one is not None]
    return " ".join(map(quote_argument, ["moot", "motion", "office", one_line(effect["office"], 200), *winners]))


def format_result_bars(answer: BallotAnswer) -> list[tuple[str, str, str]]:
    """Return a ballot's result as the rows of a text bar chart: `(answer or option, its tally, bar of blocks)`.

    The first two columns are padded to align. Empty if there is no result.
    """
    from folkmoot.formats.documents.result_explanation import list_bars

    result = answer.result
    if result is None or result.result is None:
        return []
    rows = list_bars(restore_question(answer.question), result.result)
    name_width = max((measure_width(one_line(row.name, _COLUMN_WIDTH)) for row in rows), default=0)
    figure_width = max((len(row.figure) for row in rows), default=0)
    return [
        (
            pad_text(one_line(row.name, _COLUMN_WIDTH), name_width),
            row.figure.rjust(figure_width),
            "█" * round(row.share * _COLUMN_WIDTH),
        )
        for row in rows
    ]
