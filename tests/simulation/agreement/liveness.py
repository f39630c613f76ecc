"""Check that the tellers decide once the network has healed: if the liars fall silent, and if they go on."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import product
from typing import Any

from folkmoot_protocol.tellers.agreement import NIL_VALUE

from .rounds import GOOD, Model, Past, Round, Said, Violation, list_subsets
from .safety import Pasts, list_states

_PATIENCE = 12  # rounds


def _keep_needed(model: Model, log: Iterable[Said], last: int) -> list[Said]:
    """Return the honest messages of a log, and of the liars' only those on which these may depend."""
    log = list(log)
    honest = {said for said in log if said.author in model.honest}
    cited = {(said.valid_round, said.value) for said in log if said.sort == "propose"}
    cited |= {(said.round, said.value) for said in honest if said.sort == "precommit" and said.value}
    return [
        said
        for said in log
        if said in honest
        or (said.sort == "propose" and any(other[1:4] == ("prevote", *said[2:4]) for other in honest))
        or (said.sort == "prevote" and (said.round, said.value) in cited)
        or (said.sort == "precommit" and said.value == NIL_VALUE and said.round < last)
    ]


def _finish(model: Model, past: Past, more: Iterable[Said] = ()) -> int:
    """Restart the honest tellers on a log, let them talk undisturbed, and return how many more rounds they begin."""
    view, now = model.build_view(past.first), 0
    log = _keep_needed(model, (*past.log, *more), past.round)
    for said in log:
        view.add(said.sign(view.valid))
    tellers = [model.start(teller, view, GOOD[teller % 2]) for teller in model.honest]
    while view.decided is None:
        intents = [(teller, progress.poll(now)) for teller, progress in enumerate(tellers)]
        for teller, intent in intents:
            if intent is not None:
                log.append(Said(teller, intent.sort, intent.round, intent.value, intent.valid_round))
                view.add(log[-1].sign(intent.needs))
        wakes = [progress.wake for progress in tellers if progress.wake is not None]
        is_quiet = not any(intent for _, intent in intents)
        if (is_quiet and not wakes) or tellers[0].round > past.round + _PATIENCE or len(log) > 2000:
            raise Violation("no decision although the liars are silent", tuple(log))
        now = min(wakes) if is_quiet else now
    return max(0, view.decided[0] - past.round + 1)


def check_silent_liars(model: Model, starts: Pasts) -> int:
    """Heal the network in every state between rounds, and in every state of round 0. Raises `Violation`.

    Return the most rounds that a decision took.
    """
    lengths = [_finish(model, past) for past in starts.values()]
    for past in model.list_beginnings():
        round = Round(model, past)
        lengths += [_finish(model, past, round.unpack(pool)) for pool in list_states(round)]
    return max(lengths)


def _check_progress(round: Round, choices: list[set[int]]) -> None:
    """Raise `Violation` if a teller has nothing to send, since a round without a successor would pass
    for a decision.
    """
    if not all(choices):
        raise Violation("an honest teller is stuck on a healed network", round.past.log)


def _list_proposals(round: Round, last: int | None) -> set[int]:
    """Return what the round's proposer may propose if it is honest. Otherwise the set has only the empty mask.

    It knows all that happened before the last round. It may lack the newest precommits, unless it waited for a timer.

    last: the honest precommits of the last round, or None if the network has only just healed.
    """
    model, past, teller = round.model, round.past, round.proposer
    if teller in model.liars:
        return {0}
    if last is None:
        return {move.bit for move in round.list_moves(teller, 0, 0)}
    key = "proposals", round.context, past.ranked[past.locks[teller]], past.ranked[past.public], last
    if key not in model.cache:
        votes, found = [said._replace(round=past.round - 1) for said in round.unpack(last)], set()
        lies = [Said(liar, "precommit", past.round - 1, NIL_VALUE) for liar in model.liars]
        for late, shown in product([None, *(said for said in votes if said.author != teller)], (None, *past.polkas)):
            seen = [said for said in votes if said != late]
            polkas = {past.public, shown, *((said.round, said.value) for said in seen if said.value)}
            log = [*(said for polka in polkas for said in round.list_polka(polka)), *seen, *lies]
            found |= {move.bit for move in round.poll(teller, log, is_entered=False) if not (move.waited and late)}
        _check_progress(round, [found])
        model.cache[key] = found
    return model.cache[key]


def _list_precommits(round: Round, teller: int, sent: int) -> set[int]:
    """Return what a teller may precommit, if no timer runs out before it has all honest prevotes."""
    pool, by, lock = round.add_lies(sent), round.by, round.past.locks[teller]
    key = "precommits", teller, lock and lock[1], pool & by["prevote"]
    if key not in round.model.cache:
        own, others = pool & by[teller], pool & by["prevote"] & ~by[teller]
        round.model.cache[key] = {
            move.bit
            for seen in list_subsets(others)
            for move in round.list_moves(teller, own, seen)
            if not (move.waited and sent & others & ~seen)
        }
    return round.model.cache[key]


def _list_healed_rounds(round: Round, proposal: int) -> Iterator[int]:
    """Yield the ways in which a round can go if honest messages arrive before any timer runs out.

    The liars send what they like, when they like, to whom they like.
    """
    by, choices = round.by, []
    for teller in round.model.honest:
        if proposal:
            moves = round.list_moves(teller, proposal & by[teller], proposal & ~by[teller])
            choices.append({move.bit for move in moves if not move.objected})
        else:
            choices.append(round.list_next_messages(teller, round.add_lies(0)))
    _check_progress(round, choices)
    for prevotes in product(*choices):
        sent = proposal | sum(prevotes)
        precommits = [_list_precommits(round, teller, sent) for teller in round.model.honest]
        _check_progress(round, precommits)
        yield from (sent | sum(some) for some in product(*precommits))


def _list_failures(round: Round, proposal: int) -> Iterable[int]:
    """Return one set of honest messages for each way in which a round on a healed network can end undecided."""
    return {
        (sent & round.by["precommit"], round.list_quorums("prevote", round.add_lies(sent))): sent
        for sent in _list_healed_rounds(round, proposal)
        if not round.list_quorums("precommit", sent)
    }.values()


def _conclude(round: Round, sent: int) -> Past:
    """Return the past after a round. An honest lock or proposal has made its polka known to all."""
    cited = [
        (said.valid_round, said.value) for said in round.unpack(sent & round.by["propose"]) if said.valid_round >= 0
    ]
    public = max(filter(None, (round.past.public, *round.past.locks, *cited)), default=None)
    return replace(round.conclude(round.add_lies(sent), public), decided=frozenset())


def check_active_liars(model: Model, starts: Pasts) -> int:
    """Look for rounds on a healed network that repeat for ever without a decision. Raises `Violation`.

    Return the most rounds that a decision takes.
    """
    lengths: dict[Any, int | None] = {}  # None while the rounds that follow are being searched.

    def count_rounds(past: Past, last: int | None) -> int:
        round, longest = Round(model, past), 0
        for proposal in _list_proposals(round, last):
            node = past.key(model.variant.n), past.ranked[past.public], proposal
            if node not in lengths:
                lengths[node] = None
                failures = _list_failures(round, proposal)
                further = [count_rounds(_conclude(round, sent), sent & model.by["precommit"]) for sent in failures]
                lengths[node] = 1 + max(further, default=0)
            if lengths[node] is None:
                raise Violation("no decision on a healed network: the last rounds can repeat for ever", past.log)
            longest = max(longest, lengths[node])
        return longest

    return max(count_rounds(replace(past, decided=frozenset()), None) for past in starts.values())
