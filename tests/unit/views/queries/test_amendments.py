"""Amendments survive each other, and drafts ask no one."""

import pytest

from folkmoot.cli.actions.discussion.proposal_output import ProposalView, show_proposal
from folkmoot.cli.actions.motions.text_assents import ChosenVersion, present_version
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.discussion.drafts import is_draft
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.queries.discussion.proposals import build_proposal_answer
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.life.commune import MemoryService
from tests.support.councils.real_charters import PLAIN, Street, build_setup_charter
from tests.support.pages.page_client import open_pages

RULES = "# Quiet\nIt is quiet from {}:00.\n\n# Money\nWe spend {} euros.\n\n# Guests\nThey stay {} nights."
ANA, BEN, CLEO, DAN, EVA = range(5)


class Rules:
    """Five members, of whom three decide. Ana has proposed the rules."""

    def __init__(self):
        self.street = Street(build_setup_charter(), 5)
        self.world, self.people, self.council = self.street.world, self.street.people, self.street.world.council
        self.id = self.world.proposal(self.people[ANA], "Rules", RULES.format(22, 200, 3))
        self.proposal = self.council.discussion.proposals[self.id]

    def say(self, who, kind, body, on, *texts):
        return self.world.say(self.people[who], kind, body, (on,), texts=texts)

    def adopt(self, version):
        adopted = self.council.head.adopted.get(self.id)
        return {"kind": "adopt", "proposal": self.id, "version": version, "replaces": adopted and adopted.version}

    def agree(self, version, *people):
        motions = [self.say(who, "motion.move", {"effect": self.adopt(version)}, version) for who in people]
        self.street.wait(1000)
        return motions

    def amend(self, figures, *people, title="Rules", files=()):
        base = self.council.head.adopted[self.id].version
        body = {"proposal": self.id, "replaces": base, "text": 0, "title": 1, "files": [2] if files else None}
        version = self.say(people[0], "proposal.amend", body, base, RULES.format(*figures), title, *files)
        self.agree(version, *people)
        return version

    def vote_on(self, version):
        self.street.wait(4 * 86_400_000)
        return self.street.open(
            self.people[DAN], PLAIN, *{self.id, version}, proposal=self.id, pins=[version], effect=self.adopt(version)
        )

    @property
    def statuses(self):
        service = MemoryService(self.world)
        return ProposalStatuses(service, self.council, PeopleNames(service, self.council))

    @property
    def carried(self):
        return self.statuses.list_carried(self.proposal)

    def find_origin(self, version):
        return self.statuses.find_origin(self.proposal, self.proposal.versions[version]).id

    def print(self, signed=None):
        """Print what `moot show` does, or what `moot assent --version` does in a script."""
        answer = build_proposal_answer(MemoryService(self.world), self.council, self.proposal)
        if signed is None:
            view = ProposalView("Rules", answer.proposal, False, False, False)
            return show_proposal(answer, Reader(self.world.clock, None, Language()), view)
        chosen = ChosenVersion(answer.get_version(format_operation_id(signed)), asks=False, shows=False)
        return present_version(None, answer, chosen, signs=True)

    def inbox(self, who):
        items = list_inbox_items(MemoryService(self.world), self.council, membership(self.world, self.people[who]))
        return [item for item in items if item.id == format_operation_id(self.id)]

    def asked(self, kind):
        return [who for who in range(5) if kind in [item.kind for item in self.inbox(who)]]


@pytest.fixture
def rules():
    rules = Rules()
    rules.agree(rules.id, ANA, BEN, CLEO)
    return rules


def test_an_amendment_survives_two_decisions_but_no_yes_does(rules):
    dans = rules.amend((23, 200, 3), DAN, CLEO)
    assert rules.inbox(EVA)[0].page.endswith(f"?text={format_operation_id(dans)}")
    rules.amend((22, 150, 3), BEN, ANA, CLEO)
    assert [(one.origin.id, one.text, one.wording) for one in rules.carried] == [(dans, RULES.format(23, 150, 3), None)]
    assert rules.asked("carried") == [CLEO, DAN]
    merged = rules.amend((23, 150, 3), EVA)
    assert (rules.carried[0].wording.agree, rules.find_origin(merged)) == (1, dans)
    rules.amend((22, 150, 5), BEN, ANA, CLEO)
    assert [(one.ids, one.text) for one in rules.carried] == [((dans, merged), RULES.format(23, 150, 5))]
    assert rules.asked("carried") == [CLEO, DAN, EVA]
    copies = [rules.amend((23, 150, 5), who) for who in (CLEO, EVA)]
    assert sorted(rules.carried[0].wording.ids) == sorted(copies)
    assert rules.asked("carried") == [DAN]
    rules.agree(copies[0], DAN, EVA)
    assert rules.council.head.adopted[rules.id].version == copies[0]
    assert (rules.carried, rules.find_origin(copies[0])) == ([], dans)


def test_only_the_exact_merge_keeps_its_author(rules):
    dans = rules.amend((23, 200, 3), DAN, CLEO, files=["Plan"])
    rules.amend((22, 150, 3), BEN, ANA, CLEO, title="Laws")
    for nights, title, file in ((30, "Laws", "Plan"), (3, "Rules", "Plan"), (3, "Laws", "Another plan")):
        forged = rules.amend((23, 150, nights), EVA, title=title, files=[file])
        assert (rules.find_origin(forged), rules.carried[0].wording) == (forged, None)
    assert rules.find_origin(rules.amend((23, 150, 3), EVA, title="Laws", files=["Plan"])) == dans


