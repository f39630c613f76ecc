"""Tests of the text and the possible actions that pages show for every state of a vote, a proposal and a council."""

from datetime import UTC, datetime
from typing import Any

from folkmoot.features.month.messages import name_month
from folkmoot.formats.i18n.languages import Language, load_language
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status, describe_vote_status
from folkmoot.views.messages.council_status import describe_council_status
from folkmoot.views.messages.discussion.proposal_status import describe_proposal_status
from folkmoot.views.messages.motions.motion_status import describe_motion_status
from folkmoot.views.messages.overview import describe_news, describe_pending_item, format_inbox_headline
from folkmoot.views.messages.reader_context import ACTION_LABELS, Reader, StatusText, button_label, join_names
from folkmoot.views.pending.registry import load_features, load_item_kinds
from folkmoot.views.schemas import (
    Assent,
    CouncilAnswer,
    CouncilLine,
    MotionAnswer,
    PersonAnswer,
    ProposalAnswer,
    ProposalLine,
    StandingAnswer,
)
from folkmoot.views.schemas.ballots import (
    BallotAnswer,
    BallotLine,
    BallotTeller,
    InstanceAnswer,
    QuestionAnswer,
    ResultLine,
    VoterAnswer,
)
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot.views.schemas.fates import LastAnswer
from folkmoot.views.schemas.news import DecidedAnswer, NewsAnswer
from folkmoot.views.schemas.outcomes import Setback
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot.views.schemas.votes import CastAnswer
from tests.support.harness.table_tests import for_each_row

ENGLISH = Language(UTC)
SATURDAY = datetime(2026, 12, 19, 17, 4, tzinfo=UTC)
NOW = int(SATURDAY.timestamp() * 1000)
HOUR = 3_600_000
TONIGHT = NOW + 2 * HOUR + 56 * 60_000
THURSDAY = NOW - 48 * HOUR


def make_person(name: str) -> PersonAnswer:
    return PersonAnswer(name=name, person=name, membership=name.casefold(), petname=None, own_name=name)


def make_cast(**changes: Any) -> CastAnswer:
    defaults: dict[str, Any] = {
        "cast": "c",
        "time": 0,
        "revision": 0,
        "choice": "yes",
        "words": "yes",
        "reason": None,
        "seen": 0,
    }
    return CastAnswer(**{**defaults, "counted": None, "stands": "", **changes})


def make_voter(name: str, vote: CastAnswer | None = None) -> VoterAnswer:
    return VoterAnswer(voter=make_person(name), in_class=None, weight="1", cast=vote, earlier=0)


def make_tellers(number: int = 1, **changes: Any) -> list[BallotTeller]:
    defaults: dict[str, Any] = {
        "key": "k",
        "peer": None,
        "name": None,
        "here": False,
        "answer": "accepted",
        "why": None,
    }
    return [
        BallotTeller(**{**defaults, "closed": False, "signed": False, "two_faced": False, **changes})
        for _ in range(number)
    ]


QUESTION = QuestionAnswer(
    rule="majority-simple/1", title="", options=[], answers=["yes", "no"], seats=1, settings={}, terms=[], how=""
)
INSTANCE = InstanceAnswer(number=0, deadline=TONIGHT, closes=0, attended=0, round=None, outcome=None)
FOUR: dict[str, Any] = {"tellers": make_tellers(4), "needed": 3, "liars": 1}
LINE: dict[str, Any] = {
    "ballot": "b", "title": "Heat the hall?", "opener": make_person("Ben"), "time": 0, "deadline": TONIGHT, "drawn": False,
    "hidden": False, "state": "open", "committee": None, "void": None, "people": 24, "voted": 17, "words": "",
    "phase": "open",
}  # fmt: skip
PHASES = {"waiting": "waiting", "open": "open", "closed": "counting", "certified": "decided", "declined": "failed"}


def make_ballot(**changes: Any) -> BallotAnswer:
    """Return an open vote, as the API describes it, in which Ana and Nina can vote.

    changes: other values of its fields.
    """
    defaults: dict[str, Any] = {
        **LINE, "council": "c", "text": None, "question": QUESTION, "epoch": 1, "opening_deadline": TONIGHT, "remit": None,
        "quorum": "", "quorum_needed": 12, "profile": "1", "needed": 1, "liars": 0, "tellers": make_tellers(), "proposal": None,
        "pins": [], "pinned": [], "supports": 1, "effect": None, "effect_words": None, "weighted": False, "by_class": None,
        "classes": [], "votes": [make_voter("Ana"), make_voter("Nina")], "equivocations": [], "instances": [INSTANCE], "revisions": 3,
        "result": None,
    }  # fmt: skip
    phase = "failed" if changes.get("void") else PHASES[changes.get("state", "open")]
    return BallotAnswer(**{**defaults, "phase": phase, **changes})


def make_counted_ballot(**changes: Any) -> BallotAnswer:
    """Return a vote that has a result, as the API describes it. changes: other values of the result's fields."""
    defaults: dict[str, Any] = {
        "outcome": "decided", "adopted": True, "answers": {"yes": "17", "no": "4"}, "elected": [], "persons": False, "tied": [],
        "against": [], "voted": 21, "people": 24, "needed": 12, "final": True, "lapsed": None, "idle": False, "drawn": False, "waits": False,
    }  # fmt: skip
    return make_ballot(state="certified", brief=ResultLine(**{**defaults, **changes}))


