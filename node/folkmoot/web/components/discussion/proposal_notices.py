"""The lines around the text of a proposal: votes, agendas and other versions. None changes which text is shown."""

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from typing import Final, NamedTuple
from urllib.parse import urlencode

from msgspec.structs import replace

from folkmoot.views.messages.ballots.ballot_ends import describe_until
from folkmoot.views.messages.overview import describe_decision
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.handovers import Handover, find_handover
from folkmoot.views.queries.cache import cached_by_proposals_and_ballots
from folkmoot.views.queries.discussion.alternatives import Wording, is_same_wording
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses, is_reserved, trace_version
from folkmoot.views.queries.discussion.talks import list_talk_proposals
from folkmoot.views.queries.motions.ballot_decisions import build_ballot_decision
from folkmoot.web import hooks
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id

_MAX_RIVALS: Final = 60
"""The most alternatives, and earlier texts, that have a line. The history has all."""


class Notice(NamedTuple):
    """A sentence, and the link after it, if there is one."""

    words: str
    link: str = ""
    address: str = ""


def list_notices(visit: Visit, statuses: ProposalStatuses, proposal: Proposal, shown: Version) -> list[Notice]:
    """List what a reader of the version `shown` has to know about the proposal, the most urgent first."""
    language = get_reader(visit).language
    versions = statuses.arrange(proposal)
    handover = find_handover(visit.service, visit.council, proposal)
    their_vote = handover.ballot if handover else None
    notices = [
        *_list_handover(visit, handover),
        *_list_votes(visit, statuses, proposal, shown, their_vote),
        *_list_agendas(visit, statuses, proposal, shown),
    ]
    for ballot, version in _map_committee_ballots(visit.council).get(proposal.id, ()):
        if ballot is their_vote and version == shown.id:
            continue
        is_shown_by_feature = hooks.find_result_headline.find(visit.service.faults, visit, ballot.id) is not None
        if find_standing(visit.service, visit.council, ballot).phase == "decided" and not is_shown_by_feature:
            words = language.gettext("A committee has voted on %(text)s.", text=_name(visit, version, shown))
            notices.append(Notice(words, language.gettext("See the count"), visit.get_page_path(ballot.id)))
    for deleted in versions.deleted:
        if deleted.yes != {deleted.version.author}:
            words = language.ngettext(
                "A text by %(name)s was deleted. %(number)s of us had agreed to it.",
                "A text by %(name)s was deleted. %(number)s of us had agreed to it.",
                deleted.agree,
                name=visit.names.person(deleted.version.author).name,
                number=language.number(deleted.agree),
            )
            notices.append(Notice(words))
    if (
        versions.current.why != "decided"
        and proposal.author not in visit.council.head.members
        and not proposal.withdrawn
    ):
        name = visit.names.person(proposal.author).name
        notices.append(Notice(language.gettext("%(name)s has left. Anyone can propose a changed text.", name=name)))
    dag = visit.council.dag
    for talk in (
        dag.ids[row] for row in dag.deps(dag.rows[proposal.id]) if dag.ids[row] in visit.council.talks.operations
    ):
        if any(made is proposal for made in list_talk_proposals(visit.service, visit.council, talk)):
            notices.append(
                Notice(
                    language.gettext("This began as a talk."), language.gettext("Read it"), visit.get_page_path(talk)
                )
            )
    return notices


def list_rivals(visit: Visit, statuses: ProposalStatuses, proposal: Proposal, shown: Version) -> list[Notice]:
    """List the best-supported other versions. Authors take turns, so that no one can bury another's."""
    language = get_reader(visit).language
    versions = statuses.arrange(proposal)
    adopted = visit.council.head.adopted.get(proposal.id)
    turns = Counter[bytes]()

    def get_rank(wording: Wording) -> tuple[bool, int]:
        turns[wording.version.author] += 1
        return adopted is None or adopted.version not in wording.ids, turns[wording.version.author]

    def describe(wording: Wording) -> str:
        name = visit.names.person(statuses.find_origin(proposal, wording.version).author).name
        number = len(wording.yes)
        if wording in versions.earlier:
            return language.ngettext(
                "%(number)s of us still agrees to an earlier text.",
                "%(number)s of us still agree to an earlier text.",
                number,
                number=number,
            )
        if adopted is not None and adopted.version in wording.ids:
            return language.gettext("A text by %(name)s that we decided. It is not in force.", name=name)
        if statuses.is_rejected(proposal, wording):
            return language.gettext("A vote rejected the change by %(name)s.", name=name)
        words = language.gettext("%(name)s proposes a different text.", name=name)
        if adopted is not None:
            words = language.gettext("%(name)s proposes a change to what we decided.", name=name)
        count = language.ngettext("%(number)s agrees.", "%(number)s agree.", wording.agree, number=wording.agree)
        return f"{words} {count}"

    unsigned = [Wording(one.origin) for one in statuses.list_carried(proposal) if one.wording is None]
    alternatives = sorted([*versions.alternatives, *unsigned], key=get_rank)
    rivals = [*versions.earlier[:1], *alternatives[:_MAX_RIVALS], *versions.earlier[1:_MAX_RIVALS]]
    return [
        Notice(describe(one), language.gettext("Read it"), visit.get_version_path(one.version.id))
        for one in rivals
        if shown.id not in one.ids and not visit.council.withdrawn(proposal.id)
    ]


