"""Search the edits of one honest file for those that break a law."""

from collections import Counter
from functools import cache
from itertools import product
from typing import NamedTuple

from . import laws
from .edits import Edit, Editor
from .honest_files import list_honest_files
from .reports import ask_command, ask_library
from .trees import collect_parts, read_tree, unfold, unpack, walk, write_tree

_SEALED_SHARE = 0.25


class Finding(NamedTuple):
    """fault: how a law is broken. story: the honest file's name, and the edits that lead from it to `data`."""

    fault: str
    story: tuple
    data: bytes

    def __str__(self):
        return f"{self.fault}\n    {'; '.join(map(str, self.story))}"


class Judge:
    """Gives files to all checks, and collects the findings and a tally."""

    def __init__(self, page):
        self.page = page
        self.findings = []
        self.tally = Counter()

    def ask(self, data, seals=""):
        """Return what the command and the page say about a file."""
        self.page.send(data, seals)
        try:
            verdict = ask_command(data, seals)
        finally:
            answer = self.page.receive()
        return verdict, answer

    def note(self, faults, story, data):
        self.findings += [Finding(fault, tuple(story), data) for fault in faults]

    def judge(self, honest, story, data, seals=""):
        """Apply the laws to an edit of an honest file. Return whether it keeps them, and the command accepts it."""
        try:
            verdict, answer = self.ask(data, seals)
            library = ask_library(data)
        except Exception as error:  # noqa: BLE001  # any exception is a finding
            self.note([f"Python raises: {error!r}"], story, data)
            return False
        faults = laws.agree_with_command(answer, verdict)
        faults += laws.prove_nothing_new(library, is_sealed=False)
        if verdict is not None:
            faults += laws.prove_nothing_new(verdict.claims, is_sealed=bool(seals))
        if verdict is not None and seals:
            faults += laws.keep_to_the_seal(verdict, honest)
        self.note(faults, story, data)
        self.tally["edited files"] += 1
        self.tally["edited files that are accepted"] += verdict is not None
        return verdict is not None and not faults


@cache
def _list_parts(family):
    """Return the parts of one family's files, or of all if it is None, by role."""
    files = [one for one in list_honest_files() if family in (None, one.family)]
    signed = [[record, signatures, None] for one in files for record, signatures in one.epochs]
    unsigned = [[record, b"", None] for record, *_ in signed]
    return collect_parts([*(read_tree(one.data) for one in files), unfold({"epochs": signed + unsigned})])


class EditSearch:
    """The search among the edits of one honest file."""

    def __init__(self, judge, honest, chance):
        self.judge = judge
        self.honest = honest
        self.chance = chance
        self.tree = read_tree(honest.data)
        self.editor = Editor(self.tree, _list_parts(honest.family), _list_parts(None), chance)
        self.accepted = {}

    def run(self, steps):
        """steps: how many single edits to try. The other parts of the search grow with it."""
        self.check_unedited()
        self.try_single_edits(steps)
        self.walk_through_edits(steps // 2)
        self.try_takeovers()
        self.vary_epochs()

    def check_unedited(self):
        story = [self.honest.name]
        self.judge.judge(self.honest, story, self.honest.data)
        verdict, answer = self.judge.ask(self.honest.data, self.honest.seal)
        if verdict is None or answer.facts is None:
            self.judge.note(["an honest file is refused"], story, self.honest.data)

    def try_single_edits(self, steps):
        """Try edits at random places, and prefer shallow ones, since signatures cover most of the deep ones."""
        places = list(walk(self.tree))[1:]
        weights = [len(path) ** -2 for path, _ in places]
        for place in self.chance.choices(places, weights, k=steps):
            self._attempt(self.tree, [], self.chance.choice(self.editor.list_edits(*place)))

    def walk_through_edits(self, steps):
        """Edit the file's own fields, and go on from each file that is accepted."""
        tree = self.tree
        story = []
        for _ in range(steps):
            places = [(path, value) for path, value in walk(tree) if len(path) == 1]
            edit = self.chance.choice(self.editor.list_edits(*self.chance.choice(places)))
            if self._attempt(tree, story, edit):
                tree = edit.apply(tree)
                story.append(edit)

    def try_takeovers(self):
        """Let a stranger sign each leg of a trace, also as its last one."""
        for edit in self.editor.list_takeovers(self.tree):
            shortened = {**self.tree, "own": None, "legs": self.tree["legs"][: edit.path[1] + 1]}
            self._attempt(self.tree, [], edit)
            self._attempt(shortened, ["remove what follows"], edit)

    def vary_epochs(self):
        """Add true epochs to each leg of a trace while it is accepted, and try to remove one or two at each step."""
        for number in range(len(self.tree.get("legs", ()))):
            self._grow_epochs({**self.tree, "own": None}, number)

    def _grow_epochs(self, tree, number):
        path = ("legs", number, "epochs")
        epochs = tree["legs"][number]["epochs"]
        council = unpack(epochs[0][0])["council"] if epochs else self.honest.record["council"]
        spare = [one for one in _list_parts(self.honest.family)["epochs", "*"] if unpack(one[0])["council"] == council]
        story = []
        for epoch in self.chance.sample(spare, len(spare)) + self.chance.sample(spare, len(spare)):
            grown = sorted([*epochs, epoch], key=_order_epoch)
            edit = Edit(f"insert epoch {_order_epoch(epoch)[0]}", path, grown)
            if not self._attempt(tree, story, edit):
                continue
            epochs = grown
            story.append(edit)
            for at, count in product(range(len(epochs) - 1), (1, 2)):
                self._attempt(tree, story, Edit(f"remove {count} from {at}", path, epochs[:at] + epochs[at + count :]))

    def _attempt(self, tree, story, edit):
        """Judge an edit unless its file was seen before, and return whether it is accepted without a fault."""
        try:
            data = write_tree(edit.apply(tree))
        except KeyError:  # It removes a field that the file does not have.
            return False
        if data not in self.accepted:
            seals = self.honest.seal if self.chance.random() < _SEALED_SHARE else ""
            self.accepted[data] = self.judge.judge(self.honest, [self.honest.name, *story, edit], data, seals)
        return self.accepted[data]


def _order_epoch(epoch):
    return unpack(epoch[0])["number"], epoch[1] == b""
