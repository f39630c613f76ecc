"""Tests of a phone's storage while two tasks use it at once, as a press and a page's background work do."""

import pytest
from playwright.sync_api import Page

from tests.pages.halls import Phones

pytestmark = pytest.mark.long

MODULES = """Object.assign({}, ...await Promise.all(
  ["browser_storage", "key", "letter_keys", "operation", "person_key", "pin_lock", "recent_operations", "repeated_operations"]
    .map((name) => import(`${STATIC}/${name}.js`))))"""
SIGN_COMMENTS = """const author = await m.settle([m.newKey]), council = new Uint8Array(32);
const sign = (text) => m.envelope({ council, author, depth: 1, deps: [council], time: 1, kind: "comment.write", body: {}, texts: [text] });
const [first, second] = (await Promise.all(["First", "Second"].map(sign))).map(({ bytes }) => bytes);"""


@pytest.fixture
def phone(phones: Phones) -> Page:
    page = phones.new()
    phones.aside(page)
    return page


def run(phone: Page, script: str):
    """Run the body of a function on the phone. `m` has the exports of the pages' scripts."""
    return phone.evaluate(f"async () => {{ const m = {MODULES}; {script} }}")


@pytest.mark.parametrize(
    ("prefix", "read"),
    [("letter ben", "m.lettersOf('ben')"), ("end 07", "m.preparedEnds({ publicKey: Uint8Array.of(7) })")],
    ids=["letters", "revocations"],
)
def test_list_has_no_empty_entry_for_a_value_that_is_being_deleted(phone: Page, prefix: str, read: str) -> None:
    script = f"""for (const number of [1, 2]) await m.keep(`{prefix} ${{number}}`, {{ number }});
    const [found] = await Promise.all([{read}, m.forget("{prefix} 1")]);
    return found.map((one) => one?.number);"""
    assert run(phone, script) in ([1, 2], [2])


def test_list_has_no_key_whose_session_has_expired(phone: Page) -> None:
    script = """await m.keep("device", { until: 1, shut: "shut 07" });
    await m.keep("words", "secret");
    await m.keep("shut 07", "locked");
    return m.listEntries();"""
    assert run(phone, script) == [["idle", "shut 07"], ["shut 07", "locked"]]


def test_operations_that_are_accepted_at_once_are_all_stored(phone: Page) -> None:
    script = """await Promise.all([m.note("lane", [first]), m.note("lane", [second])]);
    return (await m.kept("signed lane")).length;"""
    assert run(phone, SIGN_COMMENTS + script) == 2


def test_operation_that_is_signed_while_others_are_resent_stays_stored(phone: Page) -> None:
    script = """await m.note("lane", [first]);
    const post = () => m.note("lane", [second]).then(() => [{ state: "accepted" }]);
    await m.repeat({ path: "", council: "lane", device: author }, 5, post);
    return (await m.kept("signed lane")).map(({ done }) => done);"""
    assert run(phone, SIGN_COMMENTS + script) == [5, None]


def test_withdrawn_assent_is_not_sent_to_a_restored_hall(phone: Page) -> None:
    script = """const { decode } = await import(`${STATIC}/codec.js`), sent = [];
    const author = await m.settle([m.newKey]), council = new Uint8Array(32);
    const sign = (time, kind, body) => m.envelope({ council, author, depth: 1, deps: [council], time, kind, body });
    const assents = await Promise.all([1, 2].map((time) => sign(time, "motion.assent", { motion: council })));
    const withdrawal = await sign(3, "motion.withdraw", { assent: assents[0].id });
    await m.note("lane", [...assents, withdrawal].map(({ bytes }) => bytes));
    const post = async (_, data) => decode(data).map((bytes) => sent.push(m.readHeader(bytes)[5]) && { state: "here" });
    await m.repeat({ path: "", council: "lane", device: author }, 5, post);
    return sent;"""
    assert run(phone, script) == [2, 3]


def test_operation_is_resent_once_for_each_restore_of_a_backup(phone: Page) -> None:
    script = """await m.note("lane", [first]);
    const post = async () => [{ state: "here" }], gains = [];
    for (const times of ["5 6", "5 6", "5 7"]) gains.push(await m.repeat({ path: "", council: "lane", device: author }, times, post));
    return gains;"""
    assert run(phone, SIGN_COMMENTS + script) == [True, False, True]
