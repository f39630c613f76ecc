"""Tests of web push through a simulated local service: messages are encrypted and do not reveal their topic."""

import json
import threading
from base64 import urlsafe_b64decode
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from email.utils import format_datetime
from http.client import HTTPConnection
from pathlib import Path

import pytest
import trio
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.asymmetric.utils import encode_dss_signature

from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import load_language
from folkmoot.web.notifications.email_delivery import MailServer
from folkmoot.web.notifications.push_messages import (
    find_next_message_time,
    get_push_contact,
    keep_sending_push_messages,
    send_push_messages,
)
from folkmoot.web.notifications.push_subscriptions import PushSubscriptions
from folkmoot.web.notifications.web_push import PushSender, encrypt_message
from folkmoot.web.server.address import HallAddress
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import REVOCATION_DOMAIN, sign
from tests.support.councils.farm_councils import ADA, BEN, CYD
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import PageClient, open_pages
from tests.support.services.notification_services import FakePushService, Phone, encode_base64, encode_point
from tests.unit.council.federation.test_founder_handover import leave
from tests.vectors.council_histories import PunctualWitness, open_ballot

HOUR = 3_600_000
ADDRESS = "https://fcm.googleapis.com/fcm/send/ben"


def decode_base64(text: str) -> bytes:
    return urlsafe_b64decode(text + "=" * (-len(text) % 4))


def test_encryption_matches_the_rfc_8291_example() -> None:
    # The values are from section 5 and appendix A of the RFC.
    own = ec.derive_private_key(
        int.from_bytes(decode_base64("yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw")), ec.SECP256R1()
    )
    phone = decode_base64("BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4")
    made = encrypt_message(
        b"When I grow up, I want to be a watermelon", phone, decode_base64("BTBZMqHH6r4Tts7J_aSIgg"), key=own, salt=decode_base64("DGv6ra1nlYgDCS1FRnbzlw")
    )  # fmt: skip
    assert encode_base64(made) == (
        "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl"
        "7A_yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN"
    )


def test_encrypted_messages_have_equal_length_and_all_differ() -> None:
    phone = Phone()
    messages = [
        encrypt_message(plaintext, encode_point(phone.key), phone.secret, length=1024)
        for plaintext in (b"a", b"a", b"b" * 900)
    ]
    assert {len(message) for message in messages} == {86 + 1024 + 16}
    assert len(set(messages)) == 3
    assert [phone.opens(message) for message in messages] == [b"a", b"a", b"b" * 900]


def test_vapid_token_is_valid_for_one_service_and_12_hours() -> None:
    sender = PushSender(b"seed")
    assert sender.public_key == PushSender(b"seed").public_key != PushSender(b"another").public_key
    header = sender.sign_header("https://web.push.apple.com/abc?d", "https://hall.example", 1_000_000.5)
    token, public_key = header.removeprefix("vapid t=").split(", k=")
    head, claims, signature = token.split(".")
    assert json.loads(decode_base64(head)) == {"typ": "JWT", "alg": "ES256"}
    assert json.loads(decode_base64(claims)) == {
        "aud": "https://web.push.apple.com",
        "exp": 1_043_200,
        "sub": "https://hall.example",
    }
    raw = decode_base64(signature)
    proof = encode_dss_signature(int.from_bytes(raw[:32]), int.from_bytes(raw[32:]))
    key = ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), decode_base64(public_key))
    key.verify(proof, f"{head}.{claims}".encode(), ec.ECDSA(hashes.SHA256()))  # Raises if the signature is invalid.


def test_vapid_token_is_used_again_for_two_hours() -> None:
    sender, apple = PushSender(b"seed"), "https://web.push.apple.com"
    first = sender.sign_header(f"{apple}/ana", "", 10_000)
    assert sender.sign_header("https://fcm.googleapis.com/ana", "", 10_000) != first
    assert sender.sign_header(f"{apple}/ben", "", 17_199) == first
    second = sender.sign_header(f"{apple}/ben", "", 17_200)
    after_a_clock_correction = sender.sign_header(f"{apple}/ben", "", 5_000)
    assert len({first, second, after_a_clock_correction}) == 3


def test_vapid_token_always_has_a_contact_that_apple_accepts() -> None:
    def read_subject(contact: str) -> str:
        header = PushSender(b"seed").sign_header("https://web.push.apple.com/abc", contact, 0)
        return json.loads(decode_base64(header.split(".")[1]))["sub"]

    private = ["", "https://localhost:8443", "https://hall.local", "mailto:hall@localhost", "mailto:a@pi.home.arpa"]
    assert set(map(read_subject, private)) == {"mailto:noreply@example.com"}
    public = ["https://local.example.org:8443", "mailto:hall@example.org"]
    assert list(map(read_subject, public)) == public


