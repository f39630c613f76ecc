"""Edit the proof of a council's answers to a survey, which members of its federation can publish there."""

from functools import cache

from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.light_client.survey_sums import SumProof, read_certified_sums
from tests.support.federations.certified_surveys import CHOICES, SURVEY, run_survey

from .edits import Editor
from .trees import collect_parts, fold, unfold, unpack, walk, write_tree


@cache
def _answer_survey():
    """Return a council, and the proofs of its answers and of other answers to another title, as trees."""
    world, proof = run_survey(*CHOICES)
    _, other = run_survey(*[[0, 0]] * len(CHOICES), title="What about the train?")
    trees = [unfold({**one._asdict(), "epochs": unpack(one.epochs)}) for one in (proof, other)]
    return world.council.id, trees


def _read_sums(council, tree):
    """Return what a proof shows, or None if it is refused."""
    proof = SumProof(**{**fold(tree), "epochs": write_tree(tree["epochs"])})
    sums = read_certified_sums(SURVEY, council, proof)
    return None if isinstance(sums, Refusal) else sums


def search_survey_sum(judge, chance, steps):
    """Judge `steps` edits: each is refused, or shows exactly what the honest proof shows."""
    council, (tree, other) = _answer_survey()
    truth = _read_sums(council, tree)
    assert truth is not None
    parts = collect_parts([tree, other])
    editor = Editor(tree, parts, parts, chance)
    edits = [edit for path, value in list(walk(tree))[1:] for edit in editor.list_edits(path, value)]
    edits = [edit for edit in edits if _keeps_attachments(edit.apply(tree), tree)]
    for edit in chance.sample(edits, min(steps, len(edits))):
        edited = edit.apply(tree)
        sums = _read_sums(council, edited)
        judge.tally["edited survey sums"] += 1
        if sums not in (None, truth):
            judge.note([f"new sums = {sums}"], ["survey sum", edit], write_tree(edited))


def _keeps_attachments(edited, tree):
    """Return whether each part is still a byte string, since the log takes no other operation."""
    is_bytes = (isinstance(part, bytes) for name, part in fold(edited).items() if name != "epochs")
    return edited.keys() == tree.keys() and all(is_bytes)
