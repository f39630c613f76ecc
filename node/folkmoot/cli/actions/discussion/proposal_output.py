"""Print a proposal: its text, then other versions and suggestions under the names of their authors."""

from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from folkmoot.cli.actions.ballots.strongly_affected import show_strongly_affected
from folkmoot.cli.actions.discussion.comment_output import describe_hiding, show_comments
from folkmoot.cli.actions.discussion.proposals import find_latest_version, get_current, get_title, is_in_text
from folkmoot.cli.actions.discussion.running_votes import describe_other_votes
from folkmoot.cli.actions.discussion.version_output import (
    describe_author,
    format_assent_command,
    format_suggested_changes,
    format_text,
    format_text_changes,
    format_title_change,
    format_version_changes,
)
from folkmoot.cli.actions.federation.question_progress import UpwardCourse, show_upward_course
from folkmoot.cli.actions.federation.reviews import describe_review
from folkmoot.cli.actions.output import describe_motion_details
from folkmoot.cli.terminal.advice import is_read_at_terminal, print_advice
from folkmoot.cli.terminal.formatting import clean_text, format_time, indent, one_line, pluralize, print_lines, short_id
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.formats.texts.changes import format_changes
from folkmoot.support.system.shell import quote_argument
from folkmoot.views.messages.discussion.proposal_status import describe_proposal_status
from folkmoot.views.messages.federation.delegate_wording import name_those_asked
from folkmoot.views.messages.motions.assignments import describe_assignment
from folkmoot.views.messages.motions.motion_status import describe_motion_status
from folkmoot.views.messages.reader_context import Reader, capitalize
from folkmoot.views.schemas import ProposalAnswer, VersionAnswer
from folkmoot.views.schemas.proposals import HandoverAnswer, SuggestionAnswer

_MAX_ALTERNATIVES: Final = 3
_MAX_SUGGESTIONS: Final = 10
"""The most alternatives and suggestions that are printed without `--all`."""


class ProposalView(NamedTuple):
    """The options with which a proposal is printed.

    label: the name for the proposal in suggested commands.
    requested: the id that was asked for. If it is a later version, that is printed in full.
    everything, details, numbered: the values of `--all`, `--details` and `--lines`.
    changes: the lines that precede the text.
    can_agree: whether someone at this computer can act in the council.
    upward: what has become of the versions that were sent to a council above.
    """

    label: str
    requested: str
    everything: bool
    details: bool
    numbered: bool
    changes: Sequence[str] = ()
    can_agree: bool = False
    upward: Sequence[UpwardCourse] = ()


def show_proposal(answer: ProposalAnswer, reader: Reader, view: ProposalView) -> None:
    """Print a proposal: its state, text, alternatives, suggestions, motions and comments."""
    text = answer.get_text()
    _show_state(answer, reader, view)
    print_lines(["", *view.changes] if view.changes else [])
    print_lines(["", _format_byline(answer, text, view.details), *_format_note(text.note)])
    print_lines(format_text(text, numbered=view.numbered), hang=4 if view.numbered else 0)
    is_asked = view.can_agree and text.text is not None and reader.me not in text.agree
    if (is_asked or len(answer.versions) > 1) and answer.state == "open" and get_current(answer).why == "proposed":
        print_lines(_format_hint(answer, text, reader, view))
    _show_other_versions(answer, reader, view)
    _show_amendments(answer, view)
    _show_suggestions(answer, view)
    for summary in answer.summaries[-1:]:
        print_lines("")
        print_lines(
            f"For and against, summed up by {clean_text(summary.author.name)}, {format_time(summary.time)}  {short_id(summary.summary)}"
        )
        print_lines(indent(summary.text or "(text missing)"), hang=0)
    is_offered = answer.state == "open" and (view.can_agree or not is_read_at_terminal())
    show_strongly_affected(answer.touched, reader, view.label if is_offered else None)
    for motion in answer.motions if view.details else ():
        print_lines("")
        print_lines(f"To {clean_text(motion.words)}  {short_id(motion.motion)}")
        print_lines(f"  {clean_text(str(describe_motion_status(motion, reader)))}")
        print_lines(f"  {describe_motion_details(motion)}")
    subjects = {one.version: f"version {one.number}" for one in answer.versions if one is not text}
    subjects |= {one.suggestion: f"the suggestion {short_id(one.suggestion)}" for one in answer.suggestions}
    show_comments(answer.comments, subjects)