def make_last(fate: str, **changes: Any) -> LastAnswer:
    """Return the fate of a yes. Unless `changes` say otherwise, nothing counts in its place."""
    stands = fate in ("sent", "confirmed", "counted")
    fields = {"choice": "yes", "standing": "c" if stands else None, "standing_choice": "yes" if stands else None}
    return LastAnswer(fate, "c", **fields | {"received": fate != "sent", "asked": False, "can_change": True} | changes)


def make_votes_field(fate: str = "sent", **changes: Any) -> dict[str, Any]:
    """Return the field `votes` of a ballot in which Nina has voted and Ana has not. The arguments go to `make_last`."""
    nina = VoterAnswer(make_person("Nina"), None, "1", make_cast(), 0, last=make_last(fate, **changes))
    return {"votes": [make_voter("Ana"), nina]}


NO_STANDS: dict[str, Any] = {"standing": "d", "standing_choice": "no"}
SECRET: dict[str, Any] = {"secret": True, "openers": ["Ana", "Ben", "Cleo"], "tellers": make_tellers(3), "needed": 2}
REJECTED: dict[str, Any] = {"adopted": False, "answers": {"yes": "9", "no": "11"}}
CHOSEN: dict[str, Any] = {"answers": {}, "elected": ["Ali"], "persons": True}
VOTES: list[tuple[str, BallotAnswer, str, tuple[str, ...]]] = [
    ("waiting", make_ballot(state="waiting"), "This question is on its way to the counting computer. Voting starts when it arrives.", ()),
    ("declined", make_ballot(state="declined", tellers=make_tellers(rule="notice")), "This vote was not opened: it would have ended too soon.", ("vote-later",)),
    ("declined", make_ballot(state="declined", tellers=make_tellers(rule="text")), "This vote was not opened: the text it is about has been deleted.", ("vote-anew",)),
    ("declined", make_ballot(state="declined", tellers=make_tellers(rule="other")), "This vote was not opened.", ("vote-anew",)),
    ("declined", make_ballot(state="declined", tellers=make_tellers(rule="key")), "This vote was not opened: a counting computer could not have opened the votes at the end.", ("vote-anew",)),
    ("void", make_ballot(void="the committee was dissolved after it was opened"), "This vote will have no result: the committee that asked no longer exists.", ("vote-anew",)),
    ("void", make_ballot(void="it rains"), "This vote will have no result: it rains.", ("vote-anew",)),
    ("drawn", make_ballot(drawn=True), "Until 8 this evening. Then lots are drawn; no one has to vote.", ()),
    ("drawing", make_ballot(drawn=True, state="closed"), "The lots are being drawn.", ()),
    ("not-asked", make_ballot(votes=[make_voter("Ana")]), "This vote started before you joined. You can take part in the next one.", ()),
    ("committee", make_ballot(votes=[make_voter("Ana"), make_voter("Ben"), make_voter("Mei")], committee="roads"), "Ana, Ben and Mei decide this.", ()),
    ("extended", make_ballot(missed=TONIGHT - 24 * HOUR, deadline=TONIGHT + 24 * HOUR), "The counting computer was off, busy or cut off at 8 pm yesterday, so voting continues until 8 pm tomorrow.", ("vote",)),
    ("extended", make_ballot(cut_off=True, missed=TONIGHT - 24 * HOUR, deadline=TONIGHT + 24 * HOUR), "The counting computer was busy or cut off at 8 pm yesterday, so voting continues until 8 pm tomorrow.", ("vote",)),
    ("lost", make_ballot(**make_votes_field("void", why="device", asked=True)), "Your “Yes” does not count: its device was removed. 17 of 24 have voted.", ("vote-again",)),
    ("open-hidden", make_ballot(hidden=True), "Until 8 this evening. Until then, only the counting computer sees the votes.", ("vote",)),
    ("open-secret", make_ballot(**SECRET), "Until 8 this evening. Everyone can see that you voted. No one sees how you voted, unless 2 of Ana, Ben and Cleo work together, or one of them cheats while the others cannot reach each other.", ("vote",)),
    ("closed-secret", make_ballot(**SECRET, state="closed"), "Voting is over. The computers run by Ana, Ben and Cleo are opening the votes together; the result will be ready in a minute.", ()),
    ("open", make_ballot(), "Until 8 this evening. 17 of 24 have voted.", ("vote",)),
    ("open", make_ballot(voted=1), "Until 8 this evening. 1 of 24 has voted.", ("vote",)),
    ("sent", make_ballot(**make_votes_field()), "Your “Yes” is on its way. Waiting for the counting computer. 17 of 24 have voted.", ("change-vote",)),
    ("sent", make_ballot(**make_votes_field(choice=None), **FOUR), "Your answer is on its way. Waiting for the counting computers. 17 of 24 have voted.", ("change-vote",)),
    ("extended", make_ballot(**make_votes_field(), missed=TONIGHT - 24 * HOUR, deadline=TONIGHT + 24 * HOUR), "The counting computer was off, busy or cut off at 8 pm yesterday, so voting continues until 8 pm tomorrow. Your “Yes” is on its way. Waiting for the counting computer. It may not count unless that computer is on before 8 pm on 20 December.", ("change-vote",)),
    ("confirmed", make_ballot(**make_votes_field("confirmed")), "Your “Yes” was received. You can change it until 8 this evening. 17 of 24 have voted.", ("change-vote",)),
    ("confirmed", make_ballot(**make_votes_field("confirmed", can_change=False)), "Your “Yes” was received. 17 of 24 have voted.", ()),
    ("crossed", make_ballot(**make_votes_field("crossed", **NO_STANDS)), "Your “No” stands. Your “Yes” does not count. 17 of 24 have voted.", ("change-vote",)),
    ("crossed", make_ballot(**make_votes_field("crossed", **NO_STANDS, asked=True)), "You also answered on another device. For now, “No” counts. 17 of 24 have voted.", ("vote-again",)),
    ("lost", make_ballot(**make_votes_field("void", **NO_STANDS, why="device", proxy="Ben")), "Your “Yes” does not count: its device was removed. Ben voted “No” for you. That counts instead. 17 of 24 have voted.", ("change-vote",)),
    ("closed", make_ballot(state="closed"), "Voting is over. The result will be ready in a minute.", ()),
    ("overtime", make_ballot(overtime=True, waits_for="gate", latest_end=TONIGHT), "The deadline has passed. A vote still counts, but only if it arrives before the count. The count is waiting for the gate that our phones use. Voting stays open until 8 this evening at the latest, unless it is extended.", ("vote",)),
    ("overtime", make_ballot(overtime=True, missed=TONIGHT, latest_end=TONIGHT), "The deadline has passed. A vote still counts, but only if it arrives before the count. The count is waiting for the counting computer. Voting stays open until 8 this evening at the latest.", ("vote",)),
    ("no-quorum", make_counted_ballot(outcome="no quorum", voted=9), "Only 9 of 24 voted, but at least 12 had to. Nothing was decided.", ("vote-anew",)),
    ("no-quorum", make_counted_ballot(outcome="no quorum", voted=0), "No one voted, but at least 12 had to. Nothing was decided.", ("vote-anew",)),
    ("lapsed", make_counted_ballot(outcome="lapsed"), "This vote has no result: each time it ended, too few of the counting computers were on and connected.", ("vote-anew",)),
    ("without-effect", make_counted_ballot(lapsed="nobody of them is a member any more"), "This vote has no effect: those chosen have since left.", ("vote-anew",)),
    ("without-effect", make_counted_ballot(lapsed="it rains"), "This vote has no effect: it rains.", ("vote-anew",)),
    ("nobody", make_counted_ballot(**CHOSEN, idle=True), "This vote has no effect: no one was chosen who could do this. This is final.", ("see-count",)),
    ("too-few", make_counted_ballot(idle=True), "Most of those who voted want this, but too few of us overall. Nothing changes. This is final.", ("see-count",)),
    ("endorses", make_counted_ballot(waits=True, final=False), "This is decided here, and comes into force once enough of our communes agree.", ("answer",)),
    ("withdrawn", make_counted_ballot(outcome="no quorum", voted=0, withdrawn="opener"), "This vote was cancelled, so it has no result.", ("vote-anew",)),
    ("ended", make_counted_ballot(ended="another version was adopted later"), "What was decided here no longer applies: another version was adopted later.", ("see-count",)),
    ("adopted", make_counted_ballot(), "Approved, 17 to 4. This is final.", ("see-count",)),
    ("counted", make_counted_ballot(final=False), "Counted, but not confirmed yet. It can still turn out to have no effect, so wait before you act on it.", ("see-count",)),
    ("elected", make_counted_ballot(**CHOSEN), "Ali is elected. This is final.", ("see-count",)),
    ("elected", make_counted_ballot(**{**CHOSEN, "elected": ["Ali", "Mei"]}), "Ali and Mei are elected. This is final.", ("see-count",)),
    ("elected", make_counted_ballot(**CHOSEN, tied=["Ali", "Mei"]), "Ali is elected. Ali and Mei were tied, so it was decided by lot. This is final.", ("see-count",)),
    ("elected", make_counted_ballot(**{**CHOSEN, "elected": ["Larch"], "persons": False}), "Chosen: Larch. This is final.", ("see-count",)),
    ("elected", make_counted_ballot(**CHOSEN, drawn=True), "Chosen by lot: Ali. This is final.", ("see-count",)),
    ("rejected", make_counted_ballot(**REJECTED), "Not approved: 9 for, 11 against. Nothing changes. This is final.", ("see-count",)),
    ("rejected", make_counted_ballot(adopted=False, answers={"agree": "9", "disagree": "1", "block": "2"}), "Not approved: 9 for, 1 against, and 2 who cannot live with it. Nothing changes. This is final.", ("see-count",)),
    ("rejected", make_counted_ballot(adopted=False, against=["workers"]), "Not approved: there is a majority overall, but not among: workers. Nothing changes. This is final.", ("see-count",)),
    ("rejected", make_counted_ballot(adopted=False, answers={}), "Nothing was chosen. Nothing changes. This is final.", ("see-count",)),
]  # fmt: skip


