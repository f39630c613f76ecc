"""The methods of `Program` with which a member or a delegate takes part in decisions."""

import logging
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Literal, TypeVar

from folkmoot.client import answer_votes, ballots, committees, waiting
from folkmoot.client.arguments import Duration, read_duration, read_id
from folkmoot.client.delegate_names import fetch_name_plan, sign_delegate_name
from folkmoot.client.invitations import create_seat_invitation, invite_people
from folkmoot.client.motions import check_unattended, plan_assent, plan_motion, support
from folkmoot.client.named_people import PersonLike, read_memberships, read_offer, read_person
from folkmoot.client.parent_motions import build_recall, federate, read_endorsement, read_instruction, read_mandate
from folkmoot.client.program_files import run_once
from folkmoot.client.seat_motions import seat_councils
from folkmoot.client.signer import MemberSigner
from folkmoot.client.terms import check_terms, fetch_effect_terms
from folkmoot.client.text_arguments import refuse_invalid_text
from folkmoot.client.upward_proposals import propose_up
from folkmoot.errors import Refused
from folkmoot.support.size_limits import reword_excess
from folkmoot.views.messages.ballots.yes_no_options import YES_NO_WARNING, are_yes_and_no
from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.schemas import OperationAnswer
from folkmoot_protocol.codec import MAX_DEPTH
from folkmoot_protocol.council.operations.kinds import Effect
from folkmoot_protocol.errors import Malformed

T = TypeVar("T")


@contextmanager
def refuse_malformed() -> Iterator[None]:
    """Raise `Refused` instead of `Malformed`, so that programs have to catch only one exception."""
    try:
        yield
    except Malformed as error:
        raise Refused(error.rule, reword_excess(error.message)) from error
    except RecursionError as error:  # Converting an argument can exhaust the stack before the codec sees it.
        raise Refused("size", f"The data is nested deeper than {MAX_DEPTH} levels.") from error


