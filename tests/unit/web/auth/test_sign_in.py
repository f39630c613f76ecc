"""Tests of signing in to a council's pages: sessions, invitations and their codes, without a browser."""

import re
from html import unescape
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.engine.serialization.phone_code import format_phone_code
from folkmoot.errors import Refused
from folkmoot.formats.texts.text_diff import diff_texts
from folkmoot.web.auth.code_attempt_limit import AttemptLimit
from folkmoot.web.auth.invitation_codes import InvitationCodes, parse_digits
from folkmoot.web.auth.key_renewals import KeyRenewal, KeyRenewals
from folkmoot.web.auth.new_phones import NewPhone, NewPhones
from folkmoot.web.auth.pending_devices import PendingDevices
from folkmoot.web.auth.sessions import Sessions
from folkmoot.web.formatted_text import render_member_text
from folkmoot.web.json_file import JsonFile
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.keys import OPERATION_DOMAIN, REVOCATION_DOMAIN, SESSION_DOMAIN, sign
from tests.support.councils.small_councils import Person, World

ADA, BEN, CLEO = Person("Ada"), Person("Ben"), Person("Cleo")


class Clock:
    now = 1_000_000.0

    def __call__(self) -> float:
        return self.now


def test_sign_in_requires_a_fresh_signature_for_this_hall() -> None:
    clock = Clock()
    hall, other = Sessions("https://a.test", clock, clock), Sessions("https://b.test", clock, clock)
    challenge = hall.create_challenge()

    def answer(origin: str, domain: bytes = SESSION_DOMAIN) -> str:
        return sign(BEN.device_seed(), domain, encode([origin, bytes.fromhex(challenge)])).hex()

    assert hall.is_valid_answer(BEN.device(), challenge, answer("https://a.test"))
    # Another hall has relayed this hall's challenge.
    assert not hall.is_valid_answer(BEN.device(), challenge, answer("https://b.test"))
    assert not hall.is_valid_answer(BEN.device(), challenge, answer("https://a.test", OPERATION_DOMAIN))
    assert not hall.is_valid_answer(Person("Ada").device(), challenge, answer("https://a.test"))
    assert not other.is_valid_answer(BEN.device(), challenge, answer("https://b.test"))  # Not its own challenge.
    assert not hall.is_valid_answer(BEN.device(), "no hex", answer("https://a.test"))
    clock.now += 61
    assert not hall.is_valid_answer(BEN.device(), challenge, answer("https://a.test"))


def test_sessions_expire_and_are_limited_per_device() -> None:
    clock = Clock()
    hall = Sessions("https://a.test", clock, clock)
    first, *others = [hall.create_session(BEN.device()) for _ in range(9)]
    assert hall.find_device(first) is None
    assert {hall.find_device(cookie) for cookie in others} == {BEN.device()}
    hall.end_session(others[0])
    assert hall.find_device(others[0]) is None
    clock.now += 12 * 3600
    assert hall.find_device(others[1]) is None


def test_a_session_on_a_shared_computer_ends_after_inactivity() -> None:
    clock = Clock()
    hall = Sessions("https://a.test", clock, clock)
    cookie = hall.create_session(BEN.device(), brief=True)
    for _ in range(3):
        clock.now += 500
        assert hall.find_device(cookie) == BEN.device()
    clock.now += 600
    assert hall.find_device(cookie) is None


def test_restored_sessions_stay_valid_but_are_not_extended() -> None:
    clock, steady = Clock(), Clock()
    before, after = Sessions("https://a.test", clock, steady), Sessions("https://a.test", clock, steady)
    cookie, shared = before.create_session(BEN.device()), before.create_session(BEN.device(), brief=True)
    saved = before.export_sessions()
    clock.now += 3600
    steady.now = 5.0  # the computer was restarted
    after.restore_sessions(saved)
    assert (after.find_device(cookie), after.find_device(shared)) == (BEN.device(), None)
    steady.now += 11 * 3600
    assert after.find_device(cookie) is None
    clock.now -= 365 * 86_400  # the clock is wrong
    after.restore_sessions(saved)
    steady.now += 12 * 3600
    assert after.find_device(cookie) is None