@for_each_row(("name", "answer", "words", "can"), VOTES)
def test_the_state_of_a_vote_is_described(name: str, answer: BallotAnswer, words: str, can: tuple[str, ...]) -> None:
    state = describe_ballot_status(answer, Reader(NOW, "nina", ENGLISH))
    assert (state.name, str(state), state.can) == (name, words, can)


def test_unsent_vote_is_described_as_kept_on_the_phone() -> None:
    """The voter reads that the vote is not sent yet, and shortly before the end, when the voting ends."""
    later = describe_ballot_status(make_ballot(), Reader(NOW, "nina", ENGLISH), kept=True)
    assert later.name == "kept"
    soon = describe_ballot_status(make_ballot(), Reader(TONIGHT - 50 * 60_000, "nina", ENGLISH), kept=True)
    assert soon.name == "kept-late"
    assert "voting ends at 8 pm." in soon.words


def test_closed_vote_reports_an_offline_teller() -> None:
    lots = describe_ballot_status(make_ballot(drawn=True, state="closed"), Reader(NOW, "nina", ENGLISH), off=True)
    assert lots.words.startswith("The lots have not been drawn yet: the counting computer is off.")
    state = describe_ballot_status(make_ballot(state="closed"), Reader(NOW, "nina", ENGLISH), off=True)
    assert (state.name, state.can) == ("closed-off", ("whose",))
    assert state.words == "Voting is over. The counting computer is off. Someone has to switch it on."
    state = describe_ballot_status(
        make_ballot(state="closed", may_continue=True), Reader(NOW, "nina", ENGLISH), off=True
    )
    assert state.words.startswith("No answers are taken now. The counting computer is off.")
    assert state.words.endswith("Voting may then continue.")