def _list_handover(visit: Visit, handover: Handover | None) -> Iterator[Notice]:
    """Yield who decides on a proposal that was handed over, and their vote or its result."""
    service = visit.service
    council = visit.council
    language = get_reader(visit).language
    if handover is None:
        return
    if handover.request is not None:
        words = language.gettext("Someone has asked to leave this to a committee.")
        yield Notice(words, language.gettext("Read it"), visit.get_page_path(handover.request))
        return
    words = language.gettext("We left this to the committee “%(name)s”.", name=handover.committee)
    if (committee := council.head.committees.get(handover.committee)) is not None:
        people = language.format_list([visit.names.person(member).name for member in committee.members])
        words = language.gettext("We left this to a committee: %(people)s.", people=people)
    address = f"{visit.path}/committee?{urlencode({'name': handover.committee})}"
    yield Notice(words, language.gettext("See the committee"), address)
    if handover.ballot is None:
        return
    address = visit.get_page_path(handover.ballot.id)
    if handover.ballot.final is None:
        yield Notice(language.gettext("Their vote has no result yet."), language.gettext("Go to the vote"), address)
    else:
        decision = build_ballot_decision(service, council, visit.names, handover.ballot)
        result = describe_decision(replace(decision, committee=None), get_reader(visit)).words
        yield Notice(
            language.gettext("Their result: %(result)s", result=result), language.gettext("See the count"), address
        )


def _list_votes(
    visit: Visit, statuses: ProposalStatuses, proposal: Proposal, shown: Version, skipped: Ballot | None
) -> Iterator[Notice]:
    """Yield the running votes on a proposal. skipped: one that has a notice already."""
    reader = get_reader(visit)
    text = statuses.arrange(proposal).current.version
    if proposal.id in visit.council.head.referred:
        address = f"{visit.path}/question/{format_operation_id(visit.council.head.adopted[proposal.id].version)}"
        yield Notice("", reader.language.gettext("What the councils say"), address)
    for ballot, version in statuses.list_votes(proposal):
        if ballot is skipped:
            continue
        words = reader.language.gettext(
            "We are voting on %(text)s %(until)s.",
            text=_name(visit, version or text.id, shown),
            until=describe_until(find_standing(visit.service, visit.council, ballot), reader.language, reader.now),
        )
        yield Notice(words, reader.language.gettext("Go to the vote"), visit.get_page_path(ballot.id))


def _list_agendas(visit: Visit, statuses: ProposalStatuses, proposal: Proposal, shown: Version) -> Iterator[Notice]:
    reader = get_reader(visit)
    for assembly, version in sorted(statuses.agendas.get(proposal.id, ()), key=lambda one: one[0].body.begins):
        date = reader.language.date(assembly.body.begins, reader.now)
        text = _name(visit, version, shown)
        words = reader.language.gettext(
            "The assembly on %(date)s is to decide on %(text)s. If enough of us agree here, it is decided without it.",
            date=date,
            text=text,
        )
        if is_reserved(visit.council, proposal.id):
            words = reader.language.gettext("The invitation for %(date)s names %(text)s.", date=date, text=text)
        if version == shown.id:
            address = f"{visit.path}/assembly/{format_operation_id(assembly.id)}"
            yield Notice(words, reader.language.gettext("See the agenda"), address)
        else:
            yield Notice(words, reader.language.gettext("Read it"), visit.get_version_path(version))


def _name(visit: Visit, version: bytes, shown: Version) -> str:
    """Return the words for a version within a sentence on the page of the version `shown`."""
    language = get_reader(visit).language
    if is_same_wording(visit.service, visit.council, version, shown.id):
        return language.gettext("this text")
    author = trace_version(visit.service, visit.council, visit.names, version)[0].author
    name = visit.names.person(author).name
    if author == shown.author:
        return language.gettext("another text by %(name)s", name=name)
    return language.gettext("the text by %(name)s", name=name)


@cached_by_proposals_and_ballots
def _map_committee_ballots(council: Council) -> Mapping[bytes, list[tuple[Ballot, bytes]]]:
    """Map each proposal to the ballots of committees about it, each with the version that it names."""
    ballots = defaultdict[bytes, list[tuple[Ballot, bytes]]](list)
    for ballot in council.ballot_box.ballots.values():
        for pin in ballot.body.pins if ballot.body.committee is not None else ():
            if pin in council.discussion.proposal_of:
                ballots[council.discussion.proposal_of[pin]].append((ballot, pin))
    return ballots
