"""Commissioned services: their terms, who can grade them, and what a dishonest or silent member changes."""

import random
import re
import time
from datetime import date, timedelta

import pytest

from folkmoot.cli.actions.federation.question_progress import format_stages
from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts import Money
from folkmoot.features.services.draft_queries import draft_vote
from folkmoot.features.services.queries import find_allocation
from folkmoot.features.services.renewal_queries import History, add_period, infer_period
from folkmoot.features.services.schemas import ServiceAsked
from folkmoot.features.services.terms import LABELS, Terms, format_terms, parse_terms
from folkmoot.features.till.decision_queries import list_decision_choices
from folkmoot.formats.texts.changes import compare_texts
from folkmoot.testing import people
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.federation_state import find_progress
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.life.account_entries import _entry
from tests.life.ballots import open_vote
from tests.life.commune import Commune, ImpossibleAction
from tests.life.services import read_service, write_terms
from tests.support.federations.delegate_federations import DelegateFederation, read_part
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.unit.plugins.test_running_plugins import ask_api
from tests.unit.web.pages.test_matters import open_commune_pages, sync_logs

DAY = 86_400_000
pytestmark = pytest.mark.slow
PROMISES = ["On time", "Fair pay"]
QUESTION = {"rule": "majority-judgement/1", "options": PROMISES, "seats": 2, "settings": {"best": 5}}
TEXT = "Provider: Sunrise\nTotal amount: 900 EUR\nPromise: On time\nReview date: 2027-03-01\nAssessed by the committee: Users"