@pytest.mark.parametrize(
    "address",
    [
        "https://fcm.googleapis.com/fcm/send/a:b-c_d",
        "https://fcm.googleapis.com/wp/a",
        "https://jmt17.google.com/fcm/send/a",
        "https://updates.push.services.mozilla.com/wpush/v2/a",
        "https://web.push.apple.com/a",
        "https://wns2-par02p.notify.windows.com/w/?token=a%2b",
    ],
)
def test_push_services_named_by_browsers_are_accepted(tmp_path: Path, address: str) -> None:
    phone, subscriptions = Phone(), PushSubscriptions(tmp_path / "bells.json")
    subscriptions.subscribe(b"ben", address, encode_base64(encode_point(phone.key)), encode_base64(phone.secret), "en")
    kept = PushSubscriptions(tmp_path / "bells.json").find_subscription(b"ben")
    assert kept is not None
    assert (kept.address, kept.point, kept.secret) == (address, encode_point(phone.key), phone.secret)


@pytest.mark.parametrize(
    "address",
    [
        "https://127.0.0.1/fcm/send/a",
        "http://fcm.googleapis.com/fcm/send/a",
        "https://fcm.googleapis.com:8443/fcm/send/a",
        "https://fcm.googleapis.com@router.example/fcm/send/a",
        "https://fcm.googleapis.com.router.example/fcm/send/a",
        "https://router.example/https://fcm.googleapis.com/fcm/send/a",
        "https://fcm.googleapis.com/fcm/send/a\r\nX: y",
        "https://www.google.com/fcm/send/a",
        "https://push.apple.com.router.example/a",
        "https://routerpush.apple.com/a",
        "https://fcm.googleapis.com/fcm/send/",
        f"https://fcm.googleapis.com/fcm/send/{'a' * 1001}",
    ],
)
def test_a_hall_contacts_only_known_push_services(tmp_path: Path, address: str) -> None:
    phone, subscriptions = Phone(), PushSubscriptions(tmp_path / "bells.json")
    with pytest.raises(Refused):
        subscriptions.subscribe(
            b"ben", address, encode_base64(encode_point(phone.key)), encode_base64(phone.secret), "en"
        )
    assert not subscriptions.has_subscriptions


@pytest.mark.parametrize(
    ("key", "secret"),
    [("", ""), ("é", "é"), ("a" * 86, "b" * 22), (encode_base64(bytes(65)), encode_base64(bytes(16)))],
)
def test_an_invalid_browser_key_is_refused_at_once(tmp_path: Path, key: str, secret: str) -> None:
    with pytest.raises(Refused):
        PushSubscriptions(tmp_path / "bells.json").subscribe(b"ben", ADDRESS, key, secret, "en")


@pytest.fixture
def service() -> Iterator[FakePushService]:
    with FakePushService() as made:
        threading.Thread(target=made.serve_forever, args=(0.01,), daemon=True).start()
        yield made
        made.shutdown()


def create_council() -> World:
    """Return a council of three named members."""
    world = World(ADA, named=True)
    world.admit(BEN, ADA)
    world.admit(CYD, ADA, BEN)
    return world


def revoke_phone(world: World, who: Person) -> None:
    """Revoke the phone of `who`, and let the teller sign the next epoch."""
    membership = world.council.head.persons()[who.key]
    grant = sign(who.seed, REVOCATION_DOMAIN, revocation_message(world.council.id, membership, who.device()))
    world.say(ADA, "device.revoke", {"membership": membership, "device": who.device(), "grant": grant})
    world.epoch()


class Subscriber:
    """A member's subscribed phone, by default Ben's, which receives and decrypts notifications."""

    def __init__(
        self,
        hall: PageClient,
        service: FakePushService,
        language: str = "en",
        who: Person = BEN,
        address: str = ADDRESS,
    ) -> None:
        self.hall, self.service, self.phone, self.who = hall, service, Phone(), who
        hall.hall.push_subscriptions._now = lambda: hall.world.clock / 1000
        hall.hall.push_subscriptions.subscribe(
            who.device(),
            address,
            encode_base64(encode_point(self.phone.key)),
            encode_base64(self.phone.secret),
            language,
        )

    async def hears(self) -> list[dict[str, str]]:
        """Let a quarter of an hour pass, and return the notifications that the phone gets."""
        self.hall.world.clock += HOUR // 4
        await self.hall.hears()
        self.service.came.clear()
        await send_push_messages(self.hall.hall, PushSender(b"seed"), self.service.connect)
        return [json.loads(self.phone.opens(body)) for _, _, body in self.service.came]


