"""The formats of effect_sentences.json that look up names, titles and the earlier state in a council's log."""

from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from typing import Any

from msgspec.structs import asdict

from folkmoot.engine.councils.foreign_subjects import find_asking_council
from folkmoot.engine.councils.relayed_words import is_relay, read_relayed_words
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import format_choice
from folkmoot.views.messages.discussion.attachments import (
    list_operation_files,
    load_title,
    proposal_title,
    version_number,
)
from folkmoot.views.messages.federation.applicant_codes import find_application_code
from folkmoot.views.messages.federation.majorities import count_applicant_people
from folkmoot.views.messages.federation.passed_words import find_passed_title
from folkmoot.views.messages.federation.referrals import find_referral
from folkmoot.views.messages.federation.waiting_effects import (
    describe_ballot_title,
    describe_title_within,
    find_asked_effect,
)
from folkmoot.views.messages.motions.charter_notes import get_name
from folkmoot.views.messages.motions.earlier_state import EarlierState, find_signed_effect
from folkmoot.views.messages.motions.effect_formats import EffectFormats, Items, read_charter
from folkmoot.views.messages.motions.effect_sentences import TABLE, word_sentence
from folkmoot.views.messages.motions.skipped_delegates import is_undecided, list_skipped
from folkmoot.views.messages.motions.stepping_down import asks_to_step_down
from folkmoot.views.messages.people import PeopleNames, normalize_appearance
from folkmoot.views.messages.phrases import format_epoch_code
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import ElectDelegates, Mandated
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted, read_decision
from folkmoot_protocol.ids import digest
from folkmoot_protocol.light_client.reviews import compute_question_id
from folkmoot_protocol.tellers.ballot_question import check_choice

Delegates = Sequence[Mapping[str, bytes]]


def find_charter(council: Council, wanted: bytes) -> Charter | None:
    """Return the present, earlier or proposed charter with this digest, or None."""
    distinct = {id(charter): charter for charter in reversed(council.charters)}.values()
    if (found := next((charter for charter in distinct if charter.digest() == wanted), None)) is not None:
        return found
    proposed = ((find_signed_effect(council, motion) or {}).get("charter") for motion in council.pending().motions)
    return next((read_charter(data) for data in proposed if data and digest(encode(data)) == wanted), None)