def test_closed_vote_reports_a_teller_waiting_for_its_administrator() -> None:
    for answer, prefix in (
        (make_ballot(state="closed"), "Voting is over."),
        (make_ballot(drawn=True, state="closed"), "The lots"),
    ):
        state = describe_ballot_status(answer, Reader(NOW, "nina", ENGLISH), held=True)
        assert state.words.startswith(prefix)
        assert state.words.endswith("The server is waiting for its administrator.")
    assert describe_ballot_status(make_ballot(), Reader(NOW, "nina", ENGLISH), held=True).name == "open"


def test_closed_secret_vote_reports_too_few_online_tellers() -> None:
    state = describe_ballot_status(make_ballot(**SECRET, state="closed"), Reader(NOW, "nina", ENGLISH), off=True)
    assert (state.name, state.can) == ("closed-secret-off", ("whose",))
    assert "It takes 2 of the computers run by Ana, Ben and Cleo to open the votes" in state.words


def test_vote_in_a_withdrawn_ballot_is_not_called_late() -> None:
    answer = make_counted_ballot(outcome="no quorum", voted=0, withdrawn="council")
    withdrawn = BallotAnswer(
        **{name: getattr(answer, name) for name in answer.__struct_fields__} | make_votes_field("lapsed")
    )
    (vote,) = (one.cast for one in withdrawn.votes if one.cast is not None)
    assert (
        str(describe_ballot_status(withdrawn, Reader(NOW, "nina", ENGLISH)))
        == "This vote was cancelled, so it has no result."
    )
    assert describe_vote_status(vote, make_last("lapsed"), ENGLISH) == ""


def test_a_late_vote_is_reported_as_not_counted() -> None:
    answer = make_counted_ballot()
    late = BallotAnswer(
        **{name: getattr(answer, name) for name in answer.__struct_fields__} | make_votes_field("late", **NO_STANDS)
    )
    assert describe_ballot_status(late, Reader(NOW, "nina", ENGLISH)).more == (
        "This is final.",
        "Your “Yes” was not counted. The counting computer did not confirm it in time. “No” counts instead.",
    )


def test_the_state_of_a_members_vote_is_described() -> None:
    def describe(fate: str, **changes: Any) -> str:
        return describe_vote_status(make_cast(counted=fate == "counted"), make_last(fate, **changes), ENGLISH)

    assert [describe(fate) for fate in ("sent", "confirmed", "counted")] == ["on its way", "received", "counted"]
    assert describe("void", why="device") == "from a lost phone or computer, does not count"
    assert describe("late") == "not confirmed in time, does not count"
    assert describe("omitted") == "received, but not counted"


def make_motion(**changes: Any) -> MotionAnswer:
    defaults: dict[str, Any] = {
        "motion": "m", "council": "c", "kind": "remove", "words": "remove cleo", "effect": {}, "mover": make_person("Ben"), "time": 0,
        "reason": None, "threshold": "", "yes": 2, "of": 5, "needed": 3, "met": False, "waits": None, "state": "open", "epoch": None,
        "why": None, "assents": [Assent(assent="a", member=make_person("Nina"), time=0, counts=True)],
    }  # fmt: skip
    return MotionAnswer(**{**defaults, **changes})


MOTIONS: list[tuple[str, MotionAnswer, str, tuple[str, ...]]] = [
    ("decided", make_motion(state="effective"), "Decided: 2 of us agreed. This is final.", ()),
    ("forgotten", make_motion(state="lapsed", why="too old"), "Too few people agreed in time.", ("agree-anew",)),
    ("lapsed", make_motion(state="lapsed", why="it rains"), "This did not go ahead: it rains.", ("agree-anew",)),
    ("open", make_motion(forming=True, assents=[]), "It can be decided once enough people have joined.", ("agree", "disagree", "ask")),
    ("agreed", make_motion(forming=True), "You agree. Now it is up to the others.", ("take-back",)),
    ("forming", make_motion(met=True, waits="few"), "Enough of us agree. It is decided once enough people have joined.", ("invite",)),
    ("enough", make_motion(met=True), "Enough of us agree. It is decided as soon as the counting computer has received this.", ()),
    ("agreed", make_motion(), "You and 1 other agree. It is decided once 3 agree.", ("take-back",)),
    ("open", make_motion(assents=[]), "2 of us agree. It is decided once 3 agree.", ("agree", "disagree", "ask")),
]  # fmt: skip


