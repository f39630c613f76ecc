"""Ask or tell a member if an answer to a motion or a federation counts that may not be her last."""

from collections.abc import Iterator
from typing import Final

from folkmoot.engine.councils.foreign_subjects import find_asking_council
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.pending.feature import ActionRequest, AnswerNote, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.pending.list_questions import list_tally_notes
from folkmoot.views.pending.notice_expiry import NoticeExpiry
from folkmoot.views.pending.undelivered_answers import list_delivery_notes
from folkmoot.views.pending.unfollowed_advice import list_advice_notes
from folkmoot.views.pending.vote_notes import list_vote_notes
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.ballots.refused_yes import describe_possible_answers
from folkmoot.views.queries.federation.answer_windows import find_answer_window
from folkmoot.views.queries.federation.binding_decisions import get_endorsement_title
from folkmoot.views.queries.federation.helper_ballots import names_helper_ballot
from folkmoot.views.queries.federation.passed_questions import find_passed_question
from folkmoot.views.queries.motions.assent_fate import AssentFate, find_assent_fate
from folkmoot.views.queries.motions.assent_history import LONGEST_NOTICE_MS, get_effect, list_changed_answers
from folkmoot.views.queries.motions.assent_lines import describe_assent_fate
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.queries.news_times import get_notice_start
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Admit, Adopt
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id


def _list_fates(snapshot: CouncilSnapshot) -> Iterator[tuple[bytes, AssentFate, str]]:
    """Yield `(member, fate, her line)` for the answers that need a request or a note."""
    service = snapshot.service
    council = snapshot.council
    links = council.branch.links
    since = council.time_of(links[-1].operation) - LONGEST_NOTICE_MS
    for motion, member in list_changed_answers(council):
        settled = council.settled.get(motion)
        if settled is not None and get_notice_start(snapshot.service, council, links[settled[0]].operation) < since:
            continue
        if snapshot.me in (None, member) and member in snapshot.members:
            found = find_assent_fate(service, council, motion, member)
            if found is None or not found.is_noted:
                continue
            effect = get_effect(council, motion)
            if isinstance(effect, Instruct) and names_helper_ballot(service, effect.parent, effect.ballot):
                continue  # She signed this together with her answer to the vote above, which has its own fate.
            yield member, found, describe_assent_fate(service, council, found, snapshot.names.language)


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    for member, found, words in _list_fates(snapshot):
        if found.is_asked:
            kind, item = _describe_question(snapshot, found.last[0].motion)
            request = ActionRequest(kind, [member], snapshot.council.time_of(found.last[0].id), words=words)
            if isinstance(effect := get_effect(snapshot.council, found.last[0].motion), Adopt):
                request = request._replace(version=effect.version)
            yield item._replace(requests=(request,), is_optional=True)


def _list_notes(snapshot: CouncilSnapshot) -> Iterator[AnswerNote]:
    council = snapshot.council
    for member, found, words in _list_fates(snapshot):
        links = [] if found.is_open or found.decided is None else council.branch.links[found.decided.epoch :]
        is_old = bool(links) and NoticeExpiry(snapshot, member).has_expired(
            council.time_of(links[0].operation), [links[0].operation, *(one.id for one in found.last)]
        )
        if not (found.is_asked or is_old):
            item = _describe_question(snapshot, found.last[0].motion)[1]
            yield AnswerNote(item.id, item.title, words, item.page, found.is_open)


def list_assent_notes(service: CouncilSource, council: Council, me: bytes) -> list[TurnAnswer]:
    """List a member's notes in the form of inbox items, for terminals and programs.

    Notes on running ballots are left out, since the ballots' own answers say more.
    """
    snapshot = CouncilSnapshot(service, council, me=Membership(me))
    ended = [
        note for note in list_vote_notes(snapshot) if parse_operation_id(note.id) not in council.ballot_box.running
    ]
    above = (*list_advice_notes(snapshot), *list_delivery_notes(snapshot), *list_tally_notes(snapshot))
    return [
        TurnAnswer(
            kind="assent-note",
            urgency=7,
            council=format_operation_id(council.id),
            council_name=collapse_spaces(council.charter.name),
            id=note.id,
            title=note.title,
            words=note.words,
            who=None,
            time=0,
            until=None,
            agree=None,
            needed=None,
            how=None,
            says="%(words)s",
            can=["look"],
            page=note.page,
            command=f"moot show {note.id}",
            section="news",
        )
        for note in (*_list_notes(snapshot), *ended, *above)
    ]


def _describe_question(snapshot: CouncilSnapshot, motion: bytes) -> tuple[str, PendingItem]:
    """Return the kind of request that asks again about a motion, and an item with its title and page."""
    service = snapshot.service
    council = snapshot.council
    id = format_operation_id(motion)
    effect = get_effect(council, motion)
    if isinstance(effect, Instruct) and (passed := find_passed_question(service, council, effect.ballot)):
        id = format_operation_id(passed.id)
        until = None if snapshot.has_passed(passed.end) else passed.end
        how = " | ".join(passed.key_check.list_allowed(passed.choices))
        return "instruct-again", PendingItem(id, title=passed.title, until=until, page=f"question/{id}", how=how)
    parent = (
        find_asking_council(service.councils, effect.parent, effect.ballot) if isinstance(effect, Instruct) else None
    )
    if isinstance(effect, Instruct) and parent is not None and (ballot := parent.ballot_box.ballots.get(effect.ballot)):
        id = format_operation_id(ballot.id)
        window = find_answer_window(service, council, ballot)
        end = find_standing(service, parent, ballot).end if window is None or window.route is None else window.end
        item = PendingItem(id, until=None if snapshot.has_passed(end) else end, page=f"question/{id}")
        how = describe_possible_answers(service, parent, ballot)
        if ballot.endorsing:
            return "endorse-again", item._replace(title=get_endorsement_title(service, parent, ballot), how=how)
        return "instruct-again", item._replace(title=find_ballot_title(service, parent, ballot), how=how)
    if isinstance(effect, Adopt) and (proposal := council.discussion.proposals.get(effect.proposal)) is not None:
        page = f"p/{format_operation_id(proposal.id)}?text={format_operation_id(effect.version)}"
        if find_current_text(council, proposal).version.id == effect.version:
            page = page.partition("?")[0]  # The inbox lists each page once, so this replaces the usual request.
        title = proposal_title(service, council, proposal, proposal.versions[effect.version])
        return "agree-again", PendingItem(id, title=title, page=page)
    is_waiting = isinstance(effect, Admit) and effect.request in council.pending().requests
    shown = effect.request if isinstance(effect, Admit) and is_waiting else group_twins(council).get_lead(motion)
    title = capitalize(describe_motion(service, council, snapshot.names, effect), snapshot.names.language)
    return "agree-again", PendingItem(id, title=title, page=f"m/{format_operation_id(shown)}")


FEATURE: Final = Feature(
    list_items=_list_items,
    list_notes=_list_notes,
    item_kinds={
        "agree-again": ItemKind(2, "%(words)s", ("answer",), "m/{id}", "moot show {id}"),
        "endorse-again": ItemKind(2, "%(words)s", ("answer",), "question/{id}", "moot endorse {id} {how}"),
        "instruct-again": ItemKind(2, "%(words)s", ("answer",), "question/{id}", "moot mandate instruct {id} {how}"),
    },
)