@pytest.mark.trio
async def test_a_question_for_today_is_notified_at_once_without_its_subject(
    tmp_path: Path, service: FakePushService
) -> None:
    world = create_council()
    async with open_pages(tmp_path, world) as hall:
        ben = Subscriber(hall, service)
        assert await ben.hears() == []
        body = {"title": 0, "until": world.clock + 3 * HOUR, "answers": ["Pizza", "Soup"]}
        ask = world.say(ADA, "quick.ask", body, texts=("Who took the money?",))
        (message,) = await ben.hears()
        assert message["title"].startswith("Ada has a question, open until ")
        assert (message["body"], message["path"]) == ("", f"/c/{format_operation_id(world.council.id)}")
        assert "money" not in json.dumps(message)
        assert "Pizza" not in json.dumps(message)
        path, headers, body_ = service.came[0]
        assert path == "/fcm/send/ben"
        assert headers["content-encoding"] == "aes128gcm"
        assert headers["authorization"].startswith("vapid t=")
        assert b"Ada" not in body_
        assert await ben.hears() == [], "nothing is told twice"
        # The person who asked gets no notification, nor does anyone who has answered.
        ada = Subscriber(hall, service, who=ADA)
        assert await ada.hears() == []
        world.say(CYD, "quick.say", {"ask": ask, "says": [[1, "yes"]]}, (ask,))
        assert await Subscriber(hall, service, who=CYD).hears() == []