@for_each_row(("name", "answer", "words", "can"), MOTIONS)
def test_the_state_of_a_motion_is_described(name: str, answer: MotionAnswer, words: str, can: tuple[str, ...]) -> None:
    state = describe_motion_status(answer, Reader(NOW, "nina", ENGLISH))
    assert (state.name, str(state), state.can) == (name, words, can)


def test_inbox_headline_gives_the_number_of_items() -> None:
    """The headline above the open tasks of a member says how many there are."""
    assert format_inbox_headline("Nina", 0, ENGLISH) == "Nothing is waiting for you, Nina."
    assert format_inbox_headline("Nina", 1, ENGLISH) == "Nina, one thing is waiting for you."
    assert format_inbox_headline("Nina", 3, ENGLISH) == "Nina, 3 things are waiting for you."


def test_a_line_in_a_shared_list_does_not_depend_on_the_reader() -> None:
    line = BallotLine(**LINE, rule="majority-simple/1")
    assert (
        str(describe_ballot_status(line, Reader(NOW, "nina", ENGLISH))) == "Until 8 this evening. 17 of 24 have voted."
    )


def make_standing(**changes: Any) -> StandingAnswer:
    defaults: dict[str, Any] = {
        "agree": [f"member {number}" for number in range(9)], "agreed": [], "needed": 13, "people": 24, "smallest": 3,
        "forming": False, "met": False, "lapsed": False, "texts": [make_person("Ben")], "comments": 2, "ballot": None, "until": None,
        "settled": None, "decided": None,
    }  # fmt: skip
    return StandingAnswer(**{**defaults, **changes})


def make_proposal(state: Any = "open", endorsement: EndorsementAnswer | None = None, **changes: Any) -> ProposalAnswer:
    return ProposalAnswer(
        proposal="p",
        council="c",
        title="A bench",
        author=make_person("Ben"),
        time=0,
        state=state,
        adopted=None,
        endorsement=endorsement,
        versions=[],
        motions=[],
        comments=[],
        standing=make_standing(**changes),
    )


def make_endorsement(state: Any) -> EndorsementAnswer:
    return EndorsementAnswer(
        council="c", council_name="Valley", subject="s", proposal="p", title="A ferry", text=None, matter=None, above=None,
        state=state, words="", epoch=1, since=None, before=None, ballot=None, deadline=None, notice=0, threshold="", endorsed=3,
        needed=5, people_endorsed=0, people_needed=0, people=0, councils=[], review=None,
    )  # fmt: skip


ADOPTED: dict[str, Any] = {"settled": THURSDAY, "decided": 15}
NINA: dict[str, Any] = {"agree": ["ana", "nina"]}
PROPOSALS: list[tuple[str, ProposalAnswer, str, tuple[str, ...]]] = [
    ("withdrawn", make_proposal("withdrawn", settled=THURSDAY), "Ben withdrew this on Thursday.", ("propose-anew",)),
    ("returned", make_proposal("adopted", make_endorsement("returned"), **ADOPTED), "We decided this, but it is not in force: too few of our communes agreed.", ("read-why",)),
    ("endorsed", make_proposal("adopted", make_endorsement("asked"), **ADOPTED), "We decided this on Thursday. It is not in force yet. Councils that agree: 3 of the 5 needed.", ("answer",)),
    ("adopted", make_proposal("adopted", make_endorsement("in force"), **ADOPTED), "We decided this on Thursday: 15 of us agreed. This is final.", ("propose-else",)),
    ("adopted", make_proposal("adopted", settled=THURSDAY), "We decided this on Thursday, in a vote. This is final.", ("propose-else",)),
    ("voting", make_proposal(until=TONIGHT + 24 * HOUR), "We are voting on this text until 8 pm tomorrow.", ("vote",)),
    ("forming", make_proposal(met=True, forming=True, smallest=25, people=12), "Enough of us agree. It is decided once we have 25 members. So far: 12.", ("invite",)),
    ("open", make_proposal(agree=[], forming=True), "It can be decided once enough people have joined.", ("agree", "disagree", "ask")),
    ("enough", make_proposal(met=True), "Enough of us agree. It is decided as soon as the counting computer has received this.", ()),
    ("changed", make_proposal(agreed=["nina"]), "You agreed with an earlier version of this text.", ("see-new", "agree")),
    ("agreed", make_proposal(**NINA), "You and 1 other agree. It is decided once 13 agree.", ("take-back",)),
    ("agreed", make_proposal(agree=["nina"]), "You agree. It is decided once 13 agree.", ("take-back",)),
    ("forgotten", make_proposal(agree=[], setback=Setback("expired")), "Too few people agreed in time.", ("agree-anew",)),
    ("new", make_proposal(agree=[], comments=0), "Ben proposed this. No one has agreed yet.", ("say", "agree")),
    ("open", make_proposal(agree=[]), "No one has agreed yet. It is decided once 13 agree.", ("agree", "disagree", "ask")),
    ("open", make_proposal(), "9 of us agree. It is decided once 13 agree.", ("agree", "disagree", "ask")),
]  # fmt: skip


@for_each_row(("name", "answer", "words", "can"), PROPOSALS)
def test_the_state_of_a_proposal_is_described(
    name: str, answer: ProposalAnswer, words: str, can: tuple[str, ...]
) -> None:
    state = describe_proposal_status(answer, Reader(NOW, "nina", ENGLISH))
    assert (state.name, str(state), state.can) == (name, words, can)


