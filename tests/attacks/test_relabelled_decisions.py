"""An author cannot change the file names of what others agreed to, nor whether it is a rule."""

import pytest

from folkmoot.views.messages.motions.frozen_labels import find_file_naming
from folkmoot.views.queries.motions.rules_and_tasks import is_rule
from tests.support.councils.real_charters import PLAIN, Street, build_setup_charter


class Offer:
    """A proposal with a motion, or a ballot, by the founder of a council of five."""

    def __init__(self, by_vote):
        self.street, self.by_vote = Street(build_setup_charter(), 5), by_vote
        self.world, (self.author, self.friend, *self.others) = self.street.world, self.street.people
        if by_vote:
            self.id = self.question = self.street.open(self.author, PLAIN)
        else:
            self.id = self.world.proposal(self.author)
            effect = {"kind": "adopt", "proposal": self.id, "version": self.id}
            self.question = self.world.move(self.author, effect, (self.id,))

    def say(self, who, kind, body, on, after, **more):
        return self.world.say(who, kind, body, (on,), deps=after and tuple(sorted({on, after})), **more)

    def label(self, rule, after=None):
        """Label the offer and name its files, building only on `after` if that is given. Return the naming."""
        label = self.say(self.author, "talk.rule", {"on": self.id, "rule": rule}, self.id, after)
        return self.say(self.author, "talk.names", {"on": self.id, "names": 0}, self.id, label, texts=(str(rule),))

    def agree(self, *people, after=None):
        vote = "ballot.cast", {"ballot": self.id, "revision": 0, "choice": "yes"}
        for who in people:
            self.say(
                who, *(vote if self.by_vote else ("motion.assent", {"motion": self.question})), self.question, after
            )
        assert not self.world.council.without_effect

    def decide(self):
        epoch = self.world.council.head
        self.street.wait(2 * 86_400_000)
        assert self.world.council.head is not epoch

    def read(self):
        naming = find_file_naming(self.world.council, self.id)
        return is_rule(self.world.council, self.id), naming and naming.id


@pytest.fixture(params=[False, True], ids=["motion", "ballot"])
def offer(request):
    return Offer(request.param)


def test_labels_freeze_at_the_first_answer_by_someone_else(offer):
    offer.label(False)
    offer.agree(offer.author)
    seen = offer.label(True)
    offer.agree(offer.others[0])
    offer.label(False)
    offer.label(False, after=seen)
    assert offer.read() == (True, seen)
    offer.agree(*offer.others[1:])
    offer.decide()
    assert offer.read() == (True, seen)


@pytest.mark.parametrize("is_decided", [False, True])
def test_backdated_answer_of_a_friend_changes_nothing(offer, is_decided):
    earlier, seen = offer.label(False), offer.label(True)
    offer.agree(*offer.others)
    if is_decided:
        offer.decide()
    offer.agree(offer.friend, after=earlier)
    assert offer.read() == (True, seen)


def test_answer_that_ignores_the_labels_does_not_remove_them(offer):
    seen = offer.label(True)
    offer.agree(offer.friend, after=offer.question)
    assert offer.read() == (True, seen)
    offer.agree(*offer.others)
    offer.label(False)
    assert offer.read() == (True, seen)


def test_unlabelled_decision_can_get_a_label_but_no_file_names(offer):
    offer.agree(*offer.others)
    offer.decide()
    offer.label(True, after=offer.id)
    assert offer.read() == (True, None)
    offer.agree(offer.friend)
    offer.label(False)
    assert offer.read() == (False, None)
