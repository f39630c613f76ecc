"""Test of a month in a council of thirty people: on phones, on paper, in three languages, and on three computers.

One of the computers is off for a week.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from node.home.recovery_words import seed_to_words
from node.i18n.languages import load_language
from tests.clocks import moving
from tests.pages.halls import ADA, BEN, CLEO, Phones, awake, barriers, go_away, looks
from tests.pages.large_council import COUNCIL, DORA, GRACE, HANS, NOOR, OTHERS, Month, month
from tests.warm_moot import warm

TOUCHED, HOW = "Does this strongly affect you?", "How, and what would help?"


@dataclass
class People:
    """The phones of six members of the council.

    Hans and Noor open the pages of the mill's computer, Ada those of her own, and the others those of the council's
    main one. Dora reads German, and Noor Arabic.
    """

    ada: Page
    ben: Page
    cleo: Page
    dora: Page
    hans: Page
    noor: Page


def own(code: str) -> Callable[..., str]:
    """Return a function that translates texts of a page, and fails if a text has no translation.

    code: that of the language.
    """

    def words(text: str, **values: str) -> str:
        said = load_language(code).gettext(text, **values)
        assert said != load_language().gettext(text, **values), f"{text!r} stays English in {code}"
        return said

    return words


german, arabic = own("de"), own("ar")


def passes(phone: Page) -> None:
    """Check that the open page has no accessibility barriers."""
    expect(phone.locator("a.me")).to_be_visible()  # if the session had expired, the page signs in and reloads
    assert barriers(phone) == []


def goes(phone: Page, place: str = "") -> None:
    """Open a page of the council on a phone, and check its accessibility. place: its path, such as `/b/ID`."""
    here, _, rest = phone.url.partition("/c/")
    phone.goto(f"{here}/c/{rest.partition('/')[0]}{place}")
    passes(phone)


def presses(phone: Page, name: str) -> None:
    phone.get_by_role("button", name=name, exact=True).first.click()


def follows(phone: Page, name: str) -> None:
    phone.locator("main").get_by_role("link", name=name).first.click()


def sees(phone: Page, words: str) -> None:
    expect(phone.locator("main").get_by_text(words).first).to_be_visible()


def place(phone: Page) -> str:
    """Return the path of the open page within the council, such as `/b/ID`, which is the same on each computer."""
    return "/" + phone.url.partition("/c/")[2].partition("/")[2]


@pytest.fixture
def street(tmp_path: Path) -> Iterator[Month]:
    """A council of thirty people on three computers, from noon on a Monday."""
    with warm(tmp_path) as moot, moving(moot.clock), month(tmp_path, moot) as made:
        yield made


@pytest.mark.exhaustive
@pytest.mark.long
def test_large_council_stays_in_sync_for_a_month(street: Month, browser: Browser) -> None:
    with (
        Phones(browser, street.hall.url) as hall,
        Phones(browser, street.mill.url) as mill,
        Phones(browser, street.home.url) as home,
    ):
        people = People(
            ada=home.of(ADA, council=COUNCIL),
            ben=hall.of(BEN, council=COUNCIL),
            cleo=hall.of(CLEO, council=COUNCIL),
            dora=hall.of(DORA, council=COUNCIL, locale="de-DE"),
            hans=mill.of(HANS, council=COUNCIL),
            noor=mill.of(NOOR, council=COUNCIL, locale="ar"),
        )
        kofi = somebody_comes_in_with_a_letter(street, hall, people)
        street.passes(days=1)
        bench = a_bench_finds_its_place(street, people)
        words_are_folded_and_shown_again(street, people, bench)
        it_is_decided_and_somebody_does_it(street, people, kofi, bench)

        street.passes(days=6)
        supper, hens = two_questions(street, people)
        street.mill.off()
        noor_votes_all_the_same(people)
        grace_votes_on_paper(people, supper)
        ada_is_away(street, people)
        street.passes(days=3)
        people.ben = ben_has_a_new_phone(hall, people, supper)
        street.vote(supper, [(who, [[0], [0, 1], [0, 2]][number % 3]) for number, who in enumerate(OTHERS)])
        assert street.counted(supper).result.elected == ["Wednesday"]

        street.passes(days=2)
        street.mill.on()
        street.alike()
        the_mill_catches_up(people, supper, hens)
        noor_looks_after_the_money(street, people)
        kofi_has_done_it(kofi)
        street.vote(hens, [(who, "yes" if number % 3 else "no") for number, who in enumerate(OTHERS)])
        assert street.counted(hens).result.adopted

        street.passes(days=14)
        the_bench_is_looked_at_again(people, bench)
        street.alike()
        street.certified(supper, hens)


def somebody_comes_in_with_a_letter(street: Month, hall: Phones, people: People) -> Page:
    goes(people.cleo, "/letters")
    presses(people.cleo, "Create an invitation")
    digits = people.cleo.locator("#digits").inner_text()
    kofi = hall.new()
    kofi.goto(street.hall.url)
    kofi.get_by_label("The nine-digit code").fill(digits)
    presses(kofi, "Continue")
    kofi.get_by_label("Your name").fill("Kofi")
    presses(kofi, "Ask to join")
    expect(kofi.locator("#words li")).to_have_count(24)
    assert barriers(kofi) == []
    follows(kofi, "Remind me tomorrow")

    goes(people.cleo)
    looks(people.cleo)
    presses(people.cleo, "Yes")
    sees(people.cleo, "You agree. Now it is up to the others.")
    goes(people.dora)
    sees(people.dora, german("%(name)s wants to join. Do you agree?", name="Kofi"))
    looks(people.dora, "Kofi")
    presses(people.dora, german("Yes"))
    sees(people.dora, german("You agree. Now it is up to the others."))
    street.agree(place(people.cleo), OTHERS[:13])
    expect(kofi.get_by_role("navigation", name=COUNCIL)).to_be_visible()
    goes(kofi, "/us")
    expect(kofi.locator(".people li")).to_have_count(30)
    return kofi


def a_bench_finds_its_place(street: Month, people: People) -> str:
    """Let Ben propose a bench below Noor's window, and move it when he learns that it strongly affects her.

    Return the path of the proposal's page.
    """
    ben, noor = people.ben, people.noor
    goes(ben, "/new?what=proposal")
    ben.get_by_label("What should happen?").fill("A bench for the street")
    ben.get_by_label("Why, and how?").fill("A bench of larch, in front of the mill.")
    presses(ben, "Propose something to do")
    sees(ben, "Withdraw my agreement")
    bench = place(ben)

    street.alike()
    goes(noor)
    looks(noor, "A bench")
    noor.get_by_text(arabic(TOUCHED)).click()
    noor.get_by_label(arabic(HOW)).fill("أنام خلف هذه النافذة.")
    presses(noor, arabic("This strongly affects me"))
    sees(noor, arabic("This strongly affects you."))
    passes(noor)
    sees(ben, "This strongly affects Noor.")
    sees(ben, "أنام خلف هذه النافذة.")
    ben.locator("#touched").get_by_role("link", name="Change the text").click()
    ben.get_by_label("The text").fill("A bench of larch, under the old lime tree.")
    presses(ben, "Propose this version")
    sees(ben, "A bench of larch, under the old lime tree.")
    sees(noor, arabic("The text has changed. Does it still strongly affect you?"))
    presses(noor, arabic("It no longer does"))
    expect(ben.get_by_role("heading", name="This strongly affects")).to_have_count(0)
    passes(ben)
    return bench


def words_are_folded_and_shown_again(street: Month, people: People, bench: str) -> None:
    cleo, dora, hans = people.cleo, people.dora, people.hans
    goes(hans, bench)
    hans.get_by_label("Your comment").fill("Only fools sit under a lime tree in June.")
    hans.get_by_role("button", name="Send").last.click()
    expect(hans.locator("#talk")).to_contain_text("Only fools")
    street.alike()
    goes(cleo, bench)
    cleo.locator("#talk li").filter(has_text="Only fools").get_by_role("link", name="More options for what").click()
    cleo.get_by_label("Why?").fill("It calls names.")
    presses(cleo, "Hide it")
    sees(cleo, "This is hidden")
    passes(cleo)
    street.alike()
    goes(hans)
    follows(hans, "Cleo would like to hide your comment.")
    presses(hans, "Ask to show it")
    sees(hans, "You have asked the others")
    street.alike()
    goes(dora)
    looks(dora, german("%(name)s asks for their hidden comment to be shown again. Should it be?", name="Hans"))
    sees(dora, "It calls names.")
    passes(dora)
    presses(dora, german("Show it again"))
    sees(dora, german("Someone wants this hidden"))


def it_is_decided_and_somebody_does_it(street: Month, people: People, kofi: Page, bench: str) -> None:
    goes(kofi, bench)
    kofi.get_by_text("Sum up the reasons").click()
    kofi.get_by_label("What are the reasons for and against?").fill("For it: shade.\n\nAgainst it: the moths in June.")
    presses(kofi, "Save the summary")
    sees(kofi, "Summary by Kofi")
    kofi.get_by_role("radio", name="Yes, I agree").check()
    presses(kofi, "Send")
    sees(kofi, "Withdraw my agreement")
    goes(people.dora, bench)
    people.dora.get_by_role("radio", name=german("Yes, I agree")).check()
    presses(people.dora, german("Send"))
    sees(people.dora, german("Withdraw my agreement"))
    street.agree(bench, OTHERS[:13])
    sees(kofi, "We decided this today")
    kofi.get_by_text("Deadline, and when to look at it again").click()
    kofi.get_by_label("By when?").fill(street.day(14).isoformat())
    kofi.get_by_label("When should we look at it again?").fill(street.day(27).isoformat())
    presses(kofi, "I’ll do it")
    sees(kofi, "You are doing this. How is it going?")
    passes(kofi)


def two_questions(street: Month, people: People) -> tuple[str, str]:
    """Open two votes, and return the paths of their pages: on which day the council eats together, until Sunday, and
    whether it keeps hens.
    """
    ben, cleo, dora, hans = people.ben, people.cleo, people.dora, people.hans
    goes(cleo, "/new?what=vote")
    cleo.get_by_label("What do you want to know?").fill("When do we eat together?")
    cleo.get_by_label("What can people answer?").fill("Wednesday\nFriday\nSunday")
    presses(cleo, "Ask everyone")
    expect(cleo.get_by_role("checkbox", name="Sunday")).to_be_visible()
    supper = place(cleo)
    goes(ben, "/new?what=vote")
    ben.get_by_label("What do you want to know?").fill("Do we keep hens?")
    ben.get_by_label("Until when?").select_option(index=7)
    presses(ben, "Ask everyone")
    expect(ben.get_by_role("radio", name="Yes")).to_be_visible()
    hens = place(ben)

    goes(dora, supper)
    dora.get_by_text(german(TOUCHED)).click()
    dora.get_by_label(german(HOW)).fill("Freitags arbeite ich bis in die Nacht.")
    presses(dora, german("This strongly affects me"))
    sees(dora, german("This strongly affects you."))
    street.alike()
    goes(hans, supper)
    sees(hans, "This strongly affects Dora.")
    hans.get_by_role("checkbox", name="Sunday").check()
    presses(hans, "Vote")
    sees(hans, "You have voted.")
    passes(hans)
    goes(ben, supper)
    ben.get_by_role("checkbox", name="Friday").check()
    presses(ben, "Vote")
    sees(ben, "You have voted.")
    street.alike()
    goes(people.noor, hens)
    awake(people.noor)
    return supper, hens


def noor_votes_all_the_same(people: People) -> None:
    """Let Noor vote on a page that was already open when the mill's computer was switched off."""
    noor = people.noor
    noor.get_by_role("radio", name=arabic("Yes")).check()
    presses(noor, arabic("Vote"))
    sees(noor, arabic("You have voted on this phone."))
    passes(noor)


