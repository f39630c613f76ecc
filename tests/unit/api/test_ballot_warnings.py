"""A ballot that would undo a decision says so, and an everyday one does not."""

import pytest

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_votes_to_cast
from folkmoot.views.queries.ballots.ballot_warnings import describe_reversal
from folkmoot.views.queries.ballots.ballots import build_ballot_answer
from folkmoot.web.notifications.email_digests import _format_item
from folkmoot.web.notifications.push_messages import build_push_message
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.real_charters import DAY, PLAIN, Street, build_setup_charter
from tests.support.councils.small_councils import Person, World
from tests.support.federations.federations import build_mandate
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.slow
WOULD, COULD = (f"This {verb} undo what 6 of us decided." for verb in ("would", "could"))
ELECTION = {"rule": "approval/1", "options": ["One", "Other"], "seats": 1}


class Commune(Street):
    """Six members, of whom a fifth can decide a ballot. All six sign its motions."""

    def __init__(self) -> None:
        super().__init__(build_setup_charter(ballots={"quorum": ["at_least", 1, 5]}), 6)
        above = World(Person("Vera"))
        parent, (ada, ben, *_) = {"parent": above.council.id}, self.people
        self.agree({"kind": "join", **parent})
        instruct, office = {"kind": "instruct", **parent, "ballot": bytes(32)}, {"kind": "office", "office": "cook"}
        term = {"since": self.world.clock, "until": self.world.clock + 365 * DAY}
        both = build_mandate(self.world, above, ada, ben, **term)
        self.effects = {
            "yes": {**instruct, "split": [[1, 1, "yes"]]},
            "no": {**instruct, "split": [[1, 1, "no"]]},
            "yes elsewhere": {**instruct, "ballot": bytes([1] * 32), "split": [[1, 1, "yes"]]},
            "no or abstain": {**instruct, "allowed": ["no", "abstain"]},
            "Ada cooks": {**office, "members": [self.id(ada)]},
            "Ben cooks": {**office, "members": [self.id(ben)]},
            "both cook": {**office, "members": [self.id(ada), self.id(ben)]},
            "elect a cook": {"kind": "elect", "office": "cook", "candidates": [self.id(ada), self.id(ben)]},
            "send Ada": build_mandate(self.world, above, ada, **term),
            "send Ada anew": build_mandate(self.world, above, ada, device=6, **term),
            "send Ben": build_mandate(self.world, above, ben, **term),
            "send both": both,
            "elect a delegate": {"kind": "elect-delegates", **parent, "candidates": both["delegates"], **term},
            "recall Ada": {"kind": "recall", **parent, "person": ada.key},
        }

    def decide(self, *names: str) -> None:
        for name in names:
            motion = self.world.move(self.people[0], self.effects[name])
            for who in self.people[1:]:
                self.world.assent(who, motion)
            self.world.epoch()

    def ask(self, name: str) -> bytes:
        return self.open(self.people[0], ELECTION if "elect" in name else PLAIN, effect=self.effects[name])

    def warn_of(self, name: str) -> str:
        ballot = self.ask(name)
        return describe_reversal(self.council, self.council.ballot_box.ballots[ballot], Language())


@pytest.mark.parametrize(
    ("decided", "days", "expected"),
    [
        ([], 0, {"yes": "", "Ada cooks": "", "elect a cook": "", "send Ada": "", "elect a delegate": ""}),
        (["no"], 0, {"yes": WOULD, "no or abstain": WOULD, "no": "", "yes elsewhere": ""}),
        (["no or abstain"], 0, {"yes": WOULD, "no": ""}),
        (["Ada cooks"], 0, {"Ben cooks": WOULD, "elect a cook": COULD, "both cook": "", "Ada cooks": ""}),
        (["Ada cooks"], 355, {"Ben cooks": WOULD, "elect a cook": ""}),
        (["send Ada"], 0, {"send Ben": WOULD, "recall Ada": WOULD, "elect a delegate": COULD, "send both": ""}),
        (["send Ada"], 355, {"send Ben": "", "elect a delegate": "", "send Ada": ""}),
        (["send Ada", "recall Ada"], 0, {"send Ada anew": WOULD, "elect a delegate": COULD, "send Ben": ""}),
        (["send Ada", "recall Ada", "send Ada anew"], 0, {"send Ada anew": ""}),
    ],
)
def test_only_a_ballot_that_reverses_a_decision_is_warned_of(decided, days, expected):
    commune = Commune()
    commune.decide(*decided)
    commune.world.clock += days * DAY
    assert {name: commune.warn_of(name) for name in expected} == expected


@pytest.mark.parametrize("against", [0, 2])
def test_a_few_undo_a_majority_unless_as_many_vote_no(against):
    commune = Commune()
    commune.decide("no")
    commune.vote(ballot := commune.ask("yes"), commune.people[:2], "yes")
    commune.vote(ballot, commune.people[2 : 2 + against], "no")
    commune.wait(2 * DAY)
    assert commune.warn_of("no") == ("" if against else "This would undo what 2 of us decided.")


@pytest.mark.trio
async def test_now_the_votes_page_and_a_further_notification_warn_once_there_is_something_to_undo(tmp_path):
    commune = Commune()
    page, reader = f"/b/{format_operation_id(commune.ask('Ben cooks'))}", commune.people[5]
    async with open_pages(tmp_path, commune.world) as hall:
        first = build_push_message(hall.hall, reader.device(), (), 0, Language())
        assert "ould undo" not in " ".join([*first.words, await hall.page(reader), await hall.page(reader, page)])
        commune.decide("Ada cooks")
        await hall.hears()
        assert [(await hall.page(reader, path)).count(COULD) for path in ("", page)] == [1, 1]
        (item,) = list_votes_to_cast(
            hall.node.service, hall.node.service.councils[commune.council.id], commune.id(reader)
        )
        assert _format_item(item, Reader(commune.world.clock)).endswith(f"). {COULD}")
        second = build_push_message(hall.hall, reader.device(), first.names, 0, Language())
        assert "A vote could undo one of our decisions." in second.words


@pytest.mark.trio
async def test_the_api_warns_of_a_recalled_key_in_renewals_and_elections(tmp_path):
    commune = Commune()
    commune.decide("send Ada")
    ballots = [commune.ask(name) for name in ("send Ada", "elect a delegate", "send Ada anew")]
    commune.decide("recall Ada")
    async with open_pages(tmp_path, commune.world) as hall:
        council = hall.node.service.councils[commune.council.id]
        answers = [build_ballot_answer(hall.node.service, council, council.ballot_box.ballots[id]) for id in ballots]
    assert ["names the old key" in " ".join(one.warnings) for one in answers] == [True, True, False]
