"""A script signs for the title, member, committee and version that it names, or is told the command that does."""

import shlex

import pytest

from folkmoot.errors import Refused
from folkmoot.support.name_matching import is_named_in_full
from folkmoot.views.schemas import AgreeingAnswer, CouncilLine, MemberAnswer
from tests.support.nodes.homes import PASSPHRASE
from tests.support.nodes.shared_computer import WAIT, found_mill
from tests.support.nodes.two_computers import start_two_computers
from tests.walkthroughs.terminal import Step, Terminal

ID = "bafyreicafe2x7kq"


@pytest.fixture(scope="module")
def hall(tmp_path_factory):
    with found_mill(tmp_path_factory.mktemp("names")) as hall:
        hall.open("ana", "Waterproof the cellar?", "--in", "30d")
        hall.open("ana", "Rent -3 %", "--in", "30d")
        hall.sign("ana", "propose", "Do not sell the barn", "--text", "We keep it.")
        hall.sign("ana", "propose", "The last harvest", "--text", "We share it.")
        hall.sign("ana", "ideas", "ask", "What about the noise?")
        hall.sign("ana", "order", "open", "Supper", "--article", "Rye flour=2", "--article", "Oil=9")
        forming = ("committee", "form", "Ana's roads. And paths", "ana", "ben", "--remit", "Repairs.")
        hall.sign("ana", *forming)
        hall.sign("ben", *forming, *WAIT)
        yield hall


def get_path(hall):
    lines = hall.home.client().get("/v1/councils", list[CouncilLine])
    return next(f"/v1/councils/{line.council}" for line in lines if line.name == "Mill")


def count_signed(hall):
    """Count the operations by members. The teller may add its own at any time."""
    operations = hall.home.client().get(f"{get_path(hall)}/operations", list, most=1000)
    return sum(not one["kind"].startswith(("teller", "epoch")) for one in operations)


def run_printed(hall, line):
    done = hall.home.moot(*shlex.split(line.partition(": moot ")[2]), passphrase=PASSPHRASE)
    assert done.code == 0, done.err
    return done


@pytest.mark.parametrize(
    ("query", "name", "is_full"),
    [
        ("a  STOVE", "A stove?", True),
        ("rent –3%", "Rent -3 %", True),
        ("???", "???", True),
        ("موقدا", "موقد\u064bا", True),
        ("cafe", "Anything", True),
        (ID[:8], "Anything", True),
        ("Rent 3", "Rent -3 %", False),
        ("Rent 3 5", "Rent 3.5", False),
        ("Motion 1", "Motion 12", False),
        ("Ana", "Ana Novak", False),
        ("Andre", "André", False),
        ("Pool", "Pool 👎", False),
        ("!", "???", False),
        ("caf", "Anything", False),
        ("bafy", "Anything", False),
    ],
)
def test_only_capitals_and_punctuation_may_differ(query, name, is_full):
    assert is_named_in_full(query, [name], [ID]) == is_full


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "meant"),
    [
        ("vote Roof yes", "Waterproof the cellar?"),
        ("ballot cast 'Rent 3' no --reason 'Rent 3'", "Rent -3 %"),
        ("assent 'Sell the barn'", "Do not sell the barn"),
        ("assent last", "The last harvest"),
        ("""comment barn --text "It's red. Or, $HOME (barn)" """, "Do not sell the barn"),
        ("ballot open harvest --proposal=harvest --in 30d", "The last harvest"),
        ("ballot open Gravel --committee roads --in 30d", "Ana's roads. And paths"),
        ("ballot open Shares --weight ana=1 --weight cle=2 --in 30d", "cleo"),
        ("remove cle", "cleo"),
        ("ideas add noise Felt", "What about the noise?"),
        ("order say Supper Rye=2 Oil=1", "Rye flour"),
        ("propose Gutters --text Zinc. -c Mil", "Mill"),
        ("--council=Mil vote 'Rent -3 %' yes", "Mill"),
    ],
)
def test_a_part_signs_nothing_and_the_printed_command_works(hall, line, meant):
    before = count_signed(hall)
    refused = hall.moot("ben", *shlex.split(line))
    assert (refused.code, count_signed(hall)) == (1, before)
    assert f"only resembles '{meant}'" in refused.err
    run_printed(hall, refused.err)
    assert count_signed(hall) > before