def grace_votes_on_paper(people: People, supper: str) -> None:
    """Let Cleo enter the vote of Grace, who has no phone and sits beside her. supper: the path of the vote's page."""
    cleo = people.cleo
    goes(cleo, "/paper")
    cleo.get_by_text("Someone with 24 recovery words").click()
    cleo.get_by_label("Their 24 recovery words").fill(seed_to_words(GRACE.seed))
    cleo.get_by_label("A 4-digit PIN that only they know").first.fill("1618")
    presses(cleo, "Help them vote")
    sees(cleo, "Grace votes on paper.")
    passes(cleo)
    follows(cleo, "When do we eat together?")
    cleo.get_by_role("checkbox", name="Wednesday").check()
    cleo.get_by_label("Grace reads this and types their PIN.").fill("1618")
    passes(cleo)
    presses(cleo, "Vote")
    sees(cleo, "Grace has voted, and can still change it.")


def ada_is_away(street: Month, people: People) -> None:
    go_away(people.ada, street.day(9).isoformat())
    sees(people.ada, "No one expects an answer from you until")
    street.alike()
    goes(people.dora, "/us")
    expect(people.dora.get_by_role("listitem").filter(has_text="Ada")).to_contain_text(german("away"))


def ben_has_a_new_phone(hall: Phones, people: People, supper: str) -> Page:
    """Replace Ben's lost phone, with which his uncounted votes are lost too; return the new one.

    hall: the phones that open the pages of the main computer. supper: the path of the page of a vote.
    """
    new = hall.new()
    new.goto(f"{hall.url}/phone")
    new.get_by_label("Your 24 recovery words").fill(seed_to_words(BEN.seed))
    new.get_by_label("I have lost my old phone").check()
    assert barriers(new) == []
    presses(new, "It’s me")
    sees(new, "Now a member has to confirm it.")
    goes(people.dora)
    sees(people.dora, german("%(name)s has a new phone.", name="Ben"))
    presses(people.dora, german("Yes, confirm it"))
    sees(new, "Your vote came from a phone or computer that is lost.")
    people.ben.reload()
    sees(people.ben, "This page is for members.")
    passes(new)
    follows(new, "Vote")
    new.get_by_role("checkbox", name="Friday").check()
    presses(new, "Vote")
    sees(new, "You have voted.")
    return new