class Care:
    """Four members with a service, which Ada, Ben and Cyd assess as Users."""

    def __init__(self, days=0, **changes):
        c = self.c = Commune.of(4)
        self.form("Users", "Ada", "Ben", "Cyd")
        terms = {"provider": "Sunrise", "amount": "900 EUR", "promises": PROMISES, "committee": "Users"}
        text = write_terms(c, ServiceAsked(**terms | {"review": str(c.day + timedelta(days))} | changes))
        self.id = c.say("Dov", "proposal.open", {"title": 0, "text": 1}, texts=("Home care", text))
        self.adopt(self.id)

    def adopt(self, id):
        for who in ("Ada", "Ben", "Cyd"):
            self.c.agree(who, id)
        self.c.epoch()

    def move(self, **effect):
        motion = self.c.say("Dov", "motion.move", {"effect": effect})
        for who in ("Ada", "Ben"):
            self.c.agree(who, motion)
        self.c.epoch()

    def form(self, name, *people, kind="form"):
        self.move(kind=kind, committee=name, remit="Care", members=list(map(self.c.member, people)))

    def amend(self, text=None, **asked):
        text = text or write_terms(self.c, ServiceAsked(format_operation_id(self.id), **asked))
        base = self.c.council.head.adopted[self.id].version
        return self.c.say(
            "Dov", "proposal.amend", {"proposal": self.id, "replaces": base, "text": 0}, base, texts=(text,)
        )

    def open(self, who="Ada", question=QUESTION, **more):
        fields = {
            key: value for key, value in ({"pins": [self.id], "committee": "Users"} | more).items() if value is not None
        }
        ballot = open_vote(self.c, who, question, "Assessment", *fields["pins"], **fields)
        self.c.epoch()
        return ballot

    def vote(self, ballot, days=3, **choices):
        for who, choice in choices.items():
            self.c.say(who, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": choice}, ballot)
        self.c.pass_by(days * DAY)

    @property
    def it(self):
        return read_service(self.c, self.id)

    @property
    def grades(self):
        return [(one.grade, one.graded) for one in self.it.terms.promises]

    def list_payable(self):
        choices = list_decision_choices(self.c.shelf, self.c.council, PeopleNames(self.c.shelf, self.c.council))
        return {parse_operation_id(id) for id, _ in choices}

    def list_asked(self):
        return [
            who
            for who in self.c.here()
            if any((one.kind, one.section) == ("assess", "waiting") for one in self.c.now(who))
        ]


def test_terms_are_read_back_in_every_language():
    rng = random.Random(1)
    pieces = ["Promise:", "Total amount: 1 EUR", "#", "رعاية", "İş", "é", "2027-01-01", ":", "•", "王"]

    def write():
        return " ".join(rng.choices(pieces, k=rng.randint(1, 3)))

    for _ in range(300):
        money = Money(rng.randrange(10 ** rng.randint(1, 9)), rng.choice(["EUR", "JPY", "KWD"]))
        promises = tuple(dict.fromkeys(write() for _ in range(rng.randint(1, 5))))
        day = date(2020, 1, 1) + timedelta(rng.randrange(9999))
        terms = Terms(
            write(),
            money,
            promises,
            day,
            write(),
            rng.randrange(9),
            rng.random() < 0.5,
            rng.choice([*LABELS]),
            "So: on",
        )
        text = format_terms(terms)
        assert parse_terms(text) == parse_terms(text.replace("\n\n", "\r\n")) == terms
        assert parse_terms(text + "\n" + rng.choice(text.split("\n\n")[:-1])) is None


def test_ending_is_shown_as_one_added_line():
    for code, labels in LABELS.items():
        terms = parse_terms(TEXT)._replace(language=code)
        changes = compare_texts(format_terms(terms), format_terms(terms._replace(is_ended=True))).changes
        assert [one.parts for one in changes] == [[("new", labels[0])]]


def test_unclear_terms_are_not_read():
    assert parse_terms(TEXT) == Terms("Sunrise", Money(90_000, "EUR"), ("On time",), date(2027, 3, 1), "Users")
    for old, new in [
        ("Provider", "We reject this:\nProvider"),
        ("Total", "T\u043etal amount: 9 EUR\nTotal"),
        ("900 EUR", "900 EUR\nGesamtbetrag: 9 EUR"),
        ("900", "1.900"),
        ("On time", "\u202eOn time"),
        ("On time", "On time\nPromise: on  time"),
        ("On time", "\nPromise: ".join("abcdef")),
        ("03-01", "02-30"),
        ("2027", "9999"),
    ]:
        assert parse_terms(TEXT.replace(old, new)) is None, new


def test_unusable_terms_are_refused():
    care = Care()
    for rule, asked in {
        "terms": {"promises": []},
        "amount": {"amount": "1.200"},
        "review": {"review": "1999-01-01"},
        "assessors": {"lot": 5},
        "idle": {},
    }.items():
        with pytest.raises(ImpossibleAction, match=f"service-{rule}"):
            care.amend(**asked)


def test_grades_survive_silence_rival_votes_and_repetition():
    care = Care()
    assert care.list_asked() == ["Ada", "Ben", "Cyd"]
    first, second = care.open("Ada"), care.open("Ben")
    assert (care.it.step, care.list_asked()) == ("grading", [])
    care.vote(first, 0, Ada=[1, None])
    care.vote(second, Ben=[2, 4])
    assert (care.grades, care.it.terms.asked, care.list_asked()) == ([(1, 2), (4, 1)], 3, ["Cyd"])
    care.vote(care.open("Cyd"), Ben=[5, 5], Cyd=[5, 5])
    assert (care.grades, care.it.step) == ([(2, 3), (4, 2)], "graded")


def test_opener_cannot_hide_a_grade_by_withdrawing():
    care = Care()
    ballot = care.open()
    care.c.part("Ada")
    care.vote(ballot, 0, Ben=[0, 1])
    care.c.apart["Ada"].say("Ada", "ballot.withdraw", {"ballot": ballot}, ballot)
    care.c.meet("Ada")
    care.c.pass_by(3 * DAY)
    assert care.grades == [(0, 1), (1, 1)]


def test_other_votes_are_not_the_assessment():
    care = Care(days=2)
    care.form("Friends", "Ada")
    assert (care.it.step, care.list_asked()) == ("wait", [])
    care.vote(care.open(), Ada=[5, 5])
    for lie in [
        {"committee": "Friends"},
        {"committee": None},
        {"question": QUESTION | {"options": PROMISES[::-1]}},
        {"question": QUESTION | {"settings": {"best": 10}}},
        {"weights": [[care.c.member("Ada"), 9, 1]]},
        {"text": 0},
        {"pins": [care.amend(amount="9000")]},
        {"deadline": care.c.world.clock + 300 * DAY},
    ]:
        care.vote(care.open(**lie), 0, Ada=[5, 5])
        assert care.it.step == "assess", lie
    care.vote(care.open(), Ada=[1, 2])
    assert (care.grades, care.it.terms.amount) == ([(1, 1), (2, 1)], 90_000)


def test_replacements_keep_the_language_and_the_earlier_grades():
    care = Care(language="de")
    care.vote(care.open(), Ada=[1, 2])
    for total in (180_000, 270_000):
        care.adopt(care.amend(action="renew"))
        assert (find_allocation(care.c.shelf, care.c.council, care.id), care.it.step) == ((total, "EUR"), "wait")
    assert write_terms(care.c, ServiceAsked(care.it.proposal, "end")).startswith("Wir beenden")
    end = care.amend(action="end")
    assert care.it.step == "wait"
    care.adopt(end)
    assert care.it.step == "ended"
    care.adopt(care.amend("Something else."))
    assert care.it.terms is None
    assert [[one.grade for one in terms.promises] for terms in care.it.earlier] == [[1, 2]]


def test_dissolved_committee_is_replaced_and_workers_are_named():
    care = Care(provider="Workers")
    care.form("Workers", "Dov")
    assert not care.it.warnings
    care.open()
    care.move(kind="dissolve", committee="Users")
    assert (care.it.step, len(care.list_asked())) == ("no committee", 4)
    care.adopt(care.amend(committee="Workers"))
    assert care.list_asked() == ["Dov"]
    assert care.it.warnings == ["Some of the assessors seem to do the work themselves: Dov."]


def test_only_the_first_lot_among_all_members_chooses_the_assessors():
    care = Care(committee=None, lot=2)
    c, name = care.c, care.it.terms.committee
    lot = draft_vote(c.shelf, c.council, PeopleNames(c.shelf, c.council), care.it)[1]["question"]
    care.vote(care.open(question=lot | {"options": lot["options"][:3]}, committee=None))
    assert care.it.step == "draw"
    draws = set()
    for _ in range(4):
        care.vote(care.open(question=lot, committee=None))
        draws.add(tuple(c.called(parse_operation_id(one.membership)) for one in care.it.assessors))
    ((first, second),) = draws
    assert care.list_payable() == {care.id}
    care.form(name, first)
    care.vote(care.open(first, committee=name), **{first: [5, 5]})
    assert care.it.step == "appoint"
    care.form(name, first, second, kind="reform")
    care.vote(care.open(first, committee=name), **{second: [0, 3]})
    assert care.grades == [(0, 1), (3, 1)]
    renewal = care.amend(action="renew")
    care.vote(care.open(question=lot, committee=None, pins=[renewal]))
    care.adopt(renewal)
    assert care.it.step == "draw"


@pytest.mark.trio
async def test_providers_are_left_out_of_the_draw_and_no_one_else(tmp_path):
    care = Care(committee=None, lot=3, provider="Ada and Workers")
    c = care.c
    care.form("Workers", "Ben")
    c.say("Cyd", "talk.deed", {"on": care.id, "does": True}, care.id)
    lot = draft_vote(c.shelf, c.council, PeopleNames(c.shelf, c.council), care.it)[1]["question"]
    swapped = ["others" if name == "Ada" else "providers" for name in lot["options"]]
    care.vote(care.open(question=lot | {"settings": lot["settings"] | {"classes": swapped}}, committee=None))
    c.say("Dov", "talk.deed", {"on": care.id, "does": True}, care.id)
    assert care.it.step == "draw", "Dov was no provider when he was left out"
    c.say("Dov", "talk.deed", {"on": care.id, "does": False}, care.id)
    care.vote(draw := care.open(question=lot, committee=None))
    c.say("Cyd", "talk.deed", {"on": care.id, "does": False}, care.id)
    care.move(kind="dissolve", committee="Workers")
    assert ([one.name for one in care.it.assessors], care.it.warnings) == (["Dov"], [])
    async with open_pages(tmp_path, c.world) as pages:
        page = plain_page_text(await pages.page(c.people["Ada"].person, f"/b/{format_operation_id(draw)}"))
    assert "Drawn by lot: Dov." in page
    assert "Left out of the draw:" in page
    assert "Make it official" not in page


def test_draw_among_all_members_keeps_its_assessors():
    care = Care(provider="Ada")
    care.adopt(version := care.amend(lot=4))
    assert care.it.terms.committee == "Assessors · Home care"
    lot = {"rule": "sortition/1", "options": list("abcd"), "seats": 4}
    care.vote(care.open(question=lot, committee=None, pins=[version]))
    assert len(care.it.assessors) == 4
    assert care.it.warnings == ["Some of the assessors seem to do the work themselves: Ada."]


def test_renewal_adds_whole_months_and_ignores_corrections():
    # The first versions were adopted on 30 December 2026. The last entry is the renewal.
    for story in [
        "2028-01-10=12000 2028-01-17=12100 2029-01-17=24200",
        "2028-01-10=12000 2028-02-20=12100 2029-02-20=24200",
        "2028-01-31=900 2029-01-31=1800",
        "2028-06-30=900 2029-12-31=1800",
        "2027-07-01=600 2028-01-01=1200 2028-07-01=1800",
        "2027-07-01=600 2028-01-01=1200 2028-01-08=1300 2028-07-08=2000",
        "2027-07-01=600 2028-01-01=600 2028-01-01=1300 2028-07-01=2000",
        "2027-03-31=300 2027-06-30=600 2027-09-30=900 2027-12-31=1200",
        "2027-01-30=50 2027-02-28=100 2027-03-30=150",
        "2027-02-28=50 2028-02-29=650 2029-02-28=1250",
        "2028-02-28=50 2029-02-28=650 2030-02-28=1250 2031-02-28=1850 2032-02-28=2450",
        "2026-06-15=300 2026-12-15=600 2027-06-15=900",
        "2026-01-15=300 2026-04-15=600 2027-03-30=900",
    ]:
        *versions, renewed = (
            parse_terms(TEXT)._replace(review=date.fromisoformat(day), money=Money(int(total), "EUR"))
            for day, total in (one.split("=") for one in story.split())
        )
        history = History(date(2026, 12, 30), versions)
        assert add_period(history, infer_period(history), history.start) == renewed, story


@pytest.mark.trio
async def test_pages_tell_a_false_assessment_from_the_true_one(tmp_path):
    care = Care()
    true, false, ada = care.open(), care.open(committee=None), care.c.people["Ada"].person
    broken, id = format_operation_id(care.amend("Provider: Ada")), care.it.proposal
    unusable = format_operation_id(care.amend(TEXT.replace("2027", "1970").replace("Users", "Friends")))
    async with open_pages(tmp_path, care.c.world) as pages:
        page = await pages.page(ada, f"/p/{id}?text={unusable}")
        assert page.index("no committee called") < page.index("review date has passed") < page.index('id="text"')
        assert "no committee called" in " ".join(await ask_api(pages, f"/changes/{unusable}"))
        for ballot in (true, false):
            notes = " ".join((await ask_api(pages, f"/ballots/{format_operation_id(ballot)}"))["notes"])
            assert ("does not count as the assessment" in notes) == (ballot == false)
            page = await pages.page(ada, f"/b/{format_operation_id(ballot)}")
            assert ("does not count as the assessment" in page, "fully kept" in page) == (
                ballot == false,
                ballot == true,
            )
        page = await pages.page(ada, f"/p/{id}")
        assert "Grade the promises" in page
        assert "Allocated €900.00" in page
        assert "cannot be read" in await pages.page(ada, f"/p/{id}?text={broken}")
        assert 'value="900.00 EUR"' in await pages.page(ada, f"/services/{id}")
        assert 'name="months" value="1"' in await pages.page(ada, f"/services/{id}?action=renew")
        for typed, words in {
            "months=24&amount=350": "1250.00 EUR",
            "months=0&amount=350": "whole number of months",
            "months=2&amount=350+USD": "amount in EUR",
        }.items():
            assert words in await pages.page(ada, f"/services/{id}?{typed}")
        assert "Home care" in await pages.page(ada, "/services")

        care.vote(true, 0, Ada=[1, 4], Ben=[1, 5])
        care.vote(false, Ada=[5, 5], Ben=[5, 5], Cyd=[5, 5])
        ending = format_operation_id(care.amend(action="end"))
        await pages.hears()
        for path in (f"/b/{format_operation_id(true)}", f"/p/{id}?text={ending}"):
            assert "On time Graded by 2 of 3 1 out of 5" in plain_page_text(await pages.page(ada, path))
        for general in ("The middle rating for each", "Is this a rule"):
            assert general in await pages.page(ada, f"/b/{format_operation_id(false)}")
            assert general not in await pages.page(ada, f"/b/{format_operation_id(true)}")
        assert "“On time” 1 out of 5, “Fair pay” 4 out of 5." in await pages.page(ada, "/decided")
    assert care.list_payable() == {care.id, false}


@pytest.mark.trio
async def test_treasurer_sees_which_service_a_purchase_is_charged_to(tmp_path):
    care = Care()
    _entry(care.c, "Dov", "EUR", ["member", care.c.member("Dov")], ["ours", b""], 700, care.id)
    async with open_pages(tmp_path, care.c.world) as pages:
        assert "Recorded under: Home care" in await pages.page(care.c.people["Ada"].person, "/till")


@pytest.mark.trio
async def test_ended_service_is_not_shown_as_in_force(tmp_path):
    care = Care()
    care.c.say("Dov", "talk.rule", {"on": care.id, "rule": True}, care.id)
    ada, paths = care.c.people["Ada"].person, [f"/p/{care.it.proposal}", "/decided", "/search?q=Sunrise"]
    end = care.amend(action="end")
    async with open_pages(tmp_path, care.c.world) as pages:

        async def list_in_force():
            return [path for path in paths if re.search(r">In force\.?<|one of our rules", await pages.page(ada, path))]

        assert await list_in_force() == paths
        care.adopt(end)
        await pages.hears()
        assert await list_in_force() == []
        assert "Home care Ended on" in read_part(await pages.page(ada, paths[0]))
        care.adopt(care.amend(TEXT))
        await pages.hears()
        assert await list_in_force() == paths


@pytest.mark.trio
async def test_federations_service_ends_once_the_communes_agree(tmp_path):
    valley = DelegateFederation("Barn")
    valley.hand_up(0, "care")
    barn, founder = valley.below[0], valley.people[0]
    id = valley.world.proposal(founder, "Home care", TEXT)
    effect = {"kind": "adopt", "proposal": id, "version": id, "matter": "care"}
    valley.decide(effect, id)
    valley.endorse(id)
    body, text = {"proposal": id, "replaces": id, "text": 0}, f"{LABELS['en'][0]}\n{TEXT}"
    end = valley.world.say(founder, "proposal.amend", body, (id,), texts=(text,))
    valley.decide(effect | {"version": end, "replaces": id}, end)
    lists = ["/matters", "/decided", f"/federation/{format_operation_id(valley.id)}"]
    readers = [(barn.people[1], path) for path in (*lists, f"/question/{format_operation_id(end)}")]
    readers += [(founder, valley.path(f"/p/{format_operation_id(id)}"))]
    async with open_commune_pages(tmp_path, valley) as hall:

        async def list_matches(pattern):
            return [one for one in readers if re.search(pattern, read_part(await hall.page(*one)))]

        in_force = "In force(?! only on| from .* to )|(is|has been) in force"
        assert await list_matches(in_force) == readers
        assert await list_matches("Ended|This ended") == []
        valley.endorse(end)
        await sync_logs(hall, valley)
        assert [path for _, path in await list_matches(in_force)] == []
        assert await list_matches("Ended|This ended") == readers[1:]
        service = hall.node.service
        progress = find_progress(service, service.councils[barn.id], end)
        assert format_stages(progress).endswith("✓ Ended")
        assert progress.endorsement.words.startswith("has ended")


@pytest.mark.long
@pytest.mark.usefixtures("midday", "preloaded_commands")
def test_program_takes_each_step():
    with people("Ana") as (person,):
        ana = person.at(
            person.found(
                "Care",
                template="working-group",
                size={"min": 1},
                durations={"notice": "0s", "discussion": "0s", "grace": "1s"},
            )
        )
        id = ana.commission(
            "Care", provider="Ana", amount="900 EUR", promises=PROMISES, review=time.strftime("%Y-%m-%d"), lot=1
        )
        ana.wait_for(ana.assent(id))
        assert ana.get(f"/services/{id}")["terms"]["committee"] == "Assessors · Care"
        with pytest.raises(Refused, match="drawn by lot first"):
            ana.assess_service(id, lasts="1d")
        assert ana.draw_assessors(id, lasts="1d") == ana.get(f"/services/{id}")["running"]
        with pytest.raises(Refused, match="waiting to be appointed"):
            ana.appoint_assessors(id)
        effect = {"kind": "form", "committee": "Users", "remit": "Care", "members": [ana.me.membership]}
        ana.wait_for(ana.sign("motion.move", effect=effect))
        ana.wait_for(ana.assent(ana.change_service(id, committee="Users")))
        ballot = ana.assess_service(id, lasts="1d")
        assert ana.assess_service(id, lasts="2d") == ballot
        ana.wait_for(ana.vote(ballot, {"On time": 1, "Fair pay": 4}))
        ana.wait_for(ana.assent(ana.change_service(id, amount="1000")))
        ana.wait_for(ana.assent(ana.renew_service(id)))
        ana.wait_for(ana.assent(ana.end_service(id)))
        assert [(one["step"], one["terms"]["amount"]) for one in ana.get("/services")] == [("ended", 200_000)]


@pytest.mark.trio
async def test_pages_name_the_currency_of_a_new_service_and_call_an_expense_paid(tmp_path):
    care = Care()
    ada = care.c.people["Ada"].person
    expense = _entry(care.c, "Ada", "CHF", ["place", b"till"], ["ours", b""], 700, care.id)
    async with open_pages(tmp_path, care.c.world) as pages:
        assert 'Total amount <span class="hint">CHF</span>' in await pages.page(ada, "/services/new")
        assert "Paid from the common fund: " in await pages.page(ada, f"/w/{format_operation_id(expense)}")