@pytest.mark.slow
def test_a_part_names_no_council_in_the_environment_or_as_an_argument(hall, monkeypatch):
    before = count_signed(hall)
    for words in (("council", "found", "--from", "Mil"), ("seat", "bring", "Mil")):
        assert "only resembles 'Mill'" in hall.moot("ana", *words).err
    monkeypatch.setenv("MOOT_COUNCIL", "Mil")
    assert hall.look("council", "show").out.startswith("Mill\n")
    refused = hall.moot("ben", "propose", "A pump", "--text", "By the well.")
    assert (refused.code, count_signed(hall)) == (1, before)
    run_printed(hall, refused.err)
    assert count_signed(hall) > before


@pytest.mark.slow
def test_a_first_name_in_a_file_is_no_member(hall, tmp_path):
    file = tmp_path / "old.csv"
    file.write_text("who,what,how much\nAna Novak,rent,900\nben,food,60\n")
    before = count_signed(hall)
    refused = hall.moot("ana", "money", "bring", str(file), "--unit", "EUR", "--write")
    assert (refused.code, count_signed(hall)) == (1, before)
    run_printed(hall, refused.err)
    assert count_signed(hall) > before


@pytest.mark.slow
def test_a_script_has_to_choose_between_rival_versions(hall):
    text = hall.sign("ana", "propose", "Dues", "--text", "They stay at 400.", "--json").json["proposal"]
    roll = hall.home.client().get(f"{get_path(hall)}/roll", list[MemberAnswer])
    ben = next(one.membership for one in roll if one.name == "ben")

    def plan():
        return hall.home.client().get(f"{get_path(hall)}/agreeing/{text}", AgreeingAnswer, membership=ben)

    def list_versions():
        return hall.home.moot("show", "Dues", "--json").json["versions"]

    assert plan().version == text
    rival = hall.sign("cleo", "amend", "Dues", "--title", "More", "--text", "900.", "--json").json["version"]
    with pytest.raises(Refused, match=f"version={text} by ana; version={rival} by cleo"):
        plan()
    before = count_signed(hall)
    for words in (("motion", "adopt", "Dues"), ("assent", text), ("assent", "latest"), ("assent", "Dues")):
        refused = hall.moot("ben", *words)
        assert (refused.code, count_signed(hall)) == (1, before), words
    _, for_text, for_rival = refused.err.splitlines()
    run_printed(hall, for_text)
    assert [len(one["agree"]) for one in list_versions()] == [1, 0]
    run_printed(hall, for_rival)
    assert [len(one["agree"]) for one in list_versions()] == [1, 1]
    run_printed(hall, hall.moot("ben", "assent", "Dues", "--withdraw").err.splitlines()[-1])
    assert [len(one["agree"]) for one in list_versions()] == [1, 0]

    hall.sign("ana", "amend", "Dues", "--text", "They stay at 410.")
    assert list_versions()[-1]["replaces"] == text, "her text takes nothing from the rival, such as its title"


@pytest.mark.slow
def test_people_and_commands_that_only_read_keep_short_forms(hall, warm_moot):
    assert "Waterproof the cellar?" in hall.look("show", "Roof").out
    terminal = Terminal(hall.home.path, {"cleo": PASSPHRASE}, warm=warm_moot)
    terminal.run(Step("moot --as cleo ballot cast Roof yes --yes"), 1)
    assert "only resembles" in terminal.screen
    terminal.run(Step("moot --as cleo ballot cast Roof yes", ["Sign this? [y/N]: y"]))
    assert "Question: Waterproof the cellar?" in terminal.screen


@pytest.mark.long
def test_a_part_names_no_federation_and_no_seat(tmp_path):
    with start_two_computers(tmp_path) as valley:
        valley.mandate("ben")
        for line in (
            "--as ana propose --up Seeds --text Beans. --to valley -c Mill",
            "--as ben@Mil propose Bus --text Daily. -c 'The valley'",
            "--as ana matter hand-up Roads --parent valley",
            "--as ana mandate recall ben --parent valley",
            "--as ana federation leave valley",
        ):
            refused = valley.mill.moot(*shlex.split(line), passphrase=PASSPHRASE)
            assert (refused.code, "only resembles" in refused.err) == (1, True), line
            done = valley.mill.moot(*shlex.split(refused.err.partition(": moot ")[2]), passphrase=PASSPHRASE)
            assert done.code == 0, done.err