@refuse_invalid_text
class Deciding(ABC):
    """A method that asks the council for a change proposes it, or agrees if someone has. It returns the motion's id."""

    _signer: MemberSigner
    _once_folder: Path
    _patience: float

    def invite(self, *, uses: int = 1, lasts: Duration | None = None) -> str:
        """Sign an invitation, and return its ticket for `Person.join`. Anyone who has that text can ask to join.

        Raise `Refused` if an argument is out of range.

        uses: how many people can join with it, from 1 to 50.
        lasts: how long it is valid, as a `timedelta` or a text such as `"7d"`; None for no limit.
        """
        return invite_people(self._signer, uses, lasts)

    def invite_councils(self) -> str:
        """Return the invitation that other councils pass to `federate`. It is not secret, and nothing is signed."""
        return create_seat_invitation(self._signer.client, self._signer.council.council, self._signer.council.name)

    def assent(
        self, to: str, *, reason: str | None = None, attached: str | None = None, once: str | None = None
    ) -> str:
        """Agree to a motion, a request to join, or exactly this version of a text. Return the motion's id.

        Raise `Refused` if the motion has ended (`motion-lapsed`), if it would choose a delegate before the council has
        decided to join (`mandate-early`), or if this member's agreement would not count (`no-say`). No method says yes
        to words that are not on this node (`text-missing`, `endorsement-wording`).

        to: its id. The id of a proposal stands for its first version.
        reason: a text for the members of this council.
        attached: the key of the rota or closing of accounts that is attached to the text. Unless it names exactly what
            is attached, the call is refused (`attached`). `get(f"/terms/{to}")` returns the key and its meaning.
        """

        def act() -> list[str]:
            signer = self._signer
            kind = signer.client.get(f"{signer.path}/operations/{read_id(to)}", OperationAnswer).kind
            if kind == "ballot.open" and (effect := answer_votes.find_voted_answer(signer, to)) is not None:
                return [answer_votes.support_answer(signer, effect, reason, attached)]
            return support(signer, [plan_assent(signer, to, is_text=kind.startswith("proposal."))], reason, attached)

        return self._decide("assent", act, once)[0]

    def federate(self, invitation: str, *, reason: str | None = None, once: str | None = None) -> str:
        """Propose or agree that this council joins a common council. Return the motion's id.

        The application for a seat is sent once the council has also chosen a delegate with `mandate`. Raise `Refused`
        for a text that is no invitation, or one to this council itself (`seat-self`).

        invitation: the text from the common council's `invite_councils`.
        reason: a text for the members of this council.
        """
        return self._decide("federate", lambda: federate(self._signer, invitation, reason), once)[0]

    def mandate(
        self,
        delegate: str | PersonLike,
        *substitutes: str | PersonLike,
        term: Duration | None = None,
        same_term: bool = False,
        reason: str | None = None,
        once: str | None = None,
    ) -> str:
        """Propose or agree that these people replace the council's delegate and substitutes. Return the motion's id.

        Raise `Refused` if the council has to decide to join first (`mandate-early`), if the term is not allowed
        (`mandate-term`), or if someone cannot be chosen.

        delegate: the offer from `Person.stand`. A `Person` makes that offer here, if the council has joined or is
            joining exactly one common council (otherwise `parent-unknown`).
        substitutes: further offers or people, in the order in which they take over.
        term: by default the term for which the same people serve or are proposed, or else the longest that the charter
            allows, or a year. To renew a running mandate, give a term.
        same_term: keep the present delegate's term, so that other substitutes use up none. This needs `folkmoot/9`.
        reason: a text for the members of this council.
        """
        if same_term and term is not None:
            raise Refused("mandate-term", "Pass either `term` or `same_term`, not both.")
        seconds = None if term is None else read_duration(term, "term")

        def build() -> Effect:
            offers = [read_offer(self._signer, one) for one in (delegate, *substitutes)]
            return read_mandate(self._signer, offers, seconds, same_term=same_term)

        return self._support("mandate", build, reason, once)

    def name_delegate(self, name: str | None, parent: str) -> None:
        """Give a common council this person's name, which it shows as "Dan (Oak's delegate)". Nothing else sends it.

        Call it in the council that sends her. The name goes up once she is chosen, and replaces an earlier one. Raise
        `Refused` for an invalid name (`delegate-name`), or under rules before `folkmoot/7` (`pass-rules`).

        name: up to 40 characters, or None to erase the name that she gave.
        parent: the common council's id.
        """
        with refuse_malformed():
            sign_delegate_name(self._signer, parent, fetch_name_plan(self._signer, read_id(parent), name))

    def seat(self, *councils: str, reason: str | None = None, once: str | None = None) -> list[str]:
        """Propose or agree that these councils get seats, all together. Return a motion's id for each.

        Raise `Refused`, and agree to none, if one has not applied (`application-none`), has not decided to join
        (`seat-early`), or runs a version that is too old (`seat-program`).

        councils: the applicants' ids.
        reason: a text for the members of this council.
        """
        return self._decide("seat", lambda: seat_councils(self._signer, councils, reason), once)

    def instruct(
        self,
        ballot: str,
        choice: str | Sequence[str | Sequence[str]] | Mapping[str, int],
        *,
        reason: str | None = None,
        attached: str | None = None,
        once: str | None = None,
    ) -> str:
        """Propose or agree that `choice` is this council's vote, whatever its delegate votes. Return the motion's id.

        The member's agreement to other choices is withdrawn. Raise `Refused` for an invalid choice, or if the ballot
        has ended (`ballot-closed`), has hidden votes (`ballot-hidden`), or does not include this council
        (`ballot-roll`).

        Under `folkmoot/10`, an answer to a vote with options needs no one else's agreement: the council's vote is
        shared among its members' answers. Once they are recorded, a new one is refused (`answer-closed`). Where a
        federation's vote cannot be shared, as for pledges, a delegate's list is her vote in a ballot on that answer.
        The call then returns that ballot's id, which `assent` also takes.

        ballot: the id of a common council's ballot, or of a vote that reaches this council from further up.
        choice: as for `vote`.
        reason: a text for the members of this council.
        attached: the key of the rota or closing of accounts that is attached to the text, as for `assent`.
        """

        def act() -> list[str]:
            effect = read_instruction(self._signer, ballot, choice)
            return [answer_votes.support_answer(self._signer, effect, reason, attached)]

        return self._decide("instruct", act, once)[0]

    def recall(
        self, person: str | PersonLike, parent: str, *, reason: str | None = None, once: str | None = None
    ) -> str:
        """Propose or agree to recall a delegate or a substitute. Return the motion's id.

        Raise `Refused` if the person is neither, and was not recalled by a motion (`delegate-unknown`).

        person: a `Person`, or the person's `did:key`.
        parent: the common council's id.
        reason: a text for the members of this council.
        """
        return self._support("recall", lambda: build_recall(parent, read_person(person, "person")), reason, once)

    def endorse(
        self,
        subject: str,
        answer: Literal["yes", "no", "abstain"],
        *,
        why: str = "",
        vote: bool = False,
        attached: str | None = None,
        once: str | None = None,
    ) -> str:
        """Propose or agree to this council's answer to a decision of a common council. Return the motion's id.

        Raise `Refused` if the council is not being asked (`unknown-endorsement`), or passes the question on to its own
        member councils (`endorsement`). A yes to the delegates' proposed answer to a yes-or-no vote above also gives
        that answer, in place of the member's earlier one.

        subject: the id of the exact version of a text, or the `subject` of another decision.
        why: the reason, which the common council can read. If the answer was already proposed, it stays in this
            council, as a comment.
        vote: where the quorum is below half, also vote in the council's ballots for a yes, whatever their titles, and
            open one if needed and possible. `abstain` only replaces an earlier vote.
        attached: the key of the rota or closing of accounts that is attached to the text, as for `assent`.
        """

        def act() -> list[str]:
            effect = read_endorsement(self._signer, subject, answer, why)
            plans = [plan_motion(self._signer, effect)]
            if vote:
                check_unattended(self._signer, plans, why, attached)
                check_terms(fetch_effect_terms(self._signer, effect_data(effect.data())), attached)
                answer_votes.sign_votes(self._signer, answer_votes.plan_votes(self._signer, effect), answer)
            return support(self._signer, plans, why, attached)

        return self._decide("endorse", act, once)[0]

    def propose_up(
        self,
        version: str,
        *,
        parent: str | None = None,
        matter: str = "",
        attached: str | None = None,
        once: str | None = None,
    ) -> str:
        """Bring a text of the member's own council to a common council. Return the text's id in this program's council.

        In the member's own council, this asks the delegate to take the text up. In the common council, the delegate
        copies its title, text and files, and agrees to the copy. Neither is done twice. Raise `Refused` if the text is
        unknown or withdrawn (`upward-text`) or incomplete (`upward-missing`), or `parent` is unclear (`upward-parent`).

        version: the id of the exact version. The id of a proposal stands for its first version.
        parent: the id of the council that is to decide, at any tier. By default it is the one that was asked for, or
            the only common council. In a council on the way, the delegate only passes the text on, as a draft.
        matter: a subject, such as `roads`, so that only the councils that handed it over are asked and bound. Without
            one, the text is for all. It is refused if none has (`matter-unknown`), and anywhere but in the council that
            is to decide (`upward-matter`). A text that is already taken up keeps its subject.
        attached: the key of a rota or closing of accounts that someone has attached to the copy, as for `assent`.
        """
        return self._decide("propose_up", lambda: [propose_up(self._signer, version, parent, matter, attached)], once)[
            0
        ]

    def form_committee(
        self,
        name: str,
        remit: str,
        members: Sequence[str | PersonLike],
        *,
        reason: str | None = None,
        once: str | None = None,
    ) -> str:
        """Propose or agree that some members decide a subject alone. Return the motion's id.

        Raise `Refused` if a committee has this name (`committee-name`), also if it has just been formed.

        remit: what they may decide, in words.
        members: 1 to 100 members, each as a `Person`, a `did:key` or the id of a membership.
        reason: a text for the members of this council.
        """
        return self._support(
            "form_committee",
            lambda: committees.build_form(self._signer, name, remit, read_memberships(self._signer, members)),
            reason,
            once,
        )

    def change_committee(
        self,
        name: str,
        *,
        remit: str | None = None,
        members: Sequence[str | PersonLike] | None = None,
        reason: str | None = None,
        once: str | None = None,
    ) -> str:
        """Propose or agree to change a committee. Return the motion's id.

        Raise `Refused` if it does not exist (`committee-name`), or nothing would change (`committee-same`).

        remit: what it may decide from then on. A new remit cancels its open votes.
        members: all who are in it from then on, as for `form_committee`.
        reason: a text for the members of this council.
        """

        def build() -> Effect:
            ids = None if members is None else read_memberships(self._signer, members)
            return committees.build_reform(committees.fetch_committee(self._signer, name), remit, ids)

        return self._support("change_committee", build, reason, once)

    def end_committee(self, name: str, *, reason: str | None = None, once: str | None = None) -> str:
        """Propose or agree to end a committee, which cancels its open votes. Return the motion's id.

        Raise `Refused` if it does not exist (`committee-name`).

        reason: a text for the members of this council.
        """
        return self._support("end_committee", lambda: committees.build_dissolve(self._signer, name), reason, once)

    def overturn(self, ballot: str, *, reason: str | None = None, once: str | None = None) -> str:
        """Propose or agree to overturn a committee's decision. Return the motion's id.

        Raise `Refused` unless that decision stands (`overrule`).

        ballot: the id of the committee's ballot.
        reason: a text for the members of this council.
        """
        return self._support("overturn", lambda: committees.build_overrule(self._signer, ballot), reason, once)

    def open_ballot(
        self,
        title: str,
        *,
        lasts: Duration,
        text: str | None = None,
        options: Sequence[str | PersonLike] = (),
        rule: str | None = None,
        seats: int = 1,
        settings: Mapping[str, str | int] | None = None,
        adopts: str | None = None,
        committee: str | None = None,
        secret: bool = False,
        elect: str | None = None,
        once: str | None = None,
    ) -> str:
        """Start a vote, as `moot ballot open` does, and return the ballot's id.

        Raise `Refused`, and sign nothing, if the vote would not be counted. Its `rule` is, for example, `ballot-notice`
        (too short for the charter), `ballot-tiers` (under five days, where a member is a federation itself),
        `ballot-discussion` (before the proposal's `ripe` time), `ballot-supporters`, `ballot-opener`, or `ballot-epoch`
        (a change of the voters has not taken effect within 20 seconds).

        With several tellers, allow a day more than the charter's minimum. If you do not, and too few of them are
        connected, the ballot's `warnings` say by when it has to reach them.

        title: the question.
        lasts: the time to vote, such as `"3d"`. Near the charter's minimum, up to five minutes are added.
        text: an explanation below the title.
        options: the answers to choose from; none for yes or no. For a budget, add each cost: `"Bench=300"`.
        rule: the counting rule, such as `"schulze-winning"`; by default a simple majority, or approval with options.
        seats: how many options win.
        settings: those of the counting rule, such as `{"best": 5}` or `{"threshold": "at_least:2/3"}`.
        adopts: the id of the exact version of a text that a yes adopts. A proposal's id names its first version.
        committee: the name of one of the member's committees, which then votes alone. It cannot adopt a text.
        secret: whether the votes are secret.
        elect: an office, such as `"Treasurer"`, whose holders the winners replace. Each option is then a member: a
            `Person`, an exact name, a `did:key` or a membership. Without `rule` and `settings`, a candidate needs more
            yes than no. In a federation, options such as `"Gita (Barn)"` elect people of its communes to a post, which
            gives no rights. Their names can never be erased, so ask them first. With `rule="schulze-winning"`, voters
            rank them.
        once: a name under which only the first call opens a ballot. Later calls return its id.
        """
        if elect is not None and isinstance(options, list | tuple):
            options = [read_person(one, "options") for one in options]
        question = {
            "elect": elect,
            "options": options,
            "rule": rule,
            "seats": seats,
            "settings": settings or {},
            "committee": committee,
            "secret": secret,
        }
        ballot = self._open(
            once, title=title, text=text, lasts=read_duration(lasts, "lasts"), adopts=adopts, **question
        )
        if elect is None and are_yes_and_no(map(str, options)):
            logging.getLogger("folkmoot").warning("%s For a yes-or-no vote, leave out `options`.", YES_NO_WARNING)
        return ballot

    def ask_councils(self, subject: str, *, lasts: Duration | None = None, once: str | None = None) -> str:
        """Ask the member councils to endorse a decision, as `moot endorse ask` does, and return the ballot's id.

        If they are being asked, return that ballot, whatever its deadline. Where a teller asks them by itself, wait up
        to 20 seconds for its ballot. Raise `Refused`, and sign nothing, if the decision does not await endorsement
        (`unknown-endorsement`, `endorsement-subject`), or if `lasts` is too short (`ballot-notice`), too long
        (`endorsement-deadline`) or needed (`endorsement-duration`).

        subject: the id of the adopted version of a text, or the `subject` of another decision.
        lasts: the time to answer, such as `"7d"`; by default the charter's minimum, if it has one. It cannot shorten
            the four weeks that a teller would give.
        once: a name under which later calls return the same ballot, also after the councils have said no.
        """
        seconds = None if lasts is None else read_duration(lasts, "lasts")
        name = None if once is None else f"ask_councils {once}"
        return self._decide("ask_councils", lambda: [self._open(name, endorses=subject, lasts=seconds)], once)[0]

    @abstractmethod
    def _write(self, kind: str, write: Callable[[MemberSigner], str], once: str | None) -> str:
        """Give `once` and patience to a method that signs exactly one operation, of this kind."""

    def _decide(self, verb: str, act: Callable[[], list[str]], once: str | None) -> list[str]:
        """Give `once` and patience to a method that signs only what is missing. Return the ids from `act`."""
        with refuse_malformed():
            if once is None:
                return self._retry(act)
            return run_once(
                self._once_folder, f"{self._signer.council.council} {verb} {once}", lambda: self._retry(act)
            )

    def _retry(self, attempt: Callable[[], T]) -> T:
        return waiting.retry(attempt, self._patience)

    def _read(self, path: str, answer: type[T], **query: str | None) -> T:
        return self._retry(lambda: self._signer.client.get(self._signer.path + path, answer, **query))

    def _support(self, verb: str, build: Callable[[], Effect], reason: str | None, once: str | None) -> str:
        def act() -> list[str]:
            return support(self._signer, [plan_motion(self._signer, build())], reason)

        return self._decide(verb, act, once)[0]

    def _open(self, once: str | None, **fields: object) -> str:
        with refuse_malformed():
            asked = ballots.build_request(self._signer, fields)
        return self._write("ballot.open", lambda signer: ballots.open_ballot(signer, asked), once)
