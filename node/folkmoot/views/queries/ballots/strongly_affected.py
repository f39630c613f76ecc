"""Find members who declare that a proposal or a ballot strongly affects them, and declarations that a voter missed."""

from collections.abc import Collection, Iterable

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_texts import list_ballot_versions
from folkmoot.views.queries.discussion.alternatives import list_bases
from folkmoot.views.queries.discussion.hidden_comments import build_hiding_answer, is_hidden
from folkmoot.views.schemas.annotations import TouchAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation, is_about_people
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id


def list_affected_by_proposal(
    service: CouncilSource, council: Council, names: PeopleNames, proposal: Proposal
) -> list[TouchAnswer]:
    """List the statements in which members declare that a proposal strongly affects them, the earliest first."""
    text = find_current_text(council, proposal).version
    # A statement about an alternative is not outdated either.
    current = proposal.versions.keys() - {version.id for version in list_bases(proposal, text)}
    annotations = council.annotations.touched(*proposal.versions)
    return _build_answers(
        service, council, names, [item for item in annotations if item.author in council.head.members], current
    )


def list_affected_by_ballot(
    service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot
) -> list[TouchAnswer]:
    """List the statements in which voters declare that a ballot, or its text, strongly affects them."""
    return _build_answers(
        service, council, names, _list_annotations(council, ballot), {ballot.id, *_list_voted_versions(council, ballot)}
    )


def map_unseen_annotations(council: Council, ballot: Ballot) -> dict[bytes, list[Annotation]]:
    """Map voters to the statements of strongly affected members that had not reached their device when they voted.

    This does not depend on clocks: a vote from a phone that was offline can be later and still not include it. Voters
    who missed nothing may be left out.
    """
    annotations = [one for one in _list_annotations(council, ballot) if not is_hidden(council, one.id)]
    if not annotations:
        return {}
    rows = council.dag.rows
    pasts = council.dag.map_pasts([rows[id] for id in ballot.casts], {rows[one.id] for one in annotations})
    seen: dict[tuple[bytes, int], set[int]] = {}
    for cast in ballot.casts.values():
        seen.setdefault((cast.voter, cast.revision), set()).update(pasts[rows[cast.id]])
    latest = {voter: seen[voter, revision] for voter, revision in sorted(seen)}
    return {
        voter: [one for one in annotations if one.author != voter and rows[one.id] not in past]
        for voter, past in latest.items()
    }


def _list_annotations(council: Council, ballot: Ballot) -> list[Annotation]:
    if is_about_people(ballot):
        return []
    proposals = {council.discussion.proposal_of[id] for id in _list_voted_versions(council, ballot)}
    versions = [version for id in sorted(proposals) for version in council.discussion.proposals[id].versions]
    # While a vote is open, members who have left do not ask others to reconsider. Afterwards the list stays as it was.
    of_voters = (one for one in council.annotations.touched(ballot.id, *versions) if one.author in ballot.roll)
    return [one for one in of_voters if ballot.certified or one.author in council.head.members]


def _list_voted_versions(council: Council, ballot: Ballot) -> list[bytes]:
    """Return the ids of the proposed texts that a ballot decides on."""
    ids = list_ballot_versions(council, ballot) or ([] if ballot.body.proposal is None else [ballot.body.proposal])
    return [id for id in ids if id in council.discussion.proposal_of]


def _build_answers(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    annotations: Iterable[Annotation],
    current: Collection[bytes],
) -> list[TouchAnswer]:
    """Convert the annotations in which members say that something strongly affects them into API types.

    current: the ids of the versions and the ballot that are open. Annotations on anything else are marked as earlier.
    """
    return [
        TouchAnswer(
            touch=format_operation_id(annotation.id),
            on=format_operation_id(annotation.body.on),
            member=names.person(annotation.author),
            time=annotation.time,
            text=attachment_text(service, council, annotation.id, getattr(annotation.body, "text", None)),
            earlier=annotation.body.on not in current,
            folding=build_hiding_answer(service, council, names, annotation.id),
        )
        for annotation in annotations
    ]