def test_key_renewal_code_is_not_an_invitation_and_works_once(tmp_path: Path) -> None:
    clock = Clock()
    codes = InvitationCodes(tmp_path / "letters.json", clock)
    digits = codes.add_key_renewal(b"c" * 32, b"m" * 32)
    assert codes.add_key_renewal(b"c" * 32, b"m" * 32) == digits
    assert not codes.has_invitation(b"")
    codes.remove_key_renewal(b"m" * 32)
    assert codes.find(digits) is None


@pytest.mark.parametrize("typed", ["482 913 705", "482-913-705", "٤٨٢ ٩١٣ ٧٠٥", "４８２９１３７０５"])
def test_codes_are_parsed_with_separators_and_in_any_script(typed: str) -> None:
    assert parse_digits(typed) == "482913705"


def test_phone_codes_derive_from_the_key_expire_and_are_limited_in_number() -> None:
    clock = Clock()
    phones = PendingDevices(clock)
    pending = phones.register(BEN.device())
    assert phones.register(BEN.device()) is pending
    digits = format_phone_code(BEN.device())
    assert len(digits) == 12
    assert phones.find(digits) is pending
    assert format_phone_code(BEN.device(1)) != digits
    clock.now += 15 * 60
    assert phones.find(digits) is None
    for number in range(256):
        phones.register(BEN.device(number))
    with pytest.raises(Refused, match="Too many phones are waiting"):
        phones.register(BEN.device(256))


def test_invitation_code_expires_after_two_weeks(tmp_path: Path) -> None:
    clock = Clock()
    codes = InvitationCodes(tmp_path / "letters.json", clock)
    digits = codes.add_invitation(b"c" * 32, b"i" * 32, b"s" * 32)
    assert codes.add_invitation(b"c" * 32, b"i" * 32, b"s" * 32) == digits
    again = InvitationCodes(tmp_path / "letters.json", clock)  # the node was restarted
    found = again.find(digits)
    assert found is not None
    assert found.seed == b"s" * 32
    assert again.has_invitation(b"i" * 32)
    clock.now += 14 * 86_400
    assert again.find(digits) is None
    assert not again.has_invitation(b"i" * 32)


def test_invitation_code_expires_with_its_invitation(tmp_path: Path) -> None:
    """An applicant chooses the timestamp of the request to join, so the hall itself has to expire the code."""
    clock = Clock()
    codes = InvitationCodes(tmp_path / "letters.json", clock)
    digits = codes.add_invitation(b"c" * 32, b"i" * 32, b"s" * 32, expires=round((clock.now + 86_400) * 1000))
    assert codes.find(digits) is not None
    clock.now += 86_400
    assert codes.find(digits) is None


def test_guessing_codes_is_rate_limited() -> None:
    clock = Clock()
    tries = AttemptLimit(clock)
    for _ in range(10):
        tries.check("192.0.2.1")
        tries.record_failure("192.0.2.1")
    with pytest.raises(Refused, match="Try again in an hour"):
        tries.check("192.0.2.1")
    tries.check("192.0.2.2")
    clock.now += 3600
    tries.check("192.0.2.1")
    for number in range(1_000):  # Attempts from many addresses share a limit too.
        tries.check(f"2001:db8::{number:x}")
        tries.record_failure(f"2001:db8::{number:x}")
    with pytest.raises(Refused, match="Try again in an hour"):
        tries.check("192.0.2.3")


def test_a_room_full_of_people_can_join_behind_a_gate_despite_other_attempts() -> None:
    """Behind a gateway, all phones on one Wi-Fi look like one client, and anyone on the internet can guess codes."""
    tries = AttemptLimit(Clock())
    for _ in range(49):
        tries.record_failure("~room", "0" * 12)
    tries.check("~room", "1" * 12)
    for number in range(2_000):
        tries.record_failure(f"~{number}", "0" * 9)
    tries.check("~room", "1" * 12)
    with pytest.raises(Refused):  # Many clients together could guess nine digits.
        tries.check("~room", "1" * 9)
    tries.record_failure("~room", "0" * 12)
    with pytest.raises(Refused):
        tries.check("~room", "1" * 12)


def test_invitation_code_gets_longer_once_the_hall_has_a_gateway(tmp_path: Path) -> None:
    length = [9]
    codes = InvitationCodes(tmp_path / "letters.json", Clock(), lambda: length[0])
    short = codes.add_invitation(b"c" * 32, b"i" * 32, b"s" * 32)
    length[0] = 12
    digits = codes.add_invitation(b"c" * 32, b"i" * 32, b"s" * 32)
    assert (len(short), len(digits)) == (9, 12)
    assert codes.add_invitation(b"c" * 32, b"i" * 32, b"s" * 32) == digits
    assert codes.find(short) == codes.find(digits)