def _is_draft(answer: ProposalAnswer) -> bool:
    return answer.standing is not None and answer.standing.draft


def _show_state(answer: ProposalAnswer, reader: Reader, view: ProposalView) -> None:
    print_lines(f"{one_line(answer.title or '(title missing)', 200)}")
    if view.details:
        print_lines(f"  {answer.proposal}")
    for course in view.upward:
        show_upward_course(course)
    state = use_page_terms(clean_text(str(describe_proposal_status(answer, reader))))
    if not view.upward:
        print_lines(f"  {state}")
    elif not _is_draft(answer):
        print_lines(["", f"  Only for {one_line(view.upward[0].text.council_name)}: {state}"])
    print_lines([f"  {line}" for line in describe_other_votes(answer, reader)])
    if answer.handover is not None:
        print_lines(f"  {_describe_handover(answer.handover)}")
        _suggest_committee_vote(answer, answer.handover)
    if answer.adopted is None:
        return
    if answer.deed is not None:
        print_lines(f"  {clean_text(describe_assignment(answer.deed, reader))}")
    if view.details:
        print_lines(f"  Adopted: version {answer.adopted.number}, in epoch {answer.adopted.epoch}.")
    if answer.adopted.matter is not None:
        bound = ", ".join(map(clean_text, answer.adopted.binds)) or "no one"
        print_lines(
            f"  About '{one_line(answer.adopted.matter)}', so it applies to the councils that have handed up this matter: {bound}."
        )
    if answer.endorsement is not None:
        print_lines(f"  It {use_page_terms(clean_text(answer.endorsement.words))}.")
        if answer.endorsement.before is not None:
            print_lines(f"  In force until then: {clean_text(answer.endorsement.before)}.")
        for line in describe_review(answer.endorsement.review):
            print_lines(f"  {line}")


def _suggest_committee_vote(answer: ProposalAnswer, handover: HandoverAnswer) -> None:
    """Print the command that opens a committee's vote on a proposal, if that is the next step."""
    if answer.state != "open" or handover.request or handover.ballot:
        return
    title = quote_argument(one_line(answer.title or "", 200).lstrip("- "))
    committee = quote_argument(one_line(handover.committee, 80))
    command = f"moot ballot open {title} --committee {committee} --proposal {short_id(answer.get_text().version)}"
    print_advice(f"  One of its members starts its vote: {command}")


def _describe_handover(handover: HandoverAnswer) -> str:
    committee = f"the committee “{one_line(handover.committee, 80)}”"
    if handover.request is not None:
        return f"Someone has asked to leave this to {committee}. To read that: moot show {short_id(handover.request)}"
    vote = "" if handover.ballot is None else f" To see their vote: moot show {short_id(handover.ballot)}"
    return f"We left this to {committee}.{vote}"


def _format_byline(answer: ProposalAnswer, version: VersionAnswer, details: bool, kind: str = "") -> str:
    byline = f"by {clean_text(version.author.name)}, {format_time(version.time)}"
    if len(answer.versions) > 1 or details:
        adopted = ", adopted" if answer.adopted is not None and version.version == answer.adopted.version else ""
        byline = f"{kind}version {version.number} {byline}{adopted}  {short_id(version.version)}"
    return capitalize(byline)


def _format_note(note: str | None) -> list[str]:
    return [f"  Note: {one_line(note, 200)}"] if note else []


def _format_hint(answer: ProposalAnswer, version: VersionAnswer, reader: Reader, view: ProposalView) -> list[str]:
    if answer.standing is not None and answer.standing.assembly is not None:
        return []
    if reader.me in version.agree:
        return ["  You agree to this."]
    if answer.standing is not None and answer.standing.committee is not None:
        return []
    if _is_draft(answer):
        return []
    if (ballot := answer.deciding_votes.get(version.version)) is not None:
        return [f"  To see the vote on it: moot show {short_id(ballot)}"]
    scope = f" only for {one_line(view.upward[0].text.council_name)}" if view.upward else ""
    return [f"  To agree{scope}: {format_assent_command(answer, version, view.label)}"]