class CouncilFormats(EffectFormats):
    """The values of one of a council's effects. id: the motion, ballot or certificate that has it, if any."""

    def __init__(
        self, service: CouncilSource, council: Council, names: PeopleNames, effect: Mapping[str, Any], id: bytes | None
    ) -> None:
        super().__init__(effect, names.language)
        self._service = service
        self._council = council
        self._names = names
        self._id = id

    @cached_property
    def _before(self) -> EarlierState:
        return EarlierState(self._council, self._id)

    def find_old_charter(self) -> Charter | None:
        return find_charter(self._council, self.effect["replaces"])

    def name_in_charter(self, id: str) -> str:
        return get_name(self._names, id)

    # Members

    def format_member(self, membership: bytes | None) -> str:
        """Name a member, or someone who has only asked to join."""
        if membership is not None and self._names.find_member(membership) is None:
            if (request := self._council.pending().requests.get(membership)) is not None:
                return self.guard(self._names.applicant(membership, request[2].person))
            if name := self._names.own_name(membership):
                return self.guard(name)
        return self.guard(self._names.person(membership).name)

    format_applicant = format_member

    def format_members(self, members: Iterable[bytes | None]) -> str:
        """Name members for a row, without the option that elects no one (None)."""
        return self.join(self.format_member(one) for one in members if one is not None)

    def format_refusable(self, candidates: Iterable[object]) -> bool:
        """Return whether an election has an option that elects no one."""
        return None in candidates

    def format_names(self, members: Iterable[bytes]) -> str:
        """Name members for a title. Empty if there are none."""
        return self.language.format_list([*map(self.format_member, members)])

    def format_outsiders(self, members: Iterable[bytes]) -> str | None:
        """Name those whom an open effect would not give a role or a place on a committee, as they are no members."""
        outsiders = [one for one in members if one not in self._council.coming().members]
        if not outsiders or not is_undecided(self._council, read_effect(self.effect), self._id):
            return None
        return self.format_members(outsiders)

    def format_holders(self, office: str) -> str:
        """Name those who held an office."""
        return self.format_members(self._before.map_offices().get(office, ()))

    def format_roles(self, membership: bytes) -> Items:
        """List the offices that a member loses."""
        return [
            {
                "role": self.format_role(office),
                "old": self.format_members(holders),
                "new": self.format_members(one for one in holders if one != membership),
            }
            for office, holders in sorted(self._before.map_offices().items())
            if membership in holders
        ]

    def format_seats(self) -> int | None:
        """Return how many people the ballot elects."""
        ballot = self._council.ballot_box.ballots.get(self._id or b"")
        return None if ballot is None else ballot.body.question.seats

    def format_unfilled(self, id: bytes) -> str | None:
        """Count the places that an election left empty. An assembly's further rounds can still fill them."""
        ballot = self._council.ballot_box.ballots.get(id)
        if ballot is None or ballot.assembly is not None or (ballot.body.effect or {}).get("kind") != "elect":
            return None
        unfilled = ballot.body.question.seats - len(self.effect["members"])
        return self.language.number(unfilled) if unfilled > 0 else None

    def format_first_shares(self) -> str | None:
        """Write the shares of a new member, if the council has shares."""
        shares = None if self._council.charter.shares is None else self._before.charter.shares
        return None if shares is None else self.language.number(shares)

    def format_shares(self, shares: Sequence[tuple[bytes, int]]) -> Items:
        """List each member's old and new shares. If someone is named twice, the last number counts."""
        return [
            {
                "name": self.format_member(member),
                "old": None if old is None else self.language.number(old),
                "new": self.language.number(new),
                "loses": new == 0 and old != 0,
            }
            for member, new in dict(shares).items()
            for old in [self._before.find_shares(member)]
        ]

    def format_committee_members(self, name: str) -> str:
        """Name those who were on a committee."""
        return self.format_members(self._before.find_committee(name)[0])

    def format_committee_remit(self, name: str) -> str | None:
        """Quote what a committee could decide."""
        return self.format_prose(self._before.find_committee(name)[1])

    # Tellers

    def _name_computers(self, nodes: Iterable[bytes]) -> str:
        # A short id is enough here, since the effect's code covers the whole keys.
        return self.join(sorted(self.guard(self._names.name_computer_briefly(node)) for node in nodes))

    def format_computers(self, tellers: Sequence[Mapping[str, bytes]]) -> str:
        """Name the new tellers by their owners."""
        return self._name_computers(teller["node"] for teller in tellers)

    def format_old_computers(self) -> str:
        """Name the earlier tellers by their owners."""
        return self._name_computers(self._before.get_tellers()[1])

    def format_old_profile(self) -> str:
        """Say how many of the earlier tellers could fail."""
        return self.format_profile(self._before.get_tellers()[0])

    # Texts and votes

    def _find_title(self, council: Council, id: bytes) -> str | None:
        if (proposal := council.discussion.proposals.get(council.discussion.proposal_of.get(id, b""))) is not None:
            return proposal_title(self._service, council, proposal, proposal.versions[id])
        if (ballot := council.ballot_box.ballots.get(id)) is not None:
            if (text := ballot.body.endorses) is not None and text in council.discussion.proposal_of:
                return self._find_title(council, text)  # Members know the text's title, not the ballot's.
            is_relayed_text = is_relay(ballot) and find_asked_effect(self._service, council, ballot) is None
            title = read_relayed_words(self._service, ballot).title if is_relayed_text else None
            describe = describe_title_within if council.id == self.effect.get("parent") else describe_ballot_title
            return title or describe(self._service, council, ballot)
        if (talk := council.talks.operations.get(id)) is not None:
            return load_title(self._service, council, id, talk.body.title)
        referral = find_referral(council, id)
        is_charter = referral is not None and referral.effect["kind"] == "charter"
        return self.language.gettext(TABLE["titles"]["charter"]) if is_charter else None

    def _quote_found(self, text: str | None, id: bytes) -> str:
        return self.quote(text) if text else word_sentence("unknown title", self.language, code=format_epoch_code(id))

    def format_title(self, id: bytes) -> str:
        """Quote the title of a version, a ballot or a waiting charter."""
        return self._quote_found(self._find_title(self._council, id), id)

    def format_parent_title(self, id: bytes) -> str:
        """Quote such a title from the parent's log, with its time if another open question there looks the same."""
        parent = find_asking_council(self._service.councils, self.effect["parent"], id)
        if parent is None or not (title := self._find_title(parent, id)):
            passing = (self.effect["parent"], self._council.id)
            titles = (find_passed_title(self._service, one, id) for one in passing)
            return self._quote_found(next(filter(None, titles), None), id)
        rivals = parent.ballot_box.running if id in parent.ballot_box.ballots else parent.head.waiting()
        others = (self._find_title(parent, one) or "" for one in rivals if one != id and id in rivals)
        if id in parent and normalize_appearance(title) in map(normalize_appearance, others):
            return f"{self.quote(title)} ({self.format_time(parent.time_of(id))})"
        return self.quote(title)

    def format_written(self, id: bytes) -> str | None:
        """Write when an operation was signed."""
        return self.format_time(self._council.time_of(id)) if id in self._council else None

    def format_version_number(self, id: bytes) -> int | None:
        """Return a version's number."""
        discussion = self._council.discussion
        return (
            version_number(discussion.proposals[discussion.proposal_of[id]], id)
            if id in discussion.proposal_of
            else None
        )

    def format_ballot_committee(self, id: bytes) -> str | None:
        """Quote the committee that held a ballot."""
        ballot = self._council.ballot_box.ballots.get(id)
        return None if ballot is None else self.format_exact(ballot.body.committee or "")

    def format_result(self, id: bytes) -> str | None:
        """Name the answer that won a ballot."""
        ballot = self._council.ballot_box.ballots.get(id)
        if ballot is None or ballot.final is None:
            return None
        record = read_decision(ballot.final.record)
        options = build_shown_question(self._names, ballot).options
        if not options:
            return super().label_choice("yes" if is_decision_adopted(record) else "no")
        return self.join(self.quote(options[one]) for one in record.get("result", {}).get("elected", ()))

    # Erasures

    @cached_property
    def _erased_body(self) -> Mapping[str, Any]:
        envelope = self._service.find_envelope(self._council.id, self.effect["operation"])
        return {} if envelope is None else envelope.operation.body

    def format_author(self, id: bytes) -> str:
        """Name an operation's author."""
        return self.format_member(self._council.membership_of(id) or id)

    def format_topic(self, id: bytes) -> str | None:
        """Quote the title under which something was written, unless it is hidden or is what would be erased."""
        while id in self._council.discussion.remarks:
            id = self._council.discussion.remarks[id].on
        if self._council.annotations.folding(id, self._council.membership_of(id), self._council.head.members)[1]:
            return None
        title = None if self.format_is_title(self.effect["attachment"]) else self._find_title(self._council, id)
        return title and self.quote(title)

    def format_is_title(self, index: int) -> bool:
        """Return whether the erased attachment is a title."""
        return bool(self._erased_body.get("title") == index)

    def format_is_text(self, index: int) -> bool:
        """Return whether the erased attachment is a text."""
        return bool(self._erased_body.get("text") == index)

    def format_file(self, index: int) -> int | None:
        """Return which of its operation's files the erased attachment is, from 1."""
        files = list_operation_files(self._service, self._council, self.effect["operation"])
        return next((number for number, file in enumerate(files, 1) if file.index == index), None)

    # Parent councils

    def format_own_council(self) -> str:
        """Name the deciding council."""
        return self.guard(collapse_spaces(self._before.charter.name))

    def format_council(self, id: bytes) -> str:
        """Name a parent, with a code if another parent's name looks the same."""
        name = self._names.council(id)
        others = {normalize_appearance(self._names.council(one)) for one in self._council.head.parents - {id}}
        return self.guard(f"{name} ({format_epoch_code(id)})" if normalize_appearance(name) in others else name)

    def format_person(self, key: bytes) -> str:
        """Name the person with a key."""
        return self.guard(self._names.key_holder(key))

    def format_delegates(self, delegates: Sequence[Mapping[str, bytes] | None]) -> str:
        """Name delegates or candidates, in order."""
        return self.join(self.format_person(one["person"]) for one in delegates if one is not None)

    @cached_property
    def _skipped(self) -> Delegates:
        # An epoch's entry is not read as an effect. It only names those who were appointed.
        effect = read_effect(self.effect)
        if not isinstance(effect, Mandated | ElectDelegates):
            return []
        return [asdict(one) for one in list_skipped(self._council, effect, self._id)]

    def _drop_skipped(self, delegates: Delegates) -> Delegates:
        return [one for one in delegates if one not in self._skipped]

    def format_skipped(self, _: object) -> str | None:
        """Name those whom the rules pass over, if there are any."""
        return self.format_delegates(self._skipped) if self._skipped else None

    def format_delegate(self, delegates: Delegates) -> str:
        """Name the first of a mandate's people whom the rules appoint."""
        return self.format_delegates(self._drop_skipped(delegates)[:1])

    def format_substitutes(self, delegates: Delegates) -> str:
        """Name the others."""
        return self.format_delegates(self._drop_skipped(delegates)[1:])

    @cached_property
    def _old_delegates(self) -> dict[bytes, bytes]:
        start = min(self.effect.get("since", 0), self._service.clock())  # A mandate does not wait for its `since`.
        return self._before.map_delegates(self.effect["parent"], start)

    def format_old_delegate(self, _: bytes) -> str:
        """Name the earlier delegate."""
        return self.join(map(self.format_person, [*self._old_delegates][:1]))

    def format_old_substitutes(self, _: bytes) -> str:
        """Name the earlier substitutes."""
        return self.join(map(self.format_person, [*self._old_delegates][1:]))

    def format_next_delegate(self, _: bytes) -> str:
        """Name the delegate after a recall."""
        return self.join([self.format_person(one) for one in self._old_delegates if one != self.effect["person"]][:1])

    def format_own_request(self, person: bytes) -> bool:
        """Return whether a delegate asks for her own recall."""
        return self._id is not None and asks_to_step_down(self._council, self._id, person)

    def format_new_devices(self, delegates: Delegates) -> Items:
        """List the delegates who stay, but with another device."""
        serving = self._drop_skipped(delegates)
        changed = (one for one in serving if self._old_delegates.get(one["person"]) not in (None, one["device"]))
        return [{"name": self.format_person(one["person"])} for one in changed]

    def label_choice(self, choice: Any) -> str:
        parent = find_asking_council(self._service.councils, self.effect["parent"], self.effect["ballot"])
        if parent is not None and (ballot := parent.ballot_box.ballots.get(self.effect["ballot"])) is not None:
            question = build_shown_question(PeopleNames(self._service, parent), ballot)
            if check_choice(question, choice) is None:
                return self.quote(format_choice(question, choice, self.language))
        return super().label_choice(choice)

    def format_was_handed(self, matter: str) -> bool:
        """Return whether the parent decided on a matter."""
        return self._before.is_handed_up(self.effect["parent"], matter)

    def format_was_ours(self, matter: str) -> bool:
        """Return whether it did not."""
        return not self.format_was_handed(matter)

    # Member councils

    def format_commune(self, seat: bytes) -> str:
        """Name the council that made an application."""
        return self.guard(self._names.applicant_council(seat) or self.language.gettext("an unknown council"))

    def format_commune_size(self, seat: bytes) -> int | None:
        """Return the number of people that an application states."""
        return count_applicant_people(self._council, seat)

    def format_applicant_code(self, seat: bytes) -> str | None:
        """Return the code that an applicant's own members see, while it applies."""
        return find_application_code(self._council, seat)

    def format_old_voters(self) -> str:
        """Count the seats that had a vote."""
        return self.language.number([*self._before.map_suspensions().values()].count(False))

    def format_new_voters(self, seat: bytes) -> str:
        """Count the seats that have a vote afterwards."""
        seats = self._before.map_suspensions() | {seat: self.effect["suspended"]}
        return self.language.number([*seats.values()].count(False))

    def format_reviewer(self) -> str | None:
        """Name the reviewing council."""
        check = self._before.charter.check
        return None if check is None else self.guard(self._names.council(check.id))

    def format_question(self, id: bytes) -> str:
        """Quote the reviewer's question."""
        subject = self.effect["subject"]
        seats = (*self._before.link.seats.values(), *self._council.head.seats.values())
        reviews = filter(None, (seat.scrutiny.get((self._council.id, subject)) for seat in seats))
        texts = (text for review in reviews for text in review.questions if compute_question_id(subject, text) == id)
        return self._quote_found(next(texts, None), id)