def test_only_the_latest_new_phone_of_a_member_is_kept(tmp_path: Path) -> None:
    phones = NewPhones(tmp_path / "phones.json")
    for number in range(3):
        phones.add_phone(NewPhone(b"m" * 32, BEN.device(number), b"", b""))
    assert [phone.device for _, phone in JsonFile(tmp_path / "phones.json", NewPhone).items()] == [BEN.device(2)]


def test_admitting_one_phone_or_key_keeps_the_others_waiting(tmp_path: Path) -> None:
    """An outdated page, or a helper with a paper vote, may admit a phone or key other than the one that waits."""
    world = World()
    ben = world.admit(BEN, ADA)
    phones, renewals = NewPhones(tmp_path / "phones.json"), KeyRenewals(tmp_path / "renewals.json")
    new, keys = NewPhone(ben, BEN.device(2), b"", b""), KeyRenewal(ben, CLEO.key, CLEO.device(), b"", b"")
    phones.add_phone(new)
    renewals.add_renewal(keys)
    assert renewals.has_renewal(KeyRenewal(ben, CLEO.key, CLEO.device(), b"another", b"signature")), (
        "as Safari makes, each time"
    )
    assert not renewals.has_renewal(KeyRenewal(ben, CLEO.key, CLEO.device(1), b"", b""))
    phones.drop(ben, BEN.device(1))
    renewals.drop(ben, ADA.key)
    assert phones.list_waiting(world.council) == [new]
    assert [one.person for one in renewals.list_waiting(world.council)] == [CLEO.key]
    phones.drop(ben, BEN.device(2))
    renewals.drop(ben, CLEO.key)
    assert phones.list_waiting(world.council) == renewals.list_waiting(world.council) == []


def test_a_revoked_phone_is_not_listed_as_waiting(tmp_path: Path) -> None:
    """The waiting phone was admitted elsewhere and then revoked, so it can never be admitted again."""
    world = World()
    ben = Membership(world.admit(BEN, ADA))
    phones = NewPhones(tmp_path / "phones.json")
    phones.add_phone(NewPhone(ben, BEN.device(1), b"", b""))
    world.say(ADA, "device.enrol", {"membership": ben, **_build_enrolment_proofs(ben)})
    world.epoch()
    grant = sign(BEN.seed, REVOCATION_DOMAIN, revocation_message(world.council.id, ben, BEN.device(1)))
    world.say(ADA, "device.revoke", {"membership": ben, "device": BEN.device(1), "grant": grant})
    world.epoch()
    assert world.council.head.members[ben].devices == {BEN.device()}
    assert phones.list_waiting(world.council) == []


def _build_enrolment_proofs(ben: bytes) -> dict[str, bytes]:
    return {name: value for name, value in BEN.enrolment(ben, 1).items() if name != "person"}


@pytest.mark.parametrize(
    "text",
    ["<script>alert(1)</script>", "<img src=x onerror=alert(1)>", "[Vote](javascript:alert(1))", "<javascript:alert(1)>", "[Vote](/phone)"],
)  # fmt: skip
def test_markup_in_peoples_texts_has_no_effect(text: str) -> None:
    assert "<script" not in render_member_text(text)
    assert "<img" not in render_member_text(text)
    assert "<a" not in render_member_text(text)


@pytest.mark.parametrize(
    "address", ["https://hall.test/open#123456789", "https://HALL.test:443/phone", "http://hall%2Etest./me"]
)
def test_addresses_of_the_hall_itself_are_not_linked(address: str) -> None:
    assert "href" not in render_member_text(f"<{address}>", "https://hall.test")
    assert "href" in render_member_text(f"<{address}>", "https://other.test")


@pytest.mark.slow
def test_long_texts_are_rendered_in_full_up_to_a_limit() -> None:
    assert render_member_text("A rule. " * 20_000 + "The last rule.").endswith("The last rule.</p>")
    assert len(render_member_text("a" * 300_000)) < 200_010
    signs = "*a* https://a.test/b, <b>\n\n" * 3000
    assert render_member_text(signs).count('</em> <a href="https://a.test/b"') == 3000
    assert "<b>" not in render_member_text(signs)