@pytest.mark.trio
async def test_other_news_is_sent_once_a_day_in_the_phones_language(tmp_path: Path, service: FakePushService) -> None:
    world = create_council()
    async with open_pages(tmp_path, world) as hall:
        ben = Subscriber(hall, service, "de")
        for number, title in enumerate(("A bench", "A stove", "A well")):
            proposal = world.say(ADA, "proposal.open", {"title": 0, "text": 1}, texts=(title, "Of larch."))
            effect = {"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None}
            world.say(ADA, "motion.move", {"effect": effect}, (proposal,))
            messages = await ben.hears()
            assert len(messages) == (not number)
            if messages:
                assert messages[0]["title"].endswith("eine Sache braucht deine Stimme.")
                assert title not in json.dumps(messages)
        world.clock += 24 * HOUR
        assert len(await ben.hears()) == 1


@pytest.mark.slow
@pytest.mark.trio
async def test_next_message_time_lets_a_sleeping_hall_wake_in_time(tmp_path: Path, service: FakePushService) -> None:
    world = create_council()
    world.clock = round(datetime(2027, 3, 1, 20, tzinfo=UTC).timestamp() * 1000)
    async with open_pages(tmp_path, world) as hall:
        assert find_next_message_time(hall.hall) is None
        ben, times = Subscriber(hall, service), []
        tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
        end = world.clock + 75 * HOUR
        open_ballot(world, tellers, {"rule": "majority-simple/1"}, deadline=end)
        world.say(ADA, "quick.ask", {"title": 0, "until": world.clock + 30 * HOUR}, texts=("Soup?",))
        await hall.hears()
        while world.clock < end + 30 * HOUR:
            due, before = find_next_message_time(hall.hall), world.clock
            assert due is not None
            if await ben.hears():
                assert due <= world.clock
                times.append(round((end - world.clock) / HOUR))
            assert (find_next_message_time(hall.hall) or 0) > before, "nothing keeps it awake"
            world.clock += HOUR // 2
        assert times == [75, 24], "what is new, and the last day of the vote"


@pytest.mark.trio
async def test_members_learn_twice_that_a_host_will_delete_their_pages(
    tmp_path: Path, service: FakePushService
) -> None:
    world = create_council()
    async with open_pages(tmp_path, world) as hall:
        ben, removal, received = Subscriber(hall, service), world.clock + 100 * 24 * HOUR, []
        hall.hall.find_removal_time = lambda: removal
        while (due := find_next_message_time(hall.hall)) is not None and due < removal:
            world.clock = max(due, world.clock)
            received += [(round((removal - world.clock) / 24 / HOUR), one) for one in await ben.hears()]
        assert [days for days, _ in received] == [30, 7]
        for _, message in received:
            assert message["title"].startswith("The pages of your council will be deleted on ")
            assert (message["body"], message["path"]) == ("", "/")
        removal += 100 * 24 * HOUR  # A member has opened the pages, which postpones the removal.
        assert await ben.hears() == []


@pytest.mark.trio
async def test_a_message_expires_with_the_matter_that_it_announces(tmp_path: Path, service: FakePushService) -> None:
    world = create_council()
    async with open_pages(tmp_path, world) as hall:
        ben = Subscriber(hall, service)

        def headers() -> tuple[int, str, str]:
            ((_, found, _),) = service.came
            return round(int(found["ttl"]), -2), found["urgency"], found["topic"]

        ask = world.say(ADA, "quick.ask", {"title": 0, "until": world.clock + HOUR}, texts=("Soup?",))
        assert len(await ben.hears()) == 1
        assert headers() == (2700, "high", "folkmoot")
        world.say(ADA, "quick.end", {"ask": ask}, (ask,))
        proposal = world.say(ADA, "proposal.open", {"title": 0, "text": 1}, texts=("A bench", "Of larch."))
        effect = {"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None}
        world.say(ADA, "motion.move", {"effect": effect}, (proposal,))
        world.clock += 24 * HOUR
        assert len(await ben.hears()) == 1
        assert headers() == (86400, "normal", "folkmoot")


@pytest.mark.trio
async def test_notifications_give_a_date_instead_of_tomorrow(tmp_path: Path, service: FakePushService) -> None:
    world = create_council()
    async with open_pages(tmp_path, world) as hall:
        hall.hall.load_language = lambda code: load_language(code, UTC)
        world.clock = round(datetime(2027, 3, 1, 22, tzinfo=UTC).timestamp() * 1000)
        ben = Subscriber(hall, service)
        until = round(datetime(2027, 3, 2, 9, tzinfo=UTC).timestamp() * 1000)
        world.say(ADA, "quick.ask", {"title": 0, "until": until}, texts=("Breakfast?",))
        (message,) = await ben.hears()
        assert message["title"] == "Ada has a question, open until 9 am on 2 March."


@pytest.mark.trio
@pytest.mark.parametrize("status", [404, 410])
async def test_an_ended_push_subscription_gets_no_more_messages(
    tmp_path: Path, service: FakePushService, status: int
) -> None:
    world = create_council()
    async with open_pages(tmp_path, world) as hall:
        ben = Subscriber(hall, service)
        world.say(ADA, "quick.ask", {"title": 0, "until": world.clock + 3 * HOUR}, texts=("Soup?",))
        service.status = status
        assert len(await ben.hears()) == 1
        assert not hall.hall.push_subscriptions.has_subscriptions


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize(
    ("status", "pause", "quarters"),
    [
        (429, "", 1),
        (429, "3600", 4),
        (406, "1800", 2),  # Microsoft's service answers 406 instead of 429.
        (503, "{date}", 8),
        (503, "soon", 1),
        (500, "9" * 400, 96),
        # These are not the phone's fault: the hall's clock or software may be wrong.
        (302, "", 96),
        (400, "", 96),
        (401, "", 96),
        (403, "", 96),
        (413, "", 96),
    ],
)
async def test_notifications_refused_by_a_service_are_sent_again_when_it_asks(
    tmp_path: Path, service: FakePushService, status: int, pause: str, quarters: int
) -> None:
    world = create_council()
    async with open_pages(tmp_path, world) as hall:
        ben = Subscriber(hall, service)
        world.say(ADA, "quick.ask", {"title": 0, "until": world.clock + 48 * HOUR}, texts=("Soup?",))
        at = datetime.fromtimestamp(world.clock / 1000, UTC) + timedelta(hours=2, minutes=15)
        service.status, service.pause = status, pause.format(date=format_datetime(at, usegmt=True))
        assert len(await ben.hears()) == 1
        service.status = 201
        world.clock += (quarters - 2) * HOUR // 4 if quarters > 1 else 0
        if quarters > 1:
            assert await ben.hears() == []
        assert len(await ben.hears()) == 1
        assert await ben.hears() == []


@pytest.mark.trio
@pytest.mark.parametrize("ends", [leave, revoke_phone])
async def test_subscription_ends_when_the_member_leaves_or_the_phone_is_revoked(
    tmp_path: Path, service: FakePushService, ends: Callable[[World, Person], None]
) -> None:
    world = create_council()
    async with open_pages(tmp_path, world) as hall:
        ben = Subscriber(hall, service)
        ends(world, BEN)
        world.say(ADA, "talk.open", {"title": 0}, texts=("Where is @Ben?",))
        world.say(ADA, "quick.ask", {"title": 0, "until": world.clock + 3 * HOUR}, texts=("Soup?",))
        assert await ben.hears() == []
        assert not hall.hall.push_subscriptions.has_subscriptions


@pytest.mark.trio
async def test_an_unreachable_push_service_does_not_delay_others(tmp_path: Path, service: FakePushService) -> None:
    world = create_council()
    async with open_pages(tmp_path, world) as hall:
        cyd = Subscriber(hall, service, who=CYD, address="https://wns2-par02p.notify.windows.com/w/cyd")
        ben = Subscriber(hall, service)
        world.say(ADA, "quick.ask", {"title": 0, "until": world.clock + 3 * HOUR}, texts=("Soup?",))
        await hall.hears()
        world.clock += HOUR // 4

        def connect_except_windows(to: str) -> HTTPConnection:
            if "windows" in to:
                raise ConnectionRefusedError
            return service.connect(to)

        await send_push_messages(hall.hall, PushSender(b"seed"), connect_except_windows)
        assert [path for path, _, _ in service.came] == ["/fcm/send/ben"]
        assert len(await cyd.hears()) == 1, "it comes once the line is back"
        assert await ben.hears() == []


@pytest.mark.trio
async def test_a_running_hall_notifies_new_subscribers(tmp_path: Path, service: FakePushService) -> None:
    world = create_council()
    async with open_pages(tmp_path, world) as hall, trio.open_nursery() as nursery:
        world.say(ADA, "quick.ask", {"title": 0, "until": world.clock + 3 * HOUR}, texts=("Soup?",))
        await hall.hears()
        nursery.start_soon(keep_sending_push_messages, hall.hall, service.connect)
        ben = Subscriber(hall, service)
        await trio.to_thread.run_sync(service.first.wait, 60)
        assert json.loads(ben.phone.opens(service.came[0][2]))["title"].startswith("Ada has a question, ")
        nursery.cancel_scope.cancel()


@pytest.mark.trio
async def test_apple_subscriptions_require_a_contact_address(tmp_path: Path) -> None:
    phone = Phone()
    subscription = {
        "address": "https://web.push.apple.com/abc",
        "point": encode_base64(encode_point(phone.key)),
        "secret": encode_base64(phone.secret),
    }
    async with open_pages(tmp_path, create_council()) as hall:
        assert hall.hall.public_address.origin.startswith("http://")
        status, error = await hall.press(BEN, "/bell", subscription)
        assert (status, error["rule"]) == (400, "bell-contact")
        hall.hall.mail_server = MailServer("smtps://mill.example", "hall@mill.example")
        assert get_push_contact(hall.hall) == "mailto:hall@mill.example"
        assert (await hall.press(BEN, "/bell", subscription))[0] == 200
        hall.hall.public_address = HallAddress("hall.example")
        assert get_push_contact(hall.hall) == "https://hall.example"


@pytest.mark.trio
async def test_a_phone_is_notified_between_subscribing_and_unsubscribing(tmp_path: Path) -> None:
    world, phone = create_council(), Phone()
    subscription = {
        "address": ADDRESS,
        "point": encode_base64(encode_point(phone.key)),
        "secret": encode_base64(phone.secret),
    }
    async with open_pages(tmp_path, world) as hall:
        router = {**subscription, "address": "https://192.168.1.1/fcm/send/a"}
        status, error = await hall.press(BEN, "/bell", router)
        assert (status, error["rule"]) == (400, "bell")
        status, error = await hall.press(BEN, "/bell", subscription, brief=True)
        assert status == 403, "the next one at this computer may be somebody else"
        assert not hall.hall.push_subscriptions.has_subscriptions
        assert "Turn on notifications" in await hall.page(BEN, "/me?show=notifications")
        assert (await hall.press(BEN, "/bell", subscription))[0] == 200
        assert "Turn off notifications" in await hall.page(BEN, "/me?show=notifications")
        assert "Turn on notifications" in await hall.page(ADA, "/me?show=notifications")
        assert (await hall.press(BEN, "/bell", {}))[0] == 200
        assert not hall.hall.push_subscriptions.has_subscriptions
        # A member who signs out gets no more notifications on this phone.
        await hall.press(BEN, "/bell", subscription)
        assert hall.hall.push_subscriptions.has_subscriptions
        assert (await hall.press(BEN, "//done", {}))[0] == 200
        assert not hall.hall.push_subscriptions.has_subscriptions