def test_proposal_has_the_same_status_in_a_list() -> None:
    line = ProposalLine(
        proposal="p",
        title="A bench",
        author=make_person("Ben"),
        time=0,
        state="open",
        versions=1,
        standing=make_standing(),
    )
    assert (
        describe_proposal_status(line, Reader(NOW, "nina", ENGLISH)).words
        == "9 of us agree. It is decided once 13 agree."
    )


def make_council(**changes: Any) -> CouncilAnswer:
    defaults: dict[str, Any] = {
        "council": "c", "name": "Mill Street", "purpose": "", "template": "", "visibility": "members", "epoch": 1,
        "epoch_digest": "", "members": 12, "smallest": 25, "largest": 50, "forming": False, "absent": 0, "suspended": 0,
        "operations": 1, "heads": 1, "state_digest": "", "profile": "1", "tellers": [], "tellers_digest": "", "offices": [],
        "rivals": 0, "baseless": None,
    }  # fmt: skip
    return CouncilAnswer(**{**defaults, **changes})


def test_a_councils_state_is_described_if_it_matters_to_all() -> None:
    assert describe_council_status(make_council(), ENGLISH) is None
    few = describe_council_status(make_council(forming=True), ENGLISH)
    assert few == StatusText("forming", "There are 12 of us. We can decide once there are 25.", ("invite",))
    alone = describe_council_status(make_council(forming=True, members=1), ENGLISH)
    assert alone is not None
    assert alone.words == "You are the only member so far. We can decide once there are 25 of us."
    for forked in (make_council(rivals=1), make_council(baseless="its tellers signed")):
        divided = describe_council_status(forked, ENGLISH)
        assert divided is not None
        assert divided.name == "divided"
    line = CouncilLine(
        council="c", name="Mill", purpose="", epoch=1, members=2, forming=True, operations=1, current=True
    )
    assert describe_council_status(line, ENGLISH) == StatusText(
        "forming", "There are too few of us to decide yet.", ("invite",)
    )


def make_pending_item(kind: str, **changes: Any) -> TurnAnswer:
    item_kind = load_item_kinds()[kind]
    defaults: dict[str, Any] = {
        "says": item_kind.says, "can": list(item_kind.can),
        "urgency": 1, "council": "c", "council_name": "Mill", "id": "i", "title": "A ferry", "words": "", "who": make_person("Ben"),
        "time": NOW, "until": TONIGHT, "agree": None, "needed": None, "how": None,
    }  # fmt: skip
    return TurnAnswer(kind=kind, **{**defaults, **changes})