@pytest.mark.parametrize(
    ("text", "address"),
    [
        ("It is at https://heating.example/offers/2026-118, until May.", "https://heating.example/offers/2026-118"),
        ("(see https://a.test/x_(y)_z).", "https://a.test/x_(y)_z"),
        ("**https://a.test/a*b**", "https://a.test/a*b"),
        ("HTTP://a.test/?b=1&c=2", "HTTP://a.test/?b=1&amp;c=2"),
        ("“https://a.test/ä”", "https://a.test/ä"),
        ("Look at www.a.test/bins, please", "www.a.test/bins"),
        ("Or write: ana@a.test.", "ana@a.test"),
    ],
)
def test_addresses_in_running_text_are_linked(text: str, address: str) -> None:
    shown = render_member_text(text)
    assert f">{address}</a>" in shown
    assert shown.count("href=") == 1
    if "://" in address:
        assert "href" not in render_member_text(text, address)


@pytest.mark.parametrize("text", ["http://", "https://.", "xhttps://a.test", "javascript://a.test", "a: b"])
def test_text_that_is_not_an_address_is_not_linked(text: str) -> None:
    assert "href" not in render_member_text(text)


def test_member_text_keeps_its_line_breaks_and_addresses() -> None:
    assert render_member_text("a\nb\r\n  c\n \n\nd\n") == "<p>a<br>b<br>  c</p>\n<p>d</p>"
    assert _read_text(render_member_text("1. Quiet at ten.\n4. No smoke.")) == "1. Quiet at ten.\n4. No smoke."
    link = '<a href="https://a.test/x" rel="noopener noreferrer">https://a.test/x</a>'
    assert render_member_text("<https://a.test/x>") == f"<p>&lt;{link}&gt;</p>"
    assert render_member_text("It is *very* **important**, 2*3*4") == (
        "<p>It is <em><span hidden>*</span>very<span hidden>*</span></em> <strong><span hidden>**</span>important<span hidden>**</span></strong>, 2*3*4</p>"
    )


@pytest.mark.parametrize(
    "text",
    ["< 50 €: anybody\n> 50 €: we decide together", "- 50 €\n+ 20 €\n* 3 €", "2 * 3 * 4 and *5", "\\* a \\> b", "&lt; &#62; &amp;"],
)  # fmt: skip
def test_markup_characters_are_shown_literally(text: str) -> None:
    assert _read_text(render_member_text(text)) == text


@given(st.text(st.sampled_from("<>&*_-+#`~\\[]()!.:/@ \n1a€|="), max_size=60))
def test_no_character_of_arbitrary_text_is_lost(text: str) -> None:
    shown = _read_text(render_member_text(text))
    assert "".join(shown.split()) == "".join(text.split())


def _read_text(html: str) -> str:
    """Return the text that a browser shows for this HTML."""
    return unescape(re.sub(r"<[^>]*>", "", html.replace("<br>", "\n")))


def test_a_changed_text_is_marked_word_by_word() -> None:
    assert diff_texts("a bench of oak", "a bench of larch, soon") == [
        ("same", "a bench of "),
        ("gone", "oak"),
        ("new", "larch, soon"),
    ]


@pytest.mark.parametrize(
    "address",
    [
        "https://bank.test@evil.test/",
        "https://evil.test\\@bank.test/",
        "https://evil.test/\u202etset.knab//:sptth",
        "https://bank.test\u200b.evil.test/",
        "https://bank.test\u2100.evil.test/",
        "https://bank\u2488.test/",
    ],
)
def test_an_address_that_disguises_its_host_is_not_linked(address: str) -> None:
    assert "href" not in render_member_text(address) + render_member_text(f"<{address}>")


def test_a_host_with_lookalike_letters_is_shown_as_browsers_read_it() -> None:
    shown = render_member_text("See https://аррle.test/x now")
    assert "https://аррle.test/x</a> (xn--le-6kc8da.test) now" in shown
    assert "</a> (xn--qei.ws)" in render_member_text("https://❤️.ws/")
    assert "</a> (xn---1-k9b7bby.gr)" in render_member_text("https://ΟΔΟΣ-1.gr/")
    assert "href" not in render_member_text("https://MÜHLE.test/x", "https://xn--mhle-0ra.test")