def _show_other_versions(answer: ProposalAnswer, reader: Reader, view: ProposalView) -> None:
    """Print the alternatives, and every other version that someone agrees to, asked for, or could sign by a script."""
    text = answer.get_text()
    current = get_current(answer)
    is_open = answer.state != "withdrawn"
    latest = find_latest_version(answer)
    cards = {one.version: one for one in answer.alternatives}
    copies = {*current.copies, *(id for one in answer.alternatives for id in one.copies)}
    in_full = {current.base, *([view.requested] if view.requested != answer.proposal else [])}
    in_full |= {latest.version} if is_open and latest is not None else set()
    supported = [one.version for one in answer.versions if one.agree and one.version not in cards.keys() | copies]
    wanted = in_full | {*list(cards)[:_MAX_ALTERNATIVES], *supported[-_MAX_ALTERNATIVES:]}
    order = {id: position for position, id in enumerate(cards)}
    others = sorted(
        (one for one in answer.versions if one is not text), key=lambda one: order.get(one.version, len(order))
    )
    shown = [one for one in others if view.everything or one.version in wanted]
    for version in shown:
        if version.version == current.base:
            card = None
            kind = "not in force yet: "
        else:
            card = cards.get(version.version)
            kind = "alternative: " if card else "not the text: "
        print_lines(["", _format_byline(answer, version, view.details, kind), *_format_note(version.note)])
        if view.everything or version.version in in_full or card is None:
            if version.text is not None and (card is not None or version.version in in_full):
                print_lines([*format_version_changes(answer, text, version), "  The whole text:"])
            else:
                print_lines(format_title_change(answer.title, get_title(answer, version)))
            print_lines(format_text(version, numbered=view.numbered), hang=4 if view.numbered else 0)
        else:
            print_lines(format_version_changes(answer, text, version))
        federation = None if answer.standing is None else answer.standing.federation
        group = "us" if federation is None else f"the {name_those_asked(federation)}"
        if card is not None:
            who = name_those_asked(federation, len(card.agree))
            print_lines(
                f"  {pluralize(len(card.agree), f'{who} agrees', f'{who} agree')}; {card.needed} {'is' if card.needed == 1 else 'are'} needed."
            )
        elif version.agree and version.erased:
            print_lines(f"  {len(version.agree)} of {group} agreed.")
        elif version.agree:
            verb = "agrees" if len(version.agree) == 1 else "agree"
            print_lines(f"  {len(version.agree)} of {group} still {verb}.")
        if is_open and version.text is not None and (card is not None or version.agree):
            print_lines(_format_hint(answer, version, reader, view))
    if rest := len(others) - len(shown):
        print_lines(["", f"{pluralize(rest, 'more version')}. To read all: moot show {view.label} --all"])
    if is_open and latest is None:
        print_lines(["", "There are several latest versions, so a script has to name one with --version ID."])
    elif is_open and latest is not None and latest.version not in (text.version, current.base):
        print_lines("")
        print_lines(
            f"Version {describe_author(latest)} is not the text, so a script has to name one with --version ID."
        )


def _show_amendments(answer: ProposalAnswer, view: ProposalView) -> None:
    base = answer.get_version(get_current(answer).base)
    for one in answer.amendments:
        origin = answer.get_version(one.versions[0])
        take = f"moot amend {view.label} --take {short_id(origin.version)}"
        print_lines(["", _format_byline(answer, origin, view.details, "not decided: "), *_format_note(origin.note)])
        if one.text is None:
            print_lines(f"  Another change to the same place was decided first. To choose a wording: {take}")
            continue
        print_lines("  Another change was decided first, so everyone has to agree again. In the new text:")
        print_lines(
            [*format_title_change(get_title(answer, base), one.title), *format_text_changes(base.text, one.text)]
        )
        agree = one.merged and format_assent_command(answer, answer.get_version(one.merged), view.label)
        print_lines(f"  To agree: {agree}" if agree else f"  To propose it for the new text: {take}")