def test_supporters_are_told_of_an_overlap_but_not_of_what_is_contained(rules):
    rules.amend((23, 200, 3), DAN, CLEO)
    rules.amend((22, 150, 3), EVA)
    rules.amend((21, 150, 3), BEN, ANA, EVA)
    assert [one.text for one in rules.carried] == [None]
    assert (rules.asked("overlap"), rules.asked("carried")) == ([CLEO, DAN], [])
    rules.amend((21, 100, 3), BEN, ANA, EVA)
    assert rules.asked("overlap") == [CLEO, DAN]
    rules.amend((23, 100, 3), DAN)
    assert not rules.carried


def test_a_copy_whose_file_has_another_name_is_not_signed_with_the_original(rules):
    versions = [rules.amend((23, 200, 3), who, files=["Offer"]) for who in (DAN, EVA)]
    assert len(rules.statuses.list_open(rules.proposal)) == 1
    rules.say(EVA, "talk.names", {"on": versions[1], "names": 0}, versions[1], "accepted.txt")
    assert len(rules.statuses.list_open(rules.proposal)) == 2


def test_withdrawing_objecting_and_deleting_end_the_request(rules):
    dans = rules.amend((23, 200, 3), DAN)
    (assent,) = rules.agree(dans, CLEO)
    rules.say(CLEO, "motion.withdraw", {"assent": assent}, assent)
    rules.agree(dans, EVA)
    rules.amend((22, 150, 3), BEN, ANA, CLEO)
    assert rules.asked("carried") == [DAN, EVA]
    rules.say(EVA, "comment.write", {"on": dans, "text": 0}, dans, "✗ Not both.")
    assert rules.asked("carried") == [DAN]
    rules.say(DAN, "talk.erase", {"operation": dans, "attachments": [0]}, dans)
    assert not rules.carried


def test_a_flood_of_amendments_displaces_no_other(rules):
    dans = rules.amend((23, 200, 3), DAN)
    for nights in range(4, 18):
        rules.amend((22, 200, nights), EVA)
    rules.amend((22, 150, 3), BEN, ANA, CLEO)
    assert len(rules.carried) == 12
    assert rules.statuses.find_carried(rules.proposal, dans)


def test_a_vote_that_a_yes_would_make_pointless_is_named(rules, capsys):
    dans, bens = rules.amend((23, 200, 3), DAN), rules.amend((22, 150, 3), BEN, ANA)
    ballot, statuses = rules.vote_on(dans), rules.statuses
    for version, expected in ((dans, []), (bens, [ballot])):
        wording = statuses.arrange(rules.proposal).find(version)
        assert [one.id for one in statuses.list_endangered_ballots(rules.proposal, wording)] == expected
        rules.print(version)
        assert ("that vote has no effect" in capsys.readouterr().err) == bool(expected)
    rules.agree(bens, CLEO)
    assert not rules.statuses.list_open(rules.proposal)
    rules.print()
    merge = capsys.readouterr().out.partition("everyone has to agree again")[2]
    assert ("23" in merge, "euros" in merge, "--take" in merge) == (True, False, True)
    rules.print(dans)
    assert "may undo it" in capsys.readouterr().err
    assert rules.asked("carried") == [DAN]


@pytest.mark.parametrize("by_vote", [False, True])
def test_a_draft_asks_no_one_until_any_motion_or_vote_ends_it_for_good(by_vote, capsys):
    rules = Rules()

    def mark(who, draft):
        rules.say(who, "talk.draft", {"on": rules.id, "draft": draft}, rules.id)
        return is_draft(rules.council, rules.id)

    assert not mark(BEN, True)
    assert rules.asked("proposal") == [BEN, CLEO, DAN, EVA]
    assert [mark(ANA, True), mark(ANA, False), mark(ANA, True), mark(BEN, False)] == [True, False, True, True]
    rules.say(BEN, "proposal.suggest", {"on": rules.id, "text": 0}, rules.id, "No rules.")
    assert (rules.asked("proposal"), rules.asked("suggestion")) == ([], [])
    rules.print()
    assert "This is a draft" in capsys.readouterr().out
    if by_vote:
        rules.vote_on(rules.id)
    else:
        (motion,) = rules.agree(rules.id, BEN)
        rules.say(BEN, "motion.withdraw", {"assent": motion}, motion)
    assert not mark(ANA, True)
    assert by_vote or EVA in rules.asked("proposal")


@pytest.mark.parametrize("late", [0, 1], ids=["text", "title"])
def test_an_amendment_is_merged_once_all_of_it_has_arrived(rules, late):
    dans = rules.amend((23, 200, 3), DAN, title="Laws")
    rules.amend((22, 150, 3), BEN, ANA, CLEO)
    service = MemoryService(rules.world)
    find = service.find_attachment
    service.find_attachment = service.open_attachment = lambda *key: None if key[1:] == (dans, late) else find(*key)
    assert not ProposalStatuses(service, rules.council, rules.statuses.names).list_carried(rules.proposal)
    assert [one.title for one in rules.carried] == ["Laws"]


@pytest.mark.trio
async def test_a_supporter_gets_a_voting_paper_only_for_a_signed_merge(rules, tmp_path):
    rules.amend((23, 200, 3), DAN, CLEO)
    rules.amend((22, 150, 3), BEN, ANA, CLEO)
    path = f"/paper/{format_operation_id(membership(rules.world, rules.people[CLEO]))}"
    async with open_pages(tmp_path / "home", rules.world) as pages:
        assert "data-what=" not in await pages.page(rules.people[ANA], path)
        merged = rules.amend((23, 150, 3), DAN)
        await pages.hears()
        assert f'data-what="{format_operation_id(merged)}"' in await pages.page(rules.people[ANA], path)