TURNS: list[tuple[TurnAnswer, str, tuple[str, ...]]] = [
    (make_pending_item("mine", words="remove nina"), "This is about you, so you are not asked to agree: remove nina. If it is not right, tell the others at once.", ("say",)),
    (make_pending_item("instruct-by-vote", words="Region"), "Region asks us. We can answer until 8 this evening.", ("answer",)),
    (make_pending_item("reading-pass", words="Region"), "You need them to vote in Region.", ("look",)),
    (make_pending_item("original-withdrawn", words="Valley"), "Ben withdrew this, but its copy in Valley is not withdrawn.", ("look",)),
    (make_pending_item("copy-withdrawn", words="Valley"), "This was taken up to Valley, and withdrawn there.", ("look",)),
    (make_pending_item("take-up", words="Valley"), "Ben asks you to take this up to Valley.", ("look",)),
    *((make_pending_item(kind, words="For now, 5% counts."), "For now, 5% counts.", ("answer",)) for kind in ("agree-again", "endorse-again", "instruct-again")),
    (make_pending_item("returned"), "Ben is still here. Do you withdraw your agreement to take them off the list?", ("take-back",)),
    (make_pending_item("keys"), "Ben has new recovery words. Do you know about this?", ("agree",)),
    (make_pending_item("rules-carried"), "Another change was decided first. Do you still agree to the change by Ben?", ("agree",)),
    (make_pending_item("rules-overlap"), "The change by Ben is not decided: it conflicts with one that was decided first. Anyone can propose it again.", ("look",)),
    (make_pending_item("resume"), "Some of our decisions were lost. Do you agree to repair this?", ("look",)),
    (make_pending_item("seat-split"), "The two councils have different records of what was decided.", ("look",)),
    (make_pending_item("false-rescue", words="Decide anything."), "Decide anything.", ("look",)),
    (make_pending_item("application", words="Valley has let us in."), "Valley has let us in.", ("look",)),
    (make_pending_item("seat-rivals", words="Compare the code."), "Compare the code.", ("look",)),
    (make_pending_item("believe", words="Glen"), "Glen has new counting computers. Do you accept them?", ("look",)),
    (make_pending_item("unbelieved", words="Valley"), "Valley has to accept our new counting computers. Tell the delegates there.", ("look",)),
    (make_pending_item("federation-margin", words="Valley"), "See who still answers in Valley, and what we can do.", ("look",)),
    (make_pending_item("tally-ahead", words="Valley"), "We can answer until 8 this evening. Your computer counts the answers after that. Keep it on and online then, or they do not count in Valley.", ("look",)),
    (make_pending_item("tally-waits", words="Valley"), "Enough of us answered, but we have no confirmation that our answers have reached Valley. They can arrive until 8 this evening. Check that our counting computer and theirs are on and online.", ("look",)),
    (make_pending_item("founder", words="our rules were changed"), "Decided there: our rules were changed. If we do not accept that, we can leave.", ("look",)),
    (make_pending_item("old-assembly", words="The roof"), "An assembly voted on “The roof” under rules that we had given up.", ("look",)),
    (make_pending_item("early", words="Ben is treasurer"), "Its records say: Ben is treasurer.", ("look",)),
    (make_pending_item("successor", words="Ben is treasurer"), "Its records say: Ben is treasurer.", ("look",)),
    (make_pending_item("orphaned-node"), "A computer that you added with an old key can still read everything here. Remove it if it is lost.", ("look",)),
    (make_pending_item("phone"), "Ben has a new phone.", ("look",)),
    (make_pending_item("renewed"), "Ben has lost their phone and recovery words, and has new ones.", ("look",)),
    (make_pending_item("vote"), "You can vote until 8 this evening.", ("vote",)),
    (make_pending_item("vote-again", words="For now, “No” counts."), "For now, “No” counts. You can vote again until 8 this evening.", ("vote-again",)),
    (make_pending_item("proxy-vote", words="Cleo"), "You have not voted on behalf of Cleo yet. You can do that on the assembly’s page until 8 this evening.", ("look",)),
    (make_pending_item("touched"), "Since you voted, Ben has said that this strongly affects them.", ("look-again", "vote-stands")),
    (make_pending_item("deed"), "You took this on, and it is due. How is it going?", ("tell",)),
    (make_pending_item("again"), "We wanted to look at this again. Is it still right?", ("say", "propose-else")),
    (make_pending_item("folded"), "Ben asks for their hidden comment to be shown again. Should it be?", ("show", "keep-folded")),
    (make_pending_item("changed"), "Ben changed the text after you agreed. Do you still agree?", ("see-new", "agree")),
    (make_pending_item("instruct", words="The Valley"), "The Valley is voting on this until 8 this evening. What should we say there?", ("answer",)),
    (make_pending_item("endorse", words="The Valley"), "The Valley decided this. Do we agree? We can answer until 8 this evening. If enough councils agree, it can come into force here too.", ("answer",)),
    (make_pending_item("unseen", words="The Valley"), "The Valley is voting on this until 8 this evening, and no one sees the votes before the end. So we cannot say how to vote: our delegate decides alone.", ("look",)),
    (make_pending_item("speaker", words="The Valley"), "No one represents us in The Valley.", ("look",)),
    (make_pending_item("joining", words="The Valley"), "No one represents us in The Valley.", ("look",)),
    (make_pending_item("ask"), "We decided this, but no one has asked the councils that have to agree before it comes into force.", ("ask-councils",)),
    (make_pending_item("seat", words="Elder"), "Elder would like to decide with us. Do you agree?", ("agree",)),
    (make_pending_item("review", words="Valley"), "We review this for Valley. Until it is in force, we can ask about it or send it back. If we do nothing, it goes ahead once the communes agree.", ("look",)),
    (make_pending_item("review-answer", words="We do."), "Our question was answered: “We do.” Until this is in force, we can still send it back.", ("look",)),
    (make_pending_item("handed-over"), "We left this to your committee. One of you has to start its vote.", ("look",)),
    (make_pending_item("question", words="Who pays?"), "We have been asked: Who pays?", ("answer",)),
    (make_pending_item("join"), "Ben wants to join. Do you agree?", ("agree",)),
    (make_pending_item("motion", words="remove cleo"), "Ben asks us to agree: remove cleo.", ("agree",)),
    (make_pending_item("carry", words="The Valley"), "Some hours with other communes are missing from our records, or from those of The Valley.", ("look",)),
    (make_pending_item("hours"), "Ben recorded help that you received. Is this correct?", ("tell",)),
    (make_pending_item("money"), "Ben recorded your share of a cost. Is this correct?", ("tell",)),
    (
        make_pending_item("list", title="The kitchen in May"),
        "We know how many hours each of us can give. One press creates the rota.",
        ("look",),
    ),
    (make_pending_item("shift", words="Cooking"), "Your shift today: Cooking.", ("look",)),
    (make_pending_item("swap", words="Cooking"), "Ben is looking for someone to take over: Cooking.", ("look",)),
    (make_pending_item("free", words="Cooking"), "No one is down for this yet: Cooking. Can you do it?", ("look",)),
    (make_pending_item("taken", words="Cooking"), "Ben is taking over from you: Cooking.", ("look",)),
    (make_pending_item("late", words="Cooking"), "You wanted to take this on, but Ben was first: Cooking.", ("look",)),
    (make_pending_item("order", title="Flour"), "Time is up. Place the order now, or keep it open for longer.", ("look",)),
    (make_pending_item("missed", title="Flour"), "Your last change came too late. Ask Ben if anything is left.", ("look",)),
    (make_pending_item("till"), "Ben recorded something in the common fund. Is this correct?", ("tell",)),
    (make_pending_item("unopenable"), "This secret vote cannot be counted, because its keys are lost. We have to vote again.", ("look",)),
    (make_pending_item("unopened"), "This vote was not opened. Ask again, with more time.", ("vote-later",)),
    (make_pending_item("bill"), "You have placed this order. Record who pays what.", ("look",)),
    (make_pending_item("unordered"), "Ben has left, and no one else can place this order. If you still want it, open a new one.", ("look",)),
    (make_pending_item("keeper"), "Ben bought something for us, and there is no other treasurer to confirm it. Who could take this on?", ("look",)),
    (make_pending_item("ours"), "Hours worked for all of us are waiting for someone to confirm them.", ("look",)),
    (make_pending_item("unsaid"), "Someone left before confirming the hours you recorded. Undo the entry.", ("look",)),
    (make_pending_item("untold"), "Someone left before confirming what you recorded. Undo it, or ask a treasurer to confirm it.", ("look",)),
    (make_pending_item("suggestion"), "Ben suggests a change to your text.", ("look",)),
    (make_pending_item("alternative"), "Ben proposes a different text.", ("look",)),
    (make_pending_item("new-alternative"), "Ben proposes a different text.", ("look",)),
    (make_pending_item("carried"), "Another change was decided first. Do you still agree to the change by Ben?", ("look",)),
    (make_pending_item("overlap"), "The change by Ben is not decided: another one changed the same place first. Anyone can choose a new wording.", ("look",)),
    (make_pending_item("stuck"), "Everyone has answered, but too few agree. Change it, or withdraw it.", ("see-new",)),
    (make_pending_item("gone"), "Someone left before confirming what you recorded. Undo it, or split the cost again.", ("look",)),
    (make_pending_item("proposal"), "Ben proposes this.", ("say", "agree")),
    (make_pending_item("proposal", idle=True), "Ben proposes this. Enough of us agree now. One more yes decides it, even from someone who has already agreed.", ("say", "agree")),
]  # fmt: skip