def _show_suggestions(answer: ProposalAnswer, view: ProposalView) -> None:
    base = answer.get_version(get_current(answer).base)
    contained = {one.suggestion for one in answer.suggestions if is_in_text(answer, one, base)}
    ranked = sorted(answer.suggestions, key=lambda one: (describe_hiding(one.folding) is not None, -len(one.likes)))
    waiting = [one for one in ranked if one.suggestion not in contained]
    shown = ranked if view.everything else waiting[:_MAX_SUGGESTIONS]
    for suggestion in shown:
        print_lines(["", *format_suggestion(answer, suggestion, view.label, is_folded=True)])
    rest = [pluralize(len(waiting) - len(shown), "more suggestion is open", "more suggestions are open")] * (
        len(waiting) > len(shown)
    )
    rest += [pluralize(len(contained), "suggestion is in the text now", "suggestions are in the text now")] * bool(
        contained
    )
    if rest and not view.everything:
        print_lines(["", f"{', and '.join(rest)}. To read all: moot show {view.label} --all"])


def format_suggestion(
    answer: ProposalAnswer, suggestion: SuggestionAnswer, label: str, *, is_folded: bool
) -> Iterator[str]:
    """Yield the card of a suggestion.

    label: the name for the proposal in suggested commands.
    is_folded: whether to leave out its words if members have hidden it.
    """
    id = short_id(suggestion.suggestion)
    yield f"Suggestion by {clean_text(suggestion.author.name)}, {format_time(suggestion.time)}  {id}"
    if (reasons := describe_hiding(suggestion.folding)) is not None:
        yield indent(f"({reasons}. To read it: moot show {id})" if is_folded else f"({reasons})")
        if is_folded:
            return
    yield from _format_note(suggestion.note)
    yield from format_suggested_changes(answer, suggestion)
    if likes := len(suggestion.likes):
        yield f"  {likes} of us {'likes' if likes == 1 else 'like'} this. That decides nothing."
    if is_in_text(answer, suggestion, answer.get_version(get_current(answer).base)):
        yield "  This is in the text now."
    elif suggestion.text is not None and answer.state != "withdrawn":
        yield f"  To use it: moot amend {label} --take {id}"


def show_changes(answer: ProposalAnswer, version_id: str) -> None:
    """Print word by word how a version of a proposal differs from the version that it replaces.

    version_id: the id of the version, or the proposal's own id for its text.
    """
    after = answer.get_text() if version_id == answer.proposal else answer.get_version(version_id)
    if after.replaces is None and len(answer.versions) > 1:
        return print_lines(
            f"The text has not changed. To see the other versions: moot show {short_id(answer.proposal)}"
        )
    if after.replaces is None:
        return print_lines(
            f"'{one_line(answer.title or '')}' has only one version so far. To read it: moot show {short_id(answer.proposal)}"
        )
    return show_difference(answer, answer.get_version(after.replaces), after)


def show_difference(answer: ProposalAnswer, before: VersionAnswer, after: VersionAnswer) -> None:
    """Print the sentences in which two versions of a proposal differ."""
    if before.text is None or after.text is None:
        return print_lines("One of the two versions has been deleted, or has not arrived here yet.")
    print_lines(
        f"Version {before.number} by {clean_text(before.author.name)} -> version {after.number} by {clean_text(after.author.name)}"
    )
    return print_lines(format_version_changes(answer, before, after))


def build_difference_answer(answer: ProposalAnswer, item: VersionAnswer | SuggestionAnswer) -> dict[str, object]:
    """Return what `moot show --diff` prints with `--json`."""
    before = answer.get_text() if isinstance(item, VersionAnswer) else answer.get_version(item.on)
    return {
        "before": before.version,
        "after": item.version if isinstance(item, VersionAnswer) else item.suggestion,
        "changes": None if before.text is None or item.text is None else format_changes(before.text, item.text),
    }