def the_mill_catches_up(people: People, supper: str, hens: str) -> None:
    """Check that people at the mill see the result of a vote, and that all they wrote while its computer was offline
    has been sent.

    supper, hens: the paths of the pages of two votes.
    """
    sees(people.noor, arabic("You have voted."))
    goes(people.noor, supper)
    sees(people.noor, "Wednesday")
    sees(people.noor, arabic("More details"))
    goes(people.hans, supper)
    sees(people.hans, "Chosen: Wednesday.")
    sees(people.hans, "Your vote was counted")
    sees(people.hans, "On paper, with Cleo: Grace")


def noor_looks_after_the_money(street: Month, people: People) -> None:
    cleo = people.cleo
    goes(cleo, "/tasks")
    cleo.get_by_label("What needs doing?").fill("Treasurer")
    cleo.get_by_role("checkbox", name="Noor").check()
    presses(cleo, "Ask the others")
    sees(cleo, "You agree. Now it is up to the others.")
    street.agree(place(cleo), OTHERS[:15])
    sees(cleo, "We decided this")
    passes(cleo)
    street.alike()
    goes(people.noor, "/tasks")
    expect(people.noor.get_by_role("listitem").filter(has_text="Noor")).to_contain_text(arabic("treasurer"))


def kofi_has_done_it(kofi: Page) -> None:
    goes(kofi)
    sees(kofi, "You took this on, and it is due.")
    looks(kofi, "A bench for the street")
    kofi.get_by_role("radio", name="It is done.").check()
    kofi.get_by_label("Anything to add?").fill("Four of us fit on it.")
    presses(kofi, "Give an update")
    sees(kofi, "Done by Kofi.")


def the_bench_is_looked_at_again(people: People, bench: str) -> None:
    """Check that everyone is asked to review the decision about the bench on its day, on the pages of each computer.

    bench: the path of its page.
    """
    for phone, read in ((people.dora, german), (people.noor, arabic)):
        goes(phone)
        sees(phone, read("We wanted to look at this again. Is it still right?"))
        goes(phone, bench)
        presses(phone, read("It is still right"))
        expect(phone.get_by_role("button", name=read("It is still right"))).to_have_count(0)
    goes(people.ada, "/decided")
