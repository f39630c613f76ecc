from folkmoot_protocol.council.discussion.proposals import CommentRecord, Discussion
from folkmoot_protocol.council.operations.kinds import Comment, Merge, WithdrawProposal
from folkmoot_protocol.ids import Membership
from tests.attacks.councils import found_with_members, membership
from tests.support.councils.small_councils import seed


def test_versions_form_a_tree() -> None:
    world, (ada, ben) = found_with_members("Ben")
    proposal = world.proposal(ada)
    amendment = {"proposal": proposal, "replaces": proposal, "text": 0}
    heads = tuple(world.council.heads())
    one = world.say(ada, "proposal.amend", amendment, deps=heads, texts=("one",))
    two = world.say(ben, "proposal.amend", amendment, deps=heads, texts=("two",))
    opened = world.council.discussion.proposals[proposal]
    assert opened.author == membership(world, ada)
    assert [version.id for version in opened.ordered()] == [proposal, *sorted([one, two])]
    assert [version.id for version in opened.latest()] == sorted([one, two])
    assert opened.versions[two].author == membership(world, ben)
    three = world.say(ben, "proposal.amend", {**amendment, "replaces": one}, (one,), texts=("three",))
    assert [version.id for version in opened.latest()] == [two, three]
    assert all(world.council.discussion.proposal_of[version] == proposal for version in (proposal, one, two, three))


def test_comments_belong_to_the_operation_that_they_name() -> None:
    world, (ada, ben) = found_with_members("Ben")
    proposal = world.proposal(ada)
    first = world.say(ben, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=("why?",))
    answer = world.say(ada, "comment.write", {"on": first, "text": 0}, (first,), texts=("because",))
    discussion = world.council.discussion
    assert discussion.thread == {proposal: [first], first: [answer]}
    assert (discussion.remarks[answer].on, discussion.remarks[answer].author) == (first, membership(world, ada))


def test_author_can_withdraw_a_proposal() -> None:
    world, (ada, _ben) = found_with_members("Ben")
    proposal = world.proposal(ada)
    withdrawal = world.say(ada, "proposal.withdraw", {"proposal": proposal}, (proposal,))
    assert world.council.discussion.proposals[proposal].withdrawn == {withdrawal}


def test_an_operation_without_content_changes_nothing() -> None:
    discussion = Discussion()
    empty = discussion.data()
    who = Membership(seed("who"))
    discussion.add(seed("a"), 1, 0, who, Merge())
    assert discussion.data() == empty
    assert discussion.take(seed("a"), None) is None
    assert discussion.take(seed("a"), WithdrawProposal(seed("gone"))) is None


def test_an_added_operation_can_be_removed_completely() -> None:
    discussion = Discussion()
    empty = discussion.data()
    who = Membership(seed("who"))
    remark = Comment(seed("p"), 2)
    discussion.add(seed("r"), 5, 77, who, remark)
    assert discussion.take(seed("r"), None) == (5, 77, who, remark)
    assert discussion.data() == empty
    assert discussion.thread == {}


def test_comments_are_ordered_by_signing_time_not_arrival() -> None:
    discussion, who = Discussion(), Membership(seed("who"))
    for name, time in (("late", 5), ("early", 3), ("same", 5), ("between", 4)):
        discussion.remark(name.encode(), CommentRecord(seed("on"), who, 1, time, 0))
    assert discussion.since(0) == [b"early", b"between", b"late", b"same"]
    assert discussion.since(4) == [b"late", b"same"]
    assert discussion.since(5) == []
    discussion.take(b"late", None)
    assert discussion.since(3) == [b"between", b"same"]