@for_each_row(("answer", "words", "can"), TURNS)
def test_pending_items_are_described(answer: TurnAnswer, words: str, can: tuple[str, ...]) -> None:
    assert describe_pending_item(answer, Reader(NOW, "nina", ENGLISH)) == StatusText(answer.kind, words, can)


def test_every_kind_of_pending_item_has_a_test_case() -> None:
    core_kinds = [one.item_kinds for name, one in load_features().items() if name.startswith("folkmoot.views.pending.")]
    assert {answer.kind for answer, *_ in TURNS} >= {kind for kinds in core_kinds for kind in kinds}


def make_decision(**changes: Any) -> DecidedAnswer:
    defaults: dict[str, Any] = {
        "sort": "proposal", "id": "p", "title": "A bench", "kind": "adopt", "words": "ben was removed", "time": THURSDAY, "epoch": 3,
        "agreed": 15, "brief": None,
    }  # fmt: skip
    return DecidedAnswer(**{**defaults, **changes})


NEWS = [
    (NewsAnswer(kind="decided", time=NOW, people=[], decided=make_decision()), "“A bench”: Decided on Thursday: 15 of us agreed."),
    (NewsAnswer(kind="decided", time=NOW, people=[], decided=make_decision(title=None)), "Ben was removed. Decided on Thursday: 15 of us agreed."),
    (NewsAnswer(kind="decided", time=NOW, people=[], decided=make_decision(agreed=None)), "“A bench”: Our communes answered on Thursday."),
    (NewsAnswer(kind="decided", time=NOW, people=[], decided=make_decision(brief=make_counted_ballot().brief)), "“A bench”: Approved, 17 to 4."),
    (NewsAnswer(kind="answered", time=NOW, people=[make_person("Mei"), make_person("Ben")], title="A bench"), "Mei and Ben have replied to you about “A bench”."),
    (NewsAnswer(kind="answered", time=NOW, people=[make_person("Mei")]), "Mei has replied to you."),
    (NewsAnswer(kind="joined", time=NOW, people=[make_person("Kofi")]), "Kofi has joined."),
    (NewsAnswer(kind="unopened", time=NOW, people=[], title="A bench?", rules=["discussion"]), "“A bench?”: This vote was not opened: the proposal had not been discussed for long enough."),
    (NewsAnswer(kind="unopened", time=NOW, people=[]), "This vote was not opened."),
]  # fmt: skip


@for_each_row(("answer", "words"), NEWS)
def test_news_items_are_described(answer: NewsAnswer, words: str) -> None:
    assert describe_news(answer, Reader(NOW, "nina", ENGLISH)) == words


def test_every_action_has_a_button_label() -> None:
    offered = {action for table in (VOTES, PROPOSALS, TURNS) for *_, can in table for action in can}
    assert offered | {"whose", "change-text", "reply"} == ACTION_LABELS.keys()
    assert all(button_label(action, ENGLISH) for action in ACTION_LABELS)


def test_a_long_list_of_people_names_the_first_ones() -> None:
    assert join_names(["Ana"], ENGLISH) == "Ana"
    assert join_names(["Ana", "Ben", "Cleo", "Dan", "Eva"], ENGLISH) == "Ana, Ben, Cleo and 2 others"


@for_each_row(
    ("code", "before", "called"),
    [
        ("en", None, "Kitchen rota for June"),
        ("en", ("Our kitchen", 3), "Our kitchen"),
        ("de", ("Die Küche im April", 4), "Die Küche im Juni"),
        ("de", ("The kitchen in January", 1), "The kitchen in June"),
        ("ar", ("Die Küche im Mai", 5), "Die Küche im Juni"),
    ],
)
def test_month_plan_gets_a_name_like_the_previous_one(code: str, before: tuple[str, int] | None, called: str) -> None:
    assert name_month(6, before, load_language(code)) == called
